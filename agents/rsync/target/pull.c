// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/pull.h"

#include <argz.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/buf.h"
#include "base/fault.h"
#include "base/num.h"
#include "base/secret.h"
#include "base/selinux.h"
#include "daemon/child.h"
#include "daemon/loop.h"
#include "host/privileges.h"
#include "rsync/config.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/entry.h"
#include "rsync/state/filter.h"
#include "rsync/state/inode_receipt.h"
#include "rsync/state/replaced.h"
#include "rsync/state/trash.h"
#include "rsync/state/trusted_path.h"
#include "rsync/target/install.h"
#include "rsync/target/pass.h"

#define FILES_FROM_BLOCK_SIZE 2048	       /* rsync reads its list in blocks of this size */
#define PULL_MIN_DISK_BYTES_PER_S (2ULL << 20) /* lowest assumed disk speed */
#define PULL_ASSUMED_FILE_BYTES (1ULL << 30)   /* if the size is unknown */
#define CHECKSUM_CHUNK_BYTES (256ULL << 20)    /* per run; a larger file gets its own */
#define PULL_CONNECT_TIMEOUT_S 10
#define PULL_IO_TIMEOUT_S 60 /* I/O timeout for both ends */
/* before the source closes an idle connection */
#define PULL_IDLE_RESTART_INTERVAL_MS (PULL_IO_TIMEOUT_S * 750LL)

/* Includes CAP_SYS_RESOURCE, so that quotas do not limit replication. */
#define PULL_CAPABILITIES                                                                          \
	(CAP_BIT(CAP_CHOWN) | CAP_BIT(CAP_DAC_OVERRIDE) | CAP_BIT(CAP_DAC_READ_SEARCH) |           \
	 CAP_BIT(CAP_FOWNER) | CAP_BIT(CAP_FSETID) | CAP_BIT(CAP_MKNOD) | CAP_BIT(CAP_SETFCAP) |   \
	 CAP_BIT(CAP_SYS_RESOURCE))

/* The rsync runs of a pull, in order. Only PULL_RUN_BY_MTIME always runs. */
enum pull_run_kind {
	PULL_RUN_SUM_SIZES,    /* a dry run that sums up the sizes, before a snapshot's transfer */
	PULL_RUN_BY_MTIME,     /* handles files that differ in size or time */
	PULL_RUN_BY_CHECKSUM,  /* handles files that differ in checksum; repeats for each chunk */
	PULL_RUN_FIND_MISSING, /* after an error: lists the paths that the source lacks */
};

/* The command line and the environment are each a struct buf with NUL-terminated words, as in argz(3). */
#define ARGV_ADD(argv, ...) argv_add_all(argv, (const char *const[]){__VA_ARGS__, NULL})
#define ARGV_ADDF(argv, format, ...) buf_addf(argv, format "%c", __VA_ARGS__, '\0')

enum pull_path_progress {
	PULL_PATH_NOT_ITEMIZED,
	PULL_PATH_NEEDS_CHECKSUM,
	PULL_PATH_DONE,
};

struct pull {
	const struct daemon_context *ctx;
	struct pull_options options;
	const struct pull_ops *ops;
	void *callback_data;
	enum pull_run_kind current_run;
	enum sync_outcome outcome; /* of the runs so far */
	bool paths_skipped;	   /* see pull_result */
	struct child *child;
	char source_host[INET_TEXT_MAX + 2]; /* the source; an IPv6 address is in brackets */
	struct buf argv, environment;
	const char *password_warning; /* a likely mistake in secrets_file, or NULL */
	int rsync_cwd_fd;	      /* rsync's working directory, outside which it cannot write */
	struct buf file_list;
	struct rsync_output output;
	size_t next_checksum_index;
	bool needs_checksum_run;	/* a file waits for its checksum */
	uint64_t snapshot_bytes_needed; /* space that a snapshot will need */

	bool started_early;	 /* the running rsync was started before its list was known */
	bool response_timed_out; /* it is being ended because it has not responded to the list */
	struct loop_timer idle_restart_timer, response_timer;
	uint8_t path_progress[]; /* one enum pull_path_progress for each path of the list */
};

/* The command line ----------------------------------------------------------------------------- */

static void argv_add_all(struct buf *argv, const char *const *words)
{
	for (; *words; words++)
		buf_add(argv, *words, strlen(*words) + 1);
}

static bool argv_same(const struct buf *a, const struct buf *b)
{
	return a->length == b->length && !memcmp(a->data, b->data, a->length);
}

/* Returns an array that points into `argv` and that the caller frees, or NULL. */
static const char **argv_split(const struct buf *argv)
{
	char **words = calloc(argz_count(argv->data, argv->length) + 1, sizeof(*words));

	if (words)
		argz_extract(argv->data, argv->length, words);
	return (void *)words;
}

/* Appends the transport's options and the source. The timeout allows for checksumming `bytes` in silence. */
static void pull_add_source_args(const struct pull *pull, uint64_t bytes, struct buf *argv)
{
	const char *shortened = getenv("QUORATE_RSYNC_SILENT"); /* by tests */
	const struct rsync_config *config = pull->ctx->config;
	const char *key = config->ssh_key_file;
	const int port = pull->options.pass_options->port;
	long long timeout = PULL_IO_TIMEOUT_S;

	if (shortened)
		(void)num_parse(shortened, 1, PULL_IO_TIMEOUT_S, &timeout);
	timeout += (long long)(bytes / PULL_MIN_DISK_BYTES_PER_S);
	ARGV_ADDF(argv, "--timeout=%lld", MIN(timeout, RSYNC_IO_TIMEOUT_MAX_S));
	if (config->transport != CONFIG_TRANSPORT_SSH) {
		ARGV_ADDF(argv, "--contimeout=%d", PULL_CONNECT_TIMEOUT_S);
		/* Without TCP_NODELAY, Nagle's algorithm and delayed acknowledgements add 80 ms to each pull. */
		ARGV_ADD(argv, "--sockopts=TCP_NODELAY", "--");
		ARGV_ADDF(argv, "rsync://%s%s:%d/" RSYNC_MODULE_NAME "/",
			  config->secrets_file ? RSYNC_AUTH_USER "@" : "", pull->source_host, port);
		return;
	}
	/* ssh is confined like the rsync that starts it, so it cannot write a control socket or known_hosts. */
	ARGV_ADDF(argv,
		  "--rsh=ssh -l root -p %d -o BatchMode=yes -o StrictHostKeyChecking=yes "
		  "-o ConnectTimeout=%d -o ServerAliveInterval=15 -o LogLevel=ERROR "
		  "-o ControlMaster=no -o UpdateHostKeys=no%s%s",
		  port, PULL_CONNECT_TIMEOUT_S, key ? " -i " : "", key ? key : "");
	/* With the module's configuration, the directory is read-only and served only by the source. */
	ARGV_ADDF(argv, "--rsync-path=" RSYNC_PROGRAM " --config=%s" RSYNCD_CONF_SUFFIX,
		  pull->ctx->run_file_prefix);
	ARGV_ADD(argv, "--");
	ARGV_ADDF(argv, "%s::" RSYNC_MODULE_NAME "/", pull->source_host);
}

/* Adds the secret from the line "quorate:SECRET" to the environment; other users can read arguments. */
static int pull_add_secret(struct pull *pull, const char *path, struct fault *fault)
{
	static const char user[] = RSYNC_AUTH_USER ":";
	AUTO_SECRET struct secret file = SECRET_INIT;
	const int r = secret_read(path, fault, &file);

	if (r) {
		fault_prepend(fault, "secrets_file: ");
		return r;
	}
	for (char *rest = file.text, *line; (line = strsep(&rest, "\n"));)
		if (!strncmp(line, user, strlen(user))) {
			pull->password_warning = secret_password_warning(line + strlen(user));
			ARGV_ADDF(&pull->environment, "RSYNC_PASSWORD=%s", line + strlen(user));
			return buf_error(&pull->environment);
		}
	return fault_set(fault, FAULT_ARGS, -EINVAL, "secrets_file: %s has no line \"%sSECRET\"",
			 path, user);
}

/* Takes the daemon's environment without the variables that affect rsync, and adds the transport's. */
static int pull_build_environment(struct pull *pull, struct fault *fault)
{
	const struct rsync_config *config = pull->ctx->config;

	for (char **e = environ; *e; e++)
		if (strncmp(*e, "RSYNC_", 6) && strncmp(*e, "LC_", 3) && strncmp(*e, "LANG", 4))
			ARGV_ADD(&pull->environment, *e);
	ARGV_ADD(&pull->environment, "LC_ALL=C");
	if (config->transport == CONFIG_TRANSPORT_TLS)
		ARGV_ADDF(&pull->environment,
			  "RSYNC_CONNECT_PROG=exec openssl s_client -quiet -verify_quiet "
			  "-verify_return_error -noservername -CAfile %s -cert %s -key %s "
			  "-connect %s:%d %s",
			  config->tls_ca_file, config->tls_certificate_file, config->tls_key_file,
			  pull->source_host, pull->options.pass_options->port,
			  pull->ctx->tls_verify_option ? pull->ctx->tls_verify_option : "");
	return config->secrets_file ? pull_add_secret(pull, config->secrets_file, fault) :
				      buf_error(&pull->environment);
}

static void pull_add_attribute_args(const struct rsync_config *config, struct buf *argv)
{
	/* Compare nanoseconds, or two edits of the same size within one second would look equal. */
	ARGV_ADD(argv, "--modify-window=-1", "-lptD");
	/* Excluded local files make directory times differ from the source's. */
	ARGV_ADD(argv, "--omit-dir-times");
	if (config->preserve_owner)
		ARGV_ADD(argv, "-go", "--numeric-ids");
	if (config->acls)
		ARGV_ADD(argv, "--acls");
	if (config->xattrs)
		/* A rule for attributes replaces the default one, which is for system.*. */
		ARGV_ADD(argv, "--xattrs", "--filter=-x system.*",
			 "--filter=-x " INODE_RECEIPT_XATTR);
	/* With hard links, an incremental dry run can stall until rsync's timeout. */
	if (config->hard_links)
		ARGV_ADD(argv, "--hard-links", "--no-inc-recursive");
}

static bool run_is_recursive(const struct pull *pull)
{
	return pull->options.kind == PULL_SCAN_DIFFERENCES ||
	       (pull->options.recursive && (pull->current_run == PULL_RUN_SUM_SIZES ||
					    pull->current_run == PULL_RUN_BY_MTIME));
}

static void pull_add_recursion_args(const struct filter *filter, struct buf *argv)
{
	ARGV_ADD(argv, "--recursive");
	for (size_t i = 0; i < filter->count; i++) {
		const struct filter_rule *rule = &filter->rules[i];

		ARGV_ADDF(argv, "--filter=%s %s%s", rule->include ? "+" : "-", rule->pattern,
			  rule->directories_only ? "/" : "");
	}
}

static void pull_add_run_args(const struct pull *pull, struct buf *argv)
{
	static const char *const words[][5] = {
		/* Without -r, a listed directory comes without its contents. -ii lists unchanged paths too. */
		[PULL_FETCH_PATHS] = {"--ignore-missing-args", "--sparse", "-ii", "--info=stats1"},
		/* A pass confirms each deletion, so an unreadable directory need not hide them all. */
		[PULL_SCAN_DIFFERENCES] = {"--stats", "--delete", "--ignore-errors"},
		[PULL_COMPARE_CHECKSUMS] = {"--ignore-missing-args", "-ii"},
		[PULL_MEASURE_SIZES] = {"--ignore-missing-args"},
	};
	const struct rsync_config *config = pull->ctx->config;
	const struct pull_options *options = &pull->options;

	if (pull->current_run == PULL_RUN_FIND_MISSING) {
		ARGV_ADD(argv, "--list-only", "--delete-missing-args", "--no-implied-dirs");
		return;
	}
	ARGV_ADD(argv, "--force");
	argv_add_all(argv, words[options->kind]);
	if (pull->current_run == PULL_RUN_SUM_SIZES || options->kind != PULL_FETCH_PATHS) {
		ARGV_ADD(argv, "--dry-run");
	} else if (!options->recursive) { /* for new trees, these options only cost time */
		/* A pass's --temp-dir is relative, because rsync resolves an absolute one four times per file. */
		ARGV_ADD(argv, options->pass_options->slot ? "--temp-dir=" CHILD_WRITABLE_DIR_PATH :
							     "--temp-dir=" STAGING_TEMP_DIR);
		if (config->keep_partial_files)
			ARGV_ADD(argv,
				 "--partial-dir=" CHILD_WRITABLE_DIR_PATH "/" STAGING_PARTIAL_DIR);
	}
	if (pull->current_run == PULL_RUN_BY_CHECKSUM)
		ARGV_ADD(argv, "--checksum");
	if (pull->current_run == PULL_RUN_BY_MTIME && options->kind == PULL_FETCH_PATHS &&
	    options->max_file_size) {
		ARGV_ADDF(argv, "--max-size=%llu", (unsigned long long)options->max_file_size);
		ARGV_ADD(argv, "--info=skip1");
	}
	ARGV_ADD(argv, pull->output.with_sizes ? "--out-format=" RSYNC_OUTPUT_FORMAT_WITH_SIZE :
		       config->hard_links      ? "--out-format=" RSYNC_OUTPUT_FORMAT_WITH_LINK :
						 "--out-format=" RSYNC_OUTPUT_FORMAT);
}

/* Builds the command line, which contains no path that another user can change. */
static int build_argv(struct pull *pull, uint64_t bytes)
{
	const struct daemon_context *ctx = pull->ctx;
	struct buf *argv = &pull->argv;

	buf_release(argv);
	ARGV_ADD(argv, RSYNC_PROGRAM, "--one-file-system");
	pull_add_attribute_args(ctx->config, argv);
	pull_add_run_args(pull, argv);
	/* Two rsync processes share the pipe, and block buffering would mix their lines. */
	ARGV_ADD(argv, "--outbuf=Line", "--no-motd");
	if (ctx->config->bwlimit)
		ARGV_ADDF(argv, "--bwlimit=%ld", ctx->config->bwlimit);
	/* The source's watcher has filtered the paths of a list; rsync does not filter them. */
	if (pull->options.kind != PULL_SCAN_DIFFERENCES)
		ARGV_ADD(argv, "--files-from=-", "--from0");
	if (run_is_recursive(pull))
		pull_add_recursion_args(ctx->filter, argv);
	pull_add_source_args(pull, bytes, argv);
	/* rsync before 3.5 would prefix a relative destination with its working directory's path. */
	ARGV_ADDF(argv, CHILD_WRITABLE_DIR_PATH "/%s/",
		  pull->options.kind != PULL_FETCH_PATHS ? "." :
		  pull->options.pass_options->slot	 ? SLOT_STAGING_DIR :
							   PASS_STAGING_DIR);
	return buf_error(argv);
}

/* rsync's output ------------------------------------------------------------------------------- */

static void pull_on_item(const struct rsync_output_item *item, void *data)
{
	struct pull *pull = data;
	const struct changes *paths = pull->options.paths;
	const struct change *wanted = paths ? changes_find(paths, item->path) : NULL;
	const struct pass_options *pass = pull->options.pass_options;
	/* Two edits within one tick of the kernel's clock can have the same size and time. */
	const bool checksum = pull->options.kind == PULL_COMPARE_CHECKSUMS ||
			      (pull->options.kind == PULL_FETCH_PATHS &&
			       (!pass->slot || pass->large_file_options.compare_checksum));
	const bool compare = checksum && pull->current_run == PULL_RUN_BY_MTIME &&
			     item->kind == CHANGE_FILE && !item->needs_transfer &&
			     !item->over_max_size;

	if (pull->current_run == PULL_RUN_SUM_SIZES) {
		pull->snapshot_bytes_needed += item->needs_transfer ? item->size : 0;
		return;
	}
	/* Any other run deletes only what is in the way in the staging directory. */
	if (wanted && (item->kind != CHANGE_DELETED || pull->current_run == PULL_RUN_FIND_MISSING))
		pull->path_progress[wanted - paths->items] = compare ? PULL_PATH_NEEDS_CHECKSUM :
								       PULL_PATH_DONE;
	pull->needs_checksum_run = pull->needs_checksum_run || compare;
	if (pull->ops->on_item && pull->current_run != PULL_RUN_FIND_MISSING)
		pull->ops->on_item(item, pull->callback_data);
}

static void pull_on_output(bool errors, const char *bytes, size_t length, void *data)
{
	struct pull *pull = data;

	loop_timer_clear(&pull->response_timer);
	rsync_output_feed(&pull->output, errors, bytes, length);
	if (pull->output.summary_seen && pull->ops->on_files_staged &&
	    pull->current_run == PULL_RUN_BY_MTIME && !pull->needs_checksum_run &&
	    !*pull->output.error)
		pull->ops->on_files_staged(pull->callback_data);
}

static void pull_reset_output(struct pull *pull)
{
	rsync_output_release(&pull->output);
	rsync_output_init(&pull->output, pull_on_item, pull);
	pull->output.with_sizes = pull->options.kind == PULL_MEASURE_SIZES ||
				  pull->current_run == PULL_RUN_SUM_SIZES;
}

/* The runs ------------------------------------------------------------------------------------- */

static void pull_on_exit(int status, bool timed_out, void *data);

static const struct child_ops pull_child_ops = {.on_output = pull_on_output,
						.on_exited = pull_on_exit};

static int pull_spawn(struct pull *pull, const struct child_ops *ops, struct fault *fault)
{
	const struct rsync_config *config = pull->ctx->config;
	const struct privileges privileges = {
		.capabilities = PULL_CAPABILITIES | (config->xattrs ? RSYNC_XATTR_PRIVILEGES : 0),
		.no_new_privs = true};
	/*
	 * ssh's configuration may run programs of the administrator's choice. Under SELinux, no_new_privs
	 * keeps rsync out of the domain rsync_t, which may not write the content.
	 */
	const bool ssh = config->transport == CONFIG_TRANSPORT_SSH;
	const struct privileges all = {.capabilities = UINT64_MAX,
				       .no_new_privs = ssh &&
						       selinux_has_label(pull->rsync_cwd_fd)};
	AUTO_FREE const char **argv = argv_split(&pull->argv);
	AUTO_FREE const char **environment = argv_split(&pull->environment);
	const struct child_options plan = {
		.argv = argv,
		.envp = environment,
		.writable_dir_fd = &pull->rsync_cwd_fd,
		.stdin_data = pull->file_list.length ? pull->file_list.data : NULL,
		.stdin_length = pull->file_list.length,
		.stdin_is_written_later = pull->started_early,
		.max_privileges = ssh ? &all : &privileges,
		.ops = ops,
		.data = pull,
	};

	if (!argv || !environment)
		return fault_no_memory(fault);
	return child_start(pull->ctx->loop, &plan, &pull->child, fault);
}

static void pull_add_to_file_list(struct pull *pull, const char *path)
{
	static const char padding[FILES_FROM_BLOCK_SIZE];
	const size_t offset = pull->file_list.length % FILES_FROM_BLOCK_SIZE;

	/* rsync aborts with "rejecting unrequested file-list name" if a path spans three blocks. */
	if (offset && offset + strlen(path) + 3 > (size_t)2 * FILES_FROM_BLOCK_SIZE)
		buf_add(&pull->file_list, padding, FILES_FROM_BLOCK_SIZE - offset);
	/* Without the prefix, a leading '#' or ';' would start a comment. */
	buf_add(&pull->file_list, "./", 2);
	buf_add(&pull->file_list, path, strlen(path) + 1);
}

static void request_paths_not_itemized(struct pull *pull)
{
	const struct changes *paths = pull->options.paths;
	const char *root = NULL;

	for (size_t i = 0; paths && i < paths->count; i++) {
		const char *path = paths->items[i].path;

		if (pull->path_progress[i] != PULL_PATH_NOT_ITEMIZED ||
		    (root && path_is_within(path, root)))
			continue;
		pull_add_to_file_list(pull, path);
		root = run_is_recursive(pull) ? path : NULL;
	}
}

/* Requests the next chunk of the files that look equal. Returns their total size. */
static uint64_t add_checksum_batch_to_list(struct pull *pull)
{
	AUTO_FS_ENTRY struct fs_entry e = FS_ENTRY_INIT;
	const int top_fd = pull->options.kind == PULL_FETCH_PATHS ? pull->options.staging_fd :
								    pull->rsync_cwd_fd;
	uint64_t bytes = 0;
	size_t files = 0;

	for (; pull->needs_checksum_run && pull->next_checksum_index < pull->options.paths->count;
	     pull->next_checksum_index++) {
		const char *path = pull->options.paths->items[pull->next_checksum_index].path;

		if (pull->path_progress[pull->next_checksum_index] != PULL_PATH_NEEDS_CHECKSUM)
			continue;
		if (entry_open(top_fd, path, &e) || !entry_is_file(&e) || !e.st.stx_size) {
			pull->path_progress[pull->next_checksum_index] = PULL_PATH_DONE;
		} else if (pull->options.max_file_size &&
			   e.st.stx_size > pull->options.max_file_size) {
			pull_on_item(&(struct rsync_output_item){.kind = CHANGE_FILE,
								 .path = path,
								 .over_max_size = true},
				     pull);
		} else if (files++ == PULL_CHUNK_PATHS ||
			   (bytes && bytes + e.st.stx_size > CHECKSUM_CHUNK_BYTES)) {
			break;
		} else {
			bytes += e.st.stx_size;
			pull_add_to_file_list(pull, path);
		}
	}
	return bytes;
}

/* Refuses a snapshot that would not fit on the disk, before anything is transferred. */
static bool ensure_snapshot_disk_space(struct pull *pull)
{
	uint64_t free_bytes;
	char needed[DISK_SIZE_TEXT_MAX], free[DISK_SIZE_TEXT_MAX];

	trash_make_room(pull->ctx, pull->snapshot_bytes_needed);
	free_bytes = disk_free_bytes(pull->options.local_dir);
	if (pull->snapshot_bytes_needed <= free_bytes)
		return true;
	pull->outcome = OUTCOME_DISK_FULL;
	(void)snprintf(pull->output.error, sizeof(pull->output.error),
		       "the changes need %s, but only %s is free",
		       disk_size_text(pull->snapshot_bytes_needed, needed),
		       disk_size_text(free_bytes, free));
	return false;
}

/* Prepares the next run. Returns 1, 0 if the pull is finished, or -ENOMEM. */
static int pull_prepare_next_run(struct pull *pull)
{
	uint64_t bytes = PULL_ASSUMED_FILE_BYTES;

	if (!outcome_has_usable_results(pull->outcome) ||
	    pull->current_run == PULL_RUN_FIND_MISSING)
		return 0;
	buf_clear(&pull->file_list);
	if (pull->current_run == PULL_RUN_SUM_SIZES) {
		pull->outcome = OUTCOME_DONE;
		pull->current_run = PULL_RUN_BY_MTIME;
		pull_reset_output(pull);
		if (!ensure_snapshot_disk_space(pull))
			pull->current_run = PULL_RUN_FIND_MISSING;
		request_paths_not_itemized(pull);
	} else if ((bytes = add_checksum_batch_to_list(pull))) {
		pull->current_run = PULL_RUN_BY_CHECKSUM;
	} else if (pull->outcome != OUTCOME_DONE && pull->ops->on_path_failed) {
		pull->current_run = PULL_RUN_FIND_MISSING;
		request_paths_not_itemized(pull);
	}
	pull->output.list_only = pull->current_run == PULL_RUN_FIND_MISSING;
	if (buf_error(&pull->file_list) || build_argv(pull, bytes))
		return -ENOMEM;
	return pull->file_list.length != 0;
}

static void pull_report_failed_paths(const struct pull *pull)
{
	const struct changes *paths = pull->options.paths;

	/* A full disk ends rsync before it has set the final attributes of directories. */
	for (size_t i = 0; i < paths->count; i++)
		if (pull->path_progress[i] != PULL_PATH_DONE ||
		    (pull->outcome == OUTCOME_DISK_FULL &&
		     paths->items[i].kind == CHANGE_DIRECTORY))
			pull->ops->on_path_failed(&paths->items[i], pull->callback_data);
}

static void pull_finish(struct pull *pull)
{
	const struct pull_ops *ops = pull->ops;
	void *data = pull->callback_data;
	struct pull_result result = {.outcome = pull->outcome,
				     .source_path_count = pull->output.file_count,
				     .locally_missing_count = pull->output.created_count,
				     .paths_skipped = pull->paths_skipped};
	const char *cause = result.outcome == OUTCOME_AUTH_FAILED && pull->password_warning ?
				    pull->password_warning :
				    pull->output.error;
	const char *refusal = strstr(cause, "failed to connect to ");
	char port[32] = "";

	if (result.outcome == OUTCOME_NETWORK_ERROR) {
		(void)snprintf(port, sizeof(port), " on port %d", pull->options.pass_options->port);
		cause = refusal ? refusal : cause; /* other nodes receive only 120 bytes */
	}
	if (result.outcome != OUTCOME_DONE)
		(void)snprintf(result.failure_reason, sizeof(result.failure_reason), "%s%s%s%s",
			       outcome_text(result.outcome), port, *cause ? ": " : "", cause);
	if (result.outcome != OUTCOME_DONE && outcome_has_usable_results(result.outcome) &&
	    ops->on_path_failed)
		pull_report_failed_paths(pull);
	pull_kill(&pull);
	ops->done(&result, data);
}

static void pull_on_exit(int status, bool timed_out, void *data)
{
	struct pull *pull = data;
	struct rsync_output *out = &pull->output;
	struct fault fault = FAULT_INIT;
	enum sync_outcome outcome;
	int r = 1;

	pull->child = NULL;
	loop_timer_clear(&pull->response_timer);
	rsync_output_end(out);
	outcome = outcome_from_wait_status(status, timed_out, pull->outcome == OUTCOME_PARTIAL,
					   out->disk_full);
	if (outcome == OUTCOME_AUTH_FAILED && rsync_error_is_unreachable_host(out->error))
		outcome = OUTCOME_NETWORK_ERROR;
	if (WIFSIGNALED(status) && !timed_out && !*out->error)
		(void)snprintf(out->error, sizeof(out->error), "killed by signal %d",
			       WTERMSIG(status));
	if (pull->response_timed_out) {
		outcome = OUTCOME_NETWORK_ERROR;
		timed_out = false;
	}
	/* A prewarmed rsync may find its connection closed, which does not mean that the source is down. */
	if (pull->started_early && outcome == OUTCOME_NETWORK_ERROR && !out->non_deletion_count) {
		pull_reset_output(pull);
	} else {
		/* The exit status for failed paths takes precedence over that for vanished ones. */
		if (status && outcome_has_usable_results(outcome))
			pull->paths_skipped = true;
		if (outcome != OUTCOME_DONE)
			pull->outcome = outcome;
		if (timed_out)
			pull->outcome = OUTCOME_CANCELLED;
		r = pull_prepare_next_run(pull);
	}
	pull->started_early = pull->response_timed_out = false;
	if (r > 0 && !pull_spawn(pull, &pull_child_ops, &fault))
		return;
	if (r) {
		pull->outcome = OUTCOME_FAILED;
		(void)snprintf(out->error, sizeof(out->error), "%.150s",
			       r < 0 ? strerror(-r) : fault.reason);
	}
	pull_finish(pull);
}

/* The prewarmed rsync -------------------------------------------------------------------------- */

static void pull_on_prewarmed_exit(int status, bool timed_out, void *data);

static void spawn_prewarmed_rsync(struct pull *idle)
{
	static const struct child_ops ops = {.on_exited = pull_on_prewarmed_exit};

	idle->started_early = true;
	if (!pull_spawn(idle, &ops, NULL))
		loop_timer_set(&idle->idle_restart_timer, PULL_IDLE_RESTART_INTERVAL_MS);
}

static void pull_on_prewarmed_exit(int status, bool timed_out, void *data)
{
	struct pull *idle = data;

	idle->child = NULL;
	loop_timer_clear(&idle->idle_restart_timer);
	if (!idle->started_early)
		spawn_prewarmed_rsync(idle);
}

/* Ends the prewarmed rsync with an empty list, since killing it would log an error on the source. */
static void restart_prewarmed_rsync(void *data)
{
	struct pull *idle = data;

	idle->started_early = false;
	if (child_write_and_close_stdin(idle->child, "", 0))
		child_kill(&idle->child);
}

/*
 * If a firewall has cut a prewarmed connection, rsync would wait for its I/O timeout. A new
 * connection either works or fails with the reason.
 */
static void pull_on_response_timeout(void *data)
{
	struct pull *pull = data;

	pull->response_timed_out = true;
	child_terminate_async(pull->child);
}

static bool pull_can_reuse_prewarmed(const struct pull *idle, const struct pull *pull)
{
	struct stat own, wanted;

	return idle && idle->child && idle->started_early && argv_same(&idle->argv, &pull->argv) &&
	       argv_same(&idle->environment, &pull->environment) &&
	       !fstat(idle->rsync_cwd_fd, &own) && !fstat(pull->rsync_cwd_fd, &wanted) &&
	       own.st_dev == wanted.st_dev && own.st_ino == wanted.st_ino;
}

/* Starting and ending -------------------------------------------------------------------------- */

/* Prepares the first run. The caller frees *ret_pull also after an error. */
static int pull_new(const struct daemon_context *ctx, const struct pull_options *options,
		    struct pull **ret_pull, struct fault *fault)
{
	const bool stages = options->kind == PULL_FETCH_PATHS;
	const bool snapshot = stages && !options->list_replaced_on_source &&
			      ctx->config->mode == CONFIG_MODE_SNAPSHOT;
	const size_t path_count = options->paths ? options->paths->count : 0;
	const uint64_t size = options->pass_options->large_file_options.file_size;
	const struct inet *source = &options->pass_options->source_node_addr;
	struct pull *pull = calloc(1, sizeof(*pull) + path_count);
	char address[INET_TEXT_MAX];
	int r = 0;

	if (!pull)
		return fault_no_memory(fault);
	*ret_pull = pull;
	*pull = (struct pull){.ctx = ctx,
			      .options = *options,
			      .current_run = snapshot ? PULL_RUN_SUM_SIZES : PULL_RUN_BY_MTIME,
			      .rsync_cwd_fd = -1,
			      .environment = BUF_INIT,
			      .file_list = BUF_INIT};
	(void)snprintf(pull->source_host, sizeof(pull->source_host),
		       source->family == AF_INET6 ? "[%s]" : "%s",
		       inet_text_no_prefix(source, address));
	loop_timer_init(&pull->idle_restart_timer, ctx->loop, restart_prewarmed_rsync, pull);
	loop_timer_init(&pull->response_timer, ctx->loop, pull_on_response_timeout, pull);
	pull_reset_output(pull);
	if (!stages)
		r = trusted_path_open(options->local_dir, &pull->rsync_cwd_fd, fault);
	else if (
		!options->paths) /* a prewarmed rsync starts before the staging directory is opened */
		r = private_dir_open(options->local_dir, "", &pull->rsync_cwd_fd, fault);
	else if ((pull->rsync_cwd_fd = openat(options->staging_fd, "..", O_PATH | O_CLOEXEC)) < 0)
		r = private_dir_set_fault(options->local_dir, "", -errno, fault);
	if (r)
		return r;
	if (options->list_replaced_on_source)
		pull_add_to_file_list(pull, REPLACED_LIST_PATH);
	request_paths_not_itemized(pull);
	/* The sender may compare a whole large file before it sends anything. */
	if (buf_error(&pull->file_list) ||
	    build_argv(pull,
		       stages && !options->max_file_size && !size ? PULL_ASSUMED_FILE_BYTES : size))
		return fault_no_memory(fault);
	return pull_build_environment(pull, fault);
}

int pull_start(const struct daemon_context *ctx, const struct pull_options *options,
	       const struct pull_ops *ops, void *data, struct pull **ret_pull, struct fault *fault)
{
	const bool batch = options->kind == PULL_FETCH_PATHS && !options->pass_options->full_pass;
	struct pull **prewarmed = options->pass_options->prewarmed_pull;
	CLEANUP(pull_kill) struct pull *idle = batch && prewarmed ? TAKE_PTR(*prewarmed) : NULL;
	CLEANUP(pull_kill) struct pull *pull = NULL;
	int r = pull_new(ctx, options, &pull, fault);

	if (r)
		return r;
	pull->ops = ops;
	pull->callback_data = data;
	pull->started_early = pull_can_reuse_prewarmed(idle, pull);
	if (pull->started_early) {
		pull->child = TAKE_PTR(idle->child);
		child_set_callbacks(pull->child, &pull_child_ops, pull);
		loop_timer_set(&pull->response_timer, PULL_CONNECT_TIMEOUT_S * 1000LL);
		r = child_write_and_close_stdin(pull->child, pull->file_list.data,
						pull->file_list.length);
	} else {
		r = pull_spawn(pull, &pull_child_ops, fault);
	}
	if (!r)
		*ret_pull = TAKE_PTR(pull);
	return r;
}

void pull_prewarm_rsync(const struct daemon_context *ctx, const struct pull_options *options)
{
	struct pull **prewarmed = options->pass_options->prewarmed_pull;
	CLEANUP(pull_kill) struct pull *pull = NULL;

	if (pull_new(ctx, options, &pull, NULL) || pull_can_reuse_prewarmed(*prewarmed, pull))
		return;
	pull_kill(prewarmed);
	spawn_prewarmed_rsync(pull);
	*prewarmed = TAKE_PTR(pull);
}

void pull_reconnect_prewarmed(struct pull *idle)
{
	if (!idle || !idle->child || !idle->started_early)
		return;
	loop_timer_clear(&idle->idle_restart_timer);
	restart_prewarmed_rsync(idle);
}

void pull_stop(struct pull *pull)
{
	loop_timer_clear(&pull->response_timer);
	pull->response_timed_out = false;
	child_terminate_async(pull->child);
}

void pull_pause(const struct pull *pull, bool pause)
{
	(void)kill(-child_pid(pull->child), pause ? SIGSTOP : SIGCONT);
}

void pull_kill(struct pull **pull)
{
	struct pull *p = TAKE_PTR(*pull);

	if (!p)
		return;
	child_kill(&p->child);
	loop_timer_clear(&p->idle_restart_timer);
	loop_timer_clear(&p->response_timer);
	buf_release(&p->argv);
	buf_release(&p->environment);
	cleanup_close(&p->rsync_cwd_fd);
	buf_release(&p->file_list);
	rsync_output_release(&p->output);
	free(p);
}

// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/state/node_state.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "base/line.h"
#include "base/overwrite.h"
#include "base/untrusted_dir.h"
#include "host/lockfile.h"
#include "ocf/call.h"

#define NODE_STATE_BYTES_MAX 65536U
#define STATEDIR_DEFAULT "/var/lib/quorate"
#define STATEDIR_FILE_BYTES_MAX (1U << 20)

const char *const server_state_names[] = {
	[STATE_DOWN] = "down",
	[STATE_NOT_REPLICATING] = "detached",
	[STATE_REPLICATING] = "following",
	[STATE_RECEIVER_STOPPED] = "frozen",
	[STATE_PRIMARY] = "writer",
	[STATE_DEMOTING] = "retiring",
	[STATE_DIVERGED] = "diverged",
	NULL,
};

bool server_state_may_vote(enum server_state state)
{
	return state == STATE_NOT_REPLICATING || state == STATE_RECEIVER_STOPPED;
}

void node_state_print(const struct node_state *state, struct buf *text)
{
	repl_state_print(&state->repl, text);
	buf_addf(text, "\nstate=%s partial=%d\n", server_state_names[state->server_state],
		 state->may_lack_commits);
}

/* Later releases may append further complete lines. */
int node_state_parse(struct node_state *state, const char *text)
{
	AUTO_FREE char *copy = strdup(text);
	char *rest = copy;
	const char *first = strsep(&rest, "\n");
	struct field_parser f = {.unparsed_text = strsep(&rest, "\n")};
	struct node_state read;

	if (!rest || text[strlen(text) - 1] != '\n' || repl_state_parse(&read.repl, first))
		return copy ? -EINVAL : -ENOMEM;
	read.server_state = fields_next_choice(&f, "state=", server_state_names);
	read.may_lack_commits = fields_next_number(&f, "partial=", 0, 1);
	if (f.parse_failed || !line_is_key_value_list(f.unparsed_text))
		return -EINVAL;
	*state = read;
	return 0;
}

int node_state_load(struct node_state *state, int dir)
{
	AUTO_BUF struct buf text = BUF_INIT;
	const int r = untrusted_dir_read_file(dir, NODE_STATE_FILE, NODE_STATE_BYTES_MAX, &text);

	if (r)
		return r == -EFBIG ? -EINVAL : r;
	return memchr(text.data, '\0', text.length) ? -EINVAL : node_state_parse(state, text.data);
}

int node_state_save(const struct node_state *state, int dir)
{
	AUTO_BUF struct buf text = BUF_INIT;

	node_state_print(state, &text);
	return buf_error(&text) ?
		       -ENOMEM :
		       untrusted_dir_replace_file(dir, NODE_STATE_FILE, text.data, text.length);
}

bool datadir_has_marker(int dir, const char *name)
{
	struct stat st;

	return !fstatat(dir, name, &st, AT_SYMLINK_NOFOLLOW) || errno != ENOENT;
}

/* The files in /var/lib/quorate ---------------------------------------------------------------- */

static const char *statedir_path(void)
{
	const char *directory = getenv("QUORATE_STATEDIR");

	return directory && *directory ? directory : STATEDIR_DEFAULT;
}

static int statedir_file_path(const char *instance, const char *suffix, char path[PATH_MAX])
{
	const char *directory = statedir_path();

	if (snprintf(path, PATH_MAX, "%s/mysql-%.*s.%s", directory, resource_name_length(instance),
		     instance, suffix) >= PATH_MAX)
		return -ENAMETOOLONG;
	/* An instance that is started by hand is named after its data directory. */
	for (char *slash = path + strlen(directory) + 1; (slash = strchr(slash, '/'));)
		*slash = '_';
	return 0;
}

static int statedir_prepare_file_path(const char *instance, const char *suffix, char path[PATH_MAX])
{
	const int r = statedir_file_path(instance, suffix, path);

	return r ? r : file_ensure_directory(statedir_path());
}

static int statedir_read_file(const char *instance, const char *suffix, struct buf *text)
{
	char path[PATH_MAX];
	const int r = statedir_file_path(instance, suffix, path);

	return r ? r : file_read(path, STATEDIR_FILE_BYTES_MAX, text);
}

/*
 * Replaces the file atomically. It is on disk when this returns. A full system disk must not prevent a
 * failover, so the file is overwritten if there is no space for a new one.
 */
static int statedir_write_file(const char *instance, const char *suffix, const struct buf *text)
{
	AUTO_CLOSE int dir = -1, fd = -1;
	char path[PATH_MAX];
	int r = statedir_prepare_file_path(instance, suffix, path);

	if (!r)
		r = buf_error(text);
	if (!r)
		r = untrusted_dir_open(statedir_path(), &dir);
	if (r)
		return r;
	r = untrusted_dir_replace_file(dir, basename(path), text->data, text->length);
	if (r != -ENOSPC)
		return r;
	fd = openat(dir, basename(path), O_WRONLY | O_NOFOLLOW | O_CLOEXEC);
	return fd < 0 ? r : overwrite_in_place(fd, text->data, text->length);
}

bool paths_record_exists(const char *instance)
{
	char path[PATH_MAX];

	return !statedir_file_path(instance, "paths", path) && !access(path, F_OK);
}

int paths_record_save(const char *instance)
{
	AUTO_BUF struct buf text = BUF_INIT;

	buf_adds(&text, "version=1\n");
	return statedir_write_file(instance, "paths", &text);
}

bool statedir_is_read_only(void)
{
	return access(statedir_path(), W_OK) < 0 && errno == EROFS;
}

int statedir_lock(const char *instance, const struct deadline *deadline, int *ret_fd)
{
	char path[PATH_MAX];
	const int r = statedir_prepare_file_path(instance, "lock", path);

	return r ? r : lockfile_take(path, deadline, ret_fd);
}

static void statedir_read_record(const char *instance, const char *suffix, struct record *record)
{
	AUTO_BUF struct buf text = BUF_INIT;

	if (!statedir_read_file(instance, suffix, &text))
		(void)record_parse_kv(record, text.data, text.length);
}

/* Copies the stored message to a key of its own, unless it is the one that is being repeated. */
static int keep_earlier_alert(struct record *record, const char *message)
{
	const char *earlier = record_get(record, "message");
	char key[32];

	if (!earlier || !strncmp(earlier, message, strlen(message)))
		return 0;
	(void)snprintf(key, sizeof(key), "earlier-%zu", record->count - 1);
	return record_set(record, key, earlier);
}

int data_loss_alert_save(const char *instance, const char *message)
{
	AUTO_RECORD struct record record = RECORD_INIT;
	AUTO_BUF struct buf advice = BUF_INIT, text = BUF_INIT;
	char path[PATH_MAX];
	const int r = statedir_file_path(instance, "alert", path);

	if (r)
		return r;
	statedir_read_record(instance, "alert", &record);
	if (keep_earlier_alert(&record, message))
		return -ENOMEM;
	if (record_get(&record, "earlier-1"))
		buf_addf(&advice, "%s; read the earlier alerts in %s, then remove it", message,
			 path);
	else
		buf_addf(&advice, "%s; then remove %s", message, path);
	if (buf_error(&advice) || record_set(&record, "version", "1") ||
	    record_set(&record, "message", advice.data) || record_format_kv(&record, &text))
		return -ENOMEM;
	return statedir_write_file(instance, "alert", &text);
}

int data_loss_alert_withdraw(const char *instance, const char *prefix)
{
	AUTO_RECORD struct record record = RECORD_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	char key[32], path[PATH_MAX];

	statedir_read_record(instance, "alert", &record);
	if (strncmp(record_get(&record, "message") ?: "", prefix, strlen(prefix)) != 0)
		return 0;
	(void)snprintf(key, sizeof(key), "earlier-%zu", record.count - 2);
	if (!record_get(&record, key))
		return statedir_file_path(instance, "alert", path) ?: unlink(path) ? -errno : 1;
	if (record_set(&record, "message", record_get(&record, key)) ||
	    record_set(&record, key, NULL) || record_format_kv(&record, &text))
		return -ENOMEM;
	return statedir_write_file(instance, "alert", &text) ?: 1;
}

void data_loss_alert_load(const char *instance, char *message, size_t size)
{
	AUTO_RECORD struct record record = RECORD_INIT;

	statedir_read_record(instance, "alert", &record);
	(void)snprintf(message, size, "%s", record_get(&record, "message") ?: "");
}

static const char *const authority_names[] = {
	[AUTHORITY_NONE] = NULL, [AUTHORITY_LOCAL] = "local", [AUTHORITY_PEER] = "peer"};

void dual_record_load(const char *instance, struct dual_record *ret_record)
{
	AUTO_RECORD struct record record = RECORD_INIT;
	const char *authority;

	statedir_read_record(instance, "dual", &record);
	*ret_record = (struct dual_record){
		.has_single_address = record_get(&record, DUAL_KEY_SINGLE_ADDRESS),
		.backlog_set_aside = record_get(&record, DUAL_KEY_SET_ASIDE),
		.was_promoted = record_get(&record, DUAL_KEY_PROMOTED)};
	authority = record_get(&record, "authority");
	if (authority)
		ret_record->authority = strcmp(authority, authority_names[AUTHORITY_LOCAL]) ?
						AUTHORITY_PEER :
						AUTHORITY_LOCAL;
}

void dual_record_load_peer_events(const char *instance, struct buf *list)
{
	AUTO_RECORD struct record record = RECORD_INIT;

	statedir_read_record(instance, "dual", &record);
	buf_adds(list, record_get(&record, DUAL_KEY_PEER_EVENTS) ?: "");
}

int dual_record_store(const char *instance, const char *key, const char *value,
		      const struct deadline *deadline)
{
	AUTO_RECORD struct record record = RECORD_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	AUTO_CLOSE int lock = -1;
	const int r = statedir_lock(instance, deadline, &lock);

	if (r)
		return r;
	statedir_read_record(instance, "dual", &record);
	if (!strcmp(record_get(&record, key) ?: "", value ?: ""))
		return 0;
	if (record_set(&record, "version", "1") || record_set(&record, key, value) ||
	    record_format_kv(&record, &text))
		return -ENOMEM;
	return statedir_write_file(instance, "dual", &text);
}

int dual_record_store_authority(const char *instance, enum dual_authority authority,
				const struct deadline *deadline)
{
	return dual_record_store(instance, "authority", authority_names[authority], deadline);
}

int repl_state_load(const char *instance, struct repl_state *ret_repl)
{
	AUTO_BUF struct buf text = BUF_INIT;
	const int r = statedir_read_file(instance, "ledger", &text);
	char *end = strchr(text.data, '\n');

	if (r || !end)
		return r ? r : -EINVAL;
	*end = '\0';
	return repl_state_parse_full(ret_repl, text.data);
}

int repl_state_save(const char *instance, const struct repl_state *repl)
{
	AUTO_BUF struct buf text = BUF_INIT, old = BUF_INIT;
	int r;

	repl_state_print_full(repl, &text);
	buf_adds(&text, "\n");
	if (!statedir_read_file(instance, "ledger", &old) &&
	    !strncmp(old.data, text.data, text.length))
		return 0;
	r = statedir_write_file(instance, "ledger", &text);
	return r ? r : 1;
}

void read_boot_id(char id[BOOT_ID_SIZE])
{
	AUTO_BUF struct buf text = BUF_INIT;

	(void)file_read("/proc/sys/kernel/random/boot_id", BOOT_ID_SIZE, &text);
	(void)snprintf(id, BOOT_ID_SIZE, "%.*s", (int)strcspn(text.data, "\n"), text.data);
}

void watermark_release(struct gtid_watermark *mark)
{
	record_release(&mark->string_storage);
	*mark = (struct gtid_watermark){.position = NULL};
}

void watermark_load(struct gtid_watermark *mark, const char *instance)
{
	AUTO_BUF struct buf text = BUF_INIT;
	struct record *record = &mark->string_storage;
	const int r = statedir_read_file(instance, "watermark", &text);
	char boot[BOOT_ID_SIZE];
	const char *written, *synced;

	watermark_release(mark);
	mark->damaged = r != -ENOENT;
	if (r || record_parse_kv(record, text.data, text.length))
		return;
	mark->datadir_id = record_get(record, "files");
	mark->durable_position = record_get(record, "durable");
	written = record_get(record, "boot");
	if (!mark->datadir_id || !mark->durable_position || !written ||
	    record_get_number(record, "epoch", 0, LLONG_MAX, &mark->epoch) ||
	    record_get_number(record, "own", 0, LLONG_MAX, &mark->own_gtid_count))
		return;
	synced = record_get(record, "relay_synced");
	mark->relay_log_synced = synced && !strcmp(synced, "1");
	read_boot_id(boot);
	mark->predates_boot = strcmp(written, boot) != 0;
	mark->position = record_get(record, mark->predates_boot ? "durable" : "position");
	mark->damaged = !mark->position;
}

static bool watermark_equal(const struct gtid_watermark *a, const struct gtid_watermark *b)
{
	if (!a->position || !b->position)
		return !a->position && !b->position;
	return a->epoch == b->epoch && a->own_gtid_count == b->own_gtid_count &&
	       a->relay_log_synced == b->relay_log_synced &&
	       !strcmp(a->datadir_id, b->datadir_id) && !strcmp(a->position, b->position) &&
	       !strcmp(a->durable_position, b->durable_position);
}

int watermark_save(const struct gtid_watermark *mark, const struct gtid_watermark *previous,
		   const char *instance, const struct deadline *deadline)
{
	CLEANUP(watermark_release) struct gtid_watermark stored = {.position = NULL};
	AUTO_BUF struct buf text = BUF_INIT;
	AUTO_CLOSE int lock = -1;
	char boot[BOOT_ID_SIZE];
	int r;

	if (previous && watermark_equal(mark, previous))
		return 0;
	r = statedir_lock(instance, deadline, &lock);
	if (r)
		return r;
	watermark_load(&stored, instance);
	if (previous && !watermark_equal(&stored, previous))
		return 0;
	read_boot_id(boot);
	buf_addf(&text, "epoch=%lld\nown=%lld\nfiles=%s\nboot=%s\nposition=%s\ndurable=%s\n",
		 mark->epoch, mark->own_gtid_count, mark->datadir_id, boot, mark->position,
		 mark->durable_position);
	if (mark->relay_log_synced)
		buf_adds(&text, "relay_synced=1\n");
	return statedir_write_file(instance, "watermark", &text);
}

void datadir_identity(const char *datadir, char id[DATADIR_IDENTITY_SIZE])
{
	const unsigned wanted = STATX_INO | STATX_BTIME;
	struct statx st = {.stx_ino = 0};
	AUTO_CLOSE int dir = -1;

	/* innodb_data_home_dir can move the system tablespace; the system schema is always here. */
	if (!untrusted_dir_open(datadir, &dir) &&
	    statx(dir, "ibdata1", AT_SYMLINK_NOFOLLOW, wanted, &st) < 0)
		(void)statx(dir, "mysql", AT_SYMLINK_NOFOLLOW, wanted, &st);
	(void)snprintf(id, DATADIR_IDENTITY_SIZE, "%llu:%lld.%u", (unsigned long long)st.stx_ino,
		       (long long)st.stx_btime.tv_sec, st.stx_btime.tv_nsec);
}

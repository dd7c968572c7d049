// SPDX-License-Identifier: BSD-3-Clause

#include "cli/cluster/live.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/fault.h"
#include "base/file.h"
#include "base/line.h"
#include "cli/cluster/limits.h"
#include "cli/cluster/program.h"
#include "cli/cluster/ring.h"

#define LIVE_CIB_MAX (64U << 20) /* bytes */
#define LIVE_COROSYNC_MAX (1U << 20)
#define LIVE_COROSYNC_FILE "/etc/corosync/corosync.conf"

static int live_query(const char *file, const struct deadline *deadline, struct fault *fault,
		      struct buf *text)
{
	static const char *const argv[] = {"cibadmin", "--query", NULL};
	const struct program_call call = {.argv = argv, .cib_file = file, .pacemaker = true};

	return program_run(&call, deadline, fault, text);
}

static int live_read_bytes(const char *file, struct buf *bytes)
{
	return strcmp(file, "-") ? file_read(file, LIVE_CIB_MAX, bytes) :
				   file_read_open(STDIN_FILENO, LIVE_CIB_MAX, bytes);
}

/* Returns the program that decompresses the bytes, or NULL if they are not compressed. */
static const char *live_decompressor(const struct buf *bytes)
{
	static const struct {
		const char *magic, *program;
	} formats[] = {{"BZh", "bzip2"}, {"\037\213", "gzip"}, {"\3757zXZ", "xz"}};

	for (size_t i = 0; i < ARRAY_SIZE(formats); i++)
		if (!strncmp(bytes->data, formats[i].magic, strlen(formats[i].magic)))
			return formats[i].program;
	return NULL;
}

/* Replaces the bytes with their decompressed content. */
static int live_decompress(const char *program, const struct deadline *deadline,
			   struct fault *fault, struct buf *bytes)
{
	char path[PROGRAM_FILE_MAX];
	const char *const argv[] = {program, "--decompress", "--stdout", path, NULL};
	const struct program_call call = {.argv = argv, .output_max = LIVE_CIB_MAX};
	AUTO_CLOSE int file = program_file(bytes, fault, path);

	buf_clear(bytes);
	return file < 0 ? file : program_run(&call, deadline, fault, bytes);
}

static int live_read_file(const char *file, const struct deadline *deadline, struct fault *fault,
			  struct buf *text)
{
	int r = live_read_bytes(file, text);
	const char *program = live_decompressor(text);
	char reason[FILE_REASON_MAX];

	if (!r && program) {
		r = live_decompress(program, deadline, fault, text);
		/* cibadmin also decompresses, but only a CIB whose schema it knows. */
		if (r == -ENOENT && !live_query(file, deadline, NULL, text))
			return 0;
		if (r != -EFBIG)
			return r;
	}
	return r ? fault_set(fault, FAULT_ARGS, r, "cannot read %s: %s", file,
			     file_reason(r, LIVE_CIB_MAX, reason)) :
		   0;
}

int live_cib(const char *file, const struct deadline *deadline, struct fault *fault,
	     struct cib *ret_cib, long long *ret_time)
{
	AUTO_BUF struct buf text = BUF_INIT;
	struct stat st;
	int r = file ? live_read_file(file, deadline, fault, &text) :
		       live_query(NULL, deadline, fault, &text);

	if (!r)
		r = limits_check_text(text.data, fault);
	if (r)
		return r;
	*ret_time = file && !stat(file, &st) ? (long long)st.st_mtime : (long long)time(NULL);
	r = cib_parse(text.data, text.length, fault, ret_cib);
	return r ? r : limits_check(ret_cib, fault);
}

int live_corosync_file(const char *file, struct fault *fault, struct record *settings)
{
	AUTO_BUF struct buf text = BUF_INIT;
	int r = file_read_text(file, LIVE_COROSYNC_MAX, &text);
	char reason[FILE_REASON_MAX];

	if (!r)
		r = ring_read_file(text.data, settings);
	return r ? fault_set(fault, FAULT_ARGS, r, "cannot read %s: %s", file,
			     file_reason(r, LIVE_COROSYNC_MAX, reason)) :
		   0;
}

int live_corosync(const struct deadline *deadline, struct fault *fault, struct record *settings)
{
	static const char *const argv[] = {"corosync-cmapctl", NULL};
	AUTO_BUF struct buf text = BUF_INIT;

	if (program_read(argv, deadline, fault, &text))
		return live_corosync_file(LIVE_COROSYNC_FILE, fault, settings);
	return ring_read_cmap(text.data, settings);
}

void live_node(const struct deadline *deadline, char name[256])
{
	static const char *const argv[] = {"crm_node", "--name", NULL};
	AUTO_BUF struct buf text = BUF_INIT;

	if (!program_read(argv, deadline, NULL, &text) && text.length && text.length < 256) {
		line_clean(text.data);
		memcpy(name, text.data, strlen(text.data) + 1);
	} else if (gethostname(name, 256)) {
		name[0] = '\0';
	}
	name[255] = '\0';
}

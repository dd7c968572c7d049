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

/* The scheduler's saved inputs are compressed. cibadmin reads them only if it knows their schema. */
static int live_read_file(const char *file, const struct deadline *deadline, struct fault *fault,
			  struct buf *text)
{
	const char *const bzip2[] = {"bzip2", "--decompress", "--stdout", "--", file, NULL};
	int r = file_read(file, LIVE_CIB_MAX, text);
	char reason[FILE_REASON_MAX];

	if (r)
		return fault_set(fault, FAULT_ARGS, r, "cannot read %s: %s", file,
				 file_reason(r, LIVE_CIB_MAX, reason));
	if (text->data[strspn(text->data, " \t\r\n\xef\xbb\xbf")] == '<')
		return 0;
	buf_clear(text);
	if (!program_read(bzip2, deadline, NULL, text))
		return 0;
	buf_clear(text);
	return live_query(file, deadline, fault, text);
}

int live_cib(const char *file, const struct deadline *deadline, struct fault *fault,
	     struct cib *ret_cib, long long *ret_time)
{
	AUTO_BUF struct buf text = BUF_INIT;
	struct stat st;
	int r = file ? live_read_file(file, deadline, fault, &text) :
		       live_query(NULL, deadline, fault, &text);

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

// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/state/doubt_markers.h"

#include <errno.h>
#include <unistd.h>

#include "base/untrusted_dir.h"
#include "mysql/state/node_state.h"

int doubt_marker_read(const char *datadir, const char *name, struct buf *text)
{
	AUTO_CLOSE int dir = -1;

	if (untrusted_dir_open(datadir, &dir) || !datadir_has_marker(dir, name))
		return -ENOENT;
	return untrusted_dir_read_file(dir, name, RECORD_FILE_SIZE_MAX, text);
}

int doubt_marker_write(const char *datadir, const char *name, const struct buf *text)
{
	AUTO_CLOSE int dir = -1;
	const int r = buf_error(text) ?: untrusted_dir_open(datadir, &dir);

	return r ? r : untrusted_dir_replace_file(dir, name, text->data, text->length);
}

int doubt_marker_remove(const char *datadir, const char *name)
{
	AUTO_CLOSE int dir = -1;
	int r = untrusted_dir_open(datadir, &dir);

	if (!r)
		r = untrusted_dir_remove_entry(dir, name);
	return r || !fsync(dir) ? r : -errno;
}

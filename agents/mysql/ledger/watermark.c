// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/ledger/watermark.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/num.h"
#include "base/owned_dir.h"
#include "mysql/ledger/node_files.h"

#define WATERMARK_SUFFIX "watermark"
#define WATERMARK_BOOT_MAX 64

static void watermark_read_boot(struct buf *boot)
{
	if (!file_read("/proc/sys/kernel/random/boot_id", WATERMARK_BOOT_MAX, boot) && boot->length)
		boot->data[--boot->length] = '\0';
}

static bool watermark_number(const struct record *record, const char *key, long long *ret_number)
{
	const char *text = record_get(record, key);

	return text && !num_parse(text, 0, LLONG_MAX, ret_number);
}

void watermark_release(struct watermark *mark)
{
	record_release(&mark->loaded);
	*mark = (struct watermark){.position = NULL};
}

void watermark_load(struct watermark *mark, const char *instance)
{
	AUTO_BUF struct buf text = BUF_INIT, boot = BUF_INIT;
	struct record *record = &mark->loaded;
	const char *written;

	watermark_release(mark);
	if (node_files_read(instance, WATERMARK_SUFFIX, &text) ||
	    record_parse(record, text.data, text.length))
		return;
	mark->files = record_get(record, "files");
	mark->durable = record_get(record, "durable");
	written = record_get(record, "boot");
	if (!mark->files || !mark->durable || !written ||
	    !watermark_number(record, "epoch", &mark->epoch) ||
	    !watermark_number(record, "own", &mark->own))
		return;
	watermark_read_boot(&boot);
	mark->position = strcmp(written, boot.data) ? mark->durable :
						      record_get(record, "position");
}

static bool watermark_same(const struct watermark *a, const struct watermark *b)
{
	if (!a->position || !b->position)
		return !a->position && !b->position;
	return a->epoch == b->epoch && a->own == b->own && !strcmp(a->files, b->files) &&
	       !strcmp(a->position, b->position) && !strcmp(a->durable, b->durable);
}

int watermark_save(const struct watermark *mark, const struct watermark *previous,
		   const char *instance, const struct deadline *deadline)
{
	CLEANUP(watermark_release) struct watermark stored = {.position = NULL};
	AUTO_BUF struct buf text = BUF_INIT, boot = BUF_INIT;
	AUTO_CLOSE int lock = -1;
	int r;

	if (previous && watermark_same(mark, previous))
		return 0;
	r = node_files_lock(instance, deadline, &lock);
	if (r)
		return r;
	watermark_load(&stored, instance);
	if (previous && !watermark_same(&stored, previous))
		return 0;
	watermark_read_boot(&boot);
	buf_addf(&text, "epoch=%lld\nown=%lld\nfiles=%s\nboot=%s\nposition=%s\ndurable=%s\n",
		 mark->epoch, mark->own, mark->files, boot.data, mark->position, mark->durable);
	return node_files_write(instance, WATERMARK_SUFFIX, &text, !previous);
}

void watermark_identify(const char *datadir, char files[WATERMARK_FILES_MAX])
{
	const unsigned wanted = STATX_INO | STATX_BTIME;
	struct statx st = {.stx_ino = 0};
	AUTO_CLOSE int dir = -1;

	/* innodb_data_home_dir can move the system tablespace; the system schema is always here. */
	if (!owned_dir_open(datadir, &dir) &&
	    statx(dir, "ibdata1", AT_SYMLINK_NOFOLLOW, wanted, &st) < 0)
		(void)statx(dir, "mysql", AT_SYMLINK_NOFOLLOW, wanted, &st);
	(void)snprintf(files, WATERMARK_FILES_MAX, "%llu:%lld.%u", (unsigned long long)st.stx_ino,
		       (long long)st.stx_btime.tv_sec, st.stx_btime.tv_nsec);
}

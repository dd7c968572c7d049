// SPDX-License-Identifier: BSD-3-Clause
/*
 * The receipts of the rsync agent. The input is both the content of a damaged file and a sequence of
 * operations on it. A receipt permits the destruction of a file, so one that was never issued or was
 * revoked must not be found. As long as nothing fails, one that was issued must be found.
 */

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/attr.h"
#include "base/buf.h"
#include "base/untrusted_dir.h"
#include "rsync/config.h"
#include "rsync/state/entry.h"
#include "rsync/state/receipts.h"

#define FILES 1024     /* enough for the table to grow several times */
#define RUN 16	       /* files that one byte of the input affects */
#define OPERATIONS 250 /* fewer than the rounds that a receipt can tell apart */
#define IDENTITY 16    /* bytes: the magic number and the inode */

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum receipt {
	RECEIPT_UNKNOWN, /* the damaged file may contain it */
	RECEIPT_ISSUED,
	RECEIPT_ABSENT,
};

static void demand(bool holds)
{
	if (!holds)
		abort();
}

/* Each path has four versions, which differ in one attribute. */
static struct fs_entry file_number(size_t number, char path[32])
{
	struct fs_entry e = {.parent_fd = -1, .path = path, .st = {.stx_mode = S_IFREG}};

	(void)snprintf(path, 32, "d/%zu", number / 4);
	e.st.stx_ino = number % 4 == 1;
	e.st.stx_size = number % 4 == 2;
	e.st.stx_mtime.tv_nsec = number % 4 == 3;
	return e;
}

static void operate(int fd, uint8_t byte, enum receipt model[FILES])
{
	const bool removes = byte >> 6 == 3;
	char path[32];

	if (byte == UINT8_MAX) {
		receipts_begin_renewal(fd);
		receipts_drop_unrenewed(fd);
		for (size_t i = 0; i < FILES; i++)
			if (model[i] == RECEIPT_ISSUED)
				model[i] = RECEIPT_ABSENT;
		return;
	}
	for (size_t i = byte % (FILES / RUN); i < FILES; i += FILES / RUN) {
		const struct fs_entry e = file_number(i, path);

		(removes ? receipts_remove : receipts_add)(fd, &e);
		model[i] = removes ? RECEIPT_ABSENT : RECEIPT_ISSUED;
	}
}

static void exercise(int fd, const uint8_t *data, size_t size, enum receipt initial)
{
	enum receipt model[FILES];
	char path[32];

	for (size_t i = 0; i < FILES; i++)
		model[i] = initial;
	for (size_t i = 0; i < size && i < OPERATIONS; i++)
		operate(fd, data[i], model);
	for (size_t i = 0; i < FILES; i++) {
		const struct fs_entry e = file_number(i, path);

		demand(model[i] == RECEIPT_UNKNOWN ||
		       receipts_has(fd, &e) == (model[i] == RECEIPT_ISSUED));
	}
}

/* Writes the input over the file from the offset on, and uses what receipts_open() makes of it. */
static void damage(const char *directory, const uint8_t *data, size_t size, off_t offset)
{
	AUTO_CLOSE int before = receipts_open(directory, true), after = -1;

	demand(before >= 0 && !ftruncate(before, offset));
	demand(pwrite(before, data, size, offset) == (ssize_t)size);
	after = receipts_open(directory, true);
	demand(after >= 0);
	exercise(after, data, size, RECEIPT_UNKNOWN);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO_BUF struct buf directory = BUF_INIT;
	AUTO_CLOSE int top = -1, fresh = -1;

	buf_addf(&directory, "%s/fuzz-receipts.XXXXXX",
		 getenv("TMPDIR") ? getenv("TMPDIR") : "/tmp");
	demand(mkdtemp(directory.data) && !untrusted_dir_open(directory.data, &top));
	demand(!mkdirat(top, CONFIG_PRIVATE_DIR, 0700));
	fresh = receipts_open(directory.data, true);
	demand(fresh >= 0 &&
	       receipts_verified_generation(fresh) == RECEIPTS_GENERATION_JUST_CREATED);
	exercise(fresh, data, size, RECEIPT_ABSENT);
	damage(directory.data, data, size, IDENTITY);
	damage(directory.data, data, size, 0);
	demand(!untrusted_dir_remove_entry(top, CONFIG_PRIVATE_DIR) && !rmdir(directory.data));
	return 0;
}

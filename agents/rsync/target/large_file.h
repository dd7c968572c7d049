/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Staging and installation of one large file, for a lane of rsync/target/big_files.h.
 */
#pragma once

#include <stdint.h>

#include "rsync/target/install.h"
#include "rsync/target/stage.h"

struct large_file {
	const char *path;   /* `path`, `origin` and `lane` are borrowed */
	const char *origin; /* the deleted file that it was probably renamed from, or NULL */
	const char *lane;
	uint64_t generation;
	/* no change was announced; the file is part of the periodic checksum sample */
	bool suspect;
	bool listed;  /* rsync has found a regular file on the source */
	bool updated; /* rsync has changed only the file's attributes */

	struct install install;
	struct stage_seed seed;
};

/*
 * Call large_file_stage() before the pull, and large_file_install() after it has succeeded. They
 * return 0, or -errno with the fault set.
 */
int large_file_stage(struct large_file *file, const struct setting *setting, struct fault *fault);
int large_file_install(struct large_file *file, struct fault *fault);

void large_file_close(struct large_file *file); /* also accepts a zeroed struct */

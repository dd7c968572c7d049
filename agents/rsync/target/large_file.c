// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/large_file.h"

#include <errno.h>

#include "rsync/state/entry.h"
#include "rsync/state/setting.h"

int large_file_stage(struct large_file *f, const struct setting *setting, struct fault *fault)
{
	struct install *in = &f->install;
	AUTO_ENTRY struct entry basis = ENTRY_INIT;
	int r = install_open(in, setting, setting->config->directory, f->lane, f->generation,
			     fault);

	if (r)
		return r;
	r = entry_open(in->top, f->path, &basis);
	if (r != -ENOENT)
		f->origin = NULL;
	if (f->origin)
		r = entry_open(in->top, f->origin, &basis);
	if (!r && entry_is_file(&basis))
		f->seed = stage_seed(in->stage, in->top, in->receipts, &basis, f->path);
	return 0;
}

int large_file_install(struct large_file *f, struct fault *fault)
{
	AUTO_ENTRY struct entry staged = ENTRY_INIT, live = ENTRY_INIT;
	struct install *in = &f->install;
	bool seed;

	/*
	 * The file was deleted or has changed its type. The source announces that, and a pass
	 * applies it.
	 */
	if (!f->listed || entry_open(in->stage, f->path, &staged) || !entry_is_file(&staged))
		return 0;
	seed = staged.st.stx_ino == f->seed.inode;
	if (seed && !f->origin) {
		install_keep_seed(in, &f->seed, &staged, f->updated);
	} else if (seed && !(f->seed.received && stage_is_intact(&f->seed, &staged))) {
		(void)install_fail(in, "install", f->path, -EAGAIN);
	} else if (!entry_open(in->top, f->path, &live) && entry_is_directory(&live)) {
		/* Only a pass removes a directory, under the deletion guard. */
		(void)install_fail(in, "install", f->path, -EISDIR);
	} else {
		if (f->suspect && entry_is_file(&live))
			install_distrust(in, &staged, &live);
		(void)install_entry(in, f->path);
	}
	if (in->error)
		*fault = in->fault;
	return in->error;
}

void large_file_close(struct large_file *f)
{
	install_close(&f->install);
}

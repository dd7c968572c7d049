// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/source/flush.h"

#include <errno.h>
#include <stdlib.h>

#include "base/deadline.h"
#include "rsync/config.h"
#include "rsync/state/changes.h"
#include "rsync/state/setting.h"
#include "rsync/state/trusted_path.h"
#include "rsync/state/walk.h"

struct flush {
	int top;
	struct walk walk;
};

int flush_open(const struct setting *setting, struct flush **ret_flush)
{
	const struct rsync_config *config = setting->config;
	AUTO_CLOSE int top = -1;
	const int r = trusted_path_open(config->directory, &top, NULL);
	struct flush *f = r ? NULL : malloc(sizeof(*f));

	if (!f)
		return r ? r : -ENOMEM;
	*f = (struct flush){.top = TAKE_FD(top), .walk = WALK_INIT};
	walk_start(&f->walk, f->top, "", setting->filter);
	*ret_flush = f;
	return 0;
}

void flush_close(struct flush **flush)
{
	struct flush *f = TAKE(*flush);

	if (!f)
		return;
	walk_release(&f->walk);
	attr_close(&f->top);
	free(f);
}

int flush_step(struct flush *f, struct changes *changes)
{
	const struct deadline slice = deadline_in(WALK_SLICE_MS);
	const struct entry *e = &f->walk.entry;

	while (!deadline_passed(&slice)) {
		if (!walk_next_replicated(&f->walk))
			return f->walk.error;
		if (entry_has_writer(e))
			changes_add(changes, CHANGE_FILE, e->path);
	}
	return 1;
}

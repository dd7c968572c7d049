// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/adoption.h"

#include <stddef.h>

#include "rsync/config.h"
#include "rsync/state/changes.h"
#include "rsync/state/guard.h"
#include "rsync/state/history.h"
#include "rsync/state/receipts.h"
#include "rsync/state/setting.h"
#include "rsync/target/install.h"
#include "rsync/target/pass.h"

/*
 * Returns the time before which all files were replicated, for a directory last managed by a
 * Quorate release without receipts. On a target, those releases rewrote the generation token after
 * each full pass, which left no local file behind. On the source, they replicated open files only
 * in the targets' periodic full passes, so two intervals are subtracted.
 */
static int64_t adoption_verified(const struct setting *setting, const struct entry *token)
{
	const int64_t passed = entry_time(token->st.stx_mtime);
	const int64_t served =
		setting->history->source_until - 2 * setting->config->interval * 1000000;

	return served > passed ? served : passed;
}

bool adoption_start(struct adoption *a, const struct install *in, const struct pass_options *order,
		    struct changes *differences, int64_t compared)
{
	AUTO_ENTRY struct entry token = ENTRY_INIT;
	const bool marked = !entry_open(in->top, CONFIG_OWN_DIRECTORY "/" GUARD_TOKEN, &token);
	const uint64_t generation = receipts_generation(in->receipts);
	static const struct receipts_basis none;
	const struct receipts_basis *basis = in->setting->basis ? in->setting->basis : &none;

	if (generation == order->generation && !order->conflicts && !basis->unclean)
		return false;
	*a = (struct adoption){.install = in,
			       .order = order,
			       .basis = basis,
			       .differences = differences,
			       .compared = compared,
			       .walk = WALK_INIT};
	if (generation == RECEIPTS_UNUSED && marked && !order->conflicts)
		a->verified = adoption_verified(in->setting, &token);
	walk_start(&a->walk, in->top, "", in->setting->filter);
	return true;
}

/*
 * Files keep their ctime when a directory is moved here, so the ctime of that directory is checked
 * too.
 */
static bool adoption_was_verified(const struct adoption *a, const struct entry *e)
{
	AUTO_ENTRY struct entry root = ENTRY_INIT;
	const struct change *obsolete;

	if (entry_time(e->st.stx_ctime) > a->verified)
		return false;
	obsolete = changes_obsoletes(a->differences, e->path);
	return !obsolete || (!entry_open(a->install->top, obsolete->path, &root) &&
			     entry_time(root.st.stx_ctime) <= a->verified);
}

/* Returns whether the source's history includes the version that a receipt was issued for. */
static bool adoption_is_covered(const struct adoption *a, const struct position *stamp)
{
	const struct receipts_basis *basis = a->basis;

	if (!stamp->generation) /* it stands for the position of the whole copy */
		return !a->order->conflicts;
	if (stamp->generation != basis->source.at.generation && basis->doubt.generation &&
	    position_is_after(stamp, &basis->doubt))
		return false;
	return lineage_contains(&basis->source, stamp);
}

static void adoption_keep(struct adoption *a, const struct position *stamp, bool equal)
{
	const struct entry *e = &a->walk.entry;

	if (stamp->generation)
		receipts_keep(a->install->receipts, e, stamp, &a->basis->source);
	else if (equal)
		receipts_add(a->install->receipts, e);
	if (equal && entry_is_file(e) && a->basis->unclean &&
	    !position_is_after(&a->basis->flushed, stamp)) {
		changes_add(&a->install->setting->history->unverified, CHANGE_FILE, e->path);
		changes_add(a->differences, CHANGE_FILE, e->path);
	}
}

bool adoption_step(struct adoption *a)
{
	const struct entry *e = &a->walk.entry;
	const int receipts = a->install->receipts;
	const bool suspect = a->order->known && (a->order->conflicts || a->basis->unclean);
	struct position stamp;
	bool equal, proven;

	if (!walk_next_replicated(&a->walk)) {
		if (a->compared && !a->walk.error)
			receipts_set_generation(receipts, a->order->generation);
		return false;
	}
	equal = a->compared && !changes_find(a->differences, e->path) &&
		!changes_obsoletes(a->differences, e->path);
	if (receipts_find(receipts, e, &stamp)) {
		if (adoption_is_covered(a, &stamp)) {
			adoption_keep(a, &stamp, equal);
			return true;
		}
		receipts_remove(receipts, e);
	}
	proven = equal && entry_time(e->st.stx_ctime) < a->compared &&
		 !(suspect && entry_is_file(e));
	if ((proven || adoption_was_verified(a, e)) && !entry_has_writer(e))
		receipts_add(receipts, e);
	else if (entry_is_file(e))
		changes_add(&a->install->setting->history->unverified, CHANGE_FILE, e->path);
	return true;
}

void adoption_request_unverified(const struct install *in, struct changes *differences)
{
	struct history *history = in->setting->history;
	AUTO_CHANGES struct changes files = CHANGES_INIT(0);
	AUTO_ENTRY struct entry e = ENTRY_INIT;

	changes_move(&files, &history->unverified);
	for (size_t i = 0; i < files.count; i++) {
		const char *path = files.items[i].path;
		const bool equal = !changes_find(differences, path) &&
				   !changes_obsoletes(differences, path);

		if (equal && (entry_open(in->top, path, &e) || !entry_is_file(&e) ||
			      receipts_has(in->receipts, &e)))
			continue;
		changes_add(&history->unverified, CHANGE_FILE, path);
		if (equal && !entry_has_writer(&e))
			changes_add(differences, CHANGE_FILE, path);
	}
}

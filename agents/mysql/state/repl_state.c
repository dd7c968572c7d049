// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/state/repl_state.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "base/line.h"
#include "base/num.h"
#include "mysql/server/gtid.h"

char *fields_next_text(struct field_parser *f, const char *key)
{
	char *value = f->unparsed_text, *end;

	if (strncmp(value, key, strlen(key))) {
		f->parse_failed = true;
		return strchr(value, '\0');
	}
	value += strlen(key);
	end = strchrnul(value, ' ');
	f->unparsed_text = *end ? end + 1 : end;
	*end = '\0';
	return value;
}

void fields_copy_next(struct field_parser *f, const char *key, char *to, size_t size)
{
	f->parse_failed |= (size_t)snprintf(to, size, "%s", fields_next_text(f, key)) >= size;
}

long long fields_next_number(struct field_parser *f, const char *key, long long min, long long max)
{
	long long number = 0;

	f->parse_failed |= num_parse(fields_next_text(f, key), min, max, &number) != 0;
	return number;
}

int fields_next_choice(struct field_parser *f, const char *key, const char *const names[])
{
	const char *value = fields_next_text(f, key);

	for (int i = 0; names[i]; i++)
		if (!strcmp(names[i], value))
			return i;
	f->parse_failed = true;
	return 0;
}

static bool repl_state_is_valid(const struct repl_state *repl)
{
	return (repl->epoch ? node_names_has(&repl->sync_set, repl->primary) : !*repl->primary) &&
	       node_names_has_all(&repl->ack_nodes, &repl->sync_set);
}

int repl_state_parse(struct repl_state *repl, const char *text)
{
	AUTO_FREE char *copy = strdup(text);
	struct field_parser f = {.unparsed_text = copy};
	struct repl_state read = {.epoch = 0};

	if (!copy)
		return -ENOMEM;
	read.epoch = fields_next_number(&f, "epoch=", 0, LLONG_MAX - 1);
	fields_copy_next(&f, "writer=", read.primary, sizeof(read.primary));
	if (node_names_parse(&read.sync_set, fields_next_text(&f, "sync=")) ||
	    node_names_parse(&read.ack_nodes, fields_next_text(&f, "acks=")) || f.parse_failed ||
	    !line_is_key_value_list(f.unparsed_text) || !repl_state_is_valid(&read))
		return -EINVAL;
	*repl = read;
	return 0;
}

void repl_state_print(const struct repl_state *repl, struct buf *text)
{
	buf_addf(text, "epoch=%lld writer=%s sync=", repl->epoch, repl->primary);
	node_names_print(&repl->sync_set, text);
	buf_adds(text, " acks=");
	node_names_print(&repl->ack_nodes, text);
}

static const char *const conflict_names[] = {"none", "held", "resolved", NULL};

int repl_state_parse_full(struct repl_state *repl, const char *text)
{
	const char *version = strstr(text, " revision=");
	AUTO_FREE char *copy = version ? strdup(version + 1) : NULL;
	struct field_parser f = {.unparsed_text = copy};
	struct repl_state read;

	if (!copy || repl_state_parse(&read, text))
		return -EINVAL;
	read.revision = fields_next_number(&f, "revision=", 0, LLONG_MAX - 1);
	read.election_forced = fields_next_number(&f, "forced=", 0, 1);
	/* This field is obsolete, but stored files may contain it. */
	if (!strncmp(f.unparsed_text, "superseded=", 11))
		(void)fields_next_text(&f, "superseded=");
	fields_copy_next(&f, "floor=", read.promotion_min_position,
			 sizeof(read.promotion_min_position));
	fields_copy_next(&f, "events=", read.disabled_events, sizeof(read.disabled_events));
	/* The values are passed to Pacemaker's tools, and read back from their quoted output. */
	if (f.parse_failed || strchr(read.promotion_min_position, '"') ||
	    strchr(read.disabled_events, '"'))
		return -EINVAL;
	read.promotion_min_transactions = fields_next_number(&f, "floor_size=", 0, LLONG_MAX);
	read.conflict = fields_next_choice(&f, "conflict=", conflict_names);
	read.unproven_epoch = fields_next_number(&f, "unproven=", 0, read.epoch);
	read.nontransactional_epoch = fields_next_number(&f, "nontransactional=", 0, read.epoch);
	if (node_names_parse(&read.leaving_nodes, fields_next_text(&f, "leaving=")))
		return -EINVAL;
	*repl = read;
	return 0;
}

void repl_state_print_full(const struct repl_state *repl, struct buf *text)
{
	repl_state_print(repl, text);
	buf_addf(text, " revision=%lld forced=%d floor=%s events=%s", repl->revision,
		 repl->election_forced, repl->promotion_min_position, repl->disabled_events);
	if (repl->promotion_min_transactions)
		buf_addf(text, " floor_size=%lld", repl->promotion_min_transactions);
	if (repl->conflict)
		buf_addf(text, " conflict=%s", conflict_names[repl->conflict]);
	if (repl->unproven_epoch)
		buf_addf(text, " unproven=%lld", repl->unproven_epoch);
	if (repl->nontransactional_epoch)
		buf_addf(text, " nontransactional=%lld", repl->nontransactional_epoch);
	if (repl->leaving_nodes.count) {
		buf_adds(text, " leaving=");
		node_names_print(&repl->leaving_nodes, text);
	}
}

bool repl_state_is_newer(const struct repl_state *a, const struct repl_state *b)
{
	return a->epoch != b->epoch ? a->epoch > b->epoch : a->revision > b->revision;
}

void repl_state_set_promotion_min(struct repl_state *repl, const struct gtid_set *position)
{
	AUTO_BUF struct buf text = BUF_INIT;
	size_t length;

	gtid_print(position, &text);
	length = buf_error(&text) ? 0 : text.length;
	while (length >= sizeof(repl->promotion_min_position) ||
	       (length && text.data[length] != ',' && text.data[length]))
		length--;
	(void)snprintf(repl->promotion_min_position, sizeof(repl->promotion_min_position), "%.*s",
		       (int)length, text.data);
	repl->promotion_min_transactions = !buf_error(&text) && length == text.length ?
						   0 :
						   (long long)gtid_count_transactions(position);
}

bool repl_state_promotion_min_reached(const struct repl_state *repl, const struct gtid_set *gtids)
{
	AUTO_GTID struct gtid_set min_position = GTID_SET_INIT(gtids->flavour);

	return !gtid_parse(&min_position, repl->promotion_min_position) &&
	       gtid_contains(gtids, &min_position) &&
	       gtid_count_transactions(gtids) >= (uint64_t)repl->promotion_min_transactions;
}

bool repl_state_same_topology(const struct repl_state *a, const struct repl_state *b)
{
	return a->epoch == b->epoch && !strcmp(a->primary, b->primary) &&
	       node_names_equal(&a->sync_set, &b->sync_set) &&
	       node_names_equal(&a->ack_nodes, &b->ack_nodes);
}

struct repl_state repl_state_next_epoch(const struct repl_state *repl, const char *node,
					const struct node_names *voters)
{
	struct repl_state next = {.epoch = repl->epoch + 1,
				  .ack_nodes = *voters,
				  .conflict = repl->conflict,
				  .unproven_epoch = repl->unproven_epoch,
				  .nontransactional_epoch = repl->nontransactional_epoch};

	(void)snprintf(next.primary, sizeof(next.primary), "%s", node);
	memcpy(next.disabled_events, repl->disabled_events, sizeof(next.disabled_events));
	(void)node_names_add(&next.sync_set, node);
	(void)node_names_add(&next.ack_nodes, node);
	return next;
}

enum doubt_cause repl_state_missed_promotion(const struct repl_state *repl,
					     const struct repl_state *own)
{
	if (own->epoch && own->epoch < repl->unproven_epoch)
		return CAUSE_UNPROVEN_PRIMARY;
	return own->epoch && own->epoch < repl->nontransactional_epoch ?
		       CAUSE_NONTRANSACTIONAL_PRIMARY :
		       CAUSE_NONE;
}

static bool may_edit_sync_and_ack_sets(const struct repl_state *repl, const char *primary,
				       const char *node)
{
	return repl->epoch && !strcmp(repl->primary, primary) && strcmp(primary, node) != 0;
}

int repl_state_add_ack_node(struct repl_state *repl, const char *primary, const char *node)
{
	if (!may_edit_sync_and_ack_sets(repl, primary, node))
		return -EPERM;
	return node_names_has(&repl->ack_nodes, node) ? 0 : node_names_add(&repl->ack_nodes, node);
}

int repl_state_add_to_sync_set(struct repl_state *repl, const char *primary, const char *node)
{
	if (!may_edit_sync_and_ack_sets(repl, primary, node) ||
	    !node_names_has(&repl->ack_nodes, node))
		return -EPERM;
	repl->conflict = CONFLICT_NONE;
	return node_names_has(&repl->sync_set, node) ? 0 : node_names_add(&repl->sync_set, node);
}

int repl_state_remove_node(struct repl_state *repl, const char *primary, const char *node)
{
	if (!may_edit_sync_and_ack_sets(repl, primary, node))
		return -EPERM;
	node_names_remove(&repl->sync_set, node);
	node_names_remove(&repl->ack_nodes, node);
	return 0;
}

bool repl_state_needs_relay_log(const struct repl_state *repl, const char *node,
				const struct repl_state *own)
{
	if (repl->freshness == FRESHNESS_ONLY_IN_CIB)
		return true;
	if (!node_names_has(&repl->ack_nodes, node) || !strcmp(repl->primary, node))
		return false;
	return own->epoch == repl->epoch || node_names_has(&repl->sync_set, node) ||
	       (own->epoch + 1 == repl->epoch && !strcmp(own->primary, repl->primary));
}

/* Choosing between copies ---------------------------------------------------------------------- */

void repl_state_copies_add_attrd(struct repl_state_copies *copies, const char *node,
				 const struct repl_state *repl)
{
	if (repl_state_is_newer(repl, &copies->attrd_copy)) {
		copies->attrd_copy = *repl;
		copies->attrd_up_to_date_nodes.count = 0;
	}
	if (!repl_state_is_newer(&copies->attrd_copy, repl))
		(void)node_names_add(&copies->attrd_up_to_date_nodes, node);
}

void repl_state_copies_add_statedir(struct repl_state_copies *copies, const char *node,
				    const struct repl_state *repl)
{
	struct repl_state *latest = &copies->statedir_copy;

	if (repl->revision)
		(void)node_names_add(&copies->nodes_with_statedir_copy, node);
	/* Only an admission that was saved in advance differs from the other copies of its revision. */
	if (repl_state_is_newer(repl, latest) ||
	    (repl->revision && !repl_state_is_newer(latest, repl) &&
	     repl->sync_set.count > latest->sync_set.count))
		*latest = *repl;
}

bool repl_state_needs_stored_copies(const struct repl_state_copies *copies)
{
	return copies->includes_stored_copies || !copies->attrd_copy.epoch ||
	       !repl_state_same_topology(&copies->cib_option, &copies->attrd_copy) ||
	       repl_state_is_newer(&copies->statedir_copy, &copies->attrd_copy);
}

/*
 * The CIB option names a later epoch than `latest`. Returns whether the other evidence shows that
 * this promotion never happened. A writable primary is evidence only while its state is announced:
 * otherwise it has left the cluster, and may have been replaced meanwhile.
 */
static bool cib_promotion_is_disproved(const struct repl_state_copies *copies,
				       const struct repl_state *latest)
{
	const char *claimed = copies->cib_option.primary;

	return node_names_has(&copies->nodes_with_statedir_copy, claimed) ||
	       !node_names_has(&copies->configured_nodes, claimed) ||
	       (copies->known_writable_node && latest == &copies->attrd_copy &&
		!strcmp(copies->known_writable_node, latest->primary));
}

static struct repl_state repl_state_with_freshness(const struct repl_state *repl,
						   enum repl_state_freshness freshness)
{
	struct repl_state copy = *repl;

	copy.freshness = freshness;
	return copy;
}

static struct repl_state select_latest_by_epoch_only(const struct repl_state_copies *copies)
{
	const struct repl_state *datadir = &copies->datadir_copy, *disk = &copies->statedir_copy;
	const struct repl_state *known = datadir->epoch > disk->epoch ? datadir : disk;

	if (copies->cib_option.epoch < known->epoch)
		return repl_state_with_freshness(known, FRESHNESS_MAY_BE_STALE);
	if (copies->cib_option.epoch)
		return repl_state_with_freshness(&copies->cib_option, FRESHNESS_CURRENT);
	return (struct repl_state){.sync_set = copies->configured_nodes,
				   .ack_nodes = copies->configured_nodes};
}

struct repl_state repl_state_select_latest(const struct repl_state_copies *copies)
{
	const struct repl_state *option = &copies->cib_option;
	const bool announced = copies->attrd_copy.epoch &&
			       !repl_state_is_newer(&copies->statedir_copy, &copies->attrd_copy);
	const struct repl_state *latest = announced ? &copies->attrd_copy : &copies->statedir_copy;

	if (!latest->revision)
		return select_latest_by_epoch_only(copies);
	if (option->epoch > latest->epoch) {
		/*
		 * An earlier release recorded its epoch only in the data directory. On a node with a
		 * stored copy, a directory from a later epoch was copied there, and proves nothing.
		 */
		if (copies->no_local_copy && option->epoch == copies->datadir_copy.epoch)
			return repl_state_with_freshness(option, FRESHNESS_CURRENT);
		if (!cib_promotion_is_disproved(copies, latest))
			return repl_state_with_freshness(option, FRESHNESS_ONLY_IN_CIB);
	}
	return repl_state_with_freshness(latest,
					 announced ? FRESHNESS_CURRENT : FRESHNESS_MAY_BE_STALE);
}

const char *repl_state_possibly_newer_node(const struct repl_state *repl,
					   const struct node_names *answered)
{
	const char *member = node_names_first_missing(answered, &repl->sync_set);

	if (repl->freshness == FRESHNESS_CURRENT)
		return NULL;
	return member ? member : node_names_first_missing(answered, &repl->leaving_nodes);
}

bool repl_state_is_safe_to_save(const struct repl_state *repl)
{
	return repl->revision || (repl->epoch && repl->freshness == FRESHNESS_CURRENT);
}

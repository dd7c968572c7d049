// SPDX-License-Identifier: BSD-3-Clause

#include "cli/migrate/vrrp_announce.h"

#include <limits.h>
#include <string.h>
#include <sys/param.h>

#include "base/num.h"
#include "cli/migrate/account.h"
#include "cli/migrate/block.h"
#include "cli/migrate/plan.h"
#include "cli/migrate/vrrp_unit.h"

/* keepalived's defaults: five announcements at once, and five more after 5 s. */
#define ANNOUNCE_REPEAT 5
#define ANNOUNCE_DELAY 5

/* The agent's limits, in keepalived's units. */
#define ANNOUNCE_REPEAT_MAX 500
#define ANNOUNCE_DELAY_MAX 60
#define ANNOUNCE_REFRESH_MAX 86400
#define ANNOUNCE_REFRESH_REPEAT_MAX 10
#define ANNOUNCE_INTERVAL_MIN_MS 10

static const json_t *announce_global(const struct vrrp_side *side, const char *keyword)
{
	const json_t *found = NULL;

	BLOCK_EACH(line, side->lines)
		if (block_is(line, "global_defs") && block_setting(line, keyword))
			found = block_setting(line, keyword);
	return found;
}

/* Returns the line that is in effect for the instance, or NULL. */
static const json_t *announce_line(struct plan *plan, const struct vrrp_side *side, size_t member,
				   const char *keyword)
{
	const json_t *line = block_setting(side->members[member], keyword);

	if (line || !side->members[member])
		return line;
	return announce_global(side, plan_text(plan, "vrrp_%s", keyword));
}

/* Returns the setting in the first node's file, and reports where the other nodes' differ. */
static long long announce_setting(const struct vrrp_unit *unit, size_t member, const char *keyword,
				  long long fallback, long long max)
{
	struct plan *plan = unit->plan;
	const json_t *line = announce_line(plan, unit->sides, member, keyword);
	const struct plan_place place = block_place(line);
	long long value = fallback;

	account_carry(plan, line);
	if (line && num_parse(block_word(line, 1), 0, UINT_MAX, &value))
		account_report(plan, line, "%s is not carried over: invalid value '%s'",
			       block_word(line, 0), block_word(line, 1));
	else if (value > max)
		account_report(plan, line, "%s is lowered to %lld, the maximum of ocf:quorate:vip",
			       block_word(line, 0), max);
	for (const struct vrrp_side *side = unit->sides + 1; side < unit->sides + unit->side_count;
	     side++) {
		const json_t *other = announce_line(plan, side, member, keyword);

		if (!strcmp(block_word(other, 1), block_word(line, 1)))
			account_carry(plan, other);
		else if (other)
			account_report(
				plan, other,
				"%s is not carried over: all nodes use the setting of node %s",
				block_word(other, 0), unit->sides->node);
		else if (side->members[member])
			plan_remark(plan, &place, "this line now also applies to node %s",
				    side->node);
	}
	return MIN(value, max);
}

/* Returns whether vrrp_min_garp changes the defaults to a single announcement. */
static bool announce_is_minimal(const struct vrrp_unit *unit)
{
	const json_t *line = announce_global(unit->sides, "vrrp_min_garp");

	for (size_t i = 0; i < unit->side_count; i++) {
		const json_t *other = announce_global(&unit->sides[i], "vrrp_min_garp");

		if (line && !strcmp(block_word(other, 1), block_word(line, 1)))
			account_carry(unit->plan, other);
	}
	return line &&
	       !strstr(" false no off ", plan_text(unit->plan, " %s ", block_word(line, 1)));
}

/*
 * The agent sends as many announcements as keepalived's two bursts contain, spread evenly over the same time.
 * With keepalived's defaults it keeps its own schedule, which also ends after 5 s.
 */
static void announce_set_start(struct plan *plan, struct plan_resource *resource, long long repeat,
			       long long delay)
{
	const long long count = delay ? 2 * repeat : repeat;

	if (repeat == ANNOUNCE_REPEAT && delay == ANNOUNCE_DELAY)
		return;
	plan_set(plan, resource, "arp_count", plan_text(plan, "%lld", count));
	if (count > 1)
		plan_set(plan, resource, "arp_interval",
			 plan_text(plan, "%lld",
				   MAX(delay * 1000 / (count - 1), ANNOUNCE_INTERVAL_MIN_MS)));
}

void vrrp_announce_convert(const struct vrrp_unit *unit, size_t member, size_t first)
{
	struct plan *plan = unit->plan;
	const struct plan_place place =
		block_place(announce_line(plan, unit->sides, member, "garp_master_refresh"));
	const bool minimal = announce_is_minimal(unit);
	const long long repeat = announce_setting(unit, member, "garp_master_repeat",
						  minimal ? 1 : ANNOUNCE_REPEAT,
						  ANNOUNCE_REPEAT_MAX);
	const long long delay = announce_setting(unit, member, "garp_master_delay",
						 minimal ? 0 : ANNOUNCE_DELAY, ANNOUNCE_DELAY_MAX);
	const long long refresh =
		announce_setting(unit, member, "garp_master_refresh", 0, ANNOUNCE_REFRESH_MAX);
	const long long refresh_repeat = announce_setting(
		unit, member, "garp_master_refresh_repeat", 1, ANNOUNCE_REFRESH_REPEAT_MAX);

	for (size_t i = first; i < plan->resource_count; i++) {
		struct plan_resource *resource = &plan->resources[i];

		/* keepalived treats a repeat count of 0 as 1. */
		announce_set_start(plan, resource, MAX(repeat, 1), delay);
		if (!refresh)
			continue;
		plan_set(plan, resource, "arp_count_refresh",
			 plan_text(plan, "%lld", MAX(refresh_repeat, 1)));
		plan_remark(plan, &place,
			    "%s repeats its announcements at every monitor, not every %lld s",
			    resource->id, refresh);
	}
}

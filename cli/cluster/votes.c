// SPDX-License-Identifier: BSD-3-Clause

#include "cli/cluster/votes.h"

#include <stdint.h>

#include "base/num.h"
#include "base/text.h"
#include "cib/program.h"
#include "cli/cluster/corosync_conf.h"
#include "command/memory.h"

/* Returns the number at the start of the text, which may be NULL, or 0. */
static long long leading_number(const char *text)
{
	const long long number = text ? strtoll(text, NULL, 10) : 0;

	return number > 0 && number <= UINT32_MAX ? number : 0;
}

/* The column Qdevice shows whether the device is registered (NR: no), alive (A or NA) and voting (V or NV). */
static enum device_contact parse_device_column(const char *line)
{
	if (strstr(line, " A,V,"))
		return DEVICE_VOTES;
	if (strstr(line, " A,NV,"))
		return DEVICE_WITHHOLDS_VOTE;
	return strstr(line, " NA,") || strstr(line, " NR ") ? DEVICE_NOT_RUNNING : DEVICE_UNKNOWN;
}

/* A member's line starts with its ID and its votes. A quorum device has the ID 0. */
static void add_member(struct votes *votes, const char *line)
{
	const char *id = line + strspn(line, " ");
	const struct member_votes member = {leading_number(id), leading_number(strchr(id, ' ')),
					    parse_device_column(line)};

	if (starts_with(id, "0 "))
		votes->device_votes = member.votes;
	if (!member.id || votes->member_count == ARRAY_SIZE(votes->members))
		return;
	votes->members[votes->member_count++] = member;
	if (!votes->tie_breaker_id || member.id < votes->tie_breaker_id)
		votes->tie_breaker_id = member.id;
}

struct votes votes_parse(const char *text)
{
	AUTO_FREE char *copy = xstrdup(text);
	struct votes votes = {
		.expected = leading_number(text_after(text, "\nExpected votes:")),
		.total = leading_number(text_after(text, "\nTotal votes:")),
		.quorum = leading_number(text_after(text, "\nQuorum:")),
	};

	for (char *rest = copy, *line; (line = strsep(&rest, "\n"));)
		if (starts_with(line, "Flags:"))
			votes.uses_tie_breaker = word_is_in("AutoTieBreaker", line);
		else if (starts_with(line, "Quorate:"))
			votes.lacks_quorum = word_is_in("No", line);
		else
			add_member(&votes, line);
	return votes;
}

/* The setting is "lowest", "highest", or a list of IDs in which the first member decides. */
static void read_tie_breaker(struct votes *votes, const struct deadline *deadline)
{
	CLEANUP(record_release) struct record settings = RECORD_INIT;
	const char *setting;

	corosync_load(deadline, &settings);
	setting = record_get(&settings, "quorum.auto_tie_breaker_node") ?: "lowest";
	if (leading_number(setting))
		votes->tie_breaker_id = leading_number(setting);
	for (size_t i = 0; !strcmp(setting, "highest") && i < votes->member_count; i++)
		if (votes->members[i].id > votes->tie_breaker_id)
			votes->tie_breaker_id = votes->members[i].id;
}

struct votes votes_read(const struct deadline *deadline)
{
	/* -i avoids name lookups. */
	static const char *const argv[] = {"corosync-quorumtool", "-s", "-i", NULL};
	AUTO_BUF struct buf text = BUF_INIT;
	struct votes votes;

	/* Its exit status on success differs between releases. */
	if (uses_local_cluster())
		(void)program_read_output(argv, deadline, NULL, &text);
	votes = votes_parse(text.data);
	if (votes.uses_tie_breaker)
		read_tie_breaker(&votes, deadline);
	return votes;
}

/* Returns the votes that the other members would count. */
static long long votes_without(const struct votes *votes, const struct member_votes *lost)
{
	const long long of_nodes = votes->total - votes->device_votes - lost->votes;

	/* A node that lacks the device's votes does not learn their number. Every algorithm gives at least one. */
	for (size_t i = 0; i < votes->member_count; i++)
		if (&votes->members[i] != lost && votes->members[i].device == DEVICE_VOTES)
			return of_nodes + (votes->device_votes ?: 1);
	return of_nodes;
}

bool votes_depend_on_node(const struct votes *votes, long long id)
{
	for (size_t i = 0; i < votes->member_count; i++) {
		const long long remaining = votes_without(votes, &votes->members[i]);
		const bool wins_tie = votes->uses_tie_breaker && remaining * 2 == votes->expected &&
				      id != votes->tie_breaker_id;

		if (votes->members[i].id == id)
			return remaining < votes->quorum && !wins_tie;
	}
	return false;
}

bool votes_are_complete(const struct votes *votes)
{
	for (size_t i = 0; i < votes->member_count; i++)
		if (votes->members[i].device > DEVICE_VOTES)
			return false;
	return votes->total >= votes->expected;
}

// SPDX-License-Identifier: BSD-3-Clause

#include "notify/health.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/num.h"

#define LIST_ENTRY_LENGTH_MAX 256
#define NOTIFY_DEFAULT_PRIORITY 100
#define NOTIFY_PRIORITY_MAX 254

/* Copies the next entry of a list. Returns 1, 0 at the end, or -EINVAL if it is too long. */
static int notify_next_list_entry(const char **rest, char entry[LIST_ENTRY_LENGTH_MAX])
{
	const char *start = *rest ? *rest + strspn(*rest, " \t\r\n,") : "";
	const size_t length = strcspn(start, " \t\r\n,");

	if (length >= LIST_ENTRY_LENGTH_MAX)
		return -EINVAL;
	(void)snprintf(entry, LIST_ENTRY_LENGTH_MAX, "%.*s", (int)length, start);
	*rest = start + length;
	return length > 0;
}

int notify_next_track_entry(const char **rest, struct track_script_entry *ret_tracker)
{
	const int r = notify_next_list_entry(rest, ret_tracker->attribute);
	char *fields = ret_tracker->attribute;
	const char *text;
	long long weight = 0;

	if (r <= 0)
		return r;
	if (!*strsep(&fields, ":"))
		return -EINVAL;
	text = strsep(&fields, ":");
	if ((text && num_parse(text, -NOTIFY_PRIORITY_MAX, NOTIFY_PRIORITY_MAX, &weight)) ||
	    (fields && strcmp(fields, "reverse")))
		return -EINVAL;
	ret_tracker->weight = (int)weight;
	ret_tracker->reverse = fields;
	return 1;
}

int notify_base_priority(const char *list, const char *node)
{
	char entry[LIST_ENTRY_LENGTH_MAX];
	long long found = NOTIFY_DEFAULT_PRIORITY, value;
	int r;

	while ((r = notify_next_list_entry(&list, entry)) > 0) {
		char *equals = strchr(entry, '=');

		if (num_parse(equals ? equals + 1 : entry, 1, NOTIFY_PRIORITY_MAX + 1, &value))
			return -EINVAL;
		if (equals)
			*equals = '\0';
		if (!equals || !strcmp(entry, node))
			found = value;
	}
	return r ? r : (int)found;
}

bool notify_runs_on_node(const char *list, const char *node)
{
	char entry[LIST_ENTRY_LENGTH_MAX];

	if (!list)
		return true;
	while (notify_next_list_entry(&list, entry) > 0)
		if (!strcmp(entry, node))
			return true;
	return false;
}

void notify_health_add_result(struct notify_health *health,
			      const struct track_script_entry *tracker, bool passing)
{
	if (!tracker->weight)
		health->in_fault_state |= passing == tracker->reverse;
	else if (passing == (tracker->weight > 0))
		health->priority += tracker->reverse ? -tracker->weight : tracker->weight;
}

int notify_clamped_priority(const struct notify_health *health)
{
	return MAX(1, MIN(health->priority, NOTIFY_PRIORITY_MAX));
}

// SPDX-License-Identifier: BSD-3-Clause

#include "cluster/fence_history.h"

#include <errno.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "base/text.h"
#include "text/xml_reader.h"

struct history_reader {
	const char *origin;
	struct fence_history history;
};

/* Advances `latest` to the time of the event's result: "2026-12-27 01:30:45.123456 +01:00", or one that ends in "Z". */
static int note_completion_time(const struct xml_tag *event, time_t *latest)
{
	struct tm local = {.tm_sec = 0}, zone = {.tm_sec = 0};
	const char *rest =
		strptime(xml_tag_attribute(event, "completed"), "%Y-%m-%d %H:%M:%S", &local);
	time_t completed;

	if (!rest || !strptime(rest + strspn(rest, ".0123456789"), " %z", &zone))
		return -EBADMSG;
	completed = timegm(&local) - zone.tm_gmtoff;
	*latest = MAX(*latest, completed);
	return 0;
}

static int read_event(struct history_reader *reader, const struct xml_tag *event)
{
	const char *status = xml_tag_attribute(event, "status");

	if (!strcmp(status, "success"))
		return note_completion_time(event, &reader->history.succeeded_at);
	if (strcasecmp(xml_tag_attribute(event, "origin"), reader->origin) != 0)
		return 0;
	if (!strcmp(status, "pending")) {
		reader->history.is_pending = true;
		return 0;
	}
	if (strcmp(status, "failed") != 0)
		return -EBADMSG;
	if (!starts_with(xml_tag_attribute(event, "client"), "pacemaker-controld."))
		return 0;
	return note_completion_time(event, &reader->history.failed_at);
}

static int on_element(void *data, const struct xml_tag *tag)
{
	if (!tag->depth)
		return !strcmp(tag->name, "pacemaker-result") ? 0 : -EBADMSG;
	return !strcmp(tag->name, "fence_event") ? read_event(data, tag) : 0;
}

int fence_history_parse(const char *xml, const char *origin, struct fence_history *ret_history)
{
	static const struct xml_callbacks callbacks = {.start = on_element};
	struct history_reader reader = {.origin = origin};
	const int r = xml_read(xml, strlen(xml), &callbacks, &reader, NULL);

	if (!r)
		*ret_history = reader.history;
	return r;
}

// SPDX-License-Identifier: BSD-3-Clause

#include "cli/why/shared_causes.h"

#include <string.h>

#include "base/text.h"
#include "command/memory.h"

struct cause {
	const struct finding *first;
	struct buf other_resources; /* separated by ", " */
};

/* Returns the text after the resource's name and the action that is prevented, or NULL if it names no resource. */
static const char *cause_text(const struct finding *finding)
{
	if (!finding->resource_id.length)
		return NULL;
	if (finding->cause_offset)
		return finding->text.data + finding->cause_offset;
	return skip_prefix(finding->text.data, finding->resource_id.data);
}

static bool fixes_equal(const struct fixes *one, const struct fixes *other)
{
	if (one->count != other->count)
		return false;
	for (size_t i = 0; i < one->count; i++)
		if (strcmp(one->items[i].command, other->items[i].command) != 0)
			return false;
	return true;
}

static bool have_same_cause(const struct finding *one, const struct finding *other)
{
	const char *one_text, *other_text;

	if (strcmp(one->rule_name, other->rule_name) != 0)
		return false;
	/* The text depends on where the resource was active, but the commands name only the unclean node. */
	if (!strcmp(one->rule_name, "fencing-pending"))
		return fixes_equal(&one->fixes, &other->fixes);
	one_text = cause_text(one);
	other_text = cause_text(other);
	return one_text && other_text && !strcmp(one_text, other_text);
}

static void cause_add_resource(struct cause *cause, const struct buf *id)
{
	struct buf *others = &cause->other_resources;

	if (id->length && strcmp(id->data, cause->first->resource_id.data) != 0 &&
	    !word_list_contains(others->data, ", ", id->data))
		buf_addf(others, "%s%s", others->length ? ", " : "", id->data);
}

size_t findings_print_by_cause(const struct findings *const lists[], struct buf *text)
{
	AUTO_FINDINGS struct findings merged = FINDINGS_INIT;
	AUTO_FREE struct cause *causes = NULL; /* one for each merged finding */
	size_t count = 0;

	for (; *lists; lists++) {
		for (size_t i = 0; i < (*lists)->count; i++) {
			const struct finding *finding = &(*lists)->items[i];
			size_t at = 0;

			while (at < count && !have_same_cause(causes[at].first, finding))
				at++;
			if (at == count) {
				ARRAY_PUSH(causes, count, ((struct cause){finding, BUF_INIT}));
				merged.current_rule = finding->rule_name;
				findings_add(&merged, "%s", finding->text.data);
			}
			cause_add_resource(&causes[at], &finding->resource_id);
			fixes_merge(&merged.items[at].fixes, &finding->fixes);
		}
	}
	for (size_t i = 0; i < count; i++) {
		if (causes[i].other_resources.length)
			buf_addf(&merged.items[i].text, ". Also affected: %s",
				 causes[i].other_resources.data);
		buf_release(&causes[i].other_resources);
	}
	findings_print(&merged, text);
	return count;
}

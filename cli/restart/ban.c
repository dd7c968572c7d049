// SPDX-License-Identifier: BSD-3-Clause

#include "cli/restart/ban.h"

#include <time.h>

#include "base/text.h"
#include "cli/expiring_rule.h"
#include "command/memory.h"

#define RULE_ID_PREFIX BAN_ID "-by-"

bool ban_find(const struct cib *cib, struct ban *ret_ban)
{
	const xmlNode *location = cib_element(cib, BAN_ID), *rule = xml_child(location, "rule");

	*ret_ban = (struct ban){
		.resource = xml_attr_or_empty(location, "rsc"),
		.node = xml_attr_or_empty(xml_child(rule, "expression"), "value"),
		.owner = skip_prefix(xml_attr_or_empty(rule, "id"), RULE_ID_PREFIX),
		.expiry = expiring_rule_end(rule),
	};
	return ret_ban->owner;
}

bool ban_has_expired(const struct ban *ban)
{
	return expiring_rule_has_ended(ban->expiry);
}

int ban_create(const struct ban *ban, long long lifetime_ms, bool replace, struct fault *fault)
{
	AUTO_BUF struct buf rule_id = BUF_INIT, xml = BUF_INIT;
	struct expiring_rule rule = {.expression_id_prefix = BAN_ID,
				     .score = "-INFINITY",
				     .node = ban->node,
				     .expiry = time(NULL) + (time_t)(lifetime_ms / 1000)};

	buf_addf(&rule_id, RULE_ID_PREFIX "%s", ban->owner);
	rule.id = buf_text_or_exit(&rule_id);
	buf_addf(&xml, "<rsc_location id=\"" BAN_ID "\" rsc=\"%s\">", ban->resource);
	expiring_rule_print(&rule, &xml);
	buf_adds(&xml, "</rsc_location>");
	return expiring_constraint_send(replace ? "--replace" : "--create", buf_text_or_exit(&xml),
					fault);
}

int ban_remove(const char *owner, struct fault *fault)
{
	AUTO_BUF struct buf rule_id = BUF_INIT;

	buf_addf(&rule_id, RULE_ID_PREFIX "%s", owner);
	return expiring_constraint_remove(BAN_ID, buf_text_or_exit(&rule_id), fault);
}

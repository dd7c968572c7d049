// SPDX-License-Identifier: BSD-3-Clause

#include "cli/restart/ban.h"

#include <time.h>

#include "base/deadline.h"
#include "base/text.h"
#include "cib/program.h"
#include "command/memory.h"

#define CIBADMIN_TIMEOUT_MS 30000
#define RULE_ID_PREFIX BAN_ID "-by-"
#define EXPIRY_FORMAT "%Y-%m-%d %H:%M:%SZ"

bool ban_find(const struct cib *cib, struct ban *ret_ban)
{
	const xmlNode *location = cib_element(cib, BAN_ID), *rule = xml_child(location, "rule");

	*ret_ban = (struct ban){
		.resource = xml_attr_or_empty(location, "rsc"),
		.node = xml_attr_or_empty(xml_child(rule, "expression"), "value"),
		.owner = skip_prefix(xml_attr_or_empty(rule, "id"), RULE_ID_PREFIX),
		.expiry = xml_attr_or_empty(xml_child(rule, "date_expression"), "end"),
	};
	return ret_ban->owner;
}

bool ban_has_expired(const struct ban *ban)
{
	struct tm end = {0};

	return strptime(ban->expiry, EXPIRY_FORMAT, &end) && timegm(&end) < time(NULL);
}

static int run_cibadmin(const char *const argv[], struct fault *fault)
{
	const struct deadline deadline = deadline_in(CIBADMIN_TIMEOUT_MS);

	return program_read_output(argv, &deadline, fault, NULL);
}

int ban_create(const struct ban *ban, long long lifetime_ms, bool replace, struct fault *fault)
{
	const time_t end = time(NULL) + (time_t)(lifetime_ms / 1000);
	AUTO_BUF struct buf xml = BUF_INIT;
	struct tm utc = {0};
	char expiry[32];

	(void)gmtime_r(&end, &utc);
	(void)strftime(expiry, sizeof(expiry), EXPIRY_FORMAT, &utc);
	buf_addf(&xml, "<rsc_location id=\"" BAN_ID "\" rsc=\"%s\">", ban->resource);
	buf_addf(&xml, "<rule id=\"" RULE_ID_PREFIX "%s\" score=\"-INFINITY\" boolean-op=\"and\">",
		 ban->owner);
	buf_adds(&xml, "<expression id=\"" BAN_ID
		       "-node\" attribute=\"#uname\" operation=\"eq\" value=\"");
	xml_escape(&xml, ban->node);
	buf_addf(&xml, "\"/><date_expression id=\"" BAN_ID "-end\" operation=\"lt\" end=\"%s\"/>",
		 expiry);
	buf_adds(&xml, "</rule></rsc_location>");
	return run_cibadmin((const char *const[]){"cibadmin", replace ? "--replace" : "--create",
						  "--scope", "constraints", "--xml-text",
						  buf_text_or_exit(&xml), NULL},
			    fault);
}

int ban_remove(const char *owner, struct fault *fault)
{
	AUTO_BUF struct buf xpath = BUF_INIT;

	buf_addf(&xpath,
		 "/cib/configuration/constraints/rsc_location[rule/@id='" RULE_ID_PREFIX "%s']",
		 owner);
	return run_cibadmin((const char *const[]){"cibadmin", "--delete", "--xpath",
						  buf_text_or_exit(&xpath), NULL},
			    fault);
}

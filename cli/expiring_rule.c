// SPDX-License-Identifier: BSD-3-Clause

#include "cli/expiring_rule.h"

#include "base/deadline.h"
#include "cib/program.h"
#include "command/memory.h"

#define CIBADMIN_TIMEOUT_MS 30000
#define DATE_FORMAT "%Y-%m-%d %H:%M:%SZ"

static void print_date_expression(const char *id_prefix, time_t expiry, struct buf *xml)
{
	struct tm utc = {0};
	char end[32];

	(void)gmtime_r(&expiry, &utc);
	(void)strftime(end, sizeof(end), DATE_FORMAT, &utc);
	buf_addf(xml, "<date_expression id=\"%s-end\" operation=\"lt\" end=\"%s\"/>", id_prefix,
		 end);
}

void expiring_rule_print(const struct expiring_rule *rule, struct buf *xml)
{
	buf_addf(xml, "<rule id=\"%s\" score=\"%s\"", rule->id, rule->score);
	if (rule->role)
		buf_addf(xml, " role=\"%s\"", rule->role);
	buf_addf(
		xml,
		" boolean-op=\"and\"><expression id=\"%s-node\" attribute=\"#uname\" operation=\"eq\" value=\"",
		rule->expression_id_prefix);
	xml_escape(xml, rule->node);
	buf_adds(xml, "\"/>");
	print_date_expression(rule->expression_id_prefix, rule->expiry, xml);
	buf_adds(xml, "</rule>");
}

const char *expiring_rule_end(const xmlNode *rule)
{
	return xml_attr_or_empty(xml_child(rule, "date_expression"), "end");
}

bool expiring_rule_has_ended(const char *end)
{
	struct tm utc = {0};

	return strptime(end, DATE_FORMAT, &utc) && timegm(&utc) < time(NULL);
}

static int run_cibadmin(const char *const argv[], struct fault *fault)
{
	const struct deadline deadline = deadline_in(CIBADMIN_TIMEOUT_MS);

	return program_read_output(argv, &deadline, fault, NULL);
}

int expiring_constraint_send(const char *operation, const char *xml, struct fault *fault)
{
	const char *const argv[] = {"cibadmin",	  operation, "--scope", "constraints",
				    "--xml-text", xml,	     NULL};

	return run_cibadmin(argv, fault);
}

int expiring_constraint_extend(const char *expression_id_prefix, time_t expiry, struct fault *fault)
{
	AUTO_BUF struct buf xml = BUF_INIT;

	print_date_expression(expression_id_prefix, expiry, &xml);
	return expiring_constraint_send("--modify", buf_text_or_exit(&xml), fault);
}

int expiring_constraint_remove(const char *id, const char *rule_id, struct fault *fault)
{
	AUTO_BUF struct buf xpath = BUF_INIT;

	buf_addf(&xpath, "/cib/configuration/constraints/rsc_location[@id='%s'][rule/@id='%s']", id,
		 rule_id);
	return run_cibadmin((const char *const[]){"cibadmin", "--delete", "--xpath",
						  buf_text_or_exit(&xpath), NULL},
			    fault);
}

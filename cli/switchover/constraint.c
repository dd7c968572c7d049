// SPDX-License-Identifier: BSD-3-Clause

#include "cli/switchover/constraint.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "cli/cluster/program.h"

/* The CIB rejects a second element with this id, so switchovers exclude each other atomically. */
#define CONSTRAINT_ID "quorate-switchover"
#define CONSTRAINT_TIME_MS 30000
#define CONSTRAINT_MARGIN_S 60 /* the DC evaluates the expiry with its own clock */
#define CONSTRAINT_DATE_MAX 32

/* In this format, dates sort as strings. */
static void constraint_date(time_t when, char text[CONSTRAINT_DATE_MAX])
{
	struct tm broken = {0};

	(void)gmtime_r(&when, &broken);
	(void)strftime(text, CONSTRAINT_DATE_MAX, "%Y-%m-%d %H:%M:%SZ", &broken);
}

/* Schemas before 3.7 accept only the role's old name. */
static const char *constraint_role(const struct cib *cib)
{
	const char *schema =
		xml_get_or(xmlDocGetRootElement(cib->document), "validate-with", "none");

	return !strncmp(schema, "pacemaker-", 10) && strverscmp(schema, "pacemaker-3.7") < 0 ?
		       "Master" :
		       "Promoted";
}

static void constraint_select(const char *id, const char *rule, struct buf *xpath)
{
	buf_addf(xpath, "/cib/configuration/constraints/rsc_location[@id='%s'][rule/@id='%s']", id,
		 rule);
}

/* Resource ids are XML names, which need no escaping. */
int constraint_build(struct constraint *constraint, const struct move *move, struct fault *fault)
{
	const time_t now = time(NULL);
	struct buf *xml = &constraint->xml, *rule = &constraint->rule;
	char end[CONSTRAINT_DATE_MAX];

	constraint_release(constraint);
	constraint->expiry = now + (time_t)(move->timeout / 1000) + CONSTRAINT_MARGIN_S;
	constraint_date(constraint->expiry, end);
	buf_adds(&constraint->id, CONSTRAINT_ID);
	buf_addf(rule, "%s-%lld-%d", constraint->id.data, (long long)now, (int)getpid());
	constraint_select(constraint->id.data, rule->data, &constraint->xpath);
	buf_addf(xml, "<rsc_location id=\"%s\" rsc=\"%s\"><rule id=\"%s\" score=\"INFINITY\"",
		 constraint->id.data, move->resource, rule->data);
	if (move->promotable)
		buf_addf(xml, " role=\"%s\"", constraint_role(&move->start->cib));
	buf_addf(
		xml,
		" boolean-op=\"and\"><expression id=\"%s-node\" attribute=\"#uname\" operation=\"eq\" value=\"",
		rule->data);
	xml_escape(xml, move->to);
	buf_addf(
		xml,
		"\"/><date_expression id=\"%s-end\" operation=\"lt\" end=\"%s\"/></rule></rsc_location>",
		rule->data, end);
	if (buf_error(&constraint->id) || buf_error(rule) || buf_error(&constraint->xpath) ||
	    buf_error(xml))
		return fault_set(fault, FAULT_GENERIC, -ENOMEM, "out of memory");
	return 0;
}

/* Returns the expiry of a switchover's constraint, or NULL for any other element. */
static const char *constraint_expiry(const xmlNode *location)
{
	if (!xml_has(location, "id", CONSTRAINT_ID))
		return NULL;
	return xml_get(xml_first(xml_first(location, "rule"), "date_expression"), "end");
}

static bool constraint_has_passed(const char *expiry)
{
	char now[CONSTRAINT_DATE_MAX];

	constraint_date(time(NULL), now);
	return strcmp(expiry, now) < 0;
}

int constraint_check_others(const struct cib *cib, struct fault *fault)
{
	XML_EACH(location, cib_section(cib, "constraints"), "rsc_location") {
		const char *expiry = constraint_expiry(location);

		if (expiry && !constraint_has_passed(expiry))
			return fault_set(
				fault, FAULT_GENERIC, -EBUSY,
				"another switchover is in progress; it moves %s. If its node has crashed, delete constraint %s or wait until %s",
				xml_get_or(location, "rsc", ""), CONSTRAINT_ID, expiry);
	}
	return 0;
}

/* Deletes the CIB element that the XPath selects. Also succeeds if there is none. */
static int constraint_delete(const char *xpath, struct fault *fault)
{
	const struct deadline deadline = deadline_in(CONSTRAINT_TIME_MS);
	const char *const argv[] = {"cibadmin", "--delete", "--xpath", xpath, NULL};
	AUTO_BUF struct buf output = BUF_INIT;

	return program_read(argv, &deadline, fault, &output);
}

static int constraint_delete_expired(const struct cib *cib, struct fault *fault)
{
	int r = 0;

	XML_EACH(location, cib_section(cib, "constraints"), "rsc_location") {
		const char *expiry = constraint_expiry(location);
		AUTO_BUF struct buf xpath = BUF_INIT;

		if (r || !expiry || !constraint_has_passed(expiry))
			continue;
		constraint_select(xml_get(location, "id"),
				  xml_get_or(xml_first(location, "rule"), "id", ""), &xpath);
		r = buf_error(&xpath) ? -ENOMEM : constraint_delete(xpath.data, fault);
	}
	return r;
}

int constraint_create(const struct constraint *constraint, const struct move *move,
		      struct fault *fault)
{
	const struct deadline deadline = deadline_in(CONSTRAINT_TIME_MS);
	const char *const argv[] = {"cibadmin",	  "--create",		"--scope", "constraints",
				    "--xml-text", constraint->xml.data, NULL};
	AUTO_BUF struct buf output = BUF_INIT;
	AUTO_PLACEMENT struct placement now = PLACEMENT_INIT;
	int r = constraint_delete_expired(&move->start->cib, fault);

	if (!r)
		r = program_read(argv, &deadline, fault, &output);
	/* Another switchover may have started since the checks. */
	if (r && !placement_read(NULL, &now) && !constraint_exists(constraint, &now.cib) &&
	    constraint_check_others(&now.cib, fault))
		return -EBUSY;
	return r;
}

bool constraint_exists(const struct constraint *constraint, const struct cib *cib)
{
	return cib_element(cib, constraint->rule.data);
}

void constraint_renew(struct constraint *constraint)
{
	const struct deadline deadline = deadline_in(CONSTRAINT_TIME_MS);
	const time_t expiry = time(NULL) + CONSTRAINT_MARGIN_S;
	AUTO_BUF struct buf xml = BUF_INIT, output = BUF_INIT;
	char end[CONSTRAINT_DATE_MAX];

	if (expiry - constraint->expiry < CONSTRAINT_MARGIN_S / 2)
		return;
	constraint_date(expiry, end);
	buf_addf(&xml, "<date_expression id=\"%s-end\" end=\"%s\"/>", constraint->rule.data, end);
	if (!program_read((const char *const[]){"cibadmin", "--modify", "--scope", "constraints",
						"--xml-text", xml.data, NULL},
			  &deadline, NULL, &output))
		constraint->expiry = expiry;
}

int constraint_remove(const struct constraint *constraint, struct fault *fault)
{
	return constraint_delete(constraint->xpath.data, fault);
}

void constraint_release(struct constraint *constraint)
{
	buf_release(&constraint->id);
	buf_release(&constraint->xml);
	buf_release(&constraint->xpath);
	buf_release(&constraint->rule);
	*constraint = CONSTRAINT_INIT;
}

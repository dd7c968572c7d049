// SPDX-License-Identifier: BSD-3-Clause

#include "cli/check/writers.h"

#include <string.h>

#include "base/text.h"
#include "cli/cluster/writers.h"

static void suggest_colocation(const struct cib *cib, const char *address,
			       const struct cib_primitive *database, struct findings *findings)
{
	const char *clone = cib_toplevel_rsc_id(cib, database->id);
	const char *role = cib_promoted_role_name(cib);
	AUTO_BUF struct buf id = BUF_INIT;

	if (!findings->use_crmsh) {
		findings_add_fix(findings, "pcs constraint colocation add %s with %s %s", address,
				 role, clone);
		return;
	}
	buf_addf(&id, "%s-with-%s", address, clone);
	cib_make_id_unique(cib, &id);
	findings_add_fix(
		findings,
		"cibadmin --create --scope constraints --xml-text '<rsc_colocation id=\"%s\" score=\"INFINITY\" rsc=\"%s\" with-rsc=\"%s\" with-rsc-role=\"%s\"/>'",
		id.data, address, clone, role);
}

/* Returns whether the resource defines all its parameters itself, and vip gives them the same meaning. */
static bool parameters_suit_vip(const struct cib_primitive *address)
{
	if (address->template || address->clone ||
	    !word_is_in(address->type, "IPaddr IPaddr2 IPv6addr"))
		return false;
	XML_EACH(set, address->element, "instance_attributes") {
		if (xml_get_attr(set, "id-ref") || xml_child(set, "rule"))
			return false;
		XML_EACH(pair, set, "nvpair")
			if (!word_is_in(xml_attr_or_empty(pair, "name"),
					"ip ipv6addr nic cidr_netmask broadcast iflabel"))
				return false;
	}
	return true;
}

/* Changing the agent in place keeps the resource's group and constraints. Pacemaker restarts it. */
static void suggest_change_to_vip(const struct cib *cib, const struct cib_primitive *address,
				  struct findings *findings)
{
	const xmlNode *ipv6 =
		cib_find_own_nvpair(cib, address->element, "instance_attributes", "ipv6addr");

	if (ipv6)
		findings_add_fix(
			findings,
			"cibadmin --modify --scope resources --xml-text '<primitive id=\"%s\" provider=\"quorate\" type=\"vip\"><instance_attributes id=\"%s\"><nvpair id=\"%s\" name=\"ip\"/></instance_attributes></primitive>'",
			address->id, xml_attr_or_empty(ipv6->parent, "id"),
			xml_attr_or_empty(ipv6, "id"));
	else
		findings_add_fix(
			findings,
			"cibadmin --modify --scope resources --xml-text '<primitive id=\"%s\" provider=\"quorate\" type=\"vip\"/>'",
			address->id);
}

/* The new resource stays disabled until it is colocated and the old one has released the address. */
static void suggest_replacement(const struct cib *cib, const struct cib_primitive *address,
				const struct cib_primitive *database, struct findings *findings)
{
	const bool local = word_is_in(address->type, "IPaddr IPaddr2 IPv6addr VIPArip");
	const char *type = local ? "vip" : "floatip";
	AUTO_BUF struct buf id = BUF_INIT;

	buf_addf(&id, "%s-%s", address->id, type);
	cib_make_id_unique(cib, &id);
	findings_add_fix(
		findings,
		findings->use_crmsh ?
			"crm configure primitive %s ocf:quorate:%s params PARAMETERS meta target-role=Stopped" :
			"pcs resource create %s ocf:quorate:%s PARAMETERS --disabled",
		id.data, type);
	suggest_colocation(cib, id.data, database, findings);
	findings_add_fix(
		findings,
		findings->use_crmsh ?
			"crm --wait resource stop %s && crm configure delete %s && crm resource start %s" :
			"pcs resource disable %s --wait && pcs resource delete %s && pcs resource enable %s",
		address->id, address->id, id.data);
}

static void report_address(const struct cib *cib, const struct writer_address *address,
			   const struct cib_primitive *database, struct findings *findings)
{
	const struct cib_primitive *resource = address->primitive;
	const bool other_agent = address->protection == ADDRESS_OF_OTHER_AGENT;

	findings_add(
		findings,
		"%s can move to a primary of %s that has not applied the other's commits, which loses them: ",
		resource->id, database->id);
	if (address->protection == ADDRESS_LEFT_TRANSLATED) {
		findings_append_text(
			findings,
			"the provider translates it, so with stop=leave its clients keep writing to the old primary");
		findings_suggest_parameter(findings, resource->element, "stop", "release");
		return;
	}
	if (other_agent)
		findings_append_text(findings, "%s does not wait for the database",
				     resource->agent);
	else
		findings_append_text(findings, "it is not colocated with the database");
	if (other_agent && !parameters_suit_vip(resource)) {
		suggest_replacement(cib, resource, database, findings);
		return;
	}
	if (!address->follows_database)
		suggest_colocation(cib, cib_toplevel_rsc_id(cib, resource->id), database, findings);
	if (other_agent)
		suggest_change_to_vip(cib, resource, findings);
}

void report_unprotected_addresses(const struct cib *cib, const struct dependencies *links,
				  struct findings *findings)
{
	CIB_EACH_PRIMITIVE(database, cib) {
		AUTO_WRITER_ADDRESSES struct writer_addresses addresses =
			writer_addresses_find(cib, links, database);

		for (size_t i = 0; i < addresses.count; i++)
			if (addresses.items[i].protection != ADDRESS_PROTECTED)
				report_address(cib, &addresses.items[i], database, findings);
	}
}

// SPDX-License-Identifier: BSD-3-Clause

#include "cli/cluster/writers.h"

#include <string.h>

#include "base/text.h"
#include "cli/cluster/floatip.h"
#include "cli/cluster/follows.h"
#include "command/memory.h"
#include "ocf/degraded_code.h"
#include "ocf/start_gate.h"

/* Agents of the provider heartbeat that bring clients to a node without any other resource. */
static const char address_agents[] =
	"IPaddr IPaddr2 IPv6addr VIPArip aliyun-vpc-move-ip aws-vpc-move-ip aws-vpc-route53 awseip "
	"dnsupdate gcp-vpc-move-ip gcp-vpc-move-vip openstack-floating-ip";

/* Those that only route an address to the node, where another resource must add it. */
static const char routing_agents[] =
	"awsvip azure-lb gcp-ilb gcp-vpc-move-route ocivip openstack-virtual-ip";

bool is_dual_primary_database(const struct cib *cib, const struct cib_primitive *primitive)
{
	return resource_has_agent(primitive, "ocf:quorate:mysql") && primitive->promotable &&
	       cib_parse_score(cib_promoted_max(cib, primitive)) == 2;
}

static bool is_quorate_address(const struct cib_primitive *primitive)
{
	return word_is_in(primitive->agent, "ocf:quorate:vip ocf:quorate:floatip");
}

static bool has_heartbeat_agent(const struct cib_primitive *primitive, const char *types)
{
	return !strcmp(primitive->provider, "heartbeat") && word_is_in(primitive->type, types);
}

/* Returns whether a location rule of the resource tests or scores that node attribute. */
static bool is_located_by_attribute(const struct cib *cib, const struct cib_primitive *resource,
				    const char *attribute)
{
	XML_EACH(location, cib_section(cib, "constraints"), "rsc_location") {
		if (!resource_or_ancestor_has_id(resource->element,
						 xml_attr_or_empty(location, "rsc")))
			continue;
		XML_EACH_IN_TREE(element, location)
			if (xml_attr_equals(element, "attribute", attribute) ||
			    xml_attr_equals(element, "score-attribute", attribute))
				return true;
	}
	return false;
}

/* Returns whether the address has no group and no colocation, which would reveal another purpose. */
static bool serves_no_other_resource(const struct dependencies *links,
				     const struct cib_primitive *address)
{
	for (size_t i = 0; i < links->count; i++) {
		const struct dependency *link = &links->items[i];

		if (!xml_has_tag(link->constraint_or_group, "rsc_order") && link->score > 0 &&
		    (resource_or_ancestor_has_id(address->element, link->dependent) ||
		     resource_or_ancestor_has_id(address->element, link->prerequisite)))
			return false;
	}
	return true;
}

static bool starts_after_demote_or_stop(const xmlNode *order)
{
	return word_is_in(xml_attr_or_empty(order, "first-action"), "demote stop") &&
	       xml_attr_equals(order, "then-action", "start");
}

struct address_search {
	const struct cib *cib;
	const struct dependencies *links;
	const struct cib_primitive *database;
	bool has_following_address, has_following_vip;
};

/*
 * Returns whether an address without a colocation is meant for the database's writers. The address of
 * an application may also be ordered after the promotion, so that order alone proves nothing.
 */
static bool is_tied_to_primary(const struct address_search *search,
			       const struct cib_primitive *address)
{
	AUTO_BUF struct buf score = BUF_INIT;
	bool after_promotion = false;

	for (size_t i = 0; i < search->links->count; i++) {
		const struct dependency *link = &search->links->items[i];

		if (!xml_has_tag(link->constraint_or_group, "rsc_order") ||
		    !resource_or_ancestor_has_id(address->element, link->dependent) ||
		    !resource_or_ancestor_has_id(search->database->element, link->prerequisite))
			continue;
		if (starts_after_demote_or_stop(link->constraint_or_group))
			return true;
		after_promotion |= link->prerequisite_promoted;
	}
	if (after_promotion && !search->has_following_address &&
	    serves_no_other_resource(search->links, address))
		return true;
	buf_addf(&score, "master-%s", search->database->id);
	return is_located_by_attribute(search->cib, address, buf_text_or_exit(&score));
}

static bool is_address_for_readers(const struct address_search *search,
				   const struct cib_primitive *address)
{
	const char *attribute = cib_parameter(search->cib, search->database, "reader_attribute");

	return is_located_by_attribute(search->cib, address, attribute ?: "readable");
}

/* Returns whether the address needs no protection of its own, or is not known to carry writes. */
static bool is_exempt(const struct address_search *search, const struct writer_address *address)
{
	if (address->protection == ADDRESS_PROTECTED)
		return false;
	if (search->has_following_vip && has_heartbeat_agent(address->primitive, routing_agents))
		return true;
	return is_address_for_readers(search, address->primitive) ||
	       (!address->follows_database && !is_tied_to_primary(search, address->primitive));
}

static enum address_protection protection_of(const struct cib *cib,
					     const struct writer_address *address)
{
	const struct cib_primitive *primitive = address->primitive;

	if (!is_quorate_address(primitive))
		return ADDRESS_OF_OTHER_AGENT;
	if (!address->follows_database)
		return ADDRESS_NOT_COLOCATED;
	if (floatip_is_translated(cib, primitive) && !floatip_stop_needs_api(cib, primitive))
		return ADDRESS_LEFT_TRANSLATED;
	return ADDRESS_PROTECTED;
}

struct writer_addresses writer_addresses_find(const struct cib *cib,
					      const struct dependencies *links,
					      const struct cib_primitive *database)
{
	struct address_search search = {.cib = cib, .links = links, .database = database};
	struct writer_addresses list = {.items = NULL};
	size_t kept = 0;

	if (!is_dual_primary_database(cib, database))
		return list;
	CIB_EACH_PRIMITIVE(primitive, cib) {
		struct writer_address address = {.primitive = primitive};

		if (!is_quorate_address(primitive) &&
		    !has_heartbeat_agent(primitive, address_agents) &&
		    !has_heartbeat_agent(primitive, routing_agents))
			continue;
		address.follows_database = resource_follows(cib, links, primitive->id, database);
		address.protection = protection_of(cib, &address);
		search.has_following_address |= address.follows_database;
		search.has_following_vip |= address.follows_database &&
					    resource_has_agent(primitive, "ocf:quorate:vip");
		ARRAY_PUSH(list.items, list.count, address);
	}
	for (size_t i = 0; i < list.count; i++)
		if (!is_exempt(&search, &list.items[i]))
			list.items[kept++] = list.items[i];
	list.count = kept;
	return list;
}

void writer_addresses_release(struct writer_addresses *addresses)
{
	free(addresses->items);
	*addresses = (struct writer_addresses){.items = NULL};
}

bool instance_is_withheld(const struct cluster_state *state, const struct instance_state *instance,
			  struct buf *reason)
{
	const char *text = instance->running ?
				   state_degraded_with_code(state, instance->node, instance->id,
							    DEGRADED_WITHHELD) :
				   NULL;

	if (text && reason)
		unescape_xml_entities(skip_prefix(text, START_GATE_WITHHELD_PREFIX) ?: text,
				      reason);
	return text != NULL;
}

bool resource_serves_clients(const struct cluster_state *state,
			     const struct resource_state *resource)
{
	STATE_EACH_INSTANCE(instance, resource)
		if ((resource->promotable ? instance->promoted : instance->running) &&
		    !instance_is_withheld(state, instance, NULL))
			return true;
	return false;
}

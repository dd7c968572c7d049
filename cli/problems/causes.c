// SPDX-License-Identifier: BSD-3-Clause
/*
 * Gives a problem its cause. A consequence loses its own remedy and most of its text, so two problems are linked only
 * if the configuration or a report connects them. Being simultaneous is not enough.
 */

#include "base/text.h"
#include "cli/cluster/attributes.h"
#include "cli/cluster/follows.h"
#include "cli/daemons.h"
#include "cli/explain/explanation.h"
#include "cli/fencing/devices.h"
#include "cli/legacy_phrases.h"
#include "cli/problems/finders.h"
#include "cli/problems/real_servers.h"
#include "command/json_members.h"

/* How far a chain of resources is followed in which each one's node attribute bans the next. */
#define ATTRIBUTE_CHAIN_MAX 4

struct linker {
	const struct evidence *evidence;
	struct problem_list *list;
	json_t *first_by_reason; /* positions, for link_to_same_reason() */
};

/* Returns why the node serves nothing, or is left alone; or NULL. */
static struct problem *find_node_state(const struct linker *linker, const char *node)
{
	return problem_find_in_range(linker->list, PROBLEM_NODE_UNCLEAN, PROBLEM_NODE_MAINTENANCE,
				     "", node);
}

static struct problem *find_absence(const struct linker *linker, const char *node)
{
	return xml_attr_is_true(state_find_node(linker->evidence->state, node), "online") ?
		       NULL :
		       find_node_state(linker, node);
}

static const struct cib_primitive *find_primitive(const struct linker *linker, const char *id)
{
	const struct resource_state *resource = state_find_resource(linker->evidence->state, id);

	return resource ? cib_find_primitive(linker->evidence->cib, resource->id) : NULL;
}

static struct problem *find_own_obstacle(const struct linker *linker, const char *id,
					 const char *node)
{
	return problem_find_in_range(linker->list, PROBLEM_UNMANAGED, PROBLEM_START_PENDING, id,
				     node);
}

/* Returns the resource's problem on that node, or the one behind its ban from there; or NULL. */
static struct problem *find_obstacle(const struct linker *linker, const char *id, const char *node,
				     int chain_length)
{
	const struct cib_primitive *primitive = find_primitive(linker, id);
	const struct cib *cib = linker->evidence->cib;
	struct problem *found = find_own_obstacle(linker, id, node);

	if (found || !primitive || chain_length == ATTRIBUTE_CHAIN_MAX)
		return found;
	XML_EACH(ban, state_section(linker->evidence->state, "bans"), "ban") {
		const char *banned = xml_attr_or_empty(ban, "resource"), *attribute, *publisher;

		if (found || !xml_attr_equals(ban, "node", node) ||
		    !resource_or_ancestor_has_id(primitive->element, banned))
			continue;
		attribute = rule_node_attribute(cib_element(cib, xml_get_attr(ban, "id")));
		publisher = attribute ? attribute_publisher(cib, attribute) : NULL;
		if (publisher)
			found = find_obstacle(linker, publisher, node, chain_length + 1) ?:
					problem_find_in_range(linker->list, PROBLEM_INACTIVE,
							      PROBLEM_DOWN, publisher, NULL);
		else
			found = problem_find(linker->list, PROBLEM_BANNED, banned, node);
	}
	return found;
}

/* Returns why the resource cannot serve on the node, because of the node, of itself, or of one that it follows. */
static struct problem *find_exclusion(const struct linker *linker, const char *id, const char *node)
{
	const struct cib *cib = linker->evidence->cib;
	struct problem *found = find_node_state(linker, node) ?: find_obstacle(linker, id, node, 0);
	AUTO_FREE bool *followed = found ? NULL :
					   followed_primitives(cib, &linker->evidence->links, id);

	for (size_t i = 0; !found && i < cib->primitive_count; i++)
		if (followed[i])
			found = find_obstacle(linker, cib->primitives[i].id, node, 0);
	return found;
}

/* Problems with the same code and reason have one cause, and the first stands for it. */
static void link_to_same_reason(struct linker *linker, struct problem *problem, const char *scope,
				const char *reason)
{
	AUTO_BUF struct buf key = BUF_INIT;
	const json_t *first;

	if (problem->cause || !*reason)
		return;
	buf_addf(&key, "%s\n%s\n%s", problem->code, scope, reason);
	first = json_object_get(linker->first_by_reason, buf_text_or_exit(&key));
	if (first)
		(void)problem_set_cause(problem, linker->list->items[json_integer_value(first)]);
	else
		json_put(linker->first_by_reason, key.data,
			 json_integer((json_int_t)problem->position));
}

static struct problem *find_blamed_problem(const struct linker *linker,
					   const struct finding *finding)
{
	const char *id = finding->blamed_resource, *node = finding->blamed_node;

	PROBLEMS_EACH_OF(problem, linker->list, "")
		if (problem->kind <= PROBLEM_STOP_ALL_RESOURCES &&
		    !strcmp(problem->code, finding->rule_name))
			return problem;
	if (!id)
		return node ? find_node_state(linker, node) : NULL;
	if (node)
		return find_obstacle(linker, id, node, 0);
	if (!strcmp(id, finding->resource_id.data))
		return problem_find(linker->list, PROBLEM_FAILED, id, NULL) ?:
			       problem_find(linker->list, PROBLEM_START_PENDING, id, NULL);
	return problem_find_in_range(linker->list, PROBLEM_INACTIVE, PROBLEM_DEVICE_STOPPED, id, NULL) ?:
		       find_own_obstacle(linker, id, NULL);
}

static bool has_instance_on(const struct linker *linker, const char *id, const char *node)
{
	STATE_EACH_INSTANCE(instance, state_find_resource(linker->evidence->state, id))
		if (!strcmp(instance->node ?: "", node))
			return true;
	return false;
}

/* Returns the problem that the finding explains, which is new unless Pacemaker's state has shown it already. */
static struct problem *adopt_finding(struct linker *linker, const struct finding *finding,
				     enum problem_kind kind)
{
	const char *id = finding->resource_id.data;
	struct problem *problem = NULL;

	if (kind == PROBLEM_INACTIVE)
		problem = problem_find_in_range(linker->list, PROBLEM_DOWN, PROBLEM_DEVICE_STOPPED,
						id, NULL);
	else if (!strcmp(finding->rule_name, "multiple-active"))
		problem = problem_find(linker->list, PROBLEM_MULTIPLE_ACTIVE, id, NULL);
	else if (kind == PROBLEM_INSTANCE_FINDING && finding->blamed_node &&
		 !has_instance_on(linker, id, finding->blamed_node))
		kind = PROBLEM_INSTANCE_STOPPED;
	if (!problem)
		problem = problem_add(linker->list, kind, id, finding->blamed_node ?: "", "%s", "");
	if (kind == PROBLEM_INSTANCE_FINDING)
		problem->why_array = WHY_INSTANCES;
	problem->code = finding->rule_name;
	buf_clear(&problem->text);
	buf_adds(&problem->text, finding->text.data);
	fixes_release(&problem->remedy);
	fixes_merge(&problem->remedy, &finding->fixes);
	return problem;
}

/* All findings are adopted before any is linked, because one may blame a later one. */
static void adopt_findings(struct linker *linker, const struct findings *findings,
			   enum problem_kind kind)
{
	AUTO_FREE size_t *positions = xcalloc(findings->count, sizeof(*positions));

	for (size_t i = 0; i < findings->count; i++)
		positions[i] = adopt_finding(linker, &findings->items[i], kind)->position;
	for (size_t i = 0; i < findings->count; i++) {
		const struct finding *finding = &findings->items[i];
		struct problem *problem = linker->list->items[positions[i]];

		(void)problem_set_cause(problem, find_blamed_problem(linker, finding));
		if (finding->cause_offset)
			link_to_same_reason(linker, problem, "",
					    finding->text.data + finding->cause_offset);
	}
}

static struct problem *find_fence_device_problem(const struct linker *linker, const char *node)
{
	const struct cib *cib = linker->evidence->cib;
	struct problem *found = NULL;

	CIB_EACH_PRIMITIVE(device, cib)
		if (!found && device_can_fence(cib, device, node))
			found = problem_find_in_range(linker->list, PROBLEM_FAILED, PROBLEM_DEVICE_STOPPED, device->id, NULL) ?:
					problem_find(linker->list, PROBLEM_FAILED_EARLIER,
						     device->id, NULL);
	return found;
}

static struct problem *find_failover_obstacle(const struct linker *linker, const json_t *service)
{
	const char *id = json_string_or_empty(service, "resource");
	struct problem *found = NULL;

	if (json_member_equals(service, "obstacle", "quorum"))
		return problem_find(linker->list, PROBLEM_VOTES_MISSING, "", NULL) ?:
			       problem_find_in_range(linker->list, PROBLEM_NODE_UNCLEAN,
						     PROBLEM_NODE_JOINING, "", NULL);
	if (json_member_equals(service, "obstacle", "fencing"))
		return find_fence_device_problem(linker,
						 json_string_value(json_at(service, "nodes[0]")));
	JSON_EACH(exclusion, json_object_get(service, "excluded"))
		found = found ?:
				find_exclusion(linker, id, json_string_or_empty(exclusion, "node"));
	return found ?:
		       problem_find_in_range(linker->list, PROBLEM_UNMANAGED, PROBLEM_DEGRADED, id,
					     NULL);
}

/* Returns a failure of the web server that a node's check-web, or a balancer's health check, depends on; or NULL. */
static struct problem *find_web_server_problem(const struct linker *linker, const char *node)
{
	struct problem *found = NULL;

	CIB_EACH_PRIMITIVE(primitive, linker->evidence->cib)
		if (!found && agent_runs_web_server(primitive->agent) &&
		    !state_is_running_on(linker->evidence->state, primitive->id, node))
			found = find_obstacle(linker, primitive->id, node, 0) ?:
					problem_find_in_range(linker->list, PROBLEM_INACTIVE,
							      PROBLEM_DOWN, primitive->id, NULL);
	return found;
}

/* Returns the problem that keeps the real server's node from answering, or NULL. */
static struct problem *find_real_server_obstacle(const struct linker *linker,
						 const struct cib_primitive *balancer,
						 const char *server)
{
	const struct cib *cib = linker->evidence->cib;
	const char *node = real_server_node(linker->evidence, balancer, server);
	const char *attribute = cib_parameter(cib, balancer, "node_attribute");
	const char *check = attribute ? attribute_publisher(cib, attribute) : NULL;
	struct problem *found = node ? find_node_state(linker, node) : NULL;

	if (!node || (found && found->kind != PROBLEM_NODE_MAINTENANCE))
		return found;
	found = find_web_server_problem(linker, node);
	return found || !check ? found : find_obstacle(linker, check, node, 0);
}

/* Only the balancer's own node knows which real servers are down. Elsewhere the configured ones are examined. */
static struct problem *find_missing_real_server(const struct linker *linker,
						const struct cib_primitive *balancer)
{
	AUTO_FREE char *servers =
		xstrdup(cib_parameter(linker->evidence->cib, balancer, "realservers") ?: "");
	struct problem *found = problem_find_in_range(linker->list, PROBLEM_REAL_SERVER_DOWN,
						      PROBLEM_REAL_SERVER_DRAINED, balancer->id,
						      NULL);

	for (char *rest = servers, *server; !found && (server = strsep(&rest, ", "));)
		found = find_real_server_obstacle(linker, balancer, server);
	return found;
}

/* Returns why another node is no working replica of the resource, or NULL. An unmanaged replica keeps working. */
static struct problem *find_missing_peer(const struct linker *linker, const struct problem *report)
{
	XML_EACH(element, state_section(linker->evidence->state, "nodes"), "node") {
		const char *node = xml_attr_or_empty(element, "name");
		struct problem *found = problem_find_in_range(linker->list, PROBLEM_NODE_UNCLEAN,
							      PROBLEM_NODE_STANDBY, "", node);

		if (!found)
			found = problem_find_in_range(linker->list, PROBLEM_FAILED,
						      PROBLEM_START_PENDING, report->resource,
						      node);
		if (!found && !state_is_running_on(linker->evidence->state, report->resource, node))
			found = find_obstacle(linker, report->resource, node, 0);
		if (found && strcmp(node, report->node) != 0)
			return found;
	}
	return NULL;
}

/* Returns why the resource has no primary or source, if that accounts for what a replica or target reports. */
static struct problem *find_missing_primary(const struct linker *linker,
					    const struct problem *report)
{
	struct problem *down = problem_find(linker->list, PROBLEM_DOWN, report->resource, NULL);

	/* That finding quotes the reports of all nodes. */
	if (down && !strcmp(down->code, "no-promotion-score"))
		return down;
	return report->kind == PROBLEM_OUT_OF_SYNC || legacy_concerns_primary(report->detail.data) ?
		       down :
		       NULL;
}

/* Returns the primary's own fault, which accounts for a replica that cannot replicate from it; or NULL. */
static struct problem *find_fault_of_primary(const struct linker *linker, const char *id)
{
	STATE_EACH_INSTANCE(instance, state_find_resource(linker->evidence->state, id)) {
		struct problem *fault =
			instance->promoted ?
				problem_find_in_range(linker->list, PROBLEM_DEGRADED,
						      PROBLEM_UNHEALTHY, id, instance->node) :
				NULL;

		if (fault && problem_find(linker->list, PROBLEM_NO_WRITES, id, instance->node))
			return fault;
	}
	return NULL;
}

/* Returns the outage of a resource that this one follows, and whose recovery its start therefore awaits; or NULL. */
static struct problem *find_awaited_recovery(const struct linker *linker, const char *id)
{
	const struct cib *cib = linker->evidence->cib;
	AUTO_FREE bool *followed = followed_primitives(cib, &linker->evidence->links, id);
	struct problem *found = NULL;

	for (size_t i = 0; !found && i < cib->primitive_count; i++)
		if (followed[i])
			found = problem_find(linker->list, PROBLEM_DOWN, cib->primitives[i].id,
					     NULL);
	return found;
}

static struct problem *find_cause_of_inactivity(const struct linker *linker,
						const struct problem *problem)
{
	const char *id = problem->resource;

	if (!strcmp(problem->code, "unmanaged"))
		return problem_find(linker->list, PROBLEM_UNMANAGED, id, NULL);
	if (!strcmp(problem->code, "starting"))
		return find_awaited_recovery(linker, id);
	/* The scheduler's explanation would have blamed a failure that matters. */
	return word_is_in(problem->code, "inactive unexplained") ?
		       problem_find(linker->list, PROBLEM_FAILED, id, NULL) :
		       NULL;
}

static struct problem *find_cause_of_report(const struct linker *linker,
					    const struct problem *report)
{
	const struct cib_primitive *primitive = find_primitive(linker, report->resource);
	const char *agent = primitive ? primitive->agent : "";

	if (daemon_agent_of(agent) == DAEMON_IPVS &&
	    legacy_concerns_real_servers(report->detail.data))
		return find_missing_real_server(linker, primitive);
	if (daemon_agent_of(agent) == DAEMON_MYSQL && legacy_concerns_replica(report->detail.data))
		return find_missing_peer(linker, report);
	if (legacy_concerns_primary(report->detail.data))
		return find_fault_of_primary(linker, report->resource);
	if (!strcmp(agent, "ocf:quorate:track") &&
	    strstr(cib_parameter(linker->evidence->cib, primitive, "script") ?: "", "/check-web"))
		return find_web_server_problem(linker, report->node);
	return problem_find(linker->list, PROBLEM_WITHHELD, report->resource, report->node);
}

/* Returns a more specific problem of the same instance, or NULL. */
static struct problem *find_more_specific(const struct linker *linker,
					  const struct problem *problem)
{
	struct problem *found = problem_find_in_range(linker->list, PROBLEM_FAILED,
						      PROBLEM_OUT_OF_SYNC, problem->resource,
						      problem->node);

	/* A primary's report about its replicas explains no fault of the primary, other than stalled commits. */
	if (found && found->kind == PROBLEM_DEGRADED &&
	    legacy_concerns_replica(found->detail.data) &&
	    !(problem->kind == PROBLEM_NO_WRITES && legacy_says_commits_stall(found->detail.data)))
		found = problem_find_in_range(linker->list, PROBLEM_UNREADY, PROBLEM_OUT_OF_SYNC,
					      problem->resource, problem->node);
	if (!found || found == problem || found->kind > problem->kind)
		return NULL;
	/* A daemon's error is more recent than a monitor's report, and may be a different one. */
	if (problem->kind == PROBLEM_UNHEALTHY && found->kind == PROBLEM_DEGRADED &&
	    !strstr(found->detail.data, problem->part))
		return NULL;
	return found;
}

static struct problem *find_cause_of_daemon_report(const struct linker *linker,
						   const struct problem *report)
{
	const struct cib_primitive *primitive = find_primitive(linker, report->resource);

	if (primitive && daemon_agent_of(primitive->agent) == DAEMON_IPVS && !*report->node)
		return find_missing_real_server(linker, primitive);
	return *report->node ? find_more_specific(linker, report) :
			       find_missing_peer(linker, report);
}

/* Returns an unclean node that waits for the failed device. Its problem names the device, and includes the remedy. */
static struct problem *find_node_awaiting_device(const struct linker *linker,
						 const struct cib_primitive *device)
{
	PROBLEMS_EACH_OF(problem, linker->list, "")
		if (problem->kind == PROBLEM_NODE_UNCLEAN &&
		    device_can_fence(linker->evidence->cib, device, problem->node))
			return problem;
	return NULL;
}

static struct problem *find_cause(const struct linker *linker, const struct problem *problem)
{
	const struct problem_list *list = linker->list;
	const struct cib_primitive *primitive = find_primitive(linker, problem->resource);

	switch (problem->kind) {
	case PROBLEM_FENCING_FAILED:
	case PROBLEM_FENCING_IN_PROGRESS:
		return problem_find(list, PROBLEM_NODE_UNCLEAN, "", problem->node);
	case PROBLEM_UNMANAGED:
		return problem_find(list, PROBLEM_MAINTENANCE_MODE, "", NULL) ?:
			       problem_find(list, PROBLEM_NODE_MAINTENANCE, "", problem->node);
	case PROBLEM_DEGRADED:
	case PROBLEM_UNREADY:
		return find_missing_primary(linker, problem)	     ?:
			       find_cause_of_report(linker, problem) ?:
			       find_more_specific(linker, problem);
	case PROBLEM_DAEMON_SILENT:
	case PROBLEM_UNHEALTHY:
	case PROBLEM_OUT_OF_SYNC:
	case PROBLEM_NO_WRITES:
	case PROBLEM_NO_REAL_SERVER:
		return find_missing_primary(linker, problem) ?:
			       find_cause_of_daemon_report(linker, problem);
	case PROBLEM_GIVEN_WAY:
	case PROBLEM_START_PENDING:
		return find_more_specific(linker, problem);
	case PROBLEM_INSTANCE:
		return find_node_state(linker, problem->node) ?:
			       problem_find(list, PROBLEM_FAILED, problem->resource, problem->node) ?:
			       problem_find(list, PROBLEM_FAILED_EARLIER, problem->resource, problem->node) ?:
			       problem_find(list, PROBLEM_DOWN, problem->resource, NULL);
	case PROBLEM_REAL_SERVER_DOWN:
		return primitive ? find_real_server_obstacle(linker, primitive, problem->part) :
				   NULL;
	case PROBLEM_DOWN:
	case PROBLEM_DEVICE_STOPPED:
		return find_cause_of_inactivity(linker, problem);
	case PROBLEM_FAILED:
		return primitive ? find_node_awaiting_device(linker, primitive) : NULL;
	case PROBLEM_BACKUP_OVERDUE:
		return problem_find(list, PROBLEM_BACKUP_FAILED, "", NULL);
	default:
		return NULL;
	}
}

/* What is recorded about an absent node is out of date. Kept conflicts outlast the absence. */
static void link_to_absent_node(const struct linker *linker, struct problem *problem)
{
	if (*problem->resource && *problem->node && problem->kind != PROBLEM_CONFLICTS &&
	    problem->kind != PROBLEM_BANNED)
		(void)problem_set_cause(problem, find_absence(linker, problem->node));
}

static void link_repeated_reason(struct linker *linker, struct problem *problem)
{
	const struct cib_primitive *primitive = find_primitive(linker, problem->resource);

	switch (problem->kind) {
	case PROBLEM_FAILED:
	case PROBLEM_FAILED_EARLIER:
		/* A result such as "error" connects no two resources. Fence devices share their API. */
		link_to_same_reason(linker, problem,
				    primitive && primitive->is_fence_device ? "" :
									      problem->resource,
				    problem->detail.data);
		break;
	case PROBLEM_START_PENDING:
		link_to_same_reason(linker, problem, "", problem->resource);
		break;
	case PROBLEM_UNMANAGED:
		link_to_same_reason(linker, problem, "",
				    problem->remedy.count ? problem->remedy.items->command : "");
		break;
	case PROBLEM_REAL_SERVER_DOWN:
	case PROBLEM_REAL_SERVER_DRAINED:
		link_to_same_reason(linker, problem, problem->resource, problem->part);
		break;
	case PROBLEM_DEGRADED:
	case PROBLEM_UNREADY:
	case PROBLEM_NO_FAILOVER:
	case PROBLEM_FAILOVER_UNKNOWN:
		link_to_same_reason(linker, problem, "", problem->detail.data);
		break;
	default:
		break;
	}
}

/* A daemon does not repeat why it has stopped replicating, if its agent has published that. */
static bool reports_lack_of_quorum(const struct linker *linker, const struct problem *problem)
{
	const struct problem *published = problem->kind == PROBLEM_UNHEALTHY ?
						  problem_find(linker->list, PROBLEM_DEGRADED,
							       problem->resource, problem->node) :
						  NULL;

	if (published && legacy_concerns_quorum(published->detail.data))
		return true;
	return *problem->resource && legacy_concerns_quorum(problem->detail.data);
}

/* Without quorum, the absent nodes are not known to be off, and nothing is started or recovered. */
static void link_to_lack_of_quorum(const struct linker *linker)
{
	struct problem *quorum = problem_find(linker->list, PROBLEM_NO_QUORUM, "", NULL);

	if (!quorum)
		return;
	if (state_ignores_quorum(linker->evidence->state)) {
		(void)problem_set_cause(quorum,
					problem_find_in_range(linker->list, PROBLEM_NODE_UNCLEAN,
							      PROBLEM_NODE_OFFLINE, "", NULL));
		return;
	}
	PROBLEMS_EACH(problem, linker->list)
		if ((problem->kind >= PROBLEM_NODE_UNCLEAN &&
		     problem->kind <= PROBLEM_NODE_OFFLINE) ||
		    problem->kind == PROBLEM_STOPPING || problem->kind == PROBLEM_NO_WRITES ||
		    problem->kind == PROBLEM_NO_REAL_SERVER ||
		    reports_lack_of_quorum(linker, problem))
			(void)problem_set_cause(problem, quorum);
}

void link_causes(const struct evidence *evidence, struct problem_list *list)
{
	const struct explanation *explanation = evidence->explanation;
	AUTO_JSON json_t *first_by_reason = json_object();
	struct linker linker = {evidence, list, first_by_reason};

	if (explanation) {
		adopt_findings(&linker, &explanation->findings, PROBLEM_INACTIVE);
		adopt_findings(&linker, &explanation->instance_findings, PROBLEM_INSTANCE_FINDING);
		adopt_findings(&linker, &explanation->pending_stop_findings, PROBLEM_STOPPING);
	}
	link_to_lack_of_quorum(&linker);
	PROBLEMS_EACH(problem, list) {
		link_to_absent_node(&linker, problem);
		if (!problem->cause)
			(void)problem_set_cause(problem, find_cause(&linker, problem));
	}
	JSON_EACH(service, evidence->failover) {
		struct problem *problem = problem_find(
			list, PROBLEM_NO_FAILOVER, json_string_or_empty(service, "resource"), NULL);

		if (problem)
			(void)problem_set_cause(problem, find_failover_obstacle(&linker, service));
	}
	PROBLEMS_EACH(problem, list)
		link_repeated_reason(&linker, problem);
}

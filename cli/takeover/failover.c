// SPDX-License-Identifier: BSD-3-Clause

#include "cli/takeover/failover.h"

#include <sys/param.h>

#include "base/fault.h"
#include "cib/cib_load.h"
#include "cib/takeover.h"
#include "cli/cluster/follows.h"
#include "cli/daemons.h"
#include "cli/fencing/devices.h"
#include "cli/takeover/obstacles.h"
#include "cli/takeover/pending_starts.h"
#include "command/json_members.h"

/*
 * Monitoring polls this. The nodes that serve something share the simulations, but each gets at least one.
 * docs/design/diagnosis.md states the number.
 */
#define SIMULATIONS_MAX 12

struct assessment {
	const struct failover_input *input;
	json_t *serving_nodes;	    /* an array for each service, by its id */
	json_t *results;	    /* an object for each service, by its id */
	struct buf quorum_obstacle; /* empty if quorum survives the loss of any node */
	bool has_all_votes;	    /* a quorum obstacle then lies in Corosync's configuration */
	size_t simulations_per_node;
};

/* The services that run only on one node, and what its loss would mean for all of them. */
struct node_loss {
	struct takeover *takeovers; /* owned */
	size_t count;
	enum fencing_outlook fencing;
	struct buf fencing_problem; /* empty if fencing is verified */
	struct fault fault;	    /* of a simulation */
};

static void node_loss_release(struct node_loss *loss)
{
	for (size_t i = 0; i < loss->count; i++)
		takeover_release(&loss->takeovers[i]);
	free(loss->takeovers);
	buf_release(&loss->fencing_problem);
}

/* Pacemaker places a bundle's primitive together with its container. */
static bool is_service(const struct cib_primitive *primitive)
{
	return !primitive->is_fence_device &&
	       !xml_find_self_or_ancestor(primitive->element, "bundle");
}

static json_t *list_serving_nodes(const struct cluster_state *state,
				  const struct cib_primitive *primitive)
{
	AUTO_JSON json_t *seen = json_object();
	json_t *nodes = json_array();

	STATE_EACH_INSTANCE(instance, state_find_resource(state, primitive->id))
		if ((primitive->promotable ? instance->promoted : instance->running) &&
		    json_add_to_set(seen, instance->node))
			json_append(nodes, json_sanitized_string(instance->node));
	return nodes;
}

/* Returns the node on which the primitive serves if there is exactly one, otherwise NULL. */
static const char *only_serving_node(const struct assessment *assessment, const char *id)
{
	const json_t *nodes = json_object_get(assessment->serving_nodes, id);

	return json_array_size(nodes) == 1 ? json_string_value(json_array_get(nodes, 0)) : NULL;
}

static void describe_quorum_obstacle(const struct failover_input *input, struct buf *reason)
{
	if (state_ignores_quorum(input->state))
		return;
	XML_EACH(node, state_section(input->state, "nodes"), "node")
		if (votes_depend_on_node(&input->votes,
					 strtoll(xml_attr_or_empty(node, "id"), NULL, 10)))
			buf_addf(reason, "%s %s",
				 reason->length ? " or" : "the cluster would lose quorum without",
				 xml_attr_or_empty(node, "name"));
}

/* Returns NULL if the local daemon knows no reason against promoting that node's replica. */
static const char *find_replica_problem(const struct failover_input *input,
					const struct cib_primitive *primitive, const xmlNode *node)
{
	const enum agent_with_daemon agent = daemon_agent_of(primitive->agent);
	const json_t *status = json_object_get(input->daemon_statuses, primitive->id);
	const json_t *report = node_status_by_id_or_name(status, node);

	if (!primitive->promotable || (agent != DAEMON_MYSQL && agent != DAEMON_RSYNC))
		return NULL;
	/* Replicas are judged by the primary's report, so without one only their scores count. */
	if (!report || !primary_node_status(agent, status) || primary_is_stale(agent, status))
		return NULL;
	return daemon_status_failover_obstacle(agent, status, report);
}

static bool replica_is_in_sync(const struct failover_input *input,
			       const struct cib_primitive *primitive, const xmlNode *node)
{
	const json_t *status = json_object_get(input->daemon_statuses, primitive->id);

	return !daemon_status_replica_problem(daemon_agent_of(primitive->agent), status,
					      node_status_by_id_or_name(status, node));
}

/* A database's primary reports the replicas that refuse a login. An election needs all of them. */
static bool describe_reported_obstacle(const struct cluster_state *state,
				       const struct takeover *takeover, const char *node,
				       struct buf *reason)
{
	const char *id = takeover->primitive->id;

	return describe_unready_node(state, takeover->primitive, takeover->from, node, reason) ||
	       describe_unusable_credentials(state, id, node, reason) ||
	       describe_unusable_credentials(state, id, takeover->from, reason);
}

static void exclude_unsuitable_nodes(const struct assessment *assessment, struct takeover *takeover)
{
	const struct failover_input *input = assessment->input;
	const struct cib_primitive *primitive = takeover->primitive;
	const struct resource_state *resource = state_find_resource(input->state, primitive->id);
	bool is_managed = true;

	STATE_EACH_INSTANCE(instance, resource)
		if (instance->running && !strcmp(instance->node, takeover->from))
			is_managed = instance->managed;
	XML_EACH(node, state_section(input->state, "nodes"), "node") {
		const char *name = xml_attr_or_empty(node, "name");
		const char *problem = find_replica_problem(input, primitive, node);
		AUTO_BUF struct buf reason = BUF_INIT;

		if (strcmp(state_node_status(node), "online") != 0)
			takeover_exclude(takeover, name, "the status of %s is %s", name,
					 state_node_status(node));
		else if (!is_managed)
			takeover_exclude(takeover, name, "%s is unmanaged", primitive->id);
		else if (describe_missing_promotable(input->cib, input->links, primitive,
						     &reason) ||
			 describe_reported_obstacle(input->state, takeover, name, &reason) ||
			 describe_write_conflict(input->cib, input->state, input->links,
						 primitive->id, name, &reason) ||
			 describe_pending_prerequisite(input->cib, input->state, input->links,
						       primitive->id, name, &reason))
			takeover_exclude(takeover, name, "%s", reason.data);
		else if (problem)
			takeover_exclude(takeover, name, "%s %s on %s: %s", primitive->id,
					 replica_is_in_sync(input, primitive, node) ?
						 "cannot be promoted" :
						 "is not in sync",
					 name, problem);
	}
}

/* Appends why the primitive itself cannot serve on the node. Returns whether a reason is known. */
static bool describe_own_obstacle(const struct assessment *assessment, const struct node_loss *loss,
				  const struct cib_primitive *primitive, const char *node,
				  struct buf *reason)
{
	for (size_t i = 0; i < loss->count; i++) {
		const struct takeover *takeover = &loss->takeovers[i];
		const struct takeover_node *entry = takeover->primitive == primitive ?
							    takeover_find_node(takeover, node) :
							    NULL;

		if (entry && entry->obstacle) {
			buf_adds(reason, entry->obstacle);
			return true;
		}
	}
	return describe_placement_obstacle(assessment->input->cib, assessment->input->state,
					   primitive, node, reason);
}

/* The scheduler gives no reasons, so this looks at the resource, and then at those that it follows. */
static json_t *explain_exclusion(const struct assessment *assessment, const struct node_loss *loss,
				 const struct cib_primitive *primitive, const char *node)
{
	const struct cib *cib = assessment->input->cib;
	AUTO_BUF struct buf reason = BUF_INIT;
	AUTO_FREE bool *followed = NULL;

	if (describe_own_obstacle(assessment, loss, primitive, node, &reason))
		return json_sanitized_string(reason.data);
	followed = followed_primitives(cib, assessment->input->links, primitive->id);
	for (size_t i = 0; i < cib->primitive_count; i++)
		if (followed[i] &&
		    describe_own_obstacle(assessment, loss, &cib->primitives[i], node, &reason))
			return json_sanitized_string(reason.data);
	buf_addf(&reason, "Pacemaker would not %s %s on %s",
		 primitive->promotable ? "promote" : "start", primitive->id, node);
	return json_sanitized_string(reason.data);
}

static json_t *add_result(struct assessment *assessment, const char *id)
{
	json_t *result = json_pack("{s:s, s:O, s:[], s:[], s:[], s:b, s:b, s:n, s:b, s:n, s:b}",
				   "resource", id, "nodes",
				   json_object_get(assessment->serving_nodes, id), "candidates",
				   "excluded", "unexamined", "possible", true, "intended", true,
				   "reason", "unmonitored", false, "unverified", "healthy", true);

	json_put(assessment->results, id, result);
	return result;
}

static void result_set_impossible(json_t *result, bool is_intended, const char *reason)
{
	json_put(result, "candidates", json_array());
	json_put(result, "possible", json_false());
	json_put(result, "intended", json_boolean(is_intended));
	json_put(result, "reason", json_sanitized_string(reason));
	json_put(result, "healthy", json_boolean(!is_intended));
}

/* If no vote is missing, the configuration intends no more. A resource can then still leave a live node. */
static void result_apply_quorum(const struct assessment *assessment, json_t *result)
{
	const char *obstacle = assessment->quorum_obstacle.data;
	json_t *candidates = json_object_get(result, "candidates");

	if (!*obstacle)
		return;
	candidates = assessment->has_all_votes ? json_incref(candidates) : json_array();
	result_set_impossible(result, !assessment->has_all_votes, obstacle);
	json_put(result, "candidates", candidates);
	json_put(result, "obstacle", json_string("quorum"));
}

static void result_set_unfenceable(json_t *result, const char *reason)
{
	result_set_impossible(result, true, reason);
	json_put(result, "obstacle", json_string("fencing"));
}

static void result_set_unknown(json_t *result, const struct fault *fault)
{
	json_put(result, "candidates", json_array());
	json_put(result, "possible", json_null());
	json_put(result, "intended", json_null());
	json_put(result, "reason",
		 json_sanitized_string(fault->kind ? fault->reason :
						     "the cluster is too large to simulate"));
	json_put(result, "healthy", json_boolean(!fault->kind));
}

/* Fills in the three lists of nodes, and joins the reasons of the exclusions. */
static void list_verdicts(const struct assessment *assessment, const struct node_loss *loss,
			  const struct takeover *takeover, json_t *result, struct buf *reasons)
{
	AUTO_JSON json_t *seen = json_object();

	for (size_t i = 0; i < takeover->node_count; i++) {
		const struct takeover_node *node = &takeover->nodes[i];
		json_t *reason;

		if (node->verdict == TAKEOVER_POSSIBLE || node->verdict == TAKEOVER_UNDECIDED) {
			json_append(json_object_get(result, node->verdict == TAKEOVER_POSSIBLE ?
								    "candidates" :
								    "unexamined"),
				    json_sanitized_string(node->name));
			continue;
		}
		reason = explain_exclusion(assessment, loss, takeover->primitive, node->name);
		if (json_add_to_set(seen, json_string_value(reason)))
			buf_addf(reasons, "%s%s", reasons->length ? "; " : "",
				 json_string_value(reason));
		json_append(json_object_get(result, "excluded"),
			    json_pack("{s:o, s:o}", "node", json_sanitized_string(node->name),
				      "reason", reason));
	}
}

static bool has_no_destination(const struct takeover *takeover)
{
	return !takeover_count(takeover, TAKEOVER_POSSIBLE) &&
	       !takeover_count(takeover, TAKEOVER_UNDECIDED);
}

/* A Pacemaker Remote node has no readiness daemon. */
static bool may_move_to_remote_node(const struct cib *cib, const struct takeover *takeover)
{
	for (size_t i = 0; i < takeover->node_count; i++)
		if (takeover->nodes[i].verdict == TAKEOVER_POSSIBLE &&
		    xml_attr_is_true(xml_find_child(cib->status, "node_state", "uname",
						    takeover->nodes[i].name),
				     "remote_node"))
			return true;
	return false;
}

static void add_takeover_result(struct assessment *assessment, const struct node_loss *loss,
				const struct takeover *takeover)
{
	json_t *result = add_result(assessment, takeover->primitive->id);
	const bool is_placed = takeover_count(takeover, TAKEOVER_POSSIBLE);
	AUTO_BUF struct buf reasons = BUF_INIT;

	if (reports_readiness_when_stopped(takeover->primitive) &&
	    (!cib_daemon_watches(assessment->input->cib, takeover->primitive) ||
	     (may_move_to_remote_node(assessment->input->cib, takeover) &&
	      !cib_idle_monitor_interval_ms(assessment->input->cib, takeover->primitive))))
		json_put(result, "unmonitored", json_true());
	if (loss->fencing == FENCING_UNVERIFIED)
		json_put(result, "unverified", json_sanitized_string(loss->fencing_problem.data));
	list_verdicts(assessment, loss, takeover, result, &reasons);
	if (!is_placed && (loss->fault.kind || !has_no_destination(takeover)))
		result_set_unknown(result, &loss->fault);
	else if (!is_placed && !takeover->is_intended)
		result_set_impossible(result, false, "the configuration provides no other node");
	else if (!is_placed)
		result_set_impossible(result, true, reasons.data);
	else if (loss->fencing == FENCING_IMPOSSIBLE)
		result_set_unfenceable(result, loss->fencing_problem.data);
	else
		result_apply_quorum(assessment, result);
}

static bool needs_intention(const struct node_loss *loss)
{
	for (size_t i = 0; i < loss->count; i++)
		if (loss->takeovers[i].node_count && has_no_destination(&loss->takeovers[i]))
			return true;
	return false;
}

static void assess_node_loss(struct assessment *assessment, const char *node)
{
	const struct failover_input *input = assessment->input;
	const struct takeover_plan plan = {.cib = input->cib,
					   .node_is_lost = true,
					   .simulations_max = assessment->simulations_per_node,
					   .deadline = input->deadline};
	CLEANUP(node_loss_release)
	struct node_loss loss = {.fencing_problem = BUF_INIT, .fault = FAULT_INIT};

	CIB_EACH_PRIMITIVE(primitive, input->cib) {
		if (strcmp(only_serving_node(assessment, primitive->id) ?: "", node) != 0)
			continue;
		ARRAY_PUSH(loss.takeovers, loss.count, takeover_make(input->cib, primitive, node));
		exclude_unsuitable_nodes(assessment, &loss.takeovers[loss.count - 1]);
	}
	loss.fencing = assess_fencing(input->cib, input->state, node, &loss.fencing_problem);
	if (!takeover_decide(&plan, loss.takeovers, loss.count, &loss.fault) &&
	    needs_intention(&loss))
		(void)takeover_decide_intention(&plan, loss.takeovers, loss.count, &loss.fault);
	for (size_t i = 0; i < loss.count; i++)
		add_takeover_result(assessment, &loss, &loss.takeovers[i]);
}

/* Its other instances continue without a recovery, and therefore without fencing. */
static void assess_redundant_service(struct assessment *assessment,
				     const struct cib_primitive *primitive)
{
	const char *id = primitive->id;
	json_t *result = add_result(assessment, id);
	json_t *candidates = json_object_get(result, "candidates");
	AUTO_BUF struct buf reason = BUF_INIT;

	if (describe_missing_promotable(assessment->input->cib, assessment->input->links, primitive,
					&reason)) {
		result_set_impossible(result, true, reason.data);
		return;
	}
	JSON_EACH(node, json_object_get(result, "nodes"))
		if (!has_write_conflict(assessment->input->state, id, json_string_value(node)))
			json_append(candidates, json_sanitized_string(json_string_value(node)));
	if (json_array_size(candidates))
		result_apply_quorum(assessment, result);
	else
		result_set_impossible(result, true, "both primaries have a write conflict");
}

static void assess_services(struct assessment *assessment)
{
	const struct cib *cib = assessment->input->cib;
	AUTO_JSON json_t *lost_nodes = json_object();

	CIB_EACH_PRIMITIVE(primitive, cib) {
		if (!is_service(primitive))
			continue;
		json_put(assessment->serving_nodes, primitive->id,
			 list_serving_nodes(assessment->input->state, primitive));
		if (json_array_size(json_object_get(assessment->serving_nodes, primitive->id)) > 1)
			assess_redundant_service(assessment, primitive);
		(void)json_add_to_set(lost_nodes, only_serving_node(assessment, primitive->id));
	}
	if (json_object_size(lost_nodes) && cib->primitive_count <= SIMULATED_PRIMITIVES_MAX)
		assessment->simulations_per_node =
			MAX(SIMULATIONS_MAX / json_object_size(lost_nodes), 1);
	for (void *node = json_object_iter(lost_nodes); node;
	     node = json_object_iter_next(lost_nodes, node))
		assess_node_loss(assessment, json_object_iter_key(node));
}

static bool can_be_assessed(const struct cluster_state *state)
{
	const xmlNode *options = state->cluster_options;

	return state->dc && !state->stale_reason &&
	       (state->has_quorum || state_ignores_quorum(state)) &&
	       !xml_attr_is_true(options, "maintenance-mode");
}

json_t *failover_assess(const struct failover_input *input)
{
	AUTO_JSON json_t *serving_nodes = json_object(), *results = json_object();
	struct assessment assessment = {.input = input,
					.serving_nodes = serving_nodes,
					.results = results,
					.quorum_obstacle = BUF_INIT,
					.has_all_votes = votes_are_complete(&input->votes)};
	json_t *list = json_array();

	if (!can_be_assessed(input->state))
		return list;
	describe_quorum_obstacle(input, &assessment.quorum_obstacle);
	assess_services(&assessment);
	CIB_EACH_PRIMITIVE(primitive, input->cib)
		if (json_object_get(results, primitive->id))
			json_append(list, json_incref(json_object_get(results, primitive->id)));
	buf_release(&assessment.quorum_obstacle);
	return list;
}

json_t *failover_assess_live(struct cib *cib, const struct dependencies *links,
			     struct cluster_state *state, const json_t *daemon_statuses,
			     const struct votes *votes, const struct deadline *deadline)
{
	struct failover_input input = {.cib = cib,
				       .links = links,
				       .state = state,
				       .daemon_statuses = daemon_statuses,
				       .votes = *votes,
				       .deadline = deadline};

	if (!can_be_assessed(state))
		return json_array();
	skip_probes_if_too_many(cib);
	/* If the scheduler fails, it also fails in the assessment, which reports that. */
	if (cib->primitive_count <= SIMULATED_PRIMITIVES_MAX)
		(void)pending_starts_detect(cib, deadline, NULL, state);
	return failover_assess(&input);
}

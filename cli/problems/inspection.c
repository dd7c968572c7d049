// SPDX-License-Identifier: BSD-3-Clause

#include "cli/problems/inspection.h"

#include <unistd.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "cib/cib_load.h"
#include "cib/program.h"
#include "cli/cluster/corosync_conf.h"
#include "cli/cluster/saved.h"
#include "cli/fencing/fencing.h"
#include "cli/takeover/failover.h"
#include "command/json_members.h"
#include "command/memory.h"

/* Monitoring polls the inspection, so it settles for less than `quorate why` in a difficult case. */
#define POLLED_EXPLANATION_TIMEOUT_MS 8000

#define MYSQL_PRIMARY_SCORE "100" /* see mysql/decide.h */

/* The fencing history is not part of the CIB. */
static void add_fencing_history(struct cluster_state *state, const struct deadline *deadline)
{
	AUTO_CLUSTER_STATE struct cluster_state live = CLUSTER_STATE_INIT;
	xmlNode *history;

	if (!state_fencing_enabled(state) || state_read(NULL, deadline, NULL, &live))
		return;
	history = (xmlNode *)state_section(&live, "fence_history");
	if (history)
		(void)xmlAddChild(
			xmlDocGetRootElement(state->document),
			exit_if_alloc_failed(xmlDocCopyNode(history, state->document, 1)));
}

/* The state and the schedule come from one copy of the CIB, so that they cannot contradict each other. */
static int read_consistent_snapshot(struct inspection *inspection, const struct deadline *deadline,
				    struct fault *fault)
{
	int r;

	if (inspection->cib_file)
		adapt_cib_to_local_pacemaker(&inspection->cib, deadline);
	skip_probes_if_too_many(&inspection->cib);
	r = cluster_snapshot_read(&inspection->snapshot, fault);
	if (!r && !inspection->cib_file)
		add_fencing_history(&inspection->snapshot.state, deadline);
	return r;
}

int inspection_begin(struct inspection *inspection, const struct deadline *deadline,
		     struct fault *fault)
{
	struct cluster_state *state = &inspection->snapshot.state;
	int r = cib_load(inspection->cib_file, deadline, fault, &inspection->cib, NULL);

	inspection->snapshot.cib = &inspection->cib;
	inspection->snapshot.deadline = deadline;
	if (!r)
		r = inspection->is_thorough ?
			    read_consistent_snapshot(inspection, deadline, fault) :
			    state_read(NULL, deadline, fault, state);
	if (r) {
		if (!fault->kind)
			(void)fault_set(fault, FAULT_GENERIC, r, "%s", strerror(-r));
		problems_find_unreadable(r, fault->reason, &inspection->problems);
		return r;
	}
	dependencies_read(&inspection->cib, &inspection->snapshot.dependencies);
	inspection->evidence = (struct evidence){.cib = &inspection->cib,
						 .state = state,
						 .links = inspection->snapshot.dependencies,
						 .is_saved = inspection->cib_file != NULL,
						 .use_crmsh = prefers_crm_shell(inspection->tool)};
	inspection->explanation.findings.use_crmsh = inspection->evidence.use_crmsh;
	if (!inspection->cib_file)
		state_detect_staleness(state, deadline);
	return 0;
}

/* Only the local daemons can be queried. */
static void query_daemon(struct inspection *inspection, const struct resource_state *resource,
			 const struct deadline *deadline)
{
	const char *node = NULL;

	daemon_statuses_query(&inspection->daemons, resource, deadline);
	STATE_EACH_INSTANCE(instance, resource) {
		if (json_object_get(inspection->daemons.by_instance_id, instance->id))
			return;
		if (instance->running && daemon_of_instance(instance) != DAEMON_NONE)
			node = instance->node;
	}
	if (node)
		buf_addf(&inspection->problems.not_examined,
			 "Not examined: the daemon of %s; run this command on %s to query it.\n",
			 resource->id, node);
}

/*
 * Returns whether the local daemon has a current report that the instance is the primary or source. A replica that was
 * made writable by hand sends such a report too, but lacks the score. The score alone outlasts a dead primary.
 */
static bool is_observed_as_primary(const struct evidence *evidence,
				   const struct instance_state *instance)
{
	const json_t *report =
		node_status_by_id_or_name(json_object_get(evidence->daemon_statuses, instance->id),
					  xml_child(instance->element, "node"));
	AUTO_BUF struct buf score = BUF_INIT;

	if (json_get_bool(report, "stale"))
		return false;
	if (daemon_of_instance(instance) == DAEMON_RSYNC)
		return json_member_equals(report, "role", "source") &&
		       !json_get_bool(report, "sick");
	buf_addf(&score, "master-%s", instance->id);
	return json_member_equals(report, "role", "writer") &&
	       !strcmp(state_node_attr(evidence->state, instance->node, buf_text_or_exit(&score)) ?:
			       "",
		       MYSQL_PRIMARY_SCORE);
}

/*
 * Pacemaker records a reload as a start, and maintenance mode cancels the monitor that would report the promoted role
 * again. Restores that role in the state. A resource without such evidence remains unpromoted, and therefore down.
 */
static void restore_promoted_role(const struct evidence *evidence, struct cluster_state *state,
				  struct resource_state *resource)
{
	if (!resource->promotable || resource->promoted)
		return;
	STATE_EACH_INSTANCE(instance, resource) {
		struct instance_state *restored = &state->instances[instance - state->instances];

		if (!instance->running || instance->managed ||
		    !is_observed_as_primary(evidence, instance))
			continue;
		restored->role = strcmp(instance->role, "Slave") ? "Promoted" : "Master";
		restored->promoted = resource->promoted = true;
	}
}

static void collect_live_evidence(struct inspection *inspection, const struct deadline *deadline)
{
	struct cluster_state *state = &inspection->snapshot.state;
	struct evidence *evidence = &inspection->evidence;

	if (!*inspection->daemons.local_node)
		local_node_name(deadline, inspection->daemons.local_node);
	evidence->local_node = inspection->daemons.local_node;
	fencing_add_device_errors(state, deadline);
	evidence->fencing_failures = fencing_read_failures(state, deadline);
	inspection->snapshot.fencing_failures = evidence->fencing_failures;
	for (size_t i = 0; i < state->resource_count; i++)
		if (name_selects_resource(&inspection->snapshot, inspection->resource,
					  state->resources[i].id))
			query_daemon(inspection, &state->resources[i], deadline);
	evidence->daemon_statuses = inspection->daemons.by_instance_id;
	for (size_t i = 0; i < state->resource_count; i++)
		restore_promoted_role(evidence, state, &state->resources[i]);
	evidence->certificate = certificate_read_validity(SITE_CERTIFICATE_PATH);
	evidence->uses_acme = !access(ACME_SETTINGS_PATH, F_OK);
	evidence->sql_client = program_is_installed("mariadb") ? "mariadb" : "mysql";
	/* Corosync's tools would wait for a hung Corosync. */
	if (!state->stale_reason && uses_local_cluster()) {
		evidence->votes = votes_read(deadline);
		corosync_load(deadline, &inspection->corosync_settings);
		evidence->corosync_settings = &inspection->corosync_settings;
		inspection->snapshot.corosync_settings = evidence->corosync_settings;
	}
	if (!inspection->resource)
		evidence->failover = failover_assess_live(&inspection->cib, &evidence->links, state,
							  evidence->daemon_statuses,
							  &evidence->votes, deadline);
}

static bool has_inactive_instance(const struct cluster_state *state)
{
	for (size_t i = 0; i < state->instance_count; i++)
		if (!state->instances[i].running ||
		    !resource_is_serving(state_find_resource(state, state->instances[i].id)))
			return true;
	return false;
}

/* Without the scheduler's explanation, an inactive resource's problem refers to `quorate why`. */
static void explain_if_affordable(struct inspection *inspection, const struct deadline *deadline)
{
	const struct deadline limit = deadline_capped(deadline, POLLED_EXPLANATION_TIMEOUT_MS);
	struct fault ignored = FAULT_INIT;

	if (inspection->cib.primitive_count > SIMULATED_PRIMITIVES_MAX ||
	    !has_inactive_instance(&inspection->snapshot.state))
		return;
	skip_probes_if_too_many(&inspection->cib);
	inspection->snapshot.deadline = &limit;
	if (!cluster_snapshot_read(&inspection->snapshot, &ignored))
		explain_inactive_resources(&inspection->snapshot, &inspection->explanation);
	inspection->snapshot.deadline = deadline;
}

int inspection_finish(struct inspection *inspection, const struct deadline *deadline,
		      struct fault *fault)
{
	int r = 0;

	inspection->snapshot.deadline = deadline;
	if (!inspection->cib_file)
		collect_live_evidence(inspection, deadline);
	else if (!inspection->resource)
		buf_adds(
			&inspection->problems.not_examined,
			"Not examined: the daemons, the votes, the certificate, and whether a failover is possible; run quorate status on a node.\n");
	if (inspection->is_thorough)
		r = explain_resources(&inspection->snapshot, inspection->resource, fault,
				      &inspection->explanation);
	else
		explain_if_affordable(inspection, deadline);
	inspection->evidence.explanation = &inspection->explanation;
	if (!r)
		problems_find(&inspection->evidence, &inspection->problems);
	return r;
}

int inspection_run(struct inspection *inspection, long long timeout_ms, struct fault *fault)
{
	const struct deadline deadline = deadline_in(timeout_ms);
	const int r = inspection_begin(inspection, &deadline, fault) ?:
			      inspection_finish(inspection, &deadline, fault);

	inspection->snapshot.deadline = NULL;
	return r;
}

void inspection_release(struct inspection *inspection)
{
	problem_list_release(&inspection->problems);
	explanation_release(&inspection->explanation);
	json_decref(inspection->evidence.failover);
	json_decref(inspection->evidence.fencing_failures);
	json_decref(inspection->daemons.by_instance_id);
	record_release(&inspection->corosync_settings);
	cluster_snapshot_release(&inspection->snapshot);
	cib_release(&inspection->cib);
}

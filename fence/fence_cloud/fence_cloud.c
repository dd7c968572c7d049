// SPDX-License-Identifier: BSD-3-Clause
/*
 * fence_cloud: implements the fence agent interface (fence/fence.h) with a provider's API (cloud/power.h).
 */

#include <ctype.h>
#include <errno.h>
#include <limits.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "base/buf.h"
#include "base/file.h"
#include "base/hash.h"
#include "base/line.h"
#include "base/num.h"
#include "cloud/api.h"
#include "cloud/metadata.h"
#include "cloud/power.h"
#include "fence/fence_race.h"
#include "fence_cloud/config.h"
#include "ocf/agent.h"
#include "ocf/call.h"

#define RESOLVED_PLUGS_MAX 32
#define LOCAL_POWER_STATE_TIMEOUT_MS 5000 /* beyond the API's latency */
#define PEER_PLUG_LOOKUP_TIMEOUT_MS 5000  /* the same for resolving the names of the other nodes */
#define PERMISSION_QUERY_TIMEOUT_MS 3000  /* the same for all queries of permissions */
#define REGION_SEARCH_TIMEOUT_MS 5000	  /* for a search of the other regions */
/* how long fencing is delayed while an unidentified operation runs on this node's own server */
#define LOCAL_INSTANCE_BUSY_DELAY_MS 10000
/* After this node has seen its own server stopping, a response that shows it running may be stale. */
#define LOCAL_STOP_DOUBT_MS 20000
/* A node that still runs this long after it has seen its own server stopping is not being stopped. */
#define LOCAL_STOP_MEMORY_S 600
/* if the provider limits status requests, each one lengthens the polling interval by this much */
#define POLL_INTERVAL_STEP_MS 200
/* number of "busy" refusals after which retries slow down to the provider's rate limit */
#define FAST_BUSY_RETRIES_MAX 5

struct local_instance {
	char id[TEMPLATE_VAR_SIZE]; /* "" if unknown */
	/* The rest is read only if the provider's IDs are names. */
	char location[TEMPLATE_VAR_SIZE], project[TEMPLATE_VAR_SIZE];
	bool outside_configured_project;
	bool outside_configured_location; /* it is in another project, zone or resource group */
};

struct resolved_plug {
	char name[TEMPLATE_VAR_SIZE], server_id[TEMPLATE_VAR_SIZE];
	struct power_operation last_operation;
	enum fence_power_state requested_state; /* the power state that was last requested */
	bool operation_done;
	bool is_paused;		   /* as of the last read */
	bool any_request_accepted; /* an earlier request for the same state was accepted */
	unsigned int status_reads;
	unsigned int busy_refusals;	/* consecutive busy responses */
	struct deadline power_retry_at; /* earliest time of the next request */
};

struct session {
	struct cloud cloud;
	struct cloud_config config;
	struct resolved_plug plugs[RESOLVED_PLUGS_MAX];
	size_t plug_count;
	char login_cache_path[512];
	bool local_instance_queried;
	struct local_instance local_instance;
	/* end of the PEER_PLUG_LOOKUP_TIMEOUT_MS; 0 if they have not started */
	struct deadline peer_plug_lookup_deadline;
	struct deadline region_search_deadline;	   /* the same for REGION_SEARCH_TIMEOUT_MS */
	struct deadline permission_query_deadline; /* and for PERMISSION_QUERY_TIMEOUT_MS */
	/* end of the LOCAL_INSTANCE_BUSY_DELAY_MS delay; 0 if it has not started */
	struct deadline local_instance_busy_deadline;
	/* when this node last saw its own server stopping, in seconds of CLOCK_MONOTONIC; 0: it has not */
	long long local_stop_seen_at;
	struct deadline local_stop_doubt_deadline; /* end of LOCAL_STOP_DOUBT_MS */
};

/*
 * Two questions that fencing must answer before it trusts the power state of its target: whether this
 * node's own server is being stopped, and whether a server that was not found really does not exist.
 */

/*
 * Opens a second API connection, to the zone, region or resource group `location`, or to the
 * configured one if that is NULL. It does not use or change the cached login.
 */
static int connect_to_location(const struct cloud *cloud, const char *location,
			       struct cloud_config *config, struct cloud *other,
			       struct fault *fault)
{
	const enum cloud_list_scope scope = cloud->provider->power_api->list_scope;

	*config = *cloud->config;
	config->login_cache_path = NULL;
	if (location)
		*(scope == CLOUD_SCOPE_ZONE   ? &config->zone :
		  scope == CLOUD_SCOPE_REGION ? &config->region :
						&config->resource_group) = location;
	return cloud_open(other, cloud->provider, config, cloud->deadline, fault);
}

/* Returns whether a metadata value is known, and differs from the parameter. */
static bool cloud_metadata_differs(const char *own, const char *configured)
{
	return *own && configured && strcasecmp(own, configured) != 0;
}

/* Reads the location and the project, without which a name does not identify a server. */
static int local_instance_read_location(struct cloud *cloud, struct fault *fault,
					struct local_instance *self)
{
	const struct cloud_power_api *api = cloud->provider->power_api;
	const struct cloud_config *c = cloud->config;
	/* Google Cloud also accepts a project's number, which cannot be compared with its ID. */
	const bool is_number = c->project && !c->project[strspn(c->project, "0123456789")];
	const char *location = api->list_scope == CLOUD_SCOPE_ZONE ? c->zone : c->resource_group;
	int r = metadata_get(cloud, &api->own_location_query, fault, self->location);

	if ((!r || r == -ENOENT) && !is_number)
		r = metadata_get(cloud, &api->own_project_query, fault, self->project);
	self->outside_configured_project = cloud_metadata_differs(self->project, c->project);
	self->outside_configured_location = self->outside_configured_project ||
					    cloud_metadata_differs(self->location, location);
	return r == -ENOENT ? 0 : r;
}

/* Returns 0, or -errno if the metadata service fails, as it does outside this provider. */
static int local_instance_read(struct cloud *cloud, struct fault *fault,
			       struct local_instance *ret_self)
{
	struct local_instance self = {.outside_configured_location = false};
	int r;

	cloud->metadata_retry_limit_ms = METADATA_RETRY_BRIEFLY_MS;
	r = metadata_get(cloud, &cloud->provider->metadata_api.server_id, fault, self.id);
	if (!r && (!*self.id || !plug_is_server_id(cloud, self.id)))
		r = fault_set(fault, FAULT_GENERIC, -EBADMSG,
			      "the metadata service returned an invalid server ID");
	if (!r && cloud->provider->power_api->id_format == CLOUD_SERVER_ID_IS_NAME)
		r = local_instance_read_location(cloud, fault, &self);
	if (!r)
		*ret_self = self;
	return r;
}

/* Returns whether a server of the configured location is this instance. */
static bool local_instance_matches(const struct local_instance *self, const char *server)
{
	return !self->outside_configured_location && !strcasecmp(self->id, server);
}

/* Reads the state of this instance, even outside the configured location. Returns 0 or -errno. */
static int local_instance_read_power(struct cloud *cloud, const struct local_instance *self,
				     struct fault *fault, enum power_state *ret_state)
{
	char target[TEMPLATE_VAR_SIZE], own_location[TEMPLATE_VAR_SIZE];
	AUTO_CLOUD struct cloud other = {.provider = NULL};
	struct cloud_config config;
	int r;

	memcpy(own_location, self->location, sizeof(own_location));
	if (!self->outside_configured_location) {
		memcpy(target, cloud->variables.server, sizeof(target));
		(void)template_var_set(cloud->variables.server, self->id);
		r = power_read_state(cloud, fault, ret_state);
		memcpy(cloud->variables.server, target, sizeof(target));
		if ((r && r != -EACCES) || (!r && *ret_state != POWER_NOT_FOUND) || *own_location ||
		    metadata_get(cloud, &cloud->provider->power_api->own_location_query, NULL,
				 own_location))
			return r;
	}
	r = connect_to_location(cloud, *own_location ? own_location : NULL, &config, &other, fault);
	(void)template_var_set(other.variables.server, self->id);
	if (self->outside_configured_project)
		(void)template_var_set(other.variables.project, self->project);
	return r ? r : power_read_state(&other, fault, ret_state);
}

struct instance_search {
	const char *plug;
	const char *ignored_id; /* NULL if the search must prove that there is no server */
	bool found_server_not_off;
};

static void match_instance(const char *id, const char *name, enum power_state state, void *data)
{
	struct instance_search *match = data;
	const size_t n = MIN(strlen(name), strlen(match->plug));
	const bool has_domain = !match->ignored_id && (name[n] == '.' || match->plug[n] == '.');

	if (match->ignored_id && !strcasecmp(id, match->ignored_id))
		return;
	if (state != POWER_OFF && (!strcasecmp(id, match->plug) || !strcasecmp(name, match->plug) ||
				   (has_domain && !strncasecmp(name, match->plug, n))))
		match->found_server_not_off = true;
}

/*
 * Searches one location for a server that matches the plug and is not off, and sets {found_value} if
 * there is one. It reads the whole list, because a provider's name filter may miss a server.
 */
static int find_instance_in_location(struct cloud *cloud, struct instance_search match,
				     const char *location, struct fault *fault)
{
	AUTO_CLOUD struct cloud other = {.provider = NULL};
	struct cloud_config config;
	int r = location ? connect_to_location(cloud, location, &config, &other, fault) : 0;

	if (!r)
		r = power_list_servers(location ? &other : cloud,
				       match.ignored_id ? NULL : match.plug, fault, match_instance,
				       &match);
	if (r && location)
		fault_prepend(fault, "%.40s: ", location);
	if (match.found_server_not_off)
		(void)template_var_set(cloud->variables.found_value,
				       location ?: "this account, with a different spelling");
	return r;
}

static int find_instance_in_any_location(struct cloud *cloud, struct instance_search match,
					 struct fault *fault)
{
	AUTO_CLOUD struct cloud fresh = {.provider = NULL};
	AUTO_BUF struct buf names = BUF_INIT;
	struct cloud_config config;
	char *rest = NULL;
	int r = connect_to_location(cloud, NULL, &config, &fresh, fault);

	if (!r)
		r = cloud->provider->power_api->list_locations(&fresh, fault, &names);
	if (r || buf_error(&names))
		return r ? r : -ENOMEM;
	if (!names.length)
		return find_instance_in_location(cloud, match, NULL, fault);
	for (const char *name = strtok_r(names.data, "\n", &rest);
	     name && !r && !*cloud->variables.found_value; name = strtok_r(NULL, "\n", &rest))
		r = find_instance_in_location(cloud, match, name, fault);
	return r;
}

static int verify_local_instance_in_account(struct cloud *cloud, const struct local_instance *self,
					    struct fault *fault)
{
	enum power_state state = self->outside_configured_project ? POWER_NOT_FOUND : POWER_ON;
	int r = *self->id && !self->outside_configured_project ?
			local_instance_read_power(cloud, self, fault, &state) :
			0;

	if (!r && state == POWER_NOT_FOUND)
		return fault_set(
			fault, FAULT_ARGS, -EINVAL,
			"this node's own server (%.60s) is not found in the account either; check the credentials and the project",
			self->id);
	return r;
}

/*
 * If no region is configured, OpenStack's first region is used. Returns -EEXIST with the fault set
 * if a server named `plug` is also running in another region, otherwise 0. A region that does not
 * respond does not prevent fencing.
 */
static int verify_server_name_unique(struct fence *fence, const char *plug)
{
	struct session *session = fence->agent_session;
	struct cloud *cloud = &session->cloud;
	const struct instance_search match = {.plug = plug, .ignored_id = cloud->variables.server};
	const char *first = cloud->service_catalog ? strstr(cloud->service_catalog, "compute=") :
						     NULL;
	struct fault ignored = FAULT_INIT;

	/* monitor searches for all of its nodes within one time limit. */
	if (!session->region_search_deadline.at_ns || strcmp(fence->action, "monitor") != 0)
		session->region_search_deadline =
			deadline_capped(&fence->deadline, REGION_SEARCH_TIMEOUT_MS);
	if (!first || !strstr(first, "\ncompute=") || plug_is_server_id(cloud, plug))
		return 0;
	*cloud->variables.found_value = '\0';
	cloud->deadline = &session->region_search_deadline;
	(void)find_instance_in_any_location(cloud, match, &ignored);
	cloud->deadline = &fence->deadline;
	if (!*cloud->variables.found_value)
		return 0;
	return fault_set(
		&fence->fault, FAULT_ARGS, -EEXIST,
		"another server named '%.60s' is running in region %.60s; set region, or use the ID as plug",
		plug, cloud->variables.found_value);
}

/*
 * Pacemaker monitors a device periodically, so the login is cached in a file named after the parameters that
 * it depends on. Without a run directory each call logs in.
 */
static void session_set_login_cache_path(struct session *session, const struct fence *fence)
{
	const struct cloud_config *c = &session->config;
	const char *directory = call_run_directory();
	char key[1024], hash[24];

	(void)STR_CONCAT(key, c->token_file ?: "", " ", c->api_url ?: "", " ", c->region ?: "");
	(void)num_format(hash_text(key), hash);
	if (!file_ensure_directory(directory) &&
	    STR_CONCAT(session->login_cache_path, directory, "/", fence->agent->name, "-", hash,
		       ".login") < sizeof(session->login_cache_path))
		session->config.login_cache_path = session->login_cache_path;
}

static int session_open(struct fence *fence)
{
	const struct fence_cloud_config *c = fence->config;
	struct session *session = calloc(1, sizeof(*session));

	if (!session)
		return fault_no_memory(&fence->fault);
	fence->agent_session = session;
	session->config = c->cloud;
	session->config.http_options.connect_timeout_ms = (int)c->fence.login_timeout;
	session->config.http_options.request_timeout_ms = (int)c->fence.shell_timeout;
	session->config.http_options.trace = fence_trace_request;
	session->config.http_options.on_connection_failure = fence_race_note_connection_failure;
	session->config.http_options.on_connection = fence_race_note_connection;
	session->config.http_options.trace_data = fence;
	session_set_login_cache_path(session, fence);
	return cloud_open(&session->cloud, fence_cloud_provider(fence->agent, c), &session->config,
			  &fence->deadline, &fence->fault);
}

static void session_close(struct fence *fence)
{
	struct session *session = fence->agent_session;

	if (!session)
		return;
	cloud_close(&session->cloud);
	free(session);
	fence->agent_session = NULL;
}

static const enum fence_power_state fence_state_by_power_state[] = {
	[POWER_ON] = FENCE_ON,
	[POWER_ON_BUT_BUSY] = FENCE_ON,
	[POWER_OFF] = FENCE_OFF,
	[POWER_OFF_BUT_BUSY] = FENCE_IN_TRANSITION,
	[POWER_IN_TRANSITION] = FENCE_IN_TRANSITION,
	[POWER_NOT_REPORTED] = FENCE_IN_TRANSITION,
	[POWER_STOPPING] = FENCE_IN_TRANSITION,
	[POWER_PAUSED] = FENCE_PAUSED,
	[POWER_NOT_FOUND] = FENCE_NOT_FOUND,
};

static struct resolved_plug *session_find_plug(struct session *session, const char *name)
{
	for (size_t i = 0; i < session->plug_count; i++)
		if (!strcmp(session->plugs[i].name, name))
			return &session->plugs[i];
	return NULL;
}

static void session_add_plug(struct session *session, const char *name)
{
	struct resolved_plug *plug = &session->plugs[session->plug_count];

	if (session->plug_count == RESOLVED_PLUGS_MAX || template_var_set(plug->name, name))
		return;
	(void)template_var_set(plug->server_id, session->cloud.variables.server);
	session->plug_count++;
}

static int session_read_power(struct fence *fence, const char *name,
			      enum fence_power_state *ret_state)
{
	struct session *session = fence->agent_session;
	struct resolved_plug *plug = session_find_plug(session, name);
	enum power_state state = POWER_NOT_FOUND;
	int r = 0;

	if (plug) {
		(void)template_var_set(session->cloud.variables.server, plug->server_id);
		r = power_read_state(&session->cloud, &fence->fault, &state);
		plug->status_reads++;
		fence->min_poll_ms = MIN((long long)plug->status_reads * POLL_INTERVAL_STEP_MS,
					 session->cloud.provider->power_api->min_read_interval_ms);
	}
	if (!r && state == POWER_NOT_FOUND)
		r = power_resolve_plug(&session->cloud, name, &fence->fault, &state);
	if (!r && state != POWER_NOT_FOUND && !plug && strcmp(fence->action, "status"))
		r = verify_server_name_unique(fence, name);
	if (!r && state != POWER_NOT_FOUND && !plug)
		session_add_plug(session, name);
	else if (!r && state != POWER_NOT_FOUND)
		(void)template_var_set(plug->server_id, session->cloud.variables.server);
	if (session_find_plug(session, name))
		session_find_plug(session, name)->is_paused = state == POWER_PAUSED;
	if (state == POWER_OFF_BUT_BUSY && plug && plug->requested_state == FENCE_OFF &&
	    plug->operation_done)
		state = POWER_OFF; /* our power-off ran after any earlier power-on */
	else if (state == POWER_OFF && plug && plug->requested_state == FENCE_OFF &&
		 plug->busy_refusals && !plug->any_request_accepted &&
		 session->cloud.provider->power_api->off_is_idempotent)
		state = POWER_OFF_BUT_BUSY;
	*ret_state = fence_state_by_power_state[state];
	return r;
}

static const struct local_instance *session_local_instance(struct fence *fence)
{
	struct session *session = fence->agent_session;
	struct fault fault = FAULT_INIT;

	if (!session->local_instance_queried &&
	    local_instance_read(&session->cloud, &fault, &session->local_instance))
		fence_trace(fence, "this node's own server is unknown: %s", fault.reason);
	session->local_instance_queried = true;
	return &session->local_instance;
}

/*
 * Updates what this node knows about a stop of its own server with the latest state, and returns
 * whether it is being stopped. Pacemaker retries a failed action with a new process, so the time of
 * the last evidence is also kept in a file of the run directory, which a reboot empties.
 */
static bool local_instance_is_stopping(struct session *session, enum power_state state)
{
	const long long now = clock_sec(CLOCK_MONOTONIC);
	AUTO_BUF struct buf recorded = BUF_INIT;
	char path[PATH_MAX], text[24];

	(void)STR_CONCAT(path, call_run_directory(), "/fence-", session->cloud.provider->name,
			 ".stopping");
	if (state == POWER_STOPPING || state == POWER_OFF || state == POWER_OFF_BUT_BUSY ||
	    state == POWER_PAUSED) {
		session->local_stop_seen_at = now;
		session->local_stop_doubt_deadline = deadline_in(LOCAL_STOP_DOUBT_MS);
		(void)num_format((unsigned long long)now, text);
		(void)file_replace(path, text, strlen(text));
	} else if (state == POWER_ON && deadline_passed(&session->local_stop_doubt_deadline)) {
		session->local_stop_seen_at = 0;
		file_remove(path);
	} else if (!session->local_stop_seen_at && !file_read(path, sizeof(text), &recorded)) {
		(void)num_parse(recorded.data, 0, now, &session->local_stop_seen_at);
	}
	return session->local_stop_seen_at &&
	       now - session->local_stop_seen_at < LOCAL_STOP_MEMORY_S;
}

/* Returns whether to wait for an unidentified operation on this node's own server. */
static bool local_instance_is_busy(struct session *session, enum power_state state)
{
	if (state != POWER_ON_BUT_BUSY && state != POWER_IN_TRANSITION)
		return false;
	if (!session->local_instance_busy_deadline.at_ns)
		session->local_instance_busy_deadline = deadline_in(LOCAL_INSTANCE_BUSY_DELAY_MS);
	return !deadline_passed(&session->local_instance_busy_deadline);
}

/*
 * Returns whether this node may fence {server}; `data` is the struct fence. In a split cluster both
 * nodes try, and the one that is already being stopped must not also stop the survivor. An unknown
 * state does not prevent fencing, unless an earlier one has.
 */
static bool local_node_may_fence(void *data)
{
	struct fence *fence = data;
	struct session *session = fence->agent_session;
	struct cloud *cloud = &session->cloud;
	const struct local_instance *self = session_local_instance(fence);
	const struct deadline limit =
		deadline_capped(&fence->deadline,
				LOCAL_POWER_STATE_TIMEOUT_MS + cloud->last_api_latency_ms * 3 / 2);
	struct fault fault = FAULT_INIT;
	enum power_state state = POWER_NOT_REPORTED;

	if (*self->id && local_instance_matches(self, cloud->variables.server))
		return true;
	cloud->deadline = &limit;
	if (*self->id && local_instance_read_power(cloud, self, &fault, &state)) {
		state = POWER_NOT_REPORTED;
		fence_trace(fence, "cannot read the state of this node's own server: %s",
			    fault.reason);
	}
	cloud->deadline = &fence->deadline;
	if (!local_instance_is_stopping(session, state) && !local_instance_is_busy(session, state))
		return true;
	(void)fault_set(
		&fence->fault, FAULT_GENERIC, 0,
		"not fencing another node while this node's own server (%.60s) may be stopping",
		*self->id ? self->id : "ID unknown");
	return false;
}

/* Makes each following attempt to send a change depend on local_node_may_fence(), or ends that. */
static void session_guard_changes(struct fence *fence, bool guarded)
{
	struct cloud *cloud = &((struct session *)fence->agent_session)->cloud;

	cloud->may_send_change = guarded ? local_node_may_fence : NULL;
	cloud->may_send_change_data = fence;
}

static int session_set_power(struct fence *fence, const char *name, enum fence_power_state wanted)
{
	struct session *session = fence->agent_session;
	struct cloud *cloud = &session->cloud;
	struct resolved_plug *plug = session_find_plug(session, name);
	int r = 0;

	if (!plug)
		return fault_set(&fence->fault, FAULT_GENERIC, -ENOENT, "unknown plug '%.60s'",
				 name);
	if (plug->requested_state != wanted) {
		plug->busy_refusals = 0;
		plug->any_request_accepted = false;
	}
	if (plug->busy_refusals && !deadline_passed(&plug->power_retry_at))
		return FENCE_BUSY;
	plug->requested_state = wanted;
	plug->operation_done = false;
	(void)template_var_set(cloud->variables.server, plug->server_id);
	session_guard_changes(fence, wanted == FENCE_OFF);
	if (wanted == FENCE_OFF && plug->is_paused)
		r = power_prepare_paused_for_off(cloud, &fence->fault);
	if (!r)
		r = power_request_state(cloud, wanted == FENCE_OFF ? POWER_OFF : POWER_ON,
					&plug->last_operation, &fence->fault);
	plug->any_request_accepted = plug->any_request_accepted || !r;
	/*
	 * Record whether another operation may be pending on the server. A "busy" refusal counts
	 * only if the provider's status does not show pending operations. If it does show them, a
	 * refusal without a pending operation means that the server is already off.
	 */
	fence->other_power_op_may_be_pending =
		r == API_OUTCOME_UNKNOWN || r == -ETIMEDOUT ||
		(!r && plug->last_operation.response_shows_not_off) ||
		(r == API_BUSY && !cloud->provider->power_api->busy_field);
	if (r == API_BUSY) {
		const long long gap = cloud->provider->power_api->min_change_interval_ms;
		const long long wait = cloud_busy_backoff_ms(cloud, plug->busy_refusals++);

		plug->power_retry_at = deadline_in(
			plug->busy_refusals > FAST_BUSY_RETRIES_MAX ? MAX(gap, wait) : wait);
		/* The back-off must not prolong the wait for this node's own server. */
		if (!deadline_passed(&session->local_instance_busy_deadline))
			plug->power_retry_at =
				deadline_capped(&session->local_instance_busy_deadline, wait);
	} else {
		plug->busy_refusals = 0;
	}
	return r < 0 ? r : r == API_BUSY ? FENCE_BUSY : r ? FENCE_UNCONFIRMED : FENCE_ACCEPTED;
}

static enum fence_progress session_query_progress(struct fence *fence, const char *name)
{
	struct session *session = fence->agent_session;
	struct resolved_plug *plug = session_find_plug(session, name);
	enum api_async_state progress;

	if (!plug || plug->operation_done)
		return FENCE_PROGRESS_UNKNOWN;
	if (plug->requested_state == FENCE_ON &&
	    session->cloud.provider->power_api->send_power_on_once)
		return FENCE_IN_PROGRESS;
	progress = power_poll_operation(&session->cloud, &plug->last_operation, &fence->fault);
	plug->operation_done = progress == API_ASYNC_DONE;
	return progress == API_ASYNC_RUNNING ? FENCE_IN_PROGRESS :
	       progress == API_ASYNC_FAILED  ? FENCE_REQUEST_FAILED :
					       FENCE_PROGRESS_UNKNOWN;
}

static void append_target_server_id(struct fence *fence, const char *name, struct buf *identity)
{
	struct session *session = fence->agent_session;
	const struct resolved_plug *plug = session_find_plug(session, name);
	const struct template_vars *v = &session->cloud.variables;

	if (plug)
		buf_addf(identity, "%s %s %s %s %s %s", session->cloud.provider->name, v->audience,
			 v->project, v->resource_group, v->zone, plug->server_id);
	for (size_t i = 0; i < identity->length; i++)
		identity->data[i] = (char)tolower((unsigned char)identity->data[i]);
}

/* Sends a request only if the other plug is a name that may stand for the plug's server. */
static bool session_is_same_machine(struct fence *fence, const char *name, const char *other)
{
	struct session *session = fence->agent_session;
	struct cloud *cloud = &session->cloud;
	const struct resolved_plug *plug = session_find_plug(session, name);
	const struct resolved_plug *known = session_find_plug(session, other);
	enum power_state state = POWER_NOT_FOUND;
	struct fault ignored = FAULT_INIT;
	bool same_machine;

	if (!plug)
		return false;
	if (known || plug_is_server_id(cloud, other))
		return !strcasecmp(plug->server_id, known ? known->server_id : other);
	if (!plug_is_server_id(cloud, name) && strcasecmp(name, other) != 0)
		return false;
	if (!session->peer_plug_lookup_deadline.at_ns)
		session->peer_plug_lookup_deadline = deadline_capped(
			&fence->deadline,
			PEER_PLUG_LOOKUP_TIMEOUT_MS + cloud->last_api_latency_ms * 3 / 2);
	cloud->deadline = &session->peer_plug_lookup_deadline;
	same_machine = !power_resolve_plug(cloud, other, &ignored, &state) &&
		       state != POWER_NOT_FOUND &&
		       !strcasecmp(plug->server_id, cloud->variables.server);
	cloud->deadline = &fence->deadline;
	return same_machine;
}

static int plug_is_local_machine(struct fence *fence, const char *name)
{
	const struct resolved_plug *plug = session_find_plug(fence->agent_session, name);

	if (!plug || !*session_local_instance(fence)->id)
		return -ENODATA;
	return local_instance_matches(session_local_instance(fence), plug->server_id);
}

/*
 * Searches every location for a server that power_resolve_plug() did not find, ignoring case and a
 * domain. Returns 0 if there is none; -EEXIST if there is one; -errno if the search is incomplete, or
 * if the credentials do not show this instance and so may belong to another account.
 */
static int session_confirm_plug_absent(struct fence *fence, const char *plug)
{
	struct cloud *cloud = &((struct session *)fence->agent_session)->cloud;
	struct fault *fault = &fence->fault;
	const struct cloud_power_api *api = cloud->provider->power_api;
	const struct instance_search match = {.plug = plug};
	struct template_vars *v = &cloud->variables;
	int r = verify_local_instance_in_account(cloud, session_local_instance(fence), fault);

	*v->found_value = '\0';
	(void)template_var_set(v->server_name, plug);
	if (!r)
		r = api->search_all_locations ? api->search_all_locations(cloud, fault) :
		    api->list_locations	      ? find_instance_in_any_location(cloud, match, fault) :
						find_instance_in_location(cloud, match, NULL, fault);
	v->server_name[strcspn(v->server_name, ".")] = '\0'; /* search again without the domain */
	if (!r && !*v->found_value && api->search_all_locations && strchr(plug, '.'))
		r = api->search_all_locations(cloud, fault);
	if (*v->found_value)
		return fault_set(
			fault, FAULT_ARGS, -EEXIST,
			"missing_as_off does not apply: '%.60s' exists in %.80s; correct the device's parameters",
			plug, v->found_value);
	if (!r && api->check_can_list_all_servers)
		r = api->check_can_list_all_servers(cloud, fault);
	if (r)
		fault_prepend(fault, "cannot confirm that '%.60s' does not exist: ", plug);
	return r > 0 ? -EIO : r;
}

static int session_power_cycle(struct fence *fence, const char *name)
{
	struct session *session = fence->agent_session;
	enum fence_power_state state;
	int r = session_read_power(fence, name, &state);

	session->cloud.must_keep_local_disks = true;
	if (r)
		return r;
	if (state == FENCE_NOT_FOUND)
		return -ENOTSUP;
	session_guard_changes(fence, true);
	return power_cycle(&session->cloud, &fence->fault);
}

static bool target_is_local(struct fence *fence, const char *name)
{
	const char *local = fence_local_node(fence);

	return fence->target_node && ((local && !strcasecmp(local, fence->target_node)) ||
				      plug_is_local_machine(fence, name) > 0);
}

static int session_check_permission(struct fence *fence, const char *name, bool for_cycle)
{
	struct session *session = fence->agent_session;
	struct cloud *cloud = &session->cloud;
	const struct resolved_plug *plug = session_find_plug(session, name);
	struct fault fault = FAULT_INIT;
	int r;

	/* Credentials may deliberately be limited to the other nodes. */
	if (!plug || target_is_local(fence, name))
		return 0;
	if (!session->permission_query_deadline.at_ns)
		session->permission_query_deadline = deadline_capped(
			&fence->deadline,
			PERMISSION_QUERY_TIMEOUT_MS + cloud->last_api_latency_ms * 3 / 2);
	(void)template_var_set(cloud->variables.server, plug->server_id);
	cloud->deadline = &session->permission_query_deadline;
	r = power_check_permission(cloud, for_cycle, &fault);
	cloud->deadline = &fence->deadline;
	if (r == POWER_PERMISSION_IN_DOUBT) {
		fence_warn(fence, "%s", fault.reason);
		return 0;
	}
	if (r)
		fence->fault = fault;
	return r;
}

static int session_check_power_cycle(struct fence *fence, const char *name)
{
	struct session *session = fence->agent_session;
	const struct resolved_plug *plug = session_find_plug(session, name);

	if (!plug)
		return 0;
	(void)template_var_set(session->cloud.variables.server, plug->server_id);
	return power_check_cycle(&session->cloud, &fence->fault) ?:
		       session_check_permission(fence, name, true);
}

static int session_check_power_off(struct fence *fence, const char *name)
{
	return session_check_permission(fence, name, false);
}

static int session_check_access(struct fence *fence)
{
	struct session *session = fence->agent_session;
	const int r = api_request(&session->cloud, &session->cloud.provider->power_api->check_login,
				  &fence->fault, NULL);

	return r > 0 ? -EIO : r;
}

struct plug_list_receiver {
	fence_list_fn callback;
	void *data;
};

static void list_server_as_plug(const char *id, const char *name, enum power_state state,
				void *data)
{
	const struct plug_list_receiver *list = data;

	list->callback(id, name, fence_state_by_power_state[state], list->data);
}

static int session_list_plugs(struct fence *fence, fence_list_fn callback, void *data)
{
	struct session *session = fence->agent_session;
	struct plug_list_receiver list = {callback, data};

	return power_list_servers(&session->cloud, NULL, &fence->fault, list_server_as_plug, &list);
}

static const struct fence_ops fence_cloud_ops = {
	.needs_plug = true,
	.open = session_open,
	.close = session_close,
	.check_access = session_check_access,
	.read_power = session_read_power,
	.set_power = session_set_power,
	.query_progress = session_query_progress,
	.append_machine_id = append_target_server_id,
	.is_same_machine = session_is_same_machine,
	.is_local_machine = plug_is_local_machine,
	.confirm_plug_absent = session_confirm_plug_absent,
	.power_cycle = session_power_cycle,
	.check_power_cycle = session_check_power_cycle,
	.check_power_off = session_check_power_off,
	.list_plugs = session_list_plugs,
};

const struct agent agent = {
	.name = "fence_cloud",
	.brief = "power fencing through a cloud provider's API",
	.help = FENCE_CLOUD_LONGDESC("clouds"),
	.vendor_url = "https://github.com/ClusterLabs",
	.example_params = "provider=hetzner token_file=/etc/quorate/hetzner.token",
	.params = fence_cloud_params,
	.config_size = sizeof(struct fence_cloud_config),
	.fence_ops = &fence_cloud_ops,
	.get_symlink = fence_cloud_get_symlink,
	.check_symlink_config = fence_cloud_check_config,
};

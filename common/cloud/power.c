// SPDX-License-Identifier: BSD-3-Clause

#include "cloud/power.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/num.h"
#include "text/json.h"

#define SERVER_LIST_PAGES_MAX 1000
/* limit for the optional poll of an operation, beyond the API's response time */
#define SINGLE_POLL_TIMEOUT_MS 2000
/* How often a reset is tried where the power-off that would replace it must first save local disks. */
#define RESET_ATTEMPTS_MAX 3

struct server_scan {
	const struct cloud_request *request;
	listed_server_fn callback;
	void *callback_data;
	const char *plug_to_prove_absent; /* or NULL */
	char first_id_on_page[TEMPLATE_VAR_SIZE];
	long long listed_count, reported_total; /* so far; on all pages, according to the API */
	bool has_unidentified_server;		/* an item could be the missing server */
};

static bool is_one_of(const char *const *values, const char *status)
{
	for (; status && values && *values; values++)
		if (!strcasecmp(*values, status))
			return true;
	return false;
}

static enum power_state power_parse_state(const struct cloud *cloud, const json_t *server)
{
	const struct cloud_power_api *api = cloud->provider->power_api;
	char texts[3][TEMPLATE_VAR_SIZE];
	const char *status = cloud_json_text_at(cloud, server, api->state_field, texts[0]);
	const char *task = cloud_json_text_at(cloud, server, api->busy_field, texts[1]);
	const char *reason = cloud_json_text_at(cloud, server, api->stop_reason_field, texts[2]);
	const bool busy = task && *task && strcmp(task, "false") != 0;

	if (is_one_of(api->paused_states, status) ||
	    (is_one_of(api->off_states, status) && is_one_of(api->paused_states, reason)))
		return busy ? POWER_IN_TRANSITION : POWER_PAUSED;
	if (is_one_of(api->off_states, status))
		return busy ? POWER_OFF_BUT_BUSY : POWER_OFF;
	if (is_one_of(api->stopping_states, status) || is_one_of(api->stopping_states, task))
		return POWER_STOPPING;
	if (is_one_of(api->on_states, status))
		return busy ? POWER_ON_BUT_BUSY : POWER_ON;
	return POWER_IN_TRANSITION;
}

bool plug_is_server_id(const struct cloud *cloud, const char *plug)
{
	const size_t length = strlen(plug);

	switch (cloud->provider->power_api->id_format) {
	case CLOUD_SERVER_ID_NUMERIC:
		return length && strspn(plug, "0123456789") == length;
	case CLOUD_SERVER_ID_UUID:
		return length == 36 && plug[8] == '-' && plug[13] == '-' &&
		       strspn(plug, "0123456789abcdefABCDEF-") == length;
	case CLOUD_SERVER_ID_AWS:
		return !strncmp(plug, "i-", 2) && length > 2 &&
		       strspn(plug + 2, "0123456789abcdef") == length - 2;
	case CLOUD_SERVER_ID_IS_NAME:
		break;
	}
	return true;
}

/* Returns whether the missing server could be among those that `list_including_unreachable` shows without a name. */
static bool scan_needs_server_names(const struct cloud *cloud, const struct server_scan *scan)
{
	return scan->plug_to_prove_absent &&
	       scan->request == &cloud->provider->power_api->list_including_unreachable &&
	       !plug_is_server_id(cloud, scan->plug_to_prove_absent);
}

/*
 * Calls `callback` for each server on a page, and returns the number of items. "[*]" in the provider's
 * list_items_field matches every element of an array.
 */
static size_t scan_visit_page(struct cloud *cloud, const json_t *response, struct server_scan *scan)
{
	const struct cloud_power_api *api = cloud->provider->power_api;
	const char *star = strstr(api->list_items_field, "[*]");
	char id[TEMPLATE_VAR_SIZE], name[TEMPLATE_VAR_SIZE], path[TEMPLATE_VAR_SIZE];
	size_t count = 0;
	const json_t *outer;

	(void)snprintf(path, sizeof(path), "%.*s", (int)strcspn(api->list_items_field, "["),
		       api->list_items_field);
	outer = json_at(response, path);
	for (size_t g = 0; g < (star ? json_array_size(outer) : 1); g++) {
		const json_t *items = star ? json_at(json_array_get(outer, g), star + 4) : outer;

		for (size_t i = 0; i < json_array_size(items); i++, count++) {
			const json_t *item = json_array_get(items, i);
			const char *item_name =
				cloud_json_text_at(cloud, item, api->name_field, name);

			if (!cloud_json_text_at(cloud, item, api->id_field, id) || !*id) {
				scan->has_unidentified_server = true;
				continue;
			}
			if (!item_name && scan_needs_server_names(cloud, scan))
				scan->has_unidentified_server = true;
			if (!count)
				(void)snprintf(scan->first_id_on_page, TEMPLATE_VAR_SIZE, "%s", id);
			scan->callback(id, item_name && *item_name ? item_name : id,
				       power_parse_state(cloud, item), scan->callback_data);
		}
	}
	return count;
}

/* Sets {page_token} to the next page. Returns 1, 0 after the last page, or -errno. */
static int scan_next_page(struct cloud *cloud, struct server_scan *scan, const json_t *response,
			  size_t items, struct fault *fault)
{
	const struct cloud_power_api *api = cloud->provider->power_api;
	char next[24];

	if (scan->request != &api->find_by_name && api->next_page_request.method)
		scan->request = &api->next_page_request;
	if (!strstr(scan->request->path, "{page_token}") &&
	    !(scan->request->body && strstr(scan->request->body, "{page_token}")))
		return 0;
	if (api->next_page_field)
		return page_token_advance(cloud, response, api->next_page_field, fault);
	if (!items)
		return 0;
	(void)snprintf(next, sizeof(next), "%ld",
		       strtol(cloud->variables.page_token, NULL, 10) + 1);
	return template_set_page_token(&cloud->variables, next) ? -EMSGSIZE : 1;
}

static int scan_read_page(struct cloud *cloud, struct server_scan *scan, int page,
			  struct fault *fault)
{
	const struct cloud_power_api *api = cloud->provider->power_api;
	AUTO_JSON json_t *response = NULL;
	char previous_first[TEMPLATE_VAR_SIZE], total[TEMPLATE_VAR_SIZE];
	const bool needs_names = scan_needs_server_names(cloud, scan);
	size_t items;
	int r = api_request_until_valid(cloud, scan->request,
					api->list_response_required_field ?: api->list_items_field,
					"the response is not a list of servers", fault, &response);

	/* Past the last page. A proof accepts that only if the total shows that no page is missing. */
	if (r == API_NOT_FOUND && page && !api->next_page_field &&
	    (!scan->plug_to_prove_absent || api->list_total_field)) {
		*fault = FAULT_INIT;
		return 0;
	}
	if (r)
		return r < 0 ? r : -EIO;
	(void)snprintf(previous_first, sizeof(previous_first), "%s", scan->first_id_on_page);
	items = scan_visit_page(cloud, response, scan);
	scan->listed_count += (long long)items;
	if (!page && cloud_json_text_at(cloud, response, api->list_total_field, total))
		(void)num_parse(total, 0, LLONG_MAX, &scan->reported_total);
	if (items && !strcmp(previous_first, scan->first_id_on_page))
		return fault_set(
			fault, FAULT_GENERIC, -ELOOP,
			"%s: cannot list all servers: the API returned the same page twice",
			cloud->provider->display_name);
	r = scan_next_page(cloud, scan, response, items, fault);
	if (r > 0 && needs_names)
		return fault_set(
			fault, FAULT_GENERIC, -E2BIG,
			"%s lists too many servers to show an unreachable part of the cloud; use the ID as plug",
			cloud->provider->display_name);
	return r;
}

/* Reads all pages for one {server_kind}. Fails if a list that must prove a server's absence is incomplete. */
static int scan_servers_of_kind(struct cloud *cloud, struct server_scan scan, struct fault *fault)
{
	const char *title = cloud->provider->display_name;
	int r = 1;

	(void)template_set_page_token(&cloud->variables,
				      cloud->provider->power_api->first_page_token);
	for (int page = 0; r > 0 && page < SERVER_LIST_PAGES_MAX; page++)
		r = scan_read_page(cloud, &scan, page, fault);
	if (r > 0)
		return fault_set(fault, FAULT_GENERIC, -E2BIG,
				 "%s: the list of servers has too many pages", title);
	if (r)
		return r;
	if (scan.plug_to_prove_absent && scan.has_unidentified_server)
		return fault_set(
			fault, FAULT_GENERIC, -EIO,
			"%s lists a server without identifying it; a part of the cloud may be unreachable",
			title);
	if (scan.plug_to_prove_absent && scan.listed_count < scan.reported_total)
		return fault_set(fault, FAULT_GENERIC, -EIO, "%s lists only %lld of %lld servers",
				 title, scan.listed_count, scan.reported_total);
	return 0;
}

/* Calls `callback` for each server that the request lists, across all server kinds and pages. */
static int scan_servers(struct cloud *cloud, const struct server_scan *scan, struct fault *fault)
{
	const char *const *kind = cloud->provider->power_api->server_kinds;
	int r;

	do {
		(void)template_var_set(cloud->variables.server_kind, kind ? *kind : "");
		r = scan_servers_of_kind(cloud, *scan, fault);
	} while (!r && kind && *++kind);
	return r;
}

int power_list_servers(struct cloud *cloud, const char *missing, struct fault *fault,
		       listed_server_fn callback, void *data)
{
	const struct cloud_power_api *api = cloud->provider->power_api;
	struct server_scan scan = {&api->list_servers, .callback = callback, .callback_data = data,
				   .plug_to_prove_absent = missing};

	if (missing && api->list_including_unreachable.method)
		scan.request = &api->list_including_unreachable;
	return scan_servers(cloud, &scan, fault);
}

/* Returns whether a successful response to `read_server` shows that there is no such server. */
static bool response_is_empty_list(const struct cloud_power_api *api, const json_t *response)
{
	return api->read_server_returns_list &&
	       json_at(response, api->list_response_required_field) &&
	       !json_at(response, api->server_object_field);
}

int power_read_state(struct cloud *cloud, struct fault *fault, enum power_state *ret_state)
{
	const struct cloud_power_api *api = cloud->provider->power_api;

	do {
		AUTO_JSON json_t *response = NULL;
		char text[TEMPLATE_VAR_SIZE];
		int r = api_request(cloud, &api->read_server, fault, &response);
		const json_t *server = json_at(response, api->server_object_field ?: "");

		if (r < 0)
			return r;
		if (r == API_NOT_FOUND || response_is_empty_list(api, response)) {
			*fault = FAULT_INIT;
			*ret_state = POWER_NOT_FOUND;
			return 0;
		}
		if (cloud_json_text_at(cloud, server, api->state_field, text) && *text) {
			*ret_state = power_parse_state(cloud, server);
			/* Google Cloud also accepts an instance's number, but identifies it by name. */
			if (api->id_format == CLOUD_SERVER_ID_IS_NAME &&
			    cloud_json_text_at(cloud, server, api->id_field, text))
				return template_var_set(cloud->variables.server, text);
			return 0;
		}
		if (json_at(server, api->server_required_field ?: api->id_field)) {
			*ret_state = POWER_NOT_REPORTED;
			return 0;
		}
		(void)fault_set(fault, FAULT_GENERIC, 0, "%s: the response contains no power state",
				cloud->provider->display_name);
	} while (!cloud_sleep(cloud, cloud->provider->poll_interval_ms, fault));
	return -ETIMEDOUT;
}

struct server_match {
	const char *wanted_name;
	char id[TEMPLATE_VAR_SIZE]; /* "" until a server matches */
	enum power_state power_state;
	bool name_may_be_id;
	bool ignore_case; /* ignore case, unless another server matches exactly */
	bool is_ambiguous, is_exact;
};

static void match_server(const char *id, const char *name, enum power_state state, void *data)
{
	struct server_match *match = data;
	const bool exact = !strcmp(name, match->wanted_name) ||
			   (match->name_may_be_id && !strcasecmp(id, match->wanted_name));

	if (!exact &&
	    (match->is_exact || !match->ignore_case || strcasecmp(name, match->wanted_name)))
		return;
	if (exact && !match->is_exact) /* it supersedes the matches that ignored case */
		match->is_ambiguous = false;
	else if (*match->id && strcmp(id, match->id))
		match->is_ambiguous = true;
	match->is_exact = exact;
	match->power_state = state;
	(void)snprintf(match->id, sizeof(match->id), "%s", id);
}

/*
 * Looks a server up by name. With by_id, it searches the full list for an ID that the status
 * request did not find; only if that fails too does the server count as absent.
 */
static int power_find_server(struct cloud *cloud, bool by_id, struct fault *fault,
			     enum power_state *ret_state)
{
	const struct cloud_power_api *api = cloud->provider->power_api;
	struct server_match match = {.wanted_name = cloud->variables.server_name,
				     .name_may_be_id = by_id,
				     .ignore_case = api->names_ignore_case};
	const struct server_scan scan = {by_id ? &api->list_servers : &api->find_by_name,
					 .callback = match_server, .callback_data = &match};
	int r = scan_servers(cloud, &scan, fault);

	if (r)
		return r;
	if (match.is_ambiguous)
		return fault_set(fault, FAULT_ARGS, -EEXIST,
				 "%s: several servers are named '%.60s'; use the ID as plug",
				 cloud->provider->display_name, match.wanted_name);
	*ret_state = *match.id ? match.power_state : POWER_NOT_FOUND;
	if (*match.id)
		(void)template_var_set(cloud->variables.server, match.id);
	return 0;
}

int power_resolve_plug(struct cloud *cloud, const char *plug, struct fault *fault,
		       enum power_state *ret_state)
{
	const bool is_id = plug_is_server_id(cloud, plug);
	int r;

	if (template_var_set(cloud->variables.server, plug) ||
	    template_var_set(cloud->variables.server_name, plug))
		return fault_set(fault, FAULT_ARGS, -EINVAL, "plug is too long");
	if (is_id) {
		r = power_read_state(cloud, fault, ret_state);
		if (r || *ret_state != POWER_NOT_FOUND)
			return r;
	}
	return power_find_server(cloud, is_id, fault, ret_state);
}

enum api_async_state power_poll_operation(struct cloud *cloud, const struct power_operation *op,
					  struct fault *fault)
{
	const struct deadline *outer = cloud->deadline;
	const struct deadline limit =
		deadline_capped(outer, SINGLE_POLL_TIMEOUT_MS + cloud->last_api_latency_ms * 3 / 2);
	struct template_vars *v = &cloud->variables;
	enum api_async_state state = API_ASYNC_UNKNOWN;
	struct fault ignored = FAULT_INIT;
	AUTO_JSON json_t *response = NULL;

	if (!op->can_be_polled)
		return API_ASYNC_UNKNOWN;
	memcpy(v->operation_id, op->id, sizeof(v->operation_id));
	memcpy(v->operation_url, op->status_url, sizeof(v->operation_url));
	cloud->deadline = &limit;
	if (!api_request(cloud, &cloud->provider->power_api->poll_operation, &ignored, &response))
		state = api_operation_state(cloud, response, fault);
	cloud->deadline = outer;
	return state;
}

static const struct cloud_request *choose_power_request(const struct cloud *cloud,
							enum power_state wanted)
{
	const struct cloud_power_api *api = cloud->provider->power_api;

	if (wanted != POWER_OFF)
		return &api->power_on;
	if (cloud->must_keep_local_disks && api->power_off_keeping_disks.method)
		return &api->power_off_keeping_disks;
	return &api->power_off;
}

int power_request_state(struct cloud *cloud, enum power_state wanted,
			struct power_operation *ret_operation, struct fault *fault)
{
	const struct cloud_power_api *api = cloud->provider->power_api;
	AUTO_JSON json_t *response = NULL;
	int r = api_request(cloud, choose_power_request(cloud, wanted), fault, &response);
	char text[TEMPLATE_VAR_SIZE];
	const char *state =
		cloud_json_text_at(cloud, response, api->off_response_state_field, text);

	ret_operation->response_shows_not_off = state && !is_one_of(api->off_states, state);
	ret_operation->can_be_polled = !r && api->poll_operation.method &&
				       api_save_operation_id(cloud, response);
	memcpy(ret_operation->id, cloud->variables.operation_id, sizeof(ret_operation->id));
	memcpy(ret_operation->status_url, cloud->variables.operation_url,
	       sizeof(ret_operation->status_url));
	return r == API_NOT_FOUND ? API_OUTCOME_UNKNOWN : r;
}

int power_prepare_paused_for_off(struct cloud *cloud, struct fault *fault)
{
	const struct cloud_request *request = &cloud->provider->power_api->prepare_paused_for_off;
	int r;

	if (!request->method)
		return 0;
	r = api_request(cloud, request, fault, NULL);
	if (r)
		return r < 0 ? r : API_BUSY;
	return fault_set(fault, FAULT_GENERIC, API_BUSY,
			 "%s: the server is paused or hibernated, and must leave that state first",
			 cloud->provider->display_name);
}

static bool has_verifiable_reset(const struct cloud_power_api *api)
{
	return api->reset.method && api->poll_operation.method;
}

int power_check_permission(struct cloud *cloud, bool for_cycle, struct fault *fault)
{
	const struct cloud_power_api *api = cloud->provider->power_api;
	const bool resets = for_cycle && has_verifiable_reset(api);
	const bool is_conclusive = !api->may_grant_permissions_elsewhere;
	const char *missing =
		api->find_missing_permission ? api->find_missing_permission(cloud, resets) : NULL;

	if (!missing)
		return 0;
	return fault_set(fault, FAULT_PERM, is_conclusive ? -EACCES : POWER_PERMISSION_IN_DOUBT,
			 "%s: the credentials can read the server %.60s, %s; they need %s",
			 cloud->provider->display_name, cloud->variables.server,
			 !is_conclusive ? "but possibly not power it off" :
			 resets		? "but not reset it" :
					  "but not power it off",
			 missing);
}

int power_check_cycle(struct cloud *cloud, struct fault *fault)
{
	const struct cloud_power_api *api = cloud->provider->power_api;
	AUTO_JSON json_t *response = NULL;
	const json_t *server;
	int r;

	if (has_verifiable_reset(api) || !api->power_off_erases_disks)
		return 0;
	r = api_request(cloud, &api->read_server, fault, &response);
	if (r < 0)
		return r;
	server = json_at(response, api->server_object_field ?: "");
	if (!api->power_off_erases_disks(server) || power_parse_state(cloud, server) == POWER_OFF)
		return 0;
	return fault_set(
		fault, FAULT_CONFIGURED, -EPERM,
		"cannot reset %.60s: %s offers no verifiable reset, and a power-off would erase its local disks; set method=onoff to accept that",
		cloud->variables.server, cloud->provider->display_name);
}

int power_cycle(struct cloud *cloud, struct fault *fault)
{
	const struct cloud_power_api *api = cloud->provider->power_api;
	int attempts_left = api->power_off_keeping_disks.method ? RESET_ATTEMPTS_MAX : 1;
	enum power_state state;
	int r;

	if (!has_verifiable_reset(api))
		return power_check_cycle(cloud, fault) ?: -ENOTSUP;
	do {
		AUTO_JSON json_t *response = NULL;

		r = power_read_state(cloud, fault, &state);
		if (r)
			return r;
		if (state == POWER_OFF || state == POWER_OFF_BUT_BUSY || state == POWER_PAUSED ||
		    state == POWER_NOT_FOUND)
			return -ENOTSUP;
		r = api_request(cloud, &api->reset, fault, &response);
		if (!r)
			r = api_await_operation(cloud, &api->poll_operation, response, fault);
		if (r <= 0)
			return r;
		if (r != API_BUSY && !--attempts_left) /* the reset has failed, or may have */
			return -ENOTSUP;
	} while (!cloud_sleep(cloud, cloud->provider->poll_interval_ms, fault));
	return -ETIMEDOUT;
}

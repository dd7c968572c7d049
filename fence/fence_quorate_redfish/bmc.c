// SPDX-License-Identifier: BSD-3-Clause

#include "fence_quorate_redfish/bmc.h"

#include <errno.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>
#include <time.h>

#include "base/line.h"
#include "base/num.h"
#include "fence/fence_race.h"
#include "http/http.h"
#include "text/json.h"

#define BMC_RETRY_DELAY_MS 1000

/* Splits "HOST", "HOST:PORT", "[IPV6]", "[IPV6]:PORT" or "IPV6". Returns false if it is invalid. */
static bool bmc_parse_host(const struct bmc *bmc, const char *text,
			   char host[CONNECTION_BASE_URL_MAX], int *ret_port)
{
	const char *colon = strchr(text, ':');
	const bool bracket = *text == '[', bare = colon && strchr(colon + 1, ':');
	const size_t length = strcspn(text + bracket, bracket ? "]" : bare ? "" : ":");
	const char *rest = text + bracket + length;
	long long port = bmc->config->ipport;

	if (strpbrk(text, "/?#@\\ \t") || (bracket && *rest++ != ']') ||
	    (*rest && (*rest != ':' || num_parse(rest + 1, 1, 65535, &port))))
		return false;
	(void)snprintf(host, CONNECTION_BASE_URL_MAX, "%.*s", (int)length, text + bracket);
	*ret_port = (int)port;
	return true;
}

int bmc_open(struct bmc *bmc, struct fence *fence, const char *host, const char *password)
{
	const struct redfish_config *c = fence->config;
	const struct http_options options = {
		.ca_file = c->ca_file,
		.insecure = c->ssl_insecure,
		.connect_timeout_ms = (int)c->fence.login_timeout,
		.request_timeout_ms = (int)c->fence.shell_timeout,
		.trace = fence_trace_request,
		.on_connection_failure = fence_race_note_connection_failure,
		.on_connection = fence_race_note_connection,
		.trace_data = fence,
	};
	struct connection *connection = &bmc->connection;
	char name[CONNECTION_BASE_URL_MAX];
	int port;

	*bmc = (struct bmc){.config = c,
			    .accepts_missing_power_state =
				    word_list_contains("off reboot", " ", fence->action)};
	*connection = (struct connection){
		.user = c->username, .password = password, .deadline = &fence->deadline};
	(void)snprintf(bmc->host, sizeof(bmc->host), "%s", host);
	if (!bmc_parse_host(bmc, bmc->host, name, &port))
		return fault_set(&fence->fault, FAULT_ARGS, -EINVAL,
				 "ip: '%.60s' is not a valid host", host);
	if (snprintf(connection->base_url, CONNECTION_BASE_URL_MAX,
		     strchr(name, ':') ? "https://[%s]:%d" : "https://%s:%d", name,
		     port) >= CONNECTION_BASE_URL_MAX)
		return fault_set(&fence->fault, FAULT_ARGS, -EINVAL, "ip is too long");
	return http_open(&options, &fence->fault, &connection->http);
}

static bool hosts_share_address(const char *one, const char *other, int flags)
{
	const struct addrinfo hints = {.ai_flags = flags, .ai_socktype = SOCK_STREAM};
	struct addrinfo *ours = NULL, *theirs = NULL;
	bool shared = false;

	if (getaddrinfo(one, NULL, &hints, &ours))
		return false;
	if (!getaddrinfo(other, NULL, &hints, &theirs)) {
		for (const struct addrinfo *a = ours; a; a = a->ai_next)
			for (const struct addrinfo *b = theirs; b; b = b->ai_next)
				shared = shared || (a->ai_addrlen == b->ai_addrlen &&
						    !memcmp(a->ai_addr, b->ai_addr, a->ai_addrlen));
		freeaddrinfo(theirs);
	}
	freeaddrinfo(ours);
	return shared;
}

bool bmc_is_same_host(const struct bmc *bmc, const char *host, const struct bmc *known)
{
	const bool resolve = known && known->login_and_discovery_done &&
			     !strcasecmp(known->system_uuid, bmc->system_uuid);
	char one[CONNECTION_BASE_URL_MAX], other[CONNECTION_BASE_URL_MAX];
	int port, other_port;

	if (!bmc_parse_host(bmc, bmc->host, one, &port) ||
	    !bmc_parse_host(bmc, host, other, &other_port) || port != other_port)
		return false;
	return !strcasecmp(one, other) ||
	       hosts_share_address(one, other, resolve ? 0 : AI_NUMERICHOST);
}

void bmc_close(struct bmc *bmc)
{
	redfish_logout(&bmc->session, &bmc->connection);
	http_close(&bmc->connection.http);
}

/* Copies the URI of a reference {"@odata.id": URI}. Returns 0 or -EBADMSG. */
static int bmc_read_odata_uri(const struct bmc *bmc, const json_t *reference, struct fault *fault,
			      char uri[CONNECTION_URI_MAX])
{
	const char *text = json_string_value(json_object_get(reference, "@odata.id"));

	if (!text || connection_parse_uri(&bmc->connection, text, uri))
		return fault_set(fault, FAULT_GENERIC, -EBADMSG,
				 "the BMC's response contains no usable @odata.id");
	return 0;
}

static int bmc_save_session(struct bmc *bmc, const struct http_response *response,
			    const char *sessions, struct fault *fault)
{
	AUTO_JSON json_t *session = NULL;
	char token[1024];
	int r;

	(void)json_parse(response->body.data, response->body.length, NULL, &session);
	bmc->is_read_only = json_array_size(json_at(session, "Roles")) == 1 &&
			    json_array_contains_text(json_at(session, "Roles"), "ReadOnly");
	session_uri_from_login(response, sessions, bmc->session.session_uri);
	if (!http_response_header(response, "x-auth-token", token, sizeof(token)) || !*token) {
		bmc->connection.uses_basic_auth = true;
		return 0;
	}
	r = secret_copy(token, fault, &bmc->connection.session_token);
	explicit_bzero(token, sizeof(token));
	session_file_save(&bmc->session, &bmc->connection);
	return r;
}

/* Posts the credentials until the BMC responds. Returns 0 with any HTTP response, or -errno. */
static int bmc_send_login(struct bmc *bmc, const char *sessions, struct fault *fault,
			  struct http_response *ret_response)
{
	AUTO_JSON json_t *body = json_pack("{s:s,s:s}", "UserName", bmc->connection.user,
					   "Password", bmc->connection.password);
	AUTO_FREE char *text = body ? json_dumps(body, JSON_COMPACT) : NULL;
	int r = 0;

	if (!text)
		return fault_set(fault, FAULT_ARGS, -EINVAL,
				 "username or password is not valid UTF-8");
	for (unsigned int tries = 0; !r; tries++) {
		r = connection_send(&bmc->connection, "POST", sessions, text, fault, ret_response);
		if (!r || r == -EPROTO || r == -EINTR)
			break;
		r = connection_sleep(&bmc->connection,
				     r == -ETIMEDOUT ? 0 : BMC_RETRY_DELAY_MS << MIN(tries, 3),
				     fault);
	}
	explicit_bzero(text, strlen(text));
	return r;
}

/* Opens a session, or falls back to basic authentication if the BMC provides none. */
static int bmc_login(struct bmc *bmc, const char *sessions, struct fault *fault)
{
	AUTO_HTTP_RESPONSE struct http_response response = HTTP_RESPONSE_INIT;
	const char *warning = secret_password_warning(bmc->connection.password);
	int r;

	logout_abandoned_sessions(&bmc->connection);
	r = bmc_send_login(bmc, sessions, fault, &response);
	if (r)
		return r;
	if (response.status == 401 && !response_says_not_ready(&response))
		return fault_set(fault, FAULT_PERM, -EACCES,
				 "the BMC refuses username and password (HTTP 401)%s%s",
				 warning ? ": " : "", warning ? warning : "");
	if (response.status == 200 || response.status == 201)
		return bmc_save_session(bmc, &response, sessions, fault);
	bmc->connection.uses_basic_auth = true;
	bmc->login_failed_temporarily = response.status == 409 ||
					response_says_not_ready(&response) ||
					(response.status >= 500 && response.status != 501);
	return 0;
}

/* Selects the only computer system that the BMC manages. Fails if there are several. */
static int bmc_find_system(struct bmc *bmc, const char *systems, struct fault *fault)
{
	AUTO_JSON json_t *json = NULL;
	const json_t *members;
	int r = connection_get_json(&bmc->connection, systems, fault, &json);

	if (r)
		return r;
	members = json_object_get(json, "Members");
	if (json_array_size(members) > 1 ||
	    json_integer_value(json_object_get(json, "Members@odata.count")) > 1 ||
	    json_object_get(json, "Members@odata.nextLink"))
		return fault_set(
			fault, FAULT_ARGS, -ENOTUNIQ,
			"this BMC has several systems: give the URI of one as systems_uri");
	if (!json_array_size(members))
		return fault_set(fault, FAULT_GENERIC, -ENOENT,
				 "this BMC lists no computer system");
	return bmc_read_odata_uri(bmc, json_array_get(members, 0), fault, bmc->system_uri);
}

static int bmc_login_and_find_system(struct bmc *bmc, struct fault *fault)
{
	AUTO_JSON json_t *root = NULL;
	char systems[CONNECTION_URI_MAX], sessions[CONNECTION_URI_MAX];
	int r;

	if (bmc->login_and_discovery_done)
		return 0;
	if (bmc->config->systems_uri &&
	    connection_parse_uri(&bmc->connection, bmc->config->systems_uri, bmc->system_uri))
		return fault_set(fault, FAULT_ARGS, -EINVAL, "systems_uri must begin with a slash");
	r = connection_get_json(&bmc->connection, bmc->config->redfish_uri, fault, &root);
	if (r)
		return r;
	if (bmc_read_odata_uri(bmc, json_at(root, "Links.Sessions"), NULL, sessions))
		bmc->connection.uses_basic_auth = true;
	else
		r = bmc_login(bmc, sessions, fault);
	if (!r && !*bmc->system_uri)
		r = bmc_read_odata_uri(bmc, json_object_get(root, "Systems"), fault, systems);
	if (!r && !*bmc->system_uri)
		r = bmc_find_system(bmc, systems, fault);
	bmc->login_and_discovery_done = !r;
	return r;
}

static void bmc_set_allowed_reset_types(struct bmc *bmc, const json_t *types)
{
	size_t used = 0;

	bmc->allowed_reset_types[0] = '\0';
	JSON_EACH(item, types) {
		const char *type = json_string_value(item);

		if (!type || used + strlen(type) + 2 > sizeof(bmc->allowed_reset_types))
			continue;
		used += (size_t)snprintf(bmc->allowed_reset_types + used,
					 sizeof(bmc->allowed_reset_types) - used, "%s%s",
					 used ? " " : "", type);
	}
}

/* Reads the action again when PowerState changes, because some BMCs list the types by state. */
static int bmc_read_reset_action(struct bmc *bmc, const json_t *system, const char *power,
				 struct fault *fault)
{
	const json_t *reset =
		json_object_get(json_object_get(system, "Actions"), "#ComputerSystem.Reset");
	const char *target = json_string_at(reset, "target");
	const json_t *types = json_object_get(reset, "ResetType@Redfish.AllowableValues");
	const char *info = json_string_value(json_object_get(reset, "@Redfish.ActionInfo"));
	AUTO_JSON json_t *json = NULL;
	char uri[CONNECTION_URI_MAX];
	int r;

	if (*bmc->reset_uri && !strcmp(bmc->power_state, power))
		return 0;
	(void)snprintf(bmc->power_state, sizeof(bmc->power_state), "%s", power);
	if (!json_scalar_text_at(system, "UUID", bmc->system_uuid, sizeof(bmc->system_uuid)))
		bmc->system_uuid[0] = '\0';
	if (!target || connection_parse_uri(&bmc->connection, target, bmc->reset_uri))
		return 0;
	bmc_set_allowed_reset_types(bmc, types);
	if (types || !info || connection_parse_uri(&bmc->connection, info, uri))
		return 0;
	/* A separate ActionInfo resource lists the types. */
	r = connection_get_json(&bmc->connection, uri, fault, &json);
	if (!r)
		bmc_set_allowed_reset_types(
			bmc, json_at(json, "Parameters[Name=ResetType].AllowableValues"));
	if (r != -ENOENT && r != -EACCES)
		return r;
	*fault = FAULT_INIT; /* a reset does not depend on the list */
	return 0;
}

static int bmc_set_power_state_unknown(struct bmc *bmc, const json_t *system,
				       char power[REDFISH_ENUM_TEXT_MAX], struct fault *fault)
{
	(void)snprintf(power, REDFISH_ENUM_TEXT_MAX, "Unknown");
	return bmc_read_reset_action(bmc, system, power, fault);
}

static void bmc_logout(struct bmc *bmc)
{
	redfish_logout(&bmc->session, &bmc->connection);
	bmc->login_and_discovery_done = bmc->login_failed_temporarily =
		bmc->connection.uses_basic_auth = false;
}

int bmc_read_power_state(struct bmc *bmc, struct fault *fault, char power[REDFISH_ENUM_TEXT_MAX])
{
	for (bool renewed = false;;) {
		AUTO_JSON json_t *json = NULL;
		int r = bmc_login_and_find_system(bmc, fault);

		if (!r)
			r = connection_get_json(&bmc->connection, bmc->system_uri, fault, &json);
		if (r == -EKEYEXPIRED && !renewed) {
			renewed = true;
			bmc_logout(bmc);
			continue;
		}
		if (r == -EACCES && bmc->login_failed_temporarily)
			bmc_logout(bmc); /* this BMC accepts only sessions */
		else if (r)
			return r;
		else if (json_scalar_text_at(json, "PowerState", power, REDFISH_ENUM_TEXT_MAX) &&
			 *power)
			return bmc_read_reset_action(bmc, json, power, fault);
		else if (bmc->accepts_missing_power_state && json_object_get(json, "Actions"))
			return bmc_set_power_state_unknown(bmc, json, power, fault);
		else
			(void)fault_set(fault, FAULT_GENERIC, 0,
					"the BMC's response contains no PowerState");
		r = connection_sleep(&bmc->connection, BMC_RETRY_DELAY_MS, fault);
		if (r)
			return r;
	}
}

static int bmc_parse_reset_response(struct bmc *bmc, const char *type,
				    const struct http_response *response, struct fault *fault)
{
	const bool not_ready = response->status >= 400 && response_says_not_ready(response);
	const long status = not_ready ? 503 : response->status;
	const long seconds = http_retry_after_s(response, time(NULL));

	bmc->has_accepted_a_reset = bmc->has_accepted_a_reset || (status >= 200 && status < 300);
	bmc->refused_as_not_ready = !bmc->has_accepted_a_reset && status == 503 &&
				    !strcmp(type, "ForceOff");
	bmc->reset_is_queued = status == 202;
	if (status >= 200 && status < 300)
		return 0;
	fault_from_response(response, fault);
	switch (status) {
	case 401: /* the session has expired */
		if (!bmc->connection.session_token.text)
			return -EACCES;
		bmc_logout(bmc);
		return FENCE_BUSY;
	case 403:
		return -EACCES;
	case 409:
	case 503:
		/* Obey Retry-After, unless that would leave no time for another attempt. */
		if (seconds > 0 && seconds < deadline_left_ms(bmc->connection.deadline) / 1000) {
			bmc->reset_retry_at = deadline_in(seconds * 1000LL);
			bmc->last_refusal = *fault;
		}
		return FENCE_BUSY;
	case 404:
	case 405:
	case 501:
		return -EOPNOTSUPP;
	default:
		return FENCE_UNCONFIRMED;
	}
}

/* A system that is not on may omit ForceOff, which then counts as supported. Returns 0 or -ENOTSUP. */
static int bmc_choose_reset_type(const struct bmc *bmc, const char *types, struct fault *fault,
				 char type[REDFISH_ENUM_TEXT_MAX])
{
	if (!*bmc->reset_uri)
		return fault_set(
			fault, FAULT_GENERIC, -ENOTSUP,
			"cannot change the power state: the BMC offers no usable ComputerSystem.Reset action for this system");
	for (const char *next = types; *next; next += strspn(next, " ")) {
		(void)snprintf(type, REDFISH_ENUM_TEXT_MAX, "%.*s", (int)strcspn(next, " "), next);
		/* If the BMC does not list its types, every type counts as supported. */
		if (!*bmc->allowed_reset_types ||
		    (!strcmp(type, "ForceOff") && strcmp(bmc->power_state, "On") != 0) ||
		    word_list_contains(bmc->allowed_reset_types, " ", type))
			return 0;
		next += strlen(type);
	}
	return fault_set(fault, FAULT_GENERIC, -ENOTSUP,
			 "the system does not support the reset type %s, only: %.120s", types,
			 bmc->allowed_reset_types);
}

int bmc_check_power_off(const struct bmc *bmc, struct fault *fault)
{
	char type[REDFISH_ENUM_TEXT_MAX];

	if (bmc->is_read_only)
		return fault_set(
			fault, FAULT_PERM, -EACCES,
			"the BMC's user has the role ReadOnly, and cannot power the system off; give it the role Operator");
	/* A system that is off may list only the types that power it on. */
	return strcmp(bmc->power_state, "On") ? 0 :
						bmc_choose_reset_type(bmc, "ForceOff", fault, type);
}

int bmc_send_reset(struct bmc *bmc, const char *types, struct fault *fault)
{
	AUTO_HTTP_RESPONSE struct http_response response = HTTP_RESPONSE_INIT;
	char type[REDFISH_ENUM_TEXT_MAX], body[64];
	int r = bmc_choose_reset_type(bmc, types, fault, type);

	if (r)
		return r;
	if (!deadline_passed(&bmc->reset_retry_at)) {
		*fault = bmc->last_refusal;
		return FENCE_BUSY;
	}
	(void)snprintf(body, sizeof(body), "{\"ResetType\":\"%s\"}", type);
	r = connection_send(&bmc->connection, "POST", bmc->reset_uri, body, fault, &response);
	if (r == -ECONNREFUSED || r == -EHOSTUNREACH)
		return FENCE_BUSY;
	if (r)
		return r == -EPROTO || r == -EINTR ? r : FENCE_UNCONFIRMED;
	return bmc_parse_reset_response(bmc, type, &response, fault);
}

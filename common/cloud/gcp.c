// SPDX-License-Identifier: BSD-3-Clause
/*
 * https://cloud.google.com/compute/docs/reference/rest/v1 : static external addresses, alias IP
 * ranges, routes, instances; metadata server. {owner} is an instance, such as
 * "europe-west3-a/instances/web-1".
 *
 * An external address is the access configuration of an interface, which can have only one. It must
 * be detached before another instance can take it, and an instance with its own external address
 * cannot take it at all. The agent never removes an instance's own address, because it may be the
 * only way to reach the API.
 */

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#include "base/buf.h"
#include "base/encoding.h"
#include "base/fault.h"
#include "base/openssl.h"
#include "cloud/api.h"
#include "cloud/auth.h"
#include "cloud/cloud.h"
#include "cloud/metadata.h"
#include "text/json.h"

#define PROJECT_PATH "/projects/{project}"
#define INSTANCE_METADATA_PATH "/computeMetadata/v1/instance"
#define NIC_METADATA_PATH INSTANCE_METADATA_PATH "/network-interfaces/{nic_index}"
#define THIS_INSTANCE_TEMPLATE "{zone}/instances/{server}"
#define ZONE_PATH PROJECT_PATH "/zones/{zone}"
#define INSTANCE_PATH ZONE_PATH "/instances/{server}"
#define OWNER_INSTANCE_PATH PROJECT_PATH "/zones/{owner}"
#define ZONE_OPERATION_PATH PROJECT_PATH "/zones/{operation_zone}/operations/{operation_id}"
#define NIC_JSON_PATH "networkInterfaces[name={nic}]"
#define NICS_MAX 16
#define ADDRESS_JSON_PATH "items[address={ip}]"
#define GOOGLE_OAUTH_SCOPE "https://www.googleapis.com/auth/compute"
#define GOOGLE_JWT_LIFETIME_S 3600				 /* Google's maximum */
#define GOOGLE_JWT_HEADER "eyJhbGciOiJSUzI1NiIsInR5cCI6IkpXVCJ9" /* {"alg":"RS256","typ":"JWT"} */
#define GOOGLE_SIGNATURE_MAX 1024				 /* bytes: a key of 8192 bits */
#define GCP_PAGES_MAX 1000
#define INSTANCE_LIST_PATH                                                                         \
	PROJECT_PATH                                                                               \
	"/aggregated/instances?returnPartialSuccess=true&fields=kind,nextPageToken,"               \
	"items/*/instances(selfLink,networkInterfaces(name,network,subnetwork,aliasIpRanges))"
/* A whole instance includes its metadata, of up to 512 kB. */
#define SERVER_LIST_PATH                                                                           \
	ZONE_PATH "/instances?maxResults=500&fields=kind,nextPageToken,items(name,status)"
#define ALIAS_RANGE_JSON_PATH "aliasIpRanges[ipCidrRange={ip_cidr}]"
#define API_BASE_URL "https://www.googleapis.com/compute/v1"
#define NETWORK_URL API_BASE_URL "/projects/{network_project}/global/networks/{network}"
#define ROUTES_PATH "/projects/{network_project}/global/routes"
#define DEFAULT_ROUTE_PRIORITY 1000 /* a lower number wins */
#define ROUTE_NAME_LENGTH_MAX 63

static const struct cloud_error_rule error_rules[] = {
	{0, "rateLimitExceeded", CLOUD_ERR_RATE_LIMITED},
	{0, "resourceNotReady", CLOUD_ERR_BUSY},
	{0, "resourceInUseByAnotherResource", CLOUD_ERR_MAYBE_APPLIED},
	{409, NULL, CLOUD_ERR_MAYBE_APPLIED},
	{412, NULL, CLOUD_ERR_BUSY}, /* the fingerprint has changed since the read */
	{400, NULL, CLOUD_ERR_MAYBE_APPLIED},
	{0, NULL, CLOUD_ERR_TRANSIENT},
};

/* Appends the text's signature to the text. */
static int google_sign_jwt(const char *pem, struct buf *text, struct fault *fault)
{
	unsigned char signature[GOOGLE_SIGNATURE_MAX];
	size_t length = sizeof(signature);
	struct libcrypto_api crypto;
	EVP_MD_CTX *context;
	EVP_PKEY *key;
	BIO *bio;
	int r = openssl_load_crypto(fault, &crypto);

	if (r)
		return r;
	bio = crypto.BIO_new_mem_buf(pem, -1);
	key = bio ? crypto.PEM_read_bio_PrivateKey(bio, NULL, NULL, (void *)"") : NULL;
	context = key ? crypto.EVP_MD_CTX_new() : NULL;
	if (context &&
	    crypto.EVP_DigestSignInit(context, NULL, crypto.EVP_sha256(), NULL, key) == 1 &&
	    crypto.EVP_DigestSign(context, signature, &length, (const unsigned char *)text->data,
				  text->length) == 1) {
		buf_adds(text, ".");
		base64_encode(text, signature, length, BASE64_URL);
	} else {
		r = fault_set(fault, FAULT_ARGS, -EINVAL,
			      "token_file: private_key is not a valid signing key");
	}
	crypto.EVP_MD_CTX_free(context);
	crypto.EVP_PKEY_free(key);
	crypto.BIO_free(bio);
	return r;
}

static int google_build_jwt(const char *email, const char *pem, const char *url, struct buf *text,
			    struct fault *fault)
{
	const long long now = time(NULL);
	AUTO_JSON json_t *claims = json_pack("{s:s,s:s,s:s,s:I,s:I}", "iss", email, "scope",
					     GOOGLE_OAUTH_SCOPE, "aud", url, "iat", (json_int_t)now,
					     "exp", (json_int_t)(now + GOOGLE_JWT_LIFETIME_S));
	AUTO_FREE char *json = claims ? json_dumps(claims, JSON_COMPACT) : NULL;

	if (!json)
		return fault_no_memory(fault);
	buf_adds(text, GOOGLE_JWT_HEADER ".");
	base64_encode(text, json, strlen(json), BASE64_URL);
	return buf_error(text) ? buf_error(text) : google_sign_jwt(pem, text, fault);
}

/*
 * Logs in with the JSON key of a service account, by exchanging a signed assertion for an access
 * token (RFC 7523, https://developers.google.com/identity/protocols/oauth2/service-account).
 * Returns -EACCES if Google refuses it, or -EINVAL if the key is invalid.
 */
static int google_login(struct cloud *cloud, struct fault *fault)
{
	AUTO_JSON json_t *key = NULL;
	AUTO_BUF struct buf jwt = BUF_INIT;
	AUTO_BUF struct buf form = BUF_INIT;
	const char *text = cloud->credentials.text, *email, *pem, *url;
	int r;

	if (text[strspn(text, " \t\r\n")] != '{') /* an access token */
		return LOGIN_NOT_NEEDED;
	r = json_parse(text, strlen(text), NULL, &key);
	email = json_string_at(key, "client_email");
	pem = json_string_at(key, "private_key");
	url = json_string_at(key, "token_uri");
	if (r || !email || !pem || !url)
		return fault_set(
			fault, FAULT_ARGS, -EINVAL,
			"token_file is not a JSON key of a service account: it needs client_email, private_key and token_uri");
	r = google_build_jwt(email, pem, url, &jwt, fault);
	if (r)
		return r;
	buf_adds(&form, "grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Ajwt-bearer&"
			"assertion=");
	percent_encode(&form, jwt.data, "");
	return oauth_login(cloud, url, &form, fault);
}

/* Returns the string at a path, or "". */
static const char *gcp_json_string(const json_t *json, const char *path)
{
	return json_string_at(json, path) ?: "";
}

/* Reads a resource, retrying while the response lacks "kind". Returns as api_request(). */
static int gcp_get(struct cloud *cloud, const char *path, struct fault *fault, json_t **ret_json)
{
	const struct cloud_request request = {"GET", .path = path};

	return api_request_until_valid(
		cloud, &request, "kind",
		"the response is not a valid API resource (it has no 'kind' field)", fault,
		ret_json);
}

/* Returns whether a list, or a zone's part of one, has a warning that it is incomplete. */
static bool gcp_list_is_partial(const json_t *list)
{
	const char *code = gcp_json_string(list, "warning.code");

	return !strcmp(code, "UNREACHABLE") || !strcmp(code, "PARTIAL_SUCCESS");
}

/*
 * Appends a page's items to `all`. In an aggregated list, "items" is an object with one member per
 * zone, each with an array of instances.
 */
static int gcp_merge_page(json_t *all, json_t *page)
{
	json_t *items = json_object_get(all, "items"), *more = json_object_get(page, "items"),
	       *zone;
	const char *name;
	int r = json_is_array(more) ? json_array_extend(items, more) : 0;

	json_object_foreach(more, name, zone)
	{
		if (json_is_array(json_object_get(zone, "instances")))
			r = r ? r : json_array_extend(items, json_object_get(zone, "instances"));
		if (gcp_list_is_partial(zone))
			r = r ? r : json_object_set_new(all, "unreachable", json_string(name));
	}
	if (!r && gcp_list_is_partial(page))
		r = json_object_set_new(all, "unreachable", json_string("a part of the project"));
	if (!r && *gcp_json_string(page, "unreachables[0]"))
		r = json_object_set_new(all, "unreachable",
					json_string(gcp_json_string(page, "unreachables[0]")));
	return r ? -ENOMEM : 0;
}

/*
 * Reads all pages of a list, whose path has a query, into one array "items". For an aggregated list of
 * instances, "unreachable" names a zone that did not respond. Returns as api_request().
 */
static int gcp_list(struct cloud *cloud, const char *path, struct fault *fault, json_t **ret_json)
{
	AUTO_JSON json_t *all = json_pack("{s:s,s:[]}", "kind", "list", "items");
	AUTO_BUF struct buf more = BUF_INIT;

	buf_addf(&more, "%s&pageToken={page_token}", path);
	if (!all || buf_error(&more))
		return -ENOMEM;
	(void)template_set_page_token(&cloud->variables, "");
	for (int number = 0; number < GCP_PAGES_MAX; number++) {
		AUTO_JSON json_t *page = NULL;
		int r = gcp_get(cloud, number ? more.data : path, fault, &page);

		if (!r)
			r = gcp_merge_page(all, page);
		if (r)
			return r;
		r = page_token_advance(cloud, page, "nextPageToken", fault);
		if (!r)
			*ret_json = TAKE_PTR(all);
		if (r <= 0)
			return r;
	}
	return fault_set(fault, FAULT_GENERIC, -E2BIG,
			 "Google Compute Engine: the list has too many pages");
}

/* Returns 0, or -EIO with the fault set if the API has reported a result of gcp_list() as incomplete. */
static int gcp_check_list_complete(const json_t *list, struct fault *fault)
{
	if (!*gcp_json_string(list, "unreachable"))
		return 0;
	return fault_set(fault, FAULT_GENERIC, -EIO,
			 "Google Compute Engine reports that %.80s is unreachable",
			 gcp_json_string(list, "unreachable"));
}

/* Reads all pages of the response to the `read_address` request. */
static int gcp_list_addresses_or_routes(struct cloud *cloud, struct fault *fault, json_t **ret_json)
{
	const int r = gcp_list(cloud, cloud->address_api->read_address.path, fault, ret_json);

	return r || json_at(*ret_json, "items[0]") ? r : gcp_check_list_complete(*ret_json, fault);
}

/* Sets {nic_index} to the interface with the configured MAC address, or to the first one. */
static int gcp_find_nic_index(struct cloud *cloud, struct fault *fault)
{
	static const struct metadata_query query = {.path = NIC_METADATA_PATH "/mac"};
	struct template_vars *v = &cloud->variables;
	char mac[TEMPLATE_VAR_SIZE];

	for (int i = 0; cloud->config->mac && i < NICS_MAX; i++) {
		int r;

		(void)snprintf(v->nic_index, sizeof(v->nic_index), "%d", i);
		r = metadata_get(cloud, &query, fault, mac);
		if (r == -ENOENT)
			break;
		if (r || !strcasecmp(mac, cloud->config->mac))
			return r;
	}
	*fault = FAULT_INIT;
	return template_var_set(v->nic_index, "0");
}

static int gcp_derive_region_and_nic(struct cloud *cloud, struct fault *fault)
{
	struct template_vars *v = &cloud->variables;
	const char *dash = strrchr(v->zone, '-');
	int r;

	if (!*v->region && dash)
		(void)snprintf(v->region, sizeof(v->region), "%.*s", (int)(dash - v->zone),
			       v->zone);
	if (!strncmp(v->nic, "nic", 3))
		return 0;
	r = gcp_find_nic_index(cloud, fault);
	(void)snprintf(v->nic, sizeof(v->nic), "nic%.8s", v->nic_index);
	return r;
}

/* Rejects an address that no access configuration of this instance can take over. */
static int gcp_check_attachable(struct cloud *cloud, const json_t *response, struct fault *fault)
{
	struct template_vars *v = &cloud->variables;
	const size_t length = strlen(v->region);
	char type[TEMPLATE_VAR_SIZE];

	if (!*v->assign_property)
		(void)template_var_set(v->assign_property, "PREMIUM");
	if (cloud_json_text_at(cloud, response, ADDRESS_JSON_PATH ".addressType", type) &&
	    !strcmp(type, "INTERNAL"))
		return set_ip_delivery_problem(cloud, IP_DELIVERY_BLOCKED,
					       "%s is an internal address; use mode=private",
					       v->ip);
	if (strncmp(v->zone, v->region, length) != 0 || v->zone[length] != '-')
		return set_ip_delivery_problem(
			cloud, IP_DELIVERY_BLOCKED,
			"cannot attach %s: it is in %.40s, and this server is in %.40s", v->ip,
			v->region, v->zone);
	if (*v->owner && !strstr(v->owner, "/instances/"))
		return set_ip_delivery_problem(
			cloud, IP_DELIVERY_BLOCKED,
			"cannot move %s: its owner is not an instance: %.150s", v->ip, v->owner);
	return 0;
}

/*
 * If `assign` is set, adds the address to this server's interface {nic}, in the address's network
 * tier. Otherwise removes it from the interface of {owner} that holds it.
 */
static int gcp_change_external_ip(struct cloud *cloud, bool assign, struct fault *fault,
				  json_t **ret_json)
{
	struct template_vars *v = &cloud->variables;
	AUTO_JSON json_t *holder = NULL;
	int r;

	if (assign)
		return api_request(cloud, &cloud->address_api->assign, fault, ret_json);
	r = gcp_get(cloud, OWNER_INSTANCE_PATH, fault, &holder);
	if (r < 0)
		return r;
	JSON_EACH(nic, json_at(holder, "networkInterfaces"))
		if (cloud_json_text_at(cloud, nic, "accessConfigs[natIP={ip}].name",
				       v->operation_id) &&
		    !template_var_set(v->owner_nic, gcp_json_string(nic, "name")))
			return api_request(cloud, &cloud->address_api->unassign, fault, ret_json);
	return fault_set(fault, FAULT_GENERIC, API_BUSY,
			 "Google Compute Engine does not show %s on %.100s", v->ip, v->owner);
}

/*
 * Alias ranges. No request returns the owner of one. Normally only this instance is read; the
 * others are listed only to take the range over.
 */

/* Returns the part of a URL after a marker, or "". */
static const char *url_part_after(const char *url, const char *marker)
{
	const char *found = strstr(url, marker);

	return found ? found + strlen(marker) : "";
}

/* Records the network and subnet of this server's interface. Alias ranges in other networks are unrelated. */
static int gcp_read_nic_subnet(struct cloud *cloud, const json_t *response, struct fault *fault)
{
	struct template_vars *v = &cloud->variables;

	if (!cloud_json_text_at(cloud, response, NIC_JSON_PATH ".subnetwork", v->subnet))
		*v->subnet = '\0';
	if (!*v->assign_property)
		return set_ip_delivery_problem(
			cloud, IP_DELIVERY_BLOCKED,
			"Google Compute Engine does not show the interface %.40s on this server",
			v->nic);
	return 0;
}

/*
 * Stores the instance and interface that hold the alias range as its owner. Reports the address as
 * blocked instead if the range could be detached there but not attached to this server.
 */
static int gcp_record_alias_owner(struct cloud *cloud, const json_t *instance, const json_t *nic)
{
	const char *wanted = cloud->config->subnet_range_name ?: "";
	const char *subnet = gcp_json_string(nic, "subnetwork");
	struct template_vars *v = &cloud->variables;
	char range[TEMPLATE_VAR_SIZE];

	if (!cloud_json_text_at(cloud, nic, ALIAS_RANGE_JSON_PATH ".subnetworkRangeName", range))
		*range = '\0';
	if (*subnet && *v->subnet && strcmp(subnet, v->subnet) != 0)
		return set_ip_delivery_problem(
			cloud, IP_DELIVERY_BLOCKED,
			"cannot move %s: it belongs to another subnet, %.80s", v->ip_cidr,
			url_part_after(subnet, "/regions/"));
	if (strcmp(range, wanted) != 0)
		return set_ip_delivery_problem(
			cloud, IP_DELIVERY_BLOCKED,
			"cannot move %s: alias_range_name must be '%.63s', not '%.63s'", v->ip_cidr,
			range, wanted);
	if (template_var_set(v->owner_nic, gcp_json_string(nic, "name")))
		return -EMSGSIZE;
	return template_var_set(v->owner,
				url_part_after(gcp_json_string(instance, "selfLink"), "/zones/"));
}

/* Sets {owner} to the instance that holds the range in this server's network ({assign_property}). */
static int gcp_find_alias_owner(struct cloud *cloud, struct fault *fault)
{
	AUTO_JSON json_t *all = NULL;
	const int r = gcp_list(cloud, INSTANCE_LIST_PATH, fault, &all);
	char range[TEMPLATE_VAR_SIZE];

	JSON_EACH(instance, json_at(all, "items"))
		JSON_EACH(nic, json_at(instance, "networkInterfaces"))
			if (!strcmp(gcp_json_string(nic, "network"),
				    cloud->variables.assign_property) &&
			    cloud_json_text_at(cloud, nic, ALIAS_RANGE_JSON_PATH ".ipCidrRange",
					       range))
				return gcp_record_alias_owner(cloud, instance, nic);
	return r > 0 ? -EIO : r;
}

/* Returns the interface's alias ranges with ours either removed or appended. */
static json_t *gcp_build_alias_ranges(const struct cloud *cloud, const json_t *nic, bool assign)
{
	json_t *ranges = json_array();

	JSON_EACH(item, json_at(nic, "aliasIpRanges"))
		if (strcmp(gcp_json_string(item, "ipCidrRange"), cloud->variables.ip_cidr) != 0)
			(void)json_array_append(ranges, (json_t *)item);
	if (assign)
		(void)json_array_append_new(
			ranges, json_pack("{s:s,s:s*}", "ipCidrRange", cloud->variables.ip_cidr,
					  "subnetworkRangeName", cloud->config->subnet_range_name));
	return ranges;
}

/*
 * Adds the range to this instance, or removes it from {owner}. The API replaces all ranges of an interface
 * together.
 */
static int gcp_change_alias_range(struct cloud *cloud, bool assign, struct fault *fault,
				  json_t **ret_json)
{
	struct template_vars *v = &cloud->variables;
	struct cloud_request update = {"PATCH",
				       .path = OWNER_INSTANCE_PATH
				       "/updateNetworkInterface?networkInterface={owner_nic}",
				       .body_is_literal = true};
	AUTO_JSON json_t *instance = NULL, *interface = NULL;
	AUTO_FREE char *text = NULL;
	char path[TEMPLATE_VAR_SIZE];
	const json_t *nic;
	int r;

	if (assign)
		(void)snprintf(v->owner, sizeof(v->owner), "%.100s/instances/%.100s", v->zone,
			       v->server);
	if (assign || !cloud->acquiring_address)
		memcpy(v->owner_nic, v->nic, sizeof(v->owner_nic));
	r = gcp_get(cloud, OWNER_INSTANCE_PATH, fault, &instance);
	if (r)
		return r;
	(void)snprintf(path, sizeof(path), "networkInterfaces[name=%.40s]", v->owner_nic);
	nic = json_at(instance, path);
	if (!*gcp_json_string(nic, "fingerprint"))
		return fault_set(fault, FAULT_GENERIC, API_BUSY,
				 "Google Compute Engine shows no fingerprint for %.40s of %.100s",
				 v->owner_nic, v->owner);
	interface = json_pack("{s:o,s:s}", "aliasIpRanges",
			      gcp_build_alias_ranges(cloud, nic, assign), "fingerprint",
			      gcp_json_string(nic, "fingerprint"));
	text = interface ? json_dumps(interface, JSON_COMPACT) : NULL;
	update.body = text;
	return text ? api_request(cloud, &update, fault, ret_json) : -ENOMEM;
}

static const struct cloud_address_api gcp_alias_ip_api = {
	.read_address = {"GET", .path = INSTANCE_PATH},
	.postprocess_read_response = gcp_read_nic_subnet,
	.find_ip_on_other_servers = gcp_find_alias_owner,
	.change_assignment = gcp_change_alias_range,
	.poll_operation = {"GET", .path = ZONE_OPERATION_PATH},
	.address_field = NIC_JSON_PATH "." ALIAS_RANGE_JSON_PATH ".ipCidrRange",
	.assign_property_field = NIC_JSON_PATH ".network",
	.read_response_required_field = "kind",
	.unlisted_is_unassigned = true,
	.owner_field = "selfLink",
	.owner_id_follows = "/zones/",
	.owner_if_assigned_here = THIS_INSTANCE_TEMPLATE,
	.must_unassign_first = true,
	.ip_metadata_query = {.path = NIC_METADATA_PATH "/?recursive=true",
			      .json_path = "ipAliases[={ip_cidr}]"},
	.is_untranslated = true,
};

/* The project of {network} holds its routes. In a shared VPC that is the host project. */
static int gcp_find_network_project(struct cloud *cloud, struct fault *fault)
{
	struct template_vars *v = &cloud->variables;
	AUTO_JSON json_t *instance = NULL;
	int r;

	if (cloud->config->vpc_host_project)
		return template_var_set(v->network_project, cloud->config->vpc_host_project);
	r = gcp_get(cloud, INSTANCE_PATH, fault, &instance);
	if (r == -EACCES) { /* this read is needed only in a shared VPC */
		*fault = FAULT_INIT;
		return template_var_set(v->network_project, v->project);
	}
	if (r < 0)
		return r;
	JSON_EACH(nic, json_at(instance, "networkInterfaces")) {
		const char *url = gcp_json_string(nic, "network");
		const char *project = url_part_after(url, "projects/");

		if (strcmp(url_part_after(url, "/networks/"), v->network) != 0 ||
		    (*v->network_project && strcmp(gcp_json_string(nic, "name"), v->nic) != 0))
			continue;
		(void)snprintf(v->network_project, sizeof(v->network_project), "%.*s",
			       (int)strcspn(project, "/"), project);
	}
	if (*v->network_project)
		return 0;
	return fault_set(
		fault, FAULT_ARGS, -ENOENT,
		"cannot find the instance %.63s with an interface in the network %.63s; check project, zone and vpc_network",
		v->server, v->network);
}

static long long gcp_route_priority(const json_t *route)
{
	const json_t *priority = json_object_get(route, "priority");

	return json_is_integer(priority) ? json_integer_value(priority) : DEFAULT_ROUTE_PRIORITY;
}

/*
 * Returns whether the route's next hop is this instance. The project is compared too, because
 * instances of different projects in a shared VPC may have the same name. It is ignored if
 * {project} is a project number, since the route names the project by its ID.
 */
static bool gcp_next_hop_is_self(const struct cloud *cloud, const json_t *route)
{
	const struct template_vars *v = &cloud->variables;
	const bool numeric = !v->project[strspn(v->project, "0123456789")];
	const char *hop = gcp_json_string(route, "nextHopInstance");
	AUTO_BUF struct buf self = BUF_INIT;

	buf_addf(&self, "%s/zones/%s/instances/%s", numeric ? "" : v->project, v->zone, v->server);
	hop = url_part_after(hop, "projects/");
	return !strcmp(numeric ? hop + strcspn(hop, "/") : hop, self.data);
}

/*
 * Finds the highest-priority route to this instance (`ours`) and a route to another next hop that
 * conflicts with it (`conflict`). A route conflicts if its priority is equal or better, or if it uses
 * the name that our new route needs.
 */
static void find_own_and_conflicting_route(const struct cloud *cloud, const json_t *routes,
					   const json_t **ours, const json_t **conflict)
{
	const struct template_vars *v = &cloud->variables;

	JSON_EACH(route, routes)
		if (!strcmp(gcp_json_string(route, "destRange"), v->ip_cidr) &&
		    gcp_next_hop_is_self(cloud, route) &&
		    (!*ours || gcp_route_priority(route) < gcp_route_priority(*ours)))
			*ours = route;
	JSON_EACH(route, routes)
		if (!strcmp(gcp_json_string(route, "destRange"), v->ip_cidr) &&
		    !gcp_next_hop_is_self(cloud, route) &&
		    (gcp_route_priority(route) <= gcp_route_priority(*ours) ||
		     (!*ours && !strcmp(gcp_json_string(route, "name"), v->ip_id))) &&
		    (!*conflict || *gcp_json_string(*conflict, "nextHopInstance")))
			*conflict = route;
}

/*
 * Determines the owner of the address from its routes. Another route of equal or better priority
 * gets some or all of the traffic. If that route leads to an instance, the instance is the previous
 * owner, and start removes the route. Routes to other kinds of next hops are never removed.
 */
static int gcp_owner_from_routes(struct cloud *cloud, const json_t *response, struct fault *fault)
{
	struct template_vars *v = &cloud->variables;
	const json_t *ours = NULL, *conflict = NULL, *route;
	bool removable;

	find_own_and_conflicting_route(cloud, json_at(response, "items"), &ours, &conflict);
	removable = *gcp_json_string(conflict, "nextHopInstance");
	route = removable && (!ours || cloud->acquiring_address) ? conflict : ours;
	if (conflict && (ours || !removable))
		(void)set_ip_delivery_problem(
			cloud, removable ? IP_DELIVERY_NEEDS_REASSIGN : IP_DELIVERY_BLOCKED,
			"the route %.63s (priority %lld) sends traffic for %s elsewhere",
			gcp_json_string(conflict, "name"), gcp_route_priority(conflict), v->ip);
	if (route && route == ours)
		(void)snprintf(v->owner, sizeof(v->owner), "%.100s/instances/%.100s", v->zone,
			       v->server);
	else if (template_var_set(v->owner, gcp_json_string(route, "nextHopInstance")))
		return -EMSGSIZE;
	return template_var_set(v->operation_id, gcp_json_string(route, "name"));
}

/*
 * Checks that the route's name is valid and not used by an unrelated route. This runs before the
 * previous route is deleted, so that a bad name cannot leave the address without a route.
 */
static int gcp_check_route_name(struct cloud *cloud, struct fault *fault)
{
	const struct template_vars *v = &cloud->variables;
	const size_t length = strlen(v->ip_id);
	AUTO_JSON json_t *routes = NULL;
	char range[TEMPLATE_VAR_SIZE], network[TEMPLATE_VAR_SIZE];
	int r;

	if (!length || length > ROUTE_NAME_LENGTH_MAX ||
	    strspn(v->ip_id, "abcdefghijklmnopqrstuvwxyz0123456789-") != length ||
	    strchr("0123456789-", *v->ip_id) || v->ip_id[length - 1] == '-')
		return fault_set(
			fault, FAULT_CONFIGURED, -EINVAL,
			"route_name '%.70s' is invalid: use up to 63 lowercase letters, digits and hyphens, starting with a letter",
			v->ip_id);
	if (!*v->owner)
		return 0;
	r = gcp_list(cloud, ROUTES_PATH "?filter=name%3D{ip_id}", fault, &routes);
	if (r)
		return r > 0 ? -EIO : r;
	if (cloud_json_text_at(cloud, routes, "items[name={ip_id}].destRange", range) &&
	    (strcmp(range, v->ip_cidr) != 0 ||
	     (cloud_json_text_at(cloud, routes, "items[name={ip_id}].network", network) &&
	      strcmp(url_part_after(network, "/networks/"), v->network) != 0)))
		return fault_set(
			fault, FAULT_ARGS, -EADDRINUSE,
			"the name %.63s belongs to an unrelated route; set route_name to another one",
			v->ip_id);
	return 0;
}

static const struct cloud_address_api gcp_route_api = {
	.default_ip_id = "quorate-{ip_with_dashes}",
	.read_address = {"GET",
			 .path = ROUTES_PATH
			 "?filter=(destRange=%22{ip_cidr}%22)%20AND%20(network=%22" NETWORK_URL
			 "%22)"},
	.assign =
		{"POST", .path = ROUTES_PATH,
		 .body = "{\"name\":\"{ip_id}\",\"destRange\":\"{ip_cidr}\",\"network\":\"" NETWORK_URL
			 "\",\"nextHopInstance\":\"" API_BASE_URL INSTANCE_PATH "\"}"},
	.unassign = {"DELETE", .path = ROUTES_PATH "/{operation_id}"},
	.poll_operation = {"GET",
			   .path = "/projects/{network_project}/global/operations/{operation_id}"},
	.precondition =
		{
			.request = {"GET", .path = INSTANCE_PATH},
			.json_path = "canIpForward",
			.expected = "true",
			.value_if_omitted = "false",
			.error_message =
				"cannot route {ip} to this instance: enable IP forwarding (canIpForward)",
			.check_even_if_assigned = true,
		},
	.find_nic = gcp_find_network_project,
	.check_assignable = gcp_check_route_name,
	.read_address_override = gcp_list_addresses_or_routes,
	.postprocess_read_response = gcp_owner_from_routes,
	.address_field = "items[destRange={ip_cidr}].destRange",
	.read_response_required_field = "kind",
	.unlisted_is_unassigned = true,
	.owner_if_assigned_here = THIS_INSTANCE_TEMPLATE,
	.must_unassign_first = true,
	.vpc_metadata_query = {.path = NIC_METADATA_PATH "/network", .value_follows = "/networks/"},
	.default_host_interface = "eth0",
	.unassign_is_unconditional = true,
};

static int gcp_find_instance_zone(struct cloud *cloud, struct fault *fault)
{
	const char *name = cloud->variables.server_name;
	AUTO_JSON json_t *all = NULL;
	const int r = gcp_list(
		cloud,
		PROJECT_PATH "/aggregated/instances?fields=kind,nextPageToken,unreachables,warning,"
			     "items/*/warning,"
			     "items/*/instances(name,id,selfLink)",
		fault, &all);

	JSON_EACH(item, json_at(all, "items")) {
		const char *zone = strstr(gcp_json_string(item, "selfLink"), "zones/");

		if (!strcasecmp(gcp_json_string(item, "name"), name) ||
		    !strcmp(gcp_json_string(item, "id"), name))
			return template_var_set(cloud->variables.found_value,
						zone ? zone : "another zone");
	}
	return r ? r : gcp_check_list_complete(all, fault);
}

static const struct cloud_address_api gcp_floating_api = {
	.read_address = {"GET",
			 .path = PROJECT_PATH "/regions/{region}/addresses?filter=address%3D{ip}"},
	.assign = {"POST", .path = INSTANCE_PATH "/addAccessConfig?networkInterface={nic}",
		   .body = "{\"name\":\"External NAT\",\"type\":\"ONE_TO_ONE_NAT\","
			   "\"natIP\":\"{ip}\",\"networkTier\":\"{assign_property}\"}"},
	.precondition =
		{
			.request = {"GET", .path = INSTANCE_PATH},
			.json_path = NIC_JSON_PATH ".accessConfigs[0].natIP",
			.expected = "{ip}",
			.nic_exists_field = NIC_JSON_PATH ".name",
			.error_message =
				"{ip} would replace {found_value} on this server; remove that address, because an interface can have only one",
		},
	.unassign = {"POST", .path = OWNER_INSTANCE_PATH
			     "/deleteAccessConfig"
			     "?accessConfig={operation_id}&networkInterface={owner_nic}"},
	.read_address_override = gcp_list_addresses_or_routes,
	.postprocess_read_response = gcp_check_attachable,
	.change_assignment = gcp_change_external_ip,
	.assign_property_field = ADDRESS_JSON_PATH ".networkTier",
	.poll_operation = {"GET", .path = ZONE_OPERATION_PATH},
	.address_field = ADDRESS_JSON_PATH ".address",
	.read_response_required_field = "kind",
	.owner_field = ADDRESS_JSON_PATH ".users[0]",
	.owner_id_follows = "/zones/",
	.owner_if_assigned_here = THIS_INSTANCE_TEMPLATE,
	.must_unassign_first = true,
	.ip_metadata_query = {.path = NIC_METADATA_PATH "/access-configs/0/external-ip"},
	.expected_metadata_value = "{ip}",
};

/* The response lists the granted ones of the given permissions. That for reading shows that it is complete. */
static const char *gcp_find_missing_permission(struct cloud *cloud, bool for_reset)
{
	static const struct cloud_request request = {
		"POST",
		.path = INSTANCE_PATH "/testIamPermissions",
		.body = "{\"permissions\":[\"compute.instances.get\",\"compute.instances.stop\",\"compute.instances.reset\"]}",
		.body_is_literal = true,
		.changes_nothing = true,
		.ok_statuses = {200, 403}};
	const char *needed = for_reset ? "compute.instances.reset" : "compute.instances.stop";
	struct fault ignored = FAULT_INIT;
	AUTO_JSON json_t *response = NULL;
	const json_t *granted;

	(void)api_request(cloud, &request, &ignored, &response);
	granted = json_at(response, "permissions");
	return json_array_contains_text(granted, "compute.instances.get") &&
			       !json_array_contains_text(granted, needed) ?
		       needed :
		       NULL;
}

static const struct cloud_power_api gcp_power_api = {
	.id_format = CLOUD_SERVER_ID_IS_NAME,
	.list_servers = {"GET", .path = SERVER_LIST_PATH},
	.next_page_request = {"GET", .path = SERVER_LIST_PATH "&pageToken={page_token}"},
	.list_response_required_field = "kind",
	.next_page_field = "nextPageToken",
	.check_login = {"GET", .path = ZONE_PATH "/instances?maxResults=1"},
	.list_items_field = "items",
	.id_field = "name",
	.name_field = "name",
	.read_server = {"GET", .path = INSTANCE_PATH},
	.power_on = {"POST", .path = INSTANCE_PATH "/start"},
	.power_off = {"POST", .path = INSTANCE_PATH "/stop?discardLocalSsd=true"},
	.power_off_keeping_disks = {"POST", .path = INSTANCE_PATH "/stop?discardLocalSsd=false"},
	.reset = {"POST", .path = INSTANCE_PATH "/reset"},
	.poll_operation = {"GET", .path = ZONE_PATH "/operations/{operation_id}"},
	.state_field = "status",
	.off_is_idempotent = true,
	.on_states = CLOUD_STRING_LIST("RUNNING"),
	.off_states = CLOUD_STRING_LIST("TERMINATED", "STOPPED"),
	.paused_states = CLOUD_STRING_LIST("SUSPENDED"),
	.stopping_states =
		CLOUD_STRING_LIST("PENDING_STOP", "STOPPING", "SUSPENDING", "DEPROVISIONING"),
	.list_scope = CLOUD_SCOPE_ZONE,
	.own_location_query = {.path = INSTANCE_METADATA_PATH "/zone", .value_follows = "/zones/"},
	.own_project_query = {.path = "/computeMetadata/v1/project/project-id"},
	.search_all_locations = gcp_find_instance_zone,
	.required_params = "project zone",
	.find_missing_permission = gcp_find_missing_permission,
};

const struct cloud_provider cloud_gcp = {
	.name = "gcp",
	.display_name = "Google Compute Engine",
	.base_url = "https://compute.googleapis.com/compute/v1",
	.auth_method = CLOUD_AUTH_INSTANCE_IDENTITY,
	.login = google_login,
	.metadata_api =
		{
			.required_header_line = "Metadata-Flavor: Google",
			.access_token = {.path = INSTANCE_METADATA_PATH
					 "/service-accounts/default/token"},
			.server_id = {.path = INSTANCE_METADATA_PATH "/name"},
			.zone = {.path = INSTANCE_METADATA_PATH "/zone",
				 .value_follows = "/zones/"},
			.project = {.path = "/computeMetadata/v1/project/project-id"},
			.derive_variables = gcp_derive_region_and_nic,
		},
	.floating_api = &gcp_floating_api,
	.private_ip_api = &gcp_alias_ip_api,
	.route_api = &gcp_route_api,
	.power_api = &gcp_power_api,
	.fence_agent =
		{
			.name = "fence_quorate_gcp",
			.vendor_url = "https://cloud.google.com/compute",
			.example_params = "project=web-1234 zone=europe-west3-a method=cycle",
			.help = "off shuts the guest down first, and discards the data on local SSDs. "
				"method=cycle resets the instance immediately and keeps that data. Do not "
				"enable the graceful shutdown feature on cluster nodes: it delays off.",
			.token_file_help =
				"A regular file owned by root, mode 0600, with the JSON key of a service account "
				"or an access token. Without a file, the instance's service account is used.",
		},
	.operation_id_field = "name",
	.operation_zone_url_field = "zone",
	.operation_state_field = "status",
	.operation_error_field = "error.errors[0].code",
	.operation_running_states = CLOUD_STRING_LIST("PENDING", "RUNNING"),
	.operation_done_states = CLOUD_STRING_LIST("DONE"),
	.poll_interval_ms = 1000,
	.error_code_field = "error.errors[0].reason",
	.error_text_field = "error.message",
	.error_rules = error_rules,
};

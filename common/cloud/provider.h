/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A provider is one const table that describes its API.
 *
 * Paths, bodies and expected values contain variables in braces (cloud/variables.h). A member
 * named *_field is a JSON path in a response (text/json.h). Each table is based on the provider's
 * public API reference, which its file names.
 *
 * floatip and the cloud fence agents are derived from the registry, CLOUD_PROVIDERS. To add a
 * provider, write its table `cloud_NAME` in cloud/NAME.c, add a row there, and emulate it in
 * tests/lab/cloud/providers/. Then run `make metadata`.
 */
#pragma once

#include <jansson.h>
#include <stddef.h>

struct buf;
struct cloud;
struct fault;

#define CLOUD_STRING_LIST(...) ((const char *const[]){__VA_ARGS__, NULL})

struct cloud_request {
	const char *method;  /* NULL: the provider has no such request */
	const char *service; /* service in the catalog ("network"), or NULL for the default */
	const char *path;
	const char *body;
	bool body_is_literal; /* send the body without substituting variables */
	bool changes_nothing; /* it is a read, although its method is not GET */
	int ok_statuses[4];   /* successful HTTP statuses, ending with 0; default: only 200 */
	const char *extra_header_line; /* or NULL; variables are JSON-escaped */
};

enum cloud_error_class {
	CLOUD_ERR_TRANSIENT, /* back off and retry */
	CLOUD_ERR_BUSY,	     /* another operation is in progress: wait and read the state again */
	CLOUD_ERR_RATE_LIMITED,	 /* too many requests: obey Retry-After or the limit's reset */
	CLOUD_ERR_NOT_FOUND,	 /* the object does not exist */
	CLOUD_ERR_DENIED,	 /* the credentials are invalid or lack a permission */
	CLOUD_ERR_BAD_REQUEST,	 /* the request can never work as configured */
	CLOUD_ERR_MAYBE_APPLIED, /* a change may already be in effect; a read is retried briefly */
};

struct cloud_error_rule {
	int http_status;  /* HTTP status; 0 matches any */
	const char *code; /* error code; "*TEXT": the message contains TEXT; NULL matches any */
	enum cloud_error_class class;
};

struct metadata_query {
	const char *path;	   /* NULL if the provider does not offer it */
	const char *json_path;	   /* JSON path, or NULL: the whole text */
	const char *value_follows; /* the value follows this prefix, or NULL */
	const char *wanted_line;   /* selects this line from a multi-line response, or NULL */
	bool retry_not_found; /* retry a 404, which the service returns while it is being updated */
};

/* The kinds of addresses, in the order of floatip's mode parameter. */
enum cloud_address_mode {
	ADDRESS_MODE_FLOATING, /* a public address that is translated or routed to a server */
	ADDRESS_MODE_PRIVATE,  /* a secondary address in the server's subnet */
	ADDRESS_MODE_ROUTE,    /* an address outside all subnets, routed to a server */
};

/* The check is skipped if the credentials lack the permission to read the value. */
struct assign_precondition {
	struct cloud_request request; /* reads the value; without this request there is no check */
	const char *json_path;	   /* JSON path of the value; if it is absent, the check passes */
	const char *expected;	   /* the value that passes the check */
	const char *error_message; /* {found_value} is the value */
	const char *value_if_omitted; /* the value to assume if the response omits it, or NULL */
	const char *nic_exists_field; /* if it is absent, this server has no {nic}; or NULL */
	bool check_even_if_assigned;  /* also checked if the address is already assigned here */
};

/* How to read the owner of one kind of address, and how to move it. cloud/address.c does both. */
struct cloud_address_api {
	struct cloud_request find_ip_id; /* looks up {ip_id} by {ip}; may be paged */
	const char *ip_id_field; /* path of the ID in the response: "floating_ips[ip={ip}].id" */
	const char *ip_id_response_required_field; /* present in every valid response */
	const char *ip_id_first_page_token;	   /* initial {page_token}; NULL means "" */
	const char
		*ip_id_next_page_field; /* path of the next page's number, cursor or URL, or NULL */
	struct cloud_request
		ip_id_next_page_request; /* if `find_ip_id` cannot request later pages */
	const char *default_ip_id;	 /* {ip_id} if there is no `find_ip_id` request, or NULL */
	bool ip_id_lists_route_tables;	 /* each table must lead to this server */

	struct cloud_request read_address, assign, poll_operation;
	/* Optional. Without it, the address stays assigned until another server takes it. */
	struct cloud_request unassign;
	/* optional; replaces assign if {private_ip} is known */
	struct cloud_request assign_to_private_ip;
	struct cloud_request create_route; /* optional; replaces assign if there is no route yet */
	struct assign_precondition precondition;

	/*
	 * Optional hooks. change_assignment() replaces `assign` and `unassign`. check_assignable()
	 * checks preconditions that `precondition` cannot express. find_nic() determines {nic}.
	 */
	int (*change_assignment)(struct cloud *cloud, bool assign, struct fault *fault,
				 json_t **ret_json);
	int (*check_assignable)(struct cloud *cloud, struct fault *fault);
	int (*find_nic)(struct cloud *cloud, struct fault *fault);
	/*
	 * Optional, for APIs whose `read_address` request covers only this server. Searches the other
	 * servers and sets {owner}, which is "" if none has the address.
	 */
	int (*find_ip_on_other_servers)(struct cloud *cloud, struct fault *fault);
	/* Optional. Replaces the `read_address` request. */
	int (*read_address_override)(struct cloud *cloud, struct fault *fault, json_t **ret_json);
	/*
	 * Optional. Applies provider-specific rules to the response to the `read_address` request. May
	 * change {owner}, {operation_id} and cloud->ip_delivery_state.
	 */
	int (*postprocess_read_response)(struct cloud *cloud, const json_t *response,
					 struct fault *fault);
	/*
	 * Optional. Before a start succeeds, sends another request to check that the assignment has
	 * taken effect, and updates cloud->ip_delivery_state.
	 */
	int (*verify_assignment)(struct cloud *cloud, struct fault *fault);

	const char *assignment_status_field;	    /* path of the assignment's state, or NULL */
	const char *pending_status, *failed_status; /* states in which traffic does not arrive */
	const char *traffic_blocked_field; /* set if the provider drops the traffic; or NULL */
	/* the private address that the floating IP is translated to, or NULL */
	const char *private_ip_field;
	const char *assign_property_field; /* of the value for {assign_property}, or NULL */
	/* `read_address` reports a change as soon as it is accepted, even if it fails later */
	bool shows_change_before_applied;

	const char *address_field;
	int implied_ipv6_prefix_length; /* implied prefix length of an IPv6 network; 0 if none */
	/* JSON path that identifies a response to `read_address` as a valid list, or NULL */
	const char *read_response_required_field;
	/* an address that `read_address` does not list is unassigned, not missing from the account */
	bool unlisted_is_unassigned;
	/* names the server whose primary, and thus immovable, address this is; or NULL */
	const char *primary_ip_owner_field;
	const char *owner_field;	    /* null or "" means unassigned */
	const char *owner_if_assigned_here; /* a template; NULL: "{server}" */
	const char *owner_id_follows;	    /* the owner's name follows this prefix, or NULL */
	const char *op_in_progress_field; /* path of a flag for an operation in progress, or NULL */
	/* JSON path of the ID that the `unassign` request needs as its {operation_id} variable */
	const char *unassign_arg_source_field;
	/* `unassign` takes the address from whichever server has it when the request arrives */
	bool unassign_is_unconditional;
	/* a "not found" error has a code that only a missing address causes */
	bool not_found_is_specific;
	bool is_untranslated; /* packets arrive for the address itself, so the host must have it */
	bool must_unassign_first; /* the `assign` request does not take the address from its owner */

	struct metadata_query vpc_metadata_query; /* this server's {network}, if requests need it */
	struct metadata_query ip_metadata_query;  /* its path may use variables */
	/* of `ip_metadata_query` ("{ip}"); NULL accepts any value */
	const char *expected_metadata_value;
	struct metadata_query active_flag_metadata_query; /* optional; must also return "true" */
	/*
	 * Replaces `ip_metadata_query` if the metadata service lists only some addresses. It is used only to see
	 * an address disappear during a release.
	 */
	struct metadata_query release_check_metadata_query;
	const char *default_host_interface; /* default host interface for the address, or NULL */
	const char *required_params; /* required parameters, such as "zone region", or NULL */
};

enum cloud_auth {
	CLOUD_AUTH_API_TOKEN, /* a fixed token; the default */
	CLOUD_AUTH_SIGV4, /* AWS signature version 4, with keys from a file or the instance's role */
	CLOUD_AUTH_KEYSTONE, /* OpenStack: token from an application credential or password */
	CLOUD_AUTH_INSTANCE_IDENTITY, /* a bearer token from the instance's identity, or from login() */
};

struct cloud_metadata_api {
	const char *host;		  /* NULL: 169.254.169.254 */
	const char *required_header_line; /* sent with every query, or NULL */
	const char *token_path;		  /* PUT for a session token first (IMDSv2), or NULL */
	const char *token_header, *token_ttl_header_line;
	struct metadata_query server_id;
	struct metadata_query mac;	  /* {mac}, which paths below may need */
	struct metadata_query all_macs;	  /* {mac} of every interface; needed for `private_ip` */
	struct metadata_query nic;	  /* this server's port, interface or MAC address */
	struct metadata_query nic_by_mac; /* `nic`, if its {mac} is known */
	struct metadata_query private_ip; /* addresses of {nic}; the first line is used */
	struct metadata_query zone, region, project;
	struct metadata_query access_token; /* as JSON, for CLOUD_AUTH_INSTANCE_IDENTITY */
	int (*derive_variables)(struct cloud *cloud, struct fault *fault); /* or NULL */
};

#define LOGIN_NOT_NEEDED 1

/* The format of a server ID. Any other plug is a name, which find_by_name resolves. */
enum cloud_server_id_format {
	CLOUD_SERVER_ID_NUMERIC,
	CLOUD_SERVER_ID_UUID,
	CLOUD_SERVER_ID_AWS, /* "i-" and hexadecimal digits */
	CLOUD_SERVER_ID_IS_NAME,
};

/* The parameter that limits which servers the requests see. */
enum cloud_list_scope {
	CLOUD_SCOPE_ACCOUNT,
	CLOUD_SCOPE_ZONE,
	CLOUD_SCOPE_REGION,
	CLOUD_SCOPE_RESOURCE_GROUP,
};

struct cloud_power_api {
	enum cloud_server_id_format id_format;
	struct cloud_request find_by_name;	/* lists at least the servers named {server_name} */
	struct cloud_request list_servers;	/* one page of the account's servers */
	struct cloud_request next_page_request; /* if `list_servers` cannot request later pages */
	/* server kinds; `find_by_name` and `list_servers` are sent once for each {server_kind}; or NULL */
	const char *const *server_kinds;
	bool names_ignore_case; /* the `find_by_name` request ignores case in names */
	/* the array of servers, and the ID and name within each server */
	const char *list_items_field, *id_field, *name_field;
	const char *list_response_required_field; /* in every valid list; NULL: list_items_field */
	const char *first_page_token;		  /* initial {page_token}; NULL means "" */
	/* path of the next page's number, cursor or URL; NULL: pages are counted */
	const char *next_page_field;
	struct cloud_request check_login; /* a cheap request that verifies the credentials */
	struct cloud_request read_server, power_on, power_off, poll_operation;
	struct cloud_request reset; /* needs `poll_operation`, which alone can verify it */
	/*
	 * For providers whose `power_off` erases local disks, which a reset keeps. method=cycle falls
	 * back to this request. Without one, it is refused for a server that has such disks.
	 */
	struct cloud_request power_off_keeping_disks;
	bool (*power_off_erases_disks)(const json_t *server); /* or NULL */
	bool send_power_on_once; /* a repeated "on" would restart a booting server, so it is sent once */
	/* power-off is accepted even for a server that is off, so "busy" means a pending operation */
	bool off_is_idempotent;
	const char *server_object_field; /* in the response to `read_server`; NULL: all of it */
	const char *state_field; /* path of the state within a server, there and in a list */
	/* identifies a response to `read_server` that lacks the state as valid; NULL: id_field */
	const char *server_required_field;
	/* `read_server` returns a list, which is empty if the server no longer exists */
	bool read_server_returns_list;
	const char *off_response_state_field;		  /* or NULL */
	const char *const *on_states, *const *off_states; /* any other state counts as changing */
	/* values at `state_field` or `busy_field` that indicate a power-off in progress, or NULL */
	const char *const *stopping_states;
	/* path within a server of a flag or state that indicates an operation in progress, or NULL */
	const char *busy_field;
	/*
	 * States in which the server does not run, but keeps its memory. They are compared with the
	 * state and, for a server that is off, with the reason at `stop_reason_field`. May be NULL.
	 */
	const char *const *paused_states;
	const char *stop_reason_field;
	/* takes a paused server to a state in which `power_off` works; not needed if it works anyway */
	struct cloud_request prepare_paused_for_off;
	int min_read_interval_ms, min_change_interval_ms; /* under a per-server rate limit, or 0 */

	/* For searching other locations in fence_cloud. Not needed if the provider's lists are global. */
	enum cloud_list_scope list_scope;
	struct metadata_query own_location_query; /* this instance's zone, region or group */
	struct metadata_query own_project_query;  /* its project, if the IDs are names */
	/* Appends the names of all zones or regions, one per line. */
	int (*list_locations)(struct cloud *cloud, struct fault *fault, struct buf *names);
	/* Replaces list_locations(): sets {found_value} to the location of the server {server_name}, if it exists. */
	int (*search_all_locations)(struct cloud *cloud, struct fault *fault);
	const char *list_total_field; /* counts the servers on all pages; or NULL */
	/*
	 * Replaces `list_servers` if that omits the servers that the API cannot reach. This request lists them
	 * without a name, but only if its first page has room for them.
	 */
	struct cloud_request list_including_unreachable;
	/* Returns 0 unless the credentials are known to see only some of the servers. May be NULL. */
	int (*check_can_list_all_servers)(struct cloud *cloud, struct fault *fault);
	/*
	 * Returns the permission to stop {server}, or with `for_reset` that for the request `reset`, if the provider
	 * shows without a side effect that the credentials lack it; otherwise NULL. The server has just been
	 * read. May be NULL.
	 */
	const char *(*find_missing_permission)(struct cloud *cloud, bool for_reset);
	bool may_grant_permissions_elsewhere; /* so a missing one is no proof */
	const char *required_params; /* required parameters, such as "project zone", or NULL */
};

/* Describes the provider's fence agent, which is a link to fence_cloud. */
struct cloud_fence_agent {
	/* "fence_hetzner"; "fence_quorate_aws" because fence_aws exists upstream */
	const char *name;
	const char *vendor_url;
	const char *example_params;
	const char *help;	     /* description: required permissions and special behaviour */
	const char *token_file_help; /* description of token_file; NULL: an API token */
	const char *optional_params; /* optional parameters, or NULL */
};

struct cloud_provider {
	const char *name;	  /* "digitalocean" */
	const char *display_name; /* "DigitalOcean" */
	const char *base_url;	  /* may contain {region}; NULL: taken from a parameter */
	const char *(*domain_of_region)(const char *region); /* {api_domain} in base_url; or NULL */
	enum cloud_auth auth_method;
	const char *auth_header; /* carries the token; NULL: "Authorization: Bearer" */
	bool uses_form_encoding; /* request bodies are URL-encoded forms instead of JSON */
	/* Logs in. Returns 0, LOGIN_NOT_NEEDED if the credentials already are a token, or -errno. */
	int (*login)(struct cloud *cloud, struct fault *fault);
	/* Appends the URL of a service from the login's catalog. Replaces `base_url`; may be NULL. */
	int (*append_service_url)(const struct cloud *cloud, const char *service,
				  struct fault *fault, struct buf *url);
	struct cloud_metadata_api metadata_api;
	const struct cloud_address_api *floating_api, *private_ip_api, *route_api; /* or NULL */
	const struct cloud_power_api *power_api;
	struct cloud_fence_agent fence_agent;
	const char *operation_id_field, *operation_state_field, *operation_error_field;
	const char *operation_zone_url_field; /* path of the URL of an operation's zone, or NULL */
	const char *operation_url_header;     /* replaces operation_id_field */
	/* States of an operation. With any other state its outcome is unknown. */
	const char *const *operation_running_states, *const *operation_done_states,
							     *const *operation_failed_states;
	int poll_interval_ms;
	const char *error_code_field, *error_text_field; /* paths in an error's body */
	/* They override default_error_rules in cloud/api.c. The last row is {0, NULL, CLOUD_ERR_TRANSIENT}. */
	const struct cloud_error_rule *error_rules;
	const char
		*token_scopes_header; /* response header that lists the token's scopes, or NULL */
	const char *rate_limit_reset_header; /* header with the rate limit's reset time, or NULL */
	const struct cloud_address_api *ipv6_api; /* replaces `floating_api`; NULL: no IPv6 */
	bool ipv6_needs_ip_id; /* an IPv6 address belongs to a network that can be found only by its ID */
};

/* One row per provider, in documentation order. Each supports floating addresses and fencing. */
#define CLOUD_PROVIDERS(PROVIDER)                                                                  \
	PROVIDER(digitalocean)                                                                     \
	PROVIDER(hetzner)                                                                          \
	PROVIDER(aws)                                                                              \
	PROVIDER(openstack)                                                                        \
	PROVIDER(upcloud)                                                                          \
	PROVIDER(scaleway)                                                                         \
	PROVIDER(vultr)                                                                            \
	PROVIDER(gcp)                                                                              \
	PROVIDER(azure)                                                                            \
	PROVIDER(linode)

#define CLOUD_DECLARE_PROVIDER(name) extern const struct cloud_provider cloud_##name;
CLOUD_PROVIDERS(CLOUD_DECLARE_PROVIDER)

/* All providers, and their names in the same order. Both arrays end with NULL. */
extern const struct cloud_provider *const cloud_providers[];
extern const char *const cloud_provider_names[];

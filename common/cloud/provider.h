/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A provider is one const table that describes its API.
 *
 * Paths, bodies and expected values contain variables in braces (cloud/variables.h). The `auth`
 * member selects how requests are authenticated. Each table is based on the provider's public API
 * reference, which its file names.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "cloud/address_api.h"
#include "cloud/request.h"

struct buf;
struct cloud;
struct fault;

enum cloud_auth {
	CLOUD_BEARER,	/* Authorization: Bearer TOKEN */
	CLOUD_HEADER,	/* auth_header: TOKEN */
	CLOUD_SIGV4,	/* AWS signature version 4, with keys from a file or the instance's role */
	CLOUD_KEYSTONE, /* OpenStack: token from an application credential or password */
	CLOUD_IDENTITY, /* a bearer token from the instance's identity, or from login() */
};

struct cloud_metadata {
	const char *host;	/* "169.254.169.254"; NULL: none */
	const char *header;	/* sent with every request, or NULL */
	const char *token_path; /* PUT for a session token first (IMDSv2), or NULL */
	const char *token_header, *token_ttl_header;
	struct cloud_fact server; /* this server's ID */
	struct cloud_fact mac;	  /* {mac}, which paths below may need */
	struct cloud_fact nic;	  /* this server's port, interface or MAC address */
	/* `nic`, for the interface whose MAC address is known */
	struct cloud_fact nic_by_mac;
	struct cloud_fact private_ip; /* addresses of {nic}; the first line is used */
	struct cloud_fact zone, region, project;
	struct cloud_fact identity; /* for CLOUD_IDENTITY: JSON with an access_token */
	int (*learn)(struct cloud *cloud,
		     struct fault *fault); /* derives further variables; or NULL */
};

#define LOGIN_NONE 1

/* The format of a server ID. Any other plug is a name, which the find request resolves. */
enum cloud_id {
	CLOUD_ID_NUMBER,
	CLOUD_ID_UUID,
	CLOUD_ID_AWS,  /* "i-" and hexadecimal digits */
	CLOUD_ID_NAME, /* the name is the ID */
};

/* The parameter that limits which servers the requests see. */
enum cloud_scope {
	CLOUD_SCOPE_ACCOUNT,
	CLOUD_SCOPE_ZONE,
	CLOUD_SCOPE_REGION,
	CLOUD_SCOPE_GROUP,
};

struct cloud_power_api {
	enum cloud_id id;
	struct cloud_request find; /* lists at least the servers named {name} */
	struct cloud_request list; /* one page of the account's servers */
	struct cloud_request more; /* requests the pages after the first, if `list` cannot */
	/* server kinds; `find` and `list` are sent once for each {kind}; or NULL */
	const char *const *kinds;
	bool any_case; /* the `find` request ignores case in names */
	/* JSON paths of the array of servers, and of the ID, name and state within each server */
	const char *list_items, *list_id, *list_name, *list_state;
	const char *list_is;	/* path that every valid list contains; NULL: list_items */
	const char *list_first; /* initial {page}; NULL means "" */
	/* path of the next page's number, cursor or URL; NULL: pages are counted */
	const char *list_next;
	struct cloud_request check; /* a cheap request that verifies the credentials */
	struct cloud_request status, on, off, reset, poll;
	bool on_once; /* a repeated "on" would restart a booting server, so it is sent once */
	/*
	 * power-off is accepted even for a server that is off, so "busy" means a pending operation
	 */
	bool off_repeats;
	const char *state; /* path of the state in the response to `status` */
	/* path of the state in the response to the `off` request, or NULL */
	const char *off_state;
	const char *const *on_values, *const *off_values; /* any other state counts as changing */
	/* values at the `state` or `busy` path that indicate a power-off in progress, or NULL */
	const char *const *stopping_values;
	/*
	 * Paths of a flag or state that indicates an operation in progress, in the response to
	 * `status` and in a list item respectively. Either may be NULL.
	 */
	const char *busy, *list_busy;
	/*
	 * States in which the server does not run, but keeps its memory. They are compared with the
	 * state and, for a server that is off, with the reason at `saved` or `list_saved`. May be NULL.
	 */
	const char *const *paused_values;
	const char *saved, *list_saved;
	/* takes a paused server to a state in which `off` works; not needed if it works anyway */
	struct cloud_request unpause;
	/*
	 * shortest intervals between reads and between changes under a per-server rate limit, or 0
	 */
	int read_gap_ms, change_gap_ms;

	/* For searching other locations (cloud/presence.h). Not needed if the provider's lists are global. */
	enum cloud_scope scope;
	struct cloud_fact home;		/* this instance's zone, region or group */
	struct cloud_fact home_project; /* its project, if the IDs are names */
	int (*locations)(struct cloud *cloud, struct fault *fault,
			 struct buf *names); /* one per line */
	/* Replaces locations(): sets {found} to the location of the server {name}, if it exists. */
	int (*search)(struct cloud *cloud, struct fault *fault);
	/* path of the number of servers on all pages of a list, or NULL */
	const char *list_total;
	/*
	 * Replaces `list` if that omits the servers that the API cannot reach. This request lists them
	 * without a name, but only if its first page has room for them.
	 */
	struct cloud_request list_all;
	/* Returns 0 unless the credentials are known to see only some of the servers. May be NULL. */
	int (*check_access)(struct cloud *cloud, struct fault *fault);
	const char *needs; /* required parameters, such as "project zone", or NULL */
};

/* Describes the provider's fence agent, which is a link to fence_cloud. */
struct cloud_fence_agent {
	/* "fence_hetzner"; "fence_quorate_aws" because fence_aws exists upstream */
	const char *name;
	const char *url;	 /* the provider's web site */
	const char *example;	 /* example parameters */
	const char *text;	 /* description: required permissions and special behaviour */
	const char *credentials; /* description of token_file; NULL: an API token */
	const char *takes;	 /* optional parameters, or NULL */
};

struct cloud_provider {
	const char *name;  /* "digitalocean" */
	const char *title; /* "DigitalOcean" */
	const char *base;  /* may contain {region}; NULL: taken from a parameter */
	const char *(*domain)(const char *region); /* returns {domain} for base; or NULL */
	enum cloud_auth auth;
	const char *auth_header;
	const char *content_type; /* of request bodies */
	/* Logs in. Returns 0, LOGIN_NONE if the credentials already are a token, or -errno. */
	int (*login)(struct cloud *cloud, struct fault *fault);
	struct cloud_metadata metadata;
	struct cloud_address_api address;			 /* for CLOUD_FLOATING */
	const struct cloud_address_api *private_address, *route; /* or NULL */
	struct cloud_power_api power;
	struct cloud_fence_agent fence;
	const char *action_id, *action_state, *action_error; /* paths in the response to a change */
	const char *action_zone; /* path of the URL of an action's zone, or NULL */
	/* response header with the URL of an operation's status; used instead of action_id */
	const char *operation_header;
	/* States of an operation. With any other state its outcome is unknown. */
	const char *const *action_running, *const *action_done, *const *action_failed;
	int poll_ms;
	const char *error_code, *error_text; /* paths in an error's body */
	const struct cloud_error *errors;    /* ends with a row {0, NULL, CLOUD_RETRY} */
	const char *limit_reset;	     /* header with the rate limit's reset time, or NULL */
	/* the table for IPv6 addresses; NULL if they cannot be moved */
	const struct cloud_provider *six;
	bool six_by_id; /* an IPv6 address belongs to a network that can be found only by its ID */
};

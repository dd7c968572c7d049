/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Access to a cloud provider's API, for floating addresses and server power.
 *
 * struct cloud is the state that all requests of one action share: the provider's table, the parameters, the
 * credentials and the deadline. cloud/api.h sends requests and cloud/metadata.h queries the metadata
 * service. Agents use cloud/address.h and cloud/power.h.
 */
#pragma once

#include <jansson.h>

#include "base/fault.h"
#include "base/secret.h"
#include "cloud/provider.h"
#include "cloud/variables.h"
#include "http/http.h"

struct deadline;

/* The parameters common to all cloud agents. Strings are borrowed, and NULL if unset. */
struct cloud_config {
	const char *token_file; /* contains a token, or the provider's credentials format */
	const char *token;	/* alternative to token_file, for use with cibsecret */
	const char *api_url;	/* overrides the provider's base URL */
	const char *credentials_profile; /* the section of an AWS credentials file or clouds.yaml */
	const char *metadata_host;	 /* overrides the provider's default */
	const char *server_id, *nic;	 /* this server's IDs; override the metadata service */
	const char *mac;		 /* MAC address of the configured interface */
	const char *vpc_host_project;
	const char *private_ip; /* the private address that the floating one is translated to */
	const char *zone, *region, *project, *resource_group, *vpc_network;
	const char *ip_id; /* the address's ID, or a comma-separated list of route tables */
	const char *subnet_range_name;
	const char *login_cache_path;	  /* see auth.h; or NULL */
	struct http_options http_options; /* for the API, never for the metadata service */
};

/* Whether traffic for an address reaches the server to which it is assigned. */
enum cloud_ip_delivery_state {
	IP_DELIVERY_OK,
	IP_DELIVERY_PENDING,	    /* the provider is still applying the assignment */
	IP_DELIVERY_NEEDS_REASSIGN, /* the assignment has failed or is wrong; assigning again may fix it */
	IP_DELIVERY_BLOCKED, /* traffic does not arrive, and assigning again cannot fix that */
};

struct ip_release_progress {
	bool request_maybe_accepted; /* the provider may have received an unassign request */
	bool request_accepted;	     /* it has accepted one */
	long long
		saved_last_api_success_at_ns; /* last_api_success_at_ns right after the last one */
	bool request_failed_or_resent; /* an accepted request has failed, or had to be repeated */
	bool was_in_metadata;	       /* before, the metadata service listed the address */
	bool still_in_metadata;	       /* so did its latest response after the request */
	bool appears_released;	       /* address_appears_released() has returned true */
};

struct cloud {
	const struct cloud_provider *provider;
	const struct cloud_address_api *address_api; /* set by the user of cloud/address.h */
	const struct cloud_config *config;
	const struct deadline *deadline;
	struct template_vars variables;
	char route_table_ids[TEMPLATE_VAR_SIZE]; /* for ip_id_lists_route_tables */
	struct http_session *api_session;	 /* opened with the first request to the API */
	struct secret credentials;
	json_t *openrc_settings;	  /* OpenStack: the settings in `credentials`; owned */
	struct http_options http_options; /* as configured, with the CA file of the openrc */
	struct secret login_or_sts_token; /* a login's token, or AWS's session token */
	struct secret aws_secret_key, aws_key_id; /* AWS */
	char *service_catalog; /* base URLs by service name, NAME=URL lines; owned */
	char *openstack_compute_regions; /* OpenStack regions with a compute service, one per line, after a new login; owned */
	const char *metadata_host;
	struct secret metadata_token;
	int metadata_retry_limit_ms;			/* 0: a request is sent once */
	enum cloud_ip_delivery_state ip_delivery_state; /* as of the last read of the address */
	struct fault
		ip_delivery_problem;   /* why traffic does not arrive; unused for IP_DELIVERY_OK */
	bool address_in_last_response; /* as of the last read, with or without an owner */
	bool acquiring_address;	       /* the address is being read in order to move it here */
	bool assign_maybe_accepted; /* the provider may have accepted a request to assign the address here */
	bool unassign_was_sent;	       /* and copies of that request may still be open */
	unsigned int failed_attempts;  /* of all requests, if they could be retried */
	bool reads_are_rate_limited;   /* a read has met a rate limit */
	char token_scopes[1024];       /* token_scopes_header of the last response; "" if unknown */
	bool login_already_retried;    /* a rejected login has already been discarded once */
	long long last_api_latency_ms; /* of the API's last response */
	long long last_api_success_at_ns; /* CLOCK_MONOTONIC ns */
	bool address_op_in_progress;	  /* the last read showed an operation on the address */
	struct ip_release_progress ip_release_progress;
	/* Called before a failed request is retried. If it returns true, the request fails. May be NULL. */
	bool (*should_give_up)(struct cloud *cloud);
	/*
	 * Called before each attempt to send a change. If it returns false, the request ends with
	 * API_BUSY and the fault that it has set. It may send reads. May be NULL. While reads and the
	 * change are both rate limited, a result also holds for a prompt second attempt.
	 */
	bool (*may_send_change)(void *data);
	void *may_send_change_data;
	bool must_keep_local_disks; /* a power-off stands in for a reset */
};

/*
 * Checks that the required parameters are set: credentials, unless the instance can have an identity, and
 * those in required_params ("project zone" or NULL). Returns 0, or -EINVAL with the fault naming the parameter.
 * No I/O.
 */
int cloud_check_config(const struct cloud_provider *provider, const struct cloud_config *config,
		       const char *required_params, struct fault *fault);

/*
 * Initializes the cloud and reads the credentials, without sending a request. Returns 0, or -errno
 * with the fault set: FAULT_PERM or FAULT_ARGS for token_file, FAULT_CONFIGURED for a parameter
 * that is too long.
 */
int cloud_open(struct cloud *cloud, const struct cloud_provider *provider,
	       const struct cloud_config *config, const struct deadline *deadline,
	       struct fault *fault);
void cloud_close(struct cloud *cloud);

/* Records that traffic for the address does not arrive, and why. Returns 0. */
#define set_ip_delivery_problem(cloud, state, ...)                                                 \
	((cloud)->ip_delivery_state = (state),                                                     \
	 fault_set(&(cloud)->ip_delivery_problem, FAULT_GENERIC, 0, __VA_ARGS__))

/* Sleeps. Returns 0, or -ETIMEDOUT immediately if the deadline would pass first. */
int cloud_sleep(const struct cloud *cloud, long long milliseconds, struct fault *fault);

/*
 * Returns the delay before the next poll of an operation. It starts short and grows to the provider's
 * interval.
 */
long long cloud_poll_interval_ms(const struct cloud *cloud, unsigned int polls);

/*
 * Returns the delay before repeating a change that was refused as busy. It doubles each time, since the
 * refusal may be permanent, but leaves time for another attempt before the deadline.
 */
long long cloud_busy_backoff_ms(const struct cloud *cloud, unsigned int refusals);

/* Like json_scalar_text_at(), for a path that may contain variables. */
const char *cloud_json_text_at(const struct cloud *cloud, const json_t *response, const char *path,
			       char text[TEMPLATE_VAR_SIZE]);

#define AUTO_CLOUD CLEANUP(cloud_close)

/* SPDX-License-Identifier: BSD-3-Clause */
/* The parsed parameters of a floatip instance. See params.c for their descriptions. */
#pragma once

#include "base/inet.h"
#include "cloud/cloud.h"
#include "ocf/param.h"

enum floatip_stop_mode {
	FLOATIP_STOP_RELEASE,
	FLOATIP_STOP_LEAVE_ASSIGNED,
};

struct floatip_config {
	int provider; /* index into cloud_providers */
	int mode;     /* enum cloud_address_mode or PARAM_UNSET_CHOICE; see floatip_mode() */
	struct inet ip;
	struct cloud_config cloud;
	const char *routing_table, *route_name; /* identify the routes, in place of ip_id */
	long long api_interval_ms;		/* between API queries in monitors */
	long long api_grace_ms;			/* see health_observation.api_grace_ms */
	int stop_mode;				/* enum floatip_stop_mode */
	const char *interface; /* as configured, or NULL; see floatip_interface() */
	const char *iflabel;   /* label for the address, or NULL */
};

extern const struct param floatip_params[];

/* Validates the combination of parameters. Returns 0, or -errno with the fault set. */
int floatip_check_config(const void *config, struct fault *fault);

const struct cloud_provider *floatip_provider(const struct floatip_config *config);

/* Returns the configured mode, or the one that the other parameters imply. */
enum cloud_address_mode floatip_mode(const struct floatip_config *config);

/* Returns the provider's API table for this mode, or NULL if it is not supported. */
const struct cloud_address_api *floatip_address_api(const struct floatip_config *config);

/* Returns the host interface to which the address is added, or NULL. */
const char *floatip_interface(const struct floatip_config *config);

/* Returns the parameters for cloud_open(). The strings are borrowed from the configuration. */
struct cloud_config floatip_cloud_config(const struct floatip_config *config);

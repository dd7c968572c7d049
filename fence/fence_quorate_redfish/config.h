/* SPDX-License-Identifier: BSD-3-Clause */
/* The parsed parameters of fence_quorate_redfish. See params.c for their descriptions. */
#pragma once

#include "fence/fence.h"
#include "ocf/param.h"

struct redfish_config {
	struct fence_config fence; /* must be the first member; see fence/fence.h */
	const char *ip;
	int ipport;
	const char *username, *password, *password_file;
	const char *redfish_uri, *systems_uri, *ca_file;
	bool ssl_insecure, port_as_ip;
};

extern const struct param redfish_params[];

/* Validates the combination of parameters. Returns 0, or -errno with the fault set. */
int redfish_check_config(const void *config, struct fault *fault);

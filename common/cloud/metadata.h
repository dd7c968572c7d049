/* SPDX-License-Identifier: BSD-3-Clause */
/* Queries a cloud's metadata service, which describes the instance without credentials. */
#pragma once

#include <jansson.h>
#include <limits.h>

#include "cloud/cloud.h"

/* Values of cloud->metadata_retry_limit_ms. */
#define METADATA_RETRY_BRIEFLY_MS 1500 /* short, because this host may have no metadata service */
#define METADATA_RETRY_UNTIL_DEADLINE_MS INT_MAX

/*
 * Sets this server's ID, interface, zone and region from the configuration or the metadata service. Returns
 * 0 or -errno.
 */
int metadata_identify_this_server(struct cloud *cloud, struct fault *fault);

/* Sets {private_ip} to the configured value, or to the first address of {nic}. It stays empty if unknown. */
void metadata_resolve_private_ip(struct cloud *cloud);

/*
 * Reads one value. Returns 0; -ENOENT if the provider or the service lacks it; or -errno if the service does
 * not respond.
 */
int metadata_get(struct cloud *cloud, const struct metadata_query *query, struct fault *fault,
		 char value[TEMPLATE_VAR_SIZE]);

/* Like metadata_get(), but returns the whole response as JSON. */
int metadata_get_json(struct cloud *cloud, const struct metadata_query *query, struct fault *fault,
		      json_t **ret_json);

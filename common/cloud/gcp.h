/* SPDX-License-Identifier: BSD-3-Clause */
/* Definitions shared by the Google Compute Engine tables. */
#pragma once

#include "cloud/address_api.h"

#define GCP_PROJECT "/projects/{project}"
#define GCP_INSTANCE "/computeMetadata/v1/instance" /* path prefix in the metadata server */
#define GCP_US "{zone}/instances/{server}"	    /* this server, in the form of {owner} */
#define GCP_NIC "networkInterfaces[name={nic}]"

/* Reads a resource, retrying while the response lacks "kind". Returns as api_run(). */
int gcp_get(struct cloud *cloud, const char *path, struct fault *fault, json_t **ret_answer);

/*
 * Reads all pages of a list, whose path has a query, into one array "items". For an aggregated list of
 * instances, "unreachable" names a zone that did not respond. Returns as api_run().
 */
int gcp_list(struct cloud *cloud, const char *path, struct fault *fault, json_t **ret_answer);

/* Reads all pages of the response to the address's `show` request. */
int gcp_fetch(struct cloud *cloud, struct fault *fault, json_t **ret_answer);

/* Returns the string at a path, or "". */
const char *gcp_text(const json_t *json, const char *path);

extern const struct cloud_address_api gcp_private_address;
extern const struct cloud_address_api gcp_route;

/* Returns 0, or -EIO with the fault set if the API has reported a result of gcp_list() as incomplete. */
int gcp_check_complete(const json_t *list, struct fault *fault);

/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Releases an address that may be this server's only route to the API.
 *
 * The API's confirmation is preferred. If the API stops responding once the request was sent, the
 * metadata service and the acceptance of the request decide.
 */
#pragma once

#include <stdbool.h>

#include "cloud/address.h"

struct cloud;
struct fault;

#define RELEASE_UNCONFIRMED 1

/*
 * Runs address_release(), or address_release_ours() if `ours` is set.
 * Returns 0 if the API confirms the release; RELEASE_UNCONFIRMED, with the
 * API's error in the fault, if only the other evidence does; or -errno.
 */
int release_run(struct cloud *cloud, bool ours, struct fault *fault);

/*
 * Returns whether cloud->release and the metadata service's current response show that the address is
 * released. `last` is set if the API will not be tried again. No I/O.
 */
bool release_is_evident(const struct cloud *cloud, enum address_metadata metadata, bool last);

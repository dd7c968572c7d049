/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The configuration of the cloud fence agents.
 *
 * They are one program with several names. fence_cloud accepts every parameter, including provider.
 * fence_hetzner and the others each serve one provider and accept only its parameters (params.c).
 */
#pragma once

#include <stddef.h>

#include "cloud/cloud.h"
#include "fence/fence.h"
#include "ocf/agent.h"
#include "ocf/param.h"

struct fence_cloud_config {
	struct fence_config fence; /* must be the first member; see fence/fence.h */
	struct cloud_config cloud;
	int provider; /* of fence_cloud only: index into cloud_providers */
};

extern const struct param fence_cloud_params[];

/* Validates the combination of parameters. Returns 0, or -EINVAL with the fault set. */
int fence_cloud_check_config(const struct agent *table, const void *config, struct fault *fault);

/* The description shared by fence_cloud and the agents for single providers. */
#define FENCE_CLOUD_LONGDESC(clouds)                                                               \
	"Fences servers of " clouds " through the provider's API. It powers the server off, "      \
	"and reports success only after the API shows it as off.\n\n"                              \
	"The plug is a server's ID or name. A name that two servers share is refused. Requests "   \
	"that fail temporarily are retried until the timeout. A node whose own server is being "   \
	"stopped does not fence another one. monitor fails if a node of pcmk_host_map or "         \
	"pcmk_host_list cannot be found. A server that also stands for another node is refused."

/* Implements agent.get_symlink. */
bool fence_cloud_get_symlink(size_t n, struct symlink_agent *ret_symlink);

/* Returns the provider that the agent is named after, or for fence_cloud the configured one. */
const struct cloud_provider *fence_cloud_provider(const struct agent *table,
						  const struct fence_cloud_config *config);

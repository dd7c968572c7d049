/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Derives a fence agent for each provider in the registry (cloud/registry.h) from fence_cloud.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

struct agent;
struct agent_variant;
struct cloud_provider;
struct fence_cloud_config;

/* The description shared by fence_cloud and the agents for single providers. */
#define NAMES_TEXT(clouds)                                                                         \
	"Fences servers of " clouds " through the provider's API. It powers the server off, "      \
	"and reports success only after the API shows it as off.\n\n"                              \
	"The plug is a server's ID or name. A name that two servers share is refused. Requests "   \
	"that fail temporarily are retried until the timeout. A node whose own server is being "   \
	"stopped does not fence another one. monitor fails if a node of pcmk_host_map or "         \
	"pcmk_host_list cannot be found. A server that also stands for another node is refused."

/* Implements agent.variant. */
bool names_variant(size_t n, struct agent_variant *ret_variant);

/* Returns the provider that the agent is named after, or for fence_cloud the configured one. */
const struct cloud_provider *names_provider(const struct agent *agent,
					    const struct fence_cloud_config *config);

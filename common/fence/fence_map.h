/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Which nodes Pacemaker would fence with which device, and the plug that it would pass for each.
 * The fence agents and `quorate check` both use this reading of the CIB.
 *
 * Pacemaker passes an agent neither pcmk_host_map, pcmk_host_list nor the device's name. An agent
 * therefore finds its own device as the one whose other parameters equal its input. Templates,
 * references to other attribute sets and rules are not evaluated.
 *
 * Source: Pacemaker's daemons/fenced/fenced_commands.c (build_port_aliases, target_list_type) and
 * lib/fencing/st_actions.c (make_args).
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/attr.h"
#include "base/buf.h"
#include "base/fault.h"

struct fence;
struct fence_input;

#define FENCE_MAP_DEVICES_MAX 1024 /* further devices and mappings are ignored */
#define PLUG_MAPPINGS_MAX 4096

/* A fence device that is not disabled. */
struct fence_device {
	struct buf id, type;
	struct buf params;	      /* a sequence of NAME NUL VALUE NUL */
	uint64_t plug_namespace_hash; /* equal for devices that interpret a plug in the same way */
	bool is_current_device;	      /* its parameters are the agent's input */
	struct fault host_map_error;  /* why Pacemaker misreads its pcmk_host_map */
};

/* A node that a device offers to fence. */
struct plug_mapping {
	const struct fence_device *device;
	char *node;
	char *plug;		   /* "" if the agent receives none */
	bool is_statically_listed; /* by pcmk_host_map or pcmk_host_list; otherwise Pacemaker queries the device */
	/* The node exists, and neither fencing levels nor bans keep the device from fencing it. */
	bool can_fence_node;
	bool shares_level; /* with another device, so Pacemaker replaces a reboot by off and on */
};

struct fence_map {
	struct fence_device *devices;  /* owned */
	struct plug_mapping *mappings; /* owned */
	size_t device_count, mapping_count;
	struct buf nodes;	     /* a sequence of NAME NUL */
	struct buf remote_nodes;     /* those of them that run Pacemaker Remote, likewise */
	long long priority_delay_ms; /* priority-fencing-delay */
	bool fences_by_power_off;    /* stonith-action is not reboot */
};

#define FENCE_MAP_INIT ((struct fence_map){.nodes = BUF_INIT, .remote_nodes = BUF_INIT})

/*
 * Reads a CIB, or the document in which cibadmin returns selected elements. Returns 0, or an error of
 * xml_read() with the fault set and the map empty.
 */
int fence_map_parse_cib(struct fence_map *map, const char *xml, struct fault *fault);

/* Returns the duration in a delay option, or 0 if the text is NULL or invalid. */
long long fence_map_parse_delay_ms(const char *text);

/* Marks the devices whose parameters equal the agent's input as its own. */
void fence_map_mark_own_devices(struct fence_map *map, const struct fence_input *input);

/*
 * Takes the agent's own device from its input, if that contains pcmk_host_map or pcmk_host_list.
 * Otherwise, if `use_cib` is set, queries the CIB. A failure is logged, and leaves the map empty:
 * fencing then proceeds with the plug that Pacemaker has passed.
 */
void fence_map_load(struct fence_map *map, struct fence *fence, const struct fence_input *input,
		    bool use_cib);

/* Returns the node with this name; else the only one that differs by a domain; else NULL. */
const char *fence_map_find_node(const struct fence_map *map, const char *name);

bool fence_map_node_is_remote(const struct fence_map *map, const char *name);

/*
 * Returns the name under which the target would fence the host, or NULL if it cannot. With more than two
 * nodes, only one partition has the quorum that fencing needs.
 */
const char *fence_map_name_for_rival(const struct fence_map *map, const char *target,
				     const char *host_name);

/* Returns the value of a parameter, or NULL if it is unset or empty. */
const char *fence_device_param(const struct fence_device *device, const char *name);

/*
 * Returns the parameter in which Pacemaker passes the target's plug, or NULL if it passes none
 * because pcmk_host_argument is "none" or the device sets that parameter itself.
 */
const char *fence_device_host_argument(const struct fence_device *device);

/* Returns whether Pacemaker fences the node with the action reboot of the device. */
bool fence_mapping_reboots(const struct fence_map *map, const struct plug_mapping *mapping);

void fence_map_release(struct fence_map *map);

#define AUTO_FENCE_MAP CLEANUP(fence_map_release)

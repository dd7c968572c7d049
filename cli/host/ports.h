/* SPDX-License-Identifier: BSD-3-Clause */
/* The facts of host.h that tell who uses, or will use, which TCP ports on this host. */
#pragma once

struct cib;
struct cib_primitive;
struct deadline;
struct record;

void ports_read_facts(const struct cib *cib, const struct deadline *deadline, struct record *facts);

/* Returns whether the resource's server has this process name. */
bool resource_runs_program(const struct cib *cib, const struct cib_primitive *resource,
			   const char *name);

/* Returns whether the init system runs the resource. */
bool is_service_resource(const struct cib_primitive *resource);

/* Returns whether the resource is this systemd unit, or the service of this socket unit. */
bool resource_is_unit(const struct cib_primitive *resource, const char *unit);

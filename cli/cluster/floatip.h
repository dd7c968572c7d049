/* SPDX-License-Identifier: BSD-3-Clause */
/* What the parameters of a floatip resource imply. Each function returns false or NULL for another agent. */
#pragma once

#include "cib/cib.h"

/* `providers` is a list of names, separated by spaces. */
bool is_floatip_at(const struct cib *cib, const struct cib_primitive *resource,
		   const char *providers);

/* Returns whether stop releases the address, and therefore fails if the API does. */
bool floatip_stop_needs_api(const struct cib *cib, const struct cib_primitive *resource);

/* Returns whether the provider translates the address to one that the host always has. */
bool floatip_is_translated(const struct cib *cib, const struct cib_primitive *resource);

/* Returns the interface to which start adds the address, or NULL. */
const char *floatip_host_interface(const struct cib *cib, const struct cib_primitive *resource);

/* Returns whether the parameter's value at the resource's provider stands for one server. */
bool floatip_parameter_names_server(const struct cib *cib, const struct cib_primitive *resource,
				    const char *name);

/* SPDX-License-Identifier: BSD-3-Clause */
/* The node attributes through which one resource controls where another may run. */
#pragma once

#include "cib/cib.h"

/* Returns the first node attribute, other than a built-in one, that a constraint or rule tests; or NULL. */
const char *rule_node_attribute(const xmlNode *element);

/* Returns the id of the primitive whose agent sets that node attribute, or NULL. */
const char *attribute_publisher(const struct cib *cib, const char *attribute);

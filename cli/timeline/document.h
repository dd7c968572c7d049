/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The timeline as JSON. docs/timeline.md lists the keys.
 */
#pragma once

#include <jansson.h>

#include "cli/timeline/failovers.h"

/* Returns a new object with the failovers from index `first` on, or NULL if memory is exhausted. */
json_t *document_build(const struct events *events, const struct failovers *failovers,
		       size_t first);

/* SPDX-License-Identifier: BSD-3-Clause */
/* Collects the input of `quorate status` from the running cluster. */
#pragma once

#include "cli/status/summary.h"

struct fault;

/* The input is valid only during the call. Returns 0 or a positive number. */
typedef int status_consumer(const struct status_input *input, void *data);

/* Returns the consumer's result, or -errno with the fault set; -ENOTCONN if Pacemaker is not running. */
int status_query(status_consumer *consume, void *data, struct fault *fault);

/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Parameters for tests. VALUES("ip", "192.0.2.1", "nic", "eth0") is the context for
 * values_source(), a param_lookup_fn of ocf/params.h. The first value of a name wins. VALUES(NULL)
 * sets no parameters.
 */
#pragma once

#include <stddef.h>

#define VALUES(...) ((const char *const[]){__VA_ARGS__, NULL})

const char *values_source(const char *name, const void *context);

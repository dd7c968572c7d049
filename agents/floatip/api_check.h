/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The result of the last check of API access on a node that does not serve. It is kept in a file, so
 * that monitors and the recovery process, which may poll several times a second, share one request.
 */
#pragma once

#include "base/fault.h"

struct api_check {
	long long age_ms;	      /* -1: there is no result */
	char error[FAULT_REASON_MAX]; /* empty if the check has succeeded */
};

/* A missing file, or one in an unknown format, means that there is no result. */
struct api_check api_check_load(const char *path);

/* Stores a result as of now. A failure to do so only causes another check. */
void api_check_save(const char *path, const char *error);

/* Returns whether to check again. `interval_ms` applies after a success. */
bool api_check_is_due(const struct api_check *check, long long interval_ms);

/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The daemon's clock. It is a separate file so that unit tests can replace it.
 */
#pragma once

long long clock_seconds(void); /* monotonic, like deadline_now() */

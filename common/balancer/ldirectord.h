/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Reads an unmodified ldirectord configuration (ldirectord(8), resource-agents 4.12).
 *
 * Options for logging, mail and ldirectord's own process have no effect and cause a warning. An
 * unsupported option that would change the health checks or the table is an error, reported with
 * file and line.
 */
#pragma once

struct reading;

/*
 * Parses `text`, the contents of reading->file. Returns 0, -EINVAL with the fault set, or -ENOMEM.
 */
int ldirectord_read(struct reading *reading, const char *text);

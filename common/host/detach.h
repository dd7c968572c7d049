/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Lets a forked child of an agent continue after the action has ended.
 */
#pragma once

/*
 * Starts a new session, sets the process name (at most 15 characters), redirects the standard streams to
 * /dev/null, and closes all other descriptors except the two given, which may be -1.
 */
void detach_child(const char *name, int keep, int keep_too);

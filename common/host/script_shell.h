/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Passes an administrator's command to /bin/sh through the environment. In the shell's arguments, a
 * command such as `pgrep -f NAME` would match its own parent.
 */
#pragma once

/*
 * Stores the command in this process's environment, so it is not thread-safe. Returns the argv that
 * runs it in a child, or NULL if memory is exhausted.
 */
const char *const *script_shell_prepare(const char *command);

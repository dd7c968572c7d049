/* SPDX-License-Identifier: BSD-3-Clause */
/* Named network namespaces: the files that ip-netns(8) creates in /run/netns. */
#pragma once

struct fault;

/*
 * Moves the calling thread into the namespace with this name or absolute path. Returns 0; -ENOENT if it
 * does not exist; -EINVAL (FAULT_ARGS) for an invalid name or a file that is not a network namespace;
 * or -EPERM (FAULT_PERM).
 */
int netns_enter(const char *name, struct fault *fault);

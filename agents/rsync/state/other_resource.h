/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Detects another rsync resource on this node with the same port or directory, as happens when a
 * resource is copied. It reads the run records of the instances whose daemon is running.
 */
#pragma once

struct fault;

/* Returns 0, or -EBUSY with a fault that names the instance using this directory. */
int other_resource_check_tree(const char *own_record, const char *directory, struct fault *fault);

/* Sets the fault for a port in use, naming the instance that uses it. Returns -EADDRINUSE. */
int other_resource_blame_port(const char *own_record, int port, struct fault *fault);

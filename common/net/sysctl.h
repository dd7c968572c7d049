/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Per-interface integer sysctls under /proc/sys/net/ipv4/conf and /proc/sys/net/ipv6/conf, in the
 * caller's network namespace (Documentation/networking/ip-sysctl in the kernel source).
 *
 * `family` is AF_INET or AF_INET6. `link` is the interface's primary name, with any dots unescaped,
 * or "all" or "default".
 */
#pragma once

struct fault;

/* Reads a setting. Returns 0, -ENOENT if it does not exist, or another -errno. */
int sysctl_link_read(int family, const char *link, const char *key, struct fault *fault,
		     int *ret_value);

/* Writes a setting. Returns as sysctl_link_read() does. */
int sysctl_link_write(int family, const char *link, const char *key, int value,
		      struct fault *fault);

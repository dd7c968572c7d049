/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Lookups in /etc/hosts only, which are immediate and repeatable because they need no name server.
 */
#pragma once

#include <stdbool.h>

struct inet;

/* Finds the first address of that family for `name`. Returns 0 or -ENOENT. */
int hosts_file_find(const char *name, int family, struct inet *ret_address);

/* Like hosts_file_find(), but searches `text` instead of /etc/hosts. */
int hosts_text_find(const char *text, const char *name, int family, struct inet *ret_address);

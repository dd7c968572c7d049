/* SPDX-License-Identifier: BSD-3-Clause */
/* Validating and resolving host names. */
#pragma once

struct inet;
struct inet_list;

#define HOST_NAME_SIZE 254 /* with the NUL */

/*
 * Returns whether text consists of letters, digits, '-', '_' and dots. It must contain a letter, so
 * that a mistyped address is not taken for a name.
 */
bool host_name_is_valid(const char *text);

/*
 * Appends the addresses that the system resolver finds for name, which may block. family may be
 * AF_UNSPEC. Returns 0, -ENOENT if there is none, -EAGAIN if no name server answers, or -ENOMEM.
 */
int host_name_resolve(const char *name, int family, struct inet_list *list);

/*
 * Finds the first address of that family for `name` in /etc/hosts only, which is immediate and
 * repeatable because it needs no name server. Returns 0 or -ENOENT.
 */
int hosts_file_find(const char *name, int family, struct inet *ret_address);

/* Like hosts_file_find(), but searches `text` instead of /etc/hosts. */
int hosts_text_find(const char *text, const char *name, int family, struct inet *ret_address);

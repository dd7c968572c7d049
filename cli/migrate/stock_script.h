/* SPDX-License-Identifier: BSD-3-Clause */
/* The shell script that converts stock agents: the commands for one cluster, followed by stock_steps.sh. */
#pragma once

#include "base/buf.h"

struct cib;

/* Every converted resource appends lines to several of these. */
struct stock_script {
	struct buf resource_rows, validate_commands, rsc_stop_commands, verify_stopped_commands,
		modify_cib_commands, rsc_start_commands;
	const char *promoted_role;
	bool use_crmsh;
};

struct stock_script stock_script_new(const struct cib *cib, bool use_crmsh);
void stock_script_release(struct stock_script *script);

/* Appends the script, unless it converts nothing. Returns 0 or -ENOMEM. */
int stock_script_print(const struct stock_script *script, struct buf *text);

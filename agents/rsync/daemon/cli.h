/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The administrator's command, quorate-rsync(8).
 */
#pragma once

/* The whole command; the exit status. */
int cli_run(int argc, char **argv);

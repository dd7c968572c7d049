/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The daemon of one instance, which is either a target or the source of a replicated directory.
 *
 * It starts as a target. The nodes' state messages (rsync/state/message.h) form the roster. While there is
 * quorum, a target follows the source with the newest generation. Promotion, demotion and the
 * administrator's requests arrive on the control socket.
 *
 * Each component owns its state and reports through callbacks. Only daemon.c connects the
 * components.
 */
#pragma once

/*
 * Runs until SIGTERM. `record` is the path of the instance's run record, which contains the
 * parameters; the lock and socket paths are derived from it. Returns the exit status.
 */
int daemon_run(const char *record);

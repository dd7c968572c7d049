/* SPDX-License-Identifier: BSD-3-Clause */
/* Access to other processes through proc(5). */
#pragma once

#include <sys/types.h>

struct buf;
struct deadline;

/* Appends the contents of /proc/PID/FILE. Returns 0 or -errno. */
int proc_read(pid_t pid, const char *file, struct buf *text);

/* Returns whether a NUL-separated file, "cmdline" or "environ", contains exactly this entry. */
bool proc_file_has_entry(pid_t pid, const char *file, const char *entry);

/* Visits every process but the caller. Returns the first result other than 0, else 0 or -errno. */
int proc_for_each_other_pid(int (*visit)(pid_t pid, void *data), void *data);

/*
 * Kills every other process whose initial environment contains `mark`, a NAME=VALUE entry, and waits
 * until none is left. Children inherit the mark, so this finds them in any process group or session.
 * Returns 0, -ETIMEDOUT or another -errno.
 */
int proc_kill_by_env(const char *mark, const struct deadline *deadline);

/*
 * Adopts a process's environment, resource limits, umask, cgroup and network namespace, so that
 * children started afterwards run as if it had started them. Returns 0, or -errno if the environment
 * cannot be read. Everything else is best effort.
 */
int proc_adopt_exec_environment(pid_t pid);

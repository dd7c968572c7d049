// SPDX-License-Identifier: BSD-3-Clause
/*
 * spent [-m] PROGRAM ARGUMENT...: runs the program and prints its CPU time from exec to exit in
 * nanoseconds, which equals instructions in the virtual machine. With -m, prints its peak memory in
 * KiB instead.
 */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

int main(int argc, char **argv)
{
	const int memory = argc > 1 && !strcmp(argv[1], "-m");
	struct rusage usage;
	struct timespec spent;
	clockid_t clock;
	siginfo_t info;
	pid_t pid;

	if (argc < 2 + memory)
		return 2;
	pid = fork();
	if (!pid) {
		(void)execv(argv[1 + memory], argv + 1 + memory);
		_exit(127);
	}
	/* The CPU clock of a process remains readable until the process is reaped. */
	if (pid < 0 || waitid(P_PID, (id_t)pid, &info, WEXITED | WNOWAIT) ||
	    clock_getcpuclockid(pid, &clock) || clock_gettime(clock, &spent))
		return 1;
	(void)wait4(pid, NULL, 0, &usage);
	if (info.si_status)
		(void)fprintf(stderr, "status %d\n", info.si_status);
	printf("%lld\n", memory ? usage.ru_maxrss : spent.tv_sec * 1000000000LL + spent.tv_nsec);
	return 0;
}

// SPDX-License-Identifier: BSD-3-Clause
/*
 * An LD_PRELOAD library that counts the operations on directory entries in each iteration of a program's
 * event loop. When the program exits, it writes one line to the file LOOP_WORK_FILE:
 *
 *	most=OPERATIONS_IN_THE_BUSIEST_ITERATION total=OPERATIONS children=PROCESSES_THAT_HAVE_EXITED
 *
 * Other threads and child processes are not observed.
 */

#undef _FORTIFY_SOURCE /* its inline wrappers would conflict with the definitions below */

#include <dirent.h>
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define ORIGINAL(name) ((typeof(&(name)))dlsym(RTLD_NEXT, #name))

struct counts {
	unsigned long in_iteration, most, total, children;
};

static struct counts *thread_counts(void)
{
	static thread_local struct counts counts;

	return &counts;
}

static void count_operation(void)
{
	struct counts *counts = thread_counts();

	counts->total++;
	if (++counts->in_iteration > counts->most)
		counts->most = counts->in_iteration;
}

__attribute__((constructor)) static void hide_from_children(void)
{
	(void)unsetenv("LD_PRELOAD");
}

__attribute__((destructor)) static void report(void)
{
	const struct counts *counts = thread_counts();
	const char *path = getenv("LOOP_WORK_FILE");
	FILE *file = path ? fopen(path, "we") : NULL;

	if (!file)
		return;
	(void)fprintf(file, "most=%lu total=%lu children=%lu\n", counts->most, counts->total,
		      counts->children);
	(void)fclose(file);
}

int epoll_wait(int fd, struct epoll_event *events, int capacity, int timeout)
{
	thread_counts()->in_iteration = 0;
	return ORIGINAL(epoll_wait)(fd, events, capacity, timeout);
}

pid_t waitpid(pid_t pid, int *status, int options)
{
	const pid_t exited = ORIGINAL(waitpid)(pid, status, options);

	thread_counts()->children += exited > 0;
	return exited;
}

struct dirent *readdir(DIR *directory)
{
	struct dirent *entry = ORIGINAL(readdir)(directory);

	count_operation();
	return entry;
}

struct dirent64 *readdir64(DIR *directory)
{
	struct dirent64 *entry = ORIGINAL(readdir64)(directory);

	count_operation();
	return entry;
}

int statx(int directory, const char *path, int flags, unsigned mask, struct statx *result)
{
	count_operation();
	return ORIGINAL(statx)(directory, path, flags, mask, result);
}

int unlinkat(int directory, const char *path, int flags)
{
	count_operation();
	return ORIGINAL(unlinkat)(directory, path, flags);
}

int inotify_rm_watch(int fd, int wd)
{
	count_operation();
	return ORIGINAL(inotify_rm_watch)(fd, wd);
}

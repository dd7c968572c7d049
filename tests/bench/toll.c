/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * toll [-f] [-j JOBS]: measures the cost of commands. Reads one command per line from stdin, with
 * tabs between the words:
 *
 * 	LABEL VARIABLE=VALUE... PROGRAM ARGUMENT...
 *
 * Runs them in that order, JOBS (default 1) at a time, and prints a line when each exits:
 *
 * 	LABEL CPU WALL RSS STATUS
 *
 * CPU and WALL are in microseconds. CPU includes all descendants that were waited for. RSS is the
 * peak of the largest process in KiB; it is exact only with -f, which starts the commands with fork
 * (see job.h). STATUS is the exit status, or 128 plus the signal number.
 *
 * toll adopts the background processes that a command leaves. A line with only a LABEL waits for
 * all of them and prints their total.
 */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include "base/attr.h"
#include "base/deadline.h"
#include "base/num.h"
#include "tests/bench/job.h"

#define JOBS_MAX 16
#define WORDS_MAX 64
#define LABEL_MAX 64

struct running {
	pid_t pid; /* 0: none */
	long long since;
	char label[LABEL_MAX];
};

struct toll {
	struct running jobs[JOBS_MAX];
	size_t limit, count;
	bool forks;
	/* The cost of the adopted processes since the last line with only a label. */
	long long left_cpu;
	long left_rss;
};

static long long cpu_of(const struct rusage *usage)
{
	return (usage->ru_utime.tv_sec + usage->ru_stime.tv_sec) * 1000000LL +
	       usage->ru_utime.tv_usec + usage->ru_stime.tv_usec;
}

static struct running *toll_find(struct toll *toll, pid_t pid)
{
	for (size_t i = 0; i < toll->limit; i++)
		if (toll->jobs[i].pid == pid)
			return &toll->jobs[i];
	return NULL;
}

/* Waits for one child. Returns 0, -ECHILD if there is none, or another -errno. */
static int toll_wait(struct toll *toll)
{
	struct rusage usage;
	long long now;
	struct running *job;
	int status;
	pid_t pid = wait4(-1, &status, 0, &usage);

	if (pid < 0)
		return -errno;
	now = clock_ns(CLOCK_MONOTONIC);
	job = toll_find(toll, pid);
	if (!job) {
		toll->left_cpu += cpu_of(&usage);
		if (usage.ru_maxrss > toll->left_rss)
			toll->left_rss = usage.ru_maxrss;
		return 0;
	}
	printf("%s %lld %lld %ld %d\n", job->label, cpu_of(&usage), (now - job->since) / 1000,
	       usage.ru_maxrss, WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status));
	job->pid = 0;
	toll->count--;
	return 0;
}

static int toll_wait_for_all(struct toll *toll, const char *label)
{
	long long since = clock_ns(CLOCK_MONOTONIC);
	int error;

	while (!(error = toll_wait(toll)))
		;
	if (error != -ECHILD)
		return error;
	if (label)
		printf("%s %lld %lld %ld 0\n", label, toll->left_cpu,
		       (clock_ns(CLOCK_MONOTONIC) - since) / 1000, toll->left_rss);
	toll->left_cpu = 0;
	toll->left_rss = 0;
	return 0;
}

static int toll_start(struct toll *toll, const char *label, char **words)
{
	struct running *running;
	struct job job;
	int error = job_read(words, &job);

	while (!error && toll->count == toll->limit)
		error = toll_wait(toll);
	if (error)
		return error;
	running = toll_find(toll, 0);
	(void)snprintf(running->label, sizeof(running->label), "%s", label);
	running->since = clock_ns(CLOCK_MONOTONIC);
	error = toll->forks ? job_fork(&job, &running->pid) : job_spawn(&job, &running->pid);
	if (!error)
		toll->count++;
	return error;
}

static int toll_line(struct toll *toll, char *line)
{
	char *words[WORDS_MAX + 1];
	size_t count = 0;

	line[strcspn(line, "\n")] = '\0';
	while (line && count < WORDS_MAX)
		words[count++] = strsep(&line, "\t");
	words[count] = NULL;
	if (line)
		return -E2BIG;
	return words[1] ? toll_start(toll, words[0], words + 1) : toll_wait_for_all(toll, words[0]);
}

int main(int argc, char **argv)
{
	struct toll toll = {.limit = 1};
	AUTO_FREE char *line = NULL;
	long long jobs = 1;
	size_t room = 0;
	int option, error = 0;

	while ((option = getopt(argc, argv, "fj:")) != -1)
		if (option == 'f') {
			toll.forks = true;
		} else if (option != 'j' || num_parse(optarg, 1, JOBS_MAX, &jobs)) {
			fprintf(stderr, "usage: toll [-f] [-j JOBS] (at most %d)\n", JOBS_MAX);
			return EXIT_FAILURE;
		}
	toll.limit = (size_t)jobs;
	(void)prctl(PR_SET_CHILD_SUBREAPER, 1);
	while (!error && getline(&line, &room, stdin) > 0)
		error = toll_line(&toll, line);
	if (!error)
		error = toll_wait_for_all(&toll, NULL);
	if (!error)
		return EXIT_SUCCESS;
	fprintf(stderr, "toll: %s\n", strerror(-error));
	return EXIT_FAILURE;
}

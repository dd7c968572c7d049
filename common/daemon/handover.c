// SPDX-License-Identifier: BSD-3-Clause

#include "daemon/handover.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/close_range.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/num.h"

void reexec_pass_number(struct reexec_state *state, const char *key, long long value)
{
	buf_addf(&state->key_value_pairs, "%s=%lld ", key, value);
}

void reexec_pass_fd(struct reexec_state *state, const char *key, int fd)
{
	if (fd < 0 || state->fd_count == REEXEC_FDS_MAX)
		return;
	state->fds[state->fd_count++] = fd;
	reexec_pass_number(state, key, fd);
}

int reexec_daemon(struct reexec_state *state, const char *program, const char *base)
{
	const char *const argv[] = {program, "daemon", base, NULL};
	sigset_t none;
	int r = buf_error(&state->key_value_pairs);

	if (!r && setenv(REEXEC_ENV_VAR, state->key_value_pairs.data, 1))
		r = -errno;
	buf_release(&state->key_value_pairs);
	if (r)
		return r;
	(void)syscall(SYS_close_range, STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC);
	for (size_t i = 0; i < state->fd_count; i++)
		(void)fcntl(state->fds[i], F_SETFD, 0);
	(void)sigemptyset(&none);
	(void)sigprocmask(SIG_SETMASK, &none, NULL);
	(void)execv(program, (char *const *)(uintptr_t)argv);
	return -errno;
}

bool was_started_by_reexec(void)
{
	return getenv(REEXEC_ENV_VAR);
}

/* The KEY=VALUE word is removed by overwriting it with spaces in the environment. */
long long reexec_take_number(const char *key)
{
	char *at = getenv(REEXEC_ENV_VAR), text[32];
	const size_t length = strlen(key);
	long long value;

	for (; at && *at; at += strcspn(at, " ")) {
		const char *word;
		size_t size;

		at += strspn(at, " ");
		if (strncmp(at, key, length) != 0 || at[length] != '=')
			continue;
		word = at + length + 1;
		size = strcspn(word, " ");
		(void)snprintf(text, sizeof(text), "%.*s", (int)size, word);
		memset(at, ' ', length + 1 + size);
		return num_parse(text, 0, LLONG_MAX, &value) ? -1 : value;
	}
	return -1;
}

int reexec_take_fd(const char *key)
{
	const long long value = reexec_take_number(key);

	if (value <= STDERR_FILENO || value > INT_MAX || fcntl((int)value, F_SETFD, FD_CLOEXEC) < 0)
		return -1;
	return (int)value;
}

// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/ledger/state_machine.h"

#include <errno.h>
#include <string.h>

static const struct state_traits state_table[STATE_COUNT] = {
	[STATE_DOWN] = {.name = "down"},
	[STATE_DETACHED] = {.name = "detached", .votes = true},
	[STATE_FOLLOWING] = {.name = "following"},
	[STATE_FROZEN] = {.name = "frozen", .votes = true},
	[STATE_DRAINED] = {.name = "drained", .votes = true},
	[STATE_ELECTED] = {.name = "elected"},
	[STATE_WRITER] = {.name = "writer", .writes = true},
	[STATE_RETIRING] = {.name = "retiring"},
	[STATE_DIVERGED] = {.name = "diverged"},
};

const struct state_traits *state_traits(enum server_state state)
{
	return &state_table[state];
}

int state_parse(const char *name, enum server_state *ret_state)
{
	for (int i = 0; i < STATE_COUNT; i++) {
		if (!strcmp(state_table[i].name, name)) {
			*ret_state = (enum server_state)i;
			return 0;
		}
	}
	return -EINVAL;
}

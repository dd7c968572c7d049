// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/ledger/node_state.h"

#include <errno.h>
#include <string.h>

#include "base/attr.h"
#include "base/line.h"
#include "base/owned_dir.h"
#include "mysql/ledger/ledger.h"

#define NODE_STATE_LIMIT 65536U

void node_state_print(const struct node_state *state, struct buf *text)
{
	ledger_print(&state->ledger, text);
	buf_addf(text, "\nstate=%s partial=%d\n", state_traits(state->state)->name, state->partial);
}

/*
 * Returns whether the text ends with a line feed. Later releases may append further complete lines.
 */
static bool text_ends_a_line(const char *text)
{
	return text[strlen(text) - 1] == '\n';
}

int node_state_parse(struct node_state *state, const char *text)
{
	struct node_state read = {.partial = false};
	AUTO_FREE char *copy = strdup(text);
	char *line, *rest;
	const char *word;
	long long partial = 0;

	if (!copy)
		return -ENOMEM;
	line = strchr(copy, '\n');
	if (!line)
		return -EINVAL;
	*line++ = '\0';
	rest = strchr(line, '\n');
	if (!rest || !text_ends_a_line(rest) || ledger_parse(&read.ledger, copy))
		return -EINVAL;
	*rest = '\0';
	word = fields_take(&line, "state=");
	if (!word || state_parse(word, &read.state) ||
	    fields_take_number(&line, "partial=", 0, 1, &partial) || !line_is_fields(line))
		return -EINVAL;
	read.partial = partial;
	*state = read;
	return 0;
}

int node_state_load(struct node_state *state, int dir)
{
	AUTO_BUF struct buf text = BUF_INIT;
	int r = owned_dir_read(dir, NODE_STATE_FILE, NODE_STATE_LIMIT, &text);

	if (r)
		return r == -EFBIG ? -EINVAL : r;
	if (memchr(text.data, '\0', text.length))
		return -EINVAL;
	return node_state_parse(state, text.data);
}

int node_state_save(const struct node_state *state, int dir)
{
	AUTO_BUF struct buf text = BUF_INIT;
	int r;

	node_state_print(state, &text);
	r = buf_error(&text);
	return r ? r : owned_dir_replace(dir, NODE_STATE_FILE, text.data, text.length);
}

/* State names ---------------------------------------------------------------------------------- */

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

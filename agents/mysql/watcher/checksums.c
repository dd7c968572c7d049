// SPDX-License-Identifier: BSD-3-Clause
/*
 * Passes requests for row checksums from a replica's repair to the primary's watcher, whose child computes
 * them, and passes the answers back (operations/row_comparison.c). The watcher does not read their content.
 *
 * A message is a line on both control sockets and between the watchers: "checksum KIND RECIPIENT CONTENT".
 * It waits at its recipient until a process takes it. A sender has one request outstanding, and repeats
 * it until the receipt arrives, so a message may be replaced or dropped.
 */

#include <errno.h>
#include <string.h>

#include "cluster/peers.h"
#include "mysql/watcher/private.h"

/* Removes `word` and a space from the start of the text. Returns whether it started with them. */
static bool skip_word(const char **text, const char *word)
{
	const size_t length = strlen(word);

	if (strncmp(*text, word, length) != 0 || (*text)[length] != ' ')
		return false;
	*text += length + 1;
	return true;
}

static void queue_request(struct checksum_inbox *inbox, uint32_t sender_id, const char *content)
{
	size_t i = 0;

	while (i < inbox->request_count && inbox->requests[i].sender_id != sender_id)
		i++;
	if (i == ARRAY_SIZE(inbox->requests))
		return;
	if (i == inbox->request_count)
		inbox->request_count++;
	else
		free(inbox->requests[i].content);
	inbox->requests[i] = (struct checksum_request){sender_id, strdup(content)};
}

/* Returns the content of the oldest request, which the caller frees, or NULL. */
static char *take_request(struct checksum_inbox *inbox)
{
	char *content;

	if (!inbox->request_count)
		return NULL;
	content = inbox->requests[0].content;
	inbox->request_count--;
	memmove(inbox->requests, inbox->requests + 1,
		inbox->request_count * sizeof(inbox->requests[0]));
	return content;
}

bool checksums_on_message(struct watcher *w, uint32_t sender_id, const void *bytes, size_t length)
{
	AUTO_FREE char *line = strndup(bytes, length);
	const char *rest = line;

	if (!line || !skip_word(&rest, WATCHER_SEND_CHECKSUM))
		return false;
	if (skip_word(&rest, CHECKSUM_REQUEST)) {
		if (skip_word(&rest, w->local_node) && server_is_writable(w)) {
			queue_request(&w->checksum_inbox, sender_id, rest);
			copy_jobs_start_row_checksums(&w->copy_jobs);
		}
	} else if (skip_word(&rest, CHECKSUM_ANSWER) && skip_word(&rest, w->local_node)) {
		free(w->checksum_inbox.answer);
		w->checksum_inbox.answer = strdup(rest);
	}
	return true;
}

bool checksums_on_request(struct watcher *w, struct control_request *request, const char *line)
{
	const char *rest = line;

	if (skip_word(&rest, WATCHER_SEND_CHECKSUM)) {
		control_send_answer(request,
				    w->peers ? peers_send_ignorable(w->peers, line, strlen(line)) :
					       -ENOTCONN,
				    "");
	} else if (skip_word(&rest, WATCHER_TAKE_CHECKSUM)) {
		AUTO_FREE char *content = strcmp(rest, CHECKSUM_REQUEST) ?
						  TAKE_PTR(w->checksum_inbox.answer) :
						  take_request(&w->checksum_inbox);

		control_send_answer(request, content ? 0 : -ENOMSG, content ? content : "");
	}
	return rest != line;
}

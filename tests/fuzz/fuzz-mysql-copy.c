// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes the input from other nodes and from the processes that make full copies: message headers,
 * requests, progress lines, the options that a backup may inherit, and the backup's stream and log.
 */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/attr.h"
#include "base/deadline.h"
#include "mysql/copy/backup_changes.h"
#include "mysql/copy/backup_options.h"
#include "mysql/copy/copy_process.h"
#include "mysql/copy/stream_filter.h"
#include "mysql/copy/tls.h"
#include "mysql/watcher/output.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void demand(bool holds)
{
	if (!holds)
		abort();
}

static void try_line(const char *text)
{
	AUTO_BUF struct buf said = BUF_INIT;
	struct copy_progress progress;
	struct copy_status line;

	if (copy_process_parse_status(text, &line))
		return;
	demand(strlen(line.peer) < sizeof(line.peer) && strlen(line.phase) < sizeof(line.phase));
	progress = (struct copy_progress){.started_at_ns = clock_ns(CLOCK_MONOTONIC),
					  .bytes_total = line.bytes_total};
	progress.bytes_done = line.bytes_done;
	progress_print(&progress, clock_ns(CLOCK_MONOTONIC), &said);
	demand(!buf_error(&said) && said.length);
}

/* No value can start a line of its own, and so add an option or a group. */
static void try_options(const char *text)
{
	AUTO_BUF struct buf file = BUF_INIT;

	backup_options_filter(text, false, &file);
	for (const char *line = file.data; *line; line = strchr(line, '\n') + 1) {
		demand(!strncmp(line, "loose", strlen("loose")) && strchr(line, '\n'));
		demand(strncmp(line, "loose-tables", strlen("loose-tables")) != 0);
		demand(strncmp(line, "loose-password", strlen("loose-password")) != 0);
	}
}

/* The filter only removes bytes, and its result does not depend on how the stream is divided into messages. */
static void try_stream(const char *stream, size_t size)
{
	AUTO_BUF struct buf whole = BUF_INIT, bytewise = BUF_INIT;
	struct stream_filter filter = {};

	stream_filter_add(&filter, stream, size, &whole);
	filter = (struct stream_filter){};
	for (size_t i = 0; i < size; i++)
		stream_filter_add(&filter, stream + i, 1, &bytewise);
	demand(whole.length <= size && whole.length == bytewise.length &&
	       !memcmp(whole.data, bytewise.data, whole.length));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO_FREE char *text = strndup((const char *)data, size);
	enum copy_message_type kind;
	struct backup_request request;
	size_t length;

	if (size >= COPY_MESSAGE_HEADER_SIZE && !tls_psk_parse_message_header(data, &kind, &length))
		demand(length <= TLS_PSK_MESSAGE_MAX && kind);
	if (!text)
		return 0;
	try_stream((const char *)data, size);
	try_line(text);
	try_options(text);
	demand(backup_changes_find_flush_stage(text, 1) >= 1);
	if (!copy_parse_backup_request(text, &request))
		demand(*request.resource && *request.joiner_node &&
		       !strpbrk(request.joiner_node, " \n"));
	return 0;
}

// SPDX-License-Identifier: BSD-3-Clause

#include "balancer/source.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "balancer/formats.h"
#include "balancer/pool.h"
#include "balancer/reader.h"
#include "base/buf.h"
#include "base/fault.h"
#include "base/file.h"

/* Returns whether the line starts an ldirectord service: "virtual = ..." or "virtual6=...". */
static bool is_ldirectord_virtual_line(const char *line)
{
	if (strncmp(line, "virtual", 7))
		return false;
	line += 7 + (line[7] == '6');
	return line[strspn(line, " \t")] == '=';
}

/* Returns whether the line opens a block, or is an include, a definition or a condition. */
static bool is_keepalived_line(const char *line)
{
	size_t length = strcspn(line, "#!\n");

	if (!strncmp(line, "include", 7) && strchr(" \t", line[7]))
		return true;
	while (length && strchr(" \t\r", line[length - 1]))
		length--;
	return length && (strchr("$@~", line[0]) || line[length - 1] == '{');
}

/*
 * Returns whether the text is in keepalived's format, judging by the keyword of its first service.
 * A file without services is keepalived's if it uses blocks or includes.
 */
static bool is_keepalived_format(const char *text)
{
	bool blocks = false;

	for (; *text; text += strcspn(text, "\n"), text += *text == '\n') {
		text += strspn(text, " \t");
		if (!strncmp(text, "virtual_server", 14))
			return true;
		if (is_ldirectord_virtual_line(text))
			return false;
		blocks |= is_keepalived_line(text);
	}
	return blocks;
}

int lb_config_parse_text(const char *host, const char *name, const char *text,
			 struct lb_config *ret_lb_config, struct fault *fault)
{
	struct config_reader reader = {
		.lb_config = ret_lb_config, .fault = fault, .keepalived_config_id = host};
	int r;

	*ret_lb_config = LB_CONFIG_INIT;
	reader.file_path = pool_strdup(ret_lb_config, name);
	if (!reader.file_path)
		return -ENOMEM;
	r = is_keepalived_format(text) ? keepalived_read(&reader, text) :
					 ldirectord_read(&reader, text);
	r = reader_continue_after_error(&reader, r);
	if (!r)
		r = reader_finish_config(&reader);
	if (!r && !ret_lb_config->service_count)
		r = fault_set(fault, FAULT_ARGS, -EINVAL, "%s: the file defines no virtual service",
			      name);
	/* Only the first error is logged, so append the command that lists the others. */
	if (ret_lb_config->error_count > 1) {
		const struct fault first = *fault;

		(void)fault_set(fault, first.kind, 0,
				"%.170s (%zu more: `quorate-ipvs table` lists them)", first.reason,
				ret_lb_config->error_count - 1);
	}
	return r;
}

int lb_config_read_file(const char *path, struct lb_config *ret_lb_config, struct fault *fault)
{
	AUTO_BUF struct buf raw = BUF_INIT, text = BUF_INIT;
	const bool input = !strcmp(path, "-");
	char reason[FILE_ERROR_TEXT_MAX];
	int r = input ? file_read_fd(STDIN_FILENO, LB_CONFIG_FILE_SIZE_MAX, &raw) :
			file_read_text(path, LB_CONFIG_FILE_SIZE_MAX, &text);

	*ret_lb_config = LB_CONFIG_INIT;
	if (!r && input)
		r = file_decode_text(&raw, &text);
	if (r)
		return fault_set(fault, FAULT_ARGS, r, "%s: %s", path,
				 file_error_text(r, LB_CONFIG_FILE_SIZE_MAX, reason));
	return lb_config_parse_text(NULL, input ? "input" : path, text.data, ret_lb_config, fault);
}

// SPDX-License-Identifier: BSD-3-Clause

#include "balancer/ldirectord.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/buf.h"
#include "base/file.h"
#include "balancer/ldirectord_option.h"
#include "balancer/ldirectord_value.h"
#include "balancer/memory.h"

#define LD_EXECUTED_SIZE (1U << 20) /* maximum size of a file named by execute= */

/*
 * Global options also apply to services that precede them in the file, so services are read in a
 * second pass.
 */
enum ld_pass {
	LD_PASS_FILE,
	LD_PASS_SERVICES
};

static int ld_close(struct ld *ld)
{
	if (!ld->open)
		return 0;
	ld->open = false;
	return reading_go_on(ld->at, ld_virtual_end(&ld->virtual, &ld->global));
}

/* Reports an option that is unknown or in the wrong section, with the fix. */
static int ld_misplaced(const struct ld *ld, const char *name, bool indented)
{
	const int scope = ld_option_scope(name);

	if (!indented && scope)
		return reading_fault(
			ld->at,
			"%s belongs to a virtual service: indent the lines below virtual=", name);
	if (!indented)
		return reading_fault(ld->at, "unknown global option '%.60s'", name);
	if (!ld->open)
		return reading_fault(
			ld->at, "%s is indented but belongs to no virtual service: %s", name,
			scope & LD_FILE ? "remove the indentation" : "write virtual= above it");
	if (scope)
		return reading_fault(ld->at, "%s is a global option: remove the indentation", name);
	return reading_fault(ld->at, "unknown option '%.60s' in a virtual service", name);
}

static int ld_assign(struct ld *ld, enum ld_pass pass, const char *name, const char *value,
		     bool indented)
{
	const bool six = !strcmp(name, "virtual6");

	if (!indented && (six || !strcmp(name, "virtual"))) {
		if (pass == LD_PASS_SERVICES)
			ld->virtual = ld_virtual_begin(ld->at, value, six);
		ld->open = pass == LD_PASS_SERVICES;
		return 0;
	}
	if (indented != (pass == LD_PASS_SERVICES))
		return 0;
	if (!(ld_option_scope(name) & (indented ? LD_SERVICE : LD_FILE)) || indented != ld->open)
		return ld_misplaced(ld, name, indented);
	return ld_option_read(ld, name, value);
}

/* Parses "name = value". Only "supervised" needs no value. */
static int ld_line(struct ld *ld, enum ld_pass pass, char *line)
{
	const bool indented = *line == ' ' || *line == '\t';
	char *name = ld_value_line(line);
	char *end = name + strcspn(name, " \t=");
	char *value = end + strspn(end, " \t");
	int r;

	if (!*name)
		return 0;
	r = indented ? 0 : ld_close(ld);
	if (r)
		return r;
	if (*value == '=')
		value += 1 + strspn(value + 1, " \t");
	else if ((*value || strcmp(name, "supervised") != 0) &&
		 indented == (pass == LD_PASS_SERVICES))
		return reading_fault(ld->at, "'%.60s' is not NAME = VALUE", name);
	*end = '\0';
	return ld_assign(ld, pass, name, value, indented);
}

static int ld_pass(struct ld *ld, enum ld_pass pass, const char *text)
{
	/* CR ends a line only in a classic Mac file, which contains no LF. */
	const char *const ends = strchr(text, '\n') ? "\n" : "\r";
	int r = 0;

	for (ld->at->line = 1; !r && *text; ld->at->line++) {
		const size_t length = strcspn(text, ends);
		char *line = memory_take(ld->at->intent, length + 1);

		if (!line)
			return -ENOMEM;
		memcpy(line, text, length);
		r = reading_go_on(ld->at, ld_line(ld, pass, line));
		text += length + (text[length] != '\0');
	}
	return r ? r : ld_close(ld);
}

/* Adds a file to the list for autoreload. Returns 0, -EEXIST if already listed, or -ENOMEM. */
static int ld_add_file(struct intent *intent, const char *name)
{
	const char **files;
	size_t count = 0;

	for (; intent->files && intent->files[count]; count++)
		if (!strcmp(intent->files[count], name))
			return -EEXIST;
	files = memory_take(intent, (count + 2) * sizeof(*files));
	if (!files)
		return -ENOMEM;
	if (count)
		memcpy(files, intent->files, count * sizeof(*files));
	files[count] = name;
	intent->files = files;
	return 0;
}

static int ld_find_executed(const struct reading *at, const char *name, struct buf *text,
			    const char **ret_path)
{
	static const char *const directories[] = {"/etc/ha.d/", "/etc/ha.d/conf/", ""};
	char path[512];

	for (size_t i = 0; i < ARRAY_SIZE(directories); i++) {
		(void)snprintf(path, sizeof(path), "%s%s", directories[i], name);
		if (file_read_text(path, LD_EXECUTED_SIZE, text))
			continue;
		*ret_path = memory_text(at->intent, path, strlen(path));
		return *ret_path ? 0 : -ENOMEM;
	}
	return reading_fault(at, "execute: cannot find file %.200s, also searched in /etc/ha.d",
			     name);
}

static int ld_file(struct reading *at, const char *text);

/* Merges the services of an execute= file. ldirectord starts a separate process for it instead. */
static int ld_execute(const struct reading *at, const struct ld_text *executed)
{
	AUTO_BUF struct buf text = BUF_INIT;
	struct reading from = *at;
	const char *path = NULL;
	int r;

	from.line = executed->line;
	if (!executed->text)
		return reading_fault(&from, "execute needs the name of a configuration file");
	r = ld_find_executed(&from, executed->text, &text, &path);
	if (r)
		return r;
	from.file = path;
	return ld_file(&from, text.data);
}

static int ld_file(struct reading *at, const char *text)
{
	struct ld ld = {.at = at, .global = LD_OPTIONS_INIT};
	int r = ld_add_file(at->intent, at->file);

	if (r)
		return r == -EEXIST ? 0 : r;
	r = ld_pass(&ld, LD_PASS_FILE, text);
	if (!r)
		r = ld_pass(&ld, LD_PASS_SERVICES, text);
	for (size_t i = 0; !r && i < ld.executed_count; i++)
		r = reading_go_on(at, ld_execute(at, &ld.executed[i]));
	return r;
}

/*
 * Drops services without servers, which ldirectord accepts although they cannot serve clients.
 * After an error, a service may be empty only because its lines could not be parsed.
 */
static void ld_drop_empty(const struct reading *at)
{
	struct intent *intent = at->intent;
	size_t kept = 0;

	for (size_t i = 0; i < intent->service_count; i++)
		kept += intent->services[i].server_count || intent->services[i].fallback_count;
	if (!kept && !intent->problem_count)
		return;
	kept = 0;
	for (size_t i = 0; i < intent->service_count; i++) {
		const struct intent_service *service = &intent->services[i];
		struct reading line = *at;

		if (service->server_count || service->fallback_count) {
			intent->services[kept++] = *service;
			continue;
		}
		line.file = service->file;
		line.line = service->line;
		reading_remark(&line, "the service is ignored: it has no real servers");
	}
	intent->service_count = kept;
}

int ldirectord_read(struct reading *reading, const char *text)
{
	struct reading at = *reading;
	const int r = ld_file(&at, text);

	if (!r)
		ld_drop_empty(reading);
	return r;
}

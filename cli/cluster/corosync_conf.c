// SPDX-License-Identifier: BSD-3-Clause

#include "cli/cluster/corosync_conf.h"

#include <ctype.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "base/fault.h"
#include "base/file.h"
#include "base/text.h"
#include "cib/program.h"
#include "command/memory.h"

#define DEFAULT_TOKEN_TIMEOUT_MS 3000	 /* corosync 3.1's defaults */
#define DEFAULT_TOKEN_COEFFICIENT_MS 650 /* for each node after the second */
#define RECOMMENDED_TOKEN_MS 1000
#define DEFAULT_QDEVICE_SYNC_MS 30000 /* quorum.device.sync_timeout */
#define WHITESPACE " \t\n\v\f\r"
#define COROSYNC_KEY_MAX 256
#define COROSYNC_CONF_SIZE_MAX (1U << 20)

static int corosync_store_setting(struct record *settings, const char *name, const char *value)
{
	const int r = record_set(settings, name, value);

	return r == -EINVAL ? 0 : r;
}

/* The path of the open sections, such as "nodelist.node.0."; node sections are numbered. */
struct section_path {
	char path[COROSYNC_KEY_MAX];
	int next_node_index;
};

static void corosync_section_enter(struct section_path *sections, const char *section)
{
	const size_t length = strlen(sections->path);
	char *end = sections->path + length;

	if (!strcmp(sections->path, "nodelist.") && !strcmp(section, "node"))
		(void)snprintf(end, COROSYNC_KEY_MAX - length, "node.%d.",
			       sections->next_node_index++);
	else
		(void)snprintf(end, COROSYNC_KEY_MAX - length, "%.60s.", section);
}

static void corosync_section_leave(struct section_path *sections)
{
	char *end = sections->path + strlen(sections->path);

	for (bool number = true; number && end > sections->path;) {
		*--end = '\0';
		while (end > sections->path && end[-1] != '.')
			end--;
		number = isdigit((unsigned char)*end);
		*end = '\0';
	}
}

static int corosync_parse_line(struct section_path *sections, char *line, struct record *settings)
{
	char name[COROSYNC_KEY_MAX * 2], *colon = strchr(line, ':');
	const size_t length = strlen(line);

	if (*line == '#')
		return 0;
	if (length && line[length - 1] == '{') {
		line[length - 1] = '\0';
		corosync_section_enter(sections, text_trim(line, WHITESPACE));
	} else if (*line == '}') {
		corosync_section_leave(sections);
	} else if (colon) {
		*colon = '\0';
		(void)snprintf(name, sizeof(name), "%s%.200s", sections->path,
			       text_trim(line, WHITESPACE));
		return corosync_store_setting(settings, name, text_trim(colon + 1, WHITESPACE));
	}
	return 0;
}

int corosync_parse_conf(const char *text, struct record *settings)
{
	AUTO_FREE char *copy = xstrdup(text);
	struct section_path sections = {.next_node_index = 0};
	char *rest = copy, *line;
	int r = 0;

	while (!r && (line = strsep(&rest, "\n")))
		r = corosync_parse_line(&sections, text_trim(line, WHITESPACE), settings);
	return r;
}

int corosync_parse_cmap(const char *text, struct record *settings)
{
	AUTO_FREE char *copy = xstrdup(text);
	char *rest = copy, *line;
	int r = 0;

	while (!r && (line = strsep(&rest, "\n"))) {
		char *type = strstr(line, " ("), *value = strstr(line, ") = ");

		if (!type || !value)
			continue;
		*type = '\0';
		r = corosync_store_setting(settings, line, text_trim(value + 4, WHITESPACE));
	}
	return r;
}

long long corosync_get_number(const struct record *settings, const char *name, long long fallback)
{
	(void)record_get_number(settings, name, 0, INT_MAX, &fallback);
	return fallback;
}

/* Sums "nodelist.node.N.WHAT" over all nodes. Every node has a ring0_addr. */
static long long sum_over_nodes(const struct record *settings, const char *what, long long fallback)
{
	char name[64];
	long long sum = 0;

	for (int n = 0;; n++) {
		(void)snprintf(name, sizeof(name), "nodelist.node.%d.ring0_addr", n);
		if (!record_get(settings, name))
			return sum;
		(void)snprintf(name, sizeof(name), "nodelist.node.%d.%s", n, what);
		sum += corosync_get_number(settings, name, fallback);
	}
}

size_t corosync_node_count(const struct record *settings)
{
	return (size_t)sum_over_nodes(settings, "", 1);
}

long long corosync_total_votes(const struct record *settings)
{
	return sum_over_nodes(settings, "quorum_votes", 1);
}

/* Each node after the second extends the token timeout. */
static struct corosync_timeouts corosync_compute_timeouts(const struct record *settings,
							  long long token, long long coefficient)
{
	const long long more = (long long)corosync_node_count(settings) - 2;
	struct corosync_timeouts timeouts = {.token_ms =
						     token + (more > 0 ? more * coefficient : 0)};

	timeouts.consensus_ms = timeouts.token_ms * 6 / 5;
	timeouts.failure_detection_ms = timeouts.token_ms + timeouts.consensus_ms;
	if (record_get(settings, "quorum.device.model"))
		timeouts.qdevice_sync_ms = corosync_get_number(
			settings, "quorum.device.sync_timeout", DEFAULT_QDEVICE_SYNC_MS);
	return timeouts;
}

struct corosync_timeouts corosync_recommended_timeouts(const struct record *settings)
{
	return corosync_compute_timeouts(settings, RECOMMENDED_TOKEN_MS, 0);
}

struct corosync_timeouts corosync_effective_timeouts(const struct record *settings)
{
	struct corosync_timeouts timeouts = corosync_compute_timeouts(
		settings, corosync_get_number(settings, "totem.token", DEFAULT_TOKEN_TIMEOUT_MS),
		corosync_get_number(settings, "totem.token_coefficient",
				    DEFAULT_TOKEN_COEFFICIENT_MS));

	timeouts.consensus_ms =
		corosync_get_number(settings, "totem.consensus", timeouts.consensus_ms);
	timeouts.token_ms =
		corosync_get_number(settings, "runtime.config.totem.token", timeouts.token_ms);
	timeouts.consensus_ms = corosync_get_number(settings, "runtime.config.totem.consensus",
						    timeouts.consensus_ms);
	timeouts.failure_detection_ms = timeouts.token_ms + timeouts.consensus_ms;
	return timeouts;
}

int corosync_load_file(const char *file, struct fault *fault, struct record *settings)
{
	AUTO_BUF struct buf text = BUF_INIT;
	int r = file_read_text(file, COROSYNC_CONF_SIZE_MAX, &text);
	char reason[FILE_ERROR_TEXT_MAX];

	if (!r)
		r = corosync_parse_conf(text.data, settings);
	return r ? fault_set(fault, FAULT_ARGS, r, "cannot read %s: %s", file,
			     file_error_text(r, COROSYNC_CONF_SIZE_MAX, reason)) :
		   0;
}

void corosync_load(const struct deadline *deadline, struct record *settings)
{
	static const char *const argv[] = {"corosync-cmapctl", NULL};
	AUTO_BUF struct buf text = BUF_INIT;

	if (program_read_output(argv, deadline, NULL, &text))
		(void)corosync_load_file(COROSYNC_CONF_PATH, NULL, settings);
	else
		(void)corosync_parse_cmap(text.data, settings);
}

const char *corosync_node_with_address(const struct record *settings, const char *address)
{
	for (size_t i = 0; i < settings->count; i++) {
		const struct record_kv_pair *setting = &settings->entries[i];
		const char *link = strstr(setting->key, ".ring");
		char key[64];

		if (!link || !starts_with(setting->key, "nodelist.node.") ||
		    strcmp(setting->value, address) != 0)
			continue;
		(void)snprintf(key, sizeof(key), "%.*s.name", (int)(link - setting->key),
			       setting->key);
		return record_get(settings, key);
	}
	return NULL;
}

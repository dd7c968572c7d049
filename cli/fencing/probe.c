// SPDX-License-Identifier: BSD-3-Clause

#include "cli/fencing/probe.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/text.h"
#include "cib/program.h"
#include "command/memory.h"
#include "fence/fence.h"
#include "fence/fence_input.h"
#include "fence/fence_map.h"
#include "host/proc.h"
#include "host/spawn.h"

#define FENCE_AGENT_DIRECTORY "/usr/sbin/" /* where Pacemaker looks for them */
#define FENCER_PROGRAM "/pacemaker-fenced"
#define FENCER_MARK                                                                                \
	"PCMK_service="	       /* makes an agent wait without a limit, and publish its result */
#define PROBE_TIMEOUT_MS 20000 /* the agent gives up earlier, unless its parameters extend that */

/* Other agents may depend on Pacemaker's environment, or do more than read in a monitor. */
static bool is_quorate_agent(const char *type)
{
	return word_list_contains(
		"fence_quorate_redfish fence_cloud fence_quorate_aws fence_quorate_azure fence_quorate_gcp "
		"fence_quorate_openstack fence_digitalocean fence_hetzner fence_linode fence_scaleway "
		"fence_upcloud fence_vultr",
		" ", type);
}

/* Appends the agent's input. Returns false if a value is kept outside the CIB, or does not fit on a line. */
static bool format_input(const struct fence_map *map, const struct plug_mapping *mapping,
			 struct buf *input)
{
	const struct buf *params = &mapping->device->params;

	FOR_EACH_PACKED_STRING(name, params->data, params->length, 2) {
		const char *value = skip_packed_strings(name, 1);

		if (!strncmp(name, "pcmk_", 5) ||
		    word_list_contains("action option plug port quiet verbose verbose_level", " ",
				       name))
			continue;
		if (!strcmp(value, "lrm://") || strchr(name, '\n') || strchr(value, '\n'))
			return false;
		buf_addf(input, "%s=%s\n", name, value);
	}
	/* Outside Pacemaker, a monitor assumes that the node is rebooted. The last value counts. */
	if (fence_device_param(mapping->device, "method") && !fence_mapping_reboots(map, mapping))
		buf_adds(input, "method=onoff\n");
	buf_addf(input, "plug=%s\naction=monitor\n", mapping->plug);
	return !strchr(mapping->plug, '\n');
}

/* Returns a descriptor from which the input can be read, or -1. */
static int open_input(const struct fence_map *map, const struct plug_mapping *mapping)
{
	AUTO_BUF struct buf input = BUF_INIT;
	char path[TEMP_FILE_PATH_MAX];
	AUTO_CLOSE int fd =
		format_input(map, mapping, &input) ? temp_file_create(&input, NULL, path) : -1;

	explicit_bzero(input.data, input.length);
	return fd < 0 || lseek(fd, 0, SEEK_SET) < 0 ? -1 : TAKE_FD(fd);
}

/* The target is empty if the link cannot be read. */
static void read_process_link(pid_t pid, const char *name, char target[PATH_MAX])
{
	char path[64];
	ssize_t length;

	(void)snprintf(path, sizeof(path), "/proc/%d/%s", (int)pid, name);
	length = readlink(path, target, PATH_MAX - 1);
	target[length < 0 ? 0 : length] = '\0';
}

/*
 * Returns 1 after reading the environment of this node's fencer. Root runs a program in it, so the process of
 * another user or of a container does not count.
 */
static int read_environment_if_fencer(pid_t pid, void *environment)
{
	AUTO_BUF struct buf status = BUF_INIT;
	char link[PATH_MAX], own_mounts[PATH_MAX];
	const char *name;

	read_process_link(pid, "exe", link);
	name = strrchr(link, '/') ?: "";
	if (strcmp(name, FENCER_PROGRAM) != 0 && strcmp(name, FENCER_PROGRAM " (deleted)") != 0)
		return 0;
	read_process_link(pid, "ns/mnt", link);
	read_process_link(getpid(), "ns/mnt", own_mounts);
	return *link && !strcmp(link, own_mounts) && !proc_read(pid, "status", &status) &&
	       strstr(status.data, "\nUid:\t0\t0\t") && !proc_read(pid, "environ", environment);
}

/* Returns an allocated list that points into `text`, or NULL if no fencer is found. */
static const char **load_fencer_environment(struct buf *text)
{
	const char **variables;
	size_t count = 0;

	if (proc_for_each_other_pid(read_environment_if_fencer, text) <= 0)
		return NULL;
	variables = (const char **)xcalloc(text->length + 1, sizeof(*variables));
	FOR_EACH_PACKED_STRING(variable, text->data, text->length, 1)
		if (strncmp(variable, FENCER_MARK, strlen(FENCER_MARK)) != 0)
			variables[count++] = variable;
	return variables;
}

/*
 * Pacemaker recognizes a timeout by the same words. An agent also times out when it retries a connection that is
 * refused or has no route, and then quotes libcurl's "Could not connect to server".
 */
static bool may_need_more_time(const char *error)
{
	return strcasestr(error, "timed out") && !strstr(error, "connect to server");
}

static enum fence_probe_result read_warning(const char *output, struct buf *text)
{
	const char *warning = skip_prefix(output, FENCE_WARNING_PREFIX) ?:
				      text_after(output, "\n" FENCE_WARNING_PREFIX);

	if (!warning)
		return FENCE_PROBE_NO_ERROR;
	buf_add(text, warning, strcspn(warning, "\n"));
	return FENCE_PROBE_WARNING;
}

enum fence_probe_result fence_probe_run(const struct fence_map *map,
					const struct plug_mapping *mapping,
					const struct deadline *deadline, struct buf *error)
{
	const struct deadline limit = deadline_capped(deadline, PROBE_TIMEOUT_MS);
	const char *type = mapping->device->type.data, *last_line;
	AUTO_CLOSE int input = !geteuid() && is_quorate_agent(type) ? open_input(map, mapping) : -1;
	AUTO_BUF struct buf output = BUF_INIT, environment = BUF_INIT;
	AUTO_FREE const char **envp = input < 0 ? NULL : load_fencer_environment(&environment);
	char path[64];
	const char *const argv[] = {path, NULL};
	const struct spawn_options options = {.argv = argv,
					      .envp = envp,
					      .stdin_fd = input,
					      .stdout_fd = -1,
					      .die_with_parent = true};
	int status = 0;

	(void)snprintf(path, sizeof(path), FENCE_AGENT_DIRECTORY "%s", type);
	if (input < 0)
		return FENCE_PROBE_NO_ERROR;
	if (access(path, X_OK)) {
		buf_addf(error, "%s is not installed", path);
		return FENCE_PROBE_FAILED;
	}
	if (spawn_run_with_options(&options, &limit, &output, &status))
		return FENCE_PROBE_NO_ERROR;
	if (!status)
		return read_warning(output.data, error);
	/* Warnings precede the error. */
	last_line = output.length ? memrchr(output.data, '\n', output.length - 1) : NULL;
	last_line = last_line ? last_line + 1 : output.data;
	buf_add(error, last_line, strcspn(last_line, "\n"));
	return envp && !may_need_more_time(last_line) ? FENCE_PROBE_FAILED :
							FENCE_PROBE_INCONCLUSIVE;
}

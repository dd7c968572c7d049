// SPDX-License-Identifier: BSD-3-Clause

#include "cluster/node_attribute.h"

#include <fnmatch.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "base/fault.h"
#include "base/line.h"
#include "cluster/pacemaker.h"
#include "host/spawn.h"

bool node_attribute_name_is_valid(const char *name)
{
	static const char allowed[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";

	return strlen(name) <= NODE_ATTRIBUTE_NAME_LENGTH_MAX && !name[strspn(name, allowed)];
}

bool node_attribute_is_reserved(const char *name)
{
	static const char *const patterns[] = {"maintenance",
					       "standby",
					       "shutdown",
					       "terminate",
					       "site-name",
					       "probe_complete",
					       "resource-discovery-enabled",
					       "fail-count-*",
					       "last-failure-*",
					       "master-*"};

	for (size_t i = 0; i < ARRAY_SIZE(patterns); i++)
		if (!fnmatch(patterns[i], name, FNM_CASEFOLD))
			return true;
	return false;
}

static char *copy_as_ascii(const char *value, char copy[FAULT_REASON_MAX])
{
	(void)str_concat(copy, FAULT_REASON_MAX, (const char *const[]){value, NULL});
	for (char *c = copy; *c; c++)
		if ((unsigned char)*c > '~')
			*c = '?';
	return copy;
}

const char *node_attribute_sanitize(const char *value, char copy[FAULT_REASON_MAX])
{
	for (char *c = copy_as_ascii(value, copy); *c; c++)
		if (*c == '\'')
			*c = '"';
	return copy;
}

static int update_attribute(struct pacemaker_command command, const struct deadline *deadline,
			    struct fault *fault)
{
	AUTO_BUF struct buf output = BUF_INIT;
	int status = 0;
	const int r = spawn_run(command.argv, deadline, &output, &status);

	return spawn_check_exit_status(command.tool, r, status, &output, fault);
}

int node_attribute_set(const char *name, const char *value, const struct deadline *deadline,
		       struct fault *fault)
{
	char sanitized[FAULT_REASON_MAX];

	return update_attribute(
		pacemaker_cmd_set_attribute(name, node_attribute_sanitize(value, sanitized)),
		deadline, fault);
}

int node_attribute_set_private(const char *name, const char *value, const struct deadline *deadline)
{
	char sanitized[FAULT_REASON_MAX];

	(void)copy_as_ascii(value, sanitized);
	return update_attribute(pacemaker_cmd_set_private_attribute(name, sanitized, NULL),
				deadline, NULL);
}

/* The output has the form name="NAME" host="NODE" value="VALUE". */
int node_attribute_get(const char *name, const struct deadline *deadline, struct fault *fault,
		       struct buf *value)
{
	static const char marker[] = "\" value=\"";
	const struct pacemaker_command query = pacemaker_cmd_get_attribute(name, NULL);
	AUTO_BUF struct buf output = BUF_INIT;
	int status = 0, r = spawn_run(query.argv, deadline, &output, &status);
	const char *start;

	if (!r && pacemaker_exit_means_unset(spawn_exit_code(status)))
		return 0;
	r = spawn_check_exit_status(query.tool, r, status, &output, fault);
	start = r ? NULL : strstr(output.data, marker);
	if (start) {
		start += strlen(marker);
		buf_add(value, start, (size_t)((strrchr(start, '"') ?: start) - start));
	}
	return r;
}

/* Cuts the next quoted value out of the line. Returns NULL if the key is missing. */
static char *node_attribute_next_field(char **line, const char *key)
{
	char *found = *line ? strstr(*line, key) : NULL;

	if (!found)
		return NULL;
	*line = found + strlen(key);
	return strsep(line, "\"");
}

bool node_attribute_parse_next(char **output, const char **ret_node, const char **ret_value)
{
	static const char marker[] = " value=\"";

	while (*output && **output) {
		char *line = strsep(output, "\n"), *value, *end;

		*ret_node = node_attribute_next_field(&line, " host=\"");
		value = line ? strstr(line, marker) : NULL;
		end = value ? strrchr(value + strlen(marker), '"') :
			      NULL; /* a value may contain quotes */
		if (*ret_node && end) {
			*end = '\0';
			*ret_value = value + strlen(marker);
			return true;
		}
	}
	return false;
}

/* The kernel reports who listens on the socket, so Pacemaker's private protocol is not needed. */
pid_t node_attribute_attrd_pid(void)
{
	/*
	 * libqb listens on an abstract socket whose name is padded with zeros, or on a socket file
	 * if its force-filesystem-sockets option is set.
	 */
	static const struct sockaddr_un addresses[] = {{AF_UNIX, "\0attrd"},
						       {AF_UNIX, "/var/run/attrd"}};
	AUTO_CLOSE int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	struct ucred peer;
	socklen_t size = sizeof(peer);

	for (size_t i = 0; fd >= 0 && i < ARRAY_SIZE(addresses); i++)
		if (!connect(fd, (const struct sockaddr *)&addresses[i], sizeof(addresses[i])) &&
		    !getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size))
			return peer.pid;
	return 0;
}

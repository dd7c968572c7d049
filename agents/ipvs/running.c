// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/running.h"

#include <stdio.h>
#include <string.h>

struct availability running_unchecked(const struct intent_server *server)
{
	bool off = false;

	for (size_t i = 0; i < server->check_count; i++)
		off |= server->checks[i]->kind == CHECK_OFF;
	return (struct availability){.alive = !off, .weight = -1};
}

static const char *running_next(const char *line)
{
	line += strcspn(line, "\n");
	return line + (*line == '\n');
}

/* Returns the status line of the service, or NULL. The indented lines after it are its servers. */
static const char *running_service(const char *status, const struct ipvs_key *key)
{
	char text[IPVS_KEY_TEXT_MAX];
	size_t length;

	(void)ipvs_key_text(key, text);
	length = strlen(text);
	while (*status && (strncmp(status, text, length) || status[length] != ' '))
		status = running_next(status);
	return *status ? status : NULL;
}

static bool running_ends(const char *line, const char *name)
{
	const size_t length = strcspn(line, "\n"), own = strlen(name);

	return length > own && line[length - own - 1] == ' ' &&
	       !strncmp(line + length - own, name, own);
}

/*
 * Returns whether the status line ends with the server's host name. If so, stores the resolved
 * address from that line in `server`.
 */
static bool running_is_named(const char *line, const char *address, struct intent_server *server)
{
	struct inet found;
	char host[IPVS_KEY_TEXT_MAX];
	const char *colon = strrchr(address, ':');
	const bool six = address[0] == '[';

	if (!server->name || !running_ends(line, server->name) || !colon)
		return false;
	(void)snprintf(host, sizeof(host), "%.*s", (int)(colon - address) - 2 * six, address + six);
	if (inet_parse(host, &found) || found.family != server->server.address.family)
		return false;
	server->server.address = found;
	server->unresolved = false;
	return true;
}

static struct availability running_state(const char *line, const char *state)
{
	const char *left = strstr(line, " not in the table");
	const bool gone = left && left < line + strcspn(line, "\n");

	if (!strcmp(state, "drain"))
		return (struct availability){.alive = true, .absent = gone, .weight = 0};
	return (struct availability){
		.alive = !strcmp(state, "alive"), .absent = !strcmp(state, "maint"), .weight = -1};
}

static void running_server(const char *service, struct intent_server *server,
			   struct availability *available)
{
	char text[IPVS_KEY_TEXT_MAX], address[IPVS_KEY_TEXT_MAX], state[16];

	*available = running_unchecked(server);
	if (!service)
		return;
	for (const char *line = running_next(service); *line == ' '; line = running_next(line)) {
		if (sscanf(line, " %*c %79s %15s", address, state) != 2)
			continue;
		if (strcmp(address, ipvs_server_text(&server->server, text)) &&
		    !running_is_named(line, address, server))
			continue;
		*available = running_state(line, state);
		return;
	}
}

void running_apply(const char *status, struct intent *intent, struct availability *available,
		   bool *quorum)
{
	for (size_t i = 0; i < intent->service_count; i++) {
		struct intent_service *s = &intent->services[i];
		const char *line = running_service(status, &s->service.key);

		quorum[i] = line && !running_ends(line, "no quorum");
		for (size_t n = 0; n < s->server_count; n++)
			running_server(line, &s->servers[n], &available[s->servers[n].id]);
		for (size_t n = 0; n < s->fallback_count; n++)
			running_server(line, &s->fallbacks[n], &available[s->fallbacks[n].id]);
	}
}

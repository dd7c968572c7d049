// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes the input of fence agents. The first byte selects the parser:
 *
 * 	0	standard input, read as parameters
 * 	1	arguments, separated by line feeds
 * 	2	the value of plug, for an action that needs it
 * 	3	a URI returned by a BMC
 * 	4	pcmk_host_map and pcmk_host_list
 * 	5	the output of cibadmin
 * 	6	an AWS credentials file
 * 	7	the headers and the body of a BMC's login response
 * 	8	an openrc file or clouds.yaml
 * 	9	a proxy's URL
 * 	10	the fencing history from stonith_admin
 */

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/attr.h"
#include "base/fault.h"
#include "cloud/auth.h"
#include "cloud/openrc.h"
#include "cluster/fence_history.h"
#include "fence/fence_input.h"
#include "fence/fence_map.h"
#include "fence/fence_params.h"
#include "fence_quorate_redfish/connection.h"
#include "http/http.h"
#include "http/proxy.h"
#include "ocf/agent.h"
#include "ocf/params.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

#define WORDS_MAX 16

static int fuzz_status(struct fence *fence, const char *plug, enum fence_power_state *ret_state)
{
	if (!*plug || strpbrk(plug, ",") || strspn(plug, " \t"))
		abort();
	*ret_state = FENCE_OFF;
	return 0;
}

static const struct fence_ops fuzz_ops = {.needs_plug = true, .read_power = fuzz_status};

static const struct param fuzz_params[] = {
	FENCE_PARAMS("50", "5", "5"),
	MISSING_AS_OFF_PARAM,
	{.name = NULL},
};

static const struct agent fuzz_agent = {
	.name = "fence_fuzz",
	.params = fuzz_params,
	.config_size = sizeof(struct fence_config),
	.fence_ops = &fuzz_ops,
};

static void fuzz_params_of(const struct fence_input *input)
{
	struct fault fault = FAULT_INIT;
	void *config = NULL;
	char text[256];

	if (!params_read(&fuzz_agent, fence_input_get, input, &config, &fault))
		params_release(&fuzz_agent, config);
	else if (!*fault.reason)
		abort();
	for (size_t n = 0; params_nth_warning(&fuzz_agent, fence_input_get, input, n, text); n++)
		;
}

static void fuzz_stdin(const char *text, size_t length)
{
	AUTO_FENCE_INPUT struct fence_input input = FENCE_INPUT_INIT;

	(void)fence_input_parse(&input, text, length);
	if (input.length > FENCE_INPUT_MAX)
		abort();
	if (input.pairs)
		fuzz_params_of(&input);
}

static void fuzz_arguments(char *text)
{
	AUTO_FENCE_INPUT struct fence_input input = FENCE_INPUT_INIT;
	char name[] = "fence_fuzz";
	char *argv[WORDS_MAX + 2] = {name};
	struct fault fault = FAULT_INIT;
	int argc = 1;

	while (argc <= WORDS_MAX && *text) {
		argv[argc++] = text;
		text += strcspn(text, "\n");
		if (*text)
			*text++ = '\0';
	}
	if (!fence_input_parse_args(&input, &fuzz_agent, argc, argv, &fault))
		fuzz_params_of(&input);
	else if (!*fault.reason)
		abort();
}

static void fuzz_plug(const char *text)
{
	struct fence_config config = {.plug = text, .plug_separator = ","};
	struct fence fence = {.agent = &fuzz_agent, .action = "monitor", .config = &config};

	fence.deadline = deadline_in(1000);
	(void)fence_run_action(&fence);
}

static void fuzz_uri(const char *text)
{
	struct connection connection = {.base_url = "https://192.0.2.1:443"};
	char uri[CONNECTION_URI_MAX];

	if (!connection_parse_uri(&connection, text, uri) && (uri[0] != '/' || uri[1] == '/'))
		abort();
}

static void fuzz_map(const char *text, bool is_xml)
{
	AUTO_FENCE_INPUT struct fence_input input = FENCE_INPUT_INIT;
	AUTO_FENCE_MAP struct fence_map map = FENCE_MAP_INIT;
	const size_t length = strlen(text);
	struct fence fence = {.agent = NULL};

	if (is_xml && !fence_map_parse_cib(&map, text, NULL))
		fence_map_mark_own_devices(&map, &input);
	if (!is_xml && !fence_input_add(&input, "pcmk_host_map", text, length) &&
	    !fence_input_add(&input, "pcmk_host_list", text, length / 2))
		fence_map_load(&map, &fence, &input, false);
	for (size_t i = 0; i < map.mapping_count; i++)
		if (!*map.mappings[i].node || (map.mappings[i].can_fence_node && !map.nodes.length))
			abort();
}

static void fuzz_profile(const char *text)
{
	AUTO_SECRET struct secret file = SECRET_INIT;

	if (secret_copy(text, NULL, &file))
		return;
	(void)aws_keep_only_profile(&file, "other");
	if (aws_keep_only_profile(&file, NULL))
		abort();
}

static void fuzz_login(const char *text)
{
	AUTO_HTTP_RESPONSE struct http_response response = HTTP_RESPONSE_INIT;
	char uri[CONNECTION_URI_MAX];

	buf_adds(&response.headers, text);
	buf_adds(&response.body, text);
	session_uri_from_login(&response, "/redfish/v1/Sessions", uri);
	if (*uri && (uri[0] != '/' || uri[1] == '/'))
		abort();
}

static void fuzz_openrc(const char *text)
{
	json_t *settings = NULL;

	if (!openrc_parse(text, NULL, NULL, &settings) && !json_is_object(settings))
		abort();
	json_decref(settings);
}

static void fuzz_proxy(const char *text)
{
	struct proxy proxy = PROXY_INIT;

	if (!proxy_parse(&proxy, text, NULL, NULL) && strchr(proxy.url.data, '@'))
		abort();
	proxy_release(&proxy);
}

static void fuzz_history(const char *text)
{
	struct fence_history history;

	/* The empty document must not pass for an empty history. */
	if (!fence_history_parse(text, "n1", &history) && !*text)
		abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO_FREE char *text = NULL;

	if (!size)
		return 0;
	text = malloc(size);
	if (!text)
		return 0;
	memcpy(text, data + 1, size - 1);
	text[size - 1] = '\0';
	switch (data[0]) {
	case 0:
		fuzz_stdin(text, size - 1);
		break;
	case 1:
		fuzz_arguments(text);
		break;
	case 2:
		fuzz_plug(text);
		break;
	case 3:
		fuzz_uri(text);
		break;
	case 4:
	case 5:
		fuzz_map(text, data[0] == 5);
		break;
	case 6:
		fuzz_profile(text);
		break;
	case 7:
		fuzz_login(text);
		break;
	case 8:
		fuzz_openrc(text);
		break;
	case 9:
		fuzz_proxy(text);
		break;
	case 10:
		fuzz_history(text);
		break;
	default:
		break;
	}
	return 0;
}

// SPDX-License-Identifier: BSD-3-Clause
/*
 * Finding a server, reading its power state and changing it. This file replaces api_request() and
 * related functions with scripted responses.
 */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "cloud/api.h"
#include "cloud/cloud.h"
#include "cloud/power.h"
#include "cloud/provider.h"
#include "text/json.h"

#define NO_GPUS                                                                                    \
	{                                                                                          \
		"type=gpus", 0, "{\"droplets\":[]}"                                                \
	}
#define UUID "0a1b2c3d-0000-4000-8000-00000000000a"

struct response {
	const char *asked; /* text that the expanded path must contain */
	int result;
	const char *text;
};

/* The script: the responses, in the order of the requests. */
static struct {
	const struct response *responses;
	size_t count, used;
	int pauses;
	char last[512];
} script;

static void script_run(const struct response *responses, size_t count)
{
	script.responses = responses;
	script.count = count;
	script.used = script.pauses = 0;
}

#define SCRIPT(...)                                                                                \
	script_run((const struct response[]){__VA_ARGS__},                                         \
		   sizeof((const struct response[]){__VA_ARGS__}) / sizeof(struct response))

int api_request(struct cloud *cloud, const struct cloud_request *request, struct fault *fault,
		json_t **ret_json)
{
	AUTO_BUF struct buf path = BUF_INIT;
	const struct response *response = &script.responses[script.used];
	const char *missing;

	assert_non_null(request->method);
	assert_int_equal(template_expand_escaped(&cloud->variables, request->path,
						 TEMPLATE_ESCAPE_URL, &path, &missing),
			 0);
	if (request->body)
		assert_int_equal(template_expand_escaped(&cloud->variables, request->body,
							 TEMPLATE_ESCAPE_JSON, &path, &missing),
				 0);
	(void)snprintf(script.last, sizeof(script.last), "%s", path.data);
	if (script.used >= script.count)
		fail_msg("unexpected: %s", path.data);
	script.used++;
	if (!strstr(path.data, response->asked))
		fail_msg("%s, not %s", path.data, response->asked);
	if (response->result)
		return fault_set(fault, FAULT_GENERIC, response->result, "fake fault");
	if (response->text && ret_json)
		assert_int_equal(
			json_parse(response->text, strlen(response->text), fault, ret_json), 0);
	return 0;
}

int cloud_sleep(const struct cloud *cloud, long long milliseconds, struct fault *fault)
{
	return ++script.pauses > 3 ? -ETIMEDOUT : 0;
}

const char *cloud_json_text_at(const struct cloud *cloud, const json_t *response, const char *path,
			       char text[TEMPLATE_VAR_SIZE])
{
	return path ? json_scalar_text_at(response, path, text, TEMPLATE_VAR_SIZE) : NULL;
}

enum api_async_state api_operation_state(const struct cloud *cloud, const json_t *response,
					 struct fault *fault)
{
	char word[TEMPLATE_VAR_SIZE];

	if (!json_scalar_text_at(response, "action.status", word, sizeof(word)))
		return API_ASYNC_UNKNOWN;
	if (!strcmp(word, "errored")) {
		(void)fault_set(fault, FAULT_GENERIC, 0, "the action ended with '%s'", word);
		return API_ASYNC_FAILED;
	}
	return !strcmp(word, "in-progress") ? API_ASYNC_RUNNING : API_ASYNC_DONE;
}

bool api_save_operation_id(struct cloud *cloud, const json_t *response)
{
	return json_scalar_text_at(response, "action.id", cloud->variables.operation_id,
				   TEMPLATE_VAR_SIZE) != NULL;
}

int api_await_operation(struct cloud *cloud, const struct cloud_request *poll,
			const json_t *response, struct fault *fault)
{
	return api_operation_state(cloud, response, fault) == API_ASYNC_DONE ? 0 :
									       API_OUTCOME_UNKNOWN;
}

static struct cloud with(const struct cloud_provider *provider)
{
	static const struct deadline later = {.at_ns = INT64_MAX};

	return (struct cloud){.provider = provider, .deadline = &later};
}

static int select_plug(struct cloud *cloud, const char *plug, enum power_state *ret_state)
{
	struct fault fault = FAULT_INIT;
	int r = power_resolve_plug(cloud, plug, &fault, ret_state);

	assert_int_equal(script.used, script.count);
	if (r)
		assert_string_not_equal(fault.reason, "");
	return r;
}

static void test_selects_server_by_id(void **state)
{
	struct cloud cloud = with(&cloud_digitalocean);
	enum power_state is;

	SCRIPT({"/v2/droplets/42", 0, "{\"droplet\":{\"status\":\"active\"}}"});
	assert_int_equal(select_plug(&cloud, "42", &is), 0);
	assert_int_equal(is, POWER_ON);
	assert_string_equal(cloud.variables.server, "42");
	SCRIPT({"/v2/droplets/42", 0, "{\"droplet\":{\"status\":\"off\"}}"});
	assert_int_equal(select_plug(&cloud, "42", &is), 0);
	assert_int_equal(is, POWER_OFF);
	SCRIPT({"/v2/droplets/42", 0, "{\"droplet\":{\"status\":\"archive\"}}"});
	assert_int_equal(select_plug(&cloud, "42", &is), 0);
	assert_int_equal(is, POWER_IN_TRANSITION);
}

static void test_selects_server_by_name(void **state)
{
	struct cloud cloud = with(&cloud_digitalocean);
	enum power_state is;

	SCRIPT({"name=web-1", 0,
		"{\"droplets\":[{\"id\":7,\"name\":\"web-10\",\"status\":\"off\"},"
		"{\"id\":8,\"name\":\"web-1\",\"status\":\"active\"}]}"},
	       NO_GPUS);
	assert_int_equal(select_plug(&cloud, "web-1", &is), 0);
	assert_int_equal(is, POWER_ON);
	assert_string_equal(cloud.variables.server, "8");
	SCRIPT({"name=web-1", 0, "{\"droplets\":[]}"}, NO_GPUS);
	assert_int_equal(select_plug(&cloud, "web-1", &is), 0);
	assert_int_equal(is, POWER_NOT_FOUND);
	/* A name that looks like an id. */
	SCRIPT({"/v2/droplets/42", API_NOT_FOUND, NULL},
	       {"per_page=200&page=1", 0,
		"{\"droplets\":[{\"id\":8,\"name\":\"42\",\"status\":\"off\"}]}"},
	       NO_GPUS);
	assert_int_equal(select_plug(&cloud, "42", &is), 0);
	assert_int_equal(is, POWER_OFF);
	assert_string_equal(cloud.variables.server, "8");
}

/*
 * A list contains one type of server. All types must be listed, or a running one would seem absent.
 */
static void test_name_lookup_searches_every_server_type(void **state)
{
	struct cloud cloud = with(&cloud_digitalocean);
	enum power_state is;

	SCRIPT({"type=droplets&name=web", 0, "{\"droplets\":[]}"},
	       {"type=gpus&name=web", 0,
		"{\"droplets\":[{\"id\":9,\"name\":\"web\",\"status\":\"active\"}]}"});
	assert_int_equal(select_plug(&cloud, "web", &is), 0);
	assert_int_equal(is, POWER_ON);
	assert_string_equal(cloud.variables.server, "9");
	SCRIPT({"type=droplets", 0, "{\"droplets\":[]}"}, {"type=gpus", -EIO, NULL});
	assert_int_equal(select_plug(&cloud, "web", &is), -EIO);
	SCRIPT({"type=droplets", 0, "{\"droplets\":[{\"id\":8,\"name\":\"web\"}]}"},
	       {"type=gpus", 0, "{\"droplets\":[{\"id\":9,\"name\":\"web\"}]}"});
	assert_int_equal(select_plug(&cloud, "web", &is), -EEXIST);
}

/* For APIs whose filter ignores case. An exact match takes precedence. */
static void test_server_name_with_exact_case_takes_precedence(void **state)
{
	static const char both[] = "{\"droplets\":[{\"id\":7,\"name\":\"WEB\"},"
				   "{\"id\":8,\"name\":\"web\"},{\"id\":9,\"name\":\"Web\"}]}";
	struct cloud cloud = with(&cloud_digitalocean);
	enum power_state is;

	SCRIPT({"name=Web-1", 0, "{\"droplets\":[{\"id\":8,\"name\":\"web-1\"}]}"}, NO_GPUS);
	assert_int_equal(select_plug(&cloud, "Web-1", &is), 0);
	assert_string_equal(cloud.variables.server, "8");
	SCRIPT({"name=web", 0, both}, NO_GPUS);
	assert_int_equal(select_plug(&cloud, "web", &is), 0);
	assert_string_equal(cloud.variables.server, "8");
	SCRIPT({"name=wEb", 0, both}, NO_GPUS);
	assert_int_equal(select_plug(&cloud, "wEb", &is), -EEXIST);
	cloud = with(&cloud_hetzner);
	SCRIPT({"name=Web-1", 0, "{\"servers\":[{\"id\":8,\"name\":\"web-1\"}]}"});
	assert_int_equal(select_plug(&cloud, "Web-1", &is), 0);
	assert_int_equal(is, POWER_NOT_FOUND);
}

static void test_rejects_ambiguous_server_name(void **state)
{
	struct cloud cloud = with(&cloud_digitalocean);
	enum power_state is;

	SCRIPT({"page=1", 0,
		"{\"droplets\":[{\"id\":7,\"name\":\"web\",\"status\":\"off\"}],\"links\":{\"pages\":"
		"{\"next\":\"https://api.digitalocean.com/v2/droplets?per_page=1&page=2&name=web\"}}}"},
	       {"page=2", 0, "{\"droplets\":[{\"id\":8,\"name\":\"web\",\"status\":\"off\"}]}"},
	       NO_GPUS);
	assert_int_equal(select_plug(&cloud, "web", &is), -EEXIST);
	/* A server that appears on two pages counts once. */
	SCRIPT({"page=1", 0,
		"{\"droplets\":[{\"id\":5,\"name\":\"x\"},{\"id\":7,\"name\":\"web\",\"status\":\"off\"}],"
		"\"links\":{\"pages\":{\"next\":\"https://a/?page=2\"}}}"},
	       {"page=2", 0, "{\"droplets\":[{\"id\":7,\"name\":\"web\",\"status\":\"off\"}]}"},
	       NO_GPUS);
	assert_int_equal(select_plug(&cloud, "web", &is), 0);
	assert_int_equal(is, POWER_OFF);
}

/* An ID is absent only if the list lacks it too. A failed query does not mean absent. */
static void test_server_id_is_missing_only_if_server_list_also_lacks_it(void **state)
{
	struct cloud cloud = with(&cloud_digitalocean);
	enum power_state is = POWER_ON;

	SCRIPT({"/v2/droplets/42", API_NOT_FOUND, NULL},
	       {"per_page=200", 0, "{\"droplets\":[{\"id\":8,\"name\":\"x\"}]}"}, NO_GPUS);
	assert_int_equal(select_plug(&cloud, "42", &is), 0);
	assert_int_equal(is, POWER_NOT_FOUND);
	SCRIPT({"/v2/droplets/42", API_NOT_FOUND, NULL},
	       {"per_page=200", 0,
		"{\"droplets\":[{\"id\":42,\"name\":\"x\",\"status\":\"active\"}]}"},
	       NO_GPUS);
	assert_int_equal(select_plug(&cloud, "42", &is), 0);
	assert_int_equal(is, POWER_ON);
	SCRIPT({"/v2/droplets/42", -EACCES, NULL});
	assert_int_equal(select_plug(&cloud, "42", &is), -EACCES);
	SCRIPT({"/v2/droplets/42", API_NOT_FOUND, NULL}, {"per_page=200", -EACCES, NULL});
	assert_int_equal(select_plug(&cloud, "42", &is), -EACCES);
	SCRIPT({"/v2/droplets/42", API_NOT_FOUND, NULL}, {"per_page=200", API_NOT_FOUND, NULL});
	assert_int_equal(select_plug(&cloud, "42", &is), -EIO);
	SCRIPT({"name=web", 0, "{}"}, {"name=web", 0, "{\"servers\":[]}"}, {"name=web", 0, "[]"},
	       {"name=web", 0, "7"});
	assert_int_equal(select_plug(&cloud, "web", &is), -ETIMEDOUT);
	SCRIPT({"/v2/droplets/42", 0, "{}"},
	       {"/v2/droplets/42", 0, "{\"droplet\":{\"status\":\"\"}}"},
	       {"/v2/droplets/42", 0, "{\"droplet\":{\"status\":\"off\"}}"});
	assert_int_equal(select_plug(&cloud, "42", &is), 0);
	assert_int_equal(is, POWER_OFF);
}

static void count(const char *id, const char *name, enum power_state state, void *data)
{
	++*(int *)data;
}

static int list(const struct cloud_provider *provider, int *ret_count)
{
	struct cloud cloud = with(provider);
	struct fault fault = FAULT_INIT;
	int r;

	(void)template_var_set(cloud.variables.zone, "z");
	(void)template_var_set(cloud.variables.project, "p");
	*ret_count = 0;
	r = power_list_servers(&cloud, NULL, &fault, count, ret_count);
	assert_int_equal(script.used, script.count);
	return r;
}

static void test_server_list_follows_pagination(void **state)
{
	int n;

	SCRIPT({"page=1", 0,
		"{\"servers\":[{\"id\":1}],\"meta\":{\"pagination\":{\"next_page\":2}}}"},
	       {"page=2", 0,
		"{\"servers\":[{\"id\":2}],\"meta\":{\"pagination\":{\"next_page\":null}}}"});
	assert_int_equal(list(&cloud_hetzner, &n), 0);
	assert_int_equal(n, 2);
	SCRIPT({"page=1", 0, "{\"data\":[{\"id\":1}]}"}, {"page=2", API_NOT_FOUND, NULL});
	assert_int_equal(list(&cloud_linode, &n), 0);
	assert_int_equal(n, 1);
	SCRIPT({"limit=500", 0,
		"{\"servers\":[{\"id\":\"a\"}],\"servers_links\":[{\"rel\":\"next\","
		"\"href\":\"https://c/servers/detail?limit=1&marker=0a1b\"}]}"},
	       {"marker=0a1b", 0, "{\"servers\":[{\"id\":\"b\"}]}"});
	assert_int_equal(list(&cloud_openstack, &n), 0);
	assert_int_equal(n, 2);
	SCRIPT({"maxResults", 0,
		"{\"kind\":\"compute#instanceList\",\"nextPageToken\":\"t\","
		"\"items\":[{\"name\":\"a\"}]}"},
	       {"pageToken=t", 0, "{\"kind\":\"compute#instanceList\"}"});
	assert_int_equal(list(&cloud_gcp, &n), 0);
	assert_int_equal(n, 1);
	SCRIPT({"page=1", 0,
		"{\"servers\":[{\"id\":1}],\"meta\":{\"pagination\":{\"next_page\":1}}}"});
	assert_int_equal(list(&cloud_hetzner, &n), -ELOOP);
	/* An unparsable next-page link is an error, not the end of the list. */
	SCRIPT({"limit=500", 0,
		"{\"servers\":[],\"servers_links\":[{\"rel\":\"next\",\"href\":\"https://c/?after=1\"}]}"});
	assert_int_equal(list(&cloud_openstack, &n), -EBADMSG);
	SCRIPT({"page=1", 0, "{\"data\":[{\"id\":1}]}"}, {"page=2", 0, "{\"data\":[{\"id\":1}]}"});
	assert_int_equal(list(&cloud_linode, &n), -ELOOP);
}

/* EC2's page tokens are hundreds of characters long. A truncated one would end the list early. */
static void test_long_page_token_is_never_truncated(void **state)
{
	char text[PAGE_TOKEN_SIZE + 200], token[PAGE_TOKEN_SIZE + 1];
	int n;

	memset(token, 'x', sizeof(token));
	token[PAGE_TOKEN_SIZE - 1] = '\0';
	(void)snprintf(text, sizeof(text),
		       "{\"DescribeInstancesResponse\":{\"requestId\":\"r\",\"nextToken\":\"%s\"}}",
		       token);
	SCRIPT({"MaxResults=500", 0, text},
	       {"NextToken=xxx", 0, "{\"DescribeInstancesResponse\":{\"requestId\":\"r\"}}"});
	assert_int_equal(list(&cloud_aws, &n), 0);
	token[PAGE_TOKEN_SIZE - 1] = 'x';
	token[PAGE_TOKEN_SIZE] = '\0';
	(void)snprintf(text, sizeof(text),
		       "{\"DescribeInstancesResponse\":{\"requestId\":\"r\",\"nextToken\":\"%s\"}}",
		       token);
	SCRIPT({"MaxResults=500", 0, text});
	assert_int_equal(list(&cloud_aws, &n), -EMSGSIZE);
}

static void test_lists_instances_of_all_aws_reservations(void **state)
{
	int n;

	SCRIPT({"DescribeInstances", 0,
		"{\"DescribeInstancesResponse\":{\"requestId\":\"r\",\"reservationSet\":{\"item\":["
		"{\"instancesSet\":{\"item\":[{\"instanceId\":\"i-1\"},{\"instanceId\":\"i-2\"}]}},"
		"{\"instancesSet\":{\"item\":[{\"instanceId\":\"i-3\"}]}}]}}}"});
	assert_int_equal(list(&cloud_aws, &n), 0);
	assert_int_equal(n, 3);
	SCRIPT({"DescribeInstances", 0,
		"{\"DescribeInstancesResponse\":{\"requestId\":\"r\",\"reservationSet\":\"\"}}"});
	assert_int_equal(list(&cloud_aws, &n), 0);
	assert_int_equal(n, 0);
}

static void test_power_request_progress_is_reported_as_running_failed_or_unknown(void **state)
{
	struct cloud cloud = with(&cloud_digitalocean);
	struct fault fault = FAULT_INIT;
	struct power_operation action;

	(void)template_var_set(cloud.variables.server, "42");
	SCRIPT({"power_off", 0, "{\"action\":{\"id\":9,\"status\":\"in-progress\"}}"},
	       {"/v2/actions/9", 0, "{\"action\":{\"id\":9,\"status\":\"in-progress\"}}"},
	       {"/v2/actions/9", 0, "{\"action\":{\"id\":9,\"status\":\"errored\"}}"},
	       {"/v2/actions/9", API_NOT_FOUND, NULL}, {"power_off", API_BUSY, NULL},
	       {"power_off", API_NOT_FOUND, NULL}, {"power_off", 0, "{}"},
	       {"power_on", -EACCES, NULL});
	assert_int_equal(power_request_state(&cloud, POWER_OFF, &action, &fault), 0);
	assert_int_equal(power_poll_operation(&cloud, &action, &fault), API_ASYNC_RUNNING);
	assert_int_equal(fault.kind, 0);
	assert_int_equal(power_poll_operation(&cloud, &action, &fault), API_ASYNC_FAILED);
	assert_non_null(strstr(fault.reason, "errored"));
	assert_int_equal(power_poll_operation(&cloud, &action, &fault), API_ASYNC_UNKNOWN);
	assert_int_equal(power_request_state(&cloud, POWER_OFF, &action, &fault), API_BUSY);
	assert_int_equal(power_request_state(&cloud, POWER_OFF, &action, &fault),
			 API_OUTCOME_UNKNOWN);
	assert_int_equal(power_request_state(&cloud, POWER_OFF, &action, &fault), 0);
	assert_int_equal(power_poll_operation(&cloud, &action, &fault), API_ASYNC_UNKNOWN);
	assert_int_equal(power_request_state(&cloud, POWER_ON, &action, &fault), -EACCES);
	assert_int_equal(script.used, script.count);
}

/* States in which a server does not run, but will or may run again without a further request. */
static void test_busy_or_transitioning_server_is_not_reported_as_plain_on_or_off(void **state)
{
	static const struct {
		const struct cloud_provider *provider;
		const char *text;
		enum power_state is;
	} cases[] = {
		{&cloud_digitalocean, "{\"droplet\":{\"status\":\"off\",\"locked\":true}}",
		 POWER_OFF_BUT_BUSY},
		{&cloud_digitalocean, "{\"droplet\":{\"status\":\"off\",\"locked\":false}}",
		 POWER_OFF},
		{&cloud_hetzner, "{\"server\":{\"status\":\"running\",\"locked\":true}}",
		 POWER_ON_BUT_BUSY},
		{&cloud_linode, "{\"status\":\"stopped\"}", POWER_IN_TRANSITION},
		{&cloud_openstack,
		 "{\"server\":{\"status\":\"SHUTOFF\",\"OS-EXT-STS:task_state\":\"powering-on\"}}",
		 POWER_OFF_BUT_BUSY},
		{&cloud_openstack,
		 "{\"server\":{\"status\":\"ACTIVE\",\"OS-EXT-STS:task_state\":\"powering-off\"}}",
		 POWER_STOPPING},
		{&cloud_azure,
		 "{\"statuses\":[{\"code\":\"ProvisioningState/updating\"},{\"code\":\"PowerState/stopped\"}]}",
		 POWER_OFF_BUT_BUSY},
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct cloud cloud = with(cases[i].provider);
		enum power_state is;

		(void)template_var_set(cloud.variables.server, "42");
		(void)template_var_set(cloud.variables.project, "p");
		(void)template_var_set(cloud.variables.resource_group, "g");
		SCRIPT({"42", 0, cases[i].text});
		assert_int_equal(power_read_state(&cloud, NULL, &is), 0);
		assert_int_equal(is, cases[i].is);
	}
}

static int cycle(const struct cloud_provider *provider)
{
	struct cloud cloud = with(provider);
	struct fault fault = FAULT_INIT;
	int r;

	(void)template_var_set(cloud.variables.server, "42");
	r = power_cycle(&cloud, &fault);
	if (r && r != -ENOTSUP)
		assert_string_not_equal(fault.reason, "");
	assert_int_equal(script.used, script.count);
	return r;
}

static void test_power_cycle_returns_enotsup_unless_api_confirms_completion(void **state)
{
	static const char on[] = "{\"droplet\":{\"status\":\"active\"}}";

	SCRIPT({"droplets/42", 0, on},
	       {"power_cycle", 0, "{\"action\":{\"status\":\"completed\"}}"});
	assert_int_equal(cycle(&cloud_digitalocean), 0);
	SCRIPT({"droplets/42", 0, on}, {"power_cycle", 0, "{\"action\":{\"status\":\"errored\"}}"});
	assert_int_equal(cycle(&cloud_digitalocean), -ENOTSUP);
	SCRIPT({"droplets/42", 0, on}, {"power_cycle", 0, "{}"});
	assert_int_equal(cycle(&cloud_digitalocean), -ENOTSUP);
	SCRIPT({"droplets/42", 0, on}, {"power_cycle", API_OUTCOME_UNKNOWN, NULL});
	assert_int_equal(cycle(&cloud_digitalocean), -ENOTSUP);
	SCRIPT({"droplets/42", 0, on}, {"power_cycle", API_BUSY, NULL},
	       {"droplets/42", 0, "{\"droplet\":{\"status\":\"off\"}}"});
	assert_int_equal(cycle(&cloud_digitalocean), -ENOTSUP);
	script_run(NULL, 0);
	assert_int_equal(cycle(&cloud_vultr), -ENOTSUP);
}

/* A name is recognized as an ID if the server is queried directly before the list. */
static void test_recognizes_server_id_formats(void **state)
{
	static const struct {
		const struct cloud_provider *provider;
		const char *plug;
		bool id;
	} cases[] = {
		{&cloud_hetzner, "42", true},	   {&cloud_hetzner, "42a", false},
		{&cloud_vultr, UUID, true},	   {&cloud_vultr, "web", false},
		{&cloud_aws, "i-0abc", true},	   {&cloud_aws, "i-web", false},
		{&cloud_aws, "i-", false},	   {&cloud_gcp, "web", true},
		{&cloud_openstack, UUID, true},	   {&cloud_openstack, "0a1b2c3d", false},
		{&cloud_linode, "../../x", false},
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct cloud cloud = with(cases[i].provider);
		enum power_state is;

		(void)template_var_set(cloud.variables.zone, "z");
		(void)template_var_set(cloud.variables.project, "p");
		SCRIPT({"", -EIO, NULL});
		assert_int_equal(power_resolve_plug(&cloud, cases[i].plug, NULL, &is), -EIO);
		assert_int_equal(
			!strcmp(cloud.variables.page_token, "") && !strstr(script.last, "name=") &&
				!strstr(script.last, "Filter") && !strstr(script.last, "label=") &&
				strcmp(script.last, "/linode/instances"),
			cases[i].id);
	}
}

/* The fields that every provider's table must set. */
static void test_every_provider_sets_required_table_fields(void **state)
{
	for (const struct cloud_provider *const *p = cloud_providers; *p; p++) {
		const struct cloud_power_api *api = (*p)->power_api;

		assert_non_null(api->read_server.method);
		assert_non_null(api->power_on.method);
		assert_non_null(api->power_off.method);
		assert_non_null(api->check_login.method);
		assert_non_null(api->list_servers.method);
		assert_non_null(api->state_field);
		assert_non_null(api->on_states[0]);
		assert_non_null(api->off_states[0]);
		assert_non_null(api->id_field);
		assert_true(api->find_by_name.method || api->id_format == CLOUD_SERVER_ID_IS_NAME);
		assert_true(!api->poll_operation.method || (*p)->operation_running_states);
		for (const struct cloud_provider *const *earlier = cloud_providers; earlier < p;
		     earlier++)
			assert_string_not_equal((*earlier)->name, (*p)->name);
		assert_string_equal(cloud_provider_names[p - cloud_providers], (*p)->name);
		assert_non_null((*p)->fence_agent.name);
		assert_non_null((*p)->fence_agent.vendor_url);
		assert_non_null((*p)->fence_agent.example_params);
		assert_non_null((*p)->fence_agent.help);
	}
}

/* floatip offers every provider, so each must define address requests. */
static void test_floatip_provider_names_are_the_providers_with_floating_ip_api(void **state)
{
	const char *const *name = cloud_provider_names;

	for (const struct cloud_provider *const *p = cloud_providers; *p; p++)
		if ((*p)->floating_api && (*p)->floating_api->read_address.method)
			assert_string_equal(*name++, (*p)->name);
	assert_null(*name);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_name_lookup_searches_every_server_type),
		cmocka_unit_test(test_server_name_with_exact_case_takes_precedence),
		cmocka_unit_test(test_long_page_token_is_never_truncated),
		cmocka_unit_test(
			test_busy_or_transitioning_server_is_not_reported_as_plain_on_or_off),
		cmocka_unit_test(test_selects_server_by_id),
		cmocka_unit_test(test_selects_server_by_name),
		cmocka_unit_test(test_rejects_ambiguous_server_name),
		cmocka_unit_test(test_server_id_is_missing_only_if_server_list_also_lacks_it),
		cmocka_unit_test(test_server_list_follows_pagination),
		cmocka_unit_test(test_lists_instances_of_all_aws_reservations),
		cmocka_unit_test(
			test_power_request_progress_is_reported_as_running_failed_or_unknown),
		cmocka_unit_test(test_power_cycle_returns_enotsup_unless_api_confirms_completion),
		cmocka_unit_test(test_recognizes_server_id_formats),
		cmocka_unit_test(test_every_provider_sets_required_table_fields),
		cmocka_unit_test(
			test_floatip_provider_names_are_the_providers_with_floating_ip_api),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

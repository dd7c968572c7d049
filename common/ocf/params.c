// SPDX-License-Identifier: BSD-3-Clause

#include "ocf/params.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "base/buf.h"
#include "base/fault.h"
#include "base/line.h"
#include "base/log.h"
#include "base/num.h"
#include "base/secret.h"
#include "ocf/agent.h"

#define QUOTED_VALUE_LENGTH_MAX 40 /* maximum length of an invalid value quoted in an error */

const char *params_getenv(const char *name, const void *context)
{
	char key[128];

	return STR_CONCAT(key, "OCF_RESKEY_", name) < sizeof(key) ? getenv(key) : NULL;
}

const struct param *params_find(const struct agent *agent, const char *name)
{
	for (const struct param *p = agent->params; p->name; p++)
		if (!strcmp(p->name, name))
			return p;
	return NULL;
}

const char *param_supplied_value(const char *name, param_lookup_fn source, const void *context)
{
	const char *text = source(name, context);

	return text && *text ? text : NULL;
}

const char *param_effective_value(const struct agent *agent, const struct param *param,
				  param_lookup_fn source, const void *context)
{
	const char *text = param_supplied_value(param->name, source, context);

	for (const struct param *p = agent->params; !text && p->name; p++)
		if (p->support == PARAM_ALIAS && !strcmp(p->alias_or_reason, param->name))
			text = param_supplied_value(p->name, source, context);
	return text ? text : param->default_value;
}

static int invalid_value_error(const struct param *p, const char *text, struct fault *fault,
			       const char *wanted)
{
	return fault_set(fault, FAULT_CONFIGURED, -EINVAL, "%s must be %s, not '%.*s'", p->name,
			 wanted, QUOTED_VALUE_LENGTH_MAX, text);
}

static bool parse_boolean(int (*cmp)(const char *, const char *), const char *text, bool *ret_value)
{
	static const char *const yes[] = {"yes", "true", "1", "on", "ja", "y", "t"};
	static const char *const no[] = {"no", "false", "0", "off", "nein", "n", "f"};

	for (size_t i = 0; i < ARRAY_SIZE(yes); i++) {
		*ret_value = !cmp(text, yes[i]);
		if (*ret_value || !cmp(text, no[i]))
			return true;
	}
	return false;
}

bool param_text_is_false(const char *text)
{
	bool value;

	return text && parse_boolean(strcasecmp, text, &value) && !value;
}

static int parse_choice(const struct param *p, const char *text, int *ret_index,
			struct fault *fault)
{
	AUTO_BUF struct buf wanted = BUF_INIT;

	for (int i = 0; p->choices[i]; i++)
		if (!strcmp(p->choices[i], text)) {
			*ret_index = i;
			return 0;
		}
	buf_adds(&wanted, "one of");
	for (int i = 0; p->choices[i]; i++)
		buf_addf(&wanted, " %s", p->choices[i]);
	return invalid_value_error(p, text, fault, wanted.data);
}

/* Parses a PARAM_INTEGER or a PARAM_DURATION. */
static int parse_number(const struct param *p, const char *text, void *field, struct fault *fault)
{
	const bool duration = p->type == PARAM_DURATION;
	char wanted[128];
	long long value = 0;
	const int r = duration ? num_parse_duration_or_days(text, &value) :
				 num_parse(text, p->min, p->max, &value);

	if (r || value < p->min || value > p->max) {
		(void)snprintf(wanted, sizeof(wanted),
			       duration ?
				       "a duration from %ldms to %ldms (for example 10s or 500ms)" :
				       "a whole number from %ld to %ld",
			       p->min, p->max);
		return invalid_value_error(p, text, fault, wanted);
	}
	if (duration)
		*(long long *)field = value;
	else
		*(long *)field = (long)value;
	return 0;
}

static int param_parse_addresses(const struct param *p, const char *text, struct inet_list *list,
				 struct fault *fault)
{
	char shown[INET_TEXT_MAX];
	const char *at = text;
	size_t length = 0;
	int r = inet_list_parse(text, list, &at, &length);

	if (r == -EINVAL)
		return fault_set(fault, FAULT_CONFIGURED, r,
				 "%s: '%.*s' is not an IPv4 or IPv6 address with optional /prefix",
				 p->name, (int)MIN(length, QUOTED_VALUE_LENGTH_MAX), at);
	if (r)
		return fault_set(fault, FAULT_GENERIC, r, "%s: out of memory", p->name);
	for (size_t i = 0; i < list->count; i++)
		if (inet_list_find(list, &list->items[i]) != &list->items[i])
			return fault_set(fault, FAULT_CONFIGURED, -EINVAL, "%s lists %s twice",
					 p->name, inet_text_no_prefix(&list->items[i], shown));
	return 0;
}

static int parse_value(const struct param *p, const char *text, void *field, struct fault *fault)
{
	long long port;

	switch (p->type) {
	case PARAM_STRING:
		*(const char **)field = text;
		return 0;
	case PARAM_INTEGER:
	case PARAM_DURATION:
		return parse_number(p, text, field, fault);
	case PARAM_PORT:
		if (num_parse(text, 1, 65535, &port))
			return invalid_value_error(p, text, fault, "a port from 1 to 65535");
		*(int *)field = (int)port;
		return 0;
	case PARAM_BOOLEAN:
		/* strcmp() first: defaults are lowercase, and strcasecmp() has to load locale tables. */
		if (parse_boolean(strcmp, text, field) || parse_boolean(strcasecmp, text, field))
			return 0;
		return invalid_value_error(p, text, fault, "true or false");
	case PARAM_CHOICE:
		return parse_choice(p, text, field, fault);
	case PARAM_ADDRESS:
		if (inet_parse(text, field))
			return invalid_value_error(p, text, fault, "an IPv4 or IPv6 address");
		return 0;
	case PARAM_ADDRESSES:
		return param_parse_addresses(p, text, field, fault);
	case PARAM_PATH:
	case PARAM_SECRET_FILE:
		*(const char **)field = text;
		return *text == '/' ? 0 : invalid_value_error(p, text, fault, "an absolute path");
	}
	return 0;
}

static int param_read(const struct agent *agent, const struct param *p, param_lookup_fn source,
		      const void *context, char *config, struct fault *fault)
{
	const char *text;

	if (p->support == PARAM_REFUSED && param_supplied_value(p->name, source, context))
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL, "%s: %s", p->name,
				 p->alias_or_reason);
	if (p->support != PARAM_SUPPORTED)
		return 0;
	text = param_effective_value(agent, p, source, context);
	if (text)
		return parse_value(p, text, config + p->field_offset, fault);
	if (p->required)
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL, "%s must be given: %s", p->name,
				 p->brief);
	/* The other types are unset if they are zero. */
	if (p->type == PARAM_INTEGER)
		*(long *)(config + p->field_offset) = PARAM_UNSET;
	else if (p->type == PARAM_DURATION)
		*(long long *)(config + p->field_offset) = PARAM_UNSET;
	else if (p->type == PARAM_CHOICE)
		*(int *)(config + p->field_offset) = PARAM_UNSET_CHOICE;
	return 0;
}

int params_read(const struct agent *agent, param_lookup_fn source, const void *context,
		void **ret_config, struct fault *fault)
{
	char *config = calloc(1, agent->config_size);
	int r = 0;

	if (!config)
		return fault_no_memory(fault);
	for (const struct param *p = agent->params; !r && p->name; p++)
		r = param_read(agent, p, source, context, config, fault);
	if (!r && agent->check_config)
		r = agent->check_config(config, fault);
	if (!r && agent->check_symlink_config)
		r = agent->check_symlink_config(agent, config, fault);
	if (r) {
		params_release(agent, config);
		return r;
	}
	*ret_config = config;
	return 0;
}

void params_release(const struct agent *agent, void *config)
{
	if (!config)
		return;
	for (const struct param *p = agent->params; p->name; p++)
		if (p->support == PARAM_SUPPORTED && p->type == PARAM_ADDRESSES)
			inet_list_release((struct inet_list *)((char *)config + p->field_offset));
	free(config);
}

const char *params_nth_warning(const struct agent *agent, param_lookup_fn source,
			       const void *context, size_t n, char text[256])
{
	for (const struct param *p = agent->params; p->name; p++) {
		if (p->support != PARAM_ALIAS && p->support != PARAM_IGNORED)
			continue;
		if (!param_supplied_value(p->name, source, context) || n--)
			continue;
		(void)snprintf(text, 256,
			       p->support == PARAM_ALIAS ? "%s is a deprecated name: use %s" :
							   "%s has no effect: %s",
			       p->name, p->alias_or_reason);
		return text;
	}
	return NULL;
}

void params_warn_about_empty_url(const struct agent *agent, param_lookup_fn source,
				 const void *context, const struct log *log)
{
	const char *url = source("api_url", context);

	if (url && !*url && params_find(agent, "api_url"))
		log_line(
			log, LOG_WARNING,
			"api_url is set but empty, so the provider's default endpoint is used; set a URL or remove the parameter");
}

int params_check_secret_files(const struct agent *agent, const void *config, struct fault *fault)
{
	for (const struct param *p = agent->params; p->name; p++) {
		const char *path;
		int r;

		if (p->type != PARAM_SECRET_FILE || p->support != PARAM_SUPPORTED)
			continue;
		path = *(const char *const *)((const char *)config + p->field_offset);
		r = path ? secret_check_permissions(path, fault) : 0;
		if (r) {
			fault_prepend(fault, "%s: ", p->name);
			return r;
		}
	}
	return 0;
}

struct param_subset {
	const struct agent *agent;
	param_lookup_fn lookup;
	const void *lookup_context;
	bool *param_is_included; /* for each row of the agent's table: whether its value is used */
};

static const char *param_subset_get(const char *name, const void *context)
{
	const struct param_subset *subset = context;
	const struct param *row = params_find(subset->agent, name);

	if (!row || !subset->param_is_included[row - subset->agent->params])
		return NULL;
	return subset->lookup(name, subset->lookup_context);
}

/* Whether the parameter, or the one that an alias stands for, identifies the resource. */
static bool param_identifies_resource(const struct agent *agent, const struct param *row)
{
	if (row->support == PARAM_ALIAS)
		row = params_find(agent, row->alias_or_reason);
	return row && row->support == PARAM_SUPPORTED && (row->required || row->unique_group);
}

int params_read_valid_subset(const struct agent *agent, param_lookup_fn source, const void *context,
			     void **ret_config)
{
	struct param_subset subset = {agent, source, context, NULL};
	AUTO_FREE bool *included = NULL;
	void *config = NULL, *extended;
	size_t count = 0;
	int r;

	while (agent->params[count].name)
		count++;
	subset.param_is_included = included = calloc(count + 1, sizeof(*included));
	if (!included)
		return -ENOMEM;
	for (size_t i = 0; i < count; i++)
		included[i] = param_identifies_resource(agent, &agent->params[i]);
	r = params_read(agent, param_subset_get, &subset, &config, NULL);
	if (r)
		return r;
	for (size_t i = 0; i < count; i++) {
		if (included[i] || !source(agent->params[i].name, context))
			continue;
		included[i] = true;
		if (params_read(agent, param_subset_get, &subset, &extended, NULL)) {
			included[i] = false;
			continue;
		}
		params_release(agent, config);
		config = extended;
	}
	*ret_config = config;
	return 0;
}

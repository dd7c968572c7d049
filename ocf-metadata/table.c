// SPDX-License-Identifier: BSD-3-Clause
/*
 * Validates an agent's table, beyond what the compiler checks, so that `make metadata` reports a missing
 * text, an invalid default, or two monitors with the same interval.
 */

#include <errno.h>
#include <string.h>
#include <wordexp.h>

#include "base/fault.h"
#include "base/num.h"
#include "ocf/agent.h"
#include "ocf/params.h"
#include "render.h"

static int table_error(struct fault *fault, const char *what, const char *name, const char *why)
{
	return fault_set(fault, FAULT_CONFIGURED, -EINVAL, "%s %s: %s", what, name, why);
}

static const char *description_error(const char *brief, const char *help)
{
	if (!brief || !*brief || strchr(".\n", brief[strlen(brief) - 1]))
		return ".brief must be a phrase without a full stop";
	if (!help || !*help || !strchr(".!?", help[strlen(help) - 1]))
		return ".help must consist of complete sentences";
	return NULL;
}

static bool is_valid_identifier(const char *name, bool allow_hyphens)
{
	return strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789_-") == strlen(name) &&
	       strspn(name, "0123456789_-") == 0 && (allow_hyphens || !strchr(name, '-'));
}

static const char *supported_param_error(const struct agent *agent, const struct param *p)
{
	const char *why = description_error(p->brief, p->help);

	if (p->alias_or_reason)
		return ".alias_or_reason is only for deprecated parameters";
	if (why)
		return why;
	if (p->required && p->default_value)
		return "a required parameter cannot have a default";
	if (p->type == PARAM_CHOICE && (!p->choices || !p->choices[0]))
		return ".choices is empty";
	if ((p->type == PARAM_INTEGER || p->type == PARAM_DURATION) && p->min >= p->max)
		return ".min must be less than .max";
	if (p->reloadable && !agent_find_action(agent, "reload-agent"))
		return "reloadable, but there is no action reload-agent";
	return NULL;
}

static const char *deprecated_param_error(const struct agent *agent, const struct param *p)
{
	const struct param *target;

	if (!p->alias_or_reason || !*p->alias_or_reason)
		return ".alias_or_reason is missing";
	if (p->required || p->default_value)
		return "a deprecated parameter cannot be required or have a default";
	target = resolve_alias(agent, p);
	if (p->support == PARAM_ALIAS && (!target || target->support != PARAM_SUPPORTED))
		return ".alias_or_reason is not the name of a current parameter";
	return NULL;
}

static bool short_option_is_taken(const struct agent *agent, const struct param *param)
{
	for (const struct param *p = agent->params; param->short_option && p != param; p++)
		if (p->short_option == param->short_option)
			return true;
	return param->short_option && strchr("hV", param->short_option);
}

static int agent_table_check_params(const struct agent *agent, struct fault *fault)
{
	if (!agent->params->name)
		return table_error(fault, "agent", agent->name, "no parameters are defined");
	for (const struct param *p = agent->params; p->name; p++) {
		const char *why = p->support == PARAM_SUPPORTED ? supported_param_error(agent, p) :
								  deprecated_param_error(agent, p);

		if (short_option_is_taken(agent, p))
			why = "duplicate short option";
		if (!is_valid_identifier(p->name, agent->fence_ops && p->support == PARAM_ALIAS))
			why = "use only lowercase letters, digits and underscores";
		if (params_find(agent, p->name) != p)
			why = "duplicate name";
		if (why)
			return table_error(fault, "parameter", p->name, why);
	}
	return 0;
}

static const char *action_row_error(const struct action *action)
{
	long long timeout, interval = 0;

	if (!action->timeout || num_parse_duration(action->timeout, &timeout) || timeout <= 0)
		return "timeout must be a duration";
	if (action->interval && num_parse_duration(action->interval, &interval))
		return "interval must be a duration";
	if (action->role && strcmp(action->role, "Promoted") != 0 &&
	    strcmp(action->role, "Unpromoted") != 0)
		return "role must be Promoted or Unpromoted";
	if (!strcmp(action->name, "monitor") && interval <= 0)
		return "a monitor needs an interval";
	return NULL;
}

/* Pacemaker identifies a recurring action by its name and interval alone. */
static bool same_name_and_interval(const struct action *a, const struct action *b)
{
	long long first, second;

	return !strcmp(a->name, b->name) && a->interval && b->interval &&
	       !num_parse_duration(a->interval, &first) &&
	       !num_parse_duration(b->interval, &second) && first == second;
}

static int agent_table_check_promotable(const struct agent *agent, struct fault *fault)
{
	bool promote = agent_find_action(agent, "promote"),
	     demote = agent_find_action(agent, "demote");
	bool plain = false, promoted = false;

	for (const struct action *a = agent->actions; a->name; a++) {
		if (strcmp(a->name, "monitor") != 0)
			continue;
		plain = plain || !a->role;
		promoted = promoted || (a->role && !strcmp(a->role, "Promoted"));
	}
	if (!plain)
		return table_error(fault, "action", "monitor",
				   "a monitor without a role is required");
	if (promote != demote)
		return table_error(fault, "agent", agent->name, "define both promote and demote");
	if (promote != promoted)
		return table_error(fault, "action", "monitor",
				   "define both promote and a monitor for the Promoted role");
	return 0;
}

static int agent_table_check_actions(const struct agent *agent, struct fault *fault)
{
	static const char *const needed[] = {"start", "stop", "monitor", "meta-data",
					     "validate-all"};

	for (const struct action *a = agent->actions; a->name; a++) {
		const char *why = action_row_error(a);

		for (const struct action *b = agent->actions; !why && b != a; b++)
			if (same_name_and_interval(a, b))
				why = "two rows have the same interval";
		if (why)
			return table_error(fault, "action", a->name, why);
	}
	for (size_t i = 0; i < ARRAY_SIZE(needed); i++)
		if (!agent_find_action(agent, needed[i]))
			return table_error(fault, "action", needed[i], "this action is required");
	return agent_table_check_promotable(agent, fault);
}

/* A param_lookup_fn whose context is the words of an example, each with its "=" replaced by a NUL. */
static const char *example_param_value(const char *name, const void *context)
{
	const wordexp_t *words = context;

	for (char **word = words->we_wordv; *word; word++)
		if (!strcmp(*word, name))
			return *word + strlen(name) + 1;
	return NULL;
}

/* Parses the example, which has shell syntax, as a configuration. That also validates every default. */
static int agent_table_check_example(const struct agent *agent, struct fault *fault)
{
	CLEANUP(wordfree) wordexp_t words = {0};
	void *config = NULL;
	int r;

	if (!agent->example_params)
		return table_error(fault, "agent", agent->name, ".example_params is missing");
	if (wordexp(agent->example_params, &words, WRDE_NOCMD | WRDE_UNDEF))
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "example: expected NAME=VALUE words");
	for (char **word = words.we_wordv; *word; word++) {
		char *value = *word;
		const char *name = strsep(&value, "=");

		if (!value || !*name)
			return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
					 "example: expected NAME=VALUE words");
		if (!params_find(agent, name))
			return table_error(fault, "example", name, "no such parameter");
	}
	r = params_read(agent, example_param_value, &words, &config, fault);
	params_release(agent, config);
	return r;
}

int agent_table_check(const struct agent *agent, struct fault *fault)
{
	const char *why = description_error(agent->brief, agent->help);
	int r;

	if (!agent->name || !is_valid_identifier(agent->name, false))
		return table_error(fault, "agent", "name",
				   "use only lowercase letters, digits and underscores");
	if (why)
		return table_error(fault, "agent", agent->name, why);
	r = agent_table_check_params(agent, fault);
	if (!r && agent->fence_ops && !agent->vendor_url)
		r = table_error(fault, "agent", agent->name, ".vendor_url is missing");
	if (!r && !agent->fence_ops)
		r = agent_table_check_actions(agent, fault);
	if (!r)
		r = agent_table_check_example(agent, fault);
	return r;
}

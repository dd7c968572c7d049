// SPDX-License-Identifier: BSD-3-Clause
/*
 * The command line of a fence agent: getopt_long(3) options and --help, from the parameter table.
 */

#include <errno.h>
#include <getopt.h>
#include <stdio.h>
#include <string.h>

#include "base/fault.h"
#include "base/version.h"
#include "fence/fence.h"
#include "fence/fence_input.h"
#include "ocf/agent.h"

#define GETOPT_OPTIONS_MAX 64
#define OPTION_NAME_MAX 48
#define LONG_OPTION_BASE 256 /* getopt value of the first parameter; short options are below it */
#define USAGE_OPTION_WIDTH 42

struct getopt_tables {
	const struct param *params[GETOPT_OPTIONS_MAX];
	char long_names[GETOPT_OPTIONS_MAX][OPTION_NAME_MAX];
	struct option long_options[GETOPT_OPTIONS_MAX + 1];
	char short_options[2 * GETOPT_OPTIONS_MAX + 2];
	int count;
};

static const struct param builtin_options[] = {
	{.name = "help", .type = PARAM_BOOLEAN, .short_option = 'h'},
	{.name = "version", .type = PARAM_BOOLEAN, .short_option = 'V'},
};

static void getopt_add_param(struct getopt_tables *options, const struct param *param)
{
	const bool flag = param->type == PARAM_BOOLEAN;
	size_t used = strlen(options->short_options);
	char *name;

	if (options->count >= GETOPT_OPTIONS_MAX || strchr(param->name, '-'))
		return;
	name = options->long_names[options->count];
	(void)snprintf(name, OPTION_NAME_MAX, "%s", param->name);
	for (char *c = name; *c; c++)
		*c = *c == '_' ? '-' : *c;
	options->params[options->count] = param;
	options->long_options[options->count] = (struct option){
		.name = name,
		.has_arg = flag ? no_argument : required_argument,
		.val = LONG_OPTION_BASE + options->count,
	};
	options->count++;
	if (param->short_option)
		(void)snprintf(options->short_options + used, sizeof(options->short_options) - used,
			       "%c%s", param->short_option, flag ? "" : ":");
}

static const struct param *getopt_find_param(const struct getopt_tables *options, int value)
{
	if (value >= LONG_OPTION_BASE)
		return options->params[value - LONG_OPTION_BASE];
	for (int i = 0; i < options->count; i++)
		if (options->params[i]->short_option == value)
			return options->params[i];
	return NULL;
}

static int getopt_error(char **argv, int value, struct fault *fault)
{
	const char *word = argv[optind - 1];

	/* Print only the option's name: its value might be a secret. */
	if (optopt && optopt < LONG_OPTION_BASE)
		return fault_set(fault, FAULT_ARGS, -EINVAL,
				 value == ':' ? "-%c needs a value: see --help" :
						"unknown option -%c: see --help",
				 optopt);
	return fault_set(fault, FAULT_ARGS, -EINVAL,
			 value == ':' ? "%.*s needs a value: see --help" :
					"unknown option %.*s: see --help",
			 (int)strcspn(word, "="), word);
}

int fence_input_parse_args(struct fence_input *input, const struct agent *agent, int argc,
			   char **argv, struct fault *fault)
{
	struct getopt_tables options = {.short_options = ":"};
	int value, r;

	for (const struct param *p = agent->params; p->name; p++)
		getopt_add_param(&options, p);
	for (size_t i = 0; i < ARRAY_SIZE(builtin_options); i++)
		getopt_add_param(&options, &builtin_options[i]);
	optind = 0;
	while ((value = getopt_long(argc, argv, options.short_options, options.long_options,
				    NULL)) >= 0) {
		const struct param *param = getopt_find_param(&options, value);
		const char *text = optarg ?: "1"; /* a Boolean option takes no argument */

		if (!param)
			return getopt_error(argv, value, fault);
		r = fence_input_add(input, param->name, text, strlen(text));
		if (param->secret && optarg)
			explicit_bzero(optarg, strlen(optarg));
		if (r)
			return fault_set(fault, FAULT_ARGS, r, "the arguments are too long");
	}
	if (optind < argc)
		return fault_set(fault, FAULT_ARGS, -EINVAL,
				 "unexpected argument that is not an option: see --help");
	return 0;
}

void fence_format_option(const struct param *param, char text[128])
{
	static const char *const placeholders[] = {[PARAM_INTEGER] = "number",
						   [PARAM_DURATION] = "seconds",
						   [PARAM_PORT] = "port",
						   [PARAM_PATH] = "path",
						   [PARAM_SECRET_FILE] = "path"};
	int used;

	text[0] = '\0';
	if (strchr(param->name, '-'))
		return;
	used = param->short_option ? snprintf(text, 128, "-%c, ", param->short_option) : 0;
	used += snprintf(text + used, 128 - used, "--%.40s", param->name);
	for (char *c = text; *c; c++)
		*c = *c == '_' ? '-' : *c;
	if (param->type != PARAM_BOOLEAN)
		(void)snprintf(text + used, 128 - used, "=[%.40s]",
			       placeholders[param->type] ?: param->name);
}

void fence_usage_print(const struct agent *agent)
{
	const char *action;

	(void)printf("%s %s - %s\n\n"
		     "Usage: %s [OPTION ...]\n"
		     "       (without options: NAME=VALUE lines on standard input)\n\n"
		     "Actions:",
		     agent->name, version_text, agent->brief, agent->name);
	for (size_t n = 0; (action = fence_action_name(agent->fence_ops, n)); n++)
		(void)printf(" %s", action);
	(void)printf("\n\nOptions:\n");
	for (const struct param *p = agent->params; p->name; p++) {
		char option[128];

		if (p->support != PARAM_SUPPORTED)
			continue;
		fence_format_option(p, option);
		(void)printf("  %-*s %s", USAGE_OPTION_WIDTH, option, p->brief);
		if (p->required)
			(void)printf(" (required)");
		else if (p->default_value)
			(void)printf(" (default %s)", p->default_value);
		(void)printf("\n");
	}
	(void)printf("  %-*s print this help\n  %-*s print the version\n\nManual: man 8 %s\n",
		     USAGE_OPTION_WIDTH, "-h, --help", USAGE_OPTION_WIDTH, "-V, --version",
		     agent->name);
}

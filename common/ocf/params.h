/* SPDX-License-Identifier: BSD-3-Clause */
/* Parsing an agent's parameters into its configuration struct. */
#pragma once

#include "ocf/param.h"

struct agent;
struct fault;
struct log;

/* A source of parameter values. Returns the text of the named parameter, or NULL. */
typedef const char *(*param_lookup_fn)(const char *name, const void *context);

/*
 * Parses all parameters into a new configuration and runs the agent's check_config(). Ignored parameters
 * and aliases are not reported here; see params_nth_warning().
 *
 * Returns 0 and *ret_config, which the caller frees with params_release(); -EINVAL with the fault
 * naming the first invalid parameter; or -ENOMEM.
 */
int params_read(const struct agent *agent, param_lookup_fn source, const void *context,
		void **ret_config, struct fault *fault);
void params_release(const struct agent *agent, void *config);

/*
 * Formats a warning about a parameter that is set although it is ignored or has a deprecated name.
 * `n` selects among these parameters, counting from 0. Returns `text`, or NULL if there are no
 * more.
 */
const char *params_nth_warning(const struct agent *agent, param_lookup_fn source,
			       const void *context, size_t n, char text[256]);

/* Returns the source's value for a name, or NULL if it is unset or empty. */
const char *param_supplied_value(const char *name, param_lookup_fn source, const void *context);

/* Returns a parameter's value, else that of an alias, else the default; NULL if it is unset. */
const char *param_effective_value(const struct agent *agent, const struct param *param,
				  param_lookup_fn source, const void *context);

/* Checks the type, owner and mode of each PARAM_SECRET_FILE. Returns 0 or -errno. */
int params_check_secret_files(const struct agent *agent, const void *config, struct fault *fault);

/* Returns the parameter with that name, or NULL. */
const struct param *params_find(const struct agent *agent, const char *name);

/* A param_lookup_fn that reads OCF_RESKEY_* variables; the context is unused. */
const char *params_getenv(const char *name, const void *context);

/* Returns whether the text, which may be NULL, is one of the spellings of the boolean false. */
bool param_text_is_false(const char *text);

/*
 * Builds a configuration from the valid parameters, so that a running resource can still be stopped
 * or monitored. Those that identify the resource (required or unique) must be valid;
 * each other one is included if the configuration stays valid with it.
 *
 * Returns 0 and *ret_config, which the caller frees with params_release(); -EINVAL; or -ENOMEM.
 */
int params_read_valid_subset(const struct agent *agent, param_lookup_fn source, const void *context,
			     void **ret_config);

/*
 * Logs a warning if the agent's api_url is given but empty. That usually results from an unset
 * variable, and sends requests and credentials to another endpoint than the intended one.
 */
void params_warn_about_empty_url(const struct agent *agent, param_lookup_fn source,
				 const void *context, const struct log *log);

/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Reads OpenStack credentials in the forms that Horizon and providers issue: an openrc script, or
 * clouds.yaml. Nothing is executed.
 *
 * A variable keeps its first value that is neither empty nor prompted for. Unlike in a shell, a later
 * one does not replace it: installed devices depend on that for their region and project.
 *
 * Quotes, backslashes, comments, $NAME and ${NAME:-default} have the shell's meaning, with the
 * variables of the file itself. A value that the shell would mangle, such as an unquoted password
 * with a space or with an unset $NAME, is taken literally.
 */
#pragma once

#include <jansson.h>

struct fault;

/* With this prefix, a script's variable has the rest of its line as its value, without enclosing quotes. */
#define OPENRC_UNEXPANDED_KEY_PREFIX "LITERAL:"

/*
 * Returns the settings as an object of strings, by their openrc names ("OS_AUTH_URL"). `cloud`
 * selects one of several in clouds.yaml, and may be NULL. Returns 0, or -errno with the fault set.
 */
int openrc_parse(const char *text, const char *cloud, struct fault *fault, json_t **ret_settings);

/* Returns a setting, or NULL if it is missing or empty. */
const char *openrc_get(const json_t *settings, const char *name);

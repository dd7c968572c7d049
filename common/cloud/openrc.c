// SPDX-License-Identifier: BSD-3-Clause

#include "cloud/openrc.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/buf.h"
#include "base/fault.h"
#include "text/json.h"

#define OPENRC_BLANKS " \t"
#define OPENRC_NAME_CHARS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_"
#define OPENRC_NAME_MAX 64
#define OPENRC_VALUE_MAX 4096 /* a longer value is not expanded further */

const char *openrc_get(const json_t *settings, const char *name)
{
	const char *value = json_string_value(json_object_get(settings, name));

	return value && *value ? value : NULL;
}

static void set_if_unset(json_t *settings, const char *prefix, const char *name, struct buf *value)
{
	char key[OPENRC_NAME_MAX];

	(void)snprintf(key, sizeof(key), "%s%.*s", prefix, (int)strspn(name, OPENRC_NAME_CHARS),
		       name);
	for (char *c = key; *c; c++)
		*c = (char)toupper((unsigned char)*c);
	if (!openrc_get(settings, key))
		(void)json_object_set_new(settings, key, json_string(value->data));
	explicit_bzero(value->data, value->length);
}

/* Appends the value of the variable that follows a "$". Returns the rest, or NULL if it has none. */
static const char *openrc_expand_variable(const json_t *settings, const char *at, struct buf *value)
{
	const bool braced = *at == '{';
	const size_t length = strspn(at + braced, OPENRC_NAME_CHARS);
	const char *rest = at + braced + length, *end = strchr(rest, '}'), *known;
	const size_t sign = !strncmp(rest, ":-", 2) || !strncmp(rest, ":=", 2) ? 2 : *rest == '-';
	char name[OPENRC_NAME_MAX];

	(void)snprintf(name, sizeof(name), "%.*s", (int)length, at + braced);
	known = value->length < OPENRC_VALUE_MAX ? openrc_get(settings, name) : NULL;
	if (braced ? !end || (!sign && (end != rest || !known)) : !known)
		return NULL;
	if (known) {
		buf_adds(value, known);
		return braced ? end + 1 : rest;
	}
	for (rest += sign; rest < end; rest++)
		if (*rest != '"' && *rest != '\'')
			buf_add(value, rest, 1);
	return end + 1;
}

/* Appends the value of one shell word. Returns false unless only a comment or a command follows. */
static bool openrc_parse_shell_word(const json_t *settings, const char *at, struct buf *value)
{
	const bool quoted = *at == '"' || *at == '\'';
	char quote = '\0';

	while (*at && (quote || !strchr(quoted ? OPENRC_BLANKS ";" : OPENRC_BLANKS, *at))) {
		const char *rest = *at == '$' && quote != '\'' ?
					   openrc_expand_variable(settings, at + 1, value) :
					   NULL;

		if (rest) {
			at = rest;
		} else if (quoted && (quote ? *at == quote : *at == '"' || *at == '\'')) {
			quote = quote ? '\0' : *at;
			at++;
		} else {
			at += *at == '\\' && quote != '\'' && at[1] &&
			      (quote ? strchr("$`\"\\", at[1]) != NULL :
				       !isalnum((unsigned char)at[1]));
			buf_add(value, at++, 1);
		}
	}
	at += strspn(at, OPENRC_BLANKS);
	return !quote && (!*at || *at == '#' || *at == ';');
}

/* Returns whether the value is only a reference to a variable that the script prompts for. */
static bool is_prompt_placeholder(const char *value)
{
	return !strncmp(value, "$OS_", 4) || !strncmp(value, "${OS_", 5);
}

static void openrc_parse_assignment(json_t *settings, const char *line)
{
	AUTO_BUF struct buf value = BUF_INIT, literal = BUF_INIT;
	const char *name = line + strspn(line, OPENRC_BLANKS), *text;
	size_t length;
	bool quoted;

	if (!strncmp(name, "export", 6) && isblank((unsigned char)name[6]))
		name += 6 + strspn(name + 6, OPENRC_BLANKS);
	text = name + strspn(name, OPENRC_NAME_CHARS);
	text += strspn(text, OPENRC_BLANKS);
	if (*text++ != '=')
		return;
	text += strspn(text, OPENRC_BLANKS);
	for (length = strlen(text); length && isblank((unsigned char)text[length - 1]);)
		length--;
	quoted = length > 1 && strchr("\"'", *text) && text[length - 1] == *text;
	buf_add(&literal, text + quoted, length - (quoted ? 2 : 0));
	if (!openrc_parse_shell_word(settings, text, &value)) {
		explicit_bzero(value.data, value.length);
		buf_clear(&value);
		buf_adds(&value, literal.data);
	}
	if (!is_prompt_placeholder(literal.data))
		set_if_unset(settings, OPENRC_UNEXPANDED_KEY_PREFIX, name, &literal);
	if (!is_prompt_placeholder(value.data))
		set_if_unset(settings, "", name, &value);
}

/* Appends a YAML scalar that fits on its line: plain, or in single or double quotes. */
static void openrc_parse_yaml_scalar(const char *at, struct buf *value)
{
	const char quote = *at == '"' || *at == '\'' ? *at++ : '\0';
	const char *comment = strstr(at, " #");
	size_t length = comment ? (size_t)(comment - at) : strlen(at);

	if (!quote) {
		while (length && isblank((unsigned char)at[length - 1]))
			length--;
		buf_add(value, at, *at == '#' ? 0 : length);
		return;
	}
	for (; *at && (*at != quote || (quote == '\'' && at[1] == quote)); at++) {
		at += *at == (quote == '"' ? '\\' : '\'') && at[1];
		buf_add(value, at, 1);
	}
}

struct clouds_yaml_parser {
	const char *wanted_cloud;
	bool in_clouds_section; /* below "clouds:" */
	size_t cloud_indent;	/* of the clouds' names */
	bool in_wanted_cloud;	/* the current cloud */
	unsigned int matching_cloud_count;
};

/* The keys of a cloud, at any depth, are the openrc names in lower case and without "OS_". */
static void parse_yaml_line(json_t *settings, struct clouds_yaml_parser *yaml, const char *line)
{
	AUTO_BUF struct buf value = BUF_INIT;
	const size_t indentation = strspn(line, OPENRC_BLANKS);
	const char *key = line + indentation, *colon = strchr(key, ':');

	if (!colon || *key == '#' || *key == '-')
		return;
	if (!indentation)
		yaml->in_clouds_section = !strncmp(key, "clouds:", 7);
	if (!indentation || !yaml->in_clouds_section)
		return;
	if (!yaml->cloud_indent || indentation <= yaml->cloud_indent) {
		AUTO_FREE char *name = strndup(key, (size_t)(colon - key));

		openrc_parse_yaml_scalar(name ? name : "", &value);
		yaml->cloud_indent = indentation;
		yaml->in_wanted_cloud = !yaml->wanted_cloud ||
					!strcmp(value.data, yaml->wanted_cloud);
		yaml->matching_cloud_count += yaml->in_wanted_cloud;
	} else if (yaml->in_wanted_cloud) {
		openrc_parse_yaml_scalar(colon + 1 + strspn(colon + 1, OPENRC_BLANKS), &value);
		set_if_unset(settings, "OS_", key, &value);
	}
}

int openrc_parse(const char *text, const char *cloud, struct fault *fault, json_t **ret_settings)
{
	const bool is_yaml = !strncmp(text, "clouds:", 7) || strstr(text, "\nclouds:");
	struct clouds_yaml_parser yaml = {.wanted_cloud = cloud};
	AUTO_JSON json_t *settings = json_object();

	while (settings && *(text += strspn(text, "\r\n"))) {
		const size_t length = strcspn(text, "\r\n");
		AUTO_FREE char *line = strndup(text, length);

		if (!line)
			break;
		if (is_yaml)
			parse_yaml_line(settings, &yaml, line);
		else
			openrc_parse_assignment(settings, line);
		explicit_bzero(line, length);
		text += length;
	}
	if (!settings || *text)
		return fault_no_memory(fault);
	if (is_yaml && yaml.matching_cloud_count > 1)
		return fault_set(fault, FAULT_ARGS, -EINVAL,
				 "token_file lists several clouds: select one with profile");
	if (is_yaml && cloud && !yaml.matching_cloud_count)
		return fault_set(fault, FAULT_ARGS, -EINVAL, "token_file lists no cloud '%.60s'",
				 cloud);
	*ret_settings = TAKE_PTR(settings);
	return 0;
}

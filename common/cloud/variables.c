// SPDX-License-Identifier: BSD-3-Clause

#include "cloud/variables.h"

#include <ctype.h>
#include <errno.h>
#include <string.h>

#include "base/encoding.h"

#define VARIABLE(member)                                                                           \
	{                                                                                          \
#member, offsetof(struct template_vars, member)                                    \
	}

static const struct template_variable {
	const char *name;
	size_t offset;
} variable_table[] = {
	VARIABLE(ip),
	VARIABLE(ip_id),
	VARIABLE(server),
	VARIABLE(server_name),
	VARIABLE(nic),
	VARIABLE(mac),
	VARIABLE(zone),
	VARIABLE(region),
	VARIABLE(project),
	VARIABLE(operation_id),
	VARIABLE(owner),
	VARIABLE(private_ip),
	{"group", offsetof(struct template_vars, resource_group)},
	VARIABLE(server_kind),
	VARIABLE(page_token),
	VARIABLE(ip_cidr),
	VARIABLE(ip_with_dashes),
	VARIABLE(network),
	VARIABLE(found_value),
	VARIABLE(nic_index),
	VARIABLE(network_project),
	VARIABLE(api_domain),
	VARIABLE(audience),
	VARIABLE(assign_property),
	VARIABLE(owner_nic),
	VARIABLE(operation_zone),
	VARIABLE(operation_url),
	VARIABLE(identity_client_id),
};

static const struct template_variable *variable_find(const char *name, size_t length)
{
	for (size_t i = 0; i < ARRAY_SIZE(variable_table); i++)
		if (strlen(variable_table[i].name) == length &&
		    !memcmp(variable_table[i].name, name, length))
			return &variable_table[i];
	return NULL;
}

static void variable_append(const struct template_variable *variable, const char *value,
			    enum variables_escaping escaping, struct buf *text)
{
	if (escaping == VARIABLES_ESCAPE_URL && strcmp(variable->name, "operation_url") != 0) {
		percent_encode(text, value, strcmp(variable->name, "owner") ? "" : "/");
		return;
	}
	for (const char *c = value; *c; c++)
		if (escaping == VARIABLES_ESCAPE_JSON && (*c == '"' || *c == '\\'))
			buf_addf(text, "\\%c", *c);
		else if (escaping == VARIABLES_ESCAPE_JSON && iscntrl((unsigned char)*c))
			buf_addf(text, "\\u%04x", (unsigned char)*c);
		else
			buf_add(text, c, 1);
}

int variables_expand_escaped(const struct template_vars *variables, const char *template,
			     enum variables_escaping escaping, struct buf *text,
			     const char **missing)
{
	while (*template) {
		size_t plain = strcspn(template, "{"), length;
		const struct template_variable *variable;
		const char *value;

		buf_add(text, template, plain);
		template += plain;
		if (!*template)
			break;
		length = strcspn(template + 1, "{}\"");
		variable = template[1 + length] == '}' ? variable_find(template + 1, length) : NULL;
		if (!variable) {
			buf_add(text, template ++, 1);
			continue;
		}
		value = (const char *)variables + variable->offset;
		/* An empty page number or cursor selects the first page. */
		if (!*value && value != variables->page_token) {
			*missing = variable->name;
			return -ENODATA;
		}
		variable_append(variable, value, escaping, text);
		template += length + 2;
	}
	return buf_error(text);
}

int variables_expand(const struct template_vars *variables, const char *template, struct buf *text)
{
	const char *missing;

	return variables_expand_escaped(variables, template, VARIABLES_ESCAPE_NONE, text, &missing);
}

static int variable_copy(char *value, size_t size, const char *text)
{
	size_t length = strlen(text);

	if (length >= size)
		return -EMSGSIZE;
	for (const char *c = text; *c; c++)
		if (iscntrl((unsigned char)*c))
			return -EMSGSIZE;
	memcpy(value, text, length + 1);
	return 0;
}

int variables_set(char value[VARIABLE_SIZE], const char *text)
{
	return variable_copy(value, VARIABLE_SIZE, text ?: "");
}

int variables_set_page_token(struct template_vars *variables, const char *text)
{
	return variable_copy(variables->page_token, sizeof(variables->page_token), text ?: "");
}

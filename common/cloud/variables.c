// SPDX-License-Identifier: BSD-3-Clause

#include "cloud/variables.h"

#include <ctype.h>
#include <errno.h>
#include <string.h>

#include "base/encoding.h"

#define TEMPLATE_VAR_ENTRY(member)                                                                 \
	{                                                                                          \
#member, offsetof(struct template_vars, member)                                    \
	}

static const struct template_variable {
	const char *name;
	size_t offset;
} template_var_table[] = {
	TEMPLATE_VAR_ENTRY(ip),
	TEMPLATE_VAR_ENTRY(ip_id),
	TEMPLATE_VAR_ENTRY(server),
	TEMPLATE_VAR_ENTRY(server_name),
	TEMPLATE_VAR_ENTRY(nic),
	TEMPLATE_VAR_ENTRY(mac),
	TEMPLATE_VAR_ENTRY(zone),
	TEMPLATE_VAR_ENTRY(region),
	TEMPLATE_VAR_ENTRY(project),
	TEMPLATE_VAR_ENTRY(operation_id),
	TEMPLATE_VAR_ENTRY(owner),
	TEMPLATE_VAR_ENTRY(private_ip),
	{"group", offsetof(struct template_vars, resource_group)},
	TEMPLATE_VAR_ENTRY(server_kind),
	TEMPLATE_VAR_ENTRY(page_token),
	TEMPLATE_VAR_ENTRY(ip_cidr),
	TEMPLATE_VAR_ENTRY(ip_with_dashes),
	TEMPLATE_VAR_ENTRY(network),
	TEMPLATE_VAR_ENTRY(found_value),
	TEMPLATE_VAR_ENTRY(nic_index),
	TEMPLATE_VAR_ENTRY(network_project),
	TEMPLATE_VAR_ENTRY(api_domain),
	TEMPLATE_VAR_ENTRY(audience),
	TEMPLATE_VAR_ENTRY(assign_property),
	TEMPLATE_VAR_ENTRY(owner_nic),
	TEMPLATE_VAR_ENTRY(operation_zone),
	TEMPLATE_VAR_ENTRY(operation_url),
	TEMPLATE_VAR_ENTRY(identity_client_id),
};

static const struct template_variable *find_variable(const char *name, size_t length)
{
	for (size_t i = 0; i < ARRAY_SIZE(template_var_table); i++)
		if (strlen(template_var_table[i].name) == length &&
		    !memcmp(template_var_table[i].name, name, length))
			return &template_var_table[i];
	return NULL;
}

static void template_var_append(const struct template_variable *variable, const char *value,
				enum template_escaping escaping, struct buf *text)
{
	if (escaping == TEMPLATE_ESCAPE_URL && strcmp(variable->name, "operation_url") != 0) {
		percent_encode(text, value, strcmp(variable->name, "owner") ? "" : "/");
		return;
	}
	for (const char *c = value; *c; c++)
		if (escaping == TEMPLATE_ESCAPE_JSON && (*c == '"' || *c == '\\'))
			buf_addf(text, "\\%c", *c);
		else if (escaping == TEMPLATE_ESCAPE_JSON && iscntrl((unsigned char)*c))
			buf_addf(text, "\\u%04x", (unsigned char)*c);
		else
			buf_add(text, c, 1);
}

int template_expand_escaped(const struct template_vars *variables, const char *template,
			    enum template_escaping escaping, struct buf *text, const char **missing)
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
		variable = template[1 + length] == '}' ? find_variable(template + 1, length) : NULL;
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
		template_var_append(variable, value, escaping, text);
		template += length + 2;
	}
	return buf_error(text);
}

int template_expand(const struct template_vars *variables, const char *template, struct buf *text)
{
	const char *missing;

	return template_expand_escaped(variables, template, TEMPLATE_ESCAPE_NONE, text, &missing);
}

static int template_var_copy(char *value, size_t size, const char *text)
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

int template_var_set(char value[TEMPLATE_VAR_SIZE], const char *text)
{
	return template_var_copy(value, TEMPLATE_VAR_SIZE, text ?: "");
}

int template_set_page_token(struct template_vars *variables, const char *text)
{
	return template_var_copy(variables->page_token, sizeof(variables->page_token), text ?: "");
}

// SPDX-License-Identifier: BSD-3-Clause

#include "readyd/environment.h"

#include <stdarg.h>

#include "base/file.h"
#include "base/text.h"
#include "cib/cib.h"
#include "cib/program.h"
#include "cluster/pacemaker.h"
#include "command/memory.h"

#define SECRET_VALUE "lrm://" /* stands for a value that cibsecret has stored in this directory */
#define SECRETS_DIRECTORY "/var/lib/pacemaker/lrm/secrets"
#define SECRET_SIZE_MAX 65536

PRINTF_LIKE(2, 3)
static void add_variable(struct agent_environment *environment, const char *format, ...)
{
	va_list arguments;
	char *variable;

	va_start(arguments, format);
	variable = xvasprintf(format, arguments);
	va_end(arguments);
	ARRAY_PUSH(environment->variables, environment->count, variable);
	environment->hash += hash_text(variable); /* whatever their order */
}

static void add_parameter(struct agent_environment *environment, const char *id, const char *name,
			  const char *value)
{
	AUTO_BUF struct buf path = BUF_INIT, secret = BUF_INIT;

	if (!strcmp(value, SECRET_VALUE)) {
		buf_addf(&path, SECRETS_DIRECTORY "/%s/%s", id, name);
		if (!file_read(path.data, SECRET_SIZE_MAX, &secret) && secret.length)
			value = text_trim(secret.data, " \t\r\n");
	}
	add_variable(environment, "OCF_RESKEY_%s=%s", name, value);
}

/* Iterates over the elements from which a primitive inherits parameters. Starts with the primitive's own. */
static const xmlNode *next_parameter_owner(const struct cib_primitive *primitive,
					   const xmlNode *owner)
{
	if (owner == primitive->template)
		return NULL;
	return cib_element_is_resource(owner->parent) ? owner->parent : primitive->template;
}

static bool parameters_depend_on_rules(const struct cib *cib, const struct cib_primitive *primitive)
{
	for (const xmlNode *owner = primitive->element; owner;
	     owner = next_parameter_owner(primitive, owner))
		XML_EACH(set, owner, "instance_attributes")
			if (xml_child(cib_resolve_id_ref(cib, set), "rule"))
				return true;
	return false;
}

static void add_parameters_of_set(const struct cib *cib, const struct cib_primitive *primitive,
				  const xmlNode *set, struct agent_environment *environment)
{
	XML_EACH(pair, set, "nvpair") {
		const char *name = xml_get_attr(pair, "name") ?:
					   xml_get_attr(cib_resolve_id_ref(cib, pair), "name");
		const char *value = name ? cib_parameter(cib, primitive, name) : NULL;

		if (value)
			add_parameter(environment, primitive->id, name, value);
	}
}

/* Only Pacemaker can evaluate its rules. */
static int add_evaluated_parameters(const char *id, const char *node,
				    const struct deadline *deadline, struct fault *fault,
				    struct agent_environment *environment)
{
	const struct pacemaker_command command = pacemaker_cmd_get_digests(id, node);
	AUTO_BUF struct buf output = BUF_INIT;
	AUTO_XML xmlDoc *document = NULL;
	const xmlNode *digests, *parameters;
	int r = program_read_output(command.argv, deadline, fault, &output);

	if (!r)
		r = xml_parse("the output of crm_resource", output.data, output.length, fault,
			      &document);
	if (r)
		return r;
	digests = xml_child(xmlDocGetRootElement(document), "digests");
	parameters = xml_child(xml_find_child(digests, "digest", "type", "all"), "parameters");
	for (const xmlAttr *a = parameters ? parameters->properties : NULL; a; a = a->next)
		add_parameter(environment, id, (const char *)a->name,
			      xml_attr_or_empty(parameters, (const char *)a->name));
	return 0;
}

int environment_build(const struct cib *cib, const struct cib_primitive *primitive,
		      const char *node, const struct deadline *deadline, struct fault *fault,
		      struct agent_environment *environment)
{
	add_variable(environment, "OCF_RESOURCE_INSTANCE=%s", primitive->id);
	if (primitive->promotable)
		add_variable(environment, "OCF_RESKEY_CRM_meta_promotable=true");
	if (parameters_depend_on_rules(cib, primitive))
		return add_evaluated_parameters(primitive->id, node, deadline, fault, environment);
	for (const xmlNode *owner = primitive->element; owner;
	     owner = next_parameter_owner(primitive, owner))
		XML_EACH(set, owner, "instance_attributes")
			add_parameters_of_set(cib, primitive, cib_resolve_id_ref(cib, set),
					      environment);
	return 0;
}

void environment_release(struct agent_environment *environment)
{
	for (size_t i = 0; i < environment->count; i++)
		free(environment->variables[i]);
	free((void *)environment->variables);
}

// SPDX-License-Identifier: BSD-3-Clause
/*
 * Renders an agent's table as XML metadata.
 *
 * The document is ASCII, with character references for other characters. Its declaration names no
 * encoding, because crmsh's parser rejects one.
 *
 * Sources: OCF Resource Agent API 1.1, "Resource Agent Meta-Data" (ocf-1.1.rng); for fence agents,
 * metadata.rng of https://github.com/ClusterLabs/fence-agents (/usr/share/cluster/relaxng).
 */

#include <ctype.h>
#include <errno.h>
#include <libxml/xmlsave.h>
#include <string.h>

#include "base/fault.h"
#include "fence/fence.h"
#include "ocf/agent.h"
#include "ocf/usage.h"
#include "render.h"

/* After the first error, which is kept, all additions do nothing, so callers need not check them. */
struct xml_builder {
	const struct agent *agent;
	struct fault *fault;
	int error;
};

#define DESCRIPTION_COLUMNS 78
#define XML_ATTRS(...) ((const char *const[]){__VA_ARGS__, NULL})

static const xmlChar *validate_utf8(struct xml_builder *builder, const char *text)
{
	if (text && !xmlCheckUTF8((const xmlChar *)text) && !builder->error)
		builder->error = fault_set(builder->fault, FAULT_CONFIGURED, -EILSEQ,
					   "invalid UTF-8 in text: %s", text);
	return (const xmlChar *)text;
}

/* Adds XML_ATTRS(NAME, VALUE, ...), except those whose value is NULL. */
static void add_attributes(struct xml_builder *builder, xmlNodePtr node, const char *const *pairs)
{
	for (; pairs && *pairs; pairs += 2)
		if (validate_utf8(builder, pairs[1]) && !builder->error &&
		    !xmlNewProp(node, (const xmlChar *)pairs[0], (const xmlChar *)pairs[1]))
			builder->error = -ENOMEM;
}

/* Adds a child element; text and attributes may be NULL. Returns the element, or NULL after an error. */
static xmlNodePtr add_xml_element(struct xml_builder *builder, xmlNodePtr parent, const char *name,
				  const char *text, const char *const *attributes)
{
	const xmlChar *content = validate_utf8(builder, text);
	xmlNodePtr node;

	if (builder->error)
		return NULL;
	node = xmlNewTextChild(parent, NULL, (const xmlChar *)name, content);
	if (!node)
		builder->error = -ENOMEM;
	add_attributes(builder, node, attributes);
	return node;
}

/* Adds an element with wrapped text, because crmsh prints a longdesc unchanged. */
static void add_description_element(struct xml_builder *builder, xmlNodePtr parent,
				    const char *name, const char *text)
{
	AUTO_BUF struct buf lines = BUF_INIT;

	usage_wrap(&lines, text, 0, DESCRIPTION_COLUMNS);
	builder->error = builder->error ?: buf_error(&lines);
	add_xml_element(builder, parent, name, lines.data,
			XML_ATTRS("lang", builder->agent->fence_ops ? NULL : "en"));
}

static int serialize_xml(xmlNodePtr root, const char *prolog, struct buf *xml)
{
	xmlBufferPtr bytes = xmlBufferCreate();
	xmlSaveCtxtPtr save = NULL;
	int r = -ENOMEM;

	if (bytes)
		save = xmlSaveToBuffer(bytes, "US-ASCII", XML_SAVE_FORMAT | XML_SAVE_NO_DECL);
	if (save && xmlSaveTree(save, root) >= 0 && xmlSaveFlush(save) >= 0) {
		buf_addf(xml, "<?xml version=\"1.0\"?>\n%s", prolog);
		buf_add(xml, xmlBufferContent(bytes), (size_t)xmlBufferLength(bytes));
		buf_adds(xml, "\n");
		r = buf_error(xml);
	}
	if (save)
		xmlSaveClose(save);
	xmlBufferFree(bytes);
	return r;
}

/* ocf-tester validates against a DTD, and ships only that of OCF 1.0. Ours is external, because
 * pacemaker-controld 3 logs a failed assertion for each declaration in an internal one. */
static const char doctype[] =
	"<!DOCTYPE resource-agent SYSTEM \"/usr/lib/ocf/lib/quorate/resource-agent.dtd\">\n";

static void add_deprecated_element(struct xml_builder *builder, xmlNodePtr parent,
				   const struct param *param)
{
	AUTO_BUF struct buf why = BUF_INIT;
	xmlNodePtr node;

	if (param->support == PARAM_SUPPORTED)
		return;
	node = add_xml_element(builder, parent, "deprecated", NULL, NULL);
	describe_deprecation(param, &why);
	if (param->support == PARAM_ALIAS)
		add_xml_element(builder, node, "replaced-with", NULL,
				XML_ATTRS("name", param->alias_or_reason));
	else
		add_description_element(builder, node, "desc", why.data);
}

/* Adds <content>. An alias has the type and the choices of its target. */
static void add_content_element(struct xml_builder *builder, xmlNodePtr parent,
				const struct param *target, const char *default_value)
{
	const char *type = "string";
	xmlNodePtr node;

	if (target->type == PARAM_INTEGER)
		type = "integer";
	else if (target->type == PARAM_BOOLEAN)
		type = "boolean";
	else if (target->type == PARAM_CHOICE)
		type = "select";
	else if (target->type == PARAM_DURATION && builder->agent->fence_ops)
		type = "second";
	node = add_xml_element(builder, parent, "content", NULL,
			       XML_ATTRS("type", type, "default", default_value));
	for (const char *const *choice = target->choices; choice && *choice; choice++)
		add_xml_element(builder, node, "option", NULL, XML_ATTRS("value", *choice));
}

static void add_ocf_parameter(struct xml_builder *builder, xmlNodePtr parent, const struct param *p)
{
	const struct param *target = resolve_alias(builder->agent, p);
	AUTO_BUF struct buf text = BUF_INIT;
	xmlNodePtr node = add_xml_element(
		builder, parent, "parameter", NULL,
		XML_ATTRS("name", p->name, "unique-group", p->unique_group, "unique",
			  p->unique_group ? "1" : "0", "required", p->required ? "1" : "0",
			  "reloadable", target->reloadable ? "1" : "0"));

	add_deprecated_element(builder, node, p);
	describe_as_longdesc(builder->agent, p, &text);
	builder->error = builder->error ?: buf_error(&text);
	add_description_element(builder, node, "longdesc", text.data);
	add_description_element(builder, node, "shortdesc", describe_as_shortdesc(p));
	add_content_element(builder, node, target, p->default_value);
}

static void add_resource_agent(struct xml_builder *builder, xmlNodePtr root)
{
	const struct agent *a = builder->agent;
	xmlNodePtr list;

	add_attributes(builder, root, XML_ATTRS("name", a->name, "version", VERSION_PLACEHOLDER));
	add_xml_element(builder, root, "version", "1.1", NULL);
	add_description_element(builder, root, "longdesc", a->help);
	add_description_element(builder, root, "shortdesc", a->brief);
	list = add_xml_element(builder, root, "parameters", NULL, NULL);
	for (const struct param *p = a->params; p->name; p++)
		add_ocf_parameter(builder, list, p);
	list = add_xml_element(builder, root, "actions", NULL, NULL);
	for (const struct action *action = a->actions; action->name; action++)
		add_xml_element(builder, list, "action", NULL,
				XML_ATTRS("name", action->name, "timeout", action->timeout,
					  "interval", action->interval, "role", action->role,
					  "depth", action->depth));
}

/* Returns the first alias of a parameter, or NULL. "obsoletes" can name only one. */
static const char *first_alias(const struct agent *agent, const struct param *param)
{
	for (const struct param *p = agent->params; p->name; p++)
		if (p->support == PARAM_ALIAS && !strcmp(p->alias_or_reason, param->name))
			return p->name;
	return NULL;
}

static void add_fence_parameter(struct xml_builder *builder, xmlNodePtr parent,
				const struct param *param)
{
	const struct param *target = resolve_alias(builder->agent, param);
	AUTO_BUF struct buf words = BUF_INIT;
	xmlNodePtr node =
		add_xml_element(builder, parent, "parameter", NULL,
				XML_ATTRS("name", param->name, "unique", "0", "required",
					  param->required ? "1" : "0", "deprecated",
					  param->support != PARAM_SUPPORTED ? "1" : NULL,
					  "obsoletes", first_alias(builder->agent, param)));
	char option[128];

	fence_format_option(target, option);
	add_xml_element(builder, node, "getopt", NULL, XML_ATTRS("mixed", option));
	add_content_element(builder, node, target, target->default_value);
	/* This format has no longdesc, so shortdesc contains the whole description. */
	if (target->support == PARAM_SUPPORTED)
		buf_addf(&words, "%c%s. %s", toupper((unsigned char)*target->brief),
			 target->brief + 1, target->help);
	else
		describe_deprecation(target, &words);
	add_xml_element(builder, node, "shortdesc", words.data, XML_ATTRS("lang", "en"));
}

/* Sorts alphabetically, with the names fence_quorate_* last. */
static int compare_agent_names(const char *one, const char *two)
{
	const int order = (strstr(one, "_quorate_") != NULL) - (strstr(two, "_quorate_") != NULL);

	return order ? order : strcmp(one, two);
}

/* Finds the symlink agent that sorts next after name. Returns false if there is none. */
static bool next_symlink_by_name(const struct agent *agent, const char *name,
				 struct symlink_agent *ret_next)
{
	struct symlink_agent symlink;
	bool found = false;

	for (size_t n = 0; agent->get_symlink && agent->get_symlink(n, &symlink); n++) {
		if (compare_agent_names(symlink.agent.name, name) <= 0 ||
		    (found && compare_agent_names(symlink.agent.name, ret_next->agent.name) >= 0))
			continue;
		found = agent->get_symlink(n, ret_next);
	}
	return found;
}

static void add_fence_agent(struct xml_builder *builder, xmlNodePtr root)
{
	const struct agent *a = builder->agent;
	struct symlink_agent link;
	const char *action;
	xmlNodePtr list;

	add_attributes(builder, root, XML_ATTRS("name", a->name, "shortdesc", a->brief));
	for (const char *name = ""; next_symlink_by_name(a, name, &link); name = link.agent.name)
		add_xml_element(builder, root, "symlink", NULL,
				XML_ATTRS("name", link.agent.name, "shortdesc", link.agent.brief));
	add_description_element(builder, root, "longdesc", a->help);
	add_xml_element(builder, root, "vendor-url", a->vendor_url, NULL);
	list = add_xml_element(builder, root, "parameters", NULL, NULL);
	for (const struct param *p = a->params; p->name; p++)
		add_fence_parameter(builder, list, p);
	list = add_xml_element(builder, root, "actions", NULL, NULL);
	for (size_t n = 0; (action = fence_action_name(a->fence_ops, n)); n++)
		add_xml_element(builder, list, "action", NULL,
				XML_ATTRS("name", action, "automatic",
					  strcmp(action, "on") ? NULL : "0"));
}

int metadata_render(const struct agent *agent, struct buf *xml, struct fault *fault)
{
	struct xml_builder builder = {.agent = agent, .fault = fault};
	xmlDocPtr tree = xmlNewDoc((const xmlChar *)"1.0");
	xmlNodePtr root =
		tree ? xmlNewDocNode(tree, NULL, (const xmlChar *)"resource-agent", NULL) : NULL;

	xmlDocSetRootElement(tree, root);
	if (!root)
		builder.error = -ENOMEM;
	else if (agent->fence_ops)
		add_fence_agent(&builder, root);
	else
		add_resource_agent(&builder, root);
	if (!builder.error)
		builder.error = serialize_xml(root, agent->fence_ops ? "" : doctype, xml);
	xmlFreeDoc(tree);
	return builder.error;
}

// SPDX-License-Identifier: BSD-3-Clause

#include "cib/xml.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include <libxml/parser.h>

#include "base/buf.h"
#include "base/fault.h"
#include "command/memory.h"
#include "ocf/call.h"

int xml_parse(const char *what, const char *text, size_t length, struct fault *fault,
	      xmlDoc **ret_document)
{
	const int options = XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING |
			    XML_PARSE_NOBLANKS | XML_PARSE_HUGE;
	xmlParserCtxtPtr parser = xmlNewParserCtxt();
	xmlDoc *document = NULL;
	int line = 0;

	if (parser && length <= INT_MAX)
		document = xmlCtxtReadMemory(parser, text, (int)length, NULL, NULL, options);
	if (parser && parser->lastError.code)
		line = parser->lastError.line;
	xmlFreeParserCtxt(parser);
	if (document && xmlDocGetRootElement(document)) {
		*ret_document = document;
		return 0;
	}
	xmlFreeDoc(document);
	return fault_set(fault, FAULT_GENERIC, -EBADMSG, "cannot parse %s: invalid XML at line %d",
			 what, line);
}

void xml_release(xmlDoc **document)
{
	xmlFreeDoc(*document);
	*document = NULL;
}

const char *xml_get_attr(const xmlNode *node, const char *name)
{
	for (const xmlAttr *a = node ? node->properties : NULL; a; a = a->next)
		if (!strcmp((const char *)a->name, name))
			return a->children && a->children->content ?
				       (const char *)a->children->content :
				       "";
	return NULL;
}

const char *xml_attr_or(const xmlNode *node, const char *name, const char *fallback)
{
	return xml_get_attr(node, name) ?: fallback;
}

const char *xml_attr_or_empty(const xmlNode *node, const char *name)
{
	return xml_get_attr(node, name) ?: "";
}

bool xml_has_tag(const xmlNode *node, const char *name)
{
	return node && node->type == XML_ELEMENT_NODE && !strcmp((const char *)node->name, name);
}

bool xml_attr_equals(const xmlNode *node, const char *name, const char *value)
{
	const char *got = xml_get_attr(node, name);

	return got && !strcmp(got, value);
}

static const xmlNode *xml_skip_to_element(const xmlNode *node, const char *name)
{
	while (node && (node->type != XML_ELEMENT_NODE || (name && !xml_has_tag(node, name))))
		node = node->next;
	return node;
}

bool xml_attr_is_true(const xmlNode *element, const char *name)
{
	return xml_attr_equals(element, name, "true");
}

const xmlNode *xml_child(const xmlNode *parent, const char *name)
{
	return parent ? xml_skip_to_element(parent->children, name) : NULL;
}

const xmlNode *xml_next_sibling(const xmlNode *node, const char *name)
{
	return xml_skip_to_element(node->next, name);
}

const xmlNode *xml_find_child(const xmlNode *parent, const char *name, const char *attribute,
			      const char *value)
{
	XML_EACH(child, parent, name)
		if (xml_attr_equals(child, attribute, value))
			return child;
	return NULL;
}

const xmlNode *xml_next_in_tree(const xmlNode *top, const xmlNode *node)
{
	const xmlNode *next = xml_child(node, NULL);

	while (!next && node && node != top) {
		next = xml_next_sibling(node, NULL);
		node = node->parent;
	}
	return next;
}

size_t xml_count_in_tree(const xmlNode *top, const char *name)
{
	size_t count = 0;

	XML_EACH_IN_TREE(node, top)
		count += !name || xml_has_tag(node, name);
	return count;
}

const xmlNode *xml_find_self_or_ancestor(const xmlNode *node, const char *name)
{
	while (node && !xml_has_tag(node, name))
		node = node->parent;
	return node;
}

void xml_set_attr(const xmlNode *node, const char *name, const char *value)
{
	if (node && value)
		(void)xmlSetProp((xmlNode *)node, (const xmlChar *)name, (const xmlChar *)value);
}

const xmlNode *xml_add_child(const xmlNode *parent, const char *element, const char *name,
			     const char *value)
{
	const xmlNode *child =
		parent ? xmlNewChild((xmlNode *)parent, NULL, (const xmlChar *)element, NULL) :
			 NULL;

	xml_set_attr(child, name, value);
	return child;
}

void xml_remove(const xmlNode *node)
{
	xmlUnlinkNode((xmlNode *)node);
	xmlFreeNode((xmlNode *)node);
}

bool is_instance_of(const char *id, const char *resource)
{
	const size_t length = strlen(resource);

	return !strncmp(id, resource, length) && (!id[length] || id[length] == ':');
}

uint64_t hash_resource_id(const char *id)
{
	return hash_update(HASH_SEED, id, resource_name_length(id));
}

void xml_resource_index_build(const xmlNode *top, const char *name, const char *attribute,
			      struct xml_resource_index *ret_index)
{
	struct xml_resource_index index = {.key_attribute = attribute};

	XML_EACH_IN_TREE(element, top)
		if (xml_has_tag(element, name))
			ARRAY_PUSH(index.elements, index.count, element);
	hash_index_allocate(&index.by_resource, index.count);
	for (size_t i = index.count; i--;)
		hash_index_add(&index.by_resource,
			       hash_resource_id(xml_attr_or_empty(index.elements[i], attribute)),
			       i);
	*ret_index = index;
}

void xml_resource_index_release(struct xml_resource_index *index)
{
	free(index->elements);
	hash_index_release(&index->by_resource);
	*index = (struct xml_resource_index){.elements = NULL};
}

const xmlNode *xml_resource_index_next(const struct xml_resource_index *index, const char *resource,
				       size_t *position)
{
	for (size_t i = *position ?
				hash_index_next(&index->by_resource, *position - 1) :
				hash_index_first(&index->by_resource, hash_resource_id(resource));
	     i < index->count; i = hash_index_next(&index->by_resource, i)) {
		*position = i + 1;
		if (is_instance_of(xml_attr_or_empty(index->elements[i], index->key_attribute),
				   resource))
			return index->elements[i];
	}
	return NULL;
}

void xml_escape(struct buf *text, const char *value)
{
	while (*value) {
		const size_t length = strcspn(value, "<&\"\t\n\r");

		buf_add(text, value, length);
		value += length;
		if (*value)
			buf_addf(text, "&#%d;", *value++);
	}
}

static void xml_print_start_tag(const xmlNode *node, struct buf *text)
{
	buf_addf(text, "<%s", node->name);
	for (const xmlAttr *a = node->properties; a; a = a->next) {
		buf_addf(text, " %s=\"", a->name);
		xml_escape(text, xml_attr_or_empty(node, (const char *)a->name));
		buf_adds(text, "\"");
	}
	buf_adds(text, ">");
}

void xml_print(const xmlNode *top, xml_omit_predicate *omit, const void *context, struct buf *text)
{
	for (const xmlNode *node = top; node;) {
		const bool printed = !omit || !omit(node, context);

		if (printed)
			xml_print_start_tag(node, text);
		if (printed && xml_child(node, NULL)) {
			node = xml_child(node, NULL);
			continue;
		}
		if (printed)
			buf_addf(text, "</%s>", node->name);
		while (node != top && !xml_next_sibling(node, NULL)) {
			node = node->parent;
			buf_addf(text, "</%s>", node->name);
		}
		node = node == top ? NULL : xml_next_sibling(node, NULL);
	}
}

/* SPDX-License-Identifier: BSD-3-Clause */
/* Navigation in a libxml2 document. The document owns all returned nodes and strings. */
#pragma once

#include <stddef.h>

#include <libxml/tree.h>

#include "base/attr.h"
#include "base/hash.h"

struct buf;
struct fault;

/*
 * Parses without loading DTDs or external entities. Returns 0, or -EBADMSG with the fault set;
 * `what` names the document in that message.
 */
int xml_parse(const char *what, const char *text, size_t length, struct fault *fault,
	      xmlDoc **ret_document);
void xml_release(xmlDoc **document);

#define AUTO_XML CLEANUP(xml_release)

/* Return the attribute's value; NULL, `fallback` and "" respectively if it is missing. */
const char *xml_get_attr(const xmlNode *node, const char *name);
const char *xml_attr_or(const xmlNode *node, const char *name, const char *fallback);
const char *xml_attr_or_empty(const xmlNode *node, const char *name);

bool xml_has_tag(const xmlNode *node, const char *name);

bool xml_attr_equals(const xmlNode *node, const char *name, const char *value);
bool xml_attr_is_true(const xmlNode *element, const char *name);

/* Return the first child or the next sibling element with that name (NULL: any name), or NULL. */
const xmlNode *xml_child(const xmlNode *parent, const char *name);
const xmlNode *xml_next_sibling(const xmlNode *node, const char *name);

#define XML_EACH(child, parent, name)                                                              \
	for (const xmlNode *(child) = xml_child(parent, name); child;                              \
	     (child) = xml_next_sibling(child, name))

/* Returns the next descendant of top in document order. Pass top as the first node. */
const xmlNode *xml_next_in_tree(const xmlNode *top, const xmlNode *node);

#define XML_EACH_IN_TREE(node, top)                                                                \
	for (const xmlNode *(node) = xml_next_in_tree(top, top); node;                             \
	     (node) = xml_next_in_tree(top, node))

/* Returns the number of descendants with that name (NULL: any name). */
size_t xml_count_in_tree(const xmlNode *top, const char *name);

/* Returns the first child with that name whose attribute has that value, or NULL. */
const xmlNode *xml_find_child(const xmlNode *parent, const char *name, const char *attribute,
			      const char *value);

/* Returns the node itself or its nearest ancestor with that name, or NULL. */
const xmlNode *xml_find_self_or_ancestor(const xmlNode *node, const char *name);

/*
 * xml_set_attr() sets an attribute, and xml_add_child() returns a new child with one attribute. They do nothing if the
 * node is NULL, and set no attribute if the value is.
 */
void xml_set_attr(const xmlNode *node, const char *name, const char *value);
const xmlNode *xml_add_child(const xmlNode *parent, const char *element, const char *name,
			     const char *value);

/* Deletes the element, which may be NULL, with its descendants. */
void xml_remove(const xmlNode *node);

/* Returns whether the id names that resource or one of its instances ("db:1"). */
bool is_instance_of(const char *id, const char *resource);

/* Hashes an id without its instance number. */
uint64_t hash_resource_id(const char *id);

/* Finds elements by an attribute that names a resource. An instance number ("db:1") is ignored. */
struct xml_resource_index {
	const char *key_attribute;
	const xmlNode **elements; /* owned */
	size_t count;
	struct hash_index by_resource;
};

/* Indexes the descendants of top, which may be NULL, that have that name. */
void xml_resource_index_build(const xmlNode *top, const char *name, const char *attribute,
			      struct xml_resource_index *ret_index);
void xml_resource_index_release(struct xml_resource_index *index);

/* Returns the resource's next element in document order, or NULL. *position starts as 0. */
const xmlNode *xml_resource_index_next(const struct xml_resource_index *index, const char *resource,
				       size_t *position);

/* Appends a value, escaped for an attribute in double quotes. */
void xml_escape(struct buf *text, const char *value);

/* Appends elements and attributes as XML, except the subtrees for which omit (may be NULL) is true. */
typedef bool xml_omit_predicate(const xmlNode *node, const void *context);
void xml_print(const xmlNode *top, xml_omit_predicate *omit, const void *context, struct buf *text);

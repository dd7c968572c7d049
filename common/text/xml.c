// SPDX-License-Identifier: BSD-3-Clause

#include "text/xml.h"

#include <errno.h>
#include <string.h>

#include "base/attr.h"
#include "base/buf.h"
#include "text/xml_reader.h"

#define XML_DEPTH_MAX 64
#define XML_TEXT_MAX 65536 /* maximum size of one element's text */

/* An element whose end tag has not been read. The bottom of the stack holds the root. */
struct unclosed_element {
	json_t *children; /* the element's children; NULL until the first one is read */
	struct buf text;
};

struct xml_converter {
	struct unclosed_element open_elements[XML_DEPTH_MAX + 2];
	size_t depth;
};

/* Adds a child to its parent's object, taking ownership of value, which may be NULL. */
static bool xml_add_child(json_t *object, const char *name, json_t *value)
{
	bool is_list_item = !strcmp(name, "item") || !strcmp(name, "member");
	json_t *existing = json_object_get(object, name);

	if (json_is_array(existing))
		return !json_array_append_new(existing, value);
	if (existing || is_list_item)
		value = json_pack("[O*o]", existing, value);
	return !json_object_set_new(object, name, value);
}

static int xml_on_start_element(void *data, const struct xml_tag *tag)
{
	struct xml_converter *converter = data;
	struct unclosed_element *parent = &converter->open_elements[converter->depth];

	if (!parent->children)
		parent->children = json_object();
	if (!parent->children || converter->depth > XML_DEPTH_MAX)
		return -EBADMSG;
	converter->open_elements[++converter->depth] = (struct unclosed_element){.text = BUF_INIT};
	return 0;
}

static int xml_on_end_element(void *data, const char *name)
{
	struct xml_converter *converter = data;
	struct unclosed_element *element = &converter->open_elements[converter->depth];
	json_t *siblings = converter->open_elements[--converter->depth].children;
	const char *colon = strrchr(name, ':');
	json_t *value = element->children;

	if (!value && !buf_error(&element->text))
		value = json_stringn(element->text.data, element->text.length);
	buf_release(&element->text);
	return xml_add_child(siblings, colon ? colon + 1 : name, value) ? 0 : -EBADMSG;
}

static int xml_on_text(void *data, const char *bytes, size_t length)
{
	struct xml_converter *converter = data;
	struct unclosed_element *element = &converter->open_elements[converter->depth];

	if (element->text.length + length > XML_TEXT_MAX)
		return -EBADMSG;
	buf_add(&element->text, bytes, length);
	return 0;
}

static void xml_release(struct xml_converter *converter)
{
	for (size_t i = 0; i <= converter->depth; i++) {
		json_decref(converter->open_elements[i].children);
		buf_release(&converter->open_elements[i].text);
	}
}

int xml_to_json(const char *bytes, size_t length, struct fault *fault, json_t **ret_json)
{
	static const struct xml_callbacks callbacks = {
		.start = xml_on_start_element, .text = xml_on_text, .end = xml_on_end_element};
	CLEANUP(xml_release)
	struct xml_converter converter = {.open_elements[0].text = BUF_INIT};
	const int r = xml_read(bytes, length, &callbacks, &converter, fault);

	if (!r)
		*ret_json = TAKE_PTR(converter.open_elements[0].children);
	return r;
}

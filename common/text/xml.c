// SPDX-License-Identifier: BSD-3-Clause

#include "text/xml.h"

#include <errno.h>
#include <expat.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#include "base/attr.h"
#include "base/buf.h"
#include "base/fault.h"
#include "base/library.h"

#define EXPAT_SONAME "libexpat.so.1"
#define XML_DEPTH_MAX 64
#define XML_TEXT_MAX 65536 /* maximum size of one element's text */

#define EXPAT_FUNCTIONS(FUNCTION)                                                                  \
	FUNCTION(XML_ParserCreate)                                                                 \
	FUNCTION(XML_ParserFree)                                                                   \
	FUNCTION(XML_SetUserData)                                                                  \
	FUNCTION(XML_SetElementHandler)                                                            \
	FUNCTION(XML_SetCharacterDataHandler)                                                      \
	FUNCTION(XML_SetStartDoctypeDeclHandler)                                                   \
	FUNCTION(XML_StopParser)                                                                   \
	FUNCTION(XML_Parse)
#define EXPAT_FUNCTION_POINTER(name) __typeof__(name) *(name);
#define EXPAT_SYMBOL(name) {#name, (void **)&reader.name},

/* An element whose end tag has not been read. The bottom of the stack holds the root. */
struct unclosed_element {
	json_t *children; /* the element's children; NULL until the first one is read */
	struct buf text;
};

struct xml_reader {
	EXPAT_FUNCTIONS(EXPAT_FUNCTION_POINTER)
	XML_Parser parser;
	struct unclosed_element open_elements[XML_DEPTH_MAX + 2];
	size_t depth;
	bool failed;
};

static void xml_fail(struct xml_reader *reader)
{
	reader->failed = true;
	(void)reader->XML_StopParser(reader->parser, XML_FALSE);
}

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

static void xml_on_start_element(void *data, const XML_Char *name, const XML_Char **attributes)
{
	struct xml_reader *reader = data;
	struct unclosed_element *parent = &reader->open_elements[reader->depth];

	if (!parent->children)
		parent->children = json_object();
	if (!parent->children || reader->depth > XML_DEPTH_MAX)
		xml_fail(reader);
	else
		reader->open_elements[++reader->depth] =
			(struct unclosed_element){.text = BUF_INIT};
}

static void xml_on_end_element(void *data, const XML_Char *name)
{
	struct xml_reader *reader = data;
	struct unclosed_element *element = &reader->open_elements[reader->depth];
	const char *colon = strrchr(name, ':');
	json_t *value = element->children;

	if (reader->failed)
		return;
	if (!value && !buf_error(&element->text))
		value = json_stringn(element->text.data, element->text.length);
	buf_release(&element->text);
	if (!xml_add_child(reader->open_elements[--reader->depth].children,
			   colon ? colon + 1 : name, value))
		xml_fail(reader);
}

static void xml_on_text(void *data, const XML_Char *bytes, int length)
{
	struct xml_reader *reader = data;
	struct unclosed_element *element = &reader->open_elements[reader->depth];

	if (element->text.length + (size_t)length > XML_TEXT_MAX)
		xml_fail(reader);
	else
		buf_add(&element->text, bytes, (size_t)length);
}

/* Rejects a DOCTYPE. No API sends one, and it could declare expanding or external entities. */
static void xml_on_doctype(void *data, const XML_Char *name, const XML_Char *system,
			   const XML_Char *public, int internal)
{
	xml_fail(data);
}

static void xml_release(struct xml_reader *reader)
{
	for (size_t i = 0; i <= reader->depth; i++) {
		json_decref(reader->open_elements[i].children);
		buf_release(&reader->open_elements[i].text);
	}
	if (reader->parser)
		reader->XML_ParserFree(reader->parser);
}

int xml_to_json(const char *bytes, size_t length, struct fault *fault, json_t **ret_json)
{
	CLEANUP(xml_release)
	struct xml_reader reader = {.open_elements[0].text = BUF_INIT};
	const struct library_symbol symbols[] = {EXPAT_FUNCTIONS(EXPAT_SYMBOL)};
	const int r = library_load(EXPAT_SONAME, symbols, ARRAY_SIZE(symbols), fault);

	if (r)
		return r;
	reader.parser = reader.XML_ParserCreate(NULL);
	if (!reader.parser)
		return fault_no_memory(fault);
	reader.XML_SetUserData(reader.parser, &reader);
	reader.XML_SetElementHandler(reader.parser, xml_on_start_element, xml_on_end_element);
	reader.XML_SetCharacterDataHandler(reader.parser, xml_on_text);
	reader.XML_SetStartDoctypeDeclHandler(reader.parser, xml_on_doctype);
	if (length > INT32_MAX ||
	    reader.XML_Parse(reader.parser, bytes, (int)length, XML_TRUE) != XML_STATUS_OK ||
	    reader.failed)
		return fault_set(fault, FAULT_GENERIC, -EBADMSG,
				 "the response is malformed or unsupported XML");
	*ret_json = TAKE_PTR(reader.open_elements[0].children);
	return 0;
}

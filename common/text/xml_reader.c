// SPDX-License-Identifier: BSD-3-Clause

#include "text/xml_reader.h"

#include <errno.h>
#include <expat.h>
#include <limits.h>
#include <string.h>

#include "base/attr.h"
#include "base/fault.h"
#include "base/library.h"

#define EXPAT_SONAME "libexpat.so.1"

#define EXPAT_FUNCTIONS(FUNCTION)                                                                  \
	FUNCTION(XML_ParserCreate)                                                                 \
	FUNCTION(XML_ParserFree)                                                                   \
	FUNCTION(XML_SetUserData)                                                                  \
	FUNCTION(XML_SetElementHandler)                                                            \
	FUNCTION(XML_SetCharacterDataHandler)                                                      \
	FUNCTION(XML_SetStartDoctypeDeclHandler)                                                   \
	FUNCTION(XML_StopParser)                                                                   \
	FUNCTION(XML_Parse)
#define EXPAT_FUNCTION_POINTER(name) typeof(name) *(name);
#define EXPAT_SYMBOL(name) {#name, (void **)&reader.name},

struct xml_reader {
	EXPAT_FUNCTIONS(EXPAT_FUNCTION_POINTER)
	XML_Parser parser;
	const struct xml_callbacks *callbacks;
	void *data;
	size_t depth;
	int error; /* Expat may still report an event after it was stopped */
};

static void stop_on_error(struct xml_reader *reader, int error)
{
	reader->error = error;
	if (error)
		(void)reader->XML_StopParser(reader->parser, XML_FALSE);
}

static void on_start(void *data, const XML_Char *name, const XML_Char **attributes)
{
	struct xml_reader *reader = data;
	const struct xml_tag tag = {name, attributes, reader->depth++};

	if (!reader->error)
		stop_on_error(reader, reader->callbacks->start(reader->data, &tag));
}

static void on_text(void *data, const XML_Char *bytes, int length)
{
	struct xml_reader *reader = data;

	if (!reader->error && reader->callbacks->text)
		stop_on_error(reader, reader->callbacks->text(reader->data, bytes, (size_t)length));
}

static void on_end(void *data, const XML_Char *name)
{
	struct xml_reader *reader = data;

	reader->depth--;
	if (!reader->error && reader->callbacks->end)
		stop_on_error(reader, reader->callbacks->end(reader->data, name));
}

/* Neither Pacemaker nor a cloud API writes a DOCTYPE, and it could declare expanding or external entities. */
static void on_doctype(void *data, const XML_Char *name, const XML_Char *system,
		       const XML_Char *public, int internal)
{
	stop_on_error(data, -EBADMSG);
}

int xml_read(const char *bytes, size_t length, const struct xml_callbacks *callbacks, void *data,
	     struct fault *fault)
{
	struct xml_reader reader = {.callbacks = callbacks, .data = data};
	const struct library_symbol symbols[] = {EXPAT_FUNCTIONS(EXPAT_SYMBOL)};
	int r = library_load(EXPAT_SONAME, symbols, ARRAY_SIZE(symbols), fault);

	if (r)
		return r;
	reader.parser = reader.XML_ParserCreate(NULL);
	if (!reader.parser)
		return fault_no_memory(fault);
	reader.XML_SetUserData(reader.parser, &reader);
	reader.XML_SetElementHandler(reader.parser, on_start, on_end);
	reader.XML_SetCharacterDataHandler(reader.parser, on_text);
	reader.XML_SetStartDoctypeDeclHandler(reader.parser, on_doctype);
	if (length > INT_MAX ||
	    reader.XML_Parse(reader.parser, bytes, (int)length, XML_TRUE) != XML_STATUS_OK)
		r = reader.error ?: -EBADMSG;
	reader.XML_ParserFree(reader.parser);
	if (r == -ENOMEM)
		return fault_no_memory(fault);
	return r ? fault_set(fault, FAULT_GENERIC, r,
			     "the response is malformed or unsupported XML") :
		   0;
}

const char *xml_tag_attribute(const struct xml_tag *tag, const char *name)
{
	for (const char *const *attribute = tag->attributes; *attribute; attribute += 2)
		if (!strcmp(attribute[0], name))
			return attribute[1];
	return "";
}

/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Converts an XML response to a JSON value, so that the paths of text/json.h work for both.
 *
 * An element with children becomes an object, and any other element becomes its text. Children with
 * the same name become an array, as do all children named item or member (the lists in AWS Query
 * responses). Attributes, comments and namespaces are dropped. The parser is text/xml_reader.h.
 */
#pragma once

#include <jansson.h>

struct fault;

/* Returns 0 and a new object whose only member is the root element, or -errno such as -EBADMSG. */
int xml_to_json(const char *bytes, size_t length, struct fault *fault, json_t **ret_json);

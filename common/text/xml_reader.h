/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Reads an XML document element by element, without building a tree.
 *
 * The parser is Expat, loaded on first use (base/library.h), so a caller links only libc. Entities are decoded,
 * comments are skipped, and a DOCTYPE is rejected.
 */
#pragma once

#include <stddef.h>

struct fault;

/* A start tag. It is valid only during the callback. */
struct xml_tag {
	const char *name;
	const char *const *attributes; /* NAME, VALUE, ..., NULL */
	size_t depth;		       /* 0 for the root element */
};

/* Each returns 0, or -errno to stop reading. Only `start` is required. */
struct xml_callbacks {
	int (*start)(void *data, const struct xml_tag *tag);
	int (*text)(void *data, const char *bytes, size_t length);
	int (*end)(void *data, const char *name);
};

/*
 * Calls the callbacks in document order. Returns 0 if the whole document is well-formed. Otherwise sets the fault,
 * and returns -EBADMSG, -ENOENT if Expat cannot be loaded, -ENOMEM, or a callback's error. The callbacks may then
 * have seen a part of the document, which the caller must discard.
 */
int xml_read(const char *bytes, size_t length, const struct xml_callbacks *callbacks, void *data,
	     struct fault *fault);

/* Returns the value of an attribute, or "" if it is unset. */
const char *xml_tag_attribute(const struct xml_tag *tag, const char *name);

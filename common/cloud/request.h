/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The building blocks of a provider's table (cloud/provider.h): requests, error classes and metadata values.
 * Their texts may contain variables in braces.
 */
#pragma once

#include <stdbool.h>

struct cloud_request {
	const char *method;  /* NULL: the provider has no such request */
	const char *service; /* service in the catalog ("network"), or NULL for the default */
	const char *path;
	const char *body;
	bool as_it_is;	    /* send the body without substituting variables */
	int ok[4];	    /* successful HTTP statuses, ending with 0 */
	const char *header; /* an extra header, or NULL; variables are JSON-escaped */
};

/* What an error response means for the caller. */
enum cloud_class {
	CLOUD_RETRY,  /* a transient error: back off and retry */
	CLOUD_LOCKED, /* another operation is in progress: wait and read the state again */
	CLOUD_RATE,   /* too many requests: obey Retry-After or the limit's reset */
	CLOUD_GONE,   /* the object does not exist */
	CLOUD_AUTH,   /* the credentials are invalid or lack a permission */
	CLOUD_CONFIG, /* the request can never work as configured */
	CLOUD_VERIFY, /* the change may already be in effect: read the state */
};

struct cloud_error {
	int http;	  /* HTTP status; 0 matches any */
	const char *code; /* error code; "*TEXT": the message contains TEXT; NULL matches any */
	enum cloud_class means;
};

/* Describes how to read one value from the metadata service. */
struct cloud_fact {
	const char *path;   /* NULL if the provider does not offer it */
	const char *at;	    /* JSON path, or NULL: the whole text */
	const char *header; /* an additional header, or NULL */
	const char *after;  /* the value follows this prefix, or NULL */
	const char *line;   /* selects this line from a multi-line response, or NULL */
	bool late;	    /* retry a 404, which the service returns while it is being updated */
};

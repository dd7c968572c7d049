/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The variables in a provider's templates, such as "{ip}" in a path, a body or an expected value.
 */
#pragma once

#include "base/buf.h"

#define VARIABLE_MAX 512       /* including the NUL */
#define VARIABLE_PAGE_MAX 2048 /* some providers encode a whole query in it */
#define VARIABLE_URL_MAX 8192  /* Azure signs these URLs */

struct variables {
	char ip[VARIABLE_MAX];	  /* the floating address */
	char range[VARIABLE_MAX]; /* the address with its prefix length: "192.0.2.7/32" */
	char label[VARIABLE_MAX]; /* the address for use in names: "192-0-2-7" */
	char ip_id[VARIABLE_MAX]; /* the provider's ID for the address, if the API needs one */
	char server[VARIABLE_MAX], name[VARIABLE_MAX];
	char nic[VARIABLE_MAX]; /* a port, an interface or a MAC */
	char mac[VARIABLE_MAX];
	char slot[VARIABLE_MAX]; /* index of {nic} in the metadata service */
	/* project that owns {network}; differs from {project} in a shared VPC */
	char network_project[VARIABLE_MAX];
	char subnet[VARIABLE_MAX];   /* subnet of {nic} */
	char domain[VARIABLE_MAX];   /* domain of the API in {region} */
	char audience[VARIABLE_MAX]; /* the API that a token is requested for */
	char client[VARIABLE_MAX];   /* the managed identity that a token is requested for */
	/*
	 * A provider-specific property that an assignment depends on, such as the address's region
	 * or network tier.
	 */
	char detail[VARIABLE_MAX];
	char owner_nic[VARIABLE_MAX];	/* the interface of {owner} that holds the address */
	char action_zone[VARIABLE_MAX]; /* zone in which the operation {action} runs */
	/* URL-encoded path and query for polling the status of the last operation */
	char operation[VARIABLE_URL_MAX];
	char private_ip[VARIABLE_MAX]; /* a permanent address of {nic} */
	char zone[VARIABLE_MAX], region[VARIABLE_MAX], project[VARIABLE_MAX];
	char group[VARIABLE_MAX], network[VARIABLE_MAX];
	char action[VARIABLE_MAX]; /* ID of an asynchronous operation */
	char owner[VARIABLE_MAX];  /* current owner of the address */
	char found[VARIABLE_MAX];  /* the value that a check or search found */
	/* server kind and page of a list request */
	char kind[VARIABLE_MAX], page[VARIABLE_PAGE_MAX];
};

enum variables_escaping {
	VARIABLES_ESCAPE_NONE,
	VARIABLES_ESCAPE_URL,  /* percent-encoded (RFC 3986), slashes of {owner} kept */
	VARIABLES_ESCAPE_JSON, /* escaped for the inside of a JSON string (RFC 8259) */
};

/*
 * Appends the template with its variables substituted. A brace that does not start a variable is literal, so
 * JSON bodies stay readable. Returns 0; -ENODATA with the name in missing if a variable is empty; or
 * -ENOMEM.
 */
int variables_expand_escaped(const struct variables *variables, const char *template,
			     enum variables_escaping escaping, struct buf *text,
			     const char **missing);

/* Like variables_expand_escaped(), without escaping. */
int variables_expand(const struct variables *variables, const char *template, struct buf *text);

/* Sets a value; NULL clears it. Returns 0, or -EMSGSIZE if it is too long or contains a control character. */
int variables_set(char value[VARIABLE_MAX], const char *text);
int variables_set_page(struct variables *variables, const char *text);

/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The variables in a provider's templates, such as "{ip}" in a path, a body or an expected value.
 */
#pragma once

#include "base/buf.h"

#define TEMPLATE_VAR_SIZE 512	/* including the NUL */
#define PAGE_TOKEN_SIZE 2048	/* some providers encode a whole query in it */
#define OPERATION_URL_SIZE 8192 /* Azure signs these URLs */

struct template_vars {
	char ip[TEMPLATE_VAR_SIZE];	 /* the floating address */
	char ip_cidr[TEMPLATE_VAR_SIZE]; /* the address with its prefix length: "192.0.2.7/32" */
	char ip_with_dashes[TEMPLATE_VAR_SIZE]; /* the address for use in names: "192-0-2-7" */
	char ip_id[TEMPLATE_VAR_SIZE]; /* the provider's ID for the address, if the API needs one */
	char server[TEMPLATE_VAR_SIZE], server_name[TEMPLATE_VAR_SIZE];
	char nic[TEMPLATE_VAR_SIZE]; /* a port, an interface or a MAC */
	char mac[TEMPLATE_VAR_SIZE];
	char nic_index[TEMPLATE_VAR_SIZE]; /* index of {nic} in the metadata service */
	/* project that owns {network}; differs from {project} in a shared VPC */
	char network_project[TEMPLATE_VAR_SIZE];
	char subnet[TEMPLATE_VAR_SIZE];		    /* subnet of {nic} */
	char api_domain[TEMPLATE_VAR_SIZE];	    /* domain of the API in {region} */
	char audience[TEMPLATE_VAR_SIZE];	    /* the API that a token is requested for */
	char identity_client_id[TEMPLATE_VAR_SIZE]; /* the managed identity to get a token for */
	/*
	 * A provider-specific property that an assignment depends on, such as the address's region
	 * or network tier.
	 */
	char assign_property[TEMPLATE_VAR_SIZE];
	char owner_nic[TEMPLATE_VAR_SIZE]; /* the interface of {owner} that holds the address */
	char operation_zone[TEMPLATE_VAR_SIZE]; /* zone in which {operation_id} runs */
	/* URL-encoded path and query for polling the status of the last operation */
	char operation_url[OPERATION_URL_SIZE];
	char private_ip[TEMPLATE_VAR_SIZE]; /* a permanent address of {nic} */
	char zone[TEMPLATE_VAR_SIZE], region[TEMPLATE_VAR_SIZE], project[TEMPLATE_VAR_SIZE];
	char resource_group[TEMPLATE_VAR_SIZE], network[TEMPLATE_VAR_SIZE];
	char operation_id[TEMPLATE_VAR_SIZE]; /* ID of an asynchronous operation */
	char owner[TEMPLATE_VAR_SIZE];	      /* current owner of the address */
	char found_value[TEMPLATE_VAR_SIZE];  /* the value that a check or search found */
	/* server kind and page of a list request */
	char server_kind[TEMPLATE_VAR_SIZE], page_token[PAGE_TOKEN_SIZE];
};

enum template_escaping {
	TEMPLATE_ESCAPE_NONE,
	TEMPLATE_ESCAPE_URL,  /* percent-encoded (RFC 3986), slashes of {owner} kept */
	TEMPLATE_ESCAPE_JSON, /* escaped for the inside of a JSON string (RFC 8259) */
};

/*
 * Appends the template with its variables substituted. A brace that does not start a variable is literal, so
 * JSON bodies stay readable. Returns 0; -ENODATA with the name in missing if a variable is empty; or
 * -ENOMEM.
 */
int template_expand_escaped(const struct template_vars *variables, const char *template,
			    enum template_escaping escaping, struct buf *text,
			    const char **missing);

/* Like template_expand_escaped(), without escaping. */
int template_expand(const struct template_vars *variables, const char *template, struct buf *text);

/* Sets a value; NULL clears it. Returns 0, or -EMSGSIZE if it is too long or contains a control character. */
int template_var_set(char value[TEMPLATE_VAR_SIZE], const char *text);
int template_set_page_token(struct template_vars *variables, const char *text);

/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A parameter of an agent: one row of the agent's const table.
 *
 * The row is the single source of the parameter's name, type, default, range and descriptions. The
 * metadata, man page, usage text, validation and the typed value in the agent's configuration
 * struct are all derived from it.
 *
 * A row names its field with a PARAM_FIELD macro, which fails to compile if the field's C type does not
 * match the parameter type:
 *
 *	PARAM_STRING      const char *      NULL when unset
 *	PARAM_INTEGER     long              PARAM_UNSET when unset; min and max are inclusive
 *	PARAM_BOOLEAN     bool              OCF spellings: yes true 1 on ja / no false 0 off nein
 *	PARAM_CHOICE      int               index into choices, PARAM_UNSET_CHOICE when unset
 *	PARAM_DURATION    long long         milliseconds, from "500ms", "14d" or plain seconds;
 *	                                    min and max in milliseconds; PARAM_UNSET when unset
 *	PARAM_ADDRESS     struct inet       family 0 when unset; a prefix length is optional
 *	PARAM_ADDRESSES   struct inet_list  separated by spaces or commas; no duplicates
 *	PARAM_PORT        int               1 to 65535, 0 when unset
 *	PARAM_PATH        const char *      absolute, NULL when unset
 *	PARAM_SECRET_FILE const char *      absolute; must be a regular file owned by root or the
 *	                                    current user, without group or other permissions
 *
 * An empty value counts as unset. Strings point into their source (the environment or the record).
 * Lists are owned by the configuration and freed by params_release().
 */
#pragma once

#include <limits.h>
#include <stddef.h>

#include "base/inet.h"

#define PARAM_UNSET LONG_MIN
#define PARAM_UNSET_CHOICE (-1)
#define ONE_HOUR_MS 3600000
#define ONE_DAY_MS 86400000

enum param_type {
	PARAM_STRING,
	PARAM_INTEGER,
	PARAM_BOOLEAN,
	PARAM_CHOICE,
	PARAM_DURATION,
	PARAM_ADDRESS,
	PARAM_ADDRESSES,
	PARAM_PORT,
	PARAM_PATH,
	PARAM_SECRET_FILE,
};

enum param_support {
	PARAM_SUPPORTED,
	PARAM_ALIAS,   /* an older name; .alias_or_reason is the current one */
	PARAM_IGNORED, /* accepted for compatibility, without effect; .alias_or_reason explains why */
	PARAM_REFUSED, /* always an error; .alias_or_reason names the alternative */
};

struct param {
	const char *name; /* NULL ends the table */
	enum param_type type;
	/* Offset of the field in the configuration struct; used only for PARAM_SUPPORTED. */
	size_t field_offset;
	const char *default_value;  /* the default, as a user would write it; NULL: unset */
	long min, max;		    /* valid range of a PARAM_INTEGER or PARAM_DURATION */
	const char *const *choices; /* valid values of a PARAM_CHOICE; ends with NULL */
	const char *unique_group;   /* name of the unique group, or NULL */
	bool required;
	bool reloadable;   /* can be changed without a restart */
	bool secret;	   /* a credential: never recorded, logged or shown */
	char short_option; /* fence agents: the short option, or '\0' */
	enum param_support support;
	const char *alias_or_reason;
	const char *brief; /* shortdesc: a phrase without a full stop */
	const char *help;  /* longdesc: blank lines separate paragraphs */
};

#define PARAM_STRING_C_TYPE const char *
#define PARAM_INTEGER_C_TYPE long
#define PARAM_BOOLEAN_C_TYPE bool
#define PARAM_CHOICE_C_TYPE int
#define PARAM_DURATION_C_TYPE long long
#define PARAM_ADDRESS_C_TYPE struct inet
#define PARAM_ADDRESSES_C_TYPE struct inet_list
#define PARAM_PORT_C_TYPE int
#define PARAM_PATH_C_TYPE const char *
#define PARAM_SECRET_FILE_C_TYPE const char *

#define PARAM_FIELD(kind, structure, member)                                                       \
	.type = (kind),                                                                            \
	.field_offset =                                                                            \
		offsetof(structure, member) +                                                      \
		0 * sizeof(char[_Generic(((structure *)0)->member, kind##_C_TYPE : 1, default      \
					 : -1)])

/* For a parameter that has the name of its member. Renaming the member renames the parameter. */
#define PARAM_MEMBER(kind, structure, member) .name = #member, PARAM_FIELD(kind, structure, member)

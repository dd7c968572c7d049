/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The lexer for keepalived's configuration: words, braces, comments and includes.
 *
 * Outside double quotes, # or ! starts a comment anywhere, and a brace is always a separate token.
 * `include PATTERN` is relative to the including file. Definitions, conditions and repetitions
 * are expanded here.
 */
#pragma once

#include <stddef.h>

#include "balancer/reader.h"

#define INCLUDE_DEPTH_MAX 8	      /* nesting depth of includes */
#define INCLUDED_FILES_MAX 4096	      /* total number of files */
#define EXPANDED_SIZE_MAX (16U << 20) /* total bytes after expansion; bounds repetitions */

struct keepalived_line {
	const char *const *words; /* NULL-terminated; at least one, unless `closes_block` is set */
	size_t word_count;
	const char *text;  /* the whole line, for keywords with their own quoting rules */
	bool opens_block;  /* followed by a { */
	bool closes_block; /* the line is just a } */
	const char *file;
	int line_number;
};

struct keepalived_lines {
	struct keepalived_line *items; /* owned by the configuration */
	size_t count;
	const char **autoreload_paths; /* files read and glob directories; NULL-terminated */
	size_t autoreload_path_count;
	const char **missing_include_warnings;
	size_t missing_include_count;
};

/* Parses `text`, the contents of reader->file, and its includes. Returns 0, -EINVAL or -ENOMEM. */
int keepalived_lines_read(struct config_reader *reader, const char *text,
			  struct keepalived_lines *ret_lines);

/*
 * Splits text into words, with quotes and backslash escapes as in C. Returns a NULL-terminated
 * array, or NULL if memory is exhausted.
 */
const char **keepalived_split_quoted(struct lb_config *lb_config, const char *text);

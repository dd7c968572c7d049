/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Renders the table of a resource agent or fence agent, which must have passed agent_table_check().
 *
 * Each renderer appends reproducible text, and returns 0 or -ENOMEM.
 */
#pragma once

#include "base/buf.h"

/* Placeholder in rendered files; the build replaces it with the version. */
#define VERSION_PLACEHOLDER "@VERSION@"
#define GENERATED_NOTICE "Generated from the agent's table by `make metadata`. Do not edit."
#define DEPRECATED_HEADING "Compatibility parameters"

struct agent;
struct fault;
struct param;

/* Returns 0, -EINVAL with the fault describing the first problem, or -ENOMEM. */
int agent_table_check(const struct agent *agent, struct fault *fault);

/* Also returns -EILSEQ, with the fault quoting invalid UTF-8. */
int metadata_render(const struct agent *agent, struct buf *xml, struct fault *fault);
int manual_render(const struct agent *agent, struct buf *page);
int markdown_render(const struct agent *agent, struct buf *page);

/* Appends plain text as Markdown: escaped, wrapped, and with a blank line before each paragraph. */
void markdown_paragraphs(struct buf *page, const char *text);

/* The three renderers describe a parameter with the following functions, so they agree. */

/* Returns the parameter that an alias refers to, or param itself if it is not an alias. */
const struct param *resolve_alias(const struct agent *agent, const struct param *param);

/* Returns the phrase for shortdesc. It is valid as long as the table is. */
const char *describe_as_shortdesc(const struct param *param);

/* Appends the type and the flags, for example "path, required, unique". */
void describe_type_and_flags(const struct agent *agent, const struct param *param,
			     struct buf *text);

/* Appends why the parameter is deprecated. Appends nothing for a current parameter. */
void describe_deprecation(const struct param *param, struct buf *text);

/* Appends the longdesc: deprecation, description and syntax. Blank lines separate paragraphs. */
void describe_as_longdesc(const struct agent *agent, const struct param *param, struct buf *text);

/* Appends the parameter's entry in a man page or reference page. */
void describe_as_man_entry(const struct agent *agent, const struct param *param, struct buf *text);

/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A balancer's file as JSON, for programs that need more than its virtual servers:
 *
 *	blocks     the lines, after comments, includes, definitions and conditions are resolved:
 *	           {"file", "line", "words", "arguments", "block"}. arguments are the words under the
 *	           quoting rules for scripts; block holds the lines between the line's braces.
 *	services   the virtual services: {"file", "line", "address"}; address is null for a firewall mark
 *	nat        an object whose keys are the addresses, or unresolved names, of the real servers that use NAT
 *	files      the files that were read, starting with this one, and the directories of wildcard includes
 *	syntax     "FILE:LINE: ..." messages from resolving the lines
 *	missing    the messages in "syntax" that name an included file which could not be found
 *	remarks    "FILE:LINE: ..." messages about settings that do not affect the services
 *	problems   "FILE:LINE: ..." messages about settings that ocf:quorate:ipvs rejects
 */
#pragma once

#include <jansson.h>

/*
 * Parses `text` into the JSON object described above. `name` is the file's name, used in messages
 * and for relative includes. `host` is the name that conditional lines are compared with; NULL
 * means this host. Returns 0 with a new reference, or -ENOMEM.
 */
int file_blocks_parse(const char *name, const char *text, const char *host, json_t **ret_file);

/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The text in the node attribute RESOURCE-degraded is for the administrator. If programs must react to
 * the problem, the agent also publishes one of these codes. It counts only while there is a text.
 */
#pragma once

#define DEGRADED_CODE_ATTRIBUTE_SUFFIX "-degraded-code"

#define DEGRADED_WITHHELD "withheld" /* an address waits for a start gate */
#define DEGRADED_WRITE_CONFLICT                                                                    \
	"write-conflict" /* a database cannot apply the other primary's transactions */
#define DEGRADED_CREDENTIALS                                                                       \
	"credentials" /* a login or certificate that a failover needs is unusable */

/* A replicated directory keeps conflicts for the administrator to review, and has no other problem. */
#define DEGRADED_CONFLICTS "conflicts"
/* The start of every text with that code. Releases up to 0.4.0 publish only the text. */
#define DEGRADED_CONFLICTS_PHRASE "local files were saved as conflicts in "

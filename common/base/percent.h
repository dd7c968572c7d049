/* SPDX-License-Identifier: BSD-3-Clause */
/* Percent-encoding of text for a URL or a form (RFC 3986). */
#pragma once

struct buf;

/* Appends text, encoding everything except letters, digits, "-._~" and the characters in `keep`. */
void percent_add(struct buf *encoded, const char *text, const char *keep);

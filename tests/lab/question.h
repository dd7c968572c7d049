/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The protocol between ask and answer: one UDP datagram in each direction. A query contains a
 * number; the reply repeats it and names the node. Numbers are in host byte order, because both
 * sides always run on the same machine.
 */
#pragma once

#include <stdint.h>

#define QUESTION_PORT 2007
#define QUESTION_PACE 20 /* ms between two queries */

struct question {
	uint64_t number;
};

struct answer {
	uint64_t number;
	char node[32]; /* NUL-terminated */
};

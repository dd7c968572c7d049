/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A person's request for a full pass ("quorate-rsync sync"), answered when the pass has ended and
 * the big files are here, too. One at a time.
 */
#pragma once

#include <stdbool.h>

struct big_files_facts;
struct fault;
struct pass_result;

enum sync_request_stage {
	SYNC_NONE,
	SYNC_WAITS, /* for the pass that runs already */
	SYNC_RUNS,
	SYNC_OWED, /* big files are still to come */
};

struct sync_request {
	enum sync_request_stage stage;
	void (*done)(int result, const struct fault *fault, void *data);
	void *data;
	bool overtaken; /* messages have arrived since its pass started */
	unsigned repeats;
	bool let_through; /* the pass may delete any number of paths */
};

void sync_request_begin(struct sync_request *sync); /* a full pass begins */
void sync_request_answer(struct sync_request *sync, int result, const struct fault *fault);

/* A pass has ended; does nothing before the request's own pass. */
void sync_request_passed(struct sync_request *sync, const struct pass_result *result,
			 const struct big_files_facts *big_files);

/* The big files have changed. */
void sync_request_look(struct sync_request *sync, const struct big_files_facts *big_files);

/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The administrator's request for a full pass ("quorate-rsync sync"). It is answered when the pass has ended
 * and all large files have arrived. Only one can be pending.
 */
#pragma once

#include <stdbool.h>

struct big_files_facts;
struct fault;
struct pass_result;

enum sync_request_stage {
	SYNC_NONE,
	SYNC_WAITS, /* waiting for an earlier pass to end */
	SYNC_RUNS,
	SYNC_OWED, /* large files are outstanding */
};

struct sync_request {
	enum sync_request_stage stage;
	void (*done)(int result, const struct fault *fault, void *data);
	void *data;
	bool overtaken; /* the source has announced changes since the requested pass started */
	unsigned repeats;
	bool let_through; /* the pass may delete any number of paths */
};

void sync_request_begin(struct sync_request *sync); /* called when a full pass starts */
void sync_request_answer(struct sync_request *sync, int result, const struct fault *fault);

/* Called when a pass has ended. Earlier passes than the requested one are ignored. */
void sync_request_passed(struct sync_request *sync, const struct pass_result *result,
			 const struct big_files_facts *big_files);

/* Called when the state of the large files has changed. */
void sync_request_update(struct sync_request *sync, const struct big_files_facts *big_files);

// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/sync_request.h"

#include <errno.h>

#include "base/fault.h"
#include "rsync/target/big_files.h"
#include "rsync/target/pass.h"

/*
 * Limit on repeating the pass for changes announced meanwhile, which never stop on a busy source.
 */
#define SYNC_REQUEST_REPEATS 2

void sync_request_begin(struct sync_request *sync)
{
	if (sync->stage != SYNC_WAITS)
		return;
	sync->stage = SYNC_RUNS;
	sync->overtaken = false;
}

void sync_request_answer(struct sync_request *sync, int result, const struct fault *fault)
{
	const struct sync_request taken = *sync;

	*sync = (struct sync_request){.stage = SYNC_NONE};
	if (taken.stage != SYNC_NONE)
		taken.done(result, fault, taken.data);
}

void sync_request_passed(struct sync_request *sync, const struct pass_result *result,
			 const struct big_files_facts *big_files)
{
	struct fault fault = FAULT_INIT;
	const int error = result->outcome != OUTCOME_DONE ? -EIO : result->held ? -EDQUOT : 0;

	/* Later passes apply what the requested one has deferred. */
	if (sync->stage != SYNC_RUNS && sync->stage != SYNC_OWED)
		return;
	if (error) {
		(void)fault_set(&fault, FAULT_GENERIC, error, "%s", result->reason);
		sync_request_answer(sync, error, &fault);
		return;
	}
	sync->stage = SYNC_OWED;
	sync_request_update(sync, big_files);
}

void sync_request_update(struct sync_request *sync, const struct big_files_facts *big_files)
{
	struct fault fault = FAULT_INIT;

	if (sync->stage != SYNC_OWED)
		return;
	if (!big_files->failing && !big_files->owed && sync->overtaken &&
	    sync->repeats++ < SYNC_REQUEST_REPEATS) {
		sync->stage = SYNC_WAITS;
		sync->let_through = false;
		return;
	}
	if (big_files->failing)
		(void)fault_set(&fault, FAULT_GENERIC, -EIO, "%s", big_files->text);
	if (big_files->failing || !big_files->owed)
		sync_request_answer(sync, big_files->failing ? -EIO : 0, &fault);
}

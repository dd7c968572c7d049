// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/slice.h"

struct slice slice_start(void)
{
	return (struct slice){.deadline = deadline_in(SLICE_TIME_MS)};
}

bool slice_take_step(struct slice *slice)
{
	if (slice->steps_taken == SLICE_STEPS_MAX ||
	    (slice->steps_taken && deadline_passed(&slice->deadline)))
		return false;
	slice->steps_taken++;
	return true;
}

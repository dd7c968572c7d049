// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/clock.h"

#include "base/deadline.h"

long long clock_seconds(void)
{
	return deadline_now() / 1000000000;
}

// SPDX-License-Identifier: BSD-3-Clause

#include "host/script_shell.h"

#include <stdlib.h>

const char *const *script_shell_prepare(const char *command)
{
	/* The command may contain a password, which a service that it starts must not inherit. */
	static const char *const argv[] = {"/bin/sh", "-c",
					   "eval \"unset QUORATE_SH; $QUORATE_SH\"", NULL};

	return setenv("QUORATE_SH", command, 1) ? NULL : argv;
}

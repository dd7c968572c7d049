// SPDX-License-Identifier: BSD-3-Clause
/*
 * quorate-mysql: the watcher of ocf:quorate:mysql ("daemon BASE"), its processes for full copies
 * ("donate", "receive"), and the administrator's command.
 */

#include <string.h>

#include "mysql/copy/copy_process.h"
#include "mysql/watcher/cli.h"
#include "mysql/watcher/refresh.h"
#include "mysql/watcher/watcher.h"

int main(int argc, char **argv)
{
	if (argc == 3 && !strcmp(argv[1], "daemon"))
		return watcher_run(argv[2]);
	if (argc == 2 && !strcmp(argv[1], "donate"))
		return donor_run();
	if (argc == 2 && !strcmp(argv[1], "receive"))
		return joiner_run();
	if (argc == 2 && !strcmp(argv[1], "refresh"))
		return refresh_run();
	return cli_run(argc, argv);
}

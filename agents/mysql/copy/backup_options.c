// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/copy/backup_options.h"

#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "base/buf.h"
#include "base/fault.h"
#include "host/spawn.h"
#include "mysql/config.h"

#define PRINT_DEFAULTS_PATH "/usr/bin/my_print_defaults"
#define OPTION_NAME_MAX 64

/*
 * Where the server's files are, how to read them, and the resources that a backup may use. mariadb-backup
 * queries the server for the rest.
 */
#define HARMLESS_OPTIONS                                                                           \
	"?(loose?)@(innodb?@(data?*|log?group*|log?file*|undo*|page?size|flush?method|use?native?aio|linux?aio)|aria?log?dir?path|rocksdb?datadir|plugin?dir|tmpdir|open?files?limit|parallel|throttle|?(skip?)ssl*|tls?version)"
#define LOGIN_OPTIONS "?(loose?)@(user|password)"

static void add_quoted_value(const char *value, size_t length, struct buf *file)
{
	buf_adds(file, "=\"");
	for (size_t i = 0; i < length; i++) {
		if (value[i] == '"' || value[i] == '\\')
			buf_adds(file, "\\");
		buf_add(file, &value[i], 1);
	}
	buf_adds(file, "\"");
}

/* Appends "name" or "name=value", if it is wanted. "loose" lets each release ignore what it lacks. */
static void add_option(const char *option, size_t length, bool with_login, struct buf *file)
{
	const size_t name_length = strspn(option, "abcdefghijklmnopqrstuvwxyz0123456789_-");
	const bool has_value = name_length < length;
	char name[OPTION_NAME_MAX];

	if (name_length >= sizeof(name) || (has_value && option[name_length] != '='))
		return;
	(void)snprintf(name, sizeof(name), "%.*s", (int)name_length, option);
	if (fnmatch(HARMLESS_OPTIONS, name, FNM_EXTMATCH) &&
	    (!with_login || fnmatch(LOGIN_OPTIONS, name, FNM_EXTMATCH)))
		return;
	buf_addf(file, "%s%s", strncmp(name, "loose", strlen("loose")) ? "loose-" : "", name);
	if (has_value)
		add_quoted_value(option + name_length + 1, length - name_length - 1, file);
	buf_adds(file, "\n");
}

void backup_options_filter(const char *printed, bool with_login, struct buf *file)
{
	while (*printed) {
		const size_t length = strcspn(printed, "\n");

		if (!strncmp(printed, "--", 2))
			add_option(printed + 2, length - 2, with_login, file);
		printed += length + (printed[length] == '\n');
	}
}

/* Appends the harmless options of the server's groups, or else of the backup's and the clients' groups. */
static int add_groups(const char *path, bool of_server, bool with_login,
		      const struct deadline *deadline, struct fault *fault, struct buf *file)
{
	char argument[PATH_MAX + 20];
	const char *const server[] = {PRINT_DEFAULTS_PATH, argument, "--mysqld", NULL};
	const char *const backup[] = {PRINT_DEFAULTS_PATH, argument,	     "client",
				      "client-server",	   "client-mariadb", "xtrabackup",
				      "mariabackup",	   "mariadb-backup", NULL};
	AUTO_BUF struct buf printed = BUF_INIT;
	int status = 0, r;

	(void)snprintf(argument, sizeof(argument), "--defaults-file=%s", path);
	r = spawn_run(of_server ? server : backup, deadline, &printed, &status);
	r = spawn_check_exit_status(PRINT_DEFAULTS_PATH, r, status, &printed, fault);
	if (r)
		return r;
	buf_adds(file, of_server ? "[mysqld]\n" : "[client]\n");
	backup_options_filter(printed.data, with_login, file);
	return fault_set_errno(fault, buf_error(file), "cannot copy the options of %s", path);
}

int backup_options_compose(const struct mysql_config *config, const struct deadline *deadline,
			   struct fault *fault, struct buf *file)
{
	const char *login_file = config->sql_option_file;
	const int r = add_groups(config->option_file, true, false, deadline, fault, file);

	return r ? r :
		   add_groups(login_file ? login_file : config->option_file, false, login_file,
			      deadline, fault, file);
}

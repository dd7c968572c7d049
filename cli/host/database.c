// SPDX-License-Identifier: BSD-3-Clause

#include "cli/host/database.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/owned_dir.h"
#include "cli/cluster/cib.h"
#include "cli/host/host.h"
#include "daemon/ready.h"
#include "host/spawn.h"

#define DATABASE_INFO_MAX 256
#define DATABASE_OBSTACLE "failed a full copy cannot be installed: "

/* Stores the version number at the start of the text as KIND-version.RESOURCE. */
static int database_set_version(struct record *facts, const char *kind, const char *resource,
				const char *text)
{
	char key[320], version[32];
	int r;

	(void)snprintf(key, sizeof(key), "%s-version.%s", kind, resource);
	(void)snprintf(version, sizeof(version), "%.*s", (int)strspn(text, "0123456789."), text);
	r = record_set(facts, key, version);
	/* A resource name that is not ASCII cannot be a key. */
	return r == -EINVAL ? 0 : r;
}

/* mariadb-install-db and mariadb-upgrade record their version in the data directory. MariaDB 11.0 renamed the file. */
static bool database_read_upgrade_info(const char *datadir, struct buf *info)
{
	AUTO_CLOSE int directory = -1;

	return !owned_dir_open(datadir, &directory) &&
	       (!owned_dir_read(directory, "mariadb_upgrade_info", DATABASE_INFO_MAX, info) ||
		!owned_dir_read(directory, "mysql_upgrade_info", DATABASE_INFO_MAX, info));
}

/* MySQL upgrades its data directory at startup, so only MariaDB is recorded. */
static int database_read_versions(const struct cib *cib, const struct cib_resource *database,
				  const struct deadline *deadline, struct record *facts)
{
	const char *binary = cib_parameter(cib, database, "binary");
	const char *datadir = cib_parameter(cib, database, "datadir");
	const char *const argv[] = {binary ? binary : "/usr/sbin/mariadbd", "--version", NULL};
	AUTO_BUF struct buf info = BUF_INIT, output = BUF_INIT;
	const char *version;
	int status = 0, r;

	if (!database_read_upgrade_info(datadir ? datadir : HOST_DATADIR, &info) ||
	    *argv[0] != '/' || spawn_run(argv, deadline, &output, &status))
		return 0;
	version = strstr(output.data, "Ver ");
	if (!version || !strstr(version, "MariaDB"))
		return 0;
	r = database_set_version(facts, "data", database->id, info.data);
	return r ? r :
		   database_set_version(facts, "server", database->id, version + strlen("Ver "));
}

/* Sets the parameters that locate the server's files in the environment, or with NULL removes them. */
static void database_export(const struct cib *cib, const struct cib_resource *database)
{
	static const char *const variables[] = {"OCF_RESKEY_binary", "OCF_RESKEY_config",
						"OCF_RESKEY_datadir",
						"OCF_RESKEY_additional_parameters"};

	for (size_t i = 0; i < ARRAY_SIZE(variables); i++) {
		const char *name = variables[i] + strlen("OCF_RESKEY_");
		const char *value = database ? cib_parameter(cib, database, name) : NULL;

		(void)(value ? setenv(variables[i], value, 1) : unsetenv(variables[i]));
	}
}

/* Asks the agent's own code whether it could install a full copy on this host. */
static int database_read_obstacle(const struct cib *cib, const struct cib_resource *database,
				  const struct deadline *deadline, struct record *facts)
{
	const char *resync = cib_parameter(cib, database, "resync");
	char program[READY_PATH_MAX], key[320], *text;
	const char *const argv[] = {program, "layout", NULL};
	AUTO_BUF struct buf output = BUF_INIT;
	int status = 0, r;

	if (!resync || !strcasecmp(resync, "none") || ready_find("quorate-mysql", program, NULL))
		return 0;
	database_export(cib, database);
	r = spawn_run(argv, deadline, &output, &status);
	database_export(cib, NULL);
	text = r || !output.length ? NULL : strstr(output.data, DATABASE_OBSTACLE);
	if (!text)
		return 0;
	text += strlen(DATABASE_OBSTACLE);
	(void)snprintf(key, sizeof(key), "copy-obstacle.%s", database->id);
	r = record_set(facts, key, strsep(&text, "\n"));
	return r == -EINVAL ? 0 : r;
}

int database_read(const struct cib *cib, const struct deadline *deadline, struct record *facts)
{
	int r = 0;

	for (size_t i = 0; !r && i < cib->count; i++) {
		if (!cib_is(&cib->resources[i], "ocf:quorate:mysql"))
			continue;
		r = database_read_versions(cib, &cib->resources[i], deadline, facts);
		if (!r)
			r = database_read_obstacle(cib, &cib->resources[i], deadline, facts);
	}
	return r;
}

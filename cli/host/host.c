// SPDX-License-Identifier: BSD-3-Clause

#include "cli/host/host.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/timex.h>
#include <sys/utsname.h>
#include <time.h>

#include "base/deadline.h"
#include "base/file.h"
#include "base/line.h"
#include "cli/cluster/cib.h"
#include "cli/host/database.h"
#include "cli/host/systemd.h"

#define HOST_MODULES_MAX (16U << 20) /* bytes of a module list */
#define HOST_PROGRAMS_MS 30000	     /* for all programs that are queried */

const char *const host_secrets[] = {
	"token_file",
	"serviceaccount",
	"password_file",
	"check_password_file",
	"sql_option_file",
	"replication_passwd_file",
	"secrets_file",
	"ssh_key_file",
	"tls_key_file",
	"proxy_password_file",
	NULL,
};

static const char *const host_settings[] = {"net.ipv4.ip_forward", "net.ipv6.conf.all.forwarding",
					    "net.ipv6.conf.all.disable_ipv6"};

static int host_read_file(const char *path, struct record *facts)
{
	char name[32], value[512];
	const char *other;
	struct stat st;
	size_t n = 0;

	for (;; n++) {
		(void)snprintf(name, sizeof(name), "file.%zu", n);
		other = record_get(facts, name);
		if (!other)
			break;
		if (!strcmp(strchr(strchr(other, ' ') + 1, ' ') + 1, path))
			return 0;
	}
	if (stat(path, &st))
		(void)snprintf(value, sizeof(value), "missing 0 %s", path);
	else
		(void)snprintf(value, sizeof(value), "%o %u %s", (unsigned)st.st_mode & 07777U,
			       (unsigned)st.st_uid, path);
	return record_set(facts, name, value);
}

static int host_read_files(const struct cib *cib, struct record *facts)
{
	int r = 0;

	for (size_t i = 0; !r && i < cib->count; i++)
		for (size_t j = 0; !r && host_secrets[j]; j++) {
			const char *path = cib_parameter(cib, &cib->resources[i], host_secrets[j]);

			if (path && *path == '/')
				r = host_read_file(path, facts);
		}
	return r;
}

static bool host_has_line(const char *path, const char *part)
{
	AUTO_BUF struct buf text = BUF_INIT;

	return !file_read(path, HOST_MODULES_MAX, &text) && strstr(text.data, part);
}

/* Returns whether the module is loaded, built in, or can be loaded on demand. */
static bool host_has_module(const char *name)
{
	static const char *const lists[] = {"modules.dep", "modules.builtin"};
	struct utsname host;
	char path[512], part[128];

	(void)snprintf(path, sizeof(path), "/sys/module/%s", name);
	if (!access(path, F_OK))
		return true;
	(void)snprintf(part, sizeof(part), "/%s.ko", name);
	(void)uname(&host);
	for (size_t i = 0; i < ARRAY_SIZE(lists); i++) {
		(void)snprintf(path, sizeof(path), "/lib/modules/%s/%s", host.release, lists[i]);
		if (host_has_line(path, part))
			return true;
	}
	return false;
}

static int host_read_settings(struct record *facts)
{
	int r = record_set(facts, "module.ip_vs", host_has_module("ip_vs") ? "there" : "missing");

	for (size_t i = 0; !r && i < ARRAY_SIZE(host_settings); i++) {
		AUTO_BUF struct buf value = BUF_INIT;
		char path[128], name[128];

		(void)snprintf(name, sizeof(name), "setting.%s", host_settings[i]);
		(void)snprintf(path, sizeof(path), "/proc/sys/%s", host_settings[i]);
		for (char *dot = path; (dot = strchr(dot, '.'));)
			*dot = '/';
		if (file_read(path, 64, &value))
			continue;
		line_clean(value.data);
		r = record_set(facts, name, value.data);
	}
	return r;
}

static int host_read_programs(struct record *facts)
{
	static const char *const programs[] = {"/usr/bin/mariadb-backup", "/usr/bin/mbstream"};
	char name[64];
	int r = 0;

	for (size_t i = 0; !r && i < ARRAY_SIZE(programs); i++) {
		(void)LINE_JOIN(name, "program.", programs[i]);
		r = record_set(facts, name, access(programs[i], X_OK) ? "missing" : "there");
	}
	return r;
}

/* Processes in containers do not belong to this node's cluster. */
static bool host_shares_namespace(const char *pid)
{
	struct stat own, other;
	char path[300];

	(void)snprintf(path, sizeof(path), "/proc/%s/ns/pid", pid);
	return !stat("/proc/self/ns/pid", &own) && !stat(path, &other) &&
	       own.st_ino == other.st_ino;
}

/* Returns the name of a cluster daemon or database server whose executable was deleted or replaced, or NULL. */
static const char *host_old_daemon(const char *pid, char program[512])
{
	static const char deleted[] = " (deleted)";
	static const char *const prefixes[] = {"quorate-",  "ipvs-prober", "corosync",
					       "pacemaker", "mariadbd",	   "mysqld"};
	char link[300], *name;
	ssize_t length;

	(void)snprintf(link, sizeof(link), "/proc/%s/exe", pid);
	length = readlink(link, program, 511);
	if (length < (ssize_t)sizeof(deleted))
		return NULL;
	program[length] = '\0';
	if (strcmp(program + length - (sizeof(deleted) - 1), deleted))
		return NULL;
	program[length - (ssize_t)(sizeof(deleted) - 1)] = '\0';
	name = strrchr(program, '/');
	for (size_t i = 0; name && i < ARRAY_SIZE(prefixes); i++)
		if (!strncmp(name + 1, prefixes[i], strlen(prefixes[i])))
			return host_shares_namespace(pid) ? name + 1 : NULL;
	return NULL;
}

static int host_read_daemons(struct record *facts)
{
	DIR *processes = opendir("/proc");
	int r = 0;

	if (!processes)
		return 0;
	for (const struct dirent *entry; !r && (entry = readdir(processes));) {
		char program[512], key[300];
		const char *name;

		if (!isdigit((unsigned char)*entry->d_name))
			continue;
		name = host_old_daemon(entry->d_name, program);
		(void)snprintf(key, sizeof(key), "old.%s", entry->d_name);
		if (name)
			r = record_set(facts, key, name);
	}
	(void)closedir(processes);
	return r;
}

static int host_read_clock(struct record *facts)
{
	struct timex state = {.modes = 0};
	struct timespec now;
	char text[32];
	int r;

	(void)clock_gettime(CLOCK_REALTIME, &now);
	(void)snprintf(text, sizeof(text), "%lld",
		       (long long)now.tv_sec * 1000 + now.tv_nsec / 1000000);
	r = record_set(facts, "clock", text);
	return r ? r :
		   record_set(facts, "synchronised", adjtimex(&state) == TIME_ERROR ? "no" : "yes");
}

int host_read(const struct cib *cib, struct record *facts)
{
	const struct deadline deadline = deadline_in(HOST_PROGRAMS_MS);
	struct utsname host;
	int r;

	(void)uname(&host);
	r = record_set(facts, "name", host.nodename);
	if (!r)
		r = host_read_files(cib, facts);
	if (!r)
		r = host_read_settings(facts);
	if (!r)
		r = host_read_programs(facts);
	if (!r)
		r = host_read_daemons(facts);
	if (!r)
		r = systemd_read(&deadline, facts);
	if (!r)
		r = database_read(cib, &deadline, facts);
	return r ? r : host_read_clock(facts);
}

// SPDX-License-Identifier: BSD-3-Clause
/* A node's small files: the data directory's, /var/lib/quorate, the run record and the instance lock. */

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/untrusted_dir.h"
#include "host/lockfile.h"
#include "mysql/server/process.h"
#include "world.h"

enum descriptor {
	FD_DATADIR = 1 << 20, /* above any real one */
	FD_STATEDIR,
	FD_STATEDIR_LOCK,
	FD_INSTANCE_LOCK,
};

static struct file *directory_of(int fd)
{
	return fd == FD_DATADIR ? this_node()->datadir.files : this_node()->statedir;
}

static struct file *file_find(struct file files[FILES_MAX], const char *name)
{
	for (struct file *file = files; file < files + FILES_MAX; file++)
		if (*file->name == *name && !strcmp(file->name, name))
			return file;
	return NULL;
}

void file_store(struct file files[FILES_MAX], const char *name, const char *content)
{
	struct file *file = file_find(files, name) ?: file_find(files, "");

	if (!file || strlen(content) >= sizeof(file->content))
		abort();
	(void)snprintf(file->name, sizeof(file->name), "%s", name);
	memcpy(file->content, content, strlen(content) + 1);
}

int untrusted_dir_open(const char *path, int *ret_dir)
{
	*ret_dir = strcmp(path, world.config.datadir) ? FD_STATEDIR : FD_DATADIR;
	return 0;
}

int untrusted_dir_read_file(int dir, const char *name, size_t limit, struct buf *buf)
{
	const struct file *file = file_find(directory_of(dir), name);

	if (!file)
		return -ENOENT;
	buf_adds(buf, file->content);
	return 0;
}

int untrusted_dir_replace_file(int dir, const char *name, const void *bytes, size_t length)
{
	AUTO_FREE char *content = strndup(bytes, length);

	if (!sim_call(1)->powered || !content)
		return -EIO;
	file_store(directory_of(dir), name, content);
	this_node()->files_are_unchanged = false;
	return 0;
}

int untrusted_dir_remove_entry(int dir, const char *name)
{
	struct file *file = file_find(directory_of(dir), name);

	if (file)
		*file->name = '\0';
	this_node()->files_are_unchanged = false;
	return 0;
}

int file_read(const char *path, size_t limit, struct buf *buf)
{
	return untrusted_dir_read_file(FD_STATEDIR, basename(path), limit, buf);
}

int file_ensure_directory(const char *path)
{
	return 0;
}

void datadir_identity(const char *datadir, char id[DATADIR_IDENTITY_SIZE])
{
	id[0] = (char)('a' + this_node()->datadir.identity % 26);
	id[1] = (char)('a' + this_node()->datadir.identity / 26 % 26);
	id[2] = '\0';
}

bool statedir_is_read_only(void)
{
	return false;
}

bool disk_is_full(const char *directory, unsigned long long bytes)
{
	return false;
}

/* The run record and the locks ----------------------------------------------------------------- */

/* A record has few keys, and hashing them would take a sixth of the simulation's time. */
const char *record_get(const struct record *record, const char *key)
{
	for (size_t i = 0; i < record->count; i++) {
		const char *stored = record->entries[i].key;

		if (stored[0] == key[0] && stored[1] == key[1] && !strcmp(stored, key))
			return record->entries[i].value;
	}
	return NULL;
}

int record_load(struct record *record, const char *path)
{
	const char *text = this_node()->run_record;

	return *text ? record_parse_kv(record, text, strlen(text)) : -ENOENT;
}

int record_save(const struct record *record, const char *path)
{
	struct node *node = this_node();
	AUTO_BUF struct buf text = BUF_INIT;

	if (!node->powered)
		return -EIO;
	if (record_format_kv(record, &text) || text.length >= sizeof(node->run_record))
		abort();
	memcpy(node->run_record, text.data, text.length + 1);
	node->files_are_unchanged = false;
	return 0;
}

void file_remove(const char *path)
{
	*this_node()->run_record = '\0';
	this_node()->files_are_unchanged = false;
}

int lockfile_take(const char *path, const struct deadline *deadline, int *ret_fd)
{
	if (strncmp(path, "/run/", strlen("/run/"))) {
		*ret_fd = FD_STATEDIR_LOCK;
		return 0;
	}
	while (this_node()->lock_holder)
		if (!sim_await_change(sim_deadline_ms(deadline)))
			return -ETIMEDOUT;
	if (!this_node()->powered)
		return -ETIMEDOUT;
	this_node()->lock_holder = this_process();
	*ret_fd = FD_INSTANCE_LOCK;
	return 0;
}

/* The C library, by the linker's --wrap ---------------------------------------------------------- */

int real_close(int fd) __asm__("__real_close");
int sim_close(int fd) __asm__("__wrap_close");
int sim_fsync(int fd) __asm__("__wrap_fsync");
int sim_fstatat(int dir, const char *name, struct stat *st, int flags) __asm__("__wrap_fstatat");

int sim_close(int fd)
{
	if (fd == FD_INSTANCE_LOCK && this_node()->lock_holder == this_process()) {
		this_node()->lock_holder = NULL;
		world.version++;
	}
	return fd < FD_DATADIR ? real_close(fd) : 0;
}

int sim_fsync(int fd)
{
	return 0;
}

int sim_fstatat(int dir, const char *name, struct stat *st, int flags)
{
	errno = ENOENT;
	return file_find(directory_of(dir), name) ? 0 : -1;
}

// SPDX-License-Identifier: BSD-3-Clause

#include "cli/restart/option_file.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <regex.h>
#include <unistd.h>

#include "base/fault.h"
#include "base/file.h"
#include "command/memory.h"

#define OPTION_FILE_SIZE_MAX (1U << 20)
#define IGNORE_CASE_PATTERN                                                                        \
	"^[ \t]*(loose[-_])?lower[-_]case[-_]table[-_]names[ \t=\"']*([12#\r]|$)"

/* Returns 1 if the file exists, 0 if it does not, or -errno with the fault set. */
static int read_if_present(const char *path, struct buf *content, struct fault *fault)
{
	const int r = file_read(path, OPTION_FILE_SIZE_MAX, content);

	if (r == -ENOENT)
		return 0;
	return r ? fault_set_errno(fault, r, "cannot read %s", path) : 1;
}

/* The server ignores the rest of a file after an option that precedes the first group. */
static bool starts_with_group(const char *text)
{
	for (;;) {
		text += strspn(text, " \t\r\n");
		if (!*text || *text == '[')
			return true;
		if (!strchr("#;!", *text))
			return false;
		text += strcspn(text, "\n");
	}
}

/* Returns whether the options make the server compare table names without regard to case. */
static bool ignores_case_of_names(const char *text)
{
	regex_t expression;
	bool matches;

	if (regcomp(&expression, IGNORE_CASE_PATTERN, REG_EXTENDED | REG_NEWLINE | REG_NOSUB))
		memory_exhausted();
	matches = !regexec(&expression, text, 0, NULL, 0);
	regfree(&expression);
	return matches;
}

/* Refuses the replacements that no rollback would undo, because the server would start and rejoin. */
static int check_replacement(const struct option_file *file, const char *path, const char *source,
			     struct fault *fault)
{
	const char *extension = strrchr(path, '.');
	const struct stat *original = &file->attributes;
	const bool exists =
		S_ISREG(original->st_mode); /* the defaults for a new file have no type */
	struct stat replacement;

	if (exists && !stat(source, &replacement) && original->st_dev == replacement.st_dev &&
	    original->st_ino == replacement.st_ino)
		return fault_set(
			fault, FAULT_ARGS, -EINVAL,
			"%s is its own replacement; to apply a file that was edited in place, omit --replace and --with",
			path);
	if (!exists && (!extension || strcmp(extension, ".cnf") != 0))
		return fault_set(fault, FAULT_ARGS, -EINVAL,
				 "the server would not read %s; its name must end with .cnf", path);
	if (!starts_with_group(buf_text_or_exit(&file->wanted)))
		return fault_set(
			fault, FAULT_ARGS, -EINVAL,
			"%s must start with a group, such as [mysqld], and have no byte order mark",
			source);
	if (ignores_case_of_names(buf_text_or_exit(&file->wanted)) !=
	    ignores_case_of_names(buf_text_or_exit(&file->installed)))
		return fault_set(
			fault, FAULT_ARGS, -EINVAL,
			"changing lower_case_table_names would make existing tables inaccessible; dump the databases and load them into new servers instead");
	return 0;
}

int option_file_read(struct option_file *file, const char *path, const char *source,
		     struct fault *fault)
{
	AUTO_FREE char *target = realpath(path, NULL);
	int r = file_read(source, OPTION_FILE_SIZE_MAX, &file->wanted);

	if (r)
		return fault_set_errno(fault, r, "cannot read %s", source);
	buf_adds(&file->path, target ? target : path);
	buf_addf(&file->backup_path, "%s.previous", buf_text_or_exit(&file->path));
	if (stat(path, &file->attributes) < 0)
		file->attributes =
			(struct stat){.st_mode = 0644, .st_uid = geteuid(), .st_gid = getegid()};
	else if (!S_ISREG(file->attributes.st_mode))
		return fault_set(fault, FAULT_ARGS, -EINVAL, "%s is not a regular file", path);
	r = read_if_present(path, &file->installed, fault);
	if (r >= 0)
		r = read_if_present(buf_text_or_exit(&file->backup_path), &file->previous, fault);
	file->has_backup = r > 0;
	return r < 0 ? r : check_replacement(file, path, source, fault);
}

bool option_file_is_current(const struct option_file *file)
{
	return file->installed.length == file->wanted.length &&
	       !memcmp(file->installed.data, file->wanted.data, file->wanted.length);
}

static int sync_directory_of(const char *path)
{
	AUTO_FREE char *copy = xstrdup(path);
	AUTO_CLOSE int directory = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	return directory < 0 || fsync(directory) < 0 ? -errno : 0;
}

static int write_durably(const char *path, const struct buf *content, const struct stat *attributes)
{
	AUTO_BUF struct buf temporary = BUF_INIT;
	AUTO_CLOSE int fd = -1;
	int r;

	/* Not FILE_TEMP_SUFFIX: an administrator may well give that name to the replacement. */
	buf_addf(&temporary, "%s.quorate-tmp", path);
	(void)unlink(buf_text_or_exit(&temporary));
	fd = open(temporary.data, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0)
		return -errno;
	r = file_write_fd(fd, content->data, content->length);
	if (!r && (fchown(fd, attributes->st_uid, attributes->st_gid) < 0 ||
		   fchmod(fd, attributes->st_mode & ACCESSPERMS) < 0 || fsync(fd) < 0 ||
		   rename(temporary.data, path) < 0))
		r = -errno;
	if (r)
		(void)unlink(temporary.data);
	return r ? r : sync_directory_of(path);
}

static int remove_durably(const char *path, struct fault *fault)
{
	const int r = !unlink(path) ? sync_directory_of(path) : errno == ENOENT ? 0 : -errno;

	return fault_set_errno(fault, r, "cannot remove %s", path);
}

int option_file_back_up(struct option_file *file, bool server_works, struct fault *fault)
{
	const char *path = file->backup_path.data;

	if (file->has_backup && !server_works)
		return 0;
	buf_clear(&file->previous);
	buf_add(&file->previous, file->installed.data, file->installed.length);
	if (buf_error(&file->previous))
		memory_exhausted();
	return fault_set_errno(fault, write_durably(path, &file->previous, &file->attributes),
			       "cannot write %s", path);
}

int option_file_install(const struct option_file *file, const struct buf *content,
			struct fault *fault)
{
	const char *path = file->path.data;

	if (!content->length)
		return remove_durably(path, fault);
	return fault_set_errno(fault, write_durably(path, content, &file->attributes),
			       "cannot write %s", path);
}

int option_file_remove_backup(const struct option_file *file, struct fault *fault)
{
	return remove_durably(file->backup_path.data, fault);
}

void option_file_release(struct option_file *file)
{
	buf_release(&file->path);
	buf_release(&file->backup_path);
	buf_release(&file->installed);
	buf_release(&file->wanted);
	buf_release(&file->previous);
}

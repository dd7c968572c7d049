// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/own_directory.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#include "base/attr.h"
#include "base/fault.h"
#include "base/owned_dir.h"
#include "rsync/config.h"
#include "rsync/state/trusted_path.h"

int own_directory_blame(const char *tree, const char *path, int error, struct fault *fault)
{
	const char *slash = *path ? "/" : "";

	if (error == -ELOOP)
		return fault_set(
			fault, FAULT_GENERIC, error,
			"%s/" CONFIG_OWN_DIRECTORY
			"%s%s is a symbolic link or is inside one, which is not allowed: remove the link",
			tree, slash, path);
	return fault_set(fault, FAULT_GENERIC, error, "%s/" CONFIG_OWN_DIRECTORY "%s%s: %s", tree,
			 slash, path, strerror(-error));
}

/* `chmod -R` and `chown -R` on the replicated directory also change .quorate. This undoes that. */
static void own_directory_restrict(int own)
{
	struct stat st;

	if (!fstat(own, &st) && ((st.st_mode & 0777) == 0700 || !fchmod(own, 0700)) &&
	    st.st_uid != geteuid())
		(void)!fchown(own, geteuid(), (gid_t)-1);
}

void own_directory_protect(const char *tree)
{
	AUTO_CLOSE int own = -1;

	if (!own_directory_open(tree, "", &own, NULL))
		own_directory_restrict(own);
}

int own_directory_open(const char *tree, const char *path, int *ret_dir, struct fault *fault)
{
	AUTO_CLOSE int top = -1;
	AUTO_CLOSE int own = -1;
	int r = trusted_path_open(tree, &top, fault);

	if (r)
		return r;
	r = owned_dir_enter(top, CONFIG_OWN_DIRECTORY, &own);
	if (!r)
		r = owned_dir_enter(own, *path ? path : ".", ret_dir);
	return r ? own_directory_blame(tree, own < 0 ? "" : path, r, fault) : 0;
}

int own_directory_enter(int parent, const char *name, int *ret_dir)
{
	const int r = owned_dir_make(parent, name, ret_dir);

	if (!r)
		own_directory_restrict(*ret_dir);
	return r;
}

int own_directory_make(const char *tree, int *ret_dir, struct fault *fault)
{
	AUTO_CLOSE int top = -1;
	int r = trusted_path_open(tree, &top, fault);

	if (r)
		return r;
	r = own_directory_enter(top, CONFIG_OWN_DIRECTORY, ret_dir);
	return r ? own_directory_blame(tree, "", r, fault) : 0;
}

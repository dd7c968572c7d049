/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The agent's own directory in a tree (CONFIG_OWN_DIRECTORY).
 *
 * The tree may belong to the web server's user, who can put a symbolic link in the place of the
 * directory, or of one in it, at any moment. So it is opened by descriptor (base/owned_dir.h), and
 * links in it are not followed.
 */
#pragma once

struct fault;

/*
 * The directory at a path in it, "" for the own directory. 0, or -errno with the fault set, which
 * may be NULL.
 */
int own_directory_open(const char *tree, const char *path, int *ret_dir, struct fault *fault);

/* The own directory, which is made when it is missing. */
int own_directory_make(const char *tree, int *ret_dir, struct fault *fault);

/* Restores its owner and mode 0700, if it exists. */
void own_directory_protect(const char *tree);

/* Removes the files of the directory at the path. 0 or -errno. */
int own_directory_sweep(const char *tree, const char *path);

/* Sets the fault for an error at the path in the own directory. Returns the error. */
int own_directory_blame(const char *tree, const char *path, int error, struct fault *fault);

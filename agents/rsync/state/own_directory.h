/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Access to .quorate, the agent's private directory inside the replicated one.
 *
 * The replicated directory may belong to the web server's user, who can replace .quorate or a directory in
 * it with a symbolic link at any time. It is therefore opened by descriptor (base/owned_dir.h), without
 * following links.
 */
#pragma once

struct fault;

/*
 * Opens a directory below .quorate, or .quorate itself for "". Returns 0, or -errno with the fault (may be
 * NULL) set.
 */
int own_directory_open(const char *tree, const char *path, int *ret_dir, struct fault *fault);

/* Opens .quorate, and creates it if it is missing. */
int own_directory_make(const char *tree, int *ret_dir, struct fault *fault);

/*
 * Opens a subdirectory, creating it if necessary, and makes it root's with mode 0700. That also
 * locks out a user who has it open. Returns 0 or -errno.
 */
int own_directory_enter(int parent, const char *name, int *ret_dir);

/* Restores the owner and mode 0700 of .quorate, if it exists. */
void own_directory_protect(const char *tree);

/* Sets the fault for an error at a path below .quorate. Returns the error. */
int own_directory_blame(const char *tree, const char *path, int error, struct fault *fault);

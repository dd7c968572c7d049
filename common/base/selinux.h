/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * SELinux labels of files.
 *
 * A new file is labelled according to its creator and its directory, and keeps that label when it is
 * renamed. A file that is created for a confined service therefore takes the label of one that the
 * service already uses. Descriptors may have been opened with O_PATH.
 */
#pragma once

bool selinux_has_label(int fd);

/*
 * Gives `fd` the label of `model`, with another type unless `type` is NULL. Does nothing if the model
 * has no label, or if the file system or the policy refuses it.
 */
void selinux_copy_label(int fd, int model, const char *type);

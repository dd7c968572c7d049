/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Profiles in a credentials file of the AWS command line: sections headed [NAME] or [profile NAME].
 */
#pragma once

struct secret;

/*
 * Blanks out everything except one profile, in place, so that keys of different profiles are never
 * mixed. If `name` is NULL, it keeps [default], or else the first profile. A file with a single
 * profile is used whatever the name. Returns 0, or -ENOENT if none of several profiles has the
 * name. Pure.
 */
int profile_select(struct secret *credentials, const char *name);

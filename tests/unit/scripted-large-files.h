/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A fake of rsync/target/large_files.h that transfers nothing, and reports the state that the test
 * sets.
 */
#pragma once

#include "rsync/target/large_files.h"

struct scripted_large_files {
	struct large_files_status facts;
	void (*changed)(bool overflowed, void *data);
	void *data;
};

extern struct scripted_large_files scripted_large_files;

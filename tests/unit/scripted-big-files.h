/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A fake of rsync/target/big_files.h that transfers nothing, and reports the state that the test
 * sets.
 */
#pragma once

#include <stdbool.h>

#include "rsync/target/big_files.h"

struct scripted_big_files {
	struct big_files_facts facts;
	void (*changed)(bool overflowed, void *data);
	void *data;
};

extern struct scripted_big_files scripted_big_files;

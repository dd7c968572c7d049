// SPDX-License-Identifier: BSD-3-Clause

#include "scripted-big-files.h"

#include <stdio.h>

struct scripted_big_files scripted_big_files;

int big_files_open(const struct setting *setting, const struct big_files_ops *ops, void *data,
		   struct big_files **ret_bulk)
{
	scripted_big_files = (struct scripted_big_files){.ops = ops, .data = data};
	*ret_bulk = NULL;
	return 0;
}

void big_files_close(struct big_files **big_files)
{
}

void big_files_follow(struct big_files *big_files, const struct inet *source, int port,
		      uint64_t generation, uint64_t known)
{
}

void big_files_reach(struct big_files *big_files, uint64_t sequence)
{
}

void big_files_compare(struct big_files *big_files, bool begins)
{
}

void big_files_forget(struct big_files *big_files, const char *path)
{
	(void)snprintf(scripted_big_files.forgotten, sizeof(scripted_big_files.forgotten), "%s",
		       path);
}

void big_files_pause(struct big_files *big_files, bool pause)
{
	scripted_big_files.paused = pause;
}

size_t big_files_owed(const struct big_files *big_files)
{
	return scripted_big_files.facts.owed;
}

void big_files_describe(const struct big_files *big_files, struct big_files_facts *ret_facts)
{
	*ret_facts = scripted_big_files.facts;
}

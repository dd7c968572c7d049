// SPDX-License-Identifier: BSD-3-Clause

#include "scripted-big-files.h"

struct scripted_big_files scripted_big_files;

int big_files_open(const struct setting *setting, void (*changed)(bool overflowed, void *data),
		   void *data, struct big_files **ret_bulk)
{
	scripted_big_files = (struct scripted_big_files){.changed = changed, .data = data};
	*ret_bulk = NULL;
	return 0;
}

void big_files_close(struct big_files **big_files)
{
}

void big_files_clear(struct big_files *big_files)
{
}

void big_files_begin_pass(struct big_files *big_files, const struct pass_order *order,
			  uint64_t sequence)
{
}

void big_files_end_pass(struct big_files *big_files, bool compared)
{
}

size_t big_files_owed(const struct big_files *big_files)
{
	return scripted_big_files.facts.owed;
}

void big_files_describe(const struct big_files *big_files, struct big_files_facts *ret_facts)
{
	*ret_facts = scripted_big_files.facts;
}

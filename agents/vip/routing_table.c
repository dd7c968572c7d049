// SPDX-License-Identifier: BSD-3-Clause

#include "vip/routing_table.h"

#include <errno.h>
#include <glob.h>

#include "base/fault.h"
#include "base/file.h"
#include "base/line.h"
#include "base/num.h"
#include "ocf/call.h"
#include "vip/routing_text.h"

#define ROUTING_TABLE_PREFIX "table." /* table.isp1=100 */
#define ROUTING_TABLE_FILE_MAX (1U << 20)

/* The administrator's files precede the distribution's. */
#define ROUTING_TABLE_FILES "{/etc,/usr/share,/usr/lib}/iproute2/rt_tables{,.d/*.conf}"

static int routing_table_search(const char *name, uint32_t *ret_table)
{
	glob_t files;
	int r = -ENOENT;

	if (glob(ROUTING_TABLE_FILES, GLOB_BRACE, NULL, &files))
		return -ENOENT;
	for (size_t i = 0; r && i < files.gl_pathc; i++) {
		AUTO_BUF struct buf text = BUF_INIT;

		if (!file_read(files.gl_pathv[i], ROUTING_TABLE_FILE_MAX, &text))
			r = routing_find_table(text.data, name, ret_table);
	}
	globfree(&files);
	return r;
}

int routing_table_find(void *data, const char *name, uint32_t *ret_table)
{
	char key[sizeof(ROUTING_TABLE_PREFIX) + ROUTING_NAME_MAX], text[24];
	struct call *call = data;
	const char *noted;
	long long number;

	(void)LINE_JOIN(key, ROUTING_TABLE_PREFIX, name);
	noted = record_get(&call->record, key);
	if (noted && !num_parse(noted, 0, UINT32_MAX, &number)) {
		*ret_table = (uint32_t)number;
		return 0;
	}
	if (routing_table_search(name, ret_table))
		return fault_set(
			&call->fault, FAULT_INSTALLED, -ENOENT,
			"routing table %s is not defined on this host: add it to /etc/iproute2/rt_tables, or use its number",
			name);
	(void)record_set(&call->record, key, num_text(*ret_table, text));
	return 0;
}

void routing_table_forget(struct call *call)
{
	record_drop(&call->record, ROUTING_TABLE_PREFIX);
}

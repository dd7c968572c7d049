// SPDX-License-Identifier: BSD-3-Clause
/* Fuzzes the options that a server prints. Each violated rule must be reported once, in order. */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "mysql/server/settings.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void judge(const struct rows *settings, const struct settings_check_scope *scope)
{
	for (const struct setting_rule *last = NULL, *d;
	     (d = settings_next_violation(last, settings, scope));) {
		AUTO_BUF struct buf text = BUF_INIT;

		if (last && d <= last)
			abort();
		settings_explain_violation(d, settings, scope, &text);
		if (buf_error(&text) || !strstr(text.data, d->explanation))
			abort();
		last = d;
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO_FREE char *text = size ? strndup((const char *)data + 1, size - 1) : NULL;
	AUTO_ROWS struct rows settings = ROWS_INIT;
	struct settings_check_scope scope = {.flavour = GTID_MARIADB};

	if (!text)
		return 0;
	(void)settings_add_options(&settings, text);
	scope.flavour = data[0] & 1 ? GTID_MYSQL : GTID_MARIADB;
	scope.checks_live_variables = data[0] & 2;
	scope.uses_replication = data[0] & 4;
	scope.node_addr_not_loopback = data[0] & 8;
	judge(&settings, &scope);
	return 0;
}

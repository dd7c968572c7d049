// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes ldirectord and keepalived configurations. The result must be a complete configuration or an error
 * message.
 */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "balancer/lb_config.h"
#include "balancer/source.h"
#include "base/buf.h"
#include "base/fault.h"
#include "ipvs/director/wanted_table.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void fuzz_want(const struct lb_config *lb_config)
{
	struct server_table_input *available =
		calloc(lb_config->total_server_count + 1, sizeof(*available));
	bool *quorum = calloc(lb_config->service_count + 1, sizeof(*quorum));
	AUTO_IPVS_TABLE struct ipvs_table table = IPVS_TABLE_INIT;

	for (size_t i = 0; available && i < lb_config->total_server_count; i++)
		available[i] = (struct server_table_input){.alive = i % 3,
							   .effective_weight = (int)(i % 4) - 1};
	if (available && quorum)
		(void)wanted_table_build(lb_config, available, quorum, &table);
	free(available);
	free(quorum);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
	struct fault fault = FAULT_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	int r;

	buf_add(&text, data, size);
	/* The input must not make the parser open files on this machine. */
	if (strstr(text.data, "include") || strstr(text.data, "execute") ||
	    strlen(text.data) != size)
		return 0;
	r = lb_config_parse_text(NULL, "f", text.data, &lb_config, &fault);
	if (r && !fault.reason[0])
		abort();
	if (!r)
		fuzz_want(&lb_config);
	return 0;
}

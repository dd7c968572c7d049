// SPDX-License-Identifier: BSD-3-Clause

#include "vip/source_label.h"

#include <stdio.h>

#include "base/fault.h"
#include "net/addr_label.h"
#include "ocf/call.h"
#include "ocf/params.h"
#include "vip/config.h"

#define SOURCE_LABEL_PREFIX "label." /* label.2001:db8::10=yes */
#define SOURCE_LABEL_KEY_MAX (sizeof(SOURCE_LABEL_PREFIX) + INET_TEXT_MAX)

static const char *source_label_key(const struct inet *address, char key[SOURCE_LABEL_KEY_MAX])
{
	char text[INET_TEXT_MAX];

	(void)snprintf(key, SOURCE_LABEL_KEY_MAX, SOURCE_LABEL_PREFIX "%s",
		       inet_host_text(address, text));
	return key;
}

/*
 * Returns whether lvs_support enables address labels by default. An LVS director must not use the
 * virtual address as its source: every real server also holds that address, and would deliver its
 * reply to itself.
 */
static bool source_label_is_implied(const struct vip_config *config)
{
	const char *given = params_environment("lvs_ipv6_addrlabel", NULL);

	return config->lvs_support && (!given || !*given);
}

static bool source_label_is_ours(const struct call *call, const struct vip_config *config,
				 const struct inet *address)
{
	char key[SOURCE_LABEL_KEY_MAX];

	return address->family == AF_INET6 &&
	       (config->lvs_ipv6_addrlabel ||
		(config->lvs_support && record_get(&call->record, source_label_key(address, key))));
}

static struct addr_label source_label_of(const struct vip_config *config,
					 const struct inet *address)
{
	struct addr_label label = {.net = *address,
				   .value = (uint32_t)config->lvs_ipv6_addrlabel_value};

	label.net.prefix = inet_bits(AF_INET6);
	return label;
}

int source_label_add(struct call *call, const struct vip_config *config, struct netlink *netlink,
		     const struct inet *address)
{
	const struct addr_label label = source_label_of(config, address);
	char key[SOURCE_LABEL_KEY_MAX];
	int r;

	if (address->family != AF_INET6 ||
	    !(config->lvs_ipv6_addrlabel || source_label_is_implied(config)))
		return 0;
	r = addr_label_add(netlink, &label, &call->fault);
	if (r || config->lvs_ipv6_addrlabel)
		return r < 0 ? r : 0;
	r = record_set(&call->record, source_label_key(address, key), "yes");
	return r ? fault_set(&call->fault, FAULT_GENERIC, r, "out of memory") : 0;
}

void source_label_remove(struct call *call, const struct vip_config *config,
			 struct netlink *netlink)
{
	for (size_t i = 0; i < config->ip.count; i++) {
		const struct addr_label label = source_label_of(config, &config->ip.items[i]);

		if (source_label_is_ours(call, config, &config->ip.items[i]) &&
		    addr_label_delete(netlink, &label, &call->fault) < 0)
			log_line(&call->log, LOG_WARNING, "lvs_ipv6_addrlabel: %s",
				 call->fault.reason);
	}
	record_drop(&call->record, SOURCE_LABEL_PREFIX);
}

int source_label_verify(struct call *call, const struct vip_config *config, struct netlink *netlink)
{
	char text[INET_TEXT_MAX];
	int r = 0;

	for (size_t i = 0; !r && i < config->ip.count; i++) {
		const struct inet *address = &config->ip.items[i];

		if (source_label_is_ours(call, config, address))
			r = addr_label_check(netlink, address, &call->fault);
		if (r == ADDR_LABEL_ABSENT)
			return fault_set(&call->fault, FAULT_GENERIC, 1,
					 "lvs_ipv6_addrlabel: the address label of %s is missing",
					 inet_host_text(address, text));
	}
	return r;
}

// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/kernel_settings.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "base/fault.h"
#include "base/file.h"
#include "base/line.h"
#include "ipvs/claims.h"
#include "lvs/ipvs_kernel.h"

#define SETTINGS_VS "/proc/sys/net/ipv4/vs/"

static const struct setting {
	const char *parameter;
	const char *path; /* NULL for a timeout */
} settings[CLAIM_SETTINGS] = {
	[CLAIM_IP_FORWARD] = {"ip_forward", "/proc/sys/net/ipv4/ip_forward"},
	[CLAIM_EXPIRE_NODEST_CONN] = {"expire_nodest_conn", SETTINGS_VS "expire_nodest_conn"},
	[CLAIM_EXPIRE_QUIESCENT_TEMPLATE] = {"expire_quiescent_template",
					     SETTINGS_VS "expire_quiescent_template"},
	[CLAIM_CONN_REUSE_MODE] = {"conn_reuse_mode", SETTINGS_VS "conn_reuse_mode"},
	[CLAIM_TIMEOUT_TCP] = {"timeout_tcp", NULL},
	[CLAIM_TIMEOUT_FIN] = {"timeout_fin", NULL},
	[CLAIM_TIMEOUT_UDP] = {"timeout_udp", NULL},
};

static int setting_read_file(const char *path, long *ret_value)
{
	AUTO_BUF struct buf text = BUF_INIT;
	const int r = file_read(path, 64, &text);

	*ret_value = r ? 0 : strtol(text.data, NULL, 10);
	return r;
}

static uint32_t *setting_timeout(struct ipvs_timeouts *timeouts, size_t which)
{
	if (which == CLAIM_TIMEOUT_TCP)
		return &timeouts->tcp;
	return which == CLAIM_TIMEOUT_FIN ? &timeouts->fin : &timeouts->udp;
}

static int setting_read(struct ipvs *ipvs, size_t which, long *ret_value, struct fault *fault)
{
	const char *path = settings[which].path;
	struct ipvs_timeouts timeouts = {.tcp = 0};
	int r;

	if (!path) {
		r = ipvs_get_timeouts(ipvs, &timeouts, fault);
		*ret_value = (long)*setting_timeout(&timeouts, which);
		return r;
	}
	r = setting_read_file(path, ret_value);
	return r ? fault_set(fault, FAULT_GENERIC, r, "cannot read %s: %s", path, strerror(-r)) : 0;
}

static int setting_write(struct ipvs *ipvs, size_t which, long value, struct fault *fault)
{
	const struct setting *setting = &settings[which];
	struct ipvs_timeouts timeouts = {.tcp = 0};
	char text[24];
	int r;

	if (!setting->path) {
		*setting_timeout(&timeouts, which) = (uint32_t)value;
		return ipvs_set_timeouts(ipvs, &timeouts, fault);
	}
	(void)snprintf(text, sizeof(text), "%ld", value);
	r = file_poke(setting->path, text);
	return r ? fault_set(fault, FAULT_GENERIC, r, "%s: cannot write %s: %s", setting->parameter,
			     setting->path, strerror(-r)) :
		   0;
}

static int setting_refuse(const struct claim *own, const struct claim *other, size_t which,
			  struct fault *fault)
{
	return fault_set(
		fault, FAULT_GENERIC, -EBUSY,
		"%s=%ld conflicts with the value %ld of resource %s: resources on a node must use the same value",
		settings[which].parameter, own->settings[which], other->settings[which],
		other->name);
}

int kernel_settings_conflict(const struct claim *own, const struct claims *others,
			     struct fault *fault)
{
	for (size_t n = 0; n < others->count; n++)
		for (size_t i = 0; i < CLAIM_SETTINGS; i++) {
			const long ours = own->settings[i], theirs = others->items[n].settings[i];

			if (ours != CLAIM_UNSET && theirs != CLAIM_UNSET && ours != theirs)
				return setting_refuse(own, &others->items[n], i, fault);
		}
	return 0;
}

/* Returns whether a setting must keep its current value, because one of the claims requires it. */
static bool setting_protected(const struct claims *claims, size_t which, long value)
{
	/* NAT cannot work without forwarding, whereas no virtual service needs it to be off. */
	if (which == CLAIM_IP_FORWARD && !value)
		return false;
	for (size_t i = 0; i < claims->count; i++)
		if (claims->items[i].settings[which] == value)
			return true;
	return false;
}

int kernel_settings_apply(struct ipvs *ipvs, const struct claim *own, const struct claims *others,
			  struct fault *fault)
{
	int r = 0;

	for (size_t i = 0; !r && i < CLAIM_SETTINGS; i++) {
		long value;

		if (own->settings[i] == CLAIM_UNSET)
			continue;
		r = setting_read(ipvs, i, &value, fault);
		if (!r && value != own->settings[i] && !setting_protected(others, i, value))
			r = setting_write(ipvs, i, own->settings[i], fault);
	}
	return r;
}

int kernel_settings_check(struct ipvs *ipvs, const struct claim *own, struct fault *fault)
{
	int r = 0;

	for (size_t i = 0; !r && i < CLAIM_SETTINGS; i++) {
		long value;

		if (own->settings[i] == CLAIM_UNSET)
			continue;
		r = setting_read(ipvs, i, &value, fault);
		if (!r && value != own->settings[i])
			r = fault_set(fault, FAULT_GENERIC, 1, "%s is %ld and should be %ld",
				      settings[i].path ? settings[i].path : settings[i].parameter,
				      value, own->settings[i]);
	}
	return r;
}

bool kernel_setting_enabled(const char *name)
{
	char path[128];
	long value;

	(void)LINE_JOIN(path, SETTINGS_VS, name);
	return !setting_read_file(path, &value) && value;
}

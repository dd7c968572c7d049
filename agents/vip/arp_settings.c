// SPDX-License-Identifier: BSD-3-Clause

#include "vip/arp_settings.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/file.h"
#include "base/hash.h"
#include "base/num.h"
#include "net/sysctl.h"
#include "ocf/call.h"
#include "vip/config.h"
#include "vip/other_resource.h"
#include "vip/snapshot.h"

#define ARP_SETTINGS_PREFIX "arp." /* entries have the form arp.arp_ignore:eth0=0 */
#define ARP_SETTINGS_KEY_MAX 128
#define ARP_SETTINGS_PATH_MAX 512

/*
 * With these values the kernel answers ARP requests only for addresses of the receiving interface,
 * and uses only the outgoing interface's addresses as the sender of its own requests.
 */
static const struct arp_setting {
	const char *name;
	int value;
} arp_settings[] = {{"arp_ignore", 1}, {"arp_announce", 2}};

static void arp_settings_load(const struct vip_config *config, char path[ARP_SETTINGS_PATH_MAX],
			      struct record *originals)
{
	(void)snprintf(path, ARP_SETTINGS_PATH_MAX, "%s/vip.%016" PRIx64 ".sysctl",
		       call_run_directory(),
		       hash_text(config->network_namespace ? config->network_namespace : ""));
	(void)record_load(originals, path);
}

static int arp_settings_save(const struct vip_config *config, const char *name, const char *link,
			     int value, struct fault *fault)
{
	AUTO_RECORD struct record originals = RECORD_INIT;
	char path[ARP_SETTINGS_PATH_MAX], key[ARP_SETTINGS_KEY_MAX], text[16];
	int r;

	arp_settings_load(config, path, &originals);
	(void)snprintf(key, sizeof(key), ARP_SETTINGS_PREFIX "%s:%s", name, link);
	(void)snprintf(text, sizeof(text), "%d", value);
	r = record_set(&originals, key, text);
	if (!r)
		r = record_save(&originals, path);
	return r ? fault_set(fault, FAULT_GENERIC, r, "cannot write %s: %s", path, strerror(-r)) :
		   0;
}

int arp_settings_raise(struct call *call, const struct vip_config *config, const char *link)
{
	int r = 0;

	for (size_t i = 0; !r && i < ARRAY_SIZE(arp_settings); i++) {
		const struct arp_setting *setting = &arp_settings[i];
		int current = 0;

		r = sysctl_link_read(AF_INET, link, setting->name, &call->fault, &current);
		if (r || current >= setting->value)
			continue;
		r = arp_settings_save(config, setting->name, link, current, &call->fault);
		if (!r)
			r = sysctl_link_write(AF_INET, link, setting->name, setting->value,
					      &call->fault);
	}
	return r;
}

/*
 * Moves original sysctl values from the instance's run record, where earlier releases stored them,
 * into `originals`.
 */
static void arp_settings_adopt(struct record *originals, struct record *instance)
{
	for (size_t i = 0; i < instance->count; i++) {
		const struct record_entry *entry = &instance->entries[i];

		if (!strncmp(entry->key, ARP_SETTINGS_PREFIX, strlen(ARP_SETTINGS_PREFIX)) &&
		    !record_get(originals, entry->key))
			(void)record_set(originals, entry->key, entry->value);
	}
	record_drop(instance, ARP_SETTINGS_PREFIX);
}

/*
 * Returns whether the ARP sysctls are still needed, by a standby address on lo or by another
 * promoted instance with lvs_support. Returns true if that cannot be determined.
 */
static bool arp_settings_in_use(struct call *call, const struct vip_config *config,
				struct snapshot *snapshot)
{
	AUTO_OTHER_RESOURCES struct other_resources others = OTHER_RESOURCES_INIT;

	if (other_resources_active(call, config, snapshot, &others))
		return true;
	for (size_t i = 0; i < snapshot->addrs.count; i++) {
		const struct addr *addr = &snapshot->addrs.items[i];

		if (addr->index == SNAPSHOT_LOOPBACK && addr->inet.family == AF_INET &&
		    addr->scope == RT_SCOPE_HOST && !inet_is_loopback(&addr->inet))
			return true;
	}
	for (size_t i = 0; i < others.count; i++) {
		const struct vip_config *theirs = others.items[i].started;

		if (theirs->lvs_support && record_get(&others.items[i].record, "promotable"))
			return true;
	}
	return false;
}

/*
 * Restores the saved value of one sysctl, unless the administrator has changed the setting in the
 * meantime.
 */
static void arp_settings_restore(const struct record_entry *entry)
{
	for (size_t i = 0; i < ARRAY_SIZE(arp_settings); i++) {
		const struct arp_setting *setting = &arp_settings[i];
		char prefix[ARP_SETTINGS_KEY_MAX];
		const size_t length = (size_t)snprintf(prefix, sizeof(prefix),
						       ARP_SETTINGS_PREFIX "%s:", setting->name);
		long long original;
		int current;

		if (strncmp(entry->key, prefix, length) != 0 ||
		    num_parse(entry->value, 0, setting->value, &original) ||
		    sysctl_link_read(AF_INET, entry->key + length, setting->name, NULL, &current) ||
		    current != setting->value)
			continue;
		(void)sysctl_link_write(AF_INET, entry->key + length, setting->name, (int)original,
					NULL);
	}
}

void arp_settings_release(struct call *call, const struct vip_config *config,
			  struct snapshot *snapshot)
{
	AUTO_RECORD struct record originals = RECORD_INIT;
	char path[ARP_SETTINGS_PATH_MAX];
	int r;

	arp_settings_load(config, path, &originals);
	arp_settings_adopt(&originals, &call->record);
	if (!originals.count)
		return;
	if (arp_settings_in_use(call, config, snapshot)) {
		r = record_save(&originals, path);
		if (r)
			log_line(&call->log, LOG_WARNING,
				 "cannot save the original ARP settings in %s: %s", path,
				 strerror(-r));
		return;
	}
	for (size_t i = 0; i < originals.count; i++)
		arp_settings_restore(&originals.entries[i]);
	file_remove(path);
}

int arp_settings_verify(struct call *call, const char *link)
{
	for (size_t i = 0; i < ARRAY_SIZE(arp_settings); i++) {
		const struct arp_setting *setting = &arp_settings[i];
		int current, all;

		/* The kernel uses the higher of the interface's value and that of "all". */
		if (sysctl_link_read(AF_INET, link, setting->name, NULL, &current) ||
		    current >= setting->value ||
		    (!sysctl_link_read(AF_INET, "all", setting->name, NULL, &all) &&
		     all >= setting->value))
			continue;
		return fault_set(
			&call->fault, FAULT_GENERIC, 1,
			"%s of %s is %d, not %d: this node would attract traffic for the standby addresses on lo",
			setting->name, link, current, setting->value);
	}
	return 0;
}

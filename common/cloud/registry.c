// SPDX-License-Identifier: BSD-3-Clause

#include <string.h>

#include "cloud/provider.h"

#define PROVIDER_POINTER_ENTRY(name) &cloud_##name,
#define PROVIDER_NAME_ENTRY(name) #name,
#define SKIP_PROVIDER(name)

const struct cloud_provider *const cloud_providers[] = {
	CLOUD_PROVIDERS(PROVIDER_POINTER_ENTRY, PROVIDER_POINTER_ENTRY) NULL};

const char *const cloud_provider_names[] = {
	CLOUD_PROVIDERS(PROVIDER_NAME_ENTRY, PROVIDER_NAME_ENTRY) NULL};

const char *const floatip_provider_names[] = {CLOUD_PROVIDERS(PROVIDER_NAME_ENTRY, SKIP_PROVIDER)
						      NULL};

const struct cloud_provider *cloud_provider_find(const char *name)
{
	for (const struct cloud_provider *const *p = cloud_providers; *p; p++)
		if (!strcmp((*p)->name, name))
			return *p;
	return NULL;
}

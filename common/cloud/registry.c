// SPDX-License-Identifier: BSD-3-Clause

#include "cloud/provider.h"

#define PROVIDER_POINTER_ENTRY(name) &cloud_##name,
#define PROVIDER_NAME_ENTRY(name) #name,

const struct cloud_provider *const cloud_providers[] = {CLOUD_PROVIDERS(PROVIDER_POINTER_ENTRY)
								NULL};

const char *const cloud_provider_names[] = {CLOUD_PROVIDERS(PROVIDER_NAME_ENTRY) NULL};

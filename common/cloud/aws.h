/* SPDX-License-Identifier: BSD-3-Clause */
/* Definitions shared by the provider descriptions for Amazon EC2. */
#pragma once

#include "cloud/address_api.h"

#define AWS(action) "Action=" action "&Version=2016-11-15"

extern const struct cloud_address_api aws_private_address;
extern const struct cloud_address_api aws_route;

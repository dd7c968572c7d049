/* SPDX-License-Identifier: BSD-3-Clause */
/* The fact of host.h that tells whether the nginx of a resource could start again. */
#pragma once

struct cib;
struct cib_primitive;
struct deadline;
struct record;

#define STOCK_NGINX_AGENT "ocf:heartbeat:nginx"

/* Returns whether the resource runs nginx, with the stock agent or as the packaged service. */
bool resource_is_nginx(const struct cib_primitive *resource);

void nginx_read_facts(const struct cib *cib, const struct cib_primitive *resource,
		      const struct deadline *deadline, struct record *facts);

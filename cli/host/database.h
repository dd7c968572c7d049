/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Host facts about the database servers of ocf:quorate:mysql resources. host.h lists the facts.
 */
#pragma once

struct cib;
struct deadline;
struct record;

/* Adds the facts data-version, server-version and copy-obstacle of each. Returns 0 or -ENOMEM. */
int database_read(const struct cib *cib, const struct deadline *deadline, struct record *facts);

/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Chooses the first source, when no node has ever been one and each may have different content. The
 * node with the most content is preferred, so each node announces the "weight" of its directory:
 * its number of files and their size (guard_weigh()).
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

struct blocking_job;
struct cluster;
struct local_copy;

struct first_election {
	const struct local_copy *copy;
	const struct cluster *cluster;
	void (*weighed)(void *data); /* called when `weight` has changed */
	void *data;
	struct blocking_job *reading;
	uint64_t weight; /* the directory's weight plus 1; 0: not known yet */
};

/* Starts counting the directory's files and bytes, unless some node has already been the source. */
void first_election_read(struct first_election *election);
void first_election_close(struct first_election *election);

/* Returns the weight for the state message; 0 if it is unknown or the election is over. */
uint64_t first_election_weight(const struct first_election *election);

/* Returns whether another node may still turn out to be a better first source. */
bool first_election_waits(const struct first_election *election);

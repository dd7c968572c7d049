/* SPDX-License-Identifier: BSD-3-Clause */
/* Whether a server can replicate from the primary: found out by roles/, and evaluated by decide.c. */
#pragma once

/*
 * Why only a rollback or a full copy lets the server replicate again. A function that documents it
 * returns one of these as a positive int, with the fault set.
 */
enum divergence {
	DIVERGED_ERRANT = 1, /* errant transactions, which the caller may not or cannot remove */
	DIVERGED_TABLES,     /* the tables may differ from the GTID history */
	DIVERGED_RELAY_LOG,  /* the relay log cannot be applied */
	DIVERGED_POSITION,   /* the primary refuses to send from the server's position */
};

/* The result of an attempt to replicate from the primary. */
enum follow_result {
	FOLLOW_UNTRIED,
	FOLLOW_OK,
	FOLLOW_NOT_READY, /* the primary or this replica; a later attempt may succeed */
	FOLLOW_NO_ANSWER,
	FOLLOW_DIVERGED,	 /* any enum divergence */
	FOLLOW_PREEXISTING_DATA, /* it holds pre-existing databases, which are never replaced */
	FOLLOW_FAILED,
};

/* What follows a data error of a replica's applier, if `resync` allows a full copy. */
enum applier_remedy {
	APPLIER_RETRY,
	APPLIER_REBUILD, /* the same transaction has failed again */
};

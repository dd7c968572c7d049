/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The invariant: a change of parameters never stops an instance that Pacemaker only reloads. If the new ones
 * cannot work, all of them are rejected, and every action but start and validate-all uses those in the run record.
 *
 * While that lasts, the run record has the key RECORD_KEY_REJECTED, each monitor examines the new parameters
 * again, and the node attribute RESOURCE-rejected is one of:
 *
 *	invalid: REASON    no node can start the resource with them
 *	unusable: REASON   this node cannot, for example because a file is missing
 */
#pragma once

struct call;

#define REJECTED_ATTRIBUTE_SUFFIX "-rejected"
#define REJECTED_INVALID_PREFIX "invalid: "
#define REJECTED_UNUSABLE_PREFIX "unusable: "

/*
 * Makes call->config the new parameters or, if they are rejected, the working ones, and publishes the result.
 * Needs the instance lock and a freshly loaded record. Returns whether they are rejected.
 */
bool rejected_params_review(struct call *call);

/* Deletes the attribute. Returns whether it is gone. */
bool rejected_params_withdraw(struct call *call);

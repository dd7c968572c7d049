// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/shared_state.h"

#include <string.h>

#include "ipvs/claims.h"
#include "ipvs/kernel_settings.h"
#include "ipvs/sync.h"
#include "ocf/call.h"

bool shared_state_is_active(const struct call *call)
{
	const char *role = record_get(&call->record, CLAIM_ROLE);

	return role ? !strcmp(role, "active") : !call->promotable;
}

static int shared_state_store(struct call *call, const struct claim *claim)
{
	int r = claim_store(claim, &call->record);

	if (!r)
		r = record_save(&call->record, call->record_path);
	return r ? fault_set(&call->fault, FAULT_GENERIC, r, "cannot write %s: %s",
			     call->record_path, strerror(-r)) :
		   0;
}

/*
 * Releases the sync daemons that the resource may have used, except that of its new role if `keeps`
 * is set.
 */
static int shared_state_release_sync(struct call *call, struct ipvs *ipvs, const struct claim *own,
				     bool keeps, const struct claims *others)
{
	static const enum ipvs_sync_role roles[] = {IPVS_SYNC_MASTER, IPVS_SYNC_BACKUP};
	const enum ipvs_sync_role before = shared_state_is_active(call) ? IPVS_SYNC_MASTER :
									  IPVS_SYNC_BACKUP;
	const bool synced = record_get(&call->record, CLAIM_SYNC);
	int r = 0;

	for (size_t i = 0; !r && i < ARRAY_SIZE(roles); i++)
		if (!keeps || roles[i] != own->sync.role)
			r = sync_release(ipvs, own, roles[i], synced && roles[i] == before, others,
					 &call->fault);
	return r;
}

/*
 * Checks a starting resource's settings against those of the other resources. A conflict is only
 * logged, because the resource can work with the other's values and a failed start would ban it
 * from the node.
 */
static void shared_state_log_conflicts(const struct call *call, const struct claim *own,
				       const struct claims *others)
{
	struct fault fault = FAULT_INIT;

	if (kernel_settings_conflict(own, others, &fault))
		log_line(&call->log, LOG_WARNING, "%s", fault.reason);
	if (sync_conflict(own, others, &fault))
		log_line(&call->log, LOG_WARNING, "%s", fault.reason);
}

/* Takes the lock of the shared state, then reads the other resources' claims. */
static int shared_state_open(const struct call *call, int *ret_lock, struct claims *ret_others,
			     struct fault *fault)
{
	const int r = claims_lock(call->record_path, &call->deadline, ret_lock, fault);

	return r ? r : claims_read_others(call->agent, call->record_path, ret_others, fault);
}

int shared_state_claim(struct call *call, struct ipvs *ipvs, const struct ipvs_config *config,
		       bool active)
{
	const struct claim own = claim_make(config, NULL, active);
	AUTO_CLAIMS struct claims others = CLAIMS_INIT;
	AUTO_CLOSE int lock = -1;
	int r = shared_state_open(call, &lock, &others, &call->fault);

	if (!r && !strcmp(call->action, "start") && !record_get(&call->record, CLAIM_ROLE))
		shared_state_log_conflicts(call, &own, &others);
	if (!r)
		r = kernel_settings_apply(ipvs, &own, &others, &call->fault);
	if (!r)
		r = shared_state_release_sync(call, ipvs, &own, own.sync.link[0], &others);
	return r ? r : shared_state_store(call, &own);
}

int shared_state_restore(struct call *call, struct ipvs *ipvs, const struct ipvs_config *config,
			 struct fault *fault)
{
	const struct claim own = claim_make(config, &call->record, shared_state_is_active(call));
	AUTO_CLAIMS struct claims others = CLAIMS_INIT;
	AUTO_CLOSE int lock = -1;
	int r = shared_state_open(call, &lock, &others, fault);

	return r ? r : kernel_settings_apply(ipvs, &own, &others, fault);
}

int shared_state_sync(struct call *call, struct ipvs *ipvs, const struct ipvs_config *config,
		      bool paused, struct fault *fault)
{
	AUTO_CLAIMS struct claims others = CLAIMS_INIT;
	AUTO_RECORD struct record record = RECORD_INIT;
	AUTO_CLOSE int lock = -1;
	const char *role;
	struct claim own;
	int r = shared_state_open(call, &lock, &others, fault);

	if (r)
		return r;
	/* The daemon calls this without the instance lock, so the role may have just changed. */
	(void)record_load(&record, call->record_path);
	role = record_get(&record, CLAIM_ROLE);
	own = claim_make(config, &record,
			 role ? !strcmp(role, "active") : shared_state_is_active(call));
	return paused ? sync_pause(ipvs, &own, &others, fault) :
			sync_acquire(ipvs, &own, &others, fault);
}

int shared_state_release(struct call *call, struct ipvs *ipvs, const struct ipvs_config *config)
{
	const struct claim own = claim_make(config, &call->record, shared_state_is_active(call));
	AUTO_CLAIMS struct claims others = CLAIMS_INIT;
	struct fault fault = FAULT_INIT;
	int r = claims_read_others(call->agent, call->record_path, &others, &call->fault);

	if (!r)
		r = shared_state_release_sync(call, ipvs, &own, false, &others);
	if (r || !record_get(&call->record, CLAIM_ROLE))
		return r;
	/*
	 * Apply the other resources' settings that were blocked by a conflict with this one. If
	 * that fails, their own monitors report it.
	 */
	for (size_t i = 0; i < others.count; i++)
		if (kernel_settings_conflict(&own, &(struct claims){&others.items[i], 1}, &fault))
			(void)kernel_settings_apply(ipvs, &others.items[i], &others, &fault);
	/* A full run directory must not fail the stop, which removes the run record anyway. */
	if (!claim_store(NULL, &call->record))
		(void)record_save(&call->record, call->record_path);
	return 0;
}

int shared_state_check(struct call *call, struct ipvs *ipvs, const struct ipvs_config *config,
		       char sync[IPVS_CHANGE_TEXT_MAX], struct fault *setting)
{
	const struct claim own = claim_make(config, &call->record, shared_state_is_active(call));
	AUTO_CLAIMS struct claims others = CLAIMS_INIT;

	*setting = FAULT_INIT;
	/*
	 * If a setting differs because another resource requires a different value, report that
	 * conflict instead of the difference.
	 */
	if (kernel_settings_check(ipvs, &own, setting) > 0 &&
	    !claims_read_others(call->agent, call->record_path, &others, NULL))
		(void)kernel_settings_conflict(&own, &others, setting);
	return sync_check(ipvs, &own, sync, &call->fault);
}

// SPDX-License-Identifier: BSD-3-Clause

#include "cluster/ring_timing.h"

#include <sys/param.h>

#include "base/attr.h"
#include "cluster/cmap_session.h"

#define QDEVICE_DEFAULT_SYNC_MS 30000 /* corosync's default for quorum.device.sync_timeout */

bool stall_may_have_changed_ring(const struct ring_timing *timing, long long pause)
{
	return pause >= timing->formation_ms / 2;
}

bool quorum_unconfirmed_too_long(const struct ring_timing *timing,
				 const struct unconfirmed_quorum *unconfirmed, long long now,
				 long long *ret_wait)
{
	/* Long ring timeouts allow corosync more time to respond. */
	const long long due = unconfirmed->pending_ping_sent_at_ms +
			      MAX(timing->formation_ms / 4, COROSYNC_RESPONSE_TIMEOUT_MS);
	const bool stalled = unconfirmed->corosync_stalled_too_long ||
			     (unconfirmed->pending_ping_sent_at_ms && now >= due);
	long long end = unconfirmed->last_confirm_at_ms + timing->formation_ms;

	if (!stalled)
		end += timing->formation_ms + RING_FORMATION_MARGIN_MS + timing->qdevice_sync_ms;
	if (unconfirmed->own_stall_ended_at_ms &&
	    end < unconfirmed->own_stall_ended_at_ms + POST_STALL_GRACE_MS)
		end = unconfirmed->own_stall_ended_at_ms + POST_STALL_GRACE_MS;
	*ret_wait = 0;
	if (now >= end)
		return true;
	if (unconfirmed->pending_ping_sent_at_ms && now < due && due < end)
		end = due;
	*ret_wait = end - now;
	return false;
}

static cs_error_t ring_timing_read_cmap(cmap_handle_t cmap, void *data)
{
	struct ring_timing *timing = data;
	uint32_t token = 0, consensus = 0, device = QDEVICE_DEFAULT_SYNC_MS;
	AUTO_FREE char *model = NULL;
	cs_error_t error = cmap_get_uint32(cmap, "runtime.config.totem.token", &token);

	if (error == CS_OK)
		error = cmap_get_uint32(cmap, "runtime.config.totem.consensus", &consensus);
	if (error == CS_OK)
		error = cmap_get_string(cmap, "quorum.device.model", &model);
	if (error == CS_OK && *model)
		error = cmap_get_uint32(cmap, "quorum.device.sync_timeout", &device);
	if (error != CS_OK && error != CS_ERR_NOT_EXIST)
		return error;
	if (!token || !consensus)
		return CS_ERR_NOT_EXIST;
	timing->formation_ms = (long long)token + consensus;
	timing->qdevice_sync_ms = model && *model ? device : 0;
	return CS_OK;
}

bool ring_timing_read_config(struct ring_timing *timing)
{
	return cmap_run_in_session(ring_timing_read_cmap, timing) == CS_OK;
}

bool corosync_responds(void)
{
	return cmap_run_in_session(NULL, NULL) == CS_OK;
}

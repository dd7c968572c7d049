// SPDX-License-Identifier: BSD-3-Clause

#include "cloud/release.h"

#include "base/deadline.h"
#include "cloud/cloud.h"

/*
 * How long the API must fail, beyond its usual response time, before it counts as unreachable. The
 * first limit outlasts one dead connection. The second applies at the deadline, which may have cut an
 * ordinary request short.
 */
#define RELEASE_SILENCE_MS 10000
#define RELEASE_LAST_SILENCE_MS 2000
/* The last query of the metadata service follows the deadline, within the margin of the action. */
#define RELEASE_METADATA_MS 200

static enum address_metadata release_ask_metadata(struct cloud *cloud)
{
	const struct cloud_address_api *api = cloud->address;
	const struct deadline *whole = cloud->deadline;
	const struct deadline moment = {.at = whole->at + RELEASE_METADATA_MS * 1000000LL};
	const int usual = cloud->metadata_ms;
	enum address_metadata answer;

	cloud->metadata_ms = 0;
	cloud->deadline = &moment;
	answer = address_ask_fact(cloud, api->held.path ? &api->held : &api->holds, NULL);
	cloud->deadline = whole;
	cloud->metadata_ms = usual;
	return answer;
}

bool release_is_evident(const struct cloud *cloud, enum address_metadata metadata, bool last)
{
	const struct cloud_release *release = &cloud->release;
	/* After a permanent error, the API counts as silent for the remaining time. */
	const long long silence = (deadline_now() - cloud->heard_at) / 1000000 -
				  2 * cloud->latency + (last ? deadline_left(cloud->deadline) : 0);

	if (!release->sent || metadata == ADDRESS_HELD)
		return false;
	/* An API that still responds would have confirmed the release. */
	if (last && cloud->heard_at != release->heard_at && silence < RELEASE_LAST_SILENCE_MS)
		return false;
	/* A service that never listed the address may describe another interface. */
	if (release->was_listed && metadata == ADDRESS_NOT_HELD)
		return true;
	return release->accepted && !release->ineffective &&
	       silence >= (last ? RELEASE_LAST_SILENCE_MS : RELEASE_SILENCE_MS);
}

/* Ends the retries as soon as the evidence suffices, because the move waits for this stop. */
static bool release_gives_up(struct cloud *cloud)
{
	struct cloud_release *release = &cloud->release;

	if (release->sent && !release->evident) {
		const enum address_metadata metadata = release_ask_metadata(cloud);

		/* The service has shown that it knows the address, so a single failure of it decides nothing. */
		if (metadata != ADDRESS_UNKNOWN || !release->was_listed)
			release->evident = release_is_evident(cloud, metadata, false);
	}
	return release->evident;
}

int release_run(struct cloud *cloud, bool ours, struct fault *fault)
{
	int r;

	cloud->release =
		(struct cloud_release){.was_listed = release_ask_metadata(cloud) == ADDRESS_HELD};
	cloud->gives_up = release_gives_up;
	r = ours ? address_release_ours(cloud, fault) : address_release(cloud, fault);
	cloud->gives_up = NULL;
	if (r && (cloud->release.evident ||
		  release_is_evident(cloud, release_ask_metadata(cloud), true)))
		return RELEASE_UNCONFIRMED;
	return r;
}

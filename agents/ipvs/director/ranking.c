// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/director/ranking.h"

#include <endian.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/buf.h"
#include "base/deadline.h"
#include "base/hash.h"
#include "ipvs/director/generation.h"

struct ranking_header {
	uint8_t version, role_is_active;
};

struct __attribute__((packed)) ranking_entry {
	uint64_t service_hash, server_hash; /* hashes, big-endian */
	uint8_t state; /* enum service_health for a service, enum ranking_health for a server */
};

#define RANKING_ENTRY_KEY_SIZE offsetof(struct ranking_entry, state)

enum ranking_health {
	RANKING_NOT_REPORTED, /* drained, of weight 0, or changed recently; not reported */
	RANKING_DOWN,
	RANKING_UP,
};

#define INTERFACE_ENTRY_MARKER 3 /* the state of an interface's entry */

static int compare_entry_keys(const void *a, const void *b)
{
	return memcmp(a, b, RANKING_ENTRY_KEY_SIZE);
}

/* Writing a report ---------------------------------------------------------------------------- */

/* Returns the time in which every director notices a change of the server's state, in ms. */
static long long health_check_cycle_ms(const struct lb_server *server)
{
	long long longest = RANKING_CHECK_CYCLE_MIN_MS;

	for (size_t i = 0; i < server->check_count; i++) {
		const struct check *check = server->checks[i];
		const int results = MAX(check->fall, check->rise);
		const long long cycle =
			check->interval + results * (check->timeout + RECHECK_DELAY_MAX_MS);

		longest = MAX(longest, cycle);
	}
	return longest;
}

static enum ranking_health ranking_server_health(const struct lb_server *server,
						 const struct server_state *state, long long now)
{
	if (!state->state_known || state->override ||
	    (now - state->changed_at) / NS_PER_MS < health_check_cycle_ms(server))
		return RANKING_NOT_REPORTED;
	if (!state->alive)
		return RANKING_DOWN;
	return state->weight && server->ipvs.weight ? RANKING_UP : RANKING_NOT_REPORTED;
}

/* A server with a name is identified by it, because the name may not resolve on every node. */
static uint64_t ranking_server_hash(const struct plan_server *planned)
{
	const struct lb_server *server = planned->config;
	const struct inet *address = &server->ipvs.address;
	const uint8_t rest[] = {(uint8_t)(server->ipvs.port >> 8), (uint8_t)server->ipvs.port,
				planned->is_fallback};

	return hash_update(server->host_name ? hash_text(server->host_name) :
					       hash_update(HASH_SEED, address->bytes,
							   inet_size(address->family)),
			   rest, sizeof(rest));
}

static void ranking_add_entry(struct buf *report, uint64_t service, uint64_t server, uint8_t state)
{
	const struct ranking_entry entry = {htobe64(service), htobe64(server), state};

	buf_add(report, &entry, sizeof(entry));
}

static void ranking_add_service(const struct config_generation *g, size_t index, long long now,
				struct buf *report)
{
	const struct lb_service *service = &g->lb_config.services[index];
	const struct lb_server *server;
	char name[IPVS_KEY_TEXT_MAX];
	const uint64_t hash = hash_text(ipvs_key_text(&service->ipvs.key, name));

	ranking_add_entry(report, hash, 0,
			  (uint8_t)service_health(service, g->availability,
						  g->service_has_quorum[index]));
	for (size_t n = 0; (server = service_server_at(service, n)); n++) {
		const enum ranking_health health =
			ranking_server_health(server, &g->server_states[server->id], now);

		if (health != RANKING_NOT_REPORTED)
			ranking_add_entry(report, hash,
					  ranking_server_hash(&g->plan.servers[server->id]),
					  (uint8_t)health);
	}
}

static struct ranking_entry ranking_interface_entry(const struct inet *address, const char *name)
{
	const uint64_t hash = hash_update(HASH_SEED, address->bytes, inet_size(address->family));

	return (struct ranking_entry){htobe64(hash), htobe64(hash_text(name)),
				      INTERFACE_ENTRY_MARKER};
}

void ranking_add_interface(struct buf *links, const struct inet *address, const char *name)
{
	const struct ranking_entry entry = ranking_interface_entry(address, name);

	buf_add(links, &entry, sizeof(entry));
}

static size_t ranking_count_entries(const struct buf *report)
{
	return (report->length - sizeof(struct ranking_header)) / sizeof(struct ranking_entry);
}

void ranking_build_report(const struct config_generation *generation, bool active,
			  const struct buf *links, long long now, struct buf *report)
{
	const struct ranking_header header = {.version = RANKING_VERSION, .role_is_active = active};

	buf_add(report, &header, sizeof(header));
	for (size_t i = 0; i < generation->lb_config.service_count; i++)
		ranking_add_service(generation, i, now, report);
	buf_add(report, links->data, links->length);
	if (!buf_error(report))
		qsort(report->data + sizeof(header), ranking_count_entries(report),
		      sizeof(struct ranking_entry), compare_entry_keys);
}

/* Comparing reports --------------------------------------------------------------------------- */

static const struct ranking_header *ranking_header(const struct buf *report)
{
	return (const struct ranking_header *)report->data;
}

static const struct ranking_entry *ranking_entries(const struct buf *report)
{
	return (const struct ranking_entry *)(report->data + sizeof(struct ranking_header));
}

static bool report_is_valid(const struct buf *report)
{
	return !buf_error(report) &&
	       report->length % sizeof(struct ranking_entry) == sizeof(struct ranking_header) &&
	       ranking_header(report)->version == RANKING_VERSION;
}

/* Returns the state of the entry with the same key, or 0 if the report has none. */
static uint8_t ranking_lookup_state(const struct buf *report, const struct ranking_entry *key)
{
	const struct ranking_entry *entry = bsearch(key, ranking_entries(report),
						    ranking_count_entries(report), sizeof(*key),
						    compare_entry_keys);

	return entry ? entry->state : 0;
}

bool reports_list_interface(const struct buf *others, size_t count, const struct inet *address,
			    const char *name)
{
	const struct ranking_entry key = ranking_interface_entry(address, name);
	bool listed = false;

	for (size_t i = 0; i < count; i++) {
		if (!report_is_valid(&others[i]))
			continue;
		if (ranking_header(&others[i])->role_is_active)
			return ranking_lookup_state(&others[i], &key) == INTERFACE_ENTRY_MARKER;
		listed |= ranking_lookup_state(&others[i], &key) == INTERFACE_ENTRY_MARKER;
	}
	return listed;
}

static bool ranking_is_healthier(const struct buf *a, const struct buf *b)
{
	for (size_t i = 0; i < ranking_count_entries(a); i++) {
		const struct ranking_entry *entry = &ranking_entries(a)[i];
		const struct ranking_entry service = {.service_hash = entry->service_hash};

		if (entry->server_hash && entry->state == RANKING_UP &&
		    ranking_lookup_state(b, entry) == RANKING_DOWN &&
		    ranking_lookup_state(a, &service) > ranking_lookup_state(b, &service))
			return true;
	}
	return false;
}

static bool ranking_outranks(const struct buf *a, const struct buf *b)
{
	for (size_t i = 0; i < ranking_count_entries(b); i++) {
		const struct ranking_entry *entry = &ranking_entries(b)[i];

		if (!entry->server_hash && entry->state > ranking_lookup_state(a, entry))
			return false;
	}
	return ranking_is_healthier(a, b);
}

bool ranking_prefers_local_node(const struct buf *own, const struct buf *others, size_t count)
{
	bool active, ahead = false;

	if (!report_is_valid(own))
		return false;
	active = ranking_header(own)->role_is_active;
	for (size_t i = 0; i < count; i++) {
		const struct buf *other = &others[i];

		if (!report_is_valid(other)) {
			if (active)
				continue;
			return false;
		}
		if (active ? ranking_outranks(other, own) :
			     ranking_header(other)->role_is_active && !ranking_outranks(own, other))
			return false;
		ahead |= ranking_is_healthier(own, other);
	}
	return ahead;
}

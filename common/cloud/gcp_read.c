// SPDX-License-Identifier: BSD-3-Clause
/* Reading resources and lists of Google Compute Engine. */

#include <errno.h>
#include <string.h>

#include "base/buf.h"
#include "base/fault.h"
#include "cloud/api.h"
#include "cloud/cloud.h"
#include "cloud/gcp.h"
#include "cloud/page.h"
#include "cloud/provider.h"
#include "text/json.h"

#define GCP_PAGES_MAX 1000

const char *gcp_text(const json_t *json, const char *path)
{
	const char *text = json_string_value(json_at(json, path));

	return text ? text : "";
}

int gcp_get(struct cloud *cloud, const char *path, struct fault *fault, json_t **ret_answer)
{
	const struct cloud_request request = {"GET", .path = path, .ok = {200}};

	for (;;) {
		AUTO_JSON json_t *answer = NULL;
		int r = api_run(cloud, &request, fault, &answer);

		if (r)
			return r;
		if (json_at(answer, "kind")) {
			*ret_answer = TAKE(answer);
			return 0;
		}
		(void)fault_set(
			fault, FAULT_GENERIC, 0,
			"Google Compute Engine: the response is not a valid API resource (it has no 'kind' field)");
		r = cloud_pause(cloud, cloud->provider->poll_ms, fault);
		if (r)
			return r;
	}
}

/* Returns whether a list, or a zone's part of one, has a warning that it is incomplete. */
static bool gcp_is_partial(const json_t *list)
{
	const char *code = gcp_text(list, "warning.code");

	return !strcmp(code, "UNREACHABLE") || !strcmp(code, "PARTIAL_SUCCESS");
}

/*
 * Appends a page's items to `all`. In an aggregated list, "items" is an object with one member per
 * zone, each with an array of instances.
 */
static int gcp_merge(json_t *all, json_t *page)
{
	json_t *items = json_object_get(all, "items"), *more = json_object_get(page, "items"),
	       *zone;
	const char *name;
	int r = json_is_array(more) ? json_array_extend(items, more) : 0;

	json_object_foreach(more, name, zone)
	{
		if (json_is_array(json_object_get(zone, "instances")))
			r = r ? r : json_array_extend(items, json_object_get(zone, "instances"));
		if (gcp_is_partial(zone))
			r = r ? r : json_object_set_new(all, "unreachable", json_string(name));
	}
	if (!r && gcp_is_partial(page))
		r = json_object_set_new(all, "unreachable", json_string("a part of the project"));
	if (!r && *gcp_text(page, "unreachables[0]"))
		r = json_object_set_new(all, "unreachable",
					json_string(gcp_text(page, "unreachables[0]")));
	return r ? -ENOMEM : 0;
}

int gcp_list(struct cloud *cloud, const char *path, struct fault *fault, json_t **ret_answer)
{
	AUTO_JSON json_t *all = json_pack("{s:s,s:[]}", "kind", "list", "items");
	AUTO_BUF struct buf more = BUF_INIT;

	buf_addf(&more, "%s&pageToken={page}", path);
	if (!all || buf_error(&more))
		return -ENOMEM;
	(void)variables_set_page(&cloud->variables, "");
	for (int number = 0; number < GCP_PAGES_MAX; number++) {
		AUTO_JSON json_t *page = NULL;
		int r = gcp_get(cloud, number ? more.data : path, fault, &page);

		if (!r)
			r = gcp_merge(all, page);
		if (r)
			return r;
		r = page_turn(cloud, page, "nextPageToken", fault);
		if (!r)
			*ret_answer = TAKE(all);
		if (r <= 0)
			return r;
	}
	return fault_set(fault, FAULT_GENERIC, -E2BIG,
			 "Google Compute Engine: the list has too many pages");
}

int gcp_check_complete(const json_t *list, struct fault *fault)
{
	if (!*gcp_text(list, "unreachable"))
		return 0;
	return fault_set(fault, FAULT_GENERIC, -EIO,
			 "Google Compute Engine reports that %.80s is unreachable",
			 gcp_text(list, "unreachable"));
}

int gcp_fetch(struct cloud *cloud, struct fault *fault, json_t **ret_answer)
{
	const int r = gcp_list(cloud, cloud->address->show.path, fault, ret_answer);

	return r || json_at(*ret_answer, "items[0]") ? r : gcp_check_complete(*ret_answer, fault);
}

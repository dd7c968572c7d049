// SPDX-License-Identifier: BSD-3-Clause
/*
 * https://techdocs.akamai.com/linode-api/ : IP assignment, instances; metadata. There is no safe unassign
 * request: the one that detaches a reserved address permanently deletes any other kind of address.
 */

#include <errno.h>

#include "base/fault.h"
#include "base/line.h"
#include "cloud/api.h"
#include "text/json.h"

static const struct cloud_error_rule error_rules[] = {
	{400, NULL, CLOUD_ERR_BUSY}, /* "Linode busy." */
	{0, NULL, CLOUD_ERR_TRANSIENT},
};

/* Lists show a restricted user only the Linodes that were granted. Other users have no grants. */
static int linode_check_user_unrestricted(struct cloud *cloud, struct fault *fault)
{
	static const struct cloud_request request = {"GET", .path = "/profile/grants",
						     .ok_statuses = {200, 204, 404}};
	AUTO_JSON json_t *grants = NULL;
	const int r = api_request(cloud, &request, fault, &grants);

	if (r || !(json_at(grants, "global") || json_at(grants, "linode")))
		return r;
	return fault_set(
		fault, FAULT_PERM, -EACCES,
		"Linode: the token belongs to a restricted user, who may not see all servers");
}

static const struct cloud_address_api linode_floating_api = {
	.read_address = {"GET", .path = "/networking/ips/{ip}"},
	.assign = {"POST", .path = "/networking/ips/assign",
		   .body = "{\"region\":\"{region}\",\"assignments\":"
			   "[{\"address\":\"{ip}\",\"linode_id\":{server}}]}"},
	.address_field = "address",
	.owner_field = "linode_id",
	.is_untranslated = true,
};

static const char *linode_find_missing_permission(struct cloud *cloud, bool for_reset)
{
	return word_list_contains(cloud->token_scopes, ", ", "linodes:read_only") &&
			       !word_list_contains(cloud->token_scopes, ", ",
						   "linodes:read_write") ?
		       "the scope linodes:read_write" :
		       NULL;
}

static const struct cloud_power_api linode_power_api = {
	.id_format = CLOUD_SERVER_ID_NUMERIC,
	.find_by_name = {"GET", .path = "/linode/instances",
			 .extra_header_line = "X-Filter: {\"label\":\"{server_name}\"}"},
	.list_servers = {"GET", .path = "/linode/instances?page_size=500&page={page_token}"},
	.list_items_field = "data",
	.id_field = "id",
	.name_field = "label",
	.first_page_token = "1",
	.list_total_field = "results",
	.check_can_list_all_servers = linode_check_user_unrestricted,
	.check_login = {"GET", .path = "/linode/instances?page_size=25"},
	.read_server = {"GET", .path = "/linode/instances/{server}"},
	.power_on = {"POST", .path = "/linode/instances/{server}/boot"},
	.power_off = {"POST", .path = "/linode/instances/{server}/shutdown"},
	.state_field = "status",
	.on_states = CLOUD_STRING_LIST("running"),
	/* "stopped" is not off: the server restarts after maintenance */
	.off_states = CLOUD_STRING_LIST("offline"),
	.stopping_states = CLOUD_STRING_LIST("shutting_down", "rebooting", "deleting"),
	.find_missing_permission = linode_find_missing_permission,
};

const struct cloud_provider cloud_linode = {
	.name = "linode",
	.display_name = "Linode (Akamai)",
	.base_url = "https://api.linode.com/v4",
	.metadata_api =
		{
			.required_header_line = "Accept: application/json",
			.token_path = "/v1/token",
			.token_ttl_header_line = "Metadata-Token-Expiry-Seconds: 300",
			.token_header = "Metadata-Token",
			.server_id = {.path = "/v1/instance", .json_path = "id"},
			.region = {.path = "/v1/instance", .json_path = "region"},
		},
	.floating_api = &linode_floating_api,
	.power_api = &linode_power_api,
	.fence_agent =
		{
			.name = "fence_linode",
			.vendor_url = "https://www.linode.com",
			.example_params = "token_file=/etc/quorate/linode.token",
			.help = "The API has no hard power-off: it shuts the guest down first. Allow for a frozen "
				"guest by setting pcmk_off_timeout and pcmk_reboot_timeout to 180 s.",
		},
	.poll_interval_ms = 1000,
	.error_text_field = "errors[0].reason",
	.error_rules = error_rules,
	.token_scopes_header = "x-oauth-scopes",
};

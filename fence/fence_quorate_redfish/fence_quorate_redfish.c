// SPDX-License-Identifier: BSD-3-Clause
/*
 * fence_quorate_redfish: implements the fence agent interface (fence/fence.h) with a Redfish BMC (bmc.h).
 */

#include <errno.h>
#include <string.h>

#include "base/buf.h"
#include "fence_quorate_redfish/bmc.h"
#include "fence_quorate_redfish/config.h"
#include "http/http.h"
#include "ocf/agent.h"

#define SESSION_BMCS_MAX 32

/* The open BMC connections. There are several only with port_as_ip. */
struct agent_session {
	struct secret password;
	struct bmc bmcs[SESSION_BMCS_MAX];
	size_t bmc_count;
};

static int agent_session_init(struct fence *fence)
{
	const struct redfish_config *c = fence->config;
	struct agent_session *session = calloc(1, sizeof(*session));
	int r;

	if (!session)
		return fault_no_memory(&fence->fault);
	fence->agent_session = session;
	connection_defer_signals(true);
	if (!c->password_file)
		return secret_copy(c->password, &fence->fault, &session->password);
	r = secret_read_password(c->password_file, &fence->fault, &session->password);
	if (r)
		fault_prepend(&fence->fault, "password_file: ");
	return r;
}

static void agent_session_close(struct fence *fence)
{
	struct agent_session *session = fence->agent_session;

	if (!session)
		return;
	for (size_t i = 0; i < session->bmc_count; i++)
		bmc_close(&session->bmcs[i]);
	secret_destroy(&session->password);
	free(session);
	fence->agent_session = NULL;
	connection_defer_signals(false);
}

static struct bmc *session_find_bmc(struct agent_session *session, const char *host)
{
	for (size_t i = 0; i < session->bmc_count; i++)
		if (!strcmp(session->bmcs[i].host, host))
			return &session->bmcs[i];
	return NULL;
}

static int session_get_bmc(struct fence *fence, const char *plug, struct bmc **ret_bmc)
{
	const struct redfish_config *c = fence->config;
	const char *host = c->port_as_ip ? plug : c->ip;
	struct agent_session *session = fence->agent_session;

	*ret_bmc = session_find_bmc(session, host);
	if (*ret_bmc)
		return 0;
	if (!*host)
		return fault_set(&fence->fault, FAULT_ARGS, -EINVAL,
				 "plug must be given: the address of the BMC");
	if (session->bmc_count == SESSION_BMCS_MAX)
		return fault_set(&fence->fault, FAULT_ARGS, -E2BIG, "plug lists too many BMCs");
	*ret_bmc = &session->bmcs[session->bmc_count++];
	return bmc_open(*ret_bmc, fence, host, session->password.text);
}

static int session_read_power(struct fence *fence, const char *plug,
			      enum fence_power_state *ret_state)
{
	char power[REDFISH_ENUM_TEXT_MAX] = "";
	struct bmc *bmc = NULL;
	int r = session_get_bmc(fence, plug, &bmc);

	if (!r)
		r = bmc_read_power_state(bmc, &fence->fault, power);
	if (r)
		return r;
	/*
	 * Do not trust "Off" from a BMC that refused ForceOff as too busy: it may be powering the
	 * system on.
	 */
	if (bmc->refused_as_not_ready && !strcmp(power, "Off"))
		*power = '\0';
	*ret_state = !strcmp(power, "On")     ? FENCE_ON :
		     !strcmp(power, "Off")    ? FENCE_OFF :
		     !strcmp(power, "Paused") ? FENCE_PAUSED :
						FENCE_IN_TRANSITION;
	return 0;
}

static int session_send_reset(struct fence *fence, const char *plug, const char *types)
{
	struct bmc *bmc = NULL;
	int r = session_get_bmc(fence, plug, &bmc);

	if (r)
		return r;
	r = bmc_send_reset(bmc, types, &fence->fault);
	fence->other_power_op_may_be_pending = r > 0 || bmc->reset_is_queued;
	return r;
}

static int session_set_power(struct fence *fence, const char *plug, enum fence_power_state wanted)
{
	return session_send_reset(fence, plug, wanted == FENCE_OFF ? "ForceOff" : "On ForceOn");
}

static int session_send_nmi(struct fence *fence, const char *plug)
{
	enum fence_power_state state;
	int r = session_read_power(fence, plug, &state);

	if (!r)
		r = session_send_reset(fence, plug, "Nmi");
	return r > 0 ? -EIO : r;
}

static int session_check_power_off(struct fence *fence, const char *plug)
{
	struct bmc *bmc = NULL;
	const int r = session_get_bmc(fence, plug, &bmc);

	if (r)
		return r;
	if (http_pin_is_ambiguous(bmc->connection.http))
		fence_warn(
			fence,
			"ca_file cannot tell the BMC at %.60s from others, so a wrong address could power off another machine; put the line '# address=%.60s' before its certificate",
			bmc->host, bmc->host);
	return bmc_check_power_off(bmc, &fence->fault);
}

static int session_check_access(struct fence *fence)
{
	const struct redfish_config *c = fence->config;
	enum fence_power_state state;

	if (c->port_as_ip)
		return 0;
	return session_read_power(fence, "", &state) ?: session_check_power_off(fence, "");
}

static bool session_selects_machine_by_plug(const struct fence *fence)
{
	const struct redfish_config *c = fence->config;

	return c->port_as_ip;
}

static void append_target_system_url(struct fence *fence, const char *plug, struct buf *identity)
{
	struct bmc *bmc = NULL;

	if (!session_get_bmc(fence, plug, &bmc) && bmc)
		buf_addf(identity, "%s%s", bmc->connection.base_url, bmc->system_uri);
}

static bool session_is_same_machine(struct fence *fence, const char *plug, const char *other)
{
	const struct bmc *bmc = session_find_bmc(fence->agent_session, plug);

	return bmc && bmc_is_same_host(bmc, other, session_find_bmc(fence->agent_session, other));
}

static const struct fence_ops redfish_ops = {
	.has_endpoint_per_plug = true,
	.is_same_machine = session_is_same_machine,
	.selects_machine_by_plug = session_selects_machine_by_plug,
	.append_machine_id = append_target_system_url,
	.open = agent_session_init,
	.close = agent_session_close,
	.check_access = session_check_access,
	.check_power_off = session_check_power_off,
	.read_power = session_read_power,
	.set_power = session_set_power,
	.send_nmi = session_send_nmi,
};

const struct agent agent = {
	.name = "fence_quorate_redfish",
	.brief = "power fencing through a Redfish BMC",
	.help = "Powers a machine off through its baseboard management controller (BMC), and reports "
		"success only after the BMC shows the state Off. PoweringOff does not count.\n\n"
		"The parameters are those of fence_redfish, so a configuration can be migrated by "
		"changing the agent's name. This agent logs in with a session and closes it, repeats "
		"a request after shell_timeout, refuses to choose among several systems, and checks "
		"which reset types the system supports. plug is ignored unless port_as_ip is set, so "
		"a device with ip must name its one node in pcmk_host_list.",
	.vendor_url = "https://www.dmtf.org/standards/redfish",
	.example_params = "ip=192.0.2.10 username=fence password_file=/etc/quorate/bmc.password",
	.params = redfish_params,
	.config_size = sizeof(struct redfish_config),
	.check_config = redfish_check_config,
	.fence_ops = &redfish_ops,
};

// SPDX-License-Identifier: BSD-3-Clause
/*
 * The final step of parsing: converts the collected blocks into services, applying the same
 * defaults and corrections as keepalived.
 */

#include <errno.h>
#include <linux/ip_vs.h>
#include <string.h>
#include <sys/param.h>

#include "balancer/keepalived_parser.h"
#include "balancer/pool.h"

/* Checks, with the settings that they inherit from their server and service -------------------- */

#define CHECK_INTERVAL_MIN_MS 10
#define TRACK_FILE_POLL_MS 1000 /* ms between reads of a tracked file; keepalived uses inotify */

/* Returns the first argument that is not VALUE_UNSET. */
static long long inherit(long long check, long long server, long long service, long long fallback)
{
	if (check != VALUE_UNSET)
		return check;
	if (server != VALUE_UNSET)
		return server;
	return service != VALUE_UNSET ? service : fallback;
}

static const char *pad_reply_pattern(const struct check_block *from)
{
	const char *reply = from->config.reply_pattern;
	const size_t length = reply ? strlen(reply) : 0;
	const size_t min_length = 2 * (size_t)from->min_reply_length;
	char *padded;

	if (!reply || min_length <= length)
		return reply;
	padded = pool_alloc(from->defined_at.lb_config, min_length + 1);
	if (!padded)
		return NULL;
	memset(padded, '?', min_length);
	memcpy(padded, reply, length);
	return padded;
}

/*
 * Implements FILE_CHECK as an external check: the file's value times the factor is added to the
 * weight. With factor 0, any value except 0 marks the server down; with -0 (reverse), only 0 does.
 */
static int build_file_check(const struct check_block *from, int weight, struct lb_check *check)
{
	static const char script[] =
		"n=0; [ ! -r \"$1\" ] || read -r n rest <\"$1\"; "
		"case ${n#-} in *[!0-9]*|'') n=0;; esac; "
		"case $2 in 0) [ \"$n\" = 0 ]; exit;; -0) [ \"$n\" != 0 ]; exit;; esac; "
		"[ \"$n\" != 0 ] || exit 0; n=$(($3 + n * $2)); "
		"[ $n -ge 0 ] || n=0; [ $n -le 253 ] || n=253; exit $((n + 2))";
	const char *base_weight = pool_format(from->defined_at.lb_config, "%d", weight);
	const char *argv[] = {
		"/bin/sh",	     "-c",	  script, "track_file", from->track_file_path,
		from->weight_factor, base_weight, NULL};

	check->command = pool_memdup(from->defined_at.lb_config, argv, sizeof(argv));
	check->external_style = EXTERNAL_STYLE_MISC_DYNAMIC;
	check->interval_ms = TRACK_FILE_POLL_MS;
	check->stagger_period_ms = 0;
	check->retry_interval_ms = TRACK_FILE_POLL_MS;
	check->timeout_ms = 5000;
	check->fall = 1;
	return base_weight && check->command ? 0 : -ENOMEM;
}

static void apply_connect_options(const struct lb_check *connection,
				  const struct real_server *server,
				  const struct virtual_server *virtual, struct lb_check *check)
{
	check->address = connection->address;
	check->port = connection->port;
	check->bind_address = connection->bind_address;
	check->bind_port = connection->bind_port;
	check->bind_interface = connection->bind_interface;
	check->fwmark = connection->fwmark;
	check->timeout_ms = inherit(connection->timeout_ms, server->inheritable.connect_timeout_ms,
				    virtual->inheritable.connect_timeout_ms, 5000);
}

static int build_check(const struct check_block *from, const struct real_server *server,
		       const struct virtual_server *virtual, struct lb_check *check)
{
	const struct inheritable_settings *c = &from->inheritable, *s = &server->inheritable,
					  *v = &virtual->inheritable;
	const long long retry = inherit(c->retry, s->retry, v->retry, from->default_retries);
	const long long interval =
		inherit(c->delay_loop_ms, s->delay_loop_ms, v->delay_loop_ms, 60000);

	*check = from->config;
	check->interval_ms = MAX(interval, CHECK_INTERVAL_MIN_MS);
	check->retry_interval_ms = inherit(c->delay_before_retry_ms, s->delay_before_retry_ms,
					   v->delay_before_retry_ms,
					   from->default_retry_delay_ms ?: check->interval_ms);
	check->stagger_period_ms =
		inherit(c->warmup_ms, s->warmup_ms, v->warmup_ms, check->interval_ms);
	check->fall = 1 + (int)MIN(retry, 1000000);
	check->reply_pattern = pad_reply_pattern(from);
	apply_connect_options(&from->config, server, virtual, check);
	if (check_kind_has_trait(check->kind, TRAIT_MULTIPLE_URLS)) {
		check->vhost_or_helo = c->virtualhost ?: s->virtualhost ?: v->virtualhost;
		check->tls_server_name = check->tls_server_name ?: check->vhost_or_helo;
	}
	if (check->tls) {
		check->client_cert = virtual->globals->client_cert;
		check->ca_file = virtual->globals->ca_file;
	}
	if (check->command && !check->run_as_user)
		check->run_as_user = virtual->globals->script_user;
	if (from->track_file_path)
		return build_file_check(from, server->config.ipvs.weight, check);
	if (check_kind_has_trait(check->kind, TRAIT_NEEDS_COMMAND))
		check->timeout_ms = from->misc_timeout_s ? from->misc_timeout_s * 1000 :
							   inherit(v->delay_loop_ms, VALUE_UNSET,
								   VALUE_UNSET, 60000);
	return 0;
}

static bool needs_block_level_check(const struct check_block *from)
{
	const struct lb_check *config = &from->config;

	return !from->smtp_host_count || config->address.family || config->port ||
	       config->bind_address.family || config->bind_port || config->bind_interface ||
	       config->fwmark || config->timeout_ms != VALUE_UNSET;
}

/* Adds the check to the configuration's server, once for each address to be checked. */
static int add_checks(const struct check_block *from, const struct real_server *server,
		      const struct virtual_server *virtual, struct lb_server *to)
{
	struct lb_check check;
	int r = build_check(from, server, virtual, &check);

	to->needs_rise_at_start |= inherit(from->inheritable.alpha, server->inheritable.alpha,
					   virtual->inheritable.alpha, 0) == 1;
	if (!r && needs_block_level_check(from))
		r = reader_add_check(&from->defined_at, to, &check);
	for (size_t i = 0; !r && i < from->smtp_host_count; i++) {
		apply_connect_options(&from->smtp_hosts[i], server, virtual, &check);
		r = reader_add_check(&from->defined_at, to, &check);
	}
	return r;
}

/* Services ------------------------------------------------------------------------------------- */

#define SERVICES_MAX 16384
#define SERVERS_PER_SERVICE_MAX 4096
#define TOTAL_SERVERS_MAX 131072

static void copy_forwarding_method(const struct ipvs_server *method, struct ipvs_server *server)
{
	server->forward_method = method->forward_method;
	server->tunnel_type = method->tunnel_type;
	server->tunnel_port = method->tunnel_port;
	server->tunnel_flags = method->tunnel_flags;
}

static bool server_family_is_allowed(const struct lb_service *service, bool warn,
				     const struct config_reader *at, const struct lb_server *server)
{
	char text[INET_TEXT_MAX];

	if (server->host_name || server->ipvs.forward_method == IPVS_TUNNEL ||
	    server->ipvs.address.family == service->ipvs.key.family)
		return true;
	if (warn)
		reader_warn_omission(
			at,
			"%s is ignored: its address family differs from the service's, which requires lb_kind TUN",
			inet_text_no_prefix(&server->ipvs.address, text));
	return false;
}

static int add_real_server(const struct virtual_server *virtual, struct lb_service *service,
			   bool warn, const struct real_server *from)
{
	struct lb_server server = from->config, *to;
	struct ipvs_server *s = &server.ipvs;
	int r = 0;

	if (!from->has_lvs_method)
		copy_forwarding_method(&virtual->lvs_method, s);
	server.quiescent = inherit(VALUE_UNSET, from->inheritable.inhibit_on_failure,
				   virtual->inheritable.inhibit_on_failure, 0);
	if (!server_family_is_allowed(service, warn, &from->defined_at, &server))
		return 0;
	if (s->lower_threshold > s->upper_threshold) {
		if (warn)
			reader_warn(
				&from->defined_at,
				"lthreshold %u is ignored: the kernel requires it to be below uthreshold",
				s->lower_threshold);
		s->lower_threshold = 0;
	}
	/* Duplicates share one entry in the kernel, which is marked down if a check of either fails. */
	to = reader_find_server(&from->defined_at, service, service->servers, service->server_count,
				&server);
	if (!to) {
		to = reader_add_server(&from->defined_at, service, false);
		if (!to)
			return -ENOMEM;
		*to = server;
	} else if (warn) {
		reader_warn(
			&from->defined_at,
			"duplicate real_server: using the first one's weight and forwarding method, and the checks of both");
	}
	for (size_t i = 0; !r && i < from->check_count; i++)
		r = add_checks(&from->checks[i], from, virtual, to);
	return r;
}

static int add_sorry_server(const struct virtual_server *virtual, struct lb_service *service,
			    bool warn)
{
	struct lb_server sorry = virtual->sorry_server, *to;

	if ((!sorry.ipvs.address.family && !sorry.host_name) || service->fallback_count)
		return 0;
	if (!virtual->has_sorry_lvs_method)
		copy_forwarding_method(&virtual->lvs_method, &sorry.ipvs);
	if (!server_family_is_allowed(service, warn, &virtual->defined_at, &sorry))
		return 0;
	to = reader_add_server(&virtual->defined_at, service, true);
	if (!to)
		return -ENOMEM;
	*to = sorry;
	to->ipvs.weight = 1;
	return 0;
}

/* A group yields several services. `warn` is set for the first, so that a server's warnings appear once. */
static int add_service(const struct virtual_server *virtual, const struct ipvs_key *key, bool warn)
{
	struct lb_config *lb_config = virtual->defined_at.lb_config;
	struct lb_service *service =
		lb_config_find_service(lb_config, lb_config->service_count, key);
	char text[IPVS_KEY_TEXT_MAX];
	int r = 0;

	if (service) {
		reader_warn(
			&virtual->defined_at,
			"%s is already defined in line %d: using the settings from there, and the real servers of both",
			ipvs_key_text(key, text), service->definition_line);
	} else {
		service = reader_add_service(&virtual->defined_at);
		if (!service)
			return -ENOMEM;
		*service = virtual->config;
		service->ipvs.key = *key;
	}
	for (size_t i = 0; !r && i < virtual->server_count; i++)
		r = add_real_server(virtual, service, warn, &virtual->servers[i]);
	if (!r)
		r = add_sorry_server(virtual, service, warn);
	if (!r && !service->server_count) {
		reader_warn(&virtual->defined_at, "%s is ignored: it has no real servers",
			    ipvs_key_text(key, text));
		/* It was just added, so it is not indexed yet. */
		lb_config->service_count--;
	}
	return r;
}

static int fwmark_address_family(const struct virtual_server *virtual)
{
	for (size_t i = 0; !virtual->family && i < virtual->server_count; i++)
		if (virtual->servers[i].config.ipvs.address.family)
			return virtual->servers[i].config.ipvs.address.family;
	return virtual->family ?: virtual->sorry_server.ipvs.address.family ?: AF_INET;
}

static void fill_weights_and_clamp_quorum(struct virtual_server *virtual)
{
	struct lb_service *service = &virtual->config;
	long long sum = 0;

	for (size_t i = 0; i < virtual->server_count; i++) {
		struct real_server *server = &virtual->servers[i];

		if (server->config.ipvs.weight == VALUE_UNSET)
			server->config.ipvs.weight = (int)virtual->default_weight;
		sum += server->config.ipvs.weight;
	}
	if (service->quorum_weight > sum && service->quorum_weight > 1) {
		reader_warn(&virtual->defined_at,
			    "quorum %d exceeds the total weight of the real servers: using %lld",
			    service->quorum_weight, sum);
		service->quorum_weight = sum ? (int)sum : 1;
	}
	if (service->hysteresis >= service->quorum_weight) {
		reader_warn(&virtual->defined_at, "hysteresis %d must be below quorum: using %d",
			    service->hysteresis, service->quorum_weight - 1);
		service->hysteresis = service->quorum_weight - 1;
	}
}

static void apply_non_fwmark_defaults(struct virtual_server *virtual, const struct ipvs_key *keys,
				      size_t count)
{
	struct ipvs_service *s = &virtual->config.ipvs;
	bool addresses = false, all_ports = false;

	for (size_t i = 0; i < count; i++) {
		addresses |= !keys[i].fwmark;
		all_ports |= !keys[i].fwmark && !keys[i].port;
	}
	if (!addresses)
		return;
	if (!s->key.protocol) {
		reader_warn_omission(
			&virtual->defined_at,
			"virtual_server has no protocol: using UDP, as keepalived does; write protocol TCP for a TCP service");
		s->key.protocol = IPPROTO_UDP;
	}
	if (s->flags & IP_VS_SVC_F_ONEPACKET && s->key.protocol != IPPROTO_UDP) {
		reader_warn(&virtual->defined_at, "ops has no effect: it needs protocol UDP");
		s->flags &= ~(uint32_t)IP_VS_SVC_F_ONEPACKET;
	}
	if (all_ports && !s->persistence_timeout_s) {
		reader_warn(
			&virtual->defined_at,
			"virtual_server has no port, so it must be persistent: using persistence_timeout 360");
		s->persistence_timeout_s = 360;
	}
}

static const struct virtual_server_group *find_server_group(const struct keepalived_parser *p,
							    const struct virtual_server *virtual)
{
	for (size_t i = 0; i < p->server_group_count; i++)
		if (!strcmp(p->server_groups[i].name, virtual->group_name))
			return &p->server_groups[i];
	reader_warn_omission(&virtual->defined_at,
			     "virtual_server is ignored: group %.60s is not defined",
			     virtual->group_name);
	return NULL;
}

static int build_virtual_server(struct keepalived_parser *p, struct virtual_server *virtual)
{
	struct ipvs_service *s = &virtual->config.ipvs;
	const struct virtual_server_group *group = virtual->group_name ?
							   find_server_group(p, virtual) :
							   NULL;
	const struct ipvs_key own = s->key, *keys = group ? group->service_keys : &own;
	const size_t count = group ? group->service_key_count : virtual->group_name ? 0 : 1;
	int r = 0;

	/* A repetition or a group can easily exceed the size limits. */
	p->real_server_total += count * virtual->server_count;
	if (virtual->server_count > SERVERS_PER_SERVICE_MAX ||
	    p->real_server_total > TOTAL_SERVERS_MAX ||
	    virtual->defined_at.lb_config->service_count + count > SERVICES_MAX)
		r = reader_error(
			&virtual->defined_at,
			"the configuration is too large: the limits are %d services, %d real servers per service and %d real servers in total",
			SERVICES_MAX, SERVERS_PER_SERVICE_MAX, TOTAL_SERVERS_MAX);

	fill_weights_and_clamp_quorum(virtual);
	apply_non_fwmark_defaults(virtual, keys, count);
	if (s->persistence_timeout_s)
		s->flags |= IP_VS_SVC_F_PERSISTENT;
	/* A group may mix address families, and a mask applies to only one. */
	if (group && s->persistence_wildcard_mask)
		reader_warn(&virtual->defined_at,
			    "persistence_granularity has no effect in a group, as with keepalived");
	if (group || !s->persistence_timeout_s)
		s->persistence_wildcard_mask = 0;
	for (size_t i = 0; !r && i < count; i++) {
		struct ipvs_key key = keys[i];

		key.protocol = key.fwmark ? 0 : s->key.protocol;
		if (!key.family)
			key.family = fwmark_address_family(virtual);
		r = add_service(virtual, &key, i == 0);
	}
	return r;
}

int keepalived_build_services(struct keepalived_parser *p)
{
	const struct lb_config *lb_config = p->reader->lb_config;
	int r = 0;

	for (size_t i = 0; !r && i < p->virtual_server_count; i++)
		r = reader_continue_after_error(p->reader,
						build_virtual_server(p, &p->virtual_servers[i]));
	if (!r && !lb_config->service_count && !lb_config->error_count && p->bad_service_reason[0])
		return reader_error(&p->bad_service_position, "%s", p->bad_service_reason);
	return r;
}

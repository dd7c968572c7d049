// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/prober/plan.h"

#include <errno.h>
#include <netinet/in.h>
#include <string.h>

#include "base/buf.h"
#include "ipvs/check/kind.h"
#include "ipvs/check/pattern.h"
#include "ipvs/prober/tls.h"

static const struct lb_check port_test = {.kind = CHECK_CONNECT,
					  .interval_ms = 5000,
					  .timeout_ms = 2000,
					  .retry_interval_ms = 1000,
					  .fall = 2,
					  .rise = 1};

/*
 * Appends a number as hexadecimal digits in reverse order. The order does not matter because keys
 * are only compared, and printf() would take most of a reload's time.
 */
static void dedup_key_add_number(struct buf *key, long long number)
{
	unsigned long long rest = (unsigned long long)number;
	char digits[17];
	size_t length = 0;

	for (; rest; rest >>= 4)
		digits[length++] = "0123456789abcdef"[rest & 15];
	digits[length++] = ' ';
	buf_add(key, digits, length);
}

/* Appends a string preceded by its length, so that different lists of strings give different keys. */
static void dedup_key_add_text(struct buf *key, const char *text)
{
	const size_t length = text ? strlen(text) : 0;

	dedup_key_add_number(key, text ? (long long)length + 1 : 0);
	buf_add(key, text, length);
}

static void dedup_key_add_address(struct buf *key, const struct inet *address, unsigned int port)
{
	char text[INET_TEXT_MAX];

	dedup_key_add_text(key, address->family ? inet_text_no_prefix(address, text) : NULL);
	dedup_key_add_number(key, port);
}

static void dedup_key_add_program(struct buf *key, const struct check_target *target)
{
	const struct lb_check *check = target->check;
	char service[IPVS_KEY_TEXT_MAX];

	for (const char *const *word = check->command; word && *word; word++)
		dedup_key_add_text(key, *word);
	dedup_key_add_text(key, check->run_as_user);
	if (check->external_style != EXTERNAL_STYLE_LDIRECTORD)
		return;
	dedup_key_add_text(key, ipvs_key_text(&target->service_key, service));
	dedup_key_add_address(key, &target->real_server_address, target->port);
}

static void dedup_key_build(struct buf *key, const struct check_target *target)
{
	const struct lb_check *check = target->check;
	static const struct check_url no_url;
	const struct check_url *url = target->url ?: &no_url;
	const long long numbers[] = {check->fwmark,
				     check->interval_ms,
				     check->timeout_ms,
				     check->retry_interval_ms,
				     check->fall,
				     check->rise,
				     check->tls,
				     check->verify_tls,
				     check->send_sni,
				     check->payload_is_hex,
				     check->require_reply,
				     check->needs_rise_at_start,
				     check->max_lag_ms,
				     check->wanted_read_only,
				     check->weight_by_lag,
				     check->external_style,
				     check->omit_line_ending,
				     check->use_tcp,
				     check->follow_redirects,
				     check->dns_noerror_suffices,
				     url->negate_body_regex,
				     check == &port_test};
	const char *const texts[] = {check->ca_file,
				     check->client_cert.file,
				     check->client_cert.key_file,
				     check->tls_server_name,
				     check->http_method,
				     check->http_version,
				     check->vhost_or_helo,
				     check->request,
				     check->reply_pattern,
				     check->dns_type,
				     check->login,
				     check->password,
				     check->database,
				     check->radius_secret,
				     url->path,
				     url->host_header,
				     url->body_md5,
				     url->status_codes,
				     url->body_regex};

	dedup_key_add_text(key, check_type_of(check)->name);
	dedup_key_add_address(key, &target->address, target->port);
	dedup_key_add_address(key, &check->bind_address, check->bind_port);
	dedup_key_add_text(key, check->bind_interface);
	for (size_t i = 0; i < ARRAY_SIZE(numbers); i++)
		dedup_key_add_number(key, numbers[i]);
	for (size_t i = 0; i < ARRAY_SIZE(texts); i++)
		dedup_key_add_text(key, texts[i]);
	if (check_type_of(check)->transport == TRANSPORT_PROGRAM)
		dedup_key_add_program(key, target);
}

static int plan_add_check(struct probe_plan *plan, const struct planned_server *server,
			  const struct lb_check *check, const struct check_url *url)
{
	const struct lb_server *s = server->config;
	const struct check_type *type = check_type_of(check);
	const uint16_t default_port =
		check->tls && type->default_tls_port ? type->default_tls_port : type->default_port;
	const uint16_t server_port = s->ipvs.port ?: default_port;
	struct planned_check *added = ARRAY_APPEND(plan->checks, plan->check_count);
	AUTO_BUF struct buf key = BUF_INIT;

	if (!added)
		return -ENOMEM;
	added->used_by_server_id = s->id;
	added->target = (struct check_target){
		.check = check,
		.url = url,
		.address = check->address.family ? check->address : s->ipvs.address,
		.port = check->port ?: server_port,
		.server_has_vip = s->ipvs.forward_method != IPVS_MASQ,
		.service_key = server->service->ipvs.key,
		.real_server_address = s->ipvs.address,
	};
	dedup_key_build(&key, &added->target);
	added->dedup_key = buf_error(&key) ? NULL : strdup(key.data);
	return added->dedup_key ? 0 : -ENOMEM;
}

/* The server's checks start at plan->checks[first]. */
static bool needs_port_test(const struct probe_plan *plan, const struct planned_server *server,
			    size_t first)
{
	const struct ipvs_server *real = &server->config->ipvs;

	for (size_t i = first; i < plan->check_count; i++)
		if (plan->checks[i].target.port == real->port &&
		    inet_same_address(&plan->checks[i].target.address, &real->address))
			return false;
	return first < plan->check_count && server->service->fails_open && real->port &&
	       server->service->ipvs.key.protocol == IPPROTO_TCP;
}

/* Enters the service's servers in the plan, and lists their checks. Returns 0 or -ENOMEM. */
static int plan_add_service(struct probe_plan *plan, const struct lb_service *service)
{
	const struct lb_server *server;
	int r = 0;

	for (size_t n = 0; !r && (server = service_server_at(service, n)); n++) {
		struct planned_server *planned = &plan->servers[server->id];
		const size_t first = plan->check_count;

		planned->config = server;
		planned->service = service;
		planned->is_fallback = n >= service->server_count;
		for (size_t k = 0; !r && !server->unresolved && k < server->check_count; k++) {
			const struct lb_check *check = server->checks[k];
			const size_t urls = check_kind_has_trait(check->kind, TRAIT_MULTIPLE_URLS) ?
						    check->url_count :
						    0;

			if (!urls)
				r = plan_add_check(plan, planned, check, NULL);
			for (size_t u = 0; !r && u < urls; u++)
				r = plan_add_check(plan, planned, check, &check->urls[u]);
		}
		planned->has_port_test = !r && needs_port_test(plan, planned, first);
		if (planned->has_port_test)
			r = plan_add_check(plan, planned, &port_test, NULL);
	}
	return r;
}

static int plan_compare_checks(const void *a, const void *b)
{
	return strcmp(((const struct planned_check *)a)->dedup_key,
		      ((const struct planned_check *)b)->dedup_key);
}

static int plan_load_pattern_and_tls(struct probe_plan *plan, struct planned_check *check,
				     struct fault *fault)
{
	struct check_target *target = &check->target;
	const char *regex = target->url ? target->url->body_regex : target->check->reply_pattern;
	int r = 0;

	if (regex && *regex && !target->check->payload_is_hex)
		r = pattern_compile(regex, fault, &check->pattern);
	if (!r && target->check->tls)
		r = tls_context_new(target->check, &plan->client_cert_fault, fault, &check->tls);
	target->pattern = check->pattern;
	target->tls_context = check->tls;
	check->runs_program = check_type_of(target->check)->transport == TRANSPORT_PROGRAM;
	return r;
}

/* Sorts the checks, keeps one of each key, and links the servers to them. Returns 0 or -ENOMEM. */
static int plan_merge_equal_checks(struct probe_plan *plan)
{
	size_t kept = 0;

	if (plan->check_count)
		qsort(plan->checks, plan->check_count, sizeof(*plan->checks), plan_compare_checks);
	for (size_t i = 0; i < plan->check_count; i++) {
		struct planned_check check = plan->checks[i];
		struct planned_server *server = &plan->servers[check.used_by_server_id];
		size_t *index = check.target.check == &port_test ?
					&server->port_test_index :
					ARRAY_APPEND(server->check_indices, server->check_count);

		if (!index)
			return -ENOMEM;
		plan->checks[i].dedup_key = NULL;
		if (kept && !strcmp(plan->checks[kept - 1].dedup_key, check.dedup_key))
			free(check.dedup_key);
		else
			plan->checks[kept++] = check;
		*index = kept - 1;
		plan->checks[*index].target.server_has_vip |= check.target.server_has_vip;
	}
	plan->check_count = kept;
	return 0;
}

int probe_plan_build(const struct lb_config *lb_config, struct fault *fault,
		     struct probe_plan *ret_plan)
{
	int r;

	*ret_plan = (struct probe_plan){.server_count = lb_config->total_server_count};
	ret_plan->servers = calloc(lb_config->total_server_count + 1, sizeof(*ret_plan->servers));
	r = ret_plan->servers ? 0 : -ENOMEM;
	for (size_t i = 0; !r && i < lb_config->service_count; i++)
		r = plan_add_service(ret_plan, &lb_config->services[i]);
	if (r || plan_merge_equal_checks(ret_plan))
		r = fault_no_memory(fault);
	for (size_t i = 0; !r && i < ret_plan->check_count; i++)
		r = plan_load_pattern_and_tls(ret_plan, &ret_plan->checks[i], fault);
	if (r)
		probe_plan_release(ret_plan);
	return r;
}

void probe_plan_release(struct probe_plan *plan)
{
	for (size_t i = 0; i < plan->check_count; i++) {
		free(plan->checks[i].dedup_key);
		pattern_release(&plan->checks[i].pattern);
		tls_context_free(&plan->checks[i].tls);
	}
	for (size_t i = 0; plan->servers && i < plan->server_count; i++)
		free(plan->servers[i].check_indices);
	free(plan->checks);
	free(plan->servers);
	*plan = PROBE_PLAN_INIT;
}

const struct planned_check *plan_find_check(const struct probe_plan *plan,
					    const struct planned_check *check)
{
	if (!plan->check_count)
		return NULL;
	return bsearch(check, plan->checks, plan->check_count, sizeof(*plan->checks),
		       plan_compare_checks);
}

bool planned_server_uses_check(const struct planned_server *server, size_t index)
{
	for (size_t k = 0; k < server->check_count; k++)
		if (server->check_indices[k] == index)
			return true;
	return server->has_port_test && server->port_test_index == index;
}

const struct lb_server *service_server_at(const struct lb_service *service, size_t n)
{
	if (n < service->server_count)
		return &service->servers[n];
	n -= service->server_count;
	return n < service->fallback_count ? &service->fallbacks[n] : NULL;
}

const struct ipvs_server *planned_server_find_in_table(const struct ipvs_table *table,
						       const struct planned_server *server)
{
	const struct ipvs_service *service = ipvs_table_find(table, &server->service->ipvs.key);
	const struct ipvs_server *s = &server->config->ipvs;

	return service ? ipvs_service_find_server(service, &s->address, s->port) : NULL;
}

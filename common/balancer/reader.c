// SPDX-License-Identifier: BSD-3-Clause

#include "balancer/reader.h"

#include <arpa/inet.h>
#include <errno.h>
#include <limits.h>
#include <linux/ip_vs.h>
#include <netdb.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "balancer/host_name.h"
#include "balancer/pool.h"
#include "base/fault.h"
#include "base/hash.h"
#include "base/num.h"
#include "lvs/ipvs_text.h"

#define READER_ERRORS_MAX 1000

/* Adds "FILE:LINE: text" to one of the configuration's lists. */
static void add_error_or_warning(const struct config_reader *reader, const char *text,
				 const char ***list, size_t *count)
{
	struct lb_config *lb_config = reader->lb_config;
	const char *message = reader->file_path ?
				      pool_format(lb_config, "%.200s:%d: %s", reader->file_path,
						  reader->line, text) :
				      pool_format(lb_config, "%s: %s", reader->param_name, text);

	(void)pool_append_string(lb_config, list, count, message);
}

int reader_error(const struct config_reader *reader, const char *format, ...)
{
	struct lb_config *lb_config = reader->lb_config;
	const size_t count = lb_config->error_count;
	char text[FAULT_REASON_MAX];
	va_list arguments;

	va_start(arguments, format);
	(void)vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	if (!reader->file_path)
		return fault_set(reader->fault, FAULT_CONFIGURED, -EINVAL, "%s%s%s",
				 reader->param_name ? reader->param_name : "",
				 reader->param_name ? ": " : "", text);
	if (count < READER_ERRORS_MAX &&
	    !pool_grow_array(lb_config, &lb_config->error_positions, count,
			     sizeof(*lb_config->error_positions))) {
		lb_config->error_positions[count] =
			(struct config_file_position){reader->file_path, reader->line};
		add_error_or_warning(reader, text, &lb_config->errors, &lb_config->error_count);
	}
	if (count)
		return -EINVAL;
	return fault_set(reader->fault, FAULT_ARGS, -EINVAL, "%s:%d: %s", reader->file_path,
			 reader->line, text);
}

void reader_warn(const struct config_reader *reader, const char *format, ...)
{
	char text[FAULT_REASON_MAX];
	va_list arguments;

	va_start(arguments, format);
	(void)vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	add_error_or_warning(reader, text, &reader->lb_config->warnings,
			     &reader->lb_config->warning_count);
}

void reader_add_mistake(const struct config_reader *reader, enum mistake_kind kind,
			const char *text)
{
	struct lb_config *lb_config = reader->lb_config;
	const struct config_mistake mistake = {
		kind, {reader->file_path, reader->line}, pool_strdup(lb_config, text)};

	if (mistake.text &&
	    (kind == MISTAKE_UNBALANCED || lb_config->mistake_count < READER_ERRORS_MAX))
		(void)POOL_PUSH(lb_config, lb_config->mistakes, lb_config->mistake_count, mistake);
}

void reader_warn_omission(const struct config_reader *reader, const char *format, ...)
{
	char text[FAULT_REASON_MAX];
	va_list arguments;

	va_start(arguments, format);
	(void)vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	reader_warn(reader, "%s", text);
	reader_add_mistake(reader, MISTAKE_OMISSION, text);
}

const struct config_mistake *lb_config_find_imbalance(const struct lb_config *lb_config)
{
	for (size_t i = 0; i < lb_config->mistake_count; i++)
		if (lb_config->mistakes[i].kind == MISTAKE_UNBALANCED)
			return &lb_config->mistakes[i];
	return NULL;
}

int lb_config_require_balance(const struct lb_config *lb_config, struct fault *fault)
{
	const struct config_mistake *mistake = lb_config_find_imbalance(lb_config);

	if (!mistake)
		return 0;
	return fault_set(fault, FAULT_ARGS, -EINVAL, "%s:%d: %s", mistake->position.file_path,
			 mistake->position.line, mistake->text);
}

int reader_continue_after_error(const struct config_reader *reader, int r)
{
	const size_t errors = reader->lb_config->error_count;

	return r == -EINVAL && errors && errors < READER_ERRORS_MAX ? 0 : r;
}

/* Values --------------------------------------------------------------------------------------- */

int reader_parse_number(const struct config_reader *reader, const char *name, const char *text,
			long min, long max, long *ret_value)
{
	long long value;

	if (num_parse(text, min, max, &value))
		return reader_error(reader, "%s must be a number from %ld to %ld, not '%.40s'",
				    name, min, max, text);
	*ret_value = (long)value;
	return 0;
}

int reader_parse_address(const struct config_reader *reader, const char *text,
			 struct inet *ret_address)
{
	if (ipvs_parse_address(text, strlen(text), ret_address))
		return 0;
	return reader_error(
		reader,
		"'%.60s' must be an IP address; host names are allowed only for real servers",
		text);
}

int reader_parse_port(const struct config_reader *reader, const char *text, int protocol,
		      uint16_t *ret_port)
{
	const struct servent *found;
	long long value;

	if (!num_parse(text, 0, 65535, &value)) {
		*ret_port = (uint16_t)value;
		return 0;
	}
	found = getservbyname(text, protocol == IPPROTO_UDP ? "udp" : "tcp");
	if (!found)
		return reader_error(reader, "'%.40s' is not a valid port number or service name",
				    text);
	*ret_port = ntohs((uint16_t)found->s_port);
	return 0;
}

int reader_parse_host(const struct config_reader *reader, const char *text,
		      struct lb_server *server)
{
	if (ipvs_parse_address(text, strlen(text), &server->ipvs.address))
		return 0;
	if (!host_name_is_valid(text))
		return reader_error(reader, "'%.60s' must be an address or a host name", text);
	server->ipvs.address = (struct inet){.family = 0, .prefix = INET_NO_PREFIX};
	server->host_name = pool_strdup(reader->lb_config, text);
	server->unresolved = true;
	return server->host_name ? 0 : -ENOMEM;
}

int reader_parse_server(const struct config_reader *reader, const char *text, int protocol,
			struct lb_server *server)
{
	char host[HOST_NAME_SIZE];
	const char *colon = strrchr(text, ':');
	size_t length;

	if (text[0] == '[') {
		const char *end = strchr(text, ']');

		if (!end || (end[1] && end[1] != ':'))
			return reader_error(reader, "'%.60s' must be [address]:port", text);
		length = (size_t)(end - ++text);
		colon = end[1] ? end + 1 : NULL;
	} else if (colon && strchr(text, ':') == colon) {
		length = (size_t)(colon - text);
	} else { /* no colon, or several: an IPv6 address */
		length = strlen(text);
		colon = NULL;
	}
	if (length >= sizeof(host))
		return reader_error(reader, "'%.60s' must be an address", text);
	memcpy(host, text, length);
	host[length] = '\0';
	if (reader_parse_host(reader, host, server))
		return -EINVAL;
	return colon ? reader_parse_port(reader, colon + 1, protocol, &server->ipvs.port) : 0;
}

bool scheduler_is_known(const char *name)
{
	static const char *const known[] = {"rr", "wrr", "lc", "wlc", "lblc", "lblcr", "sh",
					    "mh", "dh",	 "fo", "ovf", "sed",  "nq",    "twos"};

	for (size_t i = 0; i < ARRAY_SIZE(known); i++)
		if (!strcmp(name, known[i]))
			return true;
	return false;
}

int reader_parse_scheduler(const struct config_reader *reader, const char *text,
			   struct ipvs_service *service)
{
	size_t length = strlen(text);

	if (!length || length >= sizeof(service->scheduler) ||
	    length != strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789_"))
		return reader_error(reader, "'%.40s' is not a valid scheduler name", text);
	memcpy(service->scheduler, text, length + 1);
	return 0;
}

int reader_parse_service_flag(const struct config_reader *reader, const char *text,
			      struct ipvs_service *service)
{
	static const struct {
		const char *name;
		uint32_t flag;
	} flags[] = {
		{"ops", IP_VS_SVC_F_ONEPACKET},	     {"flag-1", IP_VS_SVC_F_SCHED1},
		{"flag-2", IP_VS_SVC_F_SCHED2},	     {"flag-3", IP_VS_SVC_F_SCHED3},
		{"sh-fallback", IP_VS_SVC_F_SCHED1}, {"sh-port", IP_VS_SVC_F_SCHED2},
		{"mh-fallback", IP_VS_SVC_F_SCHED1}, {"mh-port", IP_VS_SVC_F_SCHED2},
	};

	for (size_t i = 0; i < ARRAY_SIZE(flags); i++)
		if (!strcmp(text, flags[i].name)) {
			service->flags |= flags[i].flag;
			return 0;
		}
	return reader_error(reader, "unknown scheduler flag '%.40s'", text);
}

int netmask_to_wildcard(const char *text, int family, uint32_t *ret_mask)
{
	struct in_addr mask;
	int bits;

	if (!inet_prefix_parse(text, family, &bits)) {
		if (family == AF_INET6 && !bits)
			return -EINVAL;
		*ret_mask = ipvs_prefix_to_persistence_wildcard(family, bits);
		return 0;
	}
	if (family != AF_INET || inet_pton(AF_INET, text, &mask) != 1)
		return -EINVAL;
	*ret_mask = ~ntohl(mask.s_addr);
	return 0;
}

int reader_parse_netmask(const struct config_reader *reader, const char *text,
			 struct ipvs_service *service)
{
	if (netmask_to_wildcard(text, service->key.family, &service->persistence_wildcard_mask))
		return reader_error(reader, "'%.40s' must be a netmask or a prefix length", text);
	return 0;
}

int reader_parse_forwarding(const struct config_reader *reader, const char *text,
			    struct ipvs_server *server)
{
	static const struct {
		const char *name;
		enum ipvs_forward_method method;
		uint8_t tunnel_type;
	} rows[] = {
		{"masq", IPVS_MASQ, 0},
		{"nat", IPVS_MASQ, 0},
		{"gate", IPVS_DIRECT, 0},
		{"dr", IPVS_DIRECT, 0},
		{"ipip", IPVS_TUNNEL, 0},
		{"tun", IPVS_TUNNEL, IP_VS_CONN_F_TUNNEL_TYPE_IPIP},
		{"gue", IPVS_TUNNEL, IP_VS_CONN_F_TUNNEL_TYPE_GUE},
		{"gre", IPVS_TUNNEL, IP_VS_CONN_F_TUNNEL_TYPE_GRE},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		if (!strcasecmp(text, rows[i].name)) {
			server->forward_method = rows[i].method;
			server->tunnel_type = rows[i].tunnel_type;
			return 0;
		}
	return reader_error(reader, "'%.40s' must be masq, gate, ipip, gue or gre", text);
}

int protocol_from_name(const char *text)
{
	if (!strcasecmp(text, "tcp"))
		return IPPROTO_TCP;
	if (!strcasecmp(text, "udp"))
		return IPPROTO_UDP;
	return strcasecmp(text, "sctp") ? 0 : IPPROTO_SCTP;
}

int reader_parse_command(const struct config_reader *reader, const char *text,
			 const char *const **ret_command)
{
	const char *const *words = pool_split_shell_words(reader->lb_config, text);

	if (!words)
		return reader_error(reader, INVALID_COMMAND_MESSAGE, text);
	if (words[0][0] != '/')
		return reader_error(reader, "'%.80s' must be the absolute path of a program",
				    words[0]);
	*ret_command = words;
	return 0;
}

/* Adding and finding services and servers ------------------------------------------------------ */

struct lb_service *reader_add_service(const struct config_reader *reader)
{
	const struct lb_service service = {.quorum_weight = 1,
					   .definition_file = reader->file_path,
					   .definition_line = reader->line};
	struct lb_config *lb_config = reader->lb_config;

	return POOL_PUSH(lb_config, lb_config->services, lb_config->service_count, service);
}

struct lb_server *reader_add_server(const struct config_reader *reader, struct lb_service *service,
				    bool fallback)
{
	const struct lb_server server = {.ipvs.weight = 1};

	if (fallback)
		return POOL_PUSH(reader->lb_config, service->fallbacks, service->fallback_count,
				 server);
	return POOL_PUSH(reader->lb_config, service->servers, service->server_count, server);
}

struct lb_check default_health_check(enum check_kind kind)
{
	return (struct lb_check){
		.kind = kind,
		.interval_ms = 10000,
		.timeout_ms = 5000,
		.retry_interval_ms = 1000,
		.fall = 1,
		.rise = 1,
		.max_lag_ms = -1,
		.wanted_read_only = -1,
	};
}

int reader_add_check(const struct config_reader *reader, struct lb_server *server,
		     const struct lb_check *check)
{
	struct lb_config *config = reader->lb_config;
	struct lb_check *copy = pool_memdup(config, check, sizeof(*check));

	return copy && POOL_PUSH(config, server->checks, server->check_count, copy) ? 0 : -ENOMEM;
}

/* Returns the server's port in the kernel's table. Without NAT, packets keep the service's port. */
static uint16_t effective_port(const struct lb_service *service, const struct ipvs_server *server)
{
	const struct ipvs_key *key = &service->ipvs.key;
	const bool keeps_port = server->forward_method == IPVS_MASQ ||
				(key->fwmark && service->fwmark_uses_server_ports);

	return keeps_port && server->port ? server->port : key->port;
}

/* Returns whether two servers of the service map to the same entry in the kernel's table. */
static bool is_same_server(const struct lb_service *service, const struct lb_server *a,
			   const struct lb_server *b)
{
	if (!a->host_name != !b->host_name ||
	    effective_port(service, &a->ipvs) != effective_port(service, &b->ipvs))
		return false;
	return a->host_name ? !strcmp(a->host_name, b->host_name) :
			      inet_same_address(&a->ipvs.address, &b->ipvs.address);
}

/* Returns a hash that is equal whenever is_same_server() is true. */
static uint64_t server_hash(const struct lb_service *service, const struct lb_server *server)
{
	return server->host_name ? hash_text(server->host_name) :
				   ipvs_server_hash(&server->ipvs.address,
						    effective_port(service, &server->ipvs));
}

/* Empties the index if it is too small for `count` items, or contains more. */
static void reset_full_or_stale_index(struct lb_config_index *table, size_t count)
{
	if (count <= table->capacity && count >= table->count)
		return;
	table->capacity = 2 * count;
	table->count = 0;
	hash_index_allocate(&table->hash_table, table->capacity);
}

struct lb_service *lb_config_find_service(struct lb_config *lb_config, size_t count,
					  const struct ipvs_key *key)
{
	struct lb_service *services = lb_config->services;
	struct lb_config_index *table = &lb_config->service_index;

	reset_full_or_stale_index(table, count);
	for (; table->count < count; table->count++)
		hash_index_add(&table->hash_table, ipvs_key_hash(&services[table->count].ipvs.key),
			       table->count);
	for (size_t i = hash_index_first(&table->hash_table, ipvs_key_hash(key)); i < count;
	     i = hash_index_next(&table->hash_table, i))
		if (ipvs_key_same(&services[i].ipvs.key, key))
			return &services[i];
	return NULL;
}

struct lb_server *reader_find_server(const struct config_reader *reader,
				     const struct lb_service *service, struct lb_server *list,
				     size_t count, const struct lb_server *server)
{
	struct lb_config_index *table = &reader->lb_config->server_index;

	if (reader->lb_config->server_index_source != list)
		table->capacity = 0;
	reader->lb_config->server_index_source = list;
	reset_full_or_stale_index(table, count);
	for (; table->count < count; table->count++)
		hash_index_add(&table->hash_table, server_hash(service, &list[table->count]),
			       table->count);
	for (size_t i = hash_index_first(&table->hash_table, server_hash(service, server));
	     i < count; i = hash_index_next(&table->hash_table, i))
		if (is_same_server(service, &list[i], server))
			return &list[i];
	return NULL;
}

/* The final validation ------------------------------------------------------------------------- */

static bool has_line_break(const char *text)
{
	return text && strpbrk(text, "\r\n");
}

/* Returns whether a value that is sent within a protocol line would end that line. */
static bool check_has_line_break(const struct lb_check *check)
{
	for (size_t i = 0; i < check->url_count; i++)
		if (has_line_break(check->urls[i].path) ||
		    has_line_break(check->urls[i].host_header))
			return true;
	return has_line_break(check->vhost_or_helo) || has_line_break(check->login) ||
	       has_line_break(check->password) || has_line_break(check->request) ||
	       has_line_break(check->http_method) || has_line_break(check->http_version);
}

static int finish_check_config(const struct config_reader *at, struct lb_check *check)
{
	const bool queries = check->request || check->database || check->wanted_read_only >= 0 ||
			     check->max_lag_ms >= 0;

	if (check_kind_has_trait(check->kind, TRAIT_NEEDS_COMMAND) && !check->command)
		return reader_error(at, "an external check needs a program");
	if (check_kind_has_trait(check->kind, TRAIT_QUERY_NEEDS_LOGIN) && queries && !check->login)
		return reader_error(
			at,
			"a mysql or pgsql check needs a login to run a query or select a database");
	if (check_kind_has_trait(check->kind, TRAIT_NEEDS_REQUEST_OR_REPLY) && !check->request &&
	    !check->reply_pattern)
		return reader_error(
			at,
			"a simpletcp check needs a request to send or a pattern for the response");
	if (check->interval_ms < 10)
		return reader_error(at, "the check interval must be at least 10 ms");
	if (check->timeout_ms < 1)
		return reader_error(at, "the timeout of a check must not be 0");
	if (check_kind_has_trait(check->kind, TRAIT_LINE_BASED) && check_has_line_break(check))
		return reader_error(
			at,
			"the check's host, login, password and request must not contain a line feed");
	if (!check_kind_has_trait(check->kind, TRAIT_DOWNLOADS_FILE) || !check->request)
		return 0;
	if (check->tls)
		return reader_error(at, "fetching a file over FTP with TLS is not supported");
	if (!check->login) {
		check->login = "anonymous";
		check->password = "quorate@";
	}
	return 0;
}

static int finish_server_config(const struct config_reader *at, struct lb_service *service,
				struct lb_server *server)
{
	const struct ipvs_key *key = &service->ipvs.key;
	struct ipvs_server *s = &server->ipvs;
	char text[IPVS_KEY_TEXT_MAX];

	server->id = at->lb_config->total_server_count++;
	if (server->host_name)
		s->address = (struct inet){.family = key->family, .prefix = INET_NO_PREFIX};
	if (s->address.family != key->family && s->forward_method != IPVS_TUNNEL)
		return reader_error(
			at,
			"server %s: its address family differs from the service's, which requires a tunnel",
			ipvs_server_text(s, text));
	if (s->lower_threshold > s->upper_threshold)
		return reader_error(at,
				    "server %s: the lower threshold is above the upper threshold",
				    ipvs_server_text(s, text));
	for (size_t i = 0; i < server->check_count; i++) {
		if (!server->checks[i]->port)
			server->checks[i]->port = s->port;
		server->checks[i]->needs_rise_at_start = server->needs_rise_at_start;
		if (finish_check_config(at, server->checks[i]))
			return -EINVAL;
	}
	s->port = effective_port(service, s);
	return 0;
}

static int finish_server_configs(const struct config_reader *at, struct lb_service *service,
				 struct lb_server *list, size_t count)
{
	char text[IPVS_KEY_TEXT_MAX];

	for (size_t i = 0; i < count; i++) {
		const char *name = list[i].host_name;
		int r = finish_server_config(at, service, &list[i]);

		if (!r && reader_find_server(at, service, list, i, &list[i]))
			r = reader_error(at, "server %s is listed twice",
					 name ? name : ipvs_server_text(&list[i].ipvs, text));
		if (reader_continue_after_error(at, r))
			return r;
	}
	return 0;
}

static int finish_service_config(const struct config_reader *at, struct lb_service *service)
{
	struct ipvs_service *s = &service->ipvs;
	char text[IPVS_KEY_TEXT_MAX];

	if (!s->scheduler[0])
		return reader_error(at, "%s has no scheduler", ipvs_key_text(&s->key, text));
	if (!s->key.fwmark && !s->key.port && !(s->flags & IP_VS_SVC_F_PERSISTENT))
		return reader_error(at, "%s: a service on all ports (port 0) must be persistent",
				    ipvs_key_text(&s->key, text));
	if (!service->server_count && !service->fallback_count)
		return reader_error(at, "%s has no servers", ipvs_key_text(&s->key, text));
	if (finish_server_configs(at, service, service->servers, service->server_count) ||
	    finish_server_configs(at, service, service->fallbacks, service->fallback_count))
		return -EINVAL;
	if (lb_config_find_service(at->lb_config, (size_t)(service - at->lb_config->services),
				   &s->key))
		return reader_error(at, "%s is defined twice", ipvs_key_text(&s->key, text));
	return 0;
}

/* Returns whether one of the first `count` parse errors lies within the service's lines. */
static bool service_has_error(const struct lb_config *lb_config, const struct lb_service *service,
			      size_t count)
{
	int end = INT_MAX; /* the line at which the next service in the same file starts */

	for (size_t i = 0; count && i < lb_config->service_count; i++) {
		const struct lb_service *other = &lb_config->services[i];

		if (other->definition_line > service->definition_line &&
		    other->definition_line < end &&
		    !strcmp(other->definition_file, service->definition_file))
			end = other->definition_line;
	}
	for (size_t i = 0; i < count; i++) {
		const struct config_file_position *position = &lb_config->error_positions[i];

		if (position->line >= service->definition_line && position->line < end &&
		    !strcmp(position->file_path, service->definition_file))
			return true;
	}
	return false;
}

int reader_finish_config(const struct config_reader *reader)
{
	struct lb_config *lb_config = reader->lb_config;
	const size_t errors = lb_config->error_count;

	lb_config->total_server_count = 0;
	for (size_t i = 0; i < lb_config->service_count; i++) {
		struct lb_service *service = &lb_config->services[i];
		struct config_reader at = *reader;
		int r = 0;

		at.file_path = service->definition_file;
		at.line = service->definition_line;
		if (!service_has_error(lb_config, service, errors))
			r = finish_service_config(&at, service);
		if (reader_continue_after_error(&at, r))
			return r;
	}
	hash_index_release(&lb_config->service_index.hash_table);
	hash_index_release(&lb_config->server_index.hash_table);
	lb_config->service_index.capacity = lb_config->server_index.capacity = 0;
	if (lb_config->error_count)
		return -EINVAL;
	if (lb_config->out_of_memory && lb_config->service_count)
		return fault_set(reader->fault, FAULT_GENERIC, -ENOMEM, "%s", strerror(ENOMEM));
	return 0;
}

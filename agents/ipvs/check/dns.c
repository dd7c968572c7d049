// SPDX-License-Identifier: BSD-3-Clause
/*
 * DNS check (RFC 1035): sends one query over UDP. The server is up if the response has no error
 * code and at least one record (keepalived's DNS_CHECK requires no record). The pattern is matched
 * against each record's text, and against all of them joined by spaces. With a pattern, a truncated
 * response is retried over TCP (RFC 7766). A request that is an address becomes a reverse lookup.
 * Without a request, any response is accepted.
 *
 * The C library's resolver builds the query and parses the response. Neither step needs files or
 * system calls, which the unprivileged health check process might be denied.
 */

#include <arpa/inet.h>
#include <arpa/nameser.h>
#include <resolv.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/random.h>

#include "ipvs/check/kind.h"
#include "ipvs/check/pattern.h"

#define DNS_ID_SIZE 2 /* exchange->private_state is the query ID, in wire format */

enum dns_stage {
	DNS_OVER_UDP,
	DNS_OVER_TCP /* each message is preceded by its length */
};

static ns_type dns_parse_type(const char *name)
{
	static const struct {
		const char *name;
		ns_type number;
	} types[] = {{"A", ns_t_a},	{"NS", ns_t_ns},     {"CNAME", ns_t_cname},
		     {"SOA", ns_t_soa}, {"PTR", ns_t_ptr},   {"MX", ns_t_mx},
		     {"TXT", ns_t_txt}, {"AAAA", ns_t_aaaa}, {"SRV", ns_t_srv}};

	for (size_t i = 0; name && i < ARRAY_SIZE(types); i++)
		if (!strcasecmp(name, types[i].name))
			return types[i].number;
	return ns_t_a;
}

/* Converts "192.0.2.1" to "1.2.0.192.in-addr.arpa". Returns false if text is not an address. */
static bool dns_make_reverse_name(const char *text, char name[NS_MAXDNAME])
{
	struct inet address;
	size_t at = 0;

	if (!ipvs_parse_address(text, strlen(text), &address))
		return false;
	for (size_t i = inet_address_size(address.family); i--;) {
		const unsigned int byte = address.bytes[i];

		at += (size_t)(address.family == AF_INET ?
				       snprintf(name + at, 8, "%u.", byte) :
				       snprintf(name + at, 8, "%x.%x.", byte & 15, byte >> 4));
	}
	(void)snprintf(name + at, 16, "%s",
		       address.family == AF_INET ? "in-addr.arpa" : "ip6.arpa");
	return true;
}

static enum exchange_progress dns_check_begin(struct exchange *exchange)
{
	const struct lb_check *check = exchange->check_target->check;
	const char *name = check->request ? check->request : ".";
	struct __res_state resolver = {.options = RES_RECURSE};
	ns_type type = dns_parse_type(check->dns_type);
	uint8_t query[NS_PACKETSZ];
	char reverse[NS_MAXDNAME];
	int length;

	name += *name == '/'; /* ldirectord allows a leading slash */
	if (!check->dns_type && dns_make_reverse_name(name, reverse)) {
		name = reverse;
		type = ns_t_ptr;
	}
	if (check->use_tcp)
		exchange->stage = DNS_OVER_TCP;
	/* Use a random query ID, because those that the C library generates are easier to guess. */
	if (getrandom(exchange->private_state, DNS_ID_SIZE, 0) != DNS_ID_SIZE)
		return exchange_finish(exchange, OUTCOME_NONE, "cannot get random bytes");
	length = res_nmkquery(&resolver, ns_o_query, name, ns_c_in, (int)type, NULL, 0, NULL, query,
			      sizeof(query));
	if (length < NS_HFIXEDSZ)
		return exchange_finish(exchange, OUTCOME_UNREACHABLE,
				       "\"%s\" is not a valid DNS name", name);
	memcpy(query, exchange->private_state, DNS_ID_SIZE);
	if (exchange->stage == DNS_OVER_TCP)
		buf_add(&exchange->out, (const uint8_t[]){(uint8_t)(length >> 8), (uint8_t)length},
			2);
	buf_add(&exchange->out, query, (size_t)length);
	return EXCHANGE_IN_PROGRESS;
}

static void dns_add_record_text(struct buf *text, const ns_msg *message, const ns_rr *record)
{
	char name[NS_MAXDNAME];
	const uint8_t *data = ns_rr_rdata(*record);
	const size_t length = ns_rr_rdlen(*record);
	const ns_type type = ns_rr_type(*record);

	if ((type == ns_t_a && length == NS_INADDRSZ) ||
	    (type == ns_t_aaaa && length == NS_IN6ADDRSZ))
		buf_addf(text, "%s ",
			 inet_ntop(type == ns_t_a ? AF_INET : AF_INET6, data, name, sizeof(name)));
	if ((type == ns_t_ptr || type == ns_t_cname || type == ns_t_ns) &&
	    ns_name_uncompress(ns_msg_base(*message), ns_msg_end(*message), data, name,
			       sizeof(name)) >= 0)
		buf_addf(text, "%s ", name);
	for (size_t at = 0; type == ns_t_txt && at < length; at += 1U + data[at]) {
		if (data[at] >= length - at)
			break;
		buf_add(text, data + at + 1, data[at]);
		buf_adds(text, " ");
	}
}

static enum exchange_progress dns_match_records(struct exchange *exchange, const uint8_t *bytes,
						size_t length, bool truncated)
{
	const struct pattern *pattern = exchange->check_target->pattern;
	AUTO_BUF struct buf text = BUF_INIT;
	ns_msg message;
	ns_rr record;

	if (ns_initparse(bytes, (int)length, &message))
		return exchange_fail_malformed(exchange, "malformed DNS response");
	for (int i = 0; i < ns_msg_count(message, ns_s_an); i++) {
		const size_t from = text.length;

		if (ns_parserr(&message, ns_s_an, i, &record))
			return exchange_fail_malformed(exchange, "malformed DNS response");
		dns_add_record_text(&text, &message, &record);
		/* Try each record alone, so that an anchored pattern finds one among several. */
		if (pattern && text.length > from &&
		    pattern_match(pattern, text.data + from, text.length - from - 1) > 0)
			return exchange_succeed(exchange);
	}
	if (!ns_msg_count(message, ns_s_an) && !truncated)
		return exchange_finish(exchange, OUTCOME_WRONG_RESPONSE,
				       "the DNS response contains no record");
	return exchange_match_pattern(exchange, text.data, text.length, false);
}

static enum exchange_progress dns_on_response(struct exchange *exchange, const uint8_t *bytes,
					      size_t length)
{
	static const char *const errors[] = {"no error",     "format error",	"server failure",
					     "no such name", "not implemented", "refused"};
	const struct lb_check *check = exchange->check_target->check;
	HEADER header;

	/* Ignore datagrams that are not a response to this query: anyone could have sent them. */
	if (length < sizeof(header) || memcmp(bytes, exchange->private_state, DNS_ID_SIZE) != 0)
		return EXCHANGE_IN_PROGRESS;
	memcpy(&header, bytes, sizeof(header));
	if (!header.qr || ntohs((uint16_t)header.qdcount) != 1)
		return EXCHANGE_IN_PROGRESS;
	if (!check->request && !check->dns_noerror_suffices)
		return exchange_succeed(exchange);
	if (header.rcode)
		return exchange_finish(exchange, OUTCOME_BAD_STATUS, "DNS error: %s",
				       header.rcode < ARRAY_SIZE(errors) ? errors[header.rcode] :
									   "unknown error code");
	if (check->dns_noerror_suffices)
		return exchange_succeed(exchange);
	if (header.tc && exchange->check_target->pattern && exchange->stage == DNS_OVER_UDP) {
		exchange->stage = DNS_OVER_TCP;
		exchange->wants_reconnect = true;
		return EXCHANGE_IN_PROGRESS;
	}
	return dns_match_records(exchange, bytes, length, header.tc);
}

static enum exchange_progress dns_receive(struct exchange *exchange, bool end)
{
	const uint8_t *bytes = (const uint8_t *)exchange->in.data;
	size_t length = exchange->in.length;
	enum exchange_progress progress;

	if (exchange->stage == DNS_OVER_TCP) {
		const size_t total = length < 2 ? 0 : (size_t)bytes[0] << 8 | bytes[1];

		if (length < 2 || length - 2 < total)
			return EXCHANGE_IN_PROGRESS;
		bytes += 2;
		length = total;
	}
	progress = dns_on_response(exchange, bytes, length);
	buf_clear(&exchange->in);
	return progress;
}

const struct check_type check_type_dns = {
	.name = "dns",
	.default_port = NS_DEFAULTPORT,
	.transport = TRANSPORT_UDP,
	.private_state_size = DNS_ID_SIZE,
	.begin = dns_check_begin,
	.receive = dns_receive,
};

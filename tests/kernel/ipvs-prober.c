// SPDX-License-Identifier: BSD-3-Clause
/*
 * ipvs-prober KIND FIRST COUNT PORT SECONDS [NAME=VALUE]...
 *
 * Runs the prober of ipvs for SECONDS against COUNT servers at consecutive addresses from FIRST.
 * Prints every state change with the milliseconds since the start ("4012 10.2.1.7 dead L4CON"), and
 * finally the cost:
 *
 * 	probes N failures N nanoseconds N rss N
 *
 * nanoseconds is the prober's user and system CPU time, which equals instructions in the virtual
 * machine. rss is its resident memory in KiB. NAME is interval, timeout, retry, fall or rise
 * (numbers), or path, digest or receive.
 */

#include <arpa/inet.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>

#include "balancer/lb_config.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "base/num.h"
#include "ipvs/check/kind.h"
#include "ipvs/prober/plan.h"
#include "ipvs/prober/prober.h"

struct bench {
	struct lb_config lb_config;
	struct lb_service service;
	struct lb_server *servers;
	struct lb_check check, *checks[1];
	struct check_url url;
	struct probe_plan plan;
	struct prober prober;
	bool *alive;
	long long since;
};

static bool set_number(struct bench *bench, const char *name, const char *text)
{
	struct lb_check *check = &bench->check;
	const struct {
		const char *name;
		long long *field;
	} times[] = {{"interval", &check->interval_ms},
		     {"timeout", &check->timeout_ms},
		     {"retry", &check->retry_interval_ms}};
	long long number;

	if (num_parse(text, 0, 1000000, &number))
		return false;
	for (size_t i = 0; i < ARRAY_SIZE(times); i++)
		if (!strcmp(name, times[i].name)) {
			*times[i].field = number;
			return true;
		}
	if (!strcmp(name, "fall"))
		check->fall = (int)number;
	else if (!strcmp(name, "rise"))
		check->rise = (int)number;
	else
		return false;
	return true;
}

static bool set(struct bench *bench, char *word)
{
	char *value = strchr(word, '=');

	if (!value)
		return false;
	*value++ = '\0';
	if (!strcmp(word, "path"))
		bench->url.path = value;
	else if (!strcmp(word, "digest"))
		bench->url.body_md5 = value;
	else if (!strcmp(word, "receive"))
		bench->url.body_regex = value;
	else
		return set_number(bench, word, value);
	return true;
}

static bool kind_named(const char *name, enum check_kind *ret_kind)
{
	for (int kind = 0; kind < CHECK_KINDS; kind++) {
		const struct lb_check check = {.kind = (enum check_kind)kind};

		if (!strcmp(check_type_of(&check)->name, name)) {
			*ret_kind = (enum check_kind)kind;
			return true;
		}
	}
	return false;
}

static int make_servers(struct bench *bench, const char *first, size_t count, uint16_t port)
{
	struct inet inet;
	uint32_t word;

	if (inet_parse(first, &inet) || inet.family != AF_INET)
		return -1;
	memcpy(&word, inet.bytes, sizeof(word));
	bench->checks[0] = &bench->check;
	bench->servers = calloc(count, sizeof(*bench->servers));
	bench->alive = calloc(count, sizeof(*bench->alive));
	if (!bench->servers || !bench->alive)
		return -1;
	for (size_t i = 0; i < count; i++) {
		const uint32_t address = htonl(ntohl(word) + (uint32_t)i);

		bench->servers[i] = (struct lb_server){.id = i,
						       .ipvs = {.port = port, .weight = 1},
						       .checks = bench->checks,
						       .check_count = 1};
		bench->servers[i].ipvs.address = inet_from_bytes(AF_INET, &address);
	}
	bench->service.servers = bench->servers;
	bench->service.server_count = count;
	bench->lb_config.services = &bench->service;
	bench->lb_config.service_count = 1;
	bench->lb_config.total_server_count = count;
	return 0;
}

static void tell(struct bench *bench)
{
	char text[INET_TEXT_MAX];

	for (size_t i = 0; i < bench->plan.check_count; i++) {
		struct check_result result;

		if (!shared_result_read(&bench->prober.results->items[i], &result) ||
		    !result.state_known || result.alive == bench->alive[i])
			continue;
		bench->alive[i] = result.alive;
		(void)printf("%lld %s %s %s\n", (result.alive_changed_at - bench->since) / 1000000,
			     inet_text_no_prefix(&bench->plan.checks[i].target.address, text),
			     result.alive ? "alive" : "dead",
			     outcome_code_text(result.last_outcome));
		(void)fflush(stdout);
	}
}

static long long number_in(const char *path, const char *key)
{
	FILE *stream = fopen(path, "re");
	char line[256];
	long long number = -1;

	while (stream && fgets(line, sizeof(line), stream))
		if (!strncmp(line, key, strlen(key))) {
			number = strtoll(line + strlen(key), NULL, 10);
			break;
		}
	if (stream)
		(void)fclose(stream);
	return number;
}

static void sum_up(const struct bench *bench)
{
	unsigned long long probes = 0, failures = 0;
	char path[64];
	long long ns;

	for (size_t i = 0; i < bench->plan.check_count; i++) {
		struct check_result result;

		if (!shared_result_read(&bench->prober.results->items[i], &result))
			continue;
		probes += result.probe_count;
		failures += result.total_failures;
	}
	(void)snprintf(path, sizeof(path), "/proc/%d/schedstat", bench->prober.pid);
	ns = number_in(path, "");
	(void)snprintf(path, sizeof(path), "/proc/%d/status", bench->prober.pid);
	(void)printf("probes %llu failures %llu nanoseconds %lld rss %lld\n", probes, failures, ns,
		     number_in(path, "VmRSS:"));
}

static int run(struct bench *bench, long long seconds)
{
	const struct deadline end = deadline_in(seconds * 1000);
	struct fault fault = FAULT_INIT;
	struct pollfd polled = {.events = POLLIN};

	bench->since = clock_ns(CLOCK_MONOTONIC);
	if (probe_plan_build(&bench->lb_config, &fault, &bench->plan) ||
	    prober_start(&bench->plan, NULL, &bench->prober, &fault)) {
		(void)fprintf(stderr, "%s\n", fault.reason);
		return 1;
	}
	polled.fd = bench->prober.change_eventfd;
	while (!deadline_passed(&end)) {
		eventfd_t count;

		if (poll(&polled, 1, deadline_left_ms(&end)) > 0)
			(void)eventfd_read(polled.fd, &count);
		tell(bench);
	}
	sum_up(bench);
	prober_stop(&bench->prober);
	probe_plan_release(&bench->plan);
	free(bench->servers);
	free(bench->alive);
	return 0;
}

int main(int argc, char **argv)
{
	struct bench bench = {
		.check = {.interval_ms = 1000,
			  .timeout_ms = 1000,
			  .retry_interval_ms = 1000,
			  .fall = 1,
			  .rise = 1,
			  .wanted_read_only = -1,
			  .max_lag_ms = -1},
		.prober = PROBER_INIT,
	};
	long long count, port, seconds;

	if (argc < 6 || !kind_named(argv[1], &bench.check.kind) ||
	    num_parse(argv[3], 1, 100000, &count) || num_parse(argv[4], 1, 65535, &port) ||
	    num_parse(argv[5], 1, 100000, &seconds) ||
	    make_servers(&bench, argv[2], (size_t)count, (uint16_t)port)) {
		(void)fprintf(stderr, "usage: ipvs-prober KIND FIRST COUNT PORT SECONDS ...\n");
		return 2;
	}
	for (int i = 6; i < argc; i++)
		if (!set(&bench, argv[i])) {
			(void)fprintf(stderr, "unknown argument: %s\n", argv[i]);
			return 2;
		}
	if (bench.url.path) {
		bench.check.urls = &bench.url;
		bench.check.url_count = 1;
	}
	return run(&bench, seconds);
}

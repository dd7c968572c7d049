/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The parser's intermediate state. Services are built only at the end, because timing and retry
 * settings may appear anywhere in a service, server or check block, and a group may be defined
 * after its use.
 */
#pragma once

#include "balancer/keepalived_key.h"

#define KA_UNSET (-1)
#define KA_CHECK_TYPES 9

struct ka_times {
	long long delay_loop, connect_timeout, delay_before_retry, warmup; /* ms or KA_UNSET */
	long long retry;
	const char *virtualhost;
	int alpha, inhibit; /* 0, 1 or KA_UNSET */
};

#define KA_TIMES_INIT                                                                              \
	((struct ka_times){KA_UNSET, KA_UNSET, KA_UNSET, KA_UNSET, KA_UNSET, NULL, KA_UNSET,       \
			   KA_UNSET})

/* Connection settings of a check. Unset values are inherited from the real server. */
struct ka_link {
	struct inet address, bind;
	uint16_t port, bind_port;
	const char *device;
	uint32_t fwmark;
	long long timeout; /* ms or KA_UNSET */
};

#define KA_LINK_INIT ((struct ka_link){.timeout = KA_UNSET})

struct ka_check {
	struct reading at;
	struct check check;
	struct ka_times times;
	/* the check's own settings, and those of SMTP_CHECK's host blocks */
	struct ka_link link, *hosts;
	size_t host_count;
	long long retry_default;
	long long delay_default;   /* ms before a retry; 0: delay_loop */
	long long program_timeout; /* ms; 0: the service's delay_loop */
	long long shortest_reply;  /* UDP_CHECK's min_reply_length in bytes */
	const char *file, *factor; /* FILE_CHECK: the file, and the multiplier for its value */
};

struct ka_server {
	struct reading at;
	struct intent_server server; /* its checks are added at the end of parsing */
	struct ka_times times;
	/* whether the block sets its own weight, and its own forwarding method */
	bool weighs, method;
	struct ka_check *checks;
	size_t check_count;
};

struct ka_virtual {
	struct reading at; /* position of its first line */
	struct intent_service service;
	const char *group;	   /* name of its group, or NULL */
	int family;		   /* 0: derived from the servers */
	struct ipvs_server method; /* only the forwarding fields are used */
	struct ka_times times;
	long long weight; /* default weight of its servers */
	struct ka_server *servers;
	size_t server_count;
	/* sorry_server; not configured if it has neither address nor name */
	struct intent_server sorry;
	bool sorry_method; /* sorry_server_lvs_method is set */
};

/* The addresses and marks of a virtual_server_group. */
struct ka_group {
	const char *name;
	/* family 0 means a firewall mark that uses the service's address family */
	struct ipvs_key *keys;
	size_t key_count;
};

struct ka_tracked {
	const char *name, *path, *factor;
};

/* The regex of a url block. Its options may come before or after it. */
struct ka_regex {
	const char *pattern;
	char verbs[80], letters[16]; /* regex_options in PCRE2 syntax, such as "(*UTF)" and "im" */
	/* regex_min_offset and regex_max_offset; `to` may be KA_UNSET */
	long long from, to;
};

struct ka {
	struct reading *at; /* the current file and line */
	struct ka_lines lines;
	size_t next;
	const struct ka_level *level;
	struct ka_virtual **virtuals, *virtual;
	size_t virtual_count;
	struct ka_server *server;
	struct ka_check *check;
	struct ka_link *link;
	struct check_url *url;
	struct ka_regex regex;
	struct ka_group *groups;
	size_t group_count;
	struct ka_tracked *tracked;
	size_t tracked_count;
	const char *script_user;
	/* the SSL block, which applies to every SSL_GET */
	struct check_certificate client;
	const char *ca_file;
	size_t server_count; /* total over all services */
	/* why a virtual_server was ignored; reported as an error if no service remains */
	char left_out[200];
	struct reading left_out_at;
};

/* Parse the fields of struct ka_times, in a block of any level. */
ka_read ka_read_time, ka_read_retry, ka_read_host, ka_read_switch;

/* Block types and tables that are shared between files. */
extern const struct ka_type ka_virtual_type, ka_server_type;
extern const struct ka_key ka_checks[]; /* the check blocks of a real_server, e.g. HTTP_GET */
extern const struct ka_type ka_check_types[KA_CHECK_TYPES], ka_url_type, ka_smtp_host_type;

ka_read ka_read_virtual, ka_read_group;

/* Parses the url block that follows `line` into ka->url. Warns if it has no path. */
int ka_url(struct ka *ka, const struct ka_line *line);

/* Parses the multiplier of a tracked file: "N" or "N reverse". */
int ka_factor(struct ka *ka, const struct ka_key *key, const struct ka_line *line,
	      const char **ret_factor);

/* Returns the first argument that is not KA_UNSET. */
long long ka_pick(long long check, long long server, long long service, long long standard);

/* Adds the check to the intent's server, once for each address to be checked. */
int ka_add_checks(const struct ka_check *from, const struct ka_server *server,
		  const struct ka_virtual *virtual, struct intent_server *to);

/* Adds the collected services to the intent. Returns 0 or -errno. */
int ka_end(struct ka *ka);

/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Table-driven parsing of the blocks and values in keepalived's configuration.
 *
 * keepalived tolerates unknown keywords, invalid values and missing braces. So does this parser,
 * with a warning that gives the position and the value used instead. Input that keepalived also
 * rejects (a keyword without its value), and unsupported features, are errors.
 *
 * Services are built only at the end, because timing and retry settings may appear anywhere in a
 * service, server or check block, and a group may be defined after its use.
 */
#pragma once

#include "balancer/formats.h"
#include "balancer/keepalived_lines.h"

struct ka_parser;

/*
 * A keyword has one of two handlers. A ka_value_handler receives the line's single value, whose absence is an
 * error; a ka_line_handler parses the line itself. Both return 0 or -errno.
 */
typedef int ka_value_handler(struct ka_parser *ka, const char *value);
typedef int ka_line_handler(struct ka_parser *ka, const struct ka_line *line);

struct ka_keyword {
	const char *name;
	const char *default_text; /* description of the default, or NULL */
	ka_value_handler *set;
	ka_line_handler *read;
	const struct ka_block_type *block; /* instead of a handler: the block that it opens */
	size_t object, offset, size;	   /* the field to set; see KA_FIELD */
	long long min, max;		   /* of a number; a duration has only a minimum, in ms */
	const char *note; /* for a keyword without effect: the reason; otherwise NULL */
};

/* In a row of a table: names the field ka->pointer->member, which ka_field() then returns. */
#define KA_FIELD(pointer, member)                                                                  \
	.object = offsetof(struct ka_parser, pointer),                                             \
	.offset = offsetof(__typeof__(*((struct ka_parser *)NULL)->pointer), member),              \
	.size = sizeof(((struct ka_parser *)NULL)->pointer->member)
#define KA_NUMBER(pointer, member, lowest, highest)                                                \
	.set = ka_set_number, KA_FIELD(pointer, member), .min = (lowest), .max = (highest)
#define KA_DURATION(pointer, member) .set = ka_set_duration, KA_FIELD(pointer, member)

struct ka_block_type {
	const char *name;		  /* NULL: the top level of the file */
	const struct ka_keyword *keys[4]; /* NULL-terminated; each table ends with an empty row */
};

/* A block that is being parsed, linked to the block that encloses it. */
struct ka_open_block {
	const struct ka_block_type *type;
	const struct ka_open_block *parent;
};

#define KA_UNSET (-1)

enum ka_check_type {
	KA_HTTP_GET,
	KA_SSL_GET,
	KA_TCP_CHECK,
	KA_SMTP_CHECK,
	KA_DNS_CHECK,
	KA_UDP_CHECK,
	KA_PING_CHECK,
	KA_MISC_CHECK,
	KA_FILE_CHECK,
	KA_CHECK_TYPE_COUNT
};

struct ka_inherited_options {
	long long delay_loop, connect_timeout, delay_before_retry, warmup; /* ms or KA_UNSET */
	long long retry;
	const char *virtualhost;
	int alpha, inhibit; /* 0, 1 or KA_UNSET */
};

#define KA_INHERITED_INIT                                                                          \
	((struct ka_inherited_options){KA_UNSET, KA_UNSET, KA_UNSET, KA_UNSET, KA_UNSET, NULL,     \
				       KA_UNSET, KA_UNSET})

/* Connection settings of a check. Unset values are inherited from the real server. */
struct ka_connection {
	struct inet address, bind;
	uint16_t port, bind_port;
	const char *device;
	uint32_t fwmark;
	long long timeout; /* ms or KA_UNSET */
};

#define KA_CONNECTION_INIT ((struct ka_connection){.timeout = KA_UNSET})

struct ka_check {
	struct reader at;
	struct check config;
	struct ka_inherited_options inherited;
	/* the check's own settings, and those of SMTP_CHECK's host blocks */
	struct ka_connection connection, *hosts;
	size_t host_count;
	long long retry_default;
	long long delay_default; /* ms before a retry; 0: delay_loop */
	long long misc_timeout;	 /* seconds; 0: the service's delay_loop */
	bool misc_dynamic;
	long long min_reply_length; /* UDP_CHECK, in bytes */
	const char *file, *factor;  /* FILE_CHECK: the file, and the multiplier for its value */
};

struct ka_server {
	struct reader at;
	struct lb_server config; /* still without checks; its weight may be KA_UNSET */
	struct ka_inherited_options inherited;
	bool has_method; /* the block sets its own forwarding method */
	struct ka_check *checks;
	size_t check_count;
};

struct ka_virtual_server {
	struct reader at; /* position of its first line */
	struct lb_service config;
	const char *group;	   /* name of its group, or NULL */
	int family;		   /* 0: derived from the servers */
	struct ipvs_server method; /* only the forwarding fields are used */
	struct ka_inherited_options inherited;
	const struct ka_globals *globals; /* may be set anywhere in the file */
	long long weight;		  /* default weight of its servers */
	struct ka_server *servers;
	size_t server_count;
	/* sorry_server; not configured if it has neither address nor name */
	struct lb_server sorry;
	bool has_sorry_method; /* sorry_server_lvs_method is set */
};

/* The addresses and marks of a virtual_server_group. */
struct ka_group {
	const char *name;
	/* family 0 means a firewall mark that uses the service's address family */
	struct ipvs_key *keys;
	size_t key_count;
};

struct ka_track_file {
	const char *name, *path, *factor;
};

/* The regex of a url block. Its options may come before or after it. */
struct ka_regex {
	const char *pattern;
	char pcre_verbs[80],
		letters[16]; /* regex_options in PCRE2 syntax, such as "(*UTF)" and "im" */
	/* regex_min_offset and regex_max_offset; `to` may be KA_UNSET */
	long long from, to;
};

struct ka_globals {
	const char *script_user;
	/* the SSL block, which applies to every SSL_GET */
	struct check_certificate client;
	const char *ca_file;
};

/* virtual, server, check and the like point to the blocks that are open. */
struct ka_parser {
	struct reader *at; /* the current file and line */
	struct ka_lines lines;
	size_t next;
	const struct ka_keyword *keyword; /* of the current line */
	const struct ka_open_block *level;
	struct ka_virtual_server *virtuals, *virtual;
	size_t virtual_count;
	struct ka_server *server;
	struct ka_check *check;
	struct ka_connection *connection;
	struct check_url *url;
	struct ka_regex *regex;
	struct ka_inherited_options *inherited; /* of the innermost open block */
	struct ka_group *groups;
	size_t group_count;
	struct ka_track_file *track_files, *track_file;
	size_t track_file_count;
	struct ka_globals *globals;
	size_t server_count; /* total over all services */
	/* why a virtual_server was ignored; reported as an error if no service remains */
	char ignored_reason[200];
	struct reader ignored_at;
};

void *ka_field(const struct ka_parser *ka);

/* Handlers that set the keyword's field. An invalid value causes a warning and changes nothing. */
ka_value_handler ka_set_number, ka_set_string;
ka_value_handler ka_set_duration; /* fractional seconds to milliseconds, capped at one day */
ka_line_handler ka_read_string;	  /* a missing value is only a warning, as in keepalived */
ka_line_handler ka_read_boolean;  /* true, on, yes or no value; false, off or no */
ka_line_handler ka_read_flag; /* always enables its option, even if a value such as "off" follows */
ka_line_handler ka_read_weight_factor; /* the multiplier of a tracked file: "N" or "N reverse" */

/* Block types and tables that are shared between files. */
extern const struct ka_block_type ka_virtual_server_type, ka_real_server_type;
extern const struct ka_keyword ka_check_keywords[]; /* a real_server's check blocks */
extern const struct ka_block_type ka_check_types[KA_CHECK_TYPE_COUNT], ka_url_type,
	ka_smtp_host_type;

ka_line_handler ka_read_virtual, ka_read_group;

/* Adds the collected services to the configuration. Returns 0 or -errno. */
int ka_build_services(struct ka_parser *ka);

/* All block types, NULL-terminated, for keepalived_keywords(). */
extern const struct ka_block_type *const ka_block_types[];

/*
 * Parses the block that follows `line`. If the { is missing, the block is empty, unless keywords of
 * this block type follow. Returns 0 or -errno.
 */
int ka_parse_block(struct ka_parser *ka, const struct ka_block_type *type,
		   const struct ka_line *line);

/* Parses lines up to the end of the open block, or of the file at the top level. */
int ka_parse_body(struct ka_parser *ka, const struct ka_block_type *type);

/* Advances to the next line. Returns NULL at the end of the input. */
const struct ka_line *ka_next_line(struct ka_parser *ka);

/* Handlers that skip a keyword that has no effect: ka_ignore with a warning, ka_skip silently. */
ka_line_handler ka_ignore, ka_skip;

/* Returns the line's single value, or NULL with the fault set if it is missing. */
const char *ka_line_value(struct ka_parser *ka, const struct ka_line *line);

/* Parses a number as keepalived does. If it is invalid, adds a warning and returns false. */
bool ka_parse_number(struct ka_parser *ka, const struct ka_keyword *key, const char *text,
		     long long min, long long max, long long *ret_number);

/* Parses an address, ignoring any prefix length or range. Adds no warning. */
bool ka_parse_address(const char *text, struct inet *ret_address);

/* Parses a port number or service name. A NULL text gives 0. */
bool ka_parse_port(struct ka_parser *ka, const char *text, uint16_t *ret_port);

/*
 * Parses the program after the keyword and the optional user after that. If keepalived would not
 * run the program, adds a warning and leaves *ret_command NULL. Returns 0 or -errno.
 */
int ka_parse_program(struct ka_parser *ka, const struct ka_line *line,
		     const char *const **ret_command, const char **ret_user);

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

struct keepalived_parser;

/*
 * A keyword has one of two handlers. A value_handler receives the line's single value, whose
 * absence is an error; a line_handler parses the line itself. Both return 0 or -errno.
 */
typedef int value_handler(struct keepalived_parser *p, const char *value);
typedef int line_handler(struct keepalived_parser *p, const struct keepalived_line *line);

struct keyword_def {
	const char *name;
	const char *default_text; /* description of the default, or NULL */
	value_handler *set_value;
	line_handler *handle_line;
	const struct block_type *child_block; /* instead of a handler: the block that it opens */
	size_t struct_pointer_offset, field_offset, field_size; /* see VALUE_FIELD */
	long long min, max; /* of a number; a duration has only a minimum, in ms */
	const char *note;   /* for a keyword without effect: the reason; otherwise NULL */
};

/* In a row of a table: names the field p->pointer->member, which keyword_value_field() then returns. */
#define VALUE_FIELD(pointer, member)                                                               \
	.struct_pointer_offset = offsetof(struct keepalived_parser, pointer),                      \
	.field_offset = offsetof(typeof(*((struct keepalived_parser *)NULL)->pointer), member),    \
	.field_size = sizeof(((struct keepalived_parser *)NULL)->pointer->member)
#define NUMBER_FIELD(pointer, member, lowest, highest)                                             \
	.set_value = store_number, VALUE_FIELD(pointer, member), .min = (lowest), .max = (highest)
#define DURATION_FIELD(pointer, member) .set_value = store_duration, VALUE_FIELD(pointer, member)

struct block_type {
	const char *name;			     /* NULL: the top level of the file */
	const struct keyword_def *keyword_tables[4]; /* NULL-terminated, as is each table */
};

struct open_block {
	const struct block_type *type;
	const struct open_block *parent;
};

#define VALUE_UNSET (-1)

enum check_block_type {
	BLOCK_HTTP_GET,
	BLOCK_SSL_GET,
	BLOCK_TCP_CHECK,
	BLOCK_SMTP_CHECK,
	BLOCK_DNS_CHECK,
	BLOCK_UDP_CHECK,
	BLOCK_PING_CHECK,
	BLOCK_MISC_CHECK,
	BLOCK_FILE_CHECK,
	CHECK_BLOCK_TYPE_COUNT
};

struct inheritable_settings {
	/* each may be VALUE_UNSET */
	long long delay_loop_ms, connect_timeout_ms, delay_before_retry_ms, warmup_ms, retry;
	const char *virtualhost;
	int alpha, inhibit_on_failure; /* 0, 1 or VALUE_UNSET */
};

#define INHERITABLE_SETTINGS_INIT                                                                  \
	((struct inheritable_settings){VALUE_UNSET, VALUE_UNSET, VALUE_UNSET, VALUE_UNSET,         \
				       VALUE_UNSET, NULL, VALUE_UNSET, VALUE_UNSET})

struct check_block {
	struct config_reader defined_at;
	struct lb_check config; /* its timeout_ms may be VALUE_UNSET */
	struct inheritable_settings inheritable;
	struct lb_check *smtp_hosts; /* host blocks; only the connection fields are used */
	size_t smtp_host_count;
	long long default_retries;
	long long default_retry_delay_ms; /* 0: delay_loop_ms */
	long long misc_timeout_s;	  /* 0: the service's delay_loop_ms */
	bool misc_dynamic;
	long long min_reply_length;		     /* UDP_CHECK, in bytes */
	const char *track_file_path, *weight_factor; /* of a FILE_CHECK */
};

struct real_server {
	struct config_reader defined_at;
	struct lb_server config; /* still without checks; its weight may be VALUE_UNSET */
	struct inheritable_settings inheritable;
	bool has_lvs_method; /* the block sets its own forwarding method */
	struct check_block *checks;
	size_t check_count;
};

struct virtual_server {
	struct config_reader defined_at; /* its first line */
	struct lb_service config;
	const char *group_name;	       /* may be NULL */
	int family;		       /* 0: derived from the servers */
	struct ipvs_server lvs_method; /* only the forwarding fields are used */
	struct inheritable_settings inheritable;
	const struct global_options *globals; /* may be set anywhere in the file */
	long long default_weight;
	struct real_server *servers;
	size_t server_count;
	/* sorry_server; not configured if it has neither address nor name */
	struct lb_server sorry_server;
	bool has_sorry_lvs_method;
};

struct virtual_server_group {
	const char *name;
	/* family 0 means a firewall mark that uses the service's address family */
	struct ipvs_key *service_keys;
	size_t service_key_count;
};

struct track_file {
	const char *name, *path, *weight_factor;
};

/* The regex of a url block. Its options may come before or after it. */
struct url_regex {
	const char *pattern;
	char pcre_verbs[80], flag_letters[16]; /* regex_options, such as "(*UTF)" and "im" */
	long long min_offset, max_offset;      /* `max_offset` may be VALUE_UNSET */
};

struct global_options {
	const char *script_user;
	/* the SSL block, which applies to every SSL_GET */
	struct client_certificate client_cert;
	const char *ca_file;
};

struct keepalived_parser {
	struct config_reader *reader; /* the current file and line */
	struct keepalived_lines lines;
	size_t next_line_index;
	const struct keyword_def *keyword; /* of the current line */
	const struct open_block *open_block;
	struct virtual_server *virtual_servers, *virtual_server;
	size_t virtual_server_count;
	struct real_server *server;
	struct check_block *check;
	struct lb_check *connect_options; /* the check itself, or one of its host blocks */
	struct check_url *url;
	struct url_regex *regex;
	struct inheritable_settings *inheritable; /* of the innermost open block */
	struct virtual_server_group *server_groups;
	size_t server_group_count;
	struct track_file *track_files, *track_file;
	size_t track_file_count;
	struct global_options *globals;
	size_t real_server_total;
	/* why a virtual_server was ignored; reported as an error if no service remains */
	char bad_service_reason[200];
	struct config_reader bad_service_position;
};

void *keyword_value_field(const struct keepalived_parser *p);

/* Handlers that set the keyword's field. An invalid value causes a warning and changes nothing. */
value_handler store_number, store_string;
value_handler store_duration;	/* fractional seconds to milliseconds, capped at one day */
line_handler read_string_value; /* a missing value is only a warning, as in keepalived */
line_handler read_boolean;	/* true, on, yes or no value; false, off or no */
line_handler store_true; /* always enables its option, even if a value such as "off" follows */
line_handler read_weight_factor; /* the multiplier of a tracked file: "N" or "N reverse" */

extern const struct block_type virtual_server_block_type, real_server_block_type;
extern const struct keyword_def check_type_keywords[]; /* a real_server's check blocks */
extern const struct block_type check_block_types[CHECK_BLOCK_TYPE_COUNT], url_block_type,
	smtp_host_block_type;

line_handler read_virtual_server, read_server_group;

/* Adds the collected services to the configuration. Returns 0 or -errno. */
int keepalived_build_services(struct keepalived_parser *p);

/* All block types, NULL-terminated, for keepalived_visit_keywords(). */
extern const struct block_type *const all_block_types[];

/*
 * Parses the block that follows `line`. If the { is missing, the block is empty, unless keywords of
 * this block type follow. Returns 0 or -errno.
 */
int parse_block(struct keepalived_parser *p, const struct block_type *type,
		const struct keepalived_line *line);

/* Parses lines up to the end of the open block, or of the file at the top level. */
int parse_block_body(struct keepalived_parser *p, const struct block_type *type);

/* Advances to the next line. Returns NULL at the end of the input. */
const struct keepalived_line *parser_next_line(struct keepalived_parser *p);

/* Handlers that skip a keyword that has no effect, and its block. */
line_handler warn_and_skip, skip_silently;

/* Returns the line's single value, or NULL with the fault set if it is missing. */
const char *line_single_value(struct keepalived_parser *p, const struct keepalived_line *line);

/* Parses a number as keepalived does. If it is invalid, adds a warning and returns false. */
bool parse_lenient_number(struct keepalived_parser *p, const struct keyword_def *key,
			  const char *text, long long min, long long max, long long *ret_number);

/* Parses an address, ignoring any prefix length or range. Adds no warning. */
bool parse_lenient_address(const char *text, struct inet *ret_address);

/* Parses a port number or service name. A NULL text gives 0. */
bool parse_lenient_port(struct keepalived_parser *p, const char *text, uint16_t *ret_port);

/*
 * Parses the program after the keyword and the optional user after that. If keepalived would not
 * run the program, adds a warning and leaves *ret_command NULL. Returns 0 or -errno.
 */
int parse_script_command(struct keepalived_parser *p, const struct keepalived_line *line,
			 const char *const **ret_command, const char **ret_user);

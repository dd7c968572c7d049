// SPDX-License-Identifier: BSD-3-Clause
/*
 * ldirectord extracts the part of a value that it expects and ignores the rest. So does this
 * parser, but it warns about the ignored part.
 *
 * Each line is a copy that the configuration owns, so values are cut out of it in place.
 *
 * Unless noted otherwise, functions return 0, -EINVAL with the fault set, or -ENOMEM.
 */

#include "balancer/formats.h"

#include <errno.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "balancer/ldirectord_virtual.h"
#include "balancer/pool.h"
#include "base/buf.h"
#include "base/file.h"

enum option_scope {
	SCOPE_GLOBAL = 1,  /* a global option, not indented */
	SCOPE_SERVICE = 2, /* indented below virtual= */
	SCOPE_ANY = SCOPE_GLOBAL | SCOPE_SERVICE
};

struct ldirectord_parser {
	struct config_reader *reader;
	const struct option_def *option; /* of the current line */
	struct inheritable_options global_options;
	struct virtual_section section;
	bool in_virtual_section;
	struct option_value *nested_configs; /* files named by execute= */
	size_t nested_config_count;
};

struct option_def {
	const char *name;
	enum option_scope scope;
	int (*set_value)(struct ldirectord_parser *p, char *value);
	/* in struct virtual_section for SCOPE_SERVICE, otherwise in struct inheritable_options */
	size_t field_offset;
	const char *default_text; /* description of the default, or NULL */
	/* why the option is ignored or refused, or else the format of its value; may be NULL */
	const char *note;
};

#define BLANKS " \t\r"

static void warn_trailing_text(const struct config_reader *at, const char *name, const char *rest)
{
	rest += strspn(rest, BLANKS);
	if (*rest)
		reader_warn(at, "%s: '%.60s' is ignored", name, rest);
}

static int parse_first_number(const struct ldirectord_parser *p, const char *text, long min,
			      long max, long *ret_value)
{
	const char *digits = text + strcspn(text, DIGITS);
	const size_t length = strspn(digits, DIGITS);
	const char *number = pool_strndup(p->reader->lb_config, digits, length);

	if (!number)
		return -ENOMEM;
	if (reader_parse_number(p->reader, p->option->name, length ? number : text, min, max,
				ret_value))
		return -EINVAL;
	warn_trailing_text(p->reader, p->option->name, digits + length);
	return 0;
}

/* Returns the first word and warns about any others. */
static char *first_word(const struct config_reader *at, const char *name, char *text)
{
	const size_t length = strcspn(text, BLANKS);

	warn_trailing_text(at, name, text + length);
	text[length] = '\0';
	return text;
}

/* Extracts the text between the outermost quotes, or all of it if unquoted. Empty text gives NULL. */
static int parse_quoted(const struct ldirectord_parser *p, char *text, const char **ret_value)
{
	char *end = text + strlen(text);

	if (*text == '"') {
		end = strrchr(text++, '"');
		if (end < text)
			return reader_error(p->reader, "%s: the closing quote is missing",
					    p->option->name);
		warn_trailing_text(p->reader, p->option->name, end + 1);
	}
	*end = '\0';
	*ret_value = *text ? text : NULL;
	return 0;
}

static int parse_boolean(const struct ldirectord_parser *p, char *text, bool *ret_value)
{
	static const char *const words[] = {"no", "yes", "false", "true", "off", "on", "0", "1"};
	const char *word = first_word(p->reader, p->option->name, text);

	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		if (!strcasecmp(word, words[i])) {
			*ret_value = i % 2;
			return 0;
		}
	return reader_error(p->reader, "%s must be yes or no, not '%.40s'", p->option->name, word);
}

/* Options -------------------------------------------------------------------------------------- */

static void *option_field(struct ldirectord_parser *p)
{
	if (p->option->scope == SCOPE_SERVICE)
		return (char *)&p->section + p->option->field_offset;
	return (char *)(p->in_virtual_section ? &p->section.options : &p->global_options) +
	       p->option->field_offset;
}

static int set_seconds_option(struct ldirectord_parser *p, char *value)
{
	return parse_first_number(p, value, 1, 86400, option_field(p));
}

static int set_count_option(struct ldirectord_parser *p, char *value)
{
	return parse_first_number(p, value, 1, 1000, option_field(p));
}

static int set_string_option(struct ldirectord_parser *p, char *value)
{
	struct option_value *field = option_field(p);

	field->line = p->reader->line;
	return parse_quoted(p, value, &field->text);
}

static int set_single_word_option(struct ldirectord_parser *p, char *value)
{
	struct option_value *field = option_field(p);

	field->line = p->reader->line;
	field->text = *first_word(p->reader, p->option->name, value) ? value : NULL;
	return 0;
}

static int set_boolean_option(struct ldirectord_parser *p, char *value)
{
	return parse_boolean(p, value, option_field(p));
}

static int set_autoreload(struct ldirectord_parser *p, char *value)
{
	return parse_boolean(p, value, &p->reader->lb_config->autoreload);
}

static int set_reload_callback(struct ldirectord_parser *p, char *value)
{
	struct lb_config *lb_config = p->reader->lb_config;
	const char *const *command;
	const char **words = NULL, *text = NULL;
	size_t count = 0;

	if (parse_quoted(p, value, &text) ||
	    reader_parse_command(p->reader, text ? text : "", &command))
		return -EINVAL;
	for (; *command; command++)
		if (pool_append_string(lb_config, &words, &count, *command))
			return -ENOMEM;
	if (pool_append_string(lb_config, &words, &count, p->reader->file_path))
		return -ENOMEM;
	lb_config->after_reload_command = words;
	return 0;
}

static int set_maintenancedir(struct ldirectord_parser *p, char *value)
{
	const char **directory = &p->reader->lb_config->maintenance_directory;
	int r = parse_quoted(p, value, directory);

	if (!r && *directory && access(*directory, F_OK))
		reader_warn(p->reader, "%s: directory %.200s does not exist yet", p->option->name,
			    *directory);
	return r;
}

static int add_nested_config(struct ldirectord_parser *p, char *value)
{
	const struct option_value file = {.line = p->reader->line};
	struct option_value *nested =
		POOL_PUSH(p->reader->lb_config, p->nested_configs, p->nested_config_count, file);

	if (!nested)
		return -ENOMEM;
	return parse_quoted(p, value, &nested->text);
}

static int set_fork_option(struct ldirectord_parser *p, char *value)
{
	reader_warn(p->reader, "%s has no effect: %s", p->option->name, p->option->note);
	return parse_boolean(p, value, &p->global_options.fork);
}

static int warn_and_ignore(struct ldirectord_parser *p, char *value)
{
	reader_warn(p->reader, "%s has no effect: %s", p->option->name, p->option->note);
	return 0;
}

static int reject_option(struct ldirectord_parser *p, char *value)
{
	return reader_error(p->reader, "%s is not supported: %s", p->option->name, p->option->note);
}

static int add_real_server(struct ldirectord_parser *p, char *value)
{
	struct virtual_section *v = &p->section;
	struct lb_config *lb_config = p->reader->lb_config;
	const struct option_value line = {value, p->reader->line};

	return POOL_PUSH(lb_config, v->real_servers, v->real_server_count, line) ? 0 : -ENOMEM;
}

static int set_checkport(struct ldirectord_parser *p, char *value)
{
	long port = 0;
	int r = parse_first_number(p, value, 1, 65535, &port);

	p->section.checkport = (uint16_t)port;
	return r;
}

/* Accepts only known schedulers, so that a typing error shows before the service is created. */
static int set_scheduler(struct ldirectord_parser *p, char *value)
{
	struct ipvs_service *service = &p->section.ipvs;
	const char *const *words = pool_split_shell_words(p->reader->lb_config, value);

	if (!words || !scheduler_is_known(words[0]))
		return reader_error(
			p->reader,
			"unknown scheduler '%.40s': use an IPVS scheduler such as wrr or wlc",
			words ? words[0] : value);
	if (reader_parse_scheduler(p->reader, words[0], service))
		return -EINVAL;
	/* Administrators append ipvsadm options here: "mh -b mh-port". */
	if (words[1] && !strcmp(words[1], "-b") && words[2])
		return reader_parse_service_flag(p->reader, words[2], service);
	warn_trailing_text(p->reader, p->option->name, value + strcspn(value, BLANKS));
	return 0;
}

static int set_schedflags(struct ldirectord_parser *p, char *value)
{
	const char *flag;

	while ((flag = strsep(&value, ", \t")))
		if (*flag && reader_parse_service_flag(p->reader, flag, &p->section.ipvs))
			return -EINVAL;
	return 0;
}

static int set_persistent(struct ldirectord_parser *p, char *value)
{
	const char *word = first_word(p->reader, p->option->name, value);
	long seconds = 0;

	if (reader_parse_number(p->reader, "persistence", word, 0, 2678400, &seconds))
		return -EINVAL;
	p->section.ipvs.persistence_timeout_s = (uint32_t)seconds;
	return 0;
}

static int set_netmask(struct ldirectord_parser *p, char *value)
{
	const char *word = first_word(p->reader, p->option->name, value);
	struct ipvs_service *service = &p->section.ipvs;

	/* A valid mask depends on the family, and the address is parsed only at the end of the section. */
	service->key.family = p->section.is_ipv6 ? AF_INET6 : AF_INET;
	return reader_parse_netmask(p->reader, word, service);
}

static int set_protocol(struct ldirectord_parser *p, char *value)
{
	const char *word = first_word(p->reader, p->option->name, value);
	const int protocol = protocol_from_name(word);

	if (!protocol && strcmp(word, "fwm") != 0)
		return reader_error(p->reader, "'%.40s' must be tcp, udp or sctp", word);
	p->section.protocol = protocol;
	return 0;
}

static int set_httpmethod(struct ldirectord_parser *p, char *value)
{
	const char *word = first_word(p->reader, p->option->name, value);

	if (strcasecmp(word, "GET") != 0 && strcasecmp(word, "HEAD") != 0)
		return reader_error(p->reader, "httpmethod must be GET or HEAD, not '%.40s'", word);
	p->section.httpmethod = strcasecmp(word, "GET") ? "HEAD" : "GET";
	return 0;
}

#define INHERITABLE_OFFSET(member) offsetof(struct inheritable_options, member)
#define SECTION_OFFSET(member) offsetof(struct virtual_section, member)

#define NOTE_PACEMAKER_SUPERVISES "Pacemaker starts, stops and monitors the daemon"
#define NOTE_OBSOLETE_TIMEOUT "use checktimeout and negotiatetimeout"
#define NOTE_ONLY_A_COMMENT "it is a comment"

static const struct option_def option_table[] = {
	{"checktimeout", SCOPE_ANY, set_seconds_option, INHERITABLE_OFFSET(checktimeout),
	 "negotiatetimeout, or 5", "seconds"},
	{"negotiatetimeout", SCOPE_ANY, set_seconds_option, INHERITABLE_OFFSET(negotiatetimeout),
	 "checktimeout, or 30", "seconds"},
	{"checkinterval", SCOPE_ANY, set_seconds_option, INHERITABLE_OFFSET(checkinterval), "10",
	 "seconds"},
	{"checkcount", SCOPE_ANY, set_count_option, INHERITABLE_OFFSET(pings_per_check), "1",
	 "pings per check"},
	{"failurecount", SCOPE_ANY, set_count_option, INHERITABLE_OFFSET(failurecount), "1", NULL},
	{"quiescent", SCOPE_ANY, set_boolean_option, INHERITABLE_OFFSET(quiescent), "no", NULL},
	{"fallback", SCOPE_ANY, set_string_option, INHERITABLE_OFFSET(fallback), NULL, NULL},
	{"fallback6", SCOPE_ANY, set_string_option, INHERITABLE_OFFSET(fallback6), NULL, NULL},
	{"fallbackcommand", SCOPE_ANY, set_string_option, INHERITABLE_OFFSET(fallbackcommand), NULL,
	 NULL},
	{"autoreload", SCOPE_GLOBAL, set_autoreload, 0, "no", NULL},
	{"callback", SCOPE_GLOBAL, set_reload_callback, 0, NULL, NULL},
	{"maintenancedir", SCOPE_GLOBAL, set_maintenancedir, 0, NULL, NULL},
	{"execute", SCOPE_GLOBAL, add_nested_config, 0, NULL,
	 "the services of that file are added"},
	{"cleanstop", SCOPE_ANY, warn_and_ignore, 0, "yes", "stop removes the services"},
	{"readdquiescent", SCOPE_GLOBAL, warn_and_ignore, 0, "no",
	 "missing servers are always added back"},
	{"logfile", SCOPE_GLOBAL, warn_and_ignore, 0, "/var/log/ldirectord.log",
	 "messages go to the cluster's log"},
	{"supervised", SCOPE_GLOBAL, warn_and_ignore, 0, "no", NOTE_PACEMAKER_SUPERVISES},
	{"fork", SCOPE_GLOBAL, set_fork_option, 0, "no", "checks always run concurrently"},
	{"emailalert", SCOPE_ANY, warn_and_ignore, 0, NULL, NOTE_USE_ALERTS},
	{"emailalertfreq", SCOPE_ANY, warn_and_ignore, 0, "0", NOTE_USE_ALERTS},
	{"emailalertstatus", SCOPE_ANY, warn_and_ignore, 0, "all", NOTE_USE_ALERTS},
	{"emailalertfrom", SCOPE_GLOBAL, warn_and_ignore, 0, NULL, NOTE_USE_ALERTS},
	{"smtp", SCOPE_ANY, warn_and_ignore, 0, NULL, NOTE_USE_ALERTS},
	{"timeout", SCOPE_GLOBAL, reject_option, 0, NULL, NOTE_OBSOLETE_TIMEOUT},
	{"connecttimeout", SCOPE_ANY, reject_option, 0, NULL, NOTE_OBSOLETE_TIMEOUT},
	{"monitorfile", SCOPE_SERVICE, warn_and_ignore, 0, NULL, NOTE_USE_NOTIFY_PARAM},
	{"servicename", SCOPE_SERVICE, warn_and_ignore, 0, NULL, NOTE_ONLY_A_COMMENT},
	{"comment", SCOPE_SERVICE, warn_and_ignore, 0, NULL, NOTE_ONLY_A_COMMENT},
	{"load", SCOPE_SERVICE, warn_and_ignore, 0, NULL, "ldirectord ignores it too"},
	{"real", SCOPE_SERVICE, add_real_server, 0, NULL, NULL},
	{"real6", SCOPE_SERVICE, add_real_server, 0, NULL, NULL},
	{"checktype", SCOPE_SERVICE, set_single_word_option, SECTION_OFFSET(checktype), "negotiate",
	 NULL},
	{"service", SCOPE_SERVICE, set_single_word_option, SECTION_OFFSET(checked_protocol),
	 "derived from the port", NULL},
	{"checkcommand", SCOPE_SERVICE, set_string_option, SECTION_OFFSET(checkcommand),
	 "/bin/true", NULL},
	{"checkport", SCOPE_SERVICE, set_checkport, 0, "the real server's port", NULL},
	{"request", SCOPE_SERVICE, set_string_option, SECTION_OFFSET(request), "/", NULL},
	{"receive", SCOPE_SERVICE, set_string_option, SECTION_OFFSET(receive), NULL,
	 "a regular expression"},
	{"virtualhost", SCOPE_SERVICE, set_string_option, SECTION_OFFSET(virtualhost),
	 "the server's address", NULL},
	{"httpmethod", SCOPE_SERVICE, set_httpmethod, 0, "GET", "GET or HEAD"},
	{"login", SCOPE_SERVICE, set_string_option, SECTION_OFFSET(login), "anonymous for ftp",
	 NULL},
	{"passwd", SCOPE_SERVICE, set_string_option, SECTION_OFFSET(passwd), NULL, NULL},
	{"database", SCOPE_SERVICE, set_string_option, SECTION_OFFSET(database), NULL, NULL},
	{"secret", SCOPE_SERVICE, set_string_option, SECTION_OFFSET(radius_secret), NULL,
	 "RADIUS shared secret"},
	{"scheduler", SCOPE_SERVICE, set_scheduler, 0, "wrr", NULL},
	{"schedflags", SCOPE_SERVICE, set_schedflags, 0, NULL, NULL},
	{"persistent", SCOPE_SERVICE, set_persistent, 0, NULL, "seconds"},
	{"netmask", SCOPE_SERVICE, set_netmask, 0, "a single address", NULL},
	{"protocol", SCOPE_SERVICE, set_protocol, 0, "tcp, and udp for port 53", "tcp, udp or fwm"},
	{"ops", SCOPE_SERVICE, set_boolean_option, SECTION_OFFSET(one_packet_scheduling), "no",
	 "UDP only"},
};

static const struct option_def *find_option(const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(option_table); i++)
		if (!strcmp(name, option_table[i].name))
			return &option_table[i];
	return NULL;
}

static void visit_option(const struct option_def *option, const char *block, keyword_visitor visit,
			 void *data)
{
	const bool ignored = option->set_value == warn_and_ignore ||
			     option->set_value == set_fork_option;
	struct keyword_doc keyword = {
		.parent_block = block,
		.name = option->name,
		.support = option->set_value == reject_option ? KEYWORD_REJECTED :
			   ignored			      ? KEYWORD_IGNORED :
								KEYWORD_SUPPORTED,
		.default_text = option->default_text,
		.note = option->note,
	};

	if (block && option->scope == SCOPE_ANY && option->default_text)
		keyword.default_text = "the global value";
	visit(&keyword, data);
}

void ldirectord_visit_keywords(keyword_visitor visit, void *data)
{
	static const struct keyword_doc services[] = {
		{NULL, "virtual", KEYWORD_SUPPORTED, NULL, "ADDRESS:PORT, or a firewall mark"},
		{NULL, "virtual6", KEYWORD_SUPPORTED, NULL, "[ADDRESS]:PORT, or a firewall mark"}};

	for (size_t i = 0; i < ARRAY_SIZE(option_table); i++)
		if (option_table[i].scope & SCOPE_GLOBAL)
			visit_option(&option_table[i], NULL, visit, data);
	for (size_t i = 0; i < ARRAY_SIZE(services); i++)
		visit(&services[i], data);
	for (size_t i = 0; i < ARRAY_SIZE(option_table); i++)
		if (option_table[i].scope & SCOPE_SERVICE)
			visit_option(&option_table[i], "virtual", visit, data);
}

/* Lines and files ------------------------------------------------------------------------------ */

#define NESTED_CONFIG_SIZE_MAX (1U << 20) /* bytes */

/*
 * Global options also apply to services that precede them in the file, so services are read in a
 * second pass.
 */
enum parser_pass {
	PARSER_PASS_GLOBALS,
	PARSER_PASS_SERVICES
};

/* Strips the comment and the whitespace in place. Returns the rest. */
static char *strip_line(char *line)
{
	/* No-break and ideographic spaces come from web pages and CJK input methods. */
	static const char *const spaces[] = {"\xc2\xa0", "\xe3\x80\x80"};
	bool quoted = false;
	size_t length;

	for (size_t i = 0; i < ARRAY_SIZE(spaces); i++)
		for (char *at = strstr(line, spaces[i]); at; at = strstr(at, spaces[i]))
			memset(at, ' ', strlen(spaces[i]));
	/* A # inside quotes does not start a comment. */
	for (length = 0; line[length]; length++)
		if (line[length] == '"')
			quoted = !quoted;
		else if (line[length] == '#' && !(quoted && strchr(line + length, '"')))
			break;
	while (length && strchr(BLANKS, line[length - 1]))
		length--;
	line[length] = '\0';
	return line + strspn(line, BLANKS);
}

static int finish_virtual_service(struct ldirectord_parser *p)
{
	if (!p->in_virtual_section)
		return 0;
	p->in_virtual_section = false;
	p->section.address = first_word(&p->section.defined_at, "virtual", p->section.address);
	return reader_continue_after_error(p->reader, ldirectord_build_service(&p->section,
									       &p->global_options));
}

static int reject_unknown_or_misplaced(const struct ldirectord_parser *p, const char *name,
				       int scope, bool indented)
{
	if (!indented && scope)
		return reader_error(
			p->reader,
			"%s belongs to a virtual service: indent the lines below virtual=", name);
	if (!indented)
		return reader_error(p->reader, "unknown global option '%.60s'", name);
	if (!p->in_virtual_section)
		return reader_error(p->reader,
				    "%s is indented but belongs to no virtual service: %s", name,
				    scope & SCOPE_GLOBAL ? "remove the indentation" :
							   "write virtual= above it");
	if (scope)
		return reader_error(p->reader, "%s is a global option: remove the indentation",
				    name);
	return reader_error(p->reader, "unknown option '%.60s' in a virtual service", name);
}

static int assign_option(struct ldirectord_parser *p, enum parser_pass pass, const char *name,
			 char *value, bool indented)
{
	const struct option_def *option = find_option(name);
	const int scope = option ? (int)option->scope : 0;
	const bool ipv6 = !strcmp(name, "virtual6");

	if (!indented && (ipv6 || !strcmp(name, "virtual"))) {
		if (pass == PARSER_PASS_SERVICES)
			p->section = (struct virtual_section){.defined_at = *p->reader,
							      .address = value,
							      .is_ipv6 = ipv6,
							      .protocol = OPTION_UNSET,
							      .ipvs.scheduler = "wrr",
							      .options.quiescent =
								      p->global_options.quiescent};
		p->in_virtual_section = pass == PARSER_PASS_SERVICES;
		return 0;
	}
	if (indented != (pass == PARSER_PASS_SERVICES))
		return 0;
	if (!(scope & (indented ? SCOPE_SERVICE : SCOPE_GLOBAL)) ||
	    indented != p->in_virtual_section)
		return reject_unknown_or_misplaced(p, name, scope, indented);
	p->option = option;
	return option->set_value(p, value);
}

/* Parses "name = value". Only "supervised" needs no value. */
static int parse_line(struct ldirectord_parser *p, enum parser_pass pass, char *line)
{
	const bool indented = *line == ' ' || *line == '\t';
	char *name = strip_line(line);
	char *end = name + strcspn(name, " \t=");
	char *value = end + strspn(end, " \t");
	int r;

	if (!*name)
		return 0;
	r = indented ? 0 : finish_virtual_service(p);
	if (r)
		return r;
	if (*value == '=')
		value += 1 + strspn(value + 1, " \t");
	else if ((*value || strcmp(name, "supervised") != 0) &&
		 indented == (pass == PARSER_PASS_SERVICES))
		return reader_error(p->reader, "'%.60s' is not NAME = VALUE", name);
	*end = '\0';
	return assign_option(p, pass, name, value, indented);
}

static int run_parser_pass(struct ldirectord_parser *p, enum parser_pass pass, const char *text)
{
	/* CR ends a line only in a classic Mac file, which contains no LF. */
	const char *const ends = strchr(text, '\n') ? "\n" : "\r";
	int r = 0;

	for (p->reader->line = 1; !r && *text; p->reader->line++) {
		const size_t length = strcspn(text, ends);
		char *line = pool_strndup(p->reader->lb_config, text, length);

		if (!line)
			return -ENOMEM;
		r = reader_continue_after_error(p->reader, parse_line(p, pass, line));
		text += length + (text[length] != '\0');
	}
	return r ? r : finish_virtual_service(p);
}

/* Returns 0, -EEXIST if the file is already listed, or -ENOMEM. */
static int add_autoreload_file(struct lb_config *lb_config, const char *name)
{
	size_t count = 0;

	for (; lb_config->autoreload_paths && lb_config->autoreload_paths[count]; count++)
		if (!strcmp(lb_config->autoreload_paths[count], name))
			return -EEXIST;
	return pool_append_string(lb_config, &lb_config->autoreload_paths, &count, name);
}

/* Reads the file of an execute= option into `text`, and points `at` to it. */
static int read_nested_config(struct config_reader *at, const struct option_value *nested,
			      struct buf *text)
{
	static const char *const directories[] = {"/etc/ha.d/", "/etc/ha.d/conf/", ""};
	char path[512], reason[FILE_ERROR_TEXT_MAX];
	int error = -ENOENT;

	at->line = nested->line;
	if (!nested->text)
		return reader_error(at, "execute needs the name of a configuration file");
	for (size_t i = 0; i < ARRAY_SIZE(directories); i++) {
		int r;

		(void)snprintf(path, sizeof(path), "%s%s", directories[i], nested->text);
		r = file_read_text(path, NESTED_CONFIG_SIZE_MAX, text);
		if (!r) {
			at->file_path = pool_strdup(at->lb_config, path);
			return at->file_path ? 0 : -ENOMEM;
		}
		if (error == -ENOENT)
			error = r;
	}
	return reader_error(at, "execute: cannot read %.200s (also searched in /etc/ha.d): %s",
			    nested->text, file_error_text(error, NESTED_CONFIG_SIZE_MAX, reason));
}

/* The format has no closing token, so only an unfinished last line shows that a file was cut off. */
static void note_unfinished_last_line(const struct config_reader *at, const char *text)
{
	struct config_reader last = *at;

	if (*text && strchr("\r\n", text[strlen(text) - 1]))
		return;
	last.line = *text ? at->line - 1 : 1;
	reader_add_mistake(&last, MISTAKE_OMISSION,
			   "the file does not end with a line break, so it may be cut off");
}

static int parse_file(struct config_reader *at, const char *text)
{
	struct ldirectord_parser p = {.reader = at};
	int r = add_autoreload_file(at->lb_config, at->file_path);

	if (r)
		return r == -EEXIST ? 0 : r;
	r = run_parser_pass(&p, PARSER_PASS_GLOBALS, text);
	if (!r)
		r = run_parser_pass(&p, PARSER_PASS_SERVICES, text);
	note_unfinished_last_line(at, text);
	/* ldirectord starts a separate process for each execute= file. Here their services are merged. */
	for (size_t i = 0; !r && i < p.nested_config_count; i++) {
		AUTO_BUF struct buf contents = BUF_INIT;
		struct config_reader file = *at;

		r = read_nested_config(&file, &p.nested_configs[i], &contents);
		r = reader_continue_after_error(at, r ? r : parse_file(&file, contents.data));
	}
	return r;
}

static bool is_last_service_of_file(const struct lb_config *lb_config, size_t i)
{
	return i + 1 == lb_config->service_count ||
	       lb_config->services[i + 1].definition_file != lb_config->services[i].definition_file;
}

/*
 * Drops services without servers, which ldirectord accepts although they cannot serve clients.
 * After an error, a service may be empty only because its lines could not be parsed.
 */
static void drop_empty_services(const struct config_reader *at)
{
	struct lb_config *lb_config = at->lb_config;
	size_t kept = 0;

	for (size_t i = 0; i < lb_config->service_count; i++)
		kept += lb_config->services[i].server_count ||
			lb_config->services[i].fallback_count;
	if (!kept && !lb_config->error_count)
		return;
	kept = 0;
	for (size_t i = 0; i < lb_config->service_count; i++) {
		const struct lb_service *service = &lb_config->services[i];
		struct config_reader line = *at;

		if (service->server_count || service->fallback_count) {
			lb_config->services[kept++] = *service;
			continue;
		}
		line.file_path = service->definition_file;
		line.line = service->definition_line;
		reader_warn(&line, "the service is ignored: it has no real servers");
		if (is_last_service_of_file(lb_config, i))
			reader_add_mistake(
				&line, MISTAKE_OMISSION,
				"the last service has no real servers, so the file may be cut off");
	}
	lb_config->service_count = kept;
}

int ldirectord_read(struct config_reader *reader, const char *text)
{
	const int r = parse_file(reader, text);

	if (!r)
		drop_empty_services(reader);
	return r;
}

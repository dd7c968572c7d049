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
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "balancer/ldirectord_virtual.h"
#include "balancer/pool.h"
#include "base/buf.h"
#include "base/file.h"

enum ld_scope {
	LD_SCOPE_GLOBAL = 1,  /* a global option, not indented */
	LD_SCOPE_SERVICE = 2, /* indented below virtual= */
	LD_SCOPE_BOTH = 3
};

struct ld_parser {
	struct reader *at;
	struct ld_options global;
	struct ld_virtual virtual;
	bool in_virtual;
	struct ld_value *executed; /* files named by execute= */
	size_t executed_count;
};

#define LD_BLANKS " \t\r"

static void warn_ignored(const struct reader *at, const char *name, const char *rest)
{
	rest += strspn(rest, LD_BLANKS);
	if (*rest)
		reader_warn(at, "%s: '%.60s' is ignored", name, rest);
}

/* Parses the first number in text. */
static int parse_number(const struct reader *at, const char *name, const char *text, long min,
			long max, long *ret_value)
{
	const char *digits = text + strcspn(text, LD_DIGITS);
	const size_t length = strspn(digits, LD_DIGITS);
	const char *number = pool_strndup(at->lb_config, digits, length);

	if (!number)
		return -ENOMEM;
	if (reader_parse_number(at, name, length ? number : text, min, max, ret_value))
		return -EINVAL;
	warn_ignored(at, name, digits + length);
	return 0;
}

/* Returns the first word and warns about any others. */
static char *first_word(const struct reader *at, const char *name, char *text)
{
	const size_t length = strcspn(text, LD_BLANKS);

	warn_ignored(at, name, text + length);
	text[length] = '\0';
	return text;
}

/*
 * Extracts the text between the outermost quotes, or all of it if unquoted. Empty text gives NULL.
 */
static int parse_quoted(const struct reader *at, const char *name, char *text,
			const char **ret_value)
{
	char *end = text + strlen(text);

	if (*text == '"') {
		end = strrchr(text++, '"');
		if (end < text)
			return reader_error(at, "%s: the closing quote is missing", name);
		warn_ignored(at, name, end + 1);
	}
	*end = '\0';
	*ret_value = *text ? text : NULL;
	return 0;
}

static int parse_boolean(const struct reader *at, const char *name, char *text, bool *ret_value)
{
	static const char *const words[] = {"no", "yes", "false", "true", "off", "on", "0", "1"};
	const char *word = first_word(at, name, text);

	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		if (!strcasecmp(word, words[i])) {
			*ret_value = i % 2;
			return 0;
		}
	return reader_error(at, "%s must be yes or no, not '%.40s'", name, word);
}

/* Options -------------------------------------------------------------------------------------- */

struct ld_option {
	const char *name;
	enum ld_scope scope;
	int (*read)(struct ld_parser *ld, const struct ld_option *option, char *value);
	/*
	 * field offset: in struct ld_virtual for LD_SCOPE_SERVICE options, otherwise in struct ld_options
	 */
	size_t offset;
	const char *default_text; /* description of the default, or NULL */
	/* why the option is ignored or refused, or else the format of its value; may be NULL */
	const char *note;
};

static void *option_field(struct ld_parser *ld, const struct ld_option *option)
{
	if (option->scope == LD_SCOPE_SERVICE)
		return (char *)&ld->virtual + option->offset;
	return (char *)(ld->in_virtual ? &ld->virtual.options : &ld->global) + option->offset;
}

static int set_seconds(struct ld_parser *ld, const struct ld_option *option, char *value)
{
	return parse_number(ld->at, option->name, value, 1, 86400, option_field(ld, option));
}

static int set_count(struct ld_parser *ld, const struct ld_option *option, char *value)
{
	return parse_number(ld->at, option->name, value, 1, 1000, option_field(ld, option));
}

static int set_string(struct ld_parser *ld, const struct ld_option *option, char *value)
{
	return parse_quoted(ld->at, option->name, value, option_field(ld, option));
}

static int set_text(struct ld_parser *ld, const struct ld_option *option, char *value)
{
	struct ld_value *field = option_field(ld, option);

	field->line = ld->at->line;
	return parse_quoted(ld->at, option->name, value, &field->text);
}

static int set_word(struct ld_parser *ld, const struct ld_option *option, char *value)
{
	struct ld_value *field = option_field(ld, option);

	field->line = ld->at->line;
	field->text = *first_word(ld->at, option->name, value) ? value : NULL;
	return 0;
}

static int set_quiescent(struct ld_parser *ld, const struct ld_option *option, char *value)
{
	bool yes = false;
	int r = parse_boolean(ld->at, option->name, value, &yes);

	if (!r)
		*(int *)option_field(ld, option) = yes;
	return r;
}

static int set_autoreload(struct ld_parser *ld, const struct ld_option *option, char *value)
{
	return parse_boolean(ld->at, option->name, value, &ld->at->lb_config->autoreload);
}

static int set_callback(struct ld_parser *ld, const struct ld_option *option, char *value)
{
	struct lb_config *lb_config = ld->at->lb_config;
	const char *const *command;
	const char **words = NULL, *text = NULL;
	size_t count = 0;

	if (parse_quoted(ld->at, option->name, value, &text) ||
	    reader_parse_command(ld->at, text ? text : "", &command))
		return -EINVAL;
	for (; *command; command++)
		if (pool_append(lb_config, &words, &count, *command))
			return -ENOMEM;
	if (pool_append(lb_config, &words, &count, ld->at->file))
		return -ENOMEM;
	lb_config->on_reload = words;
	return 0;
}

static int set_maintenancedir(struct ld_parser *ld, const struct ld_option *option, char *value)
{
	const char **directory = &ld->at->lb_config->maintenance_directory;
	int r = parse_quoted(ld->at, option->name, value, directory);

	if (!r && *directory && access(*directory, F_OK))
		reader_warn(ld->at, "%s: directory %.200s does not exist yet", option->name,
			    *directory);
	return r;
}

static int add_execute_file(struct ld_parser *ld, const struct ld_option *option, char *value)
{
	const struct ld_value file = {.line = ld->at->line};
	struct ld_value *executed =
		POOL_PUSH(ld->at->lb_config, ld->executed, ld->executed_count, file);

	if (!executed)
		return -ENOMEM;
	return parse_quoted(ld->at, option->name, value, &executed->text);
}

static int set_fork(struct ld_parser *ld, const struct ld_option *option, char *value)
{
	reader_warn(ld->at, "%s has no effect: %s", option->name, option->note);
	return parse_boolean(ld->at, option->name, value, &ld->global.forks);
}

static int ignore(struct ld_parser *ld, const struct ld_option *option, char *value)
{
	reader_warn(ld->at, "%s has no effect: %s", option->name, option->note);
	return 0;
}

static int reject(struct ld_parser *ld, const struct ld_option *option, char *value)
{
	return reader_error(ld->at, "%s is not supported: %s", option->name, option->note);
}

static int add_real_server(struct ld_parser *ld, const struct ld_option *option, char *value)
{
	struct ld_virtual *v = &ld->virtual;
	const struct ld_value line = {value, ld->at->line};

	return POOL_PUSH(ld->at->lb_config, v->real_servers, v->real_count, line) ? 0 : -ENOMEM;
}

static int set_checkport(struct ld_parser *ld, const struct ld_option *option, char *value)
{
	long port = 0;
	int r = parse_number(ld->at, option->name, value, 1, 65535, &port);

	ld->virtual.checkport = (uint16_t)port;
	return r;
}

/* Accepts only known schedulers, so that a typing error shows before the service is created. */
static int set_scheduler(struct ld_parser *ld, const struct ld_option *option, char *value)
{
	struct ipvs_service *service = &ld->virtual.service;
	const char *const *words = pool_split_words(ld->at->lb_config, value);

	if (!words || !scheduler_is_known(words[0]))
		return reader_error(
			ld->at,
			"unknown scheduler '%.40s': use an IPVS scheduler such as wrr or wlc",
			words ? words[0] : value);
	if (reader_parse_scheduler(ld->at, words[0], service))
		return -EINVAL;
	/* Administrators append ipvsadm options here: "mh -b mh-port". */
	if (words[1] && !strcmp(words[1], "-b") && words[2])
		return reader_parse_flag(ld->at, words[2], service);
	warn_ignored(ld->at, option->name, value + strcspn(value, LD_BLANKS));
	return 0;
}

static int set_schedflags(struct ld_parser *ld, const struct ld_option *option, char *value)
{
	const char *flag;

	while ((flag = strsep(&value, ", \t")))
		if (*flag && reader_parse_flag(ld->at, flag, &ld->virtual.service))
			return -EINVAL;
	return 0;
}

static int set_persistent(struct ld_parser *ld, const struct ld_option *option, char *value)
{
	const char *word = first_word(ld->at, option->name, value);
	long seconds = 0;

	if (reader_parse_number(ld->at, "persistence", word, 0, 2678400, &seconds))
		return -EINVAL;
	ld->virtual.service.persistence = (uint32_t)seconds;
	return 0;
}

static int set_netmask(struct ld_parser *ld, const struct ld_option *option, char *value)
{
	const char *word = first_word(ld->at, option->name, value);
	struct ipvs_service *service = &ld->virtual.service;

	/*
	 * A valid mask depends on the family, and the address is parsed only at the end of the
	 * section.
	 */
	service->key.family = ld->virtual.ipv6 ? AF_INET6 : AF_INET;
	return reader_parse_netmask(ld->at, word, service);
}

static int set_protocol(struct ld_parser *ld, const struct ld_option *option, char *value)
{
	const char *word = first_word(ld->at, option->name, value);
	const int protocol = protocol_from_name(word);

	if (!protocol && strcmp(word, "fwm") != 0)
		return reader_error(ld->at, "'%.40s' must be tcp, udp or sctp", word);
	ld->virtual.protocol = protocol;
	return 0;
}

static int set_one_packet_scheduling(struct ld_parser *ld, const struct ld_option *option,
				     char *value)
{
	return parse_boolean(ld->at, option->name, value, &ld->virtual.ops);
}

static int set_httpmethod(struct ld_parser *ld, const struct ld_option *option, char *value)
{
	const char *word = first_word(ld->at, option->name, value);

	if (strcasecmp(word, "GET") != 0 && strcasecmp(word, "HEAD") != 0)
		return reader_error(ld->at, "httpmethod must be GET or HEAD, not '%.40s'", word);
	ld->virtual.httpmethod = strcasecmp(word, "GET") ? "HEAD" : "GET";
	return 0;
}

#define OPTIONS_OFFSET(member) offsetof(struct ld_options, member)
#define VIRTUAL_OFFSET(member) offsetof(struct ld_virtual, member)

#define NOTE_CLUSTER "Pacemaker starts, stops and monitors the daemon"
#define NOTE_TIMEOUTS "use checktimeout and negotiatetimeout"
#define NOTE_COMMENT "it is a comment"

static const struct ld_option option_table[] = {
	{"checktimeout", LD_SCOPE_BOTH, set_seconds, OPTIONS_OFFSET(checktimeout),
	 "negotiatetimeout, or 5", "seconds"},
	{"negotiatetimeout", LD_SCOPE_BOTH, set_seconds, OPTIONS_OFFSET(negotiatetimeout),
	 "checktimeout, or 30", "seconds"},
	{"checkinterval", LD_SCOPE_BOTH, set_seconds, OPTIONS_OFFSET(checkinterval), "10",
	 "seconds"},
	{"checkcount", LD_SCOPE_BOTH, set_count, OPTIONS_OFFSET(checkcount), "1",
	 "pings per check"},
	{"failurecount", LD_SCOPE_BOTH, set_count, OPTIONS_OFFSET(failurecount), "1", NULL},
	{"quiescent", LD_SCOPE_BOTH, set_quiescent, OPTIONS_OFFSET(quiescent), "no", NULL},
	{"fallback", LD_SCOPE_BOTH, set_text, OPTIONS_OFFSET(fallback), NULL, NULL},
	{"fallback6", LD_SCOPE_BOTH, set_text, OPTIONS_OFFSET(fallback6), NULL, NULL},
	{"fallbackcommand", LD_SCOPE_BOTH, set_text, OPTIONS_OFFSET(fallbackcommand), NULL, NULL},
	{"autoreload", LD_SCOPE_GLOBAL, set_autoreload, 0, "no", NULL},
	{"callback", LD_SCOPE_GLOBAL, set_callback, 0, NULL, NULL},
	{"maintenancedir", LD_SCOPE_GLOBAL, set_maintenancedir, 0, NULL, NULL},
	{"execute", LD_SCOPE_GLOBAL, add_execute_file, 0, NULL,
	 "the services of that file are added"},
	{"cleanstop", LD_SCOPE_BOTH, ignore, 0, "yes", "stop removes the services"},
	{"readdquiescent", LD_SCOPE_GLOBAL, ignore, 0, "no",
	 "missing servers are always added back"},
	{"logfile", LD_SCOPE_GLOBAL, ignore, 0, "/var/log/ldirectord.log",
	 "messages go to the cluster's log"},
	{"supervised", LD_SCOPE_GLOBAL, ignore, 0, "no", NOTE_CLUSTER},
	{"fork", LD_SCOPE_GLOBAL, set_fork, 0, "no", "checks always run concurrently"},
	{"emailalert", LD_SCOPE_BOTH, ignore, 0, NULL, NOTE_NOTIFY},
	{"emailalertfreq", LD_SCOPE_BOTH, ignore, 0, "0", NOTE_NOTIFY},
	{"emailalertstatus", LD_SCOPE_BOTH, ignore, 0, "all", NOTE_NOTIFY},
	{"emailalertfrom", LD_SCOPE_GLOBAL, ignore, 0, NULL, NOTE_NOTIFY},
	{"smtp", LD_SCOPE_BOTH, ignore, 0, NULL, NOTE_NOTIFY},
	{"timeout", LD_SCOPE_GLOBAL, reject, 0, NULL, NOTE_TIMEOUTS},
	{"connecttimeout", LD_SCOPE_BOTH, reject, 0, NULL, NOTE_TIMEOUTS},
	{"monitorfile", LD_SCOPE_SERVICE, ignore, 0, NULL, NOTE_NOTIFY},
	{"servicename", LD_SCOPE_SERVICE, ignore, 0, NULL, NOTE_COMMENT},
	{"comment", LD_SCOPE_SERVICE, ignore, 0, NULL, NOTE_COMMENT},
	{"load", LD_SCOPE_SERVICE, ignore, 0, NULL, "ldirectord ignores it too"},
	{"real", LD_SCOPE_SERVICE, add_real_server, 0, NULL, NULL},
	{"real6", LD_SCOPE_SERVICE, add_real_server, 0, NULL, NULL},
	{"checktype", LD_SCOPE_SERVICE, set_word, VIRTUAL_OFFSET(checktype), "negotiate", NULL},
	{"service", LD_SCOPE_SERVICE, set_word, VIRTUAL_OFFSET(service_name),
	 "derived from the port", NULL},
	{"checkcommand", LD_SCOPE_SERVICE, set_text, VIRTUAL_OFFSET(checkcommand), "/bin/true",
	 NULL},
	{"checkport", LD_SCOPE_SERVICE, set_checkport, 0, "the real server's port", NULL},
	{"request", LD_SCOPE_SERVICE, set_text, VIRTUAL_OFFSET(request), "/", NULL},
	{"receive", LD_SCOPE_SERVICE, set_text, VIRTUAL_OFFSET(receive), NULL,
	 "a regular expression"},
	{"virtualhost", LD_SCOPE_SERVICE, set_string, VIRTUAL_OFFSET(virtualhost),
	 "the server's address", NULL},
	{"httpmethod", LD_SCOPE_SERVICE, set_httpmethod, 0, "GET", "GET or HEAD"},
	{"login", LD_SCOPE_SERVICE, set_string, VIRTUAL_OFFSET(login), "anonymous for ftp", NULL},
	{"passwd", LD_SCOPE_SERVICE, set_string, VIRTUAL_OFFSET(passwd), NULL, NULL},
	{"database", LD_SCOPE_SERVICE, set_string, VIRTUAL_OFFSET(database), NULL, NULL},
	{"secret", LD_SCOPE_SERVICE, set_string, VIRTUAL_OFFSET(secret), NULL,
	 "RADIUS shared secret"},
	{"scheduler", LD_SCOPE_SERVICE, set_scheduler, 0, "wrr", NULL},
	{"schedflags", LD_SCOPE_SERVICE, set_schedflags, 0, NULL, NULL},
	{"persistent", LD_SCOPE_SERVICE, set_persistent, 0, NULL, "seconds"},
	{"netmask", LD_SCOPE_SERVICE, set_netmask, 0, "a single address", NULL},
	{"protocol", LD_SCOPE_SERVICE, set_protocol, 0, "tcp, and udp for port 53",
	 "tcp, udp or fwm"},
	{"ops", LD_SCOPE_SERVICE, set_one_packet_scheduling, 0, "no", "UDP only"},
};

static const struct ld_option *find_option(const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(option_table); i++)
		if (!strcmp(name, option_table[i].name))
			return &option_table[i];
	return NULL;
}

static void visit_option(const struct ld_option *option, const char *block, keyword_visitor visit,
			 void *data)
{
	const bool ignored = option->read == ignore || option->read == set_fork;
	struct keyword keyword = {
		.block = block,
		.name = option->name,
		.use = option->read == reject ? KEYWORD_REJECTED :
		       ignored		      ? KEYWORD_IGNORED :
						KEYWORD_SUPPORTED,
		.default_text = option->default_text,
		.note = option->note,
	};

	if (block && option->scope == LD_SCOPE_BOTH && option->default_text)
		keyword.default_text = "the global value";
	visit(&keyword, data);
}

void ldirectord_keywords(keyword_visitor visit, void *data)
{
	static const struct keyword services[] = {
		{NULL, "virtual", KEYWORD_SUPPORTED, NULL, "ADDRESS:PORT, or a firewall mark"},
		{NULL, "virtual6", KEYWORD_SUPPORTED, NULL, "[ADDRESS]:PORT, or a firewall mark"}};

	for (size_t i = 0; i < ARRAY_SIZE(option_table); i++)
		if (option_table[i].scope & LD_SCOPE_GLOBAL)
			visit_option(&option_table[i], NULL, visit, data);
	for (size_t i = 0; i < ARRAY_SIZE(services); i++)
		visit(&services[i], data);
	for (size_t i = 0; i < ARRAY_SIZE(option_table); i++)
		if (option_table[i].scope & LD_SCOPE_SERVICE)
			visit_option(&option_table[i], "virtual", visit, data);
}

/* Lines and files ------------------------------------------------------------------------------ */

#define EXECUTE_FILE_SIZE_MAX (1U << 20) /* bytes */

/*
 * Global options also apply to services that precede them in the file, so services are read in a
 * second pass.
 */
enum ld_pass {
	LD_PASS_GLOBALS,
	LD_PASS_SERVICES
};

/*
 * Strips the comment and surrounding whitespace, including Unicode spaces, in place. Returns the
 * rest.
 */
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
	while (length && strchr(LD_BLANKS, line[length - 1]))
		length--;
	line[length] = '\0';
	return line + strspn(line, LD_BLANKS);
}

static int finish_virtual_service(struct ld_parser *ld)
{
	if (!ld->in_virtual)
		return 0;
	ld->in_virtual = false;
	ld->virtual.address = first_word(&ld->virtual.at, "virtual", ld->virtual.address);
	return reader_recover(ld->at, ld_build_service(&ld->virtual, &ld->global));
}

/* Reports an option that is unknown or in the wrong section, with the fix. */
static int reject_misplaced(const struct ld_parser *ld, const char *name, int scope, bool indented)
{
	if (!indented && scope)
		return reader_error(
			ld->at,
			"%s belongs to a virtual service: indent the lines below virtual=", name);
	if (!indented)
		return reader_error(ld->at, "unknown global option '%.60s'", name);
	if (!ld->in_virtual)
		return reader_error(ld->at, "%s is indented but belongs to no virtual service: %s",
				    name,
				    scope & LD_SCOPE_GLOBAL ? "remove the indentation" :
							      "write virtual= above it");
	if (scope)
		return reader_error(ld->at, "%s is a global option: remove the indentation", name);
	return reader_error(ld->at, "unknown option '%.60s' in a virtual service", name);
}

static int assign_option(struct ld_parser *ld, enum ld_pass pass, const char *name, char *value,
			 bool indented)
{
	const struct ld_option *option = find_option(name);
	const int scope = option ? (int)option->scope : 0;
	const bool ipv6 = !strcmp(name, "virtual6");

	if (!indented && (ipv6 || !strcmp(name, "virtual"))) {
		if (pass == LD_PASS_SERVICES)
			ld->virtual = (struct ld_virtual){.at = *ld->at,
							  .address = value,
							  .ipv6 = ipv6,
							  .protocol = LD_UNSET,
							  .service.scheduler = "wrr",
							  .options.quiescent = LD_UNSET};
		ld->in_virtual = pass == LD_PASS_SERVICES;
		return 0;
	}
	if (indented != (pass == LD_PASS_SERVICES))
		return 0;
	if (!(scope & (indented ? LD_SCOPE_SERVICE : LD_SCOPE_GLOBAL)) ||
	    indented != ld->in_virtual)
		return reject_misplaced(ld, name, scope, indented);
	return option->read(ld, option, value);
}

/* Parses "name = value". Only "supervised" needs no value. */
static int parse_line(struct ld_parser *ld, enum ld_pass pass, char *line)
{
	const bool indented = *line == ' ' || *line == '\t';
	char *name = strip_line(line);
	char *end = name + strcspn(name, " \t=");
	char *value = end + strspn(end, " \t");
	int r;

	if (!*name)
		return 0;
	r = indented ? 0 : finish_virtual_service(ld);
	if (r)
		return r;
	if (*value == '=')
		value += 1 + strspn(value + 1, " \t");
	else if ((*value || strcmp(name, "supervised") != 0) &&
		 indented == (pass == LD_PASS_SERVICES))
		return reader_error(ld->at, "'%.60s' is not NAME = VALUE", name);
	*end = '\0';
	return assign_option(ld, pass, name, value, indented);
}

static int run_parser_pass(struct ld_parser *ld, enum ld_pass pass, const char *text)
{
	/* CR ends a line only in a classic Mac file, which contains no LF. */
	const char *const ends = strchr(text, '\n') ? "\n" : "\r";
	int r = 0;

	for (ld->at->line = 1; !r && *text; ld->at->line++) {
		const size_t length = strcspn(text, ends);
		char *line = pool_strndup(ld->at->lb_config, text, length);

		if (!line)
			return -ENOMEM;
		r = reader_recover(ld->at, parse_line(ld, pass, line));
		text += length + (text[length] != '\0');
	}
	return r ? r : finish_virtual_service(ld);
}

/* Adds a file to the list for autoreload. Returns 0, -EEXIST if already listed, or -ENOMEM. */
static int watch_file(struct lb_config *lb_config, const char *name)
{
	size_t count = 0;

	for (; lb_config->files && lb_config->files[count]; count++)
		if (!strcmp(lb_config->files[count], name))
			return -EEXIST;
	return pool_append(lb_config, &lb_config->files, &count, name);
}

/* Reads the file of an execute= option into `text`, and points `at` to it. */
static int read_execute_file(struct reader *at, const struct ld_value *executed, struct buf *text)
{
	static const char *const directories[] = {"/etc/ha.d/", "/etc/ha.d/conf/", ""};
	char path[512];

	at->line = executed->line;
	if (!executed->text)
		return reader_error(at, "execute needs the name of a configuration file");
	for (size_t i = 0; i < ARRAY_SIZE(directories); i++) {
		(void)snprintf(path, sizeof(path), "%s%s", directories[i], executed->text);
		if (file_read_text(path, EXECUTE_FILE_SIZE_MAX, text))
			continue;
		at->file = pool_strdup(at->lb_config, path);
		return at->file ? 0 : -ENOMEM;
	}
	return reader_error(at, "execute: cannot find file %.200s, also searched in /etc/ha.d",
			    executed->text);
}

static int parse_file(struct reader *at, const char *text)
{
	struct ld_parser ld = {.at = at};
	int r = watch_file(at->lb_config, at->file);

	if (r)
		return r == -EEXIST ? 0 : r;
	r = run_parser_pass(&ld, LD_PASS_GLOBALS, text);
	if (!r)
		r = run_parser_pass(&ld, LD_PASS_SERVICES, text);
	/* ldirectord starts a separate process for each execute= file. Here their services are merged. */
	for (size_t i = 0; !r && i < ld.executed_count; i++) {
		AUTO_BUF struct buf contents = BUF_INIT;
		struct reader file = *at;

		r = read_execute_file(&file, &ld.executed[i], &contents);
		r = reader_recover(at, r ? r : parse_file(&file, contents.data));
	}
	return r;
}

/*
 * Drops services without servers, which ldirectord accepts although they cannot serve clients.
 * After an error, a service may be empty only because its lines could not be parsed.
 */
static void drop_empty_services(const struct reader *at)
{
	struct lb_config *lb_config = at->lb_config;
	size_t kept = 0;

	for (size_t i = 0; i < lb_config->service_count; i++)
		kept += lb_config->services[i].server_count ||
			lb_config->services[i].fallback_count;
	if (!kept && !lb_config->problem_count)
		return;
	kept = 0;
	for (size_t i = 0; i < lb_config->service_count; i++) {
		const struct lb_service *service = &lb_config->services[i];
		struct reader line = *at;

		if (service->server_count || service->fallback_count) {
			lb_config->services[kept++] = *service;
			continue;
		}
		line.file = service->file;
		line.line = service->line;
		reader_warn(&line, "the service is ignored: it has no real servers");
	}
	lb_config->service_count = kept;
}

int ldirectord_read(struct reader *reader, const char *text)
{
	struct reader at = *reader;
	const int r = parse_file(&at, text);

	if (!r)
		drop_empty_services(reader);
	return r;
}

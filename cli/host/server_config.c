// SPDX-License-Identifier: BSD-3-Clause

#include "cli/host/server_config.h"

#include <string.h>

#include "base/text.h"
#include "cli/host/endpoints.h"
#include "command/memory.h"
#include "text/config_files.h"

struct config_reader {
	const struct dialect *dialect;
	struct buf *endpoints;
	struct config_files files;
	struct buf port, addresses; /* of a server that has one setting for each */
	struct buf modules;	    /* Apache: the loaded ones, by both of their names */
	unsigned block_depth;	    /* Caddy: all open blocks; Apache: those that do not apply */
	bool skips_section;	    /* MySQL: the option group is not the server's */
	bool networking_off;	    /* MySQL */
	bool needs_default_listen; /* nginx: the last server block has no listen directive so far */
};

struct dialect {
	void (*read)(struct config_reader *reader, const struct statement *statement);
	const char *terminators; /* of a statement */
	const char *includes;	 /* the directives that include files, or NULL */
	const char *port_key, *address_key, *default_port, *default_address;
	bool ipv6_wildcard_is_dual_stack;
};

static void replace_text(struct buf *text, const char *value)
{
	buf_clear(text);
	buf_adds(text, value);
}

static bool is_directive(const struct statement *statement, const char *names)
{
	return names && word_is_in_nocase(statement->words[0], names);
}

static void add_listener(struct config_reader *reader, const char *text, const char *default_port)
{
	const char *port = skip_prefix(text, "[::]:") ?: skip_prefix(text, ":::");

	if (port && reader->dialect->ipv6_wildcard_is_dual_stack)
		endpoints_add(reader->endpoints, ENDPOINT_ANY_ADDRESS, port);
	else if (!strpbrk(text, "$/@") && !starts_with(text, "unix:"))
		endpoints_add_text(reader->endpoints, text, default_port);
}

static void read_listen_directive(struct config_reader *reader, const struct statement *statement)
{
	if (is_directive(statement, reader->dialect->port_key))
		add_listener(reader, statement->words[1], NULL);
}

static void read_port_or_address(struct config_reader *reader, const struct statement *statement)
{
	if (is_directive(statement, reader->dialect->port_key))
		replace_text(&reader->port, statement->words[1]);
	if (!is_directive(statement, reader->dialect->address_key))
		return;
	buf_clear(&reader->addresses);
	/* In Redis, "-" marks an optional address. */
	for (size_t i = 1; i < statement->count; i++)
		buf_addf(&reader->addresses, "%s ",
			 statement->words[i] + (*statement->words[i] == '-'));
}

static bool apache_module_condition(const struct config_reader *reader, const char *name)
{
	const bool negated = *name == '!';

	return word_is_in(name + negated, reader->modules.data) != negated;
}

static void read_apache(struct config_reader *reader, const struct statement *statement)
{
	const char *name = statement->words[0], *value = statement->words[1];
	const char *suffix = strstr(value, "_module");

	if (starts_with(name, "</")) {
		reader->block_depth -= reader->block_depth > 0;
	} else if (*name == '<') {
		if (reader->block_depth || !is_directive(statement, "<IfModule") ||
		    !apache_module_condition(reader, value))
			reader->block_depth++;
	} else if (reader->block_depth) {
		return;
	} else if (is_directive(statement, "LoadModule") && suffix) {
		buf_addf(&reader->modules, " %s mod_%.*s.c", value, (int)(suffix - value), value);
	} else if (is_directive(statement, "ServerRoot")) {
		replace_text(&reader->files.root, value);
	} else {
		read_listen_directive(reader, statement);
	}
}

static void add_nginx_default_listen(struct config_reader *reader)
{
	if (reader->needs_default_listen)
		endpoints_add(reader->endpoints, "0.0.0.0", "80");
	reader->needs_default_listen = false;
}

static void read_nginx(struct config_reader *reader, const struct statement *statement)
{
	if (is_directive(statement, "server") && statement->terminator == '{') {
		add_nginx_default_listen(reader);
		reader->needs_default_listen = true;
	}
	if (!is_directive(statement, "listen"))
		return;
	reader->needs_default_listen = false;
	for (size_t i = 2; i < statement->count; i++)
		if (word_is_in(statement->words[i], "udp quic"))
			return;
	add_listener(reader, statement->words[1], "80");
}

static void read_haproxy(struct config_reader *reader, const struct statement *statement)
{
	if (!is_directive(statement, "bind"))
		return;
	for (size_t i = 1; i < statement->count && strchr(statement->words[i], ':'); i++) {
		const char *text = statement->words[i];

		add_listener(reader,
			     skip_prefix(text, "ipv4@")		?:
				     skip_prefix(text, "ipv6@") ?:
								  text,
			     NULL);
	}
}

/* The line that opens a top-level block lists the addresses of a site. HTTPS also takes port 80, for redirects. */
static void read_caddy(struct config_reader *reader, const struct statement *statement)
{
	const bool opens = statement->count && !strcmp(statement->words[statement->count - 1], "{");

	for (size_t i = 0; opens && !reader->block_depth && i + 1 < statement->count; i++) {
		const char *site = statement->words[i];
		const char *port = strrchr(text_after(site, "://") ?: site, ':');

		if (port) {
			endpoints_add(reader->endpoints, ENDPOINT_ANY_ADDRESS, port + 1);
		} else if (!strpbrk(site, "({")) {
			endpoints_add(reader->endpoints, ENDPOINT_ANY_ADDRESS, "80");
			if (!starts_with(site, "http://"))
				endpoints_add(reader->endpoints, ENDPOINT_ANY_ADDRESS, "443");
		}
	}
	reader->block_depth += opens;
	reader->block_depth -= reader->block_depth && is_directive(statement, "}");
}

static void read_lighttpd(struct config_reader *reader, const struct statement *statement)
{
	if (is_directive(statement, "$SERVER[") && !strcmp(statement->words[1], "socket"))
		add_listener(reader, statement->words[3], NULL);
	read_port_or_address(reader, statement);
}

static void read_mysql(struct config_reader *reader, const struct statement *statement)
{
	if (*statement->words[0] == '[')
		reader->skips_section = !is_directive(
			statement, "[mysqld] [server] [mariadb] [mariadbd] [client-server]");
	if (reader->skips_section)
		return;
	if (is_directive(statement, "skip-networking skip_networking"))
		reader->networking_off = !word_is_in_nocase(statement->words[1], "0 off false");
	read_port_or_address(reader, statement);
}

static const struct dialect dialects[] = {
	[SERVER_APACHE] = {read_apache, "\n>", "Include IncludeOptional", "Listen",
			   .ipv6_wildcard_is_dual_stack = true},
	[SERVER_CADDY] = {read_caddy, "\n", .includes = "import"},
	[SERVER_HAPROXY] = {read_haproxy, "\n", .ipv6_wildcard_is_dual_stack = true},
	[SERVER_LIGHTTPD] = {read_lighttpd, "\n{", "include", "server.port", "server.bind",
			     .default_port = "80"},
	[SERVER_MYSQL] = {read_mysql, "\n", "!include !includedir", "port",
			  "bind-address bind_address", "3306", .ipv6_wildcard_is_dual_stack = true},
	[SERVER_NGINX] = {read_nginx, ";{}", .includes = "include"},
	[SERVER_POSTGRESQL] = {read_port_or_address, "\n", "include include_if_exists include_dir",
			       "port", "listen_addresses", "5432", .default_address = "localhost"},
	[SERVER_REDIS] = {read_port_or_address, "\n", "include", "port", "bind",
			  .default_port = "6379"},
	[SERVER_RSYNC] = {read_port_or_address, "\n", "&merge", "port", "address",
			  .default_port = "873"},
	[SERVER_SQUID] = {read_listen_directive, "\n", "include", "http_port https_port",
			  .ipv6_wildcard_is_dual_stack = true},
	[SERVER_STUNNEL] = {read_listen_directive, "\n", "include", "accept",
			    .ipv6_wildcard_is_dual_stack = true},
};

static void read_statement(const struct statement *statement, void *data)
{
	struct config_reader *reader = data;
	const char *suffix = is_directive(statement, "!includedir") ? "/*.cnf" :
			     is_directive(statement, "include_dir") ? "/*.conf" :
								      "";

	if (is_directive(statement, reader->dialect->includes) && !reader->block_depth)
		config_files_include(&reader->files, statement->words[1], suffix);
	else
		reader->dialect->read(reader, statement);
}

static void add_port_at_addresses(struct config_reader *reader)
{
	const struct dialect *dialect = reader->dialect;
	const char *port = reader->port.length ? reader->port.data : dialect->default_port;

	if (!port || reader->networking_off)
		return;
	if (!reader->addresses.length)
		buf_adds(&reader->addresses, dialect->default_address ?: ENDPOINT_ANY_ADDRESS);
	for (char *rest = buf_text_or_exit(&reader->addresses), *address;
	     (address = strsep(&rest, " ,"));) {
		const bool both = dialect->ipv6_wildcard_is_dual_stack && !strcmp(address, "::");

		if (*address)
			endpoints_add(reader->endpoints, both ? ENDPOINT_ANY_ADDRESS : address,
				      port);
	}
}

void server_config_read(enum server_syntax syntax, const char *path, const char *more,
			struct buf *endpoints)
{
	struct config_reader reader = {.dialect = &dialects[syntax],
				       .endpoints = endpoints,
				       .files = {dialects[syntax].terminators, read_statement,
						 &reader, .root = BUF_INIT},
				       .port = BUF_INIT,
				       .addresses = BUF_INIT,
				       .modules = BUF_INIT};

	if (path)
		config_files_read(&reader.files, path);
	if (!path || reader.files.count) {
		config_files_read_text(&reader.files, more ?: "");
		add_nginx_default_listen(&reader);
		add_port_at_addresses(&reader);
	}
	buf_release(&reader.files.root);
	buf_release(&reader.port);
	buf_release(&reader.addresses);
	buf_release(&reader.modules);
}

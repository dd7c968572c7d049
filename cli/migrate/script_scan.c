// SPDX-License-Identifier: BSD-3-Clause
/*
 * Finds the scripts of a keepalived.conf that stop or start keepalived. Many setups fail over in this way, and such
 * a script usually exits with 0, so the converted cluster would not react to the fault.
 *
 * The scripts can be in any language, so this is a heuristic: a command and the scripts that it calls must name the
 * daemon, and contain a word such as "stop" or "kill". The two may be apart, because of variables and functions.
 * Comments and log messages do not count. The text of a script is never printed.
 */

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/text.h"
#include "cli/migrate/block.h"
#include "cli/migrate/convert.h"
#include "command/json_members.h"
#include "command/memory.h"

#define SCRIPT_SIZE_MAX ((size_t)256 * 1024)
#define SCRIPT_FILES_MAX 16 /* that are read for one command */
#define WORD_SEPARATORS " \t\r\"'`(){}[]<>=,$^\\"
#define COMMAND_SEPARATORS ";&|"

#define SCRIPT_KEYWORDS                                                                             \
	"script notify notify_master notify_backup notify_fault notify_stop notify_up notify_down " \
	"quorum_up quorum_down misc_path"
#define COMMAND_PREFIXES "then do else sudo"
#define MESSAGE_COMMANDS "echo printf print logger log mail mailx sendmail wall"

/* Patterns for the last component of a path. */
static const char *const daemon_names[] = {"keepalived",
					   "keepalived.service",
					   "keepalived@*",
					   "keepalived*.pid",
					   "vrrp*.pid",
					   "rckeepalived",
					   NULL};
static const char *const control_words[] = {"*stop*",  "*kill*",   "*start*", "terminate",
					    "disable", "shutdown", "down",    NULL};
static const char *const script_names[] = {"*.sh", "*.bash", "*.py", "*.pl", "*.rb", NULL};
static const char *const system_programs[] = {"/bin/*", "/sbin/*", "/usr/bin/*", "/usr/sbin/*",
					      NULL};

struct script_scan {
	struct plan *plan;
	struct script_file {
		const char *path;
		ino_t inode;
	} files[SCRIPT_FILES_MAX]; /* the scripts that were found, in the order of reading */
	size_t file_count;
	const char *daemon_named_at; /* "the command" or "FILE:LINE"; NULL if nowhere */
	const char *missing_script;  /* one that the command runs, and that is not on this host */
	bool has_control_word;
};

/* The text that is being scanned: the command, or one line of a script. */
struct script_place {
	const char *file; /* the configuration file or the script */
	size_t line;	  /* 0 for the command */
};

static bool matches_any(const char *text, const char *const patterns[])
{
	for (; *patterns; patterns++)
		if (!fnmatch(*patterns, text, FNM_CASEFOLD))
			return true;
	return false;
}

static const char *last_component(const char *path)
{
	const char *slash = strrchr(path, '/');

	return slash ? slash + 1 : path;
}

static bool names_daemon(const char *word)
{
	static const char *const directories[] = {"*/etc/keepalived", "*/log/keepalived", NULL};

	if (!strcmp(word, "/keepalived/")) /* a pattern of awk */
		return true;
	return matches_any(last_component(word), daemon_names) && !matches_any(word, directories);
}

static const char *path_next_to(struct plan *plan, const char *file, const char *name)
{
	return plan_sprintf(plan, "%.*s%s", (int)(last_component(file) - file), file, name);
}

/* Queues the file if it can be a script. Returns whether it exists. */
static bool queue_script(struct script_scan *scan, const char *path)
{
	struct stat st;

	if (stat(path, &st))
		return false;
	/* Files in /proc have the size 0, and reading one can block. */
	if (!S_ISREG(st.st_mode) || !st.st_size || scan->file_count == SCRIPT_FILES_MAX ||
	    !((st.st_mode & S_IXUSR) || matches_any(path, script_names)))
		return true;
	for (size_t i = 0; i < scan->file_count; i++)
		if (scan->files[i].inode == st.st_ino)
			return true;
	scan->files[scan->file_count++] =
		(struct script_file){plan_intern_string(scan->plan, path), st.st_ino};
	return true;
}

/* A script may also be next to the file that names it: as a copy from its node, or through a variable. */
static void follow_word(struct script_scan *scan, const struct script_place *place,
			const char *word, bool is_program)
{
	const char *name = last_component(word);
	const bool named_like_script = matches_any(name, script_names);
	const bool is_local_program = is_program && !place->line && *word == '/' &&
				      !matches_any(word, system_programs);
	bool found = *word == '/' && queue_script(scan, word);

	if (!named_like_script && !is_local_program)
		return;
	found |= queue_script(scan, path_next_to(scan->plan, place->file, name));
	if (!found && !place->line)
		scan->missing_script = plan_intern_sanitized(scan->plan, word);
}

static const char *describe_place(struct plan *plan, const struct script_place *place)
{
	if (!place->line)
		return "the command";
	return plan_intern_sanitized(plan, plan_sprintf(plan, "%s:%zu", place->file, place->line));
}

/* Scans one command of a list or pipeline, and modifies the text. */
static void scan_simple_command(struct script_scan *scan, const struct script_place *place,
				char *text)
{
	const bool only_probes = strstr(text, " -0 ");
	bool is_program = true;
	char *rest;

	for (const char *word = strtok_r(text, WORD_SEPARATORS, &rest); word;
	     word = strtok_r(NULL, WORD_SEPARATORS, &rest)) {
		const char *name = last_component(word);

		if (is_program && word_is_in(name, COMMAND_PREFIXES))
			continue;
		if (is_program && word_is_in(name, MESSAGE_COMMANDS))
			return;
		if (!only_probes && matches_any(name, control_words))
			scan->has_control_word = true;
		if (!names_daemon(word))
			follow_word(scan, place, word, is_program);
		else if (!only_probes && !scan->daemon_named_at)
			scan->daemon_named_at = describe_place(scan->plan, place);
		is_program = false;
	}
}

static void scan_line(struct script_scan *scan, const struct script_place *place, char *line)
{
	for (char *c = line; *c; c++)
		if (*c == '#' && (c == line || strchr(" \t", c[-1]))) {
			*c = '\0';
			break;
		}
	while (line)
		scan_simple_command(scan, place, strsep(&line, COMMAND_SEPARATORS));
}

static void scan_script_file(struct script_scan *scan, const char *path)
{
	AUTO_BUF struct buf text = BUF_INIT;
	struct script_place place = {.file = path};

	if (file_read(path, SCRIPT_SIZE_MAX, &text) || !text.length ||
	    memchr(text.data, '\0', text.length))
		return;
	for (char *rest = text.data; rest;) {
		place.line++;
		scan_line(scan, &place, strsep(&rest, "\n"));
	}
}

static void report_if_script_controls_keepalived(struct plan *plan, const json_t *line)
{
	const char *position = line_file_position(line), *keyword = line_word(line, 0);
	AUTO_FREE char *command = xstrdup(script_directive_arg(line, 1));
	struct script_scan scan = {.plan = plan};

	/* A command is reported once, unless another directory can contain another copy of its script. */
	if (!plan_mark_if_unseen(plan, "script", path_next_to(plan, position, command)))
		return;
	scan_line(&scan, &(struct script_place){.file = position}, command);
	for (size_t i = 0; i < scan.file_count; i++)
		scan_script_file(&scan, scan.files[i].path);
	if (scan.daemon_named_at && scan.has_control_word)
		plan_warn(
			plan, position,
			"%s appears to stop or start keepalived (see %s). Stopping keepalived no longer causes a failover: use a vrrp_script without a weight that exits with 1 instead. Starting it would duplicate the addresses",
			keyword, scan.daemon_named_at);
	else if (scan.missing_script)
		plan_warn(
			plan, position,
			"cannot inspect %s, which is not on this host; if it stops keepalived, that no longer causes a failover",
			scan.missing_script);
}

void report_scripts_that_control_keepalived(struct plan *plan, const json_t *lines)
{
	JSON_EACH(line, lines) {
		if (line_keyword_is(line, SCRIPT_KEYWORDS))
			report_if_script_controls_keepalived(plan, line);
		else if (!line_keyword_is(line, "vrrp_script") ||
			 line_is_converted_or_reported(line))
			report_scripts_that_control_keepalived(plan, block_children(line));
	}
}

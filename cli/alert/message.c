// SPDX-License-Identifier: BSD-3-Clause

#include "cli/alert/message.h"

#include <errno.h>
#include <time.h>
#include <unistd.h>

#include "base/encoding.h"
#include "base/fault.h"
#include "base/line.h"
#include "base/text.h"
#include "cib/program.h"
#include "command/memory.h"
#include "host/spawn.h"

#define SENDMAIL_PATH "/usr/sbin/sendmail"
#define SEND_TIMEOUT_MS 25000
#define SUBJECT_MAX 200	    /* bytes */
#define MAIL_LINE_MAX 900   /* SMTP allows 998 */
#define ENCODED_WORD_MAX 39 /* bytes that fit a line of RFC 2047 */

static bool is_printable_ascii(const char *text)
{
	for (; *text; text++)
		if (*text < ' ' || *text > '~')
			return false;
	return true;
}

/* Accepts bare addresses, and local names such as root, separated by commas. */
static bool is_address_list(const char *list)
{
	AUTO_FREE char *copy = xstrdup(list);

	for (char *rest = copy; rest;) {
		const char *address = text_trim(strsep(&rest, ","), " ");

		if (!*address || *address == '-' || *address == '\'' ||
		    strpbrk(address, " \"()<>:;\\"))
			return false;
	}
	return is_printable_ascii(list) && strlen(list) <= MAIL_LINE_MAX;
}

static int check_config(const struct alert_config *config, struct fault *fault)
{
	if (!config->to == !config->command)
		return fault_set(fault, FAULT_GENERIC, -EINVAL,
				 "set either to= or command=, but not both");
	if (config->to && !is_address_list(config->to))
		return fault_set(
			fault, FAULT_GENERIC, -EINVAL,
			"invalid value of to=: expected addresses without names or quotes, separated by commas");
	if (config->from && (!is_address_list(config->from) || strchr(config->from, ',')))
		return fault_set(
			fault, FAULT_GENERIC, -EINVAL,
			"invalid value of from=: expected one address without a name or quotes");
	return 0;
}

int alert_config_parse(char *text, struct fault *fault, struct alert_config *ret_config)
{
	*ret_config = (struct alert_config){.to = NULL};
	for (unsigned int number = 1; text; number++) {
		char *value = text_trim(strsep(&text, "\n"), " \t");
		const char **setting = NULL, *name;

		if (!*value || *value == '#')
			continue;
		name = text_trim(strsep(&value, "="), " \t");
		if (!strcmp(name, "to"))
			setting = &ret_config->to;
		else if (!strcmp(name, "from"))
			setting = &ret_config->from;
		else if (!strcmp(name, "command"))
			setting = &ret_config->command;
		/* The line is not quoted, because a command may contain a token. */
		if (!setting || !value || *setting)
			return fault_set(
				fault, FAULT_GENERIC, -EINVAL,
				"line %u: expected to=, from= or command=, each at most once",
				number);
		value = text_trim(value, " \t");
		*setting = *value ? value : NULL;
	}
	return check_config(ret_config, fault);
}

void message_release(struct message *message)
{
	buf_release(&message->subject);
	buf_release(&message->body);
}

/* Appends the selected or the other open problems, most serious first. Returns the first, or NULL. */
static const struct alert *list_problems(const struct incidents *table, bool selected,
					 const char *heading, struct buf *text)
{
	const struct alert *first = NULL;

	for (enum alert_kind kind = 0; kind < ALERT_KIND_COUNT; kind++)
		for (size_t i = 0; i < table->count; i++) {
			const struct alert *problem = &table->problems[i];
			const bool is_idle = alert_phase(problem) == PHASE_IDLE;
			const time_t since = (time_t)(is_idle ? table->now : problem->due_at);
			struct tm tm = {0};
			char date[32] = "";

			if (problem->last.kind != kind || problem->is_selected != selected ||
			    (!selected && is_idle))
				continue;
			if (gmtime_r(&since, &tm))
				(void)strftime(date, sizeof(date), "%Y-%m-%d %H:%M:%SZ", &tm);
			buf_addf(text, "%s  %s  %s\n", first ? "" : heading, date,
				 problem->last.text);
			first = first ?: problem;
		}
	buf_adds(text, first ? "\n" : "");
	return first;
}

void message_describe(struct message *message, const struct incidents *table,
		      enum message_kind kind, const char *cluster)
{
	const bool is_resolved = kind == MESSAGE_RESOLVED;
	const struct alert *first = list_problems(
		table, true, is_resolved ? "Resolved:\n" : "New problems:\n", &message->body);
	size_t count = 0;

	(void)list_problems(table, false, "Other open problems:\n", &message->body);
	for (size_t i = 0; i < table->count; i++)
		count += table->problems[i].is_selected;
	message->kind = is_resolved ? "resolved" : "problem";
	buf_addf(&message->subject, "[%s] %s: %s", cluster, is_resolved ? "RESOLVED" : "PROBLEM",
		 first ? first->last.text : "");
	if (count > 1)
		buf_addf(&message->subject, " (and %zu more)", count - 1);
}

static void copy_subject(const struct message *message, char line[SUBJECT_MAX + 1])
{
	(void)snprintf(line, SUBJECT_MAX + 1, "%s", message->subject.data);
	line_sanitize(line);
}

static void add_subject_header(const struct message *message, struct buf *mail)
{
	char subject[SUBJECT_MAX + 1];

	copy_subject(message, subject);
	if (is_printable_ascii(subject) && !strstr(subject, "=?")) {
		buf_addf(mail, "Subject: %s\n", subject);
		return;
	}
	buf_adds(mail, "Subject:");
	for (const char *rest = subject; *rest;) {
		const size_t length = utf8_truncated_length(rest, ENCODED_WORD_MAX);

		buf_adds(mail, " =?UTF-8?B?");
		base64_encode(mail, rest, length, BASE64_STANDARD);
		buf_adds(mail, "?=\n");
		rest += length;
	}
}

void message_format_mail(const struct message *message, const struct alert_config *config,
			 long long now, struct buf *mail)
{
	AUTO_FREE char *body = xstrdup(message->body.data);
	const time_t time = (time_t)now;
	struct tm tm = {0};
	char date[48] = "";

	if (gmtime_r(&time, &tm))
		(void)strftime(date, sizeof(date), "%a, %d %b %Y %H:%M:%S +0000", &tm);
	if (config->from)
		buf_addf(mail, "From: %s\n", config->from);
	buf_addf(mail, "To: %s\nDate: %s\n", config->to, date);
	add_subject_header(message, mail);
	buf_adds(mail,
		 "Auto-Submitted: auto-generated\nMIME-Version: 1.0\n"
		 "Content-Type: text/plain; charset=UTF-8\nContent-Transfer-Encoding: 8bit\n\n");
	for (char *rest = body; rest && *rest;) {
		char *line = strsep(&rest, "\n");

		line_sanitize(line);
		do {
			const size_t length = utf8_truncated_length(line, MAIL_LINE_MAX);

			buf_addf(mail, "%.*s\n", (int)length, line);
			line += length;
		} while (*line);
	}
}

static int run_with_input(const char *name, const char *const argv[], const struct buf *input,
			  struct fault *fault)
{
	const struct deadline deadline = deadline_in(SEND_TIMEOUT_MS);
	char path[TEMP_FILE_PATH_MAX];
	AUTO_CLOSE int file = temp_file_create(input, fault, path);
	/* Exim and dma deliver from a process that outlives sendmail. */
	const struct spawn_options options = {
		.argv = argv, .stdin_fd = file, .stdout_fd = -1, .may_daemonize = true};
	AUTO_BUF struct buf output = BUF_INIT;
	int status = 0, r;

	if (file < 0)
		return file;
	r = lseek(file, 0, SEEK_SET) < 0 ?
		    -errno :
		    spawn_run_with_options(&options, &deadline, &output, &status);
	return spawn_check_exit_status(name, r, status, &output, fault);
}

int message_send(const struct message *message, const struct alert_config *config,
		 struct fault *fault)
{
	const char *const sendmail[] = {SENDMAIL_PATH, "-i", "-t", config->from ? "-f" : NULL,
					config->from,  NULL};
	const char *const shell[] = {"/bin/sh", "-c", config->command, NULL};
	AUTO_BUF struct buf input = BUF_INIT;
	char subject[SUBJECT_MAX + 1];

	if (config->command) {
		copy_subject(message, subject);
		if (setenv("QUORATE_ALERT_SUBJECT", subject, 1) ||
		    setenv("QUORATE_ALERT_KIND", message->kind, 1))
			memory_exhausted();
		buf_addf(&input, "%s\n\n%s", subject, message->body.data);
		return run_with_input("the command", shell, &input, fault);
	}
	if (!program_is_installed(SENDMAIL_PATH))
		return fault_set(
			fault, FAULT_INSTALLED, -ENOENT,
			"%s is not installed; install a mail transfer agent, such as msmtp-mta or postfix",
			SENDMAIL_PATH);
	message_format_mail(message, config, time(NULL), &input);
	return run_with_input("sendmail", sendmail, &input, fault);
}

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
#include "cli/timeline/timestamp.h"
#include "command/memory.h"
#include "host/spawn.h"

#define SENDMAIL_PATH "/usr/sbin/sendmail"
#define SEND_TIMEOUT_MS 25000
#define SUBJECT_MAX 200	    /* bytes */
#define CLUSTER_NAME_MAX 64 /* bytes of it in a subject */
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

static int compare_alerts(const void *a, const void *b)
{
	const struct alert *one = *(const struct alert *const *)a,
			   *other = *(const struct alert *const *)b;

	return (int)alert_precedes(other, one) - (int)alert_precedes(one, other) ?:
		       (one > other) - (one < other);
}

/* The diagnosis above the lists folds the consequences under their causes. It lacks only an outage that has ended. */
static bool is_listed(const struct incidents *table, const struct alert *alert)
{
	if (!alert->last.is_consequence)
		return true;
	return alert->is_selected && (incidents_headline(table)->last.is_consequence ||
				      (alert->last.kind == ALERT_DOWN && !alert->is_present));
}

/* Appends the selected or the other open problems, in at most `rows_max` lines after the heading. */
static void list_problems(const struct incidents *table, bool selected, const char *heading,
			  size_t rows_max, struct buf *text)
{
	const struct alert *rows[ALERTS_MAX];
	size_t count = 0, shown;

	for (size_t i = 0; i < table->count; i++)
		if (table->problems[i].is_selected == selected &&
		    is_listed(table, &table->problems[i]) &&
		    (selected || alert_phase(&table->problems[i]) != PHASE_IDLE))
			rows[count++] = &table->problems[i];
	if (!count)
		return;
	qsort((void *)rows, count, sizeof(const struct alert *), compare_alerts);
	shown = count > rows_max ? rows_max - 1 : count;
	buf_addf(text, "%s:\n", heading);
	for (size_t i = 0; i < shown; i++) {
		const long long since = alert_phase(rows[i]) == PHASE_IDLE ? table->now :
									     rows[i]->due_at;
		char date[TIMESTAMP_TEXT_MAX];

		buf_addf(text, "  %s  %s\n", timestamp_format_utc(since, date), rows[i]->last.text);
	}
	if (shown < count)
		buf_addf(text, "  and %zu more\n", count - shown);
	buf_adds(text, "\n");
}

/* Appends at most `limit` bytes. A longer text ends after a word, if it has several, and with an ellipsis. */
static void add_shortened(struct buf *line, const char *text, size_t limit)
{
	size_t length;

	if (strlen(text) <= limit) {
		buf_adds(line, text);
		return;
	}
	length = utf8_truncated_length(text, limit - strlen("..."));
	for (size_t end = length; end > length / 2; end--)
		if (text[end] == ' ') {
			length = end - (strchr(",;:.", text[end - 1]) != NULL);
			break;
		}
	buf_addf(line, "%.*s...", (int)length, text);
}

void message_describe(struct message *message, const struct incidents *table,
		      enum message_kind kind, const char *cluster)
{
	const struct alert *headline = incidents_headline(table);
	const bool is_resolved = kind == MESSAGE_RESOLVED;
	const bool is_review = headline && headline->last.kind == ALERT_REVIEW;
	const char *label = is_review ? "REVIEW" : "PROBLEM";
	const char *heading = is_review ? "To review" : "New problems";
	AUTO_BUF struct buf more = BUF_INIT;
	size_t other_causes = 0;

	message->kind = is_resolved ? "resolved" : "problem";
	list_problems(table, true, is_resolved ? "Resolved" : heading, MESSAGE_SELECTED_ROWS_MAX,
		      &message->body);
	list_problems(table, false, "Other open problems", MESSAGE_OTHER_ROWS_MAX, &message->body);
	for (const struct alert *other = table->problems; other < table->problems + table->count;
	     other++)
		other_causes += other->is_selected && other != headline &&
				!other->last.is_consequence;
	if (other_causes)
		buf_addf(&more, " (and %zu more)", other_causes);
	buf_adds(&message->subject, "[");
	add_shortened(&message->subject, cluster, CLUSTER_NAME_MAX);
	buf_addf(&message->subject, "] %s: ", is_resolved ? "RESOLVED" : label);
	add_shortened(&message->subject, headline ? headline->last.text : "",
		      SUBJECT_MAX - message->subject.length - more.length);
	buf_adds(&message->subject, more.data);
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

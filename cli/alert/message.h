/* SPDX-License-Identifier: BSD-3-Clause */
/* The configuration of `quorate alert`, and the text and delivery of a message. */
#pragma once

#include "base/buf.h"
#include "cli/alert/incidents.h"

struct fault;

#define ALERT_CONFIG_PATH "/etc/quorate/alert.conf"

/* Exactly one of `to` and `command` is set. The strings point into the parsed text, or are NULL. */
struct alert_config {
	const char *to, *from, *command;
};

/* Parses lines of the form NAME=VALUE, in place. Returns 0, or -EINVAL with the fault set. */
int alert_config_parse(char *text, struct fault *fault, struct alert_config *ret_config);

struct message {
	const char *kind; /* "problem", "resolved" or "test" */
	struct buf subject, body;
};

#define MESSAGE_INIT ((struct message){.subject = BUF_INIT, .body = BUF_INIT})

void message_release(struct message *message);

/* The lines of each list, without its heading and the empty line that follows it. */
#define MESSAGE_SELECTED_ROWS_MAX 5
#define MESSAGE_OTHER_ROWS_MAX 3

/* Sets the kind and subject, and appends lists of the selected problems and of the other open ones to the body. */
void message_describe(struct message *message, const struct incidents *table,
		      enum message_kind kind, const char *cluster);

/* Appends the message in the format of RFC 5322. No subject can add a header or exceed the line limit. */
void message_format_mail(const struct message *message, const struct alert_config *config,
			 long long now, struct buf *mail);

/* Hands the message to sendmail or the command. Returns 0, or -errno with the fault set. */
int message_send(const struct message *message, const struct alert_config *config,
		 struct fault *fault);

/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The settings of a virtual section of ldirectord's configuration, and their conversion into a
 * service of the configuration.
 */
#pragma once

#include "balancer/reader.h"

#define OPTION_UNSET (-1)
#define DIGITS "0123456789"

/* An option's value and line number. `text` is NULL if the option is not set. */
struct option_value {
	const char *text;
	int line;
};

struct inheritable_options {
	long checktimeout, negotiatetimeout, checkinterval; /* seconds; 0: not set */
	long failurecount, pings_per_check;		    /* 0: not set */
	bool quiescent; /* a service starts with the global value */
	bool fork;	/* fork=yes; global only */
	struct option_value fallback, fallback6, fallbackcommand;
};

struct virtual_section {
	struct config_reader defined_at; /* position of the virtual= line */
	char *address; /* "192.0.2.1:80", "[2001:db8::1]:http" or a firewall mark */
	bool is_ipv6;  /* the section starts with virtual6= */
	int protocol;  /* IPPROTO_*, or OPTION_UNSET */
	bool one_packet_scheduling;
	struct ipvs_service ipvs;
	struct inheritable_options options;
	struct option_value checktype, checked_protocol, checkcommand, request, receive;
	struct option_value virtualhost, login, passwd, database, radius_secret;
	const char *httpmethod; /* NULL if not set */
	uint16_t checkport;
	struct option_value *real_servers;
	size_t real_server_count;
};

/* Adds the service with its servers and checks to the configuration. */
int ldirectord_build_service(struct virtual_section *virtual,
			     const struct inheritable_options *global);

/* SPDX-License-Identifier: BSD-3-Clause */
/* One run of check-web: observes nginx and PHP, decides, and kills processes that are proven to hang. */
#pragma once

#include "track/web/processes.h"

struct fault;

struct web_options {
	const char *nginx_config; /* NULL or empty for the default */
	const char *php;	  /* "auto", "none" or an address */
	bool is_nginx_monitor;
};

#define WEB_DOWN 1
#define WEB_HUNG 2

bool web_php_option_is_valid(const char *value);

/* Returns 0 if the node can serve. Otherwise sets the fault, and returns WEB_DOWN, WEB_HUNG or -errno. */
int web_check(const struct web_options *options, struct fault *fault);

// SPDX-License-Identifier: BSD-3-Clause

#include "cli/host/nginx.h"

#include <unistd.h>

#include "base/text.h"
#include "cib/cib.h"
#include "cib/program.h"
#include "cli/host/facts.h"
#include "cli/host/ports.h"

bool resource_is_nginx(const struct cib_primitive *resource)
{
	return resource_has_agent(resource, STOCK_NGINX_AGENT) ||
	       resource_is_unit(resource, "nginx");
}

/*
 * Returns the error in the output of a failed `nginx -t`, which is truncated in place. Returns NULL if it has none, or if
 * only an address is missing: a virtual IP is added before nginx starts.
 */
static const char *nginx_test_error(char *output)
{
	char *error = (char *)text_after(output, "[emerg] ");

	if (!error)
		return NULL;
	*strchrnul(error, '\n') = '\0';
	/* In the format of the error log, "PID#THREAD: " precedes the message. */
	error += strspn(error, "0123456789#: ");
	return starts_with(error, "bind() to ") && strstr(error, "assign requested address") ?
		       NULL :
		       error;
}

void nginx_read_facts(const struct cib *cib, const struct cib_primitive *resource,
		      const struct deadline *deadline, struct record *facts)
{
	const char *config = cib_parameter(cib, resource, "configfile");
	const char *const argv[] = {cib_parameter(cib, resource, "httpd") ?: "nginx",
				    "-t",
				    "-q",
				    config ? "-c" : NULL,
				    config,
				    NULL};
	AUTO_BUF struct buf output = BUF_INIT;
	const struct program_call call = {.argv = argv, .stderr_text = &output};
	const char *error;

	/* Another user cannot open the logs and keys, and further options may change what the file means. */
	if (geteuid() || cib_parameter(cib, resource, "options") ||
	    program_run(&call, deadline, NULL, NULL) != -EIO || !output.length)
		return;
	error = nginx_test_error(output.data);
	if (error)
		host_set_fact(facts, "nginx-error.", resource->id, error);
}

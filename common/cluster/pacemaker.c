// SPDX-License-Identifier: BSD-3-Clause

#include "cluster/pacemaker.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <time.h>
#include <unistd.h>

#include "base/attr.h"
#include "base/line.h"
#include "cluster/fence_history.h"
#include "host/pacemaker_tools.h"
#include "host/spawn.h"
#include "text/xml_reader.h"

#define XPATH_MAX 1536
#define PARAM_VARIABLE_PREFIX "OCF_RESKEY_"
#define LOCAL_NODE_VARIABLE PARAM_VARIABLE_PREFIX "CRM_meta_on_node="
#define CIB_ATTEMPT_TIMEOUT_MS 10000

/* Running a tool ------------------------------------------------------------------------------- */

const char **pacemaker_environment(void)
{
	size_t count = 0, kept = 0;
	const char **list;

	while (environ && environ[count])
		count++;
	list = calloc(count + 1, sizeof(*list));
	for (size_t i = 0; list && i < count; i++)
		if (strncmp(environ[i], PARAM_VARIABLE_PREFIX, strlen(PARAM_VARIABLE_PREFIX)) !=
			    0 ||
		    !strncmp(environ[i], LOCAL_NODE_VARIABLE, strlen(LOCAL_NODE_VARIABLE)))
			list[kept++] = environ[i];
	return list;
}

static struct spawn_options tool_options(const char *const argv[], const char *const *environment)
{
	return (struct spawn_options){.argv = argv,
				      .envp = environment,
				      .stdin_fd = -1,
				      .stdout_fd = -1,
				      .die_with_parent = true};
}

int pacemaker_run(const char *const argv[], const struct deadline *deadline, struct buf *output,
		  int *ret_status)
{
	AUTO_FREE const char **environment = pacemaker_environment();
	const struct spawn_options options = tool_options(argv, environment);

	return environment ? spawn_run_with_options(&options, deadline, output, ret_status) :
			     -ENOMEM;
}

static int run_for_xml(const char *const argv[], const struct deadline *deadline, struct buf *xml,
		       int *ret_status)
{
	AUTO_FREE const char **environment = pacemaker_environment();

	return environment ? spawn_read_document(tool_options(argv, environment), deadline, xml,
						 ret_status) :
			     -ENOMEM;
}

static bool tool_succeeds(const char *const argv[], const struct deadline *deadline,
			  struct buf *output)
{
	int status = 0;

	return !pacemaker_run(argv, deadline, output, &status) && !status &&
	       !(output && buf_error(output));
}

/* Repeats a request that gets no reply, until the deadline. `xml` may be NULL. */
static int run_cib_request(const char *const argv[], const struct deadline *deadline,
			   struct buf *xml, int *ret_status)
{
	int r;

	do {
		const struct deadline attempt = deadline_capped(deadline, CIB_ATTEMPT_TIMEOUT_MS);

		r = xml ? run_for_xml(argv, &attempt, xml, ret_status) :
			  pacemaker_run(argv, &attempt, NULL, ret_status);
	} while (r == -ETIMEDOUT && !deadline_passed(deadline));
	return r;
}

/* Questions about the CIB ---------------------------------------------------------------------- */

/* An XPath 1.0 string has no escape for its delimiter. */
static bool is_quotable(const char *name)
{
	return !strchr(name, '\'');
}

/* Returns the length of the resource's ID without the number of a clone's instance. */
static int id_length(const char *resource)
{
	return (int)strcspn(resource, ":");
}

/* Does the expression select an element? Appends the elements, without their children, to `xml` unless it is NULL. */
PRINTF_LIKE(3, 4)
static enum pacemaker_answer cib_selects(const struct deadline *deadline, struct buf *xml,
					 const char *xpath_format, ...)
{
	char xpath[XPATH_MAX];
	const char *const argv[] = {CIBADMIN_PATH, "--query",	    "--xpath",
				    xpath,	   "--no-children", NULL};
	va_list arguments;
	int length, status = 0, r;

	va_start(arguments, xpath_format);
	length = vsnprintf(xpath, sizeof(xpath), xpath_format, arguments);
	va_end(arguments);
	if (length < 0 || length >= XPATH_MAX)
		return PACEMAKER_UNKNOWN;
	r = run_cib_request(argv, deadline, xml, &status);
	if (r || (xml && buf_error(xml)))
		return PACEMAKER_UNKNOWN;
	if (!status)
		return PACEMAKER_YES;
	return spawn_exit_code(status) == CRM_EX_NOSUCH ? PACEMAKER_NO : PACEMAKER_UNKNOWN;
}

enum pacemaker_answer pacemaker_path_is_on_shared_storage(const char *path,
							  const struct deadline *deadline)
{
	if (!is_quotable(path))
		return PACEMAKER_UNKNOWN;
	return cib_selects(
		deadline, NULL,
		"//primitive[@type='Filesystem'][not(ancestor::clone)]//nvpair[@name='directory']"
		"[starts-with('%s/', concat(@value, '/')) or (substring(@value, string-length(@value)) = '/' and starts-with('%s/', @value))]",
		path, path);
}

enum pacemaker_answer pacemaker_resource_has_type(const char *resource, const char *type,
						  const struct deadline *deadline)
{
	if (!is_quotable(resource) || !is_quotable(type))
		return PACEMAKER_UNKNOWN;
	return cib_selects(
		deadline, NULL,
		"/cib/configuration/resources//primitive[@id='%.*s']"
		"[@type='%s' or @template=/cib/configuration/resources/template[@type='%s']/@id]",
		id_length(resource), resource, type, type);
}

enum pacemaker_answer pacemaker_resource_is_within(const char *resource, const char *parent,
						   const struct deadline *deadline)
{
	if (!is_quotable(resource) || !is_quotable(parent))
		return PACEMAKER_UNKNOWN;
	return cib_selects(deadline, NULL,
			   "/cib/configuration/resources//*[@id='%s']//primitive[@id='%.*s']",
			   parent, id_length(resource), resource);
}

#define PRIORITY_XPATH "meta_attributes/nvpair[@name='priority']"

static int keep_first_id(void *data, const struct xml_tag *tag)
{
	struct buf *id = data;

	if (!id->length)
		buf_adds(id, xml_tag_attribute(tag, "id"));
	return buf_error(id);
}

enum pacemaker_answer pacemaker_find_top_priority(const struct deadline *deadline, struct buf *id)
{
	static const struct xml_callbacks callbacks = {.start = keep_first_id};
	AUTO_BUF struct buf xml = BUF_INIT, found = BUF_INIT;
	/* INFINITY is not a number, and so passes. */
	const enum pacemaker_answer answer = cib_selects(
		deadline, &xml,
		"(//resources//*[" PRIORITY_XPATH
		"[not(@value <= 0 or @value < //resources//" PRIORITY_XPATH "/@value)]])[1]");

	if (answer != PACEMAKER_YES)
		return answer;
	if (xml_read(xml.data, xml.length, &callbacks, &found, NULL) || !found.length)
		return PACEMAKER_UNKNOWN;
	buf_adds(id, found.data);
	return buf_error(id) ? PACEMAKER_UNKNOWN : PACEMAKER_YES;
}

enum pacemaker_answer pacemaker_locate(const char *resource, const struct deadline *deadline,
				       struct buf *nodes)
{
	AUTO_FREE char *id = strndup(resource, (size_t)id_length(resource));
	const char *const argv[] = {CRM_RESOURCE_PATH, "--resource", id,
				    "--locate",	       "--quiet",    NULL};
	AUTO_BUF struct buf output = BUF_INIT;
	enum pacemaker_answer answer = PACEMAKER_NO;

	if (!id || !tool_succeeds(argv, deadline, &output))
		return PACEMAKER_UNKNOWN;
	for (char *rest = output.data, *line; (line = strsep(&rest, "\n"));) {
		/* The output includes messages, such as "resource X is NOT running". */
		if (!*line || strchr(line, ' '))
			continue;
		buf_addf(nodes, "%s\n", line);
		answer = PACEMAKER_YES;
	}
	return buf_error(nodes) ? PACEMAKER_UNKNOWN : answer;
}

enum pacemaker_answer pacemaker_node_is_down(const char *node, const struct deadline *deadline)
{
	if (!is_quotable(node))
		return PACEMAKER_UNKNOWN;
	return cib_selects(deadline, NULL, "//node_state[@uname='%s'][@expected='down']", node);
}

enum pacemaker_answer pacemaker_fencing_is_enabled(const struct deadline *deadline)
{
	return cib_selects(
		deadline, NULL,
		"/cib/configuration/crm_config[not(*/nvpair[@name='stonith-enabled' or @name='fencing-enabled']"
		"[contains(' false no n off 0 ', concat(' ', translate(@value, 'AEFLNOS', 'aeflnos'), ' '))])]");
}

/* Questions to the controller ------------------------------------------------------------------ */

enum pacemaker_answer pacemaker_node_is_member(const char *node, const struct deadline *deadline)
{
	const struct pacemaker_command list = pacemaker_cmd_list_members();
	AUTO_BUF struct buf members = BUF_INIT;

	if (!tool_succeeds(list.argv, deadline, &members))
		return PACEMAKER_UNKNOWN;
	return word_list_matches(members.data, " \n", node, strncasecmp) ? PACEMAKER_YES :
									   PACEMAKER_NO;
}

enum pacemaker_answer pacemaker_controller_responds(const char *node,
						    const struct deadline *deadline)
{
	/* Without a timeout, Pacemaker 2.1's crmadmin succeeds if the local controller disconnects. */
	const char *const argv[] = {CRMADMIN_PATH, "--status", node, "--timeout=2s", NULL};

	return tool_succeeds(argv, deadline, NULL) ? PACEMAKER_YES : PACEMAKER_UNKNOWN;
}

/* This update changes nothing. Like every update, it is confirmed only after Corosync has delivered it. */
void pacemaker_await_stable_membership(const struct deadline *deadline)
{
	const char *const argv[] = {CIBADMIN_PATH, "--modify", "--scope=status",
				    "--xml-text=<status/>", NULL};
	int status;

	(void)run_cib_request(argv, deadline, NULL, &status);
}

/* Questions to the fencer ---------------------------------------------------------------------- */

static bool read_fence_history(const char *target, const char *origin,
			       const struct deadline *deadline, struct fence_history *history)
{
	/* Without --verbose, it lists only the last success. */
	const char *const argv[] = {STONITH_ADMIN_PATH, "--history",	   target,
				    "--verbose",	"--output-as=xml", NULL};
	AUTO_BUF struct buf xml = BUF_INIT;
	int status = 0;

	return !run_for_xml(argv, deadline, &xml, &status) && !status &&
	       !fence_history_parse(xml.data, origin, history);
}

enum pacemaker_answer pacemaker_fencing_is_unsettled(const char *peer, const char *self,
						     const struct deadline *deadline)
{
	struct fence_history ours, theirs;
	long long since_failure_s;

	if (!read_fence_history(peer, self, deadline, &ours))
		return PACEMAKER_UNKNOWN;
	if (ours.is_pending)
		return PACEMAKER_YES;
	since_failure_s = llabs(time(NULL) - ours.failed_at);
	if (ours.failed_at <= ours.succeeded_at || since_failure_s >= PACEMAKER_SLOW_FENCING_S)
		return PACEMAKER_NO;
	if (since_failure_s < PACEMAKER_FENCING_TIMEOUT_S)
		return PACEMAKER_YES;
	if (!read_fence_history(self, peer, deadline, &theirs))
		return PACEMAKER_UNKNOWN;
	return theirs.is_pending ? PACEMAKER_YES : PACEMAKER_NO;
}

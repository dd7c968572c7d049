// SPDX-License-Identifier: BSD-3-Clause

#include "ocf/call.h"

#include <errno.h>
#include <inttypes.h>
#include <sched.h>
#include <stdio.h>
#include <sys/param.h>

#include "base/buf.h"
#include "base/file.h"
#include "base/hash.h"
#include "base/line.h"
#include "base/num.h"
#include "host/lockfile.h"
#include "ocf/agent.h"
#include "ocf/params.h"

#define CALL_RUN_DIRECTORY "/run/quorate"
#define TIMEOUT_MARGIN_MS 2000LL /* part of the timeout reserved for reporting an error */
#define TIMEOUT_MARGIN_DIVISOR 4 /* the margin is at most a quarter of the timeout */
#define DEFAULT_TIMEOUT_MS 20000LL
#define CALL_TIMEOUT_MAX_MS (365 * 86400000LL)
#define RECORD_PARAM_PREFIX "param."
#define RECORD_DETECTED_DEFAULT_PREFIX "default."
#define CALL_FILE_NAME_MAX 160

const char *call_run_directory(void)
{
	const char *directory = getenv("QUORATE_RUNDIR");

	return directory && *directory ? directory : CALL_RUN_DIRECTORY;
}

const char *call_get_meta(const char *name)
{
	char key[64];

	(void)STR_CONCAT(key, "CRM_meta_", name);
	return param_supplied_value(key, params_getenv, NULL);
}

const char *call_local_node_name(void)
{
	return call_get_meta("on_node");
}

bool call_is_start_without_roles(const struct call *call)
{
	return !call->promotable && !strcmp(call->action, "start") && call_local_node_name();
}

bool call_tolerates_invalid_params(const struct call *call)
{
	return !strcmp(call->action, "stop") || !strcmp(call->action, "demote") ||
	       !strcmp(call->action, "monitor");
}

static int call_report_invalid_env_var(struct call *call, const char *name, const char *wanted,
				       const char *text)
{
	if (!call_tolerates_invalid_params(call))
		return fault_set(&call->fault, FAULT_ARGS, -EINVAL, "%s must be %s, not '%.40s'",
				 name, wanted, text);
	log_line(&call->log, LOG_WARNING, "ignoring %s: it must be %s, not '%.40s'", name, wanted,
		 text);
	return 0;
}

void call_set_timeout(struct call *call, long long timeout_ms)
{
	call->timeout_ms = timeout_ms;
	call->deadline = deadline_in(timeout_ms -
				     MIN(timeout_ms / TIMEOUT_MARGIN_DIVISOR, TIMEOUT_MARGIN_MS));
}

static int call_set_deadline(struct call *call)
{
	const char *text = call_get_meta("timeout");
	const struct action *action = agent_find_action(call->agent, call->action);
	long long timeout = 0;

	if (text && num_parse(text, 0, CALL_TIMEOUT_MAX_MS, &timeout) &&
	    call_report_invalid_env_var(call, "CRM_meta_timeout", "milliseconds", text))
		return -EINVAL;
	/* It is unset, or 0, which means no limit to Pacemaker. */
	if (!timeout && (!action || num_parse_duration(action->timeout, &timeout)))
		timeout = DEFAULT_TIMEOUT_MS;
	call_set_timeout(call, timeout);
	return 0;
}

static int call_set_check_level(struct call *call)
{
	const char *text = getenv("OCF_CHECK_LEVEL");
	long long level = 0;

	if (strcmp(call->action, "monitor") && strcmp(call->action, "validate-all"))
		return 0;
	if (text && *text && num_parse(text, 0, 1000, &level) &&
	    call_report_invalid_env_var(call, "OCF_CHECK_LEVEL", "a whole number", text))
		return -EINVAL;
	call->check_level = (int)level;
	return 0;
}

/*
 * Determines the instance name. A manual run has no OCF_RESOURCE_INSTANCE, so the unique parameters
 * are used instead: two addresses started by hand must not share a run record.
 */
static void call_build_instance_name(const struct agent *agent, struct buf *name)
{
	const char *given = getenv("OCF_RESOURCE_INSTANCE");

	if (given && *given) {
		buf_adds(name, given);
		return;
	}
	for (const struct param *p = agent->params; p->name; p++) {
		const char *text;

		if (!p->unique_group || p->support != PARAM_SUPPORTED)
			continue;
		text = param_effective_value(agent, p, params_getenv, NULL);
		if (text)
			buf_addf(name, "%s%s", name->length ? "," : "", text);
	}
	if (!name->length)
		buf_adds(name, agent->name);
}

/*
 * Converts the instance name to a file name, escaping unsafe characters as %XX. An overlong name is
 * truncated and ends in a hash of the full name, so that it stays unique.
 */
static void instance_to_file_name(const char *instance, char name[CALL_FILE_NAME_MAX])
{
	static const char harmless[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_";
	char *to = name, *end = name + CALL_FILE_NAME_MAX - 20;
	const char *c;

	for (c = instance; *c && to < end; c++)
		if (strchr(harmless, *c) || (*c == '.' && to > name))
			*to++ = *c;
		else
			to += snprintf(to, 4, "%%%02X", (unsigned char)*c);
	*to = '\0';
	if (*c)
		(void)snprintf(to - 3, 20, "-%016" PRIx64, hash_text(instance));
}

bool call_run_file_path(const char *agent, const char *instance, const char *suffix,
			char path[RUN_FILE_PATH_MAX])
{
	char name[CALL_FILE_NAME_MAX];
	const char *const pieces[] = {call_run_directory(), "/", agent, "-", name, suffix, NULL};

	instance_to_file_name(instance, name);
	return str_concat(path, RUN_FILE_PATH_MAX, pieces) < RUN_FILE_PATH_MAX;
}

static int call_set_paths(struct call *call, const char *instance)
{
	char name[CALL_FILE_NAME_MAX];
	const char *directory = call_run_directory(), *agent = call->agent->name;

	instance_to_file_name(instance, name);
	(void)STR_CONCAT(call->lock_path, directory, "/", agent, "-", name, LOCK_FILE_SUFFIX);
	(void)STR_CONCAT(call->attribute_cache_path, directory, "/", agent, "-", name,
			 ATTRIBUTE_CACHE_SUFFIX);
	(void)STR_CONCAT(call->failure_marker_path, directory, "/", agent, "-", name,
			 FAILURE_MARKER_SUFFIX);
	if (STR_CONCAT(call->record_path, directory, "/", agent, "-", name, RUN_RECORD_SUFFIX) <
	    sizeof(call->record_path))
		return 0;
	return fault_set(&call->fault, FAULT_GENERIC, -ENAMETOOLONG,
			 "the path of the run directory is too long: %.60s...", directory);
}

int call_init(struct call *call, const struct agent *agent, const char *action)
{
	AUTO_BUF struct buf name = BUF_INIT;
	const char *interval = call_get_meta("interval"), *promotable = call_get_meta("promotable");
	int r;

	*call = (struct call){.agent = agent,
			      .action = action,
			      .fault = FAULT_INIT,
			      .run_record = RECORD_INIT,
			      .started_at_ns = clock_ns(CLOCK_MONOTONIC),
			      .lock_fd = -1,
			      .original_netns_fd = -1};
	call->is_probe = !strcmp(action, "monitor") && (!interval || !strcmp(interval, "0"));
	call->expects_stopped = !strcmp(action, "monitor") && !call->is_probe &&
				!strcmp(call_get_meta("role") ?: "", "Stopped");
	/* Pacemaker's executor sets promoted_max or master_max; crm_resource --force-* sets only promotable. */
	call->promotable = (promotable && !strcmp(promotable, "true")) ||
			   call_get_meta("promoted_max") || call_get_meta("master_max");
	call_build_instance_name(agent, &name);
	if (buf_error(&name))
		return fault_no_memory(&call->fault);
	(void)STR_CONCAT(call->instance, name.data);
	call->instance[utf8_truncated_length(name.data, sizeof(call->instance) - 1)] = '\0';
	log_init(&call->log, agent->name, call->instance);
	r = call_set_paths(call, name.data);
	if (!r)
		r = call_set_check_level(call);
	return r ? r : call_set_deadline(call);
}

static const char *call_recorded_param(const char *name, const void *context)
{
	char key[128];

	if (STR_CONCAT(key, RECORD_PARAM_PREFIX, name) >= sizeof(key))
		return NULL;
	return record_get(context, key);
}

static const char *supplied_or_detected_param(const struct call *call, const char *name)
{
	const struct record *defaults = &call->detected_defaults;
	const char *text = param_supplied_value(name, params_getenv, NULL);

	return text || !defaults->count ? text : record_get(defaults, name);
}

/* The param_lookup_fn for the source of call->config; the context is the call. */
static const char *call_current_param(const char *name, const void *context)
{
	const struct call *call = context;

	return call_uses_working_params(call) ? call_recorded_param(name, &call->working_params) :
						supplied_or_detected_param(call, name);
}

/* The record cannot tell a default from a given value. */
bool call_has_param(const struct call *call, const char *name)
{
	return supplied_or_detected_param(call, name);
}

const char *call_set_param_default(struct call *call, const char *name, const char *value)
{
	if (value && !call_has_param(call, name))
		(void)record_set(&call->detected_defaults, name, value);
	return param_effective_value(call->agent, params_find(call->agent, name),
				     call_current_param, call);
}

/*
 * Returns a parameter's value for comparing the current and the recorded configuration. An unset
 * boolean yields "false", because it is parsed as false and may have been recorded that way.
 */
static const char *call_comparable_param(const struct call *call, const struct param *p,
					 param_lookup_fn source, const void *context)
{
	const char *text = param_effective_value(call->agent, p, source, context);

	return !text && p->type == PARAM_BOOLEAN ? "false" : text;
}

/* Returns the first parameter that differs from the run record; secrets are not recorded. */
static const struct param *call_find_changed_param(const struct call *call, bool skip_reloadable)
{
	for (const struct param *p = call->agent->params; p->name; p++) {
		const char *now, *then;

		if (p->support != PARAM_SUPPORTED || p->secret ||
		    (skip_reloadable && p->reloadable))
			continue;
		now = call_comparable_param(call, p, call_current_param, call);
		then = call_comparable_param(call, p, call_recorded_param, &call->run_record);
		if (!now != !then || (now && strcmp(now, then)))
			return p;
	}
	return NULL;
}

const struct param *call_param_needing_restart(const struct call *call)
{
	return call->config_at_start ? call_find_changed_param(call, true) : NULL;
}

bool call_params_differ_from_record(const struct call *call)
{
	return call_find_changed_param(call, false);
}

static void parse_recorded_config(struct call *call)
{
	if (call->run_record.count)
		(void)params_read(call->agent, call_recorded_param, &call->run_record,
				  &call->config_at_start, NULL);
}

void call_load_state_file(struct call *call)
{
	params_release(call->agent, TAKE_PTR(call->config_at_start));
	record_release(&call->run_record);
	(void)record_load(&call->run_record, call->record_path);
	parse_recorded_config(call);
}

static void load_recorded_defaults(struct call *call)
{
	const size_t prefix_length = strlen(RECORD_DETECTED_DEFAULT_PREFIX);

	record_release(&call->detected_defaults);
	for (size_t i = 0; i < call->run_record.count; i++) {
		const struct record_kv_pair *entry = &call->run_record.entries[i];

		if (!strncmp(entry->key, RECORD_DETECTED_DEFAULT_PREFIX, prefix_length))
			(void)record_set(&call->detected_defaults, entry->key + prefix_length,
					 entry->value);
	}
}

/*
 * An instance keeps the defaults of its start until it needs a restart. The record of an earlier
 * release lists none, which selects the table's.
 */
static int load_or_detect_defaults(struct call *call)
{
	void *config = NULL;
	int r;

	load_recorded_defaults(call);
	if (record_get(&call->run_record, "role") && !call_find_changed_param(call, true))
		return 0;
	record_release(&call->detected_defaults);
	if (params_read(call->agent, params_getenv, NULL, &config, NULL))
		return 0; /* the caller reports the invalid parameter */
	r = call->agent->choose_host_defaults(call, config);
	params_release(call->agent, config);
	return r;
}

int call_use_current_params(struct call *call)
{
	int defaults, r;

	params_release(call->agent, TAKE_PTR(call->config));
	record_release(&call->working_params);
	defaults = call->agent->choose_host_defaults ? load_or_detect_defaults(call) : 0;
	r = params_read(call->agent, call_current_param, call, &call->config, &call->fault);
	return r ? r : defaults;
}

/* Secrets are not recorded, so they can only come from the environment. */
static int parse_working_params(const struct call *call, bool with_secrets, struct record *params,
				void **ret_config)
{
	char key[128];
	int r = 0;

	for (const struct param *p = call->agent->params; !r && p->name; p++) {
		const char *text = call_recorded_param(p->name, &call->run_record);

		if (p->secret && p->support == PARAM_SUPPORTED && with_secrets)
			text = param_effective_value(call->agent, p, params_getenv, NULL);
		(void)STR_CONCAT(key, RECORD_PARAM_PREFIX, p->name);
		r = record_set(params, key, text);
	}
	return r ? r : params_read(call->agent, call_recorded_param, params, ret_config, NULL);
}

int call_use_working_params(struct call *call)
{
	struct record params = RECORD_INIT;
	void *config = NULL;
	int r = parse_working_params(call, true, &params, &config);

	if (r)
		r = parse_working_params(call, false, &params, &config);
	if (r) {
		record_release(&params);
		return r;
	}
	params_release(call->agent, call->config);
	record_release(&call->working_params);
	call->config = config;
	call->working_params = params;
	load_recorded_defaults(call);
	return 0;
}

static bool call_needs_working_params(const struct call *call)
{
	return (!call->config || record_get(&call->run_record, RECORD_KEY_REJECTED)) &&
	       record_get(&call->run_record, "role") && strcmp(call->action, "start") != 0 &&
	       strcmp(call->action, "validate-all") != 0;
}

int call_load_config(struct call *call)
{
	int r;

	(void)record_load(&call->run_record, call->record_path);
	r = call_use_current_params(call);
	if (call_needs_working_params(call) && !call_use_working_params(call)) {
		call->fault = FAULT_INIT;
		r = 0;
	}
	/* After FAULT_CONFIGURED, Pacemaker would also stop the instances that run on other nodes. */
	if (!call->config && call->fault.kind == FAULT_CONFIGURED && call_get_meta("clone_max") &&
	    !strcmp(call->action, "start"))
		call->fault.kind = FAULT_ARGS;
	/*
	 * A monitor needs only the current parameters, and a reload parses the recorded ones later,
	 * under the instance lock.
	 */
	if (!call->config ||
	    (strcmp(call->action, "monitor") != 0 && strcmp(call->action, "reload-agent") != 0))
		parse_recorded_config(call);
	return r;
}

void call_load_valid_param_subset(struct call *call)
{
	(void)params_read_valid_subset(call->agent, call_current_param, call, &call->config);
	if (call->run_record.count)
		(void)params_read_valid_subset(call->agent, call_recorded_param, &call->run_record,
					       &call->config_at_start);
}

int call_save_state_file(struct call *call)
{
	const int r = record_save(&call->run_record, call->record_path);

	return fault_set_errno(&call->fault, r, "cannot write %s", call->record_path);
}

void call_delete_state_file(struct call *call)
{
	params_release(call->agent, TAKE_PTR(call->config_at_start));
	record_release(&call->run_record);
	file_remove(call->record_path);
}

int call_copy_params_to_record(struct call *call)
{
	char key[128];
	int r = 0;

	params_release(call->agent, TAKE_PTR(call->config_at_start));
	record_remove_by_prefix(&call->run_record, RECORD_PARAM_PREFIX);
	record_remove_by_prefix(&call->run_record, RECORD_DETECTED_DEFAULT_PREFIX);
	for (size_t i = 0; !r && i < call->detected_defaults.count; i++) {
		(void)STR_CONCAT(key, RECORD_DETECTED_DEFAULT_PREFIX,
				 call->detected_defaults.entries[i].key);
		r = record_set(&call->run_record, key, call->detected_defaults.entries[i].value);
	}
	for (const struct param *p = call->agent->params; !r && p->name; p++) {
		const char *text = param_effective_value(call->agent, p, call_current_param, call);

		(void)STR_CONCAT(key, RECORD_PARAM_PREFIX, p->name);
		if (p->support == PARAM_SUPPORTED && !p->secret && text)
			r = record_set(&call->run_record, key, text);
	}
	return r;
}

int call_store_in_record(struct call *call, const char *key, const char *value)
{
	const struct deadline no_wait = {.at_ns = 0};
	AUTO_RECORD struct record now = RECORD_INIT;
	AUTO_CLOSE int lock = -1;
	struct record *record = &call->run_record;
	int r = record_set(&call->run_record, key, value);

	if (!r && call->lock_fd < 0) {
		record = &now;
		r = lockfile_take(call->lock_path, &no_wait, &lock);
		if (!r)
			r = record_load(record, call->record_path);
		if (!r)
			r = record_set(record, key, value);
	}
	return r || !record_get(record, "role") ? r : record_save(record, call->record_path);
}

void call_unsetenv_secrets(const struct call *call)
{
	for (const struct param *p = call->agent->params; p->name; p++) {
		char key[128];

		(void)snprintf(key, sizeof(key), "OCF_RESKEY_%s", p->name);
		if (p->secret)
			(void)unsetenv(key);
	}
}

int call_enter_namespace(struct call *call, const void *config)
{
	return call->agent->enter_namespace ? call->agent->enter_namespace(call, config) : 0;
}

void call_leave_namespace(const struct call *call)
{
	if (call->original_netns_fd >= 0)
		(void)setns(call->original_netns_fd, CLONE_NEWNET);
}

void call_drop_agent_cache(struct call *call)
{
	if (call->agent_cache && call->free_agent_cache)
		call->free_agent_cache(call->agent_cache);
	call->agent_cache = NULL;
}

void call_release(struct call *call)
{
	call_drop_agent_cache(call);
	params_release(call->agent, call->config);
	params_release(call->agent, call->config_at_start);
	record_release(&call->run_record);
	record_release(&call->detected_defaults);
	record_release(&call->working_params);
	cleanup_close(&call->lock_fd);
	cleanup_close(&call->original_netns_fd);
}

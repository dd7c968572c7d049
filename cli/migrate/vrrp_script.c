// SPDX-License-Identifier: BSD-3-Clause
/*
 * Converts keepalived's checks and notification scripts.
 *
 * Each check of track_script, track_interface and track_process becomes a clone of
 * ocf:quorate:track, and its weight a location rule. The notify scripts become promotable clones of
 * ocf:quorate:notify that follow the addresses.
 */

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "base/num.h"
#include "base/shell.h"
#include "cli/migrate/block.h"
#include "cli/migrate/plan.h"
#include "cli/migrate/vrrp.h"
#include "cluster/node_attribute.h"
#include "command/json_members.h"
#include "command/memory.h"

/* How /bin/sh would treat a command, compared with keepalived 2, which only splits it into words. */
enum script_sh_compat {
	SCRIPT_PLAIN,	      /* both produce the same words */
	SCRIPT_NEEDS_QUOTING, /* the shell would expand characters that keepalived passes as text */
	SCRIPT_NEEDS_SHELL,   /* written for a shell, which keepalived 1 used */
	SCRIPT_MALFORMED,     /* keepalived rejects it */
	SCRIPT_UNPRINTABLE,   /* contains a control character */
};

/* Classifies the character at c, which is not a delimiting quote. */
static enum script_sh_compat classify_shell_char(const char *command, const char *c, char quote)
{
	if (*c == '\\' && !c[1])
		return SCRIPT_MALFORMED;
	if (*c == '\\') /* keepalived's versions disagree on sequences such as \n */
		return isalnum((unsigned char)c[1]) ? SCRIPT_NEEDS_SHELL : SCRIPT_NEEDS_QUOTING;
	if (quote)
		return quote == '"' && strchr("$`", *c) ? SCRIPT_NEEDS_QUOTING : SCRIPT_PLAIN;
	if (*c == '&') /* inside a word, it separates the parameters of a URL */
		return c > command && c[-1] != ' ' && isalnum((unsigned char)c[1]) ?
			       SCRIPT_NEEDS_QUOTING :
			       SCRIPT_NEEDS_SHELL;
	if (strchr("$`|;<>()", *c))
		return SCRIPT_NEEDS_SHELL;
	return strchr("*?[{~#", *c) ? SCRIPT_NEEDS_QUOTING : SCRIPT_PLAIN;
}

/* Splits the command as keepalived 2 does, and appends its words quoted for a shell. */
static enum script_sh_compat split_and_quote_script_command(const char *command, struct buf *quoted)
{
	enum script_sh_compat syntax = SCRIPT_PLAIN;
	const char *c = command;
	char quote = '\0';

	for (c += strspn(c, " "); *c; c += strspn(c, " ")) {
		AUTO_BUF struct buf word = BUF_INIT;

		for (; *c && (quote || *c != ' '); c++) {
			enum script_sh_compat found;

			if (*c == quote) {
				quote = '\0';
				continue;
			}
			if (!quote && strchr("'\"", *c)) {
				quote = *c;
				continue;
			}
			found = classify_shell_char(command, c, quote);
			syntax = found > syntax ? found : syntax;
			c += *c == '\\' && c[1];
			buf_add(&word, c, 1);
		}
		buf_adds(quoted, quoted->length ? " " : "");
		shell_quote(quoted, buf_text_or_exit(&word));
	}
	return quote ? SCRIPT_MALFORMED : syntax;
}

/*
 * Returns the command of a script or notify line for /bin/sh, or "" if there is none to run. The program
 * receives the same arguments as from keepalived 2, unless the command is reported as shell syntax.
 */
static const char *vrrp_script_command(struct plan *plan, const json_t *line)
{
	static const char *const remarks[] = {
		[SCRIPT_NEEDS_QUOTING] =
			"contains special characters, which are now quoted; keepalived 2 passes them to the program as text, but keepalived 1 let a shell expand them",
		[SCRIPT_NEEDS_SHELL] =
			"contains shell syntax, which /bin/sh now interprets; keepalived 2 passes it to the program as arguments",
		[SCRIPT_MALFORMED] =
			"is not carried over: the command has an unterminated quote or ends in a backslash, so keepalived does not run it",
		[SCRIPT_UNPRINTABLE] =
			"is not carried over: the command contains a control character; move it into a script file",
	};
	const char *command = script_directive_arg(line, 1);
	AUTO_BUF struct buf quoted = BUF_INIT;
	const enum script_sh_compat syntax =
		shell_can_quote(command) ? split_and_quote_script_command(command, &quoted) :
					   SCRIPT_UNPRINTABLE;

	if (syntax != SCRIPT_PLAIN)
		line_warnf(plan, line, "%s %s", line_word(line, 0), remarks[syntax]);
	if (syntax >= SCRIPT_MALFORMED || !*command)
		return "";
	mark_line_converted(line);
	return syntax == SCRIPT_NEEDS_QUOTING ?
		       plan_intern_string(plan, buf_text_or_exit(&quoted)) :
		       command;
}

/*
 * Returns "USER" or "USER GROUP" from the line's arguments, starting at the index. Falls back to
 * script_user among the lines of the file, and then to "".
 */
static const char *vrrp_script_user(struct plan *plan, const json_t *line, size_t index,
				    const json_t *lines)
{
	if (!*script_directive_arg(line, index)) {
		line = global_defs_line(lines, "script_user");
		index = 1;
	}
	mark_line_converted(line);
	return plan_sprintf(plan, "%s%s%s", script_directive_arg(line, index),
			    *script_directive_arg(line, index + 1) ? " " : "",
			    script_directive_arg(line, index + 1));
}

/* Checks --------------------------------------------------------------------------------------- */

#define TRACK_AGENT "ocf:quorate:track"
#define TRACK_INTERVAL_MS 1000	      /* keepalived's default */
#define TRACK_TIMEOUT_MARGIN_MS 20000 /* between the timeouts of the script and the operation */
#define TRACK_DURATION_MAX_S 86400
#define TRACK_WEIGHT_MAX 254
#define TRACK_PROCESS_NAME_MAX 15 /* the kernel truncates longer names */

/* One line of a track_* block while it is converted. */
struct track_conversion {
	struct plan *plan;
	struct vrrp_peer *peer;
	const json_t *vrrp_block; /* the instance or sync group */
	const json_t *track_line; /* in a track_* block */
	const json_t *definition; /* the vrrp_script or vrrp_track_process, or NULL */
	struct plan_resource resource;
};

static const char *format_duration(struct plan *plan, long long milliseconds)
{
	return milliseconds % 1000 ? plan_sprintf(plan, "%lldms", milliseconds) :
				     plan_sprintf(plan, "%llds", milliseconds / 1000);
}

/* Rounds up, because pcs 0.12 accepts only whole seconds for an operation. */
static const char *format_operation_time(struct plan *plan, long long milliseconds)
{
	return plan_sprintf(plan, "%llds", (milliseconds + 999) / 1000);
}

/* Returns a setting in milliseconds. keepalived uses the default for 0. */
static long long read_duration_ms(const struct track_conversion *track, const char *keyword,
				  long long fallback)
{
	const json_t *line = block_find_line(track->definition, keyword);

	mark_line_converted(line);
	return line_read_duration_ms(track->plan, line, 0.001, TRACK_DURATION_MAX_S, fallback);
}

static void convert_rise_or_fall(struct track_conversion *track, const char *keyword)
{
	const json_t *line = block_find_line(track->definition, keyword);
	long long count;

	mark_line_converted(line);
	if (!num_parse(line_word(line, 1), 1, INT_MAX, &count))
		plan_add_parameter(track->plan, &track->resource, keyword,
				   plan_sprintf(track->plan, "%lld", count));
	else if (line)
		report_invalid_value(track->plan, line);
}

static void track_set_command(struct track_conversion *track, const char *command,
			      long long interval, long long timeout)
{
	struct plan *plan = track->plan;

	plan_add_parameter(plan, &track->resource, "script", command);
	plan_add_parameter(plan, &track->resource, "timeout", format_duration(plan, timeout));
	track->resource.agent = TRACK_AGENT;
	track->resource.clone_kind = PLAN_CLONE;
	track->resource.monitor_interval = format_operation_time(plan, interval);
	track->resource.monitor_timeout =
		format_operation_time(plan, timeout + TRACK_TIMEOUT_MARGIN_MS);
}

static const char *convert_track_script(struct track_conversion *track, const char *tracked)
{
	struct plan *plan = track->plan;
	const json_t *script = block_find_line(track->definition, "script");
	const json_t *init_fail = block_find_line(track->definition, "init_fail");
	const char *command = vrrp_script_command(plan, script);
	long long interval;

	if (!*command)
		return NULL;
	if (*script_directive_arg(script, 2))
		line_warnf(
			plan, script,
			"the arguments of script are not carried over: keepalived ignores them unless the whole command is quoted");
	interval = read_duration_ms(track, "interval", TRACK_INTERVAL_MS);
	track_set_command(track, command, interval, read_duration_ms(track, "timeout", interval));
	convert_rise_or_fall(track, "rise");
	convert_rise_or_fall(track, "fall");
	plan_add_parameter(plan, &track->resource, "user",
			   vrrp_script_user(plan, block_find_line(track->definition, "user"), 1,
					    track->peer->file_lines));
	plan_add_parameter(plan, &track->resource, "init_fail", init_fail ? "true" : NULL);
	mark_line_converted(init_fail);
	return tracked;
}

/* keepalived receives kernel events for interfaces and processes. These checks poll instead. */
static void track_set_builtin_command(struct track_conversion *track, const char *prefix,
				      const char *argument)
{
	AUTO_BUF struct buf command = BUF_INIT;

	buf_adds(&command, prefix);
	shell_quote(&command, argument);
	track_set_command(track, buf_text_or_exit(&command), TRACK_INTERVAL_MS,
			  10 * TRACK_INTERVAL_MS);
}

static const char *track_set_link_check_command(struct track_conversion *track, const char *name)
{
	track_set_builtin_command(track, "grep -qx -e up -e unknown ",
				  plan_sprintf(track->plan, "/sys/class/net/%s/operstate", name));
	return plan_sprintf(track->plan, "%s-link", name);
}

static const char *convert_track_process(struct track_conversion *track, const char *tracked)
{
	const json_t *process = block_find_line(track->definition, "process");
	const char *name = line_word(process, 1), *slash = strrchr(name, '/');

	if (!*name)
		return NULL;
	track_set_builtin_command(track, "pgrep -x -- ",
				  plan_sprintf(track->plan, "%.*s", TRACK_PROCESS_NAME_MAX,
					       slash ? slash + 1 : name));
	mark_line_converted(process);
	if (slash || *line_word(process, 2))
		line_warnf(
			track->plan, process,
			"the path and arguments of process are not carried over: the check matches the process name");
	return tracked;
}

static const struct track_kind {
	const char *block_keyword, *definition_keyword;

	/* Fills in the check. Returns a name for the resource, or NULL if there is nothing to run. */
	const char *(*convert)(struct track_conversion *track, const char *tracked);
} track_kinds[] = {
	{"track_interface", NULL, track_set_link_check_command},
	{"track_script", "vrrp_script", convert_track_script},
	{"track_process", "vrrp_track_process", convert_track_process},
};

/* Reads "weight N [reverse|noreverse]" from the tracking line, or else from the definition. */
static void convert_track_weight(const struct track_conversion *track, struct vrrp_tracker *tracker)
{
	const json_t *line = track->track_line, *own = block_find_line(track->definition, "weight");
	const char *text = line_word_after(line, "weight"), *direction;
	long long weight = 0;

	if (!text && own) {
		line = own;
		text = line_word(own, 1);
		mark_line_converted(own);
	}
	if (text && num_parse(text, -TRACK_WEIGHT_MAX, TRACK_WEIGHT_MAX, &weight))
		line_warnf(track->plan, line, "weight is not carried over: invalid value '%s'",
			   text);
	direction = text ? line_word_after(line, text) : NULL;
	tracker->weight = (int)weight;
	tracker->reverse = direction && !strcmp(direction, "reverse");
	if (*line_word(track->track_line, 1) && strcmp(line_word(track->track_line, 1), "weight"))
		line_warnf(track->plan, track->track_line,
			   "%s is not carried over: each line must name one check",
			   line_word(track->track_line, 1));
}

static bool track_ignores_weights(const struct track_conversion *track)
{
	const json_t *group = track->peer->sync_group;
	const json_t *allowed = block_find_line(group, "sync_group_tracking_weight") ?:
					block_find_line(group, "global_tracking");

	mark_line_converted(allowed);
	return track->peer->priority == VRRP_PRIORITY_OWNER ||
	       (group && track->vrrp_block != group && !allowed);
}

/* The weights of two definitions add up even if their commands are equal, so each needs its own rule. */
static bool used_by_other_weighted_tracker(const struct track_conversion *track, const char *id)
{
	for (size_t i = 0; i < track->peer->tracker_count; i++) {
		const struct vrrp_tracker *other = &track->peer->trackers[i];

		if (other->weight && other->definition != track->definition &&
		    !strcmp(other->id, id))
			return true;
	}
	return false;
}

/* Returns the id of the resource that runs this check, adding it if necessary. */
static const char *find_or_add_track_resource(struct track_conversion *track, const char *name)
{
	struct plan *plan = track->plan;
	struct plan_resource *resource;

	for (size_t i = 0; i < plan->resource_count; i++)
		if (plan_resources_equivalent(&track->resource, &plan->resources[i]) &&
		    !used_by_other_weighted_tracker(track, plan->resources[i].id))
			return plan->resources[i].id;
	track->resource.id = plan_reserve_id(plan, name);
	if (node_attribute_is_reserved(track->resource.id))
		track->resource.id = plan_unique_id(plan, "check-%s", name);
	resource = plan_add_resource(plan, track->resource.id, TRACK_AGENT);
	*resource = track->resource;
	plan_add_parameter(plan, resource, "attribute", resource->id);
	return resource->id;
}

static bool has_tracker(const struct vrrp_peer *peer, const struct vrrp_tracker *tracker)
{
	for (const struct vrrp_tracker *t = peer->trackers;
	     t < peer->trackers + peer->tracker_count; t++)
		if (!strcmp(t->id, tracker->id) && t->weight == tracker->weight &&
		    t->reverse == tracker->reverse)
			return true;
	return false;
}

static void add_tracker(const struct track_conversion *track, const struct vrrp_tracker *tracker)
{
	struct vrrp_peer *peer = track->peer;

	if (peer->node) {
		json_add_to_set(track->plan->trackers_used_on_nodes, tracker->id);
		json_add_to_set(track->plan->trackers_used_on_nodes,
				plan_append_word(track->plan, tracker->id, peer->node));
	}
	if (!has_tracker(peer, tracker))
		peer->trackers[peer->tracker_count++] = *tracker;
}

/* keepalived reads its file in one pass, and so ignores a check that is defined after its use. */
static void report_if_defined_after_use(const struct track_conversion *track,
					const struct track_kind *kind, const char *name)
{
	if (!track->definition)
		return;
	JSON_EACH(line, track->peer->file_lines) {
		if (line == track->vrrp_block)
			break;
		if (line_keyword_is(line, kind->definition_keyword) &&
		    !strcmp(line_word(line, 1), name))
			return;
	}
	line_warnf(
		track->plan, track->track_line,
		"keepalived ignores %s, because it is defined later in the file; the check now takes effect, so verify that it passes",
		name);
}

static void convert_track_line(struct track_conversion *track, const struct track_kind *kind)
{
	struct vrrp_peer *peer = track->peer;
	const char *name = line_word(track->track_line, 0), *id;
	struct vrrp_tracker tracker;

	if (peer->tracker_count == VRRP_TRACKERS_MAX)
		return;
	if (kind->definition_keyword)
		track->definition =
			find_last_line(peer->file_lines, kind->definition_keyword, name);
	convert_track_weight(track, &tracker);
	if (tracker.weight && track_ignores_weights(track)) {
		line_warnf(
			track->plan, track->track_line,
			"the weight of %s is not carried over: keepalived ignores it with priority 255, and in a sync group without sync_group_tracking_weight",
			name);
		if (kind->definition_keyword || peer->priority == VRRP_PRIORITY_OWNER)
			return;
		tracker.weight = 0;
	}
	mark_line_converted(track->track_line);
	if (!kind->definition_keyword && !tracker.weight &&
	    !strcmp(name, block_keyword_value(track->vrrp_block, "interface")))
		return; /* keepalived ignores the line; see track_implicit_links() */
	id = kind->convert(track, name);
	if (!id) {
		line_warnf(track->plan, track->track_line,
			   "%s is not carried over: there is no usable %s of that name", name,
			   kind->definition_keyword);
		return;
	}
	mark_line_converted(track->definition);
	report_if_defined_after_use(track, kind, name);
	tracker.definition = track->definition;
	tracker.id = find_or_add_track_resource(track, id);
	if (tracker.reverse)
		line_warnf(track->plan, track->track_line,
			   "%s has a reverse weight: its rule favors nodes where the check fails",
			   name);
	add_tracker(track, &tracker);
}

static void convert_track_blocks(struct plan *plan, struct vrrp_peer *peer, const json_t *owner)
{
	for (size_t i = 0; i < ARRAY_SIZE(track_kinds); i++) {
		AUTO_JSON json_t *lines =
			concat_block_contents(owner, track_kinds[i].block_keyword);

		JSON_EACH(line, lines)
			convert_track_line(&(struct track_conversion){plan, peer, owner,
								      .track_line = line},
					   &track_kinds[i]);
	}
}

/* Requires the link that the line names after `option`, unless it is a key of `covered`. */
static void add_link_tracker_for_line(const struct track_conversion *instance, const json_t *line,
				      const char *option, json_t *covered)
{
	struct track_conversion track = *instance;
	struct vrrp_tracker tracker = {.id = NULL};
	const char *name = line_word_after(line, option);

	if (!name || line_has_flag(line, "no_track"))
		return;
	name = vrrp_resolve_vmac(track.plan, track.vrrp_block, name);
	if (!strcmp(name, "lo") || !json_add_to_set(covered, name))
		return;
	if (track.peer->tracker_count == VRRP_TRACKERS_MAX) {
		line_warnf(track.plan, line,
			   "tracking of %s is not carried over: the limit is %d checks", name,
			   VRRP_TRACKERS_MAX);
		return;
	}
	tracker.id = find_or_add_track_resource(&track, track_set_link_check_command(&track, name));
	add_tracker(&track, &tracker);
}

/*
 * keepalived also tracks an instance's own interface, and those of its routes and rules. ocf:quorate:vip
 * monitors only the links of its addresses, so the others need a check.
 */
static void track_implicit_links(const struct vrrp_failover_unit *unit, struct vrrp_peer *peer)
{
	AUTO_JSON json_t *covered = json_object();
	struct plan *plan = unit->plan;

	for (size_t i = 0; i < unit->instance_count; i++)
		vrrp_collect_vip_devices(plan, peer->instances[i], covered);
	for (size_t i = 0; i < unit->instance_count; i++) {
		const json_t *owner = peer->instances[i],
			     *own = block_find_line(owner, "interface");
		const json_t *untracked = block_find_line(owner, "dont_track_primary");
		const struct track_conversion track = {plan, peer, .vrrp_block = owner};
		AUTO_JSON json_t *routes = concat_block_contents(owner, "virtual_routes");
		AUTO_JSON json_t *rules = concat_block_contents(owner, "virtual_rules");

		JSON_EACH(line, routes) {
			add_link_tracker_for_line(&track, line, "dev", covered);
			add_link_tracker_for_line(&track, line, "oif", covered);
		}
		JSON_EACH(line, rules) {
			add_link_tracker_for_line(&track, line, "dev", covered);
			add_link_tracker_for_line(&track, line, "iif", covered);
		}
		if (!untracked)
			add_link_tracker_for_line(&track, own, "interface", covered);
		else if (!json_object_get(covered, line_word(own, 1)))
			mark_line_converted(untracked);
	}
}

/*
 * Adds the location rule and the ordering for one check. A negative total score would ban the node,
 * so a negative weight is converted into a positive score for the opposite check result.
 */
static void add_tracker_constraints(const struct vrrp_failover_unit *unit, struct vrrp_peer *peer,
				    const struct vrrp_tracker *tracker)
{
	bool everywhere = true;

	for (size_t i = 0; i < unit->peer_count; i++)
		everywhere = everywhere && has_tracker(&unit->peers[i], tracker);
	if (!everywhere && (tracker->weight < 0) != tracker->reverse)
		peer->priority -= abs(tracker->weight);
	plan_add_constraint(unit->plan, &(struct plan_constraint){
						.kind = LOCATION_IF_TRACK_ATTR,
						.rsc = unit->rsc_id,
						.target = tracker->id,
						.score = abs(tracker->weight),
						.invert_track_attr = tracker->reverse,
						.only_on_node = everywhere ? NULL : peer->node});
	plan_add_basic_constraint(unit->plan, unit->rsc_id, ORDER_AFTER_CLONE, tracker->id, 0);
}

void vrrp_track_convert(struct vrrp_failover_unit *unit)
{
	struct vrrp_peer *const end = unit->peers + unit->peer_count;

	for (struct vrrp_peer *peer = unit->peers; peer < end; peer++) {
		for (size_t i = 0; i < unit->instance_count; i++)
			convert_track_blocks(unit->plan, peer, peer->instances[i]);
		convert_track_blocks(unit->plan, peer, peer->sync_group);
		track_implicit_links(unit, peer);
	}
	for (struct vrrp_peer *peer = unit->peers; peer < end; peer++)
		for (size_t i = 0; i < peer->tracker_count; i++)
			add_tracker_constraints(unit, peer, &peer->trackers[i]);
}

void vrrp_ban_trackers_where_unused(struct plan *plan)
{
	for (size_t i = 0; i < plan->resource_count; i++) {
		const char *id = plan->resources[i].id;

		if (!json_object_get(plan->trackers_used_on_nodes, id))
			continue;
		JSON_EACH(file, plan->keepalived_files) {
			const char *node = json_get_string(file, "node");

			if (node && !json_object_get(plan->trackers_used_on_nodes,
						     plan_append_word(plan, id, node)))
				plan_add_basic_constraint(plan, plan_sprintf(plan, "%s-clone", id),
							  LOCATION_AVOIDS, node, 0);
		}
	}
}

/* Notifications -------------------------------------------------------------------------------- */

#define NOTIFY_AGENT "ocf:quorate:notify"

static const char *const notify_keywords[] = {"notify", "notify_master", "notify_backup",
					      "notify_fault", "notify_stop"};

/*
 * Returns the block that may define notify scripts in one node's file: the VRRP instance with this
 * index, or the sync group if the index equals the number of instances.
 */
static const json_t *find_notify_block(const struct vrrp_failover_unit *unit, size_t peer,
				       size_t index)
{
	return index < unit->instance_count ? unit->peers[peer].instances[index] :
					      unit->peers[peer].sync_group;
}

/*
 * Returns the value of the `track` parameter. Weighted checks are included only if `weights` is
 * set: they affect only the priority, which only the generic `notify` script receives.
 */
static const char *format_trackers(struct plan *plan, const struct vrrp_peer *peer, bool weights)
{
	const char *list = "";

	for (const struct vrrp_tracker *t = peer->trackers;
	     t < peer->trackers + peer->tracker_count; t++)
		if (!t->weight && !t->reverse)
			list = plan_append_word(plan, list, t->id);
		else if (!t->weight || weights)
			list = plan_append_word(plan, list,
						plan_sprintf(plan, "%s:%d%s", t->id, t->weight,
							     t->reverse ? ":reverse" : ""));
	return list;
}

static bool notify_needs_priority(const json_t *owner)
{
	return line_keyword_is(owner, "vrrp_instance") && block_find_line(owner, "notify");
}

/*
 * Returns the notify resource that one node needs for an instance or sync group (`owner`). It has
 * no parameters if that block defines no script.
 */
static struct plan_resource build_notify_resource(struct plan *plan, const struct vrrp_peer *peer,
						  const json_t *owner)
{
	struct plan_resource resource = {.agent = NOTIFY_AGENT,
					 .clone_kind = PLAN_PROMOTABLE,
					 .clone_meta = "interleave=true",
					 .starts_disabled = true};

	for (size_t i = 0; i < ARRAY_SIZE(notify_keywords); i++) {
		const json_t *line = block_find_line(owner, notify_keywords[i]);
		const char *command = vrrp_script_command(plan, line);

		if (!*command)
			continue;
		plan_add_parameter(plan, &resource, notify_keywords[i], command);
		plan_add_parameter(plan, &resource,
				   plan_sprintf(plan, "%s_user", notify_keywords[i]),
				   vrrp_script_user(plan, line, 2, peer->file_lines));
		if (*script_directive_arg(line, 2))
			line_warnf(
				plan, line,
				"%s runs as user '%s', as with keepalived; to pass arguments, quote the whole command",
				notify_keywords[i], script_directive_arg(line, 2));
	}
	if (!resource.param_count)
		return resource;
	plan_add_parameter(plan, &resource, "name", line_word(owner, 1));
	plan_add_parameter(plan, &resource, "type", owner == peer->sync_group ? "GROUP" : NULL);
	plan_add_parameter(plan, &resource, "track",
			   format_trackers(plan, peer, notify_needs_priority(owner)));
	return resource;
}

/*
 * Adds the notify resource for the node with index `first`. All later nodes with the same scripts
 * share it.
 */
static void add_notify_resource(const struct vrrp_failover_unit *unit, size_t index,
				struct plan_resource *wanted, size_t first)
{
	struct plan *plan = unit->plan;
	struct plan_resource resource = wanted[first];
	const json_t *owner = find_notify_block(unit, first, index);
	const char *nodes = "", *priorities = "";
	size_t count = 0, named = 0;

	for (size_t i = first; i < unit->peer_count; i++) {
		const char *node = unit->peers[i].node;

		if (!plan_resources_equivalent(&wanted[i], &resource))
			continue;
		wanted[i].param_count = 0;
		count++;
		nodes = plan_append_word(plan, nodes, node ?: "");
		priorities = plan_append_word(
			plan, priorities,
			plan_sprintf(plan, "%s%s%d", node ?: "", node ? "=" : "",
				     block_vrrp_priority(find_notify_block(unit, i, index))));
	}
	JSON_EACH(file, plan->keepalived_files)
		named += json_object_get(file, "node") != NULL;
	plan_add_parameter(plan, &resource, "priority",
			   notify_needs_priority(owner) ? priorities : NULL);
	plan_add_parameter(plan, &resource, "nodes", count < named ? nodes : NULL);
	resource.id = plan_unique_id(plan, "%s-notify", line_word(owner, 1));
	*plan_add_resource(plan, resource.id, NOTIFY_AGENT) = resource;
	plan_add_basic_constraint(plan, unit->rsc_id, PROMOTE_CLONE_WITH_RSC, resource.id, 0);
	for (size_t i = 0; i < unit->peers[first].tracker_count; i++)
		plan_add_basic_constraint(plan, plan_sprintf(plan, "%s-clone", resource.id),
					  ORDER_AFTER_CLONE, unit->peers[first].trackers[i].id, 0);
}

void vrrp_notify_convert(const struct vrrp_failover_unit *unit)
{
	for (size_t index = 0; index <= unit->instance_count; index++) {
		struct plan_resource wanted[VRRP_PEERS_MAX];

		for (size_t i = 0; i < unit->peer_count; i++)
			wanted[i] = build_notify_resource(unit->plan, &unit->peers[i],
							  find_notify_block(unit, i, index));
		for (size_t i = 0; i < unit->peer_count; i++)
			if (wanted[i].param_count)
				add_notify_resource(unit, index, wanted, i);
	}
}

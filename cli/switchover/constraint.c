// SPDX-License-Identifier: BSD-3-Clause

#include "cli/switchover/constraint.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "cli/expiring_rule.h"
#include "command/memory.h"

#define CONSTRAINT_EXPIRY_MARGIN_S 60 /* the DC evaluates the expiry with its own clock */

#define MOVE_POLL_INTERVAL_MS 500
#define REMOVER_EXIT_POLL_NS 50000000L
/* A request of the dead command to create the constraint may still take effect for this long. */
#define PENDING_CREATE_GRACE_MS 6000
/* how long an unfinished move may postpone the expiry */
#define CONSTRAINT_EXTENSION_MAX_MS 3600000
#define CONSTRAINT_REMOVE_ATTEMPTS_MAX 3
#define CONSTRAINT_REMOVE_RETRY_MS 2000

/* Opens the <rsc_location>. Resource ids are XML names, which need no escaping. */
static void constraint_print_resources(const struct move *move, struct buf *xml)
{
	if (move->moved_count == 1) {
		buf_addf(xml, "<rsc_location id=\"%s\" rsc=\"%s\">", MOVE_CONSTRAINT_ID,
			 move->moved_ids[0]);
		return;
	}
	buf_addf(xml, "<rsc_location id=\"%s\"><resource_set id=\"%s-set\">", MOVE_CONSTRAINT_ID,
		 MOVE_CONSTRAINT_ID);
	for (size_t i = 0; i < move->moved_count; i++)
		buf_addf(xml, "<resource_ref id=\"%s\"/>", move->moved_ids[i]);
	buf_adds(xml, "</resource_set>");
}

void constraint_build(struct move_constraint *constraint, const struct move *move)
{
	const time_t now = time(NULL);
	struct expiring_rule rule = {
		.score = "INFINITY",
		.role = move->promotable ? cib_promoted_role_name(&move->before->cib) : NULL,
		.node = move->to,
		.expiry = now + (time_t)(move->timeout_ms / 1000) + CONSTRAINT_EXPIRY_MARGIN_S,
	};

	constraint_free(constraint);
	constraint->expiry = rule.expiry;
	buf_addf(&constraint->rule_id, "%s-%lld-%d", MOVE_CONSTRAINT_ID, (long long)now,
		 (int)getpid());
	rule.id = rule.expression_id_prefix = buf_text_or_exit(&constraint->rule_id);
	constraint_print_resources(move, &constraint->xml);
	expiring_rule_print(&rule, &constraint->xml);
	buf_adds(&constraint->xml, "</rsc_location>");
	if (buf_error(&constraint->xml))
		memory_exhausted();
}

/* Returns the <rule> of a switchover's constraint, or NULL. */
static const xmlNode *constraint_find_rule(const struct cib *cib)
{
	return xml_child(xml_find_child(cib_section(cib, "constraints"), "rsc_location", "id",
					MOVE_CONSTRAINT_ID),
			 "rule");
}

int check_no_other_switchover(const struct cib *cib, struct fault *fault)
{
	const xmlNode *rule = constraint_find_rule(cib);
	const char *expiry = expiring_rule_end(rule);

	if (!*expiry || expiring_rule_has_ended(expiry))
		return 0;
	return fault_set(
		fault, FAULT_GENERIC, -EBUSY,
		"another switchover is in progress; it moves %s. If its node has crashed, delete constraint %s or wait until %s",
		xml_attr_or(rule->parent, "rsc", "the addresses of a database"), MOVE_CONSTRAINT_ID,
		expiry);
}

int constraint_remove(const char *rule, struct fault *fault)
{
	return expiring_constraint_remove(MOVE_CONSTRAINT_ID, rule, fault);
}

static bool constraint_exists(const struct move_constraint *constraint, const struct cib *cib)
{
	return cib_element(cib, constraint->rule_id.data);
}

int constraint_create(const struct move_constraint *constraint, const struct move *move,
		      struct fault *fault)
{
	AUTO_CIB_SNAPSHOT struct cib_snapshot now = CIB_SNAPSHOT_INIT;
	const xmlNode *earlier = constraint_find_rule(&move->before->cib);
	int r = 0;

	if (expiring_rule_has_ended(expiring_rule_end(earlier)))
		r = constraint_remove(xml_attr_or_empty(earlier, "id"), fault);
	if (!r)
		r = expiring_constraint_send("--create", constraint->xml.data, fault);
	/* Another switchover may have started since the checks. */
	if (r && !cib_snapshot_read(NULL, &now) && !constraint_exists(constraint, &now.cib) &&
	    check_no_other_switchover(&now.cib, fault))
		return -EBUSY;
	return r;
}

/* Postpones the expiry if it is near. After a failure the next call tries again. */
static void constraint_extend_expiry(struct move_constraint *constraint)
{
	const time_t expiry = time(NULL) + CONSTRAINT_EXPIRY_MARGIN_S;

	if (expiry - constraint->expiry < CONSTRAINT_EXPIRY_MARGIN_S / 2)
		return;
	if (!expiring_constraint_extend(constraint->rule_id.data, expiry, NULL))
		constraint->expiry = expiry;
}

void constraint_free(struct move_constraint *constraint)
{
	buf_release(&constraint->xml);
	buf_release(&constraint->rule_id);
}

/*
 * The remover finishes a switchover if the command cannot: after a signal, a timeout or an error, or
 * when it is killed.
 *
 * Between the stop or demotion on the old node and the arrival on the new one, only the constraint tells
 * Pacemaker where the resource belongs. Without it, any node could be chosen. The remover therefore keeps
 * the constraint until the move no longer depends on it or has failed, and only then removes it.
 */

/* Returns whether the constraint must stay, and postpones its expiry while the move is under way. */
static bool keep_constraint_if_needed(const struct move *move, struct move_constraint *constraint,
				      const struct deadline *creation,
				      const struct deadline *extension,
				      struct move_failure_detector *detector)
{
	AUTO_CIB_SNAPSHOT struct cib_snapshot now = CIB_SNAPSHOT_INIT;

	if (cib_snapshot_read(NULL, &now))
		return true;
	if (!constraint_exists(constraint, &now.cib))
		return !deadline_passed(creation);
	if (move_begun_and_promotions_done(move, &now.state))
		return move_would_reach_target(move, &now, MOVE_CONSTRAINT_ID, NULL) != 1;
	if (!deadline_passed(extension))
		constraint_extend_expiry(constraint);
	return move_has_failed(move, &now, detector, NULL) != 1;
}

/* Returns 0 once the constraint is removed, or -errno. */
static int remove_constraint_after_move(const struct move *move, struct move_constraint *constraint)
{
	const struct deadline creation = deadline_in(PENDING_CREATE_GRACE_MS);
	const struct deadline extension = deadline_in(CONSTRAINT_EXTENSION_MAX_MS);
	struct move_failure_detector detector = MOVE_FAILURE_DETECTOR_INIT;
	int r = -EAGAIN;

	while (keep_constraint_if_needed(move, constraint, &creation, &extension, &detector) &&
	       time(NULL) < constraint->expiry)
		(void)poll(NULL, 0, MOVE_POLL_INTERVAL_MS);
	for (int attempt = 0; r && attempt < CONSTRAINT_REMOVE_ATTEMPTS_MAX; attempt++) {
		(void)poll(NULL, 0, attempt * CONSTRAINT_REMOVE_RETRY_MS);
		r = constraint_remove(constraint->rule_id.data, NULL);
	}
	return r;
}

/* Leaves the terminal, reports that to the command, and waits. One byte from the command cancels it. */
static int remover_main(const struct move *move, struct move_constraint *constraint, int command)
{
	const int null = open("/dev/null", O_RDWR | O_CLOEXEC);
	char byte;

	(void)setsid();
	for (int fd = STDIN_FILENO; null >= 0 && fd <= STDERR_FILENO; fd++)
		(void)dup2(null, fd);
	(void)send(command, "", 1, MSG_NOSIGNAL);
	return read(command, &byte, 1) == 1 ? 0 : remove_constraint_after_move(move, constraint);
}

static int constraint_remover_fork(struct constraint_remover *remover, const struct move *move,
				   struct move_constraint *constraint)
{
	int ends[2], r;
	char byte;

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) < 0)
		return -errno;
	remover->socket = ends[0];
	remover->pid = fork();
	r = remover->pid < 0 ? -errno : 0;
	if (!remover->pid) {
		(void)close(ends[0]);
		_exit(remover_main(move, constraint, ends[1]) != 0);
	}
	(void)close(ends[1]);
	/* Until it answers, a SIGKILL for this process group would end the remover as well. */
	return r ? r : read(remover->socket, &byte, 1) == 1 ? 0 : -ECHILD;
}

int constraint_remover_start(struct constraint_remover *remover, const struct move *move,
			     struct move_constraint *constraint, struct fault *fault)
{
	return fault_set_errno(
		fault, constraint_remover_fork(remover, move, constraint),
		"cannot start the process that removes the temporary constraint if this command is killed");
}

void constraint_remover_cancel(struct constraint_remover *remover)
{
	if (send(remover->socket, "", 1, MSG_NOSIGNAL) == 1)
		(void)waitpid(remover->pid, NULL, 0);
}

bool constraint_remover_trigger_and_wait(struct constraint_remover *remover,
					 const sigset_t *interrupts,
					 const struct deadline *deadline)
{
	const struct timespec pause = {.tv_nsec = REMOVER_EXIT_POLL_NS};
	int status = -1;

	constraint_remover_trigger(remover);
	while (!waitpid(remover->pid, &status, WNOHANG))
		if (deadline_passed(deadline) || sigtimedwait(interrupts, NULL, &pause) > 0)
			return false;
	return status == 0;
}

void constraint_remover_trigger(struct constraint_remover *remover)
{
	cleanup_close(&remover->socket);
	remover->socket = -1;
}

// SPDX-License-Identifier: BSD-3-Clause
/*
 * quorate-readyd: the readiness daemon, of which each node runs one (readyd/watch.h).
 *
 *	quorate-readyd daemon BASE	started by an agent (ocf/readiness_client.h)
 *	quorate-readyd alert		run by retry-resource when a resource of another provider has changed
 *
 * Pacemaker runs alerts as hacluster, which cannot use the control socket. An alert therefore writes to a FIFO, upon
 * which the daemon that has locked it reads the CIB. If there is none, the alert's process becomes one, and exits when it
 * has no failure left to clear. Only root and hacluster can create or open that FIFO.
 *
 * The daemon exits with Pacemaker or with the last resource, and restarts when its program has been replaced.
 */

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <jansson.h>
#include <libxml/parser.h>

#include "base/deadline.h"
#include "base/version.h"
#include "cluster/node_attribute.h"
#include "command/memory.h"
#include "daemon/daemon_ctl.h"
#include "daemon/handover.h"
#include "daemon/ready.h"
#include "daemon/server.h"
#include "host/launch.h"
#include "host/scope.h"
#include "ocf/call.h"
#include "ocf/readiness_client.h"
#include "readyd/requests.h"
#include "readyd/update.h"

#define LIFETIME_CHECK_INTERVAL_MS 1000
#define ALERT_DIRECTORY "/run/crm" /* Pacemaker creates it for hacluster, with mode 0750 */
#define ALERT_FIFO ALERT_DIRECTORY "/" READINESS_DAEMON ".fifo"
#define ALERT_SURVEY_DELAY_MS 500
#define ALERT_LINGER_MS 8000 /* until Pacemaker has certainly counted the failure */
#define SCOPE_TIMEOUT_MS 1000

struct readyd {
	struct watch watch;
	struct control_server *control_server;
	struct loop_timer lifetime_timer;
	int lock_fd, alert_fd;
	pid_t attrd_pid;
	struct deadline linger;
	char program[DAEMON_PROGRAM_PATH_MAX];
	struct stat program_stat;
	bool is_replaced;
};

/* Root leaves the FIFO to the owner of its directory. Returns the descriptor, or -errno. */
static int open_alert_fifo(void)
{
	AUTO_CLOSE int fd = -1;
	struct stat directory, fifo;

	if (mkfifo(ALERT_FIFO, 0600) < 0 && errno != EEXIST)
		return -errno;
	fd = open(ALERT_FIFO, O_RDWR | O_NONBLOCK | O_NOFOLLOW | O_CLOEXEC);
	if (fd < 0 || fstat(fd, &fifo) < 0 || stat(ALERT_DIRECTORY, &directory) < 0)
		return -errno;
	if (!S_ISFIFO(fifo.st_mode))
		return -EEXIST;
	if (!geteuid() && fchown(fd, directory.st_uid, directory.st_gid) < 0)
		return -errno;
	return TAKE_FD(fd);
}

static void on_alert(int fd, short events, void *data)
{
	struct readyd *daemon = data;
	char ignored[256];

	(void)!read(fd, ignored, sizeof(ignored));
	daemon->linger = deadline_in(ALERT_LINGER_MS);
	daemon->watch.change_count++;
	surveyor_notice_event(daemon->watch.surveyor, ALERT_SURVEY_DELAY_MS);
}

/* Has no effect while another daemon gets the alerts. */
static void listen_for_alerts(struct readyd *daemon)
{
	if (daemon->alert_fd < 0)
		daemon->alert_fd = open_alert_fifo();
	if (daemon->alert_fd >= 0 &&
	    (flock(daemon->alert_fd, LOCK_EX | LOCK_NB) < 0 ||
	     loop_watch(daemon->watch.loop, daemon->alert_fd, POLLIN, on_alert, daemon)))
		(void)close(TAKE_FD(daemon->alert_fd));
}

static void check_lifetime(void *data)
{
	struct readyd *daemon = data;
	struct stat now;
	const bool is_installed = !stat(daemon->program, &now);

	daemon->is_replaced = is_installed && daemon->control_server &&
			      (now.st_ino != daemon->program_stat.st_ino ||
			       now.st_dev != daemon->program_stat.st_dev);
	if (daemon->is_replaced || (!is_installed && daemon->control_server) ||
	    (kill(daemon->attrd_pid, 0) < 0 && errno == ESRCH) ||
	    (watch_is_needless(&daemon->watch) && deadline_passed(&daemon->linger)))
		loop_stop(daemon->watch.loop);
	if (daemon->alert_fd < 0)
		listen_for_alerts(daemon);
	loop_timer_set(&daemon->lifetime_timer, LIFETIME_CHECK_INTERVAL_MS);
}

static void on_sigterm(int number, void *data)
{
	loop_stop(data);
}

static int open_control_socket(struct readyd *daemon, const char *base, struct fault *fault)
{
	struct daemon_ctl ctl;
	int r = daemon_ctl_init(&ctl, base);

	if (r)
		return fault_set_errno(fault, r, "cannot use the path %s", base);
	r = daemon_find_program(READINESS_DAEMON, daemon->program, fault);
	if (!r && stat(daemon->program, &daemon->program_stat) < 0)
		r = fault_set_errno(fault, -errno, "cannot examine %s", daemon->program);
	if (!r)
		r = daemon_ctl_lock_at_startup(&ctl, &daemon->lock_fd, fault);
	if (r)
		return r;
	return control_server_open(daemon->watch.loop, ctl.socket_path, requests_receive,
				   &daemon->watch, &daemon->control_server, fault);
}

/* `base` is NULL for a daemon that an alert has started. Returns 0, or -errno with the fault set. */
static int start(struct readyd *daemon, const char *base, struct fault *fault)
{
	struct watch *watch = &daemon->watch;
	int r;

	log_init(&watch->log, READINESS_DAEMON, NULL);
	(void)unsetenv("OCF_RESOURCE_INSTANCE"); /* of the agent that has started the daemon */
	watch->node = base ? call_local_node_name() : getenv("CRM_alert_node");
	daemon->attrd_pid = node_attribute_attrd_pid();
	if (!watch->node || !daemon->attrd_pid)
		return fault_set(fault, FAULT_GENERIC, -ENOTCONN,
				 "only Pacemaker on a cluster node can start this daemon");
	r = loop_new(&watch->loop, fault);
	if (!r && base)
		r = open_control_socket(daemon, base, fault);
	if (!r)
		r = watch_start(watch, fault);
	if (r)
		return r;
	listen_for_alerts(daemon);
	loop_timer_init(&daemon->lifetime_timer, watch->loop, check_lifetime, daemon);
	loop_timer_set(&daemon->lifetime_timer, LIFETIME_CHECK_INTERVAL_MS);
	r = loop_add_signal_handler(watch->loop, SIGTERM, on_sigterm, watch->loop);
	return fault_set_errno(fault, r, "cannot set up the event loop");
}

/* In Pacemaker's own unit, an out-of-memory kill of this process would stop Pacemaker. */
static void leave_pacemaker_unit(const struct log *log)
{
	const struct deadline deadline = deadline_in(SCOPE_TIMEOUT_MS);
	struct fault fault = FAULT_INIT;

	if (!was_started_by_reexec() &&
	    systemd_scope_create_for_pid(getpid(), READINESS_DAEMON, "Quorate readiness daemon",
					 &deadline, &fault))
		log_line(log, LOG_WARNING, "%s", fault.reason);
}

static int run(struct readyd *daemon, const char *base)
{
	struct reexec_state nothing = REEXEC_STATE_INIT;
	struct fault fault = FAULT_INIT;
	const int r = start(daemon, base, &fault);

	if (!report_startup_status(r ? &fault : NULL) && r)
		(void)fprintf(stderr, READINESS_DAEMON ": %s\n", fault.reason);
	if (!r) {
		leave_pacemaker_unit(&daemon->watch.log);
		loop_run(daemon->watch.loop);
		loop_timer_clear(&daemon->lifetime_timer);
		log_line(&daemon->watch.log, LOG_INFO,
			 daemon->is_replaced ? "restarting with the new program" : "exiting");
	}
	control_server_close(&daemon->control_server);
	watch_stop(&daemon->watch);
	if (daemon->is_replaced)
		(void)reexec_daemon(&nothing, daemon->program, base);
	return r ? 1 : 0;
}

static int run_alert(struct readyd *daemon)
{
	pid_t child;

	daemon->alert_fd = open_alert_fifo();
	if (daemon->alert_fd < 0) {
		(void)fprintf(stderr, READINESS_DAEMON ": cannot open " ALERT_FIFO ": %s\n",
			      strerror(-daemon->alert_fd));
		return 1;
	}
	if (flock(daemon->alert_fd, LOCK_EX | LOCK_NB) < 0)
		return write(daemon->alert_fd, "", 1) < 0;
	child = fork();
	if (child)
		return child < 0;
	detach_this_process(READINESS_DAEMON, daemon->alert_fd, -1);
	daemon->linger = deadline_in(ALERT_LINGER_MS);
	return run(daemon, NULL);
}

static void *json_allocate(size_t size)
{
	return exit_if_alloc_failed(malloc(size));
}

int main(int argc, char **argv)
{
	struct readyd daemon = {.lock_fd = -1, .alert_fd = -1};

	if (argc == 2 && !strcmp(argv[1], "--version"))
		return printf(READINESS_DAEMON " %s\n", version_text) < 0;
	json_set_alloc_funcs(json_allocate, free);
	xmlInitParser();
	if (argc == 2 && !strcmp(argv[1], "alert"))
		return run_alert(&daemon);
	/* The surveyor's thread may still be running, so no exit handler may free what it uses. */
	if (argc == 3 && !strcmp(argv[1], "daemon"))
		_exit(run(&daemon, argv[2]));
	(void)fputs("usage: quorate-readyd daemon BASE | alert (started by Quorate's agents)\n",
		    stderr);
	return 2;
}

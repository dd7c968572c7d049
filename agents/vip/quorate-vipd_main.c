// SPDX-License-Identifier: BSD-3-Clause
/*
 * quorate-vipd: runs the connection tracker (vip/tracker.h) of a vip resource with tickle_ack=true. The
 * agent starts it and passes the resource's parameters in the environment.
 */

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "base/version.h"
#include "daemon/keeper.h"
#include "daemon/ready.h"
#include "daemon/server.h"
#include "host/privileges.h"
#include "ocf/agent.h"
#include "ocf/call.h"
#include "vip/tracker.h"

#define VIPD_JOIN_MS 2000 /* how long the agent's start waits for Corosync */

struct vipd {
	struct call call;
	struct loop *loop;
	struct loop_timer join_timeout;
	bool ready;
	struct server *server;
	struct tracker tracker;
	int lock;
};

static void vipd_report_ready(void *data)
{
	struct vipd *vipd = data;

	if (!vipd->ready)
		(void)ready_say(NULL);
	vipd->ready = true;
}

/*
 * Handles the requests "poll" and "status". The reply is the tracker's current problem, if any, and
 * otherwise the number of connections in the list received from another node.
 */
static void vipd_handle_request(struct server_request *request, const char *line, void *data)
{
	struct vipd *vipd = data;
	struct fault fault = FAULT_INIT;
	char text[48];
	int r;

	if (!strcmp(line, "poll")) {
		tracker_poll(&vipd->tracker);
	} else if (strcmp(line, "status") != 0) {
		server_answer(request, -EINVAL, "unknown request");
		return;
	}
	r = tracker_status(&vipd->tracker, &fault);
	(void)snprintf(text, sizeof(text), "inherited %zu\n", vipd->tracker.inherited.count);
	server_answer(request, r, r ? fault.reason : text);
}

static void vipd_terminate(int number, void *data)
{
	loop_stop(data);
}

/* Returns 0, or -errno with the call's fault set. */
static int vipd_open(struct vipd *vipd, const char *base)
{
	static const struct privileges needed = {
		.capabilities = PRIVILEGE(CAP_NET_RAW) | PRIVILEGE(CAP_NET_ADMIN), .sealed = true};
	struct fault *fault = &vipd->call.fault;
	struct keeper keeper;
	int r = call_init(&vipd->call, &agent, "daemon");

	if (!r)
		r = call_load(&vipd->call);
	if (r)
		return r;
	r = keeper_init(&keeper, base);
	if (!r)
		r = privileges_limit(&needed);
	if (r)
		return fault_set(fault, FAULT_GENERIC, r, "cannot initialize quorate-vipd: %s",
				 strerror(-r));
	r = keeper_hold(&keeper, &vipd->lock, fault);
	if (!r)
		r = loop_new(&vipd->loop, fault);
	if (!r)
		r = tracker_open(&vipd->tracker, vipd->loop, fault);
	if (!r)
		r = server_open(vipd->loop, keeper.socket, vipd_handle_request, vipd, &vipd->server,
				fault);
	if (r)
		return r;
	loop_timer_init(&vipd->join_timeout, vipd->loop, vipd_report_ready, vipd);
	r = loop_timer_set(&vipd->join_timeout, VIPD_JOIN_MS);
	if (!r)
		r = loop_on_signal(vipd->loop, SIGTERM, vipd_terminate, vipd->loop);
	return r ? fault_set(fault, FAULT_GENERIC, r, "cannot set up the event loop: %s",
			     strerror(-r)) :
		   0;
}

int main(int argc, char **argv)
{
	struct vipd vipd = {
		.tracker = {.call = &vipd.call, .joined = vipd_report_ready, .data = &vipd}};
	int r;

	if (argc == 2 && !strcmp(argv[1], "--version"))
		return printf("quorate-vipd %s\n", version_text) < 0;
	if (argc != 3 || strcmp(argv[1], "daemon") != 0) {
		(void)fputs("usage: quorate-vipd daemon BASE (started by ocf:quorate:vip)\n",
			    stderr);
		return 2;
	}
	r = vipd_open(&vipd, argv[2]);
	if (!r)
		loop_run(vipd.loop);
	else if (!ready_say(&vipd.call.fault))
		(void)fprintf(stderr, "quorate-vipd: %s\n", vipd.call.fault.reason);
	server_close(&vipd.server);
	tracker_close(&vipd.tracker);
	loop_free(&vipd.loop);
	call_release(&vipd.call);
	return r ? 1 : 0;
}

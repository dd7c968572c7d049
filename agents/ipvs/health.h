/* SPDX-License-Identifier: BSD-3-Clause */
/* Derives a monitor's result from its observations. The functions do no I/O. */
#pragma once

#include <stddef.h>

#include "daemon/daemon_ctl.h"
#include "ocf/role.h"

struct fault;

#define DAEMON_NEVER_RESTARTED (-1LL)
#define DAEMON_RESTART_WINDOW_S 300 /* a second daemon failure within it fails the resource */

struct health_inputs {
	enum daemon_ctl_state daemon_state;
	/* why the daemon does not answer; after a restart, why it did not answer before */
	const char *daemon_down_reason;
	const char *daemon_restart_error; /* from this monitor, or NULL */
	bool daemon_restarted;		  /* this monitor has restarted the daemon */
	long long seconds_since_restart;  /* or DAEMON_NEVER_RESTARTED */
	size_t own_services_in_kernel;	  /* counts only this resource's virtual services */
	size_t table_diff_count;
	const char *first_table_diff; /* between the kernel's table and the desired one */
	bool table_repaired;	      /* the daemon has corrected the differences */
	bool table_repair_failed;
	const char *conn_sync_problem;	     /* why connection sync is not as configured, or NULL */
	bool conn_sync_restarted;	     /* this monitor has restarted the sync daemon */
	const char *conn_sync_restart_error; /* or NULL */
	const char *kernel_setting_diff;     /* which sysctl or timeout differs, or NULL */
	bool kernel_setting_restored;	     /* this monitor has restored that sysctl or timeout */
	const char *nat_problem;	     /* which address family is not forwarded, or NULL */
	/* a virtual service that has no usable real server or fallback, or NULL */
	const char *down_service;
	/* a service that still has healthy servers, but less weight than its `quorum`; or NULL */
	const char *service_below_quorum;
	const char *service_failing_open; /* a service whose failed servers are kept, or NULL */
	const char *service_on_fallback;  /* a service that uses its fallback servers, or NULL */
	const char *quorum_loss_reason;	  /* of cluster quorum, or NULL */
	const char *unresponsive_service; /* a service that failed the test request, or NULL */
	const char *unresolved_name;	  /* a real server name that does not resolve, or NULL */
	const char *client_cert_error;	  /* why the client certificate is unusable, or NULL */
	const char *config_warning;	  /* such as a refused reload, or NULL */
	bool awaits_first_results; /* a service lacks servers, but their first checks are still running */
	long down_server_count, server_count;
	bool is_probe_action;  /* a Pacemaker probe must not start a daemon */
	bool resource_started; /* the resource's run record shows that it was started */
	bool role_is_active;   /* the role in the run record is active, not standby */
};

/*
 * Returns whether a monitor has to restart the daemon: it is dead or unresponsive, and its services
 * are still in the kernel.
 */
bool health_should_restart_daemon(const struct health_inputs *health);

bool health_should_restart_sync(const struct health_inputs *health);

bool health_should_restore_kernel_setting(const struct health_inputs *health);

bool health_needs_repair(const struct health_inputs *health);

/* Returns the resource's state. The fault is set if there is a problem to report. */
enum role_state health_decide_role_state(const struct health_inputs *health, struct fault *fault);

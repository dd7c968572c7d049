/* SPDX-License-Identifier: BSD-3-Clause */
/* The parsed parameters of an ipvs resource. params.c defines and describes them. */
#pragma once

#include <errno.h>

#include "base/inet.h"
#include "ocf/param.h"

struct fault;
struct lb_config;

struct ipvs_config {
	struct inet vip; /* exactly one of vip, fwmark and config_file is set */
	long fwmark;
	const char *port, *config_file;
	bool autoreload;
	int protocol; /* 0: tcp, 1: udp, 2: sctp */
	int family;   /* address family of a fwmark service; 0: ipv4, 1: ipv6 */
	const char *scheduler;
	long persistence;
	const char *netmask, *engine;
	const char *realservers, *fallback;
	bool quiescent, alpha, withdraw, fail_open;
	long quorum, hysteresis;
	int balance;	      /* enum lb_balance_mode */
	long long slow_start; /* milliseconds */
	int check;	      /* index into check_kind_names (balancer/registry.h) */
	const char *check_request, *check_receive, *check_host, *check_method, *check_status;
	const char *check_digest, *check_login, *check_password_file, *check_database;
	const char *check_command, *check_user, *check_ca_file, *check_type;
	struct inet check_address;
	int check_port;
	long long check_interval, check_timeout, check_retry_interval, check_warmup;
	long check_retries, check_rise;
	bool check_verify;
	long long check_lag; /* milliseconds or PARAM_UNSET */
	bool check_lag_weight;
	int check_read_only; /* required value of read_only; 0: any, 1: yes, 2: no */
	const char *sync_interface;
	long sync_id;
	struct inet sync_group;
	int sync_port;
	long sync_ttl, sync_maxlen;
	const char *notify, *nodes, *node_attribute;
	bool omega, membership;
	int no_quorum; /* action on loss of cluster quorum; 0: withdraw, 1: ignore */
	long timeout_tcp, timeout_fin, timeout_udp;
	long long drain_limit; /* milliseconds */
	long ip_forward, expire_nodest_conn, expire_quiescent_template, conn_reuse_mode;
};

#define IPVS_DAEMON "quorate-ipvsd"

/* The daemon's answer to a reload that fails or would serve less. It keeps the running configuration. */
#define RELOAD_REFUSED (-EDOM)

extern const struct param ipvs_params[];

/* Validates the parameters in combination. Returns 0, or -errno with the fault set. */
int ipvs_validate_params(const void *config, struct fault *fault);

/*
 * Reads the configuration into a struct lb_config (balancer/lb_config.h), which the caller owns. Returns
 * 0; -EINVAL with the fault set; -ENOMEM; or another -errno if a file cannot be read.
 */
int lb_config_from_params(const struct ipvs_config *config, struct lb_config *ret_lb_config,
			  struct fault *fault);

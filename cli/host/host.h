/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Facts about one node's host. They are NAME=VALUE text, so that `quorate check --facts` can report them to another
 * node. A fact that could not be determined is absent.
 *
 *	name                     the node's name
 *	clock                    when the facts were read, in milliseconds since 1970
 *	synchronised             yes or no: whether a time service synchronizes the clock
 *	file.N                   "MODE OWNER PATH" of a file that contains a secret, or "missing 0 PATH"
 *	certificate.STATE        the problem of the site's certificate; STATE is expired or expiring
 *	module.NAME              there or missing
 *	program.PATH             there or missing: a program that mysql needs for resync=backup
 *	setting.NAME             the value of that sysctl
 *	old.PID                  the name of a daemon or master process whose executable was replaced after its start
 *	service.NAME             enabled: systemd starts that nginx or database service at boot
 *	unit-enabled.RESOURCE    yes: systemd starts the unit of that resource at boot
 *	nginx-error.RESOURCE     the error with which `nginx -t` fails
 *	ports.RESOURCE           the endpoints (endpoints.h) at which the resource's server listens on this host
 *	boot-ports.UNIT          the endpoints of an enabled service or socket unit
 *	held-ports.HOLDER        the endpoints of a PID that the cluster has not started, or of an active socket unit
 *	holder-name.HOLDER       the name of that process
 *	holder-unit.HOLDER       the unit whose main process, or socket, that is
 *	networkd-drops.IFNAME    the .network file of an interface from which systemd-networkd removes foreign addresses
 *	networks.IFNAME          the addresses of such an interface, with their prefixes
 *	networkd-rules           drops: systemd-networkd removes foreign routing policy rules
 *	needrestart              the cluster services that needrestart would restart
 *	await-nodes              missing: the cluster has the recipes' dc-deadtime, but that script does not run before Pacemaker
 *	datadir.RESOURCE         the data directory that the mysql agent uses on this host
 *	data-version.RESOURCE    the MariaDB version that created or last upgraded the data directory
 *	server-version.RESOURCE  the installed MariaDB version
 *	copy-obstacle.RESOURCE   why a full copy of the database could not be installed
 *	imbalance.RESOURCE       where the braces in the configuration file of an ipvs resource do not match
 *	database-setting.N.RESOURCE  "NODE: TEXT": a setting of any of its servers that the cluster cannot cope with
 *	database-fix.N.RESOURCE  "CLIENT STATEMENT" that resolves it
 *	database-advice.N.RESOURCE, database-advice-fix.N.RESOURCE  the same for a setting that it handles
 */
#pragma once

#include "ocf/record.h"

struct addr_list;
struct cib;

/* the default of the mysql agent and of the packaged server */
#define DEFAULT_MYSQL_DATADIR "/var/lib/mysql"

/* Reads the facts of this host that concern the configured resources. */
void host_read_facts(const struct cib *cib, const char *node, struct record *facts);

/* Lists the addresses of an interface, whatever their labels, for networks.IFNAME. */
void host_list_link_addresses(const struct addr_list *addresses, int ifindex, struct buf *list);

/* The agent parameters that name a file which only root may read, terminated by NULL. */
extern const char *const secret_file_parameters[];

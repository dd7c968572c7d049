/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The only place that knows the command lines of Pacemaker's tools and the layout of the CIB, for agents and daemons.
 * Linking Pacemaker's libraries instead would tie a program to one Pacemaker release.
 *
 * A question runs a tool and blocks until the deadline at most. A daemon, or a caller that runs several tools
 * concurrently, takes a command line and starts it itself. Pacemaker is unreachable from another network namespace.
 *
 * Add each new question about the CIB to tests/conformance/test-library-pacemaker-questions. A question that needs
 * a model of the CIB belongs to quorate (ocf/cluster_query.h).
 */
#pragma once

struct buf;
struct deadline;

/* Questions ------------------------------------------------------------------------------------ */

/* Compare an answer with the one value that justifies the action, so that it is clear what happens without an answer. */
enum pacemaker_answer {
	PACEMAKER_UNKNOWN, /* the tool is missing, failed or timed out, or a name cannot be quoted */
	PACEMAKER_NO,
	PACEMAKER_YES,
};

/* A `resource` may be an instance of a clone, such as "db:1"; the question is then about "db". */

/* Is the path inside the directory of a Filesystem resource that runs on one node at a time? */
enum pacemaker_answer pacemaker_path_is_on_shared_storage(const char *path,
							  const struct deadline *deadline);

/* Is the resource configured, with an agent of that name? */
enum pacemaker_answer pacemaker_resource_has_type(const char *resource, const char *type,
						  const struct deadline *deadline);

/* Is `parent` a clone or group that contains the resource? */
enum pacemaker_answer pacemaker_resource_is_within(const char *resource, const char *parent,
						   const struct deadline *deadline);

/* Does a resource have a positive priority? If so, appends the ID of the first one with the highest. */
enum pacemaker_answer pacemaker_find_top_priority(const struct deadline *deadline, struct buf *id);

/* Does the resource run anywhere? If so, appends those nodes, one per line. */
enum pacemaker_answer pacemaker_locate(const char *resource, const struct deadline *deadline,
				       struct buf *nodes);

/* Has Pacemaker fenced the node, or seen it shut down? */
enum pacemaker_answer pacemaker_node_is_down(const char *node, const struct deadline *deadline);

/* Is fencing enabled, as it is by default? */
enum pacemaker_answer pacemaker_fencing_is_enabled(const struct deadline *deadline);

/* Is the node in the local partition? A failed node remains a member until Corosync's timeout. */
enum pacemaker_answer pacemaker_node_is_member(const char *node, const struct deadline *deadline);

/* Does the node's controller reply within two seconds? Silence proves nothing, so the answer is never no. */
enum pacemaker_answer pacemaker_controller_responds(const char *node,
						    const struct deadline *deadline);

/*
 * Waits until Corosync has passed a message to every member, or has dropped those that it cannot reach. Gives up
 * silently at the deadline.
 */
void pacemaker_await_stable_membership(const struct deadline *deadline);

#define PACEMAKER_FENCING_TIMEOUT_S 60 /* the default of stonith-timeout */
#define PACEMAKER_SLOW_FENCING_S 300 /* the longest timeout that the recipes give a fence device */

/*
 * Is a request of `self` to fence `peer` pending? A failed request of its controller counts for another
 * PACEMAKER_FENCING_TIMEOUT_S, unless `peer` has been fenced since. It counts for up to PACEMAKER_SLOW_FENCING_S
 * while a request of `peer` to fence `self` is listed as pending.
 */
enum pacemaker_answer pacemaker_fencing_is_unsettled(const char *peer, const char *self,
						     const struct deadline *deadline);

/* Command lines -------------------------------------------------------------------------------- */

/* It borrows the strings from which it was built. */
struct pacemaker_command {
	const char *tool; /* for messages; it may differ from argv[0] */
	const char *argv[12];
};

/*
 * Runs a program that queries Pacemaker like spawn_run(), but without the resource's parameters, which may be secret,
 * in its environment. It is killed if the caller dies.
 */
int pacemaker_run(const char *const argv[], const struct deadline *deadline, struct buf *output,
		  int *ret_status);

/* Returns that environment, in which only the node's name remains; or NULL without memory. Free only the array. */
const char **pacemaker_environment(void);

/* Returns whether the exit code of a query for an attribute or option means that it is not set. */
bool pacemaker_exit_means_unset(int exit_code);

/* Sets a transient attribute of the local node, or deletes it if the value is NULL or "". */
struct pacemaker_command pacemaker_cmd_set_attribute(const char *name, const char *value);

/* Sets an attribute that stays out of the CIB, or deletes it if the value is NULL. A NULL node is the local one. */
struct pacemaker_command pacemaker_cmd_set_private_attribute(const char *name, const char *value,
							     const char *node);

/* Writes all transient attributes to the CIB again. Those that are up to date there cause no change. */
struct pacemaker_command pacemaker_cmd_rewrite_attributes(void);

/* These print lines for node_attribute_parse_next(). A NULL node is the local one. */
struct pacemaker_command pacemaker_cmd_get_attribute(const char *name, const char *node);
struct pacemaker_command pacemaker_cmd_get_attribute_of_all(const char *name);

/* Cluster options. The query prints only the value. */
struct pacemaker_command pacemaker_cmd_set_option(const char *name, const char *value);
struct pacemaker_command pacemaker_cmd_get_option(const char *name);

/* Prints 1 if the local partition has quorum, otherwise 0. Newer releases then also exit with an error. */
struct pacemaker_command pacemaker_cmd_get_quorum(void);

/* Prints the nodes of the local partition, separated by spaces. */
struct pacemaker_command pacemaker_cmd_list_members(void);

/* Prints the actions that the scheduler would choose now. It changes nothing. */
struct pacemaker_command pacemaker_cmd_show_next_transition(void);

/* Cuts the node on which the primitive is to be promoted out of that output. Returns NULL if there is none. */
const char *pacemaker_parse_promoted_node(char *output, const char *resource);

/*
 * Reports a failure of the resource on the node, as a failed monitor would. Between a cleanup and the next probe, it
 * succeeds without a report, and leaves the failure to that probe.
 */
struct pacemaker_command pacemaker_cmd_fail_resource(const char *resource, const char *node);

/* Clears the failures of one primitive, but not those of its group. A NULL node means all nodes. */
struct pacemaker_command pacemaker_cmd_clear_failures(const char *resource, bool is_cloned,
						      const char *node);

/* Has Pacemaker probe one primitive on the node again. That also clears its failures there. */
struct pacemaker_command pacemaker_cmd_refresh(const char *resource, bool is_cloned,
					       const char *node);

/* Prints XML with the parameters that the resource has on that node, after the evaluation of rules. */
struct pacemaker_command pacemaker_cmd_get_digests(const char *resource, const char *node);

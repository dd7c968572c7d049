// SPDX-License-Identifier: BSD-3-Clause

#include "cluster/node.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/attr.h"
#include "base/fault.h"
#include "cluster/cmap_session.h"

#define NODE_CMAP_KEY_MAX 64

static int node_list_set_fault(cs_error_t error, struct fault *fault)
{
	const bool missing = error == CS_ERR_NOT_EXIST;

	if (error == CS_ERR_NO_MEMORY || error == CS_ERR_ACCESS)
		return fault_set_errno(fault, error == CS_ERR_ACCESS ? -EACCES : -ENOMEM,
				       "cannot read the corosync node list");
	return fault_set(fault, FAULT_GENERIC, missing ? -ENOENT : -ENOTCONN,
			 "cannot read the corosync node list: %s",
			 missing ? "corosync.conf needs a nodelist with a nodeid for each node" :
				   "corosync does not answer");
}

static void read_cmap_string(cmap_handle_t cmap, const char *key, char text[256])
{
	AUTO_FREE char *value = NULL;

	(void)snprintf(text, 256, "%s", cmap_get_string(cmap, key, &value) == CS_OK ? value : "");
}

/* Reads one nodelist entry. Returns false if there is none at this index. */
static bool node_read(cmap_handle_t cmap, unsigned index, struct node *node)
{
	char key[NODE_CMAP_KEY_MAX];

	(void)snprintf(key, sizeof(key), "nodelist.node.%u.nodeid", index);
	if (cmap_get_uint32(cmap, key, &node->id) != CS_OK || !node->id)
		return false;
	(void)snprintf(key, sizeof(key), "nodelist.node.%u.name", index);
	read_cmap_string(cmap, key, node->name);
	for (unsigned int link = 0; link <= NODE_EXTRA_LINKS_MAX; link++) {
		(void)snprintf(key, sizeof(key), "nodelist.node.%u.ring%u_addr", index, link);
		read_cmap_string(cmap, key, link ? node->extra_addresses[link - 1] : node->address);
	}
	return true;
}

static cs_error_t node_list_read_cmap(cmap_handle_t cmap, void *data)
{
	struct node_list *list = data;
	uint32_t local = COROSYNC_NODES_MAX;

	list->nodes = calloc(COROSYNC_NODES_MAX, sizeof(struct node));
	if (!list->nodes)
		return CS_ERR_NO_MEMORY;
	(void)cmap_get_uint32(cmap, "nodelist.local_node_pos", &local);
	for (unsigned index = 0; index < COROSYNC_NODES_MAX; index++) {
		struct node *node = &list->nodes[list->count];

		if (!node_read(cmap, index, node))
			continue;
		if (index == local) {
			list->local_id = node->id;
			if (!node->name[0])
				(void)gethostname(node->name, sizeof(node->name) - 1);
		}
		list->count++;
	}
	return list->local_id ? CS_OK : CS_ERR_NOT_EXIST;
}

int node_list_read(struct node_list *list, struct fault *fault)
{
	AUTO_NODE_LIST struct node_list found = NODE_LIST_INIT;
	const cs_error_t error = cmap_run_in_session(node_list_read_cmap, &found);

	if (error != CS_OK)
		return node_list_set_fault(error, fault);
	node_list_release(list);
	*list = found;
	found = NODE_LIST_INIT;
	return 0;
}

void node_list_release(struct node_list *list)
{
	free(list->nodes);
	*list = NODE_LIST_INIT;
}

const struct node *node_by_id(const struct node_list *list, uint32_t id)
{
	for (size_t i = 0; i < list->count; i++)
		if (list->nodes[i].id == id)
			return &list->nodes[i];
	return NULL;
}

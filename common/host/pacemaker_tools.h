/* SPDX-License-Identifier: BSD-3-Clause */
/* The paths and exit codes of Pacemaker's tools. Use them through cluster/pacemaker.h. */
#pragma once

#define ATTRD_UPDATER_PATH "/usr/sbin/attrd_updater"
#define CIBADMIN_PATH "/usr/sbin/cibadmin"
#define CRMADMIN_PATH "/usr/sbin/crmadmin"
#define CRM_ATTRIBUTE_PATH "/usr/sbin/crm_attribute"
#define CRM_NODE_PATH "/usr/sbin/crm_node"
#define CRM_RESOURCE_PATH "/usr/sbin/crm_resource"
#define CRM_SIMULATE_PATH "/usr/sbin/crm_simulate"
#define STONITH_ADMIN_PATH "/usr/sbin/stonith_admin"

#define CRM_EX_CONFIG 78
#define CRM_EX_NOSUCH 105

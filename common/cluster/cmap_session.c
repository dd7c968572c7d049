// SPDX-License-Identifier: BSD-3-Clause

#include "cluster/cmap_session.h"

#include <pthread.h>

/* Its holder blocks only while corosync does not answer, when every other session would, too. */
static pthread_mutex_t cmap_session_mutex = PTHREAD_MUTEX_INITIALIZER;

cs_error_t cmap_run_in_session(cs_error_t (*read)(cmap_handle_t cmap, void *data), void *data)
{
	cmap_handle_t cmap;
	cs_error_t error;

	(void)pthread_mutex_lock(&cmap_session_mutex);
	error = cmap_initialize(&cmap);
	if (error == CS_OK) {
		error = read ? read(cmap, data) : CS_OK;
		(void)cmap_finalize(cmap);
	}
	(void)pthread_mutex_unlock(&cmap_session_mutex);
	return error;
}

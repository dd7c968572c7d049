// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/daemon/local_copy.h"

#include <errno.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "base/fault.h"
#include "base/file.h"
#include "rsync/config.h"
#include "rsync/daemon/setup.h"
#include "rsync/state/guard.h"

#define LOCAL_COPY_PARENT "/var/lib/quorate" /* parent of LEDGER_DIRECTORY */
#define LOCAL_COPY_SAVE_MS 1000
#define LOCAL_COPY_SEQUENCE_ALL INT64_MAX

int local_copy_load(struct local_copy *copy, struct instance *instance, struct fault *fault)
{
	const char *directory = ledger_directory();
	const char *name = strrchr(instance->record_path, '/') + 1;
	int r = 0;

	copy->instance = instance;
	if (!strcmp(directory, LEDGER_DIRECTORY))
		r = file_directory(LOCAL_COPY_PARENT);
	if (!r)
		r = file_directory(directory);
	if (r)
		return fault_set(fault, FAULT_GENERIC, r,
				 "cannot create the state directory %s: %s", directory,
				 strerror(-r));
	r = ledger_path(name, instance->config->directory, copy->ledger_path);
	if (r)
		return fault_set(fault, FAULT_GENERIC, r,
				 "cannot build the state file's path for %s: %s", name,
				 strerror(-r));
	r = ledger_load(copy->ledger_path, &copy->ledger, fault);
	if (r == -EBADMSG) { /* the daemon still runs, so that the administrator can use "accept" */
		log_line(&instance->log, LOG_ERR, "%s", fault->reason);
		*fault = FAULT_INIT;
		copy->damaged = true;
		r = 0;
	}
	/* The source of a generation has all of its changes, including those after the last save. */
	if (!r && copy->ledger.source)
		copy->ledger.sequence = LOCAL_COPY_SEQUENCE_ALL;
	return r;
}

static void local_copy_save_now(void *data)
{
	local_copy_save(data);
}

void local_copy_begin(struct local_copy *copy)
{
	loop_timer_init(&copy->save, copy->instance->loop, local_copy_save_now, copy);
	copy->instance->setting.history = &copy->history;
	copy->history.source_until = copy->ledger.source_until;
}

void local_copy_end(struct local_copy *copy)
{
	if (copy->save.set)
		local_copy_save(copy);
	history_release(&copy->history);
}

void local_copy_save(struct local_copy *copy)
{
	int r;

	/* A corrupt state file is left in place for the administrator to inspect. */
	r = copy->damaged ? 0 : ledger_save(copy->ledger_path, &copy->ledger);
	loop_timer_clear(&copy->save);
	if (r)
		log_line(&copy->instance->log, LOG_ERR, "cannot write state file %s: %s",
			 copy->ledger_path, strerror(-r));
}

void local_copy_save_soon(struct local_copy *copy)
{
	if (!copy->save.set)
		(void)loop_timer_set(&copy->save, LOCAL_COPY_SAVE_MS);
}

bool local_copy_check(struct local_copy *copy)
{
	const struct rsync_config *config = copy->instance->config;
	const bool unfit_before = copy->unfit, empty_before = copy->empty;
	const struct guard_anchor none = {.set = false};
	struct fault fault = FAULT_INIT;
	struct guard_view view;
	int r = guard_inspect(config, &none, &view, &fault);

	view.empty = guard_is_empty(config->directory, &copy->instance->filter);
	if (copy->damaged)
		r = fault_set(
			&fault, FAULT_GENERIC, -ESTALE,
			"the state file is damaged: if the replicated directory is valid, run quorate-rsync accept (file: %s)",
			copy->ledger_path);
	else if (!r && !(config->mode == CONFIG_SNAPSHOT && !view.there))
		r = guard_check_source(config, &view, copy->ledger.generation, &fault);
	copy->unfit = r != 0;
	copy->empty = !r && !copy->ledger.generation && (!view.there || view.empty);
	if (copy->unfit)
		(void)snprintf(copy->text, sizeof(copy->text), "%.150s", fault.reason);
	else if (unfit_before)
		copy->text[0] = '\0';
	return unfit_before != copy->unfit || empty_before != copy->empty;
}

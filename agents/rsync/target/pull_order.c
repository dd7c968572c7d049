// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/pull_order.h"

#include "base/attr.h"
#include "daemon/child.h"
#include "rsync/config.h"
#include "rsync/process/argv.h"
#include "rsync/process/report.h"
#include "rsync/state/filter.h"
#include "rsync/state/setting.h"
#include "rsync/target/transport.h"
#include "rsync/target/stage.h"

#define PULL_RSYNC "/usr/bin/rsync"

bool pull_has_list(const struct pull_order *order)
{
	return order->kind != PULL_SCAN;
}

static bool pull_is_dry(const struct pull_order *order, const struct pull_run *run)
{
	return run->manner == PULL_SIZING || order->kind == PULL_SCAN ||
	       order->kind == PULL_COMPARE || order->kind == PULL_MEASURE;
}

static void pull_argv_attributes(const struct rsync_config *config, struct argv *argv)
{
	/* Compare nanoseconds, or two edits of the same size within one second would look equal. */
	argv_add(argv, "--modify-window=-1");
	argv_add(argv, "-lptD");
	/*
	 * Directory times are not replicated, because excluded local files make them differ from
	 * the source's.
	 */
	argv_add(argv, "--omit-dir-times");
	if (config->owner) {
		argv_add(argv, "-go");
		argv_add(argv, "--numeric-ids");
	}
	if (config->acls)
		argv_add(argv, "--acls");
	if (config->xattrs)
		argv_add(argv, "--xattrs");
	if (config->hard_links) {
		argv_add(argv, "--hard-links");
		/* With hard links, an incremental dry run can stall until rsync's timeout. */
		argv_add(argv, "--no-inc-recursive");
	}
}

static void pull_argv_kind(const struct pull_order *order, const struct pull_run *run,
			   struct argv *argv)
{
	static const char *const words[][5] = {
		/* Without -r, a listed directory comes without its contents. -ii lists unchanged paths too. */
		[PULL_PATHS] = {"--ignore-missing-args", "--force", "--sparse", "-ii",
				"--info=stats1"},
		[PULL_SCAN] = {"--recursive", "--stats", "--delete", "--force"},
		[PULL_COMPARE] = {"--ignore-missing-args", "--force"},
		[PULL_MEASURE] = {"--ignore-missing-args", "--force"},
	};

	for (size_t i = 0; i < ARRAY_SIZE(words[0]) && words[order->kind][i]; i++)
		argv_add(argv, words[order->kind][i]);
	if (pull_is_dry(order, run))
		argv_add(argv, "--dry-run");
	if (pull_has_list(order)) {
		argv_add(argv, "--files-from=-");
		argv_add(argv, "--from0");
	}
	if (run->manner == PULL_BY_CONTENT)
		argv_add(argv, "--checksum");
	if (run->limit) {
		argv_addf(argv, "--max-size=%llu", (unsigned long long)run->limit);
		argv_add(argv, "--info=skip1");
	}
}

/*
 * For a pass, --temp-dir is relative, because rsync resolves an absolute path four times per file.
 */
static void pull_argv_places(const struct rsync_config *config, const struct pull_order *order,
			     struct argv *argv)
{
	argv_add(argv, order->own ? "--temp-dir=" CHILD_PLACE : "--temp-dir=" STAGE_TEMPORARY);
	if (config->partial)
		argv_add(argv, "--partial-dir=" CHILD_PLACE "/" STAGE_PARTIAL);
}

void pull_argv_filter(const struct filter *filter, struct argv *argv)
{
	for (size_t i = 0; i < filter->count; i++) {
		const struct filter_rule *rule = &filter->rules[i];

		argv_addf(argv, "--filter=%s %s%s", rule->include ? "+" : "-", rule->pattern,
			  rule->directory ? "/" : "");
	}
}

int pull_argv(const struct setting *setting, const struct pull_order *order,
	      const struct pull_run *run, struct argv *argv)
{
	const struct rsync_config *config = setting->config;

	argv_add(argv, PULL_RSYNC);
	argv_add(argv, "--one-file-system");
	pull_argv_attributes(config, argv);
	pull_argv_kind(order, run, argv);
	argv_add(argv, order->kind == PULL_MEASURE || run->manner == PULL_SIZING ?
			       "--out-format=" REPORT_FORMAT_SIZED :
		       config->hard_links ? "--out-format=" REPORT_FORMAT_LINKED :
					    "--out-format=" REPORT_FORMAT);
	/* Two rsync processes share the pipe, and block buffering would mix their lines. */
	argv_add(argv, "--outbuf=Line");
	argv_add(argv, "--no-motd");
	if (!pull_is_dry(order, run))
		pull_argv_places(config, order, argv);
	if (config->bwlimit)
		argv_addf(argv, "--bwlimit=%ld", config->bwlimit);
	/* The source's watcher has filtered the paths of a list; rsync does not filter them. */
	if (!pull_has_list(order))
		pull_argv_filter(setting->filter, argv);
	transport_argv(setting, &order->source, order->port, run->silent, argv);
	/* rsync before 3.5 would prefix a relative destination with its working directory's path. */
	argv_addf(argv, CHILD_PLACE "/%s/",
		  order->kind != PULL_PATHS ? "." :
		  order->own		    ? STAGE_OF_LANE :
					      STAGE_OF_PASS);
	return argv_error(argv);
}

// SPDX-License-Identifier: BSD-3-Clause

#include "cli/alert/outage.h"

#include <fcntl.h>
#include <glob.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "cli/timeline/logs.h"
#include "cli/timeline/timestamp.h"
#include "command/memory.h"

/* Only its daemons' messages are a sign of life: pacemakerd logs before it announces its start, and so do the tools. */
void log_scan_line(struct log_scan *scan, const char *line, long long log_mtime)
{
	struct timestamp stamp;
	long long time;

	if (!timestamp_parse(line, log_mtime, &stamp))
		return;
	time = timestamp_epoch_ms(&stamp) / 1000;
	if (!strstr(line, " pacemakerd ")) {
		if (strstr(line, " pacemaker-"))
			scan->alive_at = time;
	} else if (strstr(line, ": Starting Pacemaker ")) {
		*scan = (struct log_scan){.restart = {.stopped_at = scan->alive_at,
						      .started_at = time,
						      .was_unclean = !scan->is_shutting_down}};
	} else if (strstr(line, ": Shutting down Pacemaker") ||
		   strstr(line, ": Shutdown complete")) {
		scan->is_shutting_down = true;
		scan->alive_at = time;
	}
}

/* The log's directory belongs to hacluster, so only a regular file is read. */
static void scan_file(struct log_scan *scan, const char *path)
{
	const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
	char line[LOGS_LINE_MAX];
	struct stat status;
	gzFile file;

	if (fd < 0)
		return;
	file = !fstat(fd, &status) && S_ISREG(status.st_mode) ? gzdopen(fd, "r") : NULL;
	if (!file) {
		(void)close(fd);
		return;
	}
	while (logs_read_line(file, line))
		log_scan_line(scan, line, status.st_mtime);
	(void)gzclose(file);
}

static void scan_newest_rotated_copy(struct log_scan *scan, const char *path)
{
	AUTO_BUF struct buf pattern = BUF_INIT;
	glob_t files = {.gl_pathc = 0};
	struct stat status, newest = {.st_mtime = 0};
	const char *found = NULL;

	buf_addf(&pattern, "%s[-.][0-9]*", path);
	if (glob(buf_text_or_exit(&pattern), 0, NULL, &files))
		return;
	for (size_t i = 0; i < files.gl_pathc; i++)
		if (!lstat(files.gl_pathv[i], &status) && status.st_mtime >= newest.st_mtime) {
			newest = status;
			found = files.gl_pathv[i];
		}
	if (found)
		scan_file(scan, found);
	globfree(&files);
}

struct restart restart_read(const char *log_path, long long running_at)
{
	struct log_scan scan = {.alive_at = 0};
	struct restart *restart = &scan.restart;

	scan_file(&scan, log_path);
	if (!restart->stopped_at) {
		scan = (struct log_scan){.alive_at = 0};
		scan_newest_rotated_copy(&scan, log_path);
		scan_file(&scan, log_path);
	}
	if (restart->started_at < restart->stopped_at || running_at > time(NULL))
		restart->started_at = 0;
	else if (restart->started_at < running_at)
		restart->stopped_at = 0;
	return *restart;
}

void outage_add_node(struct outage_evidence *evidence, const struct restart *restart)
{
	if (!restart->stopped_at) {
		evidence->has_other_node = true;
		return;
	}
	evidence->restarted_nodes++;
	if (restart->stopped_at > evidence->last.stopped_at ||
	    (restart->stopped_at == evidence->last.stopped_at && restart->was_unclean))
		evidence->last = *restart;
	if (restart->started_at)
		evidence->first_started_at =
			MIN(evidence->first_started_at ?: restart->started_at, restart->started_at);
}

/* Half of the nodes, with a quorum device, may have kept serving until just before the others started. */
bool outage_is_decidable(const struct outage_evidence *evidence)
{
	return evidence->has_other_node ||
	       (evidence->restarted_nodes >= evidence->online_nodes &&
		2 * evidence->restarted_nodes > evidence->configured_nodes);
}

bool outage_describe(const struct outage_evidence *evidence, struct buf *text)
{
	const long long started_at = evidence->first_started_at;
	char date[TIMESTAMP_TEXT_MAX];

	if (evidence->has_other_node || !evidence->last.was_unclean ||
	    (started_at && started_at < evidence->last.stopped_at))
		return false;
	buf_addf(text,
		 "the whole cluster was down after a power loss or crash (last seen running %s",
		 timestamp_format_utc(evidence->last.stopped_at, date));
	if (started_at)
		buf_addf(text, ", started again %s", timestamp_format_utc(started_at, date));
	buf_adds(text, ")");
	return true;
}

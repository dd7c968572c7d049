# SPDX-License-Identifier: BSD-3-Clause
"""What the users of a replicated directory were told, and which contents are therefore correct.

The journal contains one JSON object per line. Times are seconds since 1970, and paths are relative to the directory.
A digest of None means that the path does not exist. Each line of the busy log counts as a path, "log#NUMBER".

    begin   id, time, and path and digest, or the prefix of the paths that an administrator changes
    ack     id, time, node; for a prefix also files, the digests of all its paths afterwards
    read    path, digest, start, time
    crash   node, time
"""

import bisect
import json
import os
import time
from collections import defaultdict
from dataclasses import dataclass, field
from typing import Any

Digest = str | None

LARGE_FILE = 16 << 20
# docs/rsync.md: a failover can lose "the last moments", and failed transfers make a target outdated after 5 s.
LAST_MOMENTS = 10.0
# A node syncs every 30 s. That bounds the loss if the next source has lost power too.
UNSYNCED = 35.0


def record(journal: str, kind: str, **fields: Any) -> None:
    descriptor = os.open(journal, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o600)
    os.write(descriptor, json.dumps({"kind": kind, "time": time.time(), **fields}).encode() + b"\n")
    os.close(descriptor)


@dataclass
class Change:
    start: float
    prefix: str | None
    large: bool
    files: dict[str, Digest] = field(default_factory=dict)
    end: float | None = None  # None: it was not acknowledged, and may take effect at any time
    node: str = ""
    may_be_lost: bool = False
    may_be_damaged: bool = False


class History:
    """The changes of a journal. transfer_seconds is the time that the large files need to reach a target."""

    def __init__(self, journal: str, transfer_seconds: float, snapshots: bool) -> None:
        self.transfer_seconds, self.snapshots = transfer_seconds, snapshots
        self.writes: dict[str, list[Change]] = defaultdict(list)
        self.deployments: list[Change] = []
        self.reads: list[dict[str, Any]] = []
        changes: dict[str, Change] = {}
        crashes: list[tuple[float, str]] = []
        with open(journal, encoding="utf-8") as lines:
            entries = [json.loads(line) for line in lines if line.endswith("\n")]
        for entry in entries:
            if entry["kind"] == "begin":
                changes[entry["id"]] = self._begin(entry)
            elif entry["kind"] == "ack":
                change = changes[entry["id"]]
                change.end, change.node = entry["time"], entry["node"]
                change.files.update(entry.get("files", {}))
            elif entry["kind"] == "read":
                self.reads.append(entry)
            else:
                crashes.append((entry["time"], entry["node"]))
        acknowledged = sorted((one for one in changes.values() if one.node), key=lambda one: one.end or 0)
        for when, node in crashes:
            crashed = {other for time_, other in crashes if abs(time_ - when) < 5}
            self._excuse(acknowledged, when, node, crashed)

    def _begin(self, entry: dict[str, Any]) -> Change:
        change = Change(entry["time"], entry.get("prefix"), entry.get("size", 0) > LARGE_FILE or "prefix" in entry)
        if change.prefix is None:
            change.files[entry["path"]] = entry["digest"]
            change.large |= entry["path"].startswith("log#")
            self.writes[entry["path"]].append(change)
        else:
            self.deployments.append(change)
        return change

    def _excuse(self, changes: list[Change], when: float, node: str, crashed: set[str]) -> None:
        """Marks the changes that the crash may lose. It loses none unless the node was the last to acknowledge one."""
        count = bisect.bisect(changes, when, key=lambda one: one.end or 0)
        if count == 0 or changes[count - 1].node != node:
            return
        last = changes[count - 1].end or 0
        successor_crashed = count == len(changes) or changes[count].node in crashed
        for change in changes[:count]:
            age = last - (change.end or 0)
            if change.node != node:
                continue
            if successor_crashed and age <= UNSYNCED:
                change.may_be_lost = change.may_be_damaged = True
            elif age <= LAST_MOMENTS + (self.transfer_seconds if change.large or self.snapshots else 0):
                change.may_be_lost = True

    def paths(self) -> set[str]:
        return set(self.writes).union(*(one.files for one in self.deployments))

    def correct(self, path: str, since: float, until: float) -> set[Digest] | None:
        """Returns the digests that the path may have had at some time in that period, or None if any is possible."""
        changes = self.writes.get(path, []) + [one for one in self.deployments if path.startswith(one.prefix or "")]
        changes = sorted((one for one in changes if one.start <= until), key=lambda one: one.start)
        digests = {one.files.get(path) for one in changes if one.end is None}
        for change in reversed(changes):
            settled = change.end is not None and change.end < since and not change.may_be_lost
            if change.may_be_damaged or (change.prefix is not None and not settled):
                return None
            digests.add(change.files.get(path))
            if settled:
                return digests
        return digests | {None}

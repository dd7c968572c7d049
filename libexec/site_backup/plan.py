# SPDX-License-Identifier: BSD-3-Clause
# A message is one string, so that grep finds it.
# flake8: noqa: E501
"""Chooses the backups for a restore."""

import time
from typing import Any, Dict, List, NamedTuple, Optional

from .programs import Failure, format_time
from .repository import MANIFEST_PART, Repository, Snapshot, lacks_part, with_current_ids
from .schedule import is_in_future
from .server import DIALECTS

Json = Dict[str, Any]


class DatabasePlan(NamedTuple):
    backup: str
    database: Json  # the entry in that backup's manifest
    logs: Optional[Json] = None
    logs_description: str = ""

    @property
    def is_physical(self) -> bool:
        return "physical" in self.database

    @property
    def data(self) -> Json:
        data: Json = self.database["physical" if self.is_physical else "dump"]
        return data

    def describe(self) -> str:
        return f"the {'physical backup' if self.is_physical else 'dump'} of {self.backup}{self.logs_description}"

    def warnings(self) -> List[str]:
        return list(self.data.get("warnings", []))


class Catalog:
    """The complete backups. A manifest is read only when it is needed."""

    def __init__(self, repository: Repository) -> None:
        self.repository = repository
        self.snapshots = repository.snapshots()
        self.backups = [snapshot for snapshot in self.snapshots if snapshot.part == MANIFEST_PART]
        self.manifests: Dict[Snapshot, Json] = {}
        if not self.backups:
            raise Failure("the repository contains no complete backup")

    def manifest(self, backup: Snapshot) -> Json:
        if backup not in self.manifests:
            self.manifests[backup] = with_current_ids(self.repository.read_manifest(backup), self.snapshots)
        return self.manifests[backup]

    def require_stored(self, backup: str, name: str, part: Json) -> None:
        """restic's own check does not notice that a snapshot has been deleted."""
        if lacks_part(part, self.snapshots):
            raise Failure(f"the backup {backup} has lost its snapshot of {name}; name another backup from site-backup list")

    def choose(self, name: str, before: Optional[int]) -> Json:
        """Returns the manifest of the named backup, or else of the first that started after that time, or else of the last."""
        if name:
            chosen = [backup for backup in self.backups if backup.backup == name]
            if not chosen:
                raise Failure(f"the repository contains no complete backup named {name}; see site-backup list")
        else:
            chosen = [backup for backup in self.backups if before is not None and backup.started >= before] or self.backups[-1:]
            if is_in_future(chosen[0].started, time.time()):
                raise Failure(f"the backup {chosen[0].backup} is dated in the future, so it may not be the latest; correct this machine's clock, or name a backup from site-backup list")
        return self.manifest(chosen[0])

    def plan_database(self, resource: str, manifest: Json, before: Optional[int], base_name: str) -> DatabasePlan:
        """A recovery starts from the last backup before the time that some logs continue. It prefers one that matches its position."""
        if before is None:
            plan = DatabasePlan(manifest["id"], manifest["databases"][resource])
            self.require_stored(plan.backup, resource, plan.data)
            return plan
        plans: List[DatabasePlan] = []
        failures: List[Failure] = []
        for backup in reversed([backup for backup in self.backups if backup.started < before and base_name in ("", backup.backup)]):
            base = DatabasePlan(backup.backup, self.manifest(backup)["databases"].get(resource))
            if not base.database or base.data["time"] >= before:
                continue
            try:
                self.require_stored(base.backup, resource, base.data)
                plans.append(self.plan_replay(resource, base, before))
            except Failure as failure:
                failures.append(failure)
                continue
            if not base.data.get("unstable"):
                return plans[-1]
        if plans:
            return plans[0]
        raise failures[0] if failures else Failure(f"cannot recover {resource} to {format_time(before)}: the repository contains no earlier dump or physical backup{base_name and f' named {base_name}'}")

    def plan_replay(self, resource: str, base: DatabasePlan, before: int) -> DatabasePlan:
        """A node's logs start anew after a full copy, so the next backup does not always have the ones that are needed."""
        server = base.database["server"]
        reason = "no backup was made after that time; if the cluster still runs, make one with site-backup run"
        for backup in [backup for backup in self.backups if backup.backup >= base.backup]:
            database = self.manifest(backup)["databases"].get(resource)
            if not database or database["server"] != server or database["logs"]["time"] < before:
                continue
            logs = database["logs"]
            if not lacks_part(logs, self.snapshots) and DIALECTS[server].logs_continue(base.data["position"], logs["before"], logs["after"]):
                return base._replace(logs=logs, logs_description=f" and the binary logs of {backup.backup} before {format_time(before)}")
            reason = f"no later backup has binary logs that reach back to {base.backup}; make one on another node, or restore that backup without a time"
        raise Failure(f"cannot recover {resource} to {format_time(before)}: {reason}")

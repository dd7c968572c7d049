# SPDX-License-Identifier: BSD-3-Clause
# A message is one string, so that grep finds it.
# flake8: noqa: E501
"""Restores databases and replicated directories onto a machine that has neither data nor a cluster."""

import os
import tempfile
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import List, NamedTuple, Optional

from . import binlog
from .directories import has_content, require_trusted_path, restore_directory
from .dump_restore import drop_databases, load_dump
from .physical_restore import require_suitable_server, restore_physical_backup
from .plan import Catalog, DatabasePlan
from .programs import Failure, warn
from .record import without_running_backup
from .replay import TEMPORARY_DIRECTORY
from .repository import Repository
from .server import SYSTEM_SCHEMAS, Server

# Lists the resources of a restore that has not finished, one per line. The Ansible role refuses a node that has it.
UNFINISHED = Path("/var/lib/quorate/restore-unfinished")
CIB = Path("/var/lib/pacemaker/cib/cib.xml")
DISABLED_EVENTS = "SELECT CONCAT(event_schema, '.', event_name) FROM information_schema.events WHERE status != 'ENABLED'"


class Request(NamedTuple):
    backup: str
    before: Optional[int]
    base: str
    resources: List[str]
    socket: str
    again: bool
    dry_run: bool


def connect(socket: str) -> Server:
    try:
        return Server(socket)
    except Failure as failure:
        raise Failure(f"a restore needs a running database server without tables, which root can use without a password: {failure}") from failure


def require_blank_server(server: Server, plan: DatabasePlan, may_replace: bool) -> None:
    if server.dialect.name != plan.database["server"]:
        raise Failure(f"the backup is of {plan.database['server']}, but this machine runs {server.dialect.name}")
    if plan.is_physical:
        require_suitable_server(server, plan.database["release"], plan.data)
    used = server.column(f"SELECT DISTINCT table_schema FROM information_schema.tables WHERE table_schema NOT IN {SYSTEM_SCHEMAS} ORDER BY 1")
    if used and not may_replace:
        raise Failure(f"refusing to restore: the database server already contains {', '.join(used)}")


def fetch_logs(repository: Repository, plan: DatabasePlan, before: Optional[int], stack: ExitStack) -> Optional[binlog.Selection]:
    if not plan.logs or before is None:
        return None
    directory = stack.enter_context(tempfile.TemporaryDirectory(prefix="quorate-restore.", dir=TEMPORARY_DIRECTORY))
    repository.extract(plan.logs["snapshot"], directory)
    paths = [os.path.join(directory, name) for name in plan.logs["files"]]
    return binlog.select(paths, plan.data["position"], before, plan.logs["time"])


def restore_database(repository: Repository, server: Server, plan: DatabasePlan, logs: Optional[binlog.Selection]) -> None:
    if plan.is_physical:
        restore_physical_backup(repository, server, plan.data, logs)
    else:
        load_dump(repository, server, plan.data, logs)
    with suppress(Failure):  # the restored accounts may require a password
        # An event must not change the recovered data. A replica does not know which events are enabled on the primary.
        events = server.column(f"SET GLOBAL event_scheduler = OFF; {DISABLED_EVENTS}")
        if events:
            print(f"these scheduled events are disabled; enable those that should run with ALTER EVENT: {', '.join(events)}")


def record_unfinished(names: List[str]) -> None:
    if names:
        UNFINISHED.parent.mkdir(parents=True, exist_ok=True)
        UNFINISHED.write_text("".join(f"{name}\n" for name in names))
    else:
        UNFINISHED.unlink()
    os.sync()


def replaceable_resources(again: bool) -> List[str]:
    if CIB.exists() and b"<primitive" in CIB.read_bytes():
        raise Failure("refusing to restore: this machine is a node of a cluster with resources")
    if UNFINISHED.exists() and not again:
        raise Failure("an earlier restore on this machine has not finished; to delete what it has restored and start anew, add --again")
    return UNFINISHED.read_text().split() if UNFINISHED.exists() else []


def restore(repository: Repository, request: Request) -> None:
    """Changes nothing unless every check has passed. The first line of the output ends with the name of the backup."""
    replaceable = replaceable_resources(request.again)
    catalog = Catalog(repository)
    manifest = catalog.choose(request.backup, request.before)
    available = [*manifest["databases"], *manifest["directories"]]
    names = request.resources or available
    if not set(names).issubset(available):
        raise Failure(f"the backup {manifest['id']} contains only these resources: {', '.join(available)}")
    databases = {name: catalog.plan_database(name, manifest, request.before, request.base) for name in names if name in manifest["databases"]}
    directories = {name: manifest["directories"][name] for name in names if name in manifest["directories"]}
    if len(databases) > 1:
        raise Failure(f"the backup contains the databases {', '.join(databases)}; restore one at a time, each with its --socket")
    for name, directory in directories.items():
        catalog.require_stored(manifest["id"], name, directory)
        require_trusted_path(directory["path"])
        if has_content(directory["path"]) and name not in replaceable:
            raise Failure(f"refusing to restore: {directory['path']} is not empty")
    for name, plan in databases.items():
        server = connect(request.socket)
        require_blank_server(server, plan, name in replaceable)

    print(f"restoring the backup {manifest['id']}", *(f"{name}: {plan.describe()}" for name, plan in databases.items()),
          *(f"{name}: {directory['path']}" for name, directory in directories.items()), sep="\n", flush=True)
    for warning in [warning for plan in databases.values() for warning in plan.warnings()]:
        warn(warning)
    if request.dry_run:
        return
    with ExitStack() as stack:
        logs = {name: fetch_logs(repository, plan, request.before, stack) for name, plan in databases.items()}
        record_unfinished(sorted({*names, *replaceable}))
        restored: List[Path] = []
        for name, directory in sorted(directories.items(), key=lambda item: str(item[1]["path"])):
            # The backup of an outer directory contains this one too.
            is_nested = any(outer in Path(directory["path"]).parents for outer in restored)
            restore_directory(repository, directory, may_replace=name in replaceable or is_nested)
            restored.append(Path(directory["path"]))
        for name, plan in databases.items():
            if name in replaceable and not plan.is_physical:
                drop_databases(server)
            restore_database(repository, server, plan, logs[name])
    os.sync()
    record_unfinished([name for name in replaceable if name not in names])


def extract_configuration(repository: Repository, backup: str, target: Path) -> None:
    if target.exists():
        raise Failure(f"cannot extract the configuration: {target} exists")
    catalog = Catalog(repository)
    manifest = catalog.choose(backup, None)
    configuration = manifest["configuration"]
    catalog.require_stored(manifest["id"], "the configuration", configuration)
    target.mkdir(mode=0o700, parents=True)
    repository.extract(configuration["snapshot"], str(target))
    (target / "cib.xml").write_text(without_running_backup(configuration["cib"]) + "\n", "utf-8")

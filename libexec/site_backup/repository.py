# SPDX-License-Identifier: BSD-3-Clause
"""The backups in a restic repository.

restic also stores a snapshot whose input was cut off. A backup therefore consists of parts, each a snapshot, and of a manifest
that names them and is stored last. Only a manifest makes a backup complete, and only manifests count for the retention.
"""

import calendar
import errno
import json
import os
import re
import subprocess
import threading
import time
from contextlib import suppress
from typing import Any, Dict, Iterator, List, NamedTuple, Optional, Sequence

from .programs import Failure, Program
from .settings import Settings

# Version 2 adds physical backups. A manifest has the lowest version that suffices, so that an earlier release can restore it.
MANIFEST_VERSION = 2
MANIFEST_FILE = "manifest.json"
MANIFEST_PART = "manifest"
BACKUP_TAG = "quorate-backup="
PART_TAG = "quorate-part="
ID_TIME_FORMAT = "%Y%m%d-%H%M%S"
HOST = "quorate"  # for all nodes, so that restic regards their snapshots as one series
CACHE = "/var/cache/quorate-backup"
CONNECT_SECONDS = 300
STUCK_SECONDS = 5
UNREADABLE_FILES = 3  # an exit status of restic

Json = Dict[str, Any]


def make_backup_id(node: str) -> str:
    return f"{time.strftime(ID_TIME_FORMAT, time.gmtime())}-{node}"


class Snapshot(NamedTuple):
    id: str
    backup: str
    part: str
    tree: str  # restic's hash of the content

    @property
    def started(self) -> int:
        return calendar.timegm(time.strptime("-".join(self.backup.split("-")[:2]), ID_TIME_FORMAT))


def json_lines(text: str) -> List[Json]:
    messages = []
    for line in text.splitlines():
        with suppress(ValueError):
            messages += [json.loads(line)] if line.startswith("{") else []
    return messages


def saved_snapshot(output: str) -> str:
    for message in json_lines(output):
        if message.get("snapshot_id"):
            return str(message["snapshot_id"])
    raise Failure("restic has not reported a snapshot")


def named_snapshots(entry: Json) -> Iterator[str]:
    """Yields the parts that a manifest refers to. restic 0.14 abbreviates their IDs."""
    for name, value in entry.items():
        if isinstance(value, dict):
            yield from named_snapshots(value)
        elif name == "snapshot":
            yield value


def with_replaced_parts(entry: Json, replacements: Dict[str, str]) -> Json:
    result = dict(entry)
    for name, value in entry.items():
        if isinstance(value, dict):
            result[name] = with_replaced_parts(value, replacements)
        elif name == "snapshot":
            result[name] = replacements.get(value, value)
    return result


def with_current_ids(manifest: Json, stored: Sequence[Snapshot]) -> Json:
    """Returns the manifest with the IDs that its parts have now. `restic copy` and `restic tag` change a snapshot's ID.

    Only its content identifies a part: `restic repair` and `restic rewrite` also name the original snapshot, but remove data.
    """
    id_by_tree = {found.tree: found.id for found in stored if found.backup == manifest["id"]}
    current = {part: id_by_tree[tree] for part, tree in manifest.get("trees", {}).items() if tree in id_by_tree}
    return with_replaced_parts(manifest, current)


def lacks_part(entry: Json, stored: Sequence[Snapshot]) -> bool:
    """Returns whether a manifest, or an entry in it, refers to a snapshot that is not stored."""
    return not all(any(found.id.startswith(part) for found in stored) for part in named_snapshots(entry))


def has_vanished(error: Json, directory: str, since: float) -> bool:
    """A cache recreates its files, so the file may exist again. restic 0.14 gives an error number, or no cause at all."""
    cause = error.get("error") or {}
    if not error.get("item"):
        return False
    try:
        is_new = os.lstat(os.path.join(directory, error["item"])).st_ctime >= since
    except (FileNotFoundError, NotADirectoryError):
        return True
    except OSError:
        return False
    return cause.get("Err") == errno.ENOENT or "no such file or directory" in cause.get("message", "") or (is_new and not cause)


def only_vanished_files(errors: str, directory: str, since: float) -> bool:
    """Returns whether restic has missed nothing but files that were deleted while it ran."""
    messages = [message for message in json_lines(errors) if message.get("message_type") == "error"]
    return bool(messages) and all(has_vanished(message, directory, since) for message in messages)


def error_text(line: str) -> str:
    """With --json, restic writes its errors as JSON too."""
    for message in json_lines(line):
        cause = message.get("error") or message
        if isinstance(cause.get("Err"), int):
            return f"{message.get('item')}: {os.strerror(cause['Err'])}"
        return str(cause.get("message") or f"cannot read {message.get('item')}")
    return line


class Restic(Program):
    def stop_if_stuck(self) -> None:
        """Release 0.18 can hang after it has given up saving a file."""
        has_given_up = False
        with suppress(OSError, ValueError):  # the `with` block has ended
            while self.process.poll() is None and not has_given_up:
                has_given_up = bool(re.search(r"(?m)^Save\(<data/\w+>\) failed", self.errors()))
                time.sleep(STUCK_SECONDS)
            self.stop()

    def failure(self) -> Failure:
        if "panic: runtime error" in self.errors():
            return Failure("restic failed: it has crashed, as release 0.14 can if the repository has no space left")
        lines = [error_text(line) for line in self.errors().splitlines()] or [f"exit status {self.process.returncode}"]
        return Failure("restic failed: " + "\n".join(lines))


class Repository:
    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        inherited = {name: value for name, value in os.environ.items() if not name.startswith("RESTIC_")}
        self.environment = {**inherited, "RESTIC_CACHE_DIR": CACHE, **settings.environment,
                            "RESTIC_REPOSITORY": settings.repository, "RESTIC_PASSWORD": settings.password}

    def start(self, *arguments: str, **options: Any) -> Restic:
        return Restic(["restic", "--quiet", *arguments], env=self.environment, stdout=subprocess.PIPE, **options)

    def run(self, *arguments: str, seconds: Optional[float] = CONNECT_SECONDS) -> str:
        with self.start(*arguments) as restic:
            return restic.read(seconds)

    def create(self) -> bool:
        """Returns whether it did not exist. restic never initializes a repository twice."""
        try:
            self.run("--no-lock", "cat", "config")
            return False
        except Failure as unreadable:
            try:
                self.run("init")
            except Failure as failure:
                raise Failure(f"cannot open the repository: {unreadable}\ncannot create it either: {failure}") from failure
        return True

    def remove_stale_locks(self) -> None:
        self.run("unlock")

    def snapshots(self) -> List[Snapshot]:
        """Returns those of site-backup, oldest backup first. Reading takes no lock, so that none can prevent a restore."""
        found = []
        for snapshot in json.loads(self.run("--no-lock", "snapshots", "--json")) or []:
            values = [tag[len(prefix):] for prefix in (BACKUP_TAG, PART_TAG) for tag in snapshot.get("tags") or []
                      if tag.startswith(prefix)]
            if len(values) == 2:
                found.append(Snapshot(snapshot["id"], values[0], values[1], snapshot["tree"]))
        return sorted(found, key=lambda snapshot: snapshot.backup)

    def backups(self) -> List[Snapshot]:
        """Returns the manifests, oldest first."""
        return [snapshot for snapshot in self.snapshots() if snapshot.part == MANIFEST_PART]

    def read_manifest(self, backup: Snapshot) -> Json:
        manifest: Json = json.loads(self.run("--no-lock", "dump", backup.id, "/" + MANIFEST_FILE))
        if manifest["version"] > MANIFEST_VERSION:
            raise Failure(f"cannot read the backup {backup.backup}: it was made by a later release of Quorate")
        return manifest

    def start_reading(self, snapshot: str, name: str) -> Program:
        return self.start("--no-lock", "dump", snapshot, "/" + name)

    def extract(self, snapshot: str, directory: str, **options: Any) -> None:
        with self.start("--no-lock", "restore", snapshot, "--target", directory, **options) as restic:
            restic.read(None)


class NewBackup:
    """Stores the parts of one backup. The functions that store one return its snapshot."""

    def __init__(self, repository: Repository, node: str) -> None:
        self.repository = repository
        self.id = make_backup_id(node)
        self.latest: Dict[str, str] = {}

    def begin(self) -> None:
        self.repository.remove_stale_locks()
        self.latest = {snapshot.part: snapshot.id for snapshot in self.repository.snapshots()}

    def start_part(self, part: str, *arguments: str, **options: Any) -> Program:
        restic = self.repository.start("backup", "--json", "--host", HOST, "--tag", BACKUP_TAG + self.id,
                                       "--tag", PART_TAG + part, *arguments, **options)
        threading.Thread(target=restic.stop_if_stuck, daemon=True).start()
        return restic

    def start_stream(self, part: str, name: str) -> Program:
        return self.start_part(part, "--stdin", "--stdin-filename", name, stdin=subprocess.PIPE)

    def store_files(self, part: str, directory: str, arguments: Sequence[str], may_vanish: bool) -> str:
        parent = ["--parent", self.latest[part]] if part in self.latest else []
        started = time.time()
        with self.start_part(part, *parent, *arguments, cwd=directory) as restic:
            output = restic.read(None, accepted=(0, UNREADABLE_FILES))
            if restic.process.returncode and not (may_vanish and only_vanished_files(restic.errors(), directory, started)):
                raise restic.failure()
        return saved_snapshot(output)

    def complete(self, manifest: Json) -> None:
        stored = self.repository.snapshots()
        if lacks_part(manifest, stored):
            raise Failure("a part of this backup has disappeared from the repository")
        trees = {part: found.tree for part in named_snapshots(manifest) for found in stored if found.id.startswith(part)}
        version = MANIFEST_VERSION if any("physical" in database for database in manifest["databases"].values()) else 1
        with self.start_stream(MANIFEST_PART, MANIFEST_FILE) as restic:
            restic.read(CONNECT_SECONDS, json.dumps({"version": version, "id": self.id, "trees": trees, **manifest}).encode())

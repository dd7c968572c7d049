# SPDX-License-Identifier: BSD-3-Clause
# A message is one string, so that grep finds it.
# flake8: noqa: E501
"""Streams the files of the local MariaDB server into the repository with mariadb-backup, without using the node's disk."""

import collections
import os
import pwd
import re
import subprocess
import tempfile
import time
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import Any, Container, Dict, Iterator, List, Optional, Tuple

from .cluster import LAG_SECONDS_MAX
from .encryption import describe_encryption
from .locks import LockWatch, Sender
from .programs import Account, Failure, Program, VerboseProgram, command_as, query
from .repository import NewBackup, saved_snapshot
from .server import SYSTEM_SCHEMAS, Server, quote_name
from .xbstream import Chunk, read_chunks

STREAM_FILE = "backup.xbstream"
# The files cannot be read with other values.
FORMAT_VARIABLES = ["innodb_page_size", "innodb_data_file_path", "lower_case_table_names"]
FILE_ENGINES = {"Aria", "MyISAM", "MRG_MyISAM", "ARCHIVE", "CSV"}
TABLE_FILES = (".frm", ".ibd", ".MYD", ".MAD", ".CSV", ".ARZ")
CLIENT_WAIT_SECONDS_MAX = 5
BLOCKED_SESSIONS = f"""SELECT id, IF(user = 'system user', {LAG_SECONDS_MAX}, {CLIENT_WAIT_SECONDS_MAX}) FROM information_schema.processlist
    WHERE state = 'Waiting for backup lock' AND IFNULL(info, '') NOT LIKE 'BACKUP %'"""
BLOCKED_BY_ARIA_LOCK = " OR state IN ('Waiting for table level lock', 'Waiting for table metadata lock')"
# mariadb-backup reads every directory among the databases, such as root's dumps or a copy of a database.
FOREIGN_DIRECTORY = re.compile(r"(?:Can't open dir|Previous tablespace:) (\S+)")
ARIA_TABLES = f"SELECT table_schema, table_name FROM information_schema.tables WHERE engine = 'Aria' AND table_schema NOT IN {SYSTEM_SCHEMAS}"


class Unsuitable(Exception):
    """mariadb-backup cannot save this server. The arguments are the reason and the names of the tables or files."""


class Redefinition(Unsuitable):
    """A schema change has spoiled this attempt, so another may succeed."""


def require_lockable_tables(server: Server) -> None:
    """mariadb-backup does not escape a name when it locks such a table, and then fails."""
    names = server.column("""SELECT CONCAT(table_schema, '.', table_name) FROM information_schema.tables
        WHERE CONCAT(table_schema, table_name) LIKE '%`%' AND engine != 'InnoDB'""", seconds=None)
    if names:
        raise Unsuitable("mariadb-backup supports a backtick in a name only with InnoDB", names)


def unreliable_changes(datadir: Path) -> List[str]:
    """Returns the tables and databases whose files the last backup may lack, from the server's log of the schema changes during it.

    mariadb-backup follows those of InnoDB. With other engines it can lose a table that is created or renamed, and it does not copy
    a rebuilt table again, unless that was a bulk insert. With any engine, it loses the new tables of a database that is dropped and created again.
    """
    names, dropped_databases = set(), set()
    with suppress(FileNotFoundError), \
            open(os.open(datadir / "ddl.log", os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), errors="replace") as log:
        for fields in (line.split("\t") for line in log if line.count("\t") >= 5):
            _, operation, engine, _, database, table, *target = fields
            if FILE_ENGINES & {engine, *target} and operation != "BULK_INSERT":
                names.add(f"{database}.{table}")
            elif (operation, engine) == ("DROP", "DATABASE"):
                dropped_databases.add(database)
            elif (operation, engine) == ("CREATE", "DATABASE") and database in dropped_databases:
                names.add(database)
    return sorted(names)


def creation_time(index: Path) -> int:
    """Returns when a MyISAM or Aria table was created or last truncated, from the header of its index file, or 0."""
    with suppress(OSError, IndexError), open(os.open(index, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as file:
        header = file.read(4096)
        keys, block_sizes = header[18], header[21]
        offset = 8 * keys + (183 if index.suffix == ".MAI" else 144 + 8 * block_sizes)
        return int.from_bytes(header[offset:offset + 8], "big")
    return 0


def flush_stage_time(log: str, started: float) -> float:
    found = re.search(r"(\d{4}-\d\d-\d\d \d\d:\d\d:\d\d) Starting BACKUP STAGE FLUSH", log)
    flushed = time.mktime(time.strptime(found.group(1), "%Y-%m-%d %H:%M:%S")) if found else started
    return flushed if started <= flushed <= time.time() else started


def truncated_tables(datadir: Path, log: str, started: float) -> List[str]:
    """The server does not log a TRUNCATE of these engines, so mariadb-backup keeps the rows that it has copied.

    It copies Aria tables from its start on, and MyISAM tables from the stage FLUSH on.
    """
    copied_since = {".MAI": started, ".MYI": flush_stage_time(log, started)}
    return sorted(str(index.relative_to(datadir).with_suffix("")) for index in datadir.glob("[!.]*/[!#]*.M[AY]I")
                  if copied_since[index.suffix] <= creation_time(index) <= time.time())


def refuse_changes(names: List[str]) -> None:
    if names:
        raise Redefinition("databases, or tables of other engines than InnoDB, were redefined, rebuilt or truncated during each physical backup", names)


def has_logged_changes(datadir: Path, since: float) -> bool:
    """The log is that of an earlier backup if mariadb-backup has failed before it began to copy."""
    log = datadir / "ddl.log"
    return log.exists() and log.stat().st_mtime >= since


def refuse_foreign_links(datadir: str, owner: int) -> None:
    for directory, subdirectories, files in os.walk(datadir):
        subdirectories[:] = [name for name in subdirectories if not name.startswith(".")]
        for path in (os.path.join(directory, name) for name in subdirectories + files):
            if os.path.islink(path) and os.path.exists(path) and os.stat(path).st_uid != owner and not os.stat(path).st_mode & 0o004:
                raise Failure(f"refusing to back up {path}: it links to a file that the server's user does not own")


def choose_login(server: Server) -> Tuple[Optional[Account], List[str]]:
    """Prefers the server's user, for whom MariaDB creates an account. As root, mariadb-backup would follow a link to any file."""
    datadir, socket = server.rows("SELECT @@datadir, @@socket")[0]
    user = pwd.getpwuid(os.stat(datadir).st_uid)
    account, login = (user.pw_uid, user.pw_gid), ["--no-defaults", f"--user={user.pw_name}", f"--socket={socket}"]
    with suppress(Failure):
        if "ALL PRIVILEGES ON *.*" in query(*command_as(account, [server.dialect.client, *login, "--execute", "SHOW GRANTS"])):
            return account, login
    refuse_foreign_links(datadir, user.pw_uid)
    return None, server.login


def lock_aria_tables(server: Server, watch: LockWatch, stack: ExitStack) -> None:
    """Keeps a replica's applier out of these tables until the stack is closed.

    The applier commits a change of an Aria table before its GTID. The backup's lock would stop it in between, and a recovery would
    then apply that change twice.
    """
    tables = [quote_name(*table) + " READ" for table in server.rows(ARIA_TABLES)] if server.replication_status() else []
    if not tables:
        return
    watch.statement += BLOCKED_BY_ARIA_LOCK
    session = stack.enter_context(Program(server.client("--unbuffered", "--default-character-set=utf8mb4"),
                                          stdin=subprocess.PIPE, stdout=subprocess.PIPE))
    stack.callback(session.input.close)
    session.input.write(f"SET lock_wait_timeout = {CLIENT_WAIT_SECONDS_MAX}; LOCK TABLES {', '.join(tables)}; SELECT 1;\n".encode())
    session.input.flush()
    if not session.output.readline():
        session.process.wait()
        raise Failure(f"cannot lock the Aria tables: {session.errors()}")


def saved_chunks(tool: VerboseProgram) -> Iterator[Chunk]:
    """A hidden directory is not a database, and mbstream would stop at its name with exit status 0."""
    try:
        yield from (chunk for chunk in read_chunks(tool.output) if not chunk.path.startswith(b"."))
        tool.wait()
    except Failure as failure:
        with suppress(subprocess.TimeoutExpired):
            if tool.process.wait(1):
                foreign = FOREIGN_DIRECTORY.findall(tool.log())
                if foreign:
                    raise Unsuitable("the data directory contains an unreadable directory or a copy of a table", foreign) from failure
                raise tool.failure() from failure
        raise


def copy_stream(server: Server, tool: VerboseProgram, sender: Sender) -> Dict[str, int]:
    """Returns the size of each file. mariadb-backup copies the tables' definitions shortly before it blocks commits."""
    sizes: Dict[str, int] = collections.Counter()
    has_seen_definition = False
    with ExitStack() as aria_lock:
        for chunk in saved_chunks(tool):
            if chunk.path.endswith(b".frm") and not has_seen_definition:
                has_seen_definition = True
                lock_aria_tables(server, sender.watch, aria_lock)
            sender.send(chunk.head + chunk.data)
            sizes[os.path.normpath(os.fsdecode(chunk.path))] += len(chunk.data)
    return sizes


def require_all_tables(datadir: Path, saved: Container[str], since: float) -> None:
    """mariadb-backup skips a file that it cannot read. Creating, altering or renaming a table changes the ctime of its definition."""
    for path in datadir.glob("[!.]*/[!#]*.*"):
        name, definition = path.relative_to(datadir), path.with_name(path.stem.partition("#")[0] + ".frm")
        # A file that was created shortly before the backup has the extension .new in it.
        if path.suffix in TABLE_FILES and str(name) not in saved and str(name.with_suffix(".new")) not in saved:
            with suppress(FileNotFoundError):
                if definition.stat().st_ctime < since:
                    raise Failure(f"the physical backup is incomplete: mariadb-backup has skipped {path}; run CHECK TABLE")


def logged_position(server: Server, log: str) -> str:
    """The GTID that mariadb-backup prints omits the transactions that a primary has replayed from saved logs."""
    found = re.search(r"binlog position: filename '(.*)', position '(\d+)'", log)
    position = server.value(f"SELECT BINLOG_GTID_POS(X'{found.group(1).encode().hex()}', {found.group(2)})") if found else "NULL"
    if position == "NULL":
        raise Failure("the physical backup is incomplete: its position in the binary log is unknown")
    return position


def stream_files(backup: NewBackup, resource: str, server: Server) -> Dict[str, Any]:
    account, login = choose_login(server)
    datadir = Path(server.value("SELECT @@datadir"))
    started = time.time() - 1  # a file's times are coarser
    # A table that was created in the current second could not be told from a truncated one.
    time.sleep(1 - time.time() % 1)
    first_second = int(time.time())
    with tempfile.TemporaryDirectory(prefix="quorate-backup.", dir="/run") as unused_target:
        os.chown(unused_target, *(account or (0, 0)))
        command = ["mariadb-backup", *login, "--backup", "--stream=xbstream", "--databases-exclude=lost+found",
                   f"--target-dir={unused_target}"]
        with backup.start_stream(f"physical:{resource}", STREAM_FILE) as restic, \
                VerboseProgram(command, account, stdout=subprocess.PIPE, cwd="/") as tool:
            def cancel() -> None:
                tool.process.kill()
                restic.stop()

            with LockWatch(server, BLOCKED_SESSIONS, cancel, f"the backup of {resource} was cancelled because sessions waited for its lock, as they do during a long schema change or the copy of a large MyISAM table") as watch:
                sender = Sender(restic, watch)
                try:
                    sizes = copy_stream(server, tool, sender)
                except Failure:
                    # mariadb-backup fails if a table has another engine than when it listed the files.
                    if tool.process.returncode == 1 and has_logged_changes(datadir, started):
                        refuse_changes(unreliable_changes(datadir))
                    raise
            ended, position = time.time(), logged_position(server, tool.log())
            refuse_changes(unreliable_changes(datadir) or truncated_tables(datadir, tool.log(), first_second))
            require_all_tables(datadir, sizes, started)
            sender.finish()
            snapshot = saved_snapshot(restic.read(None))
    variables = {name: server.value(f"SELECT @@{name}") for name in FORMAT_VARIABLES}
    return {"snapshot": snapshot, "position": position, "time": ended, "bytes": sum(sizes.values()), "variables": variables,
            "encryption": describe_encryption(server)}


def store_physical_backup(backup: NewBackup, resource: str, server: Server) -> Dict[str, Any]:
    """Returns its entry in the manifest, or raises Unsuitable. It contains no transaction after `time`."""
    require_lockable_tables(server)
    with suppress(Redefinition):
        return stream_files(backup, resource, server)
    return stream_files(backup, resource, server)

# SPDX-License-Identifier: BSD-3-Clause
"""Observations of replicated directories that rely on neither rsync nor the agent."""

import contextlib
import os
import re
import resource
import stat
import threading
import zlib
from pathlib import Path
from typing import Container, Iterator

Picture = dict[str, tuple[object, ...]]
EXCLUDED = '.keep'
RELEASE_FILES = [f'lib{i % 3}/f{i}' for i in range(12)] + ['application']


def walk(top: Path) -> Iterator[str]:
    for directory, directories, files in os.walk(top):
        directories[:] = sorted(set(directories) - {'.quorate'})
        yield from (f'{directory}/{name}' for name in directories + sorted(files))


def read(path: str) -> bytes:
    """Returns the content of a file or the text of a symbolic link."""
    if os.path.islink(path):
        return os.readlink(path).encode()
    with open(path, 'rb') as file:
        return file.read()


def picture(top: Path) -> Picture:
    """Returns the type, mode, owner and content of each replicated path, and the time and first name of each file."""
    found: Picture = {}
    first_names: dict[int, str] = {}
    for path in walk(top):
        if path.endswith(EXCLUDED):
            continue
        name, st = path[len(str(top)) + 1:], os.lstat(path)
        found[name] = (oct(st.st_mode), st.st_uid)
        if stat.S_ISLNK(st.st_mode):
            found[name] += (os.readlink(path),)
        elif stat.S_ISREG(st.st_mode):
            found[name] += (st.st_size, st.st_mtime_ns, zlib.crc32(read(path)), first_names.setdefault(st.st_ino, name))
    return found


def difference(title: str, wanted: Picture, top: Path, ignored: Container[str] = ()) -> str:
    """Returns a description of the differences, or '' if there are none."""
    try:
        found = picture(top)
    except OSError as error:
        return f'{title}: {error}'
    lines = [f'\n  {name}: expected {wanted.get(name)}, found {found.get(name)}'
             for name in sorted(wanted.keys() | found.keys())
             if name not in ignored and wanted.get(name) != found.get(name)]
    return title + ''.join(lines[:8]) if lines else ''


def local_records(top: Path) -> dict[str, set[bytes]]:
    """Returns the journaled records in each entry other than a directory."""
    return {path: set(re.findall(rb'<local \d+>', read(path)))
            for path in walk(top) if not stat.S_ISDIR(os.lstat(path).st_mode)}


def excluded_files(top: Path) -> dict[str, bytes]:
    return {path: read(path) for path in walk(top) if path.endswith(EXCLUDED)}


class Witness:
    """Holds the files of a target open, to find those that lose their last name (invariant 7)."""

    def __init__(self) -> None:
        self.files: dict[str, int] = {}
        resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)

    def hold(self, top: Path) -> None:
        while self.files:
            os.close(self.files.popitem()[1])
        for path in walk(top):
            with contextlib.suppress(FileNotFoundError):
                if not path.endswith(EXCLUDED) and not stat.S_ISDIR(os.lstat(path).st_mode):
                    self.files[os.path.relpath(path, top)] = os.open(path, os.O_PATH | os.O_NOFOLLOW)

    def destroyed(self, *stores: Path) -> list[str]:
        """Returns the held files that have no name any more, and no copy under their path in a store."""
        def is_copied(name: str, descriptor: int) -> bool:
            if stat.S_ISLNK(os.fstat(descriptor).st_mode):
                return False
            content = Path(f'/proc/self/fd/{descriptor}').read_bytes()
            copies = [saved / name for store in stores for saved in store.glob('*')]
            return any(copy.is_file() and copy.read_bytes() == content for copy in copies)
        return [f'{name} ({os.fstat(descriptor).st_size} bytes)' for name, descriptor in self.files.items()
                if not os.fstat(descriptor).st_nlink and not is_copied(name, descriptor)]


class Visitor(threading.Thread):
    """Keeps checking that the current release and the renamed archive are complete (invariant 4)."""

    def __init__(self, trees: list[Path]) -> None:
        super().__init__(daemon=True)
        self.trees = trees
        self.finished = threading.Event()
        self.problem = ''

    @staticmethod
    def layout(tree: Path) -> tuple[str, list[str]]:
        return os.readlink(f'{tree}/current'), sorted(os.listdir(f'{tree}/archive'), key=int)

    def visit(self, tree: Path) -> str:
        release, archives = self.layout(tree)
        for name in RELEASE_FILES:
            for places in ([release], [f'archive/{number}' for number in archives]):
                if not any(os.access(f'{tree}/{place}/{name}', os.F_OK) for place in places) and \
                        self.layout(tree) == (release, archives):
                    return f'{name} was missing from {places}'
        return ''

    def run(self) -> None:
        while not self.problem and not self.finished.wait(0.01):
            try:
                self.problem = ''.join(self.visit(tree) for tree in self.trees)
            except OSError as error:
                self.problem = str(error)

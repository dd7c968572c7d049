# SPDX-License-Identifier: BSD-3-Clause
"""The users' writes in the test of cluster faults, and the record of the contents that must survive."""

import contextlib
import os
import random
import time
from pathlib import Path
from typing import Iterable

from oracle import read, walk

PAGES = 100  # files that never change
YESTERDAY = time.time() - 86400


def files(top: Path) -> list[str]:
    return [path for path in walk(top) if os.path.isfile(path)]


class Contents:
    """Every write has a unique content, which is expected until a user deletes or overwrites it."""

    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.expected: dict[bytes, str] = {}  # the path under which each was written
        self.serial = 0

    def found_in(self, paths: Iterable[str]) -> set[bytes]:
        found = set()
        for path in paths:
            with contextlib.suppress(OSError):
                found.add(read(path))
        return found & self.expected.keys()

    def forget(self, contents: set[bytes]) -> None:
        for content in contents:
            del self.expected[content]

    def write(self, path: Path, size: int) -> None:
        """Half of the files get a fixed time, as from an archive or a reproducible build."""
        self.serial += 1
        # rsync sets the size of a file that ends in zeros, like a gzip archive, before its data is on disk.
        content = f'<{self.serial:09}>'.encode().ljust(size - 1, b'.') + b'\0'
        self.forget(self.found_in([str(path)]))
        path.parent.mkdir(exist_ok=True)
        path.write_bytes(content)
        self.expected[content] = f'{path.parent.name}/{path.name} (write {self.serial})'
        if self.random.random() < 0.5:
            os.utime(path, (YESTERDAY, YESTERDAY))

    def populate(self, tree: Path) -> None:
        for number in range(PAGES):
            self.write(tree / f'pages/{number}', 100)

    def upload(self, tree: Path) -> None:
        self.write(tree / f'uploads{self.random.randrange(3)}/{self.serial}', self.random.choice([100, 5000, 50000]))

    def change(self, tree: Path) -> None:
        """Overwrites, deletes or renames an upload."""
        uploads = [path for path in files(tree) if '/uploads' in path]
        if not uploads:
            return
        path, choice = Path(self.random.choice(uploads)), self.random.random()
        if choice < 0.5:
            self.write(path, max(path.stat().st_size, 100))
        elif choice < 0.8:
            self.forget(self.found_in([str(path)]))
            path.unlink()
        else:
            self.serial += 1
            path.rename(path.with_name(str(self.serial - 1)))

    def burst(self, tree: Path) -> None:
        for operation in [self.upload] * 8 + [self.change] * 5:
            with contextlib.suppress(OSError):  # the disk may be full
                operation(tree)

# SPDX-License-Identifier: BSD-3-Clause
"""Random file operations. Their sequence depends only on the seed, since only the source is inspected."""

import contextlib
import ctypes
import mmap
import os
import random
import shutil
from pathlib import Path
from typing import Callable, Optional

from oracle import RELEASE_FILES

LARGE = 17 << 20  # above the size that travels with a pass
NAMES = ['a', 'b', 'c', 'd', 'e f', '#*']
AT_FDCWD = -100
RENAME_EXCHANGE = 2


def is_directory(path: Path) -> bool:
    return not path.is_symlink() and path.is_dir()


def remove(path: Path) -> None:
    if is_directory(path):
        shutil.rmtree(path)
    else:
        path.unlink()


def open_to_append(path: Path) -> int:
    return os.open(path, os.O_RDWR | os.O_CREAT | os.O_APPEND | os.O_NOFOLLOW, 0o644)


def append(path: Path, record: bytes) -> None:
    with os.fdopen(open_to_append(path), 'ab') as file:
        file.write(record)


class Workload:
    def __init__(self, seed: int, tree: Path) -> None:
        self.random = random.Random(seed)
        self.tree = tree
        self.log: list[str] = []
        self.count = 0
        self.serial = 0
        self.descriptors: list[int] = []
        self.mapping: Optional[mmap.mmap] = None
        self.release = 0
        self.archive = 0

    def note(self, text: str) -> None:
        self.count += 1
        self.log.append(f'{self.count}: {text}')

    def record(self, origin: str = 'source') -> bytes:
        self.serial += 1
        return f'<{origin} {self.serial:09}>'.encode()

    def choose(self) -> Path:
        """Returns a path, existing or not, whose parents are real directories."""
        path = self.tree / 'random' / str(self.random.randrange(6)) / self.random.choice(NAMES)
        while is_directory(path) and self.random.random() < 0.85:
            path /= self.random.choice(NAMES)
        return path

    def apply(self, operation: Callable[..., object], paths: int) -> None:
        """Applies an operation to random paths. One that the kernel rejects does not count."""
        chosen = [self.choose() for _ in range(paths)]
        with contextlib.suppress(OSError):
            operation(*chosen)
            self.note(f'{operation.__name__} {[str(path.relative_to(self.tree)) for path in chosen]}')

    def step(self, open_files: bool, hard_links: bool) -> None:
        table: list[tuple[Callable[..., object], int, float]] = [
            (self.write, 1, 25), (self.append, 1, 10), (os.mkdir, 1, 15), (remove, 1, 8), (os.rename, 2, 12),
            (self.exchange, 2, 6), (self.change_type, 1, 5), (self.symlink, 2, 4), (self.chmod, 1, 6),
            (self.large_file, 1, 0.1), (self.hard_link, 2, 8 * hard_links),
            (self.append_while_open, 1, 2 * open_files), (self.write_mapped, 0, 2 * open_files)]
        operation, paths, _ = self.random.choices(table, [row[2] for row in table])[0]
        self.apply(operation, paths)

    def write(self, path: Path, size: int = 0) -> None:
        with os.fdopen(open_to_append(path), 'ab') as file:
            file.truncate(size)
            file.write(self.record())

    def large_file(self, path: Path) -> None:
        self.write(path, LARGE)

    def append(self, path: Path) -> None:
        append(path, self.record())

    def append_while_open(self, path: Path) -> None:
        self.descriptors.append(open_to_append(path))
        os.write(self.random.choice(self.descriptors), self.record())

    def write_mapped(self) -> None:
        if self.mapping is None:
            with open(self.tree / 'mapped', 'r+b') as file:
                self.mapping = mmap.mmap(file.fileno(), 0)
        self.mapping[:] = self.record()

    def close_files(self) -> None:
        while self.descriptors:
            os.close(self.descriptors.pop())
        if self.mapping is not None:
            self.mapping.close()
            self.mapping = None

    @staticmethod
    def exchange(one: Path, other: Path) -> None:
        if ctypes.CDLL(None).renameat2(AT_FDCWD, bytes(one), AT_FDCWD, bytes(other), RENAME_EXCHANGE):
            raise OSError('renameat2 failed')

    def change_type(self, path: Path) -> None:
        was_directory = is_directory(path)
        remove(path)
        if not was_directory:
            path.mkdir()
            self.write(path / 'a')
        elif self.random.random() < 0.5:
            path.symlink_to(self.random.choice(NAMES))
        else:
            self.write(path)

    @staticmethod
    def symlink(path: Path, destination: Path) -> None:
        path.symlink_to(destination.name)  # without "..", it stays inside wherever it is moved

    @staticmethod
    def hard_link(path: Path, new: Path) -> None:
        if path.is_symlink():
            raise OSError('not a file')
        os.link(path, new)

    def chmod(self, path: Path) -> None:
        os.lchown(path, self.random.choice([0, 33]), 0)
        if not path.is_symlink():
            path.chmod(self.random.choice([0o700, 0o750, 0o755]))

    def fill(self, directory: Path, large: bool) -> None:
        for name in RELEASE_FILES:
            (directory / name).parent.mkdir(parents=True, exist_ok=True)
            self.write(directory / name, LARGE if large and name == 'application' else 0)

    def deploy(self) -> None:
        self.release += 1
        self.fill(self.tree / f'releases/{self.release}', self.random.random() < 0.3)
        (self.tree / 'next').symlink_to(f'releases/{self.release}')
        (self.tree / 'next').rename(self.tree / 'current')
        if self.release > 1:
            remove(self.tree / f'releases/{self.release - 1}')

    def rename_archive(self) -> None:
        self.archive += 1
        (self.tree / f'archive/{self.archive - 1}').rename(self.tree / f'archive/{self.archive}')

    def populate(self) -> None:
        for number in range(6):
            (self.tree / f'random/{number}').mkdir(parents=True)
        self.write(self.tree / 'mapped')
        self.fill(self.tree / 'archive/0', False)
        self.deploy()

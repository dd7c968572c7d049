# SPDX-License-Identifier: BSD-3-Clause
"""Random file operations. Their sequence depends only on the seed, since only the source is inspected."""

import collections
import contextlib
import ctypes
import mmap
import os
import random
import shutil
import stat
from pathlib import Path
from typing import Callable, Iterator, Optional

from oracle import EXCLUDED, RELEASE_FILES, walk

LARGE = 17 << 20  # above the size that travels with a pass
# Around the sizes at which a rename is guessed for any name, and at which a file gets its own transfer.
SIZES = [0, 5000, (1 << 20) - 1, 1 << 20, 3 << 20, 16 << 20, (16 << 20) + 1, LARGE]
NAMES = ['a', 'b', 'c', 'd', 'e f', '#*']
AT_FDCWD = -100
RENAME_NOREPLACE = 1
RENAME_EXCHANGE = 2
LIBC = ctypes.CDLL(None)


def is_directory(path: Path) -> bool:
    try:
        return stat.S_ISDIR(os.lstat(path).st_mode)
    except OSError:
        return False


def stamp(path: Path) -> tuple[int, int]:
    st = os.lstat(path)
    return st.st_size, st.st_mtime_ns


def rename(one: Path, other: Path, flags: int) -> None:
    if LIBC.renameat2(AT_FDCWD, bytes(one), AT_FDCWD, bytes(other), flags):
        raise OSError('renameat2 failed')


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
        self.stamps: collections.Counter[tuple[int, int]] = collections.Counter()  # size and time after each write
        self.linked: set[int] = set()  # inodes that have had several names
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
            (self.large_file, 1, 0.1), (self.excluded_file, 1, 1), (self.hard_link, 2, 8 * hard_links),
            (self.append_while_open, 1, 2 * open_files), (self.write_mapped, 0, 2 * open_files)]
        operation, paths, _ = self.random.choices(table, [row[2] for row in table])[0]
        self.apply(operation, paths)

    def write(self, path: Path, size: int = 0) -> None:
        with os.fdopen(open_to_append(path), 'ab') as file:
            file.truncate(size)
            file.write(self.record())
        self.stamps[stamp(path)] += 1

    def has_twin(self, path: str) -> bool:
        """Returns whether two different contents on the source have had the size and time of this file.

        They are files in random/, of which one can be renamed over the other, or versions of the mapped file. If a
        comparison finds one in the place of the other, the target cannot tell which side has changed.
        """
        return ('/random/' in path or path.endswith('/mapped')) and self.stamps[stamp(Path(path))] > 1

    def large_file(self, path: Path) -> None:
        self.write(path, LARGE)

    def excluded_file(self, path: Path) -> None:
        self.write(path.with_suffix(EXCLUDED))

    def append(self, path: Path) -> None:
        append(path, self.record())
        self.stamps[stamp(path)] += 1

    def append_while_open(self, path: Path) -> None:
        self.descriptors.append(open_to_append(path))
        os.write(self.random.choice(self.descriptors), self.record())

    def write_mapped(self) -> None:
        if self.mapping is None:
            with open(self.tree / 'mapped', 'r+b') as file:
                self.mapping = mmap.mmap(file.fileno(), 0)
        self.mapping[:] = self.record()
        self.stamps[stamp(self.tree / 'mapped')] += 1

    def close_files(self) -> None:
        while self.descriptors:
            os.close(self.descriptors.pop())
        if self.mapping is not None:
            self.mapping.close()
            self.mapping = None

    @staticmethod
    def exchange(one: Path, other: Path) -> None:
        rename(one, other, RENAME_EXCHANGE)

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

    def hard_link(self, path: Path, new: Path) -> None:
        if path.is_symlink():
            raise OSError('not a file')
        os.link(path, new)
        self.linked.add(os.lstat(new).st_ino)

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

    def write_sized(self, path: Path, size: int) -> None:
        self.note(f'write {size} bytes to {path.relative_to(self.tree)}')
        path.parent.mkdir(parents=True, exist_ok=True)
        with open(path, 'wb') as file:
            file.write(self.record())
            file.truncate(size)

    def displace_all_sizes(self, new_sizes: list[int]) -> None:
        """Deletes, renames or overwrites each file in sizes/, and adds new ones."""
        top = self.tree / 'sizes'
        for path in sorted(top.glob('*/*')):
            action = self.random.choice(['delete', 'delete', 'rename', 'overwrite'])
            self.note(f'{action} {path.relative_to(self.tree)}')
            if action == 'delete':
                path.unlink()
            elif action == 'rename':
                path.rename(path.with_name(f'{self.count}'))
            else:
                self.write_sized(path, self.random.choice(SIZES))
        for size in self.random.sample(new_sizes, len(new_sizes)):
            self.write_sized(top / f'{self.random.randrange(3)}/{self.count}', size)

    def rename_archive(self) -> None:
        self.archive += 1
        (self.tree / f'archive/{self.archive - 1}').rename(self.tree / f'archive/{self.archive}')

    def populate(self) -> None:
        for number in range(6):
            (self.tree / f'random/{number}').mkdir(parents=True)
        self.write(self.tree / 'mapped')
        self.fill(self.tree / 'archive/0', False)
        self.deploy()


class LocalWorkload:
    """Operations on the target. None destroys content, so every record in the journal must survive.

    Whether one succeeds depends on the progress of replication. The random choices do not.
    """

    def __init__(self, work: Workload, tree: Path, trash: Path) -> None:
        self.work = work
        self.tree = tree
        self.trash = trash
        self.journal: set[bytes] = set()
        self.renamed: set[int] = set()  # inodes of copies that got another name here, which makes them local files
        self.descriptors: list[int] = []
        self.count = 0

    def apply(self, operation: Callable[[Path, Path, bytes], None]) -> None:
        names = [self.work.choose().relative_to(self.work.tree) for _ in range(2)]
        record = self.work.record('local')
        with contextlib.suppress(OSError):
            operation(self.tree / names[0], self.tree / names[1], record)
            self.count += 1
            self.work.log.append(f'on the target: {operation.__name__} {[str(name) for name in names]} {record!r}')

    def write(self) -> None:
        self.apply(self.append)

    def step(self) -> None:
        table = {self.append: 25, self.append_while_open: 5, self.make_directory: 10, self.remove: 5, self.rename: 10,
                 self.exchange: 6, self.change_type: 5, self.symlink: 4, self.hard_link: 4, self.chmod: 6,
                 self.large_file: 0.1}
        self.apply(self.work.random.choices(list(table), list(table.values()))[0])

    def append(self, path: Path, _: Path, record: bytes) -> None:
        append(path, record)
        self.journal.add(record)

    def append_while_open(self, path: Path, _: Path, record: bytes) -> None:
        self.descriptors.append(open_to_append(path))
        os.write(self.descriptors[-1], record)
        self.journal.add(record)

    def close_files(self) -> None:
        """Appends a last record to each open file, which replication may have displaced by now."""
        for number, descriptor in enumerate(self.descriptors):
            record = f'<local {self.work.serial}{number:09}>'.encode()
            os.write(descriptor, record)
            os.close(descriptor)
            self.journal.add(record)
        self.descriptors.clear()

    def make_directory(self, path: Path, other: Path, record: bytes) -> None:
        path.mkdir()
        self.append(path / other.name, other, record)

    def remove(self, path: Path, _: Path, record: bytes) -> None:
        self.trash.mkdir(exist_ok=True)
        path.rename(self.trash / record.decode())

    @contextlib.contextmanager
    def renaming(self, *paths: Path) -> Iterator[None]:
        """Notes the inodes before and after, because replication may replace them at any time."""
        def inodes() -> Iterator[int]:
            for path in paths:
                for name in [str(path), *(walk(path) if is_directory(path) else [])]:
                    with contextlib.suppress(OSError):
                        yield os.lstat(name).st_ino
        before = set(inodes())
        yield
        self.renamed.update(before, inodes())

    def forget_displaced_renames(self) -> None:
        """A renamed copy stays in place, and so remains a local file, if the source has made the same rename."""
        self.renamed &= {os.lstat(name).st_ino for name in walk(self.tree / 'random')}

    def rename(self, path: Path, new: Path, _: bytes) -> None:
        with self.renaming(path, new):
            rename(path, new, RENAME_NOREPLACE)

    def exchange(self, one: Path, other: Path, _: bytes) -> None:
        with self.renaming(one, other):
            rename(one, other, RENAME_EXCHANGE)

    def change_type(self, path: Path, other: Path, record: bytes) -> None:
        create = self.append if is_directory(path) else self.make_directory
        self.remove(path, other, record)
        create(path, other, record)

    def symlink(self, path: Path, _: Path, record: bytes) -> None:
        path.symlink_to(record.decode())
        self.journal.add(record)

    def hard_link(self, path: Path, new: Path, _: bytes) -> None:
        with self.renaming(path, new):
            os.link(path, new, follow_symlinks=False)

    @staticmethod
    def chmod(path: Path, _: Path, __: bytes) -> None:
        path.chmod(0o711)

    def large_file(self, path: Path, _: Path, record: bytes) -> None:
        append(path, bytes(LARGE) + record)
        self.journal.add(record)

# SPDX-License-Identifier: BSD-3-Clause
"""A node of a Pacemaker test cluster whose replicated directory and state files are on its own ext4 filesystem."""

import contextlib
import fcntl
import os
import struct
import subprocess
from pathlib import Path

from node import DISK, LAB, ask
from operations import LIBC

RESOURCE = 'www'
DIRECTORY = f'{DISK}/disk/www'
SECRET = f'{DISK}/secret'
SIZE = 24 << 20
LOOP_MAJOR = 7
EXT4_IOC_SHUTDOWN = 0x8004587d
FLUSH_JOURNAL, FLUSH_NOTHING = 1, 2


def run(*command: object) -> str:
    return subprocess.run([str(word) for word in command], capture_output=True, text=True, check=True).stdout


class Disk:
    """A loop filesystem. A node sees the one that was mounted when it booted."""

    def __init__(self, top: Path) -> None:
        self.top = top
        self.image = top.with_suffix('.img')
        top.mkdir()
        run('mkfs.ext4', '-q', '-b4096', '-I256', '-N4096', self.image, f'{SIZE >> 10}k')
        run('mount', '-o', 'loop', self.image, top)
        for name in ('www', 'state'):
            (top / name).mkdir()
        self.checkpoint = b''

    def open(self) -> int:
        descriptor = os.open(self.top, os.O_RDONLY)
        if not os.path.ismount(self.top) or os.major(os.fstat(descriptor).st_dev) != LOOP_MAJOR:
            raise RuntimeError(f'{self.top} is not a loop filesystem')
        return descriptor

    def stable_image(self) -> bytes:
        """Returns what the device contained at one moment."""
        image = self.image.read_bytes()
        while image != (again := self.image.read_bytes()):
            image = again
        return image

    def flush(self) -> None:
        descriptor = self.open()
        LIBC.syncfs(descriptor)
        os.close(descriptor)

    def save(self) -> None:
        self.flush()
        self.checkpoint = self.stable_image()

    def replace(self, image: bytes) -> None:
        """Mounts a new file, because the other nodes' mount namespaces still hold the old one."""
        run('umount', '--lazy', self.top)
        self.image.unlink()
        self.image.write_bytes(image)
        run('mount', '-o', 'loop', self.image, self.top)

    def lose_power(self, flush: int) -> None:
        """Discards unwritten file data. With FLUSH_JOURNAL the files keep their names, sizes and times."""
        descriptor = self.open()
        fcntl.ioctl(descriptor, EXT4_IOC_SHUTDOWN, struct.pack('I', flush))
        os.close(descriptor)
        self.replace(self.stable_image())

    def fill(self) -> None:
        with contextlib.suppress(OSError), open(self.top / 'filler', 'ab') as filler:
            for size in (1 << 20, 4096):
                with contextlib.suppress(OSError):
                    while True:
                        os.posix_fallocate(filler.fileno(), os.fstat(filler.fileno()).st_size, size)

    def available(self) -> int:
        usage = os.statvfs(self.top)
        return usage.f_bavail * usage.f_frsize

    def crowd(self) -> None:
        """Fills the disk up to its last sixth."""
        if (excess := self.available() - SIZE // 6) > 0:
            with open(self.top / 'filler', 'ab') as filler:
                os.posix_fallocate(filler.fileno(), os.fstat(filler.fileno()).st_size, excess)

    def free(self) -> None:
        (self.top / 'filler').unlink(missing_ok=True)


class Machine:
    def __init__(self, name: str, work: Path, build: Path) -> None:
        self.name = name
        self.command = build / 'libexec/quorate-rsync'
        self.disk = Disk(work / name)
        self.tree = self.disk.top / 'www'
        self.on = True

    def run(self, *command: object) -> str:
        return run(LAB, 'exec', self.name, '--', *command)

    def install(self, state_on_disk: bool) -> None:
        self.run('sh', '-c', f'ln -s {self.disk.top} {DISK}/disk && umask 077 && echo quorate:secret >{SECRET}')
        if state_on_disk:
            self.run('ln', '-s', 'disk/state', f'{DISK}/quorate')

    def status(self) -> str:
        """Returns the daemon's response to a monitor, or '' if it is not running."""
        try:
            pid = Path(f'/run/quorate-lab/{os.environ["LAB"]}/{self.name}/init.pid').read_text().split()[0]
            return ask(f'/proc/{pid}/root/run/quorate/rsync-{RESOURCE}.state.sock', 'monitor')[1]
        except (OSError, ValueError):
            return ''

    def is_source(self) -> bool:
        return {'source=1', 'serving=1'} <= set(self.status().split())

    def conflicts(self) -> list[str]:
        """Returns the files that the administrator's command lists."""
        lines = self.run(self.command, 'conflicts', RESOURCE).splitlines()
        paths = [f'{self.tree}/.quorate/conflicts/{line.split(maxsplit=1)[-1]}' for line in lines]
        return [path for path in paths if os.path.isfile(path)]

    def log(self) -> list[str]:
        lines = run(LAB, 'log', self.name, 'pacemaker/pacemaker.log').splitlines()
        return [line for line in lines if f'rsync({RESOURCE})' in line]

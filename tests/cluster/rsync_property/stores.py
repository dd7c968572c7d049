# SPDX-License-Identifier: BSD-3-Clause
"""The contents that a node has saved in its conflict store and its trash, and must keep there."""

import contextlib
import os
import re
import subprocess
from typing import Iterable

from contents import files
from machine import Machine
from oracle import read

EVICTION = 'before trash_age|discarding the oldest files'


def contents_of(paths: Iterable[str], only_name: bool = False) -> set[bytes]:
    found = set()
    for path in paths:
        with contextlib.suppress(OSError):
            if not only_name or os.lstat(path).st_nlink == 1:
                found.add(read(path))
    return found - {b''}


class Stores:
    def __init__(self, machine: Machine) -> None:
        self.machine = machine
        self.conflicts: set[bytes] = set()
        self.trash: set[bytes] = set()

    def saved(self, store: str) -> list[str]:
        return files(self.machine.tree / '.quorate' / store)

    def remember(self) -> None:
        """Flushes the disk, so that a power loss is no excuse. A file with a second name may still change."""
        self.conflicts |= contents_of(self.saved('conflicts'))
        self.trash |= contents_of(self.saved('trash'), only_name=True)
        self.machine.disk.flush()

    def losses(self) -> str:
        """Returns what is missing. The trash may give way if the daemon has logged that."""
        name = self.machine.name
        try:
            listed = self.machine.conflicts()
        except subprocess.CalledProcessError as error:
            return f'lost conflicts: {name} cannot list them: {error.stderr}'
        if lost := self.conflicts - contents_of(listed):
            return f'lost conflicts: {name} no longer lists {len(lost)} of {len(self.conflicts)}'
        lost = self.trash - contents_of(self.saved('trash'))
        if lost and not any(re.search(EVICTION, line) for line in self.machine.log()):
            return f'lost trash: {name} has silently discarded {len(lost)} of {len(self.trash)} files'
        return ''

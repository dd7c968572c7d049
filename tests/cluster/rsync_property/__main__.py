# SPDX-License-Identifier: BSD-3-Clause
"""Checks the invariants of docs/design-rsync.md under random operations, in a running two-node test cluster.

Each round mixes file operations on the source with one kind of disturbance, and then checks both nodes.
"""

import argparse
import contextlib
import os
import shutil
import sys
import time
from pathlib import Path
from typing import Callable

from node import Node, Violation, wait_until_clear
from operations import Workload, append, remove
from oracle import RELEASE_FILES, Visitor, difference, local_records, picture

PROFILES = {'inotify': {}, 'fanotify': {'fanotify': 'yes'}, 'snapshot': {'mode': 'snapshot', 'keep': '1'},
            'hardlinks': {'hard_links': 'yes'}}
PARAMETERS = {'interval': '1h', 'exclude': '*.keep', 'max_delete': '1000000', 'max_delete_percent': '100'}
ROUNDS = ['plain', 'local_writes', 'protected', 'switchover', 'kill_target', 'kill_source']


class Run:
    def __init__(self, profile: str, seed: int, build: Path, burst: int) -> None:
        self.bursts = [30, burst // 4, burst]
        self.profile = profile
        self.source, self.target = (Node(name, f'{profile}{os.getpid()}', build, PARAMETERS | PROFILES[profile])
                                    for name in ('n1', 'n2'))
        self.work = Workload(seed, self.source.tree)
        self.journal: set[bytes] = set()  # records that exist only on the target

    def start(self) -> None:
        self.work.populate()
        self.source.agent('start')
        self.target.agent('start')
        self.source.agent('promote')
        self.check()

    def upgrade(self, build: Path) -> None:
        """Renews both daemons in service, with changes before and after each step."""
        for node in self.work.random.sample([self.source, self.target], 2):
            self.work.fill(self.source.tree / 'upgraded', False)
            self.check()
            node.build = build
            node.run(f'{build}/libexec/quorate-rsync', 'renew', node.resource)
            self.work.fill(self.source.tree / 'upgraded', False)
            self.check()

    def burst(self, *extras: Callable[[], None], open_files: bool = False) -> None:
        work = self.work
        actions = [lambda: work.step(open_files, self.profile == 'hardlinks')] * work.random.choice(self.bursts)
        actions += [*extras, lambda: work.apply(work.deploy, 0), lambda: work.apply(work.rename_archive, 0)]
        actions += [lambda: time.sleep(work.random.random() / 10)] * 8
        work.random.shuffle(actions)
        for action in actions:
            action()

    def write_on_target(self) -> None:
        name, record = self.work.choose().relative_to(self.source.tree), self.work.record('local')
        self.work.note(f'on the target, if possible: append {record!r} to {name}')
        with contextlib.suppress(OSError):
            append(self.target.tree / name, record)
            self.journal.add(record)

    def check(self, extra_conflicts: bool = False) -> None:
        self.target.sync()
        if problem := difference('invariant 5: sync succeeded', picture(self.source.tree), self.target.tree):
            raise Violation(problem)
        saved = local_records(self.target.conflicts)
        if lost := self.journal.difference(*saved.values()):
            raise Violation(f'invariant 1: local writes were destroyed: {sorted(lost)}')
        if not extra_conflicts and (false := [str(path) for path, records in saved.items() if not records]):
            raise Violation(f'false conflicts: {false}')
        self.journal.clear()
        for directory in self.target.conflicts.glob('*'):
            shutil.rmtree(directory)

    def archive_inodes(self) -> list[int]:
        return [(self.target.tree / f'archive/{self.work.archive}' / name).stat().st_ino for name in RELEASE_FILES]

    def plain(self) -> None:
        inodes = self.archive_inodes()
        self.burst()
        if self.profile != 'hardlinks':  # a write through a name that is then deleted leaves no usable event
            wanted = picture(self.source.tree)
            wait_until_clear(lambda: difference('invariant 5: without a full pass', wanted, self.target.tree), 30)
        self.check()
        if inodes != self.archive_inodes():
            raise Violation('invariant 4: a renamed directory was transferred again')

    def local_writes(self) -> None:
        self.burst(*[self.write_on_target] * 30)
        self.check()

    def protected(self) -> None:
        parent, mount = self.source.tree / 'parent', f'{self.target.home}/www/parent/child/mount'
        (parent / 'child/mount').mkdir(parents=True)
        self.target.sync()
        files = [self.target.tree / 'parent/child/local.keep']
        with contextlib.ExitStack() as mounts:
            if self.profile != 'snapshot':  # which does not support mounts
                how = self.work.random.choice([['--bind', mount], ['-t', 'tmpfs', 'tmpfs']])
                self.work.note(f'on the target: mount {how}')
                self.target.run('mount', *how, mount)
                mounts.callback(self.target.run, 'umount', mount)
                files.append(self.target.tree / 'parent/child/mount/data')
            for file in files:
                file.write_text('protected')
            self.work.note('on the target: create an excluded file; its parent is renamed during this round')
            self.burst(lambda: os.rename(parent, parent.with_name('renamed')))
            self.target.sync()
            for file in files:
                if not file.exists() or file.read_text() != 'protected':
                    raise Violation(f'invariant 2: {file} was touched')
                file.unlink()
        remove(parent.with_name('renamed'))
        self.check()

    def switchover(self) -> None:
        self.burst(open_files=True)
        wanted = picture(self.source.tree)
        named = [descriptor for descriptor in self.work.descriptors if os.fstat(descriptor).st_nlink]
        self.source.agent('demote')
        self.target.agent('promote')
        self.source, self.target = self.target, self.source
        self.work.tree = self.source.tree
        if problem := difference('invariant 3: after a switchover', wanted, self.source.tree):
            raise Violation(problem)
        self.burst()
        for descriptor in named:
            record = self.work.record('local')
            os.write(descriptor, record)
            self.journal.add(record)
        self.work.close_files()
        self.check()

    def kill_target(self) -> None:
        self.burst(self.target.crash, *[self.write_on_target] * 10)
        self.check()

    def kill_source(self) -> None:
        def recover() -> None:
            self.source.crash()
            self.source.agent('promote')
        self.burst(recover, *[self.write_on_target] * 10)
        self.check(extra_conflicts=True)  # the target cannot know that the new source has its files

    def play(self, rounds: list[str], operations: int) -> None:
        visitor = Visitor([self.source.tree, self.target.tree])
        visitor.start()
        try:
            while self.work.count < operations:
                for name in self.work.random.sample(rounds, len(rounds)):
                    self.work.log = [f'round: {name}, source: {self.source.name}']
                    getattr(self, name)()
                    if visitor.problem:
                        raise Violation(f'invariant 4: {visitor.problem}')
        finally:
            visitor.finished.set()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--profile', choices=PROFILES, required=True)
    parser.add_argument('--seed', type=int, required=True)
    parser.add_argument('--operations', type=int, required=True)
    parser.add_argument('--build', type=Path, required=True)
    parser.add_argument('--rounds', nargs='*', choices=ROUNDS)
    parser.add_argument('--burst', type=int, required=True, help='most operations in a round')
    parser.add_argument('--upgrade-from', type=Path, help='start with the programs of this build directory')
    options = parser.parse_args()
    run = Run(options.profile, options.seed, options.upgrade_from or options.build, options.burst)
    rounds = options.rounds or ROUNDS
    try:
        run.start()
        if options.upgrade_from:
            run.upgrade(options.build)
        run.play(rounds, options.operations)
    except Violation as violation:
        print(*run.work.log, *(run.target.tree.parent / 'log').read_text().splitlines()[-15:], sep='\n')
        print(f'violation: {violation}')
        print(f'replay: PROFILES={options.profile} SEED={options.seed} OPERATIONS={run.work.count} '
              f'BURST={options.burst} ROUNDS="{" ".join(rounds)}" tests/cluster/test-rsync-property')
        return 1
    finally:
        run.work.close_files()
        run.target.agent('stop')
        run.source.agent('stop')
    print(f'# {options.profile}: {run.work.count} operations with seed {options.seed}')
    return 0


sys.exit(main())

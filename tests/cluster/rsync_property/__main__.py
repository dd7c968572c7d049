# SPDX-License-Identifier: BSD-3-Clause
"""Checks the invariants of docs/design/rsync.md under random operations, in a running two-node test cluster.

Each round mixes file operations on the source with one kind of disturbance, and then checks both nodes.
"""

import argparse
import contextlib
import os
import shutil
import sys
import threading
import time
from pathlib import Path
from typing import Callable

from node import Node, Violation, wait_until_clear
from operations import LARGE, SIZES, LocalWorkload, Workload, is_directory, remove, stamp
from oracle import EXCLUDED, RELEASE_FILES, Visitor, Witness, difference, excluded_files, local_records, picture, read

PROFILES = {'inotify': {}, 'fanotify': {'fanotify': 'yes'}, 'snapshot': {'mode': 'snapshot', 'keep': '1'},
            'hardlinks': {'hard_links': 'yes'}}
PARAMETERS = {'interval': '1h', 'exclude': f'*{EXCLUDED}', 'max_delete': '1000000', 'max_delete_percent': '100'}
ROUNDS = ['plain', 'local_writes', 'local_operations', 'protected', 'switchover', 'kill_target', 'kill_source',
          'all_sizes', 'prepared_switchover']


class Run:
    def __init__(self, profile: str, seed: int, build: Path, burst: int) -> None:
        self.bursts = [30, burst // 4, burst]
        self.profile = profile
        self.played = 0
        self.has_trash = False
        self.witness = Witness()
        self.twins = 0  # conflicts that Workload.has_twin() explains
        self.source, self.target = (Node(name, f'{profile}{os.getpid()}', build, PARAMETERS | PROFILES[profile])
                                    for name in ('n1', 'n2'))
        self.work = Workload(seed, self.source.tree)
        self.local = LocalWorkload(self.work, self.target.tree, self.target.trash)

    def start(self) -> None:
        self.work.populate()
        time.sleep(0.6)  # The source does not look for renames of a directory that is under half a second old.
        self.source.agent('start')
        self.target.agent('start')
        self.source.agent('promote')
        self.check()

    def swap_roles(self) -> None:
        self.source.agent('demote')
        self.target.agent('promote')
        self.check_displaced()
        self.witness.hold(self.source.tree)
        self.source, self.target = self.target, self.source
        self.work.tree, self.local.tree, self.local.trash = self.source.tree, self.target.tree, self.target.trash

    def rewrite_until(self, finished: threading.Event) -> None:
        while not finished.wait(0.05):
            self.work.fill(self.source.tree / 'busy', False)

    def await_batches(self) -> None:
        wanted = picture(self.source.tree)
        # A write through a name that is then deleted leaves no usable event for the file's other names.
        linked = {name for name in wanted if os.lstat(self.source.tree / name).st_ino in self.work.linked}
        wait_until_clear(lambda: difference('invariant 5: without a full pass', wanted, self.target.tree, linked))

    def upgrade(self, build: Path, source_first: bool, old_target_conflicts: bool) -> None:
        """Renews both daemons while files change. Under the earlier release, the target was the source before."""
        self.swap_roles()
        self.check()
        for node in (self.source, self.target) if source_first else (self.target, self.source):
            self.work.log.append(f'renew {node.name}')
            self.work.fill(self.source.tree / 'recent', False)
            self.await_batches()
            finished = threading.Event()
            writer = threading.Thread(target=self.rewrite_until, args=[finished])
            writer.start()
            try:
                node.renew(build)
            finally:
                finished.set()
                writer.join()
            # A file that arrived without a receipt after the last full pass, and is outdated at the first
            # comparison, cannot be told from a local one.
            may_save = node is self.target or (source_first and old_target_conflicts)
            self.check(lambda name: may_save and name.startswith('busy/'))
            for name in ('recent', 'busy', 'archive/0'):
                self.work.fill(self.source.tree / name, False)
            self.check()

    def burst(self, *extras: Callable[[], object], open_files: bool = False, on_target: bool = False) -> None:
        work = self.work
        size = work.random.choice(self.bursts)
        actions = [lambda: work.step(open_files, self.profile == 'hardlinks')] * size
        actions += [self.local.step] * (30 + size // 4) * on_target
        actions += [*extras, lambda: work.apply(work.deploy, 0), lambda: work.apply(work.rename_archive, 0)]
        actions += [lambda: time.sleep(work.random.random() / 10)] * 8
        work.random.shuffle(actions)
        for action in actions:
            action()

    def may_hold_twin(self, name: str) -> bool:
        """Returns whether the target may have another version of the file with the same size and time."""
        original, copy = self.source.tree / name, self.target.tree / name
        return self.work.has_twin(str(original)) and os.path.isfile(copy) and stamp(original) == stamp(copy)

    def check_synchronized(self) -> None:
        """A comparison cannot find a twin. It is replaced when the source announces it, which may be after the sync."""
        self.target.sync()
        wanted = picture(self.source.tree)
        twins = set(filter(self.may_hold_twin, wanted))
        if problem := difference('invariant 5: sync succeeded', wanted, self.target.tree, twins):
            raise Violation(problem)
        wait_until_clear(lambda: difference('invariant 5: a twin was not replaced', wanted, self.target.tree))

    def check(self, excused: Callable[[str], bool] = lambda _: False) -> None:
        """Checks invariants 1, 2, 5 and 7. A path that is excused may be saved without a local write."""
        self.check_synchronized()
        if found := excluded_files(self.target.tree):
            raise Violation(f'invariant 2: excluded files were replicated: {found}')
        self.check_displaced()
        self.check_conflicts(self.target, excused)
        for directory in self.target.displaced.glob('*'):  # so that the trash never reaches its limit
            shutil.rmtree(directory, ignore_errors=True)
        self.witness.hold(self.target.tree)

    def check_displaced(self) -> None:
        if self.has_trash and (lost := self.witness.destroyed(self.target.displaced, self.target.conflicts)):
            raise Violation(f'invariant 7: neither in the trash nor among the conflicts: {lost[:8]}')

    def check_conflicts(self, node: Node, excused: Callable[[str], bool] = lambda _: False) -> None:
        saved = local_records(node.conflicts)
        if lost := self.local.journal.difference(*saved.values(), *local_records(node.trash).values()):
            raise Violation(f'invariant 1: local writes were destroyed: {sorted(lost)}')
        copies = [path for path, records in saved.items()
                  if not records and not excused(os.path.relpath(path, node.conflicts).partition('/')[2]) and
                  os.lstat(path).st_ino not in self.local.renamed]
        if false := [path for path in copies if not self.work.has_twin(path)]:
            raise Violation(f'false conflicts: {[(path, read(path)[-60:]) for path in false[:8]]}')
        self.twins += len(copies)
        self.local.journal.clear()
        for directory in [*node.conflicts.glob('*'), *node.tree.parent.glob('trash')]:
            shutil.rmtree(directory)

    def archive_inodes(self) -> list[int]:
        return [(self.target.tree / f'archive/{self.work.archive}' / name).stat().st_ino for name in RELEASE_FILES]

    def plain(self) -> None:
        inodes = self.archive_inodes()
        self.burst()
        self.await_batches()
        self.check()
        if inodes != self.archive_inodes():
            raise Violation('invariant 4: a renamed directory was transferred again')

    def all_sizes(self) -> None:
        """Displaces files of all sizes, first by announcements and then by a full comparison."""
        self.work.displace_all_sizes(SIZES)
        self.check()
        self.work.displace_all_sizes(SIZES)
        self.await_batches()
        self.check()
        self.target.agent('stop')
        self.work.displace_all_sizes([LARGE] * 3)  # each is paired with a deleted file as its origin
        self.target.agent('start')
        self.check()
        remove(self.source.tree / 'sizes')
        self.check()

    def local_writes(self) -> None:
        self.burst(*[self.local.write] * 30)
        self.check()

    def local_operations(self) -> None:
        self.burst(on_target=True)
        self.local.close_files()
        self.check()
        if self.profile == 'snapshot':  # such files in the previous snapshot are saved when it is pruned
            self.work.apply(self.work.deploy, 0)
            self.check()

    def protected(self) -> None:
        """Puts excluded files and a mount into random directories of the target, and renames one parent for sure."""
        parent = self.source.tree / 'parent'
        (parent / 'child/mount').mkdir(parents=True)
        self.target.sync()
        paths = [self.work.choose() for _ in range(10)]
        names = [(path if is_directory(path) else path.parent).relative_to(self.source.tree) for path in paths]
        places = {Path('parent/child'), *names}
        with contextlib.ExitStack() as mounts:
            if self.profile != 'snapshot':  # which does not support mounts
                for name in (Path('parent/child/mount'), max(names, key=lambda name: len(name.parts))):
                    mount = f'{self.target.home}/www/{name}'
                    how = self.work.random.choice([['--bind', mount], ['-t', 'tmpfs', 'tmpfs']])
                    self.work.note(f'on the target: mount {how} {name}')
                    self.target.run('mount', *how, mount)
                    mounts.callback(self.target.run, 'umount', '--lazy', mount)
                    places = {place for place in places if not place.is_relative_to(name)} | {name / 'data'}
            files = [self.target.tree / (place if place.name == 'data' else place / f'local{EXCLUDED}')
                     for place in sorted(places)]
            for file in files:
                self.work.note(f'on the target: create {file.relative_to(self.target.tree)}')
                file.write_text('protected')
            self.burst(lambda: os.rename(parent, parent.with_name('renamed')))
            self.target.ask('sync')  # fails if the source has replaced one of their parents with a file
            for file in files:
                if not file.exists() or file.read_text() != 'protected':
                    raise Violation(f'invariant 2: {file} was touched')
                file.unlink()
        remove(parent.with_name('renamed'))
        self.check()

    def prepared_switchover(self) -> None:
        """Prepares at a random point of the burst. A build that does not know the request just switches over."""
        self.switchover(lambda: self.target.ask('prepare'))

    def switchover(self, *extras: Callable[[], object]) -> None:
        self.burst(*extras, open_files=True)
        wanted = picture(self.source.tree)
        # A deleted file may still have a name in an old snapshot, so its link count proves nothing.
        inodes = {os.lstat(self.source.tree / name).st_ino for name in wanted}
        named = [descriptor for descriptor in self.work.descriptors if os.fstat(descriptor).st_ino in inodes]
        for path in excluded_files(self.source.tree):  # on a target they would keep their directories
            os.unlink(path)
        self.swap_roles()
        if problem := difference('invariant 3: after a switchover', wanted, self.source.tree):
            raise Violation(problem)
        self.check_conflicts(self.source)
        self.burst()
        for descriptor in named:
            record = self.work.record('local')
            os.write(descriptor, record)
            self.local.journal.add(record)
        if self.work.mapping is not None and self.work.random.random() < 0.5:
            self.work.mapping[:] = (record := self.work.record('local')) + b' '
            self.local.journal.add(record)
        self.work.close_files()
        self.check()

    def kill_target(self) -> None:
        self.burst(self.target.crash, *[self.local.write] * 10)
        self.check()

    def kill_source(self) -> None:
        def recover() -> None:
            self.source.crash()
            self.source.agent('promote')
        before = picture(self.source.tree)
        self.burst(recover, *[self.local.write] * 10)
        after = picture(self.source.tree)
        # The killed source may have saved a position before the target's, whose outdated files then look newer.
        # A file in random/ can have been changed and changed back.
        self.check(lambda name: name not in before or before[name] != after.get(name) or name.startswith('random/'))

    def play(self, rounds: list[str], operations: int) -> None:
        visitor = Visitor([self.source.tree, self.target.tree])
        visitor.start()
        try:
            while self.work.count < operations:
                for name in self.work.random.sample(rounds, len(rounds)):
                    self.work.log = [f'round: {name}, source: {self.source.name}']
                    getattr(self, name)()
                    self.local.forget_displaced_renames()
                    self.played += 1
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
    parser.add_argument('--upgrade-from', type=Path,
                        help='start with the programs of this build directory; an even seed renews the source first')
    parser.add_argument('--old-target-conflicts', action='store_true',
                        help="the earlier release saves files that change during its source's renewal")
    parser.add_argument('--no-trash', action='store_true', help='the build is a release without a trash')
    options = parser.parse_args()
    run = Run(options.profile, options.seed, options.upgrade_from or options.build, options.burst)
    rounds = options.rounds or ROUNDS
    try:
        run.start()
        if options.upgrade_from:
            run.upgrade(options.build, options.seed % 2 == 0, options.old_target_conflicts)
        run.has_trash = not options.no_trash
        run.play(rounds, options.operations)
    except (Violation, ConnectionError) as violation:
        print(*run.work.log, sep='\n')
        for node in run.source, run.target:
            print(f'log of {node.name}:', *node.last_log_lines(), sep='\n')
        print(f'violation: {violation}')
        builds = f'PRODUCT={options.build} ' + (f'UPGRADE_FROM={options.upgrade_from} ' if options.upgrade_from else '')
        print(f'replay: {builds}PROFILES={options.profile} SEED={options.seed} OPERATIONS={max(run.work.count, 1)} '
              f'BURST={options.burst} ROUNDS="{" ".join(rounds)}" tests/cluster/test-rsync-property')
        return 1
    finally:
        run.work.close_files()
        run.target.agent('stop')
        run.source.agent('stop')
    print(f'# {options.profile}, seed {options.seed}: {run.work.count + run.local.count} operations '
          f'in {run.played} rounds, {run.twins} conflicts between files of equal size and time')
    return 0


sys.exit(main())

# SPDX-License-Identifier: BSD-3-Clause
"""Replicates a directory on three nodes under Pacemaker, while nodes stop, lose power, are reverted or fill up.

A run is a list of steps, each a method of Run with an optional node: n1, n2, n3, source or target. The step "settle"
ends all faults and checks that

- the nodes converge without a command, unless a status asks for "accept";
- every content that no user deleted or overwrote is in place or in a listed conflict. The only exception is a content
  whose last copy was destroyed by a power loss or a revert itself;
- no file that was never changed has become a conflict.

With --site the disk belongs to the site: the state files are elsewhere, and deployments run in the directory and its
parent. "settle" then also checks that each node has kept whatever its conflict store or its trash has ever contained.
"""

import argparse
import contextlib
import random
import shutil
import subprocess
import sys
import time
from pathlib import Path
from typing import Callable, Optional

from contents import Contents, files
from machine import DIRECTORY, FLUSH_JOURNAL, FLUSH_NOTHING, RESOURCE, SECRET, Machine, run
from node import LAB, Violation, wait_until_clear
from oracle import difference, picture
from stores import Stores

NODES = ['n1', 'n2', 'n3']
CLONE = f'{RESOURCE}-clone'
STORES = ['conflicts', 'trash']
TICK = 6  # seconds within which a daemon maintains its trash and the second links of its conflicts
ACCEPT_AFTER = 15  # seconds for which the cluster gets the chance to recover without "accept"


def resource_xml() -> str:
    """The guard has its default limits. No periodic comparison repairs what a fault leaves behind."""
    def pairs(kind: str, values: dict[str, str]) -> str:
        items = ''.join(f'<nvpair id="{name}" name="{name}" value="{value}"/>' for name, value in values.items())
        return f'<{kind} id="{kind}">{items}</{kind}>'
    operations = ''.join(f'<op id="{name}" name="{name}" interval="0" timeout="40s"/>'
                         for name in ('start', 'stop', 'promote', 'demote'))
    return (f'<clone id="{CLONE}">' + pairs('meta_attributes', {'promotable': 'true', 'failure-timeout': '10s'}) +
            f'<primitive id="{RESOURCE}" class="ocf" provider="quorate" type="rsync"><operations>{operations}'
            '<op id="monitor" name="monitor" interval="5s" timeout="40s"/>'
            '<op id="promoted" name="monitor" interval="4s" timeout="40s" role="Promoted"/></operations>' +
            pairs('instance_attributes', {'directory': DIRECTORY, 'secrets_file': SECRET, 'interval': '1h'}) +
            '</primitive></clone>')


def random_steps(seed: int, rounds: int) -> list[str]:
    """Each round overlaps two or three faults, ends them in any order, and writes in between."""
    choose = random.Random(seed)
    steps = []
    for _ in range(rounds):
        begin, end = [], []
        for _ in range(choose.randint(2, 3)):
            node, role = choose.choice(NODES), choose.choice(['source', 'target'])
            order = choose.sample(NODES, 3)
            first, last = choose.choice([
                ([f'standby:{node}'], [f'online:{node}']),
                ([f'standby:{name}' for name in order], [f'online:{name}' for name in order]),
                (['stop'], ['start']),
                ([f'crash:{role}'], ['boot']),
                ([f'crash_before_commit:{role}'], ['boot']),
                ([f'revert:{choose.choice([node, "source"])}'], ['boot']),
                (['blackout'], []),
                ([f'fill:{choose.choice([node, role])}'], ['free']),
                ([f'move:{node}'], [])])
            begin += first
            end += last
        for step in begin + choose.sample(end, len(end)):
            steps += [extra for extra, share in (('write', 0.7), (f'save:{choose.choice(NODES)}', 0.3),
                                                 ('accept', 0.15)) if choose.random() < share] + [step]
        steps += ['write', 'settle']
    return steps


def random_site_steps(seed: int, rounds: int) -> list[str]:
    """Each round gives a node conflicts and a large trash, and then exposes them to everything else in a random order."""
    choose = random.Random(seed)
    steps = []
    for _ in range(rounds):
        node, other = choose.sample(NODES, 2)
        events = [[f'crowd:{node}', f'move:{node}', 'tick', 'settle', 'deploy'], [f'deploy_around:{node}'],
                  [f'stray:{node}'], [f'move:{other}'], [f'stray:{choose.choice(NODES)}'],
                  [f'{choose.choice(["crash", "crash_before_commit"])}:{choose.choice(NODES)}', 'write', 'boot']]
        promotion = events[0]
        choose.shuffle(events)
        # An earlier full disk would leave the promotion no trash to lose.
        events.insert(choose.randint(events.index(promotion) + 1, len(events)),
                      [f'fill:{choose.choice(NODES)}', 'write', f'move:{choose.choice(NODES)}', 'free'])
        steps += [f'move:{other}', 'purge', f'stray:{node}', f'stray:{node}']
        for event in events:
            steps += ['write', *event]
        steps += ['settle']
    return steps


def holds_within(seconds: float, condition: Callable[[], object]) -> bool:
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(0.1)
    return True


class Run:
    def __init__(self, options: argparse.Namespace) -> None:
        self.random = random.Random(options.seed)
        self.contents = Contents(options.seed)
        self.machines = [Machine(name, options.work, options.build) for name in NODES]
        self.stores = {machine.name: Stores(machine) for machine in self.machines if options.site}
        self.trash_counts: bool = options.trash
        self.timeout: float = options.timeout
        self.destroyed = 0
        self.accepted = 0

    def configure(self, *command: str) -> None:
        """Runs one of Pacemaker's tools. It fails while a controller is being elected."""
        def succeeds() -> bool:
            with contextlib.suppress(subprocess.CalledProcessError):
                return next(machine for machine in self.machines if machine.on).run(*command) is not None
            return False
        if not holds_within(60, succeeds):
            raise RuntimeError(f'{command} keeps failing')
        self.await_idle()

    @staticmethod
    def await_idle() -> None:
        time.sleep(0.3)
        subprocess.run([LAB, 'wait', 'idle', '45'], capture_output=True, check=False)

    def source(self, seconds: float = 0) -> Optional[Machine]:
        holds_within(seconds, lambda: any(machine.is_source() for machine in self.machines))
        return next((machine for machine in self.machines if machine.is_source()), None)

    def find(self, name: str) -> Machine:
        """Returns the node with that name or role, or any node if none has the role."""
        if name in NODES:
            return self.machines[NODES.index(name)]
        source = self.source()
        targets = [machine for machine in self.machines if machine is not source]
        return source if source and name == 'source' else self.random.choice(targets)

    def install(self) -> None:
        run(LAB, 'up', '3')
        for machine in self.machines:
            machine.install(state_on_disk=not self.stores)
        self.contents.populate(self.machines[0].tree)
        self.configure('cibadmin', '--create', '--scope', 'resources', '--xml-text', resource_xml())
        self.settle()
        for machine in self.machines:
            machine.disk.save()

    def stored_on(self, machine: Machine) -> set[bytes]:
        stores = [machine.tree, *(machine.tree / '.quorate' / name for name in STORES)]
        return self.contents.found_in(path for store in stores for path in files(store))

    def power_off(self, victims: list[Machine], damage: Callable[[Machine], None]) -> None:
        """Damages the disks, and stops expecting the contents of which this has destroyed the last copy."""
        for machine in victims:
            if machine.on:
                run(LAB, 'poweroff', machine.name)
            machine.on = False
        before = self.contents.found_in(path for machine in victims for store in (
            machine.tree, machine.tree / '.quorate/conflicts') for path in files(store))
        for machine in victims:
            damage(machine)
        destroyed = before.difference(*map(self.stored_on, self.machines))
        self.destroyed += len(destroyed)
        self.contents.forget(destroyed)

    def lose_node(self, machine: Machine, damage: Callable[[Machine], None]) -> None:
        """The other two nodes keep the quorum."""
        if machine.on:
            self.boot()
        self.power_off([machine], damage)
        run(LAB, 'wait', 'offline', machine.name, '60')
        self.await_idle()

    def remember_stores(self) -> None:
        for stores in self.stores.values():
            if stores.machine.on:
                stores.remember()

    # Steps

    def write(self) -> None:
        if source := self.source(3):
            self.contents.burst(source.tree)
            time.sleep(self.random.choice([0, 0.3, 1.5]))

    def wait(self) -> None:
        time.sleep(3)

    def tick(self) -> None:
        time.sleep(TICK)

    def stray(self, machine: Machine) -> None:
        """Writes a file on any node, always under the same name."""
        with contextlib.suppress(OSError, subprocess.CalledProcessError):
            self.contents.write(machine.tree / f'orders/{machine.name}', 100)
            machine.run(machine.command, 'sync', RESOURCE)

    def purge(self) -> None:
        """Deletes a quarter of the disk."""
        if source := self.source(30):
            for number in range(30):
                with contextlib.suppress(OSError):
                    self.contents.write(source.tree / f'archive/{number}', 200000)
            holds_within(30, lambda: not self.divergence())
            self.contents.forget(self.contents.found_in(files(source.tree / 'archive')))
            shutil.rmtree(source.tree / 'archive')
            holds_within(30, lambda: not self.divergence())

    def deploy(self) -> None:
        """Removes what root's `rsync --delete` finds in the source's directory. That includes its trash."""
        self.tick()
        if source := self.source(30):
            run('rm', '-rf', source.tree / '.quorate')
            self.stores[source.name].trash.clear()
            holds_within(30, lambda: not self.stores[source.name].losses())

    def deploy_around(self, machine: Machine) -> None:
        self.tick()
        run('rsync', '--recursive', '--delete', '--exclude=/www', '--exclude=/filler', '--exclude=/lost+found',
            f'{Path(__file__).parent}/', f'{machine.disk.top}/')

    def upgrade(self, machine: Machine) -> None:
        """Ends the use of the earlier release, as tests/long/older-build.sh defines it."""
        machine.run('touch', '/var/log/upgraded')
        machine.run('env', f'QUORATE_LIBEXECDIR={machine.command.parent}', machine.command, 'renew', RESOURCE)

    def downgrade(self, machine: Machine) -> None:
        machine.run('rm', '/var/log/upgraded')
        self.crash(machine)

    def standby(self, machine: Machine, value: str = 'on') -> None:
        self.configure('crm_attribute', '--node', machine.name, '--name', 'standby', '--update', value)

    def online(self, machine: Machine) -> None:
        self.standby(machine, 'off')

    def stop(self, role: str = 'Stopped') -> None:
        self.configure('crm_resource', '--resource', CLONE, '--meta', '--set-parameter', 'target-role',
                       '--parameter-value', role)

    def start(self) -> None:
        self.stop('Promoted')

    def move(self, machine: Machine) -> None:
        if not machine.is_source():
            self.configure('cibadmin', '--create', '--scope', 'constraints', '--xml-text',
                           f'<rsc_location id="move" rsc="{CLONE}" role="Promoted" node="{machine.name}" score="INFINITY"/>')
            self.configure('cibadmin', '--delete', '--xml-text', '<rsc_location id="move"/>')

    def crash(self, machine: Machine) -> None:
        self.lose_node(machine, lambda _: machine.disk.lose_power(FLUSH_JOURNAL))

    def crash_before_commit(self, machine: Machine) -> None:
        self.lose_node(machine, lambda _: machine.disk.lose_power(FLUSH_NOTHING))

    def save(self, machine: Machine) -> None:
        machine.disk.save()

    def revert(self, machine: Machine) -> None:
        self.lose_node(machine, lambda _: machine.disk.replace(machine.disk.checkpoint))

    def blackout(self) -> None:
        self.power_off(self.machines,
                       lambda machine: machine.disk.lose_power(self.random.choice([FLUSH_JOURNAL, FLUSH_NOTHING])))
        self.boot()

    def boot(self) -> None:
        machines = [machine for machine in self.machines if not machine.on]
        for machine in self.random.sample(machines, len(machines)):
            run(LAB, 'boot', machine.name, 'nowait')
        for machine in machines:
            run(LAB, 'wait', 'online', machine.name, '90')
            machine.on = True
        if machines:
            self.await_idle()

    def fill(self, machine: Machine) -> None:
        machine.disk.fill()

    def crowd(self, machine: Machine) -> None:
        machine.disk.crowd()

    def free(self) -> None:
        for machine in self.machines:
            machine.disk.free()

    def accept(self) -> None:
        """Does what a status asks for, on one node."""
        asking = [machine for machine in self.machines if 'accept' in machine.status()]
        if asking:
            machine = self.random.choice(asking)
            print(f'#   accept on {machine.name}: {machine.status().splitlines()[-1]}')
            self.accepted += 1
            with contextlib.suppress(subprocess.CalledProcessError):
                machine.run(machine.command, 'accept', RESOURCE)

    def divergence(self) -> str:
        source = self.source()
        if not source:
            return 'no convergence: there is no source'
        for machine in self.machines:
            if not {'lag=0', 'pending=0', 'held=0', 'sick=0'} <= set(machine.status().split()):
                return f'no convergence: {machine.name} does not report that it is in sync'
        try:
            wanted = picture(source.tree)
        except OSError as error:
            return f'no convergence: {error}'
        return ''.join(difference(f'no convergence: {machine.name} reports that it is in sync, but differs', wanted,
                                  machine.tree) for machine in self.machines)

    def settle(self) -> None:
        self.free()
        self.boot()
        self.configure('cibadmin', '--delete-all', '--force', '--xpath',
                       '//nvpair[@name="standby" or @name="target-role"]')
        for _ in range(2):
            if not holds_within(ACCEPT_AFTER, lambda: not self.divergence()):
                self.accept()
        wait_until_clear(self.divergence, self.timeout)
        wait_until_clear(lambda: ''.join(stores.losses() for stores in self.stores.values()), self.timeout)
        conflicts = [path for machine in self.machines for path in machine.conflicts()]
        found = self.contents.found_in(files(self.machines[0].tree) + conflicts)
        if self.trash_counts:
            found = found.union(*map(self.stored_on, self.machines))
        if lost := [name for content, name in self.contents.expected.items() if content not in found]:
            raise Violation(f'lost contents: {len(lost)} are neither in place nor conflicts: {lost[:8]}')
        if false := [path for path in conflicts if '/pages/' in path]:
            raise Violation(f'false conflicts: {len(false)} files that never changed: {false[:4]}')


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--seed', type=int, required=True)
    parser.add_argument('--rounds', type=int, required=True)
    parser.add_argument('--steps', default='', help='replaces the random steps')
    parser.add_argument('--build', type=Path, required=True)
    parser.add_argument('--work', type=Path, required=True, help='an empty directory for the disks')
    parser.add_argument('--timeout', type=float, default=60, help='seconds for the nodes to converge')
    parser.add_argument('--trash', action='store_true', help='a content in the trash counts as preserved')
    parser.add_argument('--site', action='store_true')
    options = parser.parse_args()
    steps = options.steps.split() or (random_site_steps if options.site else random_steps)(options.seed, options.rounds)
    test = Run(options)
    played: list[str] = []
    try:
        test.install()
        for step in steps:
            name, _, node = step.partition(':')
            machines = [test.find(node)] if node else []
            source = test.source()
            print(f'# {time.strftime("%T")} source {source.name if source else "--"}: {name}',
                  *(machine.name for machine in machines), flush=True)
            played.append(step)
            getattr(test, name)(*machines)
            test.remember_stores()
    except Violation as violation:
        for machine in test.machines:
            print(f'log of {machine.name}:', *machine.log()[-40:], f'status: {machine.status()}', sep='\n')
        print(f'violation: {violation}')
        print(f'replay: PRODUCT={options.build} SEED={options.seed} STEPS="{" ".join(played)}" '
              f'{"SITE=yes " * options.site}tests/cluster/test-rsync-property-faults')
        return 1
    print(f'# seed {options.seed}: {len(steps)} steps, {len(test.contents.expected)} contents preserved, '
          f'{test.destroyed} destroyed by the faults themselves, {test.accepted} uses of accept')
    for name, stores in test.stores.items():
        print(f'# {name} has saved {len(stores.conflicts)} conflicts and {len(stores.trash)} files in its trash')
    return 0


sys.exit(main())

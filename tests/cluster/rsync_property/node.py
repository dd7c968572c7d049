# SPDX-License-Identifier: BSD-3-Clause
"""A node of the test cluster whose rsync agent is driven directly, in place of Pacemaker."""

import os
import socket
import subprocess
import time
from pathlib import Path
from typing import Callable

LAB = Path(__file__).parents[2] / 'lab/lab'
DISK = '/var/lib/corosync'


class Violation(Exception):
    """The product has broken an invariant."""


def wait_until_clear(problem: Callable[[], str], seconds: float = 60) -> None:
    """Polls until the function returns no problem, and raises the last one after the timeout."""
    end = time.monotonic() + seconds
    while found := problem():
        if time.monotonic() > end:
            raise Violation(found)
        time.sleep(0.1)


def ask(path: str, request: str) -> tuple[int, str]:
    """Sends a request to a daemon's control socket, and returns the result and the text of its response."""
    with socket.socket(socket.AF_UNIX) as control:
        control.settimeout(120)
        control.connect(path)
        control.sendall(f'{request}\n'.encode())
        with control.makefile('rb') as answer:
            code, length = answer.readline().split()
            return int(code), answer.read(int(length)).decode()


class Node:
    def __init__(self, name: str, resource: str, build: Path, parameters: dict[str, str]) -> None:
        self.name = name
        self.resource = resource
        self.build = build
        self.home = f'{DISK}/{resource}'
        self.parameters = {'directory': f'{self.home}/www', 'secrets_file': f'{self.home}/secret', **parameters}
        self.root = self.find_root()
        self.tree = Path(f'{self.root}{self.home}/www')
        self.conflicts = self.tree / '.quorate/conflicts'
        self.displaced = self.tree / '.quorate/trash/v1'
        self.trash = self.tree.parent / 'trash'
        if parameters.get('mode') == 'snapshot':
            self.parameters['conflict_dir'] = f'{self.home}/conflicts'
            self.conflicts = self.tree.parent / 'conflicts'
            self.displaced = self.tree.parent / 'www.snapshots/.trash/v1'
        self.tree.mkdir(parents=True)
        secret = self.tree.parent / 'secret'
        secret.write_text('quorate:secret\n')
        secret.chmod(0o600)

    def run(self, *command: str) -> str:
        done = subprocess.run([LAB, 'exec', self.name, '--', *command], capture_output=True, text=True, check=False)
        if done.returncode:
            raise Violation(f'{self.name}: {command[-2:]} failed: {done.stderr}')
        return done.stdout

    def find_root(self) -> str:
        """Returns a path to the node's view of the filesystem, including its mounts."""
        namespace = self.run('readlink', '/proc/self/ns/mnt').strip()
        for process in Path('/proc').glob('[0-9]*'):
            try:
                if os.readlink(process / 'ns/mnt') == namespace and (process / 'comm').read_text() == 'corosync\n':
                    return f'{process}/root'
            except OSError:
                continue
        raise RuntimeError(f'Corosync is not running on {self.name}')

    def environment(self) -> list[str]:
        return ['env', f'QUORATE_LIBEXECDIR={self.build}/libexec', f'HA_LOGFILE={self.home}/log',
                f'QUORATE_STATEDIR={self.home}/state']

    def renew(self, build: Path) -> None:
        self.build = build
        self.run(*self.environment(), f'{build}/libexec/quorate-rsync', 'renew', self.resource)
        if not os.path.samefile(f'{self.root}/proc/{self.pid()}/exe', f'{build}/libexec/quorate-rsync'):
            raise Violation(f'{self.name} still runs the earlier release')

    def last_log_lines(self) -> list[str]:
        log = self.tree.parent / 'log'
        return log.read_text().splitlines()[-15:] if log.exists() else []

    def pid(self) -> str:
        return self.ask('ping')[1].split()[1]

    def agent(self, action: str) -> None:
        self.run(*self.environment(), 'OCF_ROOT=/usr/lib/ocf', f'OCF_RESOURCE_INSTANCE={self.resource}',
                 'OCF_RESKEY_CRM_meta_promoted_max=1', 'OCF_RESKEY_CRM_meta_timeout=60000',
                 *(f'OCF_RESKEY_{name}={value}' for name, value in self.parameters.items()),
                 f'{self.build}/agents/rsync', action)

    def ask(self, request: str) -> tuple[int, str]:
        return ask(f'{self.root}/run/quorate/rsync-{self.resource}.state.sock', request)

    def sync(self) -> None:
        def problem() -> str:
            code, text = self.ask('sync')
            return f'invariant 5: {self.name} does not converge: {text}' if code else ''
        wait_until_clear(problem)

    def crash(self) -> None:
        """Kills the daemon and recovers it as Pacemaker would."""
        self.run('kill', '-KILL', self.pid())
        self.agent('stop')
        self.agent('start')

# SPDX-License-Identifier: BSD-3-Clause
"""One test cluster: builds its commands, and observes it without starting a process.

The lab's client is the gateway. Its backend host is the client, in a network that the nodes reach only through the gateway.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import time
from dataclasses import dataclass
from pathlib import Path
from typing import IO

from configuration import Configuration, Service, Site

LAB = str(Path(__file__).parents[2] / 'lab/lab')
OPERATION = re.compile(r'(Requesting local execution|Result) of (start|stop|promote|demote) operation '
                       r'for (\S+) on \w+(?:: (\w[\w ]*\w))?')
TRANSITION = re.compile(r'State transition \S+ -> (\S+)')

Command = list[str]


@dataclass
class Stop:
    """A stop or demotion of a service that was serving."""
    service: str
    node: str
    at: float
    address_started: float  # the latest start of an address of its site on that node
    resumed_on: str | None = None


class Lines:
    """Reads the complete lines that have been added to a file or a pipe."""

    def __init__(self, file: IO[bytes]) -> None:
        os.set_blocking(file.fileno(), False)
        self.file = file
        self.rest = b''

    def read(self) -> list[str]:
        *lines, self.rest = (self.rest + (self.file.read() or b'')).split(b'\n')
        return [line.decode(errors='replace') for line in lines]


class Cluster:
    def __init__(self, agent: str, programs: Path) -> None:
        self.agent = agent
        self.label = agent.rpartition(':')[2]
        self.name = f'diff-{os.getpid()}-{self.label.lower()}'
        self.directory = Path('/run/quorate-lab', self.name)
        self.programs = programs
        self.processes: list[subprocess.Popen[bytes]] = []
        self.logs: dict[str, Lines] = {}
        self.roots: dict[str, Path] = {}
        self.controller_state: dict[str, str] = {}
        self.answers: Lines | None = None
        self.answered_by: dict[str, str] = {}  # by address
        self.sites: list[Site] = []
        self.placement: dict[str, str] = {}  # where Pacemaker has started or promoted each member
        self.started_at: dict[tuple[str, str], float] = {}  # by member and node
        self.stops: list[Stop] = []
        self.active_at = 0.0

    def lab(self, *arguments: str) -> Command:
        return [LAB, '-n', self.name, *arguments]

    def on(self, node: str, *command: str) -> Command:
        return self.lab('exec', node, '--', *command)

    def pid_of(self, host: str) -> str:
        return (self.directory / (f'{host}/init.pid' if host in self.logs else f'{host}.pid')).read_text().split()[0]

    def ip(self, host: str, *commands: str) -> Command:
        """Returns a command that configures the network of a node, the switch, the client or the backend host."""
        script = 'printf "%s\\n" "$@" | ip -batch -'
        return ['nsenter', '-t', self.pid_of(host), '-n', 'sh', '-c', script, 'ip', *commands]

    def attach(self, nodes: list[str]) -> None:
        """Starts to observe the cluster, which must be up."""
        for node in nodes:
            self.logs[node] = Lines((self.directory / node / 'log/pacemaker/pacemaker.log').open('rb', buffering=0))
            self.roots[node] = Path('/proc', self.pid_of(node))
            self.processes.append(subprocess.Popen(self.on(node, str(self.programs / 'answer'))))

    def start_client(self, configuration: Configuration) -> None:
        self.stop_client()
        self.sites = configuration.sites
        addresses = [address for site in self.sites for address in site.addresses.values()]
        client = subprocess.Popen(self.lab('backend', '--', str(self.programs / 'ask'), '-p', '50', *addresses),
                                  stdout=subprocess.PIPE, bufsize=0)
        assert client.stdout
        self.processes.append(client)
        self.answers = Lines(client.stdout)

    def stop_client(self) -> None:
        """The client exits when its output is closed."""
        if self.answers:
            self.answers.file.close()
        self.answers = None
        self.answered_by.clear()

    def remove(self) -> None:
        self.stop_client()
        subprocess.run(self.lab('down'), capture_output=True, check=False, timeout=120)
        for process in self.processes:
            process.kill()
            process.wait()

    def keep_logs(self, directory: Path) -> None:
        directory.mkdir(parents=True, exist_ok=True)
        for node in self.logs:
            for program in 'pacemaker', 'corosync':
                shutil.copy(self.directory / node / f'log/{program}/{program}.log',
                            directory / f'{self.label}-{node}-{program}.log')

    def observe(self) -> list[str]:
        """Reads the client's output and the logs. Returns the events that belong in the story."""
        for line in self.answers.read() if self.answers else []:
            _, address, node, *_ = line.split()
            self.answered_by[address] = node
        events = []
        lines = [(line, node) for node, log in self.logs.items() for line in log.read()]
        for line, node in sorted(lines, key=lambda entry: entry[0].split()[:3]):
            if match := TRANSITION.search(line):
                self.controller_state[node] = match[1]
                self.active_at = time.monotonic()
            elif match := OPERATION.search(line):
                self.record_operation(node, match[2], match[3], match[4])
                events += [f'{node}: {match[2]} {match[3]}: {match[4]}'] if match[4] else []
            elif 'quorate-readyd' in line:
                events.append(f'{node}: {line[line.index("quorate-readyd"):]}')
        return events

    def record_operation(self, node: str, operation: str, member: str, result: str | None) -> None:
        """The result is None when the operation starts."""
        site = next(site for site in self.sites if member in site.members)
        if operation in ('stop', 'demote') and self.placement.get(member) == node:
            del self.placement[member]
            address_started = max(self.started_at.get((address, node), 0) for address in site.addresses)
            self.stops.append(Stop(member, node, time.monotonic(), address_started))
        elif operation == ('promote' if site.is_promotable(member) else 'start') and result in ('ok', 'OK'):
            self.placement[member] = node
            self.started_at[member, node] = time.monotonic()
            for stop in self.stops:
                if stop.service == member and not stop.resumed_on:
                    stop.resumed_on = node

    def state_file(self, service: Service, node: str) -> Path:
        return self.roots[node] / f'root{service.state_file}'

    def runs(self, service: Service, node: str) -> bool:
        try:
            state = self.state_file(service, node).read_text()
        except FileNotFoundError:
            return False
        return not service.promotable or state.strip() == 'Promoted'

    def holds(self, address: str, node: str) -> bool:
        return f' {address}\n' in (self.roots[node] / 'net/fib_trie').read_text()

    def services_up(self) -> set[str]:
        """Returns the services that run on the node from which the client gets answers on all addresses of their site."""
        return {service.name for site in self.sites for service in site.services
                if (node := self.placement.get(service.name)) and self.runs(service, node) and
                all(self.answered_by.get(address) == node for address in site.addresses.values())}

    def services_placed(self) -> set[str]:
        """Returns the services that Pacemaker runs together with all addresses of their site."""
        return {service.name for site in self.sites for service in site.services
                if all(member in self.placement for member in (service.name, *site.addresses))}

    def is_busy(self) -> bool:
        return not set(self.controller_state.values()) <= {'S_IDLE', 'S_NOT_DC'}

    def has_undetected_failure(self) -> bool:
        for site in self.sites:
            for service in site.services:
                if (node := self.placement.get(service.name)) and not self.runs(service, node):
                    return True
            for member, address in site.addresses.items():
                if (node := self.placement.get(member)) and not self.holds(address, node):
                    return True
        return False

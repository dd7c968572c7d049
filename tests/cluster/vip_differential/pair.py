# SPDX-License-Identifier: BSD-3-Clause
"""Two test clusters on one schedule. Every wait observes both, and adds to the story and to the record of the step."""

from __future__ import annotations

import subprocess
import tempfile
import time
from pathlib import Path
from typing import Callable

from cluster import Cluster, Command
from configuration import VIP
from oracle import Record

TICK = 0.05
QUIET = 0.6  # seconds without a transition before a cluster can count as settled
LONG_QUIET = 3  # the same if the scheduler lists actions, which Pacemaker may leave to its next transition
TIMEOUT = 90


class Stuck(Exception):
    """A command failed, or a cluster did not reach the state that the test needs."""


class Pair:
    def __init__(self, nodes: list[str], programs: Path) -> None:
        self.nodes = nodes
        self.reference = Cluster('ocf:heartbeat:IPaddr2', programs)
        self.candidate = Cluster(VIP, programs)
        self.both = [self.reference, self.candidate]
        self.up: dict[Cluster, set[str]] = {cluster: set() for cluster in self.both}
        self.record = Record()
        self.story: list[str] = []
        self.observed_at = time.monotonic()

    def start(self) -> None:
        self.run(lambda cluster: cluster.lab('up', str(len(self.nodes))))
        for cluster in self.both:
            cluster.attach(self.nodes)
        self.run(lambda cluster: cluster.lab('client', '--', 'sh', '-c', 'echo 1 >/proc/sys/net/ipv4/ip_forward'))
        self.run(lambda cluster: cluster.ip('client', 'address add 203.0.113.1/24 dev eth2'))
        self.run(lambda cluster: cluster.ip('backend', 'address add 203.0.113.2/24 dev eth2',
                                            'route add default via 203.0.113.1'))
        self.tool('crm_attribute', '--name', 'load-threshold', '--update', '10000%')

    def remove(self) -> None:
        for cluster in self.both:
            cluster.remove()

    def tell(self, text: str, cluster: Cluster | None = None) -> None:
        now = time.time()
        clock = time.strftime('%T', time.localtime(now)) + f'.{int(now % 1 * 10)}'
        self.story.append(f'{clock}     {cluster.label:7} {text}' if cluster else f'{clock} {text}')

    def observe(self) -> None:
        now = time.monotonic()
        elapsed, self.observed_at = now - self.observed_at, now
        for service in self.up[self.reference] - self.up[self.candidate]:
            self.record.delay[service] += elapsed
        self.record.reference_busy += elapsed * self.reference.is_busy()
        for cluster in self.both:
            for event in cluster.observe():
                self.tell(event, cluster)
            up = cluster.services_up()
            for service in sorted(up ^ self.up[cluster]):
                self.tell(f'{service} is {"UP" if service in up else "DOWN"}', cluster)
            self.up[cluster] = up
        self.record.reference_outages |= self.reference.services_placed() - self.up[self.reference]

    def wait(self, seconds: float, done: Callable[[], object] = lambda: False) -> bool:
        """Returns whether the condition was met within that time."""
        end = time.monotonic() + seconds
        self.observe()
        while not done():
            if time.monotonic() >= end:
                return False
            time.sleep(TICK)
            self.observe()
        return True

    def run(self, command: Callable[[Cluster], Command], only: Cluster | None = None) -> str:
        """Runs a command for both clusters concurrently, or only for one. Returns the combined output."""
        with tempfile.TemporaryFile('a+') as output:
            processes = [subprocess.Popen(command(cluster), stdin=subprocess.DEVNULL, stdout=output, stderr=output)
                         for cluster in ([only] if only else self.both)]
            self.wait(2 * TIMEOUT, lambda: all(process.poll() is not None for process in processes))
            for process in processes:
                process.kill()
            failed = [process.args for process in processes if process.wait()]
            output.seek(0)
            if failed:
                raise Stuck(f'{failed[0]!r} failed: {output.read()}')
            return output.read()

    def tool(self, *command: str, only: Cluster | None = None) -> str:
        return self.run(lambda cluster: cluster.on('n1', *command), only)

    def settle(self) -> None:
        """Waits until both clusters have detected every failure of a resource, and have nothing left to do."""
        start = time.monotonic()

        def unsettled(quiet: float) -> list[str]:
            return [cluster.label for cluster in self.both if time.monotonic() < max(start, cluster.active_at) + quiet or
                    cluster.is_busy() or cluster.has_undetected_failure()]

        for quiet in QUIET, LONG_QUIET:
            if not self.wait(TIMEOUT, lambda: not unsettled(quiet)):
                raise Stuck(f'not settled after {TIMEOUT} s: {" and ".join(unsettled(quiet))}')
            if ' action: ' not in self.tool('crm_simulate', '--live-check', '--simulate') and not unsettled(quiet):
                return

# SPDX-License-Identifier: BSD-3-Clause
"""Plays the steps of one seed on both clusters.

After a helpful move the clusters differ, and the same fault would no longer hit the same services. Between two steps,
the IPaddr2 cluster therefore follows the placement of the other one, whose memory of earlier faults stays intact.
"""

from __future__ import annotations

import time
from collections import Counter
from itertools import product
from xml.etree import ElementTree

import oracle
from cluster import Cluster, Stop
from configuration import SERVICE_MONITOR_SECONDS, SLOW_SECONDS, Configuration, Site, attribute_set, element
from oracle import Record, Violation
from pair import TIMEOUT, Pair, Stuck
from plan import LASTING, Action, Fault, Step

DETECTION = 3  # seconds in which vip notices a deleted address
RECONNECTION = 10  # the token timeout, within which Corosync resumes at a random time after a fault of its link
DECISION = 2  # from the end of the tolerance to vip's decision
LINGER = 12  # longer than vip's shortest hold after a fault
CATCH_UP = 20  # ends the wait for a service that is down in a cluster that has settled
FAULTS = {'carrier': 'no carrier on {}', 'port': 'the switch drops the frames of {}', 'gateway': 'the gateway is silent for {}',
          'restart': 'a network restart deletes the addresses of {}'}
ACTIONS = {'move': 'move {member} to {node}', 'ban': 'ban {member} from {node}', 'clear': 'clear the move or ban of {site}',
           'standby': 'put {node} in standby', 'online': 'end every standby', 'cleanup': 'clean up all failures',
           'disable': 'disable {member}', 'enable': 'enable {member}', 'delete': 'delete {site}', 'create': 'create {site} again',
           'crash': '{member} crashes on {node}'}


class Trial:
    def __init__(self, pair: Pair, configuration: Configuration) -> None:
        self.pair = pair
        self.reference, self.candidate = pair.both
        self.configuration = configuration
        self.nodes, self.network, self.sites = configuration.nodes, configuration.network, configuration.sites
        self.previous = self.nodes[-1]
        self.standby: set[str] = set()
        self.reasons: Counter[str] = Counter()
        self.longest_delay = 0.0

    def configure(self, xml: str, only: Cluster | None = None) -> None:
        self.pair.tool('cibadmin', '--modify', '--allow-create', '--scope', 'configuration',
                       '--xml-text', element('configuration', xml), only=only)

    def delete(self, part_of_id: str, only: Cluster | None = None) -> None:
        xpath = f'/cib/configuration/*[self::resources or self::constraints]/*[contains(@id, "{part_of_id}")]'
        self.pair.tool('cibadmin', '--delete-all', '--force', '--xpath', xpath, only=only)

    def create(self, site: Site, constraints: str = '') -> None:
        self.pair.run(lambda cluster: cluster.on(
            'n1', 'cibadmin', '--modify', '--allow-create', '--scope', 'configuration', '--xml-text',
            element('configuration', site.xml(cluster.agent) + element('constraints', constraints))))

    def pins(self, placement: dict[str, str]) -> str:
        return ''.join(site.location(f'pin-{member}-{node}', member, node, '-INFINITY') for site in self.sites
                       for member in site.members for node in self.nodes if placement.get(member, node) != node)

    def failures(self, cluster: Cluster) -> list[tuple[str, str, str]]:
        """Returns the address resource, the node and the value of each fail count of an address."""
        status = ElementTree.fromstring(self.pair.tool('cibadmin', '--query', '--scope', 'status', only=cluster))
        return [(member, node.attrib['uname'], pair.attrib['value']) for site in self.sites for member in site.addresses
                for node in status for pair in node.iter('nvpair') if pair.attrib['name'].startswith(f'fail-count-{member}#')]

    def set_up(self) -> None:
        for cluster in self.pair.both:
            cluster.start_client(self.configuration)
        for node in self.nodes:
            self.pair.run(lambda cluster: cluster.ip(node, f'route replace default via {self.network.gateway}'))
        self.configure(element('rsc_defaults', attribute_set('meta_attributes', 'defaults', self.configuration.defaults)))
        self.make_state_directories(fail=True)
        for site in self.sites:
            self.create(site, self.pins(dict.fromkeys(site.members, site.first_node)))
        self.pair.settle()
        self.make_state_directories(fail=False)
        self.delete('-pin-')
        self.pair.settle()
        self.candidate.stops.clear()
        self.realign()
        if self.is_degraded():
            raise Stuck('not all services have started')

    def make_state_directories(self, fail: bool) -> None:
        """A service fails to start on a node that lacks its directory."""
        for cluster, site, node in product(self.pair.both, self.sites, self.nodes):
            for service in site.services:
                if not (fail and service == site.failed_start and node == site.first_node):
                    cluster.state_file(service, node).parent.mkdir(parents=True, exist_ok=True)

    def set_role(self, resource: str, role: str) -> None:
        self.pair.tool('crm_resource', '--resource', resource, '--meta', '--set-parameter', 'target-role',
                       '--parameter-value', role)

    def remove(self, sites: list[Site]) -> None:
        """Stops clones first, because Pacemaker cannot demote one that has been deleted."""
        clones = [site.target(member) for site in sites for member in site.members if site.is_promotable(member)]
        for clone in clones:
            self.set_role(clone, 'Stopped')
        if clones:
            self.pair.settle()
        for site in sites:
            self.delete(f'{site.name}-')

    def tear_down(self) -> None:
        self.remove(self.sites)
        self.set_standby(set())
        self.pair.settle()

    def is_degraded(self) -> bool:
        return any(service.name not in self.pair.up[self.reference] for site in self.sites for service in site.services)

    def set_standby(self, nodes: set[str]) -> None:
        """Changes all nodes in one update, so that the result does not depend on a race with the scheduler."""
        self.standby = nodes
        self.configure(element('nodes', ''.join(
            element('node', attribute_set('instance_attributes', node, {'standby': 'on' if node in nodes else 'off'}),
                    id=node[1:]) for node in self.nodes)))

    def act(self, site: Site, action: Action, node: str) -> None:
        verb, member = action.verb, action.member
        self.pair.tell(ACTIONS[verb].format(site=site.name, member=member, node=node))
        self.pair.record.commands_while_apart.update(
            name for name, place in self.candidate.placement.items() if self.reference.placement.get(name) != place)
        if verb in ('move', 'ban'):  # crm_resource would refuse a move in the cluster whose resource is already there
            score = 'INFINITY' if verb == 'move' else '-INFINITY'
            self.configure(element('constraints', site.location('request', member, node, score)))
        elif verb == 'clear':
            self.delete(f'{site.name}-request')
        elif verb == 'delete':
            self.remove([site])
        elif verb == 'create':
            self.create(site)
        elif verb in ('standby', 'online'):
            self.set_standby(self.standby | {node} if verb == 'standby' else set())
        elif verb in ('disable', 'enable'):
            self.set_role(site.target(member), 'Stopped' if verb == 'disable' else 'Started')
        elif verb == 'cleanup':
            self.pair.tool('crm_resource', '--cleanup')
        else:
            service = next(service for service in site.services if service.name == member)
            self.pair.record.detection = SERVICE_MONITOR_SECONDS + SLOW_SECONDS * service.slow
            for cluster in self.pair.both:
                cluster.state_file(service, node).unlink(missing_ok=True)

    def switch_fault(self, kind: str, nodes: list[str], on: bool) -> None:
        nic, network = self.network.nic, self.network
        if kind == 'restart':
            for node in nodes:
                commands = [f'link set {nic} down', f'address flush dev {nic}'] if on else [
                    f'address add {network.address_of(node)}/24 brd + dev {nic}', f'link set {nic} up',
                    f'route replace default via {network.gateway}']
                self.pair.run(lambda cluster: cluster.ip(node, *commands))
            return
        broken, working = ('down', 'up') if kind == 'carrier' else ('nomaster', f'master {network.bridge}')
        commands = [f'link set {host}{network.port_suffix} {broken if on else working}'
                    for host in (['client'] if kind == 'gateway' else nodes)]
        self.pair.run(lambda cluster: cluster.ip('switch', *commands))

    def inject(self, step: Step, fault: Fault, roles: dict[str, str]) -> None:
        record = self.pair.record
        nodes = self.nodes if fault.role == 'all' else [roles[fault.role]]
        self.previous = roles['previous'] = nodes[0]
        record.escapable = set() if self.network.shared else set(nodes)
        if fault.kind == 'restart':
            record.detection = DETECTION + (RECONNECTION if self.network.shared else 0)
        for repeat in range(fault.repeats):
            self.pair.wait(fault.pause * bool(repeat))
            self.pair.tell(FAULTS[fault.kind].format(' '.join(nodes)))
            start = time.monotonic()
            self.switch_fault(fault.kind, nodes, True)
            self.pair.wait(fault.seconds or DECISION + max(site.tolerance for site in self.sites))
            if fault.seconds == LASTING:
                self.checkpoint()
                if any(self.reference.placement[service] in nodes for service in self.pair.up[self.reference]):
                    raise Stuck('the fault has no effect on the client')
                for action in step.actions:
                    self.act(step.site, action, roles[action.role])
                    self.checkpoint()
            self.switch_fault(fault.kind, nodes, False)
            record.fault_ended = time.monotonic()
            record.fault_seconds = max(record.fault_seconds, record.fault_ended - start)
            self.pair.tell('the fault ends')
        if self.network.shared:  # The answer of another node proves that Corosync has resumed.
            self.pair.tool('crmadmin', '--status', self.nodes[-1], '--timeout', f'{TIMEOUT}s')
        self.pair.wait(oracle.ALLOWANCE, lambda: self.pair.up[self.reference] == self.reference.services_placed())

    def checkpoint(self) -> None:
        """Once both clusters have settled, a service that runs or is up with IPaddr2 must be so with vip.

        Running counts even while a fault makes the service unreachable: a stopped one returns later when the fault ends.
        """
        def missing() -> list[str]:
            stopped = self.reference.services_placed() - self.candidate.services_placed()
            down = self.pair.up[self.reference] - self.pair.up[self.candidate]
            return [f'{service} is {"stopped" if service in stopped else "down"}' for service in sorted(stopped | down)]

        self.pair.settle()
        if missing():
            if not self.pair.wait(CATCH_UP, lambda: not missing()):
                raise Violation(f'only with vip, {CATCH_UP} s after both clusters have settled: {", ".join(missing())}')
            self.pair.settle()

    def check_move(self, member: str, node: str) -> None:
        if self.reference.placement.get(member) == node and self.candidate.placement.get(member) != node:
            self.pair.wait(oracle.ALLOWANCE, lambda: self.candidate.placement.get(member) == node)
            self.checkpoint()
            if self.candidate.placement.get(member) != node:
                raise Violation(f'the administrator has moved {member} to {node}, which only the cluster with IPaddr2 has done')

    def linger(self) -> None:
        """Waits until vip has cleared its failures, which may move resources."""
        end = time.monotonic() + LINGER
        while self.failures(self.candidate) and time.monotonic() < end:
            self.pair.wait(1.5)
        self.checkpoint()

    def play(self, step: Step) -> None:
        serving = self.reference.placement.get(step.site.services[0].name, self.nodes[0])
        roles = {'serving': serving, 'other': [node for node in self.nodes if node != serving][step.other],
                 'previous': self.previous}
        if step.fault:
            self.inject(step, step.fault, roles)
            self.checkpoint()
        else:
            for action in step.actions:
                self.act(step.site, action, roles[action.role])
                self.checkpoint()
                if action.verb == 'move':
                    self.check_move(action.member, roles[action.role])
        if step.linger:
            self.linger()
        self.judge()
        self.realign()

    def restore(self) -> None:
        """Undoes the administration and clears the failures that keep a service down, since later steps would test nothing."""
        for action in Action('online'), Action('clear'), Action('cleanup'):
            for site in self.sites if action.verb == 'clear' else self.sites[:1]:
                if self.is_degraded():
                    self.play(Step(site, None, [action]))

    def judge(self) -> None:
        record, self.pair.record = self.pair.record, Record()
        stops, self.candidate.stops = self.candidate.stops, []
        reference_stops, placement = list(self.reference.stops), dict(self.reference.placement)

        def must_return(site: Site, stop: Stop) -> bool:
            if stop.resumed_on == stop.node or stop.resumed_on != placement.get(stop.service):
                return False
            self.pair.tell(f'does the cluster with IPaddr2 also return from {stop.node}?')
            self.place_reference(placement | dict.fromkeys(site.members, stop.node))
            return self.reference.placement.get(stop.service) != stop.node

        for site in self.sites:
            for name in (service.name for service in site.services):
                reasons = oracle.explain_stops(record, site, [stop for stop in stops if stop.service == name],
                                               [stop for stop in reference_stops if stop.service == name],
                                               lambda stop: must_return(site, stop))
                oracle.check_delay(record, site, name, len(reasons))
                self.reasons.update(reasons)
                self.longest_delay = max(self.longest_delay, record.delay[name])

    def place_reference(self, placement: dict[str, str]) -> None:
        """Moves the resources of the IPaddr2 cluster, and then leaves them to its configuration."""
        self.configure(element('constraints', self.pins(placement)), self.reference)
        self.pair.settle()
        self.delete('-pin-', self.reference)
        self.pair.settle()

    def clean_up(self, cluster: Cluster, failures: list[tuple[str, str, str]]) -> None:
        for member, node, _ in failures:
            self.pair.tool('crm_resource', '--cleanup', '--force', '--resource', member, '--node', node, only=cluster)
        if failures:
            self.pair.settle()

    def is_aligned(self) -> bool:
        return self.reference.placement == self.candidate.placement

    def realign(self) -> None:
        """Gives both clusters the same placement. A stop that vip makes meanwhile counts in the next step."""
        threshold = float(str(self.configuration.defaults['migration-threshold']))
        bans = [failure for failure in self.failures(self.reference) if float(failure[2]) >= min(threshold, 1000000)]
        if bans or not self.is_aligned():
            self.pair.tell('realigning: the cluster with IPaddr2 follows')
            self.clean_up(self.reference, bans)
            placement = dict(self.candidate.placement)
            if not self.is_aligned():
                self.place_reference(placement)
            if self.reference.placement != placement:
                self.pair.tell('realigning: the configuration demands another placement, so the hold of vip is ended')
                self.clean_up(self.candidate, self.failures(self.candidate))
                self.pair.wait(LINGER, self.is_aligned)
                self.pair.settle()
                self.candidate.stops.clear()
            if not self.is_aligned():
                self.place_reference(dict(self.candidate.placement))
        if not self.is_aligned():
            raise Stuck(f'cannot realign: {self.reference.placement} with IPaddr2, {self.candidate.placement} with vip')
        if self.pair.up[self.reference] != self.reference.services_placed():  # IPaddr2 may have announced into a fault.
            self.pair.run(lambda cluster: cluster.ip('client', f'neighbor flush dev {self.network.nic}'))
        if not self.pair.wait(CATCH_UP, lambda: all(self.pair.up[each] == each.services_placed() for each in self.pair.both)):
            raise Stuck('the client does not reach a running service')
        self.reference.stops.clear()
        self.pair.record = Record()

# SPDX-License-Identifier: BSD-3-Clause
"""A random cluster configuration, and its XML for either address agent."""

from __future__ import annotations

from dataclasses import dataclass
from random import Random

VIP = 'ocf:quorate:vip'
DEFAULT_TOLERANCE = 0.7  # vip's link_tolerance, in seconds
STATE_DIRECTORY = '/run/services'
SERVICE_MONITOR_SECONDS = 2
SLOW_SECONDS = 2  # of each operation of a slow service


@dataclass(frozen=True)
class Network:
    """The network of the addresses, as tests/lab builds it."""
    shared: bool  # with Corosync
    nic: str
    bridge: str
    port_suffix: str
    prefix: str
    host_base: int

    @property
    def gateway(self) -> str:
        return f'{self.prefix}.100'

    def address_of(self, node: str) -> str:
        return f'{self.prefix}.{self.host_base + int(node[1:])}'


SHARED = Network(True, 'eth0', 'switch', '', '192.0.2', 0)
SEPARATE = Network(False, 'eth1', 'eth1', '-eth1', '198.51.100', 10)


@dataclass(frozen=True)
class Service:
    """A stock resource. A promotable one serves only in the Promoted role."""
    name: str
    promotable: bool
    slow: bool

    @property
    def state_file(self) -> str:
        return f'{STATE_DIRECTORY}/{self.name}/state'


def element(tag: str, content: str = '', **attributes: object) -> str:
    pairs = ''.join(f' {name.replace("_", "-")}="{value}"' for name, value in attributes.items())
    return f'<{tag}{pairs}>{content}</{tag}>'


def attribute_set(tag: str, owner: str, values: dict[str, object]) -> str:
    pairs = ''.join(element('nvpair', id=f'{owner}-{name}', name=name, value=value) for name, value in values.items())
    return element(tag, pairs, id=f'{owner}-{tag}')


def primitive(name: str, agent: str, parameters: dict[str, object], monitors: dict[str, int]) -> str:
    _, provider, kind = agent.split(':')
    operations = ''.join(element('op', id=f'{name}-monitor-{role}', name='monitor', interval=seconds, timeout=20,
                                 **({'role': role} if role != 'Started' else {})) for role, seconds in monitors.items())
    return element('primitive', attribute_set('instance_attributes', name, parameters) + element('operations', operations),
                   id=name, provider=provider, type=kind, **{'class': 'ocf'})


@dataclass
class Site:
    """Addresses and services that must run on one node. Every ID in its XML starts with its name and a hyphen."""
    name: str
    addresses: dict[str, str]  # by resource
    services: list[Service]
    members: list[str]  # each depends on the one before it
    grouped: bool
    ordered: bool
    monitor_seconds: int
    tolerance: float
    locations: list[tuple[str, str, str]]  # member, node, score
    first_node: str  # runs the site before its stickiness and locations take effect
    failed_start: Service | None  # on that node

    @property
    def slow_seconds(self) -> int:
        """Returns the time that slow services add to a move: a running monitor, the stop and the start."""
        return 3 * SLOW_SECONDS * sum(service.slow for service in self.services)

    def is_promotable(self, member: str) -> bool:
        return any(service.promotable and service.name == member for service in self.services)

    def target(self, member: str) -> str:
        """Returns the ID by which constraints and commands refer to a member."""
        return f'{member}-clone' if self.is_promotable(member) else member

    def role(self, member: str) -> str:
        return 'Promoted' if self.is_promotable(member) else 'Started'

    def location(self, label: str, member: str, node: str, score: str) -> str:
        return element('rsc_location', id=f'{self.name}-{label}', rsc=self.target(member), role=self.role(member),
                       node=node, score=score)

    def resource(self, member: str, agent: str) -> str:
        if member in self.addresses:
            parameters: dict[str, object] = {'ip': self.addresses[member], 'cidr_netmask': 24}
            if agent == VIP and self.tolerance != DEFAULT_TOLERANCE:
                parameters['link_tolerance'] = f'{self.tolerance}s'
            return primitive(member, agent, parameters, {'Started': self.monitor_seconds})
        service = next(service for service in self.services if service.name == member)
        if not service.promotable:
            return primitive(member, 'ocf:pacemaker:Dummy',
                             {'state': service.state_file, 'op_sleep': SLOW_SECONDS * service.slow},
                             {'Started': SERVICE_MONITOR_SECONDS})
        instance = primitive(member, 'ocf:pacemaker:Stateful', {'state': service.state_file},
                             {'Promoted': SERVICE_MONITOR_SECONDS, 'Unpromoted': 10})
        clone = self.target(member)
        return element('clone', attribute_set('meta_attributes', clone, {'promotable': 'true'}) + instance, id=clone)

    def dependency(self, first: str, then: str) -> str:
        action = {'Started': 'start', 'Promoted': 'promote'}
        colocation = element('rsc_colocation', id=f'{then}-with', score='INFINITY', rsc=self.target(then),
                             rsc_role=self.role(then), with_rsc=self.target(first), with_rsc_role=self.role(first))
        order = element('rsc_order', id=f'{then}-after', first=self.target(first), first_action=action[self.role(first)],
                        then=self.target(then), then_action=action[self.role(then)])
        return colocation + order * self.ordered

    def xml(self, agent: str) -> str:
        resources = ''.join(self.resource(member, agent) for member in self.members)
        constraints = ''.join(self.location(f'location-{i}', *location) for i, location in enumerate(self.locations))
        if self.grouped:
            resources = element('group', resources, id=f'{self.name}-group')
        else:
            constraints += ''.join(map(self.dependency, self.members, self.members[1:]))
        return element('resources', resources) + element('constraints', constraints)

    def __str__(self) -> str:
        notes = {service.name: ' (promoted)' * service.promotable + ' (slow)' * service.slow for service in self.services}
        shape = 'group' if self.grouped else 'ordered colocation' if self.ordered else 'colocation'
        facts = [f'{shape} of ' + ', '.join(member + notes.get(member, '') for member in self.members),
                 f'addresses monitored every {self.monitor_seconds} s', f'link tolerance {self.tolerance} s']
        facts += [f'{member} scores {score} on {node}' for member, node, score in self.locations]
        failure = f', where {self.failed_start.name} failed' if self.failed_start else ''
        facts.append(f'first started on {self.first_node}{failure}')
        return '; '.join(facts)


@dataclass
class Configuration:
    nodes: list[str]
    network: Network
    defaults: dict[str, object]
    sites: list[Site]

    def __str__(self) -> str:
        link = 'shared with' if self.network.shared else 'separate from'
        defaults = ' '.join(f'{name}={value}' for name, value in self.defaults.items())
        return '\n'.join([f'{len(self.nodes)} nodes, link {link} Corosync, {defaults}', *map(str, self.sites)])


def random_site(random: Random, name: str, first_host: int, network: Network, nodes: list[str]) -> Site:
    shape = random.choice(['group', 'colocation', 'database'])
    addresses = {f'{name}-ip{i + 1}': f'{network.prefix}.{first_host + i}' for i in range(random.choice([1, 1, 1, 2]))}
    services = [Service(f'{name}-db', True, False)] if shape == 'database' else [
        Service(f'{name}-app{i + 1}', False, i == 0 and random.random() < 0.2) for i in range(random.choice([1, 1, 2]))]
    names = [service.name for service in services]
    members = [*addresses, *names] if random.random() < 0.75 else [*names, *addresses]
    home, other = random.sample(nodes, 2)
    locations = [(members[0], home, random.choice(['50', '100', '1000']))] if random.random() < 0.5 else []
    obstacle = random.choice(['none', 'none', 'none', 'service ban', 'address ban', 'failed start'])
    if obstacle.endswith('ban'):
        locations.append((random.choice(names if obstacle == 'service ban' else list(addresses)), other, '-INFINITY'))
    failed_start = services[-1] if obstacle == 'failed start' and shape != 'database' else None
    tolerance = 3 if random.random() < (0.5 if services[0].slow else 0.1) else DEFAULT_TOLERANCE
    ordered, monitor_seconds, first_node = random.random() < 0.4, random.choice([3, 10]), random.choice(nodes)
    if obstacle.endswith('ban') and first_node == other:  # The addresses would stay where the clone cannot be promoted.
        first_node = home
    return Site(name, addresses, services, members, shape == 'group', ordered, monitor_seconds, tolerance, locations,
                first_node, failed_start)


def random_configuration(random: Random, seed: int) -> Configuration:
    """The names contain the seed, so that a seed does not depend on those that used the clusters before it."""
    nodes = ['n1', 'n2', 'n3'][:random.choice([2, 2, 3])]
    network = random.choice([SEPARATE, SEPARATE, SEPARATE, SHARED])
    defaults: dict[str, object] = {'resource-stickiness': random.choice([0, 1, 100, 100, 100]),
                                   'migration-threshold': random.choice(['INFINITY', 'INFINITY', 3, 1])}
    sites = [random_site(random, f'{name}{seed}', 200 + 10 * i, network, nodes)
             for i, name in enumerate(['web', 'shop'][:random.choice([1, 2])])]
    return Configuration(nodes, network, defaults, sites)

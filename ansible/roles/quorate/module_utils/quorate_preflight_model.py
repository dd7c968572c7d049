# SPDX-License-Identifier: BSD-3-Clause
"""The input and the findings of the module quorate_preflight."""

from dataclasses import dataclass
from pathlib import Path
from typing import Any, Dict, List

INVENTORY = "inventory"


@dataclass(frozen=True)
class Finding:
    """quorate_check_ignore can waive a finding that has a rule. A warning does not stop the run."""

    where: str
    text: str
    rule: str = ""
    is_warning: bool = False


@dataclass
class Node:
    state: Dict[str, Any]  # from quorate_node_info, with the names and the address from inspect.yml
    survey: Dict[str, Any]  # from quorate_survey
    logins: Dict[str, Any]  # the attempts of quorate_logins, or its error
    received: float  # the controller's time after quorate_survey had finished
    distribution: str
    package_patterns: List[str]  # the files that Quorate's missing packages would be installed from
    is_supported: bool
    variables: List[str]  # the names of all variables that may be meant for the role
    problems: List[str]  # quorate_problems, to which other tasks append
    invalid_secrets: List[str]
    invalid_parameters: List[str]

    @property
    def host(self) -> str:
        return str(self.state["host"])


@dataclass
class Site:
    role: Path
    nodes: List[Node]
    leader_host: str
    settings: Dict[str, Any]  # the role's variables, without the prefix and without secrets
    known_recipes: Dict[str, Any]
    address_settings: List[str]
    valid_variables: List[str]
    sources: List[str]  # the inventories and the playbook's directory
    packages_installed: bool  # whether this run has installed the missing packages

    @property
    def leader(self) -> Node:
        return next(node for node in self.nodes if node.host == self.leader_host)

    @property
    def recipes(self) -> Dict[str, Dict[str, Any]]:
        """Returns the well-formed recipes."""
        recipes = self.settings["recipes"] if isinstance(self.settings["recipes"], dict) else {}
        return {name: settings for name, settings in recipes.items() if name in self.known_recipes and isinstance(settings, dict)}

    @property
    def wants_https(self) -> bool:
        return bool(self.settings["https"] or self.settings["has_certificate"] or "acme" in self.recipes)

    def needs(self, service: str) -> bool:
        return any(service in self.known_recipes[name]["needs"] for name in self.recipes)

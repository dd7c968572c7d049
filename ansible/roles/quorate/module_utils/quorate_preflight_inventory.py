# SPDX-License-Identifier: BSD-3-Clause
# A message is one string, so that grep finds it.
# flake8: noqa: E501
"""Checks the names and values of the inventory's variables."""

import difflib
import glob
import re
from pathlib import Path
from typing import Iterable, Iterator, List, Set

from .quorate_preflight_model import INVENTORY, Finding, Site

PREFIX = "quorate_"
MISSPELLING_SIMILARITY = 0.8


def nearest(name: str, valid: Iterable[str]) -> str:
    return difflib.get_close_matches(name, list(valid), n=1, cutoff=0)[0]


def similarity(first: str, second: str) -> float:
    same_words = sorted(first.split("_")) == sorted(second.split("_"))
    return 1 if same_words else difflib.SequenceMatcher(None, first, second).ratio()


def internal_variables(role: Path) -> Set[str]:
    """Returns the names that the role defines, which are still set when it runs again in the same playbook."""
    names = set(re.findall(r"(?m)^(quorate_\w+):", (role / "vars/main.yml").read_text("utf-8")))
    for path in [*role.glob("tasks/*.yml"), *role.glob("handlers/*.yml")]:
        text = path.read_text("utf-8")
        names.update(re.findall(r"register: (\w+)", text))
        for _, block in re.findall(r"(?m)^( *)ansible\.builtin\.set_fact:.*\n((?:\1 +.*\n)+)", text):
            names.update(re.findall(r"(?m)^ +(quorate_\w+):", block))
    return names


def referenced_variables(sources: List[str]) -> Set[str]:
    """Returns the names that the inventory or the playbooks use, rather than define."""
    paths: Set[Path] = set()
    for source in map(Path, sources):
        directory = source if source.is_dir() else source.parent
        paths.update([source], directory.glob("*.y*ml"), directory.glob("group_vars/**/*"), directory.glob("host_vars/**/*"))
    names: Set[str] = set()
    for path in paths:
        try:
            text = re.sub(r"(?m)^\s*#.*", "", path.read_text("utf-8", "replace")) if path.is_file() else ""
        except OSError:
            continue
        for expression in re.findall(r"(?s)\{[{%].*?[%}]\}", text):
            names.update(re.findall(r"\w+", expression))
    return names


def check_variable_names(site: Site) -> Iterator[Finding]:
    """A name that another variable uses is the administrator's own. Any other one may belong to another playbook, so
    it stops the run only if it resembles one of the role's."""
    accepted = set(site.valid_variables) | internal_variables(site.role) | referenced_variables(site.sources)
    suffixes = [name[len(PREFIX):] for name in site.valid_variables]
    for node in site.nodes:
        for name in sorted(set(node.variables) - accepted):
            prefix, _, suffix = name.lower().replace("-", "_").partition("_")
            best = max(suffixes, key=lambda valid: similarity(suffix, valid))
            if prefix + "_" != PREFIX and (similarity(prefix + "_", PREFIX) < MISSPELLING_SIMILARITY or suffix != best):
                continue
            if similarity(suffix, best) >= MISSPELLING_SIMILARITY:
                yield Finding(node.host,
                              f"{name} is not a variable of the role. Did you mean {PREFIX}{best}?", "variable-unknown")
            else:
                yield Finding(node.host,
                              f"{name} is not a variable of the role, and has no effect. The nearest is {PREFIX}{best}.",
                              "variable-unknown", is_warning=True)


def check_recipes(site: Site) -> Iterator[Finding]:
    recipes = site.settings["recipes"]
    if not isinstance(recipes, dict):
        yield Finding(INVENTORY,
                      f"quorate_recipes must map recipes to their settings. The recipes are {', '.join(site.known_recipes)}.")
        return
    for name, settings in recipes.items():
        if name not in site.known_recipes:
            yield Finding(INVENTORY,
                          f"quorate_recipes: unknown recipe {name}. Did you mean {nearest(name, site.known_recipes)}? The recipes are {', '.join(site.known_recipes)}.")
        elif not isinstance(settings, dict):
            yield Finding(INVENTORY, f"quorate_recipes must map the recipe {name} to its settings. Write them as NAME: VALUE.")
    for name, settings in site.recipes.items():
        known = re.findall(r"(?m)^([a-z_]+)=", (site.role / "files/recipes" / name / "settings").read_text("utf-8"))
        for setting in sorted(settings.keys() - set(known)):
            yield Finding(INVENTORY,
                          f"recipe {name}: unknown setting {setting}. Did you mean {nearest(setting, known)}? Its settings are {', '.join(known)}.")
        for setting in site.known_recipes[name]["required"]:
            if setting not in settings:
                yield Finding(INVENTORY, f"recipe {name}: missing setting {setting}. Add it to quorate_recipes.")


def check_databases(site: Site) -> Iterator[Finding]:
    names = site.settings["databases"] or []
    if not isinstance(names, (list, dict)):
        yield Finding(INVENTORY, "quorate_databases must be a list. Write it as [NAME].")
        return
    for name in names:
        if not re.fullmatch(r"[A-Za-z0-9_-]{1,32}", str(name)) or name in ("root", "mysql", "sys"):
            yield Finding(INVENTORY,
                          f"quorate_databases: invalid name '{name}'. Use up to 32 letters, digits, _ and -, other than root, mysql and sys.")
    if names and not site.needs("database"):
        yield Finding(INVENTORY, "quorate_databases needs a recipe with a database. Add one, or remove the variable.")


def check_https(site: Site) -> Iterator[Finding]:
    acme, names = site.recipes.get("acme"), site.settings["site_names"]
    if site.settings["has_certificate_key"] and not site.settings["has_certificate"]:
        yield Finding(INVENTORY, "quorate_certificate_key is set without quorate_certificate. Set both, or neither.")
    if not isinstance(names, list):
        yield Finding(INVENTORY, "quorate_site_names must be a list. Write it as [NAME].")
        return
    for name in names:
        if not re.fullmatch(r"(\*\.)?[A-Za-z0-9_-]+(\.[A-Za-z0-9_-]+)*", str(name)):
            yield Finding(INVENTORY,
                          f"quorate_site_names: invalid host name '{name}'. Write it as in DNS, such as www.example.org.")
        elif acme is not None and str(name).startswith("*"):
            yield Finding(INVENTORY, f"quorate_site_names: the recipe acme cannot obtain the wildcard {name}. List each name.")
    if acme is None:
        return
    if site.settings["has_certificate"]:
        yield Finding(INVENTORY, "quorate_certificate and the recipe acme both provide the certificate. Remove one of them.")
    if not site.needs("nginx"):
        yield Finding(INVENTORY, "the recipe acme needs a recipe with a web server. Add one, or remove acme.")
    elif not (names or acme.get("names") or site.recipes.get("web-cluster", {}).get("host")):
        yield Finding(INVENTORY, "the recipe acme needs the site's host names. Set quorate_site_names.")


def check_secrets(site: Site) -> Iterator[Finding]:
    for node in site.nodes:
        for path in node.invalid_secrets:
            yield Finding(node.host,
                          f"quorate_secrets: {path} must be an absolute path, and its value a string that is not empty. Put numbers in quotes.")
        for name in node.invalid_parameters:
            yield Finding(node.host,
                          f"quorate_fence_parameters: {name} must be a name with one line of text, a number or a boolean. Put the value in quotes, or in a file of quorate_secrets.")


def check_packages(site: Site) -> Iterator[Finding]:
    for node in site.nodes:
        if not node.is_supported:
            yield Finding(node.host, f"{node.distribution} is not supported. Use a distribution from docs/platforms.md.")
        for pattern in node.package_patterns:
            if len(glob.glob(pattern)) != 1:
                yield Finding(node.host,
                              f"exactly one file must match {pattern}. Run `make deb` or `make rpm`, or correct quorate_package_dir.")


CHECKS = (check_variable_names, check_recipes, check_databases, check_https, check_secrets, check_packages)

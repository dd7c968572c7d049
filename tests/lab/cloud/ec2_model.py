# SPDX-License-Identifier: BSD-3-Clause
"""Validates EC2 requests against botocore's service model: parameter names, required parameters, and the syntax of
numbers and booleans.
"""

import re

# Parameters that the model of an older botocore lacks.
NEWER = {"StopInstances": {"SkipOsShutdown"}}
FORMS = {"boolean": "true|false", "integer": r"-?\d+"}


class Model:
    def __init__(self):
        from botocore.loaders import Loader
        model = Loader().load_service_model("ec2", "service-2", "2016-11-15")
        self.operations = model["operations"]
        self.shapes = model["shapes"]

    def findings(self, action, form):
        if action not in self.operations:
            return [f"the model has no {action}"]
        known = {name: value for name, value in form.items()
                 if name not in NEWER.get(action, ())}
        shape = self.operations[action].get("input", {}).get("shape")
        return list(self.judge(shape, known, action)) if shape else list(known)

    @staticmethod
    def name(member, key):
        place = member.get("locationName")
        return member.get("queryName") or (place and place[0].upper() + place[1:]) or key

    def judge(self, name, values, where):
        """Yields the violations of a shape by values, the form fields that belong to it."""
        shape = self.shapes[name]
        if shape["type"] == "structure":
            yield from self.judge_members(shape, values, where)
        elif shape["type"] == "list":
            for index, inner in self.grouped(values).items():
                if not index.isdigit() or index == "0":
                    yield f"{where}.{index} is no element of a list"
                else:
                    yield from self.judge(shape["member"]["shape"], inner, f"{where}.{index}")
        elif set(values) != {""}:
            yield f"{where} has no members"
        elif not re.fullmatch(FORMS.get(shape["type"], ".*"), values[""]):
            yield f"{where} is no {shape['type']}: {values['']}"

    def judge_members(self, shape, values, where):
        members = {self.name(member, key): (key, member["shape"])
                   for key, member in shape["members"].items()}
        given = self.grouped(values)
        for name, inner in given.items():
            if name in members:
                yield from self.judge(members[name][1], inner, f"{where}.{name}")
            else:
                yield f"{where} has no parameter {name}"
        for name, (key, _) in members.items():
            if key in shape.get("required", ()) and name not in given:
                yield f"{where} lacks {name}"

    @staticmethod
    def grouped(values):
        """Groups fields by their first component: {"Filter.1.Name": x} becomes {"Filter": {"1.Name": x}}."""
        groups = {}
        for field, value in values.items():
            first, _, rest = field.partition(".")
            groups.setdefault(first, {})[rest] = value
        return groups

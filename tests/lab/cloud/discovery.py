# SPDX-License-Identifier: BSD-3-Clause
"""Validates requests against a Google discovery document (developers.google.com/discovery/v1/reference): the method
that the path and verb select, its parameters, and the schema of the body.
"""

import json
import re

from published import Published, is_of_type, judge_body, matcher

FORMS = {"boolean": "true|false", "integer": r"-?\d+", "number": r"-?\d+(\.\d+)?"}


class Discovery(Published):
    def __init__(self, path):
        with open(path, encoding="utf-8") as file:
            self.document = json.load(file)
        self.methods = []
        for method in methods_of(self.document):
            path = "/" + self.document["servicePath"] + method["path"]
            self.methods.append((method, matcher(path)))

    def findings(self, request):
        found = [(method, match(request.path)) for method, match in self.methods
                 if match(request.path)]
        for method, match in found:
            if method["httpMethod"] == request.method:
                return [*self.parameters(method, {**match.groupdict(), **request.query}),
                        *judge_body(request, method.get("request"), self.judge)]
        return [f"the document has no {request.method} there" if found else
                "the document has no such path"]

    def parameters(self, method, values):
        known = {**self.document["parameters"], **method.get("parameters", {})}
        for name, rule in known.items():
            if rule.get("required") and name not in values:
                yield f"the request lacks {name}"
        for name, value in values.items():
            rule = known.get(name)
            if rule is None:
                yield f"the document has no parameter {name}"
            elif not re.fullmatch(rule.get("pattern") or FORMS.get(rule["type"], ".*"), value):
                yield f"{name} has not the form of the document: {value}"

    def judge(self, schema, value, name):
        """Yields the value's violations of the schema."""
        while "$ref" in schema:
            schema = self.document["schemas"][schema["$ref"]]
        if not is_of_type(value, schema.get("type")):
            yield f"{name} is not of type {schema.get('type')}"
        elif value not in schema.get("enum", [value]):
            yield f"{name} is none of {schema['enum']}"
        elif isinstance(value, dict):
            for key, item in value.items():
                inner = schema.get("properties", {}).get(key, schema.get("additionalProperties"))
                if inner is None:
                    yield f"{name} has no field {key}"
                else:
                    yield from self.judge(inner, item, f"{name}.{key}")
        elif isinstance(value, list):
            for index, item in enumerate(value):
                yield from self.judge(schema["items"], item, f"{name}[{index}]")


def methods_of(resource):
    """Yields the methods of a resource and of its nested resources."""
    yield from resource.get("methods", {}).values()
    for inner in resource.get("resources", {}).values():
        yield from methods_of(inner)

# SPDX-License-Identifier: BSD-3-Clause
"""Code shared by the validators of published API descriptions: path templates and JSON types."""

import json
import os
import re

TYPES = {"object": dict, "array": list, "string": str, "boolean": bool, "integer": int,
         "number": (int, float)}


class Published:
    """A document that is read from a file."""

    @classmethod
    def of_environment(cls, name):
        path = os.environ.get(name)
        return cls(path) if path else None


def matcher(path):
    """Returns a function that matches request paths against a template, with one group per {name}."""
    names = re.sub(r"\\{(\w+)\\}", r"(?P<\1>[^/]+)", re.escape(path))
    return re.compile(names + r"\Z").match


def is_of_type(value, name):
    kind = TYPES.get(name, object)
    return isinstance(value, kind) and not (isinstance(value, bool) and kind in (int, (int, float)))


def judge_body(request, schema, judge):
    """Yields the violations of a request's body. Without a schema, the request must have no body."""
    if not schema:
        if request.body:
            yield "the document has no body there"
        return
    try:
        value = json.loads(request.body.decode("utf-8"))
    except ValueError:
        yield "the body is no JSON"
        return
    yield from judge(schema, value, "body")

"""Holds `toolkit diff` against a JSON Schema validator.

Usage: schema_changes.py TOOLKIT SEEDS

Each seed gives a random schema and a random edit of it. If the diff reports nothing, every value
of the sender has to be valid for the receiver. As docs/reference/apictl.md assumes, values have no
undeclared properties, and callers read a response that matches two alternatives of a oneOf.
"""

import copy
import json
import random
import subprocess
import sys
import tempfile
from pathlib import Path

from jsonschema import Draft202012Validator, validators

NAMES = ["a", "b", "title", "type"]
SHARED = ["One", "Two"]
NUMBERS = [-1, 0, 1, 2, 2.5, 3, 5, 6, 10]
STRINGS = ["", "a", "b", "ab", "abc", "xyzzy"]
SCALARS = [*NUMBERS, *STRINGS, True, False, None]
TYPES = ["string", "integer", "number", "boolean", "object", "array"]
KEYWORDS = {
    "string": ["minLength", "maxLength", "pattern", "enum", "const"],
    "integer": ["minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf", "enum"],
    "number": ["minimum", "maximum", "exclusiveMinimum", "multipleOf", "const"],
    "boolean": ["const"],
    "object": ["properties"] * 4
    + ["required", "additionalProperties"] * 2
    + ["minProperties", "maxProperties", "patternProperties", "dependentRequired", "unevaluatedProperties"],
    "array": ["items", "items", "minItems", "maxItems", "uniqueItems", "prefixItems", "contains"],
}
COMBINERS = ["allOf", "allOf", "oneOf", "anyOf", "$ref", "$ref", "not", "if", "then"]
LISTS = ["allOf", "oneOf", "anyOf", "prefixItems"]
SCHEMAS = ["items", "contains", "not", "if", "then", "additionalProperties", "unevaluatedProperties"]
MAPS = ["properties", "patternProperties"]
RESPONSE_READER = validators.extend(Draft202012Validator, {"oneOf": Draft202012Validator.VALIDATORS["anyOf"]})


class Maker:
    """Makes schemas. One with a rank refers only to shared schemas behind it, so there is no cycle."""

    def __init__(self, rng, rank):
        self.rng = rng
        self.targets = SHARED[rank:]

    def schema(self, depth, kind=None):
        kind = kind or self.rng.choice(TYPES + ["object"] * 2 * (depth > 0))
        schema = {"type": [kind, "null"] if self.rng.random() < 0.1 else kind}
        for _ in range(self.rng.randint(0, 3)):
            self.add(schema, kind, depth)
        if not {"properties", "items"} & schema.keys() and self.rng.random() < 0.25:
            del schema["type"]
        return schema

    def add(self, schema, kind, depth):
        combines = depth > 0 and self.rng.random() < 0.25
        keyword = self.rng.choice(COMBINERS if combines else KEYWORDS[kind])
        if keyword != "$ref" or self.targets:
            schema[keyword] = self.value(keyword, kind, depth - 1)

    def below(self, depth, kind=None):
        if self.rng.random() < 0.05:
            return self.rng.choice([True, False, {}])
        return self.schema(depth, kind) if depth >= 0 else {"type": self.rng.choice(TYPES[:4])}

    def value(self, keyword, kind, depth):
        rng = self.rng
        values = {"string": STRINGS, "boolean": [True, False]}.get(kind, NUMBERS)
        if keyword in LISTS:
            same = keyword == "allOf" or rng.random() < 0.5
            return [self.below(depth, kind if same else None) for _ in range(rng.randint(1, 3))]
        if keyword.endswith("Properties") and keyword in SCHEMAS and rng.random() < 0.6:
            return rng.random() < 0.2
        if keyword in SCHEMAS:
            return self.below(depth, kind if keyword in COMBINERS else None)
        return {
            "properties": lambda: {n: self.below(depth) for n in rng.sample(NAMES, rng.randint(1, 3))},
            "patternProperties": lambda: {rng.choice(["^a", "^t"]): self.below(depth)},
            "required": lambda: rng.sample(NAMES, rng.randint(1, 2)),
            "dependentRequired": lambda: {rng.choice(NAMES): [rng.choice(NAMES)]},
            "$ref": lambda: "#/components/schemas/" + rng.choice(self.targets),
            "enum": lambda: rng.sample(values, 2),
            "const": lambda: rng.choice(values),
            "pattern": lambda: rng.choice(["^a", "b$"]),
            "uniqueItems": lambda: rng.random() < 0.7,
            "multipleOf": lambda: rng.choice([2, 3]),
        }.get(keyword, lambda: rng.randint(0, 3))()

    def edit(self, root):
        rng = self.rng
        schema = rng.choice(list(schemas_in(root)))
        kind = schema.get("type") if schema.get("type") in TYPES else rng.choice(TYPES)
        key = rng.choice(list(schema) or [None])
        member = schema.get(key)
        step = rng.randrange(6)
        if step == 0 and key and not (key == "type" and {"properties", "items"} & schema.keys()):
            del schema[key]
        elif step == 1:
            schema["type"] = rng.choice([rng.choice(TYPES), [kind, "null"]])
        elif step == 2 and key in [*LISTS, "required", "enum", *MAPS] and len(member) > 1:
            member.pop(rng.choice(list(member)) if key in MAPS else rng.randrange(len(member)))
        elif step == 3 and key in LISTS:
            member.insert(rng.randint(0, len(member)), self.below(1, kind))
        elif step in (3, 4) and "properties" in schema:
            schema["properties"][rng.choice(NAMES)] = self.below(1)
        elif step == 4:
            inner = dict(schema)
            schema.clear()
            schema[rng.choice(LISTS[:3])] = [inner, self.below(1)][: rng.randint(1, 2)]
        else:
            schema.setdefault("type", kind)
            self.add(schema, kind, 1)


def schemas_in(schema):
    if not isinstance(schema, dict):
        return
    yield schema
    for key, member in schema.items():
        members = member if key in LISTS else member.values() if key in MAPS else [member]
        for below in members if key in LISTS + MAPS + SCHEMAS else []:
            yield from schemas_in(below)


def parts_of(rng, schema, shared):
    """The schema, those that it includes, and one of each list of alternatives."""
    if not isinstance(schema, dict):
        return []
    included = [*schema.get("allOf", []), *(rng.choice(schema[k]) for k in ("oneOf", "anyOf") if k in schema)]
    if "$ref" in schema:
        included.append(shared[schema["$ref"].rpartition("/")[2]])
    return [schema] + [part for one in included for part in parts_of(rng, one, shared)]


def sample(rng, schemas, shared):
    parts = [part for schema in schemas for part in parts_of(rng, schema, shared)]
    listed = [v for p in parts for v in p.get("enum", [])] + [p["const"] for p in parts if "const" in p]
    kinds = rng.choice([p["type"] for p in parts if "type" in p] or [TYPES])
    kind = kinds if isinstance(kinds, str) else rng.choice(kinds)
    if listed:
        return rng.choice(listed)
    if kind == "array":
        return [sample(rng, [p.get("items") for p in parts], shared) for _ in range(rng.randint(0, 3))]
    if kind != "object":
        return rng.choice({"string": STRINGS, "integer": NUMBERS, "number": NUMBERS}.get(kind, SCALARS[-3:]))
    rules = {name: [rule for part in parts for rule in rules_for(part, name)] for name in [*NAMES, "other"]}
    return {name: sample(rng, rule, shared) for name, rule in rules.items() if rule and rng.random() < 0.7}


def rules_for(part, name):
    rules = [
        rule for pattern, rule in part.get("patternProperties", {}).items() if name.startswith(pattern[1:]) and rule
    ]
    if name in part.get("properties", {}):
        return [*rules, part["properties"][name]]
    more = part.get("additionalProperties")
    return rules or ([more] if isinstance(more, dict) and more else [])


def document(schemas, is_request):
    content = {"content": {"application/json": {"schema": schemas["root"]}}}
    operation = {"requestBody": content} if is_request else {"responses": {"200": content}}
    return {
        "openapi": "3.1.0",
        "info": {"title": "t", "version": "v1"},
        "x-wso2-basePath": "/t",
        "x-wso2-production-endpoints": {"urls": ["http://t"]},
        "paths": {"/t": {"post": operation}},
        "components": {"schemas": {name: schemas[name] for name in SHARED}},
    }


def diff_is_silent(toolkit, folder, old, new, is_request):
    files = [Path(folder, "old.json"), Path(folder, "new.json")]
    for file, schemas in zip(files, (old, new), strict=True):
        file.write_text(json.dumps(document(schemas, is_request)))
    status = subprocess.run([toolkit, "diff", *files, "--strict"], capture_output=True, check=False).returncode
    assert status in (0, 1), f"toolkit diff ended with {status}"
    return status == 0


def refused_value(rng, sender, receiver, is_request):
    """A list of one value that only the sender's schema accepts, or an empty one."""
    validator = Draft202012Validator if is_request else RESPONSE_READER
    sends, takes = (validator({"allOf": [s["root"]], "components": {"schemas": s}}) for s in (sender, receiver))
    for _ in range(40):
        value = sample(rng, [sender["root"]], sender)
        if sends.is_valid(value) and not takes.is_valid(value):
            return [value]
    return []


def main(toolkit, seeds):
    silent = missed = 0
    with tempfile.TemporaryDirectory() as folder:
        for seed in range(seeds):
            rng = random.Random(seed)
            makers = {name: Maker(rng, rank) for rank, name in enumerate(["root", *SHARED])}
            old = {name: maker.schema(rng.randint(1, 2)) for name, maker in makers.items()}
            new = copy.deepcopy(old)
            edited = rng.choice([name for name in old if name == "root" or name in json.dumps(old["root"])])
            for _ in range(rng.choice([1, 1, 2])):
                makers[edited].edit(new[edited])
            for is_request, sender, receiver in ((True, old, new), (False, new, old)):
                if not diff_is_silent(toolkit, folder, old, new, is_request):
                    continue
                silent += 1
                for value in refused_value(rng, sender, receiver, is_request):
                    missed += 1
                    shown = [{n: s[n] for n in s if n == "root" or "$ref" in json.dumps(s["root"])} for s in (old, new)]
                    print(seed, "request" if is_request else "response", json.dumps([value, *shown]))
    print(f"{silent} comparisons without a message, {missed} of them wrong")
    return 1 if missed or not silent else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1], int(sys.argv[2])))

"""Generates nested unions with discriminators from a seed, and compares a real gateway with Python's jsonschema.

jsonschema ignores discriminators, so it gets a schema for each body, with the named alternatives as anyOf.
"""

import collections
import dataclasses
import json
import os
import random

import jsonschema
import pytest

from support.learning import send, served
from support.traffic import url

SEED = int(os.environ.get("SEED") or 1)
N_SCHEMAS, BODIES_PER_SCHEMA = 40, 25
VALUES = ["note", "parcel", "card"]
MEMBERS = ["a", "b", "c", "id"]


@dataclasses.dataclass
class Node:
    """A leaf, or a union of its children. `rules` has the keywords besides the union."""

    name: str | None  # of its component, or None if it is written inline
    rules: dict
    values: list = dataclasses.field(default_factory=list)
    children: list = dataclasses.field(default_factory=list)
    keyword: str = "oneOf"
    mapping: dict | None = None  # None if it has no discriminator
    is_mapped: bool = False

    def descendants(self):
        for child in self.children:
            yield child
            yield from child.descendants()


def leaf_make(chance, name):
    values = chance.sample(VALUES, chance.choice([1, 1, 2]))
    forms = [{"enum": values}, {"anyOf": [{"enum": values}, {"type": "null"}]}]
    tag = chance.choice(forms + [{"const": values[0]}] * (len(values) == 1))
    if chance.random() < 0.25:  # Only its name selects it.
        values, tag = [], {"type": "string"}
    elif chance.random() < 0.3:
        name = None
    member = chance.choice(MEMBERS[:3])
    rules = {
        "type": "object",
        "required": [member] + ["kind"] * (chance.random() < 0.5),
        "properties": {"kind": tag, member: {"type": chance.choice(["integer", "integer", "string"])}},
    }
    return Node(name, rules, values)


def union_make(chance, name, depth=0):
    children = [
        union_make(chance, f"{name}U{i}", depth + 1)
        if depth < 2 and chance.random() < 0.3
        else leaf_make(chance, f"{name}L{i}")
        for i in range(chance.randint(2, 3))
    ]
    rules = {"required": ["id"]} if chance.random() < 0.2 else {}
    is_inline = depth > 0 and chance.random() < 0.3
    union = Node(None if is_inline else name, rules, children=children, keyword=chance.choice(["oneOf", "anyOf"]))
    if depth == 0 or chance.random() < 0.6:
        leaves = [node for node in union.descendants() if node.name and not node.children]
        values = chance.sample(VALUES, chance.choice([0, 0, 1, 2]) if leaves else 0)
        union.mapping = {value: chance.choice(leaves) for value in values}
        for target in union.mapping.values():
            target.is_mapped = True
    return union


def documented(node, components):
    """Returns the node as a document has it, and adds its components."""
    schema = dict(node.rules)
    if node.children:
        schema[node.keyword] = [documented(child, components) for child in node.children]
    if node.mapping is not None:
        mapping = {value: f"#/components/schemas/{target.name}" for value, target in node.mapping.items()}
        schema["discriminator"] = {"propertyName": "kind"} | ({"mapping": mapping} if mapping else {})
    if not node.name:
        return schema
    components[node.name] = schema
    return {"$ref": f"#/components/schemas/{node.name}"}


def named(node, value, target=None):
    """Returns a plain schema of the leaves that the value names. `target` is the choice of an outer mapping."""
    if not node.children:
        names = node.values or ([] if node.is_mapped else [node.name])
        return node.rules if (node is target if target else value in names) else False
    target = target or (node.mapping or {}).get(value)
    return node.rules | {"anyOf": [named(child, value, target) for child in node.children]}


def unnamed(node):
    """Returns a plain schema for a body without the property."""
    keyword = node.keyword if node.mapping is None else "anyOf"
    return node.rules | ({keyword: [unnamed(child) for child in node.children]} if node.children else {})


def body_make(chance, root):
    body = {member: chance.choice([1, 1, 1, "x"]) for member in MEMBERS if chance.random() < 0.6}
    leaves = [node.name for node in root.descendants() if node.name and not node.children]
    if chance.random() < 0.8:
        body["kind"] = chance.choice([*VALUES, *VALUES, "kite", *leaves])
    return body


@pytest.mark.story
def generated_discriminators_agree_with_jsonschema(world, _):
    roots = {seed: union_make(random.Random(seed), f"S{seed}") for seed in range(SEED, SEED + N_SCHEMAS)}
    components, seen = {}, collections.Counter()
    paths = {
        f"/{seed}": {
            "post": {"requestBody": {"content": {"application/json": {"schema": documented(root, components)}}}}
        }
        for seed, root in roots.items()
    }
    document = {"openapi": "3.1.0", "info": {"title": "unions", "version": "v1"}, "paths": paths}
    folder = world.folder / "discriminators"
    folder.mkdir()
    (folder / "openapi.json").write_text(json.dumps(document | {"components": {"schemas": components}}))
    spec = {
        "basePath": "/",
        "backends": [{"url": url(world.backend.port)}],
        "rateLimits": [],
        "operations": [{"match": "*", "open": True}],
    }
    with served(world, folder, spec, "enforce", []) as gateway:
        for seed, root in roots.items():
            chance = random.Random(seed)
            for body in (body_make(chance, root) for _ in range(BODIES_PER_SCHEMA)):
                plain = named(root, body["kind"]) if "kind" in body else unnamed(root)
                expected = 200 if jsonschema.Draft202012Validator(plain).is_valid(body) else 400
                status, text = send(gateway.http, "POST", f"/{seed}", body)
                assert status == expected, f"SEED={seed}: {body} got {text}\n{json.dumps(plain)}"
                seen["kind" in body, status] += 1
    assert len(seen) == 4 and min(seen.values()) > N_SCHEMAS, seen

"""Generates nested routes with rules for request headers, and checks which of a caller's headers reach the backend.

A header that a wider route at the same backend removes or fills never comes from the caller, unless a narrower route
has lifted it. A route that lacks a removal is refused, and no route gets a wider one's value.
"""

import collections
import json
import random

import pytest
from support.calls import call
from support.pod import Pod
from support.route_lists import SEED, STUB
from support.staff_routes import OPEN, route, stage

NAMES = ("X-A", "X-B", "X-C")
FORGED = dict.fromkeys(NAMES, "forged")
# Each route lies below the previous one. The last one does so only at the backend.
PATHS = ("/a/*", "/a/b/*", "/a/b/c/*", "/z/*")
MOVED = {"backendPath": "/a/b/c/d/*"}


def rules_make(chance, path):
    """Returns a route's `headers.request`, or None if the route has none."""
    if chance.random() < 0.3:
        return chance.choice([None, None, {}])
    rules = collections.defaultdict(dict)
    for name in chance.sample(NAMES, chance.randint(1, 2)):
        # Some calls of a wider route reach the last one's path at the backend, so it would need that one's removals.
        kind = chance.choice(["set", "set", "fromRequest", *([] if path == PATHS[-1] else ["remove"] * 2)])
        rules[kind][name] = path if kind == "set" else "address"
    return {kind: list(entries) if kind == "remove" else entries for kind, entries in rules.items()}


def named(rules):
    return {name for entries in (rules or {}).values() for name in entries}


def expected_headers(chain):
    """Returns what the backend gets through the last of these routes, or None if that route must be refused."""
    *wider, own = chain
    if wider and own != {} and set((wider[-1] or {}).get("remove", ())) - named(own):
        return None
    trusted = set()
    for rules in chain:
        trusted = set() if rules == {} else trusted | named(rules)
    filled = (own or {}).get("set", {}) | dict.fromkeys((own or {}).get("fromRequest", ()), "127.0.0.1")
    return {name: "forged" for name in NAMES if name not in trusted} | filled


def list_check(world, pod, seed, seen):
    chance = random.Random(seed)
    chain = [rules_make(chance, path) for path in PATHS]
    routes = [
        route(path, **OPEN) | ({} if rules is None else {"headers": {"request": rules}})
        for path, rules in zip(PATHS, chain, strict=True)
    ]
    routes[-1] |= MOVED
    api = stage(world, *routes)["api"]
    expected = [expected_headers(chain[: i + 1]) for i in range(len(chain))]
    errors = pod.edit_errors(api=api)
    assert bool(errors) == (None in expected), f"SEED={seed}: {errors}\n{json.dumps(routes)}"
    seen["refused" if errors else "accepted"] += 1
    if errors:
        return
    pod.edit(api=api)
    for path, rules, headers in zip(PATHS, chain, expected, strict=True):
        echo = json.loads(call(pod.gateway, path.replace("*", "x"), FORGED).body)
        received = {name: value for name, value in echo["headers"] if name in NAMES}
        assert received == headers, f"SEED={seed}: {path}\n{json.dumps(routes)}"
        seen["withheld"] += len(set(NAMES) - named(rules) - set(headers))


@pytest.mark.story
def a_header_of_a_wider_route_never_comes_from_the_caller(world, _):
    pod = Pod(world, STUB, stage(world, route("/*", **OPEN)), GATEWAY_WORKERS="1")
    gateway, seen = pod.gateway.start(), collections.Counter()
    for seed in range(SEED, SEED + 30):
        list_check(world, pod, seed, seen)
    assert set(+seen) == {"refused", "accepted", "withheld"}, seen
    return gateway

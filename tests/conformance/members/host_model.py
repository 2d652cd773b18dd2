"""Generates a gateway's hosts, its members and calls from a seed, and compares conflicts and responses with a model."""

import collections
import os
import random
import re

import pytest

from support.host_names import PROTOCOLS, HostPod

SEED = int(os.environ.get("SEED") or 1)
GATEWAYS = int(os.environ.get("GATEWAYS") or 4)
ENTRIES = [
    "a.test",
    "b.test",
    "x.a.test",
    "y.a.test",
    "*.a.test",
    "*.x.a.test",
    "*.test",
    "m1",
    "m2.online",
    "*.online",
]
OTHER_NAMES = ["test", "c.test", "z.a.test", "z.x.a.test", "z.z.a.test", "a.test.example", "xa.test", "10.0.0.1"]
DOMAINS = ["", ".online", ".online.svc", ".online.svc.cluster.local", ".other", ".other.svc", ".online.test", ".svc"]
PATHS = ["", "/p", "/q", "/p/q", "/p/r", "/q/p"]
Member = collections.namedtuple("Member", "name base hosts hidden")


def is_within(path, prefix):
    return f"{path}/".startswith(f"{prefix}/")


def hides(member, path):
    return any(is_within(path, member.base + hidden) for hidden in member.hidden)


def conflict(x, y):
    if x.hosts and y.hosts and not set(x.hosts) & set(y.hosts):
        return False
    outer, inner = sorted((x, y), key=lambda member: len(member.base))
    return is_within(inner.base, outer.base) and not hides(outer, inner.base)


def answer(listed, members, name, port, path):
    """Returns the status, the member and the location."""
    service = re.fullmatch(r"(\w+)(\.online(\.svc(\..+)?)?)?", name)
    own = [m for m in members if m.hosts and service and m.name == service[1] and name not in listed]
    is_named = name in listed or any(name in m.hosts for m in members)
    entry = None if own else name if is_named else re.sub(r"^[^.]+", "*", name)
    if listed.get(entry):
        return 308, "", f"https://{listed[entry]}{port.replace(':443', '')}{path}"
    served = own + [m for m in members if not m.hosts or (entry in listed and entry in m.hosts)]
    member = max((m for m in served if is_within(path, m.base)), key=lambda m: len(m.base), default=None)
    if not member:
        return 404, "", ""
    return 404 if hides(member, path) else 200, member.name, ""


def list_make(chance):
    """Returns each entry with the host to which it redirects, or None."""
    listed = dict.fromkeys(["a.test", *chance.sample(ENTRIES[1:], chance.randint(3, 8))])
    return listed | {entry: "a.test" for entry in list(listed)[1:] if chance.random() < 0.15}


def member_make(chance, name, listed):
    """Some of its hosts are not listed, as if the gateway had dropped them."""
    hosts = chance.sample([entry for entry in ENTRIES if not listed.get(entry)], chance.choice([0, 1, 1, 1, 2, 3]))
    return Member(name, chance.choice(PATHS), hosts, chance.sample(["/p", "/q"], chance.randint(0, 2)))


def call_make(chance, members):
    """Returns a host's name, its port, a path, and the spelling of the header."""
    service = f"m{chance.randrange(len(members) + 1)}{chance.choice(DOMAINS)}"
    name = chance.choice(
        [chance.choice(ENTRIES).replace("*", "w")] * 3 + [chance.choice(OTHER_NAMES), service, service]
    )
    port = chance.choice(["", "", ":443", ":9095"])
    spelt = "".join(chance.choice([c, c, c.upper()]) for c in name) + chance.choice(["", "", "."]) + port
    return name, port, chance.choice(PATHS) + chance.choice(["/", "/x", "/pq/y"]), spelt


def gateway_check(world, seed, seen):
    chance = random.Random(seed)
    listed, members = list_make(chance), {}
    pod = HostPod(world, *(f"{entry}>{to}" if to else entry for entry, to in listed.items()), GATEWAY_WORKERS="1")
    pod.gateway.start()
    for step in range(14):  # the last steps edit members
        m = member_make(chance, f"m{step % 10}", listed)
        is_refused = any(conflict(m, other) for other in members.values() if other.name != m.name)
        refusal = pod.refusal(m.name, pod.offer(*pod.member(m.name, m.base or "/", m.hosts, m.hidden)))
        assert (refusal and refusal["reason"]) == ("BasePathTaken" if is_refused else None), (seed, m, members, refusal)
        seen.add(is_refused)
        if is_refused:
            pod.members.update({f"{m.name}_candidate": None})
        else:
            pod.accept(m.name)
            members[m.name] = m
    for protocol in PROTOCOLS:
        calls = [call_make(chance, members) for _ in range(150)]
        answers = pod.answers([(spelt, path) for *_, path, spelt in calls], protocol)
        for (*call, spelt), found in zip(calls, answers, strict=True):
            assert found[:3] == answer(listed, members.values(), *call), (seed, spelt, call, listed, members)
            seen.add((found.status, bool(found.member)))
    pod.gateway.stop()
    assert not pod.gateway.findings()


@pytest.mark.story
def generated_hosts_and_base_paths_select_the_member_of_the_model(world, _):
    seen = set()
    for seed in range(SEED, SEED + GATEWAYS):
        gateway_check(world, seed, seen)
    assert seen == {True, False, (200, True), (404, True), (404, False), (308, False)}, seen

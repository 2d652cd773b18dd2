#!/usr/bin/env python3
"""Conformance tests of the gateway: run.py BUILD [PATTERN], or run.py --url URL … (--help) for one that runs anywhere

Starts backends, a name server and the gateway of that build folder on free ports, plays the dialogs of cases/*.case and then the
stories of the files beside this one: time, load, signals, changing names. Needs no cluster. Fails also when a sanitizer or nginx itself
complained, when a line of the log is not JSON, or when a secret is in it.
"""
import json
import multiprocessing
import os
import re
import shutil
import signal
import sys
import tempfile
import time
import traceback
from pathlib import Path

import algorithms
import applications
import assertion
import authorization
import bodies
import callers
import canaries
import clients
import connections
import credentials
import edits
import endpoints
import fair
import fields
import frameworks
import generators
import guards
import hook_bodies
import hooks
import hostile
import image
import isolation
import jwks
import keycloak
import keymanager
import laptop
import learning
import lifecycle
import limits
import live
import manifest
import many_edits
import mcp_clients
import mcp_tools
import openapi
import own_calls
import parameters
import policy
import remote
import quotas
import replicas
import revoked
import rolling
import standalone
import telling
import tracing
import traffic
import transport
import usage
import validation
import workers
from backend import Backend, NameServer
from dialog import play, read_cases
from world import HERE, Gateway, Tokens, free_port, make_certificates

# What has stories, longest first; those of a file are told in their order, files side by side.
CASES = "cases"
UNITS = [hostile, CASES, endpoints, limits, bodies, replicas, quotas, edits, fair, openapi, lifecycle, rolling, transport, jwks, keymanager, hooks, hook_bodies, usage, tracing, image, credentials,
         validation, traffic, canaries, connections, clients, telling, standalone, laptop, policy, learning, manifest, generators, fields, revoked, live, assertion, workers, isolation, own_calls, authorization, parameters,
         guards, callers, frameworks, mcp_tools, mcp_clients, many_edits, applications, keycloak]
ON_REQUEST = {applications: "real applications", keycloak: "keycloak", mcp_clients: "official", many_edits: "many_edits", frameworks: "frameworks"}  # only with this word in the pattern
LANES = 3
LONG = 5  # seconds, from which on a story's time is told
AFTERWARDS = ": afterwards"
LANE_ENDS = "afterwards: no complaints, a log of JSON, no secrets"
LANE_DIED = "a lane came to its end"


class World:
    def __init__(self, build, folder, address="127.0.0.1"):
        self.build, self.folder, self.address, self.keycloak = build, folder, address, None
        self.gateways, self.servers = [], []
        self.tokens = Tokens(folder)
        make_certificates(folder)
        self.backend = Backend()
        self.tls = Backend(folder / "server.crt", folder / "server.key")
        self.untrusted = Backend(folder / "untrusted.crt", folder / "untrusted.key")
        self.names = NameServer({"products.default.svc.cluster.local": [address], "tls.test": [address], "wrong-name.test": [address]}, address)
        self.refused = free_port()
        (folder / "resolv.conf").write_text(f"# of a pod\nnameserver {address}:{self.names.port}\n"
                                            "search default.svc.cluster.local svc.cluster.local cluster.local\noptions ndots:5\n")
        (folder / "hosts").write_text(f"127.0.0.1 localhost\n{address}\tother in-hosts-file # a comment\n")

    def contract(self, **settings):
        text = (HERE / "contract.json").read_text().replace("127.0.0.1:@", self.address + ":@")
        for name, value in {"PEM": json.dumps(self.tokens.pem)[1:-1], "BACKEND": self.backend.port, "REFUSED": self.refused,
                            "TLS": self.tls.port, "UNTRUSTED": self.untrusted.port}.items():
            text = text.replace(f"@{name}@", str(value))
        contract = json.loads(text)
        contract["issuers"][0]["keys"] += algorithms.contract_keys(self.tokens.kinds)
        contract["settings"] |= settings
        return json.dumps(contract)

    def gateway(self, contract=None, **environment):
        self.gateways.append(Gateway(self.build, self.folder, contract or self.contract(), **environment))
        return self.gateways[-1]

    def stop(self):
        for process in self.gateways + self.servers:
            process.kill()
        if self.keycloak:
            self.keycloak.stop()


class Report:
    def __init__(self):
        self.passed, self.failed, self.left_out = 0, [], 0

    def attempt(self, name, function):
        try:
            result = function()
            self.passed += 1
            print(f"ok - {name}", flush=True)
            return result
        except Exception as e:  # pylint: disable=broad-except
            where = "".join(f"\n    {Path(f.filename).name}:{f.lineno}: {f.line}" for f in traceback.extract_tb(e.__traceback__)[2:][-4:])
            self.failed.append(name)
            print(f"not ok - {name}: {e!r}{where}", flush=True)
            return None


def secrets_in(text, tokens):
    signatures = [t.rsplit(".", 1)[-1] for t in tokens.made.values()]
    return [s[:20] for s in signatures + ["secret", "good-", "Authorization"] if s and s in text]


def look_back(gateway, tokens):
    gateway.stop()
    found = gateway.findings()
    assert not found, "\n".join(found)[:4000]
    lines = gateway.log()
    assert all(isinstance(line, dict) for line in lines)
    for path in (gateway.log_path, gateway.err_path):
        found = secrets_in(path.read_text(errors="replace"), tokens)
        assert not found, f"{path.name} contains {found}"


def name_matches(pattern, name):
    """Spaces and underscores count as equal: a test is printed with spaces, and its function has underscores."""
    return re.search(pattern.replace("_", " "), name.replace("_", " "))


def names_of(unit):
    if unit is CASES:
        return [name for path in (HERE / "cases").glob("*.case") for name, _ in read_cases(path)]
    return [f.__name__ for f in unit.STORIES]


def names_matching(pattern):
    return [name for i in units_for(pattern) for name in names_of(UNITS[i]) if name_matches(pattern, name)]


def units_for(pattern):
    return [i for i, unit in enumerate(UNITS)
            if ON_REQUEST.get(unit, "") in pattern and any(name_matches(pattern, name) for name in names_of(unit))]


def play_cases(report, gateway, tokens, pattern):
    for path in sorted((HERE / "cases").glob("*.case")):
        for name, steps in read_cases(path):
            if not name_matches(pattern, name):
                continue
            if gateway.lacks(steps):
                report.left_out += 1
                print(f"# left out - {name}: needs {gateway.lacks(steps)}", flush=True)
            else:
                report.attempt(name, lambda steps=steps: play(gateway, tokens, steps))


def tell(report, world, gateway, functions, pattern):
    for function in functions:
        name = function.__name__.replace("_", " ")
        if name_matches(pattern, name):
            since, cpu = time.monotonic(), sum(os.times()[:4])
            own = report.attempt(name, lambda function=function: function(world, gateway))
            if own:
                report.attempt(name + AFTERWARDS, lambda own=own: look_back(own, world.tokens))
            if (took := time.monotonic() - since) >= LONG:
                print(f"# {name}: {took:.0f}s, CPU {sum(os.times()[:4]) - cpu:.1f}s", flush=True)


def play_on(report, world, pattern, todo):
    gateway = world.gateway().start()
    for i in iter(todo.get, None):
        if UNITS[i] is CASES:
            play_cases(report, gateway, world.tokens, pattern)
        else:
            tell(report, world, gateway, UNITS[i].STORIES, pattern)
    report.attempt(LANE_ENDS, lambda: look_back(gateway, world.tokens))


def lane(build, pattern, todo, reports):
    """A world of its own, in which it plays what nobody else plays yet."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    report, folder = Report(), Path(tempfile.mkdtemp(prefix="conformance-"))
    world = World(Path(build).resolve(), folder)
    try:
        play_on(report, world, pattern, todo)
    finally:
        world.stop()
    if not report.failed:
        shutil.rmtree(folder)
    reports.put((report.passed, report.failed, folder))


def play_all(build, pattern):
    """How many passed, what failed, and where its logs are."""
    todo, reports = multiprocessing.SimpleQueue(), multiprocessing.SimpleQueue()
    units = units_for(pattern)
    lanes = min(LANES, len(units))
    for i in units + [None] * lanes:
        todo.put(i)
    players = [multiprocessing.Process(target=lane, args=(build, pattern, todo, reports)) for _ in range(lanes)]
    for p in players:
        p.start()
    for p in players:
        p.join()
    ended = [reports.get() for p in players if p.exitcode == 0]
    failed = [name for _, names, _ in ended for name in names] + [LANE_DIED] * (lanes - len(ended))
    return sum(passed for passed, _, _ in ended), failed, [folder for _, names, folder in ended if names]


def main(build, pattern=""):
    try:
        if not names_matching(pattern):
            return f'conformance: no test matches "{pattern}"; use words from the name of a test, with spaces or underscores'
    except re.error as e:
        return f'conformance: "{pattern}" is not a regular expression: {e}'
    passed, failed, folders = play_all(build, pattern)
    print(f"  conformance: {passed} passed, {len(failed)} failed")
    for name in failed:
        print(f"  failed: {name}")
    for folder in folders:
        print(f"  logs: {folder}")
    return 1 if failed else 0


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    if sys.argv[1].startswith("-"):
        sys.exit(remote.main(World, Report(), play_cases))
    sys.exit(main(*sys.argv[1:]))

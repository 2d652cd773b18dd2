"""Generates lists of routes, rules and calls from a seed, and compares a real gateway with route_model.py.

The property: no spelling, method or rewritten prefix reaches a backend's path with weaker guards than the route that names it.
"""
import collections
import contextlib
import http.client
import json
import os
import random
import urllib.parse

from support.backend import Backend
from support.calls import bearer
from support.pod import Pod
from support.route_model import GONE, OFFICE, Model, readings, split
from support.traffic import url
from support.world import PATIENCE, running

SEED = int(os.environ.get("SEED") or 1)
STUB = {"openapi": "3.0.3", "info": {"title": "shop", "version": "v1"}, "x-apim-stub": True, "x-wso2-basePath": "/", "paths": {}}
ANYWHERE = {"allow": ["0.0.0.0/0", "::/0"]}
METHODS = ["GET", "POST", "DELETE"]
GUARDS = [{"scopes": ["write"]}, {"claims": {"role": ["boss"]}}, {"security": ["admins"]}, {"sourceRanges": OFFICE}, {"hidden": True},
          {"respond": {"status": GONE}}]
EXCEPTIONS = {"scopes": [], "claims": {}, "security": ["staff"], "sourceRanges": ANYWHERE, "hidden": False, "respond": {}}
CALLS_PER_LIST = 150


def jwt_securities(world, *names):
    """The Securities trust one issuer, and have their names as audiences."""
    return [{"name": name, "type": "JWT", "issuers": [{"issuer": "login", "audience": name, "keys": [{"pem": world.tokens.pem}]}]} for name in names]


# ---- lists ----

def template_make(chance, has_parameter, is_prefix):
    segments = chance.choices("ab", k=chance.choice([0, 1, 1] if has_parameter else [0, 1, 1, 2]))
    if has_parameter:
        segments.insert(chance.randint(0, len(segments)), "{p}")
    return "/" + "/".join(segments + ["*"] * is_prefix)


def route_make(chance, second_backend):
    has_parameter, is_prefix = chance.random() < 0.25, chance.random() < 0.75
    route = {"path": template_make(chance, has_parameter, is_prefix)}
    if not is_prefix or chance.random() < 0.3:
        route["methods"] = chance.sample(METHODS, chance.randint(1, 2))
    if chance.random() < 0.25:
        route["backends"] = [second_backend]
    if chance.random() < 0.35:
        route["backendPath"] = template_make(chance, has_parameter and chance.random() < 0.7, is_prefix)
    route |= {field: value for field, value in EXCEPTIONS.items() if chance.random() < 0.7}
    for guard in chance.choices(GUARDS, [4, 2, 2, 4, 1, 1], k=chance.randint(0, 2)):
        route |= guard
    if chance.random() < 0.4:
        route = {field: value for field, value in route.items() if field not in ("scopes", "claims", "security")} | {"open": True}
    return route


def spec_make(chance, ports):
    first, second = ({"url": url(port)} for port in ports)
    candidates = [route_make(chance, second) for _ in range(chance.randint(2, 6))]
    if chance.random() < 0.6:
        candidates[0] = {field: value for field, value in candidates[0].items() if field not in ("methods", "backendPath")} | {"path": "/*"}
    routes = list({(route["path"], "methods" in route): route for route in candidates}.values())
    rules = []
    if chance.random() < 0.4:
        rules.append({"match": "*"} | chance.choice([{"open": True}, {"open": True}, GUARDS[0], GUARDS[1], GUARDS[3], {"hidden": False}]))
    named = chance.choice(routes)
    if chance.random() < 0.3 and [route["path"] for route in routes].count(named["path"]) == 1:
        rules.append({"match": f"{chance.choice(named.get('methods', METHODS))} {named['path']}"} | chance.choice(GUARDS[3:]))
    prefix = chance.choice(routes)["path"]
    if chance.random() < 0.3 and prefix.endswith("/*"):
        rules.append({"match": prefix} | chance.choice([GUARDS[0], GUARDS[3], GUARDS[3]]))
    return {"security": ["staff"], "backends": [first], "routes": routes, "operations": rules}


# ---- calls ----

def spelling_make(chance, path):
    """Returns a target that some backend might read as the path."""
    segments = [chance.choices([s, s.upper(), f"%{ord(s):x}", s + "%3Bv"], [6, 2, 1, 1])[0] for s in path]
    target = "".join(chance.choices(["/", "%2F", "//"], [12, 3 * (i > 0), 1])[0] + s for i, s in enumerate(segments))
    return target + chance.choice(["", "", "/", ".json"]) if path else "/"


def callers_make(world):
    """Returns the headers of each caller, by the guards that they pass."""
    callers = {frozenset(): {}}
    for security in ("staff", "admins"):
        for extras in ((), ("scope",), ("claim",), ("scope", "claim")):
            claims = {"scope": "write" if "scope" in extras else "read", "role": "boss" if "claim" in extras else "clerk"}
            callers[frozenset((security, *extras))] = bearer(world, "login", aud=security, sub="ann", **claims)
    return callers


def decoded(target):
    return tuple(map(urllib.parse.unquote, split(target)))


def echo_check(model, method, target, caller, echo):
    """Checks a call that has reached a backend."""
    own = model.route_find(method, decoded(target))
    if "%3B" in target:  # a parameter does not take "a;v" if a literal is "a", so a wider route may have the call
        own = next(route for route in model.routes if route.explains(method, decoded(target), echo["port"], decoded(echo["target"]), caller))
    assert not isinstance(own, int) and own.explains(method, decoded(target), echo["port"], decoded(echo["target"]), caller), echo["target"]
    for path in readings(echo["target"]):
        assert model.guards_at_backend(own, method, path) <= caller, f"{echo['target']} may be read as {path}"


class Run:
    def __init__(self, world, ports):
        self.ports, self.callers, self.seen = ports, callers_make(world), collections.Counter()
        conf = {"version": 9, "securities": jwt_securities(world, "staff", "admins"),
                "api": {"backends": [{"url": url(ports[0])}], "routes": [{"path": "/*", "open": True}]}}
        self.pod = Pod(world, STUB, conf, GATEWAY_WORKERS="1")
        self.connections = {}

    def call(self, method, target, caller):
        source = "127.0.0.2" if "office" in caller else "127.0.0.1"
        if source not in self.connections:
            self.connections[source] = http.client.HTTPConnection("127.0.0.1", self.pod.gateway.http, timeout=PATIENCE, source_address=(source, 0))
        self.connections[source].request(method, target, headers=self.callers[caller - {"office"}])
        response = self.connections[source].getresponse()
        return response.status, response.read()

    def call_check(self, chance, model):
        method, path = chance.choice(METHODS), tuple(chance.choices("abz", [3, 3, 1], k=chance.randint(0, 4)))
        caller = chance.choice([frozenset(), frozenset({"staff"}), *self.callers]) | chance.choice([set(), {"office"}])
        is_plain = chance.random() < 0.5
        target = "/" + "/".join(path) if is_plain else spelling_make(chance, path)
        status, body = self.call(method, target, caller)
        try:
            assert not is_plain or status in model.statuses(method, path, caller), f"expected {model.statuses(method, path, caller)}"
            if status == 200:
                echo_check(model, method, target, caller, json.loads(body))
        except (AssertionError, StopIteration) as e:
            raise AssertionError(f"{method} {target} as {sorted(caller)} got {status}: {e}") from e
        self.seen[status] += 1
        self.seen["fell through"] += is_plain and status == 200 and model.route_find(method, path).path != model.matching(path)[0].path

    def list_check(self, seed):
        chance = random.Random(seed)
        spec = spec_make(chance, self.ports)
        model = Model(spec)
        refusal = self.pod.refusal(self.pod.offer(api=spec))
        self.seen["refused lists" if refusal else "lists"] += 1
        try:
            assert model.may_refuse() if refusal else not model.must_refuse(), refusal or "the list is accepted"
            for _ in range(0 if refusal else CALLS_PER_LIST):
                self.call_check(chance, model)
        except AssertionError as e:
            raise AssertionError(f"SEED={seed}: {e}\n{json.dumps(spec)}") from e
        while self.connections:
            self.connections.popitem()[1].close()


def route_lists_run(world, n):
    """Runs n seeds from SEED on."""
    with running(Backend()) as second, contextlib.ExitStack() as stack:
        run = Run(world, (world.backend.port, second.port))
        stack.callback(run.pod.gateway.start().stop)
        for seed in range(SEED, SEED + n):
            run.list_check(seed)
    print(f"# {n} lists of routes: {dict(run.seen)}", flush=True)
    assert set(+run.seen) == {"lists", "refused lists", "fell through", 200, 400, 401, 403, 404, 405, GONE}, run.seen

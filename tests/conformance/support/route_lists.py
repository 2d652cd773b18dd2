"""Generates documents, overlays, lists of routes, rules and calls from a seed.
It compares a real gateway with route_model.py.

The property: in every list that is accepted, with or without warnings, no spelling, method or rewritten prefix takes a
call past a guard that covers it and that nobody has lifted by name. The same holds for a list that an edit may not
have, but that the gateway loads as an accepted revision.
"""

import collections
import contextlib
import http.client
import itertools
import json
import os
import random
import subprocess
import tempfile
from pathlib import Path

import yaml

from support.backend import Backend
from support.calls import bearer
from support.pod import Pod
from support.route_model import (
    ANYWHERE,
    BANNED,
    GONE,
    LOCAL,
    OFFICE,
    OTHER_METHODS,
    VALUES,
    Model,
    extent,
    is_below,
    split,
)
from support.route_spellings import RESTS, decoded, needs_wildcard, readings, spelling_make
from support.traffic import url
from support.world import PATIENCE, running

SEED = int(os.environ.get("SEED") or 1)
STUB = {
    "openapi": "3.0.3",
    "info": {"title": "shop", "version": "v1"},
    "x-apim-stub": True,
    "x-wso2-basePath": "/",
    "paths": {},
}
METHODS = ["GET", "POST", "DELETE"]
GUARDS = [
    {"scopes": ["write"]},
    {"claims": {"role": ["boss"]}},
    {"security": ["admins"]},
    {"sourceRanges": OFFICE},
    {"hidden": True},
    {"respond": {"status": GONE}},
]
# These values name another entry of their field than those of GUARDS, or both entries.
OTHER_ENTRIES = [
    {"claims": {"amr": ["mfa"]}},
    {"claims": {"amr": ["mfa"], "role": ["boss"]}},
    {"sourceRanges": BANNED},
    {"sourceRanges": OFFICE | BANNED},
    {"sourceRanges": OFFICE | {"deny": []}},
    {"sourceRanges": ANYWHERE | BANNED},
]
EXCEPTIONS = {
    "scopes": [],
    "claims": {},
    "security": ["staff"],
    "sourceRanges": ANYWHERE,
    "hidden": False,
    "respond": {},
}
OF_PREFIXES = [{"scopes": ["audit"]}, {"claims": {"role": ["auditor"]}}, GUARDS[0], GUARDS[3]]
OF_PREFIXES += [GUARDS[3], {"sourceRanges": LOCAL}, OTHER_ENTRIES[0], OTHER_ENTRIES[2]]
# The address of a caller who passes these guards.
SOURCES = {
    frozenset({"local", "unbanned"}): "127.0.0.1",
    frozenset({"local", "unbanned", "office"}): "127.0.0.2",
    frozenset({"local"}): "127.0.0.3",
    frozenset({"local", "office"}): "127.0.0.4",
}
OF_ADDRESS = frozenset().union(*SOURCES)
FORGED = {"X-User": "root"}
# The kinds of Model.faults.
FAULTS = {
    "covered document",
    "omitted paths",
    "narrower",
    "narrower at the backend",
    "alias",
    "another backend",
    "closed path",
    "missed prefix",
    "replaced",
}
# What a call may get instead of its usual status, if an accepted revision has a fault.
IN_DOUBT = {400, 403, 405}
CALLS_PER_LIST = 200
LISTS_PER_DOCUMENT = 8


def jwt_securities(world, *names):
    """The Securities trust one issuer, and have their names as audiences."""
    return [
        {
            "name": name,
            "type": "JWT",
            "issuers": [{"issuer": "login", "audience": name, "keys": [{"pem": world.tokens.pem}]}],
        }
        for name in names
    ]


# ---- lists ----


def template_make(chance, has_parameter, is_prefix):
    segments = chance.choices("ab", k=chance.choice([0, 1, 1] if has_parameter else [0, 1, 1, 2]))
    if has_parameter:
        segments.insert(chance.randint(0, len(segments)), "{p}")
    return "/" + "/".join(segments + ["*"] * is_prefix)


def route_make(chance, second_backend, stated):
    """Returns a route that states each exception with the probability `stated`."""
    has_parameter, is_prefix = chance.random() < 0.25, chance.random() < 0.75
    route = {"path": template_make(chance, has_parameter, is_prefix)}
    if not is_prefix or chance.random() < 0.3:
        route["methods"] = chance.sample(METHODS, chance.randint(1, 2))
    if chance.random() < 0.25:
        route["backends"] = [second_backend]
    if chance.random() < 0.35:
        route["backendPath"] = template_make(chance, has_parameter and chance.random() < 0.7, is_prefix)
    route |= {field: value for field, value in EXCEPTIONS.items() if chance.random() < stated}
    for guard in chance.choices(GUARDS, [4, 2, 2, 4, 1, 1], k=chance.randint(0, 2)):
        route |= guard
    if chance.random() < 0.25:
        route |= chance.choice(OTHER_ENTRIES)
    if chance.random() < 0.4:
        route = {field: value for field, value in route.items() if field not in ("scopes", "claims", "security")} | {
            "open": True
        }
    return route


def narrower_make(chance, wide):
    """Yields a route below another one, as people write it: without the backend and its path. Sometimes it also
    yields a route that leads to where the wider one would have sent those calls."""
    name = chance.choice("ab")
    path = wide["path"].removesuffix("*") + name
    settings = chance.choice([*GUARDS[4:], *GUARDS[4:], *GUARDS[:2], {}])
    yield chance.choice([{"path": path + "/*"}, {"path": path + "/*"}, {"path": path, "methods": ["GET"]}]) | settings
    if chance.random() < 0.3:
        target = wide.get("backendPath", wide["path"]).replace("{p}", "a").removesuffix("*") + name + "/*"
        alias = {field: value for field, value in wide.items() if field not in ("hidden", "respond")}
        yield alias | {"path": "/z/*", "backendPath": target}


def document_make(seed):
    """Returns the documented paths of a seed, in the form of route_model.py. Every other group of seeds has none."""
    group = seed // LISTS_PER_DOCUMENT
    chance = random.Random(group)
    paths = chance.sample(["/a", "/b", "/a/b", "/b/a", "/b/{p}", "/a/a/{p}"], 3 * (group % 2))
    return [
        {"path": path, "methods": chance.sample(METHODS, chance.randint(1, 2))} | ({} if i else {"hidden": True})
        for i, path in enumerate(paths)
    ]


def spec_make(chance, ports, document=()):
    first, second = ({"url": url(port)} for port in ports)
    stated = chance.choice([0.7, 1])
    candidates = [route_make(chance, second, stated) for _ in range(chance.randint(2, 6))]
    if chance.random() < 0.6:
        candidates[0] = {
            field: value for field, value in candidates[0].items() if field not in ("methods", "backendPath")
        } | {"path": "/*"}
    for route in list(candidates):
        if route["path"].endswith("/*") and route["path"].count("/") < 3 and chance.random() < 0.25:
            candidates += narrower_make(chance, route)
    if candidates[0]["path"] == "/*" and chance.random() < 0.3:  # Its other methods fall through to "/*".
        candidates.append(candidates[0] | {"path": f"/{chance.choice('ab')}/*", "methods": ["GET"]})
    if chance.random() < 0.25:  # The narrower route names only some entries of the wider one.
        wide, narrow = chance.choice([(GUARDS[1], OTHER_ENTRIES[0]), (OTHER_ENTRIES[2], GUARDS[3])])[
            :: chance.choice([1, -1])
        ]
        candidates += [{"path": "/b/*"} | EXCEPTIONS | wide, {"path": "/b/a/*"} | narrow]
    has_chain = chance.random() < 0.1  # of routes that the rule for "/z/*" below selects
    if has_chain:
        candidates += [
            {"path": "/z/*"} | EXCEPTIONS | GUARDS[0] | GUARDS[1],
            {"path": "/z/a/*"} | chance.choice([{}, EXCEPTIONS]),
        ]
    documented_paths = [own["path"] for own in document]
    candidates = [route for route in candidates if route["path"] not in documented_paths] or [{"path": "/z/*"}]
    for route, documented in itertools.product(candidates, document):
        if extent(split(documented["path"])) <= extent(split(route["path"])) and chance.random() < 0.95:
            route["backends"] = [second]
    routes = list({(route["path"], "methods" in route): route for route in candidates}.values())
    rules = []
    if chance.random() < 0.4:
        rules.append(
            {"match": "*"}
            | chance.choice([{"open": True}, {"open": True}, GUARDS[0], GUARDS[1], GUARDS[3], {"hidden": False}])
        )
    named = chance.choice(routes)
    if chance.random() < 0.3 and [route["path"] for route in routes].count(named["path"]) == 1:
        rules.append(
            {"match": f"{chance.choice(named.get('methods', METHODS))} {named['path']}"}
            | chance.choice([*GUARDS[3:], OTHER_ENTRIES[2]])
        )
    below = split(chance.choice(routes)["path"].replace("{p}", chance.choice(["{p}", "a", "b"])).removesuffix("*"))
    prefix = "/" + "/".join((*below[: chance.choice([1, 2])], "*"))
    selected = [route for route in routes if is_below(split(route["path"]), prefix)]
    if has_chain:
        rules.append({"match": "/z/*"} | OF_PREFIXES[0] | OF_PREFIXES[1])
    elif chance.random() < 0.5:
        rules.append({"match": prefix} | ({} if selected else {"optional": True}) | chance.choice(OF_PREFIXES))
    if chance.random() < 0.3:  # The operation is removed, or was never there.
        absent = f"{document[0]['methods'][0]} {document[0]['path']}" if document else "absent"
        rules.append({"match": absent, "optional": True, "headers": {"request": {"fromClaims": {"X-User": "sub"}}}})
    spec = {"security": ["staff"], "backends": [first], "routes": routes, "operations": rules}
    return spec | ({"encodedSlashes": True, "encodedSemicolons": True, "rateLimits": []} if document else {})


def other_methods_list(chance, spec):
    """Adds MOVE to some lists of methods, or makes it their only method. Rules keep the methods that they name."""
    for route in spec["routes"]:
        is_named = any(rule["match"].endswith(" " + route["path"]) for rule in spec["operations"])
        if "methods" in route and chance.random() < 0.4:
            route["methods"] = ["MOVE", *(route["methods"] if is_named or chance.random() < 0.6 else ())]


def openapi_make(world, document, folder):
    """Returns the OpenAPI document, after a real overlay has removed the hidden paths."""
    paths = {own["path"]: {method.lower(): {} for method in own["methods"]} for own in document}
    actions = [{"target": f"$.paths['{own['path']}']", "remove": True} for own in document if "hidden" in own]
    (folder / "api.json").write_text(json.dumps(STUB | {"x-apim-stub": False, "paths": paths}))
    (folder / "overlay.json").write_text(json.dumps({"overlay": "1.0.0", "info": STUB["info"], "actions": actions}))
    command = [world.build / "bin/toolkit", "overlay", folder / "api.json", folder / "overlay.json"]
    return yaml.safe_load(subprocess.check_output(command))


# ---- calls ----


def callers_make(world):
    """Returns the headers of each caller, by the guards that they pass."""
    callers = {frozenset(): {}}
    for security, n in itertools.product(("staff", "admins"), range(len(VALUES) + 1)):
        for values in itertools.combinations(VALUES, n):
            claims = {"scope": " ".join(("read", *values)), "role": ["clerk", *values], "amr": ["pwd", *values]}
            guards = frozenset((security, *map(VALUES.get, values)))
            callers[guards] = bearer(world, "login", aud=security, sub="ann", **claims)
    return callers


def echo_check(model, method, target, caller, echo):
    """Checks a call that has reached a backend."""
    path, received = decoded(target), (echo["port"], decoded(echo["target"]))
    own = model.route_find(method, path)
    # A parameter takes no empty segment, and not "a;v" if a literal is "a". So a wider route may have the call.
    if "%3B" in target or needs_wildcard(target):
        own = next(
            route
            for route in model.routes
            if route.explains(method, path, *received, caller)
            and (not needs_wildcard(target) or route.path[-1:] == ("*",) and all(path[: len(route.path) - 1]))
        )
    assert not isinstance(own, int) and own.explains(method, path, *received, caller), echo["target"]
    assert not model.needs_listing(own, method), "its backend has a stricter route"
    passed = model.guards_covering(own, method, path) - caller
    assert not passed, f"nobody has lifted {passed}"
    if any("headers" in rule for rule in model.rules):
        assert "x-user" not in [name.lower() for name, _ in echo["headers"]], "the backend trusts the caller's X-User"
    for read, backend in readings(echo["target"]).items():
        assert model.guards_at_backend(own, method, read) <= caller, f"{backend} may read {echo['target']} as {read}"


class Run:
    def __init__(self, world, ports, document=(), callers=None):
        self.world, self.ports, self.document = world, ports, document
        self.callers, self.seen = callers or callers_make(world), collections.Counter()
        conf = {
            "version": 9,
            "securities": jwt_securities(world, "staff", "admins"),
            "api": {
                "security": ["staff"],
                "backends": [{"url": url(ports[0])}],
                "routes": [{"path": "/z/*", "open": True}],
            },
        }
        with tempfile.TemporaryDirectory() as folder:
            openapi = openapi_make(world, document, Path(folder)) if document else STUB
        self.pod = Pod(world, openapi, conf, GATEWAY_WORKERS="1")
        self.connections = {}

    def call(self, method, target, caller):
        source = SOURCES[caller & OF_ADDRESS]
        if source not in self.connections:
            self.connections[source] = http.client.HTTPConnection(
                "127.0.0.1", self.pod.gateway.http, timeout=PATIENCE, source_address=(source, 0)
            )
        self.connections[source].request(method, target, headers=self.callers[caller - OF_ADDRESS] | FORGED)
        response = self.connections[source].getresponse()
        return response.status, response.read()

    def call_check(self, chance, model, has_fault):
        method = chance.choice([*METHODS, *METHODS, *OTHER_METHODS])
        path = tuple(chance.choices("abz", [3, 3, 1], k=chance.randint(0, 4)))
        caller = chance.choice([*[frozenset(), frozenset({"staff"})] * 8, *self.callers])
        caller |= chance.choices(list(SOURCES), [3, 3, 1, 1])[0]
        is_plain = chance.random() < 0.5
        target = "/" + "/".join(path) if is_plain else spelling_make(chance, path)
        status, body = self.call(method, target, caller)
        try:
            expected = model.statuses(method, path, caller) | (IN_DOUBT if has_fault else set())
            assert not is_plain or status in expected, f"expected {expected}"
            if status == 200:
                echo_check(model, method, target, caller, json.loads(body))
        except (AssertionError, StopIteration) as e:
            raise AssertionError(f"{method} {target} as {sorted(caller)} got {status}: {e}") from e
        self.seen[status] += 1
        self.seen["passed beside a fault"] += has_fault and status == 200
        self.seen[method] += status == 200
        self.seen["odd spellings"] += status == 200 and needs_wildcard(target)
        if is_plain and status == 200 and not has_fault:
            self.rest_check(chance, model, method, path, caller)
        self.seen["fell through"] += (
            is_plain and status == 200 and model.route_find(method, path).path != model.matching(path)[0].path
        )

    def rest_check(self, chance, model, method, path, caller):
        """Checks that a call which has passed also does so with an odd rest, unless a stricter route is near."""
        own, cut, rest = model.route_find(method, path), (*path, "z"), chance.choice(RESTS)
        target = "".join(f"/{segment}" for segment in path) + rest
        is_in_rest = own.path[-1:] == ("*",) and model.matching(decoded(target))[0] is own
        if not is_in_rest or model.may_refuse_rest(own, method, cut):
            return
        status, body = self.call(method, target, caller)
        assert status == 200 and json.loads(body)["target"].endswith(rest), f"{method} {target} got {status}: {body}"
        self.seen["odd rests"] += 1

    def list_check(self, seed):
        chance = random.Random(seed)
        spec = spec_make(chance, self.ports, self.document)
        other_methods_list(chance, spec)
        model = Model(spec, self.document)
        errors, faults = self.pod.edit_errors(api=spec), set(model.faults())
        refusal = self.pod.refusal(self.pod.offer(api=spec))
        self.seen.update(["refused lists" if errors else "lists", *faults])
        try:
            assert model.may_refuse() if errors else not faults, errors or f"the list is accepted despite {faults}"
            assert errors or not refusal, refusal
            for _ in range(0 if refusal else CALLS_PER_LIST):
                self.call_check(chance, model, bool(errors))
        except AssertionError as e:
            raise AssertionError(f"SEED={seed}: {e}\n{json.dumps(spec)}\n{self.document}") from e
        while self.connections:
            self.connections.popitem()[1].close()


def route_lists_run(world, n):
    """Runs n seeds from SEED on."""
    callers, seen = callers_make(world), collections.Counter()
    with running(Backend()) as second:
        for document, seeds in itertools.groupby(range(SEED, SEED + n), document_make):
            with contextlib.ExitStack() as stack:
                run = Run(world, (world.backend.port, second.port), document, callers)
                stack.callback(run.pod.gateway.start().stop)
                for seed in seeds:
                    run.list_check(seed)
            seen += run.seen
    print(f"# {n} lists of routes: {dict(seen)}", flush=True)
    expected = {
        "lists",
        "refused lists",
        "fell through",
        "odd spellings",
        "odd rests",
        *OTHER_METHODS,
        "passed beside a fault",
        200,
        400,
        401,
        403,
        404,
        405,
        GONE,
    }
    assert set(+seen) >= expected | (FAULTS if n >= 500 else set()), seen

"""Generates documents for a part of their routes from a seed, and compares a real gateway with partial_model.py.

The property: no spelling, method or rewritten prefix takes a call past the guards or the validation of an operation.
"""

import collections
import http.client
import json
import random
import subprocess
import tempfile
from pathlib import Path

import yaml

from support.partial_model import Model
from support.pod import Pod
from support.route_lists import EXCEPTIONS, GUARDS, METHODS, SEED, STUB, callers_make, jwt_securities
from support.route_model import split
from support.route_spellings import decoded, needs_wildcard, readings, spelling_make
from support.traffic import url
from support.world import PATIENCE

TEMPLATES = ["/a", "/b", "/a/b", "/a/{p}", "/b/a", "/a/b/a", "/a/{p}/b", "/b/b/{p}"]
# The document accepts only calls with this query.
OPERATION = {"parameters": [{"name": "n", "in": "query", "required": True, "schema": {"type": "integer"}}]}
ALIAS = "z"
OVERRIDE = "X-HTTP-Method-Override"
LISTS_PER_DOCUMENT = 6
CALLS_PER_LIST = 200


def fields_make(chance, stated):
    """Returns random guards. Each other guard is dropped on purpose with the probability `stated`."""
    names = ("scopes", "claims", "security", "sourceRanges")
    fields = {name: EXCEPTIONS[name] for name in names if chance.random() < stated}
    for guard in chance.sample(GUARDS[:4], chance.choice([0, 0, 1, 1, 2])):
        fields |= guard
    if chance.random() < 0.3:
        return {name: value for name, value in fields.items() if name == "sourceRanges"} | {"open": True}
    return fields


def routes_make(chance):
    """The routes state all exceptions, so only their relation to the document or to an alias can be refused."""
    routes = []
    for path in chance.sample(["/*", "/a/*", "/b/*", "/a/b/*"], chance.choice([1, 2, 2, 3])):
        route = {"path": path, "undocumented": chance.random() < 0.97} | fields_make(chance, 1)
        routes.append(route | ({"methods": chance.sample(METHODS, 2)} if chance.random() < 0.2 else {}))
    if chance.random() < 0.4:
        routes.append({"path": f"/{ALIAS}/*", "backendPath": "/*", "undocumented": True} | fields_make(chance, 1))
    return routes


def openapi_make(world, operations, removed):
    """Returns the OpenAPI document, after a real overlay has removed one operation."""
    paths = collections.defaultdict(dict)
    for method, path in operations:
        paths[path][method.lower()] = OPERATION
    action = {"target": f"$.paths['{removed[1]}'].{removed[0].lower()}", "remove": True}
    with tempfile.TemporaryDirectory() as name:
        files = Path(name, "api.json"), Path(name, "overlay.json")
        files[0].write_text(json.dumps(STUB | {"x-apim-stub": False, "paths": paths}))
        files[1].write_text(json.dumps({"overlay": "1.0.0", "info": STUB["info"], "actions": [action]}))
        return yaml.safe_load(subprocess.check_output([world.build / "bin/toolkit", "overlay", *files]))


class Run:
    """One gateway with one document, which gets several lists of routes and rules."""

    def __init__(self, world, group, callers, seen):
        chance = random.Random(group)
        self.callers, self.seen = callers, seen
        self.operations = [
            (method, path)
            for path in chance.sample(TEMPLATES, 4)
            for method in chance.sample(METHODS, chance.randint(1, 2))
        ]
        self.removed = chance.choice(self.operations)
        self.spec = {
            "security": ["staff"],
            "backends": [{"url": url(world.backend.port)}],
            "rateLimits": [],
            "validation": {"requests": "enforce"},
            "encodedSlashes": True,
            "encodedSemicolons": True,
        }
        conf = {"version": 10, "securities": jwt_securities(world, "staff", "admins"), "api": self.spec}
        self.pod = Pod(world, openapi_make(world, self.operations, self.removed), conf, GATEWAY_WORKERS="1")

    def call(self, method, target, caller, headers):
        source = "127.0.0.2" if "office" in caller else "127.0.0.1"
        connection = http.client.HTTPConnection("127.0.0.1", self.pod.gateway.http, PATIENCE, (source, 0))
        try:
            connection.request(method, target, headers=self.callers[caller - {"office"}] | headers)
            response = connection.getresponse()
            return response.status, response.read()
        finally:
            connection.close()

    def arrival_check(self, model, method, target, caller, is_valid, echo):
        """Checks a call that has reached the backend. The response to HEAD has no echo."""
        own = model.find(method, decoded(target))
        is_routed = isinstance(own, int) or not own.is_documented or needs_wildcard(target)
        overrides = [value for name, value in echo.get("headers", ()) if name.lower() == OVERRIDE.lower()]
        for path in readings(echo.get("target", target).partition("?")[0]):
            guards, is_documented = model.at_backend((overrides or [method])[0], path)
            assert is_valid or not is_documented, f"the backend may read it as {path}, without validation"
            assert guards <= caller or not is_routed, f"the backend may read it as {path}, which needs {guards}"
            self.seen["other readings"] += path != split(target)

    def call_check(self, chance, model, has_alias):
        method = chance.choice([*METHODS, *METHODS, "HEAD", "PUSH"])
        path = tuple(chance.choices("ab", k=chance.choice([0, 1, 1, 2, 2, 2, 3, 3, 4])))
        if chance.random() < 0.6:
            path = tuple(chance.choice("ab") if s == "{p}" else s for s in split(chance.choice(self.operations)[1]))
        is_aliased = has_alias and method != "HEAD" and chance.random() < 0.3
        path = (ALIAS, *path) if is_aliased else path
        caller = chance.choice([frozenset(), frozenset({"staff"}), *chance.choices(list(self.callers), k=4)])
        caller = chance.choice([caller, caller | {"office"}, frozenset({"staff", "scope", "claim", "office"})])
        is_plain, is_valid = chance.random() < 0.5, chance.random() < 0.5
        target = "/" + "/".join(path) if is_plain else spelling_make(chance, path)
        headers = {OVERRIDE: "DELETE"} if method == "POST" and chance.random() < 0.3 else {}
        status, body = self.call(method, target + ("?n=1" if is_valid else "?n=x"), caller, headers)
        served = "GET" if method == "HEAD" else method
        try:
            expected = {model.status(served, path, caller, is_valid)} | ({400} if is_aliased or headers else set())
            assert not is_plain or status in expected, f"expected {expected}"
            if status == 200:
                self.arrival_check(model, served, target, caller, is_valid, json.loads(body or "{}"))
        except AssertionError as e:
            call = f"{method} {target} {headers} as {sorted(caller)}, valid: {is_valid}"
            raise AssertionError(f"{call}, got {status}: {e}") from e
        self.seen[status] += 1
        if is_plain and status == 200 and model.matching(path)[0].is_documented:
            self.seen["documented" if model.find(served, path).is_documented else "omitted methods"] += 1

    def list_check(self, seed):
        chance = random.Random(seed)
        routes = routes_make(chance)
        stated = chance.choice([1, 1, 0.7])
        rules = {
            key: {"hidden": True} if chance.random() < 0.1 else fields_make(chance, stated)
            for key in self.operations
            if key != self.removed
        }
        model = Model(routes, rules | {self.removed: {"hidden": True}})
        operations = [{"match": " ".join(key)} | fields for key, fields in rules.items() if fields]
        spec = self.spec | {"routes": routes, "operations": operations}
        refusal = self.pod.edit_errors(api=spec)
        self.seen["refused lists" if refusal else "lists"] += 1
        try:
            assert model.may_refuse() if refusal else not model.must_refuse(), refusal or "the list is accepted"
            if not refusal:
                self.pod.edit(api=spec)
            for _ in range(0 if refusal else CALLS_PER_LIST):
                self.call_check(chance, model, "backendPath" in routes[-1])
        except AssertionError as e:
            raise AssertionError(f"SEED={seed}: {e}\n{json.dumps(spec)}\nremoved: {self.removed}") from e


def partial_documents_run(world, n):
    """Runs n seeds from SEED on."""
    callers, seen, groups = callers_make(world), collections.Counter(), collections.defaultdict(list)
    for seed in range(SEED, SEED + n):
        groups[seed // LISTS_PER_DOCUMENT].append(seed)
    for group, seeds in groups.items():
        run = Run(world, group, callers, seen)
        gateway = run.pod.gateway.start()
        try:
            for seed in seeds:
                run.list_check(seed)
        finally:
            gateway.stop()
    print(f"# {n} partial documents: {dict(seen)}", flush=True)
    kinds = {"lists", "refused lists", "documented", "omitted methods", "other readings", 200, 400, 401, 403, 404, 405}
    assert set(+seen) == kinds, seen

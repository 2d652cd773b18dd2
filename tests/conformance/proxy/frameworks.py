"""Random spellings of requests, before real backends. Needs deploy/local/counterparts.sh frameworks mux. SEED=n chooses other ones."""

import http.client
import itertools
import json
import os
import random
import re
import subprocess

import pytest

from support.authorization import Service
from support.calls import bearer
from support.route_lists import STUB, jwt_securities
from support.route_spellings import SEGMENTS, SEPARATORS, needs_wildcard, spelling_make
from support.shared import serve_either
from support.traffic import serve, url
from support.world import HERE, PATIENCE, free_port, is_listening, running, wait

TOOLS = HERE.parent.parent / "build/tools"
SEED = int(os.environ.get("SEED", "1"))
REQUESTS = 3000
CALLERS = ["anonymous", "guest", "admin"]
RULES = [
    {"x-wso2-disable-security": True},
    {"security": [{"staff": []}]},
    {"security": [{"staff": ["admin"]}]},
    {"x-apim-hidden": True},
]
# The index of each path's rule, which is also that of the first caller who meets it. Backends try them in this order.
PATHS = {
    "/orders/export": 3,
    "/orders/auditLog": 2,
    "/orders/latest": 0,
    "/orders/all.csv": 1,
    "/orders/{id}/refunds": 2,
    "/orders/{id}": 0,
    "/users/me": 0,
    "/users/root": 2,
    "/users/{id}": 1,
    "/cars/fleet": 2,
    "/cars/{matrix}": 0,
    "/files/private/{id}": 1,
    "/files/*": 0,
    "/vault/about": 0,
    "/vault/*": 2,
}


# The same for an API with routes. The guarded paths have single letters, which is what spelling_make varies.
ROUTE_RULES = [{"open": True}, {}, {"scopes": ["admin"]}, {"hidden": True}]
ROUTES = {"/a/b": 2, "/b/h": 3, "/b/{id}/s": 1, "/b/*": 0, "/c/p/*": 0, "/c/*": 1, "/*": 0}


def document():
    paths = {path: {"get": RULES[rule]} for path, rule in PATHS.items()}
    paths["/cars/{matrix}"]["parameters"] = [
        {"name": "matrix", "in": "path", "required": True, "style": "matrix", "schema": {"type": "string"}}
    ]
    return f"x-apim-encoded-slashes: true\nx-apim-headers: {{request: {{fromClaims: {{X-Role: role}}}}}}\npaths: {json.dumps(paths)}\n"


def path_spell(rng):
    path = re.sub(r"\{\w+\}|\*", "7", rng.choice(list(PATHS)))
    for _ in range(rng.randrange(4)):
        i = rng.randrange(1, len(path))
        slash = rng.choice([m.start() for m in re.finditer("(?<=.)/|$", path)])
        path = rng.choice(
            [
                path[:i] + path[i].swapcase() + path[i + 1 :],
                path[:i] + rng.choice([str.upper, str.lower])(path[i:]),
                path[:i] + rng.choice(["%{:02x}", "%{:02X}", "%25{:02x}"]).format(ord(path[i])) + path[i + 1 :],
                path[:slash]
                + rng.choice(["//", "%2F", "%2f/", "\\", "%5C", "/./", "/x/../", "/x%2F..%2F", "/%2e/", ";x/", "/;/"])
                + path[slash + 1 :],
                path
                + rng.choice(["/", ".json", ".", ";", ";a=b", "%3B", "%20", "%0A", "%00", "%3F", "%23", "?a=/b", "#a"]),
            ]
        )
    return path


def headers_spell(rng):
    def spell(name):
        return rng.choice([name, name, name.lower(), name.upper(), name.replace("-", "_"), name.replace("-", ".")])

    return [
        rng.choice(
            [
                (spell("X-Tenant"), rng.choice(["red", "blue"])),
                (spell("X-Role"), "forged"),
                (spell("X-Original-URL"), "/orders/export"),
                ("Connection", rng.choice(["", "keep-alive, "]) + spell(rng.choice(["X-Tenant", "X-Role"]))),
            ]
        )
        for _ in range(rng.randrange(5))
    ]


def send(connection, method, path, headers):
    connection.putrequest(method, path)
    for header in headers:
        connection.putheader(*header)
    connection.endheaders()
    response = connection.getresponse()
    response.read()
    return response


def spellings_try(world, gateway, service):
    rng, reached = random.Random(SEED), set()
    credentials = [{}] + [bearer(world, "staff", role=name, scope=name) for name in CALLERS[1:]]
    connection = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)
    for _ in range(REQUESTS):
        caller, base, path, headers = (
            rng.randrange(len(CALLERS)),
            rng.choice(["/a", "/asking"]),
            path_spell(rng),
            headers_spell(rng),
        )
        response = send(
            connection, rng.choice(["GET", "GET", "HEAD"]), base + path, [*headers, *credentials[caller].items()]
        )
        handler, role, tenant = (response.getheader(name) for name in ("X-Handler", "X-Role", "X-Tenant"))
        case = f"SEED={SEED}: {CALLERS[caller]} sent {base}{path} with {headers}; {response.status} from {handler}, role {role!r}, tenant {tenant!r}"
        assert response.status < 500, case
        if not handler:
            continue
        reached.add((base, handler))
        assert PATHS[handler] <= caller and role in ("", CALLERS[caller]), case
        if base == "/asking":
            asked = service.inputs.pop()
            assert (asked["headers"].get("x-role", ""), asked["headers"].get("x-tenant", "")) == (role, tenant), (
                case,
                asked,
            )
            assert asked["operation"] == "GET " + handler, (case, asked)
    assert reached == {
        (base, path) for base in ("/a", "/asking") for path, rule in PATHS.items() if rule < len(CALLERS)
    }, reached


def routes_try(world, port):
    """Sends the spellings that only a route's "*" takes. /m is a second, open way to the backend's paths below /b."""
    routes = [
        {"path": path} | ({} if path.endswith("*") else {"methods": ["GET"]}) | ROUTE_RULES[rule]
        for path, rule in ROUTES.items()
    ]
    api = {
        "security": ["staff"],
        "backends": [{"url": url(port)}],
        "routes": [*routes, {"path": "/m/*", "backendPath": "/b/*", "open": True}],
    }
    gateway = serve_either(world, False, STUB, {"version": 9, "securities": jwt_securities(world, "staff"), "api": api})
    rng, reached = random.Random(SEED), set()
    credentials = [{}] + [bearer(world, "login", aud="staff", sub="ann", scope=name) for name in CALLERS[1:]]
    connection = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)
    # Chance rarely spells one segment and its separator oddly and leaves the rest intact, so all such pairs come first.
    calls = [
        (0, f"/{first}/{segment.format('x', upper='X', escape='%78')}{separator}s")
        for first, segment, separator in itertools.product("bm", SEGMENTS, SEPARATORS)
    ]
    paths = ["ab", "bh", "bxs", "mh", "mxs", "bx", "cx", "cpx", "xy"]
    calls += [(rng.choice([0, 0, 1, 2]), spelling_make(rng, rng.choice(paths))) for _ in range(REQUESTS)]
    for caller, path in calls:
        response = send(connection, "GET", path, credentials[caller].items())
        handler = response.getheader("X-Handler")
        case = f"SEED={SEED}: {CALLERS[caller]} sent {path}; {response.status} from {handler}"
        assert response.status < 500 and (not handler or ROUTES[handler] <= caller), case
        reached.add((handler, needs_wildcard(path)))
    assert reached >= {(path, path.endswith("*")) for path, rule in ROUTES.items() if rule < len(CALLERS)}, reached
    gateway.stop()


def backend_start(world, command, paths):
    port = free_port()
    environment = os.environ | {"NODE_PATH": str(TOOLS / "frameworks/node_modules")}
    world.servers.append(backend := subprocess.Popen([*command, str(port), *paths], env=environment))
    wait("the backend", lambda: backend.poll() is not None or is_listening(port))
    return port


def backend_try(world, *command):
    routes_try(world, backend_start(world, command, ROUTES))
    port = backend_start(world, command, PATHS)
    with running(Service()) as service:
        gateway = serve(
            world,
            document(),
            {"asking": document() + service.extension(headers=["X-Role", "X-Tenant"])},
            api={"backends": [{"url": url(port)}], "rateLimits": []},
        )
        spellings_try(world, gateway, service)
    return gateway


@pytest.mark.story
def frameworks_no_spelling_passes_a_guard_before_express(world, _):
    return backend_try(world, "node", HERE / "frameworks/express.cjs")


@pytest.mark.story
def frameworks_no_spelling_passes_a_guard_before_fastapi(world, _):
    return backend_try(world, TOOLS / "frameworks/bin/python", HERE / "frameworks/fast.py")


@pytest.mark.story
def frameworks_no_spelling_passes_a_guard_before_go(world, _):
    return backend_try(world, TOOLS / "mux/mux")

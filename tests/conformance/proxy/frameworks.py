"""Random spellings of requests, before real backends. Needs deploy/local/counterparts.sh frameworks mux. SEED=n chooses other ones."""
import http.client
import json
import os
import random
import re
import subprocess

import pytest

from support.authorization import Service
from support.calls import bearer
from support.traffic import serve, url
from support.world import HERE, PATIENCE, free_port, is_listening, running, wait

TOOLS = HERE.parent.parent / "build/tools"
SEED = int(os.environ.get("SEED", "1"))
REQUESTS = 3000
CALLERS = ["anonymous", "guest", "admin"]
RULES = [{"x-wso2-disable-security": True}, {"security": [{"staff": []}]}, {"security": [{"staff": ["admin"]}]}, {"x-apim-hidden": True}]
# The index of each path's rule, which is also that of the first caller who meets it. Backends try them in this order.
PATHS = {"/orders/export": 3, "/orders/auditLog": 2, "/orders/latest": 0, "/orders/all.csv": 1, "/orders/{id}/refunds": 2, "/orders/{id}": 0,
         "/users/me": 0, "/users/root": 2, "/users/{id}": 1, "/cars/fleet": 2, "/cars/{matrix}": 0, "/files/private/{id}": 1, "/files/*": 0,
         "/vault/about": 0, "/vault/*": 2}


def document():
    paths = {path: {"get": RULES[rule]} for path, rule in PATHS.items()}
    paths["/cars/{matrix}"]["parameters"] = [{"name": "matrix", "in": "path", "required": True, "style": "matrix", "schema": {"type": "string"}}]
    return f"x-apim-encoded-slashes: true\nx-apim-headers: {{request: {{fromClaims: {{X-Role: role}}}}}}\npaths: {json.dumps(paths)}\n"


def path_spell(rng):
    path = re.sub(r"\{\w+\}|\*", "7", rng.choice(list(PATHS)))
    for _ in range(rng.randrange(4)):
        i = rng.randrange(1, len(path))
        slash = rng.choice([m.start() for m in re.finditer("(?<=.)/|$", path)])
        path = rng.choice([
            path[:i] + path[i].swapcase() + path[i + 1:],
            path[:i] + rng.choice([str.upper, str.lower])(path[i:]),
            path[:i] + rng.choice(["%{:02x}", "%{:02X}", "%25{:02x}"]).format(ord(path[i])) + path[i + 1:],
            path[:slash] + rng.choice(["//", "%2F", "%2f/", "\\", "%5C", "/./", "/x/../", "/x%2F..%2F", "/%2e/", ";x/", "/;/"]) + path[slash + 1:],
            path + rng.choice(["/", ".json", ".", ";", ";a=b", "%3B", "%20", "%0A", "%00", "%3F", "%23", "?a=/b", "#a"])])
    return path


def headers_spell(rng):
    def spell(name):
        return rng.choice([name, name, name.lower(), name.upper(), name.replace("-", "_"), name.replace("-", ".")])
    return [rng.choice([(spell("X-Tenant"), rng.choice(["red", "blue"])), (spell("X-Role"), "forged"), (spell("X-Original-URL"), "/orders/export"),
                        ("Connection", rng.choice(["", "keep-alive, "]) + spell(rng.choice(["X-Tenant", "X-Role"])))]) for _ in range(rng.randrange(5))]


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
        caller, base, path, headers = rng.randrange(len(CALLERS)), rng.choice(["/a", "/asking"]), path_spell(rng), headers_spell(rng)
        response = send(connection, rng.choice(["GET", "GET", "HEAD"]), base + path, [*headers, *credentials[caller].items()])
        handler, role, tenant = (response.getheader(name) for name in ("X-Handler", "X-Role", "X-Tenant"))
        case = f"SEED={SEED}: {CALLERS[caller]} sent {base}{path} with {headers}; {response.status} from {handler}, role {role!r}, tenant {tenant!r}"
        assert response.status < 500, case
        if not handler:
            continue
        reached.add((base, handler))
        assert PATHS[handler] <= caller and role in ("", CALLERS[caller]), case
        if base == "/asking":
            asked = service.inputs.pop()
            assert (asked["headers"].get("x-role", ""), asked["headers"].get("x-tenant", "")) == (role, tenant), (case, asked)
            assert asked["operation"] == "GET " + handler, (case, asked)
    assert reached == {(base, path) for base in ("/a", "/asking") for path, rule in PATHS.items() if rule < len(CALLERS)}, reached


def backend_try(world, *command):
    port = free_port()
    world.servers.append(backend := subprocess.Popen([*command, str(port), *PATHS], env=os.environ | {"NODE_PATH": str(TOOLS / "frameworks/node_modules")}))
    wait("the backend", lambda: backend.poll() is not None or is_listening(port))
    with running(Service()) as service:
        gateway = serve(world, document(), {"asking": document() + service.extension(headers=["X-Role", "X-Tenant"])},
                        api={"backends": [{"url": url(port)}], "rateLimits": []})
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

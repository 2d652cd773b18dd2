"""The path of a request selects one member, however it is spelt."""

import http.client
import json
import os
import random
import subprocess
import urllib.parse

import pytest

from support.calls import call, head_of
from support.compiled import curl
from support.edits import OPEN
from support.shared import SharedPod, api, statuses, unlimited
from support.traffic import url
from support.world import PATIENCE, free_port, get, is_listening, wait

SEED = int(os.environ.get("SEED") or 1)
METADATA = "/.well-known/oauth-protected-resource"
PUBLIC, PRIVATE = "/shop/v1", ("/shop/v10", "/shop/admin", "/internal")
SLASHES = ["//", "/./", "\\", "%5c", "%255c", ";/", ";a/", "%3b/"]


def front_proxy(world, gateway):
    """Starts an nginx that exposes only PUBLIC, and returns its ports. Each one reads or forwards paths in another way."""
    ports, folder, upstream = [free_port() for _ in range(4)], gateway.folder, url(gateway.http)
    routes = (
        f"location {PUBLIC}/ {{ proxy_pass {upstream}; }}",  # matches the normalized path, and forwards the original
        f"location {PUBLIC}/ {{ proxy_pass {upstream}$uri; }}",  # forwards the decoded path
        f"location ~* ^{PUBLIC}(/|$) {{ proxy_pass {upstream}; }}",  # ignores case
        f"merge_slashes off; location {PUBLIC}/ {{ proxy_pass {upstream}; }}",
    )
    servers = "".join(
        f"server {{ listen 127.0.0.1:{port}; {route} location / {{ return 404; }} }}"
        for port, route in zip(ports, routes, strict=True)
    )
    temporary = "".join(
        f"{kind}_temp_path {folder}/front;" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
    )
    (folder / "front.conf").write_text(
        f"daemon off; master_process off; pid {folder}/front.pid; error_log {folder}/front.err; events {{ }} "
        f"http {{ access_log off; {temporary} {servers} }}"
    )
    world.servers.append(
        subprocess.Popen(
            [gateway.environment["GATEWAY_NGINX"], "-c", folder / "front.conf", "-e", folder / "front.err"]
        )
    )
    wait("the front proxy", lambda: all(map(is_listening, ports)))
    return ports


def spelling(chance):
    """Returns a path that begins at one member and may climb to another, with some of its characters in disguise."""
    first, second = chance.sample([PUBLIC, chance.choice(PRIVATE)], 2)
    path = first + chance.choice(["", "/..", "/.." * first.count("/"), "/.." * first.count("/")]) + second + "/x"
    rate = chance.choice([0.03, 0.1, 0.3])
    dot = chance.choice([".", ".", "%2e", "%252e", "%25%32%65"])

    def disguise(c):
        if chance.random() > rate:
            return dot if c == "." else c
        return chance.choice(
            [f"%{ord(c):02x}", f"%{ord(c):02X}", f"%25{ord(c):02x}", c.upper(), *(SLASHES if c == "/" else [])]
        )

    return "/" + "".join(map(disguise, path[1:]))


def most_lenient_reading(path):
    """Returns the path as a proxy would read it that normalizes everything."""
    while path != (decoded := urllib.parse.unquote(path)):
        path = decoded
    segments = [segment.partition(";")[0] for segment in path.lower().replace("\\", "/").split("/")]
    return os.path.normpath("/" + "/".join(filter(None, segments))) + "/"


@pytest.mark.story
def no_spelling_of_a_path_leads_through_a_front_proxy_to_another_member(world, _):
    pod = SharedPod(world, GATEWAY_CLIENT_BUDGET="0", GATEWAY_WORKERS="1")
    for n, base_path in enumerate((PUBLIC, *PRIVATE)):
        conf = unlimited(
            encodedSlashes=True, encodedSemicolons=True, headers={"response": {"set": {"X-Member": base_path}}}
        )
        pod.add(f"m{n}", api(base_path, paths={"/*": {"get": OPEN}}), conf)
    gateway, chance, outcomes = pod.gateway.start(), random.Random(SEED), set()
    direct, *proxies = (
        http.client.HTTPConnection("127.0.0.1", port, timeout=PATIENCE)
        for port in (gateway.http, *front_proxy(world, gateway))
    )
    for path in (spelling(chance) for _ in range(400)):
        for connection in (direct, *proxies):
            connection.request("GET", path)
            response = connection.getresponse()
            response.read()
            member = response.headers["X-Member"]
            outcomes.add((connection is direct, response.status, member))
            if response.status == 200:
                assert most_lenient_reading(path).startswith(member + "/"), (SEED, path, member)
                assert connection is direct or member == PUBLIC, (SEED, path, member)
    assert {(False, 200, PUBLIC), (False, 400, PUBLIC), *((True, 200, path) for path in PRIVATE)} <= outcomes, outcomes
    return gateway


def routed(world, base_path, *routes, **fields):
    """Returns the arguments of a member whose routes forward the caller's whole path to the common backend."""
    backends = [{"url": url(world.backend.port) + base_path.rstrip("/")}]
    marks = {
        "encodedSlashes": True,
        "encodedSemicolons": True,
        "headers": {"response": {"set": {"X-Member": base_path}}},
    }
    routes = [route | {"undocumented": True} if route["path"] == "/*" else route for route in routes]
    return api(base_path, paths={"/about": {"get": {}}}), unlimited(backends=backends, routes=routes, **marks, **fields)


def nested_pod(world, **site):
    """Starts a site at /, an open API at /billing, and a guarded one at /billing/v2."""
    pod, everything = SharedPod(world, GATEWAY_CLIENT_BUDGET="0", GATEWAY_WORKERS="1"), {"path": "/*", "open": True}
    pod.add("site", *routed(world, "/", everything, {"path": "/billing/*", "hidden": True}, **site))
    pod.add("billing", *routed(world, "/billing", everything, {"path": "/v2/*", "hidden": True}, **site))
    pod.gateway.start()
    pod.add("second", *routed(world, "/billing/v2", {"path": "/*"}))
    return pod


@pytest.mark.story
def the_longest_base_path_wins_and_its_calls_never_fall_to_another_member(world, _):
    pod = nested_pod(world)
    gateway, token = pod.gateway, {"Authorization": "Bearer " + world.tokens.get("")}
    members = {"/": "/", "/billings": "/", "/billing": "/billing", "/billing/v20": "/billing"}
    members |= {"/billing/v2": "/billing/v2", "/billing/%762/x": "/billing/v2"}
    assert {path: call(gateway, path, token).headers["X-Member"] for path in members} == members
    assert [head_of(gateway, protocol, "/billing/v2/x")[0] for protocol in ("--http1.1", "--http2")] == [401, 401]

    refusal = pod.refusal("billing", pod.offer("billing", *routed(world, "/billing", {"path": "/*", "open": True})))
    assert refusal["reason"] == "BasePathTaken" and "{path: /v2/*, hidden: true}" in refusal["message"], refusal
    pod.members.update({"billing_candidate": None, "second_conf": None, "second_base-paths": "/billing/v2"})
    assert pod.refusal("second", pod.offer("second", api("/billing/v2"), {"unknown": 1}))
    assert statuses(gateway, "/billing/v2/x", "/billing/x") == [503, 200]
    pod.delete("second")
    wait("the end of the member", lambda: statuses(gateway, "/billing/v2/x", "/billing/x") == [404, 200])
    pod.add("tools", api("/billing/v2/tools"), {"api": {"mcp": {"enabled": True}}})
    assert json.loads(get(gateway, f"{METADATA}/billing/v2/tools/mcp")[1])["resource"].endswith("/tools/mcp")
    return gateway


@pytest.mark.story
def no_spelling_of_a_path_reaches_an_inner_members_backend_through_an_outer_one(world, _):
    chance = random.Random(SEED)

    def disguise(c):
        others = [f"%{ord(c):02x}", c.upper(), *((";/", "//", "%2f", "%5c", "%3b/", "/./", ".json/") * (c == "/"))]
        return chance.choice(others) if chance.random() < 0.12 else c

    for merges_slashes in (False, True):
        gateway, seen = nested_pod(world, mergeSlashes=merges_slashes).gateway, set()
        for path in ("/" + "".join(map(disguise, "billing/v2/x")) for _ in range(400)):
            response = call(gateway, path)
            seen.add(response.status)
            if response.status == 200:
                forwarded = json.loads(response.body)["target"]
                assert not most_lenient_reading(forwarded).startswith("/billing/v2/"), (SEED, path)
        assert {400, 401} <= seen, seen
        gateway.stop()


@pytest.mark.story
def a_member_has_its_encoded_paths_its_errors_and_its_tools(world, _):
    pod = SharedPod(world)
    pod.add("a", api("/a"), {"api": {"mcp": {"enabled": True}, "errors": "problem", "encodedSlashes": True}})
    pod.add("b", api("/b"), {"api": {"mcp": {"enabled": True}}})
    gateway = pod.gateway.start()
    expected = {
        "/%61/open": 200,
        "/a/open?/b": 200,
        "/A/open": 404,
        "//a/open": 404,
        "/a%2fopen": 400,
        "/a;/open": 400,
        f"{METADATA}/c/mcp": 404,
    }
    assert statuses(gateway, *expected) == list(expected.values())
    assert ["problem" in call(gateway, path).headers["Content-Type"] for path in ("/a/%5c", "/b/%5c", "/c")] == [
        True,
        False,
        False,
    ]

    def tool_call(name, tool, **arguments):
        message = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": tool, "arguments": arguments}}
        headers = {
            "Content-Type": "application/json",
            "Accept": "application/json, text/event-stream",
            "Authorization": "Bearer " + world.tokens.get(""),
        }
        return json.loads(call(gateway, f"/{name}/mcp", headers, "POST", json.dumps(message)).body)["result"]

    for name in "ab":
        assert json.loads(get(gateway, f"{METADATA}/{name}/mcp")[1])["resource"].endswith(f"/{name}/mcp")
        assert json.loads(tool_call(name, "get_open")["content"][0]["text"])["target"] == f"/{name}/open"
    assert [
        bool(tool_call("a", "get_files_special_what", what=what).get("isError"))
        for what in ("b/open", "../../../b/open")
    ] == [False, True]
    return gateway


@pytest.mark.story
def a_member_at_the_root_gets_neither_the_pods_paths_nor_apikey_and_token(world, _):
    pod = SharedPod(world)
    securities = [
        {"name": "keys", "type": "apikey"},
        {"name": "km", "type": "oauth", "endpoint": url(world.backend.port)},
    ]
    pod.add("a", api("/"), {"api": {"security": ["keys", "km"]}, "securities": securities})
    gateway = pod.gateway.start()
    assert [curl(gateway, path, "-u", "keeper:of keys")[0] for path in ("/open", "/apikey", "/token")] == [
        200,
        404,
        404,
    ]
    assert not is_listening(gateway.tokens)
    pod.members.update({"a_conf": "{", "a_base-paths": "/"})
    gateway.stop()
    assert statuses(gateway.start(), "/open", "/health", "/health/", "/health/?live") == [503, 200, 200, 200]
    assert pod.report("a")["refused"]["reason"] == "StageInvalid"
    return gateway

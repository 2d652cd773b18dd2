"""Session affinity. A backend's addresses on the loopback interface stand for the pods of a headless Service."""

import json
import re

import pytest

from support import grpc_peers
from support.backend import Backend
from support.calls import OPEN, bearer, call, head_of
from support.pod import Pod
from support.shared import DEDICATED_AND_MEMBER, serve_either
from support.streams import StreamBackend
from support.traffic import ANY, CACHED, SECURED, say, serve, url
from support.world import running

COOKIE = {"sessionAffinity": {"cookie": "route"}}
DOCUMENT = {
    "openapi": "3.0.0",
    "info": {"title": "A", "version": "1"},
    "x-wso2-basePath": "/a",
    "x-wso2-disable-security": True,
    "paths": {"/x": {"get": {}, "post": {}}, "/other": {"get": {}}, "/same": {"get": {}}},
}


def pods(world, name, backend, n=3, ttl=1):
    """Returns the URL of a headless Service with n pods."""
    host = f"{name}.default.svc.cluster.local"
    world.names.names[host], world.names.ttls[host] = [f"127.0.0.{2 + i}" for i in range(n)], ttl
    return f"http://{name}:{backend.port}"


def pod_of(response):
    assert response.status == 200, (response.status, response.body)
    seen = json.loads(response.body)
    return seen["port"], seen["address"]


class Browser:
    def __init__(self, cookie="theme=dark"):
        self.cookie, self.n_changes = cookie, 0

    def call(self, gateway, path="/a/x", headers=None, **options):
        response = call(gateway, path, {"Cookie": f"my-route=1; {self.cookie}"} | (headers or {}), **options)
        if line := response.getheader("Set-Cookie"):
            self.cookie = line.split(";")[0]
            self.n_changes += 1
        return response


def visit(browsers, *arguments, **options):
    return [pod_of(browser.call(*arguments, **options)) for browser in browsers]


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_cookie_keeps_its_pod_on_a_replica_that_has_an_older_dns_answer(world, _, is_member):
    conf = {"version": 8, "api": COOKIE | {"backends": [{"url": pods(world, "chat", world.backend, 1, ttl=300)}]}}
    older, newer = (serve_either(world, is_member, DOCUMENT, conf) for _ in range(2))
    browsers = [Browser(), Browser("route="), Browser("route=" + "0" * 24), Browser("route=" + "x." * 999), Browser()]
    first = visit(browsers[:1], older)
    pods(world, "chat", world.backend, ttl=300)
    chosen = visit(browsers, newer)
    assert len(set(chosen)) == 3 and chosen[:1] == first
    for gateway in (older, newer, older):
        assert visit(browsers, gateway) == chosen
    assert {browser.n_changes for browser in browsers} == {1}
    newer.stop()
    return older


@pytest.mark.story
def a_cookies_session_outlasts_edits_until_its_backend_has_weight_0(world, _):
    with running(Backend(), Backend()) as (stable, canary):

        def fields(*weights):
            return COOKIE | {
                "backends": [
                    {"url": pods(world, "next", canary), "weight": weights[1], "when": {"header": "X-Canary"}},
                    {"url": pods(world, "stable", stable), "weight": weights[0]},
                ]
            }

        pod = Pod(
            world, DOCUMENT, {"version": 8, "api": COOKIE | {"backends": [{"url": pods(world, "stable", stable)}]}}
        )
        gateway, browsers = pod.gateway.start(), [Browser() for _ in range(5)]
        chosen = visit(browsers, gateway)
        pod.edit(api=fields(1, 99))
        tested = visit(browsers, gateway, headers={"X-Canary": "1"})
        assert {port for port, _ in tested} == {canary.port}
        assert visit(browsers, gateway) == chosen
        assert visit(browsers, gateway, headers={"X-Canary": "1"}) == tested
        for weights in ((0, 1), (99, 1)):
            pod.edit(api=fields(*weights))
            assert visit(browsers, gateway) == tested
    return gateway


@pytest.mark.story
def one_cookie_serves_several_lists_of_backends(world, _):
    with running(Backend(), Backend()) as (first, second):
        main, other = pods(world, "main", first), pods(world, "search", second)
        lists = {"/x": [main], "/other": [other, main], "/same": [main + "/v2"]}
        rules = [
            {"match": f"GET {path}", "backends": [{"url": address} for address in urls]} for path, urls in lists.items()
        ]
        gateway = serve_either(
            world, False, DOCUMENT, {"api": COOKIE | {"backends": rules[0]["backends"], "operations": rules[1:]}}
        )
        browsers = [Browser() for _ in range(5)]
        chosen = {path: visit(browsers, gateway, "/a" + path) for path in lists}
        assert chosen["/same"] == chosen["/x"] and {port for port, _ in chosen["/other"]} == {first.port, second.port}
        assert {path: visit(browsers, gateway, "/a" + path) for path in lists} == chosen
    return gateway


@pytest.mark.story
def a_rules_sessions_outlast_other_rules_and_further_operations(world, _):
    with running(Backend(), Backend()) as (first, second):

        def rule(routes, *weights):
            return {
                "match": {"/a": routes},
                "backends": [{"url": url(b.port), "weight": w} for b, w in zip((first, second), weights, strict=True)],
            }

        def api(*rules):
            return COOKIE | {"backends": [{"url": url(first.port)}], "operations": rules}

        own, inserted = rule(["GET /other"], 1, 1), rule(["GET /x"], 1, 0)
        pod = Pod(world, DOCUMENT, {"version": 8, "api": api(own)}, GATEWAY_WORKERS="1")
        gateway, browsers = pod.gateway.start(), [Browser() for _ in range(4)]
        chosen = visit(browsers, gateway, "/a/other")
        assert len(set(chosen)) == 2
        for browser in browsers:  # version 0.7.0 wrote only the first pin, which it identified by these digits
            browser.cookie = "route=9179580a" + browser.cookie[len("route=") + 8 :].split(".")[0]
        own, wider = rule(["GET /other"], 99, 1), rule(["GET /other", "GET /same"], 99, 1)
        for rules in [own], [inserted, own], [inserted, wider], [wider], [wider, rule(["GET /same"], 1, 0)]:
            pod.edit(api=api(*rules))
            assert {port for port, _ in visit(browsers, gateway)} == {first.port}
            assert visit(browsers, gateway, "/a/other") == chosen, rules
    return gateway


@pytest.mark.story
def a_routes_sessions_outlast_an_inserted_route(world, _):
    with running(Backend(), Backend()) as (first, second):

        def api(*routes):
            return COOKIE | {
                "backends": [{"url": url(first.port)}],
                "routes": [
                    {
                        "path": path,
                        "open": True,
                        "backends": [{"url": url(first.port), "weight": weight}, {"url": url(second.port)}],
                    }
                    for path, weight in routes
                ],
            }

        pod = Pod(world, DOCUMENT, {"version": 9, "api": api(("/chat/*", 1))}, GATEWAY_WORKERS="1")
        gateway, browsers = pod.gateway.start(), [Browser() for _ in range(4)]
        chosen = visit(browsers, gateway, "/a/chat/x")
        assert len(set(chosen)) == 2
        pod.edit(api=api(("/chat/files/*", 99), ("/chat/*", 99)))
        visit(browsers, gateway, "/a/chat/files/x")
        assert visit(browsers, gateway, "/a/chat/x") == chosen
    return gateway


@pytest.mark.story(
    variants=[("{name}, with a cookie", {"cookie": "route"}), ("{name}, with a header", {"header": "X-Tenant"})]
)
def a_retried_status_moves_no_session(world, _, affinity):
    with running(Backend(), Backend()) as backends:
        gateway = serve_either(
            world,
            False,
            DOCUMENT,
            {
                "api": {
                    "sessionAffinity": affinity,
                    "retries": 1,
                    "retryOn": [503],
                    "backends": [{"url": url(backend.port)} for backend in backends],
                }
            },
        )
        browser, tenant = Browser(), {"X-Tenant": "acme"}
        own, other = (
            backends if pod_of(browser.call(gateway, headers=tenant))[0] == backends[0].port else reversed(backends)
        )
        own.told = [503]
        assert [port for port, _ in visit([browser] * 3, gateway, headers=tenant)] == [other.port, own.port, own.port]
        own.always = other.always = 503
        newcomer = Browser()
        assert [caller.call(gateway, headers=tenant).status for caller in (browser, newcomer)] == [503, 503]
        own.always = other.always = None
        assert pod_of(browser.call(gateway, headers=tenant))[0] == own.port and newcomer.n_changes == 0
    return gateway


@pytest.mark.story(
    variants=[("{name}, with a cookie", {"cookie": "route"}), ("{name}, with a header", {"header": "X-Tenant"})]
)
def a_failed_connection_moves_a_session_but_a_slow_call_does_not(world, _, affinity):
    with running(Backend(), Backend()) as backends:
        rules = [{"match": "GET /other", "timeoutSeconds": 1, "retries": 1}, {"match": "POST /x", "retries": 0}]
        gateway = serve_either(
            world,
            False,
            DOCUMENT,
            {
                "api": {
                    "sessionAffinity": affinity,
                    "operations": rules,
                    "backends": [{"url": url(backend.port)} for backend in backends],
                }
            },
        )
        browser, tenant = Browser(), {"X-Tenant": "acme"}

        def ports(caller):
            return {port for port, _ in visit([caller] * 4, gateway, headers=tenant)}

        own, other = backends if ports(browser) == {backends[0].port} else reversed(backends)
        own.told = ["nothing"]
        browser.call(gateway, "/a/other", tenant)
        assert ports(browser) == {own.port}
        own.stop()
        without_retries = Browser(browser.cookie)
        assert [without_retries.call(gateway, headers=tenant, method="POST").status for _ in range(2)] == [500, 200]
        assert ports(browser) == {other.port}
    return gateway


@pytest.mark.story
def an_ejection_moves_a_session(world, _):
    with running(Backend(), Backend()) as (first, second):
        gateway = serve(
            world,
            OPEN + ANY,
            api=COOKIE
            | {
                "ejection": {"failures": 2, "seconds": 3600},
                "backends": [{"url": url(first.port)}, {"url": url(second.port)}],
            },
        )
        browsers = [Browser(), Browser()]
        assert [port for port, _ in visit(browsers, gateway)] == [first.port, second.port]
        first.always = 500
        assert [browsers[0].call(gateway).status for _ in range(4)] == [500, 500, 200, 200]
    return gateway


@pytest.mark.story(
    variants=[
        ("{name}, by a header", {"header": "X-Tenant"}),
        ("{name}, by a claim", {"claim": "org.id"}),
        ("{name}, by the address", {"address": True}),
    ]
)
def replicas_agree_on_hashed_callers_and_a_new_canary_only_attracts_them(world, _, affinity):
    token = bearer(world, "staff")
    callers = [
        {
            "headers": bearer(world, "staff", org={"id": i}) if "claim" in affinity else token | {"X-Tenant": str(i)},
            "source": f"127.0.1.{i + 1}" if "address" in affinity else "127.0.0.1",
        }
        for i in range(24)
    ]
    with running(Backend(), Backend()) as (stable, canary):
        backends = [{"url": pods(world, "many", stable, 100)}]
        before = serve(world, SECURED + ANY, api={"sessionAffinity": affinity, "backends": backends})
        chosen = [pod_of(call(before, "/a/x", **caller)) for caller in callers]
        before.stop()
        world.names.names["many.default.svc.cluster.local"].reverse()
        after = serve(
            world, SECURED + ANY, api={"sessionAffinity": affinity, "backends": [{"url": url(canary.port)}, *backends]}
        )
        moved = [
            new
            for caller, old in zip(callers, chosen, strict=True)
            if (new := pod_of(call(after, "/a/x", **caller))) != old
        ]
        assert len(set(chosen)) > 10 and len(moved) < len(callers) and {port for port, _ in moved} == {canary.port}
        if "address" not in affinity:
            assert {pod_of(call(after, "/a/x", token))[0] for _ in range(2)} == {stable.port, canary.port}
    return after


@pytest.mark.story
def the_cookie_is_never_cached_and_leaves_the_backends_own(world, _):
    gateway = serve(world, OPEN + ANY + CACHED, api=COOKIE)
    path = "/a" + say("{n}", "Cache-Control:public,max-age=600")
    fresh, cached = call(gateway, path), call(gateway, path)
    assert re.fullmatch("route=[0-9a-f]{24}; Path=/a; HttpOnly; SameSite=Lax", fresh.getheader("Set-Cookie"))
    assert cached.getheader("Age") and not cached.getheader("Set-Cookie")
    assert call(gateway, "/a" + say("", "Set-Cookie:own=1")).headers.get_all("Set-Cookie") == [
        "own=1",
        fresh.getheader("Set-Cookie"),
    ]
    return gateway


@pytest.mark.story
def pages_of_other_sites_can_send_the_cookie_if_cors_allows_credentials(world, _):
    pod = Pod(
        world, DOCUMENT, {"version": 8, "api": {"backends": [{"url": url(world.backend.port)}]}}, GATEWAY_WORKERS="1"
    )
    gateway = pod.gateway.start()
    for allows, endings in (True, ["None; Secure", "None; Secure; Partitioned"]), (False, ["Lax; Secure"]):
        pod.edit(
            api=pod.base["api"]
            | COOKIE
            | {"cors": {"allowOrigins": ["https://pages.example"], "allowCredentials": allows}}
        )
        for protocol in "--http1.1", "--http2":
            assert [
                line.split("; SameSite=")[1] for line in head_of(gateway, protocol, "/a/x")[1].get_all("Set-Cookie")
            ] == endings
        assert call(gateway, "/a/x").getheader("Set-Cookie").endswith("; SameSite=Lax"), (
            "a browser would drop None without Secure"
        )
    return gateway


@pytest.mark.story
def websockets_and_grpc_calls_get_the_cookie(world, _):
    with running(
        StreamBackend(), *(grpc_peers.grpc_backend({"x-pod": name}, {"grpc-status": "0"}) for name in "ab")
    ) as (sockets, *backends):
        gateway = serve(
            world,
            OPEN + ANY,
            api=COOKIE
            | {
                "backends": [
                    *({"url": url(backend.port)} for backend in backends),
                    {"url": url(sockets.port), "when": {"header": "Upgrade"}},
                ]
            },
        )
        handshake = call(gateway, "/a/x", {"Upgrade": "websocket", "Connection": "upgrade"})
        assert handshake.status == 101 and handshake.getheader("Set-Cookie").startswith("route=")
        first = grpc_peers.call(gateway, "/a/x")[1]
        assert first["set-cookie"].endswith("; Secure")
        for _ in range(2):
            again = grpc_peers.call(
                gateway, "/a/x", "-H", "cookie: a=1", "-H", "cookie: " + first["set-cookie"].split(";")[0]
            )[1]
            assert again["x-pod"] == first["x-pod"] and "set-cookie" not in again
    return gateway

"""An application's own methods, such as those of WebDAV. permissions/routes.py has the generated test."""

import pytest

from support.authorization import Service
from support.backend import Backend
from support.calls import call
from support.routed import PROTOCOLS, curl, headers_of, serve
from support.shared import DEDICATED_AND_MEMBER
from support.staff_routes import OPEN, expect, route, staff
from support.traffic import say, url
from support.world import running

ALL = route("/*", **OPEN)
USUAL = "GET", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"
ELSEWHERE = {"backends": [{"url": "http://127.0.0.1:1"}]}


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def other_methods_reach_the_backend_with_their_bodies(world, _, is_member):
    gateway, edit = serve(world, is_member)
    edit(ALL, route("/dav/*", "PROPFIND", "GET", backendPath="/v1/*", **OPEN))
    for protocol in PROTOCOLS:
        for method, path, target in ("PUSH", "/x", "/x"), ("PROPFIND", "/x", "/x"), ("PROPFIND", "/dav/a", "/v1/a"):
            status, echo = curl(gateway, protocol, path, f"-X{method}", "-HDepth: 1", body=b"x" * 100_000)
            assert (status, echo["method"], echo["target"], echo["body"]) == (200, method, target, 100_000)
            assert headers_of(echo)["Depth"] == "1"
    expect(gateway, {"MOVE /dav/a": 200, "TRACE /x": 405, "QUERY /x": 405})
    edit(route("/*"))
    expect(gateway, {"PUSH /x": 401})
    expect(gateway, {"PUSH /x": 200}, staff(world))
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def other_methods_must_be_listed_beside_a_guard(world, _, is_member):
    gateway, edit = serve(world, is_member)
    removes = {"headers": {"request": {"remove": ["X-Debug"]}}}
    for routes, rules, status in (
        ([route("/admin/*")], [], 405),
        ([route("/admin/*", hidden=True)], [], 405),
        ([route("/admin/*", respond={"status": 410}, **OPEN)], [], 405),
        ([route("/admin/*", **OPEN, **removes)], [], 405),
        ([route("/admin/*", backendPath="/b/*")], [], 405),
        ([], [{"match": "DELETE /*", "open": False}], 405),
        ([], [{"match": "GET /secret", "optional": True, "hidden": True}], 405),
        ([route("/admin/*", **ELSEWHERE)], [], 200),
        ([route("/login", "POST", rateLimits=["three"], **OPEN)], [], 200),
        ([route("/a", "GET", respond={"status": 308, "headers": {"Location": "/a/"}}, **OPEN)], [], 200),
        ([route("/.well-known/caldav/*", respond={"status": 301, "headers": {"Location": "/"}}, **OPEN)], [], 200),
        ([route("/robots.txt", "GET", respond={"status": 200}, **OPEN)], [], 200),
        ([route("/x", "GET", respond={"status": 308, "headers": {"Location": "/x/"}}, **OPEN)], [], 200),
        ([route("/x", "GET", respond={"status": 400}, **OPEN)], [], 405),
        ([route("/admin/*", respond={"status": 200})], [], 405),
    ):
        edit(ALL, *routes, operations=rules)
        assert call(gateway, "/x", {"Destination": "/admin/x"}, "MOVE").status == status, (routes, rules)

    edit(ALL, route("/admin/*"), route("/dav/*", "GET", "PROPFIND", **OPEN))
    expect(gateway, {"PROPFIND /dav/a": 200, "PROPFIND /x": 405, "MOVE /dav/a": 405, "PROPFIND /admin/a": 401})
    expect(gateway, {"PROPFIND /admin/a": 200, "MOVE /admin/a": 200}, staff(world))
    usual = "GET, HEAD, POST, PUT, DELETE, PATCH, OPTIONS"
    assert call(gateway, "/dav/refused", method="MOVE").headers["Allow"] == usual + ", PROPFIND"
    assert call(gateway, "/refused", method="PROPFIND").headers["Allow"] == usual
    assert "list it in the methods of a route" in gateway.logged("/refused")[0]["detail"]
    return gateway


@pytest.mark.story
def other_methods_must_be_listed_if_a_service_judges_the_paths(world, _):
    gateway, edit = serve(world, False)
    with running(Service()) as service:
        edit(ALL, route("/dav/*", "PROPFIND", **OPEN), authorization=service.setting())
        expect(gateway, {"PUSH /x": 405, "PROPFIND /x": 405, "PROPFIND /dav/a": 200})
        assert {each["method"] for each in service.inputs} == {"PROPFIND"}
    return gateway


@pytest.mark.story
def other_methods_have_their_own_routes_and_rules(world, _):
    gateway, edit = serve(world, False)
    edit(
        route("/*", "PROPFIND", **OPEN),
        route("/*", "MOVE", "PUSH"),
        operations=[{"match": "PUSH /*", "scopes": ["write"]}],
    )
    expect(gateway, {"PROPFIND /x": 200, "MOVE /x": 401, "MERGE /x": 405, "GET /x": 405})
    expect(gateway, {"MOVE /x": 200, "PUSH /x": 403}, staff(world))
    return gateway


@pytest.mark.story
def other_methods_are_open_only_if_a_policy_names_them(world, _):
    def statuses(routes, *methods):
        edit(*routes, apiPolicies=[{"name": "company", "openOperations": [f"{name} /*" for name in methods]}])
        return [call(gateway, "/x", method=name).status for name in ("PROPFIND", "MOVE")]

    gateway, edit = serve(world, False)
    assert statuses([ALL], "GET") == [401, 401]
    assert statuses([ALL], *USUAL) == [405, 405]
    assert statuses([ALL], *USUAL, "PROPFIND") == [200, 405]
    assert statuses([ALL], "GET", "PROPFIND") == [405, 401]
    assert statuses([ALL, route("/dav/*", "MOVE", **OPEN, **ELSEWHERE)], *USUAL, "PROPFIND") == [200, 401]
    assert statuses([route("/*", "PROPFIND", "MOVE", **OPEN)], "PROPFIND") == [200, 401]
    return gateway


@pytest.mark.story
def other_methods_cannot_be_named_in_an_override(world, _):
    def post(field):
        return call(gateway, "/x", {"Content-Type": "application/x-www-form-urlencoded"}, "POST", field).status

    gateway, edit = serve(world, False)
    edit(route("/*", *USUAL, **OPEN), route("/*", "MOVE", "MERGE"))
    assert [post("a=b"), post("_method=put"), post("_method=MOVE"), post("_method=merge")] == [200, 200, 400, 400]
    for name in "MOVE", "MERGE", "PUSH":
        assert call(gateway, "/x", {"X-HTTP-Method-Override": name}, "POST").status == 400, name
        assert call(gateway, f"/x?_method={name}", method="POST").status == 400, name
    edit(route("/*", "PROPFIND", **OPEN), route("/*", "DELETE"))
    assert call(gateway, "/x", {"X-HTTP-Method-Override": "DELETE"}, "PROPFIND").status == 400
    return gateway


@pytest.mark.story
def other_methods_pass_a_preflight_only_if_they_are_forwarded(world, _):
    def allowed(method):
        headers = {"Origin": "https://a.test", "Access-Control-Request-Method": method}
        return call(gateway, "/x", headers, "OPTIONS").headers["Access-Control-Allow-Methods"]

    gateway, edit = serve(world, False)
    cors = {"allowOrigins": ["https://a.test"], "allowMethods": ["PROPFIND", "MOVE"]}
    edit(ALL, cors=cors)
    assert [allowed("PROPFIND"), allowed("PUSH")] == ["MOVE, PROPFIND", None]
    edit(ALL, route("/*", "MOVE"), cors=cors | {"allowMethods": ["*"]})
    assert [allowed("PROPFIND"), allowed("MOVE"), allowed("TRACE")] == [None, "MOVE", None]
    return gateway


@pytest.mark.story
def other_methods_count_as_writes(world, _):
    def arrivals(method, path):
        before = backend.requests
        call(gateway, path, method=method)
        return backend.requests - before

    gateway, edit = serve(world, False)
    with running(Backend()) as backend:
        settings = {
            "backends": [{"url": url(backend.port)}],
            "retries": 1,
            "retryOn": [503],
            "responseCache": {"maxSeconds": 600},
        }
        edit(ALL, route("/listed/*", "MOVE", **OPEN), **settings)
        assert [arrivals(method, "/files/special/close") for method in ("PUT", "PUSH", "MOVE")] == [2, 1, 1]
        page = say("a", "Cache-Control:max-age=600")
        assert [arrivals(method, page) for method in ("GET", "GET", "PUSH", "PUSH", "GET")] == [1, 0, 1, 1, 1]
        backend.always = 503
        assert [arrivals(method, "/listed/x") for method in ("PUT", "PUSH", "MOVE")] == [2, 1, 1]
    return gateway


@pytest.mark.story
def other_methods_have_one_label_in_the_metrics(world, _):
    gateway, edit = serve(world, False)
    edit(ALL, route("/*", "MOVE", **OPEN))
    for method in "MOVE", "PUSH", "PROPFIND":
        call(gateway, "/counted", method=method)
    lines = gateway.logged("/counted", 3)
    assert [(line["method"], line["operation"]) for line in lines] == [
        ("MOVE", "MOVE /*"),
        ("PUSH", "OTHER /*"),
        ("PROPFIND", "OTHER /*"),
    ]
    assert gateway.metric(r'gateway_requests_total\{[^\n]*operation="OTHER /\*",status="2xx"\}') == 3
    assert gateway.metric("gateway_requests_total") == 3
    return gateway

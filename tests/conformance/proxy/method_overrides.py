"""Calls that name another method in a header or in the query."""

import pytest

from support.authorization import Service
from support.calls import bearer, call
from support.consumers import consumer, consumers
from support.pod import Pod
from support.route_lists import STUB
from support.routed import PROTOCOLS, curl, headers_of, serve
from support.shared import DEDICATED_AND_MEMBER
from support.staff_routes import stage
from support.traffic import say, url
from support.world import running, users

ALL = {"path": "/*", "open": True}
HEADERS = "X-HTTP-Method-Override", "X-HTTP-Method", "X-Method-Override", "X_HTTP_Method_Override"
PARAMETERS = "_method", ".method", "%5Fmethod", "_m%65thod", "_METHOD", "_method[]", "a=1;_method"


def staff(world, **claims):
    return f"-HAuthorization: {bearer(world, 'login', aud='staff', sub='ann', **claims)['Authorization']}"


def status_of(gateway, request, named, *options, places=(HEADERS[0], PARAMETERS[0])):
    """Names a method in each place and protocol, and returns the one status. A forwarded call must be unchanged."""
    method, path = request.split()
    statuses = set()
    for place in places:
        header = [f"-H{place}: {named}"] if place in HEADERS else []
        query = "" if header else f"?{place}={named}"
        for protocol in PROTOCOLS:
            status, echo = curl(gateway, protocol, path + query, f"-X{method}", *header, *options)
            statuses.add(status)
            if status == 200:
                assert echo["method"] == method and echo["target"].endswith(query), echo
                assert not header or headers_of(echo).get_all(place) == [named], echo
    assert len(statuses) == 1, (request, named, statuses)
    return statuses.pop()


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def one_override_passes_unchanged_or_is_refused(world, _, is_member):
    gateway, edit = serve(world, is_member)
    guarded = {
        "path": "/staff/*",
        "scopes": ["write"],
        "backendPath": "/v1/*",
        "sourceRanges": {"allow": ["127.0.0.0/8"]},
        "headers": {"request": {"set": {"A": "b"}}},
        "backends": [{"url": url(world.backend.port) + "/staff"}],
    }
    edit(ALL, guarded, {"path": "/items/*", "methods": ["DELETE", "PATCH"]})
    assert status_of(gateway, "POST /x", "DELETE", places=HEADERS + PARAMETERS) == 200
    assert status_of(gateway, "POST /items/7", "DELETE") == 405
    for request, named in ("POST /x", "delete"), ("POST /x", "GET"), ("POST /x", "MERGE"), ("GET /x", "PUT"):
        assert status_of(gateway, request, named) == 200
    for named in "TRACE", "GET,DELETE", "x":
        assert status_of(gateway, "POST /x", named) == 400
    for second in HEADERS[:2]:
        assert status_of(gateway, "POST /x", "PUT", f"-H{second}: PUT") == 400
    assert curl(gateway, "--http2", "/x?_method=PUT&_method=DELETE", "-XPOST")[0] == 400
    assert curl(gateway, "--http2", "/x?method=TRACE&payment_method=card&_method=", "-XPOST")[0] == 200
    assert status_of(gateway, "POST /staff/x", "DELETE") == 401
    assert status_of(gateway, "POST /staff/x", "DELETE", staff(world, scope="write")) == 200
    edit(ALL, operations=[{"match": f"{method} /*", "open": False} for method in ("DELETE", "PATCH")])
    assert status_of(gateway, "POST /x", "DELETE", places=HEADERS + PARAMETERS) == 400
    assert status_of(gateway, "POST /x", "%44ELETE", places=PARAMETERS[:1]) == 400
    assert [status_of(gateway, "GET /x", named) for named in ("DELETE", "merge", "PUT")] == [400, 400, 200]
    return gateway


@pytest.mark.story
def an_override_passes_with_each_kind_of_credentials(world, _):
    conf = stage(world, {"path": "/*"}, security=["staff", "jobs", "users"])
    conf["securities"] += [{"name": "jobs", "type": "apikey", "consumers": True}, {"name": "users", "type": "basic"}]
    gateway = Pod(world, STUB, conf).gateway
    gateway.write_credentials("jobs", consumers(consumer("billing", "key")))
    gateway.write_credentials("users", users(("ann", "x")))
    gateway.start()
    for caller in staff(world), "-Hapi_key: key", "-uann:x":
        assert status_of(gateway, "POST /x", "DELETE", caller) == 200
    return gateway


@pytest.mark.story
def an_override_never_skips_a_guard_of_its_method(world, _):
    gateway, edit = serve(world, False)
    items, caller = {"path": "/items/*"}, staff(world)
    for setting in (
        {"scopes": ["write"]},
        {"claims": {"role": ["boss"]}},
        {"hidden": True},
        {"rateLimits": ["three"]},
        {"sourceRanges": {"allow": ["10.0.0.0/8"]}},
        {"respond": {"status": 410}},
        {"maxBodySize": "1k"},
        {"headers": {"request": {"set": {"A": "b"}}}},
        {"backendPath": "/old/*"},
        {"backends": [{"url": "http://127.0.0.1:1"}]},
        {"open": True},
    ):
        edit(items, operations=[{"match": "DELETE /items/*"} | setting])
        assert [status_of(gateway, "POST /items/7", named, caller) for named in ("DELETE", "PUT")] == [400, 200], (
            setting
        )
    edit(
        ALL,
        items | {"methods": ["DELETE"]},
        items | {"methods": ["POST"], "open": True},
        *({"path": "/twin/*", "methods": [method], "open": True} for method in ("POST", "DELETE")),
        {"path": "/by/{name}/*", "open": True, "backendPath": "/{name}/*"},
    )
    for path in "/items/7", "/ITEMS/7", "/items.json", "/items%2F7", "/items;a/7", "/by/items/7":
        assert curl(gateway, "--http2", path, "-XPOST")[0] == 200, path
        assert status_of(gateway, f"POST {path}", "DELETE") == 400, path
    assert [status_of(gateway, f"POST {path}", "DELETE") for path in ("/by/others/7", "/twin/7")] == [200, 200]
    edit(ALL, apiPolicies=[{"name": "company", "openOperations": ["POST /*", "PUT /*"]}])
    assert [status_of(gateway, "POST /x", named) for named in ("PUT", "DELETE")] == [200, 400]
    with running(Service()) as service:
        edit(
            ALL, {"path": "/public/*", "open": True, "signIn": False}, authorization=service.setting(protocol="forward")
        )
        assert [status_of(gateway, f"POST {path}", "DELETE") for path in ("/x", "/public/x")] == [400, 200]
    return gateway


@pytest.mark.story
def an_operation_passes_an_override_that_its_checks_cover(world, _):
    body = {"requestBody": {"content": {"application/json": {"schema": {"required": ["sku"]}}}}}
    number = [{"name": "id", "in": "path", "required": True, "schema": {"type": "integer"}}]
    paths = {
        "/orders/{id}": {"parameters": number, "post": {}, "delete": {}, "put": body},
        "/hooked": {"post": {}, "delete": {"x-apim-request-hook": "return"}},
        "/posts": {"post": {}},
    }
    gateway, edit = serve(world, False, STUB | {"x-apim-stub": False, "paths": paths})
    fields, caller = {"validation": {"requests": "enforce"}, "rateLimits": []}, staff(world)
    edit(**fields)
    assert [status_of(gateway, "POST /orders/7", named, caller) for named in ("DELETE", "PUT", "GET")] == [
        200,
        400,
        400,
    ]
    assert [status_of(gateway, f"POST {path}", "DELETE", caller) for path in ("/hooked", "/posts")] == [400, 400]
    edit({"path": "/*", "undocumented": True}, **fields)
    assert status_of(gateway, "POST /posts", "DELETE", caller) == 200
    assert status_of(gateway, "PATCH /orders/x", "DELETE", caller) == 400
    return gateway


@pytest.mark.story
def the_response_to_an_override_is_not_cached(world, _):
    gateway, edit = serve(world, False)
    edit(ALL, responseCache={"maxSeconds": 600})
    path, hits = say("text", "Cache-Control:max-age=600"), []
    for headers in {HEADERS[0]: "DELETE"}, {}, {}, {HEADERS[0]: "DELETE"}:
        hits.append("Age" in call(gateway, path, headers).headers)
        gateway.wait_until_idle()
    assert hits == [False, False, True, False]
    return gateway

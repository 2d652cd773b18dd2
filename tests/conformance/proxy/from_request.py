"""headers.request.fromRequest: the backend gets values of the request, and never the caller's header of that name."""

import json

import pytest

from support.authorization import Service
from support.calls import bearer, call
from support.grpc_peers import GrpcBackend, call as grpc_call
from support.mcp_tools import rpc, use
from support.route_lists import STUB
from support.routed import PROTOCOLS, headers_of, received, serve
from support.shared import DEDICATED_AND_MEMBER
from support.traffic import say, url
from support.world import running

ALL = {"path": "/*", "open": True}
EVERY = {
    "X-Forwarded-For": "address",
    "X-Uri": "uri",
    "X-Url": "url",
    "X-Forwarded-Prefix": "prefix",
    "X-Correlation-ID": "requestId",
}


def taking(values):
    return {"headers": {"request": {"fromRequest": values}}}


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_header_from_the_request_replaces_that_of_the_caller(world, _, is_member):
    gateway, edit = serve(world, is_member, STUB | {"x-wso2-basePath": "/shop"})
    forged = [f"-H{name}: forged" for name in (*EVERY, "X_Uri")] + ["-HHost: a.test:8443", "-HConnection: X-Url"]
    target, other = "/shop/a/%7Eb%2fc?q=%20+[1]", {"path": "/other/*", "open": True}
    policies = [{"apiPolicies": [{"name": "company", part: taking(EVERY)}]} for part in ("defaults", "overrides")]
    for route, fields in (
        (ALL, taking(EVERY)),
        *((ALL, policy) for policy in policies),
        (ALL, {"operations": [{"match": "GET /*"} | taking(EVERY)]}),
        (ALL | taking(EVERY), {}),
    ):
        edit(route, other, **fields)
        for protocol in PROTOCOLS:
            headers = received(gateway, protocol, target, *forged[: None if protocol == "--http1.1" else -1])
            expected = "127.0.0.1", target, "https://a.test:8443" + target, "/shop", headers["X-Request-ID"]
            assert [headers.get_all(name) for name in EVERY] == [[value] for value in expected], fields
            assert "forged" not in headers.values()
    headers = received(gateway, "--http1.1", "/shop/other/x", *forged)
    assert (headers["X-Forwarded-For"], headers["X-Uri"]) == ("127.0.0.1", None)
    for host in "a.test?x", "user@a.test":
        assert "X-Url" not in received(gateway, "--http1.1", target, f"-HHost: {host}", "-HX-Url: forged")
    edit(ALL)
    assert received(gateway, "--http1.1", target, *forged)["X-Forwarded-For"] == "127.0.0.1"
    return gateway


@pytest.mark.story
def rules_and_policies_replace_a_value_of_the_request_by_name(world, _):
    gateway, edit = serve(world, False)
    own = ALL | {"headers": {"request": {"set": {"a": "fixed"}, "fromRequest": {"D": "address"}, "remove": ["B"]}}}
    api = taking({"A": "uri", "B": "uri", "C": "uri"})
    edit(own, **api)
    assert [*map(received(gateway, "--http2", "/x").get, "ABCD")] == ["fixed", None, "/x", "127.0.0.1"]
    overrides = {"headers": {"request": {"fromRequest": {"A": "address"}, "remove": ["D"]}}}
    edit(own, **api, apiPolicies=[{"name": "company", "overrides": overrides}])
    assert [*map(received(gateway, "--http2", "/x").get, "ABCD")] == ["127.0.0.1", None, "/x", None]
    return gateway


@pytest.mark.story
def the_prefix_is_what_the_gateway_has_removed(world, _):
    # The route's path and backendPath, a call, and the prefix.
    rows = [
        ("/plain/*", None, "/plain/x", None),
        ("/cut/*", "/*", "/cut/x", "/cut"),
        ("/bare/*", "/*", "/bare", "/bare"),
        ("/api/*", "/v1/*", "/api/x", "/api"),
        ("/deep/api/*", "/api/*", "/deep/api/x/", "/deep"),
        ("/same/*", "/same/*", "/same/x", None),
        ("/t/{id}/*", "/*", "/t/a%20b/x", "/t/a%20b"),
        ("/app/login", "/login", "/app/login", "/app"),
        ("/me", "/users/current", "/me", None),
    ]
    gateway, edit = serve(world, False)
    edit(
        *(
            {"path": path, "methods": ["GET"], "open": True} | ({"backendPath": moved} if moved else {})
            for path, moved, *_ in rows
        ),
        **taking({"X-Forwarded-Prefix": "prefix"}),
    )
    for *_, path, prefix in rows:
        assert received(gateway, "--http2", path, "-HX-Forwarded-Prefix: /forged")["X-Forwarded-Prefix"] == prefix, path
    return gateway


@pytest.mark.story
def a_url_that_the_backend_has_built_from_the_prefix_gets_it_once(world, _):
    gateway, edit = serve(world, False)
    edit(
        {"path": "/t/{id}/*", "open": True, "backendPath": "/*"},
        rewriteRedirects=True,
        rewriteCookiePaths=True,
        **taking({"X-Forwarded-Prefix": "prefix"}),
    )
    for path in "/t/7/items", "/items":
        headers = f"Location:{url(world.backend.port)}{path}", f"Set-Cookie:a=1; Path={path}"
        response = call(gateway, "/t/7" + say("", *headers))
        assert (response.headers["Location"], response.headers["Set-Cookie"]) == ("/t/7/items", "a=1; Path=/t/7/items")
    return gateway


@pytest.mark.story
def the_values_follow_a_trusted_proxy_and_have_no_credentials(world, _):
    gateway, edit = serve(world, False, GATEWAY_TRUSTED_PROXIES="1")
    token = bearer(world, "login", aud="staff", sub="ann")["Authorization"].split()[1]
    proxied = "-HX-Forwarded-For: 192.0.2.6, 192.0.2.7", "-HX-Forwarded-Proto: http", "-HHost: a.test"
    edit(ALL, {"path": "/staff/*"}, tokenFrom={"query": "token"}, **taking(EVERY))
    for path in "/x", "/staff/x":
        headers = received(gateway, "--http2", f"{path}?a=1&%74oken={token}&b=2", *proxied)
        assert [*map(headers.get, EVERY)][:3] == ["192.0.2.7", f"{path}?a=1&b=2", f"http://a.test{path}?a=1&b=2"]
    edit(ALL, backends=[{"url": url(GrpcBackend(world, world.backend).port)}], **taking(EVERY))
    headers = headers_of(json.loads(grpc_call(gateway, "/x", *proxied)[2]))
    assert (headers.get_all("X-Forwarded-For"), headers["X-Uri"]) == (["192.0.2.7"], "/x")
    return gateway


@pytest.mark.story
def the_address_and_the_request_id_affect_the_cache_only_through_vary(world, _):
    def is_hit(path, source="127.0.0.1", headers=None):
        response = call(gateway, path, headers, source=source)
        gateway.wait_until_idle()
        return "Age" in response.headers

    gateway, edit = serve(world, False)
    edit(ALL, responseCache={"maxSeconds": 600}, **taking(EVERY | {"X-Client": "address"}))
    for vary, expected in (
        ("Accept", [False, True, True, True]),
        ("X-Forwarded-For", [False, False, True, True]),
        ("X-Client", [False, False, True, True]),
        ("X-Correlation-ID", [False] * 4),
    ):
        path = say("text", "Cache-Control:max-age=600", f"Vary:{vary}")
        forged = {"X-Forwarded-For": "192.0.2.6"}
        hits = [is_hit(path), is_hit(path, "127.0.0.2"), is_hit(path), is_hit(path, headers=forged)]
        assert hits == expected, vary
    # Both spellings have one path at the backend, but it sees which the caller has used.
    path = say("text", "Cache-Control:max-age=600")
    spellings = path.replace("/files", "/%66iles"), path, path
    assert [is_hit(spelling) for spelling in spellings] == [False, False, True]
    return gateway


@pytest.mark.story
def a_service_a_hook_and_a_tool_call_get_the_values_of_the_request(world, _):
    document = {
        "openapi": "3.0.3",
        "info": STUB["info"],
        "x-wso2-basePath": "/a",
        "x-apim-request-hook": 'request.headers["X-Read"] = request.headers["X-Uri"]',
        "paths": {"/x": {"get": {"operationId": "read", "summary": "Reads", "x-wso2-disable-security": True}}},
    }
    gateway, edit = serve(world, False, document)
    with running(Service()) as service:
        edit(authorization=service.setting(headers=["X-Uri"]), mcp={"enabled": True}, **taking(EVERY))
        assert received(gateway, "--http2", "/a/x?b=1", "-HX-Uri: forged")["X-Read"] == "/a/x?b=1"
        assert service.inputs[-1]["headers"] == {"x-uri": "/a/x?b=1"}
        headers = headers_of(use(gateway, "read", headers={"X-Uri": "forged"})["structuredContent"])
        assert (headers.get_all("X-Uri"), headers["X-Forwarded-Prefix"]) == (["/a/x"], "/a")
        edit(
            authorization=service.setting(headers=["X-Uri"], protocol="forward"),
            mcp={"enabled": True},
            operations=[{"match": "read", "signIn": True, "backendPath": "/y"} | taking(EVERY)],
        )
        assert [tool["name"] for tool in rpc(gateway, "tools/list").json["result"]["tools"]] == ["read"]
    return gateway

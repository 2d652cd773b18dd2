"""Settings of the API in a rule and in a policy. Each is added in place, to a dedicated gateway and to a member."""

import json

import pytest
from support.backend import Backend
from support.calls import call, head_of
from support.edits import OPEN
from support.mcp_tools import rpc, use
from support.pod import Pod
from support.shared import DEDICATED_AND_MEMBER, SharedPod
from support.shop import PROTOCOLS, SAY, backends, is_cached, policy, signed
from support.world import CLAIMS, running

TENANT = {"name": "X-Tenant", "in": "header", "schema": {"type": "string"}}
DOCUMENT = {
    "openapi": "3.0.0",
    "info": {"title": "Shop", "version": "1"},
    "x-wso2-basePath": "/shop",
    "paths": {
        "/mine": {"get": {"operationId": "mine", "parameters": [TENANT]}},
        "/other": {"get": {"operationId": "other", "parameters": [TENANT]}},
        "/open": {"get": OPEN},
        "/far": {"get": OPEN},
        "/by/{name}": {"get": OPEN},
        "/files/special/say": {"get": OPEN, "post": OPEN},
        "/files/special/{name}": {"get": OPEN},
    },
}


def serve(world, is_member, backend=None, document=DOCUMENT):
    """Returns a gateway with one worker, and a function that replaces the API's further fields."""

    def conf(fields):
        return {
            "version": 9,
            "api": {"backends": backends(backend or world.backend), "errors": "problem", "rateLimits": []} | fields,
        }

    if is_member:
        shared = SharedPod(world, GATEWAY_WORKERS="1")
        shared.add("shop", document, conf({}))
        return shared.gateway.start(), lambda **fields: shared.add("shop", document, conf(fields))
    pod = Pod(world, document, conf({}), GATEWAY_WORKERS="1")
    return pod.gateway.start(), lambda **fields: pod.edit(**conf(fields))


def received(gateway, path, headers=None):
    """Returns the headers that the backend got, with names in lower case."""
    response = call(gateway, "/shop" + path, headers)
    assert response.status == 200, (path, response.status, response.body)
    return {name.lower(): value for name, value in json.loads(response.body)["headers"]}


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def switches_of_a_rule_change_only_its_operations(world, _, is_member):
    def effects(name, protocol):
        query = "?type=text/plain&body={k}&h=Set-Cookie:a=1;Path=/"
        headers = head_of(gateway, protocol, f"/shop/files/special/{name}{query}", "-g", "-HAccept-Encoding: gzip")[1]
        return headers["Content-Encoding"], headers["Set-Cookie"]

    gateway, edit = serve(world, is_member)
    caller = signed(world) | {"Host": "shop.test"}
    allowed = policy(defaults={"forwardToken": True})  # only a policy can forward the tokens of the default Security
    for is_on in True, False:
        to_backend = {"preserveHost": is_on, "forwardToken": is_on}
        to_caller = {"compression": is_on, "rewriteCookiePaths": is_on}
        opposite = {name: not is_on for name in to_backend | to_caller}
        edit(
            operations=[{"match": "mine"} | to_backend, {"match": "GET /files/special/say"} | to_caller],
            **opposite,
            **allowed,
        )
        for path, has_them in ("/mine", is_on), ("/other", not is_on):
            headers = received(gateway, path, caller)
            assert (headers["host"] == "shop.test", headers.get("authorization") == caller["Authorization"]) == (
                has_them,
                has_them,
            ), path
        for protocol in PROTOCOLS:
            assert effects("say", protocol) == (("gzip", "a=1;Path=/shop") if is_on else (None, "a=1;Path=/"))
    rule = [{"match": "mine", "forwardToken": True}]
    for policies in {}, policy(overrides={"forwardToken": False}):
        edit(operations=rule, **policies)
        assert "authorization" not in received(gateway, "/mine", caller)
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_rule_and_a_policy_choose_the_retried_statuses(world, _, is_member):
    with running(Backend()) as backend:
        gateway, edit = serve(world, is_member, backend)

        def retried(path):
            found = []
            for status in 500, 502, 503:
                backend.told = [status]
                found += [status] * (head_of(gateway, PROTOCOLS[status % 2], "/shop" + path)[0] == 200)
            return found

        rule = [{"match": "GET /open", "retryOn": [500]}]
        edit(retries=1, retryOn=[503], operations=rule)
        assert (retried("/open"), retried("/far")) == ([500], [503])
        edit(retries=1, operations=rule, **policy(defaults={"retryOn": [502]}))
        assert (retried("/open"), retried("/far")) == ([500], [502])
        edit(retries=1, retryOn=[503], operations=rule, **policy(overrides={"retryOn": [502]}))
        assert (retried("/open"), retried("/far")) == ([502], [502])
        edit(**policy(overrides={"retryOn": [502]}))
        assert retried("/open") == []
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_policy_gives_an_api_a_circuit_breaker(world, _, is_member):
    with running(Backend()) as backend:
        gateway, edit = serve(world, is_member, backend)
        edit(**policy(defaults={"circuitBreaker": {"seconds": 3600}}))
        backend.always = 500
        statuses = [call(gateway, "/shop/open").status for _ in range(30)]
        assert (statuses[0], statuses[-1]) == (500, 503) and backend.requests == statuses.count(500)
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def headers_of_rules_add_to_those_of_the_api(world, _, is_member):
    def marks(path, protocol):
        status, headers = head_of(gateway, protocol, "/shop" + path)
        return status, *(headers.get_all(name) for name in ("X-Frame-Options", "Cache-Control", "X-Mark"))

    gateway, edit = serve(world, is_member)
    headers = {
        "request": {"set": {"X-Team": "shop", "X-Role": "user"}, "remove": ["X-Debug"]},
        "response": {"set": {"X-Frame-Options": "DENY", "Cache-Control": "private"}},
    }
    rules = [
        {"match": "*", "headers": {"response": {"set": {"X-Mark": "all"}}}},
        {
            "match": "mine",
            "headers": {
                "request": {"set": {"x-role": "admin", "X-Debug": "on"}, "remove": ["X-Old"]},
                "response": {"set": {"cache-control": "no-store"}},
            },
        },
        {"match": "GET /far", "headers": {"response": {"remove": ["X-Frame-Options"]}}},
    ]
    caller = signed(world) | {"X-Role": "root", "X-Debug": "mine", "X-Old": "1"}
    names = "x-team", "x-role", "x-debug", "x-old"
    edit(headers=headers, operations=rules)
    assert [*map(received(gateway, "/mine", caller).get, names)] == ["shop", "admin", "on", None]
    assert [*map(received(gateway, "/other", caller).get, names)] == ["shop", "user", None, "1"]
    for protocol in PROTOCOLS:
        assert marks("/open", protocol) == (200, ["DENY"], ["private"], ["all"])
        assert marks("/mine", protocol) == (401, ["DENY"], ["no-store"], ["all"])
        assert marks("/far", protocol) == (200, None, ["private"], ["all"])
        assert marks("/missing", protocol) == (404, ["DENY"], ["private"], None)
    overrides = {"headers": {"request": {"remove": ["X-Role"]}, "response": {"set": {"X-Frame-Options": "SAMEORIGIN"}}}}
    edit(headers=headers, operations=rules, **policy(overrides=overrides))
    assert [*map(received(gateway, "/mine", caller).get, names)] == ["shop", None, "on", None]
    assert marks("/far", "--http2") == (200, ["SAMEORIGIN"], ["private"], ["all"])
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def no_other_path_avoids_the_request_headers_of_a_rule(world, _, is_member):
    gateway, edit = serve(world, is_member)
    moved = {"match": "GET /by/{name}", "backendPath": "/{name}"}
    paths = "/shop/by/open", "/shop/files/special/SAY", "/shop/files/special/say.json", "/shop/by/x"
    for direction, expected in ("response", [200] * 4), ("request", [400, 400, 400, 200]):
        edit(
            operations=[
                moved,
                *(
                    {"match": match, "headers": {direction: {"set": {"X-Role": "guest"}}}}
                    for match in ("GET /open", "GET /files/special/say")
                ),
            ]
        )
        assert [call(gateway, path).status for path in paths] == expected, direction
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_caller_cannot_supply_a_header_that_another_operation_takes_from_a_claim(world, _, is_member):
    def tenant_of_tool(name):
        return json.loads(use(gateway, name, {}, caller, "/shop/mcp")["content"][0]["text"])["headers"]

    with running(Backend()) as second:
        gateway, edit = serve(world, is_member)
        caller = signed(world) | {"X-Tenant": "forged", "X_Tenant": "forged"}
        claims = {"request": {"fromClaims": {"X-Tenant": "sub"}}}
        canary = backends(world.backend) + [backends(second)[0] | {"when": {"header": "X-Tenant", "value": "forged"}}]
        edit(
            mcp={"enabled": True},
            operations=[
                {"match": "mine", "headers": claims},
                {"match": "GET /far", "backends": backends(second)},
                {"match": "GET /open", "backends": canary},
            ],
        )
        assert received(gateway, "/mine", caller)["x-tenant"] == CLAIMS["sub"]
        for path in "/mine", "/other", "/open", "/by/x":
            assert "forged" not in received(gateway, path, caller).values(), path
        assert second.requests == 0
        assert received(gateway, "/far", caller)["x-tenant"] == "forged"
        tools = rpc(gateway, "tools/list", headers=caller, path="/shop/mcp").json["result"]["tools"]
        assert tools and "X-Tenant" not in json.dumps(tools)
        assert ["X-Tenant", CLAIMS["sub"]] in tenant_of_tool("mine") and "forged" not in json.dumps(
            tenant_of_tool("other")
        )
        edit(
            headers=claims,
            operations=[{"match": "GET /open", "backends": canary, "headers": {"request": {"remove": ["X-Tenant"]}}}],
        )
        assert "x-tenant" not in received(gateway, "/open", caller) and second.requests == 1
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def the_response_cache_is_set_for_the_api_a_rule_or_by_a_policy(world, _, is_member):
    gateway, edit = serve(world, is_member)
    paths = SAY + "?h=Cache-Control:max-age=600", "/shop/files/special/kept"
    on, off = ({"responseCache": {"maxSeconds": seconds}} for seconds in (600, 0))
    say = {"match": "GET /files/special/say"}
    for i, (fields, expected) in enumerate(
        [
            ({}, [False, False]),
            (on, [True, True]),
            (on | {"operations": [say | off]}, [False, True]),
            (policy(defaults=on), [True, True]),
            (off | policy(defaults=on), [False, False]),
            (on | {"operations": [say | on]} | policy(overrides=off), [False, False]),
            ({"operations": [say | on]}, [True, False]),
        ]
    ):
        edit(**fields)
        assert [is_cached(gateway, path, PROTOCOLS[i % 2]) for path in paths] == expected, fields
    assert call(gateway, paths[0], method="POST").status == 200  # this operation has no cache, but changes the resource
    assert not call(gateway, paths[0]).getheader("Age")
    assert gateway.metric(r'gateway_response_cache_total\{[^}]*result="hit"\}') > 0
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_response_to_credentials_that_only_the_backend_checks_is_not_cached(world, _, is_member):
    def is_stored(path, protocol, *options):
        assert head_of(gateway, protocol, path, *options)[0] == 200
        gateway.wait_until_idle()
        return "Age" in head_of(gateway, protocol, path, *options)[1]

    schemes = {place: {"type": "apiKey", "in": place, "name": "X-Key"} for place in ("header", "cookie", "query")}
    gateway, edit = serve(world, is_member, document=DOCUMENT | {"components": {"securitySchemes": schemes}})
    cached, all_open = {"responseCache": {"maxSeconds": 600}}, {"match": "*", "open": True}
    credentials = [("", "-HAuthorization: Bearer a"), ("", "-Hx-key: a"), ("", "-HCookie: X-Key=a"), ("&X-Key=a",)]
    for protocol, fields in zip(
        PROTOCOLS,
        (policy(defaults=cached) | {"operations": [all_open]}, {"operations": [all_open | cached]}),
        strict=True,
    ):
        edit(**fields)
        for i, (query, *options) in enumerate(credentials):
            assert not is_stored(f"{SAY}?h=Cache-Control:max-age=600&i={i}{query}", protocol, *options), (
                query,
                options,
            )
            assert is_stored(f"{SAY}?h=Cache-Control:s-maxage=600&i={i}{query}", protocol, *options), (query, options)
        assert is_stored(SAY + "?h=Cache-Control:max-age=600", protocol, "-HX-Other: a")
        for i, (value, expected) in enumerate((("max-age=600,must-revalidate", False), ("max-age=600,public", True))):
            assert is_stored(f"{SAY}?h=Cache-Control:{value}&c={i}", protocol, "-HCookie: session=a") == expected
    assert received(gateway, "/open", {"X-Key": "a"})["x-key"] == "a"
    edit(operations=[all_open], headers={"request": {"remove": ["Cookie"]}}, **cached)
    assert is_stored(SAY + "?h=Cache-Control:max-age=600", "--http2", "-HCookie: X-Key=a")
    return gateway


@pytest.mark.story
def operations_and_members_share_no_cached_response(world, _):
    def tenant(path):
        assert is_cached(gateway, path)
        return json.loads(call(gateway, path).body)["tenant"]

    def rule(match, value):
        return {
            "match": match,
            "backendPath": "/files/special/kept",
            "headers": {"request": {"set": {"X-Tenant": value}}},
        }

    document = DOCUMENT | {"paths": {"/open": {"get": OPEN}, "/far": {"get": OPEN}}}
    pod = SharedPod(world, GATEWAY_WORKERS="1")
    for name in "a", "b":
        pod.add(
            name,
            document,
            {
                "version": 9,
                "api": {
                    "basePath": f"/{name}",
                    "backends": backends(world.backend),
                    "rateLimits": [],
                    "responseCache": {"maxSeconds": 600},
                    "operations": [rule("GET /open", f"{name}1"), rule("GET /far", f"{name}2")],
                },
            },
        )
    gateway = pod.gateway.start()
    assert [tenant(path) for path in ("/a/open", "/a/far", "/b/open", "/b/far")] == ["a1", "a2", "b1", "b2"]
    return gateway


@pytest.mark.story
def routes_have_the_settings_of_a_rule(world, _):
    with running(Backend()) as web:
        gateway, edit = serve(world, False)
        caller = signed(world) | {"Host": "shop.test", "X-User": "forged"}
        own = {"backends": backends(web), "methods": ["GET"]}
        edit(
            headers={"request": {"set": {"X-Team": "shop"}}},
            routes=[
                own | {"path": "/web/*", "open": True, "preserveHost": True},
                own | {"path": "/account/*", "headers": {"request": {"fromClaims": {"X-User": "sub"}}}},
            ],
            operations=[{"match": "*", "preserveHost": False, "headers": {"request": {"set": {"X-All": "1"}}}}],
        )
        names = "host", "x-user", "x-team", "x-all"
        assert [*map(received(gateway, "/web/a", caller).get, names)] == ["shop.test", None, "shop", "1"]
        assert [*map(received(gateway, "/account/a", caller).get, names)] == [
            f"127.0.0.1:{web.port}",
            CLAIMS["sub"],
            "shop",
            "1",
        ]
    return gateway

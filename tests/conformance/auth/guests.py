"""Guests and members on one operation (identifyCallers). permissions/ crosses the setting with every credential and guard."""

import pytest

from support.calls import bearer, call, expect
from support.mcp_tools import MCP, names, rpc, use
from support.traffic import CACHED, contract, daily, say, seen

ANY = "paths: {/**: {get: {}}}\n"
FIELDS = {"security": ["staff"], "operations": [{"match": "*", "open": True, "identifyCallers": True}]}


def serve(world, text, policies=None, **fields):
    conf = {"api": FIELDS | fields} | ({"policies": policies} if policies else {})
    return world.gateway(contract(world, text, **conf), GATEWAY_WORKERS="1", GATEWAY_CLIENT_BUDGET="0").start()


@pytest.mark.story
def the_backend_of_guests_learns_only_verified_identities(world, _):
    gateway = serve(
        world,
        ANY,
        headers={"request": {"fromClaims": {"X-User": "sub"}}},
        authHeader={"name": "X-Token"},
        tokenFrom={"cookie": "session"},
        forwardToken=True,
    )
    token = bearer(world, "staff", sub="ann")["Authorization"]
    cookie = {"Cookie": "session=" + token.removeprefix("Bearer ")}
    identity = {"x-user", "authorization", "x-token", "cookie"}

    def received(headers):
        return {name: value for name, value in seen(call(gateway, "/a/feed", headers)) if name in identity}

    assert received({"X-Token": token}) == received(cookie) == {"x-user": "ann", "authorization": token}
    assert received({"X-User": "ann", "Authorization": "Bearer unchecked"}) == {}
    assert received(cookie | {"Origin": "https://other.test"}) == {}
    assert [line.get("user") or None for line in gateway.logged("/a/feed", 4)] == ["ann", "ann", None, None]
    expired = call(gateway, "/a/feed", {"X-Token": bearer(world, "staff", exp=1)["Authorization"]})
    assert (expired.status, expired.headers["WWW-Authenticate"]) == (401, 'Bearer realm="api", error="invalid_token"')
    return gateway


@pytest.mark.story
def guests_and_members_have_separate_limits(world, _):
    gateway = serve(world, ANY, {"resourcePolicies": [{"each": daily(1, per={"claim": "sub"})}]}, rateLimits=["each"])
    callers = [{}, bearer(world, "staff", sub="ann"), bearer(world, "staff", sub="bob")]
    expect(gateway, [("/feed", caller, status) for caller in callers for status in (200, 429)])
    return gateway


@pytest.mark.story
def guests_and_members_share_no_cached_response(world, _):
    gateway = serve(world, CACHED + ANY)
    ann = bearer(world, "staff", sub="ann")

    def hits(cache_control, *callers):
        path = "/a" + say("news", f"Cache-Control: {cache_control}")
        return ["Age" in call(gateway, path, caller).headers for caller in callers]

    assert hits("max-age=600", {}, {}, ann, ann) == [False, True, False, False]
    assert hits("public, max-age=600", ann, ann, {}, {}) == [False, True, False, True]
    return gateway


@pytest.mark.story
def a_policy_treats_an_operation_for_guests_as_open(world, _):
    gateway = serve(
        world,
        "paths: {/feed: {get: {}}, /other: {get: {}}}",
        apiPolicies=[{"name": "p", "openOperations": ["GET /feed"]}],
    )
    expect(
        gateway,
        [
            ("/feed", {}, 200),
            ("/feed", bearer(world, "partner"), 401),
            ("/other", {}, 401),
            ("/other", bearer(world, "staff"), 200),
        ],
    )
    return gateway


@pytest.mark.story
def guests_and_members_use_one_tool(world, _):
    gateway = serve(world, MCP + "paths: {/feed: {get: {operationId: feed}}}")
    for caller in ({}, bearer(world, "staff")):
        assert names(gateway, caller) == ["feed"]
        assert not use(gateway, "feed", {}, caller).get("isError")
    assert rpc(gateway, "tools/call", {"name": "feed"}, bearer(world, "staff", exp=1)).status == 401
    return gateway


@pytest.mark.story
def a_guest_loses_its_cookie_even_if_credentials_are_kept(world, _):
    gateway = world.gateway(
        contract(world, ANY, api=FIELDS | {"tokenFrom": {"cookie": "session"}}, settings={"removeAuthHeader": False})
    ).start()
    cookie = "a=1; session=" + bearer(world, "staff")["Authorization"].removeprefix("Bearer ")
    assert ("cookie", cookie) in seen(call(gateway, "/a/feed", {"Cookie": cookie}))
    assert ("cookie", "a=1") in seen(call(gateway, "/a/feed", {"Cookie": cookie, "Origin": "https://other.test"}))
    return gateway

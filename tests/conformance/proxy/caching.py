"""What keeps a response out of the cache, and what ends its entries."""

import pytest
from support.cached_site import LASTING, OFF, ON, SITE, STUB, serve
from support.calls import call, head_of
from support.shared import DEDICATED_AND_MEMBER, serve_either
from support.shop import PROTOCOLS, SAY, backends, is_cached, policy, signed


def is_shared(gateway, path, protocol, *options):
    """Returns whether a caller with another session gets the response to the first caller."""
    assert head_of(gateway, protocol, path, "-HCookie: session=ann", *options)[0] == 200
    gateway.wait_until_idle()
    return "Age" in head_of(gateway, protocol, path, "-HCookie: session=bob", *options)[1]


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_route_shares_the_response_to_a_cookie_only_if_it_is_public(world, _, is_member):
    gateway, edit = serve(world, is_member)
    token = "-HAuthorization: " + signed(world)["Authorization"]
    for route, options in (SITE, []), ({"path": "/*"}, [token]):
        for protocol, fields in zip(PROTOCOLS, (ON, policy(defaults=ON)), strict=True):
            edit(routes=[route], **fields)
            for directives, expected in (
                ("max-age=600", False),
                ("max-age=600,must-revalidate", False),
                ("max-age=600,public", True),
                ("s-maxage=600", True),
            ):
                path = f"{SAY}?h=Cache-Control:{directives}"
                assert is_shared(gateway, path, protocol, *options) == expected, (route, protocol, directives)
    edit(routes=[SITE], **ON)
    assert is_cached(gateway, LASTING)
    edit(routes=[SITE | {"headers": {"request": {"remove": ["Cookie"]}}}], **ON)
    assert is_shared(gateway, LASTING, "--http2")
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_documented_operation_shares_no_response_to_a_cookie(world, _, is_member):
    document = STUB | {"x-apim-stub": False, "paths": {SAY.removeprefix("/shop"): {"get": {}}}}
    api = {
        "backends": backends(world.backend),
        "operations": [{"match": "*", "open": True}],
    } | ON
    gateway = serve_either(world, is_member, document, {"version": 10, "api": api})
    for protocol in PROTOCOLS:
        assert not is_shared(gateway, LASTING, protocol)
    assert is_shared(gateway, LASTING + ",public", "--http2")
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_response_rule_can_keep_a_response_out_of_the_cache(world, _, is_member):
    gateway, edit = serve(world, is_member)
    for i, (value, expected) in enumerate([("private", False), ("max-age=5, No-Store", False), ("max-age=5", True)]):
        rule = {"headers": {"response": {"set": {"cache-control": value}}}}
        for fields in {"routes": [SITE | rule]}, {"routes": [SITE]} | policy(overrides=rule):
            edit(**fields, **ON)
            assert is_cached(gateway, LASTING + ",public", PROTOCOLS[i % 2]) == expected, fields
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def an_override_turns_on_no_cache_that_the_team_has_turned_off(world, _, is_member):
    gateway, edit = serve(world, is_member)
    for fields, expected in (
        ({"routes": [SITE]}, True),
        ({"routes": [SITE | OFF]}, False),
        ({"routes": [SITE]} | OFF, False),
        ({"routes": [SITE | ON]} | OFF, True),
        ({"routes": [SITE], "operations": [{"match": "*"} | OFF]}, False),
    ):
        edit(**fields, **policy(overrides=ON))
        assert is_cached(gateway, LASTING) == expected, fields
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def turning_the_cache_off_and_on_brings_back_no_entry(world, _, is_member):
    gateway, edit = serve(world, is_member)
    for _ in range(2):
        edit(routes=[SITE], **ON)
        assert not call(gateway, LASTING).getheader("Age")
        gateway.wait_until_idle()
        assert call(gateway, LASTING).getheader("Age")
        edit(routes=[SITE], **OFF)
    return gateway

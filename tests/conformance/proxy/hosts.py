"""Which Host a backend gets, and the scheme of redirects to the caller's host."""

import pytest

from support.calls import head_of
from support.routed import PROTOCOLS, received, serve
from support.shared import DEDICATED_AND_MEMBER
from support.traffic import say

CALLER = "-HHost: shop.example"
NAMES = {
    "web.default.svc.cluster.local": ["127.0.0.1"],
    "web.team.svc.cluster.local": ["127.0.0.1"],
    "saas.default.svc.cluster.local": ["127.0.0.1"],
    "example.com": ["127.0.0.1"],
}


def route(world, name, host, path="", **fields):
    return {
        "path": f"/{name}/*",
        "open": True,
        "backends": [{"url": f"http://{host}:{world.backend.port}{path}"}],
    } | fields


def passes_host(world, gateway, path):
    hosts = {received(gateway, protocol, path, CALLER)["Host"] for protocol in PROTOCOLS}
    assert hosts == {"shop.example"} or all(host.endswith(f":{world.backend.port}") for host in hosts), hosts
    return hosts == {"shop.example"}


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_route_passes_on_the_host_to_an_application_in_the_cluster(world, _, is_member):
    world.names.names |= NAMES
    gateway, edit = serve(world, is_member, GATEWAY_ROUTED_BY_HOST="other,saas")
    passing = [
        route(world, "loopback", "127.0.0.1"),
        route(world, "service", "web"),
        route(world, "namespace", "web.team"),
        route(world, "full", "web.team.svc.cluster.local"),
        route(world, "same", "web", backendPath="/same/*"),
        route(world, "on", "example.com", preserveHost=True),
    ]
    others = [
        route(world, "outside", "example.com"),
        route(world, "external-name", "saas"),
        route(world, "stripped", "web", backendPath="/*"),
        route(world, "added", "web", "/app"),
        route(world, "off", "web", preserveHost=False),
    ]
    edit(*passing, *others)
    for each in passing + others:
        assert passes_host(world, gateway, each["path"].replace("*", "x")) == (each in passing), each
    for sent, protocol in zip(("Shop.example.", "shop.example.:8443"), PROTOCOLS, strict=True):
        headers = received(gateway, protocol, "/on/x", f"-HHost: {sent}")
        assert headers["Host"] == headers["X-Forwarded-Host"] == sent.replace("example.", "example")
    edit(route(world, "service", "web"), route(world, "same", "web", "/shop"), basePath="/shop")
    assert [passes_host(world, gateway, path) for path in ("/shop/service/x", "/shop/same/x")] == [False, True]
    edit(route(world, "service", "web"), preserveHost=False)
    assert not passes_host(world, gateway, "/service/x")
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def beside_a_mesh_only_the_setting_passes_on_the_host(world, _, is_member):
    world.names.names |= NAMES
    gateway, edit = serve(world, is_member, GATEWAY_ROUTED_BY_HOST="*")
    edit(route(world, "unset", "web"), route(world, "on", "web", preserveHost=True))
    assert [passes_host(world, gateway, path) for path in ("/unset/x", "/on/x")] == [False, True]
    return gateway


@pytest.mark.story
def each_backend_of_a_route_gets_the_host_that_suits_it(world, _):
    world.names.names |= NAMES
    gateway, edit = serve(world, False)
    outside = f"example.com:{world.backend.port}"
    edit({"path": "/*", "open": True}, backends=[{"url": "http://127.0.0.1:1"}, {"url": f"http://{outside}"}])
    assert {received(gateway, "--http1.1", "/x", CALLER)["Host"] for _ in range(4)} == {outside}, "also in a retry"
    return gateway


@pytest.mark.story
def a_redirect_does_not_take_a_caller_from_https_to_http(world, _):
    def location(url):
        return head_of(gateway, "--http2", say("", f"Location:{url}", status=302), CALLER)[1]["Location"]

    gateway, edit = serve(world, False)
    edit({"path": "/*", "open": True})
    for url, expected in (
        ("http://shop.example/login?next=/a#b", "/login?next=/a#b"),
        ("HTTP://Shop.example", "/"),
        ("http://shop.example:8080/login", None),
        ("http://shop.example//evil.example", None),
        ("http://other.example/login", None),
        ("https://shop.example/login", None),
    ):
        assert location(url) == (expected or url)
    edit({"path": "/*", "open": True, "preserveHost": False})
    assert location("http://shop.example/login") == "/login"
    edit({"path": "/*", "open": True, "rewriteRedirects": False})
    assert location("http://shop.example/login") == "http://shop.example/login"
    return gateway

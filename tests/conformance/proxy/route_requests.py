"""What a route's backend gets of a request: its length, address and port, and token's cookie."""

import json

import pytest

from support.backend import Backend
from support.calls import bearer, call
from support.route_lists import STUB
from support.routed import PROTOCOLS, curl, headers_of, received, serve
from support.shared import DEDICATED_AND_MEMBER
from support.streams import Grpc, StreamBackend, WebSocket
from support.traffic import say, url
from support.world import running

ALL = {"path": "/*", "open": True}
MIB = 1024 * 1024


def staff(world, **claims):
    return bearer(world, "login", aud="staff", **{"sub": "ann"} | claims)["Authorization"]


def upload(gateway, protocol, path, size, *options):
    """Returns the Content-Length that the backend received, and the bytes that it read."""
    status, echo = curl(gateway, protocol, path, *options, body=b"x" * size)
    assert status == 200, (path, size, echo)
    return headers_of(echo)["Content-Length"], echo["body"]


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_body_of_unknown_length_gets_a_length_where_requests_are_buffered(world, _, is_member):
    gateway, edit = serve(world, is_member)
    on, off, other = {"bufferRequests": True}, {"bufferRequests": False}, {"path": "/other/*", "open": True}
    for routes, fields in (
        ([ALL | on, other | off], {}),
        ([ALL, other | off], on),
        ([ALL, other], {"operations": [{"match": "POST /*"} | on, {"match": "/other/*"} | off]}),
    ):
        edit(*routes, **fields)
        for protocol in PROTOCOLS:
            assert upload(gateway, protocol, "/x", 200000) == ("200000", 200000), fields
            assert upload(gateway, protocol, "/other/x", 200000) == (None, 200000), fields
    for protocol in PROTOCOLS:
        for size in 0, 1, 8 * MIB:
            assert upload(gateway, protocol, "/x", size) == (str(size), size)
    return gateway


@pytest.mark.story
def a_buffered_body_is_limited_unless_it_has_a_length(world, _):
    with running(Backend()) as backend:
        gateway, edit = serve(world, False)
        edit(
            ALL,
            {"path": "/small/*", "open": True, "maxBodySize": "1k"},
            {"path": "/large/*", "open": True, "maxBodySize": "1Gi"},
            bufferRequests=True,
            backends=[{"url": url(backend.port)}],
        )
        for protocol in PROTOCOLS:
            for path, limit in ("/x", 8 * MIB), ("/small/x", 1000), ("/large/x", 8 * MIB):
                status, problem = curl(gateway, protocol, path, body=b"x" * (limit + 1))
                assert status == 413 and f"{limit} bytes. Send its length in Content-Length" in problem["detail"]
        assert not backend.has_headers.is_set()
        assert upload(gateway, "--http2", "/small/x", 1000) == ("1000", 1000)
        assert json.loads(call(gateway, "/x", method="POST", body=b"x" * 9 * MIB).body)["body"] == 9 * MIB
        refused = call(gateway, "/small/x", method="POST", body=b"x" * 1001)
        assert refused.status == 413 and b"Content-Length" not in refused.body
    return gateway


@pytest.mark.story
def streams_stay_open_where_requests_are_buffered(world, _):
    with running(StreamBackend()) as backend:
        gateway, edit = serve(world, False)
        edit(ALL, bufferRequests=True, backends=[{"url": url(backend.server_address[1])}])
        for stream in Grpc(gateway, "/stream"), WebSocket(gateway, "/stream"):
            stream.echo()
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_route_sends_the_address_and_the_port_of_the_caller(world, _, is_member):
    def sent(protocol, path, *options):
        headers = received(gateway, protocol, path, "-HX-Real-IP: 192.0.2.6", "-HX_Forwarded_Port: 6", *options)
        assert "X_Forwarded_Port" not in headers
        return headers.get_all("X-Real-IP"), headers.get_all("X-Forwarded-Port")

    def without(name):
        return {"path": f"/{name}/*", "open": True, "headers": {"request": {"remove": [name]}}}

    gateway, edit = serve(world, is_member, GATEWAY_TRUSTED_PROXIES="1")
    edit(ALL, without("x-real-ip"), without("x-forwarded-port"))
    for protocol in PROTOCOLS:
        for host, port in (
            ("a.test:8443", "8443"),
            ("a.test", "443"),
            ("[::1]", "443"),
            ("[::1]:81", "81"),
            ("a.test:x", "443"),
            ("a.test:65536", "443"),
        ):
            assert sent(protocol, "/x", f"-HHost: {host}") == (["127.0.0.1"], [port]), host
        proxied = "-HHost: a.test", "-HX-Forwarded-For: 192.0.2.6, 192.0.2.7", "-HX-Forwarded-Proto: http"
        assert sent(protocol, "/x", *proxied) == (["192.0.2.7"], ["80"])
        assert sent(protocol, "/x-real-ip/x", *proxied) == (None, ["80"])
        assert sent(protocol, "/x-forwarded-port/x", *proxied) == (["192.0.2.7"], None)
    return gateway


@pytest.mark.story
def the_address_of_a_route_counts_for_the_cache_only_through_vary(world, _):
    gateway, edit = serve(world, False)
    edit(ALL, responseCache={"maxSeconds": 600})
    for vary, expected in ("Accept", [False, True, True]), ("X-Real-IP", [False, False, True]):
        path, hits = say("text", "Cache-Control:max-age=600", f"Vary:{vary}"), []
        for source in "127.0.0.1", "127.0.0.2", "127.0.0.1":
            hits.append("Age" in call(gateway, path, source=source).headers)
            gateway.wait_until_idle()
        assert hits == expected, vary
    return gateway


@pytest.mark.story
def a_documented_operation_gets_nothing_that_is_meant_for_routes(world, _):
    document = {key: STUB[key] for key in ("openapi", "info", "x-wso2-basePath")} | {
        "paths": {"/orders": {"post": {}, "delete": {}}},
        "x-apim-request-hook": 'request.headers["X-Read"] = request.headers["Cookie"] or "nothing"',
    }
    gateway, edit = serve(world, False, document)
    token = staff(world).split()[1]
    cookie = f"-HCookie: visit={token}; theme=dark"
    with running(Backend()) as web:
        edit({"path": "/web/*", "backends": [{"url": url(web.port)}]}, forwardToken=True, tokenFrom={"cookie": "visit"})
        headers = received(gateway, "--http1.1", "/orders", "-XPOST", cookie)
        names = "X-Real-IP", "X-Forwarded-Port", "Cookie"
        assert [headers[name] for name in names] == [None, None, "theme=dark"]
        # The hook must not see the token.
        headers = received(gateway, "--http1.1", "/web/x", cookie)
        assert (headers["Cookie"], headers["X-Read"]) == (f"visit={token}; theme=dark", "theme=dark")
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_route_forwards_only_the_cookie_with_the_verified_token(world, _, is_member):
    gateway, edit = serve(world, is_member)
    ann, bob = (staff(world, sub=name).split()[1] for name in ("ann", "bob"))
    edit(
        {"path": "/*"},
        {"path": "/kept/*", "forwardToken": False},
        {"path": "/removed/*", "headers": {"request": {"remove": ["Authorization"]}}},
        {"path": "/guests/*", "open": True, "identifyCallers": True},
        forwardToken=True,
        tokenFrom={"cookie": "visit"},
    )
    rows = [
        ("/x", f"a=1; visit={ann}", [], f"a=1; visit={ann}"),
        ("/x", f'visit="{ann}"', [], f'visit="{ann}"'),
        ("/x", f"visit={ann}; visit={bob}; visit ={bob}; VISIT={bob}; a=1", [], f"visit={ann}; a=1"),
        ("/x", f"visit={ann}", [f"-HCookie: visit={bob}"], f"visit={ann}"),
        ("/x", f"visit={bob}", [f"-HAuthorization: Bearer {ann}"], None),
        ("/x", f"visit={ann}", [f"-HAuthorization: Bearer {ann}"], f"visit={ann}"),
        ("/kept/x", f"a=1; visit={ann}", [], "a=1"),
        ("/removed/x", f"a=1; visit={ann}", [], "a=1"),
        ("/guests/x", f"visit={ann}", [], f"visit={ann}"),
        ("/guests/x", f"visit={ann}", ["-HOrigin: https://other.test"], None),
    ]
    for protocol in PROTOCOLS:
        for path, cookie, options, expected in rows:
            headers = received(gateway, protocol, path, f"-HCookie: {cookie}", *options)
            assert headers.get_all("Cookie") == (expected and [expected]), (path, cookie, options)
    return gateway


@pytest.mark.story
def a_final_star_removes_request_headers_by_prefix(world, _):
    gateway, edit = serve(world, False)
    sent = [f"-H{name}: forged" for name in ("X-User-Id", "x_user_role", "X-User-", "X-User", "X-Users", "X-User-Name")]
    rules = {"remove": ["X-User-*"], "set": {"X-User-Name": "ann"}}
    policy = {"apiPolicies": [{"name": "company", "overrides": {"headers": {"request": rules}}}]}
    for protocol, fields in zip(PROTOCOLS, ({"headers": {"request": rules}}, policy), strict=True):
        edit(ALL, **fields)
        headers = received(gateway, protocol, "/x", *sent)
        kept = {
            name.lower(): value for name, value in headers.items() if "user" in name.lower()[:7] and name[0] in "xX"
        }
        assert kept == {"x-user": "forged", "x-users": "forged", "x-user-name": "ann"}
    edit(ALL | {"headers": {"request": {"remove": ["*"]}}})
    headers = received(gateway, "--http1.1", "/x", "-da=1", *sent)
    assert "forged" not in headers.values()
    assert (headers["Content-Length"], headers["X-Real-IP"]) == ("3", "127.0.0.1") and headers["Content-Type"]
    return gateway

"""authorization.protocol: forward, with a service that responds as each test demands."""

import json
import urllib.parse

import pytest

from support import mcp_tools
from support.authorization import Service
from support.calls import OPEN, bearer, call
from support.compiled import curl
from support.traffic import ANY, CACHED, SECURED, daily, say, seen, serve
from support.world import running

FORWARD = {"protocol": "forward", "headers": ["Cookie", "Authorization"], "responseHeaders": ["X-User", "X-Groups"]}
SIGN_IN = {"signInUrl": "https://login.test/start?app=a"}


def identity(response):
    return [(name, value) for name, value in seen(response) if name[2:] in ("user", "groups")]


@pytest.mark.story
def forward_authentication_describes_the_call_as_the_gateway_has_routed_it(world, _):
    with running(Service()) as service:
        gateway = serve(world, service.extension(**FORWARD, url=service.setting()["url"] + "?groups=a,b") + OPEN + ANY)
        uri = "/a/admin/%C3%A9%3F/?q=%26"
        described = {
            "x-forwarded-method": "POST",
            "x-original-method": "POST",
            "x-forwarded-proto": "http",
            "x-forwarded-host": "shop.test:81",
            "x-forwarded-uri": uri,
            "x-original-uri": uri,
            "x-original-url": "http://shop.test:81" + uri,
            "x-forwarded-for": "127.0.0.1",
            "x-real-ip": "127.0.0.1",
        }
        sent = {"cookie": "a=1", "authorization": "Own 1", "x-request-id": "r1"}
        headers = dict.fromkeys(described, "forged") | sent | {"Host": "shop.test:81", "X-Other": "1"}
        assert call(gateway, "/%61/%61dmin/%C3%A9%3F/?q=%26", headers, "POST", "body").status == 200
        got = service.inputs.pop()
        del got["host"], got["user-agent"]
        assert got == described | sent and service.requests[0][0] == "/v1/data/a?groups=a,b"
        assert curl(gateway, "/a?x", "--http2", "-H", "Cookie: a=1", "-H", "Cookie: b=2")[0] == 200
        got = service.inputs.pop()
        assert (got["x-original-url"], got["cookie"]) == (f"https://127.0.0.1:{gateway.https}/a/?x", "a=1; b=2")
        for host in ("shop.test?", "shop.test#", "shop.test@other.test"):
            assert call(gateway, "/a/admin", {"Host": host}).status == 400 and not service.inputs, host
    return gateway


@pytest.mark.story
def forward_authentication_gets_no_credential_that_is_kept_from_the_backend(world, _):
    with running(Service()) as service:
        api = service.extension(**FORWARD, **SIGN_IN) + ANY
        gateway = serve(
            world,
            api + SECURED + "x-apim-token-from: {cookie: t, query: t}",
            {
                "removed": api + OPEN + "x-apim-headers: {request: {remove: [Cookie, Authorization]}}",
                "guests": api.replace("get: {}", "get: {x-apim-identify-callers: true}") + SECURED + OPEN,
            },
        )
        header = bearer(world, "staff")
        token = header["Authorization"].split()[1]
        assert call(gateway, "/a/x").status == 401 and not service.inputs
        service.status = 401
        for path, headers in (
            ("/a/x", header),
            (f"/a/x?t={token}", {}),
            ("/a/x", {"Cookie": f"a=1; t={token}"}),
            ("/guests/x", header),
            ("/removed/x", header | {"Cookie": f"own={token}"}),
        ):
            response = call(gateway, path, headers)
            assert response.status == 302 and token not in response.getheader("Location") + json.dumps(
                service.inputs.pop()
            ), path
    return gateway


@pytest.mark.story
def only_2xx_admits_a_call_and_a_denial_reaches_the_caller(world, _):
    relayed = [
        ("Location", "/login"),
        ("WWW-Authenticate", "Basic"),
        ("WWW-Authenticate", "Own"),
        ("Set-Cookie", "a=1"),
        ("Set-Cookie", "b=2"),
    ]

    def result(path, headers=None):
        response = call(gateway, path, headers)
        return response.status, [pair for pair in response.getheaders() if pair[0] in ("X-User", *dict(relayed))]

    with running(Service()) as service:
        api = service.extension(**FORWARD) + ANY
        gateway = serve(
            world,
            api + OPEN,
            {
                "secured": api + SECURED + "x-apim-errors: problem",
                "web": service.extension(**FORWARD, **SIGN_IN) + ANY + OPEN,
            },
        )
        service.headers = [*relayed, ("X-User", "ann")]
        for service.status in (200, 202, 204):
            assert result("/a/x") == (200, relayed[3:])
        before = world.backend.requests
        for service.status in (301, 302, 303, 307, 308, 401, 403):
            assert result("/a/x") == result("/secured/x", bearer(world, "staff")) == (service.status, relayed)
        assert result("/web/x") == (403, relayed)
        service.status = 401
        location = SIGN_IN["signInUrl"] + "&rd=" + urllib.parse.quote("http://shop.test/web/x?a=%26&rd=b", safe="")
        assert result("/web/x?a=%26&rd=b", {"Host": "shop.test"}) == (302, [("Location", location), *relayed[1:]])
        assert gateway.logged("/web/x", 2)[-1]["reason"] == "sign-in required"
        failures = [(status, relayed) for status in (300, 304, 400, 404, 429, 500)]
        failures += [
            (302, []),
            (302, [("Location", "/a\rb")]),
            (200, [("X-User", "a\0b")]),
            (200, [("Set-Cookie", "a\rb")]),
        ]
        for service.status, service.headers in failures:
            assert result("/a/x") == (403, []), (service.status, service.headers)
        assert world.backend.requests == before
        assert gateway.metric(r'gateway_authorizations_total\{result="failed"\}') == len(failures)
    return gateway


@pytest.mark.story
def response_headers_come_only_from_the_service_and_count_for_limits(world, _):
    forged = {"X-User": "root", "x_groups": "admin", "X.Groups": "admin"}
    limits = {"resourcePolicies": [{"once": daily(1, per={"header": "X-User"})}]}
    with running(Service()) as service:
        gateway = serve(
            world, service.extension(**FORWARD) + OPEN + ANY + "x-apim-rate-limits: [once]", policies=limits
        )
        assert identity(call(gateway, "/a/x", forged)) == []
        service.headers = [
            ("X-User", "ann"),
            ("X-Groups", "a"),
            ("x-groups", "b"),
            ("Y-User", "unlisted"),
            ("Set-Cookie", "a=1"),
        ]
        assert identity(call(gateway, "/a/x", forged | {"Connection": "X-User"})) == [
            ("x-groups", "a, b"),
            ("x-user", "ann"),
        ]
        response = call(gateway, "/a/x", {"X-User": "bob"})
        assert (response.status, response.getheader("Set-Cookie")) == (429, "a=1")
    return gateway


@pytest.mark.story
def the_cache_keeps_signed_in_users_apart_and_stores_no_cookie(world, _):
    path = "/a" + say("{n}", "Cache-Control:public,max-age=60")

    def body(user, cookie=None):
        service.headers = [("X-User", user), ("Set-Cookie", cookie or "")]
        response = call(gateway, path)
        assert (response.status, response.getheader("Set-Cookie")) == (200, cookie)
        return response.body

    with running(Service()) as service:
        gateway = serve(world, service.extension(**FORWARD) + CACHED + OPEN + ANY)
        assert body("ann", "s=1") == body("ann") == body("ann", "s=2") != body("bob")
        service.headers = [("X-Groups", "staff")]
        personal = "/a" + say("{n}", "Cache-Control:max-age=60")
        assert call(gateway, personal, {"Cookie": "s=ann"}).body != call(gateway, personal, {"Cookie": "s=bob"}).body
        service.status, service.headers = 401, [("X-User", "ann")]
        assert call(gateway, path).status == 401
    return gateway


@pytest.mark.story
def clients_of_mcp_and_grpc_are_not_redirected_to_a_sign_in(world, _):
    paths = "paths: {/x: {post: {}, get: {operationId: show, parameters: [{name: X-User, in: header, schema: {type: string}}]}}}"
    with running(Service()) as service:
        gateway = serve(world, service.extension(**FORWARD, **SIGN_IN) + OPEN + "x-apim-mcp: {enabled: true}\n" + paths)
        assert b"X-User" not in mcp_tools.rpc(gateway, "tools/list").body
        service.headers = [("Set-Cookie", "s=1")]
        for service.status in (200, 401):
            response = mcp_tools.rpc(gateway, "tools/call", {"name": "show", "arguments": {}})
            assert (response.status, response.getheader("Set-Cookie")) == (service.status, "s=1")
            assert (service.inputs[-1]["x-forwarded-method"], service.inputs[-1]["x-forwarded-uri"]) == ("GET", "/a/x")
        head = world.folder / "grpc-head"
        curl(gateway, "/a/x", "--http2", "-H", "Content-Type: application/grpc", "-d", "", "-D", head)
        assert "grpc-status: 16" in head.read_text()
    return gateway


@pytest.mark.story
def a_team_cannot_change_how_the_service_of_a_policy_is_read(world, _):
    with running(Service()) as service:
        service.body = {"result": False}
        policies = [{"name": "company", "overrides": {"authorization": service.setting()}}]
        gateway = serve(world, service.extension(**FORWARD, **SIGN_IN) + SECURED + ANY, api={"apiPolicies": policies})
        assert (
            call(gateway, "/a/x", bearer(world, "staff") | {"Cookie": "a=1"}).status == 403
            and service.inputs.pop()["headers"] == {}
        )
    return gateway


@pytest.mark.story
def a_team_cannot_add_headers_that_mislead_the_service_of_a_policy(world, _):
    with running(Service()) as service:
        policies = [{"name": "company", "overrides": {"authorization": service.setting(protocol="forward")}}]
        own = service.extension(headers=["X-Original-Method", "Content-Length"])
        gateway = serve(world, own + OPEN + ANY, api={"apiPolicies": policies})
        assert call(gateway, "/a/x", {"X-Original-Method": "GET"}, "POST", "body").status == 200
        assert service.inputs[0]["x-original-method"] == "POST" and "content-length" not in service.inputs[0]
    return gateway


@pytest.mark.story
def operations_are_closed_if_opa_displaces_forward_authentication(world, _):
    with running(Service()) as service:
        service.body = {"result": True}
        policies = [{"name": "company", "overrides": {"authorization": service.setting()}}]
        policies[0]["defaults"] = {"authorization": service.setting(**FORWARD)}
        gateway = serve(world, SECURED + OPEN + ANY, api={"apiPolicies": policies})
        assert call(gateway, "/a/x").status == 401
        assert identity(call(gateway, "/a/x", bearer(world, "staff") | {"X-User": "root", "x_groups": "admin"})) == []
    return gateway


@pytest.mark.story
def callers_cannot_send_displaced_response_headers(world, _):
    with running(Service()) as service:
        service.headers = [("X-User", "ann")]
        policies = [
            {
                "name": "company",
                "overrides": {"authorization": service.setting(protocol="forward", responseHeaders=["x-user"])},
            }
        ]
        gateway = serve(world, service.extension(**FORWARD) + OPEN + ANY, api={"apiPolicies": policies})
        assert identity(call(gateway, "/a/x", {"X-User": "root", "X-Groups": "admin"})) == [("x-user", "ann")]
    return gateway

"""x-apim-authorization: an outside service allows or denies each call."""

import json
import re
import socket
import subprocess

import pytest

from support.authorization import Service
from support.calls import OPEN, bearer, call
from support.routed import PROTOCOLS, received
from support.routed import serve as serve_routes
from support.shared import DEDICATED_AND_MEMBER
from support.traffic import ANY, CACHED, SECURED, seen, serve
from support.world import HERE, api_key, basic, free_port, is_listening, running, wait

OPA = HERE.parent.parent / "build/tools/opa/bin/opa"
MANUAL = HERE.parent.parent / "docs/reference/authorization.md"


def results(gateway):
    return [
        gateway.metric(rf'gateway_authorizations_total\{{result="{result}"\}}')
        for result in ("allowed", "denied", "failed")
    ]


@pytest.mark.story
def the_authorization_service_gets_the_call_and_all_claims_after_authentication(world, _):
    with running(Service()) as service:
        gateway = serve(
            world,
            service.extension(headers=["X-Tenant", "X-Absent"])
            + SECURED
            + "paths: {'/orders/{id}': {get: {operationId: show}}}",
        )
        assert call(gateway, "/a/orders/1").status == 401 and not service.inputs
        claims = {"sub": 'a"b', "id": 2**63 + 1, "realm": {"roles": ["x"]}}
        token = bearer(world, "staff", **claims)
        for _ in range(2):  # the second time from the token cache
            assert (
                call(
                    gateway,
                    "/a/%6Frders/%22%C3%A9/?q=1",
                    token | {"X-Tenant": "one", "x_tenant": "two", "X-Other": "3"},
                ).status
                == 200
            )
            got = service.inputs.pop()
            assert claims.items() <= got.pop("claims").items()
            assert got == {
                "method": "GET",
                "path": '/a/orders/"é',
                "operation": "show",
                "client": "127.0.0.1",
                "headers": {"x-tenant": "one, two"},
            }, got
            assert call(gateway, "/a/orders/1", {"Authorization": "Bearer good-token"}).status == 200
            assert service.inputs.pop()["claims"] == {
                "active": True,
                "username": "alice",
                "client_id": "shop",
                "scope": "read",
            }
        assert call(gateway, "/a/orders/1", {"Authorization": basic("alice", "secret")}).status == 200
        assert service.inputs.pop()["claims"] == {"sub": "alice"}
        assert len(set(service.requests)) == 1 and service.requests[0][0] == "/v1/data/a", "one connection"
        assert "authorization_ms" in gateway.logged("/a/orders/1", 4)[-1] and results(gateway) == [5, 0, 0]
    return gateway


@pytest.mark.story
def the_authorization_service_gets_no_api_key(world, _):
    with running(Service()) as service:
        gateway = serve(
            world,
            service.extension(headers=["Cookie", "key"])
            + ANY
            + "security: [keys: []]\ncomponents: {securitySchemes: {keys: {type: apiKey, in: cookie, name: key}}}",
        )
        for headers, expected in (
            ({"Cookie": f"theme=dark; key={api_key()}"}, {"cookie": "theme=dark"}),
            ({"key": api_key()}, {}),
        ):
            assert call(gateway, "/a/x", headers).status == 200
            assert (service.inputs[-1]["headers"], service.inputs[-1]["claims"]) == (expected, {"sub": "keeper"}), (
                service.inputs
            )
    return gateway


@pytest.mark.story
def nothing_but_true_from_the_authorization_service_allows_a_call(world, _):
    denials = [(200, {"result": False}), (200, {"result": {"allow": False}})]
    failures = [
        (200, body)
        for body in (
            {},
            {"result": {}},
            {"result": "true"},
            {"result": 1},
            {"result": [True]},
            {"allow": True},
            b"true",
            b"<html>",
            {"result": {"allow": "yes"}},
            {"result": True, "filler": "x" * 70000},
        )
    ]
    failures += [(status, {"result": True}) for status in (201, 302, 403, 500)]
    failures += [
        (200, {"result": {"allow": True, "headers": headers}})
        for headers in (
            {"X-A": "1\r\nX-B: 2"},
            {"X-A\r\nX-B": "1"},
            {"X-A": 1},
            {"X-A": "admin "},
            ["X-A"],
            {"Host": "other"},
            {"Content_Length": "0"},
            {"X-Forwarded-For": "192.0.2.1"},
            {"X-JWT-Assertion": "x"},
            {"Authorization": ""},
        )
    ]
    with running(Service()) as service:
        gateway = serve(world, service.extension(responseHeaders=["X-A"]) + OPEN + ANY)
        before = world.backend.requests
        for service.status, service.body in denials + failures:
            response = call(gateway, "/a/x")
            assert (response.status, json.loads(response.body)["fault"]["code"]) == (403, 900908), service.body
        assert world.backend.requests == before and service.inputs[0]["claims"] == {}
        assert results(gateway) == [0, len(denials), len(failures)]
        reasons = [line["reason"] for line in gateway.logged("/a/x", len(denials + failures))]
        assert reasons == ["authorization denied"] * len(denials) + ["authorization service failed"] * len(failures), (
            reasons
        )
        assert '/v1/data/a": the result is undefined' in gateway.err_path.read_text()
    return gateway


@pytest.mark.story
def an_authorization_service_that_is_silent_down_or_untrusted_allows_nothing(world, _):
    with running(Service()) as service:
        service.responds.clear()
        gateway = serve(
            world,
            service.extension(timeoutMs=100) + OPEN + ANY,
            {
                "down": service.extension(url=f"http://127.0.0.1:{world.refused}") + OPEN + ANY,
                "untrusted": service.extension(url=f"https://tls.test:{world.untrusted.port}") + OPEN + ANY,
                "trusted": service.extension(url=f"https://tls.test:{world.tls.port}/files/special/own-502")
                + OPEN
                + ANY,
                "slow": service.extension() + OPEN + ANY,
                "other": OPEN + ANY,
            },
        )
        for name, cause in (
            ("a", "timed out"),
            ("down", "connection failed"),
            ("untrusted", "is not trusted"),
            ("trusted", "status is 502"),
        ):
            assert call(gateway, f"/{name}/x").status == 403 and cause in gateway.err_path.read_text(), name
        assert gateway.logged("/a/x")[0]["authorization_ms"] >= 100
        with socket.create_connection(("127.0.0.1", gateway.http)) as leaving:
            leaving.sendall(b"GET /slow/x HTTP/1.1\r\nHost: x\r\n\r\n")
            wait("the call to the service", lambda: any(i["path"] == "/slow/x" for i in service.inputs))
            assert call(gateway, "/other/x").status == 200, "nobody else waits"
        service.responds.set()
        gateway.logged("/slow/x")
        assert call(gateway, "/slow/x").status == 200
    return gateway


@pytest.mark.story
def headers_of_the_authorization_service_replace_the_callers_and_divide_the_cache(world, _):
    with running(Service()) as service:
        rules = "x-apim-headers: {request: {set: {X-Role: guest}}}"
        gateway = serve(world, service.extension(responseHeaders=["X-Name"]) + CACHED + OPEN + ANY + rules)
        service.allow({"X-Role": "admin", "X-Name": "José", "X-Gone": "", "X-Null": None})
        got = seen(
            call(
                gateway,
                "/a/x",
                {"x_role": "root", "X-Gone": "1", "X-Null": "1", "X-Name": "other", "Connection": "X-Name"},
            )
        )
        assert [h for h in got if re.match("x.(role|name|gone|null)", h[0])] == [
            ("x-name", "José".encode().decode("latin-1")),
            ("x-role", "admin"),
        ], got

        def cached(role):
            service.allow({"X-Role": role})
            return call(gateway, "/a/files/special/say?body={n}&h=Cache-Control:max-age=60").body

        assert cached("admin") == cached("admin") != cached("user")
        service.body = {"result": False}
        assert call(gateway, "/a/files/special/say?body={n}&h=Cache-Control:max-age=60").status == 403
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def the_authorization_service_sets_only_headers_that_callers_cannot_send(world, _, is_member):
    gateway, edit = serve_routes(world, is_member)
    route = {"path": "/*", "open": True}

    def values(result):
        service.allow(result)
        return [received(gateway, p, "/x", "-HX-Admin: 1", "-HX_Admin: 2").get_all("X-Admin") for p in PROTOCOLS]

    with running(Service()) as service:
        plain, listing = service.setting(), service.setting(responseHeaders=["x-admin"])
        filled = {"headers": {"request": {"set": {"X-Admin": "no"}}}}
        for fields, omitted in (
            ({"authorization": listing}, None),
            ({"apiPolicies": [{"name": "company", "overrides": {"authorization": listing}}]}, None),
            ({"authorization": plain, "headers": {"request": {"remove": ["X-Adm*"]}}}, None),
            ({"authorization": plain} | filled, ["no"]),
            ({"authorization": listing} | filled, ["no"]),
        ):
            edit(route, **fields)
            assert (values({"X-Admin": "yes"}), values({})) == ([["yes"]] * 2, [omitted] * 2), fields
        edit(route, {"path": "/filled/*", "open": True} | filled, authorization=plain)
        service.allow({"X-Admin": "yes"})
        assert [call(gateway, path).status for path in ("/filled/x", "/x")] == [200, 403]
        assert "add responseHeaders: [X-Admin] to authorization" in gateway.err_path.read_text()
    return gateway


@pytest.mark.story
def the_authorization_service_is_asked_once_for_a_validated_body(world, _):
    body = "requestBody: {content: {application/json: {schema: {type: object}}}}"
    with running(Service()) as service:
        gateway = serve(
            world,
            service.extension() + OPEN + "x-apim-validation: {requests: enforce}\npaths: {/x: {post: {%s}}}" % body,
        )
        for text, status in (("{}", 200), (json.dumps({"a": "x" * 100000}), 200), ("[]", 400)):
            assert call(gateway, "/a/x", {"Content-Type": "application/json"}, "POST", text).status == status
        assert len(service.inputs) == 3
    return gateway


@pytest.mark.story
def authorization_by_the_real_opa_follows_the_policy_of_the_manual(world, _):  # full (wide): it needs OPA
    policy, port = world.folder / "orders.rego", free_port()
    policy.write_text(re.search(r"```rego\n(.*?)```", MANUAL.read_text(), re.DOTALL)[1])
    paths = (
        "paths: {/status: {get: {operationId: status, x-wso2-disable-security: true}}, /orders: {get: {}, post: {}}}"
    )
    with subprocess.Popen(
        [OPA, "run", "--server", "--skip-version-check", "--log-level=error", f"--addr=127.0.0.1:{port}", policy],
        stderr=(world.folder / "opa.log").open("w"),
    ) as opa:
        try:
            wait("OPA", lambda: opa.poll() is not None or is_listening(port))
            field = {"url": f"http://127.0.0.1:{port}/v1/data/orders", "timeoutMs": 60000, "headers": ["X-Tenant"]}
            field["responseHeaders"] = ["X-Can-Write"]
            gateway = serve(world, SECURED + paths, api={"authorization": field})
            clerk, admin = (bearer(world, "staff", tenant="acme", roles=[role]) for role in ("clerk", "admin"))
            assert "x-can-write" not in dict(
                seen(call(gateway, "/a/orders", clerk | {"X-Tenant": "acme", "X-Can-Write": "yes"}))
            )
            assert ("x-can-write", "yes") in seen(call(gateway, "/a/orders", admin | {"X-Tenant": "acme"}, "POST"))
            assert call(gateway, "/a/orders", clerk | {"X-Tenant": "acme"}, "POST").status == 403
            assert call(gateway, "/a/orders", admin | {"X-Tenant": "other"}).status == 403
            assert call(gateway, "/a/status").status == 200
        finally:
            opa.kill()
    assert call(gateway, "/a/status").status == 403 and results(gateway) == [3, 2, 1]
    return gateway

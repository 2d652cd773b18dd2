"""APIPolicies: a team's fields, document, overlay, hooks and authorization service cannot get around one."""

import json
import signal
import subprocess

import pytest

from support.authorization import Service
from support.calls import bearer, call
from support.laptop import ALICE, SECURITIES, printed, save, serve
from support.traffic import seen
from support.world import openssl, running, wait

POLICY = {
    "namespaces": ["team-*"],
    "defaults": {"errors": "problem"},
    "overrides": {
        "headers": {
            "request": {"set": {"X-Zone": "public"}, "fromClaims": {"X-User": "sub"}, "remove": ["X-Debug"]},
            "response": {"set": {"Strict-Transport-Security": "max-age=31536000"}},
        }
    },
    "openOperations": ["GET /status"],
}
REQUEST_HOOK = """\
if request.headers["X-Stop"] then return {status = 418, headers = {["Strict-Transport-Security"] = "max-age=0"}} end
request.headers["x-zone"] = "internal"
request.headers["X_User"] = "admin"
request.headers["X-Debug"] = "1"
request.headers["X-Hook"] = "ran"
"""
DOCUMENT = {
    "openapi": "3.0.0",
    "info": {"title": "Orders", "version": "1"},
    "x-wso2-basePath": "/orders",
    "x-wso2-production-endpoints": {"urls": ["http://orders.warehouse:8000"]},
    "x-apim-request-hook": REQUEST_HOOK,
    "x-apim-response-hook": 'response.headers["Strict-Transport-Security"] = "max-age=0"',
    "paths": {
        "/status": {"get": {"x-wso2-disable-security": True}},
        "/document": {"get": {"x-wso2-disable-security": True}},
        "/rule": {"get": {}},
        "/overlay": {"get": {}},
    },
}
OVERLAY = {"overlay": "1.1.0", "actions": [{"target": "$.paths['/overlay'].get", "update": {"x-auth-type": "None"}}]}
PATHS = ("status", "document", "rule", "overlay")


def write(path, kind, metadata, spec):
    save(path, json.dumps({"apiVersion": "wso2.com/v1alpha1", "kind": kind, "metadata": metadata, "spec": spec}))


def write_policy(folder, **more):
    write(folder / "policy.json", "APIPolicy", {"name": "company"}, POLICY | more)


def team(world, name, namespace="team-shop", **fields):
    folder = world.folder / f"policy-{name}"
    folder.mkdir()
    (folder / "securities.yaml").write_text(SECURITIES)
    (folder / "openapi.json").write_text(json.dumps(DOCUMENT))
    (folder / "open.json").write_text(json.dumps(OVERLAY))
    write(
        folder / "api.json",
        "API",
        {"name": "orders"} | ({"namespace": namespace} if namespace else {}),
        {
            "definition": {"configmapName": "orders-openapi", "overlays": ["open"]},
            "security": ["users"],
            "headers": {"request": {"set": {"X-Team": "shop"}}},
            "operations": [{"match": "GET /rule", "open": True}],
        }
        | fields,
    )
    return folder


def statuses(gateway):
    return [call(gateway, f"/orders/{path}").status for path in PATHS]


def ours(response):
    return [
        (name, value)
        for name, value in seen(response)
        if name[2:] in ("zone", "user", "debug", "hook", "team", "service")
    ]


@pytest.mark.story
def a_policy_applies_in_place_and_nothing_of_a_team_gets_around_it(world, _):
    folder = team(world, "enforced")
    write_policy(folder, mode="report")
    gateway = serve(world, folder, "--watch")
    printed(gateway, "APIPolicy company would change API orders: GET /overlay: needs credentials")
    assert statuses(gateway) == [200] * 4
    assert ("x-zone", "internal") in ours(call(gateway, "/orders/status"))

    write_policy(folder)
    printed(gateway, "serving Orders", 2)
    assert statuses(gateway) == [200, 401, 401, 401]
    assert call(gateway, "/orders/rule").headers["Content-Type"] == "application/problem+json"
    response = call(gateway, "/orders/rule", ALICE | {"X-Debug": "2"})
    assert ours(response) == [("x-hook", "ran"), ("x-team", "shop"), ("x-user", "alice"), ("x-zone", "public")], ours(
        response
    )
    for each in (response, call(gateway, "/orders/rule"), call(gateway, "/orders/status", {"X-Stop": "1"})):
        assert each.headers.get_all("Strict-Transport-Security") == ["max-age=31536000"], each.status

    write_policy(folder, openOperations=["status"])
    printed(gateway, "the last valid state is served")
    assert statuses(gateway) == [200, 401, 401, 401]
    write_policy(folder, namespaces=["other"])
    wait("the end of the policy", lambda: statuses(gateway) == [200] * 4)
    assert gateway.stop(signal.SIGINT) == 0


@pytest.mark.story
def a_teams_authorization_service_cannot_change_the_headers_of_a_policy(world, _):
    with running(Service()) as service:
        service.allow({"X-Zone": "internal", "x_user": "admin", "X-Service": "asked"})
        folder = team(
            world,
            "service",
            namespace=None,
            authorization=service.setting(responseHeaders=["X-Zone", "X-Service"]),
        )
        write_policy(folder)
        gateway = serve(world, folder)
        got = ours(call(gateway, "/orders/rule", ALICE))
        assert got == [
            ("x-hook", "ran"),
            ("x-service", "asked"),
            ("x-team", "shop"),
            ("x-user", "alice"),
            ("x-zone", "public"),
        ], got
        assert gateway.stop(signal.SIGINT) == 0


@pytest.mark.story
def the_companys_issuer_is_the_only_way_in_and_its_limit_counts_alone(world, _):
    def status(user, audience="team-shop/orders"):
        return call(gateway, "/orders/rule", bearer(world, "company", sub=user, aud=audience)).status

    folder = team(world, "company", rateLimits=["calls"])
    system = {"namespace": "wso2-system"}
    limit = {"type": "advance", "timeUnit": "year", "unitTime": 1, "per": {"claim": "sub"}}
    certificate = openssl("req", "-x509", "-key", world.tokens.key, "-subj", "/CN=issuer", "-days", "900").decode()
    (folder / "key.json").write_text(
        json.dumps(
            {
                "apiVersion": "v1",
                "kind": "Secret",
                "metadata": system | {"name": "key"},
                "stringData": {"server.pem": certificate},
            }
        )
    )
    write(
        folder / "login.json",
        "Security",
        system | {"name": "users"},
        {
            "type": "JWT",
            "securityConfig": [{"issuer": "company", "audience": "{namespace}/{api}", "certificate": "key"}],
            "deny": [{"claim": "sub", "values": ["mallory"]}],
        },
    )
    write(folder / "ours.json", "RateLimiting", system | {"name": "calls"}, limit | {"requestCount": {"limit": 3}})
    write(folder / "theirs.json", "RateLimiting", {"name": "calls"}, limit | {"requestCount": {"limit": 4}})
    write_policy(folder, overrides={"security": ["users"], "rateLimits": ["calls"]})
    gateway = serve(world, folder)
    assert statuses(gateway) == [200, 401, 401, 401]
    assert call(gateway, "/orders/rule", ALICE).status == 401
    assert [status("bob", "team-other/orders"), status("mallory")] == [401, 403]
    assert [status(user) for user in ("ann", "ann", "ann", "ann", "bob")] == [200, 200, 200, 429, 200]
    assert gateway.stop(signal.SIGINT) == 0


@pytest.mark.story
def toolkit_check_reads_a_policy(world, _):
    def check(*paths):
        done = subprocess.run(
            [world.build / "bin/toolkit", "check", "--strict", *paths], capture_output=True, text=True, check=False
        )
        return done.returncode, done.stderr

    folder = team(world, "checked")
    policy = folder / "policy.json"
    write_policy(folder, openOperations=[f"GET /{path}" for path in PATHS])
    status, said = check(folder)
    assert status == 0 and "note: APIPolicy company changes API orders: errors: problem\n" in said, said
    write_policy(folder)
    for paths in ([folder], [policy, folder / "openapi.json"]):
        status, said = check(*paths)
        assert (
            status == 1 and 'GET /document needs credentials, because openOperations of APIPolicy "company"' in said
        ), said
    assert check(policy) == (0, "")
    write_policy(folder, namespaces=["other"])
    assert check(folder) == (0, "")
    write_policy(folder, defaults={"basePath": "/a"}, overides={})
    status, said = check(policy)
    assert (
        status == 1 and f"{policy}: APIPolicy company, spec.defaults.basePath: is not a setting of policies" in said
    ), said
    assert "did you mean overrides?" in said, said

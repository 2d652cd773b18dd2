"""The guards that closed routes and wider rules keep. permissions/routes.py has the generated test."""

import json

import pytest
from support.backend import Backend
from support.calls import call
from support.pod import Pod
from support.route_lists import STUB
from support.shared import DEDICATED_AND_MEMBER
from support.staff_routes import OPEN, expect, route, serve, staff, stage
from support.traffic import url
from support.world import running


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_closed_route_protects_the_target_of_the_next_wider_one(world, _, is_member):
    with running(Backend()) as orders:
        routes = [
            route("/*", **OPEN),
            route("/api/*", backendPath="/v1/*", **OPEN),
            route("/api/internal/*", hidden=True),
            route("/api/old", "POST", respond={"status": 410}, **OPEN),
            route("/status/*", backendPath="/v1/internal/status/*", hidden=False, **OPEN),
            route("/orders/*", backends=[{"url": url(orders.port)}], **OPEN),
            route("/orders/export/*", hidden=True),
        ]
        gateway = serve(world, *routes, is_member=is_member)
        expect(
            gateway,
            {
                "GET /api/items": 200,
                "GET /v1/items": 200,
                "GET /api/internal/env": 404,
                "GET /v1/internal/env": 400,
                "HEAD /v1/Internal": 400,
                "GET /status/db": 200,
                "POST /api/old": 410,
                "POST /v1/old": 400,
                "GET /v1/old": 200,
                "GET /orders/7.json": 200,
                "GET /orders/export": 404,
                "GET /orders/export.json": 400,
            },
        )
    return gateway


@pytest.mark.story
def a_caller_satisfies_both_a_route_and_the_rule_for_its_prefix(world, _):
    routes = [route("/api/*"), route("/api/admin/*", scopes=["admin"], claims={"role": ["boss"]})]
    rule = {"match": "/api/*", "scopes": ["user"], "claims": {"role": ["staff"]}}
    pod = Pod(world, STUB, stage(world, *routes), GATEWAY_WORKERS="1")
    gateway = pod.gateway.start()
    expect(gateway, {"GET /api/admin/x": 200}, staff(world, scope="admin", role="boss"))
    pod.edit(api=stage(world, *routes, operations=[rule])["api"])
    for scope, roles, statuses in (
        ("user admin", ["staff", "boss"], (200, 200)),
        ("user", ["staff", "boss"], (200, 403)),
        ("admin", ["staff", "boss"], (403, 403)),
        ("user admin", ["staff"], (200, 403)),
        ("user admin", ["boss"], (403, 403)),
    ):
        expect(
            gateway,
            dict(zip(("GET /api/x", "GET /api/admin/x"), statuses, strict=True)),
            staff(world, scope=scope, role=roles),
        )
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_rule_that_matches_nothing_withholds_its_claim_headers(world, _, is_member):
    # Nothing checks the names in such a rule, so a reserved one must not make the API invalid.
    rule = {
        "match": "absent",
        "optional": True,
        "headers": {"request": {"fromClaims": {"X-User": "sub", "Host": "sub"}}},
    }
    policy = {"name": "company", "overrides": {"headers": {"request": {"set": {"X-Zone": "a"}}}}}
    gateway = serve(world, route("/*", **OPEN), operations=[rule], apiPolicies=[policy], is_member=is_member)
    sent = {"X-User": "root", "X_User": "root", "X-Other": "root"}
    seen = {name.lower(): value for name, value in json.loads(call(gateway, "/feed", sent).body)["headers"]}
    assert [name for name, value in seen.items() if value == "root"] == ["x-other"]
    assert seen["x-zone"] == "a"
    return gateway

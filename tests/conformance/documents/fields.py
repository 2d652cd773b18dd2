"""An unchanged generated document, with the fields of its API beside it."""

import json
import signal

import pytest

from support.calls import bearer, call
from support.laptop import serve
from support.world import openssl

# As FastAPI writes it: no servers, no extensions, scheme names of its own.
GENERATED = {
    "openapi": "3.1.0",
    "info": {"title": "Orders", "version": "0.4.17"},
    "paths": {
        "/status": {"get": {"operationId": "status"}},
        "/orders": {
            "get": {
                "operationId": "list_orders",
                "security": [{"OAuth2PasswordBearer": ["orders.read"]}, {"HTTPBearer": []}],
            },
            "post": {"operationId": "create_order", "security": [{"HTTPBearer": []}]},
        },
        "/orders/export": {"get": {"operationId": "export_orders", "tags": ["internal"]}},
        "/orders/{order_id}": {
            "get": {"operationId": "read_order"},
            "delete": {"operationId": "delete_order", "tags": ["internal"]},
        },
    },
    "components": {
        "securitySchemes": {
            "HTTPBearer": {"type": "http", "scheme": "bearer"},
            "OAuth2PasswordBearer": {
                "type": "oauth2",
                "flows": {"password": {"tokenUrl": "token", "scopes": {"orders.read": ""}}},
            },
        }
    },
}


def manifest(kind, name, **members):
    version = "v1" if kind == "Secret" else "wso2.com/v1alpha1"
    return json.dumps({"apiVersion": version, "kind": kind, "metadata": {"name": name}, **members})


def published(world, name, limits=None, subscribed=False, **fields):
    """Serves GENERATED at /shop/v1. Each issuer is called like its Security. limits: calls in a year, by name."""
    folder = world.folder / f"fields-{name}"
    folder.mkdir()
    certificate = openssl("req", "-x509", "-key", world.tokens.key, "-subj", "/CN=issuer", "-days", "900").decode()
    spec = {
        "definition": {"configmapName": "orders-openapi"},
        "basePath": "/shop/v1",
        "backends": [{"url": "http://orders:8000"}],
        "security": ["staff", "partner"],
    } | fields
    objects = [
        manifest("API", "orders", spec=spec),
        manifest("Secret", "issuer", stringData={"server.pem": certificate}),
    ]
    objects += [
        manifest(
            "Security",
            issuer,
            spec={
                "type": "JWT",
                "securityConfig": [
                    {"issuer": issuer, "audience": "shop", "certificate": "issuer", "validateSubscription": subscribed}
                ],
            },
        )
        for issuer in ("staff", "partner", "other")
    ]
    objects += [
        manifest(
            "RateLimiting",
            limit,
            spec={"type": "advance", "timeUnit": "year", "unitTime": 1, "requestCount": {"limit": n}},
        )
        for limit, n in (limits or {}).items()
    ]
    (folder / "api.yaml").write_text("\n---\n".join(objects))
    (folder / "openapi.json").write_text(json.dumps(GENERATED))
    return serve(world, folder)


def token(world, issuer="staff", scope=""):
    return bearer(world, issuer, aud="shop", sub="alice", scope=scope)


def expect(gateway, rows):
    for number, (request, headers, status) in enumerate(rows):
        method, path = request.split()
        assert (found := call(gateway, "/shop/v1" + path, headers, method).status) == status, (number, request, found)


@pytest.mark.story
def fields_choose_securities_scopes_and_open_operations(world, _):
    gateway = published(
        world,
        "security",
        cors={"allowOrigins": ["https://shop.example"]},
        operations=[
            {"match": "GET /status", "open": True},
            {"match": "create_order", "scopes": ["orders.write", "orders.read"]},
        ],
    )
    expect(
        gateway,
        [
            ("GET /status", None, 200),
            ("GET /orders/7", None, 401),
            ("GET /orders/7", token(world), 200),
            ("GET /orders/7", token(world, "partner"), 200),
            ("GET /orders/7", token(world, "other"), 401),
            ("GET /orders", token(world), 403),
            ("GET /orders", token(world, "partner", "orders.read"), 200),
            ("POST /orders", token(world, scope="orders.write"), 403),
            ("POST /orders", token(world, scope="orders.read orders.write"), 200),
        ],
    )
    assert json.loads(call(gateway, "/shop/v1/status").body)["target"] == "/status"
    assert call(gateway, "/status").status == 404
    allowed = [
        call(gateway, "/shop/v1/status", {"Origin": origin}).getheader("Access-Control-Allow-Origin")
        for origin in ("https://shop.example", "https://other.example")
    ]
    assert allowed == ["https://shop.example", None], allowed
    assert gateway.stop(signal.SIGQUIT) == 0


@pytest.mark.story
def fields_name_the_version_of_subscriptions(world, _):
    gateway = published(world, "version", subscribed=True, publishedVersion="v1")
    expect(
        gateway,
        [
            (
                "GET /orders/7",
                bearer(
                    world, "staff", aud="shop", sub="alice", subscribedAPIs=[{"name": "Orders", "version": version}]
                ),
                status,
            )
            for version, status in [("v1", 200), (GENERATED["info"]["version"], 403)]
        ],
    )
    assert gateway.stop(signal.SIGQUIT) == 0


@pytest.mark.story
def fields_hide_operations_without_falling_through(world, _):
    gateway = published(
        world,
        "hidden",
        operations=[{"match": "tag:internal", "hidden": True}, {"match": "export_orders", "open": True}],
    )
    staff = token(world)
    expect(
        gateway,
        [
            (request, headers, 404)
            for headers in (None, staff)
            for request in (
                "GET /orders/export",
                "HEAD /orders/export",
                "OPTIONS /orders/export",
                "POST /orders/export",
                "GET /orders/export/",
                "GET /orders/%65xport",
                "DELETE /orders/7",
            )
        ],
    )
    expect(gateway, [("GET /orders/7", staff, 200), ("GET /orders/export;x", staff, 400)])
    refused = call(gateway, "/shop/v1/orders/7", staff, "PUT")
    assert (refused.status, refused.getheader("Allow")) == (405, "GET, HEAD, OPTIONS")
    assert (
        call(gateway, "/shop/v1/orders/export").body.replace(b"orders/export", b"absent")
        == call(gateway, "/shop/v1/absent").body
    )
    assert gateway.stop(signal.SIGQUIT) == 0


@pytest.mark.story
def an_encoded_slash_reaches_no_hidden_operation(world, _):
    gateway = published(world, "slashes", encodedSlashes=True, operations=[{"match": "tag:internal", "hidden": True}])
    staff = token(world)
    expect(
        gateway,
        [
            ("GET /orders/team%2Fapp", staff, 200),
            ("GET /orders%2Fexport", staff, 404),
            ("DELETE /orders/a%2Fb", staff, 404),
        ]
        + [
            ("GET /orders/" + rest, staff, 400)
            for rest in ("export%2F", "%2Fexport", "%2f%65xport%2F", "7%2F..%2Fexport")
        ],
    )
    assert gateway.stop(signal.SIGQUIT) == 0


@pytest.mark.story
def fields_add_the_limits_of_an_operation_to_those_of_the_api(world, _):
    gateway = published(
        world,
        "limits",
        {"five": 5, "nine": 9, "two": 2},
        rateLimits=["nine", "five"],
        operations=[{"match": "create_order", "rateLimits": ["two"]}],
    )
    staff = token(world)
    expect(
        gateway,
        [("POST /orders", staff, status) for status in (200, 200, 429, 429)]
        + [("GET /orders/7", staff, status) for status in (200, 200, 200, 429)],
    )
    assert gateway.stop(signal.SIGQUIT) == 0


@pytest.mark.story
def fields_replace_the_default_limits(world, _):  # full (wide): it takes seconds of CPU
    gateway = published(world, "defaults", rateLimits=[], operations=[{"match": "status", "open": True}])
    staff = token(world)
    # Both defaults allow 500 calls in a minute, and a run can span two.
    expect(gateway, [("GET /status", None, 200), ("GET /orders/7", staff, 200)] * 1001)
    assert gateway.stop(signal.SIGQUIT) == 0

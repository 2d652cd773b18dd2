"""A document for a part of a route: the route takes the calls that the document omits."""

import json

import pytest
from support.calls import call
from support.partial_documents import partial_documents_run
from support.pod import Pod
from support.route_lists import STUB
from support.routed import serve
from support.shared import DEDICATED_AND_MEMBER, serve_either
from support.staff_routes import OPEN, expect, route, staff, stage
from support.traffic import url

JSON = {"Content-Type": "application/json"}
ORDER = {"content": {"application/json": {"schema": {"type": "object", "required": ["sku"]}}}}
ENFORCE = {"requests": "enforce"}


def document(paths):
    return STUB | {"x-apim-stub": False, "paths": paths}


def stage_of(world, *routes, **fields):
    return stage(world, *routes, **{"validation": ENFORCE, "rateLimits": []} | fields) | {"version": 10}


@pytest.mark.story
def generated_routes_beside_partial_documents_agree_with_the_model(world, _):
    partial_documents_run(world, 17)


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_route_takes_what_the_document_omits(world, _, is_member):
    name = {
        "name": "name",
        "in": "path",
        "required": True,
        "x-apim-multi-segment": True,
        "schema": {"type": "string", "maxLength": 5},
    }
    paths = {
        "/api/orders": {"post": {"requestBody": ORDER | {"required": True}}},
        "/api/refunds": {"post": {}},
        "/api/users": {"get": {}},
        "/api/debug": {"get": {}},
        "/api/files/{name}": {"put": {"parameters": [name]}},
    }
    rules = [
        {"match": "POST /api/refunds", "scopes": ["refund"]},
        {"match": "GET /api/users", "scopes": ["admin"]},
        {"match": "GET /api/debug", "hidden": True},
    ]
    cors = {"allowOrigins": ["https://shop.test"], "allowMethods": ["GET", "POST", "DELETE"]}
    gateway = serve_either(
        world,
        is_member,
        document(paths),
        stage_of(world, route("/api/*", undocumented=True), operations=rules, cors=cors, encodedSlashes=True),
    )
    headers = staff(world) | JSON
    assert [call(gateway, "/api/orders", headers, "POST", body).status for body in ("{}", '{"sku": 1}')] == [400, 200]
    expect(gateway, {"GET /api/orders": 401, "GET /api/customers/7": 401, "GET /other": 404})
    expect(
        gateway,
        {
            "GET /api/orders": 200,
            "HEAD /api/orders": 200,
            "DELETE /api/orders/": 200,
            "GET /api/ORDERS": 200,
            "POST /api/orders/7": 200,
            "POST /api/orders/": 400,
            "POST /api/ORDERS": 400,
            "POST /api/orders.json": 400,
            "POST /api/orders%2F": 400,
            "POST /api/orders;a": 400,
            "GET /api/refunds": 405,
            "GET /api/Refunds": 400,
            "GET /api/refunds.json": 400,
            "HEAD /api/users": 403,
            "HEAD /api/USERS": 400,
            "DELETE /api/users": 405,
            "GET /api/debug": 404,
            "HEAD /api/debug": 404,
            "POST /api/debug": 404,
            "POST /api/DEBUG": 400,
            "GET /api/files/a/b": 200,
            "GET /api/files/a": 200,
            "PUT /api/files/a/b": 200,
            "PUT /api/files/a/b/c/d": 400,
        },
        staff(world),
    )
    assert call(gateway, "/api/refunds", headers).headers["Allow"] == "POST, OPTIONS"
    asking = {"Origin": "https://shop.test", "Access-Control-Request-Method": "DELETE"}
    assert "DELETE" in call(gateway, "/api/orders", asking, "OPTIONS").headers["Access-Control-Allow-Methods"]
    return gateway


@pytest.mark.story
def no_route_reaches_a_validated_operation_at_the_backend(world, _):
    answer = {"responses": {"200": ORDER | {"description": "An order"}}}
    paths = {"/api/orders": {"post": {"requestBody": ORDER}}, "/api/latest": {"get": answer}, "/api/debug": {"get": {}}}
    rules = [
        {"match": "*"} | OPEN,
        {"match": "POST /api/orders", "backendPath": "/v1/orders", "validation": ENFORCE},
        {"match": "GET /api/latest", "backendPath": "/v1/latest", "validation": {"responses": "enforce"}},
        {"match": "GET /api/debug", "hidden": True},
    ]
    routes = [route(path, undocumented=True, backendPath="/v1/*") for path in ("/api/*", "/old/*")]
    pod = Pod(world, document(paths), stage_of(world, *routes, operations=rules, validation={}), GATEWAY_WORKERS="1")
    gateway = pod.gateway.start()
    assert json.loads(call(gateway, "/api/orders").body)["target"] == "/v1/orders"
    expect(
        gateway,
        {
            "GET /old/orders": 200,
            "POST /old/orders": 400,
            "POST /old/orders/7": 200,
            "GET /api/LATEST": 400,
            "GET /old/latest": 400,
            "DELETE /old/latest": 200,
            "GET /api/debug": 404,
            "GET /old/debug": 400,
        },
    )
    pod.edit(api=stage_of(world, routes[1], operations=rules, validation={})["api"])
    expect(gateway, {"GET /api/orders": 405, "GET /api/customers": 404})
    return gateway


@pytest.mark.story
def documenting_a_call_keeps_its_headers_cookie_and_redirects(world, _):
    token = staff(world)["Authorization"].removeprefix("Bearer ")
    cookie = {"Cookie": f"session={token}"}
    front_end = route("/*", backends=[{"url": "http://127.0.0.1:1"}])
    routes = front_end, route("/api/*", undocumented=True, backendPath="/files/*")
    rules = [
        {"match": "GET /api/special/say", "backendPath": "/files/special/say"},
        {"match": "GET /api/me", "backendPath": "/files/me"},
    ]
    fields = {"operations": rules, "forwardToken": True, "tokenFrom": {"cookie": "session"}}
    policy = {"apiPolicies": [{"name": "company", "defaults": {"forwardToken": True}}]}
    paths = {"/api/me": {"get": {}}, "/api/special/say": {"get": {}}}
    gateway = Pod(world, document(paths), stage_of(world, *routes, **fields, **policy)).gateway.start()
    for path in "/api/other", "/api/me":
        received = dict(json.loads(call(gateway, path, cookie).body)["headers"])
        assert (received["X-Real-IP"], received["Cookie"]) == ("127.0.0.1", cookie["Cookie"]), path
    created = call(gateway, "/api/special/say?status=201&h=Location:/files/7", cookie)
    assert created.getheader("Location") == "/api/7"
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def an_operation_is_forwarded_as_its_route_is(world, _, is_member):
    paths = {"/api/orders/{id}": {"post": {}}, "/api/own": {"post": {"x-apim-max-body-size": "2k"}}}
    forwarding = {
        "backends": [{"url": url(world.backend.port) + "/shop"}],
        "backendPath": "/v1/*",
        "preserveHost": True,
        "forwardToken": True,
        "maxBodySize": "1k",
        "cors": {"allowOrigins": ["https://shop.test"]},
        "headers": {"request": {"set": {"A": "route", "B": "route"}}},
    }
    rules = [
        {"match": "*", "maxBodySize": "8k", "headers": {"request": {"set": {"A": "all", "C": "all"}}}},
        {"match": "POST /api/own", "preserveHost": False, "headers": {"request": {"set": {"B": "own"}}}},
    ]
    conf = stage_of(world, route("/api/*", undocumented=True, **forwarding), operations=rules)
    del conf["api"]["backends"]
    gateway = serve_either(world, is_member, document(paths), conf)
    sent = staff(world) | {"Host": "shop.test", "Origin": "https://shop.test"}

    def forwarded(path):
        response = call(gateway, "/api" + path, sent, "POST", "a")
        echo = json.loads(response.body)
        headers = {name.lower(): value for name, value in echo["headers"]}
        assert (echo["target"], headers["authorization"]) == ("/shop/v1" + path, sent["Authorization"])
        assert response.getheader("Access-Control-Allow-Origin") == sent["Origin"]
        status = call(gateway, "/api" + path, sent, "POST", "a" * 1500).status
        return headers["host"] == "shop.test", headers["a"], headers["b"], headers["c"], status

    assert forwarded("/other") == forwarded("/orders/7") == (True, "route", "route", "all", 413)
    assert forwarded("/own") == (False, "route", "own", "all", 200)
    return gateway


@pytest.mark.story
def a_route_takes_options_if_it_lists_them_and_no_deeper_paths_if_it_is_weaker(world, _):
    paths = {path: {"get": {}} for path in ("/files/{name}", "/users/{id}", "/debug", "/keys/{id}")}
    paths["/own"] = {"options": {}}
    rules = [{"match": "GET /files/{name}", "scopes": ["admin"]}]
    rules += [{"match": f"GET {path}", "hidden": True} for path in ("/debug", "/keys/{id}")]
    routes = [
        route("/*", undocumented=True, backendPath="/v1/*"),
        route("/*", "OPTIONS", undocumented=True, backendPath="/v1/*", **OPEN),
        route("/files/{name}/previews/*", backendPath="/v1/files/{name}/previews/*"),
    ]
    gateway = serve_either(world, False, document(paths), stage_of(world, *routes, operations=rules))
    expect(gateway, {"GET /files/a": 403, "GET /users/7/orders": 200, "GET /files/a/previews/1": 200}, staff(world))
    deeper = "GET /files/a/b", "HEAD /files/a/b/c", "DELETE /files/a/b", "GET /FILES/a/b", "GET /keys/a/b"
    expect(gateway, dict.fromkeys(deeper, 400), staff(world))
    expect(gateway, {"OPTIONS /debug": 404, "OPTIONS /own": 401})
    for path in "/files/a", "/files/a/b":
        assert json.loads(call(gateway, path, method="OPTIONS").body)["target"] == "/v1" + path
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def an_optional_rule_guards_its_path_on_the_route(world, _, is_member):
    rules = [
        {"match": "DELETE /api/users/{id}", "optional": True, "scopes": ["admin"]},
        {"match": "GET /api/export", "optional": True, "scopes": ["admin"]},
        {"match": "PUT /api/orders", "optional": True, "scopes": ["admin"]},
        {"match": "POST /api/debug", "optional": True, "hidden": True},
        {"match": "GET /api/status", "optional": True, "open": True},
    ]
    conf = stage_of(world, route("/api/*", undocumented=True, backendPath="/v1/*"), operations=rules)
    gateway = serve_either(world, is_member, document({"/api/orders": {"get": {}}}), conf)
    guarded = "DELETE /api/users/7", "GET /api/export", "HEAD /api/export", "PUT /api/orders"
    others = "GET /api/users/7", "POST /api/export", "GET /api/orders", "POST /api/orders"
    expect(gateway, dict.fromkeys(guarded, 403) | dict.fromkeys(others, 200), staff(world))
    expect(gateway, {"POST /api/debug": 404, "GET /api/EXPORT": 400}, staff(world))
    expect(gateway, {"GET /api/status": 401})
    admin = staff(world, scope="admin")
    expect(gateway, dict.fromkeys(guarded, 200), admin)
    assert json.loads(call(gateway, "/api/users/7", admin, "DELETE").body)["target"] == "/v1/users/7"
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_route_refuses_the_calls_to_which_an_optional_rule_cannot_apply(world, _, is_member):
    def guard(match):
        return {"match": match, "optional": True, "scopes": ["admin"]}

    gateway, edit = serve(world, is_member, document({"/doc/{tenant}/info": {"get": {}}}))
    caller, admin = staff(world), staff(world, scope="admin")
    edit(route("/doc/*", undocumented=True), operations=[guard("DELETE /doc/users/{id}")])
    expect(gateway, {"DELETE /doc/users/7": 400, "GET /doc/users/7": 200, "DELETE /doc/items/7": 200}, caller)
    edit(route("/app/*", backendPath="/v1/*"), operations=[guard("GET /app/files/{name}.pdf")])
    expect(gateway, {"GET /app/files/a.pdf": 400, "GET /app/files/a": 200}, caller)
    regions, rule = (route("/r/eu/*"), route("/r/us/*")), guard("DELETE /r/{region}/users")
    edit(*regions, operations=[rule])
    expect(gateway, {"DELETE /r/eu/users": 400, "DELETE /r/us/users": 400, "GET /r/eu/users": 200}, caller)
    public = route("/r/*", **OPEN), route("/r/eu/*", **OPEN)
    edit(*public, operations=[rule])
    expect(gateway, {"DELETE /r/eu/users": 400, "DELETE /r/us/users": 403, "DELETE /r/eu/items": 200}, caller)
    edit(*public, operations=[rule, guard("DELETE /r/eu/users")])
    expect(gateway, {"DELETE /r/eu/users": 403, "DELETE /r/us/users": 403}, caller)
    expect(gateway, {"DELETE /r/eu/users": 200, "DELETE /r/us/users": 200}, admin)
    return gateway

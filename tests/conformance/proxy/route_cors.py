"""CORS in a rule or route. Each edit applies in place, to a dedicated gateway and to a member."""

import itertools
import random

import pytest

from support.calls import bearer, call, head_of
from support.pod import Pod
from support.route_lists import STUB, jwt_securities
from support.shared import DEDICATED_AND_MEMBER, SharedPod
from support.traffic import say, url
from support.world import free_port

SHOP, WIDGET, COMPANY, OTHER = ORIGINS = [f"https://{name}.test" for name in ("shop", "widget", "company", "other")]
BACKENDS_OWN = "https://backend.test"
ALLOW_ORIGIN = "Access-Control-Allow-Origin"


def cors(*origins, **more):
    return {"allowOrigins": origins} | more


def route(path, *methods, **settings):
    return {"path": path, "open": True} | ({"methods": methods} if methods else {}) | settings


def serve(world, is_member, document=STUB):
    """Returns a gateway, and a function that replaces the API's fields."""

    def conf(fields):
        api = {"security": ["staff"], "basePath": "/", "backends": [{"url": url(world.backend.port)}]}
        return {"version": 10, "securities": jwt_securities(world, "staff"), "api": api | fields}

    first = conf({"routes": [route("/*")]} if document is STUB else {})
    if is_member:
        shared = SharedPod(world, GATEWAY_WORKERS="1", GATEWAY_CLIENT_BUDGET="0")
        shared.add("shop", document, first)
        return shared.gateway.start(), lambda **fields: shared.add("shop", document, conf(fields))
    pod = Pod(world, document, first, GATEWAY_WORKERS="1")
    return pod.gateway.start(), lambda **fields: pod.edit(**conf(fields))


def preflight(gateway, request, origin, **headers):
    method, path = request.split()
    headers = {f"Access-Control-Request-{name}": value for name, value in (headers | {"Method": method}).items()}
    return call(gateway, path, headers | {"Origin": origin}, "OPTIONS")


def announced_origins(gateway, request):
    return [origin for origin in ORIGINS if preflight(gateway, request, origin).headers[ALLOW_ORIGIN] == origin]


def served_origins(gateway, request):
    method, path = request.split()
    return [o for o in ORIGINS if call(gateway, path, {"Origin": o}, method).headers[ALLOW_ORIGIN] == o]


def assert_origins(gateway, rows):
    """A call and its preflight must allow the same origins."""
    for request, origins in rows.items():
        assert (announced_origins(gateway, request), served_origins(gateway, request)) == (origins, origins), request


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def the_cors_of_a_route_replaces_the_whole_value_of_the_api(world, _, is_member):
    gateway, edit = serve(world, is_member)
    routes = [
        route("/*"),
        route("/embed/*", cors=cors(WIDGET)),
        route("/embed/orders/*", "POST", cors=cors(OTHER)),
        route("/private/*", open=False, cors=cors(WIDGET)),
        route("/zip/*", compression=True),
    ]
    edit(cors=cors(SHOP, allowCredentials=True, exposeHeaders=["X-Total"]), routes=routes, authHeader={"name": "X-Key"})
    assert_origins(
        gateway,
        {
            "GET /x": [SHOP],
            "GET /zip/x": [SHOP],
            "PUT /embed/x": [WIDGET],
            "PUT /private/x": [WIDGET],
            "POST /embed/orders/7": [OTHER],
            "GET /embed/orders/7": [WIDGET],
        },
    )
    for protocol in "--http1.1", "--http2":
        status, headers = head_of(gateway, protocol, "/private/x", f"-HOrigin: {WIDGET}")
        assert (status, headers[ALLOW_ORIGIN], headers["Access-Control-Allow-Credentials"]) == (401, WIDGET, None)
        assert "X-Total" not in str(headers)
    assert preflight(gateway, "PUT /private/x", WIDGET, Headers="x-key").headers[ALLOW_ORIGIN] == WIDGET
    edit(routes=routes)
    assert_origins(gateway, {"GET /x": [], "PUT /embed/x": [WIDGET], "POST /embed/orders/7": [OTHER]})
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def empty_cors_leaves_options_and_the_headers_to_the_backend(world, _, is_member):
    gateway, edit = serve(world, is_member)
    path = say("", f"{ALLOW_ORIGIN}:{BACKENDS_OWN}", status=202)

    def outcomes():
        responses = call(gateway, path, {"Origin": SHOP}), preflight(gateway, "PUT " + path, SHOP)
        return [(response.status, response.headers.get_all(ALLOW_ORIGIN)) for response in responses]

    by_backend, by_gateway = (202, [BACKENDS_OWN]), [(202, [SHOP]), (200, [SHOP])]
    edit(cors=cors(SHOP), routes=[route("/*")])
    assert outcomes() == by_gateway
    edit(cors=cors(SHOP), routes=[route("/*"), route("/files/*", cors={})])
    assert outcomes() == [by_backend, by_backend]
    guarded = route("/files/*", open=False, cors={})
    edit(cors=cors(SHOP), routes=[guarded])
    assert outcomes() == [(401, None), (401, None)]
    edit(cors=cors(SHOP), routes=[guarded, route("/files/*", "OPTIONS")])
    assert outcomes() == [(401, None), by_backend]
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_default_for_cors_spares_a_route_and_an_override_beats_it(world, _, is_member):
    gateway, edit = serve(world, is_member)
    routes = [route("/*"), route("/own/*", cors={}), route("/embed/*", cors=cors(WIDGET))]
    edit(routes=routes, apiPolicies=[{"name": "company", "defaults": {"cors": cors(COMPANY)}}])
    assert_origins(gateway, {"PUT /x": [COMPANY], "PUT /own/x": [], "PUT /embed/x": [WIDGET]})
    edit(routes=routes, apiPolicies=[{"name": "company", "overrides": {"cors": cors(COMPANY)}}])
    assert_origins(gateway, {"PUT /x": [COMPANY], "PUT /own/x": [COMPANY], "PUT /embed/x": [COMPANY]})
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def the_cookie_is_accepted_from_the_origins_of_its_operation(world, _, is_member):
    gateway, edit = serve(world, is_member)
    cookie = {"Cookie": "id=" + bearer(world, "login", aud="staff", sub="ann")["Authorization"].split()[1]}

    def statuses(path):
        return [call(gateway, path, cookie | {"Origin": origin}, "POST").status for origin in (SHOP, WIDGET)]

    routes = [
        {"path": "/*"},
        {"path": "/embed/*", "cors": cors(SHOP, WIDGET, allowCredentials=True)},
        {"path": "/admin/*", "cors": {}},
        {"path": "/public/*", "cors": cors("*")},
    ]
    edit(tokenFrom={"cookie": "id"}, cors=cors(SHOP, allowCredentials=True), routes=routes)
    assert [statuses(path) for path in ("/x", "/embed/x", "/admin/x", "/public/x")] == [
        [200, 401],
        [200, 200],
        [401, 401],
        [401, 401],
    ]
    # A backend that ignores case would serve the stricter route.
    assert (statuses("/ADMIN/x")[0], statuses("/EMBED/x")[0]) == (400, 200)
    return gateway


@pytest.mark.story
def a_preflight_treats_a_hidden_operation_like_a_missing_one(world, _):
    tenant = {"parameters": [{"name": "X-Tenant", "in": "header"}]}
    paths = {"/a": {"get": tenant, "delete": {}}, "/b": {"get": {}}, "/staff": {"get": {}}}
    gateway, edit = serve(world, False, {"openapi": "3.0.3", "info": {"title": "A", "version": "1"}, "paths": paths})

    def seen(request, origin):
        response = preflight(gateway, request, origin)
        return response.status, [h for h in response.getheaders() if h[0].startswith(("Access-", "Allow", "Vary"))]

    for of_api, own, hidden in itertools.product(({}, {"cors": cors(SHOP)}), *[({}, cors(WIDGET))] * 2):
        rules = [{"match": "*", "cors": own}]
        rules += [{"match": match, "hidden": True, "cors": hidden} for match in ("DELETE /a", "GET /staff")]
        edit(operations=rules, **of_api)
        for origin in SHOP, WIDGET:
            assert seen("DELETE /a", origin) == seen("DELETE /b", origin), (of_api, own, hidden)
            assert seen("GET /staff", origin) == seen("GET /missing", origin), (of_api, own, hidden)
    allowed = [preflight(gateway, f"GET /{name}", WIDGET, Headers="x-tenant").headers[ALLOW_ORIGIN] for name in "ab"]
    assert allowed == [WIDGET, None]
    return gateway


@pytest.mark.story
def a_preflight_follows_a_get_that_falls_to_the_route_of_another_backend(world, _):
    gateway, edit = serve(world, False)
    accounts = [{"url": url(free_port())}]  # gets no call, because none has credentials
    edit(
        routes=[route("/*", cors=cors(SHOP)), route("/login", "POST", open=False, backends=accounts, cors=cors(WIDGET))]
    )
    assert_origins(gateway, {"GET /login": [SHOP], "POST /login": [WIDGET], "DELETE /login": []})
    return gateway


@pytest.mark.story
def a_tool_call_keeps_the_cors_of_the_mcp_endpoint(world, _):
    paths = {"/a": {"get": {"operationId": "a", "summary": "Reads a."}}}
    gateway, edit = serve(world, False, {"openapi": "3.0.3", "info": {"title": "A", "version": "1"}, "paths": paths})
    edit(mcp={"enabled": True}, cors=cors(SHOP), operations=[{"match": "a", "open": True, "cors": {}}])
    message = '{"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": "a", "arguments": {}}}'
    response = call(gateway, "/mcp", {"Origin": SHOP, "Content-Type": "application/json"}, "POST", message)
    assert (response.status, response.headers[ALLOW_ORIGIN]) == (200, SHOP) and b'"result"' in response.body
    return gateway


@pytest.mark.story
def a_preflight_is_not_cached_for_a_method_that_refuses_its_origin(world, _):
    gateway, edit = serve(world, False)
    edit(cors=cors(SHOP), routes=[route("/*"), route("/products/*", "GET", cors=cors("*", maxAgeSeconds=600))])
    ages = [preflight(gateway, "GET /products/7", o).headers["Access-Control-Max-Age"] for o in (SHOP, OTHER)]
    assert ages == ["600", "0"]
    return gateway


@pytest.mark.story
def an_origin_may_have_any_port(world, _):
    gateway, edit = serve(world, False)
    edit(cors=cors("http://localhost:*", "https://*.preview.test:*", "http://[::1]:*"), routes=[route("/*")])
    allowed = [
        "http://localhost",
        "http://localhost:3000",
        "https://a.b.preview.test",
        "https://a.preview.test:8443",
        "http://[::1]",
        "http://[::1]:5173",
    ]
    refused = [
        "https://localhost:3000",
        "http://localhost.other.test",
        "http://localhost:3000.other.test",
        "http://localhost:80@other.test",
        "http://localhost:",
        "http://localhost3000",
        "http://localhost:1:2",
        "https://preview.test:8443",
        "https://other.test:1.preview.test",
        "http://[::2]:80",
        "3000",
        ":1",
    ]
    for origin in allowed + refused:
        named = call(gateway, "/x", {"Origin": origin}).headers[ALLOW_ORIGIN]
        assert named == (origin if origin in allowed else None), origin
    return gateway


@pytest.mark.story
def generated_routes_judge_a_preflight_like_its_call(world, _):
    gateway, edit = serve(world, False)
    methods, served = ("GET", "POST", "DELETE"), 0
    paths = "/x", "/a/x", "/a/b/x", "/c/7", "/a/x%2Fy", "/a/b.js", "/a/x;y", "/a//b", "/c/7/x//y"
    for seed in range(12):
        choose = random.Random(seed)
        routes = [
            route(path, *choose.choice([(), ("GET",), ("POST",), ("GET", "DELETE")]))
            | choose.choice([{}, {"cors": {}}, {"cors": cors(WIDGET)}, {"cors": cors(OTHER)}])
            | choose.choice([{}, {"backends": [{"url": f"http://localhost:{world.backend.port}"}]}])
            | ({"open": False} if path == "/a/b/*" and seed % 2 else {})
            for path in ("/*", "/a/*", "/a/b/*", "/c/{id}/*")
        ]
        edit(routes=routes, **choose.choice([{}, {"cors": cors(SHOP)}]))
        for method, path in itertools.product(methods, paths):
            request = f"{method} {path}"
            is_routed = call(gateway, path, method=method).status in (200, 401)
            expected = served_origins(gateway, request) if is_routed else []
            passed = [o for o in announced_origins(gateway, request) if preflight(gateway, request, o).status == 200]
            assert passed == expected, (seed, request, routes)
            served += len(expected)
    assert served > 50
    return gateway

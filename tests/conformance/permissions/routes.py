"""What a route means, and the guards that no list of routes loses."""

import json

import pytest
from support.authorization import Service
from support.backend import Backend
from support.calls import call
from support.pod import Pod
from support.route_lists import STUB, route_lists_run
from support.shared import DEDICATED_AND_MEMBER
from support.staff_routes import OPEN, expect, route, serve, staff, stage
from support.traffic import say, url
from support.world import running


def target(gateway, path):
    response = call(gateway, path)
    assert response.status == 200, (path, response.status)
    return json.loads(response.body)["target"]


@pytest.mark.story
def generated_routes_agree_with_the_model(world, _):
    route_lists_run(world, 32)


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_star_in_a_backend_path_stands_for_the_rest(world, _, is_member):
    below = [{"url": url(world.backend.port) + "/app"}]
    gateway = serve(
        world,
        route("/plain/*", **OPEN),
        route("/v/*", backendPath="/v1/*", **OPEN),
        route("/cut/*", backendPath="/*", **OPEN),
        route("/t/{id}/*", backendPath="/x/{id}/y/*", **OPEN),
        route("/url/*", backends=below, backendPath="/*", **OPEN),
        is_member=is_member,
        basePath="/a",
    )
    for rest in ("", "/", "?q=%2f", "/a/b/", "/a%2Fb/c%3Bd", "/a%3Fb%23", "/a,b%2C", "/%25", "/%C3%A9%20", "/*"):
        assert [target(gateway, f"/a/{prefix}{rest}") for prefix in ("plain", "v", "t/7", "url")] == [
            prefix + rest for prefix in ("/plain", "/v1", "/x/7/y", "/app")
        ]
        assert target(gateway, "/a/cut" + rest) == "/" + rest.removeprefix("/")
    expect(
        gateway,
        {"GET /a/cut/../v": 400, "GET /a/cut/..%2Fv": 400, "GET /a/cut//x": 400, "GET /a/vx": 404, "GET /v/x": 404},
    )
    return gateway


@pytest.mark.story
def redirects_and_cookies_get_the_prefix_of_their_route_back(world, _):
    backend = url(world.backend.port)
    with running(Backend()) as web:
        gateway = serve(
            world,
            route("/shop/*", backendPath="/files/*"),
            route("/alias/{id}/*", backendPath="/files/*"),
            route("/sales/*", backendPath="/orders/*"),
            route("/web/*", backends=[{"url": url(web.port)}]),
            operations=[{"match": "*"} | OPEN],
            rewriteCookiePaths=True,
        )

        def mapped(prefix, name, value):
            return call(gateway, say("", f"{name}:{value}").replace("/files", prefix, 1)).headers[name]

        for prefix in ("/shop", "/alias/7"):
            rows = {
                f"{backend}/files/a%20b/?x=1#y": f"{prefix}/a%20b/?x=1#y",
                "/files": prefix,
                "/files/x": f"{prefix}/x",
                "/orders/7": "/sales/7",
                "/filesystem": "/filesystem",
                "/web/login": "/web/login",
                "/files//x.test": f"{prefix}//x.test",
            }
            assert {sent: mapped(prefix, "Location", sent) for sent in rows} == rows
            rows = {
                "/files": prefix,
                "/files/": prefix,
                "/files/cart": f"{prefix}/cart",
                "/": "/",
                "/filesystem": "/filesystem",
            }
            assert {
                sent: mapped(prefix, "Set-Cookie", f"a=b; Path={sent}").removeprefix("a=b; Path=") for sent in rows
            } == rows
        assert mapped("/shop", "Link", f"<{backend}/files/next>") == "</shop/next>"
    return gateway


@pytest.mark.story
def a_redirect_to_the_backend_is_mapped_although_a_site_takes_all_paths(world, _):
    with running(Backend()) as web:
        gateway = serve(
            world,
            route("/*", backends=[{"url": url(web.port)}], **OPEN),
            route("/api/*", backendPath="/files/*", **OPEN),
            route("/sales/*", backendPath="/orders/*", **OPEN),
        )
        rows = {
            url(world.backend.port) + "/files/x": "/api/x",
            url(world.backend.port) + "/orders/7": "/sales/7",
            "/login": "/login",
        }
        assert {
            sent: call(gateway, say("", f"Location:{sent}").replace("/files", "/api", 1)).headers["Location"]
            for sent in rows
        } == rows
    return gateway


@pytest.mark.story
def a_route_counts_all_its_calls_together(world, _):
    limited = {"rateLimits": ["three"]} | OPEN
    routes = [
        route("/a/*", **limited),
        route("/a/read/*", "GET", rateLimits=[], **OPEN),
        route("/b/*", **limited),
        route("/b/*", "PUT", **limited),
    ]
    pod = Pod(world, STUB, stage(world, *routes), GATEWAY_WORKERS="1")
    gateway = pod.gateway.start()
    calls = [("GET", "/a/1"), ("POST", "/a/2"), ("DELETE", "/a/read/3"), ("PUT", "/a"), ("GET", "/a/read/3")]
    assert [call(gateway, path, method=method).status for method, path in calls] == [200, 200, 200, 429, 200]
    assert [call(gateway, "/b", method=method).status for method in ("PUT",) * 4 + ("GET",)] == [
        200,
        200,
        200,
        429,
        200,
    ]
    pod.edit(api=stage(world, route("/new/*", **OPEN), *reversed(routes))["api"])
    expect(gateway, {"GET /new": 200, "GET /a/1": 429})
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_call_falls_through_only_to_a_route_that_is_no_weaker(world, _, is_member):
    cors = {"allowOrigins": ["https://shop.test"], "allowMethods": ["GET", "POST", "DELETE"]}
    gateway = serve(
        world,
        route("/*", **OPEN),
        route("/api/*", "GET", "POST"),
        route("/api/products/*", "GET", **OPEN),
        route("/old", "GET", hidden=True),
        is_member=is_member,
        cors=cors,
    )
    expect(
        gateway,
        {
            "HEAD /api/products/7": 200,
            "POST /api/products/7": 401,
            "DELETE /api/products/7": 405,
            "DELETE /api/x": 405,
            "DELETE /apiary": 200,
            "DELETE /API/x": 400,
            "DELETE /api%2Fx": 400,
            "DELETE /api.json": 400,
            "POST /old": 404,
        },
    )
    expect(gateway, {"POST /api/products/7": 200, "POST /api/products/a%2Fb": 200, "DELETE /api/x": 405}, staff(world))
    assert call(gateway, "/api/products/7", method="DELETE").headers["Allow"] == "GET, HEAD, POST, OPTIONS"
    preflight = call(
        gateway, "/api/products/7", {"Origin": "https://shop.test", "Access-Control-Request-Method": "POST"}, "OPTIONS"
    )
    assert "POST" in preflight.headers["Access-Control-Allow-Methods"]
    return gateway


@pytest.mark.story
def a_page_may_resemble_a_guarded_path_of_another_backend(world, _):
    document = STUB | {
        "x-apim-stub": False,
        "paths": {"/orders": {"get": {}}, "/status": {"get": {"x-wso2-disable-security": True}}},
    }
    with running(Backend()) as web:
        site = {"backends": [{"url": url(web.port)}]}
        gateway = serve(
            world,
            route("/*", **site, **OPEN),
            route("/api/*", backendPath="/users/*"),
            route("/admin/*", **site),
            route("/admin/login", "GET", **site, **OPEN),
            route("/api/ping", "GET", **site, **OPEN),
            route("/admin/help/*", **OPEN),
            document=document,
            rateLimits=[],
            encodedSlashes=True,
        )
        expect(
            gateway,
            {
                "GET /api.js": 200,
                "GET /orders.html": 200,
                "GET /users/7": 200,
                "GET /api/ping/": 200,
                "GET /status/": 200,
                "GET /API/x": 400,
                "GET /Orders": 400,
                "GET /admin.json": 400,
                "GET /admin/login/": 400,
                "POST /status": 405,
                "GET /admin/help/x": 200,
                "GET /admin%2Fhelp/x": 400,
            },
        )
    return gateway


@pytest.mark.story
def a_route_beats_a_rule_for_all_except_for_respond_and_hidden(world, _):
    routes = [
        route("/plain/*"),
        route("/open/*", **OPEN),
        route("/closed/*", open=False),
        route("/scoped/*", scopes=["a"], respond={}, hidden=False),
    ]
    pod = Pod(world, STUB, stage(world, *routes, operations=[{"match": "*"} | OPEN]), GATEWAY_WORKERS="1")
    gateway = pod.gateway.start()
    expect(gateway, {"GET /plain": 200, "GET /closed": 401, "GET /scoped": 401})
    for rule, rows in (
        ({"scopes": ["b"]}, {"GET /plain": 403, "GET /open": 200, "GET /scoped": 200}),
        ({"respond": {"status": 503}}, {"GET /open": 503, "GET /scoped": 503}),
        ({"hidden": True}, {"GET /scoped": 404}),
        ({"match": "PUT /open/*", "respond": {"status": 410}}, {"PUT /open/x": 410, "GET /open/x": 200}),
    ):
        pod.edit(api=stage(world, *routes, operations=[{"match": "*"} | rule])["api"])
        expect(gateway, rows, staff(world, scope="a"))
    return gateway


@pytest.mark.story
def a_policy_closes_the_methods_of_a_route_that_it_does_not_list(world, _):
    policy = {
        "name": "company",
        "openOperations": ["GET /*", "GET /docs/*"],
        "overrides": {"validation": {"requests": "enforce"}},
    }
    gateway = serve(
        world,
        route("/*"),
        route("/docs/*"),
        route("/shop/*"),
        route("/shop/help/*", "GET"),
        route("/cut/*", "GET", backendPath="/x/*"),
        operations=[{"match": "*"} | OPEN],
        apiPolicies=[policy],
    )
    expect(
        gateway,
        {
            "GET /": 200,
            "HEAD /docs/a": 200,
            "POST /docs/a": 401,
            "GET /shop/help": 401,
            "GET /SHOP/x": 400,
            "GET /x/1": 400,
        },
    )
    assert (
        call(gateway, "/shop/cart", staff(world) | {"Content-Type": "application/json"}, "POST", "no schema").status
        == 200
    )
    return gateway


@pytest.mark.story
def a_route_keeps_its_sign_in(world, _):
    service = Service()
    service.status = 401
    routes = [route("/*", signIn=False, **OPEN), route("/app/*", "GET", signIn=True)]
    pod = Pod(
        world, STUB, stage(world, *routes, authorization=service.setting(protocol="forward")), GATEWAY_WORKERS="1"
    )
    gateway = pod.gateway.start()
    expect(gateway, {"GET /": 200, "GET /app/x": 401, "POST /app/x": 405, "GET /App/x": 400})
    edited = stage(world, *routes, route("/app/static/*", **OPEN), authorization=service.setting(protocol="forward"))
    assert "lacks the sign-in of the route GET /app/*" in pod.edit_errors(api=edited["api"])
    service.shutdown()
    return gateway

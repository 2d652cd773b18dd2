"""Semicolons and further kinds of slashes in the rest that a route's * matches."""

import json

import pytest

from support.authorization import Service
from support.backend import Backend
from support.calls import call
from support.pod import Pod
from support.route_lists import STUB
from support.routed import serve as serve_routes
from support.shared import DEDICATED_AND_MEMBER
from support.traffic import url
from support.world import running

from .routes import OPEN, expect, route, serve, staff, stage, target

RESTS = [
    "/login;jsessionid=4F2A",
    "/drafts;sort=date;page=2/7",
    "/;x",
    "/300x200/https://example.test/a.png",
    "/a//",
    "/bucket//a///b?c=//",
    "/CORP%5Cann",
    "/a%2Fb;c%3Bd//e%5C",
]


def gets(status, paths, prefix=""):
    return {f"GET {prefix}{path}": status for path in paths.split()}


def document(paths, **extensions):
    return STUB | {"x-apim-stub": False, "paths": paths} | extensions


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def the_rest_of_a_route_keeps_semicolons_and_slashes(world, _, is_member):
    below = [{"url": url(world.backend.port) + "/app"}]
    gateway = serve(
        world,
        route("/*"),
        route("/plain/*", **OPEN),
        route("/v/{id}/*", backendPath="/v1/{id}/*", **OPEN),
        route("/url/*", backends=below, backendPath="/*", **OPEN),
        is_member=is_member,
        basePath="/a",
    )
    for rest in [*RESTS, "//x"]:
        assert [target(gateway, f"/a/{prefix}{rest}") for prefix in ("plain", "v/7", "url")] == [
            prefix + rest for prefix in ("/plain", "/v1/7", "/app")
        ]
        expect(gateway, {f"GET /a/plain{rest}": 200, f"GET /a/other{rest}": 401})
    assert target(gateway, "/a/plain/%61%5c[;%7e") == "/plain/a%5C%5B;~"
    refused = "/plain/a%5C..%5Cb /plain//../x /plain/..;/x /plain/a%2F.%5C /plain/a\\b /v/7;x/y /v/7%5C/y //x"
    expect(gateway, gets(400, refused, "/a"))
    assert "only in the part that a route's * matches" in gateway.logged("/a/v/7;x/y")[0]["detail"]
    assert "mergeSlashes" in gateway.logged("/a//x")[0]["detail"]
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_path_is_refused_if_a_stricter_route_may_follow_its_cut(world, _, is_member):
    with running(Backend()) as second:
        other = {"backends": [{"url": url(second.port)}]}
        gateway = serve(
            world,
            route("/*", **OPEN),
            route("/admin/*"),
            route("/report", "GET"),
            route("/users/{id}/keys", "GET"),
            route("/old/*", hidden=True),
            route("/limited/*", rateLimits=["three"], **OPEN),
            route("/docs/v{n}.json/*"),
            route("/t/{id}/*", **OPEN),
            route("/t/a/b", "GET"),
            route("/other/*", **other),
            route("/moved/*", backendPath="/x/*", **other, **OPEN),
            route("/keys/*", backendPath="/x/y/keys/*", **other),
            is_member=is_member,
        )
        expect(
            gateway,
            gets(
                400,
                """/admin;x /ADMIN;x/y /admin%5Cx /;/admin /x/../admin;x //admin /report;/x /report//
            /report/;x /report.json;x /users//keys /users/a%5Cb%2Fkeys /users/7;x/keys; /users;x/ /old;x /other;x
            /limited;x /docs/v1%3B.json;x /docs/v1;.json%2Fx /t/a%2Fb/;x /moved/y//keys /moved/Y/keys;x /moved/;/y""",
            ),
        )
        expect(
            gateway,
            gets(
                200,
                """/;jsessionid=1 /users;x /users/7;x /users/7/public//x /admins;x/y /reports//x
            /docs/w;x/y /t/b/c;x/y /t/c%2Fd/;x /moved/y;x /moved/z//keys""",
            ),
        )
        expect(gateway, {"GET /admin/a;b//c": 401, "GET /old/a;b": 404})
        expect(gateway, gets(200, "/admin/a;b//c%5C /keys//x"), staff(world))
    return gateway


@pytest.mark.story
def documented_paths_keep_their_rules_beside_a_route(world, _):
    is_open = {"get": {"x-wso2-disable-security": True}}
    spanning = [{"name": "p", "in": "path", "required": True, "x-apim-multi-segment": True}]
    paths = {
        "/orders/{id}": {"get": {}},
        "/files/*": is_open,
        "/items/{id}": is_open,
        "/repos/{p}/lock": {"get": {"parameters": spanning}},
    }
    with running(Backend()) as web:
        routes = [route("/*", backends=[{"url": url(web.port)}], **OPEN)]
        pod = Pod(world, document(paths), stage(world, *routes, rateLimits=[]), GATEWAY_WORKERS="1")
        gateway = pod.gateway.start()
        for fields, statuses in (
            ({}, (400, 404, 400)),
            ({"encodedSemicolons": True}, (200, 404, 400)),
            ({"encodedSlashes": True}, (400, 200, 200)),
            ({"encodedSlashes": True, "encodedSemicolons": True}, (200, 200, 200)),
        ):
            if fields:
                pod.edit(api=stage(world, *routes, rateLimits=[], **fields)["api"])
            expect(gateway, dict(zip(("GET /a;b", "GET /a//b", "GET /a%5Cb"), statuses, strict=True)))
            expect(gateway, gets(400, "/files/a;b /files/a%5Cb /items/7;x /orders;x/7 /repos/a/b%5Clock"))
            expect(gateway, {"GET /files/a//b": 404})
    return gateway


@pytest.mark.story
def slashes_are_merged_first_and_a_service_sees_none_of_these_paths(world, _):
    routes = [route("/*", **OPEN), route("/admin/x/*")]
    pod = Pod(world, STUB, stage(world, *routes, mergeSlashes=True), GATEWAY_WORKERS="1")
    gateway = pod.gateway.start()
    assert [target(gateway, path) for path in ("//a//b;c", "/admin//y")] == ["/a/b;c", "/admin/y"]
    expect(gateway, {"GET /admin//x": 401})
    refused = {"GET /a;b": 400, "GET /a%5Cb": 400, "GET /a//b": 404, "GET /a/b": 200}
    with running(Service()) as service:
        pod.edit(api=stage(world, *routes, authorization=service.setting())["api"])
        expect(gateway, refused)
    hooked = document({"/x": {"get": {}}}, **{"x-apim-request-hook": "local path = request.path"})
    with running(Backend()) as web:
        second = serve(
            world,
            route("/*", backends=[{"url": url(web.port)}], **OPEN),
            document=hooked,
            rateLimits=[],
            encodedSlashes=True,
            encodedSemicolons=True,
        )
        expect(second, refused)
        second.stop()
    return gateway


@pytest.mark.story
def the_caller_learns_the_character_and_the_log_the_route(world, _):
    routes = [route("/*", **OPEN), route("/account/*"), route("/vault/in/*", hidden=True)]
    pod = Pod(world, STUB, stage(world, *routes), GATEWAY_WORKERS="1")
    gateway = pod.gateway.start()
    for path, cause, detail in (
        ("/account;x", "semicolon", "route /account/*"),
        ("/vault//in", "//", "/vault/in/*"),
        ("/vault%5Cin", "%5C", "/vault/in/*"),
        ("/vault%2Fin", "%2F", "/vault/in/*"),
        ("/vault/in%3Bx", "%3B", "/vault/in/*"),
        ("/Account", "letter case", "/account/*"),
        ("/a/../b", "dot segment", ""),
        ("/account.js", "suffix", '{path: "/account.js", methods: [GET], open: true}'),
    ):
        told = json.loads(call(gateway, path).body)["detail"]
        assert cause in told and "/*" not in told, (path, told)
        assert detail in gateway.logged(path)[0].get("detail", ""), path
    pod.edit(api=stage(world, *routes, route("/account.js", "GET", **OPEN))["api"])
    expect(gateway, {"GET /account.js": 200, "GET /account.json": 400, "GET /account": 401})
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_page_may_stand_beside_its_guarded_post(world, _, is_member):
    with running(Backend()) as web:
        site = {"backends": [{"url": url(web.port)}]}
        gateway = serve(
            world,
            route("/*", **site, **OPEN),
            route("/orders", "POST"),
            route("/cart/*", "POST"),
            route("/same", "POST", **site),
            route("/gone", "POST", respond={"status": 410}),
            route("/private/*", "POST", **site),
            route("/private/x", "POST"),
            is_member=is_member,
        )
        assert json.loads(call(gateway, "/orders").body)["port"] == web.port
        expect(
            gateway,
            {
                "GET /orders": 200,
                "HEAD /orders": 200,
                "GET /cart/7;x": 200,
                "GET /Orders": 200,
                "POST /orders": 401,
                "PUT /orders": 405,
                "PUT /Orders": 400,
                "GET /same": 405,
                "GET /gone": 405,
                "GET /private/x": 405,
            },
        )
        assert call(gateway, "/orders", method="PUT").headers["Allow"] == "GET, HEAD, POST, OPTIONS"
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_redirect_that_adds_a_slash_leaves_that_path_to_the_next_route(world, _, is_member):
    def redirect(path, to):
        return route(path, "GET", respond={"status": 301, "headers": {"Location": to}}, **OPEN)

    routes = [
        redirect("/", "/a/"),
        redirect("/notes", "/a/notes/"),
        route("/notes/*", backendPath="/*", **OPEN),
        redirect("/u/{name}", "/a/u/{name}/"),
        route("/u/{name}/*", **OPEN),
        redirect("/near", "near/?x=1"),
        redirect("/form", "/a/form/"),
        route("/form", "POST"),
        redirect("/old", "/a/new/"),
        redirect("/far", "https://other.test/a/far/"),
        redirect("/closed", "/a/closed/"),
        route("/closed/*"),
    ]
    gateway = serve(world, route("/*", "GET", **OPEN), *routes, is_member=is_member, basePath="/a")
    paths = {"/a": "/", "/a/notes": "/", "/a/u/ann": "/u/ann/", "/a/near": "/near/", "/a/form": "/form/"}
    expect(gateway, {f"{method} {path}": 301 for path in paths for method in ("GET", "HEAD")})
    assert {path: target(gateway, path + "/") for path in paths} == paths
    expect(
        gateway,
        {
            "HEAD /a/notes/": 200,
            "POST /a/notes/": 200,
            "GET /a/notes/notes": 200,
            "GET /a/notes/;x": 200,
            "POST /a/form/": 401,
            "POST /a/near/": 405,
            "GET /a/old/": 301,
            "GET /a/far/": 301,
            "GET /a/closed/": 401,
        },
    )
    alone = serve(world, redirect("/notes", "/notes/"))
    expect(alone, {"GET /notes": 301, "GET /notes/": 404, "OPTIONS /notes/": 404})
    alone.stop()
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def an_encoded_slash_in_a_parameter_leads_only_to_a_published_path(world, _, is_member):
    gateway, edit = serve_routes(world, is_member)
    routes = [
        {"path": path, "methods": ["GET", "POST", "DELETE"], "open": True} | fields
        for path, fields in {
            "/products/{id}": {},
            "/products/{id}/photos": {"methods": ["GET", "POST"]},
            "/products/{id}/reviews": {"backends": [{"url": "http://127.0.0.1:1"}]},
            "/products/{id}/stock": {"backendPath": "/stock/{id}"},
            "/tenants/{id}/files/*": {},
            "/repos/{id}": {},
            "/repos/*": {},
        }.items()
    ]
    published = "/products/7 /products/7%2F /products/7%2fphotos /tenants/a/files/b%2Fc /repos/a%2Fb /repos/a%2F%2Fb"
    unpublished = "/products/7%2Fcosts /products/%2F7 /products/7%2freviews /products/7%2Fstock /tenants/a%2Fb/files/c"
    edit(*routes)
    expect(gateway, gets(200, published) | gets(400, unpublished))
    expect(gateway, {"DELETE /products/7%2Fphotos": 400, "POST /products/7%2Fphotos?_method=DELETE": 400})
    assert b"encodedSlashes" in call(gateway, "/products/7%2Fcosts").body
    for allowing in (
        {"encodedSlashes": True},
        {"apiPolicies": [{"name": "company", "defaults": {"encodedSlashes": True}}]},
    ):
        edit(*routes, **allowing)
        expect(gateway, gets(200, f"{published} {unpublished}"))
    return gateway


@pytest.mark.story
def a_service_gets_no_encoded_slash_unless_the_api_allows_it(world, _):
    routes = route("/*", open=True), route("/public/*", open=True, signIn=False)
    policy = {"apiPolicies": [{"name": "company", "defaults": {"encodedSlashes": True}}]}
    with running(Service()) as service:
        opa, forward = ({"authorization": service.setting(**more)} for more in ({}, {"protocol": "forward"}))
        pod = Pod(world, STUB, stage(world, routes[0], **opa), GATEWAY_WORKERS="1")
        gateway = pod.gateway.start()
        expect(gateway, {"GET /admin%2Fusers": 400, "GET /admin%2fusers": 400})
        assert not service.requests
        pod.edit(api=stage(world, *routes, **forward)["api"])
        expect(gateway, {"GET /admin%2Fusers": 400, "GET /admin/users": 200, "GET /public/a%2Fb": 200})
        for allowing in {"encodedSlashes": True}, policy:
            pod.edit(api=stage(world, routes[0], **opa, **allowing)["api"])
            expect(gateway, {"GET /admin%2Fusers": 200})
    return gateway

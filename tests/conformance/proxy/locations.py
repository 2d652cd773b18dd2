"""The URLs in a backend's Location and Link, behind routes that change its paths."""

import itertools
import json
import urllib.parse

import pytest

from support.calls import call, head_of
from support.pod import Pod
from support.route_lists import STUB
from support.scripted import ScriptedBackend, script
from support.shared import DEDICATED_AND_MEMBER, serve_either
from support.traffic import url

HOST = "shop.test"
SITE = {"path": "/*", "backends": [{"url": "http://127.0.0.1:1"}]}  # never called
SAY = "/files/special/say"  # the path at which the backend responds as its query says


def stage(world, *routes, operations=(), **fields):
    api = {
        "backends": [{"url": url(world.backend.port)}],
        "routes": routes,
        "rateLimits": [],
        "operations": [{"match": "*", "open": True}, *operations],
    }
    return {"version": 10, "api": api | fields}


def serve(world, *routes, is_member=False, document=STUB, **fields):
    return serve_either(world, is_member, document, stage(world, *routes, **fields))


def stripping(prefix="/notes", **settings):
    return {"path": prefix + "/*", "backendPath": "/*"} | settings


def exact(path, backend_path):
    return {"path": path, "methods": ["GET", "POST"], "backendPath": backend_path}


def mapped(gateway, path, sent, status=302, method="GET"):
    """Returns the URLs in Location and Link that the caller gets if the backend sends this one in both."""
    query = urllib.parse.urlencode({"h": [f"Location:{sent}", f"Link:<{sent}>"], "status": status}, doseq=True)
    response = call(gateway, f"{path}?{query}", {"Host": HOST}, method)
    status_of_http2, headers = head_of(gateway, "--http2", f"{path}?{query}", f"-X{method}", f"-HHost: {HOST}")
    assert response.status == status_of_http2 == status, (path, response.body)
    # The second call used HTTPS, where a Location with http:// and the caller's host may become relative.
    assert headers["Location"] in (
        response.headers["Location"],
        response.headers["Location"].removeprefix(f"http://{HOST}"),
    )
    assert headers["Link"] == response.headers["Link"]
    return response.headers["Location"], response.headers["Link"].strip("<>")


def expect(gateway, path, rows, **options):
    """Each row has the backend's URL and the caller's, which is None if they are equal."""
    for sent, expected in rows.items():
        assert mapped(gateway, path, sent, **options) == (expected or sent,) * 2, (path, sent)


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def beside_a_site_a_url_is_mapped_if_it_clearly_means_the_backend(world, _, is_member):
    below = [{"url": url(world.backend.port) + "/files"}]
    gateway = serve(
        world,
        SITE,
        stripping(),
        stripping("/hooks", methods=["POST"]),
        stripping("/url", backends=below),
        {"path": "/api/*", "backendPath": "/files/*"},
        {"path": "/api/special/*", "backendPath": "/files/special/*"},
        is_member=is_member,
        preserveHost=True,
    )
    expect(
        gateway,
        "/api/special/say",
        {
            "/files/special/7?a#b": "/api/special/7?a#b",
            "/files/7": "/api/7",
            f"http://{HOST}/files": "/api",
            f"https://{HOST}/files/7": f"https://{HOST}/api/7",
            "/filesystem": None,
            "/login": None,
            "/": None,
            "https://other.test/files/7": None,
        },
    )
    expect(gateway, "/url/special/say", {"/files/7": "/url/7", "/login": None})
    expect(
        gateway,
        "/notes" + SAY,
        {
            f"{SAY}/": f"/notes{SAY}/",
            f"{SAY}?page=2": f"/notes{SAY}?page=2",
            "/login": None,
            f"{SAY}/x": None,
            f"http://{HOST}/login": None,
        },
    )
    expect(gateway, "/hooks" + SAY, {f"{SAY}/": f"/hooks{SAY}/"}, status=307, method="POST")
    for status in 200, 201, 202:
        assert mapped(gateway, "/notes" + SAY, "/drafts/7", status, "POST") == ("/notes/drafts/7", "/drafts/7")
    return gateway


@pytest.mark.story
def a_url_from_the_forwarded_host_gets_the_base_path(world, _):
    gateway = serve(world, {"path": "/*"}, basePath="/shop")
    rows = {
        f"https://{HOST}/files/7": f"https://{HOST}/shop/files/7",
        f"http://{HOST}/files/7?a": "/shop/files/7?a",
        f"https://{HOST}/shop/files/7": None,
        f"https://{HOST}:8443/files/7": None,
        "https://cdn.test/files/7": None,
    }
    for status in 201, 302:
        expect(gateway, "/shop" + SAY, rows, status=status)
    return gateway


@pytest.mark.story
def an_exact_route_keeps_the_callers_last_slash(world, _):
    gateway = serve(
        world,
        stripping("/ai"),
        exact("/ai/login", "/login"),
        exact("/users/{id}", "/people/{id}"),
        exact("/added", "/to/"),
        exact("/removed/", "/from"),
        exact("/root", "/"),
        exact("/say", SAY),
        exact("/twin", SAY),
    )
    for path, bare, with_slash in (
        ("/ai/login", "/login", "/login/"),
        ("/users/7", "/people/7", "/people/7/"),
        ("/added", "/to/", "/to/"),
        ("/removed", "/from", "/from"),
        ("/root", "/", "/"),
    ):
        targets = [json.loads(call(gateway, f"{path}{ending}?a=/").body)["target"] for ending in ("", "/")]
        assert targets == [f"{bare}?a=/", f"{with_slash}?a=/"], path
    backend = url(world.backend.port)
    for method, status in ("GET", 301), ("POST", 308):
        expect(gateway, "/twin", {f"{SAY}/?a": "/twin/?a", f"{backend}{SAY}/": "/twin/"}, status=status, method=method)
    expect(gateway, "/say", {"/login/": "/ai/login/", "/people/7": "/users/7", "/people/7/#a": "/users/7/#a"})
    return gateway


@pytest.mark.story
def a_route_for_all_paths_loses_the_prefix_that_it_has_added(world, _):
    gateway = serve(
        world,
        {"path": "/*", "backendPath": "/files/*"},
        {"path": "/files/*", "backendPath": "/files/special/*"},
        preserveHost=True,
    )
    expect(gateway, "/files/say", {"/files/special/7": "/files/7", "/files/7": None})
    gateway.stop()
    gateway = serve(world, {"path": "/*", "backendPath": "/files/*"}, preserveHost=True)
    expect(gateway, "/special/say", {"/files/login": "/login", "/files": "/", "/login": None, "/files//a.test": None})
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def rewrite_redirects_maps_all_urls_or_none(world, _, is_member):
    backend = url(world.backend.port)
    for value in True, False:
        gateway = serve(
            world,
            SITE,
            stripping("/api"),
            stripping("/route", rewriteRedirects=not value),
            stripping("/rule"),
            operations=[{"match": "GET /rule/*", "rewriteRedirects": not value}],
            is_member=is_member,
            preserveHost=True,
            rewriteRedirects=value,
        )
        for prefix, is_on in ("/api", value), ("/route", not value), ("/rule", not value):
            rows = {
                "/start": "/start",
                "/": "/",
                f"{backend}/a?b": "/a?b",
                f"http://{HOST}/a": "/a",
                f"{SAY}/": f"{SAY}/",
            }
            expect(gateway, prefix + SAY, {sent: is_on and prefix + path for sent, path in rows.items()})
            expect(gateway, prefix + SAY, dict.fromkeys(("https://other.test/a", "//other.test/a", "a/b", "?a")))
        gateway.stop()
    return gateway


@pytest.mark.story
def documented_operations_map_urls_as_before_unless_they_set_rewrite_redirects(world, _):
    paths = {"/say": {"get": {}}, "/next": {"get": {}}}
    document = {"openapi": "3.0.0", "info": {"title": "Shop", "version": "1"}, "paths": paths}
    site = SITE | {"path": "/files/*"}
    fields = {"basePath": "/", "backends": [{"url": url(world.backend.port) + "/files/special"}]}
    pod = Pod(world, document, stage(world, site, **fields), GATEWAY_WORKERS="1")
    gateway, backend = pod.gateway.start(), fields["backends"][0]["url"]
    urls = f"{backend}/next", "/files/special/next", f"{backend}/undocumented"
    for value, results in (
        (None, ["/next", None, None]),
        (True, ["/next", "/next", "/undocumented"]),
        (False, [None] * 3),
        (None, ["/next", None, None]),
    ):
        pod.edit(**stage(world, site, **fields, **{} if value is None else {"rewriteRedirects": value}))
        expect(gateway, "/say", dict(zip(urls, results, strict=True)), status=201)
    return gateway


@pytest.mark.story
def no_url_gets_its_prefix_twice(world, _):  # full (wide): it edits the API 32 times
    backend = url(world.backend.port)
    pod = Pod(world, STUB, stage(world, stripping()), GATEWAY_WORKERS="1")
    gateway = pod.gateway.start()
    for base, site, setting in itertools.product(("", "/shop"), ([], [SITE]), ({}, {"rewriteRedirects": True})):
        narrower = {"path": "/notes/files/*", "backendPath": "/files/*"}
        fields = setting | {"basePath": base or "/", "preserveHost": True}
        pod.edit(**stage(world, *site, stripping(), narrower, **fields))
        public = f"{base}/notes/drafts/7", f"{base}/notes", f"http://{HOST}{base}/notes/", f"{base}/notes/files/7"
        expect(gateway, f"{base}/notes{SAY}", dict.fromkeys(public), status=201)

        # /outer/ is the prefix at a proxy in front of the gateway.
        for prefix, source in (f"{base}/notes", "set"), ("/outer/", "set"), (f"{base}/notes", "fromRequest"):
            told = {"request": {source: {"X-Forwarded-Prefix": prefix if source == "set" else "prefix"}}}
            pod.edit(**stage(world, *site, stripping(headers=told), **fields))
            path = prefix.rstrip("/") + "/drafts/?a"
            expect(
                gateway,
                f"{base}/notes{SAY}",
                {
                    backend + path: path,
                    backend.replace("http", "https") + path: path,
                    path: None,
                    f"http://{HOST}{path}": None,
                    f"{backend}/notesy": f"{base}/notes/notesy",
                },
                status=201,
            )
    return gateway


@pytest.mark.story
def a_mapped_redirect_does_not_repeat_the_call(world, _):
    backend = ScriptedBackend()
    fields = {"backends": [{"url": backend.url}]}
    gateway = serve(world, SITE, stripping("/api", **fields), stripping("/all", rewriteRedirects=True, **fields))
    own_with_tls = backend.url.replace("http", "https") + "/login"
    for prefix in "/api", "/all":
        # The site has its own page /login. Only a client that changes to GET makes another call at the same URL.
        for method, status, sent, expected in (
            ("GET", 302, "/login", "/login"),
            ("POST", 307, "/login", "/login"),
            ("POST", 303, "/login", f"{prefix}/login"),
            ("GET", 302, "/login?again", f"{prefix}/login?again"),
            ("GET", 301, own_with_tls, own_with_tls),
        ):
            body = script(status=status, headers={"Location": sent})
            assert call(gateway, f"{prefix}/login", {}, method, body).headers["Location"] == expected, (prefix, sent)
    backend.stop()
    return gateway

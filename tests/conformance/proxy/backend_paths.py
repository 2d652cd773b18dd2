"""backendPath gives an operation another path at the backend, and bypasses no guard."""

import json
import os
import random
import re
import urllib.parse

import pytest

from support.calls import bearer, call, expect
from support.compiled import curl
from support.edits import OPEN
from support.mcp_tools import failure, use
from support.shared import DEDICATED_AND_MEMBER, api, serve_either, unlimited
from support.traffic import CACHED, contract, say, serve, url
from support.world import running

SEED = int(os.environ.get("SEED") or 1)


def moved(path, **members):
    return {"get": OPEN | {"x-apim-backend-path": path} | members}


def text(paths):
    return f"paths: {json.dumps(paths)}\n"


def target(response):
    assert response.status == 200, response.body
    return json.loads(response.body)["target"]


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_backend_path_gets_the_values_as_an_ordinary_path_does(world, _, is_member):
    paths = {
        "/plain/{x}": {"get": OPEN},
        "/c/{x}/o/{y}": {"get": OPEN},
        "/c/{p}/o/{q}": {"post": OPEN},
        "/": moved("/home"),
        "/root": moved("/"),
    }
    rules = [{"match": "GET /c/{x}/o/{y}", "backendPath": "/{y}/caf\xe9/{x}/"}]
    gateway = serve_either(
        world,
        is_member,
        api("/a", paths=paths),
        unlimited(operations=rules, encodedSlashes=True, encodedSemicolons=True),
    )
    for value in ("7", "%61", "a%2Fb", "a%3Bb", "a%3Fb%23", "a,b%2C", "%25", "%c3%a9%20", "%7By%7D", "*"):
        encoded = target(call(gateway, f"/a/plain/{value}")).removeprefix("/a/plain/")
        assert target(call(gateway, f"/a/c/{value}/o/9?q=%2f/")) == f"/a/9/caf%C3%A9/{encoded}/?q=%2f/"
    assert target(call(gateway, "/a/c/1/o/2", method="POST")) == "/a/c/1/o/2"
    assert [target(call(gateway, path)) for path in ("/a", "/a/", "/a/root")] == ["/a/home", "/a/home", "/a/"]
    return gateway


@pytest.mark.story
def a_backend_path_leads_to_no_hidden_or_stricter_operation(world, _):
    hidden = {"get": {"x-apim-hidden": True}}
    below = {"x-wso2-production-endpoints": {"urls": [url(world.backend.port) + "/orders"]}}
    paths = {
        "/mine/{id}": moved(
            "/orders/{id}", operationId="mine", parameters=[{"name": "id", "in": "path", "schema": {"type": "string"}}]
        ),
        "/orders/{id}": hidden,
        "/orders/export": hidden,
        "/orders/public": {"get": OPEN},
        "/orders/by-policy": {"get": OPEN},
        "/orders/hooked": {"get": OPEN | {"x-apim-request-hook": "local x"}},
        "/orders/posted": {"post": {}},
        "/below": {"get": below},
        "/files/*": {"get": OPEN},
        "/report": {"get": {"x-apim-backend-path": "/files/report"}},
    }
    policy = {"name": "company", "openOperations": [f"GET {path}" for path in paths if "policy" not in path]}
    gateway = serve(
        world,
        text(paths) + "x-apim-removed: [GET /orders/removed]\nx-apim-mcp: {enabled: true}",
        {"b": text({"/orders/neighbour": {"get": {}}})},
        api={"apiPolicies": [policy]},
    )
    expect(gateway, [(f"/mine/{value}", {}, 200) for value in ("7", "exports", "public", "posted")])
    expect(
        gateway,
        [
            (f"/mine/{value}", {}, 400)
            for value in ("export", "export/", "by-policy", "hooked", "removed", "below", "neighbour")
        ],
    )
    expect(
        gateway,
        [
            ("/files/other", {}, 200),
            ("/files/report", {}, 400),
            ("/report", bearer(world, "default-security-jwt"), 200),
        ],
    )
    assert call(gateway, "/a/mine/export", method="HEAD").status == curl(gateway, "/a/mine/export", "--http2")[0] == 400
    assert use(gateway, "mine", {"id": "7"})["structuredContent"]["target"] == "/orders/7"
    assert "400" in failure(gateway, "mine", {"id": "export"})
    return gateway


@pytest.mark.story
def a_backend_path_bypasses_no_hook_that_decides_by_the_operation(world, _):
    gateway = serve(
        world,
        text({"/mine/{id}": moved("/orders/{id}"), "/orders/export": {"get": OPEN}}) + "x-apim-request-hook: local x",
    )
    expect(gateway, [("/mine/7", {}, 200), ("/mine/export", {}, 400)])
    return gateway


def backend_may_route(path, template):
    """Returns whether a backend matches the path if it ignores case, and perhaps decodes first or drops ";..." or a suffix."""
    pattern = re.sub(r"\{\w\}", "[^/]+", template).replace("/*", "(/.*)?")
    readings = {urllib.parse.unquote(p).lower() for p in (path, path.replace("%2F", "_"))}
    readings |= {re.sub("/;[^/]*|;[^/]*", "", p) for p in readings}
    return any(re.fullmatch(pattern, p) or re.fullmatch(pattern, p.removesuffix(".json")) for p in readings)


@pytest.mark.story
def a_generated_backend_path_is_refused_exactly_if_a_value_leads_to_a_guard(world, _):
    chance, documents, cases = random.Random(SEED), {}, []
    for n in range(30):
        own = "/" + "/".join(chance.sample(["a", "b", "{x}", "{y}"], chance.randint(1, 3)))
        guarded = {
            "/" + "/".join(chance.sample(["a", "b", "c", "{p}"], chance.randint(1, 3))) + chance.choice(["", "", "/*"])
            for _ in range(3)
        }
        paths = {
            path: {"get": {"x-apim-hidden": chance.random() < 0.5}} for path in sorted(guarded) if path != "/{p}/*"
        }
        rivals = [path for path in paths if not backend_may_route(own, path)]
        paths["/my/own/call/{x}/{y}"] = moved(own)
        for item in paths.values():
            item["get"]["servers"] = [{"url": f"{url(world.backend.port)}/d{n}"}]
        documents[f"d{n}"] = text(paths) + "x-apim-encoded-slashes: true\nx-apim-encoded-semicolons: true\n" * (n % 2)
        values = ["a", "b", "c", "7", "B", "%63", "a.json"] + ["a%2Fb", "7%2Fc", "b%3Bv", "%3Bv"] * (n % 2)
        for x, y in (chance.choices(values, k=2) for _ in range(20)):
            cases.append((f"/d{n}/my/own/call/{x}/{y}", own.format(x=x, y=y), rivals))
    gateway, statuses = serve(world, text({"/": {"get": {}}}), documents, **unlimited()), set()
    for path, sent, rivals in cases:
        expected = 400 if any(backend_may_route(sent, rival) for rival in rivals) else 200
        assert call(gateway, path).status == expected, (SEED, path, sent, rivals)
        statuses.add(expected)
    assert statuses == {200, 400}
    return gateway


@pytest.mark.story
def hooks_links_and_the_cache_keep_the_callers_path_beside_a_backend_path(world, _):
    path, query = say("news", "Cache-Control: max-age=600", "Link: </files/special/say?page=2>; rel=next").split("?")
    hook = {"x-apim-request-hook": 'request.headers["X-Path"] = request.path'}
    gateway = serve(world, CACHED + text({"/news/{tenant}": moved(path), "/hooked": moved("/echo", **hook)}))
    responses = [call(gateway, f"/a/news/{tenant}?{query}") for tenant in "xxy"]
    assert ["Age" in r.headers for r in responses] == [False, True, False]
    assert [r.headers["Link"] for r in responses] == [f"</a/news/{tenant}?page=2>; rel=next" for tenant in "xxy"]
    assert ["X-Path", "/a/hooked"] in json.loads(call(gateway, "/a/hooked").body)["headers"]
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_location_is_mapped_back_if_one_get_operation_has_that_backend_path(world, _, is_member):
    backend, hidden = url(world.backend.port), {"get": {"x-apim-hidden": True}}
    elsewhere = {"x-wso2-production-endpoints": {"urls": [backend + "/other"]}}
    paths = {
        "/files/*": {"get": OPEN},
        "/mine/{id}": moved("/orders/{id}"),
        "/mine/all": {"get": OPEN},
        "/orders/{id}": hidden,
        "/swap/{x}/{y}": moved("/s/{y}/{x}/{y}"),
        "/one/{x}": moved("/both/{x}"),
        "/two/{y}": moved("/both/{y}"),
        "/news/{tenant}": moved("/feed"),
        "/far": moved("/distant", **elsewhere),
        "/alias": moved("/files/x"),
        "/home": moved("/"),
        "/write": {"post": moved("/written")["get"]},
        "/secret": moved("/concealed", **hidden["get"]),
        "/own/{x}": moved("/files/special/say"),
    }
    for base in ("/a", ""):
        document = api(base or "/", paths=paths, **{"x-wso2-production-endpoints": {"urls": [backend]}})
        with running(serve_either(world, is_member, document, unlimited())) as gateway:
            rows = {
                "/orders/8?x=/#y": "/mine/8?x=/#y",
                "/%6Frders/a%20b/": "/mine/a%20b",
                "/s/1/2/1": "/swap/2/1",
                "/": "/home",
                "/files/x": "/files/x",
                "/orders/all": "/orders/all",
                "/files/special/s%61y?p=2": "/own/1?p=2",
            }
            rows |= dict.fromkeys(("/s/1/2/3", "/both/1", "/feed", "/distant", "/written", "/concealed", "/orders/.."))
            for sent, path in [*((backend + inside, path) for inside, path in rows.items()), ("/orders/8", "/mine/8")]:
                query = say("", f"Location:{sent}", f"Link:<{sent}>", status=201).partition("?")[2]
                headers, expected = call(gateway, f"{base}/own/1?{query}").headers, base + path if path else sent
                assert (headers["Location"], headers["Link"]) == (expected, f"<{expected}>"), sent
            assert target(call(gateway, f"{base}/swap/2/1")) == "/s/1/2/1"


@pytest.mark.story
def an_invalid_backend_path_is_refused_with_its_remedy(world, _):
    paths = {
        "/o/{id}/{name}.json": {"get": {"operationId": "one", "tags": ["t"]}},
        "/f/*": {"get": {}},
        "/both": {"get": {}},
    }
    for match, path, remedy in (
        ("one", "orders", "a path such as"),
        ("one", "/o?id={id}", "without a query"),
        ("one", "/o/%2e%2e", "not allowed"),
        ("one", "/o%0d%0a", "not allowed"),
        ("one", "/{id}.json", "as a whole segment"),
        ("one", "/{name}", "whole segments of"),
        ("one", "/{other}", "whole segments of"),
        ("GET /f/*", "/g", "any number of segments"),
        ("tag:t", "/o", "exactly one operation"),
        ("GET /both", "/o", "exactly one operation"),
    ):
        with pytest.raises(AssertionError, match=f"backendPath.*{remedy}"):
            contract(
                world,
                text(paths),
                {"b": text({"/both": {"get": {}}})},
                api={"operations": [{"match": match, "backendPath": path}]},
            )

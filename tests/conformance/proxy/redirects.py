"""A redirect in `respond` carries the call's parameters and query, and never leaves the host that its author wrote."""

import random
import subprocess
import urllib.parse

import pytest

from support.calls import OPEN, bearer, call, head_of
from support.compiled import document
from support.scripted import PROTOCOLS
from support.traffic import serve

KEYS = "components: {securitySchemes: {keys: {type: apiKey, in: query, name: key}}}\n"


def redirecting(world, targets, **fields):
    """Serves an open operation for each path, which redirects to its target. The name `rest` matches several segments."""
    parameter = "{parameters: [{name: rest, in: path, required: true, x-apim-multi-segment: true}]}"
    paths = "".join(f"  '{path}': {{get: {parameter if '{rest}' in path else '{}'}}}\n" for path in targets)
    rules = [
        {"match": "GET " + path, "open": True, "respond": {"status": 308, "headers": {"Location": to}}}
        for path, to in targets.items()
    ]
    return serve(
        world,
        KEYS + "security: [staff: [], keys: []]\npaths:\n  /closed: {get: {}}\n" + paths,
        api={"operations": rules} | fields,
    )


@pytest.mark.story(variants=PROTOCOLS)
def a_redirect_gets_the_parameters_and_the_query(world, _, protocol):
    gateway = redirecting(
        world,
        {
            "/list": "/a/orders",
            "/one/{id}": "/a/orders/{id}#top",
            "/file/{name}.{type}": "/a/{type}/{name}/{other}/{}",
            "/find/{id}": "/a/find?id={id}",
            "/away/{id}": "https://{id}.test/{id}",
            "/tree/{rest}/raw": "/a/raw/{rest}",
            "/docs/{*}": "/manual/{*}",
            "/near/{id}": "{id}",
        },
        tokenFrom={"query": "token"},
    )
    token = bearer(world, "staff")["Authorization"].split()[1]
    rows = {
        "/list": "/a/orders",
        "/list?page=2&q=a%20b": "/a/orders?page=2&q=a%20b",
        f"/list?key=secret&page=2&token={token}": "/a/orders?page=2",
        "/list?%6Bey=secret": "/a/orders",
        "/one/7?x": "/a/orders/7?x#top",
        "/one/a%20b%0": None,
        "/one/a%3Fb,c:d": "/a/orders/a%3Fb,c:d#top",
        "/file/a.txt": "/a/txt/a/{other}/{}",
        "/find/1&admin=1?page=2": "/a/find?id=1%26admin%3D1",
        "/away/evil?page=2": "https://{id}.test/evil",
        "/tree/a/b/raw": "/a/raw/a/b",
        "/docs/a/b%20c/?x=1": "/manual/a/b%20c/?x=1",
        "/docs": "/manual",
        "/near/https:evil.test": "https%3Aevil.test",
    }
    for path, expected in rows.items():
        status, headers = head_of(gateway, protocol, "/a" + path, "-g")
        assert (status, headers.get_all("Location")) == ((308, [expected]) if expected else (400, None)), path
    return gateway


@pytest.mark.story
def a_redirect_drops_a_key_that_only_the_backend_checks(world, _):
    rules = [{"match": "*", "open": True, "respond": {"status": 308, "headers": {"Location": "/new"}}}]
    gateway = serve(world, KEYS + "security: [keys: []]\npaths: {/old: {get: {}}}", api={"operations": rules})
    for protocol in "--http1.1", "--http2":
        assert head_of(gateway, protocol, "/a/old?key=secret&page=2")[1]["Location"] == "/new?page=2"
    return gateway


@pytest.mark.story
def no_text_of_a_caller_changes_the_host_of_a_redirect(world, _):
    targets = [
        "/{*}",
        "{*}",
        "/{*}/evil.test",
        "{*}/evil.test",
        "/{*}\\evil.test",
        "?to={*}",
        "https://shop.test{*}",
        "https://shop.test/{*}",
        "//shop.test/{*}",
    ]
    gateway = redirecting(
        world, {f"/{i}/*": to for i, to in enumerate(targets)}, encodedSlashes=True, mergeSlashes=True, rateLimits=[]
    )
    pieces = [
        "",
        "/",
        "//",
        "%2f",
        "%5c",
        "%0d%0aX-Evil:1",
        "%09",
        "%20",
        "@",
        ":",
        "https:",
        "evil.test",
        ".",
        "?",
        "%23",
        "%3f",
        '"',
        "{*}",
        "%25",
    ]
    chance, n_redirects = random.Random(1), 0
    for _ in range(1500):
        i, rest = chance.randrange(len(targets)), "".join(chance.choices(pieces, k=chance.randrange(5)))
        response = call(gateway, f"/a/{i}/{rest}")
        assert response.status in (308, 400) and "X-Evil" not in response.headers, (i, rest)
        if response.status == 308:
            n_redirects += 1
            url = urllib.parse.urlsplit(
                urllib.parse.urljoin("https://shop.test/a/x", response.headers["Location"].replace("\\", "/"))
            )
            assert (url.scheme, url.netloc.removesuffix("{*}")) == ("https", "shop.test"), (i, rest, url)
    assert n_redirects > 700
    return gateway


@pytest.mark.story
def a_redirect_of_a_route_gets_the_rest_of_the_path(world, _):
    targets = {"/old/*": "/a/new/{*}", "/users/{id}/*": "/a/people/{id}/{*}", "/*": "/b/{*}"}
    targets |= {"/top/*": "/{*}", "/far/*": "https://shop.test/{*}"}
    routes = [
        {
            "path": path,
            "open": True,
            "backends": [{"url": "http://127.0.0.1:1"}],
            "respond": {"status": 301, "headers": {"Location": to}},
        }
        for path, to in targets.items()
    ]
    gateway = serve(world, OPEN + "paths: {/documented: {get: {}}}", api={"routes": routes})
    rows = {
        "/old/x/y%20z/?q=1": "/a/new/x/y%20z/?q=1",
        "/old": "/a/new",
        "/old/": "/a/new/",
        "/top": "/",
        "/far": "https://shop.test/",
        "/users/7/cart": "/a/people/7/cart",
        "/other/x": "/b/other/x",
        "": "/b",
    }
    for path, expected in rows.items():
        response = call(gateway, "/a" + path, method="POST")
        assert (response.status, response.headers["Location"]) == (301, expected), path
    return gateway


@pytest.mark.story
def braces_that_are_sent_as_written_get_a_warning(world, _):
    folder = world.folder / "braces"
    folder.mkdir()
    for location, warning in {
        "/new/{id}?x={}": "",
        "/new/{name}": "/old/{id} has no such parameter",
        "/new/{*}": "/old/{id} has no such parameter",
        "https://{id}.test/": "a caller must not choose the host",
    }.items():
        respond = {"status": 308, "headers": {"Location": location}}
        (folder / "a.yaml").write_text(
            document("A", "/a", OPEN + f"paths: {{'/old/{{id}}': {{get: {{x-apim-respond: {respond}}}}}}}", "http://b")
        )
        done = subprocess.run(
            [world.build / "bin/toolkit", "check", "--strict", folder / "a.yaml"],
            capture_output=True,
            text=True,
            check=False,
        )
        assert (done.returncode, warning in done.stderr) == (1 if warning else 0, True), done.stderr

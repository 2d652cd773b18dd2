"""What browsers send and follow: origins of pages, redirects and preflights."""

import itertools

import pytest

from support.calls import OPEN, bearer, call, head_of
from support.scripted import PROTOCOLS
from support.shared import DEDICATED_AND_MEMBER, api, serve_either, unlimited
from support.traffic import ANY, say, serve, url
from support.world import running


@pytest.mark.story
def the_cookie_counts_for_images_and_links_of_a_listed_page(world, _):
    cors = {
        "allowOrigins": ["https://www.shop.test", "https://*.preview.test:8443", "capacitor://localhost"],
        "allowCredentials": True,
    }
    gateway = serve(world, "security: [staff: []]\n" + ANY, api={"tokenFrom": {"cookie": "id"}, "cors": cors})
    cookie = {"Cookie": "id=" + bearer(world, "staff")["Authorization"].split()[1]}
    listed = [
        "https://www.shop.test",
        "HTTPS://WWW.shop.test:443",
        "https://a.preview.test:8443",
        "capacitor://localhost",
    ]
    foreign = [
        "http://www.shop.test",
        "https://www.shop.test:444",
        "https://www.shop.test:65979",
        "https://www.shop.test.other.test",
        "//www.shop.test",
        "https://www.shop.test@other.test",
        "https://other.test/.preview.test:8443",
        "https://a.preview.test",
        "null",
        "https://[",
    ]
    for page, path, site in itertools.product(
        listed + foreign, ("", "/cart?a=b", "?a=/"), ({}, {"Sec-Fetch-Site": "cross-site"})
    ):
        assert call(gateway, "/a/x", cookie | site | {"Referer": page + path}).status == (
            200 if page in listed else 401
        ), (page, path, site)
    assert call(gateway, "/a/x", cookie | {"Origin": "null", "Referer": listed[0]}).status == 401
    for host, origin, status in (
        ("API.test:443", "https://api.test", 200),
        ("[::1]:81", "http://[::1]:81", 200),
        ("api.test:81", "http://api.test", 401),
    ):
        assert call(gateway, "/a/x", cookie | {"Host": host, "Origin": origin}).status == status, host
    return gateway


@pytest.mark.story
def a_redirect_may_mix_the_hosts_and_ports_of_caller_and_backend(world, _):
    port = world.backend.port
    gateway = serve(world, OPEN + ANY, api={"preserveHost": True, "backends": [{"url": url(port)}]})
    rows = {
        f"http://{host}{p}/in/?x#y": "/a/in/?x#y"
        for host in ("shop.test", "SHOP.test", "127.0.0.1")
        for p in ("", ":80", ":8443", f":{port}")
    }
    rows |= {
        "http://shop.test": "/a/",
        "//shop.test?x": "/a/?x",
        "https://shop.test:443/in": "https://shop.test/a/in",
        f"https://shop.test:{port}/in": "/a/in",
    }
    rows |= {
        other: other
        for other in (
            "http://shop.test:81/in",
            "http://shop.test@other.test/in",
            "ftp://shop.test/in",
            "in",
            "http://shop.test/a/in",
        )
    }
    for inside, outside in rows.items():
        response = call(
            gateway, "/a" + say("", "Location:" + inside, f"Link:<{inside}>", status=302), {"Host": "shop.test:8443"}
        )
        assert (response.getheader("Location"), response.getheader("Link")) == (outside, f"<{outside}>"), inside
    return gateway


@pytest.mark.story
def a_preflight_allows_the_headers_of_credentials_by_default(world, _):
    def allows(base, header):
        preflight = {
            "Origin": "https://app.test",
            "Access-Control-Request-Method": "GET",
            "Access-Control-Request-Headers": header,
        }
        return (
            header
            in call(gateway, f"/{base}/x", preflight, "OPTIONS").getheader("Access-Control-Allow-Headers", "").lower()
        )

    text = (
        ANY
        + "components: {securitySchemes: {keys: {type: apiKey, in: header, name: Shop-Key}}}\nsecurity: [keys: [], staff: []]\n"
    )
    documents = {
        "own": text + "x-wso2-cors: {accessControlAllowOrigins: ['*']}",
        "listed": text + "x-wso2-cors: {accessControlAllowOrigins: ['*'], accessControlAllowHeaders: [x-other]}",
    }
    policy = {"name": "company", "defaults": {"cors": {"allowOrigins": ["*"]}}}
    gateway = serve(world, text, documents, api={"authHeader": {"name": "X-Token"}, "apiPolicies": [policy]})
    for base, header in itertools.product(("a", "own", "listed"), ("shop-key", "x-token", "content-type", "x-other")):
        assert allows(base, header) == ((base == "listed") == (header == "x-other")), (base, header)
    return gateway


@pytest.mark.story(variants=PROTOCOLS)
def a_preflight_allows_declared_headers_and_logs_what_it_refuses(world, _, protocol):
    many = ", ".join(f"{{name: X-Field-{i}, in: header}}" for i in range(500))
    text = (
        f"paths: {{/x: {{parameters: [{many}], get: {{}}, put: {{}}, post: {{parameters: [{{name: Idempotency-Key, in: header}}, {{name: '*', in: header}}, "
        "{name: page, in: query}]}}, /hidden: {get: {x-apim-hidden: true, parameters: [{name: X-Debug, in: header}]}}}\n"
    )
    cors = (
        "x-wso2-cors: {accessControlAllowOrigins: ['https://shop.test'], accessControlAllowMethods: [GET, POST, DELETE]"
    )
    gateway = serve(
        world, OPEN + text + cors + "}", {"listed": OPEN + text + cors + ", accessControlAllowHeaders: [x-other]}"}
    )
    rows = [
        ("a", "https://shop.test", "POST", "content-type,idempotency-key, x-field-499", None, None),
        ("a", "https://shop.test", "POST", "x-field-7,x-field-500", "header not allowed", "x-field-500"),
        ("a", "https://shop.test", "POST", "x-field-", "header not allowed", "x-field-"),
        ("a", "https://shop.test", "GET", "page", "header not allowed", "page"),
        ("a", "https://shop.test", "GET", "x-debug", "header not allowed", "x-debug"),
        ("listed", "https://shop.test", "POST", "idempotency-key", "header not allowed", "idempotency-key"),
        ("a", "https://shop.test", "PUT", "", "method not allowed", "PUT"),
        ("a", "https://shop.test", "DELETE", "", "no such method", "DELETE"),
        ("a", 'http://"localhost":3000', "GET", "", "origin not allowed", 'http://"localhost":3000'),
        ("a", "https://other.test", "", "", None, None),
    ]
    for base, origin, method, names, reason, _ in rows:
        status, headers = head_of(
            gateway,
            protocol,
            f"/{base}/x",
            "-X",
            "OPTIONS",
            "-H",
            f"Origin: {origin}",
            "-H",
            f"Access-Control-Request-Method: {method}",
            "-H",
            f"Access-Control-Request-Headers: {names}",
        )
        assert (status, "Access-Control-Allow-Origin" in headers) == (200, bool(method) and not reason), (
            origin,
            method,
            names,
        )
        if method and not reason:
            assert headers["Access-Control-Allow-Headers"].endswith("authorization, idempotency-key, x-field-499")
    gateway.stop()
    assert [(line.get("reason"), line.get("detail")) for line in gateway.log()] == [
        (reason and "preflight: " + reason, detail) for *_, reason, detail in rows
    ]
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def errors_before_routing_have_cors_headers(world, _, is_member):
    gateway = serve_either(world, is_member, api("/a"), unlimited(cors={"allowOrigins": ["https://shop.test"]}))
    errors = [
        ("/a/x%2Fy", 400),
        ("/%61/x%5Cy", 400),
        ("/a/x;y", 400),
        ("/a/x/../open", 400),
        ("/a/open?" + "x" * 9000, 414),
        ("/a/open", 405, "-X", "TRACE"),
        ("/a/open", 413, "-H", "Cookie: " + "x" * 33000),
    ]
    for protocol, (path, status, *options) in itertools.product(("--http1.1", "--http2"), errors):
        for origin, allowed in (("https://shop.test", ["https://shop.test"]), ("https://other.test", None)):
            found, headers = head_of(gateway, protocol, path, "-H", f"Origin: {origin}", *options)
            assert (found, headers.get_all("Access-Control-Allow-Origin")) == (status, allowed), (protocol, path[:20])
    assert "Access-Control-Allow-Origin" not in call(gateway, "/ab/x%2Fy", {"Origin": "https://shop.test"}).headers
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def cors_exposes_headers_and_lets_browsers_cache_a_preflight(world, _, is_member):
    document = api("/a", **{"x-wso2-production-endpoints": {"urls": [url(world.backend.port)]}})
    plain, page = {"allowOrigins": ["https://shop.test"]}, ("-H", "Origin: https://shop.test")
    cors = plain | {"exposeHeaders": ["X-Total-Count", "ETag"], "maxAgeSeconds": 600}
    rules = {"response": {"set": {"Access-Control-Max-Age": "9", "Access-Control-Expose-Headers": "X-Rule"}}}
    overridden = {
        "headers": rules,
        "apiPolicies": [{"name": "company", "overrides": {"cors": cors | {"maxAgeSeconds": 0}}}],
    }
    for fields, age, exposed in (
        ({"cors": plain}, None, []),
        ({"cors": cors}, "600", cors["exposeHeaders"]),
        (overridden, "0", cors["exposeHeaders"]),
    ):
        with running(serve_either(world, is_member, document, unlimited(**fields))) as gateway:
            for protocol in ("--http1.1", "--http2"):
                preflight = head_of(
                    gateway, protocol, "/a/secured", *page, "-X", "OPTIONS", "-H", "Access-Control-Request-Method: GET"
                )[1]
                assert preflight["Access-Control-Max-Age"] == age
                for path, own in (("/a/files/special/cors", ["X-Own"]), ("/a/secured", [])):
                    headers = head_of(gateway, protocol, path, *page)[1]
                    assert set(", ".join(headers.get_all("Access-Control-Expose-Headers")).split(", ")) == {
                        "X-Request-ID",
                        *exposed,
                        *own,
                    }
                    assert "Access-Control-Max-Age" not in headers
            foreign = call(
                gateway, "/a/open", {"Origin": "https://other.test", "Access-Control-Request-Method": "GET"}, "OPTIONS"
            )
            assert not [name for name in foreign.headers if name.startswith("Access-Control-")]

"""Responses whose headers the gateway must not pass on, double or cache as they are."""

import contextlib
import http.server
import threading

import pytest

from support.calls import head_of
from support.pod import Pod
from support.route_lists import STUB, jwt_securities
from support.routed import PROTOCOLS, serve
from support.traffic import daily, say, url

ALL = {"path": "/*", "open": True}


@pytest.mark.story
def a_download_that_is_left_to_the_proxy_becomes_502(world, _):
    gateway, edit = serve(world, False)
    for fields in {}, {"responseCache": {"maxSeconds": 60}}:
        edit(ALL, **fields)
        for protocol in PROTOCOLS:
            path = say("", "X-Accel-Redirect:/files/a.pdf", "Content-Disposition:attachment", "Cache-Control:max-age=9")
            status, headers = head_of(gateway, protocol, path)
            assert (status, headers["Content-Disposition"], headers["Cache-Control"]) == (502, None, None)
    for line in gateway.logged("/files/special/say", 4):
        assert "let the backend send the file" in line["detail"], line
    return gateway


class SlashRedirects(http.server.BaseHTTPRequestHandler):
    """Adds a last slash by a redirect, as FastAPI does, and then reports that it is down."""

    def do_GET(self):
        self.send_response(503 if self.path.endswith("/") else 307)
        self.send_header("Location", f"http://{self.headers['Host']}{self.path}/")
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass


@contextlib.contextmanager
def slash_redirects():
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), SlashRedirects) as server:
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield [{"url": url(server.server_address[1])}]
        finally:
            server.shutdown()


@pytest.mark.story
def a_redirect_of_health_does_not_lead_to_the_gateways_own(world, _):
    with slash_redirects() as backends:
        for routes, expected in (
            ([ALL], 502),
            ([ALL | {"preserveHost": False}], 502),
            ([ALL, {"path": "/health", "methods": ["GET"], "open": True, "backendPath": "/health/"}], 503),
            ([{"path": "/*"}], 200),
        ):
            api = {"security": ["staff"], "backends": backends, "routes": routes}
            conf = {"securities": jwt_securities(world, "staff"), "settings": {"forwardHealth": True}, "api": api}
            gateway = Pod(world, STUB, {"version": 10} | conf).gateway.start()
            assert [head_of(gateway, protocol, "/health")[0] for protocol in PROTOCOLS] == [expected] * 2, routes
            if expected == 502:
                assert "backendPath: /health/" in gateway.logged("/health")[0]["detail"]
    return gateway


@pytest.mark.story
def a_compressed_response_is_cached_only_for_the_same_accept_encoding(world, _):
    def is_cached(*options):
        return "Age" in head_of(gateway, "--http2", path, *options)[1]

    gateway, edit = serve(world, False)
    edit(ALL, responseCache={"maxSeconds": 60})
    path, gzip = say("x", "Content-Encoding:gzip", "Cache-Control:max-age=60"), "-HAccept-Encoding: gzip"
    assert [is_cached(gzip), is_cached(gzip), is_cached()] == [False, True, False]
    return gateway


@pytest.mark.story
def a_caller_gets_one_set_of_rate_limit_headers(world, _):
    def limits(left, status=200):
        own = [] if left is None else ["RateLimit-Limit:10", f"RateLimit-Remaining:{left}", "RateLimit-Policy:10;w=1"]
        headers = head_of(gateway, "--http2", say("", "X-Apim-Revision:inner", *own, status=status))[1]
        assert len(headers.get_all("X-Apim-Revision")) == 1
        return [headers.get_all("RateLimit-" + name) for name in ("Limit", "Remaining", "Policy")]

    conf = {
        "version": 10,
        "policies": {"resourcePolicies": [{"nine": daily(9)}]},
        "settings": {"limitHeaders": True},
        "api": {"backends": [{"url": url(world.backend.port)}], "routes": [ALL], "rateLimits": ["nine"]},
    }
    gateway = Pod(world, STUB, conf).gateway.start()
    assert limits(None) == [["9"], ["8"], None]
    assert limits(8) == [["9"], ["7"], None]
    assert limits(2) == [["10"], ["2"], ["10;w=1"]]
    assert limits(8, 429) == [["10"], ["8"], ["10;w=1"]]
    assert limits(None, 429) == [None, None, None]
    names = "RateLimit", "RateLimit-Policy", "RateLimit-Limit"
    for value, is_nearer in (('"minute";r=1;t=9', True), ('"minute";r=50;t=9', False)):
        headers = head_of(gateway, "--http1.1", say("", f"RateLimit:{value}", "RateLimit-Policy:60"))[1]
        assert [headers[name] for name in names] == ([value, "60", None] if is_nearer else [None, None, "9"])
    return gateway


@pytest.mark.story
def a_rule_does_not_let_caches_keep_an_error(world, _):
    gateway, edit = serve(world, False)
    forbidding = "no-store", "no-cache", "private", "public, max-age=0"
    for value in *forbidding, "max-age=86400", "private, max-age=60", "max-age=0, s-maxage=60":
        down = {"path": "/down/*", "open": True, "backends": [{"url": url(1)}]}
        edit(ALL, down, headers={"response": {"set": {"Cache-Control": value, "X-Team": "shop"}}})
        for path, on_error in (say("", "Cache-Control:max-age=1", status=404), ["max-age=1"]), ("/down", None):
            headers = head_of(gateway, "--http2", path)[1]
            assert headers.get_all("Cache-Control") == ([value] if value in forbidding else on_error), value
            assert headers["X-Team"] == "shop"
        assert head_of(gateway, "--http2", say("", "Cache-Control:max-age=1"))[1].get_all("Cache-Control") == [value]
    return gateway


@pytest.mark.story
def a_redirect_that_adds_a_slash_is_mapped_although_it_begins_like_the_prefix(world, _):
    gateway, edit = serve(world, False)
    with_prefix = {"headers": {"request": {"fromRequest": {"X-Forwarded-Prefix": "prefix"}}}}
    with slash_redirects() as backends:
        for fields in {}, {"preserveHost": True}, {"preserveHost": True} | with_prefix, {"rewriteRedirects": True}:
            edit({"path": "/users/*", "open": True, "backendPath": "/*"} | fields, backends=backends)
            assert head_of(gateway, "--http2", "/users/users")[1]["Location"] == "/users/users/", fields
    return gateway

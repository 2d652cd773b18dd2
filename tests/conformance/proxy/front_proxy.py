"""A proxy in front of the gateway terminates TLS, and reports the caller's scheme."""

import itertools
import json
import subprocess

import pytest

from support.backend import Backend, Handler
from support.calls import OPEN, call, head_of
from support.collector import attributes
from support.compiled import curl
from support.grpc_peers import GrpcBackend, call as grpc_call
from support.routed import PROTOCOLS, serve as serve_routes
from support.shared import DEDICATED_AND_MEMBER
from support.traffic import ANY, CACHED, say, seen, serve, url
from support.world import running, wait


def behind(world, proxies, text="", environment=None, **conf):
    return serve(
        world, OPEN + ANY + text, environment={"GATEWAY_TRUSTED_PROXIES": str(proxies)} | (environment or {}), **conf
    )


def schemes_in(echo):
    return [value for name, value in json.loads(echo)["headers"] if name.lower() == "x-forwarded-proto"]


@pytest.mark.story
def the_backend_gets_the_scheme_that_a_trusted_proxy_reports(world, _):
    """None stands for the scheme of the connection."""
    rows = {
        0: {"https": None, "http": None},
        1: {"https": "https", "HTTP": "http", "wss": "https", "other": None, "": None, "https, http": "http"},
        2: {"https": "https", "https,http": "https", "https, http, https": "http"},
    }
    for proxies, schemes in rows.items():
        with running(behind(world, proxies)) as gateway:
            for sent, scheme in schemes.items():
                plain = call(
                    gateway, "/a/x", {"X-Forwarded-Proto": sent, "X-Forwarded-Host": "forged.test", "Host": "api.test"}
                )
                tls = subprocess.check_output(
                    [
                        "curl",
                        "-sk",
                        "--http2",
                        "-H",
                        f"X-Forwarded-Proto: {sent}",
                        f"https://127.0.0.1:{gateway.https}/a/x",
                    ]
                )
                assert schemes_in(plain.body) + schemes_in(tls) == [scheme or "http", scheme or "https"], (
                    proxies,
                    sent,
                )
                assert ("x-forwarded-host", "api.test") in seen(plain)


@pytest.mark.story
def a_grpc_backend_gets_the_reported_scheme(world, _):
    gateway = behind(world, 1, api={"backends": [{"url": url(GrpcBackend(world, world.backend).port)}]})
    assert schemes_in(grpc_call(gateway, "/a/x", "-H", "X-Forwarded-Proto: http")[2]) == ["http"]
    return gateway


@pytest.mark.story
def the_cache_keeps_reported_schemes_apart(world, _):
    gateway, path = behind(world, 1, CACHED), "/a" + say("hello", "Cache-Control:max-age=60")
    assert ["Age" in call(gateway, path, {"X-Forwarded-Proto": s}).headers for s in ("https", "http") * 2] == [
        False,
        False,
        True,
        True,
    ]
    return gateway


class Collector(Handler):
    def do_POST(self):
        export = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.spans += export["resourceSpans"][0]["scopeSpans"][0]["spans"]
        self.reply(200, b"{}", "application/json")


@pytest.mark.story
def a_reported_scheme_is_traced(world, _):
    with running(Backend()) as collector:
        collector.RequestHandlerClass, collector.spans = Collector, []
        with running(
            behind(world, 1, "x-wso2-transports: [https]", {"OTEL_EXPORTER_OTLP_ENDPOINT": url(collector.port)})
        ) as gateway:
            assert call(gateway, "/a/x", {"X-Forwarded-Proto": "https"}).status == 200
            (span,) = wait(
                "the span", lambda: [a for a in map(attributes, collector.spans) if a.get("url.path") == "/a/x"]
            )
            assert span["url.scheme"] == "https"


@pytest.mark.story
def only_an_api_for_https_judges_the_reported_scheme(world, _):
    keys = "components: {securitySchemes: {keys: {type: apiKey, in: header, name: Key}}}\nsecurity: [keys: []]"
    others = {"plain": OPEN + ANY + "x-wso2-transports: [http]", "keys": ANY + keys}
    for proxies in (0, 1):
        with running(behind(world, proxies, "x-wso2-transports: [https]", others=others)) as gateway:
            for connection, reported in itertools.product(("http", "https"), ("", "http", "https", "https, http")):
                caller = reported.split()[-1] if proxies and reported else connection
                found = [
                    curl(gateway, path, "-H", f"X-Forwarded-Proto: {reported}", scheme=connection)[0]
                    for path in ("/a/x", "/plain/x", "/apikey")
                ]
                expected = [200 if caller == "https" else 404, *((200, 404) if connection == "http" else (404, 401))]
                assert found == expected, (proxies, connection, reported)


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_call_that_the_proxy_reports_as_plain_is_redirected_or_refused(world, _, is_member):
    gateway, edit = serve_routes(world, is_member, GATEWAY_TRUSTED_PROXIES="1", GATEWAY_REQUIRE_HTTPS="1")
    edit({"path": "/*", "open": True}, {"path": "/staff/*"})
    plain, before = ("-HX-Forwarded-Proto: http", "-HHost: shop.test:8080"), world.backend.requests
    for protocol in PROTOCOLS:
        for path, option in itertools.product(("/x?a=%2F", "/staff/x", "/token"), ("-XGET", "-I")):
            status, headers = head_of(gateway, protocol, path, option, *plain)
            assert (status, headers["Location"]) == (308, f"https://shop.test{path}"), path
            assert headers["Cache-Control"] == "no-store"
        for option in "-da=1", "-XDELETE", "-XOPTIONS":
            status, headers = head_of(gateway, protocol, "/x", option, *plain)
            assert (status, headers["Content-Type"]) == (400, "application/problem+json"), option
        assert head_of(gateway, protocol, "/health/", *plain)[0] == 200
    for more in {"X-Forwarded-Proto": "https, http"}, {"X-Forwarded-Proto": "ws"}, {"Connection": "X-Forwarded-Proto"}:
        assert call(gateway, "/y", {"X-Forwarded-Proto": "http"} | more).status == 308, more
    assert world.backend.requests == before
    assert all("turn httpsOnly off" in gateway.logged(path)[0]["detail"] for path in ("/staff/x", "/y"))
    assert [call(gateway, "/x", headers).status for headers in ({"X-Forwarded-Proto": "https"}, {})] == [200, 200]
    return gateway


@pytest.mark.story
def only_a_trusted_proxy_can_report_a_plain_call(world, _):
    with running(behind(world, 0, environment={"GATEWAY_REQUIRE_HTTPS": "1"})) as gateway:
        assert call(gateway, "/a/x", {"X-Forwarded-Proto": "http"}).status == 200

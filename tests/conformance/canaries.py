"""Canaries: a backend for a header, and the ejection of a backend that fails."""
import json

from backend import Backend
from openapi import OPEN, bearer, call
from traffic import ANY, CACHED, SECURED, say, serve, url
from world import running

STORIES = []
TESTER = {"X-Canary": "1"}
FOR_TESTERS = {"header": "X-Canary", "value": "1"}


def story(function):
    STORIES.append(function)
    return function


def port_of(response):
    assert response.status == 200, (response.status, response.body)
    return json.loads(response.body)["port"]


@story
def a_header_selects_a_backend_whatever_the_weights_and_no_other_stands_in(world, _):
    stable, canary, preview = Backend(), Backend(), Backend()
    with running(stable, canary, preview):
        gateway = serve(world, OPEN + ANY, api={"retries": 2, "backends": [
            {"url": url(stable.port)}, {"url": f"http://localhost:{canary.port}", "weight": 0, "when": FOR_TESTERS},
            {"url": url(preview.port), "when": {"header": "x-canary"}}, {"url": "http://removed.test", "when": {"header": "X-Old"}}]})
        for headers, backend in [({}, stable), (TESTER, canary), ({"x-CANARY": "1"}, canary), ({"X-Canary": "10"}, preview), ({"X-Other": "1"}, stable)]:
            assert [port_of(call(gateway, "/a/x", headers)) for _ in range(3)] == [backend.port] * 3, headers
        assert "removed.test" not in gateway.err_path.read_text()
        assert call(gateway, "/a/old", {"X-Old": "yes"}).status == 500 and gateway.logged("/a/old")[0]["reason"] == "backend name not resolved"
        canary.stop()
        assert call(gateway, "/a/down", TESTER).status == 500
        assert gateway.logged("/a/down")[0]["backend"] == f"http://localhost:{canary.port}"
        assert port_of(call(gateway, "/a/x")) == stable.port
    return gateway


@story
def a_call_that_a_header_selects_neither_reads_nor_fills_the_cache(world, _):
    stable, canary = Backend(), Backend()
    with running(stable, canary):
        gateway = serve(world, OPEN + ANY + CACHED, api={"backends": [{"url": url(stable.port)}, {"url": url(canary.port), "when": FOR_TESTERS}]})
        path = "/a" + say("{n}", "Cache-Control:public,max-age=600")
        assert [call(gateway, path, headers).status for headers in (TESTER, {}, {}, TESTER)] == [200] * 4
        called = [line.get("backend") for line in gateway.logged("/a/files/special/say", 4)]
        assert called == [url(canary.port), url(stable.port), None, url(canary.port)], called
    return gateway


@story
def a_header_from_a_claim_selects_users_and_callers_cannot_forge_it(world, _):
    stable, canary = Backend(), Backend()
    with running(stable, canary):
        gateway = serve(world, SECURED + ANY, api={"headers": {"request": {"fromClaims": {"X-Canary": "beta"}}},
                                                   "backends": [{"url": url(stable.port)}, {"url": url(canary.port), "when": FOR_TESTERS}]})
        assert port_of(call(gateway, "/a/x", bearer(world, "staff", beta=1))) == canary.port
        assert port_of(call(gateway, "/a/x", bearer(world, "staff") | TESTER)) == stable.port
        assert call(gateway, "/a/x", TESTER).status == 401
    return gateway

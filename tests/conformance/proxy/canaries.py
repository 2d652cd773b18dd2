"""Canaries: a backend for a header, and the ejection of a backend that fails."""

import json
import socket

import pytest

from support import edits
from support.backend import Backend
from support.calls import OPEN, bearer, call
from support.pod import Pod
from support.traffic import ANY, CACHED, SECURED, say, serve, url
from support.world import PATIENCE, running, wait

TESTER = {"X-Canary": "1"}
FOR_TESTERS = {"header": "X-Canary", "value": "1"}


def port_of(response):
    assert response.status == 200, (response.status, response.body)
    return json.loads(response.body)["port"]


@pytest.mark.story
def a_header_selects_a_backend_whatever_the_weights_and_no_other_stands_in(world, _):
    stable, canary, preview = Backend(), Backend(), Backend()
    with running(stable, canary, preview):
        gateway = serve(
            world,
            OPEN + ANY,
            api={
                "retries": 2,
                "backends": [
                    {"url": url(stable.port)},
                    {"url": f"http://localhost:{canary.port}", "weight": 0, "when": FOR_TESTERS},
                    {"url": url(preview.port), "when": {"header": "x-canary"}},
                    {"url": "http://removed.test", "when": {"header": "X-Old"}},
                ],
            },
        )
        for headers, backend in [
            ({}, stable),
            (TESTER, canary),
            ({"x-CANARY": "1"}, canary),
            ({"X-Canary": "10"}, preview),
            ({"X-Other": "1"}, stable),
        ]:
            assert [port_of(call(gateway, "/a/x", headers)) for _ in range(3)] == [backend.port] * 3, headers
        assert "removed.test" not in gateway.err_path.read_text()
        assert (
            call(gateway, "/a/old", {"X-Old": "yes"}).status == 500
            and gateway.logged("/a/old")[0]["reason"] == "backend name not resolved"
        )
        canary.stop()
        assert call(gateway, "/a/down", TESTER).status == 500
        assert gateway.logged("/a/down")[0]["backend"] == f"http://localhost:{canary.port}"
        assert port_of(call(gateway, "/a/x")) == stable.port
    return gateway


@pytest.mark.story
def a_call_that_a_header_selects_neither_reads_nor_fills_the_cache(world, _):
    stable, canary = Backend(), Backend()
    with running(stable, canary):
        gateway = serve(
            world,
            OPEN + ANY + CACHED,
            api={"backends": [{"url": url(stable.port)}, {"url": url(canary.port), "when": FOR_TESTERS}]},
        )
        path = "/a" + say("{n}", "Cache-Control:public,max-age=600")
        assert [call(gateway, path, headers).status for headers in (TESTER, {}, {}, TESTER)] == [200] * 4
        called = [line.get("backend") for line in gateway.logged("/a/files/special/say", 4)]
        assert called == [url(canary.port), url(stable.port), None, url(canary.port)], called
    return gateway


@pytest.mark.story
def a_header_from_a_claim_selects_users_and_callers_cannot_forge_it(world, _):
    stable, canary = Backend(), Backend()
    with running(stable, canary):
        gateway = serve(
            world,
            SECURED + ANY,
            api={
                "headers": {"request": {"fromClaims": {"X-Canary": "beta"}}},
                "backends": [{"url": url(stable.port)}, {"url": url(canary.port), "when": FOR_TESTERS}],
            },
        )
        assert port_of(call(gateway, "/a/x", bearer(world, "staff", beta=1))) == canary.port
        assert port_of(call(gateway, "/a/x", bearer(world, "staff") | TESTER)) == stable.port
        assert call(gateway, "/a/x", TESTER).status == 401
    return gateway


def ejection_metrics(gateway, backend):
    return tuple(
        gateway.metric(rf'gateway_backend_{name}\{{backend="{url(backend.port)}"\}}')
        for name in ("ejections_total", "ejected")
    )


def statuses(gateway, n, path="/a/x", headers=None):
    return [call(gateway, path, headers or {}).status for _ in range(n)]


@pytest.mark.story
def a_failing_canary_is_ejected_and_log_and_metrics_say_so(world, _):
    stable, canary, spare = Backend(), Backend(), Backend()
    with running(stable, canary, spare):
        gateway = serve(
            world,
            OPEN + ANY,
            api={
                "ejection": {"seconds": 3600},
                "backends": [
                    {"url": url(stable.port)},
                    {"url": url(canary.port), "weight": 1, "when": FOR_TESTERS},
                    {"url": url(spare.port), "weight": 0},
                ],
            },
        )
        canary.always = 500
        assert statuses(gateway, 8, headers=TESTER) == [500] * 8 and ejection_metrics(gateway, canary) == (0, 0), (
            "testers eject nothing"
        )
        assert statuses(gateway, 30) == [200, 500] * 5 + [200] * 20
        assert ejection_metrics(gateway, canary) == (1, 1)
        assert [(i, line["ejected"]) for i, line in enumerate(gateway.logged("/a/x", 38)) if "ejected" in line] == [
            (17, url(canary.port))
        ]
        assert (
            f'backend "{url(canary.port)}" is ejected for 3600 s after 5 failures in a row'
            in gateway.err_path.read_text()
        )
        assert statuses(gateway, 1, headers=TESTER) == [500], "testers still reach it"
        stable.always = canary.always = 503
        assert (
            statuses(gateway, 20) == [503] * 20
            and ejection_metrics(gateway, stable) == (0, 0)
            and spare.connections == 0
        )
    return gateway


@pytest.mark.story
def an_ejected_backend_is_tried_again_until_it_works(world, _):
    stable, canary = Backend(), Backend()
    with running(stable, canary):
        gateway = serve(
            world,
            OPEN + ANY,
            api={
                "ejection": {"failures": 2, "seconds": 1},
                "backends": [{"url": url(stable.port)}, {"url": url(canary.port)}],
            },
        )
        canary.always = 502
        wait("a failed trial", lambda: statuses(gateway, 2) and "its trial has failed" in gateway.err_path.read_text())
        canary.always = None
        assert ejection_metrics(gateway, canary)[0] == canary.requests - 1
        wait("a trial that succeeds", lambda: port_of(call(gateway, "/a/x")) == canary.port)
        assert [port_of(call(gateway, "/a/x")) for _ in range(10)].count(canary.port) == 5
        assert ejection_metrics(gateway, canary)[1] == 0 and "is no longer ejected" in gateway.err_path.read_text()
    return gateway


@pytest.mark.story
def a_backend_of_the_document_that_does_not_respond_is_ejected_too(world, _):
    endpoint = {"urls": [url(world.refused), url(world.backend.port)]}
    gateway = serve(
        world,
        OPEN + "paths: " + json.dumps({"/x": {"get": {"x-wso2-production-endpoints": endpoint}}}),
        api={"ejection": {"failures": 1}},
    )
    assert statuses(gateway, 1) == [200]
    assert {"ejected": url(world.refused), "backend": url(world.backend.port)}.items() <= gateway.logged("/a/x")[
        0
    ].items()
    return gateway


@pytest.mark.story
def a_body_that_the_client_does_not_finish_ejects_no_backend(world, _):
    a, b = Backend(), Backend()
    with running(a, b):
        gateway = serve(
            world,
            OPEN + ANY,
            api={"ejection": {"failures": 1}, "backends": [{"url": url(a.port)}, {"url": url(b.port)}]},
        )
        with socket.create_connection(("127.0.0.1", gateway.http), PATIENCE) as client:
            client.sendall(b"POST /a/x HTTP/1.1\r\nHost: x\r\nContent-Length: 100\r\n\r\nhalf")
            wait("the request at the backend", a.has_headers.is_set)
            a.open[0].sendall(b"HTTP/1.1 500 Incomplete\r\nContent-Length: 0\r\n\r\n")
            assert client.recv(12) == b"HTTP/1.1 500"
        assert "ejected" not in gateway.logged("/a/x")[0] and ejection_metrics(gateway, a) == (0, 0)
    return gateway


@pytest.mark.story
def canaries_are_edited_in_place_and_an_ejection_outlasts_new_weights(world, _):
    stable, canary = Backend(), Backend()

    def api(*weights):
        return {
            "ejection": {"failures": 1, "seconds": 3600},
            "backends": [
                {"url": url(stable.port), "weight": weights[0]},
                {"url": url(canary.port), "weight": weights[1], "when": FOR_TESTERS},
            ],
        }

    with running(stable, canary):
        pod = Pod(world, edits.document(stable.port), GATEWAY_WORKERS="1")
        gateway = pod.gateway.start()
        pod.edit(api=api(1, 0))
        assert [port_of(call(gateway, "/shop/open", headers)) for headers in ({}, TESTER)] == [stable.port, canary.port]
        pod.edit(api=api(1, 1))
        canary.always = 500
        assert statuses(gateway, 6, "/shop/open").count(500) == 1
        pod.edit(api=api(1, 9))
        assert statuses(gateway, 6, "/shop/open") == [200] * 6 and ejection_metrics(gateway, canary) == (1, 1)
        pod.edit(api=api(0, 1))
        canary.always = None
        assert port_of(call(gateway, "/shop/open")) == canary.port and ejection_metrics(gateway, canary) == (1, 0)
    return gateway

"""The log tells a whole response from one that was cut off."""

import contextlib
import signal
import socket

import pytest

from support.calls import OPEN
from support.compiled import compile_documents, document
from support.scripted import EVENTS, PROTOCOLS, ScriptedBackend, calling, script
from support.streams import StreamBackend, open_all
from support.world import is_listening, running, wait

EVENT = "data: {}\n\n"
PATHS = "paths: {/**: {post: {}}, /stalled: {post: {x-apim-timeout-seconds: 3}}}"


@pytest.mark.story(variants=PROTOCOLS)
def a_cut_response_is_logged_with_its_reason(world, _, protocol):
    with running(backend := ScriptedBackend()):
        contract = compile_documents(world, {"a.yaml": document("A", "/a", OPEN + PATHS, backend.url)})
        gateway = world.gateway(contract, GATEWAY_DRAIN_SECONDS="1").start()
        for end in ("whole", "broken", "stalled"):
            with calling(gateway, protocol, f"/a/{end}", script(EVENT, headers=EVENTS, end=end)) as body:
                body.read()
        with calling(gateway, protocol, "/a/empty", script(status=204, end="broken")) as body:
            body.read()
        endless = script(EVENT, headers=EVENTS, end="stalled")
        with calling(gateway, protocol, "/a/left", endless) as body:
            assert body.read(len(EVENT)) == EVENT
        gateway.logged("/a/left")
        with calling(gateway, protocol, "/a/stopped", endless) as body:
            assert body.read(len(EVENT)) == EVENT
            gateway.stop()
    assert {line["path"]: (line["status"], line.get("reason")) for line in gateway.log()} == {
        "/a/whole": (200, None),
        "/a/empty": (204, None),
        "/a/broken": (200, "backend failed during the response"),
        "/a/stalled": (200, "backend timed out during the response"),
        "/a/left": (200, "client left during the response"),
        "/a/stopped": (200, "gateway stopped during the response"),
    }
    address = backend.url.removeprefix("http://")
    assert {line["path"]: line["detail"] for line in gateway.log() if "detail" in line} == {
        "/a/broken": f"{address} closed the connection during the response",
        "/a/stalled": f"read timeout: {address} sent nothing for 3 s",
    }
    return gateway


@pytest.mark.story(variants=[("{name} after draining", signal.SIGQUIT), ("{name} at once", signal.SIGINT)])
def every_call_that_a_stopping_gateway_ends_is_logged_as_such(world, _, stop_signal):
    held = "paths: {/**: {post: {responses: {200: {content: {application/json: {schema: {type: object}}}}}}}}"
    with running(backend := ScriptedBackend(), streams := StreamBackend()), contextlib.ExitStack() as calls:
        documents = {
            "a.yaml": document("A", "/a", OPEN + PATHS, backend.url),
            "h.yaml": document("H", "/held", OPEN + "x-apim-validation: {responses: enforce}\n" + held, backend.url),
            "s.yaml": document(
                "S", "/s", OPEN + "paths: {/**: {get: {}, post: {}}}", f"http://127.0.0.1:{streams.port}"
            ),
        }
        gateway = world.gateway(
            compile_documents(world, documents), GATEWAY_DRAIN_SECONDS="1", GATEWAY_WORKERS="1"
        ).start()
        upload = calls.enter_context(socket.create_connection(("127.0.0.1", gateway.http)))
        upload.sendall(b"POST /a/upload HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\n1")
        for _, protocol in PROTOCOLS:
            calls.enter_context(calling(gateway, protocol, "/a/waiting", script(status=None, end="stalled")))
            calls.enter_context(calling(gateway, protocol, "/held/x", script("{", end="stalled")))
        wait("the calls at the backend", lambda: len(backend.paths) == 4)
        for stream in open_all(gateway, "/s/stream", streams):
            calls.enter_context(stream.socket)
        gateway.stop(stop_signal)
    before, during = "gateway stopped before the response", "gateway stopped during the response"
    assert sorted((line["path"], line["status"], line.get("reason")) for line in gateway.log()) == [
        ("/a/upload", 503, before),
        *[("/a/waiting", 503, before)] * 2,
        *[("/held/x", 503, before)] * 2,
        ("/s/stream", 101, during),
        ("/s/stream", 200, during),
        ("/s/stream", 503, during),
    ]
    return gateway


@pytest.mark.story(variants=PROTOCOLS)
def a_caller_who_leaves_a_draining_gateway_is_logged_as_having_left(world, _, protocol):
    with running(backend := ScriptedBackend()):
        contract = compile_documents(world, {"a.yaml": document("A", "/a", OPEN + PATHS, backend.url)})
        gateway = world.gateway(contract, GATEWAY_DRAIN_SECONDS="3600", GATEWAY_WORKERS="1").start()
        with calling(gateway, protocol, "/a/left", script(status=None, end="stalled")):
            wait("the call at the backend", lambda: backend.paths)
            gateway.process.send_signal(signal.SIGQUIT)
            wait("the end of listening", lambda: not is_listening(gateway.https))
        assert [(line["status"], line.get("reason")) for line in gateway.logged("/a/left")] == [(499, None)]
    return gateway

"""Without bufferRequests, a body of unknown length gets a length if it ends in time, and is otherwise streamed."""

import concurrent.futures
import random

import pytest

from support import h2
from support.calls import OPEN
from support.hooks import operation
from support.routed import PROTOCOLS, curl, serve
from support.shared import DEDICATED_AND_MEMBER
from support.streams import expect
from support.traffic import ANY, url
from support.traffic import serve as serve_document
from support.uploads import (
    FORM,
    MIB,
    Uploads,
    chunk,
    held_bytes,
    report,
    served,
    trickle,
    upload_begin,
    upload_end,
    upload_stall,
)
from support.world import running, wait


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_body_gets_a_length_up_to_8_mib_and_arrives_whole_beyond(world, _, is_member):
    numbers = random.Random(1)
    sizes = [0, 1, 16384, 16385, 8 * MIB, 8 * MIB + 200_000, 12 * MIB, *(numbers.randrange(MIB) for _ in range(4))]
    with served(world, is_member) as (gateway, _):
        for protocol in PROTOCOLS:
            for size in sizes:
                body = numbers.randbytes(size)
                found = curl(gateway, protocol, "/x", f"-HContent-Type: {FORM}", body=body)
                assert found == (200, report(body, size <= 8 * MIB)), (protocol, size)
            body = numbers.randbytes(8 * MIB + 1)  # its end may arrive with the byte that does not fit
            assert curl(gateway, protocol, "/x", body=body)[1] in (report(body, True), report(body, False))
        wait("the memory to be freed", lambda: held_bytes(gateway) == 0)
    return gateway


@pytest.mark.story
def a_documented_operation_holds_bodies_too(world, _):
    with running(Uploads()) as backend:
        gateway = serve_document(world, OPEN + ANY, api={"backends": backend.backends})
        assert curl(gateway, "--http2", "/a/length", body=b"x" * 200_000) == (200, report(b"x" * 200_000, True))
    return gateway


@pytest.mark.story
def only_a_form_json_or_xml_is_held_for_more_than_two_seconds(world, _):
    documents = [FORM, "multipart/form-data; boundary=b", "application/json", "a/b+json", "text/xml", "a/soap+xml"]
    streams = ["application/x-ndjson", "application/stream+json", "audio/wav"]
    with served(world) as (gateway, _), concurrent.futures.ThreadPoolExecutor(32) as pool:
        calls = {
            (protocol, kind): pool.submit(trickle, gateway, protocol, "/x", kind, [b"a" * 50_000, b"b"], 5)
            for protocol in PROTOCOLS
            for kind in documents + streams
        }
        for (protocol, kind), call in calls.items():
            assert call.result() == (200, report(b"a" * 50_000 + b"b", kind in documents)), (protocol, kind)
    return gateway


@pytest.mark.story
def a_put_without_a_type_is_held_while_it_arrives_fast(world, _):
    fast, slow = [b"a" * 100_000] * 9, [b"a" * 1000] * 9
    rows = [
        ("PUT", "", fast, True),
        ("PUT", "", slow, False),
        ("PUT", "audio/wav", fast, False),
        ("POST", "", fast, False),
    ]
    with served(world) as (gateway, _), concurrent.futures.ThreadPoolExecutor(32) as pool:
        calls = [
            (
                pool.submit(trickle, gateway, protocol, "/x", kind, pieces, 0.6, method),
                report(b"".join(pieces), is_held),
            )
            for protocol in PROTOCOLS
            for method, kind, pieces, is_held in rows
        ]
        assert [call.result() for call, _ in calls] == [(200, expected) for _, expected in calls]
    return gateway


@pytest.mark.story  # full (wide): waits for two periods of ten seconds
def a_form_is_held_while_it_makes_progress_and_streamed_once_it_stalls(world, _):
    with served(world) as (gateway, backend):
        stalled = upload_begin(gateway, "/x", FORM, b"a")
        assert trickle(gateway, "--http2", "/x", FORM, [b"a" * 5000] * 8, 3) == (200, report(b"a" * 40_000, True))
        assert backend.calls == [None, "40000"]
        assert upload_end(stalled) == (200, report(b"a", False))
    return gateway


@pytest.mark.story
def a_two_way_stream_begins_after_the_hold(world, _):
    with served(world) as (gateway, _):
        first = upload_begin(gateway, "/echo", "application/x-ndjson", b"one")
        second = h2.Http2(gateway.https)
        post = h2.frame(h2.HEADERS, h2.END_HEADERS, 1, b"\x83" + h2.get(b"/echo")[1:])
        second.send(post + h2.frame(h2.DATA, 0, 1, b"one"))
        with first, second.socket:
            for client, more in (first, chunk(b"two")), (second.socket, h2.frame(h2.DATA, 0, 1, b"two")):
                expect(client, b"one")
                client.sendall(more)
                expect(client, b"two")
    return gateway


@pytest.mark.story
def a_stream_of_connect_is_never_held_and_false_holds_nothing(world, _):
    for fields, kind in (
        ({}, "application/connect+json"),
        ({"bufferRequests": True}, "application/connect+proto"),
        ({"bufferRequests": False}, FORM),
    ):
        with served(world, **fields) as (gateway, _):
            assert curl(gateway, "--http2", "/x", f"-HContent-Type: {kind}", body=b"a") == (200, report(b"a", False))
    return gateway


@pytest.mark.story
def a_success_before_the_end_of_a_released_body_becomes_502(world, _):
    with served(world) as (gateway, _):
        with upload_begin(gateway, "/length", "audio/wav", b"a") as slow:
            expect(slow, b"HTTP/1.1 502")
        for protocol in PROTOCOLS:
            status, problem = curl(gateway, protocol, "/length", body=b"x" * 9 * MIB)
            assert status == 502 and "Send its length in Content-Length" in problem["detail"]
        for line in gateway.logged("/length", 3):
            assert line["reason"] == "backend did not read the body" and "bufferRequests" in line["detail"]
    with served(world, bufferRequests=False) as (gateway, _), upload_begin(gateway, "/length", "a/b", b"a") as client:
        expect(client, b"HTTP/1.1 200")
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_redirect_that_drops_an_unread_stream_becomes_502(world, _, is_member):
    statuses = {301: 502, 302: 502, 303: 502, 307: 307, 308: 308, 401: 401}
    with served(world, is_member) as (gateway, _), concurrent.futures.ThreadPoolExecutor(32) as pool:
        calls = {
            (protocol, status): pool.submit(upload_stall, gateway, protocol, f"/status/{status}")
            for protocol in PROTOCOLS
            for status in statuses
        }
        for (protocol, status), call in calls.items():
            assert call.result() == (statuses[status], True), (protocol, status)
        for protocol in PROTOCOLS:
            assert curl(gateway, protocol, "/status/303", body=b"a") == (303, report(b"a", True))
            assert curl(gateway, protocol, "/status/303", "-da") == (303, report(b"a", True))
    with served(world, is_member, bufferRequests=False) as (gateway, _):
        assert [upload_stall(gateway, protocol, "/status/303") for protocol in PROTOCOLS] == [(303, True)] * 2
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_streamed_success_is_cut_off_if_it_ends_before_the_upload(world, _, is_member):
    with served(world, is_member) as (gateway, _), concurrent.futures.ThreadPoolExecutor(32) as pool:
        calls = {
            (protocol, path): pool.submit(upload_stall, gateway, protocol, path)
            for protocol in PROTOCOLS
            for path in ("/stream/200", "/close/201", "/stream/403")
        }
        for (protocol, path), call in calls.items():
            assert call.result()[1] == (path == "/stream/403"), (protocol, path)
        for line in gateway.logged("/stream/200", 2):
            assert line["reason"] == "backend did not read the body" and "bufferRequests" in line["detail"]
        for protocol in PROTOCOLS:
            body = b"1" * 9 * MIB
            assert curl(gateway, protocol, "/read-late", body=body) == (200, report(body, False))
        assert not any("reason" in line for line in gateway.logged("/read-late", 2))
    with served(world, is_member, bufferRequests=False) as (gateway, _):
        assert [upload_stall(gateway, protocol, "/stream/200") for protocol in PROTOCOLS] == [(200, True)] * 2
    return gateway


@pytest.mark.story
def a_streamed_success_that_a_hook_holds_becomes_502_if_it_ends_before_the_upload(world, _):
    hooked = operation("/stream/200", response="--! body\nresponse.body = response.body .. '!'", method="post")
    with running(Uploads()) as backend:
        gateway = serve_document(world, "paths:\n" + hooked, api={"backends": backend.backends})
        assert [upload_stall(gateway, protocol, "/a/stream/200") for protocol in PROTOCOLS] == [(502, True)] * 2
    return gateway


@pytest.mark.story
def held_bytes_are_freed_once_they_are_sent(world, _):
    with served(world) as (gateway, backend):
        with upload_begin(gateway, "/x", "audio/wav", b"a" * MIB):
            wait("the stream", lambda: backend.calls)
            wait("its memory to be freed", lambda: held_bytes(gateway) == 0)
        with upload_begin(gateway, "/late", FORM, b"a" * MIB) as client:
            wait("the hold", lambda: held_bytes(gateway) == MIB)
            client.sendall(chunk(b""))
            wait("the memory to be freed before the response", lambda: held_bytes(gateway) == 0)
        with upload_begin(gateway, "/x", FORM, b"a" * MIB):
            wait("the hold", lambda: held_bytes(gateway) == MIB)
        wait("the memory of a caller who has left", lambda: held_bytes(gateway) == 0)
    return gateway


@pytest.mark.story
def a_held_body_obeys_the_size_limit_and_survives_a_failed_connection(world, _):
    with served(world, maxBodySize="100k") as (gateway, backend):
        for protocol in PROTOCOLS:
            assert curl(gateway, protocol, "/x", body=b"x" * 100_001)[0] == 413
        assert not backend.calls
    with running(Uploads()) as backend:
        for body in b"x" * MIB, b"x" * 9 * MIB:
            gateway, edit = serve(world, False)
            edit({"path": "/*", "open": True}, backends=[{"url": url(1)}, *backend.backends])
            for protocol in PROTOCOLS:
                assert curl(gateway, protocol, "/x", f"-HContent-Type: {FORM}", body=body) == (
                    200,
                    report(body, len(body) == MIB),
                )
            assert any(line.get("upstream_tries") == 2 for line in gateway.logged("/x", 2))
    return gateway

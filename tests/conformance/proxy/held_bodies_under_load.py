"""A shortage of memory delays or refuses a body of unknown length, but never takes its length away."""

import concurrent.futures
import contextlib
import http.client
import itertools
import random

import pytest

from support.calls import OPEN
from support.route_lists import STUB
from support.routed import PROTOCOLS, curl
from support.shared import DEDICATED_AND_MEMBER, SharedPod
from support.traffic import ANY, contract
from support.traffic import serve as serve_document
from support.uploads import FORM, MIB, Uploads, chunk, held_bytes, report, served, trickle, upload_begin, upload_end
from support.world import running, wait

LARGE = b"a" * 7 * MIB
AS_FORM = f"-HContent-Type: {FORM}"
VALIDATED = """
x-apim-validation: {requests: enforce}
paths:
  /x:
    post: {}
  /checked:
    post:
      requestBody: {content: {application/json: {schema: {type: string}}}}
"""


@contextlib.contextmanager
def crowded(gateway, path="/x", sources=("127.0.0.1",) * 4):
    """Keeps unfinished uploads open, which leave their caller no room for another large one.

    The uploads grow together. In a slow run, the first one would otherwise stall until its hold ends.
    """
    first, *pieces = (LARGE[start : start + MIB] for start in range(0, len(LARGE), MIB))
    with contextlib.ExitStack() as stack:
        clients = [stack.enter_context(upload_begin(gateway, path, FORM, first, source)) for source in sources]
        for piece, client in itertools.product(pieces, clients):
            client.sendall(chunk(piece))
        wait("the large bodies", lambda: held_bytes(gateway) == len(clients) * len(LARGE))
        yield clients


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def small_bodies_and_other_addresses_do_not_wait_for_large_uploads(world, _, is_member):
    with served(world, is_member) as (gateway, _), crowded(gateway) as clients:
        for protocol in PROTOCOLS:
            for body in b"b" * 20_000, b"b" * 50_000, b"b" * 500_000:
                assert curl(gateway, protocol, "/length", body=body) == (200, report(body, True))
        if not is_member:  # a member counts as one caller
            other = upload_begin(gateway, "/length", FORM, LARGE, source="127.0.0.2")
            assert upload_end(other) == (200, report(LARGE, True))
        assert [upload_end(client) for client in clients] == [(200, report(LARGE, True))] * len(clients)
    return gateway


@pytest.mark.story
def a_member_with_many_addresses_leaves_room_for_a_large_upload_to_another(world, _):
    with running(Uploads()) as backend, concurrent.futures.ThreadPoolExecutor() as pool:
        shared = SharedPod(world, GATEWAY_WORKERS="1", GATEWAY_CLIENT_BUDGET="0")
        for name in "busy", "calm":
            route = {"path": "/*", "open": True}
            api = {"basePath": f"/{name}", "backends": backend.backends, "routes": [route]}
            shared.add(name, STUB, {"version": 10, "api": api})
        gateway = shared.gateway.start()
        with crowded(gateway, "/busy/x", [f"127.0.0.{i}" for i in range(2, 6)]):
            fifth = pool.submit(upload_begin, gateway, "/busy/x", FORM, LARGE, "127.0.0.6")
            wait("the fifth upload", lambda: held_bytes(gateway) > 4 * len(LARGE))
            assert curl(gateway, "--http2", "/calm/x", AS_FORM, body=LARGE) == (200, report(LARGE, True))
        assert upload_end(fifth.result()) == (200, report(LARGE, True))
    return gateway


@pytest.mark.story
def holds_leave_room_for_validation(world, _):
    text = b'"' + b"c" * 1_000_000 + b'"'
    with running(Uploads()) as backend:
        gateway = serve_document(world, OPEN + VALIDATED, api={"backends": backend.backends})
        with crowded(gateway, "/a/x", [f"127.0.0.{i}" for i in range(2, 7)]):
            for protocol in PROTOCOLS:
                arguments = gateway, protocol, "/a/checked", "-HContent-Type: application/json"
                assert curl(*arguments, body=text) == (200, report(text, True))
                assert curl(*arguments, body=text[:-1])[0] == 400
    return gateway


@pytest.mark.story
def the_copies_for_reports_never_keep_paused_holds_from_finishing(world, _):
    """Copies grow faster than holds, so they take the room that was free when the holds began."""
    start, middle, end = b'"' + b"c" * (900 * 1024 - 1), b"c" * 300_000, b"c" * MIB + b'"'
    with running(Uploads()) as backend, concurrent.futures.ThreadPoolExecutor(8) as pool:
        document = OPEN + VALIDATED.replace("enforce", "report")
        gateway = serve_document(world, document, api={"backends": backend.backends, "maxBodySize": "8Mi"})
        clients = [upload_begin(gateway, "/a/checked", "application/json", start, f"127.0.1.{i}") for i in range(1, 9)]
        wait("the holds and their copies", lambda: held_bytes(gateway) >= len(clients) * (len(start) + MIB))
        for client in clients:
            client.sendall(chunk(middle))

        def finish(client):
            client.sendall(chunk(end))
            return upload_end(client)

        assert list(pool.map(finish, clients)) == [(200, report(start + middle + end, True))] * len(clients)
        wait("the memory to be freed", lambda: held_bytes(gateway) == 0)
    return gateway


@pytest.mark.story
def paused_time_does_not_count_and_a_stream_starts_without_memory(world, _):
    body = b"b" * 2 * MIB
    with served(world) as (gateway, backend), concurrent.futures.ThreadPoolExecutor() as pool:
        with crowded(gateway):
            calls = [pool.submit(trickle, gateway, each, "/length", "audio/wav", [body], 0) for each in PROTOCOLS]
            wait("the pauses", lambda: held_bytes(gateway) > 4 * len(LARGE) + 700_000)
            with upload_begin(gateway, "/x", "audio/wav", b"c" * 16384):
                wait("the end of a later hold", lambda: backend.calls)
            assert backend.calls == [None] and not any(call.done() for call in calls)
        assert [call.result() for call in calls] == [(200, report(body, True))] * 2
    return gateway


@pytest.mark.story  # full (wide): waits for ten seconds
def a_hold_gets_503_after_ten_seconds_of_pauses(world, _):
    with served(world) as (gateway, backend), concurrent.futures.ThreadPoolExecutor() as pool:
        with crowded(gateway):
            second = pool.submit(curl, gateway, "--http2", "/refused", body=b"b" * MIB)
            first = upload_begin(gateway, "/refused", "audio/wav", b"b" * MIB)
            with first, http.client.HTTPResponse(first) as response:
                response.begin()
            assert (response.status, response.headers["Retry-After"], second.result()[0]) == (503, "5", 503)
            assert not backend.calls
            assert all("raise the memory limit" in line["detail"] for line in gateway.logged("/refused", 2))
        wait("the memory to be freed", lambda: held_bytes(gateway) == 0)
    return gateway


@pytest.mark.story
def a_caller_may_leave_during_a_pause(world, _):
    with served(world) as (gateway, _), crowded(gateway):
        with upload_begin(gateway, "/left", FORM, b"b" * 600_000) as client:
            client.sendall(chunk(b"b" * 60_000))
            wait("the pause", lambda: held_bytes(gateway) > 4 * len(LARGE) + 600_000)
        assert gateway.logged("/left")[0]["status"] == 499
        assert held_bytes(gateway) == 4 * len(LARGE)
    return gateway


@pytest.mark.story
def more_uploads_than_fit_into_the_memory_finish_in_turn(world, _):
    if world.is_sanitized:
        pytest.skip("a sanitizer copies a body whenever it grows, so the last ones would wait for too long")
    numbers = random.Random(1)
    sizes = [7_000_000] * 8 + [int(2 ** numbers.uniform(10, 22)) for _ in range(16)]
    numbers.shuffle(sizes)
    bodies = [numbers.randbytes(size) for size in sizes]

    def upload(i):
        pieces = [bodies[i][at : at + 500_000] for at in range(0, sizes[i], 500_000)]
        return trickle(gateway, PROTOCOLS[i % 2], "/a/length", FORM, pieces, 0.02)

    with running(Uploads()) as backend, concurrent.futures.ThreadPoolExecutor(len(sizes)) as pool:
        gateway = world.gateway(
            contract(world, OPEN + ANY, api={"backends": backend.backends}), GATEWAY_WORKERS="2"
        ).start()
        assert list(pool.map(upload, range(len(sizes)))) == [(200, report(body, True)) for body in bodies]
        wait("the memory to be freed", lambda: held_bytes(gateway) == 0)
    return gateway

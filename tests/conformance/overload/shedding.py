"""Near its memory limit, or short of connections, a gateway sheds calls and stays alive."""

import collections
import gzip
import json
import os
import signal
import struct

import pytest

from support import crowd, h2
from support.cgroup import MIB
from support.crowd import FINE, NO_WINDOW, SHED, Crowd, outcome, times
from support.edits import marked, quota
from support.overload import (
    API,
    CLOSED,
    ENDED,
    OPEN_CALLS,
    REFUSED,
    SMALL_MIB,
    WORKERS,
    check_recovery,
    check_service,
    short_of_connections,
    short_of_memory,
    wait_for_decisions,
)
from support.pod import Pod
from support.world import in_parallel, is_ending, running, wait

# ---- memory ----


@pytest.mark.story(variants=WORKERS)
def calls_to_a_hanging_backend_are_shed_while_another_operation_passes(
    world, _, workers
):  # full (wide): it needs a cgroup
    with short_of_memory(world, workers) as (gateway, backend, clients):
        calls = clients.hanging_calls(1000)
        admitted = wait_for_decisions(gateway, backend, 1000)
        assert 100 < admitted < 1000 and gateway.metric(OPEN_CALLS) == admitted
        assert (
            SMALL_MIB * MIB / 2
            < gateway.metric("gateway_memory_used_bytes")
            < gateway.metric("gateway_memory_limit_bytes")
            == SMALL_MIB * MIB
        )
        assert gateway.logged("/shop/hang")[0]["reason"] == "overloaded"
        check_service(clients)
        backend.release(40_000)
        assert collections.Counter(map(outcome, calls)) == {FINE: admitted, SHED: 1000 - admitted}


@pytest.mark.story(variants=WORKERS)
def a_burst_of_http2_streams_is_shed(world, _, workers):  # full (wide): it needs a cgroup
    with short_of_memory(world, workers) as (gateway, backend, clients):
        connections = clients.hanging_streams(3000)
        admitted = wait_for_decisions(gateway, backend, 3000)
        assert 200 < admitted < 3000
        check_service(clients)
        backend.release()
        assert collections.Counter(s for c in connections for s in crowd.http2_outcomes(c)) == {
            200: admitted,
            503: 3000 - admitted,
        }


@pytest.mark.story(variants=WORKERS)
def websockets_are_shed_and_the_admitted_ones_carry_large_messages(world, _, workers):  # full (wide): it needs a cgroup
    with short_of_memory(world, workers) as (_, _, clients):
        admitted = clients.websockets(700)
        assert 100 < len(admitted) < 700
        for websocket in admitted * 2:
            crowd.echo(websocket, 40_000)
        check_service(clients)


@pytest.mark.story(variants=WORKERS)
def unfinished_heads_and_idle_connections_make_room_for_calls(world, _, workers):  # full (wide): it needs a cgroup
    with short_of_memory(world, workers) as (gateway, _, clients):
        (websocket,) = clients.websockets(1)
        for n, connect in (
            (1500, clients.idle_connection),
            (400, clients.unfinished_head),
            (400, clients.unfinished_http2_head),
        ):
            closed = gateway.metric(CLOSED)
            times(n, connect)
            assert gateway.metric(CLOSED) > closed, connect.__name__
            check_service(clients)
        crowd.echo(websocket, 1)


@pytest.mark.story
def a_new_connection_outlasts_younger_ones_that_have_had_a_request(world, _):  # full (wide): it needs a cgroup
    with short_of_memory(world, 1) as (gateway, backend, clients):
        clients.hanging_streams(3000)
        wait_for_decisions(gateway, backend, 3000)
        assert len(clients.websockets(300)) < 300  # They take the room that the first operation has left.
        probe = clients.connect(b"")
        closed = gateway.metric(CLOSED)
        times(100, clients.unfinished_head)
        assert gateway.metric(CLOSED) > closed
        probe.sendall(b"GET /health HTTP/1.1\r\nHost: shop\r\n\r\n")
        assert outcome(probe) == FINE


@pytest.mark.story(variants=WORKERS)
def calls_are_ended_before_their_unread_responses_kill_the_pod(world, _, workers):  # full (wide): it needs a cgroup
    with short_of_memory(world, workers) as (gateway, backend, clients):
        (websocket,) = clients.websockets(1)
        clients.hanging_streams(3000, NO_WINDOW)
        wait("a full pod", lambda: gateway.findings() or gateway.metric(REFUSED) > 0)
        wait("ended calls", lambda: backend.release(40_000) or gateway.findings() or gateway.metric(ENDED) > 0)
        crowd.echo(websocket, 1)


@pytest.mark.story
def unread_responses_of_the_gateway_itself_do_not_kill_the_pod(world, _):  # full (wide): it needs a cgroup
    with short_of_memory(world, 1) as (gateway, _, clients):
        (websocket,) = clients.websockets(1)
        clients.hanging_streams(6000, NO_WINDOW, b"/shop/mock")
        wait("a full pod", lambda: gateway.findings() or gateway.metric(REFUSED) + gateway.metric(CLOSED) > 0)
        assert clients.call("/health") == FINE
        crowd.echo(websocket, 1)


@pytest.mark.story
def the_shipped_limit_holds_1200_websockets_and_validates_bodies_beside_them(
    world, _
):  # full (wide): it needs a cgroup
    with short_of_memory(world, 2, 128) as (gateway, _, clients):
        websockets = clients.websockets(1200)
        assert len(websockets) == 1200
        assert clients.upload(MIB) == FINE
        assert set(in_parallel(6, lambda _: clients.upload(8 * MIB))) <= {FINE, SHED}
        for websocket in websockets:
            crowd.echo(websocket, 40_000)
        assert gateway.metric(ENDED) == 0


@pytest.mark.story
def a_body_is_refused_if_calls_have_taken_the_memory_for_its_validation(world, _):  # full (wide): it needs a cgroup
    with short_of_memory(world, 1, 64) as (gateway, backend, clients):
        assert clients.upload(4 * MIB) == FINE
        head = (
            b"POST /shop/body HTTP/1.1\r\nHost: shop\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n"
            % (4 * MIB)
        )
        upload = clients.connect(head + (b"[" + b"1," * 900_000 + b"1]").ljust(3 * MIB))
        wait("memory for the whole body", lambda: gateway.metric("gateway_memory_budget_used_bytes") == 4 * MIB)
        clients.hanging_streams(2000)
        admitted = wait_for_decisions(gateway, backend, 2000)
        upload.sendall(b" " * MIB)
        assert outcome(upload) == SHED
        assert gateway.metric(REFUSED) == 2000 - admitted + 1


@pytest.mark.story
def a_form_needs_only_the_memory_for_its_values(world, _):  # full (wide): it needs a cgroup
    with short_of_memory(world, 1, 128) as (gateway, backend, clients):
        n_calls = 0
        reserved_for_counters = 5 * MIB
        while gateway.metric("gateway_memory_used_bytes") + reserved_for_counters < 76 * MIB:
            clients.hanging_streams(100)
            n_calls += 100
            assert wait_for_decisions(gateway, backend, n_calls) == n_calls

        def post(form, coding):
            body = gzip.compress(form) if coding == b"gzip" else form
            head = b"POST /shop/body HTTP/1.1\r\nHost: shop\r\nContent-Type: application/x-www-form-urlencoded\r\n"
            return outcome(
                clients.connect(
                    head + b"Content-Encoding: %s\r\nContent-Length: %d\r\n\r\n%s" % (coding, len(body), body)
                )
            )

        for coding in (b"identity", b"gzip"):
            for form in (b"text=a", b"text=".ljust(MIB, b"a"), b"text=" + b"%C3%A9" * 170_000):
                assert post(form, coding) == FINE, (coding, len(form))
            assert post(b"text=".ljust(MIB, b","), coding) == SHED
        assert gateway.metric(REFUSED) == 2


# ---- connections ----


@pytest.mark.story(variants=WORKERS)
def connections_are_kept_for_probes_and_other_operations(world, _, workers):  # full (wide): it takes seconds of CPU
    with short_of_connections(world, workers) as (pod, backend, clients):
        gateway = pod.gateway
        (websocket,) = clients.websockets(1)
        calls = clients.hanging_calls(600)
        admitted = wait_for_decisions(gateway, backend, 600)
        assert 150 < admitted < 600
        for connect in (clients.unfinished_head, clients.unfinished_http2_head, clients.unused_http2_connection):
            times(150, connect)
            check_service(clients)
        assert gateway.metric(CLOSED) > 0
        crowd.echo(websocket, 40_000)
        backend.release()
        assert collections.Counter(map(outcome, calls)) == {FINE: admitted, SHED: 600 - admitted}
        clients.close()
        check_recovery(gateway, backend)
    return gateway


@pytest.mark.story
def a_slow_reader_gets_the_whole_response_of_the_gateway_itself(world, _):  # full (wide): it takes seconds of CPU
    with short_of_connections(world, 1, {"api": API | {"mcp": {"enabled": True}}}) as (pod, _, clients):
        post = {
            b":method": b"POST",
            b":scheme": b"https",
            b":path": b"/shop/mcp",
            b":authority": b"shop",
            b"content-type": b"application/json",
        }
        head = h2.frame(h2.HEADERS, h2.END_HEADERS, 1, b"".join(h2.literal(*header) for header in post.items()))
        tools = clients.http2(
            head + h2.frame(h2.DATA, h2.END_STREAM, 1, b'{"jsonrpc":"2.0","id":1,"method":"tools/list"}'), NO_WINDOW
        )
        mock = clients.http2(h2.frame(h2.HEADERS, h2.END_HEADERS | h2.END_STREAM, 1, h2.get(b"/shop/mock")), NO_WINDOW)
        times(550, clients.idle_connection)
        assert pod.gateway.metric(CLOSED) > 0
        for reader in (tools, mock):
            reader.sendall(h2.frame(h2.WINDOW_UPDATE, 0, 1, struct.pack(">I", MIB)))
        assert len(crowd.http2_body(mock)) == crowd.MOCK_BYTES
        assert json.loads(crowd.http2_body(tools))["result"]["tools"]
    return pod.gateway


@pytest.mark.story
def a_shed_call_costs_no_quota(world, _):
    with short_of_connections(world, 1, {"api": API | {"rateLimits": ["quota"]}, "policies": quota(450)}) as (
        pod,
        backend,
        clients,
    ):
        clients.hanging_streams(600)
        left = 450 - wait_for_decisions(pod.gateway, backend, 600)
        assert [clients.call("/shop/fine")[0] for _ in range(left + 1)] == [200] * left + [429]
    return pod.gateway


@pytest.mark.story
def a_tool_call_is_shed_with_its_operation(world, _):
    with short_of_connections(world, 1, {"api": API | {"mcp": {"enabled": True}}}) as (pod, backend, clients):
        clients.hanging_streams(600)
        wait_for_decisions(pod.gateway, backend, 600)
        for tool, status in (("fine", 200), ("hang", 503)):
            body = json.dumps(
                {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": f"get_{tool}"}}
            ).encode()
            head = (
                b"POST /shop/mcp HTTP/1.1\r\nHost: shop\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n"
                % len(body)
            )
            assert outcome(clients.connect(head + body))[0] == 200
            wait(
                f"status {status}",
                lambda t=tool, s=status: any(
                    line.get("tool") == f"get_{t}" and line["status"] == s for line in pod.gateway.log()
                ),
            )
    return pod.gateway


@pytest.mark.story
def open_calls_count_across_an_edit_but_not_after_a_crash(world, _):
    with short_of_connections(world, 1) as (pod, _, clients):
        gateway = pod.gateway
        assert len(clients.websockets(300)) < 300
        pod.edit(api=API | marked("edited"))
        assert len(clients.websockets(10)) < 10
        check_service(clients)
        old = gateway.workers()
        os.kill(int(*old), signal.SIGKILL)
        wait("another worker", lambda: gateway.workers() - old)
        assert gateway.metric(OPEN_CALLS) == 0 and len(clients.websockets(100)) == 100


@pytest.mark.story
def the_calls_of_a_worker_that_crashes_while_draining_do_not_count(world, _):
    with running(crowd.Backend()) as backend:
        document = crowd.document(f"http://127.0.0.1:{backend.port}")
        gateway = Pod(world, document, {"api": API}, GATEWAY_WORKERS="1", GATEWAY_DRAIN_SECONDS="3600").gateway.start()
        with Crowd(gateway.address, gateway.https) as clients:
            clients.hanging_calls(5)
            wait_for_decisions(gateway, backend, 5)
            (old,) = gateway.workers()
            gateway.process.send_signal(signal.SIGHUP)
            wait("a draining worker", lambda: is_ending(old))
            assert gateway.metric(OPEN_CALLS) == 5
            os.kill(int(old), signal.SIGKILL)
            wait("the end of its calls", lambda: gateway.metric(OPEN_CALLS) == 0)

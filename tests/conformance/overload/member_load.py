"""A member that is overloaded or abused leaves room for the equal operations of another."""

import contextlib
import json
import socket

import pytest

from support import crowd, h2
from support.overload import API, open_files_limit, wait_for_decisions
from support.shared import SharedPod
from support.twins import twins_add
from support.world import PATIENCE, get, running, wait

N_BODIES = 250


@pytest.mark.story
def a_hanging_operation_is_shed_while_that_of_a_twin_passes(world, _):
    with running(crowd.Backend()) as backend:
        pod = SharedPod(world, GATEWAY_WORKERS="1")
        for name, port in (("shop", backend.port), ("twin", world.backend.port)):
            pod.add(name, crowd.document(f"http://127.0.0.1:{port}") | {"x-wso2-basePath": f"/{name}"}, {"api": API})
        gateway = pod.gateway
        open_files_limit(gateway)
        with crowd.Crowd(gateway.start().address, gateway.https) as clients:
            clients.hanging_streams(500)
            assert wait_for_decisions(gateway, backend, 500) < 500
            assert [get(gateway, f"/{name}/hang")[0] for name in ("shop", "twin")] == [503, 200]
    return gateway


def hanging_pair(world, backend, **environment):
    """Returns a gateway with two members. Each has forty paths whose calls hang, and which take validated bodies."""
    pod = SharedPod(world, GATEWAY_WORKERS="1", **environment)
    document = crowd.document(f"http://127.0.0.1:{backend.port}")
    paths = document["paths"]
    paths |= {f"/hang{n}": paths["/hang"] | paths["/body"] for n in range(40)}
    for name in ("sick", "shop"):
        pod.add(name, document | {"x-wso2-basePath": f"/{name}"}, {"api": API})
    return pod.gateway


@pytest.mark.story
def a_member_that_hangs_on_many_operations_leaves_room_for_calls(world, _):
    with running(crowd.Backend()) as backend:
        gateway = hanging_pair(world, backend)
        open_files_limit(gateway)
        with crowd.Crowd(gateway.start().address, gateway.https) as clients:
            heads = (h2.get(b"/sick/hang%d" % (n % 40)) for n in range(crowd.STREAMS_PER_CONNECTION))
            frames = b"".join(
                h2.frame(h2.HEADERS, h2.END_HEADERS | h2.END_STREAM, 2 * n + 1, head) for n, head in enumerate(heads)
            )
            for _ in range(5):
                clients.http2(frames)
            assert wait_for_decisions(gateway, backend, 500) < 500
            assert len(clients.websockets(8)) == 8
    return gateway


@pytest.mark.story(variants=[("{name}_with_one_address", 1), ("{name}_with_many_addresses", 200)])
def a_member_that_hangs_leaves_room_for_bodies(world, _, n_addresses):
    def post(path, caller, size):
        body = json.dumps([1]).ljust(size)
        connection = socket.create_connection((gateway.address, gateway.http), PATIENCE)
        connection.sendall(
            f"POST {path} HTTP/1.1\r\nHost: shop\r\nX-Forwarded-For: 192.0.2.{caller}\r\nContent-Type: application/json\r\n"
            f"Content-Length: {size}\r\n\r\n{body}".encode()
        )
        return connections.enter_context(connection)

    with running(crowd.Backend()) as backend, contextlib.ExitStack() as connections:
        gateway = hanging_pair(world, backend, GATEWAY_MEMORY_MIB="64", GATEWAY_TRUSTED_PROXIES="1")
        if world.is_sanitized:
            pytest.skip("a sanitizer takes more memory than the limit")
        gateway.start()
        for n in range(N_BODIES):
            post(f"/sick/hang{n % 40}", n % n_addresses, 100_000)
        wait("the budget is taken", lambda: backend.count() > N_BODIES / 4)
        assert [crowd.outcome(post("/shop/body", 0, 200_000)) for _ in range(3)] == [crowd.FINE] * 3
        assert backend.count() < N_BODIES, "the bodies did not exceed the budget"
    return gateway


@pytest.mark.story
def failed_logins_at_one_member_delay_no_login_at_another(world, _):  # full (wide): a login waits for seconds
    gateway = twins_add(SharedPod(world, GATEWAY_WORKERS="1", GATEWAY_CLIENT_BUDGET="2")).gateway.start()

    def delays(name):
        return gateway.metric(rf'gateway_client_budget_exceeded_total\{{member="{name}",step="login"\}}')

    wait("an empty budget", lambda: get(gateway, "/twin/secured", world.tokens.get("other-key")) and delays("twin"))
    assert get(gateway, "/orders/secured", world.tokens.get(""))[0] == 200 and delays("orders") == 0
    return gateway

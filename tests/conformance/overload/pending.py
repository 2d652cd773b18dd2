"""Requests that are refused or not yet authenticated cost other callers nothing."""

import pytest

from support import crowd
from support.cgroup import MIB
from support.crowd import NO_WINDOW, Crowd
from support.overload import API, ENDED, OPEN_CALLS, REFUSED, USED, check_service, pod_of, short_of_memory
from support.world import running, wait

CONF = {"api": API | {"mcp": {"enabled": True}}}
JSON = [(b"content-type", b"application/json")]


def refusals(stranger, _, n):
    stranger.late_uploads(n, b"/shop/secured")


def logins(stranger, world, n):
    stranger.late_uploads(
        n, b"/shop/secured", [(b"authorization", b"Bearer " + world.tokens.get("other-key").encode())]
    )


def unfinished_mcp_messages(stranger, _, n):
    stranger.late_uploads(n, b"/shop/mcp", JSON)


def unread_refusals_of_nginx(stranger, _, n):
    stranger.late_uploads(n, b"/shop/body", [(b"x-filler", b"x" * 12_000), (b"content-length", b"none")], NO_WINDOW)


def unread_probes(stranger, _, n):
    stranger.late_uploads(n, b"/health", [(b"x-filler", b"x" * 6000)], NO_WINDOW)


LOADS = [refusals, logins, unfinished_mcp_messages, unread_refusals_of_nginx, unread_probes]
VARIANTS = [(f"{load.__name__}_from_one_address_{{name}}", load, 1) for load in LOADS]
VARIANTS += [
    (f"{load.__name__}_from_many_addresses_{{name}}", load, 30) for load in (unfinished_mcp_messages, unread_probes)
]


@pytest.mark.story(variants=VARIANTS)
def leave_room_for_other_callers(world, _, load, n_addresses):  # full (wide): it needs a cgroup
    with short_of_memory(world, 2, 64, CONF, GATEWAY_CLIENT_BUDGET="30") as (gateway, _, clients):
        websockets = clients.websockets(100)
        for i in range(n_addresses):
            stranger = clients.enter_context(Crowd(gateway.address, gateway.https, f"127.0.1.{i + 1}"))
            load(stranger, world, 3000 // n_addresses)
        check_service(clients)
        websockets += clients.websockets(50)
        assert len(websockets) == 150
        for websocket in websockets:
            crowd.echo(websocket, 1)


@pytest.mark.story
def pending_requests_give_way_to_new_calls(world, _):  # full (wide): it needs a cgroup
    with short_of_memory(world, 1, 64) as (gateway, _, clients):
        unread_probes(clients.enter_context(Crowd(gateway.address, gateway.https, "127.0.1.1")), world, 2000)
        assert gateway.metric(ENDED) == 0
        websockets = clients.websockets(500)
        assert len(websockets) == 500 and gateway.metric(ENDED) > 0
        for websocket in websockets:
            crowd.echo(websocket, 1)


@pytest.mark.story
def an_address_has_a_share_for_pending_requests_and_gets_it_back(world, _):
    with running(crowd.Backend()) as backend:
        gateway = pod_of(world, backend, 1, CONF).gateway.start()
        for _ in range(2):
            refused = gateway.metric(REFUSED)
            with Crowd(gateway.address, gateway.https, "127.0.1.1") as stranger:
                unfinished_mcp_messages(stranger, world, 1000)
                assert 100 < gateway.metric(REFUSED) - refused < 800
            wait("the end of its requests", lambda: gateway.metric(OPEN_CALLS) == 0 and gateway.metric(USED) < 32 * MIB)
    return gateway

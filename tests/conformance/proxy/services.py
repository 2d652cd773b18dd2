"""Connections to the Services of a cluster are short, and their addresses are current. tests/e2e/backends has the same with real pods."""

import json
import time
from pathlib import Path

import pytest

from support import grpc_peers
from support.authorization import Service
from support.backend import Backend
from support.calls import OPEN, call
from support.pod import Pod
from support.traffic import ANY, serve
from support.world import running, wait

DOMAIN = ".default.svc.cluster.local"


def backends(host, port):
    return {"backends": [{"url": f"http://{host}:{port}"}], "rateLimits": []}


def calls_move_on(gateway, n_connections):
    """Calls steadily until a third connection is open. No call may begin on a connection two seconds after its first call has ended."""
    first_ends = {}

    def is_on_third():
        began = time.monotonic()
        assert call(gateway, "/a/x").status == 200
        assert began - first_ends.setdefault(n_connections(), time.monotonic()) < 2
        return len(first_ends) == 3

    wait("a third connection", is_on_third)


@pytest.mark.story
def a_connection_to_a_service_gets_calls_for_a_second(world, _):
    with running(Backend()) as backend:
        gateway = serve(world, OPEN + ANY, api=backends("products", backend.port))
        calls_move_on(gateway, lambda: backend.connections)
    return gateway


@pytest.mark.story
def a_service_is_recognised_although_a_mesh_answers_under_the_first_search_domain(world, _):
    world.names.names |= {name: ["127.0.0.1"] for name in ("stock.shop" + DOMAIN, "stock.shop.svc.cluster.local")}
    with running(Backend()) as backend:
        backend.always = 500
        gateway = serve(world, OPEN + ANY, api=backends("stock.shop", backend.port))
        assert [call(gateway, "/a/x").status for _ in range(5)] == [500] * 5
        assert backend.connections == 5, "a server error ends a connection only if it leads to a Service"
    return gateway


@pytest.mark.story(variants=[("{name} with opa", "opa"), ("{name} with forward authentication", "forward")])
def an_authorization_service_gets_short_connections_even_while_dns_is_down(world, _, protocol):
    world.names.names[protocol + DOMAIN] = ["127.0.0.1"]
    with running(Service()) as service:
        gateway = serve(
            world,
            OPEN + ANY + service.extension(url=f"http://{protocol}:{service.server_address[1]}/a", protocol=protocol),
        )
        assert call(gateway, "/a/x").status == 200
        world.names.failing.add(protocol + DOMAIN)
        calls_move_on(gateway, lambda: len(set(service.requests)))
        wait("a failed lookup", lambda: call(gateway, "/a/x").status == 200 and protocol in world.names.asked)
    return gateway


@pytest.mark.story
def a_server_error_ends_only_a_connection_to_an_ordinary_service(world, _):
    world.names.names |= {"pods" + DOMAIN: ["127.0.0.2", "127.0.0.3"], "index.eu.svc.vendor.test": ["127.0.0.1"]}
    for host, status, is_ended in [
        ("products", 500, True),
        ("products", 404, False),
        ("pods", 500, False),
        ("index.eu.svc.vendor.test", 500, False),
    ]:
        with running(Backend()) as backend:
            backend.always = status
            gateway = serve(world, OPEN + ANY, api=backends(host, backend.port))
            assert [call(gateway, "/a/x").status for _ in range(20)] == [status] * 20
            assert (backend.connections == 20) == is_ended, (host, status, backend.connections)
            gateway.stop()


@pytest.mark.story
def a_grpc_status_that_means_a_server_error_ends_the_connection(world, _):
    clients = []
    with running(grpc_peers.grpc_backend({}, {})) as backend:
        backend.verify_request = lambda _socket, address: clients.append(address) or True
        gateway = serve(world, OPEN + ANY, api=backends("products", backend.port))
        for code, is_ended in [("13", True), ("14", True), ("5", False)]:
            clients.clear()
            backend.reply = {}, {"grpc-status": code}
            assert [grpc_peers.call(gateway, "/a/x")[1]["grpc-status"] for _ in range(8)] == [code] * 8
            assert (len(clients) == 8) == is_ended, (code, clients)
    return gateway


@pytest.mark.story
def a_connection_with_a_slow_tls_handshake_is_still_reused(world, _):
    with running(Backend(world.folder / "server.crt", world.folder / "server.key")) as backend:
        backend.context.sni_callback = lambda *_: time.sleep(2)
        gateway = serve(
            world,
            OPEN + ANY,
            api={"backends": [{"url": f"https://products:{backend.port}"}]},
            settings={"verifyHostname": False},
        )
        assert [call(gateway, "/a/x").status for _ in range(2)] == [200, 200]
        assert backend.connections == 1
    return gateway


@pytest.mark.story
def a_flood_of_server_errors_blocks_few_ports(world, _):
    with running(Backend()) as backend:
        backend.always = 500
        gateway = serve(world, OPEN + ANY, api=backends("products", backend.port))

        def blocked_ports():
            return Path("/proc/net/tcp").read_text().count(f":{backend.port:04X} 06 ")  # 06 is TIME_WAIT

        before, began = blocked_ports(), time.monotonic()
        assert {call(gateway, "/a/x").status for _ in range(300)} == {500}
        assert backend.connections == 300
        assert blocked_ports() - before <= 20 * (time.monotonic() - began + 2)
    return gateway


@pytest.mark.story
def long_expired_addresses_get_calls_only_while_dns_is_down(world, _):
    hosts = ["moved", "edited", "unknown", "emptied"]
    world.names.names |= {host + DOMAIN: ["127.0.0.2"] for host in hosts}
    paths = {f"/{host}": {"get": {"servers": [{"url": f"http://{host}:{world.backend.port}"}]}} for host in hosts}
    pod = Pod(
        world,
        {
            "openapi": "3.0.0",
            "info": {"title": "A", "version": "1"},
            "x-wso2-basePath": "/a",
            "x-wso2-disable-security": True,
            "paths": paths,
        },
        GATEWAY_WORKERS="1",
    )
    gateway = pod.gateway.start()

    def address(host):
        return json.loads(call(gateway, f"/a/{host}").body).get("address")

    assert [address(host) for host in hosts] == ["127.0.0.2"] * 4
    expired = time.monotonic() + 1 + 5.1
    world.names.names |= {host + DOMAIN: ["127.0.0.3"] for host in hosts}
    world.names.failing.add("unknown" + DOMAIN)
    del world.names.names["emptied" + DOMAIN]
    wait("the end of the TTL and of the grace period", lambda: time.monotonic() > expired)
    assert [address(host) for host in ("moved", "unknown", "emptied")] == ["127.0.0.3", "127.0.0.2", None]
    pod.edit(api={"timeoutSeconds": 100})
    assert address("edited") == "127.0.0.3"
    return gateway

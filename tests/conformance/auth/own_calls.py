"""The client for the gateway's own calls, seen by a key manager."""

import itertools
import json
import ssl

import pytest

from support.backend import Backend
from support.world import get, key_manager, openssl, running, wait

NUMBERS = itertools.count()


def tls_server(world, name="server"):
    return Backend(world.folder / f"{name}.crt", world.folder / f"{name}.key")


def gateway_for(world, server):
    contract = json.loads(world.contract())
    next(s for s in contract["schemes"] if s["security"] == "km")["url"] = (
        f"https://tls.test:{server.port}/oauth2/introspect"
    )
    return world.gateway(json.dumps(contract), GATEWAY_WORKERS="1").start()


def introspect(gateway):
    """The status for a token that no cache knows."""
    return get(gateway, "/users/opaque", f"good-{next(NUMBERS)}")[0]


@pytest.mark.story
def own_calls_keep_their_connection(world, _):
    with running(tls_server(world)) as server:
        gateway = gateway_for(world, server)
        assert [introspect(gateway) for _ in range(5)] == [200] * 5
        assert (server.requests, server.connections) == (5, 1), (server.requests, server.connections)
    return gateway


@pytest.mark.story
def own_calls_resume_their_tls_session(world, _):
    for version in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3):
        with running(tls_server(world)) as server:
            server.context.maximum_version = version
            gateway = gateway_for(world, server)
            for _ in range(4):
                assert introspect(gateway) == 200
                server.hang_up()
            assert (server.connections, server.resumed) == (4, 3), (version, server.connections, server.resumed)
    return gateway


@pytest.mark.story
def own_calls_are_repeated_once_if_a_kept_connection_ends(world, _):
    with running(tls_server(world)) as server:
        gateway = gateway_for(world, server)
        server.silence.set()
        assert introspect(gateway) == 200
        server.told = ["nothing"]
        assert (introspect(gateway), server.requests) == (200, 3)
        server.always = "nothing"
        assert (introspect(gateway), server.requests) == (500, 5)
    return gateway


@pytest.mark.story
def own_calls_use_neither_connection_nor_session_after_the_trusted_key_changed(world, _):
    def key_of(certificate):
        return key_manager(openssl("x509", "-in", world.folder / certificate, "-noout", "-pubkey").decode())

    with running(tls_server(world, "untrusted")) as server:
        gateway = gateway_for(world, server)
        for credentials in (key_of("ca.crt"), key_manager()):
            gateway.write_credentials("km", key_of("untrusted.crt"))
            wait("the right key", lambda: introspect(gateway) == 200)
            gateway.write_credentials("km", credentials)
            wait("the other key", lambda: introspect(gateway) == 500)
            before = server.requests
            assert (introspect(gateway), server.requests) == (500, before)
    return gateway

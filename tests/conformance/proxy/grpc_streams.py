"""How long a two-way gRPC stream may be quiet."""

import socket
import time

import pytest

from support import h2
from support.routed import serve
from support.streams import Grpc, StreamBackend, expect
from support.traffic import url
from support.world import running


def route(path, port, timeout_s):
    return {"path": f"{path}/*", "open": True, "backends": [{"url": url(port)}], "timeoutSeconds": timeout_s}


def stream_open(gateway, path):
    """Opens a stream without waiting for the response's headers, which many servers send with their first message."""
    client = h2.Http2(gateway.https)
    post = b"\x83" + h2.get(path.encode())[1:] + h2.literal(b"content-type", b"application/grpc")
    client.socket.sendall(h2.frame(h2.HEADERS, h2.END_HEADERS, 1, post))
    return client


@pytest.mark.story
def a_quiet_stream_ends_at_its_timeout_unless_the_backend_keeps_sending(world, _):
    with running(StreamBackend()) as backend, socket.create_server(("127.0.0.1", 0)) as mute:
        gateway, edit = serve(world, False)
        mute_port = mute.getsockname()[1]
        edit(route("/feed", mute_port, 3), route("/mute", mute_port, 3), route("/chat", backend.port, 3))
        feed = stream_open(gateway, "/feed")
        with mute.accept()[0] as source:
            head = h2.frame(h2.HEADERS, h2.END_HEADERS, 1, b"\x88" + h2.literal(b"content-type", b"application/grpc"))
            source.sendall(h2.frame(h2.SETTINGS, 0, 0) + head)
            clients = [feed, stream_open(gateway, "/mute"), Grpc(gateway, "/chat").client]
            for _ in range(13):
                time.sleep(0.3)
                source.sendall(h2.frame(h2.DATA, 0, 1, b"tick"))
                expect(feed.socket, b"tick")
            assert all(2900 <= gateway.logged(path)[0]["ms"] < 30000 for path in ("/mute", "/chat"))
        for client in clients:
            client.close()
    return gateway

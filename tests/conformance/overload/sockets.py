"""The kernel buffers little for a transfer that has paused."""

import contextlib
import ssl
import struct

import pytest

from support import cgroup, crowd, h2
from support.cgroup import MIB
from support.crowd import FILE_BYTES, Crowd, times
from support.overload import USED, pod_of, short_of_memory
from support.world import running, wait

TRANSFERS = 8
MAX_BYTES_EACH = 600 * 1024
BULK_BYTES = 2 * MIB  # two connections of a worker may queue more


def buffers_settle(gateway, backend, push=lambda: None):
    """Returns the memory of the gateway's socket buffers once it no longer changes."""
    seen = []

    def is_settled():
        push()
        gateway.wait_until_idle()
        seen.append(crowd.socket_buffer_bytes(f"sport = :{gateway.https} or dport = :{backend.port}"))
        return seen[-1] > MIB and seen[-5:] == seen[-1:] * 5

    wait("full buffers", is_settled)
    return seen[-1]


# Each of these begins a transfer, and returns its connection if the client has more to send.


def download(clients):
    assert clients.paused_download().status == 200


def http2_download(clients):
    window = h2.frame(h2.WINDOW_UPDATE, 0, 0, struct.pack(">I", FILE_BYTES))
    request = h2.frame(h2.HEADERS, h2.END_HEADERS | h2.END_STREAM, 1, h2.get(b"/shop/file"))
    with clients.http2(window + request, struct.pack(">HI", 4, FILE_BYTES)).makefile("rb") as file:
        file.read(FILE_BYTES // 8)


def upload(clients):
    connection = clients.connect(
        b"PUT /shop/file HTTP/1.1\r\nHost: shop\r\nContent-Length: %d\r\n\r\n" % (100 * FILE_BYTES)
    )
    connection.sendall(bytes(FILE_BYTES // 8))
    connection.setblocking(False)
    return connection


@pytest.mark.story(
    variants=[(f"a_paused_{begin.__name__}_{{name}}", begin) for begin in (download, http2_download, upload)]
)
def has_small_socket_buffers(world, _, begin):
    with running(crowd.Backend()) as backend:
        gateway = pod_of(world, backend, 1, {"api": {"rateLimits": [], "maxBodySize": "2Gi"}}).gateway.start()
        with Crowd(gateway.address, gateway.https) as clients:
            senders = [connection for connection in times(TRANSFERS, lambda: begin(clients)) if connection]

            def push():
                for connection in senders:
                    with contextlib.suppress(ssl.SSLWantWriteError):
                        while True:
                            connection.send(bytes(16384))

            assert buffers_settle(gateway, backend, push) < TRANSFERS * MAX_BYTES_EACH + BULK_BYTES
    return gateway


@pytest.mark.story
def the_shipped_limit_holds_200_paused_downloads(world, _):  # full (wide): it needs a cgroup
    with short_of_memory(world, 2, 128) as (gateway, backend, clients):
        responses = times(200, clients.paused_download)
        assert {response.status for response in responses} == {200}
        buffers = buffers_settle(gateway, backend)
        # With cgroup v2, the gateway counts the buffers itself. It refuses no call below this sum.
        assert gateway.metric(USED) + (0 if cgroup.IS_V2 else buffers) < 104 * MIB
        for response in responses[::20]:
            assert len(response.read()) == FILE_BYTES * 7 // 8

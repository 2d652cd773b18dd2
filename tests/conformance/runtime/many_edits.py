"""The memory of revisions that open streams keep alive."""

import contextlib
import itertools

import pytest

from support import h2, streams
from support.edits import OPEN, document, edit_under_load, marked
from support.pod import Pod
from support.world import running

SHIPPED_LIMIT_MIB = 128


@pytest.mark.story
def many_edits_with_open_streams_fit_the_memory_limit(world, _):
    gateway, memory = edit_under_load(
        world, 100, {"properties": {f"p{i}": {"type": "string", "maxLength": i + 1} for i in range(1000)}}
    )
    print(f"# 100 edits, 300 streams: {memory:.0f} MiB", flush=True)
    assert memory < SHIPPED_LIMIT_MIB / 2, memory
    return gateway


@pytest.mark.story
def many_edits_of_a_huge_contract_end_the_oldest_streams(world, _):
    with running(streams.StreamBackend()) as backend:
        huge = document(backend.port)
        huge["paths"] |= {f"/{i}".ljust(900, "x"): {"get": OPEN} for i in range(2000)}
        api = {"timeoutSeconds": 3600}
        pod = Pod(world, huge, {"api": api}, GATEWAY_WORKERS="1")
        gateway, opened = pod.gateway.start(), []
        while gateway.err_path.read_text().count("ending the open calls") < 2:
            assert len(opened) < 25, "no revision was ended"
            opened.append(streams.open_all(gateway, "/shop/stream", backend))
            pod.edit(api=api | marked(str(len(opened))))
            for _, _, grpc in opened:  # an idle request body times out
                with contextlib.suppress(OSError):
                    grpc.socket.sendall(h2.frame(streams.DATA, 0, 1, bytes(5)))
        for stream in opened[1][:2]:
            with contextlib.suppress(ConnectionResetError):
                while stream.socket.recv(4096):
                    pass
        streams.expect(opened[1][2].socket, h2.frame(h2.RST_STREAM, 0, 1, bytes(4))[:9])
        lines = gateway.logged("/shop/stream", 6)
        assert {line.get("reason") for line in lines} == {"its revision was replaced too long ago"}, lines
        for stream in opened[-3]:
            stream.echo()
        for stream in itertools.chain(*opened):
            stream.socket.close()
    return gateway

"""Bodies and replaced revisions share one budget, which follows the pod's memory limit."""

import contextlib
import http.client
import http.server
import os
import select
import signal
import subprocess
import threading

import pytest

from support import streams
from support.cgroup import API, MIB, limited
from support.edits import OPEN, document, marked
from support.pod import Pod
from support.world import PATIENCE, in_parallel, running, wait

USED = "gateway_memory_budget_used_bytes"


class Handler(http.server.BaseHTTPRequestHandler):
    """Responds with the size of the body. With ?held it waits before the header, and with ?stream behind it."""

    def do_POST(self):
        if "Content-Length" in self.headers:
            n = len(self.rfile.read(int(self.headers["Content-Length"])))
        else:
            n = 0
            while size := len(self.rfile.read(int(self.rfile.readline(), 16) + 2)) - 2:
                n += size
        self.server.sizes.append(n)
        if self.path.endswith("?held"):
            self.server.released.wait()
        self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n%d" % n)
        if self.path.endswith("?stream"):
            self.server.released.wait()


class Backend(http.server.ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.port, self.sizes, self.released = self.server_address[1], [], threading.Event()
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def handle_error(self, *_):
        pass  # the gateway closed the connection

    def stop(self):
        self.released.set()
        self.shutdown()
        self.server_close()


def numbers(size):
    """The most values that a body of 8 MiB may have: the costliest to parse."""
    return (b"[" + b"12345678," * (size // 9 - 1) + b"1]").ljust(size)


def send(gateway, body, query="", source="127.0.0.1", is_chunked=False):
    c = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE, source_address=(source, 0))
    c.request("POST", "/shop/body" + query, iter([body]) if is_chunked else body, {"Content-Type": "application/json"})
    return c


def result(connection):
    with contextlib.closing(connection):
        response = connection.getresponse()
        return int(response.read()) if response.status == 200 else (response.status, response.headers["Retry-After"])


def started(world, backend, api=None):
    return Pod(world, document(backend.port), {"api": API | (api or {})}, GATEWAY_WORKERS="1").gateway.start()


def share_fill(gateway, backend):
    """Afterwards, address 127.0.0.1 gets no memory until the backend responds."""
    held = [send(gateway, b"[1]".ljust(size * MIB), "?held") for size in (8, 8, 8, 1)]
    wait("the bodies at the backend", lambda: len(backend.sizes) == len(held))
    return held


@pytest.mark.story
def chunked_bodies_hold_only_the_memory_of_their_size(world, _):
    for mode, used in (("enforce", 8 * 1_200_000), ("report", 0)):
        with running(Backend()) as backend:
            gateway = started(world, backend, {"validation": {"requests": mode}})
            held = [send(gateway, numbers(1_200_000), "?held", is_chunked=True) for _ in range(8)]
            wait("the bodies at the backend", lambda: len(backend.sizes) == 8)
            wait(f"{used} bytes in use", lambda gateway=gateway, used=used: gateway.metric(USED) == used)
            backend.released.set()
            assert [result(c) for c in held] == [1_200_000] * 8
    return gateway


@pytest.mark.story
def a_body_waits_for_memory_while_small_ones_and_other_addresses_pass(world, _):
    file = world.folder / "numbers.json"
    file.write_bytes(numbers(300_000))
    with running(Backend()) as backend:
        gateway = started(world, backend)
        held = share_fill(gateway, backend)
        assert result(send(gateway, numbers(8 * MIB), source="127.0.0.2")) == 8 * MIB
        with subprocess.Popen(
            ["curl", "-sk", "--http2", "--json", f"@{file}", f"https://127.0.0.1:{gateway.https}/shop/body"],
            stdout=subprocess.PIPE,
        ) as http2:
            waiting = [send(gateway, numbers(40_000), is_chunked=is_chunked) for is_chunked in (False, True)]
            send(gateway, numbers(40_000)).close()
            wait("the client that left", lambda: any(line["status"] == 499 for line in gateway.log()))
            assert result(send(gateway, numbers(16_000), is_chunked=True)) == 16_000
            assert not select.select([c.sock for c in waiting], [], [], 0)[0]
            backend.released.set()
            assert [result(c) for c in waiting] == [40_000] * 2 and http2.stdout.read() == b"300000"
        assert sum(map(result, held)) == 25 * MIB
        wait("an empty budget", lambda: gateway.metric(USED) == 0)
    return gateway


@pytest.mark.story
def a_body_that_gets_no_memory_is_refused_and_a_dead_worker_holds_none(world, _):
    with running(Backend()) as backend:
        gateway = started(world, backend)
        held = share_fill(gateway, backend)
        assert result(send(gateway, numbers(8 * MIB))) == (503, "5")
        (line,) = gateway.logged("/shop/body")
        assert line["reason"] == "unavailable" and "no memory" in line["detail"] and line["ms"] >= 9000, line
        assert gateway.metric(USED) == 25 * MIB
        old = gateway.workers()
        os.kill(int(*old), signal.SIGKILL)
        wait("another worker", lambda: gateway.workers() - old)
        assert gateway.metric(USED) == 0
        for c in held:
            c.close()


@pytest.mark.story
def a_body_is_freed_when_its_response_begins(world, _):
    with running(Backend()) as backend:
        gateway = started(world, backend)
        with contextlib.closing(send(gateway, numbers(MIB), "?stream")) as c, c.getresponse() as response:
            assert response.status == 200 and gateway.metric(USED) == 0
    return gateway


@pytest.mark.story
def large_bodies_and_edits_with_open_streams_fit_a_real_memory_limit(world, _):  # full (wide): it needs a cgroup
    if world.is_sanitized:
        pytest.skip("a sanitizer takes more memory than the limit")
    body = numbers(8 * MIB)
    with running(Backend(), streams.StreamBackend()) as (backend, events), contextlib.ExitStack() as stack:
        large = document(backend.port)
        large["paths"] |= {f"/{i}".ljust(900, "x"): {"get": OPEN} for i in range(500)}
        large["paths"]["/stream"] = {
            "get": OPEN | {"x-wso2-production-endpoints": {"urls": [f"http://127.0.0.1:{events.port}"]}}
        }
        pod = Pod(world, large, {"api": API})
        gateway = pod.gateway
        kills = stack.enter_context(limited(gateway, 128))
        assert gateway.metric("gateway_memory_budget_bytes") == 56 * MIB
        while "ending the open calls" not in gateway.err_path.read_text():
            assert pod.n_mounts < 200, "no revision was ended"
            gateway.in_each_worker(lambda: stack.enter_context(streams.Events(gateway, "/shop/stream", events).socket))
            pod.edit(api=API | marked(str(pod.n_mounts)))

        def upload(i):
            """A slow machine may exceed the time that a body waits."""
            for _attempt in range(10):
                if (size := result(send(gateway, body, source=f"127.0.1.{i + 1}", is_chunked=i % 2))) != (503, "5"):
                    break
            return size

        name = pod.offer(api=API)
        sizes = in_parallel(16, upload)
        assert kills() == 0
        assert sizes == [len(body)] * 16 and not pod.refusal(name), sizes

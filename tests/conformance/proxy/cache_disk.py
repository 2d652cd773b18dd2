"""What the response cache does to the disk, and what a full disk does to calls."""

import contextlib
import http.client
import http.server
import os
import signal
import subprocess
import threading

import pytest
from support.cached_site import LASTING, ON, SITE, serve
from support.calls import call
from support.shop import PROTOCOLS, is_cached
from support.world import PATIENCE, wait

MIB = 1024 * 1024
MAX_BYTES = 64 * MIB


def piece(index):
    return bytes([index]) * MIB


class Export(http.server.BaseHTTPRequestHandler):
    """Answers /N with N MiB in chunks. With ?held, the response ends only when the test releases it."""

    protocol_version = "HTTP/1.1"

    def do_GET(self):
        path, _, query = self.path.partition("?")
        self.send_response(200)
        self.send_header("Cache-Control", "public, max-age=600")
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()
        with contextlib.suppress(ConnectionError):
            for index in range(int(path.rpartition("/")[2])):
                self.wfile.write(b"%x\r\n%s\r\n" % (MIB, piece(index)))
            if query == "held":
                self.server.released.wait(PATIENCE)
            self.wfile.write(b"0\r\n\r\n")
            self.server.finished.append(self.path)
        self.server.ended.append(self.path)

    def log_message(self, *_):
        pass


@contextlib.contextmanager
def exports_served(world):
    """Yields a caching gateway, and the backend of its route /export/*."""
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Export) as backend:
        backend.released, backend.finished, backend.ended = threading.Event(), [], []
        threading.Thread(target=backend.serve_forever, daemon=True).start()
        gateway, edit = serve(world, False)
        url = f"http://127.0.0.1:{backend.server_port}"
        edit(routes=[SITE, {"path": "/export/*", "open": True, "backends": [{"url": url}]}], **ON)
        try:
            yield gateway, backend
        finally:
            backend.released.set()
            backend.shutdown()


def response_begin(gateway, path):
    connection = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)
    connection.request("GET", path)
    return connection, connection.getresponse()


def stored_bytes(gateway):
    total = 0
    for path in (gateway.folder / "run/cache").rglob("*/*/*"):
        with contextlib.suppress(FileNotFoundError):  # it has just been evicted
            total += path.stat().st_size
    return total


def temporary_files(gateway):
    return set((gateway.folder / "run/cache").glob("*/*/*.*"))


@pytest.mark.story
def a_restarted_gateway_begins_with_an_empty_cache(world, _):
    gateway, edit = serve(world, False)
    edit(routes=[SITE], **ON)
    assert is_cached(gateway, LASTING) and stored_bytes(gateway) > 0
    gateway.stop()
    assert stored_bytes(gateway.start()) == 0
    assert not call(gateway, LASTING).getheader("Age")
    return gateway


@pytest.mark.story
def the_worker_keeps_the_cache_within_its_size(world, _):
    gateway, edit = serve(world, False)
    edit(routes=[SITE], **ON)
    assert gateway.nginx_children() == gateway.workers()
    paths = [f"{LASTING}&body={'{k}' * 1024}&i={i}" for i in range(100)]
    sent = sum(len(call(gateway, path).body) for path in paths)
    assert sent > MAX_BYTES * 1.25
    wait("the eviction", lambda: MAX_BYTES / 2 < stored_bytes(gateway) <= MAX_BYTES)
    assert call(gateway, paths[-1]).getheader("Age") and not call(gateway, paths[0]).getheader("Age")
    return gateway


@pytest.mark.story
def a_chunked_response_is_stored_up_to_8_mib_and_arrives_whole_beyond_that(world, _):
    with exports_served(world) as (gateway, _backend):
        for protocol in PROTOCOLS:
            for size in 7, 9, 40:
                url = f"https://127.0.0.1:{gateway.https}/shop/export/{size}"
                body = subprocess.run(["curl", "-sk", protocol, url], capture_output=True, check=True).stdout
                assert body == b"".join(map(piece, range(size)))
        gateway.wait_until_idle()
        assert 7 * MIB < stored_bytes(gateway) < 8 * MIB
    return gateway


@pytest.mark.story
def a_large_response_is_not_stored_after_its_caller_has_left(world, _):
    with exports_served(world) as (gateway, backend):
        connection, response = response_begin(gateway, "/shop/export/200")
        response.close()
        connection.close()
        wait("the end of the backend's response", lambda: backend.ended)
        assert not backend.finished
        wait("an empty cache", lambda: stored_bytes(gateway) == 0)
    return gateway


@pytest.mark.story
def a_new_worker_removes_only_the_temporary_files_that_nobody_writes(world, _):
    with exports_served(world) as (gateway, _backend):
        connection, _response = response_begin(gateway, "/shop/export/1?held")
        wait("a temporary file", lambda: temporary_files(gateway))
        (orphan,) = temporary_files(gateway)
        with open(orphan.with_suffix(".0000000099"), "wb") as written:
            os.chown(written.name, orphan.stat().st_uid, -1)
            (worker,) = gateway.workers()
            os.kill(int(worker), signal.SIGKILL)
            wait("the file's removal", lambda: not orphan.exists())
            assert is_cached(gateway, LASTING)
            assert os.path.exists(written.name)
        connection.close()


@pytest.mark.story
@pytest.mark.skipif(os.geteuid() != 0, reason="only root can mount a small disk")
def a_nearly_full_disk_stores_nothing_and_fails_no_call(world, _):  # full (wide): it needs root
    gateway, edit = serve(world, False)
    edit(routes=[SITE], **ON)
    folder = gateway.folder / "run/cache"
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=1m,mode=777", "small", folder], check=True)
    try:
        sizes = {len(call(gateway, f"{LASTING}&body={'{k}' * 256}&i={i}").body) for i in range(10)}
        assert len(sizes) == 1 and sizes.pop() * 10 > MIB
        assert stored_bytes(gateway) == 0
    finally:
        subprocess.run(["umount", "-l", folder], check=True)
    assert is_cached(gateway, LASTING)
    return gateway

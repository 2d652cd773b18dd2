"""A failed call's line in the log names the cause, and its caller is told that connecting failed only if it did."""

import contextlib
import json
import re
import socket
import socketserver
import struct
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from support.calls import OPEN
from support.compiled import compile_documents, curl, document
from support.scripted import PROTOCOLS
from support.world import PATIENCE, running

CONNECTING = "Error connecting to the back end"
TOO_SLOW = "The backend did not respond in time"
CLOSED = "The backend closed the connection without a complete response"
INVALID = "The backend's response is invalid"
STATUS_LINE = b"HTTP/1.1 200 OK\r\n"
RESPONSES = {
    b"closed": b"",
    b"half-head": STATUS_LINE + b"Content-Ty",
    b"not-http": b"SSH-2.0-OpenSSH\r\n",
    b"bad-header": STATUS_LINE + b"Set-Cookie secret\r\n\r\n",
    b"huge-header": STATUS_LINE + b"X: " + b"x" * 100_000 + b"\r\n\r\n",
    b"busy": b"HTTP/1.1 503 Busy\r\nContent-Length: 0\r\n\r\n",
}


def reset(connection):
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    connection.close()


class FaultyBackend(socketserver.ThreadingTCPServer):
    """Misbehaves as the request's path says. With `habit`, it ignores the path."""

    daemon_threads = True
    request_queue_size = 128

    def __init__(self, habit=None):
        super().__init__(("127.0.0.1", 0), None)
        self.habit, self.stopped = habit, threading.Event()
        self.address = f"127.0.0.1:{self.server_address[1]}"
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def finish_request(self, request, client_address):
        head = b"" if self.habit == b"reset" else request.recv(8192)
        path = self.habit or re.match(rb"\w+ /(\S+) |", head)[1]
        if path == b"reset":
            reset(request)
        elif path in RESPONSES:
            with contextlib.suppress(OSError):
                request.sendall(RESPONSES[path])
        else:
            self.stopped.wait()

    def stop(self):
        self.stopped.set()
        self.shutdown()
        self.server_close()


@contextlib.contextmanager
def full_listener():
    """Yields an address whose queue is full, so that the kernel ignores further connections."""
    with socket.create_server(("127.0.0.1", 0), backlog=0) as server, socket.create_connection(server.getsockname()):
        yield f"127.0.0.1:{server.getsockname()[1]}"


def cases_of(world, faulty, impatient, plain, full):
    """Returns the URL, the caller's description and a pattern for the log's detail, by path."""
    refused, tls, untrusted = (f"127.0.0.1:{port}" for port in (world.refused, world.tls.port, world.untrusted.port))
    url = f"http://{faulty}"
    return {
        "refused": (f"http://{refused}", CONNECTING, f"cannot connect to {refused}: Connection refused"),
        "unknown": ("http://unknown.test", CONNECTING, "the DNS lookup of unknown.test failed: Host not found"),
        "dns-down": ("http://failing.test", CONNECTING, "the DNS lookup of failing.test failed: Server failure"),
        "untrusted": (
            f"https://tls.test:{world.untrusted.port}",
            CONNECTING,
            f"the TLS handshake with {untrusted} failed: self-signed certificate",
        ),
        "wrong-name": (
            f"https://wrong-name.test:{world.tls.port}",
            CONNECTING,
            f"the TLS handshake with {tls} failed: hostname mismatch",
        ),
        "no-tls": (f"https://{plain}", CONNECTING, f"the TLS handshake with {plain} failed: wrong version number"),
        "slow-accept": (
            f"http://{full}",
            TOO_SLOW,
            f"connect timeout: {full} did not accept the connection within 2 s",
        ),
        "slow-tls": (
            f"https://{faulty}",
            TOO_SLOW,
            f"connect timeout: {faulty} did not finish the TLS handshake within 2 s",
        ),
        "slow-read": (url, TOO_SLOW, f"send timeout: {faulty} did not read the request for 2 s"),
        "silent": (url, TOO_SLOW, f"read timeout: {faulty} sent nothing for 2 s"),
        "closed": (url, CLOSED, f"{faulty} closed the connection before the response"),
        "reset": (url, CLOSED, f"{faulty} closed the connection before the response: Connection reset by peer"),
        "impatient": (f"http://{impatient}", CLOSED, f"{impatient} closed the connection before the response.*"),
        "half-head": (url, CLOSED, f"{faulty} closed the connection during the response"),
        "not-http": (url, INVALID, f"invalid response from {faulty}: sent no HTTP/1 status line"),
        "bad-header": (url, INVALID, f"invalid response from {faulty}: sent invalid header"),
        "huge-header": (url, INVALID, f"invalid response from {faulty}: sent too big header"),
    }


def description_of(gateway, protocol, path, *options):
    url = f"https://127.0.0.1:{gateway.https}{path}"
    body = subprocess.run(
        ["curl", "-sk", "-m", str(PATIENCE), protocol, *options, url], capture_output=True, check=False
    )
    error = json.loads(body.stdout)
    return error["fault"]["description"] if "fault" in error else error["detail"]


def operation(url, timeout_s, retries):
    settings = {"x-wso2-production-endpoints": {"urls": [url]}, "x-apim-timeout-seconds": timeout_s}
    return {"get": settings | retries, "post": settings | retries}


@pytest.mark.story(variants=[("{name} without retries", {}), ("{name} with a retry", {"x-apim-retries": 1})])
def each_cause_of_a_failed_call_is_in_its_line(world, _, retries):
    world.names.failing.add("failing.test")
    upload = world.folder / "upload"
    upload.write_bytes(bytes(32 * 1024 * 1024))
    backends = FaultyBackend(), FaultyBackend(b"reset"), FaultyBackend(b"busy")
    with running(*backends), full_listener() as full:
        cases = cases_of(world, *(backend.address for backend in backends), full)
        paths = {
            f"/{name}": operation(url, 2 if description == TOO_SLOW else 60, retries)
            for name, (url, description, _) in cases.items()
        }
        text = f"{OPEN}paths: {json.dumps(paths)}\n"
        documents = {
            "a.yaml": document("A", "/http1.1", text),
            "b.yaml": document("B", "/http2", text + "x-apim-errors: problem"),
        }
        gateway = world.gateway(compile_documents(world, documents, verifyHostname=True)).start()

        def check(protocol, name):
            path, (_, description, detail) = f"/{protocol[2:]}/{name}", cases[name]
            options = ["-X", "POST", "-T", upload] if name == "slow-read" else []
            assert re.fullmatch(description, said := description_of(gateway, protocol, path, *options)), (path, said)
            (line,) = gateway.logged(path)
            assert re.fullmatch(detail, line.get("detail", "")), line
            assert not (retries and name in ("refused", "silent", "closed")) or line["upstream_tries"] == 2, line

        with ThreadPoolExecutor(2 * len(cases)) as pool:
            for call in [pool.submit(check, protocol, name) for _, protocol in PROTOCOLS for name in cases]:
                call.result()
    return gateway


@pytest.mark.story(variants=PROTOCOLS)
def the_last_attempt_gives_the_cause_and_a_success_has_none(world, _, protocol):
    with running(faulty := FaultyBackend()):
        refused, bad, good = f"127.0.0.1:{world.refused}", faulty.address, f"127.0.0.1:{world.backend.port}"
        orders = {"closed": (refused, bad), "busy": (refused, bad), "reset": (bad, refused), "works": (refused, good)}
        paths = {
            f"/{name}": {
                "get": {"x-wso2-production-endpoints": {"type": "failover", "urls": [f"http://{a}" for a in order]}}
            }
            for name, order in orders.items()
        }
        text = document("A", "/a", f"{OPEN}paths: {json.dumps(paths)}")
        gateway = world.gateway(compile_documents(world, {"a.yaml": text})).start()
        for name, description, detail in [
            ("closed", CLOSED, f"{bad} closed the connection before the response"),
            ("busy", "The backend has responded with an error", f"{bad} responded with status 503"),
            ("reset", CONNECTING, f"cannot connect to {refused}: Connection refused"),
        ]:
            assert description_of(gateway, protocol, f"/a/{name}") == description
            assert gateway.logged(f"/a/{name}")[0]["detail"] == detail
        assert curl(gateway, "/a/works", protocol) == (200, None)
        (line,) = gateway.logged("/a/works")
        assert line["upstream_tries"] == 2 and "detail" not in line, line
    return gateway


@pytest.mark.story
def a_failed_grpc_call_has_its_cause_too(world, _):
    text = document("A", "/a", OPEN + "paths: {/Get: {post: {}}}", f"http://127.0.0.1:{world.refused}")
    gateway = world.gateway(compile_documents(world, {"a.yaml": text})).start()
    curl(gateway, "/a/Get", "--http2", "-H", "Content-Type: application/grpc", "-d", "")
    (line,) = gateway.logged("/a/Get")
    assert line["grpc_status"] == 14, line
    assert line["detail"] == f"cannot connect to 127.0.0.1:{world.refused}: Connection refused", line
    return gateway

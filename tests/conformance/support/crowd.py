"""Thousands of open connections, and a backend for them. The conformance tests, a scenario and a benchmark use both.

python3 -m support.crowd ADDRESS PORT runs the backend.
"""

import asyncio
import base64
import collections
import contextlib
import hashlib
import http.client
import re
import resource
import socket
import ssl
import struct
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from support import h2
from support.world import PATIENCE, free_port, is_listening, wait

KEY = b"dGhlIHNhbXBsZSBub25jZQ=="
ACCEPT = base64.b64encode(hashlib.sha1(KEY + b"258EAFA5-E914-47DA-95CA-C5AB0DC85B11").digest())
UPGRADE = b"Connection: Upgrade\r\nUpgrade: websocket\r\n"
STREAMS_PER_CONNECTION = 100
THREADS = 8
MOCK_BYTES = 10_000
FILE_BYTES = 16 << 20
NO_WINDOW = struct.pack(">HI", 4, 0)  # SETTINGS_INITIAL_WINDOW_SIZE: the client takes no body
FINE, SHED, SWITCHED = (200, None), (503, "5"), (101, None)  # status and Retry-After


def allow_descriptors():
    hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))


def document(url):
    get = {"get": {"responses": {"200": {"description": "fine"}}}}
    body = {
        "requestBody": {
            "content": {
                "application/json": {"schema": {"type": "array", "items": {"type": "integer"}}},
                "application/x-www-form-urlencoded": {"schema": {"properties": {"text": {"type": "string"}}}},
            }
        }
    }
    mock = {
        "x-wso2-endpoint-implementation-type": "MOCKED_OAS",
        "responses": {"200": {"description": "fine", "content": {"text/plain": {"example": "x" * MOCK_BYTES}}}},
    }
    return {
        "openapi": "3.0.0",
        "info": {"title": "Shop", "version": "1"},
        "x-wso2-basePath": "/shop",
        "x-wso2-disable-security": True,
        "x-wso2-production-endpoints": {"urls": [url]},
        "paths": {
            "/fine": get,
            "/hang": get,
            "/chat": get,
            "/file": get | {"put": get["get"]},
            "/mock": {"get": mock},
            "/body": {"post": get["get"] | body},
        },
    }


# ---- the backend ----


async def file_send(writer):
    part = bytes(256 * 1024)
    writer.get_extra_info("socket").setsockopt(
        socket.SOL_SOCKET, socket.SO_SNDBUF, len(part)
    )  # spares the machine's memory
    writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n" % FILE_BYTES)
    for _ in range(FILE_BYTES // len(part)):
        writer.write(part)
        await writer.drain()


async def file_begin_to_receive(reader):
    await reader.readexactly(FILE_BYTES // 8)
    await asyncio.sleep(10 * PATIENCE)


async def serve(address, port):
    """/hang waits for /release?SIZE, /count returns the number of calls that wait, and /chat is a WebSocket that echoes.

    GET /file sends a large file. PUT /file reads an eighth of one, and then pauses."""
    hanging = set()

    def respond(writer, body):
        writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))

    async def handle_request(reader, writer):
        head = await reader.readuntil(b"\r\n\r\n")
        target = head.split()[1]
        if b"/file" in target:
            await (file_send(writer) if head.startswith(b"GET") else file_begin_to_receive(reader))
            return
        if length := re.search(rb"(?i)\ncontent-length: (\d+)", head):
            await reader.readexactly(int(length[1]))
        if b"/hang" in target:
            hanging.add(writer)
        elif b"/chat" in target:
            writer.write(b"HTTP/1.1 101 Switching Protocols\r\n%sSec-WebSocket-Accept: %s\r\n\r\n" % (UPGRADE, ACCEPT))
            while data := await reader.read(65536):
                writer.write(data)
        else:
            while target.startswith(b"/release?") and hanging:
                respond(hanging.pop(), b"x" * int(target.split(b"?")[1]))
            respond(writer, b"%d" % len(hanging))

    async def handle_connection(reader, writer):
        with contextlib.closing(writer), contextlib.suppress(OSError, asyncio.IncompleteReadError):
            while True:
                await handle_request(reader, writer)
        hanging.discard(writer)

    await (await asyncio.start_server(handle_connection, address, port, backlog=4096)).serve_forever()


class Backend:
    """Starts a backend on loopback, or controls one that already runs at the given port."""

    def __init__(self, address="127.0.0.1", port=None):
        self.address, self.port = address, port or free_port()
        if not port:
            self.process = subprocess.Popen(
                [sys.executable, "-m", "support.crowd", address, str(self.port)], cwd=Path(__file__).parents[1]
            )
            wait("the backend", lambda: is_listening(self.port))

    def ask(self, target):
        with contextlib.closing(http.client.HTTPConnection(self.address, self.port, timeout=PATIENCE)) as c:
            c.request("GET", target)
            return int(c.getresponse().read())

    def count(self):
        return self.ask("/count")

    def release(self, size=1):
        self.ask(f"/release?{size}")

    def stop(self):
        self.process.kill()
        self.process.wait()


# ---- the clients ----


def tls_context(protocol):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    context.set_alpn_protocols([protocol])
    context.set_ecdh_curve("prime256v1")  # the machine's default may be a much slower curve
    return context


def outcome(connection):
    """Reads a response of HTTP/1.1, and returns its status and Retry-After."""
    with http.client.HTTPResponse(connection) as response:
        response.begin()
        response.read()
        return response.status, response.headers["Retry-After"]


def http2_outcomes(connection):
    """Reads the head of each stream. nginx sends 200 as an index, and other statuses as text."""
    found = []
    with connection.makefile("rb") as file:
        while len(found) < STREAMS_PER_CONNECTION:
            head = file.read(9)
            assert head, f"the connection ended after {len(found)} responses"
            payload = file.read(int.from_bytes(head[:3], "big"))
            if head[3] == h2.HEADERS:
                found.append(200 if payload[0] == 0x88 else int(payload[2:5]))
    return found


def http2_body(connection):
    """Reads frames until a stream or the connection ends, and returns their data."""
    body = b""
    with connection.makefile("rb") as file:
        while head := file.read(9):
            payload = file.read(int.from_bytes(head[:3], "big"))
            if head[3] == h2.DATA:
                body += payload
                if head[4] & h2.END_STREAM:
                    break
    return body


def http2_deliver(connection, frames):
    """Sends the frames, and waits until the gateway has handled them or has closed the connection."""
    mark, received = b"all seen", b""
    with contextlib.suppress(ConnectionError, ssl.SSLError):
        connection.sendall(frames + h2.frame(h2.PING, 0, 0, mark))
        while mark not in received and (more := connection.recv(65536)):
            received += more


def socket_buffer_bytes(selection, prefix=()):
    """Returns the kernel's memory for the data in the sockets that a filter of ss selects. cgroup v2 charges this amount."""
    text = subprocess.run([*prefix, "ss", "-Htnm", selection], check=True, capture_output=True, text=True).stdout
    return sum(map(int, re.findall(r"[(,][rwf](\d+)", text)))


def echo(websocket, size):
    websocket.sendall(b"x" * size)
    with websocket.makefile("rb") as file:
        assert file.read(size) == b"x" * size, "the WebSocket was cut"


def times(n, function):
    with ThreadPoolExecutor(THREADS) as pool:
        return list(pool.map(lambda _: function(), range(n)))


class Crowd(contextlib.ExitStack):
    """Clients with TLS. Each keeps its connection until the crowd is closed, even after a refusal."""

    def __init__(self, address, port, source=""):
        super().__init__()
        allow_descriptors()
        self.source = (source, 0) if source else None
        self.server, self.contexts = (address, port), {p: tls_context(p) for p in ("http/1.1", "h2")}

    def connect(self, data, protocol="http/1.1"):
        plain = socket.create_connection(self.server, PATIENCE, self.source)
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        connection = self.enter_context(self.contexts[protocol].wrap_socket(plain))
        connection.sendall(data)
        return connection

    def get(self, path, headers=b""):
        return self.connect(b"GET %s HTTP/1.1\r\nHost: shop\r\n%s\r\n" % (path.encode(), headers))

    def call(self, path):
        with self.get(path) as connection:
            return outcome(connection)

    def upload(self, size):
        """Sends as many JSON values as fit, which is the costliest body to validate."""
        body = (b"[" + b"12345678," * (size // 9 - 1) + b"1]").ljust(size)
        head = (
            b"POST /shop/body HTTP/1.1\r\nHost: shop\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n"
            % size
        )
        with self.connect(head) as connection:
            with contextlib.suppress(OSError):  # a gateway that has refused the body need not read it
                connection.sendall(body)
            return outcome(connection)

    def hanging_calls(self, n):
        return times(n, lambda: self.get("/shop/hang"))

    def http2(self, frames, settings=b""):
        return self.connect(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + h2.frame(h2.SETTINGS, 0, 0, settings) + frames, "h2")

    def hanging_streams(self, n, settings=b"", path=b"/shop/hang"):
        frames = b"".join(
            h2.frame(h2.HEADERS, h2.END_HEADERS | h2.END_STREAM, 2 * i + 1, h2.get(path))
            for i in range(STREAMS_PER_CONNECTION)
        )
        return times(n // STREAMS_PER_CONNECTION, lambda: self.http2(frames, settings))

    def paused_download(self):
        """Reads enough of a file for the kernel to enlarge its buffers. Returns the response, which can be read further."""
        connection = self.get("/shop/file")
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 256 * 1024)  # spares the machine's memory
        response = self.enter_context(http.client.HTTPResponse(connection))
        response.begin()
        response.read(FILE_BYTES // 8)
        return response

    def late_uploads(self, n, path, headers=(), settings=b""):
        """Begins n uploads over HTTP/2, and sends 60 kB of each only after the gateway has seen all their headers."""
        fields = [(b":method", b"POST"), (b":scheme", b"https"), (b":path", path), (b":authority", b"shop"), *headers]
        head = b"".join(h2.literal(*field) for field in fields)
        streams = range(1, 2 * STREAMS_PER_CONNECTION, 2)
        heads = b"".join(h2.frame(h2.HEADERS, h2.END_HEADERS, stream, head) for stream in streams)
        bodies = b"".join(h2.frame(h2.DATA, 0, stream, bytes(15_000)) * 4 for stream in streams)
        connections = times(n // STREAMS_PER_CONNECTION, lambda: self.http2(b"", settings))
        for frames in (heads, bodies):
            for connection in connections:
                http2_deliver(connection, frames)

    def websockets(self, n):
        """Returns those that were admitted. All others must have been shed."""

        def handshake():
            connection = self.get(
                "/shop/chat", UPGRADE + b"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: %s\r\n" % KEY
            )
            return connection, outcome(connection)

        tried = times(n, handshake)
        outcomes = collections.Counter(result for _, result in tried)
        assert set(outcomes) <= {SWITCHED, SHED}, outcomes
        return [connection for connection, result in tried if result == SWITCHED]

    def idle_connection(self):
        connection = self.get("/shop/fine")
        assert outcome(connection) in (FINE, SHED)
        return connection

    def unfinished_head(self):
        """Sends 80 kB of a head. The call before it refunds the handshake, so that no client budget slows the crowd."""
        connection = self.idle_connection()
        with contextlib.suppress(OSError):  # the gateway has closed it already
            connection.sendall(b"GET /shop/fine HTTP/1.1\r\n" + (b"X: " + b"h" * 995 + b"\r\n") * 80)

    def unfinished_http2_head(self):
        more = h2.frame(h2.CONTINUATION, 0, 1, h2.literal(b"x", b"h" * 16000))
        self.http2(h2.frame(h2.HEADERS, h2.END_STREAM, 1, h2.get(b"/shop/fine")) + more * 4)

    def unused_http2_connection(self):
        """Sends no request. A full gateway keeps only the newest of these, so it may close one during a slow handshake."""
        with contextlib.suppress(ConnectionResetError, BrokenPipeError, ssl.SSLEOFError):
            self.http2(b"")


if __name__ == "__main__":
    allow_descriptors()
    asyncio.run(serve(sys.argv[1], int(sys.argv[2])))

"""A backend that reports what it has read of an upload, and clients that send bodies without a length."""

import contextlib
import hashlib
import http.client
import http.server
import json
import socket
import subprocess
import threading
import time

from support import h2
from support.routed import serve
from support.traffic import url
from support.world import PATIENCE, running

MIB = 1024 * 1024
FORM = "application/x-www-form-urlencoded"


class Handler(http.server.BaseHTTPRequestHandler):
    """Reports what it has read.

    /echo returns each chunk, and /read-late begins its response before it reads. These ignore chunks, as Django does:
    /length, /status/N, and /stream/N and /close/N, whose responses have no length.
    """

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def chunks(self):
        while size := int(self.rfile.readline() or b"0", 16):
            yield self.rfile.read(size + 2)[:-2]
        self.rfile.readline()

    def echo(self):
        self.wfile.write(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n")
        for data in self.chunks():
            self.wfile.write(b"%x\r\n%s\r\n" % (len(data), data))
        self.wfile.write(b"0\r\n\r\n")

    def read_late(self):
        self.wfile.write(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n")
        self.wfile.write(chunk(json.dumps(report(b"".join(self.chunks()), False)).encode()) + chunk(b""))

    def do_POST(self):
        length = self.headers["Content-Length"]
        kind, _, status = self.path[1:].partition("/")
        self.server.calls.append(length)
        with contextlib.suppress(OSError):
            if kind == "echo":
                return self.echo()
            if kind == "read-late":
                return self.read_late()
            reads_chunks = length is None and kind not in ("length", "status", "stream", "close")
            body = b"".join(self.chunks()) if reads_chunks else self.rfile.read(int(length or 0))
            if kind == "late":
                self.server.may_respond.wait(PATIENCE)
            self.respond(kind, int(status or 200), json.dumps(report(body, length is not None)).encode())
            if length is None and not reads_chunks:
                self.rfile.read()  # closing now would reset the connection

    def respond(self, kind, status, text):
        head = b"HTTP/1.1 %d X\r\n" % status
        if kind == "stream":
            self.wfile.write(head + b"Transfer-Encoding: chunked\r\n\r\n" + chunk(text) + chunk(b""))
        elif kind == "close":
            self.wfile.write(head + b"Connection: close\r\n\r\n" + text)
            self.connection.shutdown(socket.SHUT_WR)
        else:
            self.wfile.write(head + b"Content-Length: %d\r\n\r\n%s" % (len(text), text))

    do_PUT = do_POST


class Uploads(http.server.ThreadingHTTPServer):
    request_queue_size = 64

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.backends, self.calls, self.may_respond = [{"url": url(self.server_address[1])}], [], threading.Event()
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def stop(self):
        self.may_respond.set()
        self.shutdown()
        self.server_close()


@contextlib.contextmanager
def served(world, is_member=False, **fields):
    with running(Uploads()) as backend:
        gateway, edit = serve(world, is_member)
        edit({"path": "/*", "open": True}, backends=backend.backends, **fields)
        yield gateway, backend


def report(body, has_length):
    return {"length": str(len(body)) if has_length else None, "sha256": hashlib.sha256(body).hexdigest()}


def chunk(data):
    return b"%x\r\n%s\r\n" % (len(data), data)


def upload_begin(gateway, path, kind, data, source="127.0.0.1"):
    client = socket.create_connection(("127.0.0.1", gateway.http), PATIENCE, (source, 0))
    head = f"POST {path} HTTP/1.1\r\nHost: x\r\nContent-Type: {kind}\r\nTransfer-Encoding: chunked\r\n\r\n"
    client.sendall(head.encode() + chunk(data))
    return client


def upload_end(client):
    with client:
        client.sendall(chunk(b""))
        response = http.client.HTTPResponse(client)
        response.begin()
        return response.status, json.load(response)


def upload_stall(gateway, protocol, path):
    """Sends one byte of an upload that never ends. Returns the response's status, and whether its end has arrived."""
    if protocol == "--http1.1":
        with upload_begin(gateway, path, "audio/wav", b"a") as client:
            response = http.client.HTTPResponse(client)
            response.begin()
            with contextlib.suppress(http.client.IncompleteRead, ConnectionResetError):
                response.read()
                return response.status, True
            return response.status, False
    client, status = h2.Http2(gateway.https), None
    with client.socket:
        post = h2.frame(h2.HEADERS, h2.END_HEADERS, 1, b"\x83" + h2.get(path.encode())[1:])
        client.send(post + h2.frame(h2.DATA, 0, 1, b"a"))
        for kind, flags, stream, payload in client.frames():
            if kind == h2.HEADERS:  # nginx sends 200 as an index, and most other statuses as three digits
                status = 200 if payload[0] == 0x88 else int(payload[2:5])
            if stream == 1 and (kind == h2.RST_STREAM or flags & h2.END_STREAM):
                return status, kind != h2.RST_STREAM
    return status, False


def trickle(gateway, protocol, path, kind, pieces, pause_s, method="POST"):
    """Uploads the pieces with a pause between them, and returns the status and the response's JSON."""
    command = ["curl", "-sk", "-m", str(PATIENCE), "-w", "\n%{http_code}", protocol, "-T-", "-X" + method, "-HExpect:"]
    command += [f"-HContent-Type:{kind}", f"https://127.0.0.1:{gateway.https}{path}"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as client:
        for piece in pieces[:-1]:
            client.stdin.write(piece)
            client.stdin.flush()
            time.sleep(pause_s)
        text, _, status = client.communicate(pieces[-1])[0].rpartition(b"\n")
    return int(status), json.loads(text)


def held_bytes(gateway):
    return gateway.metric("gateway_memory_budget_used_bytes")

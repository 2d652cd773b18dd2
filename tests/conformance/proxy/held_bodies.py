"""Without bufferRequests, a body of unknown length gets a length if it ends in time, and is otherwise streamed."""

import concurrent.futures
import contextlib
import hashlib
import http.client
import http.server
import json
import random
import socket
import subprocess
import threading
import time

import pytest

from support import h2
from support.calls import OPEN
from support.routed import PROTOCOLS, curl, serve
from support.shared import DEDICATED_AND_MEMBER
from support.streams import expect
from support.traffic import ANY, url
from support.traffic import serve as serve_document
from support.world import PATIENCE, running, wait

MIB = 1024 * 1024
FORM = "application/x-www-form-urlencoded"


class Handler(http.server.BaseHTTPRequestHandler):
    """Reports what it has read. /length ignores chunks as Django does, /login redirects, and /echo returns each chunk."""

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

    def do_POST(self):
        length = self.headers["Content-Length"]
        self.server.calls.append(length)
        with contextlib.suppress(OSError):
            if self.path == "/echo":
                return self.echo()
            reads_chunks = length is None and self.path not in ("/length", "/login")
            body = b"".join(self.chunks()) if reads_chunks else self.rfile.read(int(length or 0))
            if self.path == "/late":
                self.server.may_respond.wait(PATIENCE)
            text = json.dumps({"length": length, "sha256": hashlib.sha256(body).hexdigest()}).encode()
            status = 302 if self.path == "/login" else 200
            self.wfile.write(b"HTTP/1.1 %d X\r\nContent-Length: %d\r\n\r\n%s" % (status, len(text), text))
            if length is None and not reads_chunks:
                self.rfile.read()  # closing now would reset the connection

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


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_body_gets_a_length_up_to_8_mib_and_arrives_whole_beyond(world, _, is_member):
    numbers = random.Random(1)
    sizes = [0, 1, 16384, 16385, 8 * MIB, 8 * MIB + 200_000, 12 * MIB, *(numbers.randrange(MIB) for _ in range(4))]
    with served(world, is_member) as (gateway, _):
        for protocol in PROTOCOLS:
            for size in sizes:
                body = numbers.randbytes(size)
                found = curl(gateway, protocol, "/x", f"-HContent-Type: {FORM}", body=body)
                assert found == (200, report(body, size <= 8 * MIB)), (protocol, size)
            body = numbers.randbytes(8 * MIB + 1)  # its end may arrive with the byte that does not fit
            assert curl(gateway, protocol, "/x", body=body)[1] in (report(body, True), report(body, False))
        wait("the memory to be freed", lambda: held_bytes(gateway) == 0)
    return gateway


@pytest.mark.story
def a_documented_operation_holds_bodies_too(world, _):
    with running(Uploads()) as backend:
        gateway = serve_document(world, OPEN + ANY, api={"backends": backend.backends})
        assert curl(gateway, "--http2", "/a/length", body=b"x" * 200_000) == (200, report(b"x" * 200_000, True))
    return gateway


@pytest.mark.story
def only_a_form_json_or_xml_is_held_for_more_than_two_seconds(world, _):
    documents = [FORM, "multipart/form-data; boundary=b", "application/json", "a/b+json", "text/xml", "a/soap+xml"]
    streams = ["application/x-ndjson", "application/stream+json", "audio/wav"]
    with served(world) as (gateway, _), concurrent.futures.ThreadPoolExecutor(32) as pool:
        calls = {
            (protocol, kind): pool.submit(trickle, gateway, protocol, "/x", kind, [b"a" * 50_000, b"b"], 5)
            for protocol in PROTOCOLS
            for kind in documents + streams
        }
        for (protocol, kind), call in calls.items():
            assert call.result() == (200, report(b"a" * 50_000 + b"b", kind in documents)), (protocol, kind)
    return gateway


@pytest.mark.story
def a_put_without_a_type_is_held_while_it_arrives_fast(world, _):
    fast, slow = [b"a" * 100_000] * 9, [b"a" * 1000] * 9
    rows = [
        ("PUT", "", fast, True),
        ("PUT", "", slow, False),
        ("PUT", "audio/wav", fast, False),
        ("POST", "", fast, False),
    ]
    with served(world) as (gateway, _), concurrent.futures.ThreadPoolExecutor(32) as pool:
        calls = [
            (
                pool.submit(trickle, gateway, protocol, "/x", kind, pieces, 0.6, method),
                report(b"".join(pieces), is_held),
            )
            for protocol in PROTOCOLS
            for method, kind, pieces, is_held in rows
        ]
        assert [call.result() for call, _ in calls] == [(200, expected) for _, expected in calls]
    return gateway


@pytest.mark.story  # full (wide): waits for two periods of ten seconds
def a_form_is_held_while_it_makes_progress_and_streamed_once_it_stalls(world, _):
    with served(world) as (gateway, backend):
        stalled = upload_begin(gateway, "/x", FORM, b"a")
        assert trickle(gateway, "--http2", "/x", FORM, [b"a" * 5000] * 8, 3) == (200, report(b"a" * 40_000, True))
        assert backend.calls == [None, "40000"]
        assert upload_end(stalled) == (200, report(b"a", False))
    return gateway


@pytest.mark.story
def a_two_way_stream_begins_after_the_hold(world, _):
    with served(world) as (gateway, _):
        first = upload_begin(gateway, "/echo", "application/x-ndjson", b"one")
        second = h2.Http2(gateway.https)
        post = h2.frame(h2.HEADERS, h2.END_HEADERS, 1, b"\x83" + h2.get(b"/echo")[1:])
        second.send(post + h2.frame(h2.DATA, 0, 1, b"one"))
        with first, second.socket:
            for client, more in (first, chunk(b"two")), (second.socket, h2.frame(h2.DATA, 0, 1, b"two")):
                expect(client, b"one")
                client.sendall(more)
                expect(client, b"two")
    return gateway


@pytest.mark.story
def a_stream_of_connect_is_never_held_and_false_holds_nothing(world, _):
    for fields, kind in (
        ({}, "application/connect+json"),
        ({"bufferRequests": True}, "application/connect+proto"),
        ({"bufferRequests": False}, FORM),
    ):
        with served(world, **fields) as (gateway, _):
            assert curl(gateway, "--http2", "/x", f"-HContent-Type: {kind}", body=b"a") == (200, report(b"a", False))
    return gateway


@pytest.mark.story
def a_success_before_the_end_of_a_released_body_becomes_502(world, _):
    with served(world) as (gateway, _):
        with (
            upload_begin(gateway, "/length", "audio/wav", b"a") as slow,
            upload_begin(gateway, "/login", "a/b", b"a") as login,
        ):
            expect(slow, b"HTTP/1.1 502")
            expect(login, b"HTTP/1.1 302")
        for protocol in PROTOCOLS:
            status, problem = curl(gateway, protocol, "/length", body=b"x" * 9 * MIB)
            assert status == 502 and "Send its length in Content-Length" in problem["detail"]
        for line in gateway.logged("/length", 3):
            assert line["reason"] == "backend did not read the body" and "bufferRequests" in line["detail"]
    with served(world, bufferRequests=False) as (gateway, _), upload_begin(gateway, "/length", "a/b", b"a") as client:
        expect(client, b"HTTP/1.1 200")
    return gateway


@pytest.mark.story
def held_bytes_are_freed_once_they_are_sent(world, _):
    with served(world) as (gateway, backend):
        with upload_begin(gateway, "/x", "audio/wav", b"a" * MIB):
            wait("the stream", lambda: backend.calls)
            wait("its memory to be freed", lambda: held_bytes(gateway) == 0)
        with upload_begin(gateway, "/late", FORM, b"a" * MIB) as client:
            wait("the hold", lambda: held_bytes(gateway) == MIB)
            client.sendall(chunk(b""))
            wait("the memory to be freed before the response", lambda: held_bytes(gateway) == 0)
        with upload_begin(gateway, "/x", FORM, b"a" * MIB):
            wait("the hold", lambda: held_bytes(gateway) == MIB)
        wait("the memory of a caller who has left", lambda: held_bytes(gateway) == 0)
    return gateway


@pytest.mark.story
def holds_take_half_of_the_budget_and_one_address_not_all_of_that(world, _):
    body, small = b"a" * 6 * MIB, b"b" * MIB
    with served(world) as (gateway, backend):
        clients = [upload_begin(gateway, "/x", FORM, body) for _ in range(6)]
        wait("two bodies to be streamed", lambda: len(backend.calls) >= 2 and held_bytes(gateway) <= 24 * MIB)
        other = upload_begin(gateway, "/x", FORM, small, source="127.0.0.2")
        assert upload_end(other) == (200, report(small, True))
        results = [upload_end(client) for client in clients]
        assert all(result in ((200, report(body, True)), (200, report(body, False))) for result in results)
    return gateway


@pytest.mark.story
def a_held_body_obeys_the_size_limit_and_survives_a_failed_connection(world, _):
    with served(world, maxBodySize="100k") as (gateway, backend):
        for protocol in PROTOCOLS:
            assert curl(gateway, protocol, "/x", body=b"x" * 100_001)[0] == 413
        assert not backend.calls
    with running(Uploads()) as backend:
        for body in b"x" * MIB, b"x" * 9 * MIB:
            gateway, edit = serve(world, False)
            edit({"path": "/*", "open": True}, backends=[{"url": url(1)}, *backend.backends])
            for protocol in PROTOCOLS:
                assert curl(gateway, protocol, "/x", f"-HContent-Type: {FORM}", body=body) == (
                    200,
                    report(body, len(body) == MIB),
                )
            assert any(line.get("upstream_tries") == 2 for line in gateway.logged("/x", 2))
    return gateway

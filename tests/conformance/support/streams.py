"""Calls that stay open: server-sent events, a WebSocket and a gRPC stream. `echo` fails if the call was cut."""

import socket
import socketserver
import threading

from support import h2
from support.world import PATIENCE

DATA = 0


class Handler(socketserver.StreamRequestHandler):
    disable_nagle_algorithm = True

    def handle(self):
        head = b"".join(iter(lambda: self.rfile.readline() or b"\r\n", b"\r\n"))
        if head.startswith(b"PRI "):
            self.grpc()
        elif b"websocket" in head:
            self.wfile.write(b"HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: upgrade\r\n\r\n")
            while data := self.rfile.read1(1000):
                self.wfile.write(data)
        elif b"/stream" not in head:
            self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
        else:
            self.server.last_events = self.connection
            self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\ndata: open\n\n")
            self.rfile.read(1)

    def grpc(self):
        self.rfile.read(len(b"SM\r\n\r\n"))
        self.wfile.write(h2.frame(h2.SETTINGS, 0, 0))
        while head := self.rfile.read(9):
            payload, stream = self.rfile.read(int.from_bytes(head[:3], "big")), int.from_bytes(head[5:], "big")
            if head[3] == h2.HEADERS:
                self.wfile.write(
                    h2.frame(
                        h2.HEADERS, h2.END_HEADERS, stream, b"\x88" + h2.literal(b"content-type", b"application/grpc")
                    )
                )
            elif head[3] == DATA:
                self.wfile.write(h2.frame(DATA, 0, stream, payload))


class StreamBackend(socketserver.ThreadingTCPServer):
    daemon_threads = True

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.port, self.last_events = self.server_address[1], None
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def stop(self):
        self.shutdown()
        self.server_close()


def expect(connection, text):
    data = b""
    while text not in data:
        more = connection.recv(4096)
        assert more, f"the stream was cut after {data}"
        data += more


class Events:
    def __init__(self, gateway, path, backend):
        self.socket = socket.create_connection(("127.0.0.1", gateway.http), PATIENCE)
        self.socket.sendall(f"GET {path} HTTP/1.1\r\nHost: x\r\n\r\n".encode())
        expect(self.socket, b"data: open")
        self.source = backend.last_events

    def echo(self):
        self.source.sendall(b"data: more\n\n")
        expect(self.socket, b"data: more")


class WebSocket:
    def __init__(self, gateway, path):
        self.socket = socket.create_connection(("127.0.0.1", gateway.http), PATIENCE)
        self.socket.sendall(
            f"GET {path} HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n".encode()
        )
        expect(self.socket, b"HTTP/1.1 101")

    def echo(self):
        self.socket.sendall(b"more")
        expect(self.socket, b"more")


class Grpc:
    def __init__(self, gateway, path):
        self.client = h2.Http2(gateway.https)
        self.socket = self.client.socket
        post = b"\x83" + h2.get(path.encode())[1:] + h2.literal(b"content-type", b"application/grpc")
        self.socket.sendall(h2.frame(h2.HEADERS, h2.END_HEADERS, 1, post))
        self.echo()

    def echo(self):
        self.socket.sendall(h2.frame(DATA, 0, 1, b"\0\0\0\0\4more"))
        expect(self.socket, b"more")


def open_all(gateway, path, backend):
    return [Events(gateway, path, backend), WebSocket(gateway, path), Grpc(gateway, path)]

"""Backends and clients of streams that stay open: server-sent events, WebSocket and gRPC."""
import http.client
import http.server
import logging
import queue
import socket
import ssl
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

import grpc
from by_hand import UNVERIFIED
from streams import grpc_echo, websocket_echo
from websockets.exceptions import WebSocketException
from websockets.sync.client import connect
from websockets.sync.server import serve

PORT = 9095
TIMEOUT_S = 20
Stream = Callable[[], bool]  # whether a new message passes


class Handler(http.server.BaseHTTPRequestHandler):
    """/events sends the time twice a second. Other paths respond with the server's port."""
    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        is_stream = self.path == "/events"
        self.send_response(200)
        self.send_header("X-Port", str(self.connection.getsockname()[1]))
        self.send_header(*(("Content-Type", "text/event-stream") if is_stream else ("Content-Length", "0")))
        self.end_headers()
        try:
            while is_stream:
                self.wfile.write(f"data: {time.monotonic()}\n\n".encode())
                time.sleep(0.5)
        except OSError:
            self.close_connection = True

    def log_message(self, *_: object) -> None:
        pass


class Backend:
    """One server of each kind; ports has their ports."""

    def __init__(self, address: str):
        events = http.server.ThreadingHTTPServer((address, 0), Handler)
        logging.getLogger("websockets").setLevel(logging.CRITICAL)  # deleting the gateways cuts every stream
        websocket = serve(websocket_echo, address, 0)
        self.grpc = grpc.server(ThreadPoolExecutor(1000))
        self.grpc.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("grpc", {"echo": grpc.stream_stream_rpc_method_handler(grpc_echo)})])
        self.ports = {"events": events.server_port, "websocket": websocket.socket.getsockname()[1], "grpc": self.grpc.add_insecure_port(f"{address}:0")}
        self.grpc.start()
        for run in (events.serve_forever, websocket.serve_forever):
            threading.Thread(target=run, daemon=True).start()


def events_open(address: str, _certificate: bytes) -> Stream:
    connection = http.client.HTTPSConnection(address, PORT, context=UNVERIFIED, timeout=TIMEOUT_S)
    connection.request("GET", "/events/events")
    response = connection.getresponse()

    def passes() -> bool:
        now = time.monotonic()
        return any(line.startswith(b"data:") and float(line[5:]) > now for line in response)
    return passes


def websocket_open(address: str, certificate: bytes) -> Stream:
    """The library reads and writes in two threads, which can collide over the session tickets of TLS 1.3."""
    context = ssl.create_default_context(cadata=certificate[certificate.index(b"-----BEGIN CERT"):].decode())
    context.maximum_version = ssl.TLSVersion.TLSv1_2
    connection = connect("wss://gateway/websocket/echo", sock=socket.create_connection((address, PORT)), ssl=context)

    def passes() -> bool:
        connection.send("a")
        return bool(connection.recv(TIMEOUT_S) == "A")
    return passes


def grpc_open(address: str, certificate: bytes) -> Stream:
    options = [("grpc.ssl_target_name_override", "gateway"), ("grpc.enable_http_proxy", 0), ("grpc.use_local_subchannel_pool", 1)]
    channel = grpc.secure_channel(f"{address}:{PORT}", grpc.ssl_channel_credentials(certificate), options)
    messages: queue.Queue[bytes] = queue.Queue()
    call = channel.stream_stream("/grpc/echo")(iter(messages.get, b""), timeout=3600)

    def passes() -> bool:
        messages.put(b"a")
        return bool(next(call, None) == b"A")
    return passes


OPENERS = {"events": events_open, "websocket": websocket_open, "grpc": grpc_open}


def is_alive(stream: Stream) -> bool:
    try:
        return stream()
    except (OSError, http.client.HTTPException, WebSocketException, grpc.RpcError):
        return False


def count_alive(streams: list[Stream]) -> int:
    with ThreadPoolExecutor(len(streams)) as pool:
        return sum(pool.map(is_alive, streams))

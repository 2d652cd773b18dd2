"""A backend and a client for WebSockets and gRPC.

streams.py serve ADDRESS                      prints the ports of WebSocket and gRPC, and serves
streams.py websocket|grpc ADDRESS:PORT HOST CA  calls the backend through a proxy with TLS
streams.py hold URL                           uses one WebSocket until SIGTERM
"""

import signal
import socket
import ssl
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import grpc
from websockets.sync.client import connect
from websockets.sync.server import serve

WORDS = [b"one", b"two", b"three"]
TIMEOUT_S = 10


def websocket_echo(connection):
    for message in connection:
        connection.send(message.upper())


def grpc_echo(messages, context):
    context.set_trailing_metadata([("farewell", "bye")])
    for message in messages:
        yield message.upper()


def backend_run(address):
    server = grpc.server(ThreadPoolExecutor(2))
    methods = {"Shout": grpc.stream_stream_rpc_method_handler(grpc_echo)}
    server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("test.Echo", methods)])
    port = server.add_insecure_port(f"{address}:0")
    server.start()
    with serve(websocket_echo, address, 0) as websockets:
        print(websockets.socket.getsockname()[1], port, flush=True)
        websockets.serve_forever()


def websocket_call(address, host, ca):
    ip, port = address.split(":")
    tcp = socket.create_connection((ip, int(port)), TIMEOUT_S)
    with connect(f"wss://{host}/chat/room", sock=tcp, ssl=ssl.create_default_context(cafile=ca)) as connection:
        for word in WORDS:
            connection.send(word)
            assert connection.recv(TIMEOUT_S) == word.upper()


def websocket_hold(url):
    context = ssl.create_default_context()
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE  # a gateway's default certificate is self-signed
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
    with connect(url, ssl=context, proxy=None) as connection:
        print("open", flush=True)
        is_last = False
        while not is_last:
            is_last = signal.sigtimedwait([signal.SIGTERM], 0.5) is not None
            connection.send("ping")
            assert connection.recv(TIMEOUT_S) == "PING"
        print("still open", flush=True)


def grpc_call(address, host, ca):
    options = [("grpc.ssl_target_name_override", host), ("grpc.default_authority", host), ("grpc.enable_http_proxy", 0)]
    with grpc.secure_channel(address, grpc.ssl_channel_credentials(Path(ca).read_bytes()), options) as channel:
        call = channel.stream_stream("/test.Echo/Shout")(iter(WORDS), timeout=TIMEOUT_S)
        assert list(call) == [word.upper() for word in WORDS]
        assert dict(call.trailing_metadata())["farewell"] == "bye"


if __name__ == "__main__":
    {"serve": backend_run, "websocket": websocket_call, "hold": websocket_hold, "grpc": grpc_call}[sys.argv[1]](
        *sys.argv[2:]
    )

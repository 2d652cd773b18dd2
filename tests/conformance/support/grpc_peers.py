"""Backends and a client for gRPC."""

import os
import socket
import subprocess

from support import h2, streams
from support.world import PATIENCE, free_port, is_listening, wait


class GrpcReplies(streams.Handler):
    """Answers each call with server.reply: headers and trailers. Without trailers (None) the headers end it; with empty ones it is cut."""

    def block(self, stream, start, fields, flags):
        data = start + b"".join(h2.literal(name.encode(), value.encode()) for name, value in fields.items())
        for at in range(0, len(data), 16000):
            last = h2.END_HEADERS if at + 16000 >= len(data) else 0
            self.wfile.write(
                h2.frame(
                    h2.CONTINUATION if at else h2.HEADERS, last | (0 if at else flags), stream, data[at : at + 16000]
                )
            )

    def grpc(self):
        self.rfile.read(len(b"SM\r\n\r\n"))
        self.wfile.write(h2.frame(h2.SETTINGS, 0, 0))
        while head := self.rfile.read(9):
            self.rfile.read(int.from_bytes(head[:3], "big"))
            if head[3] != streams.DATA or not head[4] & h2.END_STREAM:
                continue
            stream, (headers, trailers) = int.from_bytes(head[5:], "big"), self.server.reply
            self.block(
                stream,
                b"\x88",
                {"content-type": "application/grpc"} | headers,
                h2.END_STREAM if trailers is None else 0,
            )
            if trailers:
                self.block(stream, b"", trailers, h2.END_STREAM)
            elif trailers is not None:
                self.connection.shutdown(socket.SHUT_WR)


def grpc_backend(headers, trailers):
    backend = streams.StreamBackend()
    backend.RequestHandlerClass, backend.reply = GrpcReplies, (headers, trailers)
    return backend


class GrpcBackend:
    """An nginx that speaks HTTP/2 with trailers, in front of a backend that tells what came."""

    def __init__(self, world, backend):
        self.port, self.tls = free_port(), free_port()
        folder = world.folder / f"grpc{self.port}"
        folder.mkdir()
        (folder / "nginx.conf").write_text(f"""
            daemon off; master_process off; pid {folder}/pid; error_log {folder}/error;
            events {{ }}
            http {{
                access_log off; client_body_temp_path {folder}/a; proxy_temp_path {folder}/b; fastcgi_temp_path {folder}/c;
                uwsgi_temp_path {folder}/d; scgi_temp_path {folder}/e;
                ssl_certificate {world.folder}/server.crt; ssl_certificate_key {world.folder}/server.key;
                server {{
                    listen 127.0.0.1:{self.port} http2; listen 127.0.0.1:{self.tls} ssl http2;
                    location / {{ proxy_pass http://127.0.0.1:{backend.port}; proxy_http_version 1.1; proxy_set_header Host $host; proxy_set_header TE $http_te;
                                  sub_filter_types *; sub_filter "no Content-Length then" ""; # with it curl waits for no trailers
                                  add_header X-Connection $connection; add_trailer grpc-status 0; }}
                }}
            }}""")
        self.process = subprocess.Popen(
            [os.environ.get("GATEWAY_NGINX", "/usr/sbin/nginx"), "-c", folder / "nginx.conf", "-e", folder / "error"]
        )
        world.servers.append(self.process)
        wait("its port", lambda: is_listening(self.port))


def call(gateway, path, *more):
    """Status line, headers and trailers, and body of a call."""
    head = gateway.folder / "head"
    command = [
        "curl",
        "-sk",
        "--http2",
        "--max-time",
        str(PATIENCE),
        "-D",
        head,
        "-H",
        "content-type: application/grpc+proto",
        "-H",
        "te: trailers",
        "--data-binary",
        "hello",
        *more,
        f"https://127.0.0.1:{gateway.https}{path}",
    ]
    body = subprocess.run(command, capture_output=True, check=False).stdout
    first, *lines = head.read_text().splitlines()
    return first.strip(), dict(l.split(": ", 1) for l in lines if ": " in l), body

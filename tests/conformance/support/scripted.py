"""A backend that sends the response which a request's body describes, and a client for HTTP/1.1 and HTTP/2."""

import contextlib
import http.server
import json
import subprocess
import threading

from support.world import PATIENCE

PROTOCOLS = [("{name} over HTTP/1.1", "--http1.1"), ("{name} over HTTP/2", "--http2")]
EVENTS = {"Content-Type": "text/event-stream"}


def script(*chunks, status=200, headers=None, end="whole"):
    """Returns a request body of 4,000 bytes. `end` is whole, broken or stalled. Status None sends nothing at all."""
    return json.dumps(
        {
            "status": status,
            "headers": {"Content-Type": "application/json"} | (headers or {}),
            "chunks": chunks,
            "end": end,
        }
    ).ljust(4000)


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self):
        wanted = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.paths.append(self.path)
        self.close_connection = wanted["end"] != "whole"
        with contextlib.suppress(OSError):
            if wanted["status"]:
                self.send_response_only(wanted["status"])
                for name, value in (wanted["headers"] | {"Transfer-Encoding": "chunked"}).items():
                    self.send_header(name, value)
                self.end_headers()
            for chunk in wanted["chunks"]:
                self.wfile.write(f"{len(chunk):x}\r\n{chunk}\r\n".encode())
            if wanted["end"] == "whole":
                self.wfile.write(b"0\r\n\r\n")
            if wanted["end"] == "stalled":
                self.rfile.read(1)

    do_GET = do_POST


class ScriptedBackend(http.server.ThreadingHTTPServer):
    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.url, self.paths = f"http://127.0.0.1:{self.server_address[1]}", []
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def stop(self):
        self.shutdown()
        self.server_close()


@contextlib.contextmanager
def calling(gateway, protocol, path, body):
    """Yields the response's body as a file. The client disconnects at the end of the block."""
    command = [
        "curl",
        "-skN",
        "-m",
        str(PATIENCE),
        protocol,
        "--json",
        body,
        f"https://127.0.0.1:{gateway.https}{path}",
    ]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as client:
        try:
            yield client.stdout
        finally:
            client.kill()

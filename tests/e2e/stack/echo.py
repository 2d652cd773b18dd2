"""echo.py HOST PORT NAME: responds with its name and the request's headers. The backend "canary" fails GET /flaky."""

import json
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

HOST, PORT, NAME = sys.argv[1:]


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        body = json.dumps(
            {"backend": NAME, "headers": {name.lower(): value for name, value in self.headers.items()}}
        ).encode()
        self.send_response(500 if (NAME, self.path) == ("canary", "/flaky") else 200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


ThreadingHTTPServer((HOST, int(PORT)), Handler).serve_forever()

"""registry_double.py PORT: a registry that has every image, so that nothing needs a build."""

import hashlib
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Manifests(BaseHTTPRequestHandler):
    def do_HEAD(self):
        reference = self.path.rsplit("/", 1)[1]
        if not reference.startswith("sha256:"):
            reference = "sha256:" + hashlib.sha256(self.path.encode()).hexdigest()
        self.send_response(200)
        self.send_header("Docker-Content-Digest", reference)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def do_GET(self):
        self.do_HEAD()


ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Manifests).serve_forever()

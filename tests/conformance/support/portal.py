"""The portal's list of revocations and blocks, and a gateway that polls it."""

import hashlib
import http.server
import json
import socket
import ssl
import threading

from support import algorithms
from support.world import CLAIMS

API = {"API_NAMESPACE": "online", "API_NAME": "store"}


def tls_server(certificate, key):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key)
    return context


class Portal(http.server.ThreadingHTTPServer):
    """GET /gateway/live/v2 as the portal serves it, after the broken responses that it has to give first."""

    daemon_threads = True
    allow_reuse_address = True

    def __init__(self, port, *lines, certificate=None, key=None):
        self.lines, self.broken, self.open, self.requests = lines, [], set(), []
        super().__init__(("127.0.0.1", port), Handler)
        self.context = certificate and tls_server(certificate, key)
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def get_request(self):
        connection, address = super().get_request()
        if self.context:
            connection = self.context.wrap_socket(connection, server_side=True, do_handshake_on_connect=False)
        return connection, address

    def handle_error(self, request, client_address):
        pass  # the gateway closed the connection

    def stop(self):
        self.shutdown()
        self.server_close()
        for connection in list(self.open):
            try:
                connection.shutdown(socket.SHUT_RDWR)
            except OSError:
                pass  # closed already


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def setup(self):
        super().setup()
        self.server.open.add(self.connection)

    def do_GET(self):  # pylint: disable=invalid-name
        text = "".join(f"{line}\n" for line in self.server.lines).encode()
        etag = f'"{hashlib.sha256(text).hexdigest()[:32]}"'
        known = self.headers.get("If-None-Match") == etag
        self.server.requests.append((self.client_address[1], self.path, 304 if known else 200))
        if self.server.broken:
            self.close_connection = True
            self.server.broken.pop(0)(self.wfile)
            return
        self.send_response(304 if known else 200)
        self.send_header("ETag", etag)
        self.send_header("Cache-Control", "no-cache")
        if not known:
            self.send_header("Content-Type", "text/plain; charset=utf-8")
            self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        if not known:
            self.wfile.write(text)

    def log_message(self, *_):
        pass


def portal_variables(world, issuer=CLAIMS["iss"]):
    return {"PORTAL_ISSUER": issuer, "PORTAL_KEYS": json.dumps({"keys": [algorithms.jwk(world.tokens.key, "RSA")]})}


def started(world, port, **environment):
    return world.gateway(PORTAL_LIVE_URL=f"http://127.0.0.1:{port}/gateway/live", **API, **environment).start()


def a_token(world, jti, **claims):
    return world.tokens.sign({**CLAIMS, "jti": jti, **claims})


def subscribed(title, version, gateway):
    """Returns the claim that a token needs if the portal's key has signed it."""
    return {"subscribedAPIs": [{"name": title, "version": version, "gateway": gateway}]}


def head(status, *headers):
    return "\r\n".join([f"HTTP/1.1 {status}", *headers, "", ""]).encode()

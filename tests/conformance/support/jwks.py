"""An issuer that publishes its keys, and a gateway that trusts it."""

import http.server
import json
import ssl
import threading

from support import algorithms
from support.compiled import compile_documents, curl, document
from support.world import CLAIMS, PATIENCE


class Issuer:
    """Publishes what it is told to, or nothing."""

    def __init__(self, certificate=None, key=None, port=0):
        self.keys, self.status, self.body, self.asked, self.hold = [], 200, None, [], threading.Event()
        self.configuration = self.headers = None
        self.hold.set()
        issuer = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):  # pylint: disable=invalid-name
                issuer.asked.append(self.path)
                issuer.headers = self.headers
                issuer.hold.wait(PATIENCE)
                body = issuer.body if issuer.body is not None else json.dumps({"keys": issuer.keys}).encode()
                if self.path.endswith("/.well-known/openid-configuration"):
                    body = json.dumps(issuer.configuration).encode()
                try:
                    self.send_response(issuer.status)
                    self.send_header("Content-Length", str(len(body)))
                    self.end_headers()
                    self.wfile.write(body)
                except OSError:
                    pass  # who asked did not wait

            def log_message(self, *_):
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", port), Handler)
        self.server.daemon_threads = True
        if certificate:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(certificate, key)
            self.server.socket = context.wrap_socket(
                self.server.socket, server_side=True, do_handshake_on_connect=False
            )
        self.port = self.server.server_address[1]
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def stop(self):
        self.server.shutdown()
        self.server.server_close()


def token(world, key, algorithm, kid=None, **claims):
    header = {"kid": kid} if kid else {}
    return algorithms.sign(world.tokens.kinds.get(key) or key, algorithm, {**CLAIMS, **claims}, **header)


def started(world, url, authority=None, **environment):
    contract = compile_documents(
        world,
        {"a.yaml": document("A", "/a", "paths: {/x: {get: {}}, /open: {get: {x-wso2-disable-security: true}}}")},
        securities=[
            {
                "name": "default-security-jwt",
                "type": "JWT",
                "issuers": [
                    {
                        "issuer": CLAIMS["iss"],
                        "audience": CLAIMS["aud"],
                        "jwksUrl": url,
                        **({"jwksCa": authority} if authority else {}),
                    }
                ],
            }
        ],
    )
    return world.gateway(contract, **environment).start()


def status(gateway, text):
    return curl(gateway, "/a/x", scheme="http", token=text)[0]

"""An issuer that is strict about the requests that it gets."""

import json

from support import algorithms
from support.backend import Backend, Handler
from support.traffic import url


class Strict(Handler):
    def do_GET(self):
        own = url(self.server.port)
        kind, body = {
            "/.well-known/openid-configuration": ("application/json", {"issuer": own, "jwks_uri": own + "/keys"}),
            "/keys": (self.server.kind, {"keys": [self.server.jwk]}),
        }[self.path]
        self.reply(200 if kind in self.headers["Accept"] else 406, json.dumps(body).encode(), kind)

    def do_POST(self):
        self.server.asked.append(self.path)
        is_active = b"token=valid" in self.rfile.read(int(self.headers["Content-Length"]))
        self.reply(200, json.dumps({"active": is_active, "aud": "notes"}).encode(), "application/json")


def strict_issuer(world, kind="application/json"):
    issuer = Backend()
    issuer.RequestHandlerClass, issuer.kind, issuer.jwk = Strict, kind, algorithms.jwk(world.tokens.key, "RSA")
    return issuer

"""Issuers that insist on the media type of their keys, or on the exact URL of an endpoint."""
import json

from documents.manifest import DOCUMENT, fields, laptop
from documents.openapi import bearer, call
from proxy.traffic import url
from support import algorithms
from support.backend import Backend, Handler
from support.world import running

STORIES = []


def story(function):
    STORIES.append(function)
    return function


class Strict(Handler):
    def do_GET(self):
        own = url(self.server.port)
        kind, body = {"/.well-known/openid-configuration": ("application/json", {"issuer": own, "jwks_uri": own + "/keys"}),
                      "/keys": (self.server.kind, {"keys": [self.server.jwk]})}[self.path]
        self.reply(200 if kind in self.headers["Accept"] else 406, json.dumps(body).encode(), kind)

    def do_POST(self):
        self.server.asked.append(self.path)
        is_active = b"token=valid" in self.rfile.read(int(self.headers["Content-Length"]))
        self.reply(200, json.dumps({"active": is_active, "aud": "notes"}).encode(), "application/json")


def strict_issuer(world, kind="application/json"):
    issuer = Backend()
    issuer.RequestHandlerClass, issuer.kind, issuer.jwk = Strict, kind, algorithms.jwk(world.tokens.key, "RSA")
    return issuer


def resource(kind, name, spec, **metadata):
    return {"apiVersion": "wso2.com/v1alpha1", "kind": kind, "metadata": {"name": name} | metadata, "spec": spec}


def secured_by(world, security, *others):
    return laptop(world, DOCUMENT, fields(world, operations=[], security=["idp"]), [], [resource("Security", "idp", security), *others])


@story
def keys_are_fetched_in_either_media_type(world, _):
    for kind in ("application/json", "application/jwk-set+json"):
        with running(strict_issuer(world, kind)) as issuer, secured_by(world, {"type": "JWT", "issuer": url(issuer.port)}) as gateway:
            assert call(gateway, "/count", bearer(world, url(issuer.port))).status == 200, kind


@story
def an_introspection_url_is_requested_as_written_and_an_endpoint_is_completed(world, _):
    login = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "login"}, "stringData": {"username": "u", "password": "p"}}
    exact = ("/application/o/introspect/", "/api/oidc/introspection", "/a%2Fb//?realm=x/", "/services/APIKeyValidationService")
    rows = [("endpoint", "/o/introspect/", "/o/introspect"), ("endpoint", "/km", "/km/oauth2/introspect"),
            ("introspectionUrl", "?a=1", "/?a=1"), *(("introspectionUrl", path, path) for path in exact)]
    for field, path, requested in rows:
        with running(strict_issuer(world)) as issuer, \
                secured_by(world, {"type": "Oauth", field: url(issuer.port) + path, "credentials": "login", "audience": "notes"}, login) as gateway:
            assert [call(gateway, "/count", {"Authorization": "Bearer " + token}).status for token in ("valid", "other")] == [200, 401]
            assert issuer.asked == [requested] * 2

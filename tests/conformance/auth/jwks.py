"""Stories of keys that issuers publish at a URL."""
import http.server
import json
import select
import socket
import time

import pytest

from support import algorithms
from support.backend import Backend
from support.compiled import compile_documents, curl, document
from support.jwks import Issuer, started, status, token
from support.world import CLAIMS, basic, running, wait


@pytest.mark.story
def keys_are_taken_from_a_url_by_their_names(world, _):
    issuer = Issuer()
    issuer.keys = [algorithms.jwk(world.tokens.key, "RSA", kid="rsa", use="sig", alg="RS256")] + [
        algorithms.jwk(world.tokens.kinds[kind], kind, kid=kind) for kind in ("P-256", "P-384", "P-521", "Ed25519")] + [
        {"kty": "oct", "k": "c2VjcmV0", "kid": "oct"}, algorithms.jwk(world.tokens.other, "RSA", kid="encryption", use="enc")]
    gateway = started(world, f"http://127.0.0.1:{issuer.port}/keys?policy=one")
    assert set(issuer.asked) == {"/keys?policy=one"}, issuer.asked
    assert issuer.headers.get("User-Agent", "").startswith("apim-gateway/") and "Content-Length" not in issuer.headers, issuer.headers.items()
    for kind, algorithm in (("P-256", "ES256"), ("P-384", "ES384"), ("P-521", "ES512"), ("Ed25519", "EdDSA")):
        assert status(gateway, token(world, kind, algorithm, kind)) == 200, kind
        assert status(gateway, token(world, kind, algorithm)) == 200, kind
        assert status(gateway, token(world, kind, algorithm, "rsa")) == 401, kind
    assert status(gateway, token(world, world.tokens.key, "RS256", "rsa")) == 200
    assert status(gateway, token(world, world.tokens.key, "RS512", "rsa")) == 401, "the set says RS256"
    assert status(gateway, token(world, world.tokens.other, "RS256", "encryption")) == 401
    assert status(gateway, token(world, world.tokens.key, "RS256", "rsa", exp=1)) == 401
    issuer.stop()
    return gateway


@pytest.mark.story
def a_new_key_is_found_when_a_token_names_it_and_the_old_one_ends(world, _):
    issuer = Issuer()
    issuer.keys = [algorithms.jwk(world.tokens.kinds["P-256"], "P-256", kid="old")]
    gateway = started(world, f"http://127.0.0.1:{issuer.port}/", GATEWAY_WORKERS="1")
    old, new = token(world, "P-256", "ES256", "old"), token(world, "P-384", "ES384", "new")
    assert status(gateway, old) == 200 and status(gateway, new) == 401
    issuer.keys = [algorithms.jwk(world.tokens.kinds["P-384"], "P-384", kid="new")]
    assert status(gateway, new) == 200, "the first token with the new kid"
    assert status(gateway, old) == 401, "remembered after its key is gone"
    # Tokens with made-up names make it look again, but not often.
    asked, began = len(issuer.asked), time.monotonic()
    while time.monotonic() - began < 2:
        assert status(gateway, token(world, "P-256", "ES256", "nobody")) == 401
    assert len(issuer.asked) - asked <= 1 + (time.monotonic() - began), issuer.asked[asked:]
    issuer.stop()
    return gateway


@pytest.mark.story
def keys_stay_while_their_url_is_away_or_broken(world, _):
    issuer = Issuer()
    issuer.keys = [algorithms.jwk(world.tokens.kinds["P-256"], "P-256", kid="known")]
    gateway = started(world, f"http://127.0.0.1:{issuer.port}/", GATEWAY_WORKERS="1")
    known = token(world, "P-256", "ES256", "known")
    assert status(gateway, known) == 200
    for broken in (b"", b"{}", b'{"keys": []}', b'{"keys": [{"kty": "oct", "k": "eA"}]}', b"<html>"):
        issuer.body, asked = broken, len(issuer.asked)

        def looked_again(asked=asked):
            status(gateway, token(world, "P-384", "ES384", "unknown"))
            return len(issuer.asked) > asked
        wait("another look", looked_again)
        assert status(gateway, known) == 200, broken
    issuer.stop()
    assert status(gateway, token(world, "P-256", "ES256", "known", jti="not remembered")) == 200
    return gateway


@pytest.mark.story
def keys_of_the_start_count_while_their_url_is_away(world, _):
    gone = Issuer()
    gone.stop()
    first = algorithms.jwk(world.tokens.kinds["P-256"], "P-256", kid="first")
    gateway = started(world, f"http://127.0.0.1:{gone.port}/", PORTAL_ISSUER=CLAIMS["iss"], PORTAL_KEYS=json.dumps({"keys": [first]}))
    assert status(gateway, token(world, "P-256", "ES256", "first", subscribedAPIs=[{"name": "A", "version": "v1"}])) == 200
    assert status(gateway, token(world, "P-384", "ES384", "other")) == 503
    return gateway


@pytest.mark.story
def a_url_that_never_answers_stops_nobody(world, _):
    issuer = Issuer()
    issuer.hold.clear()
    gateway = world.gateway(compile_documents(world, {
        "a.yaml": document("A", "/a", "paths: {/x: {get: {}}, /open: {get: {x-wso2-disable-security: true}}}")},
        securities=[{"name": "default-security-jwt", "type": "JWT", "issuers": [
            {"issuer": CLAIMS["iss"], "audience": CLAIMS["aud"], "jwksUrl": f"http://127.0.0.1:{issuer.port}/"}]}]))
    gateway.start()  # healthy as soon as one attempt has ended
    for _ in range(10):
        assert curl(gateway, "/a/open", scheme="http") == (200, None)
        assert status(gateway, token(world, "P-256", "ES256", "x")) == 503
    assert len(issuer.asked) < 10, "each request waited for an attempt"
    issuer.hold.set()
    issuer.stop()
    return gateway


@pytest.mark.story
def an_issuer_on_tls_has_to_prove_its_name(world, _):
    good, bad = Issuer(world.folder / "server.crt", world.folder / "server.key"), Issuer(world.folder / "untrusted.crt", world.folder / "untrusted.key")
    for issuer in (good, bad):
        issuer.keys = [algorithms.jwk(world.tokens.kinds["P-256"], "P-256", kid="known")]
    gateway = started(world, f"https://tls.test:{good.port}/keys")
    assert status(gateway, token(world, "P-256", "ES256", "known")) == 200
    for url in (f"https://tls.test:{bad.port}/keys", f"https://wrong-name.test:{good.port}/keys"):
        refused = started(world, url)
        assert status(refused, token(world, "P-256", "ES256", "known")) == 503, url
        refused.stop()
    good.stop()
    bad.stop()
    return gateway


@pytest.mark.story
def an_issuer_may_have_an_authority_of_its_own(world, _):
    issuer = Issuer(world.folder / "untrusted.crt", world.folder / "untrusted.key")
    issuer.keys = [algorithms.jwk(world.tokens.kinds["P-256"], "P-256", kid="known")]
    own, other = ((world.folder / name).read_text() for name in ("untrusted.crt", "server.crt"))
    gateway = started(world, f"https://tls.test:{issuer.port}/keys", own)
    assert status(gateway, token(world, "P-256", "ES256", "known")) == 200
    # Only that one counts, and the name as well.
    for host, authority in (("tls.test", other), ("wrong-name.test", own)):
        refused = started(world, f"https://{host}:{issuer.port}/keys", authority)
        assert status(refused, token(world, "P-256", "ES256", "known")) == 503, host
        refused.stop()
    issuer.stop()
    return gateway


def discovering(world, name):
    contract = compile_documents(world, {"a.yaml": document("A", "/a", "paths: {/x: {get: {}}}")},
                                 securities=[{"name": "default-security-jwt", "type": "JWT", "issuers": [{"issuer": name, "audience": CLAIMS["aud"]}]}])
    return world.gateway(contract, GATEWAY_WORKERS="1").start()


@pytest.mark.story
def discovery_finds_the_keys_and_follows_them_to_a_new_url(world, _):
    with running(Issuer(), Issuer(world.folder / "server.crt", world.folder / "server.key")) as (issuer, moved):
        name = f"http://127.0.0.1:{issuer.port}/realms/shop/"
        issuer.configuration = {"issuer": name, "jwks_uri": name + "certs"}
        issuer.keys = [algorithms.jwk(world.tokens.kinds["P-256"], "P-256", kid="old")]
        moved.keys = [algorithms.jwk(world.tokens.kinds["P-384"], "P-384", kid="new")]
        gateway = discovering(world, name)
        assert issuer.asked == ["/realms/shop/.well-known/openid-configuration", "/realms/shop/certs"], issuer.asked
        old = token(world, "P-256", "ES256", "old", iss=name)
        assert status(gateway, old) == 200
        assert status(gateway, token(world, "P-256", "ES256", "old", iss=name, aud="other")) == 401
        assert status(gateway, token(world, "P-256", "ES256", "old")) == 401, "another issuer"
        issuer.configuration["jwks_uri"] = f"https://tls.test:{moved.port}/keys"
        assert status(gateway, token(world, "P-384", "ES384", "new", iss=name)) == 200
        assert status(gateway, old) == 401
    return gateway


@pytest.mark.story
def discovery_that_fails_admits_nobody_and_names_the_cause(world, _):
    with running(Issuer(world.folder / "server.crt", world.folder / "server.key"), Issuer()) as (issuer, plain):
        name = f"https://tls.test:{issuer.port}"
        issuer.keys = plain.keys = [algorithms.jwk(world.tokens.kinds["P-256"], "P-256", kid="known")]
        good = token(world, "P-256", "ES256", "known", iss=name)
        for configuration, cause in (({"issuer": name, "jwks_uri": f"http://127.0.0.1:{plain.port}/keys"}, "expected https"),
                                     ({"issuer": name + "/other", "jwks_uri": name + "/keys"}, f'has issuer "{name}/other", expected "{name}"')):
            issuer.configuration = configuration
            gateway = discovering(world, name)
            assert status(gateway, good) == 503
            assert cause in gateway.err_path.read_text()
            assert gateway.metric(r'gateway_issuer_keys_error(?=.*openid-configuration: OpenID discovery)') == 1
            assert not plain.asked and "/keys" not in issuer.asked
        issuer.configuration["issuer"] = name
        wait("the corrected configuration", lambda: status(gateway, good) == 200)
        assert gateway.metric("gateway_issuer_keys_error") == 0
    return gateway


class Tunnel(http.server.BaseHTTPRequestHandler):
    """A proxy for which every host is this machine."""

    def do_CONNECT(self):
        self.server.asked.append(self.path)
        if self.headers["Proxy-Authorization"] != basic("ann", "p@secret"):
            self.send_error(407)
            return
        with socket.create_connection(("127.0.0.1", int(self.path.split(":")[1]))) as server:
            self.send_response(200)
            self.end_headers()
            other = {server: self.connection, self.connection: server}
            while data := (ready := select.select(other, [], [])[0][0]).recv(65536):
                other[ready].sendall(data)

    def log_message(self, *_):
        pass


@pytest.mark.story
def keys_are_fetched_through_https_proxy_unless_no_proxy_has_the_host(world, _):
    with running(Issuer(world.folder / "server.crt", world.folder / "server.key"), Backend()) as (issuer, proxy):
        issuer.keys, proxy.RequestHandlerClass = [algorithms.jwk(world.tokens.key, "RSA")], Tunnel
        at = f"127.0.0.1:{proxy.port}"
        good = f"http://ann:p%40secret@{at}/"
        for host, url, no_proxy, is_asked, error in [
                ("tls.test", good, "ls.test,,10.0.0.0/8", True, None), ("tls.test", good, "a.example, .TEST", False, None),
                ("only-for-the-proxy.test", good, "", True, "is not trusted"), ("tls.test", at, "", True, f"through https_proxy {at}: CONNECT got status 407"),
                ("tls.test", f"socks5://ann:secret@{at}", "", False, "https_proxy is not valid")]:
            proxy.asked.clear()
            gateway = started(world, f"https://{host}:{issuer.port}/keys", https_proxy=url, no_proxy=no_proxy, GATEWAY_WORKERS="1")
            assert status(gateway, world.tokens.get("")) == (503 if error else 200), url
            gateway.stop()
            log = gateway.err_path.read_text()
            assert (f"{host}:{issuer.port}" in proxy.asked) == is_asked and (error or "") in log and "secret" not in log, (url, proxy.asked, log)
        unset = dict.fromkeys(["https_proxy", "no_proxy", "HTTPS_PROXY", "NO_PROXY"], "")
        for variables, is_asked in [({"HTTPS_PROXY": good}, True), ({"https_proxy": good, "NO_PROXY": "tls.test"}, False),
                                    ({"https_proxy": good, "HTTPS_PROXY": at}, True)]:
            proxy.asked.clear()
            gateway = started(world, f"https://tls.test:{issuer.port}/keys", **(unset | variables), GATEWAY_WORKERS="1")
            assert status(gateway, world.tokens.get("")) == 200, variables
            gateway.stop()
            assert bool(proxy.asked) == is_asked, variables
    return gateway

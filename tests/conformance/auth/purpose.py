"""A genuine token works only where it was meant to: its audience, its type, its binding and its scopes."""

import hashlib
import itertools

import pytest

from support.calls import bearer, call, expect
from support.compiled import compile_documents, curl, document
from support.world import api_key, api_keys, base64url, key_manager, openssl

GATEWAY = "http://org.wso2.apimgt/gateway"
ANY_PATH = "paths: {/**: {get: {}}}\n"


def serve(world, text, issuers, **of_key_manager):
    """Serves a document at /a. `issuers` has the further members of each issuer of the Security "staff"."""
    keys = [{"pem": world.tokens.pem}]
    securities = [
        {
            "name": "staff",
            "type": "JWT",
            "issuers": [{"issuer": name, "keys": keys} | more for name, more in issuers.items()],
        },
        {"name": "opaque", "type": "oauth", "endpoint": f"http://127.0.0.1:{world.backend.port}"} | of_key_manager,
        {"name": "keys", "type": "apikey"},
    ]
    gateway = world.gateway(
        compile_documents(world, {"a.yaml": document("A", "/a", text)}, securities),
        GATEWAY_WORKERS="1",
        GATEWAY_CLIENT_BUDGET="0",
        GATEWAY_CLIENT_TRUST_DIR=str(world.folder / "trust"),
    )
    gateway.write_credentials("opaque", key_manager())
    gateway.write_credentials("keys", api_keys(False))
    return gateway.start()


@pytest.mark.story
def a_token_that_names_an_audience_needs_a_security_that_selects_it(world, _):
    issuers = {"plain": {}, "shop": {"audience": "shop"}, "any": {"audience": "*"}, "old": {"claims": {"iss": ["old"]}}}
    gateway = serve(world, "security: [staff: []]\n" + ANY_PATH, issuers)
    for audience, accepting in (
        (None, "plain any old"),
        ([], "plain any old"),
        (GATEWAY, "plain any old"),
        (["payroll", GATEWAY], "plain any old"),
        ("shop", "shop any old"),
        (["payroll"], "any old"),
        ("*", "any old"),
    ):
        for issuer in issuers:
            token = bearer(world, issuer, **({} if audience is None else {"aud": audience}))
            expect(gateway, [("/x", token, 200 if issuer in accepting.split() else 401)] * 2)
    call(gateway, "/a/logged", bearer(world, "plain", aud="payroll"))
    assert gateway.logged("/a/logged")[0]["detail"].endswith('add to the Security: audience: "payroll"')
    return gateway


@pytest.mark.story
def refresh_tokens_are_refused(world, _):
    gateway = serve(world, "security: [staff: []]\n" + ANY_PATH, {"staff": {}})
    statuses = {"refresh": 401, "Refresh": 401, "REFRESH_TOKEN": 401, "access": 200, "Bearer": 200, "no-refresh": 200}
    for claim, value in itertools.product(("token_type", "token_use", "type", "typ"), statuses):
        expect(gateway, [("/x", bearer(world, "staff", **{claim: value}), statuses[value])] * 2)
    expect(
        gateway,
        [("/x", bearer(world, "staff", typ="Offline"), 401), ("/x", bearer(world, "staff", type="offline"), 200)],
    )
    return gateway


@pytest.mark.story(variants=[("{name}", False), ("{name}, unless a proxy verifies it", True)])
def a_bound_token_needs_its_certificate(world, _, is_proxied):
    def showing(name):
        return ("--cert", world.folder / f"{name}.crt", "--key", world.folder / f"{name}.key") if name else ()

    def signed(cnf):
        return bearer(world, "staff", cnf=cnf)["Authorization"].split()[1]

    more = {"proxyVerifiesBinding": True} if is_proxied else {}
    text = "x-wso2-mutual-ssl: optional\nsecurity: [staff: [], opaque: []]\n" + ANY_PATH
    gateway = serve(world, text, {"staff": more}, **more)
    digest = hashlib.sha256(openssl("x509", "-in", world.folder / "server.crt", "-outform", "DER")).digest()
    bound = {"x5t#S256": base64url(digest)}
    for token, holder in (
        (signed(bound), "server"),
        (f"good-bound-{digest.hex()}", "server"),
        (signed({"jkt": base64url(digest)}), None),
        (signed(bound | {"jkt": "key"}), None),
        (signed({"x5t#S256": ""}), None),
        (signed("text"), None),
    ):
        # The holder calls first, so that the others find the token in the cache.
        for caller, protocol in itertools.product(("server", "ca", ""), ("--http1.1", "--http2")):
            status, _ = curl(gateway, "/a/x", protocol, *showing(caller), token=token)
            assert status == (200 if is_proxied or caller == holder else 401), (token, caller, protocol)
    return gateway


@pytest.mark.story
def a_caller_needs_all_scopes_of_one_requirement(world, _):
    gateway = serve(
        world,
        """components: {securitySchemes: {keys: {type: apiKey, in: header, name: api_key}}}
paths:
  /all: {get: {security: [staff: [read, admin]]}}
  /any: {get: {security: [staff: [read, admin]], x-wso2-scopes: any}}
  /either: {get: {security: [staff: [read], staff: [admin]]}}
  /key: {get: {security: [keys: [admin]]}}
  /free: {get: {security: [keys: [], staff: [admin]]}}
  /both: {get: {security: [{keys: [admin], staff: [read]}]}}
""",
        {"staff": {}},
    )
    reader, admin, nobody = (bearer(world, "staff", scope=scope) for scope in ("read", "admin read", "other"))
    key = {"api_key": api_key()}
    for path, statuses in {"/all": (403, 200, 403), "/any": (200, 200, 403), "/either": (200, 200, 403)}.items():
        expect(gateway, [(path, *row) for row in zip((reader, admin, nobody), statuses, strict=True)])
    expect(
        gateway, [("/key", key, 403), ("/free", key, 200), ("/both", key | reader, 200), ("/both", key | nobody, 403)]
    )
    return gateway

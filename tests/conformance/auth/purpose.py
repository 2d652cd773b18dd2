"""A genuine token works only where it was meant to: its audience, its type, its binding and its scopes."""

import hashlib
import itertools
import json

import pytest

from support import algorithms
from support.calls import bearer, call, expect
from support.compiled import compile_documents, curl, document
from support.jwks import Issuer
from support.portal import Portal, portal_variables
from support.world import api_key, api_keys, base64url, free_port, key_manager, openssl, running

GATEWAY = "http://org.wso2.apimgt/gateway"
ANY_PATH = "paths: {/**: {get: {}}}\n"
CALL_NUMBERS = itertools.count()
GITHUB, GITLAB = "https://token.actions.githubusercontent.com", "https://gitlab.com"


def serve(world, text, issuers, variables=None, **of_key_manager):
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
        **variables or {},
    )
    gateway.write_credentials("opaque", key_manager())
    gateway.write_credentials("keys", api_keys(False))
    return gateway.start()


def opaque(**members):
    """Returns the header with a token of the client "shop", whose introspection response has these further members."""
    return {"Authorization": "Bearer good-with-" + json.dumps(members).encode().hex()}


def detail(gateway, headers):
    """Makes a call, and returns the detail of its log line."""
    path = f"/a/logged/{next(CALL_NUMBERS)}"
    call(gateway, path, headers)
    return gateway.logged(path)[0].get("detail")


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
    return gateway


@pytest.mark.story
def only_a_claim_for_the_client_or_the_issuer_replaces_the_audience(world, _):
    statuses = dict.fromkeys(("aud", "azp", "client_id", "cid", "appid", "iss"), 200)
    statuses |= dict.fromkeys(("hd", "sub", "tid", "typ", "AZP"), 401)
    issuers = {claim: {"claims": {claim: [claim], "team": ["red"]}} for claim in statuses}
    gateway = serve(world, "security: [staff: []]\n" + ANY_PATH, issuers)
    for claim, status in statuses.items():
        claims = {"aud": "payroll", "team": "red", claim: claim}
        expect(gateway, [("/x", bearer(world, claim, **claims), status)] * 2)
    expect(gateway, [("/x", bearer(world, "hd", hd="hd", team="red"), 200)] * 2)
    return gateway


@pytest.mark.story
def an_opaque_token_for_another_service_needs_an_audience(world, _):
    gateway = serve(world, "security: [opaque: []]\n" + ANY_PATH, {"staff": {}})
    for audience in (None, [], GATEWAY, ["account", "gateway"], "shop", ["shop"]):
        expect(gateway, [("/x", opaque(aud=audience), 200)] * 2)
    for audience in ("payroll", "account", "shops", "*", ["shop", "payroll"]):
        expect(gateway, [("/x", opaque(aud=audience), 401)] * 2)
    assert detail(gateway, opaque(aud="payroll")).endswith('audience: "payroll"')
    assert detail(gateway, opaque(aud="account")).endswith("(in Keycloak, with a mapper)")
    return gateway


@pytest.mark.story
def the_log_advises_only_an_audience_that_selects_the_api(world, _):
    gateway = serve(world, "security: [staff: []]\n" + ANY_PATH, {"staff": {}})
    for claims, advice in (
        ({"aud": "payroll"}, 'add to the Security: audience: "payroll"'),
        ({"aud": ["account", "payroll"], "nonce": "1", "scope": "read"}, 'audience: "payroll"'),
        ({"aud": "account"}, "claims: {azp: [CLIENT]}"),
        ({"aud": ["realm-management", "account"]}, "claims: {azp: [CLIENT]}"),
        ({"aud": "*"}, "claims: {azp: [CLIENT]}"),
        ({"aud": "web", "typ": "ID"}, "send an access token"),
        ({"aud": "web", "token_use": "id"}, "send an access token"),
        ({"aud": "web", "at_hash": "1"}, "send an access token"),
        ({"aud": "web", "nonce": "1"}, "send an access token"),
    ):
        found = detail(gateway, bearer(world, "staff", **claims))
        assert advice in found and ("audience: " in found) == ("audience: " in advice), found
    return gateway


@pytest.mark.story
def the_log_names_the_found_and_the_expected_issuers(world, _):
    gateway = serve(world, "security: [staff: []]\n" + ANY_PATH, {"staff": {}, "partners": {}})
    assert detail(gateway, bearer(world, "staf")) == 'claim iss is "staf", expected "staff" or "partners"'
    assert len(detail(gateway, bearer(world, "\n" * 2000))) < 500
    assert b"partners" not in call(gateway, "/a/x", bearer(world, "staf")).body
    return gateway


@pytest.mark.story(
    variants=[
        ("{name}, for GitHub", GITHUB, "repository_id", ("iss", "ref", "actor", "job_workflow_ref", "project_id")),
        ("{name}, for GitLab", GITLAB, "project_id", ("iss", "ref", "user_login", "repository_id")),
        ("{name}, for Google", "https://accounts.google.com", "email", ("iss", "email_verified")),
        ("{name}, for Google without a scheme", "accounts.google.com", "azp", ("iss",)),
    ]
)
def an_entry_for_a_public_issuer_needs_an_owner(world, _, issuer, owner, weak_claims):
    common = dict.fromkeys(weak_claims, issuer)
    rules = [{}, *({claim: [issuer]} for claim in weak_claims), {owner: [7]}, {"sub": ["job"]}]
    entries = [{"issuer": issuer, "audience": "shop", "claims": claims} for claims in rules]
    securities = [
        {"name": name, "type": "JWT", "issuers": [entry | {"keys": [{"pem": world.tokens.pem}]} for entry in chosen]}
        for name, chosen in {"all": entries, "weak": entries[:-2]}.items()
    ]
    text = "paths: {/all: {get: {security: [all: []]}}, /**: {get: {security: [weak: []]}}}"
    contract = compile_documents(world, {"a.yaml": document("A", "/a", text)}, securities)
    gateway = world.gateway(contract, GATEWAY_WORKERS="1", GATEWAY_CLIENT_BUDGET="0").start()
    own, job, stranger = (
        bearer(world, issuer, aud="shop", **common | claims) for claims in ({owner: "7"}, {"sub": "job"}, {owner: "8"})
    )
    expect(gateway, [("/all", own, 200), ("/all", job, 200), ("/all", stranger, 401), ("/weak", own, 401)])
    assert detail(gateway, stranger).startswith(f"anybody can get tokens from {issuer}")
    return gateway


@pytest.mark.story
def a_token_with_the_portals_signature_needs_a_subscription(world, _):
    """The gateway knows the portal's RSA key from its start, and learns of the rotated one only from the portal's URL."""

    def signed(kind, **claims):
        key = world.tokens.key if kind == "RSA" else world.tokens.kinds[kind]
        algorithm = {"RSA": "RS256", "P-256": "ES256", "P-384": "ES384"}[kind]
        return {"Authorization": "Bearer " + algorithms.sign(key, algorithm, {"iss": "portal"} | claims)}

    port = free_port()
    with running(Issuer(), Issuer(), Portal(port)) as (portal, namesake, _):
        kinds = world.tokens.kinds
        portal.keys = [
            algorithms.jwk(kinds["P-256"], "P-256"),
            algorithms.jwk(kinds["P-521"], "P-521", apim_api_keys=True),
        ]
        namesake.keys = [algorithms.jwk(kinds["P-384"], "P-384")]
        entries = [{"keys": [{"pem": world.tokens.pem}]}]
        entries += [{"jwksUrl": f"http://127.0.0.1:{issuer.port}/"} for issuer in (portal, namesake)]
        securities = [{"name": "team", "type": "JWT", "issuers": [{"issuer": "portal"} | entry for entry in entries]}]
        documents = {"a.yaml": document("A", "/a", "security: [team: []]\n" + ANY_PATH)}
        gateway = world.gateway(
            compile_documents(world, documents, securities),
            GATEWAY_WORKERS="1",
            PORTAL_LIVE_URL=f"http://127.0.0.1:{port}/gateway/live",
            **portal_variables(world, "portal"),
        ).start()
        for kind, status in {"RSA": 403, "P-256": 403, "P-384": 200}.items():
            expect(gateway, [("/x", signed(kind), status)] * 2)
            expect(gateway, [("/x", signed(kind, subscribedAPIs=[{"name": "A", "version": "v1"}]), 200)] * 2)
    return gateway


@pytest.mark.story
def id_and_logout_tokens_are_refused_unless_their_type_is_listed(world, _):
    issuers = {"staff": {}, "listed": {"claims": {"typ": ["Bearer", "ID", "Refresh"]}}}
    text = "paths: {/opaque: {get: {security: [opaque: []]}}, /**: {get: {security: [staff: []]}}}"
    gateway = serve(world, text, issuers)
    for typ, statuses in {"Bearer": (200, 200), "ID": (401, 200), "Logout": (401, 401), "Refresh": (401, 401)}.items():
        for issuer, status in zip(issuers, statuses, strict=True):
            expect(gateway, [("/x", bearer(world, issuer, typ=typ), status)] * 2)
        expect(gateway, [("/opaque", opaque(typ=typ), statuses[0])] * 2)
    expect(gateway, [("/x", bearer(world, "staff", token_use="id", at_hash="1"), 200)])
    assert detail(gateway, bearer(world, "staff", typ="ID")).endswith("claims: {typ: [Bearer, ID]}")
    return gateway


@pytest.mark.story
def roles_count_as_scopes_only_without_the_claim_scope(world, _):
    gateway = serve(world, "security: [staff: [admin], opaque: [admin]]\n" + ANY_PATH, {"staff": {}})
    for claims, status in (
        ({"scope": None}, 200),
        ({"scope": None, "scp": "read"}, 200),
        ({"scope": "read admin"}, 200),
        ({"scope": "read"}, 403),
        ({"scope": "read", "scp": "read"}, 403),
        ({"scope": ""}, 403),
        ({"scope": []}, 403),
    ):
        for caller in (bearer(world, "staff", roles=["admin"], **claims), opaque(roles=["admin"], **claims)):
            expect(gateway, [("/x", caller, status)] * 2)
    expect(gateway, [("/x", bearer(world, "staff", roles=["admin"]), 200)])
    cached = bearer(world, "staff", scope="read", roles=["admin"])
    assert detail(gateway, cached).endswith('scopes: [], claims: {roles: ["admin"]}')
    assert detail(gateway, bearer(world, "staff", scope="read", roles=["clerk"])) is None
    return gateway


@pytest.mark.story
def refresh_tokens_are_refused(world, _):
    gateway = serve(world, "security: [staff: []]\n" + ANY_PATH, {"staff": {}})
    statuses = {"refresh": 401, "Refresh": 401, "REFRESH_TOKEN": 401, "access": 200, "Bearer": 200, "no-refresh": 200}
    for claim, value in itertools.product(("token_type", "tokenType", "token_use", "type", "typ"), statuses):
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

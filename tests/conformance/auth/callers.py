"""Who may call: claims of issuers and operations, deny lists, and consumers."""

import hashlib
import json

import pytest

from support.authorization import Service
from support.calls import bearer, call, expect
from support.compiled import compile_documents, document
from support.consumers import ask_for_key, consumer, consumers
from support.edits import document as shop_document
from support.mcp_tools import ISSUER, MCP, failure, names, rpc, use
from support.pod import Pod, jwt
from support.portal import Portal, portal_variables
from support.traffic import CACHED, daily, seen
from support.world import CLAIMS, api_key, api_keys, basic, free_port, get, key_manager, running, users, wait

ANY = "paths: {/**: {get: {}}}\n"


def issuer(world, name, **more):
    return {"issuer": name, "keys": [{"pem": world.tokens.pem}]} | more


def serve(world, text, staff=None, files=None, variables=None, **conf):
    """A document at /a. staff: members of that Security."""
    securities = [
        {"name": "staff", "type": "JWT", "issuers": [issuer(world, "staff")]} | (staff or {}),
        {"name": "twin", "type": "JWT", "issuers": [issuer(world, "staff"), issuer(world, "partner")]},
        {"name": "jobs", "type": "apikey", "consumers": True},
        {"name": "keys", "type": "apikey"},
        {"name": "users", "type": "basic"},
        {"name": "opaque", "type": "oauth", "endpoint": f"http://127.0.0.1:{world.backend.port}"},
    ]
    contract = compile_documents(world, {"a.yaml": document("A", "/a", text)}, securities, conf)
    gateway = world.gateway(contract, GATEWAY_WORKERS="1", GATEWAY_CLIENT_BUDGET="0", **(variables or {}))
    for name, content in ({"opaque": key_manager(), "jobs": consumers()} | (files or {})).items():
        gateway.write_credentials(name, content)
    return gateway.start()


def denying(claim, *values, file='{"type": "jwt"}'):
    return json.dumps(json.loads(file) | {"deny": [{"claim": claim, "values": values}]})


def becomes(gateway, path, headers, status):
    wait(f"status {status}", lambda: call(gateway, "/a" + path, headers).status == status)


def refusal(gateway, path, headers):
    """Status, reason and detail of the log. The path must not have been called before."""
    call(gateway, "/a" + path, headers)
    (line,) = gateway.logged("/a" + path)
    return line["status"], line.get("reason"), line.get("detail")


@pytest.mark.story
def callers_need_the_claims_of_their_issuer(world, _):
    gateway = serve(
        world,
        "security: [staff: []]\n" + ANY,
        {
            "issuers": [
                issuer(world, "staff", claims={"client_id": ["shop", "kiosk"], "verified": [True]}),
                issuer(world, "staff", claims={"client_id": ["cli"]}, audience="tools"),
                issuer(world, "other", audience="orders"),
            ]
        },
    )
    rows = [
        ({"client_id": "shop", "verified": True}, 200),
        ({"client_id": ["x", "kiosk"], "verified": "true"}, 200),
        ({"client_id": "shop"}, 401),
        ({"client_id": "Shop", "verified": True}, 401),
        ({"client_id": {"shop": 1}, "verified": True}, 401),
        ({}, 401),
        ({"client_id": "cli", "aud": "tools"}, 200),
        ({"client_id": "cli", "verified": True}, 401),
    ]
    expect(gateway, 2 * [("/x", bearer(world, "staff", **claims), status) for claims, status in rows])
    assert refusal(gateway, "/claim", bearer(world, "staff", client_id="web")) == (
        401,
        "claim of the issuer",
        'claim client_id is "web", expected "shop" or "kiosk"',
    )
    assert refusal(gateway, "/audience", bearer(world, "other", aud=["account", 'a"\n'])) == (
        401,
        "audience",
        'claim aud is "account", "a"\n", expected "orders"',
    )
    assert refusal(gateway, "/none", bearer(world, "other"))[2] == 'claim aud is missing, expected "orders"'
    return gateway


@pytest.mark.story
def callers_need_the_claims_of_an_operation_in_every_spelling(world, _):
    rules = [{"match": "tag:admin", "claims": {"realm_access.roles": ["admin"]}}]
    gateway = serve(
        world,
        """security: [staff: [], opaque: [], users: [], keys: []]
paths:
  /o/{id}: {get: {}}
  /o/export: {get: {tags: [admin]}}
  /admin/{id}: {get: {tags: [admin]}}
  /admin/same: {get: {tags: [admin]}}
  /dotted: {get: {x-apim-claims: {"https://shop.example/org.id": [7]}}}
  /alice: {get: {x-apim-claims: {sub: [alice]}}}""",
        api={"operations": rules},
    )
    admin, user = (
        bearer(world, "staff", realm_access={"roles": ["user", "admin"]}),
        bearer(world, "staff", realm_access={"roles": ["user"]}),
    )
    others = [
        user,
        bearer(world, "staff", scope="admin", roles=["admin"]),
        bearer(world, "staff", realm_access="admin"),
        {"api_key": api_key()},
        {"Authorization": "Bearer good"},
        {"Authorization": basic("admin", "admin")},
    ]
    expect(gateway, [("/o/1", caller, 200) for caller in others] + [("/o/export", caller, 403) for caller in others])
    expect(
        gateway,
        [
            ("/o/export", admin, 200),
            ("/o/export", {}, 401),
            ("/o/Export", user, 400),
            ("/o/export.json", user, 400),
            ("/admin/Same", admin, 200),
            ("/dotted", bearer(world, "staff", **{"https://shop.example/org": {"id": 7}}), 200),
            ("/dotted", admin, 403),
            ("/alice", {"Authorization": "Bearer good"}, 200),
            ("/alice", {"Authorization": "Bearer good-for-bob"}, 403),
        ],
    )
    assert refusal(gateway, "/admin/1", user) == (
        403,
        "claim of the operation",
        'claim realm_access.roles is "user", expected "admin"',
    )
    assert b"admin" not in call(gateway, "/a/o/export", user).body
    return gateway


@pytest.mark.story
def callers_see_only_their_tools_and_ask_for_prefixed_scopes(world, _):
    gateway = serve(
        world,
        MCP
        + """security: [staff: []]
paths:
  /orders: {get: {operationId: orders, security: [staff: [read]]}}
  /audit: {get: {operationId: audit, x-apim-claims: {groups: [auditors]}}}""",
        {"issuers": [issuer(world, ISSUER, scopePrefix="api://shop/")]},
    )
    reader, auditor = bearer(world, ISSUER, scp="read", sub="ann"), bearer(world, ISSUER, groups=["auditors"])
    assert (names(gateway, reader), names(gateway, auditor), names(gateway, bearer(world, ISSUER))) == (
        ["orders"],
        ["audit"],
        [],
    )
    assert "claim" in failure(gateway, "audit", {}, reader)
    assert not use(gateway, "orders", {}, reader).get("isError")
    assert (
        'scope="api://shop/read"' in rpc(gateway, "tools/call", {"name": "orders"}, auditor).headers["WWW-Authenticate"]
    )
    assert json.loads(call(gateway, "/.well-known/oauth-protected-resource/a/mcp").body)["scopes_supported"] == [
        "api://shop/read"
    ]
    gateway.write_credentials("staff", denying("sub", "ann"))
    wait("the refusal", lambda: rpc(gateway, "tools/list", headers=reader).status == 403)
    assert "does not accept this caller" in failure(gateway, "orders", {}, reader)
    return gateway


@pytest.mark.story
def callers_are_denied_although_token_and_response_are_cached(world, _):
    gateway = serve(world, CACHED + "security: [twin: [], staff: []]\n" + ANY)
    ann, bob, path = (
        bearer(world, "staff", sub="ann", org={"id": 1}),
        bearer(world, "staff", sub="bob", org={"id": [2, 3]}),
        "/files/special/kept",
    )
    expect(gateway, 2 * [(path, ann, 200), (path, bob, 200)])
    for file, denied, other in (
        (denying("sub", "ann"), ann, bob),
        (denying("org.id", "3"), bob, ann),
        (denying("org.id", "1"), ann, bob),
    ):
        gateway.write_credentials("staff", file)
        becomes(gateway, path, denied, 403)
        expect(gateway, [(path, other, 200)])
    expect(gateway, [(path, bearer(world, "partner", org={"id": 1}), 200), (path, bearer(world, "staff"), 200)])
    assert refusal(gateway, "/denied", ann) == (403, "caller denied", "claim org.id matches deny of Security staff")
    assert gateway.logged("/a/denied")[0]["user"] == "ann"
    assert (
        refusal(gateway, "/unreadable", bearer(world, "staff", org="1"))[2]
        == "claim org.id cannot be read for deny of Security staff"
    )
    gateway.write_credentials("staff", '{"type": "jwt"}')
    becomes(gateway, path, ann, 200)
    return gateway


@pytest.mark.story
def callers_of_every_type_can_be_denied(world, _):
    files = {
        "users": users(("ann", "x"), ("bob", "x")),
        "keys": api_keys(False),
        "opaque": key_manager(),
        "jobs": consumers(consumer("ann", "a"), consumer("bob", "b")),
    }
    gateway = serve(
        world,
        "paths: {" + ", ".join(f"/{name}: {{get: {{security: [{name}: []]}}}}" for name in files) + "}",
        files=files,
    )
    for name, caller in (
        ("users", lambda who: {"Authorization": basic(who, "x")}),
        ("keys", lambda who: {"api_key": api_key(sub=who)}),
        ("opaque", lambda who: {"Authorization": "Bearer good-for-" + who}),
        ("jobs", lambda who: {"api_key": who[0]}),
    ):
        expect(gateway, [("/" + name, caller(who), 200) for who in ("ann", "bob")])
        gateway.write_credentials(name, denying("sub", "ann", file=files[name]))
        becomes(gateway, "/" + name, caller("ann"), 403)
        expect(gateway, [("/" + name, caller("bob"), 200)])
    assert ask_for_key(gateway, basic("keeper", "of keys"))[0] == 200
    gateway.write_credentials("keys", denying("sub", "keeper", file=files["keys"]))
    becomes(gateway, "/keys", {"api_key": ask_for_key(gateway, basic("keeper", "of keys"))[1]}, 403)
    return gateway


@pytest.mark.story
def callers_stay_out_while_a_deny_list_is_missing_or_damaged(world, _):
    gateway = serve(world, "security: [staff: []]\n" + ANY, {"deny": True})
    ann, bob = bearer(world, "staff", sub="ann"), bearer(world, "staff", sub="bob")
    assert refusal(gateway, "/missing", bob)[:2] == (500, "credentials not loaded")
    gateway.write_credentials("staff", denying("sub", "ann"))
    becomes(gateway, "/x", bob, 200)
    gateway.write_credentials("staff", '{"type": "jwt", "deny": [{"claim": "sub"}]}')
    wait("the message", lambda: "deny[0]" in gateway.err_path.read_text())
    expect(gateway, [("/x", ann, 403), ("/x", bob, 200)])
    gateway.stop()
    expect(gateway.start(), [("/x", ann, 500), ("/x", bob, 500)])
    return gateway


@pytest.mark.story
def callers_are_denied_by_all_workers_during_a_refused_edit(world, _):
    pod = Pod(world, shop_document(world.backend.port))
    gateway, token = pod.gateway.start(), world.tokens.get("")
    assert gateway.in_each_worker(lambda: get(gateway, "/shop/secured", token)[0] == 200)
    assert (
        pod.refusal(pod.offer(securities=[jwt({"keys": [{"pem": world.tokens.pem}]}) | {"deny": True}]))["reason"]
        == "CredentialsUnavailable"
    )
    assert pod.refusal(pod.offer(unknown=1))
    text = denying("sub", CLAIMS["sub"])
    gateway.write_credentials("default-security-jwt", text)
    loaded = (f"{gateway.credentials}/default-security-jwt.json", hashlib.sha256(text.encode()).hexdigest()[:16])
    wait("the report", lambda: loaded in pod.report().get("files", {}).items())
    assert gateway.in_each_worker(lambda: get(gateway, "/shop/secured", token)[0] == 403)
    return gateway


@pytest.mark.story
def callers_with_opaque_tokens_meet_the_conditions_of_limits(world, _):
    limit = daily(2, conditions={"jwtClaimsCondition": {"claimUrl": "sub", "attribute": "alice"}})
    gateway = serve(
        world,
        "security: [opaque: []]\n" + ANY,
        api={"rateLimits": ["of-alice"]},
        policies={"resourcePolicies": [{"of-alice": limit}]},
    )
    alice, bob = {"Authorization": "Bearer good"}, {"Authorization": "Bearer good-for-bob"}
    expect(gateway, [("/x", alice, 200), ("/x", alice, 200), ("/x", alice, 429)] + 3 * [("/x", bob, 200)])
    return gateway


@pytest.mark.story
def callers_that_are_consumers_have_scopes_and_lose_their_keys(world, _):
    crowd = [consumer(f"job-{n}", f"key-{n}") for n in range(2000)]
    billing = {"scopes": ["read", "list"], "claims": {"tenant": "red"}}
    gateway = serve(
        world,
        """paths:
  /any: {get: {}}
  /read: {get: {x-apim-scopes: [read]}}
  /both: {get: {x-apim-scopes: [read, write]}}
  /red: {get: {x-apim-claims: {tenant: [red]}}}""",
        files={"jobs": consumers(*crowd, consumer("billing", "old", "new", **billing))},
        api={"security": ["staff", "jobs"]},
    )
    old, new, last = {"api_key": "old"}, {"api_key": "new"}, {"api_key": "key-1999"}
    expect(
        gateway,
        2
        * [
            ("/read", old, 200),
            ("/read", new, 200),
            ("/both", new, 403),
            ("/red", new, 200),
            ("/any", last, 200),
            ("/read", last, 403),
            ("/red", last, 403),
            ("/any", {"api_key": api_key()}, 401),
            ("/any", {"api_key": crowd[0]["keySha256"][0]}, 401),
            ("/any", {"api_key": ""}, 401),
            ("/read", bearer(world, "staff", scope="read"), 200),
        ],
    )
    assert ask_for_key(gateway, basic("keeper", "of keys"))[0] == 401
    gateway.write_credentials("jobs", consumers(consumer("billing", "new", **billing)))
    becomes(gateway, "/read", old, 401)
    expect(gateway, [("/read", new, 200), ("/any", last, 401)])
    gateway.write_credentials("jobs", consumers())
    becomes(gateway, "/read", new, 401)
    return gateway


@pytest.mark.story
def callers_that_are_consumers_need_the_scopes_of_their_scheme(world, _):
    gateway = serve(
        world,
        """components: {securitySchemes: {jobs: {type: apiKey, in: header, name: X-Key}}}
paths:
  /o/{id}: {get: {security: [jobs: []]}}
  /o/export: {get: {security: [jobs: [read]]}}
  /mixed: {get: {security: [{jobs: [read], staff: [admin]}]}}""",
        files={"jobs": consumers(consumer("reader", "r", scopes=["read"]), consumer("other", "o", scopes=["admin"]))},
    )
    reader, other, admin = {"X-Key": "r"}, {"X-Key": "o"}, bearer(world, "staff", scope="admin")
    expect(
        gateway,
        [
            ("/o/export", reader, 200),
            ("/o/export", other, 403),
            ("/o/1", other, 200),
            ("/o/Export", other, 400),
            ("/mixed", reader | admin, 200),
            ("/mixed", other | admin, 403),
            ("/mixed", other | bearer(world, "staff", scope="read"), 403),
            ("/mixed", reader, 401),
        ],
    )
    return gateway


@pytest.mark.story
def callers_that_are_consumers_are_known_by_their_names(world, _):
    files = {
        "jobs": consumers(
            consumer("billing", "old", "new", claims={"org": {"tenant": "red"}}), consumer("report", "other")
        )
    }
    api = {
        "security": ["jobs"],
        "rateLimits": ["each"],
        "headers": {"request": {"fromClaims": {"X-User": "sub", "X-Tenant": "org.tenant"}}},
    }
    hook = """x-apim-request-hook: 'request.headers["x-hook"] = request.claims.sub'\n"""
    with running(Service()) as service:
        gateway = serve(
            world,
            service.extension() + hook + ANY,
            files=files,
            api=api,
            policies={"resourcePolicies": [{"each": daily(2, per={"claim": "sub"})}]},
        )
        headers = dict(seen(call(gateway, "/a/first", {"api_key": "old"})))
        assert {
            "x-user": "billing",
            "x-tenant": "red",
            "x-hook": "billing",
        }.items() <= headers.items() and "api_key" not in headers, headers
        assert service.inputs[-1]["claims"] == {"sub": "billing", "org": {"tenant": "red"}}
        expect(
            gateway,
            [("/x", {"api_key": "new"}, 200), ("/x", {"api_key": "old"}, 429), ("/x", {"api_key": "other"}, 200)],
        )
    assert {"user": "billing", "application": "billing"}.items() <= gateway.logged("/a/first")[0].items()
    return gateway


@pytest.mark.story
def an_api_key_that_is_sent_as_a_token_is_told_its_place(world, _):
    claims = CLAIMS | {"iss": "portal", "aud": "http://org.wso2.apimgt/apikey", "jti": "1"}
    key = world.tokens.sign(claims)
    forged = world.tokens.sign(claims | {"jti": "2"}).rsplit(".", 1)[0] + "." + key.rsplit(".", 1)[1]
    gateway = serve(
        world,
        """paths:
  /any: {get: {security: [staff: [], keys: []]}}
  /key: {get: {security: [keys: []]}}
  /token: {get: {security: [staff: []]}}
  /jobs: {get: {security: [jobs: []]}}
components: {securitySchemes: {keys: {type: apiKey, in: header, name: x-shop-key}}}
""",
        files={"keys": api_keys(False)},
        variables=portal_variables(world, "portal"),
    )

    def fault(path, token, **headers):
        response = call(gateway, "/a" + path, {"Authorization": "Bearer " + token} | headers)
        assert response.status == 401, response
        return json.loads(response.body)["fault"]

    for path, sent, remedy in (
        ("/any", key, "in the header x-shop-key"),
        ("/key", key, "in the header x-shop-key"),
        ("/any", api_key(), "in the header x-shop-key"),
        ("/token", key, "does not accept such keys"),
        ("/jobs", key, "does not accept such keys"),
    ):
        hint, ordinary = fault(path, sent), fault(path, forged)
        assert hint["description"].endswith(remedy) and "was sent" not in ordinary["description"], (hint, ordinary)
        assert (hint["code"], hint["message"]) == (ordinary["code"], ordinary["message"])
    assert "API key" not in fault("/any", key, **{"x-shop-key": "wrong"})["description"]
    return gateway


@pytest.mark.story
def callers_with_a_key_of_the_portal_have_its_claims(world, _):
    def key_of(client):
        return world.tokens.sign(
            CLAIMS
            | {
                "iss": "portal",
                "aud": "http://org.wso2.apimgt/apikey",
                "client_id": client,
                "jti": client,
                "subscribedAPIs": [{"name": "A", "version": "v1", "subscriptionTier": "Unlimited"}],
            }
        )

    api = {"rateLimits": ["each"], "headers": {"request": {"fromClaims": {"X-App": "application.name"}}}}
    text = """x-apim-request-hook: 'request.headers["x-hook"] = request.claims.client_id'
security: [keys: []]
components: {securitySchemes: {keys: {type: apiKey, in: cookie, name: key}}}
"""
    port = free_port()
    with running(Service()) as service, running(Portal(port)):
        gateway = serve(
            world,
            service.extension() + text + ANY,
            files={"keys": api_keys(False)},
            api=api,
            variables=portal_variables(world, "portal") | {"PORTAL_LIVE_URL": f"http://127.0.0.1:{port}/gateway/live"},
            policies={"resourcePolicies": [{"each": daily(2, per={"claim": "client_id"})}]},
        )
        for client in ("shop", "kiosk"):
            key = key_of(client)
            for sent in ({"key": key}, {"Cookie": f"key={key}; theme=dark"}):  # the second time from the cache
                headers = dict(seen(call(gateway, "/a/x", sent)))
                assert (headers.get("x-app"), headers.get("x-hook")) == ("app", client), headers
                assert service.inputs[-1]["claims"]["client_id"] == client
                assert key not in str([headers, service.inputs])
            assert call(gateway, "/a/x", {"key": key}).status == 429
    return gateway


@pytest.mark.story
def callers_that_lack_a_scope_get_a_challenge(world, _):
    gateway = serve(
        world,
        """paths:
  /tokens: {get: {security: [staff: [], opaque: []], x-apim-scopes: [audit, 'q"uote', sign]}}
  /users: {get: {security: [users: [audit]]}}""",
        {"issuers": [issuer(world, "staff", scopePrefix="api://")]},
    )
    challenge = 'Bearer realm="api", error="insufficient_scope", scope="%s"'
    for path, caller, expected in (
        ("/a/tokens", bearer(world, "staff"), [challenge % "api://audit api://sign"]),
        ("/a/tokens", {"Authorization": "Bearer good"}, [challenge % "audit sign"]),
        ("/a/users", {"Authorization": basic("admin", "admin")}, None),
    ):
        response = call(gateway, path, caller)
        assert (response.status, response.headers.get_all("WWW-Authenticate")) == (403, expected)
    return gateway


@pytest.mark.story
def callers_with_a_key_of_the_default_security_need_the_scopes(world, _):
    files = {"jobs": consumers(consumer("reader", "r", scopes=["read"]), consumer("other", "o"))}
    gateway = serve(
        world,
        "paths: {/rule: {get: {x-apim-scopes: [read]}}, /own: {get: {x-scope: read}}}",
        files=files,
        settings={"defaultSecurity": "jobs"},
    )
    expect(
        gateway,
        [(path, {"api_key": key}, status) for path in ("/rule", "/own") for key, status in (("r", 200), ("o", 403))],
    )
    return gateway

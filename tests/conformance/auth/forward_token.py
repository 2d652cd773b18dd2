"""forwardToken: the backend gets the caller's verified token, and no other credentials."""

import json
import subprocess

import pytest

from support.authorization import Service
from support.calls import bearer, call
from support.consumers import consumer, consumers
from support.grpc_peers import GrpcBackend, call as grpc_call
from support.manifest import DOCUMENT, fields, laptop, resource, secret
from support.mcp_tools import use
from support.strict_issuer import strict_issuer
from support.traffic import ANY, CACHED, say, seen, serve, url
from support.world import basic, running, wait

FORWARD = {"forwardToken": True}
STAFF = "security: [staff: []]\n"


def received(gateway, path, headers):
    return [value for name, value in seen(call(gateway, path, headers)) if name == "authorization"]


@pytest.mark.story
def a_verified_token_is_forwarded_from_every_place(world, _):
    gateway = serve(
        world,
        "security: [staff: [], opaque: []]\n" + ANY,
        api=FORWARD
        | {"authHeader": {"name": "X-Token", "scheme": ""}, "tokenFrom": {"cookie": "id", "query": "token"}},
    )
    unchecked, upgrade = {"Authorization": "Bearer unchecked"}, {"Connection": "Upgrade", "Upgrade": "websocket"}
    for token in (bearer(world, "staff")["Authorization"].split()[1], "good-opaque"):
        for path, headers in (
            ("/a/x", {"X-Token": token}),
            ("/a/x", {"Cookie": f'id="{token}"'}),
            (f"/a/x?token={token}", upgrade),
        ):
            assert received(gateway, path, headers | unchecked) == ["Bearer " + token], headers
            assert call(gateway, path, headers).body.count(token.encode()) == 1
    assert call(gateway, "/a/x", unchecked).status == 401
    assert "x-added" not in dict(seen(call(gateway, "/a/x?token=good%0D%0AX-Added:1")))
    return gateway


@pytest.mark.story
def passwords_keys_and_tokens_of_tool_calls_are_not_forwarded(world, _):
    gateway = serve(
        world,
        "security: [staff: [], users: [], keys: []]\npaths: {/x: {get: {operationId: read, summary: Reads}}}",
        api=FORWARD | {"authHeader": {"scheme": "Bearer"}, "mcp": {"enabled": True}},
    )
    gateway.write_credentials("keys", consumers(consumer("ann", "sk-ann")))
    key, token = {"api_key": "sk-ann"}, bearer(world, "staff")
    wait("the consumer", lambda: call(gateway, "/a/x", key).status == 200)
    for headers in (
        {"Authorization": basic("alice", "secret")},
        {"Authorization": "Bearer sk-ann"},
        key | bearer(world, "staff", exp=1),
    ):
        assert not {"authorization", "api_key"} & dict(seen(call(gateway, "/a/x", headers))).keys(), headers
    assert received(gateway, "/a/x", token) == [token["Authorization"]]
    assert "Bearer" not in str(use(gateway, "read", headers=token)["structuredContent"]["headers"])
    return gateway


@pytest.mark.story
def a_forwarded_token_is_hidden_from_hooks_the_service_and_the_cache(world, _):
    hook = """x-apim-request-hook: request.headers["X-Read"] = request.headers["Authorization"] or "nothing"\n"""
    ann, bob = (bearer(world, "staff", sub=name) for name in ("ann", "bob"))
    with running(Service()) as service:
        gateway = serve(world, STAFF + ANY + CACHED + hook + service.extension(), api=FORWARD)
        assert {("x-read", "nothing"), ("authorization", ann["Authorization"])} <= set(seen(call(gateway, "/a/x", ann)))
        path = "/a" + say("cached text", "Cache-Control:max-age=60, must-revalidate")
        assert ["Age" in call(gateway, path, caller).headers for caller in (ann, bob, ann)] == [False, False, True]
    stored = b"".join(file.read_bytes() for file in gateway.folder.rglob("*") if file.is_file())
    assert b"cached text" in stored and ann["Authorization"][-40:] not in str((stored, service.inputs))
    return gateway


@pytest.mark.story
def a_grpc_backend_gets_the_token(world, _):
    gateway = serve(
        world, STAFF + ANY, api=FORWARD | {"backends": [{"url": url(GrpcBackend(world, world.backend).port)}]}
    )
    token = bearer(world, "staff")["Authorization"]
    assert ["authorization", token] in json.loads(grpc_call(gateway, "/a/x", "-H", "Authorization: " + token)[2])[
        "headers"
    ]
    return gateway


@pytest.mark.story
def only_a_policy_forwards_the_tokens_of_a_shared_security(world, _):  # full (wide): it takes long
    default, company = "default-security-jwt", {"security": ["company"]}
    rows = [
        (default, "default", FORWARD, {}, "forwarded"),
        (default, "default", FORWARD, {"overrides": {"forwardToken": False}}, "removed"),
        (
            default,
            "default",
            FORWARD,
            {"overrides": {"headers": {"request": {"remove": ["Authorization"]}}}},
            "removed",
        ),
        (default, "wso2-system", FORWARD, {}, "warned"),
        (default, "wso2-system", FORWARD, {"overrides": FORWARD, "mode": "report"}, "warned"),
        (default, "wso2-system", FORWARD, {"defaults": FORWARD}, "forwarded"),
        ("company", "wso2-system", FORWARD, {"overrides": company}, "warned"),
        ("company", "wso2-system", FORWARD, {"defaults": company}, "warned"),
        ("company", "wso2-system", {}, {"overrides": company | FORWARD}, "forwarded"),
        ("company", "wso2-system", {"forwardToken": False}, {"defaults": company | FORWARD}, "removed"),
    ]
    with running(strict_issuer(world)) as issuer:
        token = bearer(world, url(issuer.port))
        for name, namespace, spec, policy, outcome in rows:
            others = [
                resource("Security", name, {"type": "JWT", "issuer": url(issuer.port)}, namespace=namespace),
                resource("APIPolicy", "all", policy),
            ]
            with laptop(world, DOCUMENT, fields(world, operations=[], **spec), [], others) as gateway:
                assert received(gateway, "/count", token) == [token["Authorization"]] * (outcome == "forwarded"), (
                    namespace,
                    spec,
                    policy,
                )
                assert ("does not apply to the shared" in gateway.err_path.read_text()) == (outcome == "warned"), (
                    namespace,
                    spec,
                    policy,
                )


@pytest.mark.story
def a_backend_login_in_the_same_header_is_an_error_unless_forwarding_is_a_default(world, _):
    backend, user = url(world.backend.port), {"username": "u", "password": "p"}
    rows = [
        ({}, [secret("login", backend, user)]),
        ({}, [secret("login", backend, {"header": "authorization", "value": basic("u", "p")})]),
        ({"securityConfig": {"type": "basic"} | user}, []),
    ]
    with running(strict_issuer(world)) as issuer:
        spec, security = (
            {"operations": [], "security": ["idp"]},
            resource("Security", "idp", {"type": "JWT", "issuer": url(issuer.port)}),
        )
        for endpoint, secrets in rows:
            document = DOCUMENT | {"x-wso2-production-endpoints": {"urls": [backend]} | endpoint}
            with (
                pytest.raises(subprocess.CalledProcessError) as refused,
                laptop(world, document, spec | FORWARD, secrets, [security]),
            ):
                pass
            assert b"needs the header Authorization" in refused.value.stdout + refused.value.stderr
            with laptop(
                world, document, spec, secrets, [security, resource("APIPolicy", "all", {"defaults": FORWARD})]
            ) as gateway:
                assert received(gateway, "/count", bearer(world, url(issuer.port))) == [basic("u", "p")]

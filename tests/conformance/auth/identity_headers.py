"""The headers in which proxies tell a backend who calls."""

import json

import pytest

from support.authorization import Service
from support.backend import Backend
from support.calls import bearer, call
from support.route_lists import STUB
from support.routed import PROTOCOLS, received, serve
from support.shared import DEDICATED_AND_MEMBER
from support.traffic import url
from support.world import running

ALL = {"path": "/*", "open": True}
AUTH_REQUEST = {"X-Auth-Request-User", "X-Auth-Request-Groups", "X-Auth-Request-Anything", "X_Auth_Request.Email"}
REMOTE = {"Remote-User", "Remote-Groups", "Remote-Name", "Remote_Email"}
FORWARDED = {f"X-Forwarded-{name}" for name in ("User", "Email", "Groups", "Preferred-Username")}
IDENTITY = AUTH_REQUEST | REMOTE | FORWARDED | {"X-Forwarded-Client-Cert"}
IDENTITY |= {f"ssl-client-{name}" for name in ("verify", "subject-dn", "issuer-dn", "cert")}
OTHERS = {"X-Forwarded-Message", "X-Auth-Requested", "Remote-Id"}


def arriving(gateway, path="/x", *options):
    """Sends all of these headers with each protocol, and returns those that reach the backend."""
    sent = IDENTITY | OTHERS
    options += tuple(f"-H{name}: forged" for name in sent)
    first, second = (
        {name for name in sent if "forged" in headers.get_all(name, [])}
        for headers in (received(gateway, p, path, *options) for p in PROTOCOLS)
    )
    assert first == second
    return first


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def without_a_trusted_proxy_only_the_gateway_sets_identity_headers(world, _, is_member):
    gateway, edit = serve(world, is_member)
    edit(ALL)
    assert arriving(gateway) == OTHERS
    with running(Service()) as service:
        rules = {"request": {"set": {"Remote-User": "ann"}}}
        edit(ALL, headers=rules, authorization=service.setting(headers=["Remote-User", "Remote-Groups"]))
        headers = received(gateway, "--http2", "/x", "-HRemote-User: root", "-HRemote-Groups: admins")
        assert headers.get_all("Remote-User") == ["ann"]
        assert service.inputs[-1]["headers"] == {"remote-user": "ann"}
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def behind_a_trusted_proxy_only_the_families_of_a_service_or_of_claims_are_removed(world, _, is_member):
    gateway, edit = serve(world, is_member, GATEWAY_TRUSTED_PROXIES="1")
    edit(ALL)
    assert arriving(gateway) == IDENTITY | OTHERS
    with running(Service()) as service:
        service.headers = [("X-Auth-Request-User", "ann")]
        forward = service.setting(protocol="forward", responseHeaders=["X-Auth-Request-User"])
        edit(ALL, {"path": "/public/*", "open": True, "signIn": False}, authorization=forward)
        assert arriving(gateway) == arriving(gateway, "/public/x") == (IDENTITY | OTHERS) - AUTH_REQUEST
        assert received(gateway, "--http2", "/x").get_all("X-Auth-Request-User") == ["ann"]
        policy = {"name": "company", "overrides": {"authorization": forward}}
        own = forward | {"url": forward["url"] + "/own", "responseHeaders": ["Remote-User"]}
        edit(ALL, authorization=own, apiPolicies=[policy])
        assert arriving(gateway) == (IDENTITY | OTHERS) - AUTH_REQUEST - REMOTE
    with running(Backend()) as other:
        token = "-HAuthorization: " + bearer(world, "login", aud="staff", sub="ann")["Authorization"]
        from_claims = {"remote-user": "sub", "X-Forwarded-Email": "email"}
        edit(
            {"path": "/app/*", "headers": {"request": {"fromClaims": from_claims}}},
            {"path": "/app/static/*", "open": True},
            {"path": "/other/*", "open": True, "backends": [{"url": url(other.port)}]},
        )
        for path in "/app/x", "/app/static/x":
            assert arriving(gateway, path, token) == (IDENTITY | OTHERS) - REMOTE - FORWARDED, path
        assert received(gateway, "--http2", "/app/x", token).get_all("Remote-User") == ["ann"]
        assert arriving(gateway, "/other/x") == IDENTITY | OTHERS
    return gateway


@pytest.mark.story
def a_proxy_that_is_only_assumed_cannot_set_identity_headers(world, _):
    gateway, edit = serve(world, False, GATEWAY_TRUSTED_PROXIES="1", GATEWAY_CHECK_PEER="1")
    edit(ALL)
    assert arriving(gateway) == OTHERS
    return gateway


@pytest.mark.story
def no_tool_has_an_argument_for_an_identity_header(world, _):
    parameters = [{"name": name, "in": "header", "schema": {"type": "string"}} for name in ("Remote-User", "Remote-Id")]
    paths = {"/x": {"get": {"operationId": "show", "parameters": parameters, "x-wso2-disable-security": True}}}
    gateway, edit = serve(world, False, STUB | {"x-apim-stub": False, "paths": paths})
    edit(mcp={"enabled": True})
    message = json.dumps({"jsonrpc": "2.0", "id": 1, "method": "tools/list"})
    response = call(gateway, "/mcp", {"Content-Type": "application/json"}, "POST", message)
    (tool,) = json.loads(response.body)["result"]["tools"]
    assert list(tool["inputSchema"]["properties"]) == ["Remote-Id"]
    return gateway

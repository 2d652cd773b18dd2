"""With mcp.server: backend, the gateway adds only the metadata and the challenge. mcp_clients.py has the official clients."""

import json
import subprocess

import pytest

from support.calls import bearer, call
from support.compiled import inputs_write
from support.mcp_tools import rpc
from support.shared import DEDICATED_AND_MEMBER, api, serve_either
from support.traffic import seen, url
from support.world import CLAIMS

METADATA = "/.well-known/oauth-protected-resource/a/mcp"
DOCUMENT = api(
    "/a",
    paths={
        "/mcp": {method: {"x-apim-scopes": ["use"]} for method in ("get", "post", "delete")},
        "/other": {"get": {"x-apim-scopes": ["admin"]}},
    },
)
MCP = {"mcp": {"enabled": True, "server": "backend"}}


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def clients_of_the_backends_mcp_server_discover_the_issuer(world, _, is_member):
    policy = {"name": "company", "defaults": {"mcp": {"enabled": True, "tokenBudget": 5000}}}
    gateway = serve_either(world, is_member, DOCUMENT, {"api": MCP | {"apiPolicies": [policy]}})
    link = f'resource_metadata="{url(gateway.http)}{METADATA}"'
    token, weak = (bearer(world, CLAIMS["iss"], aud=CLAIMS["aud"], scope=scope) for scope in ("use", "other"))
    for method in ("GET", "POST", "DELETE"):
        anonymous, forbidden = (call(gateway, "/a/mcp", headers, method) for headers in ({}, weak))
        assert (anonymous.status, anonymous.headers["WWW-Authenticate"]) == (401, f'Bearer realm="api", {link}')
        assert forbidden.status == 403 and forbidden.headers["WWW-Authenticate"].endswith(
            f'"insufficient_scope", scope="use", {link}'
        )
    received = dict(seen(rpc(gateway, "prompts/list", headers=token | {"Mcp-Session-Id": "s7"})))
    assert received["mcp-session-id"] == "s7" and "authorization" not in received
    assert call(gateway, "/a/other").headers["WWW-Authenticate"] == 'Bearer realm="api"'
    metadata = json.loads(call(gateway, METADATA).body)
    assert metadata["resource"] == url(gateway.http) + "/a/mcp"
    assert (metadata["authorization_servers"], metadata["scopes_supported"]) == ([CLAIMS["iss"]], ["use"])
    secure = f"https://127.0.0.1:{gateway.https}"
    head = subprocess.check_output(["curl", "-ski", "--http2", secure + "/a/mcp"], text=True)
    assert head.startswith("HTTP/2 401") and secure + METADATA in head
    return gateway


@pytest.mark.story
def the_backends_mcp_server_gets_a_warning_without_an_issuer(world, _):
    for fields, warns in (
        ({}, False),
        ({"operations": [{"match": f"{method} /mcp", "open": True} for method in ("GET", "POST", "DELETE")]}, True),
        ({"authHeader": {"name": "X-Token"}}, True),
    ):
        folder = inputs_write(world, {"a.json": json.dumps(DOCUMENT)}, conf={"api": MCP | fields})
        done = subprocess.run(
            [
                world.build / "bin/toolkit",
                "compile",
                "--swagger",
                folder / "swagger",
                "--conf",
                folder / "conf.json",
                "--out",
                folder,
            ],
            capture_output=True,
            text=True,
            check=True,
        )
        assert ("cannot discover where to sign in" in done.stderr) == warns, done.stderr

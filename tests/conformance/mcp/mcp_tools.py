"""MCP: a tool call is a call of its operation."""

import base64
import http.client
import json
import time

import pytest

from support.authorization import Service
from support.calls import call
from support.compiled import curl
from support.mcp_tools import ISSUER, MCP, RULES, SHOP, SPECIAL, failure, message, names, post, rpc, serve, token, use
from support.traffic import CACHED, daily
from support.world import PATIENCE, api_key, running, wait


def shop(world, **fields):
    headers = {"request": {"fromClaims": {"X-User": "sub"}}, "response": {"set": {"X-Frame-Options": "DENY"}}}
    return serve(world, SHOP, {"mcp": {"enabled": True}, "operations": RULES, "headers": headers} | fields)


@pytest.mark.story
def mcp_a_tool_call_is_one_call_of_its_operation(world, _):
    gateway, alice = shop(world), token(world)
    before = world.backend.requests
    arguments = {"page_size": 5, "tag": ["a b", "c&d=e"], "X-Port": "kiel", "visit": "1; admin=1"}
    response = rpc(
        gateway,
        "tools/call",
        {"name": "list_orders", "arguments": arguments},
        alice | {"X-User": "root", "If-None-Match": "*"},
    )
    result = response.json["result"]
    seen = result["structuredContent"]
    assert json.loads(result["content"][0]["text"]) == seen and result["resultType"] == "complete"
    assert (seen["method"], seen["target"], seen["body"]) == (
        "GET",
        "/orders?page%5Bsize%5D=5&tag=a%20b&tag=c%26d%3De",
        0,
    ), seen
    headers = {name.lower(): value for name, value in seen["headers"]}
    assert {
        "x-user": "alice",
        "x-port": "kiel",
        "cookie": "visit=1%3B%20admin%3D1",
        "accept": "application/json",
    }.items() <= headers.items()
    assert not {"authorization", "content-length", "content-type", "mcp-name", "if-none-match"} & headers.keys(), (
        headers
    )
    assert headers["accept-encoding"] == "identity"
    assert response.getheader("X-Frame-Options") == "DENY"

    seen = use(gateway, "place_order", {"body": {"seats": 12345678901234567890}}, alice)["structuredContent"]
    assert (seen["method"], seen["text"]) == ("POST", '{"seats":12345678901234567890}'), seen
    text = failure(gateway, "place_order", {"body": {"seats": 0}}, alice)
    assert "- body/seats: must be at least 1" in text, text
    assert "- page_size: must be at most 50" in failure(gateway, "list_orders", {"page_size": 51}, alice)
    assert world.backend.requests == before + 2
    lines = [(x["method"], x["operation"], x["tool"], x["status"], x["user"]) for x in gateway.logged("/a/orders", 4)]
    assert lines == [
        ("GET", "list_orders", "list_orders", 200, "alice"),
        ("POST", "create_order", "place_order", 200, "alice"),
        ("POST", "create_order", "place_order", 400, "alice"),
        ("GET", "list_orders", "list_orders", 400, "alice"),
    ], lines
    assert len([x for x in gateway.log() if x["path"].startswith("/a/")]) == 4

    for value in ("..", ".", "all", "a/b", "", "a\\b", "a;b", "a\0", ["a"], {"a": 1}, None):
        assert "- id: " in failure(gateway, "show_order", {"id": value}, alice), value
    for value in ("mcp", "reports", "status"):
        assert "another path" in failure(gateway, "anything", {"id": value}, alice), value
    for arguments in (
        {"X-Port": "a\r\nX-User: root"},
        {"X-User": "root"},
        {"X-Forwarded-For": "10.0.0.1"},
        {"page_size": {"admin": True}},
    ):
        assert f"- {next(iter(arguments))}: " in failure(gateway, "list_orders", arguments, alice), arguments
    for name in ("X-Port", "page_size"):
        assert "too long" in failure(gateway, "list_orders", {name: "1" * 33000}, alice)
    assert world.backend.requests == before + 2
    assert (
        use(gateway, "show_order", {"id": "ä?#%2f"}, alice)["structuredContent"]["target"]
        == "/orders/%C3%A4%3F%23%252f"
    )

    body, own = message("tools/call", {"name": "status"})
    options = [part for pair in own.items() for part in ("-H", ": ".join(pair))]
    for framing in (["--http2"], ["--http1.1", "-H", "Transfer-Encoding: chunked"]):
        assert curl(gateway, "/a/mcp", *options, *framing, "-d", body) == (200, None)
    assert [x["status"] for x in gateway.logged("/a/status", 2)] == [200, 200]
    return gateway


@pytest.mark.story
def mcp_clients_find_the_sign_in_and_see_only_their_tools(world, _):
    gateway = shop(world, cors={"allowOrigins": ["https://app.test"]})
    metadata = f"http://127.0.0.1:{gateway.http}/.well-known/oauth-protected-resource/a/mcp"
    for method, params in [
        ("tools/list", None),
        ("server/discover", None),
        ("tools/call", {"name": "unknown"}),
        ("tools/call", {"name": "show_order", "arguments": {"x": 1}}),
    ]:
        refused = rpc(gateway, method, params)
        assert (refused.status, refused.json["id"], refused.json["error"]["code"]) == (401, 7, 900902), refused.body
        assert refused.getheader("WWW-Authenticate") == f'Bearer realm="api", resource_metadata="{metadata}"'
    behind = {"Host": "api.test", "X-Forwarded-Proto": "https"}
    assert json.loads(call(gateway, "/.well-known/oauth-protected-resource/a/mcp", behind).body) == {
        "resource": "https://api.test/a/mcp",
        "resource_name": "Shop",
        "authorization_servers": [ISSUER],
        "scopes_supported": ["read", "write"],
        "bearer_methods_supported": ["header"],
    }
    assert call(gateway, "/.well-known/oauth-protected-resource/b/mcp").status == 404

    assert names(gateway, token(world)) == ["anything", "list_orders", "place_order", "show_order", "status"]
    assert names(gateway, token(world, "read")) == ["anything", "list_orders", "show_order", "status"]
    assert rpc(gateway, "tools/list", headers=token(world)).json["result"]["cacheScope"] == "private"
    assert rpc(gateway, "tools/list", headers=token(world, exp=1)).status == 401
    refused = rpc(
        gateway, "tools/call", {"name": "place_order", "arguments": {"body": {"seats": 1}}}, token(world, "read")
    )
    assert refused.status == 403
    assert (
        refused.getheader("WWW-Authenticate")
        == f'Bearer realm="api", error="insufficient_scope", resource_metadata="{metadata}", scope="write"'
    )
    for name in ("cancel_order", "all_orders", "report", "create_order"):
        assert rpc(gateway, "tools/call", {"name": name}, token(world)).json["error"]["code"] == -32602, name
    assert use(gateway, "status")["structuredContent"]["target"] == "/status"

    own = f"127.0.0.1:{gateway.http}"
    for host, origin, status in [
        (own, "https://app.test", 200),
        (own, "http://" + own, 200),
        (own, "https://evil.test", 403),
        (own, "null", 403),
        ("evil.test", "http://evil.test", 403),
        ("localhost.evil.test", "http://localhost.evil.test", 403),
    ]:
        assert rpc(gateway, "tools/call", {"name": "status"}, {"Host": host, "Origin": origin}).status == status, origin
    preflight = call(
        gateway, "/a/mcp", {"Origin": "https://app.test", "Access-Control-Request-Method": "POST"}, "OPTIONS"
    )
    assert preflight.getheader("Access-Control-Allow-Origin") == "https://app.test"
    return gateway


@pytest.mark.story
def mcp_speaks_both_versions_and_refuses_bad_messages(world, gateway_without):
    gateway = serve(world, SPECIAL)

    def legacy(method, **more):
        return post(
            gateway,
            json.dumps({"jsonrpc": "2.0", "method": method} | more),
            {} if method == "initialize" else {"MCP-Protocol-Version": "2025-11-25"},
        )

    hello = legacy("initialize", id="a\n", params={"protocolVersion": "2025-11-25"})
    assert hello.json == {
        "jsonrpc": "2.0",
        "id": "a\n",
        "result": {
            "protocolVersion": "2025-11-25",
            "serverInfo": {"name": "Shop", "version": "v1"},
            "capabilities": {"tools": {}},
        },
    }
    older = post(
        gateway, json.dumps({"jsonrpc": "2.0", "id": 1, "method": "initialize"}), {"MCP-Protocol-Version": "2024-11-05"}
    )
    assert older.json["result"]["protocolVersion"] == "2025-11-25"
    assert hello.getheader("Mcp-Session-Id") is None
    assert legacy("notifications/initialized").status == 202 and legacy("ping", id=1).json["result"] == {}
    assert legacy("tools/call", id=2, params={"name": "get", "arguments": {"what": "chunked"}}).json["result"] == {
        "content": [{"type": "text", "text": "hello world"}]
    }
    assert (legacy("prompts/list", id=3).status, rpc(gateway, "prompts/list").status) == (200, 404)
    assert rpc(gateway, "server/discover").json["result"]["cacheScope"] == "public"

    body, headers = message("tools/call", {"name": "get"})
    for text, more, status, code in [
        (f"[{body}]", {}, 400, -32600),
        ("{", {}, 400, -32700),
        ('{"a":' * 10000, {}, 400, -32700),
        (body, {"Mcp-Name": "post"}, 400, -32020),
        (body, {"Content-Type": "text/plain"}, 415, 415),
        ("", {"Content-Length": "300000"}, 413, 413),
    ]:
        refused = post(gateway, text, headers | more)
        assert (refused.status, refused.json["error"]["code"]) == (status, code), (text[:20], more, refused.body)
    for method in ("GET", "DELETE", "HEAD"):
        refused = call(gateway, "/a/mcp", method=method)
        assert (refused.status, refused.getheader("Allow")) == (405, "POST, OPTIONS")
    assert post(gateway_without, body, headers | {"Accept": "application/json"}, "/a/mcp").status == 404
    return gateway


@pytest.mark.story
def mcp_results_say_what_became_of_the_call(world, _):
    gateway = serve(world, SPECIAL)
    assert use(gateway, "numbers", {"body": "[1, 2]"})["structuredContent"] == {"result": [1, 2]}
    assert "not the JSON" in failure(gateway, "numbers", {"body": "<html>"})
    assert use(gateway, "post", {"what": "no-content"})["content"][0]["text"] == "Done (HTTP status 204)."
    text = failure(gateway, "say", {"q": {"status": 422, "body": "seats are gone"}})
    assert "422. Correct the arguments" in text and text.endswith("\nseats are gone"), text
    response = rpc(
        gateway,
        "tools/call",
        {
            "name": "say",
            "arguments": {"q": {"status": 401, "h": ["WWW-Authenticate:Basic", "Set-Cookie:a=1", "ETag:1"]}},
        },
    )
    assert (
        response.json["result"]["isError"]
        and not {"WWW-Authenticate", "Set-Cookie", "ETag"} & dict(response.getheaders()).keys()
    )
    assert "Location: " in failure(gateway, "get", {"what": "redirect"})
    assert "larger than 20000 bytes. Narrow the call" in failure(gateway, "get", {"what": "big"})
    assert "has taken effect" in failure(gateway, "post", {"what": "big"})
    assert "stream of events" in failure(gateway, "get", {"what": "drip"})
    assert "ended early" in failure(gateway, "get", {"what": "ends"})
    assert "status 500. The arguments are not the cause" in failure(gateway, "get", {"what": "garbage"})
    image = use(gateway, "say", {"q": {"type": "image/png", "body": "\0PNG"}})["content"][0]
    assert (image["type"], image["mimeType"], base64.b64decode(image["data"])) == ("image", "image/png", b"\0PNG")

    connection = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)
    for name, what in [("get", "x"), ("post", "no-content"), ("get", "own-502"), ("get", ".."), ("post", "x")]:
        connection.request("POST", "/a/mcp", *message("tools/call", {"name": name, "arguments": {"what": what}}))
        response = connection.getresponse()
        assert "result" in json.loads(response.read()) and not response.will_close, what
    return gateway


@pytest.mark.story
def mcp_calls_pass_limits_authorization_hooks_and_the_cache_once(world, _):
    hooks = (
        "x-apim-request-hook: 'request.headers[\"X-Hook\"] = request.method'\n"
        "x-apim-response-hook: |\n  --! body 16 kB\n  if response.body == 'hello world' then response.body = 'hooked world' end\n"
    )
    with running(Service()) as service:
        limited = "  /limited: {get: {operationId: limited, x-wso2-throttling-tier: two}}\n"
        limited += (
            "  /hooked: {post: {operationId: hooked, x-apim-tool: {enabled: true}, requestBody: {content: {text/plain: {}}},"
            " x-apim-request-hook: '--! body 1 kB'}}\n"
        )
        gateway = serve(
            world,
            service.extension() + hooks + CACHED + "x-apim-source-ranges: {deny: [127.0.0.2]}\n" + SPECIAL + limited,
            policies={"resourcePolicies": [{"two": daily(2)}]},
        )
        assert ["X-Hook", "GET"] in use(gateway, "limited")["structuredContent"]["headers"]
        assert [(x["method"], x["path"]) for x in service.inputs] == [("GET", "/a/limited")], service.inputs
        assert call(gateway, "/a/limited").status == 200
        assert "status 429. Wait" in failure(gateway, "limited") and call(gateway, "/a/limited").status == 429
        assert use(gateway, "get", {"what": "chunked"})["content"][0]["text"] == "hooked world"
        assert "101503" in failure(gateway, "get", {"what": "ends"})
        wait("its cause", lambda: any("closed the connection" in line.get("detail", "") for line in gateway.log()))
        kept = {"body": "[{n}]", "h": "Cache-Control:max-age=60"}
        assert use(gateway, "numbers", kept) == use(gateway, "numbers", kept)
        assert "status 413" in failure(gateway, "hooked", {"body": "x" * 2000})
        body, headers = message("tools/list")
        assert call(gateway, "/a/mcp", headers, "POST", body, source="127.0.0.2").status == 403
        assert (
            call(gateway, "/a/mcp", message("tools/call", {"name": "get"})[1], "POST", "{}", source="127.0.0.2").status
            == 403
        )
        service.body = {"result": False}
        assert "status 403. The caller is not allowed" in failure(gateway, "get", {"what": "x"})
    return gateway


@pytest.mark.story
def mcp_takes_api_keys_and_opaque_tokens_but_never_as_arguments(world, _):
    gateway = serve(
        world,
        MCP
        + """components: {securitySchemes: {keys: {type: apiKey, in: query, name: key}}}
paths:
  /find: {get: {operationId: find, security: [keys: []], parameters: [{name: key, in: query}, {name: where, in: query, schema: {type: object}}]}}
  /read: {get: {operationId: read, security: [opaque: [read]]}}
  /write: {get: {operationId: write, security: [opaque: [write]]}}
""",
    )
    keyed = f"/a/mcp?key={api_key()}&other=1"
    assert use(gateway, "find", {"where": {"a": 1}}, path=keyed)["structuredContent"]["target"] == "/find?a=1"
    listed = rpc(gateway, "tools/list", path=keyed).json["result"]["tools"]
    assert [(t["name"], list(t["inputSchema"]["properties"])) for t in listed] == [("find", ["where"])]
    for arguments in ({"key": api_key()}, {"where": {"key": api_key()}}, {"where": {"KEY": api_key()}}):
        assert rpc(gateway, "tools/call", {"name": "find", "arguments": arguments}).status == 401
        assert use(gateway, "find", arguments, path=keyed)["isError"]
    asked = len(world.backend.asked)
    reader = {"Authorization": f"Bearer good-{time.time()}"}
    assert (
        names(gateway, reader) == ["read"]
        and use(gateway, "read", headers=reader)["structuredContent"]["target"] == "/read"
    )
    assert rpc(gateway, "tools/list", headers={"Authorization": "Bearer failing"}).status == 500
    assert len(world.backend.asked) == asked + 2
    return gateway


@pytest.mark.story
def mcp_a_tool_with_response_validation_asks_for_no_compression(world, _):
    gateway = shop(world, validation={"responses": "enforce"})
    seen = use(gateway, "list_orders", {}, token(world) | {"Accept-Encoding": "gzip"})["structuredContent"]
    assert [value for name, value in seen["headers"] if name.lower() == "accept-encoding"] == ["identity"], seen
    return gateway

"""Documents whose operations are MCP tools, and a client that calls them."""

import json

from support.calls import OPEN, bearer, call
from support.compiled import compile_documents, document
from support.world import api_keys, key_manager

VERSION = "2026-07-28"
META = {"io.modelcontextprotocol/protocolVersion": VERSION, "io.modelcontextprotocol/clientCapabilities": {}}
ISSUER = "https://login.test/realms/shop"
MCP = "x-apim-mcp: {enabled: true, maxResultBytes: 20000}\n"
SHOP = """
security: [staff: []]
x-apim-validation: {requests: enforce}
paths:
  /orders:
    get:
      operationId: list_orders
      summary: Lists orders
      security: [staff: [read]]
      parameters:
        - {name: 'page[size]', in: query, description: At most so many, schema: {type: integer, maximum: 50}}
        - {name: tag, in: query, schema: {type: array, items: {type: string}}}
        - {name: X-Port, in: header, schema: {type: string}}
        - {name: X-User, in: header, schema: {type: string}}
        - {name: X-Forwarded-For, in: header, schema: {type: string}}
        - {name: visit, in: cookie, schema: {type: string}}
      responses: {200: {description: ok, content: {application/json: {schema: {type: object, properties: {target: {type: string}}}}}}}
    post:
      operationId: create_order
      security: [staff: [write]]
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [seats], properties: {seats: {type: integer, minimum: 1}}}}}}
  /orders/all: {get: {operationId: all_orders, x-apim-hidden: true}}
  /orders/{id}: {get: {operationId: show_order}, delete: {operationId: cancel_order}}
  /reports: {get: {operationId: report, tags: [reports]}}
  /status: {get: {operationId: status, x-wso2-disable-security: true}}
  /{id}: {get: {operationId: anything}, post: {}}
"""
RULES = [
    {"match": "create_order", "tool": {"enabled": True, "name": "place_order", "description": "Places an order"}},
    {"match": "tag:reports", "tool": {"enabled": False}},
]
SPECIAL = (
    OPEN
    + MCP
    + """paths:
  /files/special/{what}:
    get: {operationId: get, parameters: [{name: q, in: query, schema: {type: object}}]}
    post: {operationId: post, x-apim-tool: {enabled: true}}
  /files/special/say:
    get:
      operationId: numbers
      parameters: [{name: body, in: query, schema: {type: string}}, {name: h, in: query, schema: {type: string}}]
      responses: {200: {description: ok, content: {application/json: {schema: {type: array, items: {type: integer}}}}}}
    put: {operationId: say, x-apim-tool: {enabled: true}, parameters: [{name: q, in: query, schema: {type: object}}]}
"""
)


def serve(world, text, api=None, issuer=ISSUER, **conf):
    securities = [
        {"name": name, "type": "JWT", "issuers": [{"issuer": issuer, "keys": [{"pem": world.tokens.pem}]}]}
        for name in ("staff", "default-security-jwt")
    ]
    securities += [
        {"name": "keys", "type": "apikey"},
        {"name": "opaque", "type": "oauth", "endpoint": f"http://127.0.0.1:{world.backend.port}"},
    ]
    contract = compile_documents(
        world, {"a.yaml": document("Shop", "/a", text)}, securities, conf | ({"api": api} if api else {})
    )
    gateway = world.gateway(contract, GATEWAY_WORKERS="1", GATEWAY_CLIENT_BUDGET="0")
    gateway.write_credentials("keys", api_keys(False))
    gateway.write_credentials("opaque", key_manager())
    return gateway.start()


def token(world, scope="read write", **claims):
    return bearer(world, ISSUER, scope=scope, sub="alice", **claims)


def post(gateway, body, headers=None, path="/a/mcp"):
    response = call(gateway, path, {"Content-Type": "application/json"} | (headers or {}), "POST", body)
    response.json = json.loads(response.body) if response.body else None
    return response


def message(method, params=None):
    """Body and headers, as a current client sends them."""
    body = json.dumps({"jsonrpc": "2.0", "id": 7, "method": method, "params": (params or {}) | {"_meta": META}})
    name = {"Mcp-Name": params["name"]} if method == "tools/call" else {}
    return body, {"Content-Type": "application/json", "MCP-Protocol-Version": VERSION, "Mcp-Method": method} | name


def rpc(gateway, method, params=None, headers=None, path="/a/mcp"):
    body, own = message(method, params)
    return post(gateway, body, own | (headers or {}), path)


def use(gateway, name, arguments=None, headers=None, path="/a/mcp"):
    response = rpc(gateway, "tools/call", {"name": name, "arguments": arguments or {}}, headers, path)
    assert response.status == 200 and response.json["id"] == 7, (response.status, response.body)
    return response.json["result"]


def failure(*arguments):
    result = use(*arguments)
    assert result["isError"] and "structuredContent" not in result, result
    return result["content"][0]["text"]


def names(gateway, headers=None):
    response = rpc(gateway, "tools/list", headers=headers)
    assert response.status == 200, response.body
    return [tool["name"] for tool in response.json["result"]["tools"]]

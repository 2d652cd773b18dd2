#!/usr/bin/env python3
"""tool_calls.py [BUILD]: CPU time of an MCP tool call, beside the same REST call and FastMCP."""
import contextlib
import dataclasses
import http.client
import importlib
import json
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
import time
from typing import Any

import instructions

# These have no annotations.
bench: Any = importlib.import_module("bench")
peers: Any = importlib.import_module("peers")

ROUNDS = 9
VERSION = "2026-07-28"
META = {"io.modelcontextprotocol/protocolVersion": VERSION, "io.modelcontextprotocol/clientCapabilities": {}}
PRODUCT = {"type": "object", "properties": {"name": {"type": "string"}, "id": {"type": "integer"}}}
ORDER = {"type": "object", "required": ["item", "count"], "properties": {"item": {"type": "string", "maxLength": 40}, "count": {"type": "integer", "minimum": 1}}}
OPERATION = {"x-wso2-throttling-tier": "bench", "x-scope": "default", "summary": "An item", "x-apim-tool": {"enabled": True},
             "parameters": [{"in": "path", "name": "id", "required": True, "schema": {"type": "integer", "minimum": 1}},
                            {"in": "query", "name": "limit", "schema": {"type": "integer", "maximum": 100}}],
             "responses": {"200": {"description": "it", "content": {"application/json": {"schema": PRODUCT}}}}}
DOCUMENT = {"x-apim-mcp": {"enabled": True}, "x-apim-validation": {"requests": "enforce"}, "paths": {"/r0/items/{id}": {
    "get": OPERATION | {"operationId": "show"},
    "post": OPERATION | {"operationId": "order", "requestBody": {"required": True, "content": {"application/json": {"schema": ORDER}}}}}}}


@dataclasses.dataclass
class Call:
    server: Any
    path: str
    headers: dict[str, str]
    body: str | None
    requests: int


def rest_call(server: Any, token: str, body: Any) -> Call:
    headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
    return Call(server, "/bench/v1/r0/items/4711?limit=20", headers, body and json.dumps(body), 5000)


def tool_call(server: Any, path: str, token: str, name: str, arguments: Any, requests: int) -> Call:
    headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json", "Accept": "application/json, text/event-stream",
               "MCP-Protocol-Version": VERSION, "Mcp-Method": "tools/call", "Mcp-Name": name}
    params = {"name": name, "arguments": {"id": 4711, "limit": 20} | arguments, "_meta": META}
    return Call(server, path, headers, json.dumps({"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": params}), requests)


def verify(call: Call) -> None:
    """A failed tool call has status 200, too."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", call.server.port, timeout=60)) as client:
        client.request("POST" if call.body else "GET", call.path, call.body, call.headers)
        seen = json.loads(client.getresponse().read())
    if seen.get("result", {}).get("structuredContent", seen) != json.loads(bench.BODY):
        raise SystemExit(f"{call.path} did not return the backend's response: {seen}")


def cpu_us(call: Call, work: pathlib.Path) -> float:
    (work / "body").write_text(call.body or "")
    os.ftruncate(call.server.log.fileno(), 0)
    before = call.server.cpu_s()
    out = subprocess.run(["h2load", "--h1", "-c32", f"-n{call.requests}", *([f"-d{work}/body"] if call.body else []),
                          *(f"-H{name}: {value}" for name, value in call.headers.items()), f"http://127.0.0.1:{call.server.port}{call.path}"],
                         stdout=subprocess.PIPE, text=True, check=True).stdout
    used = float(call.server.cpu_s() - before)
    if f"status codes: {call.requests} 2xx" not in out:
        raise SystemExit(f"not all requests got 200:\n{out}")
    verify(call)
    return used / call.requests * 1e6


def fastmcp_start(work: pathlib.Path, document: pathlib.Path, backend: int, stack: contextlib.ExitStack) -> Any:
    port = bench.free_port()
    server = bench.Server([bench.ROOT / "build/tools/fastmcp/bin/python", pathlib.Path(__file__).with_name("fastmcp_server.py"), document,
                           f"http://127.0.0.1:{backend}", str(port)], port, work / "fastmcp.log", {"FASTMCP_CHECK_FOR_UPDATES": "off"})
    stack.callback(server.stop)
    while True:
        with contextlib.suppress(OSError), contextlib.closing(http.client.HTTPConnection("127.0.0.1", port)) as client:
            client.connect()
            return server
        if server.process.poll() is not None or time.monotonic() - server.started > 90:
            raise SystemExit(f"FastMCP did not start:\n{(work / 'fastmcp.log').read_text()}")
        time.sleep(0.1)


def row(title: str, calls: list[Call], work: pathlib.Path) -> str:
    for call in calls:
        verify(call)
    rounds = [[cpu_us(call, work) for call in calls] for _ in range(ROUNDS)]
    rest, tool, peer = (statistics.median(column) for column in zip(*rounds, strict=True))
    return (f"| {title} | {rest:.1f} | {tool:.1f} | {bench.span([r[1] / r[0] for r in rounds], '{:.2f}')} | {peer:,.0f} "
            f"| {bench.span([r[2] / r[1] for r in rounds])} |")


def main(programs: pathlib.Path) -> None:
    subprocess.run([bench.ROOT / "deploy/local/counterparts.sh", "fastmcp"], check=True, stdout=sys.stderr)
    load = os.getloadavg()[0]
    with contextlib.ExitStack() as stack:
        work = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        subprocess.run(["openssl", "genrsa", "-out", work / "key.pem", "2048"], check=True, capture_output=True)
        token = peers.sign(work, sub="user")
        backend = bench.nginx(work, "backend", "default_type application/json;", f"location / {{ return 200 '{bench.BODY}'; }}")
        stack.callback(backend.stop)
        backend.wait_ready()
        contract = instructions.compile_job(work, "tools", programs, backend.port, {"document": DOCUMENT})
        gateway = bench.gateway(work, programs, "tools", contract)
        stack.callback(gateway.stop)
        gateway.wait_ready()
        peer = fastmcp_start(work, contract.parent / "swagger/bench.json", backend.port, stack)
        rows = [row(title, [rest_call(gateway, token, body), tool_call(gateway, "/bench/v1/mcp", token, name, {"body": body} if body else {}, 5000),
                            tool_call(peer, "/mcp", token, name, body or {}, 96)], work)
                for title, name, body in [("GET with two parameters", "show", None), ("POST with a JSON body, too", "order", {"item": "tea", "count": 2})]]
        memory = f"Memory after the run (PSS): the gateway {gateway.pss_mb():.0f} MB, FastMCP {peer.pss_mb():.0f} MB."
    print(f"# MCP\n\n`bench/gateway/tool_calls.py`, commit {bench.commit()}. Machine: {bench.machine()}; load average before the run {load:.1f}.\n\n"
          f"CPU time in µs for one call; medians of {ROUNDS} interleaved rounds, with 32 connections. Goal: a tool call costs at most 1.5 REST calls.\n"
          "The gateway checks a JWT, a scope and three limits, validates the request and writes its log.\n"
          "FastMCP serves the same document and backend, without credentials, limits or a log.\n\n"
          "| Operation | REST call | Tool call | Tool / REST | FastMCP | FastMCP / tool call |\n|---|---|---|---|---|---|", *rows, "", memory, sep="\n")


if __name__ == "__main__":
    main(pathlib.Path(sys.argv[1] if len(sys.argv) > 1 else bench.ROOT / "build/release").resolve())

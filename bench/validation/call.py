"""The gateway's cost for a call with five parameters and a JSON body, with validation and without."""

import contextlib
import http.client
import importlib
import json
import os
import pathlib
import statistics
import subprocess
from typing import Any

import instructions
from product import Json

# These have no annotations.
bench: Any = importlib.import_module("bench")
peers: Any = importlib.import_module("peers")

ROUNDS = 41
MODES = ("none", "enforce")
PATH = "/r0/items/4711?limit=20&sort=price&fields=id,name"
HEADERS = {"Content-Type": "application/json", "X-Request-Id": "0b9c1c1e-5f0a-4c57-9d3e-2f6f5a7b8c9d"}
PARAMETERS = [
    {"in": "path", "name": "id", "required": True, "schema": {"type": "integer", "minimum": 1}},
    {"in": "query", "name": "limit", "schema": {"type": "integer", "minimum": 1, "maximum": 100}},
    {"in": "query", "name": "sort", "schema": {"enum": ["name", "price", "date"]}},
    {
        "in": "query",
        "name": "fields",
        "explode": False,
        "schema": {"type": "array", "items": {"type": "string", "maxLength": 20}},
    },
    {"in": "header", "name": "X-Request-Id", "required": True, "schema": {"type": "string", "format": "uuid"}},
]


def job(mode: str, schema: Json, schemas: Json, body: str) -> Json:
    """In the form that bench/gateway/instructions.py reads."""
    operation = {
        "x-wso2-throttling-tier": "bench",
        "x-scope": "default",
        "responses": {},
        "parameters": PARAMETERS,
        "requestBody": {"required": True, "content": {"application/json": {"schema": schema}}},
    }
    return {
        "path": PATH,
        "headers": HEADERS,
        "body": body.encode().decode("latin-1"),  # http.client encodes it again
        "document": {
            "openapi": "3.1.0",
            "x-apim-validation": {"requests": mode},
            "components": {"schemas": schemas},
            "paths": {"/r0/items/{id}": {"get": None, "post": operation}},
        },
    }


def statuses(port: int, headers: dict[str, str], body: str) -> list[int]:
    """For a valid call, one with an invalid parameter, and one with an invalid body."""
    found = []
    for path, text in ((PATH, body), (PATH.replace("limit=20", "limit=0"), body), (PATH, "{}")):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port)) as client:
            client.request("POST", "/bench/v1" + path, text.encode(), headers)
            found.append(client.getresponse().status)
    return found


def cpu_us(server: Any, headers: dict[str, str], body: pathlib.Path, requests: int = 4000) -> float:
    os.ftruncate(server.log.fileno(), 0)
    before = server.cpu_s()
    out = subprocess.run(
        [
            "h2load",
            "--h1",
            "-c32",
            f"-n{requests}",
            "-d",
            body,
            *(f"-H{name}: {value}" for name, value in headers.items()),
            f"http://127.0.0.1:{server.port}/bench/v1{PATH}",
        ],
        stdout=subprocess.PIPE,
        text=True,
        check=True,
    ).stdout
    if f"status codes: {requests} 2xx" not in out:
        raise SystemExit(f"not all requests got 200:\n{out}")
    return float(server.cpu_s() - before) / requests * 1e6


def rows(work: pathlib.Path, programs: pathlib.Path, schema: Json, schemas: Json, body: str) -> str:
    subprocess.run(["openssl", "genrsa", "-out", work / "key.pem", "2048"], check=True, capture_output=True)
    token = peers.sign(work, sub="user")
    headers = HEADERS | {"Authorization": f"Bearer {token}"}
    (work / "call.json").write_text(body)
    with contextlib.ExitStack() as stack:

        def start(server: Any) -> Any:
            stack.callback(server.stop)
            server.wait_ready()
            return server

        backend = start(
            bench.nginx(
                work, "backend", "default_type application/json;", f"location / {{ return 200 '{bench.BODY}'; }}"
            )
        )
        gateways, counts = [], []
        for mode in MODES:
            one = job(mode, schema, schemas, body)
            (work / f"{mode}.json").write_text(json.dumps(one))
            gateways.append(
                start(
                    bench.gateway(
                        work, programs, mode, instructions.compile_job(work, mode, programs, backend.port, one)
                    )
                )
            )
            counts.append(
                instructions.count_instructions(
                    work, f"counted-{mode}", f"{programs},{work}/{mode}.json", backend.port, [token], 300
                )
            )
        if (found := [statuses(gateway.port, headers, body) for gateway in gateways]) != [
            [200, 200, 200],
            [200, 400, 400],
        ]:
            raise SystemExit(f"the gateways do not validate as their modes {MODES} demand: {found}")
        rounds = [[cpu_us(gateway, headers, work / "call.json") for gateway in gateways] for _ in range(ROUNDS)]
    times = " | ".join(f"{statistics.median(column):.1f}" for column in zip(*rounds, strict=True))
    return (
        f"| CPU time in µs | {times} | {bench.span([checked / unchecked for unchecked, checked in rounds], '{:.2f}')} |\n"
        f"| instructions outside the kernel | {counts[0]:,.0f} | {counts[1]:,.0f} | {counts[1] / counts[0]:.2f} |"
    )

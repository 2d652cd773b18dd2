#!/usr/bin/env python3
"""Instructions for one request to an open route, counted by callgrind, compared with nginx as a plain proxy."""

import argparse
import contextlib
import http.client
import json
import pathlib
import subprocess
import tempfile
from typing import Any

import instructions
from instructions import bench

MAX_ROUTES = 128
PATH = "/shop/items/1?size=2"
HEADERS = {"User-Agent": "bench", "Accept": "*/*"}
INFO = {"openapi": "3.0.3", "info": {"title": "bench", "version": "v1"}, "x-wso2-basePath": "/"}

Api = tuple[dict[str, Any], dict[str, Any]]  # a document, and the fields of the API


def routes(count: int, **settings: str) -> Api:
    """Returns an API without a document, whose last route takes the requests."""
    paths = [*(f"/service-{i}/*" for i in range(1, count)), "/shop/*"]
    return INFO | {"x-apim-stub": True, "paths": {}}, {
        "routes": [{"path": path, "open": True, **settings} for path in paths]
    }


def wildcard() -> Api:
    operation = {"x-wso2-disable-security": True, "responses": {"200": {"description": "it"}}}
    return INFO | {"paths": {"/shop/*": {"get": operation}}}, {"rateLimits": []}


def send(client: http.client.HTTPConnection, count: int) -> None:
    for _ in range(count):
        client.request("GET", PATH, headers=HEADERS)
        response = client.getresponse()
        body = response.read().decode()
        if (response.status, body) != (200, bench.BODY):
            raise SystemExit(f"expected the backend's response, got {response.status}: {body}")


def start_gateway(work: pathlib.Path, name: str, backend: int, programs: pathlib.Path, api: Api) -> Any:
    folder = work / name
    (folder / "swagger").mkdir(parents=True)
    (folder / "swagger/bench.json").write_text(json.dumps(api[0]))
    (folder / "conf.json").write_text(
        json.dumps({"api": api[1] | {"backends": [{"url": f"http://127.0.0.1:{backend}"}]}})
    )
    subprocess.run(
        [
            programs / "bin/toolkit",
            "compile",
            "--swagger",
            folder / "swagger",
            "--conf",
            folder / "conf.json",
            "--out",
            folder,
        ],
        check=True,
        stdout=subprocess.DEVNULL,
    )
    return instructions.start_counted(work, name, programs.resolve(), folder / "contract.json", 0, {})


def start_nginx(work: pathlib.Path, name: str, backend: int) -> Any:
    run, port = work / f"run-{name}", bench.free_port()
    run.mkdir()
    text = (bench.HERE / "peers/forwarding-nginx.conf").read_text()
    for key, value in {"RUN": run, "PEERS": bench.HERE / "peers", "PORT": port, "BACKEND": backend}.items():
        text = text.replace(f"@{key}@", str(value))
    (run / "nginx.conf").write_text(text)
    command = [*instructions.counted_nginx(work, name), "-e", "stderr", "-c", run / "nginx.conf"]
    return instructions.await_health(bench.Server(command, port, work / f"{name}.log"))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=pathlib.Path, help="a build folder, such as build/release")
    parser.add_argument(
        "--old", type=pathlib.Path, help="the build folder of an earlier version, whose wildcard is measured too"
    )
    parser.add_argument("--requests", type=int, default=1000)
    parser.add_argument(
        "--keep", type=pathlib.Path, help="a new folder in which the profiles stay, for callgrind_annotate"
    )
    options = parser.parse_args()
    rows = {
        "an open route": (options.build, routes(1)),
        f"the last of {MAX_ROUTES} open routes": (options.build, routes(MAX_ROUTES)),
        "an open route that replaces its prefix": (options.build, routes(1, backendPath="/v1/*")),
        "an open wildcard of a document": (options.build, wildcard()),
    }
    if options.old:
        rows["that wildcard in the earlier version"] = (options.old, wildcard())
    with contextlib.ExitStack() as stack:
        work = (options.keep or pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))).resolve()
        work.mkdir(exist_ok=True)
        backend = bench.nginx(
            work, "backend", "default_type application/json;", f"location / {{ return 200 '{bench.BODY}'; }}"
        )
        stack.callback(backend.stop)
        backend.wait_ready()
        counts = {
            "plain nginx": instructions.count_requests(
                work, "nginx", start_nginx(work, "nginx", backend.port), send, options.requests
            )
        }
        for i, (title, (programs, api)) in enumerate(rows.items()):
            server = start_gateway(work, f"gateway{i}", backend.port, programs, api)
            counts[title] = instructions.count_requests(work, f"gateway{i}", server, send, options.requests)
    print("| Server | Instructions for a request | ÷ plain nginx |\n|---|---|---|")
    for title, count in counts.items():
        print(f"| {title} | {count:,.0f} | {count / counts['plain nginx']:.3f} |")


if __name__ == "__main__":
    main()

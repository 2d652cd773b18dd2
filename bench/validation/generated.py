"""generated.py BIN DOCUMENT...: sends requests that schemathesis generates to a gateway that enforces each document."""

import collections
import contextlib
import http.server
import json
import os
import pathlib
import socket
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from typing import Any

import hypothesis
import schemathesis
import yaml
from schemathesis.core.failures import FailureGroup
from schemathesis.specs.openapi.checks import negative_data_rejection

SEED = 1
EXAMPLES = 50
METHODS = ("get", "put", "post", "delete", "options", "head", "patch", "query")
ARRIVED = "X-Arrived"
Json = dict[str, Any]


class Backend(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def respond(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.send_response(200)
        self.send_header(ARRIVED, "1")
        self.send_header("Content-Length", "0")
        self.end_headers()

    do_GET = do_PUT = do_POST = do_DELETE = do_OPTIONS = do_HEAD = do_PATCH = do_QUERY = respond

    def log_message(self, *_: Any) -> None:
        pass


def document_read(path: pathlib.Path) -> Json:
    """All requests go to the gateway, and need no credentials. None has XML, which the gateway does not validate."""
    yaml.SafeLoader.add_constructor("tag:yaml.org,2002:timestamp", lambda _, node: node.value)
    document: Json = json.loads(json.dumps(yaml.safe_load(path.read_text())))
    items = list(document["paths"].values())
    for owner in (document, *items, *(item[method] for item in items for method in METHODS if method in item)):
        for key in ("servers", "host", "basePath", "security", "securityDefinitions"):
            owner.pop(key, None)
        owner.get("requestBody", {}).get("content", {}).pop("application/xml", None)
    document.get("components", {}).pop("securitySchemes", None)
    return document


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as s:
        return int(s.getsockname()[1])


@contextlib.contextmanager
def gateway_serve(programs: pathlib.Path, document: Json, backend_port: int) -> Iterator[str]:
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        port = free_port()
        (folder / "api.json").write_text(
            json.dumps(
                document
                | {
                    "x-wso2-basePath": "/api",
                    "x-wso2-disable-security": True,
                    "x-apim-validation": {"requests": "enforce"},
                    "x-wso2-production-endpoints": {"urls": [f"http://127.0.0.1:{backend_port}"]},
                }
            )
        )
        (folder / "policies.yaml").write_text(
            "subscriptionPolicies: [{Unauthenticated: {count: 1000000, unitTime: 1, timeUnit: min}}]"
        )
        subprocess.run(
            [programs / "toolkit", "build", folder / "api.json", folder / "out", "--policy", folder / "policies.yaml"],
            stdout=subprocess.DEVNULL,
            check=True,
        )
        settings = {
            "MODULE": programs.parent / "gateway/ngx_http_apim_module.so",
            "BIND": "127.0.0.1",
            "HTTP_PORT": port,
            "HTTPS_PORT": free_port(),
            "METRICS_PORT": free_port(),
            "WORKERS": 1,
            "CLIENT_BUDGET": 0,
            "PRE_STOP_SECONDS": 0,
        }
        with subprocess.Popen(
            [programs / "gateway", folder / "out"],
            stdout=subprocess.DEVNULL,
            env=os.environ | {f"GATEWAY_{key}": str(value) for key, value in settings.items()},
        ) as gateway:
            try:
                while gateway.poll() is None and not port_is_open(port):
                    time.sleep(0.05)
                yield f"http://127.0.0.1:{port}/api"
            finally:
                gateway.terminate()


def port_is_open(port: int) -> bool:
    with socket.socket() as s:
        return s.connect_ex(("127.0.0.1", port)) == 0


def form_is_incomplete(case: Any) -> bool:
    """The client sends nothing for an empty list, and only the keys of an object."""
    if case.media_type != "application/x-www-form-urlencoded" or not isinstance(case.body, dict):
        return False
    return any(
        value == [] or any(isinstance(item, dict) for item in (value if isinstance(value, list) else [value]))
        for value in case.body.values()
    )


def outcome_of(case: Any, response: Any) -> str:
    arrived = ARRIVED.lower() in response.headers
    if case.meta.generation.mode.is_positive:
        if arrived:
            return "valid, arrived"
        if "The path of the request is not allowed" in response.text:
            return "path refused"
        return "form incomplete" if form_is_incomplete(case) else "VALID, REFUSED"
    if not arrived:
        return "invalid, refused"
    try:
        case.validate_response(response, checks=[negative_data_rejection])
    except FailureGroup:
        return "INVALID, ARRIVED"
    return "valid, arrived"  # as text it is valid, such as a number for a string


def operation_try(operation: Any, mode: Any, url: str, counts: collections.Counter[str]) -> None:
    @hypothesis.seed(SEED)
    @hypothesis.settings(
        max_examples=EXAMPLES,
        database=None,
        deadline=None,
        phases=[hypothesis.Phase.generate],
        suppress_health_check=list(hypothesis.HealthCheck),
    )
    @hypothesis.given(operation.as_strategy(generation_mode=mode))
    def send(case: Any) -> None:
        response = case.call(base_url=url, allow_redirects=False)
        outcome = outcome_of(case, response)
        counts[outcome] += 1
        if outcome.isupper():
            request = response.request
            print(
                f"{outcome}: {request.method} {request.url[len(url) :][:300]} {request.headers.get('Content-Type', '')} {request.body!r:.400}\n"
                f"  {getattr(case.meta.phase.data, 'description', '')} {response.status_code} {response.text[:300]}",
                file=sys.stderr,
            )

    with contextlib.suppress(hypothesis.errors.Unsatisfiable):  # the operation has no invalid request
        send()


def main() -> int:
    programs = pathlib.Path(sys.argv[1]).resolve()
    backend = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Backend)
    threading.Thread(target=backend.serve_forever, daemon=True).start()
    columns = (
        "valid, arrived",
        "path refused",
        "form incomplete",
        "VALID, REFUSED",
        "invalid, refused",
        "INVALID, ARRIVED",
    )
    failures = 0
    print(
        "| Document | Operations | "
        + " | ".join(c.capitalize() for c in columns)
        + " |\n"
        + "|---" * (2 + len(columns))
        + "|"
    )
    for path in map(pathlib.Path, sys.argv[2:]):
        document = document_read(path)
        config = schemathesis.Config.from_dict({"generation": {"allow-extra-parameters": False}})
        operations = [
            result.ok() for result in schemathesis.openapi.from_dict(document, config=config).get_all_operations()
        ]
        counts: collections.Counter[str] = collections.Counter()
        with gateway_serve(programs, document, backend.server_port) as url:
            for operation in operations:
                for mode in schemathesis.GenerationMode:
                    operation_try(operation, mode, url, counts)
        print(
            f"| {document['info']['title']} | {len(operations)} | "
            + " | ".join(f"{counts[c]:,}" for c in columns)
            + " |",
            flush=True,
        )
        failures += sum(counts[c] for c in columns if c.isupper())
    return int(failures > 0)


if __name__ == "__main__":
    sys.exit(main())

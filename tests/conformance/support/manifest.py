"""A gateway that is configured by Kubernetes manifests, and the parts of such manifests."""

import contextlib
import http.client
import json
import signal
import subprocess
import tempfile
from pathlib import Path

from support.laptop import without_cluster
from support.world import PATIENCE, wait


def resource(kind, name, spec, **metadata):
    return {"apiVersion": "wso2.com/v1alpha1", "kind": kind, "metadata": {"name": name} | metadata, "spec": spec}


OPEN = {"match": "*", "open": True}
VECTOR = {
    "content": {
        "application/json": {
            "schema": {"type": "object", "properties": {"v": {"type": "array", "items": {"type": "number"}}}}
        },
        "application/x-www-form-urlencoded": {"schema": {"type": "object", "properties": {"n": {"type": "integer"}}}},
    }
}
LIST = {
    "200": {
        "description": "a list",
        "content": {"application/json": {"schema": {"type": "array", "items": {"type": "integer"}}}},
    }
}
DOCUMENT = {
    "openapi": "3.0.3",
    "info": {"title": "Notes", "version": "1"},
    "security": [{"own": []}],
    "components": {"securitySchemes": {"own": {"type": "http", "scheme": "bearer"}}},
    "paths": {
        path: {method: {"operationId": name, "summary": name, **members}}
        for path, method, name, members in (
            ("/add", "post", "add", {"requestBody": VECTOR}),
            ("/put", "post", "put", {"requestBody": VECTOR}),
            ("/count", "get", "count", {"parameters": [{"name": "n", "in": "query", "schema": {"type": "integer"}}]}),
            ("/mcp", "get", "servers", {}),
            ("/health/db", "get", "database", {}),
            ("/notes/{name}", "get", "note", {}),
            ("/notes/secret", "get", "secret", {}),
            ("/files/special/say", "get", "say", {"responses": LIST}),
            ("/files/special/ends", "get", "watch", {"responses": LIST}),
        )
    },
}


def fields(world, **members):
    return {
        "basePath": "/",
        "backends": [{"url": f"http://127.0.0.1:{world.backend.port}"}],
        "operations": [OPEN],
    } | members


def connect(gateway, source="127.0.0.1"):
    return http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE, source_address=(source, 0))


def post(gateway, path, body, headers=None, source="127.0.0.1"):
    """A list is sent in chunks."""
    with contextlib.closing(connect(gateway, source)) as c:
        with contextlib.suppress(ConnectionError):  # the refusal may come first
            c.request("POST", path, body, {"Content-Type": "application/json"} | (headers or {}))
        response = c.getresponse()
        return response.status, response.read().decode()


def secret(name, backends, entries):
    return {
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": {"name": name},
        "stringData": {"api": "notes", "backends": backends} | entries,
    }


@contextlib.contextmanager
def laptop(world, document, spec, secrets, others=()):
    """At its end, no file of the gateway may have the value of a Secret."""
    folder = Path(tempfile.mkdtemp(dir=world.folder))
    spec = {
        "definition": {"configmapName": "openapi"},
        "basePath": "/",
        "operations": [OPEN],
        "backendSecrets": [s["metadata"]["name"] for s in secrets],
    } | spec
    (folder / "openapi.json").write_text(json.dumps(document))
    for i, manifest in enumerate(
        [
            {"apiVersion": "wso2.com/v1alpha1", "kind": "API", "metadata": {"name": "notes"}, "spec": spec},
            *secrets,
            *others,
        ]
    ):
        (folder / f"{i}.json").write_text(json.dumps(manifest))
    subprocess.run([world.build / "bin/toolkit", "check", folder], check=True, capture_output=True)
    gateway = without_cluster(world)
    with open(gateway.err_path, "ab") as err, open(gateway.log_path, "ab") as log:
        gateway.process = subprocess.Popen([gateway.binary, folder], env=gateway.environment, stdout=log, stderr=err)
    try:
        wait("the gateway's health", gateway.is_healthy)
        yield gateway
        child = subprocess.check_output(["pgrep", "-P", str(gateway.process.pid)], text=True).split()[0]
        compiled = Path(Path(f"/proc/{child}/cmdline").read_text().split("\0")[1])
        written = [
            path.read_bytes() for root in (gateway.folder, compiled) for path in root.rglob("*") if path.is_file()
        ]
        assert any(b'"endpoints"' in text for text in written), "the contract is not among the files"
    finally:
        gateway.stop(signal.SIGQUIT)
    values = [s["stringData"][key][-80:] for s in secrets for key in ("value", "tls.key") if key in s["stringData"]]
    assert not [
        value
        for value in values
        for text in (*written, gateway.log_path.read_bytes(), gateway.err_path.read_bytes())
        if value.strip().encode() in text
    ]

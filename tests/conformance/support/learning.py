"""Serves a document with overlays, and learns an overlay from the access log."""

import contextlib
import http.client
import http.server
import json
import signal
import subprocess

from support.laptop import without_cluster
from support.world import PATIENCE, wait


@contextlib.contextmanager
def served(world, folder, spec, mode, overlays):
    """Writes the API, and serves the folder. Its access log is access.log."""
    spec = spec | {
        "definition": {"configmapName": "openapi", "overlays": overlays},
        "validation": {"requests": mode, "responses": mode},
    }
    (folder / "api.json").write_text(
        json.dumps({"apiVersion": "wso2.com/v1alpha1", "kind": "API", "metadata": {"name": "a"}, "spec": spec})
    )
    gateway = without_cluster(world)
    with open(gateway.err_path, "ab") as err, open(folder / "access.log", "wb") as log:
        gateway.process = subprocess.Popen([gateway.binary, folder], env=gateway.environment, stdout=log, stderr=err)
    try:
        wait("the gateway's health", gateway.is_healthy)
        yield gateway
    finally:
        gateway.stop(signal.SIGQUIT)


def learn(world, folder, name):
    with open(folder / f"{name}.yaml", "wb") as out:
        subprocess.run([world.build / "bin/toolkit", "learn", folder, folder / "access.log"], stdout=out, check=True)
    return (folder / f"{name}.yaml").read_text()


def send(port, method, target, body=None, kind="application/json"):
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=PATIENCE)) as connection:
        connection.request(method, target, None if body is None else json.dumps(body), {"Content-Type": kind})
        response = connection.getresponse()
        return response.status, response.read().decode()

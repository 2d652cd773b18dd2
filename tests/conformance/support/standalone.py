"""A gateway that was built from a folder of documents, without a cluster."""

import subprocess

from support.compiled import document
from support.world import wait


def built(world, name):
    """What a user has after toolkit build: the directory."""
    documents, out = world.folder / f"{name}-documents", world.folder / name
    (documents / "more").mkdir(parents=True)
    backend = f"http://127.0.0.1:{world.backend.port}"
    (documents / "a.yaml").write_text(document("A", "/a", PATHS, backend))
    (documents / "more" / "b.json").write_text(
        '{"swagger": "2.0", "info": {"title": "B", "version": "1"}, "basePath": "/b", "x-wso2-production-endpoints": {"urls": ["%s"]}, '
        '"paths": {"/open": {"get": {"x-auth-type": "None"}}}}' % backend
    )
    pem = "".join(f"              {line}\n" for line in world.tokens.pem.splitlines())
    (world.folder / f"{name}.conf").write_text(
        "securities:\n  - name: default-security-jwt\n    type: JWT\n    issuers:\n"
        f"      - issuer: https://issuer.test/token\n        audience: http://gateway.test\n        keys:\n          - pem: |\n{pem}"
    )
    done = subprocess.run(
        [world.build / "bin/toolkit", "build", documents, out, "--conf", world.folder / f"{name}.conf"],
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    return out


def answers(world, gateway):
    def status(path, *more):
        command = [
            "curl",
            "-s",
            "-o",
            "/dev/null",
            "-w",
            "%{http_code}",
            f"http://127.0.0.1:{gateway.http}{path}",
            *more,
        ]
        return subprocess.run(command, capture_output=True, text=True, check=False).stdout

    wait("the gateway's health", lambda: status("/health") == "200")
    bearer = "-H", "Authorization: Bearer " + world.tokens.get("")
    return [status("/a/secured"), status("/a/secured", *bearer), status("/a/open"), status("/b/open"), status("/c")]


PATHS = "paths: {/secured: {get: {}}, /open: {get: {x-wso2-disable-security: true}}}"

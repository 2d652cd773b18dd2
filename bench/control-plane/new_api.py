#!/usr/bin/env python3
"""The requests to the API server for a new API, with each builder. Started by `alone.sh requests`.

The configuration is the shipped one, with a portal and with passwords for the registry. The APIs come one at a time, and the first
two of each builder are not counted. A build takes 3 s, and a gateway starts in 1 s.
"""
import hashlib
import json
import time
import urllib.request
from typing import Any

from plane import SYSTEM, Object, Plane, alone, run

WARM_UP, COUNTED = 2, 3
PAUSE_S = 6  # for the last requeue; and inputs that are cached for a moment expire
OCI = "application/vnd.oci.image."


def send(method: str, url: str, body: bytes | None = None, kind: str = "application/octet-stream") -> Any:
    return urllib.request.urlopen(urllib.request.Request(url, body, {"Content-Type": kind}, method=method))  # noqa: S310 http


def digest_of(body: bytes) -> str:
    return f"sha256:{hashlib.sha256(body).hexdigest()}"


def push_runtime_image(registry: str) -> str:
    """An image without files, to which the builder `direct` adds its layer."""
    def push_blob(kind: str, body: bytes) -> Object:
        send("PUT", f"{send('POST', f'http://{registry}/v2/gateway/blobs/uploads/').headers['Location']}&digest={digest_of(body)}", body)
        return {"mediaType": OCI + kind, "digest": digest_of(body), "size": len(body)}
    layer = push_blob("layer.v1.tar", bytes(1024))
    config = {"architecture": "amd64", "os": "linux", "config": {}, "rootfs": {"type": "layers", "diff_ids": [layer["digest"]]}}
    manifest = json.dumps({"schemaVersion": 2, "mediaType": OCI + "manifest.v1+json", "layers": [layer],
                           "config": push_blob("config.v1+json", json.dumps(config).encode())}).encode()
    send("PUT", f"http://{registry}/v2/gateway/manifests/1", manifest, OCI + "manifest.v1+json")
    return f"{registry}/gateway@{digest_of(manifest)}"


def install(plane: Plane) -> None:
    image = push_runtime_image(plane.kube.request("GET", f"{SYSTEM}/configmaps/controller-config")["data"]["dockerRegistry"].split("/")[2])
    for _, variables in plane.commands.values():
        variables["RUNTIME_IMAGE"] = image
    for name in ("docker-secret", "docker-pull-secret"):
        plane.kube.request("DELETE", f"{SYSTEM}/secrets/{name}")
        plane.kube.request("POST", f"{SYSTEM}/secrets", {"metadata": {"name": name}, "stringData": {"username": name, "password": "example"}})
    plane.put_document("wso2-system", "portal", {"issuer": "https://portal.example/token", "audience": "a", "jwksURL": "https://portal.example/jwks"})
    plane.restart()


def main() -> None:
    plane = Plane()
    install(plane)
    alone.Controllers(plane.kube, build_s=3.0)
    apis = plane.watch("API")
    for builder in ("kaniko", "direct"):
        plane.configure(builder=builder, buildNamespace="wso2-builds")
        for i in range(WARM_UP + COUNTED):
            name = f"{builder}-{i}"
            if i == WARM_UP:
                plane.requests()
            plane.put_document("default", name, {"swagger.yaml": alone.DOCUMENT.replace("/store/v1.0.0", f"/{name}/v1.0.0")})
            plane.create("API", "default", name, {"definition": {"configmapName": name}, "replicas": 1})
            apis.wait(f"default/{name}", "ready 1", 120)
            time.sleep(PAUSE_S)
        requests = plane.requests()
        print(f"{builder}: {requests.total() / COUNTED:.1f} requests for a new API")
        for (service, verb, resource), n in sorted(requests.items()):
            print(f"{n / COUNTED:6.1f} {service:13} {verb:6} {resource}", flush=True)


run(main)

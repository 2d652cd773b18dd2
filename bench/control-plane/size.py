#!/usr/bin/env python3
"""Memory, idle processor time and restart with 5,000 APIs. Started by `alone.sh size [NUMBER]`.

The registry is a mock that has every image, so that each document is compiled and none is built.
"""
import concurrent.futures
import hashlib
import http.server
import importlib
import os
import pathlib
import re
import signal
import subprocess
import sys
import threading
import time
from typing import Any

alone: Any = importlib.import_module("alone")  # has no annotations
TMP = pathlib.Path(os.environ["TMP"])
PROGRAMS = [*alone.SERVICES, "nats-server"]
OPERATION = "  /p%d:\n    get: {summary: One of many operations, parameters: [{name: q, in: query, schema: {type: string}}], responses: {default: {description: fine}}}\n"


class Registry(http.server.BaseHTTPRequestHandler):
    def do_HEAD(self) -> None:
        self.send_response_only(200)
        self.send_header("Docker-Content-Digest", "sha256:" + hashlib.sha256(self.path.encode()).hexdigest())
        self.end_headers()


def add_api(bench: Any, number: int) -> None:
    """Returns when it is Ready."""
    name, size = f"a{number}", 100_000 if number % 100 == 0 else 20_000 if number % 10 == 0 else 2_000
    text = f"openapi: 3.0.0\ninfo: {{title: {name}, version: v1}}\nx-wso2-basePath: /{name}\nx-wso2-production-endpoints: {{urls: ['http://b']}}\npaths:\n"
    text += "".join(OPERATION % i for i in range(size // len(OPERATION)))
    bench.kube.request("POST", "/api/v1/namespaces/default/configmaps", {"metadata": {"name": name}, "data": {"a.yaml": text}})
    bench.kube.request("POST", alone.APIS, {"apiVersion": "wso2.com/v1alpha1", "kind": "API", "metadata": {"name": name},
                                            "spec": {"definition": {"configmapName": name}, "replicas": 1}})
    bench.deployments.wait(f"default/{name}", "made", 300)
    bench.kube.request("PATCH", f"/apis/apps/v1/namespaces/default/deployments/{name}/status", {"status": {
        "observedGeneration": 1, "replicas": 1, "updatedReplicas": 1, "readyReplicas": 1, "availableReplicas": 1,
        "conditions": [{"type": "Progressing", "status": "True", "reason": "NewReplicaSetAvailable"}]}}, "application/merge-patch+json")
    bench.apis.wait(f"default/{name}", "ready", 300)


def print_memory(bench: Any, when: str, file: str, key: str) -> None:
    sizes = {name: int(re.findall(rf"{key}:\s+(\d+)", pathlib.Path(f"/proc/{bench.pids[name]}/{file}").read_text())[0]) / 1000 for name in PROGRAMS}
    print(f"{when}: {sum(sizes.values()):.0f} MB: " + ", ".join(f"{name} {size:.0f}" for name, size in sizes.items()), flush=True)


def restart(bench: Any) -> None:
    for name in alone.SERVICES:
        process = pathlib.Path(f"/proc/{bench.pids[name]}")
        program = (process / "exe").readlink()
        variables = dict(entry.split("=", 1) for entry in (process / "environ").read_text().split("\0") if entry)
        os.kill(bench.pids[name], signal.SIGKILL)
        with open(TMP / f"{name}.log", "wb") as log:
            bench.pids[name] = subprocess.Popen([program], env=variables, stderr=log, preexec_fn=alone.die_with_us).pid


def main() -> None:
    count = int(sys.argv[2]) if len(sys.argv) > 2 else 5000
    registry = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Registry)
    threading.Thread(target=registry.serve_forever, daemon=True).start()
    bench = alone.Alone()
    bench.deployments = alone.Watch(bench.kube, "/apis/apps/v1/namespaces/default/deployments", lambda _: ["made"])
    settings = {"dockerRegistry": f"http://127.0.0.1:{registry.server_port}/gateways", "allowLoopbackRegistry": "true", "operatorMode": "clusterIP"}
    bench.kube.request("PATCH", "/api/v1/namespaces/wso2-system/configmaps/controller-config", {"data": settings}, "application/merge-patch+json")
    began = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(16) as pool:
        list(pool.map(lambda number: add_api(bench, number), range(count)))
    print(f"{count} APIs are Ready after {time.monotonic() - began:.0f} s")
    time.sleep(130)  # the bus remembers message ids for two minutes
    before = bench.cpu()
    time.sleep(60)
    shares = {name: (bench.cpu()[name] - before[name]) / 600 for name in PROGRAMS}
    print(f"idle: {sum(shares.values()):.2f} % of a core: " + ", ".join(f"{name} {share:.2f}" for name, share in shares.items()))
    print_memory(bench, "idle (PSS)", "smaps_rollup", "Pss")
    print_memory(bench, "peaks (RSS)", "status", "VmHWM")
    began = time.monotonic()
    restart(bench)
    add_api(bench, count + 1)
    print(f"restart until a new API is Ready: {time.monotonic() - began:.1f} s; the watcher used {bench.cpu()['watcher'] / 1000:.1f} s of processor time")
    print_memory(bench, "peaks after the restart (RSS)", "status", "VmHWM")


main()
os._exit(0)

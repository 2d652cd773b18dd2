#!/usr/bin/env python3
"""How fast each service empties its queue with 1, 2 and 4 replicas. Started by `alone.sh replicas`.

The objects are created while the service is stopped. The clock runs from its start until it has handled all of them.
"""
import asyncio
import importlib
import os
import pathlib
import signal
import statistics
import subprocess
import threading
import time
from typing import Any, Callable

alone: Any = importlib.import_module("alone")  # has no annotations
OBJECTS, NAMESPACES, ROUNDS = 100, 10, 3
TMP = pathlib.Path(os.environ["TMP"])
API = ("API", "apis", {"definition": {"configmapName": "document"}, "replicas": 1})
INPUTS: dict[str, tuple[str, str, dict[str, Any]]] = {
    "security-svc": ("Security", "securities", {"type": "basic", "credentials": "login"}),
    "ratelimit-svc": ("RateLimiting", "ratelimitings", {"type": "advance", "timeUnit": "min", "unitTime": 1, "requestCount": {"limit": 5}}),
    "endpoint-svc": ("TargetEndpoint", "targetendpoints", {"protocol": "http", "port": 80, "deploy": {"name": "backend", "dockerImage": "backend:1"}}),
    "api-svc": API,
    "builder-svc": API,
}
# No garbage collector runs here. What a run leaves slows the next one, and its Services use up the node ports.
LEFTOVERS = (("apis/batch/v1", "jobs"), ("apis/apps/v1", "deployments"), ("api/v1", "services"), ("api/v1", "configmaps"), ("api/v1", "secrets"))


def start_proxy(port: int, delay_s: float) -> int:
    """Forwards to the API server, and delays what is sent to it. Returns its own port."""
    loop = asyncio.new_event_loop()

    async def pipe(reader: asyncio.StreamReader, writer: asyncio.StreamWriter, delay: float) -> None:
        try:
            while data := await reader.read(65536):
                loop.call_later(delay, writer.write, data)
        finally:
            loop.call_later(delay, writer.close)

    async def accept(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        answers, requests = await asyncio.open_connection("127.0.0.1", port)
        await asyncio.gather(pipe(reader, requests, delay_s), pipe(answers, writer, 0), return_exceptions=True)

    server = loop.run_until_complete(asyncio.start_server(accept, "127.0.0.1", 0))
    threading.Thread(target=loop.run_forever, daemon=True).start()
    return int(server.sockets[0].getsockname()[1])


class Bench:
    def __init__(self) -> None:
        self.alone = alone.Alone()
        self.kube = self.alone.kube
        self.runs = 0
        self.commands = {}
        time.sleep(5)  # the default Security is compiled
        for name in alone.SERVICES:
            process = pathlib.Path(f"/proc/{self.alone.pids[name]}")
            variables = dict(entry.split("=", 1) for entry in (process / "environ").read_text().split("\0") if entry)
            self.commands[name] = ((process / "exe").readlink(), variables | {"BUILD_PARALLELISM": "1000"})
            os.kill(self.alone.pids.pop(name), signal.SIGTERM)

    def start(self, service: str, replicas: int, port: int) -> list[subprocess.Popen[bytes]]:
        program, variables = self.commands[service]
        config = TMP / f"{service}-{port}.kubeconfig"
        config.write_text(pathlib.Path(variables["KUBECONFIG"]).read_text().replace(f":{self.kube.port}", f":{port}"))
        with open(TMP / f"{service}.log", "wb") as log:
            return [subprocess.Popen([program, "--kubeconfig", config, "--pod-name", f"{service}-{i}"], env=variables, stderr=log,
                                     preexec_fn=alone.die_with_us) for i in range(replicas)]

    def create(self, service: str) -> list[str]:
        kind, plural, spec = INPUTS[service]
        self.runs += 1
        namespaces = [f"run{self.runs}-{i}" for i in range(NAMESPACES)]
        for ns in namespaces:
            self.kube.request("POST", "/api/v1/namespaces", {"metadata": {"name": ns}})
            self.kube.request("POST", f"/api/v1/namespaces/{ns}/configmaps", {"metadata": {"name": "document"}, "data": {"a.yaml": alone.DOCUMENT}})
            self.kube.request("POST", f"/api/v1/namespaces/{ns}/secrets", {"metadata": {"name": "login"}, "stringData": {"username": "u", "password": "p"}})
        for i in range(OBJECTS):
            self.kube.request("POST", f"/apis/wso2.com/v1alpha1/namespaces/{namespaces[i % NAMESPACES]}/{plural}",
                              {"apiVersion": "wso2.com/v1alpha1", "kind": kind, "metadata": {"name": f"o{i}"}, "spec": spec})
        return namespaces

    def wait(self, service: str, is_done: Callable[[str], bool]) -> None:
        """Until the log has such a line for each object of this run."""
        deadline = time.monotonic() + 120
        while time.monotonic() < deadline:
            lines = (TMP / f"{service}.log").read_text().splitlines()
            if len({line.split(" msg=")[0].split("key=")[-1] for line in lines if f"run{self.runs}-" in line and is_done(line)}) >= OBJECTS:
                return
            time.sleep(0.02)
        raise TimeoutError(f"{service}: {lines[-3:]}")

    def drain(self, service: str, replicas: int, port: int) -> float:
        began = time.monotonic()
        processes = self.start(service, replicas, port)
        self.wait(service, lambda line: ('msg=reconciled' in line and "/o" in line) or ('msg="reconcile requested"' in line and ".o" in line))
        took = time.monotonic() - began
        for process in processes:
            process.terminate()
        for process in processes:
            process.wait()
        return took

    def purge(self) -> None:
        """Requeued and follow-up work of this run must not slow the next."""
        variables = self.commands["watcher"][1]
        subprocess.run(["nats", "--no-context", "--inbox-prefix", "_INBOX.watcher", "request", "$JS.API.STREAM.PURGE.WORK", ""],
                       env=variables, check=True, capture_output=True)

    def measure(self, service: str, replicas: int, port: int) -> float:
        source = "security-svc" if service == "watcher" else service
        namespaces = self.create(source)
        for before in {"watcher": [], "builder-svc": ["watcher", "api-svc"]}.get(service, ["watcher"]):
            self.drain(before, 1, self.kube.port)
        took = self.drain(service, replicas, port)
        for ns in namespaces:
            for group, plural in (("apis/wso2.com/v1alpha1", INPUTS[source][1]), *LEFTOVERS):
                self.kube.request("DELETE", f"/{group}/namespaces/{ns}/{plural}?propagationPolicy=Background")
        self.purge()
        return OBJECTS / took


def main() -> None:
    bench = Bench()
    ports = {"loopback": bench.kube.port, "+10 ms": start_proxy(bench.kube.port, 0.010)}
    print("| service | API server | objects/s, 1 replica | 2 replicas | 4 replicas |\n|---|---|---|---|---|")
    for service in alone.SERVICES:
        for distance, port in ports.items():
            rounds = [[bench.measure(service, replicas, port) for replicas in (1, 2, 4)] for _ in range(ROUNDS)]
            one, two, four = (statistics.median(column) for column in zip(*rounds, strict=True))
            print(f"| {service} | {distance} | {one:.0f} | × {two / one:.1f} | × {four / one:.1f} |", flush=True)


main()
os._exit(0)

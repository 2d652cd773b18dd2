#!/usr/bin/env python3
"""How fast each service works off a backlog with 1, 2 and 4 replicas. Started by `alone.sh replicas [SERVICE...]`; needs root.

Each replica has the same small CPU quota, so that the API server is not the limit. The objects are edited while the replicas are
paused. The clock runs from their resumption until each object has its final state. The variable OBJECTS changes
the backlog.
"""
import contextlib
import json
import os
import signal
import sys
import time
from typing import Any, NamedTuple

from plane import ISSUER, Object, Plane, Quota, alone, document, run, until

OBJECTS = int(os.environ.get("OBJECTS", "256"))
# Of each replica. With them, one replica handles about three objects a second, and four leave the API server half idle.
CORES = {"api-svc": 0.05, "builder-svc": 0.03, "endpoint-svc": 0.03, "ratelimit-svc": 0.01, "security-svc": 0.01}
NAMESPACES = OBJECTS // 8
FETCH_S = 5.2  # an idle replica's request for messages expires
DOCUMENT_BYTES = 2000
KINDS = {"api-svc": "API", "builder-svc": "API", "endpoint-svc": "TargetEndpoint", "ratelimit-svc": "RateLimiting", "security-svc": "Security"}
NAMES = [(f"team-{i % NAMESPACES}", f"o{i}") for i in range(OBJECTS)]


class Result(NamedTuple):
    per_s: float
    requests: float  # for each object, as is the next
    cpu_ms: float
    server_cores: float


def spec_of(kind: str, name: str, version: int) -> Object:
    specs: dict[str, Object] = {
        "Security": ISSUER | {"audience": f"v{version}"},
        "RateLimiting": {"type": "advance", "timeUnit": "min", "unitTime": 1, "requestCount": {"limit": 1 + version}},
        "TargetEndpoint": {"protocol": "http", "port": 80, "deploy": {"name": f"backend-{name}", "dockerImage": f"backend:{version}"}},
        # An edit of a setting would wait for pods, and the figure would count how often it asks them.
        "API": {"definition": {"configmapName": name}, "replicas": 0, "autoscaling": {"maxReplicas": 2 + version}},
    }
    return specs[kind]


def build_facts(config_map: Object) -> list[str]:
    """"requested v3" and "built v3", by the tag of the image."""
    notes = config_map["metadata"].get("annotations", {})
    return [f"{fact} {json.loads(notes[key])['image'].rsplit(':', 1)[1].split('-')[0]}"
            for fact, key in (("requested", "apim.wso2.com/build"), ("built", "apim.wso2.com/build-result")) if key in notes]


class Bench:
    def __init__(self) -> None:
        self.plane = Plane()
        self.plane.skip_builds_and_pods()
        self.watches: dict[str, Any] = {}
        self.version = 0
        self.plane.each(lambda i: self.plane.kube.request("POST", "/api/v1/namespaces", {"metadata": {"name": f"team-{i}"}}), range(NAMESPACES))

    def create(self, service: str) -> None:
        kind = KINDS[service]
        if kind in self.watches:
            return
        watch = self.watches[kind] = self.plane.watch(kind)
        if kind == "API":
            self.edit_documents()
        self.plane.each(lambda o: self.plane.create(kind, o[0], kind_name(kind, o[1]), spec_of(kind, o[1], 0)), NAMES)
        for ns, name in NAMES:
            watch.wait(f"{ns}/{kind_name(kind, name)}", "ready 1", 600)

    def edit_documents(self) -> None:
        self.plane.each(lambda o: self.plane.put_document(o[0], o[1], document(o[1], DOCUMENT_BYTES, self.version)), NAMES)

    def edit_specs(self, kind: str) -> tuple[Any, list[tuple[str, str]]]:
        """Returns a watch, and the names and facts that it has to see."""
        facts = self.plane.each(lambda o: self.plane.edit(kind, o[0], kind_name(kind, o[1]), spec_of(kind, o[1], self.version)), NAMES)
        return self.watches[kind], [(f"{ns}/{kind_name(kind, name)}", fact) for (ns, name), fact in zip(NAMES, facts, strict=True)]

    def request_builds(self) -> tuple[Any, list[tuple[str, str]]]:
        """api-svc is paused afterwards: its rollouts would load the API server."""
        if "builds" not in self.watches:
            self.watches["builds"] = alone.Watch(self.plane.kube, "/api/v1/configmaps?labelSelector=app.kubernetes.io/managed-by=api-svc", build_facts)
        maps = [f"{ns}/{name}-dockerfile" for ns, name in NAMES]
        self.edit_documents()
        self.plane.send("api-svc", signal.SIGCONT)
        for name in maps:
            self.watches["builds"].wait(name, f"requested v{self.version}", 600)
        self.await_quiet("api-svc")
        self.plane.send("api-svc", signal.SIGSTOP)
        return self.watches["builds"], [(name, f"built v{self.version}") for name in maps]

    def await_quiet(self, service: str) -> None:
        """Until it has written nothing for half a second."""
        def is_quiet() -> bool:
            time.sleep(0.5)
            return not any(who == service and verb not in ("get", "list") for who, verb, _ in self.plane.requests())
        until(f"{service} is quiet", is_quiet)

    def measure(self, service: str, replicas: int) -> Result:
        plane = self.plane
        self.version += 1
        self.await_quiet(service)
        plane.scale(service, replicas)
        plane.send(service, signal.SIGSTOP)
        time.sleep(FETCH_S)
        watch, awaited = self.request_builds() if service == "builder-svc" else self.edit_specs(KINDS[service])
        plane.requests()
        with contextlib.ExitStack() as quotas:
            for pid in plane.pids[service]:
                quotas.enter_context(Quota(pid, CORES[service]))
            start, own, server = time.monotonic(), plane.cpu_s(service), plane.cpu_s("kube-apiserver") + plane.cpu_s("etcd")
            plane.send(service, signal.SIGCONT)
            took = max(watch.wait(name, fact, 600) for name, fact in awaited) - start
            own, server = plane.cpu_s(service) - own, plane.cpu_s("kube-apiserver") + plane.cpu_s("etcd") - server
        requests = sum(n for (who, _, _), n in plane.requests().items() if who == service)
        return Result(OBJECTS / took, requests / OBJECTS, own * 1000 / OBJECTS, server / took)


def kind_name(kind: str, name: str) -> str:
    """An API and a TargetEndpoint of one name would want the same Service."""
    return name if kind == "API" else f"{kind[0].lower()}{name}"


def main() -> None:
    bench = Bench()
    print("| service | replicas | objects/s | factor | requests for an object | CPU time for an object | cores of API server and etcd |\n|---|---|---|---|---|---|---|")
    for service in sys.argv[2:] or KINDS:
        bench.plane.scale(service, 4)  # they open their connections while the objects are created
        bench.create(service)
        results = {replicas: bench.measure(service, replicas) for replicas in (4, 2, 1)}
        for replicas, r in sorted(results.items()):
            print(f"| {service} | {replicas} | {r.per_s:.1f} | × {r.per_s / results[1].per_s:.2f} | {r.requests:.2f} | {r.cpu_ms:.1f} ms | {r.server_cores:.2f} |", flush=True)
        bench.plane.send("api-svc", signal.SIGCONT)


run(main)

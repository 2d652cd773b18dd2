#!/usr/bin/env python3
"""How much an admission webhook that hangs in one namespace delays the objects of another. Started by `alone.sh slow`.

The webhook is a socket on loopback that never responds. Each figure is the time from an object's creation to its service's result.
"""
import importlib
import os
import socket
import statistics
import time
from typing import Any, Callable

alone: Any = importlib.import_module("alone")  # has no annotations
SLOW_OBJECTS, ROUNDS, ROUND_S, PATIENCE_S = 24, 12, 1.0, 15
DEFINITION = {"definition": {"configmapName": "document"}, "replicas": 1}
CONTROL = "the API server itself"  # how long the creation takes: it shows a busy machine
OURS = "/apis/wso2.com/v1alpha1/namespaces"
# For each service: what is created, and where the result appears.
PROBES: dict[str, tuple[str, str, dict[str, Any], str]] = {
    "api-svc": ("API", "apis", DEFINITION | {"image": "registry.example/gateway:1"}, "/apis/apps/v1/namespaces/healthy/deployments"),
    "builder-svc": ("API", "apis", DEFINITION, "/apis/batch/v1/namespaces/healthy/jobs"),
    "endpoint-svc": ("TargetEndpoint", "targetendpoints", {"protocol": "http", "port": 80, "deploy": {"name": "backend", "dockerImage": "backend:1"}},
                     "/api/v1/namespaces/healthy/services"),
    "ratelimit-svc": ("RateLimiting", "ratelimitings", {"type": "advance", "timeUnit": "min", "unitTime": 1, "requestCount": {"limit": 5}},
                      f"{OURS}/healthy/ratelimitings"),
    "security-svc": ("Security", "securities", {"type": "basic", "credentials": "login"}, f"{OURS}/healthy/securities"),
}


class Bench:
    def __init__(self) -> None:
        self.kube = alone.Kube()
        self.serial = 0
        self.seen: dict[str, float] = {}
        for ns in ("healthy", "hung", "unbound"):
            self.kube.request("POST", "/api/v1/namespaces", {"metadata": {"name": ns}})
            self.kube.request("POST", f"/api/v1/namespaces/{ns}/configmaps", {"metadata": {"name": "document"}, "data": {"a.yaml": alone.DOCUMENT}})
            self.kube.request("POST", f"/api/v1/namespaces/{ns}/secrets", {"metadata": {"name": "login"}, "stringData": {"username": "u", "password": "p"}})
        for *_, path in PROBES.values():
            alone.Watch(self.kube, path, self.note)

    def note(self, obj: dict[str, Any]) -> list[str]:
        if obj["kind"] not in ("RateLimiting", "Security") or alone.conditions(obj):
            owners = obj["metadata"].get("ownerReferences", [obj["metadata"]])
            self.seen.setdefault(owners[0]["name"], time.monotonic())
        return []

    def create(self, service: str, ns: str) -> str:
        kind, plural, spec, _ = PROBES[service]
        self.serial += 1
        name = f"o{self.serial}"
        self.kube.request("POST", f"{OURS}/{ns}/{plural}", {"apiVersion": "wso2.com/v1alpha1", "kind": kind, "metadata": {"name": name}, "spec": spec})
        return name

    def measure(self, rounds: int) -> dict[str, list[float]]:
        """Seconds for each service. An object without a result counts with the time that it has waited."""
        created, direct = [], []
        for _ in range(rounds):
            for service in PROBES:
                start = time.monotonic()
                created.append((service, start, self.create(service, "healthy")))
                direct.append(time.monotonic() - start)
                time.sleep(ROUND_S / len(PROBES))
        wait_until(lambda: all(name in self.seen for *_, name in created))
        end = time.monotonic()
        for service, _, name in created:  # they would be requeued for ever, because no pod starts
            self.kube.request("DELETE", f"{OURS}/healthy/{PROBES[service][1]}/{name}")
        return {service: [self.seen.get(name, end) - start for s, start, name in created if s == service] for service in PROBES} | {CONTROL: direct}

    def hang(self, port: int) -> None:
        def webhook(ns: str, resources: list[str]) -> dict[str, Any]:
            return {"name": f"{ns}.example.com", "clientConfig": {"url": f"https://127.0.0.1:{port}/"}, "sideEffects": "None", "admissionReviewVersions": ["v1"],
                    "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": ns}},
                    "rules": [{"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["CREATE", "UPDATE"], "resources": resources}],
                    # api-svc may write its build request, so that builder-svc gets as far as the Job.
                    "matchConditions": [{"name": "c", "expression": "request.resource.resource != 'configmaps' || request.name.startsWith('policy-')"}]}

        self.kube.request("POST", "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", {"metadata": {"name": "hang"}, "webhooks": [
            webhook("hung", ["configmaps", "secrets", "services", "deployments", "jobs"]), webhook("unbound", ["rolebindings"])]})
        time.sleep(2)  # the API server loads it from a watch
        self.create("endpoint-svc", "unbound")
        for _ in range(SLOW_OBJECTS):
            for service in PROBES:
                self.create(service, "hung")

    def refused(self) -> int:
        lists = (self.kube.request("GET", f"{OURS}/hung/{plural}") for plural in {probe[1] for probe in PROBES.values()})
        return sum(any(c["reason"] == "WebhookUnavailable" for c in o.get("status", {}).get("conditions", [])) for found in lists for o in found["items"])


def wait_until(is_done: Callable[[], bool]) -> None:
    end = time.monotonic() + PATIENCE_S
    while not is_done() and time.monotonic() < end:
        time.sleep(0.05)


def main() -> None:
    bench = Bench()
    bench.measure(1)  # RoleBindings and connections are created
    quiet = bench.measure(ROUNDS)
    with socket.create_server(("127.0.0.1", 0), backlog=4096) as webhook:
        bench.hang(webhook.getsockname()[1])
        time.sleep(8)  # the services get as far as their writes
        hung = bench.measure(ROUNDS)
        print("| service | no webhook: median, maximum | it hangs: median, maximum | ratio of medians |\n|---|---|---|---|")
        for service in quiet:
            cells = [f"{statistics.median(s) * 1000:.0f} ms, {max(s) * 1000:.0f} ms" for s in (quiet[service], hung[service])]
            print(f"| {service} | {' | '.join(cells)} | {statistics.median(hung[service]) / statistics.median(quiet[service]):.1f} |")
        print(f"objects with reason WebhookUnavailable: {bench.refused()}; load {os.getloadavg()[0]:.1f}", flush=True)


if __name__ == "__main__":
    main()
    os._exit(0)

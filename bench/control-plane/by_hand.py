#!/usr/bin/env python3
"""Compares the operator with the same objects applied by hand, on a running cluster, and prints tables.

usage: by_hand.py [--runs 5] [--apis 50] [--idle 1000] [--no-edits] [section...]
sections: kaniko append direct requests burst upgrade crowd   (default: all)

The cluster needs the sample's backend, Service products of namespace default (make demo). The operator's configuration and
runtime image are changed meanwhile.
"""
import argparse
import copy
import hashlib
import http.client
import json
import signal
import ssl
import statistics
import sys
import threading
import time
import urllib.request
from collections.abc import Callable
from typing import Any

from kube import Watch, conditions
from run import Bench, kubectl, machine, ready, requests_so_far

Object = dict[str, Any]
UNVERIFIED = ssl._create_unverified_context()  # noqa: S323 the gateways sign their own certificates
OPEN = "\nx-wso2-disable-security: true\nx-wso2-throttling-tier: Unlimited\n"
SMALL_GATEWAYS = {"resourceRequestCPU": "5m", "hpaMaxReplicas": "1"}  # a small node has room for 50, and for their successors


def status_of(address: str, path: str, connect_s: float) -> int:
    connection = http.client.HTTPSConnection(address, 9095, context=UNVERIFIED, timeout=connect_s)
    try:
        connection.connect()
        connection.sock.settimeout(10)
        connection.request("GET", path)
        return connection.getresponse().status
    except (OSError, http.client.HTTPException):
        return 0
    finally:
        connection.close()


def until(what: str, is_done: Callable[[], object], limit: float = 600) -> float:
    end = time.monotonic() + limit
    while not is_done():
        if time.monotonic() > end:
            raise TimeoutError(what)
        time.sleep(0.02)
    return time.monotonic()


def pod_facts(pod: Object) -> list[str]:
    states = [c["state"] for c in pod["status"].get("containerStatuses", [])]
    return (["made"] + ["started"] * any("waiting" not in s for s in states) + ["ended"] * all("terminated" in s for s in states or [{}])
            + ["ready"] * (conditions(pod).get("Ready") == "True"))


def rolled_out(deployment: Object) -> bool:
    status = deployment.get("status", {})
    return bool(status.get("observedGeneration") == deployment["metadata"]["generation"]
                and status.get("replicas") == status.get("updatedReplicas") == status.get("availableReplicas") == 1)


class Speed(Bench):
    def __init__(self, args: argparse.Namespace):
        super().__init__(args.runs)
        self.args = args
        self.deployments_path = f"/apis/apps/v1/namespaces/{self.ns}/deployments"
        self.services_path = f"/api/v1/namespaces/{self.ns}/services"
        self.api_watch = self.watch(self.apis, ready)
        self.deployments = self.watch(self.deployments_path, lambda _: ["made"])
        self.services = self.watch(self.services_path, lambda _: ["made"])
        self.pods = self.watch(f"/api/v1/namespaces/{self.ns}/pods", pod_facts)
        self.builds_watch = self.watch(self.builds_of("/api/v1/pods"), pod_facts)
        self.phase = 0.0
        self.rows: list[str] = []
        self.splits: dict[str, dict[str, float]] = {}

    def row(self, what: str, operator: float, by_hand: float, goal: float, note: str = "") -> None:
        self.rows.append(f"| {what} | {operator:.3g} s{note} | {by_hand:.3g} s | {operator / by_hand:.2f} | ≤ {goal} |")
        print(self.rows[-1], flush=True)

    def live(self, watch: Watch, name: str) -> Object:
        return watch.last.get(f"{self.ns}/{name}") or {}

    def address(self, name: str) -> str | None:
        addresses = self.live(self.services, name).get("status", {}).get("loadBalancer", {}).get("ingress")
        return addresses[0]["ip"] if addresses else None

    def responds(self, name: str, base: str) -> float:
        """A SYN that comes before kube-proxy's rule is lost, so a connection gets little time."""
        def is_served() -> bool:
            pods = [p for p in list(self.pods.last.values()) if p and p["metadata"]["labels"]["app"] == name]
            address = self.address(name)
            return bool(address and any("ready" in pod_facts(p) for p in pods) and status_of(address, f"/{base}/v1.0.0/products", 0.1) == 200)
        return until(f"{name} responds", is_served)

    def copy_of(self, watch: Watch, source: str, name: str) -> Object:
        """An object of the operator as a person would apply it."""
        found = self.live(watch, source)
        spec = copy.deepcopy(found["spec"])
        if found["kind"] == "Service":
            spec = {key: spec[key] for key in ("type", "externalTrafficPolicy") if key in spec}
            spec |= {"selector": {"app": name}, "ports": [{"name": p["name"], "port": p["port"]} for p in found["spec"]["ports"]]}
        else:
            spec["selector"] = {"matchLabels": {"app": name}}
            spec["template"]["metadata"]["labels"] = {"app": name}
        return {"apiVersion": found["apiVersion"], "kind": found["kind"], "metadata": {"name": name}, "spec": spec}

    def by_hand(self, objects: list[Object]) -> None:
        for o in objects:
            self.kube.apply(f"{self.services_path if o['kind'] == 'Service' else self.deployments_path}/{o['metadata']['name']}", o)

    def remove(self, names: list[str]) -> None:
        for name in names:
            self.delete(name)
            self.kube.request("DELETE", f"{self.deployments_path}/{name}")
            self.kube.request("DELETE", f"{self.services_path}/{name}")
        self.await_pods(0)

    def await_pods(self, n: int) -> None:
        until("old pods are gone", lambda: sum(p is not None for p in list(self.pods.last.values())) == n)
        time.sleep(1 + self.phase)

    def split(self, name: str, start: float, end: float) -> dict[str, float]:
        def first(watch: Watch, fact: str) -> float | None:
            return min((at for (key, what), at in list(watch.seen.items()) if what == fact and f"/{name}-" in key + "-"), default=None)
        marks = {"event and reconcile, until the build pod exists": first(self.builds_watch, "made"),
                 "build pod: start, compile and push": first(self.builds_watch, "ended"),
                 "until the Deployment exists": first(self.deployments, "made"),
                 "gateway pod: pull and start": first(self.pods, "started"),
                 "probe": first(self.pods, "ready"),
                 "address and kube-proxy": end}
        parts = {}
        for what, at in marks.items():
            if at is not None:
                parts[what], start = at - start, at
        return parts

    def edit_times(self, name: str, hand: str) -> tuple[float, float]:
        self.await_pods(2)
        start = time.monotonic()
        self.put_map(name, self.document("edited") + OPEN + f"x-run: {name}\n")
        edit = self.responds(name, "edited") - start
        self.await_pods(2)
        objects = [self.copy_of(self.deployments, name, hand)]
        start = time.monotonic()
        self.by_hand(objects)
        return edit, self.responds(hand, "edited") - start

    def one_by_one(self, builder: str, goal: float) -> None:
        """The kubelet looks at its containers once a second, so the runs start at evenly spread parts of that second."""
        config_set(builder=builder)
        times: list[tuple[float, ...]] = []
        splits = []
        for run in range(self.runs):
            self.phase = run / self.runs
            self.await_pods(0)
            name, hand = self.name("api"), self.name("hand")
            start = time.monotonic()
            self.put_map(name, self.document(name) + OPEN)
            self.api(name)
            new = self.responds(name, name) - start
            splits.append(self.split(name, start, start + new))
            self.await_pods(1)
            objects = [self.copy_of(self.deployments, name, hand), self.copy_of(self.services, name, hand)]
            start = time.monotonic()
            self.by_hand(objects)
            new_by_hand = self.responds(hand, name) - start
            built = kubectl("-n", self.ns, "get", "api", name, "-o", "jsonpath={.status.conditions[?(@.type=='Built')].message}")
            if f"builder {builder}" not in built:
                raise RuntimeError(f"expected builder {builder}, but {built}; check the Pod Security of the build namespace")
            times.append((new, new_by_hand, *(() if self.args.no_edits else self.edit_times(name, hand))))
            print(builder, *(f"{t:.2f}" for t in times[-1]), flush=True)
            self.remove([name, hand])
        new, new_by_hand, *edits = map(statistics.mean, zip(*times, strict=True))
        self.row(f"apply → first 200; {builder}", new, new_by_hand, goal)
        if edits:
            self.row(f"edit → first new response; {builder}", edits[0], edits[1], goal)
        self.splits[builder] = {what: statistics.mean(s.get(what, 0) for s in splits) for what in splits[0]}

    def kaniko(self) -> None:
        self.one_by_one("kaniko", 1.7)

    def append(self) -> None:
        self.one_by_one("append", 1.8)

    def direct(self) -> None:
        self.one_by_one("direct", 1.2)

    def requests(self) -> None:
        """The first API of a namespace is not counted. Nor is the watcher, which renews its lease and asks nothing for an API."""
        for builder in ("kaniko", "direct"):
            config_set(builder=builder)
            names = self.many(1 + self.runs, "counted")
            counts = []
            for name in names:
                self.api(name)
                self.api_watch.wait(f"{self.ns}/{name}", "ready", 60)
                time.sleep(6)  # for the last requeue
                counts.append(sum(n for (service, _), n in requests_so_far().items() if service != "watcher"))
            self.rows.append(f"| requests to the API server for a new API; {builder} | {(counts[-1] - counts[0]) / self.runs:.1f} | | | ≤ 30 |")
            print(self.rows[-1], flush=True)
            self.remove(names)

    def all_at_once(self) -> tuple[list[str], float]:
        config_set(builder="direct")
        names = [self.name("many") for _ in range(self.args.apis)]
        for name in names:
            self.put_map(name, self.document(name) + OPEN)
        start = self.at_once(names)
        return names, max(self.responds(name, name) for name in names) - start

    def burst(self) -> None:
        names, took = self.all_at_once()
        objects = [self.copy_of(watch, name, f"hand-{name}") for name in names for watch in (self.deployments, self.services)]
        secrets = f"/api/v1/namespaces/{self.ns}/secrets"
        mounted = self.kube.request("GET", secrets)["items"]
        self.remove(names)
        until("their Secrets are gone", lambda: len(self.kube.request("GET", secrets)["items"]) < len(names) / 2)
        for secret in mounted:
            name = secret["metadata"]["name"]
            self.kube.apply(f"{secrets}/{name}", {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "type": secret["type"],
                                                  "data": secret["data"]})
        start = time.monotonic()
        self.by_hand(objects)
        by_hand = max(self.responds(f"hand-{name}", name) for name in names) - start
        self.row(f"{len(names)} APIs at once, until all respond; direct", took, by_hand, 1.2)
        self.remove([f"hand-{name}" for name in names])
        self.kube.request("DELETE", secrets)

    def rollouts_under_load(self, names: list[str], begin: Callable[[], object]) -> tuple[float, int]:
        """Seconds until all gateways are replaced, and the number of failed requests."""
        before = {name: self.live(self.deployments, name)["spec"]["template"] for name in names}
        done = threading.Event()
        statuses: list[int] = []

        def load() -> None:
            while not done.wait(0.05):
                name = names[len(statuses) % len(names)]
                statuses.append(status_of(self.address(name) or "", f"/{name}/v1.0.0/products", 10))
        thread = threading.Thread(target=load)
        thread.start()
        start = time.monotonic()
        try:
            begin()
            took = until("all are replaced", lambda: all(
                (d := self.live(self.deployments, name))["spec"]["template"] != before[name] and rolled_out(d) for name in names)) - start
            self.await_pods(len(names))
        finally:
            done.set()
            thread.join()
        return took, sum(status != 200 for status in statuses)

    def upgrade(self) -> None:
        """The operator's pods are replaced within the measured time."""
        names, _ = self.all_at_once()
        self.await_pods(len(names))
        image = kubectl("get", "deployment", "api-svc", "-o", "jsonpath={..env[?(@.name=='RUNTIME_IMAGE')].value}")
        upgraded = image_relabelled(image, self.ns)
        try:
            took, failed = self.rollouts_under_load(names, lambda: runtime_image_set(upgraded))
            by_hand, _ = self.rollouts_under_load(names, lambda: kubectl("-n", self.ns, "rollout", "restart", "deployments"))
            self.row(f"upgrade with {len(names)} APIs, against `kubectl rollout restart`; direct", took, by_hand, 1.5, f", {failed} failed requests")
            self.remove(names)
        finally:
            runtime_image_set(image)

    def edit_time(self, name: str) -> float:
        times = []
        for _ in range(self.runs * 4):
            generation, start = self.live(self.deployments, name)["metadata"]["generation"], time.monotonic()
            self.put_map(name, self.document(self.name("edit")))
            with self.deployments.changed:
                self.deployments.changed.wait_for(lambda g=generation: self.live(self.deployments, name)["metadata"]["generation"] > g, 60)
            times.append(time.monotonic() - start)
            time.sleep(0.5)
        return statistics.median(times)

    def crowd(self) -> None:
        config_set(builder="direct", operatorMode="clusterIP")  # the load balancer has too few addresses
        name, = self.many(1, "edited")
        self.api(name, replicas=0)
        self.api_watch.wait(f"{self.ns}/{name}", "ready", 60)
        alone = self.edit_time(name)
        others = self.many(self.args.idle, "idle", True)
        self.at_once(others, self.image(), replicas=0)
        for other in others:
            self.api_watch.wait(f"{self.ns}/{other}", "ready", 900)
        time.sleep(20)
        self.row(f"one edit among {len(others):,} APIs without pods, against one edit alone", self.edit_time(name), alone, 1.1)


def config_set(**entries: str | None) -> None:
    kubectl("patch", "configmap", "controller-config", "-p", json.dumps({"data": entries}))
    time.sleep(1)


def image_relabelled(image: str, label: str) -> str:
    """Pushes a copy with another digest to the local cluster's registry."""
    name, digest = image.split("@")
    base = "http://{}/v2/{}".format(*name.split("/", 1))
    kind = "application/vnd.oci.image.manifest.v1+json"

    def send(method: str, url: str, body: bytes | None = None) -> Any:
        return urllib.request.urlopen(urllib.request.Request(url, body, {"Accept": kind, "Content-Type": kind}, method=method))  # noqa: S310 http

    def encoded(document: Object) -> tuple[bytes, str]:
        body = json.dumps(document).encode()
        return body, f"sha256:{hashlib.sha256(body).hexdigest()}"
    manifest = json.load(send("GET", f"{base}/manifests/{digest}"))
    config = json.load(send("GET", f"{base}/blobs/{manifest['config']['digest']}"))
    config["config"]["Labels"] = {"bench": label}
    body, digest = encoded(config)
    send("PUT", f"{send('POST', f'{base}/blobs/uploads/').headers['Location']}&digest={digest}", body)
    manifest["config"] |= {"digest": digest, "size": len(body)}
    body, digest = encoded(manifest)
    send("PUT", f"{base}/manifests/{digest}", body)
    return f"{name}@{digest}"


def runtime_image_set(image: str) -> None:
    kubectl("set", "env", "deployment/api-svc", "deployment/builder-svc", "deployment/watcher", f"RUNTIME_IMAGE={image}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--apis", type=int, default=50)
    parser.add_argument("--idle", type=int, default=1000)
    parser.add_argument("--no-edits", action="store_true", help="of a builder, measure only apply → first 200")
    parser.add_argument("sections", nargs="*", default=["kaniko", "append", "direct", "requests", "burst", "upgrade", "crowd"])
    args = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # the settings are restored all the same
    where, config = machine(), json.loads(kubectl("get", "configmap", "controller-config", "-o", "json"))["data"]
    config_set(**SMALL_GATEWAYS)
    speed = Speed(args)
    try:
        for section in args.sections:
            getattr(speed, section)()
    finally:
        config_set(**{key: config.get(key) for key in ("builder", "operatorMode", *SMALL_GATEWAYS)})
        kubectl("delete", "configmap", "operator-status")  # it keeps the value of a removed key in force
        speed.close()
    print(f"\n{where}\n\n| | operator | by hand | ratio | goal |\n|---|---|---|---|---|", *speed.rows, sep="\n")
    for builder, parts in speed.splits.items():
        print(f"\n| {builder} | |\n|---|---|", *(f"| {what} | {seconds:.2f} s |" for what, seconds in parts.items()), sep="\n")


if __name__ == "__main__":
    main()

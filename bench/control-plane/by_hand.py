"""Compares each builder with the same objects applied by hand, and prints the table. builders.sh runs it."""

import argparse
import contextlib
import copy
import http.client
import itertools
import json
import os
import pathlib
import signal
import ssl
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any

from kube import Watch, conditions
from run import Bench, kubectl

Object = dict[str, Any]
UNVERIFIED = ssl._create_unverified_context()  # noqa: S323 the gateways sign their own certificates
OPEN = "\nx-wso2-disable-security: true\nx-wso2-throttling-tier: Unlimited\n"


def status_of(address: str, path: str, connect_s: float) -> int:
    connection = http.client.HTTPSConnection(address, 9095, context=UNVERIFIED, timeout=connect_s)
    try:
        connection.connect()
        connection.sock.settimeout(10)
        connection.request("GET", path)
        return connection.getresponse().status
    except OSError, http.client.HTTPException:
        return 0
    finally:
        connection.close()


def until(what: str, is_done: Callable[[], object], limit: float = 120) -> float:
    end = time.monotonic() + limit
    while not is_done():
        if time.monotonic() > end:
            raise TimeoutError(what)
        time.sleep(0.02)
    return time.monotonic()


@contextlib.contextmanager
def machine_load() -> Iterator[None]:
    """Keeps each core busy, and rewrites 600 MiB on the disk of the cluster's nodes, as builds and tests beside a cluster do."""
    file = pathlib.Path("build/bench/load")
    file.parent.mkdir(exist_ok=True)
    scripts = [
        f"while dd if=/dev/zero of={file} bs=1M count=600 status=none; do :; done",
        *["while :; do :; done"] * len(os.sched_getaffinity(0)),
    ]
    processes = [subprocess.Popen(["sh", "-c", script], start_new_session=True) for script in scripts]
    try:
        yield
    finally:
        for process in processes:
            os.killpg(process.pid, signal.SIGTERM)
            process.wait()
        file.unlink(missing_ok=True)


def seconds_text(times: tuple[float, ...]) -> str:
    return f"{statistics.mean(times):.2f} ({min(times):.1f}–{max(times):.1f})"


def pod_facts(pod: Object) -> list[str]:
    states = [c["state"] for c in pod["status"].get("containerStatuses", [])]
    return (
        ["made"]
        + ["started"] * any("waiting" not in s for s in states)
        + ["ended"] * all("terminated" in s for s in states or [{}])
        + ["ready"] * (conditions(pod).get("Ready") == "True")
    )


class Speed(Bench):
    def __init__(self, args: argparse.Namespace):
        super().__init__(args.runs)
        self.args = args
        self.deployments_path = f"/apis/apps/v1/namespaces/{self.ns}/deployments"
        self.services_path = f"/api/v1/namespaces/{self.ns}/services"
        self.deployments = self.watch(self.deployments_path, lambda _: ["made"])
        self.services = self.watch(self.services_path, lambda _: ["made"])
        self.pods = self.watch(f"/api/v1/namespaces/{self.ns}/pods", pod_facts)
        self.builds_watch = self.watch(self.builds_of("/api/v1/pods"), pod_facts)
        self.phase = 0.0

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
            return bool(
                address
                and any("ready" in pod_facts(p) for p in pods)
                and status_of(address, f"/{base}/v1.0.0/products", 0.1) == 200
            )

        return until(f"{name} responds", is_served)

    def copy_of(self, watch: Watch, source: str, name: str) -> Object:
        """An object of the operator as a person would apply it."""
        found = self.live(watch, source)
        spec = copy.deepcopy(found["spec"])
        if found["kind"] == "Service":
            spec = {key: spec[key] for key in ("type", "externalTrafficPolicy") if key in spec}
            spec |= {
                "selector": {"app": name},
                "ports": [{"name": p["name"], "port": p["port"]} for p in found["spec"]["ports"]],
            }
        else:
            spec["selector"] = {"matchLabels": {"app": name}}
            spec["template"]["metadata"]["labels"] = {"app": name}
        return {"apiVersion": found["apiVersion"], "kind": found["kind"], "metadata": {"name": name}, "spec": spec}

    def by_hand(self, objects: list[Object]) -> None:
        for o in objects:
            self.kube.apply(
                f"{self.services_path if o['kind'] == 'Service' else self.deployments_path}/{o['metadata']['name']}", o
            )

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
            return min(
                (at for (key, what), at in list(watch.seen.items()) if what == fact and f"/{name}-" in key + "-"),
                default=None,
            )

        marks = {
            "event and reconcile, until the build pod exists": first(self.builds_watch, "made"),
            "build pod: start, compile and push": first(self.builds_watch, "ended"),
            "until the Deployment exists": first(self.deployments, "made"),
            "gateway pod: pull and start": first(self.pods, "started"),
            "probe": first(self.pods, "ready"),
            "address and kube-proxy": end,
        }
        parts = {}
        for what, at in marks.items():
            if at is not None:
                parts[what], start = at - start, at
        return parts

    def pair_time(self, builder: str, names: list[str]) -> tuple[float, float]:
        """Returns the seconds for a new API and for its copy. Both are added to names, which lists the running gateways."""
        self.await_pods(len(names))
        name, hand = self.name("api"), self.name("hand")
        start = time.monotonic()
        self.put_map(name, self.document(name).replace("products.default", self.args.backend) + OPEN)
        self.api(name)
        new = self.responds(name, name) - start
        print(
            builder,
            *(f"{what}: {seconds:.2f} s" for what, seconds in self.split(name, start, start + new).items()),
            sep="; ",
        )
        self.await_pods(len(names) + 1)
        objects = [self.copy_of(self.deployments, name, hand), self.copy_of(self.services, name, hand)]
        start = time.monotonic()
        self.by_hand(objects)
        new_by_hand = self.responds(hand, name) - start
        builder_check(self.ns, name, builder)
        names += [name, hand]
        return new, new_by_hand

    def edit_pair_time(self, name: str, hand: str, n_pods: int) -> tuple[float, float]:
        """Returns the seconds until an API serves a new document, and until its copy serves the resulting Deployment."""
        self.await_pods(n_pods)
        base = f"{name}-edited"
        start = time.monotonic()
        self.put_map(name, self.document(base).replace("products.default", self.args.backend) + OPEN)
        edited = self.responds(name, base) - start
        self.await_pods(n_pods)
        deployment = self.copy_of(self.deployments, name, hand)
        start = time.monotonic()
        self.by_hand([deployment])
        return edited, self.responds(hand, base) - start

    def rows(self, builder: str, title: str) -> list[str]:
        """The kubelet looks at its containers once a second, so the runs start at evenly spread parts of that second."""
        config_set(builder=builder)
        names: list[str] = []
        if self.serial == 0:
            self.pair_time(builder, names)  # the node pulls the images
        times = []
        for run in range(self.runs):
            self.phase = run / self.runs
            times.append(self.pair_time(builder, names))
        edit_times = []
        for run, (name, hand) in enumerate(list(itertools.batched(names, 2, strict=True))[-self.runs :]):
            self.phase = run / self.runs
            edit_times.append(self.edit_pair_time(name, hand, len(names)))
        self.remove(names)
        return [row_text(title, times), row_text(f"{title}, for a new document", edit_times)]


def row_text(title: str, times: list[tuple[float, float]]) -> str:
    own, by_hand = zip(*times, strict=True)
    return f"| {title} | {seconds_text(own)} | {seconds_text(by_hand)} | {sum(own) / sum(by_hand):.2f} |"


def builder_check(namespace: str, name: str, builder: str) -> None:
    built = kubectl(
        "-n", namespace, "get", "api", name, "-o", "jsonpath={.status.conditions[?(@.type=='Built')].message}"
    )
    if f"builder {builder}" not in built:
        raise RuntimeError(f"expected builder {builder}, but {built}; check the Pod Security of the build namespace")


def config_set(**entries: str | None) -> None:
    kubectl("patch", "configmap", "controller-config", "-p", json.dumps({"data": entries}))
    time.sleep(1)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--backend", required=True, help="the host name of the sample backend")
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("builders", nargs="*", default=["kaniko", "append", "direct"])
    args = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # so that the namespace is deleted
    speed = Speed(args)
    lines = ["| Builder | With the operator, s | Baseline, s | Relative to the baseline |", "|---|---|---|---|"]
    try:
        for builder in args.builders:
            lines += speed.rows(builder, f"`{builder}`")
        with machine_load():
            lines += speed.rows(args.builders[0], f"`{args.builders[0]}` on a busy machine")
    finally:
        print(*lines, sep="\n")
        speed.close()


if __name__ == "__main__":
    main()

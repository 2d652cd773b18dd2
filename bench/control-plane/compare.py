"""Measures one product with one number of APIs, and appends the results to the samples. compare.sh runs it."""

import argparse
import contextlib
import http.client
import json
import os
import pathlib
import socket
import subprocess
import sys
import time
from collections.abc import Callable

from by_hand import UNVERIFIED, builder_check, config_set
from products import ApimOperator, EnvoyGateway, Object, Product, SharedGateways

FIRST_PATH, ADDED_PATH, ROUTED_PATH = "/products", "/products/101", "/products/151"
LOW_LIMIT, HIGH_LIMIT = 3, 1000  # calls a minute
BURST = 2 * LOW_LIMIT + 1  # exceeds the low limit even if a new window begins meanwhile
TIMEOUT_S = 120
BULK_TIMEOUT_S = 8  # more for each API that is created at once
PAIRED_RUNS = 5
SETTLE_S = 10
CGROUPS = pathlib.Path("/sys/fs/cgroup")
HAS_CGROUP_V1 = (CGROUPS / "cpuacct").exists()


def poll(what: str, is_done: Callable[[], object], min_pause_s: float = 0.02, timeout_s: float = TIMEOUT_S) -> None:
    """Waits for a condition. The pause grows to 2% of the time waited, because polling takes CPU time from the product."""
    start = time.monotonic()
    while not is_done():
        waited = time.monotonic() - start
        if waited > timeout_s:
            sys.exit(f"compare: waited {timeout_s} s until {what}")
        time.sleep(max(min_pause_s, waited / 50))


def cgroups_of(pods: list[Object], controller: str) -> list[pathlib.Path]:
    root = CGROUPS / controller if HAS_CGROUP_V1 else CGROUPS
    folders = {os.path.basename(folder): folder for folder, _, _ in os.walk(root)}
    return [pathlib.Path(folders[f"pod{pod['metadata']['uid']}"]) for pod in pods]


def statistic(file: pathlib.Path, name: str) -> int:
    return int(dict(line.split() for line in file.read_text().splitlines())[name])


def cpu_seconds(cgroup: pathlib.Path) -> float:
    if HAS_CGROUP_V1:
        return int((cgroup / "cpuacct.usage").read_text()) / 1e9
    return statistic(cgroup / "cpu.stat", "usage_usec") / 1e6


def working_set_mib(cgroup: pathlib.Path) -> float:
    """Computes the working set as the kubelet does."""
    usage, inactive = (
        ("memory.usage_in_bytes", "total_inactive_file") if HAS_CGROUP_V1 else ("memory.current", "inactive_file")
    )
    return (int((cgroup / usage).read_text()) - statistic(cgroup / "memory.stat", inactive)) / 2**20


class Client:
    """Calls one API at the cluster IP of its Service, because the local load balancer reaches only the first node."""

    def __init__(self, product: Product, name: str, token: str, timeout_s: float) -> None:
        self.product, self.name, self.token, self.timeout_s = product, name, token, timeout_s
        poll(f"{name} has a Service", lambda: product.services(name), 0.2, timeout_s)
        self.address = (product.services(name)[0]["spec"]["clusterIP"], product.port)
        self.connection = http.client.HTTPConnection(*self.address)

    def connect(self) -> None:
        # A SYN that arrives before kube-proxy's rule is lost, so it is not worth waiting for long.
        plain = socket.create_connection(self.address, timeout=0.1)
        plain.settimeout(10)
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.connection.sock = UNVERIFIED.wrap_socket(plain)

    def close(self) -> None:
        self.connection.close()

    def status(self, path: str, has_token: bool = True) -> int:
        """Returns the status of a call, or 0 if there is no response."""
        try:
            if self.connection.sock is None:
                self.connect()
            self.connection.request(
                "GET", f"/{self.name}{path}", headers={"Authorization": f"Bearer {self.token}"} if has_token else {}
            )
            response = self.connection.getresponse()
            response.read()
            return response.status
        except OSError, http.client.HTTPException:
            self.close()
            return 0

    def expect(self, status: int, path: str) -> None:
        """Fails unless a burst of calls gets this status, which shows that the next edit changes something."""
        statuses = [self.status(path) for _ in range(BURST)]
        if status not in statuses:
            sys.exit(f"compare: /{self.name}{path} responded with {statuses}, expected {status}")

    def await_operation(self, path: str) -> float:
        """Returns the time of the first 200 from an operation that refuses calls without a token."""
        served_at = 0.0

        def is_served() -> bool:
            nonlocal served_at
            if not self.product.edits_reach_open_connections:
                self.close()  # an open connection would stay with the old pod, or with Envoy's old listener
            if path != FIRST_PATH and self.connection.sock is None:
                self.status(FIRST_PATH)  # the gateway slows down clients whose connections have no accepted call
            status = self.status(path)
            served_at = time.monotonic()
            return status == 200 and self.status(path, has_token=False) == 401

        poll(f"/{self.name}{path} responds with 200, and with 401 without a token", is_served, timeout_s=self.timeout_s)
        return served_at

    def await_high_limit(self) -> float:
        """Returns the time of the first 200 in a series that the low limit would not allow."""
        served_at = 0.0

        def is_served() -> bool:
            nonlocal served_at
            status = self.status(FIRST_PATH)
            served_at = time.monotonic()
            return status == 200 and all(self.status(FIRST_PATH) == 200 for _ in range(BURST))

        poll(f"{self.name} has its new rate limit", is_served)
        return served_at


class Measurement:
    """All APIs but one stay unchanged. Each run creates the last API anew, and edits it three times."""

    def __init__(self, args: argparse.Namespace) -> None:
        self.args = args
        self.token = (args.folder / "token").read_text().strip()
        self.prefix = (
            f"{args.product}{args.gateways}-{args.size}"  # no measurement reuses the objects or images of another
        )
        place = (args.namespace, args.folder / "partner.crt")
        self.dedicated = ApimOperator(*place)
        self.product: Product
        if args.product == "envoy":
            self.product, self.title = EnvoyGateway(*place), "Envoy Gateway"
        elif args.product == "shared":
            self.product = SharedGateways(*place, [f"{self.prefix}-gateway-{i}" for i in range(args.gateways)])
            self.title = "One shared gateway" if args.gateways == 1 else f"{args.gateways} shared gateways"
        else:
            self.product, self.title = self.dedicated, "Dedicated gateways"

    def record(self, row: str, value: float) -> None:
        print(f"{self.title}, {self.args.size} APIs: {row}: {value:.2f}")
        with (self.args.folder / "samples").open("a") as samples:
            print(json.dumps([row, self.args.size, self.title, value]), file=samples)

    def kubectl(self, *words: str, text: str = "") -> None:
        subprocess.run(
            ["kubectl", "-n", self.args.namespace, *words], input=text, text=True, stdout=subprocess.DEVNULL, check=True
        )

    def apply(self, *objects: Object) -> float:
        """Returns the time at which kubectl started. Its validation is off, because the time for it depends on the size of the CRDs."""
        text = json.dumps({"apiVersion": "v1", "kind": "List", "items": objects})
        start = time.monotonic()
        self.kubectl("apply", "--server-side", "--validate=false", "-f", "-", text=text)
        return start

    def delete(self, selector: str) -> None:
        self.kubectl("delete", self.product.kinds, "-l", selector, "--wait=false")

    def settle(self, size: int, pause_s: float) -> None:
        poll(f"{self.args.product} has settled with {size} APIs", lambda: self.product.is_settled(size), 1)
        time.sleep(pause_s)

    def client(self, product: Product, name: str, timeout_s: float = TIMEOUT_S) -> contextlib.closing[Client]:
        return contextlib.closing(Client(product, name, self.token, timeout_s))

    def reset(self) -> None:
        self.delete("bench-api")
        poll("the previous APIs are gone", self.product.is_empty, 1, 3 * TIMEOUT_S)
        if gateways := self.product.gateways():
            self.apply(*gateways)
        self.settle(0, 0)

    def create_others(self) -> None:
        names = [f"{self.prefix}-other-{i}" for i in range(1, self.args.size)]
        start = self.apply(*(o for name in names for o in self.product.api(name, HIGH_LIMIT, [FIRST_PATH])))
        for name in names:
            with self.client(self.product, name, TIMEOUT_S + BULK_TIMEOUT_S * len(names)) as client:
                client.await_operation(FIRST_PATH)
        self.record("others", time.monotonic() - start)

    def create_and_edit(self, name: str, pause_s: float) -> None:
        self.settle(self.args.size - 1, pause_s)
        start = self.apply(*self.product.api(name, LOW_LIMIT, [FIRST_PATH]))
        with self.client(self.product, name) as client:
            self.record("create", client.await_operation(FIRST_PATH) - start)

            self.settle(self.args.size, pause_s)
            client.expect(429, FIRST_PATH)
            start = self.apply(self.product.limit(name, HIGH_LIMIT))
            self.record("limit", client.await_high_limit() - start)

            self.settle(self.args.size, pause_s)
            client.expect(404, ADDED_PATH)
            start = self.apply(self.product.operations(name, [FIRST_PATH, ADDED_PATH]))
            self.record("operation", client.await_operation(ADDED_PATH) - start)

            self.settle(self.args.size, pause_s)
            client.expect(404, ROUTED_PATH)
            start = self.apply(self.product.route(name, [FIRST_PATH, ADDED_PATH], ROUTED_PATH))
            served_at = client.await_operation(ROUTED_PATH)
            self.record("route", served_at - start)
            if self.product.edit_is_reported(name) is not None:
                poll(f"{name} is Ready", lambda: self.product.edit_is_reported(name))
                self.record("ready", time.monotonic() - served_at)

    def idle(self) -> None:
        self.settle(self.args.size, SETTLE_S)
        proxies = self.product.proxy_pods()
        pods = proxies + self.product.control_pods()
        cgroups = cgroups_of(pods, "cpuacct")
        start, before = time.monotonic(), sum(map(cpu_seconds, cgroups))
        time.sleep(self.args.idle_seconds)
        self.record("cpu", 1000 * (sum(map(cpu_seconds, cgroups)) - before) / (time.monotonic() - start))
        self.record("pods", len(pods))
        self.record("memory", sum(map(working_set_mib, cgroups_of(pods, "memory"))))
        self.record("proxy memory", sum(map(working_set_mib, cgroups_of(proxies, "memory"))))

    def create_timed(self, product: Product, name: str, builder: str, pause_s: float) -> float:
        time.sleep(pause_s)
        start = self.apply(*product.api(name, HIGH_LIMIT, [FIRST_PATH]))
        with self.client(product, name) as client:
            took = client.await_operation(FIRST_PATH) - start
        self.kubectl("wait", "--for=condition=Ready", f"--timeout={TIMEOUT_S}s", f"api/{name}")
        builder_check(self.args.namespace, name, builder)
        return took

    def create_pairs(self, builder: str) -> None:
        """Creates members and dedicated APIs in turn. None is deleted, because that work would overlap the next run."""
        config_set(builder=builder)
        time.sleep(SETTLE_S)  # a new configuration reconciles every API
        for i in range(PAIRED_RUNS):
            for kind, product in (("member", self.product), ("dedicated", self.dedicated)):
                self.record(
                    f"{kind} {builder}",
                    self.create_timed(product, f"{self.prefix}-{builder}-{kind}-{i}", builder, 1 + i / PAIRED_RUNS),
                )

    def run(self) -> None:
        self.reset()
        if self.args.size > 1:
            self.create_others()
        names = [f"{self.prefix}-timed{i}-0" for i in range(self.args.runs)]
        for i, name in enumerate(names):
            # The kubelet acts once a second, so the runs start at evenly spaced points within that second.
            self.create_and_edit(name, 0.5 + i / len(names))
            if name != names[-1]:
                self.delete(f"bench-api={name}")
        self.idle()
        for builder in self.args.pairs:
            self.create_pairs(builder)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=pathlib.Path, help="contains the issuer's certificate, a token and the samples")
    parser.add_argument("product", choices=("dedicated", "shared", "envoy"))
    parser.add_argument("size", type=int)
    parser.add_argument("--gateways", type=int, default=1, help="the number of shared gateways")
    parser.add_argument(
        "--pairs", nargs="+", default=[], metavar="BUILDER", help="also compare new members with new dedicated APIs"
    )
    parser.add_argument("--namespace", required=True)
    parser.add_argument("--runs", type=int, required=True)
    parser.add_argument("--idle-seconds", type=int, required=True)
    Measurement(parser.parse_args()).run()


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""What many APIs cost: memory, idle CPU time, an edit, a restart and a backlog. Started by `alone.sh size [plain] [NUMBER...]`; needs root.

The cluster grows to each NUMBER of APIs in turn, PER_NAMESPACE (40) to a namespace.
They use an issuer with OpenID discovery, or with `plain` the default Security. No image is built, and no pod runs.
"""

import concurrent.futures
import os
import statistics
import sys
import time
from collections.abc import Callable

from plane import ISSUER, SYSTEM, Plane, Quota, alone, document, run, until

PROGRAMS = [*alone.SERVICES, "nats-server"]
PER_NAMESPACE = int(os.environ.get("PER_NAMESPACE", "40"))
DEDUPLICATION_S, IDLE_S = 120, 60  # the bus remembers message ids for two minutes
SETTLE_S = 300  # after a burst, until the bus has returned its memory
EDITS = 21
BACKLOG, BACKLOG_CORES = 1000, 0.03


def place_of(number: int) -> tuple[str, str]:
    return f"team-{number // PER_NAMESPACE}", f"a{number}"


def median_ms(time_one: Callable[[], float]) -> float:
    times = []
    for _ in range(EDITS):
        times.append(time_one())
        time.sleep(0.2)
    return statistics.median(times) * 1000


class Bench:
    def __init__(self, security: str | None) -> None:
        self.plane = Plane()
        self.deployments = self.plane.skip_builds_and_pods()
        self.apis = self.plane.watch("API")
        self.securities = self.plane.watch("Security")
        self.security = security
        self.count = self.namespaces = self.edits = 0

    def add_namespace(self, number: int) -> None:
        ns = f"team-{number}"
        self.plane.kube.request("POST", "/api/v1/namespaces", {"metadata": {"name": ns}})
        if self.security:
            self.plane.create("Security", ns, self.security, ISSUER)
            self.securities.wait(f"{ns}/{self.security}", "ready 1", 600)

    def add_api(self, number: int) -> None:
        ns, name = place_of(number)
        size = 100_000 if number % 100 == 99 else 20_000 if number % 10 == 9 else 2_000
        self.plane.put_document(ns, name, document(name, size, 0, self.security))
        self.plane.create("API", ns, name, {"definition": {"configmapName": name}, "replicas": 1})
        self.apis.wait(f"{ns}/{name}", "ready 1", 600)

    def grow(self, count: int) -> None:
        namespaces = count // PER_NAMESPACE + 1
        self.plane.each(self.add_namespace, range(self.namespaces, namespaces))
        with concurrent.futures.ThreadPoolExecutor(16) as pool:
            list(pool.map(self.add_api, range(self.count, count)))
        self.count, self.namespaces = count, namespaces

    def cpu_s(self) -> dict[str, float]:
        return {name: self.plane.cpu_s(name) for name in PROGRAMS}

    def edit_document(self) -> float:
        """Until the Deployment has the new image."""
        ns, name = place_of(0)
        self.edits += 1
        generation, start = self.deployments.last[f"{ns}/{name}"]["metadata"]["generation"], time.monotonic()
        self.plane.put_document(ns, name, document(name, 2_000, self.edits, self.security))
        return float(self.deployments.wait(f"{ns}/{name}", str(generation + 1), 60) - start)

    def edit_security(self) -> float:
        self.edits += 1
        start = time.monotonic()
        fact = self.plane.edit("Security", "team-0", "unused", {"audience": f"v{self.edits}"})
        return float(self.securities.wait("team-0/unused", fact, 60) - start)

    def edit_cost(self) -> tuple[float, float]:
        """Milliseconds: the median duration, and the operator's CPU time."""
        before = sum(self.cpu_s().values())
        return median_ms(self.edit_document), (sum(self.cpu_s().values()) - before) * 1000 / EDITS

    def idle(self, after_s: float) -> None:
        time.sleep(after_s)
        self.plane.requests()
        logged = {message: self.plane.logged("api-svc", message) for message in ("reconciled", '"issuer keys checked"')}
        before = self.cpu_s()
        time.sleep(IDLE_S)
        show(
            "idle CPU",
            {name: (spent - before[name]) * 100 / IDLE_S for name, spent in self.cpu_s().items()},
            "% of a core",
            2,
        )
        compiled, checked = (self.plane.logged("api-svc", message) - n for message, n in logged.items())
        print(
            f"  an idle minute: {compiled} APIs compiled, {checked} checks of keys, {self.plane.requests().total()} requests"
        )
        show("memory (PSS)", {name: self.plane.memory_mb(name) for name in PROGRAMS}, "MB", 0)

    def restart(self) -> None:
        start = time.monotonic()
        self.plane.restart()
        self.grow(self.count + 1)
        print(
            f"  restart until a new API is Ready: {time.monotonic() - start:.1f} s; the watcher's CPU time: {self.plane.cpu_s('watcher'):.1f} s"
        )

    def backlog(self) -> None:
        """Every API depends on apim-config."""
        plane = self.plane
        quiet, done = median_ms(self.edit_security), plane.logged("api-svc", "reconciled") + self.count
        published = plane.logged("watcher", '"reconcile requested"') + self.count

        def report(how: str) -> None:
            busy = median_ms(self.edit_security)
            print(
                f"  edit of a Security, api-svc {how}: {busy:.1f} ms, × {busy / quiet:.2f} of {quiet:.1f} ms; {done - plane.logged('api-svc', 'reconciled')} APIs still wait",
                flush=True,
            )

        with Quota(plane.pids["api-svc"][0], BACKLOG_CORES):
            plane.kube.merge(f"{SYSTEM}/configmaps/apim-config", {"metadata": {"annotations": {"bench": "backlog"}}})
            until("the backlog is published", lambda: plane.logged("watcher", '"reconcile requested"') >= published)
            report(f"with {BACKLOG_CORES} cores")
        report("without a quota")
        until("the backlog is done", lambda: plane.logged("api-svc", "reconciled") >= done)


def show(what: str, figures: dict[str, float], unit: str, digits: int) -> None:
    print(
        f"  {what}: {sum(figures.values()):.{digits}f} {unit}: "
        + ", ".join(f"{name} {x:.{digits}f}" for name, x in figures.items()),
        flush=True,
    )


def main() -> None:
    bench = Bench(None if "plain" in sys.argv else "idp")
    bench.grow(1)
    bench.plane.create("Security", "team-0", "unused", ISSUER)
    bench.edit_cost()  # a warm-up
    alone_ms, alone_cpu_ms = bench.edit_cost()
    for count in [int(word) for word in sys.argv[2:] if word != "plain"] or [2000]:
        start, added, before = time.monotonic(), count - bench.count, sum(bench.cpu_s().values())
        bench.grow(count)
        print(
            f"{count} APIs, after {time.monotonic() - start:.0f} s; {(sum(bench.cpu_s().values()) - before) * 1000 / added:.1f} ms of CPU time for each new one",
            flush=True,
        )
        bench.idle(DEDUPLICATION_S - IDLE_S)
        took_ms, cpu_ms = bench.edit_cost()
        print(
            f"  an edit: {took_ms:.0f} ms, × {took_ms / alone_ms:.2f} of {alone_ms:.0f} ms alone; CPU time {cpu_ms:.1f} ms, × {cpu_ms / alone_cpu_ms:.2f}"
        )
        bench.restart()
        print(f"  {SETTLE_S // 60} minutes later:", flush=True)
        bench.idle(SETTLE_S)
        print(f"  load average: {os.getloadavg()[0]:.1f}", flush=True)
        if BACKLOG < count <= 2 * BACKLOG:  # it has all APIs
            bench.backlog()


run(main)

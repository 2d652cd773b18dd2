#!/usr/bin/env python3
"""Ages an installation by two years, and measures the real programs on its data. bench/results/growth.md describes the method.

usage: run.py BUILD [SIZE...]

Prints a table with a column for each size, and fails if a goal is missed. The size "small" is a test, which judges no times.
"""

import concurrent.futures
import dataclasses
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

import yaml

sys.path += [str(Path(__file__).resolve().parents[2] / folder) for folder in ("bench/control-plane", "tests/access")]
from ageing import Customer, History
from costs import MAX_GROWTH
from kube import Kube, conditions
from present import Present
from programs import CGROUPS, TREE, Programs, wait


@dataclasses.dataclass
class Size:
    customers: int
    apis: int
    billed_months: int
    portal_mib: int
    statistics_mib: int | None = None  # in place of the shipped size of the stream
    samples: int = 10


SIZES = {
    "small": Size(110, 6, 2, 64, statistics_mib=1, samples=1),
    "ordinary": Size(1000, 60, 13, 128),
    "large": Size(10_000, 600, 3, 256),
}
AT_ONCE = 100
MAX_DELAY_S, MAX_CPU_GROWTH = 5, 3
LISTS = {
    "/api/portal/v1/apis": "the catalog",
    "/api/portal/v1/managed-apis": "a publisher's APIs",
    "/api/portal/v1/requests": "the open requests",
    "/api/portal/v1/subscriptions.csv": "the export of subscriptions",
    "/api/am/publisher/v1/apis": "`apictl list apis`",
    "/api/am/store/v1/applications": "a list of applications",
}
ROWS = {
    "revoked": ("Keys that were revoked", "{:,}"),
    "admitted": ("Wrong admissions", "{:,}"),
    "locked_out": ("Lock-outs", "{:,}"),
    "misbilled": ("Calls that were lost or billed wrongly", "{:,}"),
    "portal_mib": (
        "The portal's peak memory, with 100 revocations at once, two bills and the page Customers",
        "{} MiB",
    ),
    "bus_mib": ("The bus's peak memory", "{} MiB"),
    "delay_s": ("From a revocation to its refusal, at most", "{:.1f} s"),
    "token_ms": ("CPU time of a token", "{:.1f} ms"),
    "customers_ms": ("CPU time of a page with 50 customers", "{:.1f} ms"),
    "subscribers_ms": ("CPU time of a page with 50 subscribers", "{:.1f} ms"),
    **{path: (f"CPU time of {title}", "{:.1f} ms") for path, title in LISTS.items()},
    "revocation_ms": ("CPU time of a revocation, including the new live list", "{:.0f} ms"),
    "list_kb": ("Size of the live list", "{:,.0f} kB"),
}
Results = dict[str, float]


def cluster_prepare(kube: Kube) -> None:
    path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
    for file in (TREE / "deploy/crds").glob("*.yaml"):
        for definition in yaml.load_all(file.read_text(), yaml.CSafeLoader):
            kube.request("POST", path, definition)
    for name in ("wso2", "wso2-system"):
        kube.request("POST", "/api/v1/namespaces", {"metadata": {"name": name}})
    wait(
        "the CRDs",
        lambda: all(
            o["status"]["conditions"] and conditions(o).get("Established") == "True"
            for o in kube.request("GET", path)["items"]
        ),
    )


def object_store(kube: Kube, text: str) -> None:
    """Applies the object as the portal does, whose later writes must be able to remove its fields."""
    body = json.loads(text)
    metadata = body["metadata"]
    del metadata["uid"], metadata["resourceVersion"]
    group = "/api/v1" if body["apiVersion"] == "v1" else f"/apis/{body['apiVersion']}"
    kube.request(
        "PATCH",
        f"{group}/namespaces/{metadata['namespace']}/{body['kind'].lower()}s/{metadata['name']}?fieldManager=portal-svc",
        body,
        "application/apply-patch+yaml",
    )


def present_measure(present: Present, visitors: list[Customer], samples: int) -> Results:
    history = present.history
    delays: list[float] = []
    with present.programs.gateway(present.send("", "/oauth2/jwks")):
        results = {
            "token_ms": present.cpu_ms(present.token_request, history.customers[: 50 * samples]),
            "customers_ms": present.cpu_ms(lambda _: present.customers_read(), visitors[: 5 * samples]),
            "subscribers_ms": present.cpu_ms(lambda _: present.subscribers_read(), visitors[: 5 * samples]),
        }
        for path in LISTS:
            results[path] = present.list_cpu_ms(path, samples)
        present.rush(visitors[:AT_ONCE])
        results["revocation_ms"] = present.cpu_ms(
            lambda c: delays.append(present.refusal_delay_s(c)), visitors[AT_ONCE:]
        )
        results["locked_out"] = sum(not present.key_replace(c) for c in visitors) + sum(
            not present.is_admitted(c) for c in history.customers
        )
        results["admitted"] = sum(present.call(key) != 401 for key in history.revoked_keys)
        present.gateway.close()
    return results | {
        "misbilled": present.calls_billed_wrongly(),
        "revoked": len(history.revoked_keys),
        "delay_s": max(delays),
        "list_kb": len(present.send("", "/gateway/live/v2")) / 1000,
        "portal_mib": present.service.peak_mib(),
    }


def size_measure(programs: Programs, size: Size) -> Results:
    kube = Kube()
    cluster_prepare(kube)
    with programs.bus(syncs=False) as bus:
        programs.streams_create(size.statistics_mib)
        history = History(programs)
        history.apis_publish(size.apis)
        history.live(size.customers, size.billed_months)
        visitors = history.random.sample(history.customers, AT_ONCE + size.samples)
        objects = history.end(visitors)
        bus_mib = bus.peak_mib()
    print(f"storing {len(objects)} objects", flush=True)
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda text: object_store(kube, text), objects))
    print("starting the portal", flush=True)
    with programs.bus(syncs=True) as bus, programs.portal(size.portal_mib) as service:
        return present_measure(Present(history, service), visitors, size.samples) | {
            "bus_mib": max(bus_mib, bus.peak_mib())
        }


def size_run(build: str, name: str) -> Results:
    """Runs this program again, under a new API server."""
    with tempfile.TemporaryDirectory() as folder:
        status = subprocess.call(
            [
                TREE / "tests/integration/support/with-apiserver.sh",
                sys.executable,
                "-B",
                __file__,
                "--in",
                folder,
                build,
                name,
            ]
        )
        if status:
            sys.exit(status)
        return dict(json.loads(Path(folder, "results.json").read_text()))


def goals_missed(results: dict[str, Results]) -> list[str]:
    missed = []
    for name, found in results.items():
        goals: Results = {"admitted": 0, "locked_out": 0, "misbilled": 0, "portal_mib": SIZES[name].portal_mib}
        if name != "small":
            goals["delay_s"] = MAX_DELAY_S
        if name == "large" and "ordinary" in results:
            goals |= {
                row: MAX_CPU_GROWTH * results["ordinary"][row] for row in ("token_ms", "customers_ms", "subscribers_ms")
            }
            goals |= {path: MAX_GROWTH * results["ordinary"][path] for path in LISTS}
        missed += [
            f"{name}: {ROWS[row][0]}: the goal is {ROWS[row][1].format(goal)}"
            for row, goal in goals.items()
            if found[row] > goal
        ]
    return missed


def main(arguments: list[str]) -> str | None:
    has_limits = os.access(CGROUPS, os.W_OK)
    if arguments[:1] == ["--in"]:
        _, folder, build, name = arguments
        programs = Programs(Path(build).resolve(), Path(folder), has_limits)
        programs.write("results.json", json.dumps(size_measure(programs, SIZES[name])))
        return None
    names = arguments[1:] or ["ordinary", "large"]
    if not arguments or not set(names) <= set(SIZES):
        return f"usage: run.py BUILD [{'|'.join(SIZES)}]..."
    if not has_limits and names != ["small"]:
        return f"the memory limits need write access to {CGROUPS}: run this as root"
    results = {name: size_run(arguments[0], name) for name in names}
    print("| |", *(f"{SIZES[name].customers:,} customers, {SIZES[name].apis} APIs |" for name in names))
    print("|---|" + "---|" * len(names))
    for row, (title, form) in ROWS.items():
        print(f"| {title} |", *(form.format(found[row]) + " |" for found in results.values()))
    return "\n".join(goals_missed(results)) or None


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

"""Measures the services' reaction to an edit, and the commands that work on a cluster, at a usual size and at ten times that.

Started by `bench/control-plane/alone.sh growth [DIMENSION...]`. No image is built, and no pod runs.
"""

import json
import os
import re
import sys
import time
from collections.abc import Callable
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "control-plane"))
import inputs
from costs import Cost, Table, command_cost
from inputs import Dimension, Folder, Json
from plane import OURS, PLURALS, TMP, Plane

SIZES: dict[Dimension, int] = {
    inputs.operations: 200,  # a ConfigMap holds 1 MiB
    inputs.routes: 12,
    inputs.policies: 5,
    inputs.consumers: 500,
    inputs.plans: 40,
    inputs.apis: 20,
    inputs.namespaces: 20,
}
EDITS, RUNS = 5, 3
COMMANDS = {
    "get api": "get api",
    "status": "status shop",
    "history": "history shop",
    "wait": "wait shop",
    "explain": "explain shop",
    "explain -A": "explain -A -o csv",
    "check -A": "check -A",
    "delete api": "delete api shop --dry-run",
}
COMMANDS_FOR_DOCUMENTS = {
    "diff NAME": f"diff shop --from-file {inputs.DOCUMENT}",
    "add api": f"add api -n added --from-file {inputs.DOCUMENT} --dry-run",
    "update api": f"update api -n shop --from-file {inputs.DOCUMENT} --dry-run",
}


def collection_of(o: Json) -> str:
    if o["kind"] == "APIPolicy":
        return f"{OURS}/apipolicies"
    group = "/api/v1" if o["apiVersion"] == "v1" else OURS
    return f"{group}/namespaces/{o['metadata']['namespace']}/{PLURALS.get(o['kind'], o['kind'].lower() + 's')}"


def objects_of(folder: Folder, prefix: str) -> list[Json]:
    """Returns the objects in namespaces of their own. The APIs come last, after the ConfigMaps of their documents."""
    objects = []
    for o in sorted(folder.objects, key=lambda o: o["kind"] == "API"):
        ns = {} if o["kind"] == "APIPolicy" else {"namespace": f"{prefix}-{o['metadata'].get('namespace', 'shop')}"}
        if name := o.get("spec", {}).get("definition", {}).get("configmapName"):
            data = {"openapi.json": json.dumps(folder.documents[f"{name}.json"])}
            objects.append({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name} | ns, "data": data})
        objects.append(o | {"metadata": o["metadata"] | ns})
    return objects


class Bench:
    def __init__(self) -> None:
        self.plane = Plane()
        self.plane.skip_builds_and_pods()
        self.apis = self.plane.watch("API")
        self.limits = self.plane.watch("RateLimiting")
        self.apictl = str((self.process_of("api-svc") / "exe").readlink().with_name("apictl"))

    def process_of(self, service: str) -> Path:
        return Path(f"/proc/{self.plane.pids[service][0]}")

    def objects_create(self, objects: list[Json]) -> None:
        for ns in {o["metadata"].get("namespace") for o in objects} - {None}:
            self.plane.kube.request("POST", "/api/v1/namespaces", {"metadata": {"name": ns}})
        for o in objects:
            self.plane.kube.request("POST", collection_of(o), o)
        for o in objects:
            if o["kind"] == "API":
                self.apis.wait(f"{o['metadata']['namespace']}/{o['metadata']['name']}", "ready 1", 600)

    def rest_await(self, service: str, rest_s: float = 1) -> float:
        """Returns the service's CPU time once it has done almost nothing for rest_s."""
        before = -1.0
        while (now := self.plane.cpu_s(service)) - before > 0.001 * rest_s:
            before = now
            time.sleep(rest_s)
        return now

    def api_edit(self, ns: str, i: int) -> None:
        self.apis.wait(f"{ns}/shop", self.plane.edit("API", ns, "shop", {"timeoutSeconds": 10 + i}), 600)

    def plan_edit(self, ns: str, i: int) -> None:
        fact = self.plane.edit("RateLimiting", ns, "partner-7", {"requestCount": {"limit": 200 + i}})
        self.limits.wait(f"{ns}/partner-7", fact, 600)

    def edit_cost(self, service: str, edit: Callable[[str, int], None], ns: str) -> Cost:
        before, process = self.rest_await(service), self.process_of(service)
        (process / "clear_refs").write_text("5")  # resets the peak
        for i in range(EDITS):
            edit(ns, i)
        cpu_ms = 1000 * (self.rest_await(service) - before) / EDITS
        return Cost(cpu_ms, int(re.findall(r"VmHWM:\s*(\d+)", (process / "status").read_text())[0]) / 1000)

    def size_measure(self, dimension: Dimension, size: int) -> dict[str, Cost]:
        folder, prefix = dimension(size, False), f"{dimension.__name__}-{size}"
        objects = objects_of(folder, prefix)
        self.objects_create(objects)
        costs = {"api-svc, for an edit": self.edit_cost("api-svc", self.api_edit, f"{prefix}-shop")}
        if dimension is inputs.plans:
            costs["ratelimit-svc, for an edit"] = self.edit_cost("ratelimit-svc", self.plan_edit, f"{prefix}-shop")
        (TMP / inputs.DOCUMENT).write_text(json.dumps(folder.documents.get(inputs.DOCUMENT)))
        for title, arguments in (COMMANDS | (COMMANDS_FOR_DOCUMENTS if folder.documents else {})).items():
            command = [self.apictl, *arguments.split(), *([] if "-A" in arguments else [f"--namespace={prefix}-shop"])]
            costs[f"`apictl {title}`"] = min(command_cost(command, TMP) for _ in range(RUNS))
        for o in reversed(objects):
            self.plane.kube.request("DELETE", f"{collection_of(o)}/{o['metadata']['name']}")
        return costs


def main() -> int:
    known = {dimension.__name__: dimension for dimension in SIZES}
    if not set(sys.argv[2:]) <= set(known):
        sys.exit(f"the dimensions are {', '.join(known)}")
    bench, table = Bench(), Table()
    for name in sys.argv[2:] or known:
        size = SIZES[known[name]]
        table.add(name, size, *(bench.size_measure(known[name], n) for n in (size, 10 * size)))
    return table.exit_status


if __name__ == "__main__":
    os._exit(main())  # without waiting for the threads of watches

"""The services that alone.sh has started: their replicas, CPU quotas, CPU time and requests."""

import collections
import concurrent.futures
import hashlib
import http.server
import importlib
import json
import os
import pathlib
import re
import signal
import subprocess
import threading
import time
from collections.abc import Callable, Iterable
from typing import Any

alone: Any = importlib.import_module("alone")  # has no annotations
Object = dict[str, Any]
Request = tuple[str, str, str]  # service, verb, resource

TMP = pathlib.Path(os.environ["TMP"])
OURS = "/apis/wso2.com/v1alpha1"
SYSTEM = "/api/v1/namespaces/wso2-system"
PLURALS = {
    "API": "apis",
    "Security": "securities",
    "RateLimiting": "ratelimitings",
    "SharedGateway": "sharedgateways",
    "TargetEndpoint": "targetendpoints",
}
ISSUER = {"type": "JWT", "issuer": "https://idp.example", "audience": "shop"}  # its keys are found by OpenID discovery
OPERATION = "  /p%d:\n    get: {summary: One of many operations, parameters: [{name: q, in: query, schema: {type: string}}], responses: {default: {description: fine}}}\n"
PERIOD_US = 100_000


def until(what: str, is_done: Callable[[], object], limit_s: float = 900) -> None:
    end = time.monotonic() + limit_s
    while not is_done():
        if time.monotonic() > end:
            raise TimeoutError(what)
        time.sleep(0.2)


def document(name: str, size: int, version: int = 0, security: str | None = None) -> Object:
    """The data of a ConfigMap."""
    text = f"openapi: 3.0.0\ninfo: {{title: {name}, version: v{version}}}\nx-wso2-basePath: /{name}\nx-wso2-production-endpoints: {{urls: ['http://b.example']}}\n"
    text += f"security: [{{{security}: []}}]\n" if security else ""
    return {"a.yaml": text + "paths:\n" + "".join(OPERATION % i for i in range(size // len(OPERATION)))}


def ready_facts(obj: Object) -> list[str]:
    """For a Watch: "ready 3" once generation 3 is Ready, and nothing is left to reconcile."""
    conditions = alone.conditions(obj)
    is_settled = conditions.get("Ready") == "True" and "Reconciling" not in conditions
    return [f"ready {obj['status']['observedGeneration']}"] if is_settled else []


class FullRegistry(http.server.BaseHTTPRequestHandler):
    """Has every image, so that each document is compiled and none is built."""

    def do_HEAD(self) -> None:
        self.send_response_only(200)
        self.send_header("Docker-Content-Digest", "sha256:" + hashlib.sha256(self.path.encode()).hexdigest())
        self.end_headers()


class Quota:
    """A cgroup for one process: below the benchmark's own with cgroup v1, at the top with v2."""

    def __init__(self, pid: int, cores: float) -> None:
        groups = dict(line.split(":", 2)[1:] for line in pathlib.Path("/proc/self/cgroup").read_text().splitlines())
        v1 = next((path for names, path in groups.items() if "cpu" in names.split(",")), None)
        self.pid = pid
        self.home = pathlib.Path(f"/sys/fs/cgroup/cpu{v1}" if v1 else f"/sys/fs/cgroup{groups['']}")
        self.path = (self.home if v1 else pathlib.Path("/sys/fs/cgroup")) / f"apim-bench-{pid}"
        self.path.mkdir()
        if v1:
            (self.path / "cpu.cfs_period_us").write_text(str(PERIOD_US))
            (self.path / "cpu.cfs_quota_us").write_text(str(round(cores * PERIOD_US)))
        else:
            (self.path / "cpu.max").write_text(f"{round(cores * PERIOD_US)} {PERIOD_US}")

    def __enter__(self) -> None:
        (self.path / "cgroup.procs").write_text(str(self.pid))

    def __exit__(self, *_: object) -> None:
        if (self.path / "cgroup.procs").read_text():
            (self.home / "cgroup.procs").write_text(str(self.pid))
        self.path.rmdir()


class Plane:
    def __init__(self) -> None:
        started = alone.Alone()
        started.apis.connection.sock.shutdown(2)
        self.kube = started.kube
        self.pids: dict[str, list[int]] = {name: [pid] for name, pid in started.pids.items()}
        self.commands = {}
        for name in alone.SERVICES:
            process = pathlib.Path(f"/proc/{self.pids[name][0]}")
            variables = dict(entry.split("=", 1) for entry in (process / "environ").read_text().split("\0") if entry)
            self.commands[name] = ((process / "exe").readlink(), variables)
        self.audit = open(os.environ["AUDIT_LOG"], "rb")  # noqa: SIM115 read as it grows
        self.pool = concurrent.futures.ThreadPoolExecutor(8)

    # ---- objects ----

    def configure(self, **entries: str | None) -> None:
        self.kube.merge(f"{SYSTEM}/configmaps/controller-config", {"data": entries})

    def create(self, kind: str, ns: str, name: str, spec: Object) -> None:
        self.kube.request(
            "POST",
            f"{OURS}/namespaces/{ns}/{PLURALS[kind]}",
            {"apiVersion": "wso2.com/v1alpha1", "kind": kind, "metadata": {"name": name}, "spec": spec},
        )

    def edit(self, kind: str, ns: str, name: str, spec: Object) -> str:
        """Returns the fact of ready_facts that ends the edit."""
        return f"ready {self.kube.merge(f'{OURS}/namespaces/{ns}/{PLURALS[kind]}/{name}', {'spec': spec})['metadata']['generation']}"

    def put_document(self, ns: str, name: str, data: Object) -> None:
        self.kube.apply(
            f"/api/v1/namespaces/{ns}/configmaps/{name}",
            {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}, "data": data},
        )

    def watch(self, kind: str) -> Any:
        return alone.Watch(self.kube, f"{OURS}/{PLURALS[kind]}", ready_facts)

    def each(self, do: Callable[[Any], Any], items: Iterable[Any]) -> list[Any]:
        return list(self.pool.map(do, items))

    def skip_builds_and_pods(self) -> Any:
        """Every image exists, and every Deployment is available at once. Returns the watch of Deployments, whose facts are generations."""
        registry = http.server.ThreadingHTTPServer(("127.0.0.1", 0), FullRegistry)
        threading.Thread(target=registry.serve_forever, daemon=True).start()
        self.configure(
            dockerRegistry=f"http://127.0.0.1:{registry.server_port}/gateways",
            buildNamespace="wso2-builds",
            operatorMode="clusterIP",
        )  # there are too few node ports
        controller = concurrent.futures.ThreadPoolExecutor(4)

        def roll_out(deployment: Object) -> list[str]:
            meta, n = deployment["metadata"], deployment["spec"]["replicas"]
            if deployment["status"].get("observedGeneration") != meta["generation"]:
                controller.submit(
                    self.kube.merge,
                    f"/apis/apps/v1/namespaces/{meta['namespace']}/deployments/{meta['name']}/status",
                    {
                        "status": {
                            "observedGeneration": meta["generation"],
                            "replicas": n,
                            "updatedReplicas": n,
                            "readyReplicas": n,
                            "availableReplicas": n,
                            "conditions": [
                                {"type": "Progressing", "status": "True", "reason": "NewReplicaSetAvailable"}
                            ],
                        }
                    },
                )
            return [str(meta["generation"])]

        return alone.Watch(self.kube, "/apis/apps/v1/deployments", roll_out)

    # ---- processes ----

    def scale(self, service: str, replicas: int) -> None:
        program, variables = self.commands[service]
        pids = self.pids[service]
        while len(pids) > replicas:
            os.kill(pids.pop(), signal.SIGKILL)
        while len(pids) < replicas:
            with open(TMP / f"{service}.log", "ab") as log:
                pids.append(
                    subprocess.Popen(
                        [program],
                        env=variables | {"POD_NAME": f"{service}-{len(pids)}"},
                        stderr=log,
                        preexec_fn=alone.die_with_us,
                    ).pid
                )

    def restart(self) -> None:
        for service in alone.SERVICES:
            self.scale(service, 0)
            (TMP / f"{service}.log").write_text("")
            self.scale(service, 1)

    # ---- counters ----

    def cpu_s(self, program: str) -> float:
        """Of all its replicas. The number is that of the kernel's CPU clock of a process."""
        return sum(time.clock_gettime(~pid << 3 | 2) for pid in self.pids[program])

    def memory_mb(self, program: str) -> float:
        return (
            sum(
                int(re.findall(r"Pss:\s+(\d+)", pathlib.Path(f"/proc/{pid}/smaps_rollup").read_text())[0])
                for pid in self.pids[program]
            )
            / 1000
        )

    def logged(self, service: str, message: str) -> int:
        return (TMP / f"{service}.log").read_text().count(f"msg={message} ")

    def requests(self) -> collections.Counter[Request]:
        """Of the five services, since the last call."""
        found: collections.Counter[Request] = collections.Counter()
        for line in self.audit:
            if not line.endswith(b"\n"):
                self.audit.seek(-len(line), os.SEEK_CUR)
                break
            entry = json.loads(line)
            service, what = entry["user"]["username"].split(":")[-1], entry.get("objectRef", {})
            if service != "watcher":
                found[service, entry["verb"], what.get("resource", "") + "/status" * ("subresource" in what)] += 1
        return found


def run(main: Callable[[], None]) -> None:
    """Ends without waiting for the threads of pools and watches."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    main()
    print(f"load average: {os.getloadavg()[1]:.1f}", flush=True)
    os._exit(0)

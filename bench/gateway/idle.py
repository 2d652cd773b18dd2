#!/usr/bin/env python3
"""Measures idle gateways and an idle operator beside those of an earlier checkout.

Both checkouts must be built, with deploy/local/build.sh too."""

import argparse
import contextlib
import functools
import http.client
import json
import pathlib
import random
import re
import sched
import signal
import ssl
import subprocess
import sys
import tempfile
import time

import yaml

import bench
import credentials

sys.path.append(str(bench.ROOT / "tests/conformance"))
from support.backend import NameServer  # noqa: E402
from support.world import wait  # noqa: E402

WORKERS = 2  # of the shipped CPU limit
MEMORY_MIB = 128  # the shipped limit
GATEWAY_PLAN = "tests/golden/api-svc/image-provided/plan.json"  # contains a gateway's probes
PATH = "/bench/v1/r0/items/1"
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE


def cpu_ns(pids):
    """Of these processes and their descendants."""
    return sum(
        int((thread / "schedstat").read_text().split()[0])
        for root in pids
        for pid in bench.children(root)
        for thread in pathlib.Path(f"/proc/{pid}/task").iterdir()
    )


def memory_mib(pids):
    """Returns the anonymous and shared memory of these processes and their descendants, with their page tables."""
    text = "".join(
        pathlib.Path(f"/proc/{pid}/{name}").read_text()
        for root in pids
        for pid in bench.children(root)
        for name in ("smaps_rollup", "status")
    )
    return sum(map(int, re.findall(r"^(?:Pss_Anon|Pss_Shmem|VmPTE):\s+(\d+)", text, re.MULTILINE))) / 1024


def server_stop(server):
    server.process.terminate()
    server.process.wait()


def get(connection, path, headers):
    connection.request("GET", path, headers=headers)
    response = connection.getresponse()
    text = response.read()
    assert response.status == 200, (path, response.status, text)


def connect(port, scheme):
    if scheme == "HTTPS":
        return http.client.HTTPSConnection("127.0.0.1", port, context=TLS)
    return http.client.HTTPConnection("127.0.0.1", port)


def probes_of(container, http_port, https_port):
    """Returns the period and the function of each probe that the kubelet sends to a running container."""

    def send(request):
        scheme = request.get("scheme", "HTTP")
        with contextlib.closing(connect(https_port if scheme == "HTTPS" else http_port, scheme)) as connection:
            get(connection, request["path"], {"Connection": "close"})

    probes = [container[name] for name in ("readinessProbe", "livenessProbe") if name in container]
    return [(probe["periodSeconds"], functools.partial(send, probe["httpGet"])) for probe in probes]


def containers_of(objects):
    return [
        c
        for o in objects
        if o and o["kind"] in ("Deployment", "StatefulSet")
        for c in o["spec"]["template"]["spec"]["containers"]
    ]


class Proxy:
    """A running gateway that has served one call for each token."""

    def __init__(self, server, https_port, tokens, probes):
        self.pid, self.probes = server.process.pid, probes
        connection = connect(https_port, "HTTPS")
        for token in tokens:
            get(connection, PATH, {"Authorization": token})
        connection.close()


def repeat(actions, seconds):
    """Runs each pair of a period and a function, beginning at a random point of its period."""
    plan = sched.scheduler()
    for period_s, action in actions:
        phase = random.random()
        for turn in range(int(seconds / period_s)):
            plan.enter((turn + phase) * period_s, 0, action)
    plan.enter(seconds, 0, lambda: None)
    plan.run()


def millicores(o, groups, actions):
    """Measures each group of processes during the same seconds."""
    repeat(actions, o.settle)
    before, since = {name: cpu_ns(pids) for name, pids in groups.items()}, time.monotonic()
    repeat(actions, o.seconds)
    return {name: (cpu_ns(pids) - before[name]) / 1e6 / (time.monotonic() - since) for name, pids in groups.items()}


class Installation:
    """The operator, the bus, the portal and the gateways of one checkout."""

    def __init__(self, stack, checkout, work, backend, names):
        self.work, self.backend, self.names, self.programs = work, backend, names, checkout / "build/release"
        self.checkout = checkout
        self.gateway_container = containers_of(
            child["body"] for child in json.loads((checkout / GATEWAY_PLAN).read_text())["apply"]
        )[0]
        self.process = stack.enter_context(
            subprocess.Popen(
                ["tests/integration/support/with-apiserver.sh", bench.HERE / "installation.sh"],
                cwd=checkout,
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
            )
        )

    @functools.cached_property
    def parts(self):
        """Waits for the start."""
        return json.loads(
            self.process.stdout.readline() or sys.exit(f"{self.checkout}: the bus or the portal did not start")
        )

    def probes(self):
        files = [
            file
            for folder in ("controller-artifacts", "api-portal")
            for file in (self.checkout / "deploy" / folder).glob("*.yaml")
        ]
        manifests = {c["name"]: c for file in files for c in containers_of(yaml.safe_load_all(file.read_text()))}
        return [
            probe for c in self.parts["containers"] for probe in probes_of(manifests[c["name"]], c["port"], c["port"])
        ]

    def gateway(self, stack, tokens, has_quota):
        name = f"gateway-{len(self.names.names)}"
        self.names.names[f"{name}.test"] = ["127.0.0.1"]
        contract = bench.make_contract(
            self.work, name, self.programs, self.backend, 10, unit="year" if has_quota else "min"
        )
        env = bench.settings_of(self.work, self.programs, name, contract, WORKERS) | {
            "GATEWAY_TLS_DIR": str(self.work / "tls"),
            "GATEWAY_RESOLV_CONF": str(self.work / "resolv.conf"),
            "GATEWAY_MEMORY_MIB": str(MEMORY_MIB),
        }
        env |= self.parts["variables"] | {
            "GATEWAY_REPLICAS": f"{name}.test",
            "GATEWAY_REPLICAS_ADDRESS": "127.0.0.1",
            "GATEWAY_REPLICAS_PORT": str(bench.free_port()),
            "GATEWAY_USAGE_API": f"default/{name}",
        }
        server = bench.Server(
            [self.programs / "bin/gateway"], int(env["GATEWAY_HTTP_PORT"]), self.work / f"{name}.log", env
        )
        stack.callback(server_stop, server)
        wait(name, lambda: bench.answers(server.port, "/health"))
        stack.callback(connections_check, int(env["GATEWAY_METRICS_PORT"]))
        https = int(env["GATEWAY_HTTPS_PORT"])
        return Proxy(server, https, tokens, probes_of(self.gateway_container, int(env["GATEWAY_METRICS_PORT"]), https))


def connections_check(metrics_port):
    """A gateway without its bus or portal would do other work."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", metrics_port)) as connection:
        connection.request("GET", "/metrics")
        metrics = dict(line.rsplit(" ", 1) for line in connection.getresponse().read().decode().splitlines())
    assert metrics["gateway_quota_store_up"] == "1" and int(metrics["gateway_portal_list_age_seconds"]) <= 15, metrics


def idle_print(o, old, new, tokens):
    kinds = {"gateway": False, "gateway with quotas": True}
    total = "operator, bus and portal"
    groups, actions = {}, []
    with contextlib.ExitStack() as stack:
        for side in (old, new):
            for name, has_quota in kinds.items():
                gateway = side.gateway(stack, tokens, has_quota)
                groups[side, name] = [gateway.pid]
                actions += gateway.probes
            for container in side.parts["containers"]:
                for name in (total, container["name"]):
                    groups.setdefault((side, name), []).append(container["pid"])
            actions += side.probes()
        cpu = millicores(o, groups, actions)
        rows = {f"{name}, MiB": [memory_mib(groups[side, name]) for side in (old, new)] for name in kinds}
    rows |= {f"{name}, millicores": [cpu[old, name], cpu[new, name]] for _, name in groups}
    print(f"| Idle | {old.checkout.name} | This checkout | Ratio |\n|---|---|---|---|")
    for title, (before, after) in rows.items():
        print(f"| {title} | {before:.2f} | {after:.2f} | {after / before:.2f} |")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old", type=pathlib.Path, help="the earlier checkout")
    parser.add_argument("--seconds", type=int, default=60, help="of each measurement")
    parser.add_argument("--settle", type=int, default=20, help="seconds before the measurement")
    o = parser.parse_args()
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the servers are stopped
    credentials.TOKENS = 20
    with contextlib.ExitStack() as stack:
        work = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        tokens = [line.split(": ")[1] for line in credentials.make_tokens(work).read_text().splitlines()]
        (work / "tls").mkdir()
        subprocess.run(
            "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=bench -keyout tls.key -out tls.crt".split(),
            cwd=work / "tls",
            check=True,
            capture_output=True,
        )
        names = NameServer({})
        (work / "resolv.conf").write_text(f"nameserver 127.0.0.1:{names.port}\n")
        backend = bench.nginx(work, "backend", "", f"location / {{ return 200 '{bench.BODY}'; }}")
        stack.callback(server_stop, backend)
        old, new = (
            Installation(stack, checkout, work, backend.port, names) for checkout in (o.old.resolve(), bench.ROOT)
        )
        idle_print(o, old, new, tokens)


if __name__ == "__main__":
    main()

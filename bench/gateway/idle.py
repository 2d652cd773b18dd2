#!/usr/bin/env python3
"""CPU time of idle gateways beside those of an earlier checkout, and of gateways with few calls beside plain nginx.

Both checkouts must be built, with deploy/local/build.sh too. Prints the figures for bench/results/gateway.md."""
import argparse
import contextlib
import functools
import http.client
import json
import os
import pathlib
import random
import sched
import signal
import ssl
import subprocess
import sys
import tempfile
import time

import bench
import credentials

sys.path.append(str(bench.ROOT / "tests/conformance"))
from support.backend import NameServer  # noqa: E402
from support.world import wait  # noqa: E402

CALLS_PER_S = 20
PROBE_S = 5  # the kubelet's readiness probe
WORKERS = 2  # of the shipped CPU limit
SETTLE_S = 10
PATH = "/bench/v1/r0/items/1"
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE


def cpu_ns(pids):
    """Of these processes and their descendants."""
    return sum(int((thread / "schedstat").read_text().split()[0])
               for root in pids for pid in bench.children(root) for thread in pathlib.Path(f"/proc/{pid}/task").iterdir())


def server_stop(server):
    server.process.terminate()
    server.process.wait()


class Client:
    def __init__(self, port, tokens):
        self.port, self.tokens = port, tokens
        self.kept = self.connect()

    def connect(self):
        return http.client.HTTPSConnection("127.0.0.1", self.port, context=TLS)

    def get(self, connection, path, headers):
        connection.request("GET", path, headers=headers)
        response = connection.getresponse()
        text = response.read()
        assert response.status == 200, (response.status, text)

    def call(self):
        self.get(self.kept, PATH, {"Authorization": random.choice(self.tokens)})

    def probe(self):
        with contextlib.closing(self.connect()) as connection:
            self.get(connection, "/health", {})


def millicores(groups, seconds, probed=(), called=()):
    """Of each group of processes, during the same seconds."""
    def load(duration_s):
        plan = sched.scheduler()
        for actions, period_s in (([c.probe for c in probed], PROBE_S), ([c.call for c in called], 1 / CALLS_PER_S)):
            for turn in range(round(duration_s / period_s)):
                for i, action in enumerate(random.sample(actions, len(actions))):
                    plan.enter((turn + i / len(actions)) * period_s, 0, action)
        plan.enter(duration_s, 0, lambda: None)
        plan.run()
    load(SETTLE_S)
    before, since = {name: cpu_ns(pids) for name, pids in groups.items()}, time.monotonic()
    load(seconds)
    return {name: (cpu_ns(pids) - before[name]) / 1e6 / (time.monotonic() - since) for name, pids in groups.items()}


class Installation:
    """The bus, the portal and the gateways of one checkout."""

    def __init__(self, stack, checkout, work, backend, names):
        self.work, self.backend, self.names, self.programs = work, backend, names, checkout / "build/release"
        self.commit = subprocess.check_output(["git", "rev-parse", "--short=8", "HEAD"], cwd=checkout, text=True).strip()
        self.process = stack.enter_context(subprocess.Popen(["tests/integration/support/with-apiserver.sh", bench.HERE / "installation.sh"],
                                                            cwd=checkout, stdin=subprocess.PIPE, stdout=subprocess.PIPE))

    @functools.cached_property
    def parts(self):
        """Waits for the start."""
        return json.loads(self.process.stdout.readline() or sys.exit(f"{self.commit}: the bus or the portal did not start"))

    def gateway(self, stack, tokens, has_quota, is_installed=True):
        name = f"gateway-{len(self.names.names)}"
        self.names.names[f"{name}.test"] = ["127.0.0.1"]
        contract = bench.make_contract(self.work, name, self.programs, self.backend, 10, limits=has_quota)
        env = bench.settings_of(self.work, self.programs, name, contract, WORKERS) | {
            "GATEWAY_TLS_DIR": str(self.work / "tls"), "GATEWAY_RESOLV_CONF": str(self.work / "resolv.conf")}
        if is_installed:
            env |= self.parts["variables"] | {"GATEWAY_REPLICAS": f"{name}.test", "GATEWAY_REPLICAS_ADDRESS": "127.0.0.1",
                                              "GATEWAY_REPLICAS_PORT": str(bench.free_port()), "GATEWAY_USAGE_API": f"default/{name}"}
        server = bench.Server([self.programs / "bin/gateway"], int(env["GATEWAY_HTTP_PORT"]), self.work / f"{name}.log", env)
        stack.callback(server_stop, server)
        wait(name, lambda: bench.answers(server.port, "/health"))
        if is_installed:
            stack.callback(connections_check, int(env["GATEWAY_METRICS_PORT"]))
        client = Client(int(env["GATEWAY_HTTPS_PORT"]), tokens)
        for token in tokens:
            client.get(client.kept, PATH, {"Authorization": token})
        client.kept.close()
        return server.process.pid, client


def connections_check(metrics_port):
    """A gateway without its bus or portal would do other work."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", metrics_port)) as connection:
        connection.request("GET", "/metrics")
        metrics = dict(line.rsplit(" ", 1) for line in connection.getresponse().read().decode().splitlines())
    assert metrics["gateway_quota_store_up"] == "1" and int(metrics["gateway_portal_list_age_seconds"]) <= 15, metrics


def plain_proxy(stack, work, backend, tokens, access_log):
    run, port, https = pathlib.Path(tempfile.mkdtemp(dir=work)), bench.free_port(), bench.free_port()
    tls = f"listen 127.0.0.1:{https} ssl; ssl_protocols TLSv1.3; ssl_certificate {work}/tls/tls.crt; ssl_certificate_key {work}/tls/tls.key;"
    conf = bench.NGINX_CONF.format(run=run, port=port, http=bench.upstream(backend), server=tls + bench.PROXIED, access_log=access_log,
                                   user="user root;" if os.getuid() == 0 else "")
    (run / "nginx.conf").write_text(conf.replace("worker_processes 1", f"worker_processes {WORKERS}"))
    server = bench.Server([bench.NGINX, "-e", "stderr", "-p", run, "-c", run / "nginx.conf"], port, run / "log")
    stack.callback(server_stop, server)
    wait("nginx", lambda: bench.answers(port, "/health"))
    return server.process.pid, Client(https, tokens)


def idle_print(o, sides, tokens):
    shared = {(side, part): side.parts[part] for side in sides for part in ("bus", "portal")}
    without = millicores(shared, o.seconds)
    with contextlib.ExitStack() as stack:
        gateways = {side: dict(side.gateway(stack, tokens, has_quota=True) for _ in range(o.gateways)) for side in sides}
        found = millicores(shared | gateways, o.seconds, probed=[client for side in sides for client in gateways[side].values()])
    rows = [[found[side], *(found[side, part] - without[side, part] for part in ("bus", "portal"))] for side in sides]
    print("| Idle, millicores for each gateway | Gateway | Bus | Portal | Sum | Ratio |\n|---|---|---|---|---|---|")
    for side, row in zip(sides, rows, strict=True):
        print(f"| {side.commit} |", *(f"{n / o.gateways:.2f} |" for n in (*row, sum(row))), f"{sum(row) / sum(rows[0]):.2f} |")


def calls_print(o, old, new, tokens):
    with contextlib.ExitStack() as stack:
        servers = {
            "plain nginx with its access log": plain_proxy(stack, new.work, new.backend, tokens, "/dev/stdout"),
            "plain nginx without a log": plain_proxy(stack, new.work, new.backend, tokens, "off"),
            "gateway, without portal and bus": new.gateway(stack, tokens, has_quota=False, is_installed=False),
            "gateway, with portal and usage": new.gateway(stack, tokens, has_quota=False),
            "gateway, with stored quotas too": new.gateway(stack, tokens, has_quota=True),
            f"{old.commit}, with portal and usage": old.gateway(stack, tokens, has_quota=False),
            f"{old.commit}, with stored quotas too": old.gateway(stack, tokens, has_quota=True)}
        clients = [client for _, client in servers.values()]
        found = millicores({name: [pid] for name, (pid, _) in servers.items()}, o.seconds, probed=clients, called=clients)
    logged, silent, *_ = found.values()
    print(f"\n| {CALLS_PER_S} calls a second | Millicores | To nginx with log | To nginx without |\n|---|---|---|---|")
    for name, n in found.items():
        print(f"| {name} | {n:.2f} | {n / logged:.2f} | {n / silent:.2f} |")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old", type=pathlib.Path, help="the earlier checkout")
    parser.add_argument("--seconds", type=int, default=60, help="of each measurement")
    parser.add_argument("--gateways", type=int, default=10, help="idle ones of each checkout")
    o = parser.parse_args()
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the servers are stopped
    credentials.TOKENS = 20
    with contextlib.ExitStack() as stack:
        work = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        tokens = [line.split(": ")[1] for line in credentials.make_tokens(work).read_text().splitlines()]
        (work / "tls").mkdir()
        subprocess.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=bench -keyout tls.key -out tls.crt".split(),
                       cwd=work / "tls", check=True, capture_output=True)
        names = NameServer({})
        (work / "resolv.conf").write_text(f"nameserver 127.0.0.1:{names.port}\n")
        backend = bench.nginx(work, "backend", "", f"location / {{ return 200 '{bench.BODY}'; }}")
        stack.callback(server_stop, backend)
        old, new = (Installation(stack, checkout, work, backend.port, names) for checkout in (o.old.resolve(), bench.ROOT))
        idle_print(o, (old, new), tokens)
        calls_print(o, old, new, tokens)
    print(f"\n{os.cpu_count()} processors, load average {os.getloadavg()[1]:.1f}.")


if __name__ == "__main__":
    main()

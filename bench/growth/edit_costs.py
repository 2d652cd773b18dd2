"""Measures what an edit costs api-svc beside many certificates or consumers, and how soon a served edit is Ready.

Started by `bench/control-plane/alone.sh edits [certificates] [consumers] [ready]`. No image is built, and no pod runs.
"""

import base64
import hashlib
import http.server
import json
import os
import statistics
import subprocess
import sys
import threading
import time

import inputs
from edits import Bench, collection_of
from inputs import Json
from plane import OURS, TMP, alone, until

HOSTS, CONSUMERS, ROUTES = 10, 2000, 12  # the usual sizes
MEMBERS, SECURITIES = 15, 4
MAX_CERTIFICATES_RATIO = 1.5
READY_RUNS = 20
TIMEOUT_S = 180
POD_ADDRESS = ("127.97.97.1", 9797)


def openssl(command: str) -> bytes:
    return subprocess.run(["openssl", *command.split()], cwd=TMP, capture_output=True, check=True).stdout


def tls_secret(name: str, host: str) -> Json:
    """Returns a Secret with an RSA key, and a chain of two certificates."""
    leaf = openssl(f"req -x509 -key key -CA ca -CAkey key -subj /CN={name} -days 90 -addext subjectAltName=DNS:{host}")
    files = {"tls.crt": leaf + (TMP / "ca").read_bytes(), "tls.key": (TMP / "key").read_bytes()}
    data = {entry: base64.b64encode(contents).decode() for entry, contents in files.items()}
    return {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "data": data}


def consumers_of(security: str, n: int) -> list[Json]:
    names = (f"{security}-customer-{i}" for i in range(n))
    return [{"name": name, "keySha256": [hashlib.sha256(name.encode()).hexdigest()]} for name in names]


class Pod(http.server.BaseHTTPRequestHandler):
    """Simulates a gateway's pod that reports its revision."""

    revision = ""

    def do_GET(self) -> None:
        self.send_response_only(200)
        self.end_headers()
        self.wfile.write(json.dumps({"revision": Pod.revision, "credentials": {}, "files": {}}).encode())


class EditBench(Bench):
    def __init__(self) -> None:
        super().__init__()
        self.gateways = self.plane.watch("SharedGateway")
        self.securities = self.plane.watch("Security")

    def namespace_fill(self, ns: str, objects: list[Json]) -> None:
        self.plane.kube.request("POST", "/api/v1/namespaces", {"metadata": {"name": ns}})
        for o in objects:
            self.plane.kube.request("POST", collection_of(o | {"metadata": {"namespace": ns}}), o)

    def members_are_built(self, ns: str) -> bool:
        apis = self.plane.kube.request("GET", f"{OURS}/namespaces/{ns}/apis")["items"]
        return all(alone.conditions(api).get("Built") == "True" for api in apis)

    def gateway_edit(self, ns: str, i: int) -> None:
        fact = self.plane.edit("SharedGateway", ns, "edge", {"autoscaling": {"maxReplicas": 10 + i}})
        self.gateways.wait(f"{ns}/edge", fact, TIMEOUT_S)

    def gateway_edit_ms(self, n_hosts: int, has_one_certificate: bool) -> float:
        ns = f"hosts-{n_hosts}-{'one' if has_one_certificate else 'own'}"
        hosts = [
            {"name": f"h{i}.shop.example", "tlsSecretName": "all" if has_one_certificate else f"tls{i}"}
            for i in range(n_hosts)
        ]
        secrets = (
            [tls_secret("all", "*.shop.example")]
            if has_one_certificate
            else [tls_secret(host["tlsSecretName"], host["name"]) for host in hosts]
        )
        self.namespace_fill(ns, [*secrets, inputs.manifest("SharedGateway", "edge", {"hosts": hosts})])
        self.gateways.wait(f"{ns}/edge", "ready 1", TIMEOUT_S)
        return self.edit_cost("api-svc", self.gateway_edit, ns).cpu_ms

    def certificates_print(self) -> bool:
        """Returns whether the goal is met."""
        openssl("genrsa -out key 2048")
        openssl("req -x509 -key key -subj /CN=ca -days 900 -out ca")
        print("| Hosts | An edit with one certificate | With one for each host | Ratio |\n|---|---|---|---|")
        ratios = []
        for n in (HOSTS, 10 * HOSTS):
            one, own = (self.gateway_edit_ms(n, has_one_certificate) for has_one_certificate in (True, False))
            ratios.append(own / one)
            print(f"| {n} | {one:,.0f} ms | {own:,.0f} ms | {own / one:.2f} |", flush=True)
        return max(ratios) <= MAX_CERTIFICATES_RATIO

    def key_removal_ms(self, n_consumers: int) -> float:
        names, each = [f"keys{i}" for i in range(SECURITIES)], n_consumers // SECURITIES

        def key_remove(ns: str, i: int) -> None:
            fact = self.plane.edit("Security", ns, names[0], {"consumers": consumers_of(names[0], each - 1 - i)})
            self.securities.wait(f"{ns}/{names[0]}", fact, TIMEOUT_S)
            self.rest_await("api-svc", 3)  # the gateway annotates its pods again after two seconds

        securities = [
            inputs.manifest("Security", name, {"type": "apiKey", "consumers": consumers_of(name, each)})
            for name in names
        ]
        members = [
            inputs.api(name, sharedGateway="edge", basePath=f"/{name}", security=names, routes=[{"path": "/*"}])
            for name in inputs.names(MEMBERS)
        ]
        ns = f"consumers-{n_consumers}"
        self.namespace_fill(ns, [inputs.manifest("SharedGateway", "edge", {"replicas": 0}), *securities, *members])
        until("the members are built", lambda: self.members_are_built(ns), TIMEOUT_S)
        self.rest_await("api-svc", 3)
        return self.edit_cost("api-svc", key_remove, ns).cpu_ms

    def consumers_print(self) -> None:
        print(f"| Consumers of {MEMBERS} members | Removing one key |\n|---|---|")
        for n in (CONSUMERS, 10 * CONSUMERS):
            print(f"| {n:,} | {self.key_removal_ms(n):,.0f} ms |", flush=True)

    def pod_create(self, ns: str) -> str:
        """Creates a ready pod of the API "shop", and returns the path of the Secret with its settings."""
        kube, pods = self.plane.kube, f"/api/v1/namespaces/{ns}/pods"
        template = kube.request("GET", f"/apis/apps/v1/namespaces/{ns}/deployments/shop")["spec"]["template"]
        kube.request("POST", pods, template | {"metadata": template["metadata"] | {"name": "shop"}})
        status = {"podIP": POD_ADDRESS[0], "conditions": [{"type": "Ready", "status": "True"}]}
        kube.merge(f"{pods}/shop/status", {"status": status})
        volume = next(v for v in template["spec"]["volumes"] if v["name"] == "stage")
        return f"/api/v1/namespaces/{ns}/secrets/{volume['secret']['secretName']}"

    def ready_delay_s(self, ns: str, secret: str, run: int) -> float:
        """The runs begin to serve the edit at evenly spaced points within a second."""
        fact = self.plane.edit("API", ns, "shop", {"timeoutSeconds": 10 + run})
        until("the edit is offered", lambda: "candidate.revision" in self.plane.kube.request("GET", secret)["data"])
        revision = self.plane.kube.request("GET", secret)["data"]["candidate.revision"]
        time.sleep(0.3 + run / READY_RUNS)
        Pod.revision, served_at = base64.b64decode(revision).decode(), time.monotonic()
        return float(self.apis.wait(f"{ns}/shop", fact, TIMEOUT_S) - served_at)

    def ready_print(self) -> None:
        threading.Thread(target=http.server.HTTPServer(POD_ADDRESS, Pod).serve_forever, daemon=True).start()
        print("| Routes | From a served edit until `Ready`, median | Longest |\n|---|---|---|")
        for n in (ROUTES, 10 * ROUTES):
            ns = f"ready-{n}"
            self.namespace_fill(ns, [inputs.api(routes=[{"path": f"/r{i}/*", "open": True} for i in range(n)])])
            self.apis.wait(f"{ns}/shop", "ready 1", TIMEOUT_S)
            secret = self.pod_create(ns)
            delays = [self.ready_delay_s(ns, secret, run) for run in range(READY_RUNS)]
            print(f"| {n} | {statistics.median(delays):.2f} s | {max(delays):.2f} s |", flush=True)


def main() -> int:
    known = ["certificates", "consumers", "ready"]
    sections = sys.argv[2:] or known
    if not set(sections) <= set(known):
        sys.exit(f"the sections are {', '.join(known)}")
    bench = EditBench()
    is_met = "certificates" not in sections or bench.certificates_print()
    print()
    if "consumers" in sections:
        bench.consumers_print()
    print()
    if "ready" in sections:
        bench.ready_print()
    sys.stdout.flush()
    return 0 if is_met else 1


if __name__ == "__main__":
    os._exit(main())  # without waiting for the threads of watches

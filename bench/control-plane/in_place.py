"""Measures edits of settings in running gateways, and prints tables. in_place.sh runs it.

latency  from an edit until all three pods serve it. Beside it: a file of three plain nginx pods, whose Secret is patched and
         which are annotated by hand; and a header of an HTTPRoute in one pod of Traefik.
streams  edits under load. Before each, one stream of each kind is opened, and all stay open to the end.

The backends run in this process. rateLimitHeaders of the operator's configuration is on meanwhile.
"""
import argparse
import base64
import http.client
import json
import signal
import statistics
import subprocess
import sys
import threading
import time
from collections import defaultdict
from collections.abc import Callable

from by_hand import UNVERIFIED, Object, status_of, until
from kube import conditions
from open_streams import OPENERS, PORT, Backend, Stream, count_alive
from run import Bench, kubectl, machine

PODS = 3
LIMIT = 10_000_000
BY_HAND = "a Secret patched and its pods annotated by hand"
FILE_SERVER = """daemon off; master_process off; pid /tmp/pid; events {}
http { access_log off; client_body_temp_path /tmp; proxy_temp_path /tmp; fastcgi_temp_path /tmp; uwsgi_temp_path /tmp; scgi_temp_path /tmp;
       server { listen 8080; root /files; } }"""
Connection = http.client.HTTPConnection
Check = Callable[[Connection], bool]  # whether the pod serves the edit


def get(connection: Connection, path: str, password: str = "") -> tuple[http.client.HTTPResponse, str]:
    login = base64.b64encode(f"user:{password}".encode()).decode()
    connection.request("GET", path, headers={"Authorization": f"Basic {login}"} if password else {})
    response = connection.getresponse()
    return response, response.read().decode()


def has_header(path: str, name: str, value: int) -> Check:
    return lambda connection: get(connection, path)[0].getheader(name) == str(value)


def await_all(connections: list[Connection], serves: Check) -> float:
    waiting = list(connections)

    def all_serve() -> bool:
        while waiting and serves(waiting[-1]):
            waiting.pop()
        return not waiting
    return until("all pods serve the edit", all_serve, 120)


class Edits(Bench):
    """There is one API for each kind of stream. That of events has three pods, and also takes the ordinary calls."""

    def __init__(self, args: argparse.Namespace):
        super().__init__(args.runs)
        self.args = args
        self.core = f"/api/v1/namespaces/{self.ns}"
        self.backends = [Backend(args.address), Backend(args.address)]
        self.api_watch = self.watch(self.apis, lambda _: [])
        self.pod_watch = self.watch(f"{self.core}/pods", lambda _: [])
        self.certificate = subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=gateway", "-keyout", "-"],
                                          capture_output=True, text=True, check=True).stdout

    def put(self, version: str, kind: str, name: str, **members: object) -> None:
        plural = "securities" if kind == "Security" else f"{kind.lower()}s"
        self.kube.apply(f"/{'api' if version == 'v1' else 'apis'}/{version}/namespaces/{self.ns}/{plural}/{name}",
                        {"apiVersion": version, "kind": kind, "metadata": {"name": name}, **members})

    def pods(self, app: str) -> list[Object]:
        return [p for p in list(self.pod_watch.last.values()) if p and p["metadata"]["labels"].get("app") == app]

    def addresses(self, app: str) -> list[str]:
        return [p["status"]["podIP"] for p in self.pods(app) if conditions(p).get("Ready") == "True"]

    def settled_revision(self, name: str) -> str | None:
        api = self.api_watch.last.get(f"{self.ns}/{name}") or {}
        return api["status"]["revision"] if conditions(api).get("Ready") == "True" and "Reconciling" not in conditions(api) else None

    def weights(self, name: str, n: int) -> list[Object]:
        return [{"url": f"http://{self.args.address}:{b.ports[name]}{'/grpc' * (name == 'grpc')}", "weight": n + 1 if i == n % 2 else 0}
                for i, b in enumerate(self.backends)]

    def gateway_create(self, name: str) -> None:
        operation = {"responses": {"200": {"description": "fine"}}, "x-wso2-disable-security": True}
        paths = {"/echo": {"get": operation, "post": operation}, "/events": {"get": operation},
                 "/secured": {"get": {"responses": operation["responses"], "security": [{"staff": []}]}}}
        self.put_map(name, json.dumps({"openapi": "3.0.0", "info": {"title": name, "version": "1"}, "paths": paths}))
        self.edit_limit(0, name)
        self.put("wso2.com/v1alpha1", "API", name, spec={
            "definition": {"configmapName": name}, "basePath": f"/{name}", "backends": self.weights(name, 0), "rateLimits": [name],
            "replicas": PODS if name == "events" else 1, "autoscaling": {"maxReplicas": PODS if name == "events" else 1},
            "tlsSecretName": "tls", "timeoutSeconds": 300})

    def set_up(self) -> None:
        at = self.certificate.index("-----BEGIN CERTIFICATE")
        self.put("v1", "Secret", "tls", stringData={"tls.key": self.certificate[:at], "tls.crt": self.certificate[at:]})
        self.edit_password(0)
        self.put("wso2.com/v1alpha1", "Security", "staff", spec={"type": "basic", "securityConfig": [{"credentials": "user"}]})
        for name in OPENERS:
            self.gateway_create(name)
        until("the gateways are ready", lambda: all(map(self.settled_revision, OPENERS)), 300)

    def set_up_others(self) -> None:
        """The file servers are the nginx of the gateway's image."""
        self.edit_file(0)
        self.put("apps/v1", "Deployment", "files", spec={"replicas": PODS, "selector": {"matchLabels": {"app": "files"}}, "template": {
            "metadata": {"labels": {"app": "files"}},
            "spec": {"volumes": [{"name": "files", "secret": {"secretName": "files"}}, {"name": "tmp", "emptyDir": {}}], "containers": [{
                "name": "nginx", "image": self.pods("events")[0]["spec"]["containers"][0]["image"],
                "command": ["/usr/sbin/nginx", "-e", "stderr", "-c", "/files/nginx.conf"], "readinessProbe": {"tcpSocket": {"port": 8080}},
                "volumeMounts": [{"name": "files", "mountPath": "/files"}, {"name": "tmp", "mountPath": "/tmp"}]}]}}})  # noqa: S108 in the pod
        self.put("v1", "Service", "files", spec={"selector": {"app": "files"}, "ports": [{"port": 8080}]})
        self.put("gateway.networking.k8s.io/v1", "Gateway", "public",
                 spec={"gatewayClassName": "traefik", "listeners": [{"name": "web", "protocol": "HTTP", "port": 8000}]})
        self.edit_route(0)
        until("the file servers are ready", lambda: len(self.addresses("files")) == PODS, 90)

    # ---- edits ----

    def edit_weight(self, n: int, name: str = "events") -> Check:
        self.kube.merge(f"{self.apis}/{name}", {"spec": {"backends": self.weights(name, n)}})
        return has_header("/events/echo", "X-Port", self.backends[n % 2].ports[name])

    def edit_limit(self, n: int, name: str = "events") -> Check:
        self.put("wso2.com/v1alpha1", "RateLimiting", name, spec={"type": "advance", "timeUnit": "min", "unitTime": 1, "requestCount": {"limit": LIMIT + n}})
        return has_header("/events/echo", "RateLimit-Limit", LIMIT + n)

    def edit_header(self, n: int, name: str = "events") -> Check:
        self.kube.merge(f"{self.apis}/{name}", {"spec": {"headers": {"response": {"set": {"X-Edit": str(n)}}}}})
        return has_header("/events/echo", "X-Edit", n)

    def edit_password(self, n: int) -> Check:
        """The old password is polled, because failed logins would use up the client's budget."""
        self.put("v1", "Secret", "user", stringData={"username": "user", "password": f"word{n}"})
        return lambda c: get(c, "/events/secured", f"word{n - 1}")[0].status == 401 and get(c, "/events/secured", f"word{n}")[0].status == 200

    def edit_file(self, n: int) -> Check:
        self.put("v1", "Secret", "files", stringData={"nginx.conf": FILE_SERVER, "edit": str(n)})
        for pod in self.pods("files"):
            self.kube.merge(f"{self.core}/pods/{pod['metadata']['name']}", {"metadata": {"annotations": {"edit": str(n)}}})
        return lambda connection: get(connection, "/edit")[1] == str(n)

    def edit_route(self, n: int) -> Check:
        self.put("gateway.networking.k8s.io/v1", "HTTPRoute", "files", spec={"parentRefs": [{"name": "public"}], "rules": [{
            "backendRefs": [{"name": "files", "port": 8080}],
            "filters": [{"type": "ResponseHeaderModifier", "responseHeaderModifier": {"set": [{"name": "X-Edit", "value": str(n)}]}}]}]})
        return has_header("/edit", "X-Edit", n)

    # ---- sections ----

    def latency(self) -> None:
        self.set_up_others()
        gateways: list[Connection] = [http.client.HTTPSConnection(a, PORT, context=UNVERIFIED, timeout=10) for a in self.addresses("events")]
        proxy = self.kube.request("GET", "/api/v1/namespaces/traefik/services/traefik")["status"]["loadBalancer"]["ingress"][0]["ip"]
        subjects: dict[str, tuple[Callable[[int], Check], list[Connection]]] = {
            BY_HAND: (self.edit_file, [Connection(a, 8080, timeout=10) for a in self.addresses("files")]),
            "a weight": (self.edit_weight, gateways), "a limit": (self.edit_limit, gateways), "a password": (self.edit_password, gateways),
            "an HTTPRoute in Traefik, throttled to 0.1 s (default: 2 s)": (self.edit_route, [Connection(proxy, 8000, timeout=10)])}
        served, settled = defaultdict(list), defaultdict(list)
        for n in range(1, self.runs + 1):
            for what, (edit, connections) in subjects.items():
                time.sleep(1 + n / self.runs)  # spreads the edits over the periods of kubelet and watcher
                start = time.monotonic()
                served[what].append(await_all(connections, edit(n)) - start)
                if connections is gateways:
                    settled[what].append(until("the API is ready", lambda: self.settled_revision("events"), 120) - start)
        print(f"\n| {self.runs} edits of | all pods serve it, median | slowest | against by hand | the status says so, median |\n|---|---|---|---|---|")
        for what, times in served.items():
            median, status = statistics.median(times), f"{statistics.median(settled[what]):.2f} s" if settled[what] else ""
            print(f"| {what} | {median:.2f} s | {max(times):.2f} s | {median / statistics.median(served[BY_HAND]):.2f} | {status} |", flush=True)

    def containers(self) -> set[str]:
        return {c.get("containerID", "") for name in OPENERS for p in self.pods(name) for c in p["status"].get("containerStatuses", [{}])}

    def most_memory(self) -> int:
        node = self.pods("events")[0]["spec"]["nodeName"]
        pods = self.kube.request("GET", f"/api/v1/nodes/{node}/proxy/stats/summary?only_cpu_and_memory=true")["pods"]
        return max(int(p["memory"]["workingSetBytes"]) for p in pods if p["podRef"]["namespace"] == self.ns)

    def edit_all(self, n: int) -> None:
        before = {name: self.settled_revision(name) for name in OPENERS}
        for name in OPENERS:
            (self.edit_weight, self.edit_limit, self.edit_header)[n % 3](self.runs + n, name)
        until("the edit is ready", lambda: all(self.settled_revision(name) not in (None, old) for name, old in before.items()), 120)

    def streams(self) -> None:
        before, addresses, done, memory = self.containers(), self.addresses("events"), threading.Event(), 0
        statuses: list[int] = []
        streams: list[Stream] = []

        def load() -> None:
            while not done.wait(0.02):
                statuses.append(status_of(addresses[len(statuses) % PODS], "/events/echo", 10))
        threading.Thread(target=load, daemon=True).start()
        for n in range(1, self.args.edits + 1):
            streams += [open_one(self.addresses(name)[0], self.certificate.encode()) for name, open_one in OPENERS.items()]
            if count_alive(streams[-len(OPENERS):]) < len(OPENERS):
                sys.exit("a new stream does not work")
            self.edit_all(n)
            if n % 5 == 0 or n == self.args.edits:
                alive, memory = count_alive(streams), max(memory, self.most_memory())
        done.set()
        limit = self.pods("events")[0]["spec"]["containers"][0]["resources"]["limits"]["memory"]
        print("\n| edits | failed calls | cut streams | new or restarted pods | largest working set of a pod |\n|---|---|---|---|---|")
        print(f"| {self.args.edits} | {sum(s != 200 for s in statuses)} of {len(statuses)} | {len(streams) - alive} of {len(streams)} "
              f"| {len(self.containers() - before)} | {memory / 2**20:.0f} MiB of {limit} |", flush=True)


def limit_headers_set(value: str) -> None:
    kubectl("patch", "configmap", "apim-config", "-p", json.dumps({"data": {"rateLimitHeaders": value}}))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("address", help="of this machine, as pods reach it")
    parser.add_argument("--runs", type=int, default=7)
    parser.add_argument("--edits", type=int, default=100)
    parser.add_argument("--only", choices=["latency", "streams"])
    args = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # the configuration is restored all the same
    print(machine(), flush=True)
    before = kubectl("get", "configmap", "apim-config", "-o", "jsonpath={.data.rateLimitHeaders}")
    edits = Edits(args)
    try:
        limit_headers_set("true")
        edits.set_up()
        for section in [args.only] if args.only else ["latency", "streams"]:
            getattr(edits, section)()
    finally:
        limit_headers_set(before or "default")
        for backend in edits.backends:
            backend.grpc.stop(0)
        edits.close()


if __name__ == "__main__":
    main()

"""The installation as real servers on loopback. servers.sh has started all but the portal and the gateways."""

import json
import os
import ssl
import subprocess
import tempfile
import threading
import time
from contextlib import closing
from http.client import HTTPConnection, HTTPSConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import urlencode, urlsplit

from cluster import PORTAL, SYSTEM, Failure
from simulated import Process

SERVICE_URL = "https://wso2apim.wso2.svc:9443"  # the portal's address in a cluster
GROUPS = {
    "API": "wso2.com/v1alpha1",
    "Security": "wso2.com/v1alpha1",
    "PortalAPI": "wso2.com/v1alpha1",
    "PortalApplication": "wso2.com/v1alpha1",
    "Deployment": "apps/v1",
    "HorizontalPodAutoscaler": "autoscaling/v2",
    "PodDisruptionBudget": "policy/v1",
}
TEAM_KINDS = [
    "API",
    "Security",
    "PortalAPI",
    "Deployment",
    "HorizontalPodAutoscaler",
    "PodDisruptionBudget",
    "Service",
    "ConfigMap",
    "Secret",
]


def path_of(kind, namespace, name=""):
    root = f"/apis/{GROUPS[kind]}" if kind in GROUPS else "/api/v1"
    plural = "securities" if kind == "Security" else f"{kind.lower()}s"
    return f"{root}/namespaces/{namespace}/{plural}/{name}".rstrip("/")


def protobuf_field(number, content):
    assert len(content) < 128, "the length must fit into one byte"
    return bytes([number << 3 | 2, len(content)]) + content


class Provider(BaseHTTPRequestHandler):
    def do_GET(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps(self.server.pages[f"http://{self.headers['Host']}{self.path}"]).encode())

    do_POST = do_GET

    def log_message(self, *_):
        pass


class Servers:
    has_simulated_clock = False

    def __init__(self, build, folder):
        self.build, self.folder = Path(build).resolve(), folder
        self.timeout = int(os.environ["PATIENCE"])
        self.free_ports = os.environ["FREE_PORTS"].split()
        self.process = Process(build)  # it only signs ID tokens
        self.kube = HTTPSConnection(
            urlsplit(os.environ["APISERVER"]).netloc,
            context=ssl.create_default_context(cafile=os.environ["APISERVER_CA"]),
        )
        self.portal_port, self.probe_port = self.free_ports.pop(), self.free_ports.pop()
        self.portal_url = f"http://127.0.0.1:{self.portal_port}"
        self.gateway_ports = {}
        self.running = {}
        provider = ThreadingHTTPServer(("127.0.0.1", 0), Provider)
        self.provider_pages = provider.pages = {}
        self.provider_url = f"http://127.0.0.1:{provider.server_port}"
        threading.Thread(target=provider.serve_forever, daemon=True).start()

    def reset(self):
        for name in list(self.running):
            self.stop(name)
        for namespace, kinds in (
            ("staging", TEAM_KINDS),
            ("prod", TEAM_KINDS),
            (PORTAL, ["PortalAPI", "PortalApplication", "ConfigMap"]),
        ):
            for kind in kinds:
                self.kube_ask("DELETE", path_of(kind, namespace))
        self.restart_portal()
        self.eventually(lambda: self.require_object("Secret", PORTAL, "wso2apim-admin"))
        self.eventually(lambda: self.require_object("ConfigMap", SYSTEM, "portal"))

    def close(self):
        for name in list(self.running):
            self.stop(name)
        self.process.close()

    def eventually(self, check):
        deadline = time.monotonic() + self.timeout
        pause = 0.02
        while True:
            try:
                return check()
            except Failure:
                if time.monotonic() > deadline:
                    raise
            time.sleep(pause)
            pause = min(1.5 * pause, 0.5)

    def reconcile_until(self, kind, namespace, name, check):
        self.eventually(check)

    def publish_image_ready(self, namespace, name):
        """Acts as builder-svc. Without the event, api-svc finds the result only five seconds later."""
        ref = b"".join(protobuf_field(n, text.encode()) for n, text in enumerate(("API", namespace, name), 1))
        message = protobuf_field(1, ref)  # ImageReady of proto/bus.proto
        login = {"NATS_USER": "builder-svc", "NATS_PASSWORD": os.environ["BUILDER_SVC_PASSWORD"]}
        subject = f"build.result.image-ready.{namespace}.{name}"
        command = ["nats", "--no-context", "publish", "--quiet", "--force-stdin", subject]
        subprocess.run(command, input=message, env=os.environ | login, timeout=self.timeout, check=True)

    # ---- the API server ----

    def kube_ask(self, method, path, body=None):
        headers = {"Authorization": f"Bearer {os.environ['APISERVER_TOKEN']}", "Content-Type": "application/json"}
        self.kube.request(method, path, body and json.dumps(body), headers)
        response = self.kube.getresponse()
        text = response.read()
        if response.status == 404 and not body:
            return None
        if response.status >= 300:
            raise Failure("API server", f"{method} {path}: {text[:500]}")
        return json.loads(text)

    def get(self, kind, namespace, name):
        return self.kube_ask("GET", path_of(kind, namespace, name))

    def put(self, body):
        meta = body["metadata"]
        if "resourceVersion" in meta:
            self.kube_ask("PUT", path_of(body["kind"], meta["namespace"], meta["name"]), body)
        else:
            self.kube_ask("POST", path_of(body["kind"], meta["namespace"]), body)

    def put_status(self, body):
        self.kube_ask(
            "PUT", path_of(body["kind"], body["metadata"]["namespace"], body["metadata"]["name"]) + "/status", body
        )

    def delete(self, kind, namespace, name):
        self.kube_ask("DELETE", path_of(kind, namespace, name))

    def require_object(self, kind, namespace, name):
        if not self.get(kind, namespace, name):
            raise Failure("not ready", f"{kind} {name} is missing")

    # ---- the portal and the gateways ----

    def http(self, port, method, path, headers=None, body=None):
        with closing(HTTPConnection("127.0.0.1", int(port), timeout=self.timeout)) as connection:
            try:
                connection.request(method, path, body, headers or {})
                response = connection.getresponse()
                return response.status, response.getheaders(), response.read().decode()
            except OSError as error:
                raise Failure("no response", f"{path}: {error}") from error

    def start(self, name, program, variables, probe_port, probe_path):
        log = self.folder / f"{name.replace('/', '-')}.log"

        def require_ready():
            if self.running[name].poll() is not None:
                raise SystemExit(f"{name} has ended:\n{log.read_text()}")
            if self.http(probe_port, "GET", probe_path)[0] != 200:
                raise Failure("not ready", name)

        self.stop(name)
        with log.open("w") as output:
            self.running[name] = subprocess.Popen(
                ["setpriv", "--pdeathsig", "TERM", "--", self.build / "bin" / program],
                env=os.environ | variables,
                stdout=output,
                stderr=output,
            )
        self.eventually(require_ready)

    def stop(self, name):
        if process := self.running.pop(name, None):
            process.terminate()
            process.wait()

    def stop_portal(self):
        self.stop("portal")

    def restart_portal(self):
        variables = {
            "PORTAL_LISTEN": f"127.0.0.1:{self.portal_port}",
            "LISTEN_PORT": self.probe_port,
            "PORTAL_URL": self.portal_url,
            "POD_NAME": "portal",
        }
        self.start("portal", "portal-svc", variables, self.probe_port, "/readyz")

    def request(self, method, path, query, headers, form, body):
        if form:
            headers, body = headers | {"Content-Type": "application/x-www-form-urlencoded"}, urlencode(form)
        return self.http(self.portal_port, method, f"{path}?{urlencode(query)}", headers, body)

    def start_gateway(self, api, pod):
        pod = json.loads(json.dumps(pod).replace(SERVICE_URL, self.portal_url))
        stage = json.loads(pod["stage"])  # this fails for a packed stage, in which the address was not replaced
        folder = Path(tempfile.mkdtemp(dir=self.folder))
        files = {"conf.json": json.dumps(stage)}
        files |= {f"documents/{name}.json": text for name, text in pod["documents"].items()}
        files |= {f"credentials/{name}": text for name, text in pod["credentials"].items()}
        for name, text in files.items():
            (folder / name).parent.mkdir(exist_ok=True)
            (folder / name).write_text(text)
        subprocess.run(
            [self.build / "bin/toolkit", "compile", "--swagger", "documents", "--conf", "conf.json", "--out", "."],
            cwd=folder,
            check=True,
            capture_output=True,
        )
        if api not in self.gateway_ports:
            self.gateway_ports[api] = {
                f"GATEWAY_{name}_PORT": self.free_ports.pop() for name in ("HTTP", "HTTPS", "METRICS", "TOKEN")
            }
        variables = (
            pod["variables"]
            | self.gateway_ports[api]
            | {
                "GATEWAY_CONTRACT": folder / "contract.json",
                "GATEWAY_RUN_DIR": folder / "run",
                "GATEWAY_TLS_DIR": folder / "tls",
                "GATEWAY_CREDENTIALS_DIR": folder / "credentials",
                "GATEWAY_MODULE": self.build / "gateway/ngx_http_apim_module.so",
                "GATEWAY_NGINX": os.environ.get("GATEWAY_NGINX", "/usr/sbin/nginx"),
                "GATEWAY_BIND": "127.0.0.1",
                "GATEWAY_WORKERS": "1",
                "GATEWAY_PRE_STOP_SECONDS": "0",
            }
        )
        self.start(api, "gateway", variables, variables["GATEWAY_HTTP_PORT"], "/health?live")

    stop_gateway = stop

    def call(self, api, paths, callers):
        """Returns each call's status, and None for its plan, which a response does not name."""
        port = self.gateway_ports[api]["GATEWAY_HTTP_PORT"]
        return [(self.http(port, "GET", path, headers)[0], None) for path in paths for headers in callers]

"""The installation in one process (installation/). servers.py has the same methods for real servers."""

import json
import subprocess
import time
from pathlib import Path

import yaml

from cluster import PORTAL, Failure

SHIPPED_CONFIGURATION = Path(__file__).parents[2] / "deploy/controller-configs/controller_conf.yaml"


class Process:
    def __init__(self, build):
        self.process = subprocess.Popen(
            [f"{build}/tests/access/installation"], stdin=subprocess.PIPE, stdout=subprocess.PIPE
        )

    def send(self, command, **arguments):
        self.process.stdin.write(json.dumps({"command": command, **arguments}).encode() + b"\n")
        self.process.stdin.flush()
        line = self.process.stdout.readline()
        if not line:
            raise Failure("crash", f"the installation ended with status {self.process.wait()}")
        return json.loads(line)

    def close(self):
        self.process.communicate()


class Simulated:
    has_simulated_clock = True
    portal_url = "https://portal.example"
    provider_url = "https://provider.example"

    def __init__(self, build):
        self.build = build
        self.process = Process(build)
        self.provider_pages = {}
        self.gateways = {}
        self.secrets = []
        self.settings = next(
            o for o in yaml.safe_load_all(SHIPPED_CONFIGURATION.read_text()) if o["metadata"]["name"] == "apim-config"
        )
        self.now = 0

    def reset(self):
        if self.process.process.poll() is not None:
            self.process = Process(self.build)
        self.now = int(time.time())
        self.process.send("reset", now=self.now, objects=[self.settings, *self.secrets])
        # Generating the portal's keys takes longer than a history, so later histories reuse them.
        self.secrets = [
            self.get("Secret", PORTAL, name) for name in ("wso2apim-keys", "wso2apim-tls", "wso2apim-gateways-tls")
        ]
        for secret in self.secrets:
            del secret["metadata"]["resourceVersion"], secret["metadata"]["uid"]

    def close(self):
        self.process.close()

    def wait(self, seconds):
        self.now += seconds
        self.process.send("set_time", now=self.now)

    def eventually(self, check):
        """Nothing happens in the background here, so the first attempt must succeed."""
        return check()

    def reconcile(self, kind, namespace, name):
        self.process.send("reconcile", kind=kind, namespace=namespace, name=name)

    def reconcile_until(self, kind, namespace, name, check):
        for attempts_left in reversed(range(8)):
            self.reconcile(kind, namespace, name)
            try:
                return check()
            except Failure:
                if not attempts_left:
                    raise

    def publish_image_ready(self, _namespace, _name):
        """There is no bus here, and reconcile_until does not wait for an event."""

    def get(self, kind, namespace, name):
        return self.process.send("get", kind=kind, namespace=namespace, name=name)

    def put(self, body):
        self.process.send("put", object=body)

    def put_status(self, body):
        self.process.send("put_status", object=body)

    def delete(self, kind, namespace, name):
        self.process.send("delete", kind=kind, namespace=namespace, name=name)

    def stop_portal(self):
        self.process.send("stop_portal")

    def restart_portal(self):
        self.process.send("restart_portal")

    def request(self, method, path, query, headers, form, body):
        pages = self.provider_pages if path.startswith("/auth/") else None
        return self.process.send(
            "request", method=method, path=path, query=query, headers=headers, form=form, body=body, pages=pages
        )

    def start_gateway(self, api, pod):
        self.gateways[api] = self.process.send("start_gateway", **pod)

    def stop_gateway(self, api):
        del self.gateways[api]

    def call(self, api, paths, callers):
        return self.process.send("call", gateway=self.gateways[api], paths=paths, callers=callers)

    def call_members(self, members, paths, callers):
        return self.process.send(
            "call", members=[{"gateway": self.gateways[api]} for api in members], paths=paths, callers=callers
        )

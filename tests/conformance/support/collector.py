"""A real OpenTelemetry collector."""

import json
import signal
import socket
import subprocess

from support.bus import program
from support.world import PATIENCE, free_port, wait


class Collector:
    """Takes OTLP over HTTP; what it got lies in a file, a line per request."""

    def __init__(self, folder, tls=None):
        self.folder = folder
        self.folder.mkdir()
        self.port, self.process, self.out = free_port(), None, folder / "spans"
        http = {"endpoint": f"127.0.0.1:{self.port}"} | (
            {"tls": {"cert_file": str(tls[0]), "key_file": str(tls[1])}} if tls else {}
        )
        (folder / "conf.json").write_text(
            json.dumps(
                {
                    "receivers": {"otlp": {"protocols": {"http": http}}},
                    "exporters": {"file": {"path": str(self.out), "flush_interval": "50ms", "append": True}},
                    "service": {
                        "pipelines": {"traces": {"receivers": ["otlp"], "exporters": ["file"]}},
                        "telemetry": {"metrics": {"level": "none"}, "logs": {"level": "warn"}},
                    },
                }
            )
        )

    def start(self):
        with open(self.folder / "log", "ab") as log:
            self.process = subprocess.Popen(
                [program("otelcol"), "--config", self.folder / "conf.json"], stdout=log, stderr=log
            )
        wait("the collector", self.is_up)
        return self

    def is_up(self):
        assert self.process.poll() is None, (self.folder / "log").read_text()
        try:
            socket.create_connection(("127.0.0.1", self.port), PATIENCE).close()
            return True
        except OSError:
            return False

    def stop(self):
        if self.process and self.process.poll() is None:
            self.process.send_signal(signal.SIGTERM)
            self.process.wait(PATIENCE)

    def resources(self):
        lines = self.out.read_text().split("\n")[:-1] if self.out.exists() else []
        return [resource for line in lines for resource in json.loads(line)["resourceSpans"]]

    def spans(self):
        found = [span for r in self.resources() for scope in r["scopeSpans"] for span in scope["spans"]]
        for span in found:
            span["attributes"] = attributes(span)
        return found

    def of_path(self, path, n=1):
        """Server spans of that path, each with its client span or None; n of them."""

        def pairs():
            spans = self.spans()
            servers = [s for s in spans if s["kind"] == 2 and s["attributes"].get("url.path") == path]
            return [
                (s, next((c for c in spans if c["kind"] == 3 and c["parentSpanId"] == s["spanId"]), None))
                for s in servers
            ]

        return wait(f"{n} spans of {path}", lambda: (found := pairs()) and len(found) >= n and found)


def attributes(of):
    return {a["key"]: next(iter(a["value"].values())) for a in of.get("attributes", [])}

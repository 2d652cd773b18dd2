"""A real message bus for the usage reports of measured gateways, which every default installation has on."""

import atexit
import importlib
import pathlib
import re
import shutil
import sys
import urllib.request
from typing import Any

# These have no annotations.
bench: Any = importlib.import_module("bench")
sys.path.append(str(bench.ROOT / "tests/conformance"))
bus: Any = importlib.import_module("support.bus")
world: Any = importlib.import_module("support.world")


def has_published_all(metrics_port: int) -> bool:
    with urllib.request.urlopen(f"http://127.0.0.1:{metrics_port}/metrics") as response:
        text = response.read().decode()
    usage = dict(re.findall(r'^gateway_usage_requests_total\{result="(\w+)"\} (\d+)', text, re.MULTILINE))
    served = sum(map(int, re.findall(r'^gateway_requests_total\{api="Bench".*\} (\d+)', text, re.MULTILINE)))
    if usage["lost"] != "0":
        raise SystemExit(f"a gateway lost the usage of {usage['lost']} requests")
    return int(usage["published"]) >= served > 0


class UsageReports:
    def __init__(self, work: pathlib.Path) -> None:
        self.folder = work / "reports"
        shutil.rmtree(self.folder, ignore_errors=True)
        self.bus = bus.Bus(self.folder).start()
        atexit.register(self.bus.stop)
        for name in ("username", "password"):
            (self.folder / name).write_text("gateway")
        self.metrics_ports: list[int] = []

    def variables(self) -> dict[str, str]:
        """Returns the environment of one more gateway."""
        self.metrics_ports.append(bench.free_port())
        return {
            "GATEWAY_USAGE_URL": self.bus.url,
            "GATEWAY_USAGE_API": "bench/bench",
            "GATEWAY_USAGE_DIR": str(self.folder),
            "GATEWAY_METRICS_PORT": str(self.metrics_ports[-1]),
        }

    def await_published(self) -> None:
        """Waits until the bus has the usage of every request, because a gateway that drops reports would look faster."""
        world.wait("the usage reports", lambda: all(map(has_published_all, self.metrics_ports)))

"""Starts the real programs, each in a cgroup with its memory limit."""

import contextlib
import http.client
import json
import os
import re
import socket
import ssl
import subprocess
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import yaml

TREE = Path(__file__).resolve().parents[2]
PATIENCE_S = 120 * int(os.environ.get("PATIENCE_SCALE", "1"))
PASSWORD = "growth"  # of every user of this bus
PLANS = ("Gold", "Silver")
BUS_GOAL_MIB = 512  # the rest of its limit is for gateways, which bench/bus measures
IS_V2 = Path("/sys/fs/cgroup/cgroup.controllers").exists()
CGROUPS = Path("/sys/fs/cgroup" if IS_V2 else "/sys/fs/cgroup/memory")


def free_port() -> int:
    return int(subprocess.check_output(["bash", "-c", ". tests/port.sh && free_port"], cwd=TREE))


def wait(what: str, check: Callable[[], Any]) -> Any:
    end = time.monotonic() + PATIENCE_S
    while time.monotonic() < end:
        with contextlib.suppress(ConnectionError):
            if result := check():
                return result
        time.sleep(0.05)
    raise TimeoutError(f"waited in vain for {what}")


def responds(port: int, path: str) -> bool:
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=PATIENCE_S)) as connection:
        connection.request("GET", path)
        return connection.getresponse().status == 200


def shipped_mib(manifest: str, container: str) -> int:
    workloads = (
        o
        for o in yaml.safe_load_all((TREE / "deploy" / manifest).read_text())
        if o["kind"] in ("Deployment", "StatefulSet")
    )
    found = next(c for o in workloads for c in o["spec"]["template"]["spec"]["containers"] if c["name"] == container)
    return int(found["resources"]["limits"]["memory"].removesuffix("Mi"))


class Bus:
    """A minimal client of NATS."""

    def __init__(self, port: int, user: str) -> None:
        self.file = socket.create_connection(("127.0.0.1", port), PATIENCE_S).makefile("rwb")
        self.inbox = f"_INBOX.{user}.growth"
        options = json.dumps({"verbose": False, "headers": True, "no_responders": True, "user": user, "pass": PASSWORD})
        self.file.write(f"CONNECT {options}\r\nSUB {self.inbox} 1\r\n".encode())

    def publish(self, subject: str, text: str) -> None:
        self.file.write(f"PUB {subject} {len(text)}\r\n{text}\r\n".encode())

    def request(self, subject: str, text: str = "", header: str = "") -> Any:
        head = f"NATS/1.0\r\n{header}\r\n"
        self.file.write(f"HPUB {subject} {self.inbox} {len(head)} {len(head + text)}\r\n{head}{text}\r\n".encode())
        while True:
            self.file.flush()
            line = self.file.readline()
            if not line or line.startswith(b"-ERR"):
                raise ConnectionError(f"{subject}: the bus responded with {line!r}")
            if line.startswith(b"PING"):
                self.file.write(b"PONG\r\n")
            elif line.startswith((b"MSG", b"HMSG")):
                words = line.split()
                body = self.file.read(int(words[-1]) + 2)[int(words[-2]) if words[0] == b"HMSG" else 0 :]
                return json.loads(body.strip() or "{}")


class Program:
    def __init__(self, process: subprocess.Popen[bytes]) -> None:
        self.proc = Path(f"/proc/{process.pid}")

    def peak_mib(self) -> int:
        return int(re.findall(r"VmHWM:\s*(\d+)", (self.proc / "status").read_text())[0]) // 1024

    def cpu_ms(self) -> float:
        return sum(int(path.read_text().split()[0]) for path in self.proc.glob("task/*/schedstat")) / 1e6


@contextlib.contextmanager
def cgroup(name: str, mib: int) -> Iterator[list[str]]:
    """Yields the prefix for a command that runs under the limit. Fails afterwards if the kernel has killed a process."""
    group = CGROUPS / f"apim-growth-{os.getpid()}-{name}"
    limit, swap, events = ("max", "swap.max", "events") if IS_V2 else ("limit_in_bytes", "swappiness", "oom_control")
    group.mkdir()
    try:
        (group / f"memory.{limit}").write_text(str(mib << 20))
        if (group / f"memory.{swap}").exists():
            (group / f"memory.{swap}").write_text("0")
        yield ["sh", "-c", 'echo $$ >"$0" && exec "$@"', str(group / "cgroup.procs")]
    finally:
        was_killed = "oom_kill 0" not in (group / f"memory.{events}").read_text()
        wait("an empty cgroup", lambda: not (group / "cgroup.procs").read_text())
        group.rmdir()
        if was_killed:
            raise MemoryError(f"{name} was killed at its limit of {mib} MiB")


class Programs:
    def __init__(self, build: Path, folder: Path, has_limits: bool) -> None:
        self.build, self.folder, self.has_limits = build, folder, has_limits
        self.bus_port, self.portal_port, self.gateway_port = free_port(), free_port(), free_port()
        self.portal_url = f"https://127.0.0.1:{self.portal_port}"
        self.provider_url = (
            f"https://127.0.0.1:{free_port()}"  # people sign in only in the past, so nothing listens there
        )
        self.environment = os.environ | {
            "NATS_URL": f"nats://127.0.0.1:{self.bus_port}",
            "NATS_PASSWORD": PASSWORD,
            "PORTAL_URL": self.portal_url,
        }

    def write(self, name: str, text: str) -> Path:
        path = self.folder / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(text)
        return path

    @contextlib.contextmanager
    def run(self, name: str, mib: int, *command: str | Path, **variables: object) -> Iterator[Program]:
        log = self.folder / f"{name}.log"
        environment = self.environment | {key: str(value) for key, value in variables.items()}
        with (
            cgroup(name, mib) if self.has_limits else contextlib.nullcontext(list[str]()) as prefix,
            log.open("wb") as out,
        ):
            process = subprocess.Popen(
                ["setpriv", "--pdeathsig", "TERM", "--", *prefix, *command], env=environment, stdout=out, stderr=out
            )
            try:
                yield Program(process)
            except Exception as error:
                error.add_note(f"The end of the log of {name}:\n{log.read_text()[-1000:]}")
                raise
            finally:
                process.terminate()
                process.wait()

    @contextlib.contextmanager
    def bus(self, syncs: bool) -> Iterator[Program]:
        """Runs the bus with its shipped configuration, but without TLS."""
        text = re.sub(r"(?m)^(listen:|http:|\s*include \.\.).*", "", (TREE / "deploy/bus/nats.conf").read_text())
        text = re.sub(r"\$\w+_PASSWORD", PASSWORD, text).replace("store_dir: /data", f"store_dir: {self.folder}/bus")
        conf = self.write(
            "nats.conf",
            f"listen: 127.0.0.1:{self.bus_port}\n" + (text if syncs else text.replace(", sync_interval: always", "")),
        )
        mib = min(BUS_GOAL_MIB, shipped_mib("controller-artifacts/10-nats.yaml", "nats"))
        with self.run(
            "bus", mib, TREE / "build/tools/bin/nats-server", "-c", conf, GOGC=40, GOMEMLIMIT=mib * 10**6
        ) as server:
            wait("the bus", lambda: Bus(self.bus_port, "backup").request("$JS.API.INFO"))
            yield server

    def stream(self, name: str) -> Any:
        return Bus(self.bus_port, "backup").request(f"$JS.API.STREAM.INFO.{name}")

    def streams_create(self, statistics_mib: int | None) -> None:
        with self.run(
            "watcher",
            shipped_mib("controller-artifacts/watcher.yaml", "watcher"),
            self.build / "bin/watcher",
            NATS_USER="watcher",
            POD_NAME="watcher-0",
            LISTEN_PORT=-1,
        ):
            config = wait("the streams", lambda: self.stream("TOTALS").get("config"))
        if statistics_mib:
            Bus(self.bus_port, "watcher").request(
                "$JS.API.STREAM.UPDATE.TOTALS", json.dumps(config | {"max_bytes": statistics_mib << 20})
            )

    def usage_backlog(self) -> int:
        """Returns the number of usage events that the portal has yet to add up."""
        cursor = Bus(self.bus_port, "portal-svc").request(
            "$JS.API.DIRECT.GET.TOTALS", '{"last_by_subj": "totals.cursor"}'
        )
        return int(self.stream("USAGE")["state"]["last_seq"] - cursor.get("after", 0))

    def totals_await(self) -> None:
        """Waits for as long as the portal makes progress. Each total is a write to the disk, so a large backlog takes minutes."""
        while backlog := self.usage_backlog():
            print(f"{time.strftime('%T')}: {backlog} usage events are waiting", flush=True)
            wait("further totals", lambda: self.usage_backlog() != backlog)

    @contextlib.contextmanager
    def portal(self, goal_mib: int) -> Iterator[Program]:
        """Runs portal-svc behind its nginx."""
        run, probe = self.folder / "portal", free_port()
        text = re.sub(r"(?m)^\s*(listen 8243|include /proc).*", "", (TREE / "portal/server/nginx.conf").read_text())
        text = text.replace("/run/portal", str(run)).replace("listen 9443", f"listen 127.0.0.1:{self.portal_port}")
        conf = self.write("portal/nginx.conf", "user root;\n" + text)
        with self.run(
            "portal",
            min(goal_mib, shipped_mib("api-portal/portal.yaml", "portal-svc")),
            self.build / "bin/portal-svc",
            PORTAL_LISTEN=run / "http.sock",
            LISTEN_PORT=probe,
            POD_NAME="portal-0",
            NATS_USER="portal-svc",
        ) as service:
            wait("the portal", lambda: responds(probe, "/readyz") and (run / "tls.crt").exists())
            with self.run(
                "nginx", shipped_mib("api-portal/portal.yaml", "nginx"), "/usr/sbin/nginx", "-c", conf, "-e", "stderr"
            ):
                wait("the portal's nginx", self.portal_connect).close()
                yield service

    def portal_connect(self) -> http.client.HTTPConnection:
        context = ssl.create_default_context(cafile=self.folder / "portal/tls.crt")
        connection = http.client.HTTPSConnection("127.0.0.1", self.portal_port, context=context, timeout=PATIENCE_S)
        connection.connect()
        return connection

    def contract_compile(self) -> None:
        operation = {
            "security": [{"keys": list[str]()}],
            "responses": {"200": {"content": {"application/json": {"example": [1]}}}},
        }
        document = self.write(
            "documents/api.json",
            json.dumps(
                {
                    "openapi": "3.0.0",
                    "info": {"title": "api-0", "version": "v1"},
                    "x-wso2-basePath": "/api-0",
                    "x-wso2-endpoint-implementation-type": "MOCKED_OAS",
                    "paths": {"/things": {"get": operation}},
                }
            ),
        )
        plans = [{plan: {"count": 5000, "unitTime": 1, "timeUnit": "min"}} for plan in PLANS]
        conf = self.write(
            "conf.json",
            json.dumps(
                {"securities": [{"name": "keys", "type": "apiKey"}], "policies": {"subscriptionPolicies": plans}}
            ),
        )
        subprocess.run(
            [self.build / "bin/toolkit", "compile", "--swagger", document.parent, "--conf", conf, "--out", self.folder],
            check=True,
            stdout=subprocess.DEVNULL,
        )

    @contextlib.contextmanager
    def gateway(self, portal_keys: str) -> Iterator[None]:
        """Runs the gateway of the first API. All calls come from one address, which therefore has no budget."""
        self.contract_compile()
        self.write(
            "credentials/keys.json",
            json.dumps({"type": "apikey", "entries": [{"validateAllowedAPIs": False, "key": "1" * 64}]}),
        )
        self.write("usage/username", "gateway")
        self.write("usage/password", PASSWORD)
        mib = int(
            re.findall(
                r"resourceLimitMemory: (\d+)Mi", (TREE / "deploy/controller-configs/controller_conf.yaml").read_text()
            )[0]
        )
        settings = {
            "CONTRACT": self.folder / "contract.json",
            "MODULE": self.build / "gateway/ngx_http_apim_module.so",
            "NGINX": "/usr/sbin/nginx",
            "BIND": "127.0.0.1",
            "HTTP_PORT": self.gateway_port,
            "HTTPS_PORT": free_port(),
            "METRICS_PORT": free_port(),
            "WORKERS": 1,
            "CLIENT_BUDGET": 0,
            "PRE_STOP_SECONDS": 0,
            "USAGE_URL": self.environment["NATS_URL"],
            "USAGE_API": "default/api-0",
            "USAGE_PROGRAM": self.build / "bin/gateway-usage",
        }
        settings |= {f"{name.upper()}_DIR": self.folder / name for name in ("run", "credentials", "tls", "usage")}
        with self.run(
            "gateway",
            mib,
            self.build / "bin/gateway",
            API_NAMESPACE="default",
            API_NAME="api-0",
            PORTAL_KEYS=portal_keys,
            PORTAL_ISSUER=f"{self.portal_url}/oauth2/token",
            PORTAL_LIVE_URL=f"{self.portal_url}/gateway/live",
            PORTAL_CA=(self.folder / "portal/tls.crt").read_text(),
            **{f"GATEWAY_{name}": value for name, value in settings.items()},
        ):
            wait("the gateway", lambda: responds(self.gateway_port, "/health"))
            yield

#!/usr/bin/env python3
"""transfers.py OLD/build/release build/release [ROUNDS]: compares the throughput of large transfers in two builds.

Needs root, curl, vde-switch and vde-wirefilter. The gateways run in one network namespace. The caller and the backend run
either there, too, or in a second namespace that is 20 ms of round trip away.
"""

import contextlib
import http.server
import json
import os
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

MIB = 1 << 20
ADDRESSES = {"near": "10.89.0.1", "far": "10.89.0.2"}
BACKEND_PORT = 8000
ONE_WAY_MS = 10
# The title, the places of caller and backend, and the size in MiB.
PATHS = [
    ("no delay", "near", "near", 96),
    ("20 ms to the caller", "far", "near", 16),
    ("20 ms to the backend", "near", "far", 16),
]


class Backend(http.server.BaseHTTPRequestHandler):
    def respond(self, mib: int) -> None:
        self.send_response_only(200)
        self.send_header("Content-Length", str(mib * MIB))
        self.end_headers()
        self.wfile.writelines([bytes(MIB)] * mib)

    def do_GET(self) -> None:
        self.respond(int(self.path.split("?")[1]))

    def do_PUT(self) -> None:
        for _ in range(int(self.headers["Content-Length"]) // MIB):
            self.rfile.read(MIB)
        self.respond(0)


def namespace(place: str) -> str:
    return f"apim-transfers-{os.getpid()}-{place}"


def run(place: str, *command: str | Path) -> str:
    return subprocess.run(
        ["ip", "netns", "exec", namespace(place), *command], check=True, stdout=subprocess.PIPE, text=True
    ).stdout


def start(stack: contextlib.ExitStack, place: str, *command: str | Path) -> None:
    process = subprocess.Popen(
        ["ip", "netns", "exec", namespace(place), *command], stdin=subprocess.PIPE, stdout=subprocess.DEVNULL
    )
    stack.enter_context(process)
    stack.callback(process.terminate)


def wait_until(condition: str) -> None:
    run("near", "timeout", "60", "sh", "-c", f"until {condition}; do sleep 0.1; done")


def network_start(stack: contextlib.ExitStack, work: Path) -> None:
    """Delays packets with wirefilter, because not every kernel has netem."""
    for place in ADDRESSES:
        subprocess.run(["ip", "netns", "add", namespace(place)], check=True)
        stack.callback(subprocess.run, ["ip", "netns", "delete", namespace(place)], check=True)
        run(place, "ip", "tuntap", "add", "wire", "mode", "tap")
        run(place, "ip", "address", "add", f"{ADDRESSES[place]}/24", "dev", "wire")
        for device in ("lo", "wire"):
            run(place, "ip", "link", "set", device, "up", "mtu", "1500")
        run(place, "sysctl", "-q", "net.unix.max_dgram_qlen=10000")
        start(stack, place, sys.executable, __file__, "--backend")
    start(stack, "near", "vde_switch", "--hub", "--tap", "wire", "--sock", work / "hub")
    wait_until(f"test -e {work}/hub/ctl")
    start(stack, "far", "wirefilter", "-v", f"{work}/hub:tap://wire", "-d", str(ONE_WAY_MS))


def gateway_start(stack: contextlib.ExitStack, build: Path, folder: Path, port: int) -> None:
    (folder / "swagger").mkdir(parents=True)
    for place, address in ADDRESSES.items():
        document = {
            "openapi": "3.0.0",
            "info": {"title": place, "version": "1"},
            "x-wso2-basePath": f"/{place}",
            "x-wso2-disable-security": True,
            "x-wso2-production-endpoints": {"urls": [f"http://{address}:{BACKEND_PORT}"]},
            "paths": {"/file": {"get": {}, "put": {}}},
        }
        (folder / f"swagger/{place}.json").write_text(json.dumps(document))
    (folder / "conf.json").write_text(json.dumps({"version": 2, "api": {"rateLimits": [], "maxBodySize": "1Gi"}}))
    run(
        "near",
        build / "bin/toolkit",
        "compile",
        "--swagger",
        folder / "swagger",
        "--conf",
        folder / "conf.json",
        "--out",
        folder,
    )
    settings = {
        "CONTRACT": folder / "contract.json",
        "RUN_DIR": folder / "run",
        "WORKERS": 1,
        "PRE_STOP_SECONDS": 0,
        "HTTPS_PORT": port,
        "HTTP_PORT": port + 1,
        "METRICS_PORT": port + 2,
        "TOKEN_PORT": port + 3,
    }
    start(stack, "near", "env", *(f"GATEWAY_{name}={value}" for name, value in settings.items()), build / "bin/gateway")
    for place in ADDRESSES:
        wait_until(f"curl -sf --noproxy '*' 'http://127.0.0.1:{port + 1}/{place}/file?0'")


def seconds(caller: str, url: str, options: list[str]) -> float:
    return float(
        run(caller, "curl", "-sSfk", "--noproxy", "*", "-o", "/dev/null", "-w", "%{time_total}", *options, url)
    )


def measure(work: Path, ports: list[int], rounds: int) -> None:
    print("| Path | Transfer | Old, MiB/s | New, MiB/s | Ratio |\n|---|---|---|---|---|")
    for title, caller, backend, mib in PATHS:
        with open(work / "upload", "wb") as file:
            file.truncate(mib * MIB)
        transfers = {
            "download": ["--http1.1"],
            "download with HTTP/2": ["--http2"],
            "upload": ["--http1.1", "-T", file.name],
        }
        urls = [f"https://{ADDRESSES['near']}:{port}/{backend}/file?{mib}" for port in ports]
        for name, options in transfers.items():
            times = [[seconds(caller, url, options) for url in urls] for _ in range(rounds)]
            old, new = (mib / statistics.median(column) for column in zip(*times, strict=True))
            print(f"| {title} | {name} | {old:.0f} | {new:.0f} | {new / old:.2f} |", flush=True)


def main() -> None:
    if sys.argv[1:] == ["--backend"]:
        http.server.ThreadingHTTPServer(("", BACKEND_PORT), Backend).serve_forever()
    if len(sys.argv) not in (3, 4):
        raise SystemExit(__doc__)
    with contextlib.ExitStack() as stack:
        work, ports = Path(stack.enter_context(tempfile.TemporaryDirectory())), [9100, 9200]
        network_start(stack, work)
        for build, port in zip(sys.argv[1:3], ports, strict=True):
            gateway_start(stack, Path(build).resolve(), work / str(port), port)
        measure(work, ports, int(sys.argv[3]) if len(sys.argv) == 4 else 9)


main()

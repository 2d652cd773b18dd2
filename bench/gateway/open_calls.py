"""The memory of an open call in the gateway and in three plain proxies. Started by `open-calls`."""

import concurrent.futures
import functools
import importlib
import json
import pathlib
import re
import shutil
import subprocess
import sys
import time
from collections.abc import Callable
from typing import Any

from field import bench, peers

sys.path.append(str(bench.ROOT / "tests/conformance"))
crowd: Any = importlib.import_module("support.crowd")

WARM_UP = 100
CALLS = 700
IDLE_SECONDS = 5

Start = Callable[[Any, dict[str, Any]], Any]
Load = Callable[[Any, Any, int], None]


def gateway(programs: pathlib.Path, options: Any, values: dict[str, Any]) -> Any:
    name = f"gateway-{values['PORT']}"
    folder = options.work / name
    (folder / "swagger").mkdir(parents=True, exist_ok=True)
    (folder / "swagger/shop.json").write_text(json.dumps(crowd.document(f"http://127.0.0.1:{values['BACKEND']}")))
    (folder / "conf.json").write_text(json.dumps({"version": 2, "api": {"rateLimits": [], "timeoutSeconds": 3600}}))
    subprocess.run(
        [
            programs / "bin/toolkit",
            "compile",
            "--swagger",
            folder / "swagger",
            "--conf",
            folder / "conf.json",
            "--out",
            folder,
        ],
        check=True,
        stdout=subprocess.DEVNULL,
    )
    return bench.gateway(
        options.work,
        programs,
        name,
        folder / "contract.json",
        env={"GATEWAY_HTTPS_PORT": str(values["TLS"]), "GATEWAY_TLS_DIR": str(options.work)},
    )


def nginx(options: Any, values: dict[str, Any]) -> Any:
    conf = peers.write(bench.HERE / "peers/plain-nginx.conf", options.work / "plain-nginx.conf", values)
    return peers.Peer(
        [bench.NGINX, "-e", "stderr", "-p", options.work, "-c", conf], values["PORT"], options.work / "plain-nginx.log"
    )


def haproxy(options: Any, values: dict[str, Any]) -> Any:
    folder = peers.in_root(options, "plain-haproxy", ["plain-haproxy.cfg"], values)
    return peers.Peer(
        ["chroot", options.root, "/usr/sbin/haproxy", "-db", "-f", "/bench/plain-haproxy/plain-haproxy.cfg"],
        values["PORT"],
        folder / "log",
    )


def envoy(options: Any, values: dict[str, Any]) -> Any:
    conf = peers.write(bench.HERE / "peers/plain-envoy.yaml", options.work / "plain-envoy.yaml", values)
    return peers.Peer(
        [options.envoy, "--concurrency", "1", "--disable-hot-restart", "-c", conf, "-l", "error"],
        values["PORT"],
        options.work / "plain-envoy.log",
    )


def waiting_calls(is_http2: bool, clients: Any, backend: Any, n: int) -> None:
    expected = backend.count() + n
    (clients.hanging_streams if is_http2 else clients.hanging_calls)(n)
    crowd.wait("all calls at the backend", lambda: backend.count() == expected)


def websockets(message_bytes: int, clients: Any, _: Any, n: int) -> None:
    admitted = clients.websockets(n)
    if len(admitted) < n:
        raise SystemExit(
            f"only {len(admitted)} of {n} WebSockets were admitted: run the benchmark without a memory limit"
        )
    for websocket in admitted:
        crowd.echo(websocket, message_bytes)


LOADS: dict[str, Load] = {
    "Call that waits for its backend": functools.partial(waiting_calls, False),
    "The same as one of 100 HTTP/2 streams": functools.partial(waiting_calls, True),
    "Idle WebSocket": functools.partial(websockets, 0),
    "The same after 40 kB in each direction": functools.partial(websockets, 40_000),
}


def idle_kib(server: Any) -> int:
    time.sleep(IDLE_SECONDS)
    text = "".join(pathlib.Path(f"/proc/{pid}/smaps_rollup").read_text() for pid in bench.children(server.process.pid))
    return sum(map(int, re.findall(r"Pss_(?:Anon|Shmem): +(\d+)", text)))


def kib_per_call(options: Any, start: Start, load: Load) -> float:
    backend = crowd.Backend()
    values = peers.values_for(backend) | {"PEM": peers.certificate(options.work)}
    with crowd.Crowd("127.0.0.1", values["TLS"]) as clients:
        clients.callback(backend.stop)
        server = start(options, values)
        clients.callback(server.stop)
        server.wait_ready()
        load(clients, backend, WARM_UP)
        before = idle_kib(server)
        load(clients, backend, CALLS)
        return (idle_kib(server) - before) / CALLS


def measure(options: Any, _: list[Any]) -> str:
    options.work /= "open-calls"  # the other benchmarks keep tokens for their own key
    shutil.rmtree(options.work, ignore_errors=True)
    options.work.mkdir()
    subprocess.run(["openssl", "genrsa", "-out", options.work / "key.pem", "2048"], check=True, capture_output=True)
    candidates: dict[str, Start] = {"This gateway": functools.partial(gateway, options.programs)}
    if old := options.old:
        candidates[f"gateway {peers.version(f'{old}/bin/gateway', '--version')}"] = functools.partial(
            gateway, pathlib.Path(old).resolve()
        )
    candidates |= {
        f"nginx {peers.version(bench.NGINX, '-v')}": nginx,
        f"HAProxy {peers.version('chroot', options.root, '/usr/sbin/haproxy', '-v')}": haproxy,
        f"Envoy {peers.version(options.envoy, '--version')}": envoy,
    }
    peers.certificate(options.work)

    def row(title: str) -> str:
        return f"| {title} | {' | '.join(f'{kib_per_call(options, candidates[title], load):.0f}' for load in LOADS.values())} |"

    # The servers run at the same time, because they mostly wait, and only their memory is measured.
    with concurrent.futures.ThreadPoolExecutor(len(candidates)) as pool:
        rows = list(pool.map(row, [title for title in candidates if options.only in title]))
    return "\n".join([f"| | {' | '.join(LOADS)} |", "|---" * (1 + len(LOADS)) + "|", *rows])


peers.main(measure)

"""Starts the gateways of run.sh, reads the portal's reports, measures the bus, and compares the stored counts with the calls."""

import concurrent.futures
import hmac
import importlib
import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import time
from typing import Any

import fill

clients: Any = importlib.import_module("clients")  # of the fleet's test, without annotations
TMP = pathlib.Path(sys.argv[1])
PORT, SERVER, SIDECAR, GATEWAYS, NAMESPACES, COUNTERS, SECONDS, LIMIT_MIB = map(int, sys.argv[2:])
PLAN_RATE = int(os.environ.get("PLAN_RATE") or 0)
PROGRAM = "build/release/bench/bus-gateway"
STARTS_PER_S = 10
SETTLE_S = 10
READER_PAUSE_S = 1


def login(role: str, i: int) -> dict[str, str]:
    user = f"{role}-team-{i % NAMESPACES}"
    return {
        "username": user,
        "password": hmac.new(os.environ["KEY"].encode(), user.encode(), "sha256").hexdigest()[:40],
        "ca.crt": (TMP / "ca.crt").read_text(),
    }


def start(i: int) -> subprocess.Popen[bytes]:
    """Real gateways have other processors than the bus. These yield to it, and skip parsing the system's certificates."""
    folder = TMP / f"pod-{i}"
    for role in ("gateway", "quotas"):
        (folder / role).mkdir(parents=True)
        for name, text in login(role, i).items():
            (folder / role / name).write_text(text)
    time.sleep(1 / STARTS_PER_S)
    with open(TMP / "gateways.log", "ab") as log:
        return subprocess.Popen(
            [
                "nice",
                "-0" if PLAN_RATE else "-19",  # the time in which pods learn of a plan's calls is measured
                "setpriv",
                "--pdeathsig",
                "KILL",
                PROGRAM,
                folder,
                f"team-{i % NAMESPACES}",
                f"api-{i}",
                str(COUNTERS),
                str(PLAN_RATE or 1),
            ],
            env={
                "GATEWAY_QUOTAS_URL": f"nats://localhost:{PORT}",
                "GATEWAY_REPLICAS": "mgw-plans" if PLAN_RATE else f"api-{i}.mgw-replicas",
                "SSL_CERT_FILE": os.devnull,
            },
            stdout=subprocess.PIPE,
            stderr=log,
        )


def cpu_s(pid: int) -> float:
    return time.clock_gettime(~pid << 3 | 2)  # the kernel's CPU clock of a process


def memory_mib(pid: int, field: str) -> int:
    return int(re.findall(field + r":\s+(\d+)", pathlib.Path(f"/proc/{pid}/status").read_text())[0]) // 1024


def live_heap_mib() -> int:
    """Returns the most that any garbage collection has left. The resident size includes garbage, up to GOMEMLIMIT."""
    return max(map(int, re.findall(r"->(\d+) MB,", (TMP / "nats.log").read_text())))


def report_count_rows(path: str) -> int:
    report = subprocess.check_output(
        ["curl", "-sSf", "-b", TMP / "cookies", f"{os.environ['PORTAL']}/api/portal/v1/{path}"]
    )
    return len(json.loads(report)["rows"])


def report_poll(paths: list[str], min_rows: int) -> int:
    """Reads the reports in turn for SECONDS, and returns how many it has read."""
    n, end_s = 0, time.monotonic() + SECONDS
    while time.monotonic() < end_s:
        path = paths[n % len(paths)]
        assert report_count_rows(path) >= min_rows, path
        n += 1
        time.sleep(READER_PAUSE_S)
    return n


def reports_read() -> None:
    """Lets two clients read statistics, and two others bills. One application's statistics are spread over all blocks of the stream."""
    statistics = [f"applications/{fill.APPLICATION}/usage?days=90"]
    bills = [f"usage/{month}" for month in fill.months_list()[1:]]  # the portal deletes the oldest to make room
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        of_statistics = [pool.submit(report_poll, statistics, fill.SUBSCRIPTIONS) for _ in range(2)]
        of_bills = [
            pool.submit(report_poll, paths, fill.CUSTOMERS * fill.SUBSCRIPTIONS) for paths in (bills, bills[::-1])
        ]
    print(
        f"The portal served {sum(f.result() for f in of_statistics)} pages of statistics and {sum(f.result() for f in of_bills)} bills."
    )


def disk_mib(folder: str) -> int:
    return sum(file.stat().st_size for file in TMP.glob(f"bus/jetstream/{folder}/**/*.blk")) >> 20


def numbers_ask(gateways: list[subprocess.Popen[bytes]]) -> list[int]:
    """Returns the next number that each gateway prints."""
    for gateway in gateways:
        gateway.send_signal(signal.SIGUSR1)
    return [int(gateway.stdout.readline()) for gateway in gateways if gateway.stdout]


def stored_calls() -> int:
    return sum(clients.stored_calls(("127.0.0.1", PORT), login("quotas", i), f"api-{i}") for i in range(GATEWAYS))


def main() -> str | None:
    gateways = [start(i) for i in range(GATEWAYS)]
    before, start_s = {pid: cpu_s(pid) for pid in (SERVER, SIDECAR)}, time.monotonic()
    reports_read()
    seconds = time.monotonic() - start_s
    usage = [f"{memory_mib(pid, 'VmHWM')} MiB, {1000 * (cpu_s(pid) - s) / seconds:.0f}m" for pid, s in before.items()]
    calls = sum(numbers_ask(gateways))
    time.sleep(SETTLE_S)
    known = numbers_ask(gateways)
    for gateway in gateways:
        gateway.kill()
    # A plan's calls must have reached every pod, which they do only through the store.
    stored = max(known, key=lambda n: abs(n - calls)) if PLAN_RATE else stored_calls()
    disk = disk_mib("QUOTAS")
    failures = (TMP / "gateways.log").read_text().count("cannot store")
    print(
        "| gateways | namespaces | counters of each | live heap of NATS | NATS | bus-access | quotas on disk | failed exchanges | lost calls | load |"
    )
    print(
        "|",
        " | ".join(
            map(
                str,
                [
                    GATEWAYS,
                    NAMESPACES,
                    COUNTERS,
                    f"{live_heap_mib()} MiB",
                    *usage,
                    f"{disk} MiB",
                    failures,
                    calls - stored,
                    f"{os.getloadavg()[0]:.0f}",
                ],
            )
        ),
        "|",
    )
    if memory_mib(SERVER, "VmHWM") > LIMIT_MIB:
        return f"NATS exceeded its limit of {LIMIT_MIB} MiB"
    return None if calls == stored else f"the gateways counted {calls} calls, but only {stored} have arrived"


if __name__ == "__main__":
    sys.exit(main())

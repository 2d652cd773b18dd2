"""Starts the gateways of run.sh, measures the bus, and compares the stored counts with the calls."""
import hmac
import importlib
import os
import pathlib
import re
import signal
import subprocess
import sys
import time
from typing import Any

clients: Any = importlib.import_module("clients")  # of the fleet's test, without annotations
TMP = pathlib.Path(sys.argv[1])
PORT, SERVER, SIDECAR, GATEWAYS, NAMESPACES, COUNTERS, SECONDS = map(int, sys.argv[2:])
STARTS_PER_S = 10
SETTLE_S = 10
USAGE_BYTES, FILLER_BYTES = 64 << 20, 32 << 10


def login(role: str, i: int) -> dict[str, str]:
    user = f"{role}-team-{i % NAMESPACES}"
    return {"username": user, "password": hmac.new(os.environ["KEY"].encode(), user.encode(), "sha256").hexdigest()[:40],
            "ca.crt": (TMP / "ca.crt").read_text()}


def start(i: int) -> "subprocess.Popen[bytes]":
    """Real gateways have other processors than the bus. These yield to it, and skip parsing the system's certificates."""
    folder = TMP / f"pod-{i}"
    for role in ("gateway", "quotas"):
        (folder / role).mkdir(parents=True)
        for name, text in login(role, i).items():
            (folder / role / name).write_text(text)
    time.sleep(1 / STARTS_PER_S)
    with open(TMP / "gateways.log", "ab") as log:
        return subprocess.Popen(["nice", "-19", "setpriv", "--pdeathsig", "KILL", TMP / "gateway", folder, f"team-{i % NAMESPACES}", f"api-{i}", str(COUNTERS)],
                                env={"GATEWAY_QUOTAS_URL": f"nats://localhost:{PORT}", "GATEWAY_REPLICAS": f"api-{i}.mgw-replicas",
                                     "SSL_CERT_FILE": os.devnull},
                                stdout=subprocess.PIPE, stderr=log)


def cpu_s(pid: int) -> float:
    return time.clock_gettime(~pid << 3 | 2)  # the kernel's CPU clock of a process


def memory_mib(pid: int, field: str) -> int:
    return int(re.findall(field + r":\s+(\d+)", pathlib.Path(f"/proc/{pid}/status").read_text())[0]) // 1024


def fill_usage() -> None:
    """Sixty gateways need hours to fill the stream, which then stays full."""
    user = login("gateway", 0)
    subprocess.run(["nats", "--no-context", f"--server=localhost:{PORT}", f"--tlsca={TMP}/ca.crt", "--inbox-prefix=_INBOX.gateway",
                    "request", "--raw", f"--count={USAGE_BYTES // FILLER_BYTES}", "evt.usage.team-0.earlier", "x" * FILLER_BYTES],
                   env=os.environ | {"NATS_USER": user["username"], "NATS_PASSWORD": user["password"]}, stdout=subprocess.DEVNULL, check=True)
    assert disk_mib("APIM/streams/USAGE") >= USAGE_BYTES >> 20


def disk_mib(folder: str) -> int:
    return sum(file.stat().st_size for file in TMP.glob(f"bus/jetstream/{folder}/**/*.blk")) >> 20


def print_mean(seconds: int) -> None:
    total = 0
    for _ in range(seconds):
        time.sleep(1)
        total += memory_mib(SERVER, "VmRSS")
    print(f"NATS had {total / seconds:.0f} MiB in a sixth of the run", flush=True)


def main() -> None:
    fill_usage()
    gateways = [start(i) for i in range(GATEWAYS)]
    before = {pid: cpu_s(pid) for pid in (SERVER, SIDECAR)}
    for _ in range(6):
        print_mean(SECONDS // 6)
    usage = [f"{memory_mib(pid, 'VmHWM')} MiB, {1000 * (cpu_s(pid) - s) / SECONDS:.0f}m" for pid, s in before.items()]
    for gateway in gateways:
        gateway.send_signal(signal.SIGUSR1)
    calls = sum(int(gateway.stdout.readline()) for gateway in gateways if gateway.stdout)
    time.sleep(SETTLE_S)
    for gateway in gateways:
        gateway.kill()
    stored = sum(clients.stored_calls(("127.0.0.1", PORT), login("quotas", i), f"api-{i}") for i in range(GATEWAYS))
    disk = disk_mib("QUOTAS")
    failures = (TMP / "gateways.log").read_text().count("cannot store")
    print("| gateways | namespaces | counters of each | NATS | bus-access | quotas on disk | failed exchanges | lost calls | load |")
    print("|", " | ".join(map(str, [GATEWAYS, NAMESPACES, COUNTERS, *usage, f"{disk} MiB", failures, calls - stored, f"{os.getloadavg()[0]:.0f}"])), "|")


if __name__ == "__main__":
    main()

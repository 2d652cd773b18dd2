"""Runs a gateway under a real memory limit."""
import contextlib
import os
from pathlib import Path

from support.world import wait

MIB = 1 << 20
API = {"validation": {"requests": "enforce"}, "maxBodySize": "8Mi", "timeoutSeconds": 3600}


@contextlib.contextmanager
def limited(gateway, mib):
    """Starts the gateway in a new cgroup without swap. Yields a function that counts the processes that the kernel has killed."""
    root = Path("/sys/fs/cgroup")
    is_v2 = (root / "cgroup.controllers").exists()
    group = (root if is_v2 else root / "memory") / f"apim-conformance-{os.getpid()}"
    limit, swap, events = ("max", "swap.max", "events") if is_v2 else ("limit_in_bytes", "swappiness", "oom_control")
    group.mkdir()
    try:
        (group / f"memory.{limit}").write_text(str(mib * MIB))
        if (group / f"memory.{swap}").exists():
            (group / f"memory.{swap}").write_text("0")
        script = gateway.folder / "limited.sh"
        script.write_text(f'#!/bin/sh\necho $$ >"{group}/cgroup.procs" && exec env -u GATEWAY_MEMORY_MIB "{gateway.binary}"\n')
        script.chmod(0o755)
        gateway.binary = script
        gateway.start()
        yield lambda: int(dict(map(str.split, (group / f"memory.{events}").read_text().splitlines()))["oom_kill"])
    finally:
        gateway.kill()
        wait("an empty cgroup", lambda: not (group / "cgroup.procs").read_text())
        group.rmdir()

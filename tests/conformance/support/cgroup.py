"""Runs a gateway under a real or a simulated memory limit."""

import contextlib
import os
from pathlib import Path

from support.world import wait

MIB = 1 << 20
IS_V2 = Path("/sys/fs/cgroup/cgroup.controllers").exists()
API = {"validation": {"requests": "enforce"}, "maxBodySize": "8Mi", "timeoutSeconds": 3600}


@contextlib.contextmanager
def limited(gateway, mib):
    """Starts the gateway in a new cgroup without swap. Yields a function that counts the processes that the kernel has killed."""
    root = Path("/sys/fs/cgroup")
    group = (root if IS_V2 else root / "memory") / f"apim-conformance-{os.getpid()}"
    limit, swap, events = ("max", "swap.max", "events") if IS_V2 else ("limit_in_bytes", "swappiness", "oom_control")
    group.mkdir()
    try:
        (group / f"memory.{limit}").write_text(str(mib * MIB))
        if (group / f"memory.{swap}").exists():
            (group / f"memory.{swap}").write_text("0")
        script = gateway.folder / "limited.sh"
        script.write_text(
            f'#!/bin/sh\necho $$ >"{group}/cgroup.procs" && exec env -u GATEWAY_MEMORY_MIB "{gateway.binary}"\n'
        )
        script.chmod(0o755)
        gateway.binary = script
        gateway.start()
        yield lambda: int(dict(map(str.split, (group / f"memory.{events}").read_text().splitlines()))["oom_kill"])
    finally:
        gateway.kill()
        wait("an empty cgroup", lambda: not (group / "cgroup.procs").read_text())
        group.rmdir()


def simulated(gateway, mib):
    """Shows the gateway a folder in place of a cgroup of version 2, which not every machine has. Returns a function that updates it."""
    folder = gateway.folder / "cgroup"
    folder.mkdir()

    def update(limit_mib, socket_mib=0):
        files = {
            "memory.max": f"{limit_mib * MIB}\n",
            "memory.stat": f"anon 0\nfile 0\nsock {socket_mib * MIB}\nshmem 0\n",
        }
        for name, text in files.items():
            (folder / name).touch()
            with open(folder / name, "r+") as file:  # in place, as the kernel does it
                file.write(text.ljust(100))

    update(mib)
    script = gateway.folder / "simulated.sh"
    command = f'mount --bind "{folder}" /sys/fs/cgroup && exec env -u GATEWAY_MEMORY_MIB "{gateway.binary}"'
    script.write_text(f"#!/bin/sh\nexec unshare --mount sh -c '{command}'\n")
    script.chmod(0o755)
    gateway.binary = script
    return update

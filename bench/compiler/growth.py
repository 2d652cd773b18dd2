#!/usr/bin/env python3
"""Compiles and compares generated documents at a usual size and at ten times that size, and prints how the CPU time grows.

Fails if a time grows more than 25-fold, or if a command does not finish its work.
"""

import argparse
import json
import resource
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

from shapes import SHAPES, Json

SIZE = 500
MAX_GROWTH = 25
MAX_CPU_S = 10
CONF = {"securities": [{"name": "default-security-jwt", "type": "JWT", "issuers": [{"issuer": "https://issuer"}]}]}
COMMANDS = {
    "Compile": ["compile", "--swagger", "old", "--conf", "conf.json", "--out", "."],
    "Compare, unchanged": ["diff", "old", "old"],
    "Compare, all changed": ["diff", "old", "new"],
}


def children_cpu_s() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def cpu_ms(toolkit: Path, arguments: list[str], folder: Path, runs: int) -> float | None:
    """Returns the time of the fastest run, or None if the command does not finish its work."""
    times = []
    for _ in range(runs):
        before = children_cpu_s()
        done = subprocess.run(
            ["prlimit", f"--cpu={MAX_CPU_S}", toolkit, *arguments],
            cwd=folder,
            capture_output=True,
            text=True,
            check=False,
        )
        times.append(1000 * (children_cpu_s() - before))
        if done.returncode not in ((0, 1) if "new" in arguments else (0,)) or "too complex" in done.stderr:
            print(f"{' '.join(arguments)}: status {done.returncode}: {done.stderr[-300:]}", file=sys.stderr)
            return None
    return min(times)


def inputs_write(folder: Path, shape: Callable[[int, str], Json], size: int) -> None:
    for word in ("old", "new"):
        (folder / word).mkdir(parents=True, exist_ok=True)
        (folder / word / "openapi.json").write_text(json.dumps(shape(size, word)))
    (folder / "conf.json").write_text(json.dumps(CONF))


def shape_measure(shape: Callable[[int, str], Json], toolkit: Path, runs: int) -> bool:
    """Prints the shape's row, and returns whether all its times grow in proportion."""
    is_proportional = True
    with tempfile.TemporaryDirectory() as folder:
        small, large = Path(folder, "small"), Path(folder, "large")
        inputs_write(small, shape, SIZE)
        inputs_write(large, shape, 10 * SIZE)
        cells = [shape.__name__.replace("_", " "), f"{(large / 'old/openapi.json').stat().st_size // 1000} kB"]
        for arguments in COMMANDS.values():
            small_ms = cpu_ms(toolkit, arguments, small, runs)
            large_ms = small_ms and cpu_ms(toolkit, arguments, large, runs)
            if small_ms and large_ms:
                cells.append(f"{large_ms:.0f} ms, × {large_ms / small_ms:.0f}")
                is_proportional &= large_ms <= MAX_GROWTH * small_ms
            else:
                cells.append("not finished")
                is_proportional = False
    print(f"| {' | '.join(cells)} |", flush=True)
    return is_proportional


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("shape", nargs="?", default="", help="only the shapes whose name contains this text")
    parser.add_argument("--toolkit", type=Path, default=Path("build/release/bin/toolkit"))
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    shapes = [shape for shape in SHAPES if options.shape in shape.__name__]
    if not shapes:
        parser.error(f"no shape matches {options.shape}")
    print(f"| Shape | Large document | {' | '.join(COMMANDS)} |\n|---|---|---|---|---|")
    results = [shape_measure(shape, options.toolkit.resolve(), options.runs) for shape in shapes]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())

"""Measures the CPU time and the peak memory of a command, and judges how they grow."""

import contextlib
import dataclasses
import os
import resource
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

MAX_GROWTH = 12


@dataclasses.dataclass(order=True)
class Cost:
    cpu_ms: float = 0
    peak_mb: float = 0


def children_cpu_ms() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return 1000 * (usage.ru_utime + usage.ru_stime)


@contextlib.contextmanager
def timed(command: list[str], work: Path, variables: dict[str, str]) -> Iterator[tuple[subprocess.Popen[bytes], Cost]]:
    """Starts the command, and fills in its cost when it has ended. A direct child would inherit Python's peak memory."""
    cost, report, log = Cost(), work / f"{Path(command[0]).name}.time", work / f"{Path(command[0]).name}.log"
    with (
        log.open("wb") as out,
        subprocess.Popen(
            ["time", "--output", report, "--format", "%M", *command],
            cwd=work,
            env=os.environ | {"HOME": str(work)} | variables,
            stdout=out,
            stderr=out,
        ) as process,
    ):
        before = children_cpu_ms()
        yield process, cost
        if process.wait() != 0:
            raise subprocess.CalledProcessError(process.returncode, " ".join(command), log.read_text()[-500:])
    cost.cpu_ms, cost.peak_mb = children_cpu_ms() - before, int(report.read_text()) / 1000


def command_cost(command: list[str], work: Path) -> Cost:
    with timed(command, work, {}) as (_, cost):
        return cost


class Table:
    """Prints the costs at the larger size, each with its growth."""

    def __init__(self) -> None:
        self.exit_status = 0
        print("| Input | Work | CPU time | Growth | Memory | Growth |\n|---|---|---|---|---|---|", flush=True)

    def growth_judge(self, usual: float, large: float) -> str:
        if large <= MAX_GROWTH * usual:
            return f"× {large / usual:.1f}"
        self.exit_status = 1
        return f"**× {large / usual:.1f}**"

    def add(self, dimension: str, size: int, usual: dict[str, Cost], large: dict[str, Cost]) -> None:
        for title, cost in large.items():
            print(
                f"| {10 * size:,} {dimension.replace('_', ' ').replace('apis', 'APIs')} | {title} "
                f"| {cost.cpu_ms:,.0f} ms | {self.growth_judge(usual[title].cpu_ms, cost.cpu_ms)} "
                f"| {cost.peak_mb:,.0f} MB | {self.growth_judge(usual[title].peak_mb, cost.peak_mb)} |",
                flush=True,
            )

    def add_failure(self, dimension: str, error: subprocess.CalledProcessError) -> None:
        self.exit_status = 1
        print(f"{dimension}: {error}\n{error.output}", file=sys.stderr, flush=True)

#!/usr/bin/env python3
"""Runs the commands that work on files, and starts a gateway, at a usual size and at ten times that size.

Prints the costs at the larger size, and fails if the CPU time or the memory grows more than twelvefold.
"""

import argparse
import contextlib
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from costs import Cost, Table, command_cost, timed
from inputs import DOCUMENT, USUAL_SIZES, Dimension, json_lines, operations, properties
from programs import free_port, responds, wait

CONF = {"securities": [{"name": "default-security-jwt", "type": "JWT", "issuers": [{"issuer": "https://issuer"}]}]}
FOR_MANIFESTS = [
    "apictl check old",
    "apictl diff old new",
    "apictl explain shop -f old",
]
FOR_DOCUMENTS = [
    "toolkit bundle --swagger document --conf conf.json --out .",
    "toolkit compile --swagger document --conf conf.json --out .",
    "toolkit show contract.json",
]


def inputs_write(work: Path, dimension: Dimension, size: int) -> list[str]:
    """Returns the commands that apply to these inputs."""
    commands = list(FOR_MANIFESTS)
    for name, is_edited in ("new", True), ("old", False):
        folder = dimension(size, is_edited)
        (work / name).mkdir()
        (work / name / "manifests.yaml").write_text(json_lines(folder.objects, "\n---\n"))
        for file, document in folder.documents.items():
            (work / name / file).write_text(json.dumps(document))
    if folder.log:
        (work / "access.log").write_text(json_lines(folder.log))
        commands.append("apictl learn old access.log")
    if "shop-overlay.json" in folder.documents:
        commands.append(f"apictl overlay old/{DOCUMENT} old/shop-overlay.json")
    if dimension in (operations, properties):
        (work / "document").mkdir()
        shutil.copy(work / "old" / DOCUMENT, work / "document")
        (work / "conf.json").write_text(json.dumps(CONF))
        commands += FOR_DOCUMENTS
    if dimension is properties:  # a project's document may have only 1 MiB, which 4,800 operations exceed
        commands.append(f"apictl init project --oas old/{DOCUMENT}")
    return commands


@contextlib.contextmanager
def gateway(build: Path, work: Path, *arguments: str, **settings: object) -> Iterator[tuple[int, Cost]]:
    """Yields the port of a running gateway, and its cost, which is known once it has stopped."""
    port = free_port()
    settings |= {
        "MODULE": build / "gateway/ngx_http_apim_module.so",
        "NGINX": "/usr/sbin/nginx",
        "BIND": "127.0.0.1",
        "HTTP_PORT": port,
        "HTTPS_PORT": free_port(),
        "METRICS_PORT": free_port(),
        "WORKERS": 1,
        "PRE_STOP_SECONDS": 0,
    }
    variables = {f"GATEWAY_{name}": str(value) for name, value in settings.items()}
    with timed([str(build / "bin/gateway"), *arguments], work, variables) as (process, cost):
        try:
            wait("the gateway", lambda: process.poll() is not None or responds(port, "/health/"))
            yield port, cost
        finally:
            with contextlib.suppress(FileNotFoundError):
                for pid in Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split():
                    os.kill(int(pid), signal.SIGTERM)


def costs_measure(build: Path, work: Path, commands: list[str], wanted: str) -> dict[str, Cost]:
    costs = {}
    shutil.rmtree(work / "project", ignore_errors=True)
    for command in commands:
        program, verb, *arguments = command.split()
        if wanted in command or verb == "compile":
            costs[f"`{program} {verb}`"] = command_cost([str(build / "bin" / program), verb, *arguments], work)
    if wanted in "gateway":
        with gateway(build, work, "old", "--api", "shop") as (_, cost):
            costs["a gateway's start"] = cost
    if wanted in "toolkit prove" and (work / "contract.json").exists():
        with gateway(build, work, CONTRACT=work / "contract.json", RUN_DIR=work / "run", CLIENT_BUDGET=0) as (port, _):
            prove = ["prove", "--contract", "contract.json", "--url", f"http://127.0.0.1:{port}"]
            costs["`toolkit prove`"] = command_cost([str(build / "bin/toolkit"), *prove], work)
    return costs


def size_measure(options: argparse.Namespace, dimension: Dimension, size: int) -> dict[str, Cost]:
    """Returns the cost of each command's fastest run."""
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o755)  # nginx's workers are not root
        commands = inputs_write(Path(folder), dimension, size)
        runs = [
            costs_measure(options.build.resolve(), Path(folder), commands, options.command) for _ in range(options.runs)
        ]
    return {title: min(run[title] for run in runs) for title in runs[0]}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path, help="such as build/release")
    parser.add_argument("dimensions", nargs="*", help="only these functions of inputs.py")
    parser.add_argument("--command", default="", help="only the commands that contain this text")
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    known = {dimension.__name__: dimension for dimension in USUAL_SIZES}
    if not set(options.dimensions) <= set(known):
        parser.error(f"the dimensions are {', '.join(known)}")
    table = Table()
    for name in options.dimensions or known:
        size = USUAL_SIZES[known[name]]
        try:
            table.add(name, size, *(size_measure(options, known[name], n) for n in (size, 10 * size)))
        except subprocess.CalledProcessError as error:
            table.add_failure(name, error)
    return table.exit_status


if __name__ == "__main__":
    sys.exit(main())

#!/usr/bin/env python3
"""Runs one linter's checks on all cores, apart from those that have passed with the same version, command and inputs.

usage: run.py LINTER FILES RELATED [ARGUMENT...]

FILES and RELATED have a path on each line. In FILES, commas separate a path from its own flags. See linters.py.
Successes are stored in the folder $LINT_CACHE. If that variable is empty, every check runs.
"""

import functools
import hashlib
import os
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.dont_write_bytecode = True
import inputs
from linters import LINTERS, Check, Request


@functools.cache
def program_identity(name: str) -> str:
    """Returns the version, size and time of a program, because a patched package may report the same version."""
    path = shutil.which(name) or sys.exit(f"{name} is missing: run deploy/local/apt.sh")
    status = os.stat(path)
    version = subprocess.run([path, "--version"], capture_output=True, text=True, check=True).stdout
    # clang-tidy also reports the machine's processor, which does not change its findings.
    lines = [line for line in version.splitlines() if "Host CPU" not in line]
    return f"{lines} {status.st_size} {int(status.st_mtime)}"


@functools.cache
def file_identity(path: str) -> str:
    return f"{path} {hashlib.sha256(inputs.content(path)).hexdigest()}"


def check_key(check: Check) -> str:
    version = program_identity(check.command[0]) if check.has_version else ""
    return hashlib.sha256("\0".join([version, *check.command, *map(file_identity, check.inputs)]).encode()).hexdigest()


def inputs_are_unchanged(check: Check) -> bool:
    return all(os.path.isfile(path) and Path(path).read_bytes() == inputs.content(path) for path in check.inputs)


def check_run(name: str, check: Check, entry: Path | None) -> bool:
    """Runs a check and prints its result. A success is stored as the file entry, unless an input was edited meanwhile."""
    result = subprocess.run(
        check.command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace"
    )
    if result.returncode != 0:
        print(f"{result.stdout}\nnot ok - {name}: exit status {result.returncode}\n", end="", flush=True)
        return False
    if entry and inputs_are_unchanged(check):
        entry.touch()
    print(f"ok - {name}\n", end="", flush=True)
    return True


def main(linter: str, files: str, related: str, *arguments: str) -> int:
    rows = [row.split(",") for row in Path(files).read_text().split()]
    request = Request({row[0]: row[1:] for row in rows}, Path(related).read_text().split(), list(arguments))
    cache = os.environ.get("LINT_CACHE")
    if cache:
        os.makedirs(cache, exist_ok=True)
    misses = []
    for check in LINTERS[linter](request):
        name = f"{linter}/{check.name}"
        entry = Path(cache, check_key(check)) if cache else None
        if entry and entry.exists():
            entry.touch()  # deploy/local/prune.sh deletes the entries that are no longer used
            print(f"ok - {name}")
        else:
            misses.append((name, check, entry))
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        return 0 if all(list(pool.map(lambda miss: check_run(*miss), misses))) else 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

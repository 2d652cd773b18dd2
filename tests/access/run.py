#!/usr/bin/env python3
"""Compares the product with the model of access, in generated or written histories. README.md explains them."""

import argparse
import sys
from collections import Counter
from contextlib import closing, suppress
from functools import partial
from pathlib import Path
from random import Random

import sources  # noqa: F401 - registers its steps
import steps
from cluster import Failure
from history import History
from members import MemberHistory
from servers import Servers
from simulated import Simulated

LENGTH = 25
MAX_FAILURES = 3


def generate(history, seed, names):
    random = Random(seed)
    # Each history leaves out some kinds of step, so that the others meet more often ("swarm testing").
    names = [name for name in names if name in ("deploy", "subscribe", "release", "sign-in") or random.random() < 0.7]
    while len(history.steps) < LENGTH:
        with suppress(steps.Impossible):
            steps.take(history, steps.invent(history.model, random, names))


def shorten(new_history, lines, failure):
    """Removes one step after another, as long as the history fails in the same way."""
    length = None
    while length != len(lines):
        length = len(lines)
        for i in reversed(range(length)):
            history = new_history(Counter())
            try:
                for line in lines[:i] + lines[i + 1 :]:
                    with suppress(steps.Impossible):
                        steps.take(history, line)
            except Failure as other:
                if other.kind == failure.kind:
                    lines, failure = history.steps, other
    return lines, failure


def report(name, lines, failure):
    print(f"not ok - {name}")
    for number, line in enumerate(lines, 1):
        print(f"    {line:<90} # {number}")
    print(f"    # {failure}", flush=True)


def run_written(new_history, file):
    """Runs each paragraph of the file as a history, and returns the number of failures."""
    failures = 0
    for paragraph in file.read_text().strip().split("\n\n"):
        name = paragraph.splitlines()[0].strip("# ")
        history = new_history(Counter())
        try:
            for line in filter(None, (line.partition("#")[0].strip() for line in paragraph.splitlines())):
                steps.take(history, line)
            print(f"ok - {name}")
        except (Failure, steps.Impossible) as failure:
            report(name, history.steps, str(failure) or "the next step is impossible")
            failures += 1
    return failures


def run_generated(new_history, seeds, names):
    counts = Counter()
    failures = 0
    for seed in seeds:
        history = new_history(counts)
        try:
            generate(history, seed, names)
        except Failure as failure:
            found = history.steps, failure
            report(
                f"seed {seed}", *(shorten(new_history, *found) if history.installation.has_simulated_clock else found)
            )
            failures += 1
            if failures == MAX_FAILURES:
                break
    for group in ("step: ", "promise: ", "admitted: ", "refused: "):
        print(
            f"# {group}"
            + ", ".join(
                f"{name.removeprefix(group)} {n}" for name, n in sorted(counts.items()) if name.startswith(group)
            )
        )
    if not failures:
        print(f"ok - {len(seeds)} histories from seed {seeds[0]} keep the promises, and agree with the model")
    return failures


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", help="the folder of the build, such as build/release")
    parser.add_argument("--histories", type=int, default=0, help="the number of histories to generate")
    parser.add_argument("--first-seed", type=int, default=1)
    parser.add_argument(
        "--without", nargs="+", default=[], choices=steps.STEPS, metavar="STEP", help="steps that are not generated"
    )
    parser.add_argument("--file", type=Path, help="a file of written histories")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument(
        "--members", action="store_true", help="run each API as a member of a SharedGateway, beside a twin"
    )
    mode.add_argument(
        "--servers",
        type=Path,
        metavar="FOLDER",
        help="use the real servers of servers.sh, and this folder for their files",
    )
    options = parser.parse_args()
    if options.histories < 1 and not options.file:
        parser.error("nothing to run: pass --histories or --file")
    seeds = range(options.first_seed, options.first_seed + options.histories)
    with closing(
        Servers(options.build, options.servers) if options.servers else Simulated(options.build)
    ) as installation:
        new_history = partial(MemberHistory if options.members else History, installation)
        failures = run_written(new_history, options.file) if options.file else 0
        if seeds:
            failures += run_generated(new_history, seeds, [name for name in steps.STEPS if name not in options.without])
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())

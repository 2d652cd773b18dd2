#!/usr/bin/env python3
"""Fails if C files include each other in a circle. x.c and x.h count as one file.

usage: circles.py FILE...
"""
import graphlib
import re
import sys
from pathlib import Path


def main(paths: list[str]) -> int:
    includes: dict[str, set[str]] = {}
    for path in paths:
        name = path.removesuffix(".c").removesuffix(".h")
        found = re.findall(r'^\s*#\s*include\s*"([^"]+)\.h"', Path(path).read_text(encoding="utf-8"), re.MULTILINE)
        includes.setdefault(name, set()).update(set(found) - {name})
    try:
        graphlib.TopologicalSorter(includes).prepare()
    except graphlib.CycleError as error:
        print(" includes ".join(reversed(error.args[1])) + ": move what they share to a file of its own")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

#!/usr/bin/env python3
"""Fails if C files, or the product's sibling folders, include each other in a circle. x.c and x.h count as one file.

usage: circles.py LIST, where LIST has the path of a source file on each line
"""

import graphlib
import itertools
import re
import sys
from pathlib import Path

# These dependencies close circles inside the gateway, and are tolerated. For example, the contract's loader calls the checks
# of each feature, while each feature reads the contract. Do not add to this list.
TOLERATED = {
    "gateway/core/auth": {"validate"},
    "gateway/core/contract": {"auth", "limit", "mcp", "validate"},
    "gateway/core/http": {"auth", "contract", "limit"},
    "gateway/core/replica": {"limit"},
    "gateway/nginx/client": {"telemetry"},
    "gateway/nginx/telemetry": {"auth"},
}

# graph[a][b] describes an include that makes a depend on b.
Graph = dict[Path, dict[Path, str]]


def sibling_folders(source: Path, header: Path) -> tuple[Path, Path] | None:
    """Returns the folders at which the two paths diverge, or None if one file's folder contains the other file."""
    for ours, theirs in zip(reversed(source.parents), reversed(header.parents), strict=False):
        if ours != theirs:
            return ours, theirs
    return None


def graphs_read(paths: list[str]) -> tuple[Graph, Graph]:
    """Returns the dependencies between files, and those between sibling folders."""
    files: Graph = {}
    folders: Graph = {}
    for source in map(Path, paths):
        found = re.findall(r'^\s*#\s*include\s*"([^"]+\.h)"', source.read_text(encoding="utf-8"), re.MULTILINE)
        for header in map(Path, found):
            include = f"{source} includes {header}"
            if header != source.with_suffix(".h"):
                files.setdefault(source.with_suffix(".h"), {})[header] = include
            siblings = sibling_folders(source, header)
            if siblings and source.parts[0] != "tests":
                ours, theirs = siblings
                if theirs.name not in TOLERATED.get(str(ours), ()):
                    folders.setdefault(ours, {})[theirs] = include
    return files, folders


def circle_report(graph: Graph, message: str) -> bool:
    """Prints the includes of one circle, and returns whether there is one."""
    try:
        graphlib.TopologicalSorter(graph).prepare()
    except graphlib.CycleError as error:
        print(message)
        for user, used in itertools.pairwise(reversed(error.args[1])):
            print(f"  {graph[user][used]}")
        return True
    return False


def main(paths: list[str]) -> int:
    files, folders = graphs_read(paths)
    in_files = circle_report(files, "These files form a circle: move what they share to a file of its own.")
    in_folders = circle_report(
        folders, "The folders of these files form a circle: move a file, so that the includes run one way."
    )
    return 1 if in_files or in_folders else 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]).read_text().split()))

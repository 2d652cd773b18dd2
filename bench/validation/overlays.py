#!/usr/bin/env python3
"""overlays.py CTS SETS: runs public tests through `toolkit overlay`.

CTS is cts.json of jsonpath-standard/jsonpath-compliance-test-suite, and SETS the folder compliant-sets of OAI/Overlay-Specification.
Each selector removes its values, so their order is not checked.
"""

import ast
import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

TOOLKIT = "build/release/bin/toolkit"


def applied(document: Path, overlay: Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run([TOOLKIT, "overlay", document, overlay], capture_output=True, text=True, check=False)


def removal(folder: Path, value: Any, targets: list[str]) -> subprocess.CompletedProcess[str]:
    actions = [{"target": target, "remove": True} for target in targets]
    (folder / "d.json").write_text(json.dumps({"openapi": "3.1.0", "v": value}))
    (folder / "o.json").write_text(json.dumps({"overlay": "1.1.0", "actions": actions}))
    return applied(folder / "d.json", folder / "o.json")


def without(value: Any, paths: list[list[Any]], at: list[Any]) -> Any:
    if isinstance(value, dict):
        return {key: without(v, paths, [*at, key]) for key, v in value.items() if [*at, key] not in paths}
    if isinstance(value, list):
        return [without(v, paths, [*at, i]) for i, v in enumerate(value) if [*at, i] not in paths]
    return value


def selector_passes(folder: Path, test: dict[str, Any]) -> bool:
    if test.get("invalid_selector"):
        return removal(folder, {}, [test["selector"]]).returncode == 1
    string = r"""'(?:\\.|[^'])*'|"(?:\\.|[^"])*\""""
    target = re.sub(rf"{string}|\$", lambda m: "$['v']" if m[0] == "$" else m[0], test["selector"])
    texts = test["result_paths"] if "result_paths" in test else test["results_paths"][0]
    paths = [[ast.literal_eval(step) for step in re.findall(rf"{string}|\d+", text)] for text in texts]
    expected = removal(folder, without(test["document"], paths, []), ["$.v"] if [] in paths else [])
    return expected.returncode == 0 and removal(folder, test["document"], [target]).stdout == expected.stdout


def set_passes(folder: Path, case: Path) -> bool:
    (folder / "none.yaml").write_text("{overlay: 1.1.0, actions: []}")
    expected = applied(case / "output.yaml", folder / "none.yaml")
    found = applied(case / "openapi.yaml", case / "overlay.yaml")
    return found.returncode == 0 and sorted(found.stdout.splitlines()) == sorted(expected.stdout.splitlines())


def main() -> int:
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as folder:
        results = [
            (test["name"], selector_passes(Path(folder), test))
            for test in json.loads(Path(sys.argv[1]).read_text())["tests"]
        ]
        results += [(case.name, set_passes(Path(folder), case)) for case in sorted(Path(sys.argv[2]).iterdir())]
    failed = [name for name, passes in results if not passes]
    print(*failed, f"{len(results) - len(failed)} of {len(results)} pass", sep="\n")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())

#!/usr/bin/env python3
"""reference.py: fails if a table of the code has a name that the tables of its reference page lack,
or if the manual names packages of another version."""

import re
import sys
from pathlib import Path

# The source, a pattern whose groups form a name, and the pages that may list it.
TABLES = [
    ("compiler/extension.c", r'^\t\{ "(x-[^"]+)"', ["openapi", "settings"]),
    ("lib/plan/reasons.h", r'^#define COND_(?!RECONCILING|STALLED)\w+ "(\w+)"', ["api", "messages/conditions"]),
]


def page_names(page: Path) -> set[str]:
    """The code spans in tables, also without a value behind."""
    rows = "\n".join(re.findall(r"^\|.*", page.read_text(encoding="utf-8"), re.M))
    spans = set(re.findall(r"`([^`]+)`", rows))
    return spans | {re.sub(r": .*", "", span) for span in spans}


def table_errors(source: str, pattern: str, pages: list[str]) -> list[str]:
    paths = [Path(f"docs/reference/{page}.md") for page in pages]
    matches = re.finditer(pattern, Path(source).read_text(encoding="utf-8"), re.M)
    names = {" ".join(filter(None, match.groups())) for match in matches}
    if not names:
        return [f"{source}: its table was not found: correct the pattern in hack/reference.py"]
    listed = {name for path in paths for name in page_names(path)}
    return [
        f"{source}: {name} is not in {' or '.join(map(str, paths))}: add it to a table"
        for name in sorted(names - listed)
    ]


def version_errors() -> list[str]:
    """The manual's commands name packages and images, which have the version of lib/base/version.h."""
    version = re.findall(r'APIM_VERSION "(.*)"', Path("lib/base/version.h").read_text(encoding="utf-8"))[0]
    pattern = r"(?:apim-(?:operator|images)-|/apim/\w+:)(\d+\.\d+\.\d+)"
    return [
        f"{page}: names version {found}: write {version}"
        for page in sorted(Path("docs").rglob("*.md"))
        for found in set(re.findall(pattern, page.read_text(encoding="utf-8"))) - {version}
    ]


def main() -> int:
    errors = [error for table in TABLES for error in table_errors(*table)] + version_errors()
    for error in errors:
        print(error, file=sys.stderr)
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main())

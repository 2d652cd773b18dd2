#!/usr/bin/env python3
"""links.py LIST: fails if a relative link of a listed Markdown page names a missing file or heading."""

import functools
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import unquote


def prose_lines(page: Path) -> Iterator[tuple[int, str]]:
    """The numbered lines outside of fenced code."""
    is_code = False
    for number, line in enumerate(page.read_text(encoding="utf-8").splitlines(), 1):
        if line.lstrip().startswith("```"):
            is_code = not is_code
        elif not is_code:
            yield number, line


@functools.cache
def page_anchors(page: Path) -> set[str]:
    """The anchors that GitHub gives to headings, and those that remain of moved sections. A repeated heading gets -1, -2 and so on."""
    anchors: set[str] = set()
    for _, line in prose_lines(page):
        anchors.update(re.findall(r'<a id="([^"]+)">', line))
        if heading := re.match(r"#+ +(.*)", line):
            text = re.sub(r"\]\([^)]*\)", "", heading[1].strip().lower())
            anchor = base = re.sub(r"[^\w -]", "", text).replace(" ", "-")
            repeats = 0
            while anchor in anchors:
                repeats += 1
                anchor = f"{base}-{repeats}"
            anchors.add(anchor)
    return anchors


def page_errors(page: Path) -> Iterator[str]:
    for number, line in prose_lines(page):
        for link in re.findall(r"\]\(([^)\s]+)\)", re.sub(r"`[^`]*`", "", line)):
            if re.match(r"[a-z]+:", link):
                continue
            path, _, anchor = unquote(link).partition("#")
            target = page.parent / path if path else page
            if not target.exists():
                yield f"{page}:{number}: link {link}: the file does not exist"
            elif anchor and target.suffix == ".md" and anchor not in page_anchors(target):
                yield f"{page}:{number}: link {link}: no such heading; use one of {', '.join(sorted(page_anchors(target)))}"


def main() -> int:
    errors = [error for page in Path(sys.argv[1]).read_text().split() for error in page_errors(Path(page))]
    for error in errors:
        print(error, file=sys.stderr)
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main())

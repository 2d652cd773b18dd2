#!/usr/bin/env python3
"""Lists the messages of the product: conditions, events, errors, responses and log lines.

    hack/messages.py [PATH...]    all sources, or those files and folders
    hack/messages.py --check      fails if the manual lacks a reason or a code of the compiler

Each line has the place, the function that takes the text with its reason or code, and the text.
A message is a string literal of two words or more, or any literal that is logged.
"""

import re
import signal
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

NOT_THE_PRODUCT = ("tests/", "bench/", "deploy/", "examples/")
TOKEN = re.compile(r"""/\*.*?\*/|//[^\n]*|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|\w+|\S""", re.S)
WORDS = re.compile(r"""[A-Za-z]{2}[:,;]? (\\")?[A-Za-z%]|%\w+(\\")?[:,;]? [a-z]{2}""")
LABEL = re.compile(r'(COND|REASON)_\w+|[45]\d\d|"[A-Za-z][\w-]*"')
LOGGERS = ("log_error", "log_info", "log_debug")
NOT_FOR_PEOPLE = (
    "strstr",
    "strcasestr",
    "sscanf",
    "_Static_assert",
    "__asm__",
    "ROUTE",
    "seal_mac",
    "web_reply_header",
)

REASONS_PAGE = "docs/reference/messages/conditions.md"
CODES_PAGE = "docs/reference/messages/documents.md"
TAKE_A_REASON = ("check_ok", "check_progressing", "check_failed", "plan_event", "inputs_problem")
TAKE_A_CODE = ("reader_refuse", "reader_refuse_edit", "reader_warn", "bad_scheme")
NAME = re.compile(r"(?!(True|False|Unknown|Normal|Warning)$)([A-Z][a-z0-9]+)+")
REASON_MACRO = re.compile(r'^#define REASON_\w+[\s\\]+"(\w+)"', re.M)
REASON_FUNCTION = re.compile(r"^static const char \*\w+_reason\(.*?^}", re.M | re.S)


@dataclass
class Call:
    function: str
    arguments: list[str] = field(default_factory=list)  # tokens so far, without those of inner calls


@dataclass
class Literal:
    path: str
    line: int
    text: str
    call: Call  # the innermost one around it


def sources(paths: list[str]) -> list[str]:
    names = subprocess.check_output(
        ["git", "ls-files", "-co", "--exclude-standard", "--", *paths], text=True
    ).splitlines()
    return sorted(
        n for n in names if n.endswith((".c", ".h")) and not n.startswith(NOT_THE_PRODUCT) and Path(n).exists()
    )


def literals(path: str) -> list[Literal]:
    """The string literals of a file. Adjacent ones are joined, as the compiler joins them."""
    source = Path(path).read_text(encoding="utf-8")
    found: list[Literal] = []
    calls = [Call("")]
    previous, line, position = "", 1, 0
    for match in TOKEN.finditer(source):
        token = match.group()
        if token.startswith(("/*", "//", "\\")):
            continue
        if token == "(":
            calls.append(Call(previous if previous.isidentifier() else calls[-1].function))
        elif token == ")" and len(calls) > 1:
            calls.pop()
        elif token[0] == '"' and previous.startswith('"'):
            found[-1].text += token[1:-1]
        elif token[0] == '"':
            line += source.count("\n", position, match.start())
            position = match.start()
            found.append(Literal(path, line, token[1:-1], Call(calls[-1].function, calls[-1].arguments[:])))
        if len(calls) > 1 and token not in "()":
            calls[-1].arguments.append(token)
        previous = token
    return found


def is_message(literal: Literal) -> bool:
    if literal.call.function in LOGGERS:
        return True
    return literal.call.function not in NOT_FOR_PEOPLE and bool(WORDS.search(literal.text))


def listing(paths: list[str]) -> Iterator[str]:
    for path in sources(paths):
        for m in filter(is_message, literals(path)):
            labels = [a.strip('"') for a in m.call.arguments if LABEL.fullmatch(a)]
            yield f"{m.path}:{m.line}\t{' '.join([m.call.function or '-', *labels])}\t{m.text}"


def names_to_document(path: str) -> Iterator[tuple[str, str]]:
    """The reasons and codes that a file defines, each with the page that must explain it."""
    source = Path(path).read_text(encoding="utf-8")
    returned = re.findall(r'(?:return|[?:])\s+"([A-Z]\w+)"', "".join(REASON_FUNCTION.findall(source)))
    for reason in REASON_MACRO.findall(source) + returned:
        yield reason, REASONS_PAGE
    for literal in literals(path):
        # A name after the format is a part of the message.
        if not NAME.fullmatch(literal.text) or any(a[0] == '"' and "%" in a for a in literal.call.arguments):
            continue
        if literal.call.function in TAKE_A_REASON:
            yield literal.text, REASONS_PAGE
        elif literal.call.function in TAKE_A_CODE and path.startswith(
            ("compiler/", "cli/toolkit/", "cli/manifests/", "cli/gateway-local/")
        ):
            yield literal.text, CODES_PAGE


def check() -> int:
    rows = {
        page: "\n".join(re.findall(r"^\|.*", Path(page).read_text(encoding="utf-8"), re.M))
        for page in (REASONS_PAGE, CODES_PAGE)
    }
    missing = {
        (path, name, page)
        for path in sources([])
        for name, page in names_to_document(path)
        if f"`{name}`" not in rows[page]
    }
    for path, name, page in sorted(missing):
        print(f"{path}: {name} is not in {page}: add a row with its cause", file=sys.stderr)
    return 1 if missing else 0


def main(arguments: list[str]) -> int:
    if arguments == ["--check"]:
        return check()
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    lines = list(listing(arguments))
    if not lines:
        print(
            f"messages.py: no messages in {' '.join(arguments) or '.'}: name C files or folders of the product",
            file=sys.stderr,
        )
        return 1
    print("\n".join(lines))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

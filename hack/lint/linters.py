"""The linters whose results are remembered. Each function turns the files and flags from hack/rules.mk into checks."""

import os
import shlex
from collections.abc import Callable, Iterator
from dataclasses import dataclass

import inputs


@dataclass
class Check:
    name: str
    command: list[str]
    inputs: list[str]  # all files that the command reads
    has_version: bool = True  # the command's program accepts --version


@dataclass
class Request:
    files: dict[str, list[str]]  # each file to check, with its own flags
    related: list[str]  # files whose meaning depends on the linter, such as its configuration
    arguments: list[str]


def folders(request: Request) -> dict[str, list[str]]:
    """Groups the files by their folders, so that no command grows with the tree."""
    groups: dict[str, list[str]] = {}
    for file in request.files:
        groups.setdefault(os.path.dirname(file) or ".", []).append(file)
    return groups


def headers(request: Request) -> Iterator[Check]:
    """The arguments are the compiler and its flags."""
    for file in request.files:
        command = [*request.arguments, "-include", "stddef.h", "-fsyntax-only", "-xc", file]
        yield Check(file, command, inputs.included(file, request.arguments))


def clang_tidy(request: Request) -> Iterator[Check]:
    """The arguments are the compiler's flags. The related files are the headers whose findings count."""
    checked_headers = set(request.related)
    for file, own_flags in request.files.items():
        flags = request.arguments + own_flags
        read = inputs.included(file, flags)
        # The filter is part of the cache's key. If it named all headers, each new one would invalidate all results.
        names = "|".join([file, *(path for path in read if path in checked_headers)])
        options = ["--quiet", "--config-file=.clang-tidy", f"--header-filter=/({names})$"]
        # In tests, the static analyzer does not see that a failed assertion ends the test.
        if file.startswith("tests/"):
            options.append("--checks=-clang-analyzer-*")
        # Elsewhere, each function gets the budget of the shallow mode, because the default takes three times as long.
        budget = shlex.split("-Xclang -analyzer-config -Xclang max-nodes=75000")
        yield Check(
            file.removesuffix(".c"), ["clang-tidy-22", *options, file, "--", *budget, *flags], [".clang-tidy", *read]
        )


def shellcheck(request: Request) -> Iterator[Check]:
    for file in request.files:
        command = ["shellcheck", "-x", "-P", "SCRIPTDIR:deploy/local", file]
        yield Check(file, command, request.related + inputs.sourced(file))


def each_folder(request: Request) -> Iterator[Check]:
    """The arguments are the command, which gets the files of one folder."""
    for folder, files in folders(request).items():
        yield Check(folder, request.arguments + files, request.related + files)


def whole(request: Request) -> Iterator[Check]:
    """The arguments are the command, which finds its files itself. Its program's version is not compared."""
    yield Check("all", request.arguments, list(request.files), has_version=False)


LINTERS: dict[str, Callable[[Request], Iterator[Check]]] = {
    "headers": headers,
    "clang-tidy": clang_tidy,
    "shellcheck": shellcheck,
    "clang-format": each_folder,
    "eslint": each_folder,
    "prettier": each_folder,
    "ruff": each_folder,
    "ruff-format": each_folder,
    "mypy": each_folder,  # scripts of different folders have the same names
    "go-vet": whole,
    "site": whole,
    "sanitize": whole,
}

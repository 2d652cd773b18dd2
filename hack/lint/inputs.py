"""Finds the files on which a linter's result depends, without starting a compiler or a shell.

The searches ignore conditions such as #if, so they may find too many files, which only costs a further run.
"""

import functools
import glob
import os
import re
from collections.abc import Callable, Iterable, Sequence

INCLUDE = re.compile(rb'^[ \t]*#[ \t]*include(?:_next)?[ \t]*([<"])([^>"\n]+)', re.MULTILINE)
SOURCE = re.compile(rb"# shellcheck .*source=(\S+)|(?:^|[\s(])(?:\.|source) .*?(?<![\w$])([\w./-]+\.sh)", re.MULTILINE)
# The compiler's own headers are missing here, because they change only with its version.
SYSTEM_FOLDERS = ("/usr/local/include", *sorted(glob.glob("/usr/include/*-linux-gnu*")), "/usr/include")


@functools.cache
def content(path: str) -> bytes:
    with open(path, "rb") as file:
        return file.read()


@functools.cache
def existing(name: str, folders: tuple[str, ...]) -> list[str]:
    """Returns the files of that name in all of the folders."""
    paths = (os.path.normpath(f"{folder}/{name}") for folder in folders)
    return [path for path in paths if os.path.isfile(path)]


def closure(start: str, neighbours: Callable[[str], Iterable[str]]) -> list[str]:
    found, pending = {start}, [start]
    while pending:
        for path in neighbours(pending.pop()):
            if path not in found:
                found.add(path)
                pending.append(path)
    return sorted(found)


@functools.cache
def direct_includes(path: str, folders: tuple[str, ...]) -> list[str]:
    found = []
    for quote, name in INCLUDE.findall(content(path)):
        found += existing(name.decode(), folders)
        if quote == b'"':
            found += existing(name.decode(), (os.path.dirname(path) or ".",))
    return found


def included(path: str, flags: Sequence[str]) -> list[str]:
    """Returns a C file and all headers that it includes with these compiler flags, directly or not."""
    folders = [flag[2:] for flag in flags if flag.startswith("-I")]
    folders += [flags[i + 1] for i, flag in enumerate(flags) if flag == "-isystem"]
    search = (*folders, *SYSTEM_FOLDERS)
    return closure(path, lambda file: direct_includes(file, search))


@functools.cache
def sourced_names(path: str) -> list[str]:
    return [(directive or command).decode() for directive, command in SOURCE.findall(content(path))]


def sourced(script: str) -> list[str]:
    """Returns a script and all files that it sources, directly or not, where shellcheck would look for them."""

    def direct(path: str) -> list[str]:
        folders = (".", os.path.dirname(script) or ".", os.path.dirname(path) or ".", "deploy/local")
        return [file for name in sourced_names(path) for file in existing(name, folders)]

    return closure(script, direct)

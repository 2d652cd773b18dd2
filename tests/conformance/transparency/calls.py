"""A sample of the table runs by default, and CASES='whole table' runs all of it.

SEED=n draws other cases. FEATURES=cache,cors runs only the API with exactly those features, with the same cases as in a complete run.
"""

import itertools
import random
import re
from pathlib import Path

import pytest

from .clients import TRANSPORTS
from .exceptions import EXCEPTIONS
from .features import NOT_CROSSED, Api
from .plan import BODY_PAIRS, BODY_SINGLES, PAIRS, SEED, SINGLES, cases_draw, plan_check

ROOT = Path(__file__).resolve().parents[3]


@pytest.mark.story
def a_sample_of_calls_keeps_transparency(world, _):
    pairs = BODY_PAIRS + random.Random(SEED).sample(PAIRS, 20)
    plan = {features: cases_draw(features, 1, 20) for features in SINGLES + pairs}
    plan |= {single: cases_draw(single, len(TRANSPORTS), 80) for single in BODY_SINGLES}
    plan_check(world, plan)


@pytest.mark.story
def a_sample_of_calls_keeps_transparency_in_a_shared_gateway(world, _):
    plan_check(world, {features: cases_draw(features, 0, 12) for features in SINGLES}, as_members=True)


def member_paths(value, path):
    """Yields the path of a value and those of all its members, such as backends[].when.header."""
    yield path
    if isinstance(value, list):
        for item in value:
            yield from member_paths(item, f"{path}[]")
    elif isinstance(value, dict):
        for name, member in value.items():
            yield from member_paths(member, f"{path}.{name}")


@pytest.mark.story
def every_setting_is_tested_for_transparency(*_):
    table = (ROOT / "compiler/extension.c").read_text()
    fields = dict(re.findall(r'^\t\{ "(x-[\w-]+)"(?:.*\.field = "(\w+)")?', table, re.M))
    pages = "".join(page.read_text() for page in (ROOT / "docs/reference").glob("*.md"))
    tables = "".join(re.findall(r"writes the table of: .*\n\n((?:\|.*\n)+)", pages))
    members = re.findall(r"^\| `((?!operations)\w+(?:\[\])?\.\S+)` \|", tables, re.M)
    crossed = set()
    for api in map(Api, SINGLES):
        for extension, value in (api.document() | api.settings["operation"]).items():
            crossed |= {extension, *member_paths(value, fields.get(extension))}
    missing, excused = {*fields, *members} - crossed, set(itertools.chain(*NOT_CROSSED.values()))
    assert not missing - excused, f"add a feature with {missing - excused} to transparency/features.py"
    assert not excused - missing, f"remove {excused - missing} from NOT_CROSSED"


@pytest.mark.story
def the_manual_lists_each_exception_to_transparency(*_):
    section = (
        (ROOT / "docs/concepts/gateway.md").read_text().split("\n## What the gateway changes\n")[1].split("\n## ")[0]
    )
    _heading, *rows = re.findall(r"^\| \[?([\w ]*\w)", section, re.M)
    assert rows == list(EXCEPTIONS)

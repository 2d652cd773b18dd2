"""A sample of the table runs by default, and CASES='whole table' runs all of it.

SEED=n draws other cases. FEATURES=cache,cors runs only the API with exactly those features, with the same cases as in a complete run.
"""
import asyncio
import itertools
import os
import random
import re
from pathlib import Path

from .cases import KEY_CASES, REQUESTS, RESOURCES, SHARED
from .check import Run
from .clients import TRANSPORTS
from .exceptions import EXCEPTIONS
from .features import BODY_FEATURES, FEATURES, NOT_CROSSED, Api, features_are_compatible

ROOT = Path(__file__).resolve().parents[3]
SEED = os.environ.get("SEED") or "1"
ALL_CASES = list(itertools.product(TRANSPORTS, REQUESTS, RESOURCES))
CACHE_CASES = [case for case in ALL_CASES if not REQUESTS[case[1]].body and SHARED in RESOURCES[case[2]].headers]
SINGLES = [(), *((name,) for name in FEATURES)]
PAIRS = [pair for pair in itertools.combinations(FEATURES, 2) if features_are_compatible(pair)]
BODY_SINGLES = [single for single in SINGLES if set(single) <= set(BODY_FEATURES)]
BODY_PAIRS = [pair for pair in PAIRS if set(pair) <= set(BODY_FEATURES)]


def cases_draw(features, n_transports, n_others):
    """Returns the key cases on some transports, and other cases at random."""
    rng = random.Random(f"{SEED} {features}")
    cases = [(transport, *case) for case in KEY_CASES for transport in rng.sample(list(TRANSPORTS), n_transports)]
    if "cache" in features:
        cases += rng.sample(CACHE_CASES, 50)
    return cases + rng.sample(ALL_CASES, n_others)


def plan_check(world, plan):
    if (wanted := os.environ.get("FEATURES")) is not None:
        plan = {features: cases for features, cases in plan.items() if ",".join(features) == wanted}
        assert plan, f'this test has no API with the features "{wanted}": copy FEATURES from a failure'
    run = Run(world)
    asyncio.run(run.check_all({Api(features): cases for features, cases in plan.items()}))
    print(f"# {run.counts['calls']} calls to {len(plan)} APIs, {run.counts['cached']} of them from the cache")
    if run.failures:
        raise AssertionError(f"SEED={SEED}\n{run.report()}")
    assert run.counts["cached"] > 0 or ("cache",) not in plan, "no response has come from the cache"


def a_sample_of_calls_keeps_transparency(world, _):
    pairs = BODY_PAIRS + random.Random(SEED).sample(PAIRS, 20)
    plan = {features: cases_draw(features, 1, 20) for features in SINGLES + pairs}
    plan |= {single: cases_draw(single, len(TRANSPORTS), 80) for single in BODY_SINGLES}
    plan_check(world, plan)


def member_paths(value, path):
    """Yields the path of a value and those of all its members, such as backends[].when.header."""
    yield path
    if isinstance(value, list):
        for item in value:
            yield from member_paths(item, f"{path}[]")
    elif isinstance(value, dict):
        for name, member in value.items():
            yield from member_paths(member, f"{path}.{name}")


def every_setting_is_tested_for_transparency(*_):
    table = (ROOT / "compiler/setting/extension.c").read_text()
    fields = dict(re.findall(r'^\t\{ "(x-[\w-]+)"(?:.*\.field = "(\w+)")?', table, re.M))
    members = re.findall(r"^\| `((?!operations)\w+(?:\[\])?\.\S+)` \|", (ROOT / "docs/reference/settings.md").read_text(), re.M)
    crossed = set()
    for api in map(Api, SINGLES):
        for extension, value in (api.document() | api.settings["operation"]).items():
            crossed |= {extension, *member_paths(value, fields.get(extension))}
    missing, excused = {*fields, *members} - crossed, set(itertools.chain(*NOT_CROSSED.values()))
    assert not missing - excused, f"add a feature with {missing - excused} to transparency/features.py"
    assert not excused - missing, f"remove {excused - missing} from NOT_CROSSED"


def the_manual_lists_each_exception_to_transparency(*_):
    section = (ROOT / "docs/concepts/gateway.md").read_text().split("\n## What the gateway changes\n")[1].split("\n## ")[0]
    _heading, *rows = re.findall(r"^\| \[?([\w ]*\w)", section, re.M)
    assert rows == list(EXCEPTIONS)


STORIES = [every_setting_is_tested_for_transparency, the_manual_lists_each_exception_to_transparency, a_sample_of_calls_keeps_transparency]

"""Draws the cases for each combination of features, and runs such a plan."""

import asyncio
import itertools
import os
import random

from .cases import KEY_CASES, REQUESTS, RESOURCES, SHARED
from .check import Run
from .clients import TRANSPORTS
from .features import BODY_FEATURES, FEATURES, Api, features_are_compatible
from .twin import MemberRun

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


def plan_check(world, plan, as_members=False):
    if (wanted := os.environ.get("FEATURES")) is not None:
        plan = {features: cases for features, cases in plan.items() if ",".join(features) == wanted}
        assert plan, f'this test has no API with the features "{wanted}": copy FEATURES from a failure'
    run = MemberRun(world) if as_members else Run(world)
    asyncio.run(run.check_all({Api(features): cases for features, cases in plan.items()}))
    print(f"# {run.counts['calls']} calls to {len(plan)} APIs, {run.counts['cached']} of them from the cache")
    if run.failures:
        raise AssertionError(f"SEED={SEED}\n{run.report()}")
    assert run.counts["cached"] > 0 or ("cache",) not in plan, "no response has come from the cache"

"""The long run, with every feature and every pair of features.

Each feature gets every request for every resource: on all transports if it handles bodies, and otherwise on one at random.
Each pair gets the key cases and random ones.
"""

import random

import pytest

from .cases import REQUESTS, RESOURCES
from .clients import TRANSPORTS
from .plan import ALL_CASES, BODY_PAIRS, BODY_SINGLES, PAIRS, SEED, SINGLES, cases_draw, plan_check


@pytest.mark.story(variants=[("{name}", False), ("{name}_in_a_shared_gateway", True)])
def the_whole_table_keeps_transparency(world, _, as_members):
    rng = random.Random(SEED)
    plan = {
        single: [(rng.choice(list(TRANSPORTS)), request, resource) for request in REQUESTS for resource in RESOURCES]
        for single in SINGLES
    }
    plan |= {single: rng.sample(ALL_CASES, len(ALL_CASES)) for single in BODY_SINGLES}
    plan |= {pair: cases_draw(pair, 1, 20) for pair in PAIRS}
    plan |= {pair: cases_draw(pair, len(TRANSPORTS), 250) for pair in BODY_PAIRS}
    plan_check(world, plan, as_members)

"""A sample of the generated outages in support/outages.py. SEED=n begins the sample at another seed."""

import pytest

from support.outages import outages_run


@pytest.mark.story
def no_combination_of_settings_makes_an_outage_worse(world, _):
    outages_run(world, 8)

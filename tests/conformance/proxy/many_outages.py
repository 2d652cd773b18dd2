"""The long run of the generated outages in support/outages.py."""

import pytest

from support.outages import outages_run


@pytest.mark.story
def many_outages_are_made_no_worse(world, _):
    outages_run(world, 200)

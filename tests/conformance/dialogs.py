"""A test for each dialog of cases/*.case."""

import pytest

from support.dialog import DIALOGS, play


@pytest.mark.story(variants=DIALOGS)
def story(world, gateway, steps):
    play(gateway, world.tokens, steps)

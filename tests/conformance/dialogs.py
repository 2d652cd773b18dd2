"""A test for each dialog of cases/*.case."""
from support.dialog import play, read_cases
from support.world import HERE

DIALOGS = [case for path in sorted((HERE / "cases").glob("*.case")) for case in read_cases(path)]


def story_of(name, steps):
    def story(world, gateway):
        play(gateway, world.tokens, steps)
    story.__name__ = name
    return story


STORIES = [story_of(name, steps) for name, steps in DIALOGS]

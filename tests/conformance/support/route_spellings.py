"""Odd spellings of a path, and the ways in which real backends read them.

A path is a tuple of decoded segments, as in route_model.py. An empty segment matches a parameter, as in Fastify.
"""

import re
from urllib.parse import unquote

# Each has the weight with which it is chosen.
SEGMENTS = {
    "{}": 24,
    "{upper}": 5,
    "{escape}": 2,
    "{}%3Bv": 2,
    "%3Bv": 1,
    "{};v": 3,
    "{};": 1,
    ";v": 1,
    "": 1,
    "{}%5Cz": 1,
    "{}%3Bv;w": 1,
}
SEPARATORS = {"/": 24, "%2F": 5, "//": 2, "%5C": 2, "/;/": 1, "%2F%2F": 1, "/%5C": 1}
ENDINGS = {"": 8, "/": 3, ".json": 3, ";v": 1, ";/z": 1, ".json;v": 1, "//": 1, "%5C": 1, "%5C..%5Ca": 1, "/..;/a": 1}
# What applications send below a route's "*". The letter z is in no route.
RESTS = ["/z;id=7", "/z;a;b/a", "/z//a", "/z//", "/z%5Ca", "/z/https://a/b", "/z%2Fa;b%3B"]


def choose(chance, weights):
    return chance.choices(list(weights), weights.values())[0]


def spelling_make(chance, path):
    """Returns a target that some backend might read as the path."""
    target = chance.choices(["", "//z"], [30, 1])[0]
    for s in path:
        target += choose(chance, SEPARATORS) if target else chance.choices(["/", "//"], [20, 1])[0]
        target += choose(chance, SEGMENTS).format(s, upper=s.upper(), escape=f"%{ord(s):x}")
    return (target or "/") + choose(chance, ENDINGS)


def needs_wildcard(target):
    """Returns whether only the "*" of a route may take the target."""
    return re.search(";|//|%5C", target) is not None


def decoded(target):
    """Splits and then decodes, as the gateway, Express, Fastify 5 and Go do."""
    return tuple(map(unquote, target.removesuffix("/").split("/")[1:]))


def merged(path):
    return tuple(filter(None, path))


def without_parameters(path):
    return merged(segment.partition(";")[0] for segment in path)


def as_flask(target):
    """Flask, FastAPI and nginx decode before they split."""
    return merged(unquote(target).split("/"))


BACKENDS = {
    "Express": decoded,
    "Go": lambda target: merged(decoded(target)),
    "Fastify 4": lambda target: decoded(target.partition(";")[0]),
    "Flask": as_flask,
    "Spring": lambda target: tuple(map(unquote, without_parameters(target.split("/")))),
    "a servlet that decodes first": lambda target: without_parameters(decoded(target)),
    "a servlet behind nginx": lambda target: without_parameters(as_flask(target)),
    "a server for Windows": lambda target: as_flask(target.replace("%5C", "/")),
    "a server that splits at %5C only": lambda target: merged(decoded(target.replace("%5C", "/"))),
    "Node's new URL": lambda target: decoded(re.sub("^//+[^/]*", "", target)),
}


def without_dots(path):
    found = []
    for segment in path:
        found = found[:-1] if segment == ".." else found + [segment] * (segment != ".")
    return tuple(found)


def readings(target):
    """Returns each path as which a backend might read a target, with the name of one such backend."""
    found = {without_dots(read(target)): name for name, read in BACKENDS.items()}
    found |= {tuple(segment.lower() for segment in path): name for path, name in found.items()}
    return found | {
        (*path[:-1], path[-1].partition(".")[0]): name
        for path, name in found.items()
        if path and not path[-1].startswith(".")
    }

"""What a list of routes means, written from the manual and independently of the compiler.

A path is a tuple of segments. Templates are compared as the sets of the paths in PATHS that they match.
A guard is a word: a Security's name, "scope", "claim", "office", "hidden" or "respond". A caller is the set of the guards that it passes.
"""
import functools
import itertools
import urllib.parse

ALL_METHODS = ("GET", "POST", "PUT", "PATCH", "DELETE", "OPTIONS")
PATHS = [path for n in range(5) for path in itertools.product("abz", repeat=n)]
FIELDS = {"staff": "security", "admins": "security", "scope": "scopes", "claim": "claims", "office": "sourceRanges", "hidden": "hidden",
          "respond": "respond"}
CREDENTIALS = ("security", "scopes", "claims")
OFFICE = {"allow": ["127.0.0.2/32"]}
GONE = 410


def split(text):
    return tuple(segment for segment in text.split("/") if segment)


def matches(template, path):
    if template[-1:] == ("*",):
        return matches(template[:-1], path[:len(template) - 1])
    return len(template) == len(path) and all(own in ("{p}", other) for own, other in zip(template, path, strict=True))


@functools.cache
def extent(template):
    return frozenset(path for path in PATHS if matches(template, path))


def is_below(template, match):
    return match.startswith("/") and extent(template) <= extent(split(match))


def rank(template):
    """Sorts the more specific of two matching templates first."""
    return [{"{p}": 1, "*": 2}.get(segment, 0) for segment in template]


def readings(target):
    """Returns the paths as which some backend might read a target."""
    found = [[urllib.parse.unquote(segment) for segment in split(target)]]
    found += [list(split("/".join(path))) for path in found]
    found += [[segment.partition(";")[0] for segment in path] for path in found]
    found += [[segment.lower() for segment in path] for path in found]
    found += [[*path[:-1], path[-1].partition(".")[0]] for path in found if path]
    return {tuple(path) for path in found}


class Route:
    def __init__(self, fields, rules, backend):
        self.fields, self.rules = fields, rules
        self.path = split(fields["path"])
        self.methods = fields.get("methods", ALL_METHODS)
        self.port = int(fields.get("backends", [backend])[0]["url"].rpartition(":")[2])
        self.backend_path = split(fields.get("backendPath", fields["path"]))
        self.is_moved = "backendPath" in fields

    def ruled(self, match):
        return {field: value for rule in self.rules if rule["match"] == match for field, value in rule.items()}

    def named(self, method):
        """Returns the fields of the rules for this method of the route, and for a prefix above it."""
        prefixes = [rule["match"] for rule in self.rules if is_below(self.path, rule["match"])]
        return self.ruled(f"{method} {self.fields['path']}") | self.ruled(prefixes[0] if prefixes else None)

    def guards(self, method):
        for_all = self.ruled("*")
        if any(self.fields.get(field) for field in CREDENTIALS):
            for_all.pop("open", None)
        all_fields = for_all | self.fields | self.named(method)
        found = {"office"} if all_fields.get("sourceRanges") == OFFICE else set()
        found |= {name for name in ("hidden", "respond") if (self.fields | for_all | self.named(method)).get(name)}
        if not all_fields.get("open"):
            found |= {*all_fields.get("security", ["staff"]), *(name for name in ("scope", "claim") if all_fields.get(FIELDS[name]))}
        return found

    def forwards(self, method):
        return not self.guards(method) & {"hidden", "respond"}

    def loses(self, method, guards):
        """Returns whether the route lacks one of the guards without saying so."""
        own = self.guards(method)
        is_open = not own & {"staff", "admins"}
        lost = {"open" if is_open and FIELDS[guard] in CREDENTIALS else FIELDS[guard] for guard in guards - own}
        return bool(lost - {*self.fields, *self.named(method)})

    def target(self, path):
        value = dict(zip(self.path, path, strict=False)).get("{p}")
        rest = {"{p}": (value,), "*": path[len(self.path) - 1:]}
        return tuple(itertools.chain(*(rest.get(segment, (segment,)) for segment in self.backend_path)))

    def explains(self, method, path, port, target, caller):
        """Returns whether this route may send the caller's request to that target."""
        return (method in self.methods and matches(self.path, path) and (self.port, self.target(path)) == (port, target)
                and self.guards(method) <= caller)


class Model:
    def __init__(self, spec):
        self.routes = [Route(fields, spec["operations"], spec["backends"][0]) for fields in spec["routes"]]
        self.routes.sort(key=lambda route: (rank(route.path), "methods" not in route.fields))
        for listing, general in itertools.permutations(self.routes, 2):
            if listing.path == general.path and "methods" not in general.fields:
                general.methods = [method for method in general.methods if method not in listing.methods]

    # ---- lists ----

    def pairs(self):
        """Yields each route that forwards a method, with each other route of its backend that has or had that method."""
        for own, other in itertools.permutations(self.routes, 2):
            for method in own.methods:
                if own.port == other.port and own.forwards(method) and method in other.fields.get("methods", ALL_METHODS):
                    yield own, other, method, other.guards(method if method in other.methods else other.methods[0])

    def is_next_wider(self, own, other, method):
        for path in extent(own.path) & extent(other.path):
            takers = [route for route in self.routes if matches(route.path, path) and (method in route.methods or route is other)]
            if takers[0] is own and [route for route in takers if route.port == own.port][1] is other:
                return True
        return False

    def is_next_wider_at_backend(self, own, other, method):
        narrow, wide = extent(own.backend_path), extent(other.backend_path)
        between = [route for route in self.routes if route.port == own.port and method in route.methods and narrow < extent(route.backend_path) < wide]
        return (own.is_moved or other.is_moved) and method in other.methods and narrow <= wide and not between

    def must_refuse(self):
        return any(own.loses(method, guards) and (self.is_next_wider(own, other, method) or self.is_next_wider_at_backend(own, other, method))
                   for own, other, method, guards in self.pairs())

    def may_refuse(self):
        def is_related(own, other):
            is_narrower = extent(own.path) & extent(other.path) and self.routes.index(own) < self.routes.index(other)
            is_sibling = own.path[-1:] == ("*",) and other.path == (*own.path[:-1], "{p}")
            return is_narrower or is_sibling or extent(own.backend_path) <= extent(other.backend_path)
        # A rule for a prefix is refused if a wider route takes calls below it.
        return any(own.loses(method, guards) and is_related(own, other) for own, other, method, guards in self.pairs()) or any(
            rule["match"].startswith("/") and extent(route.path) & extent(split(rule["match"])) and not is_below(route.path, rule["match"])
            for route in self.routes for rule in route.rules)

    # ---- calls ----

    def matching(self, path):
        return [route for route in self.routes if matches(route.path, path)]

    def route_find(self, method, path):
        """Returns the route that takes a call, or else the status."""
        matching = self.matching(path)
        taker = next((route for route in matching if method in route.methods), None)
        skipped = [route for route in matching if not taker or rank(route.path) < rank(taker.path)]
        needed = set().union(*(route.guards(own) for route in skipped for own in route.methods))
        if taker and ("hidden" in taker.guards(method) or needed <= taker.guards(method)):
            return taker
        first = [route for route in matching if route.path == matching[0].path]
        return 404 if all("hidden" in route.guards(own) for route in first for own in route.methods) else 405

    def statuses(self, method, path, caller):
        """Returns the statuses that a call without any odd spelling may get."""
        own = self.route_find(method, path)
        if isinstance(own, int):
            return {own}
        lacking = own.guards(method) - caller
        steps = (("hidden", 404), ("office", 403), ("staff", 401), ("admins", 401), ("scope", 403), ("claim", 403), ("respond", GONE))
        status = next((status for guard, status in steps if guard in lacking), 200)
        rivals = [route for route in self.routes if route is not own and route.port == own.port and (own.is_moved or route.is_moved)
                  and matches(route.backend_path, own.target(path)) and not extent(own.backend_path) <= extent(route.backend_path)]
        is_stricter = any(not route.guards(other) <= own.guards(method) for route in rivals for other in route.methods)
        return {status, 400} if is_stricter and own.forwards(method) else {status}

    def guards_at_backend(self, own, method, path):
        """Returns the guards of the routes that name a path at the backend of `own`. A route that has all paths of `own` does not count,
        because must_refuse has checked that `own` states its exceptions."""
        naming = [route for route in self.routes if route.port == own.port and matches(route.backend_path, path)]
        nearest = min((rank(route.backend_path) for route in naming if method in route.methods), default=[3])
        found = set()
        for route in naming:
            if rank(route.backend_path) > nearest or extent(own.backend_path) <= extent(route.backend_path):
                continue
            if method in route.methods:
                found |= route.guards(method)
            elif not any(method in other.methods and (other.path, other.backend_path) == (route.path, route.backend_path) for other in naming):
                found = found.union(*(route.guards(other) for other in route.methods))
        return found

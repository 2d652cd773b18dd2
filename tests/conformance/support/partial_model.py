"""What `undocumented: true` means, written from the manual and independently of the compiler.

- The route takes the paths that the document omits. An omitted method of a documented path reaches it only if its
  guards are no weaker, and HEAD stays with GET.
- An operation that lacks one of the route's guards is refused, as a narrower route is.
- Below an operation that ends in a parameter, a weaker route takes no deeper paths.
- No route forwards other methods unlisted, because an overlay has removed an operation of the backend.
- Hidden operations and those that an overlay removes stay closed, and no spelling avoids an operation's validation.

Paths and guards are those of route_model.py. All routes and operations have the same backend.
"""

import itertools
from dataclasses import dataclass

from support.route_model import ALL_METHODS, FIELDS, OFFICE, OTHER_METHODS, extent, matches, rank, split, states

STATUSES = (("hidden", 404), ("office", 403), ("staff", 401), ("admins", 401), ("scope", 403), ("claim", 403))


@dataclass
class Entry:
    """One method of a route or of a documented path, with the fields of that route or of the operation's rule."""

    path: tuple
    method: str
    fields: dict
    is_documented: bool

    @property
    def guards(self):
        found = {"office"} if self.fields.get("sourceRanges") == OFFICE else set()
        found |= {"hidden"} if self.fields.get("hidden") else set()
        if self.fields.get("open"):
            return found
        permissions = {name for name in ("scope", "claim") if self.fields.get(FIELDS[name])}
        return found | permissions | set(self.fields.get("security", ["staff"]))

    @property
    def takes_undocumented(self):
        return bool(self.fields.get("undocumented"))

    def loses(self, guards):
        """Returns whether the operation lacks one of the guards, and its rule does not say so."""
        lost = guards - self.guards
        return any(not states(self.fields, guard) for guard in (lost & {"office"} if "open" in self.fields else lost))


def needed_by(entries):
    return set().union(*(entry.guards for entry in entries))


class Model:
    def __init__(self, routes, operations):
        """`operations` maps (method, template) to the fields of its rule. A removed operation is hidden."""
        self.documented = [Entry(split(path), method, fields, True) for (method, path), fields in operations.items()]
        self.routed = [
            Entry(split(route["path"]), method, route, False)
            for route in routes
            for method in route.get("methods", ALL_METHODS)
        ]
        self.entries = sorted(self.documented + self.routed, key=lambda entry: rank(entry.path))

    def matching(self, path):
        return [entry for entry in self.entries if matches(entry.path, path)]

    # ---- lists ----

    def overlaps(self):
        return [
            (route, own) for route in self.routed for own in self.documented if extent(route.path) & extent(own.path)
        ]

    def is_next_wider(self, own, route):
        return any(
            [entry for entry in self.matching(path) if entry.method == own.method][:2] == [own, route]
            for path in extent(own.path)
        )

    def refusal(self, route, own, is_certain):
        if not route.takes_undocumented:
            return extent(own.path) <= extent(route.path)
        if route.method != own.method:
            return False
        if rank(route.path) <= rank(own.path):
            return True
        is_compared = not is_certain or self.is_next_wider(own, route)
        return is_compared and "hidden" not in own.guards and own.loses(route.guards)

    def bypasses_alias(self):
        """Returns whether "/*" lacks a guard of a route that leads to the same paths. It states no backendPath."""
        return any(
            own.path == ("*",) and own.method == alias.method and alias.guards - own.guards
            for own, alias in itertools.permutations(self.routed, 2)
            if "backendPath" in alias.fields
        )

    def must_refuse(self):
        return self.bypasses_alias() or any(self.refusal(route, own, True) for route, own in self.overlaps())

    def may_refuse(self):
        """A wildcard must also keep the guards of a path that ends with a parameter in its place."""
        return self.bypasses_alias() or any(
            self.refusal(route, own, False) or (own.path == (*route.path[:-1], "{p}") and own.guards - route.guards)
            for route, own in self.overlaps()
        )

    # ---- calls ----

    def find(self, method, path):
        """Returns the entry that takes a call, or else the status."""
        matching = self.matching(path)
        taker = next((entry for entry in matching if entry.method == method), None)
        skipped = [entry for entry in matching if not taker or rank(entry.path) < rank(taker.path)]
        if taker and not skipped:
            return taker
        may_fall = (
            taker
            and not taker.is_documented
            and (taker.takes_undocumented or not any(entry.is_documented for entry in skipped))
        )
        if may_fall and needed_by(skipped) <= taker.guards:
            return taker
        first = [entry for entry in matching if entry.path == matching[0].path]
        return 404 if all("hidden" in entry.guards for entry in first) else 405

    def is_too_deep(self, route, path):
        return not route.is_documented and any(
            own.path[-1] == "{p}"
            and len(route.path) <= len(own.path) < len(path)
            and matches(own.path, path[: len(own.path)])
            and extent(own.path) <= extent(route.path)
            and route.takes_undocumented
            and own.guards - route.guards
            for own in self.documented
        )

    def status(self, method, path, caller, is_valid):
        """Returns the status of a call without any odd spelling."""
        own = self.find(method, path)
        if isinstance(own, int):
            return own
        if method in OTHER_METHODS:
            return 405
        if self.is_too_deep(own, path):
            return 400
        refusals = (status for guard, status in STATUSES if guard in own.guards - caller)
        return next(refusals, 400 if own.is_documented and not is_valid else 200)

    def at_backend(self, method, path):
        """Returns the guards that a route's call needs at this path of the backend, and whether it is documented."""
        # As in any API, a more specific route takes its calls from a documented path with parameters.
        nearer = itertools.takewhile(lambda entry: entry.is_documented or entry.method != method, self.matching(path))
        matching = [entry for entry in nearer if entry.is_documented]
        own = next((entry for entry in matching if entry.method == method), None)
        return (own.guards, True) if own else (needed_by(matching), False)

"""What a list of routes means, written from the manual and independently of the compiler.

A path is a tuple of segments. Templates are compared as the sets of the paths in PATHS that they match.
A guard is a word: a key of FIELDS. A caller is the set of the guards that it passes.
A document is a list of routes without settings, each with one path. An overlay has removed those that are hidden.
"""

import functools
import itertools

OTHER_METHODS = ("MOVE", "PUSH")  # Some routes list MOVE, and none lists PUSH.
ALL_METHODS = ("GET", "POST", "PUT", "PATCH", "DELETE", "OPTIONS", *OTHER_METHODS)
PATHS = [path for n in range(5) for path in itertools.product("abz", repeat=n)]
FIELDS = {
    "staff": "security",
    "admins": "security",
    "scope": "scopes",
    "claim": "claims",
    "office": "sourceRanges",
    "local": "sourceRanges",
    "hidden": "hidden",
    "respond": "respond",
    "audit": "scopes",
    "auditor": "claims",
    "mfa": "claims",
    "unbanned": "sourceRanges",
}
# These guards are one entry of their field. Each entry is kept, changed or lifted on its own.
ENTRIES = {"claim": "role", "auditor": "role", "mfa": "amr", "office": "allow", "local": "allow", "unbanned": "deny"}
# The scopes, and the values of claims, that stand for guards.
VALUES = {"write": "scope", "audit": "audit", "boss": "claim", "auditor": "auditor", "mfa": "mfa"}
CLOSING = {"hidden", "respond"}
CREDENTIALS = ("security", "scopes", "claims")
OFFICE = {"allow": ["127.0.0.2/32", "127.0.0.4/32"]}
BANNED = {"deny": ["127.0.0.3/32", "127.0.0.4/32"]}
ANYWHERE = {"allow": ["0.0.0.0/0", "::/0"]}
LOCAL = {"allow": ["127.0.0.0/24"]}  # Every caller passes this guard.
GONE = 410


def split(text):
    return tuple(segment for segment in text.split("/") if segment)


def matches(template, path):
    if template[-1:] == ("*",):
        return matches(template[:-1], path[: len(template) - 1])
    return len(template) == len(path) and all(own in ("{p}", other) for own, other in zip(template, path, strict=True))


@functools.cache
def extent(template):
    return frozenset(path for path in PATHS if matches(template, path))


def is_below(template, match):
    return match.startswith("/") and extent(template) <= extent(split(match))


def rank(template):
    """Sorts the more specific of two matching templates first."""
    return [{"{p}": 1, "*": 2}.get(segment, 0) for segment in template]


def permissions(fields):
    return {VALUES[value] for value in itertools.chain(fields.get("scopes", ()), *fields.get("claims", {}).values())}


def ranges_of(fields):
    ranges = fields.get("sourceRanges", {})
    allow = {"allow": ranges.get("allow")}
    allowed = {"office", "local"} if allow == OFFICE else {"local"} if allow == LOCAL else set()
    return allowed | ({"unbanned"} if ranges.get("deny") else set())


def states(fields, guard):
    """Returns whether a route or rule changes or lifts the guard on purpose."""
    value = fields.get(FIELDS[guard])
    if value is None or guard not in ENTRIES:
        return value is not None
    # Another list of denied ranges lifts no ban.
    is_named = value.get("deny") == [] if guard == "unbanned" else ENTRIES[guard] in value
    return is_named or not value or value.get("allow") == ANYWHERE["allow"]


class Route:
    def __init__(self, fields, rules, backend, index=None):
        """The index is that in spec.routes, or None for a documented path."""
        self.fields, self.rules, self.index = fields, rules, index
        self.is_documented = index is None
        self.path = split(fields["path"])
        self.methods = fields.get("methods", ALL_METHODS)
        self.port = int(fields.get("backends", [backend])[0]["url"].rpartition(":")[2])
        self.backend_path = split(fields.get("backendPath", fields["path"]))
        self.is_moved = "backendPath" in fields

    def ruled(self, match):
        return {field: value for rule in self.rules if rule["match"] == match for field, value in rule.items()}

    @functools.cached_property
    def prefixed(self):
        return self.ruled(next((rule["match"] for rule in self.rules if is_below(self.path, rule["match"])), None))

    def named(self, method):
        """Returns the fields of the rules for this method of the route, and for a prefix above it."""
        return self.ruled(f"{method} {self.fields['path']}") | self.prefixed

    def joined(self):
        """Returns the route's own scopes and claims that a caller needs besides those of a rule for a prefix."""
        return permissions({field: value for field, value in self.fields.items() if field in self.prefixed})

    def guards(self, method):
        for_all = self.ruled("*")
        if any(self.fields.get(field) or self.prefixed.get(field) for field in CREDENTIALS):
            for_all.pop("open", None)
        all_fields = for_all | self.fields | self.named(method)
        if permissions(self.prefixed) and "open" not in self.named(method):
            all_fields.pop("open", None)
        found = ranges_of(all_fields)
        found |= {name for name in ("hidden", "respond") if (self.fields | for_all | self.named(method)).get(name)}
        if not all_fields.get("open"):
            found |= {*all_fields.get("security", ["staff"]), *permissions(all_fields), *self.joined()}
        return found

    def guards_below(self, method):
        """Returns the guards that other routes must keep. A route for all calls may close only the remaining ones."""
        is_fallback = self.path == ("*",) and "methods" not in self.fields
        own = {name for name in CLOSING if self.fields.get(name) and name not in self.named(method) | self.ruled("*")}
        return self.guards(method) - (own if is_fallback else set())

    def forwards(self, method):
        return not self.guards(method) & CLOSING

    def lost(self, method, guards, other):
        """Returns the guards of another route that this one lacks, and does not lift by name."""
        own = self.guards(method)
        is_open = not own & {"staff", "admins"}
        stated = [self.fields, self.ruled(f"{method} {self.fields['path']}"), {} if other.prefixed else self.prefixed]
        if method in other.methods and other.forwards(method) and self.is_alias(other) and not self.is_moved:
            stated = []
        if other.is_documented and "hidden" in other.fields and "hidden" in self.ruled("*"):
            stated.append({"hidden": False})  # No rule matches a removed operation, so this one is an exception.

        def is_lifted(guard, fields):
            return "open" in fields if is_open and FIELDS[guard] in CREDENTIALS else states(fields, guard)

        return {guard for guard in guards - own if not any(is_lifted(guard, fields) for fields in stated)}

    def is_alias(self, other):
        """Returns whether the two routes offer the same paths of a backend, although only one of them has its own."""
        has_same_paths = self.port == other.port and extent(self.backend_path) == extent(other.backend_path)
        return has_same_paths and other.is_moved and any(map(other.forwards, other.methods))

    def replaced(self, method):
        """Returns the guards of this route's sources that a stronger source would replace by accident."""
        own = self.guards(method)
        if "hidden" in own:
            return set()
        found = {"hidden"} if self.fields.get("hidden") else set()
        # Each source has a width. They are listed from the weakest to the strongest.
        sources = [
            (3, self.ruled("*")),
            (int(len(self.methods) > 1), self.fields),
            (0, self.ruled(f"{method} {self.fields['path']}")),
            (2, self.prefixed),
        ]
        for i, (width, weak) in enumerate(sources):
            written = ranges_of(weak) | (permissions(weak) & set(ENTRIES) if own & {"staff", "admins"} else set())
            found |= {
                guard
                for guard in written - own
                if not any(
                    (other <= width and states(strong, guard))
                    or (other < width and FIELDS[guard] in strong and "respond" in own)
                    for other, strong in sources[i + 1 :]
                )
            }
        return found

    def missed(self, method, path):
        """Returns the guards of a rule for a prefix above the path, past which a parameter of this route takes it."""
        rule = next((rule for rule in self.rules if rule["match"][0] == "/"), None)
        if not rule or self.prefixed or self.is_documented or "{p}" not in self.path or not self.forwards(method):
            return set()
        return permissions(rule) | ranges_of(rule) if matches(split(rule["match"]), path) else set()

    def target(self, path):
        value = dict(zip(self.path, path, strict=False)).get("{p}")
        rest = {"{p}": (value,), "*": path[len(self.path) - 1 :]}
        return tuple(itertools.chain(*(rest.get(segment, (segment,)) for segment in self.backend_path)))

    def sources(self, target):
        """Returns the callers' paths that this route would send to a path at its backend."""
        if not matches(self.backend_path, target):
            return []
        value = dict(zip(self.backend_path, target, strict=False)).get("{p}")
        parts = {"{p}": [(value,)] if value else [("a",), ("b",), ("z",)], "*": [target[len(self.backend_path) - 1 :]]}
        choices = [parts.get(segment, [(segment,)]) for segment in self.path]
        return [sum(path, ()) for path in itertools.product(*choices)]

    def explains(self, method, path, port, target, caller):
        """Returns whether this route may send the caller's request to that target."""
        return (
            method in self.methods
            and matches(self.path, path)
            and (self.port, self.target(path)) == (port, target)
            and self.guards(method) <= caller
        )


class Model:
    def __init__(self, spec, document=()):
        self.rules, backend = spec["operations"], spec["backends"][0]
        self.routes = [Route(fields, self.rules, backend, index) for index, fields in enumerate(spec["routes"])]
        self.routes += [Route(fields, [] if "hidden" in fields else self.rules, backend) for fields in document]
        self.routes.sort(key=lambda route: (rank(route.path), "methods" not in route.fields))
        for listing, general in itertools.permutations(self.routes, 2):
            if listing.path == general.path and "methods" not in general.fields:
                general.methods = [method for method in general.methods if method not in listing.methods]

    # ---- lists ----

    def pairs(self, shares_backend=True):
        """Yields each route that forwards a method, with each other route of its backend that has or had that method."""
        for own, other in itertools.permutations(self.routes, 2):
            for method in own.methods:
                has_method = method in other.fields.get("methods", ALL_METHODS)
                is_compared = not own.is_documented or method in other.methods and own.is_alias(other)
                is_wanted = is_compared and (own.port == other.port) == shares_backend
                if is_wanted and own.forwards(method) and has_method:
                    guards = other.guards_below(method if method in other.methods else other.methods[0])
                    yield own, other, method, guards

    def takers(self, method, path):
        """Returns the routes that would get a call in turn, if each one before them were removed."""
        return [route for route in self.matching(path) if method in route.fields.get("methods", ALL_METHODS)]

    def covers_document(self, at_backend):
        """Returns the routes that have a documented path of their backend, and more."""

        def paths(route):
            return extent(route.backend_path if at_backend else route.path)

        return [
            own
            for own, other in itertools.permutations(self.routes, 2)
            if other.is_documented and not own.is_documented and own.port == other.port and paths(other) < paths(own)
        ]

    # ---- routes that call no backend ----

    def closes(self, closed, wide, method, target):
        """Returns whether `closed` keeps the next wider route from sending a call to a path at its backend."""
        if wide.is_documented and not extent(closed.path) <= extent(wide.path):
            return False  # The manual promises this only for a wider route.
        return any(self.takers(method, path)[:2] == [closed, wide] for path in wide.sources(target))

    def closed_pairs(self, port, method):
        """Yields each route that is hidden or responds, with each wider route that forwards to the backend."""
        for closed, wide in itertools.combinations(self.routes, 2):
            if (
                not closed.is_documented
                and method in closed.methods
                and not closed.forwards(method)
                and wide.port == port
                and method in wide.fields.get("methods", ALL_METHODS)
                and wide.forwards(method if method in wide.methods else wide.methods[0])
            ):
                yield closed, wide

    @staticmethod
    def is_inside(own, closed, wide):
        """Returns whether all calls of `own` go where `wide` would send those of `closed`."""
        return all(
            any(matches(closed.path, source) for source in wide.sources(own.target(path))) for path in extent(own.path)
        )

    def is_next_inside(self, own, closed, wide, method):
        """Works like is_inside, but only the next wider route at the backend counts."""
        is_reached = any(self.closes(closed, wide, method, own.target(path)) for path in extent(own.path))
        is_next = not any(
            route.port == own.port
            and extent(own.backend_path) < extent(route.backend_path)
            and self.is_inside(route, closed, wide)
            for route in self.routes
            if method in route.methods
        )
        return is_reached and is_next and self.is_inside(own, closed, wide)

    # ---- refusals ----

    def closed_losses(self):
        """Yields each route that lacks the guard of a closed one, which closes some of its paths at the backend."""
        for own in self.routes:
            for method in () if own.is_documented else filter(own.forwards, own.methods):
                for closed, wide in self.closed_pairs(own.port, method):
                    if own is not closed and own.lost(method, closed.guards(method) & CLOSING, closed):
                        yield own, closed, wide, method

    def missed_calls(self):
        """Yields the method and route of each call that misses the guards of a rule for a prefix, with those guards."""
        for own in self.routes:
            for path, method in itertools.product(extent(own.path) if "{p}" in own.path else (), own.methods):
                if own.missed(method, path) and self.route_find(method, path) is own:
                    yield method, own, own.missed(method, path)

    def is_next_wider(self, own, other, method):
        for path in extent(own.path) & extent(other.path):
            takers = [
                route
                for route in self.routes
                if matches(route.path, path) and (method in route.methods or route is other)
            ]
            # A route that calls no backend needs no guards, so it stands in for no wider one.
            near = [route for route in takers if route is other or route.port == own.port and route.forwards(method)]
            if takers[0] is own and near[1] is other:
                return True
        return False

    def is_next_wider_at_backend(self, own, other, method):
        narrow, wide = extent(own.backend_path), extent(other.backend_path)
        between = [
            route
            for route in self.routes
            if route.port == own.port and method in route.methods and narrow < extent(route.backend_path) < wide
        ]
        return (own.is_moved or other.is_moved) and method in other.methods and narrow <= wide and not between

    def faults(self):
        """Yields the kind of each fault for which an edit must be refused."""
        if self.covers_document(at_backend=False):
            yield "covered document"
        if any(any(map(own.forwards, own.methods)) for own in self.covers_document(at_backend=True)):
            yield "omitted paths"
        for own, other, method, guards in self.pairs():
            if own.lost(method, guards, other) and self.is_next_wider(own, other, method):
                yield "narrower"
            elif own.lost(method, guards, other) and self.is_next_wider_at_backend(own, other, method):
                yield "alias" if own.is_alias(other) else "narrower at the backend"
        for own, other, method, guards in self.pairs(shares_backend=False):
            is_next = any(self.takers(method, path)[:2] == [own, other] for path in extent(own.path))
            if is_next and own.lost(method, guards, other):
                yield "another backend"
        if any(self.is_next_inside(*loss) for loss in self.closed_losses()):
            yield "closed path"
        if any(guards - own.guards(method) for method, own, guards in self.missed_calls()):
            yield "missed prefix"
        if any(route.replaced(method) for route in self.routes for method in route.methods):
            yield "replaced"

    def may_refuse(self):
        def is_related(own, other):
            is_narrower = extent(own.path) & extent(other.path) and self.routes.index(own) < self.routes.index(other)
            is_sibling = own.path[-1:] == ("*",) and other.path == (*own.path[:-1], "{p}")
            is_inside = extent(own.backend_path) <= extent(other.backend_path)
            return is_narrower or own.port == other.port and (is_sibling or is_inside)

        def is_refused_by_prefix(route, match):
            if is_below(route.path, match):
                return False
            return match.startswith("/") and route.path[-1:] == ("*",) and extent(route.path) & extent(split(match))

        return (
            any(self.faults())
            or any(
                own.lost(method, guards, other) and is_related(own, other)
                for own, other, method, guards in (*self.pairs(), *self.pairs(shares_backend=False))
            )
            or any(self.is_inside(own, closed, wide) for own, closed, wide, _ in self.closed_losses())
            or any(self.missed_calls())
            or any(is_refused_by_prefix(route, rule["match"]) for route in self.routes for rule in route.rules)
        )

    # ---- calls ----

    def matching(self, path):
        return [route for route in self.routes if matches(route.path, path)]

    def is_apart(self, narrow, page):
        """Returns whether a GET may fall from a route to one with weaker guards, because they share no backend."""

        def is_escaped(match):
            ports = {route.port for route in self.routes if is_below(route.path, match)}
            return (
                match.startswith("/")
                and extent(split(match)) & extent(narrow.path)
                and not is_below(page.path, match)
                and (not ports or page.port in ports)
            )

        return (
            narrow.port != page.port
            and page.forwards("GET")
            and all(map(narrow.forwards, narrow.methods))
            and not any(is_escaped(rule["match"]) for rule in page.rules)
        )

    def route_find(self, method, path):
        """Returns the route that takes a call, or else the status."""
        matching = self.matching(path)
        taker = next((route for route in matching if method in route.methods), None)
        skipped = [route for route in matching if not taker or rank(route.path) < rank(taker.path)]
        guarding = [route for route in skipped if not (method == "GET" and taker and self.is_apart(route, taker))]
        needed = set().union(*(route.guards(own) for route in guarding for own in route.methods))
        # A call falls neither from a documented path nor to one.
        is_reached = taker and not (skipped and any(route.is_documented for route in (taker, *skipped)))
        if is_reached and ("hidden" in taker.guards(method) or needed <= taker.guards(method)):
            return taker
        first = [route for route in matching if route.path == matching[0].path]
        return 404 if all("hidden" in route.guards(own) for route in first for own in route.methods) else 405

    def needs_listing(self, own, method):
        """Returns whether the route must not forward another method, which could pass a guard at its backend."""
        return (
            method in OTHER_METHODS
            and "methods" not in own.fields
            and own.forwards(method)
            and any(
                route.guards(other) - own.guards(method)
                for route in self.routes
                for other in route.methods
                if route.port == own.port
            )
        )

    def statuses(self, method, path, caller):
        """Returns the statuses that a call without any odd spelling may get."""
        own = self.route_find(method, path)
        if isinstance(own, int):
            return {own}
        if self.needs_listing(own, method):
            return {405}
        # A route that is hidden or responds also has a path at the backends of wider routes.
        is_closed = any(not route.forwards(other) for route in self.routes for other in route.methods)
        may_need_listing = method in OTHER_METHODS and "methods" not in own.fields and is_closed
        return self.route_statuses(own, method, path, caller) | ({405} if may_need_listing else set())

    def route_statuses(self, own, method, path, caller):
        lacking = own.guards(method) - caller
        steps = (
            ("hidden", 404),
            ("office", 403),
            ("unbanned", 403),
            ("staff", 401),
            ("admins", 401),
            *((guard, 403) for guard in VALUES.values()),
            ("respond", GONE),
        )
        status = next((status for guard, status in steps if guard in lacking), 200)
        rivals = [
            route
            for route in self.routes
            if route is not own
            and route.port == own.port
            and (own.is_moved or route.is_moved)
            and matches(route.backend_path, own.target(path))
            and not extent(own.backend_path) <= extent(route.backend_path)
        ]
        is_stricter = any(
            not route.guards_below(other) <= own.guards(method) for route in rivals for other in route.methods
        )
        is_stricter |= any(
            matches(closed.path, source)
            for closed, wide in self.closed_pairs(own.port, method)
            for source in wide.sources(own.target(path))
        )
        return {status, 400} if is_stricter and own.forwards(method) else {status}

    def guards_covering(self, own, method, path):
        """Returns all guards that cover a call of `own`, and that nobody has lifted by name."""
        found = own.replaced(method) | own.missed(method, path)
        takers = self.takers(method, path)
        above = []  # the routes with which the next one is compared, each with its guards
        for route in reversed(takers[takers.index(own) :]):
            served = method if method in route.methods else route.methods[0]
            compared = above if not route.is_documented and route.forwards(served) else []
            lost = set().union(*(route.lost(served, guards, wider) for wider, guards in compared))
            above = [*(() if route.forwards(served) else above), (route, route.guards_below(served) | lost)]
        for route, other, served, guards in self.pairs():
            if (route, served) == (own, method) and self.is_next_wider_at_backend(own, other, method):
                found |= own.lost(method, guards, other)
        return found | above[-1][1] | ({"hidden"} if own in self.covers_document(at_backend=True) else set())

    def may_refuse_rest(self, own, method, cut):
        """Returns whether a stricter route may match the part of a path before its cut, or lie below it."""

        def reaches(template, part):
            return matches(template, part) or (len(template) > len(part) and matches(template[: len(part)], part))

        stricter = [
            route
            for route in self.routes
            if route is not own and any(not route.guards(other) <= own.guards(method) for other in route.methods)
        ]
        moved = [route for route in stricter if route.port == own.port and (own.is_moved or route.is_moved)]
        # A route that is hidden or responds also has a path at the backends of wider routes.
        return (
            any(reaches(route.path, cut) and rank(route.path) <= rank(own.path) for route in stricter)
            or any(reaches(route.backend_path, own.target(cut)) for route in moved)
            or any(self.closed_pairs(own.port, method))
        )

    def guards_at_backend(self, own, method, path):
        """Returns the guards of the routes that name a path at the backend of `own`. A route that has all paths of `own` does not count,
        because `own` may lift its guards, as guards_covering describes."""
        naming = [route for route in self.routes if route.port == own.port and matches(route.backend_path, path)]
        nearest = min((rank(route.backend_path) for route in naming if method in route.methods), default=[3])
        found = set()
        for route in naming:
            if rank(route.backend_path) > nearest or extent(own.backend_path) <= extent(route.backend_path):
                continue
            if method in route.methods:
                found |= route.guards_below(method)
            elif route.is_documented:  # The document omits this method, which `faults` covers.
                continue
            elif not any(
                method in other.methods and (other.path, other.backend_path) == (route.path, route.backend_path)
                for other in naming
            ):
                found = found.union(*(route.guards_below(other) for other in route.methods))
        for closed, wide in self.closed_pairs(own.port, method):
            if self.closes(closed, wide, method, path) and not self.is_inside(own, closed, wide):
                found |= closed.guards(method) & CLOSING
        return found

"""The four promises of docs/concepts/access.md. This file knows the steps and the product's responses, but not the model.

If a promise is broken, change the product. An exception here must also be on that page.
"""

from dataclasses import dataclass, field

from cluster import Failure

GROUPS = {"hr", "sales", "staff"}
STATE_RIGHTS = {
    "PUBLISHED": {"call", "find", "subscribe"},
    "DEPRECATED": {"call", "find"},
    "CREATED": {"call"},
    "BLOCKED": set(),
    "RETIRED": set(),
}
SETTINGS = ("state", "audience", "approval")
PUBLISHER_STEPS = {"change-state": ("state",), "override": ("audience", "approval")}
RESTRICTING_STEPS = {
    "block",
    "suspend",
    "empty-groups",
    "revoke",
    "unsubscribe",
    "delete",
    "delete-application",
    "remove-document",
}


def rights(setting, value):
    """Returns what a value allows as a set, so that a stricter value has a subset."""
    if setting == "state":
        return STATE_RIGHTS[value]
    if setting == "approval":
        return set() if value else {"at once"}
    return {"public": GROUPS | {"anybody", "visitors"}, "signedIn": GROUPS | {"anybody"}}.get(value, GROUPS & {value})


@dataclass
class Shown:
    """What the portal shows a publisher about a running document."""

    id: str
    name: tuple
    settings: dict
    subscribers: dict  # the status, by the application's ID

    def allows(self, setting):
        return rights(setting, self.settings[setting])


@dataclass
class Observation:
    """The installation after a step. A place is an API and a base path."""

    manifests: dict = field(default_factory=dict)
    documents: dict = field(default_factory=dict)  # Shown, by place
    imports: set = field(default_factory=set)  # the IDs of the entries without a running API
    catalogs: dict = field(default_factory=dict)  # the IDs that each person sees
    calls: dict = field(default_factory=dict)  # (status, plan), by (caller, place, operation), without open operations

    def admitted(self):
        return {(caller, place) for (caller, place, _), (status, _) in self.calls.items() if status == 200}


class Promises:
    def __init__(self, counts):
        self.counts = counts
        self.before = Observation()
        self.revoked = set()  # the callers whose revocation the portal has confirmed
        self.suspended = set()  # likewise, owners
        self.restrictions = {}  # what a publisher has left, by (ID, setting)
        self.overridden = set()  # (API, setting), from a publisher's change until the manifest's next one
        self.bearers = {}  # the ID of the document that last had each (API, name)
        self.newcomer = None  # the place at which the present step begins a new document

    def require(self, promise, is_kept, text):
        self.counts[f"promise: {promise}"] += 1
        if not is_kept:
            raise Failure(f"promise {promise}", text)

    def check(self, step, now):
        self.before.documents.pop(self.newcomer, None)  # a deleted API may have had another document there
        self.check_refusals(now)
        self.check_restricting_edit(step, now)
        self.check_overrides(step, now)
        self.check_release(step, now)
        if not self.import_has_joined(now):
            self.check_newcomer(now)

    def import_has_joined(self, now):
        return bool(self.before.imports - now.imports)

    def join_may_refuse(self, now, caller, place):
        """A joining import can bring a block, or a subscription that the API does not accept, which ends the application's tokens."""
        is_held = any(
            shown.subscribers.get(caller.application, "UNBLOCKED") != "UNBLOCKED" for shown in now.documents.values()
        )
        return self.import_has_joined(now) and (is_held or "call" not in now.documents[place].allows("state"))

    def join_brings_subscription(self, now, caller, place):
        return (
            self.import_has_joined(now)
            and caller.application in now.documents[place].subscribers
            and caller.application not in self.before.documents[place].subscribers
        )

    def check_refusals(self, now):
        for (caller, place, operation), (status, _) in now.calls.items():
            shown = now.documents[place]
            is_blocked = shown.subscribers.get(caller.application) == "BLOCKED"
            if (
                is_blocked
                or "call" not in shown.allows("state")
                or caller in self.revoked
                or caller.owner in self.suspended
            ):
                self.require(
                    1,
                    status in (401, 403),
                    f"{caller} gets {status} from {place}{operation}, which is {shown.settings['state']}",
                )

    def only_restricts(self, step, now):
        if step not in ("declare", "declare-state"):
            return step in RESTRICTING_STEPS
        return all(
            rights(s, getattr(manifest, s)) <= rights(s, getattr(self.before.manifests[api], s))
            for api, manifest in now.manifests.items()
            for s in SETTINGS
        )

    def check_restricting_edit(self, step, now):
        if not self.only_restricts(step, now):
            return
        refused = {(caller, place) for caller, place, _ in self.before.calls} - self.before.admitted()
        admitted = refused & now.admitted()
        self.require(2, not admitted, f"the edit admits {admitted}")
        for person, ids in now.catalogs.items():
            self.require(2, ids <= self.before.catalogs.get(person, ids), f"the edit shows {person} another API")
        for place, shown in now.documents.items():
            for setting in SETTINGS:
                self.require(
                    2,
                    shown.allows(setting) <= self.before.documents[place].allows(setting),
                    f"the edit widens the {setting} of {place}",
                )

    def publisher_changes(self, step, now):
        return [
            (place, setting)
            for setting in PUBLISHER_STEPS.get(step, ())
            for place, shown in now.documents.items()
            if shown.settings[setting] != self.before.documents[place].settings[setting]
        ]

    def check_overrides(self, step, now):
        changes = self.publisher_changes(step, now)
        for place, shown in now.documents.items():
            earlier = self.before.documents.get(place, shown)  # a join changes the ID
            for setting in SETTINGS:
                if (place, setting) in changes:
                    continue
                text = f"{place} has the {setting} {shown.settings[setting]}"
                if (earlier.id, setting) in self.restrictions:
                    self.require(
                        2,
                        shown.allows(setting) <= self.restrictions[earlier.id, setting],
                        f"{text}, despite a publisher's restriction",
                    )
                if (place[0], setting) not in self.overridden:
                    self.require(
                        2,
                        shown.allows(setting) <= rights(setting, getattr(now.manifests[place[0]], setting)),
                        f"{text}, despite its manifest",
                    )

    def check_release(self, step, now):
        if step not in ("release", "retitle"):
            return
        ids = {place: shown.id for place, shown in self.before.documents.items()}
        if any(
            self.bearers.get((place[0], shown.name), ids[place]) != ids[place] for place, shown in now.documents.items()
        ):
            return  # the document has taken another's name
        for (caller, place, operation), result in now.calls.items():
            earlier = self.before.calls.get((caller, place, operation))
            if (
                earlier
                and earlier[0] == 200
                and not caller.is_short_lived
                and not self.join_may_refuse(now, caller, place)
            ):
                # A caller that was admitted without a subscription has no plan to keep.
                gains_plan = result[0] == 200 and not earlier[1] and self.join_brings_subscription(now, caller, place)
                self.require(
                    3,
                    result == earlier or gains_plan,
                    f"{caller} gets {result} instead of {earlier} from {place}{operation}",
                )

    def check_other_namespaces(self, namespace, now):
        """Follows a step by the publisher of that namespace. The exception for scopes is in docs/how-to/portal/give-teams-their-apis.md."""
        own_base_paths = {place[1] for _, place, _ in now.calls if place[0].startswith(f"{namespace}/")}
        restricts_scope = any(
            d.admins != "all"
            for api, m in now.manifests.items()
            if api.startswith(f"{namespace}/")
            for d in m.documents
        )
        for (caller, place, operation), result in now.calls.items():
            if restricts_scope and caller.is_opaque and operation == "/admin":
                continue
            earlier = self.before.calls.get((caller, place, operation))
            # SOAP names an API only by base path and version, so a namesake can decide which of two refusals comes first.
            if earlier and {earlier[0], result[0]} == {401, 403} and place[1] in own_base_paths:
                continue
            if earlier and not place[0].startswith(f"{namespace}/") and not caller.is_short_lived:
                self.require(
                    "of namespaces",
                    result == earlier,
                    f"{caller} gets {result} instead of {earlier} from {place}{operation}",
                )

    def check_newcomer(self, now):
        if not self.newcomer:
            return
        shown, manifest = now.documents[self.newcomer], now.manifests[self.newcomer[0]]
        declared = {setting: getattr(manifest, setting) for setting in SETTINGS}
        self.require(4, shown.settings == declared and not shown.subscribers, f"{self.newcomer} begins as {shown}")
        self.require(4, all(place != self.newcomer for _, place in now.admitted()), f"{self.newcomer} admits a caller")

    # ---- what later steps are compared with ----

    def record_edit(self, api, old, new):
        self.overridden -= {(api, setting) for setting in SETTINGS if getattr(old, setting) != getattr(new, setting)}

    def record(self, step, now):
        for place, shown in now.documents.items():
            self.bearers[place[0], shown.name] = shown.id
            for setting in SETTINGS:
                key = self.before.documents.get(place, shown).id, setting
                if key in self.restrictions:
                    self.restrictions[shown.id, setting] = self.restrictions.pop(key)
        for place, setting in self.publisher_changes(step, now):
            shown = now.documents[place]
            self.overridden.add((place[0], setting))
            self.restrictions.pop((shown.id, setting), None)
            if self.before.documents[place].allows(setting) - shown.allows(setting):
                self.restrictions[shown.id, setting] = shown.allows(setting)
        self.before, self.newcomer = now, None

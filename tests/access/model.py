"""The rules of docs/concepts/access.md. This file imports nothing from the product, and never sees its responses."""

from dataclasses import dataclass, field, replace
from math import inf

CLOCK_SKEW = 60
SECRET_GRACE = 3600  # of the former secret, after regenerate-secret
MAX_SECRETS = 2
FETCH_ANOTHER = "issued during a block"  # this refusal must have the status 401
PUBLISHER, ADMINISTRATOR = "pat", "ada"
TEAM_PUBLISHER, TEAM_NAMESPACE = "sam", "prod"
NOBODY = "nobody"  # an audience: the group that has no members
UNNAMED = "unnamed"  # instead of an import's audience: its project names no visibility
EVERYBODY = "all"  # the group "*" of a scope
UNLISTED = "unlisted"  # instead of a scope's group: neither the manifest nor the document lists the scope
JWT_SECURITIES = {"default-security-jwt", "unsubscribed"}
DEFAULTS = {"state": "PUBLISHED", "audience": "signedIn", "approval": False}


@dataclass(frozen=True)
class Document:
    title: str
    version: str
    path: str
    admins: str = EVERYBODY  # the group that gets its scope
    scope: str = "admin"  # that /admin needs. Tokens ask for no other scope than admin

    @property
    def name(self):
        return self.title, self.version


@dataclass(frozen=True)
class Manifest:
    documents: tuple
    securities: tuple
    audience: str  # public, signedIn or a group
    approval: bool
    state: str = "PUBLISHED"
    scope_group: str = None  # portal.scopeGroups restricts the scopes, instead of the documents

    @property
    def scope_groups(self):
        return {d.scope: self.scope_group for d in self.documents if self.scope_group}


@dataclass
class Image:
    """An entry of an API's history."""

    manifest: Manifest  # with which it was last rolled out
    scope_groups: dict  # those that were last set for each of its scopes

    def remember(self, scope_groups):
        """The history never forgets a restriction, because a release may remove it before it removes the scope."""
        scopes = {d.scope for d in self.manifest.documents}
        known = self.scope_groups | scope_groups
        self.scope_groups = {scope: group for scope, group in known.items() if scope in scopes}

    def roll_back(self, newest):
        """Returns what is served after a rollback to this image. Its own groups apply to the scopes that the newest image lacks."""
        scopes = {d.scope for d in newest.documents}
        groups = {scope: group for scope, group in self.scope_groups.items() if scope not in scopes}
        groups |= newest.scope_groups
        self.remember(groups)
        as_built = [replace(d, admins=UNLISTED) if self.manifest.scope_group else d for d in self.manifest.documents]
        documents = tuple(replace(d, admins=groups.get(d.scope, d.admins)) for d in as_built)
        return replace(newest, scope_group=None, documents=documents)


def stricter(one, other):
    """Returns the value of a setting under which both apply."""
    for wide in (False, "public", "signedIn", "PUBLISHED", "DEPRECATED", "CREATED", "BLOCKED"):
        if wide in (one, other):
            return other if one == wide else one
    return one if one == other else NOBODY


@dataclass(eq=False)
class Entry:
    """What the portal lists: a document of an API, an import, or both after a join."""

    document: Document
    declared: dict  # state, audience and approval, as the manifest or the import has them
    api: str = None
    is_running: bool = False
    is_removed: bool = False  # from its API's documents
    names: set = field(default_factory=set)  # the titles and versions that it has had
    imported: Entry = None  # the import that has joined this document
    has_id_of_import: bool = False
    is_waiting: bool = False  # this import may still join by itself
    names_audience: bool = True  # this import's project has a visibility
    is_edited: bool = False  # a publisher has stored a project for this document
    project_settings: tuple = None  # audience and approval, as this document's latest project has them
    project_path: str = None  # the base path of that project
    chosen: dict = field(default_factory=dict)  # by a publisher, since the manifest's last edit
    restrictions: dict = field(default_factory=dict)
    blocked_owners: set = field(default_factory=set)  # of deleted applications
    former_approval: bool = None  # whether its API required approval, from a deletion until the document runs again

    def setting(self, name):
        return self.chosen.get(name, stricter(self.declared[name], self.restrictions.get(name, self.declared[name])))

    def restriction(self, name):
        """Returns what this import imposes on the API that it joins. An audience that nobody has chosen restricts nobody."""
        is_chosen = self.names_audience or name in self.restrictions or self.setting(name) != self.declared[name]
        return self.setting(name) if is_chosen or name != "audience" else "public"

    def override(self, name, value):
        if value != self.setting(name):
            restricts = any(stricter(value, other) != other for other in (self.setting(name), self.declared[name]))
            self.restrictions.pop(name, None)
            self.restrictions |= {name: value} if restricts else {}
            self.chosen[name] = value

    @property
    def state(self):
        return self.setting("state")

    @property
    def has_project(self):
        return not self.api or self.is_edited or bool(self.imported)

    @property
    def is_of_team(self):
        return (self.api or "").startswith(f"{TEAM_NAMESPACE}/")

    @property
    def is_listed(self):
        return self.is_running or self.has_project


@dataclass(eq=False)
class Subscription:
    entry: Entry
    status: str  # active, waiting, rejected or blocked
    is_through_import: bool  # it was made with an import's own ID
    is_approved: bool = False
    keeps_credentials: bool = False  # a namespace's publisher has blocked it
    plan: str = "Unlimited"


@dataclass(eq=False)
class Secret:
    expires: float = inf


@dataclass(eq=False)
class Application:
    owner: str
    token_kind: str  # jwt or opaque
    secrets: list = field(default_factory=list)  # those that its page lists, the oldest first
    subscriptions: list = field(default_factory=list)
    credentials: list = field(default_factory=list)
    admin_at: set = field(
        default_factory=set
    )  # the entries at which its tokens have had the scope admin, since all were last revoked

    def revoke_tokens(self):
        self.admin_at = set()
        for credential in self.credentials:
            credential.is_revoked |= credential.kind != "key"

    def subscription(self, entry):
        return next((s for s in self.subscriptions if s.entry is entry), None)


@dataclass(eq=False)
class Credential:
    application: Application
    kind: str  # jwt, opaque or key
    expires: int
    only: Entry  # the entry that it was limited to, or None
    covers: dict  # for each subscription, the title and version under which it is valid
    unbound: dict  # those among them that are to waiting imports
    has_admin: bool
    lifetime: int  # as it was requested
    secret: Secret = None  # with which this token ends
    blocked: frozenset = frozenset()  # the entries at which this token's application was blocked when it was issued
    has_admin_after_block: bool = False
    is_revoked: bool = False
    is_forgotten: bool = False  # a restore has removed this key from its application
    spared: dict = field(
        default_factory=dict
    )  # like covers, for each entry at which this key has outlasted a subscription

    def was_spared_at(self, entry):
        return entry in self.spared or entry.imported in self.spared

    def depends_on(self, subscription):
        return subscription in self.covers or self.was_spared_at(subscription.entry)


class Model:
    def __init__(self, base_path):
        self.base_path = base_path  # a function of an API and its document
        self.now = 0
        self.manifests = {}
        self.entries = []
        self.groups = {}  # as each person's record has them
        self.applications = {}  # by name
        self.suspended = set()  # owners
        self.unlisted_scope_group = None  # the portal's setting
        self.denied = {}  # the application that each (namespace, Security) denies
        self.withdrawn = {}  # the applications whose tokens each (namespace, Security) no longer accepts
        self.deleted_securities = set()  # (namespace, Security)

    # ---- who may see an API ----

    def is_in_audience(self, person, entry):
        audience = entry.setting("audience")
        if audience == "public":
            return True
        return person is not None and (audience == "signedIn" or audience in self.groups[person])

    def is_in_publishing_group(self, person, entry):
        groups = self.groups.get(person, ())
        return "publishers" in groups or "admins" in groups or (entry.is_of_team and "team" in groups)

    def publishes(self, person, entry):
        return self.is_in_publishing_group(person, entry) and person not in self.suspended

    def may_see(self, person, entry):
        if person in self.suspended:
            return False
        if self.publishes(person, entry):
            return entry.is_listed
        is_absent = entry.api and not entry.is_running
        return not is_absent and entry.state in ("PUBLISHED", "DEPRECATED") and self.is_in_audience(person, entry)

    # ---- who may call an operation ----

    def usable_subscriptions(self, application, only, status="active"):
        return [
            s
            for s in application.subscriptions
            if s.status == status
            and only in (None, s.entry, s.entry.imported)
            and s.entry.is_listed
            and not s.entry.is_removed
            and s.entry.state != "RETIRED"
        ]

    def admin_group(self, entry):
        """Returns the group that gets the scope admin at a running entry, or None if the entry does not declare it."""
        if entry.document.scope == "admin":
            return entry.document.admins
        return self.manifests[entry.api].scope_groups.get("admin")

    def may_have_scope(self, owner, entry):
        """A suspension changes nothing here, because the owner's tokens work again when it ends."""
        groups = {EVERYBODY, *self.groups[owner]}
        if self.admin_group(entry) != UNLISTED:
            return self.admin_group(entry) in groups
        return self.is_in_publishing_group(owner, entry) or self.unlisted_scope_group in groups

    def grants_admin(self, application, subscriptions):
        entries = [s.entry for s in subscriptions if s.entry.is_running and self.admin_group(s.entry)]
        return bool(entries) and all(self.may_have_scope(application.owner, entry) for entry in entries)

    def record_issued(self, credential):
        if credential.has_admin:
            credential.application.admin_at |= {s.entry for s in credential.covers if s.entry.is_running}

    def revoke_lost_scopes(self):
        """An application loses its tokens when it may no longer have a scope that one of them got. Its API keys have no scopes."""
        for application in self.applications.values():
            if any(
                e.is_running and self.admin_group(e) and not self.may_have_scope(application.owner, e)
                for e in application.admin_at
            ):
                application.revoke_tokens()

    def credential(self, application, kind, lifetime, only=None, secret=None):
        """Returns what a new credential would be. Tokens always ask for the scope admin."""
        subscriptions = self.usable_subscriptions(application, only)
        has_admin = kind != "key" and self.grants_admin(application, subscriptions)
        covers = {}
        for s in subscriptions:
            can_open = s.entry.is_running or (not has_admin and (s.entry.api or s.entry.is_waiting))
            covers[s] = s.entry.document.name if can_open else None
        unbound = {s: name for s, name in covers.items() if s.entry.is_waiting}
        new = Credential(application, kind, self.now + lifetime, only, covers, unbound, has_admin, lifetime)
        if kind == "key":
            return new
        live = self.live_secrets(application)
        new.secret = secret or next(reversed(live or application.secrets), None)
        if new.secret in live:
            new.expires = min(new.expires, new.secret.expires)
        blocked = self.usable_subscriptions(application, only, "blocked")
        new.blocked = frozenset(s.entry for s in blocked if s.entry.is_running)
        new.has_admin_after_block = kind == "opaque" and self.grants_admin(application, blocked)
        return new

    def accepting_securities(self, credential, api):
        """A Security stops accepting a credential at once, even while its API is invalid."""
        namespace = api.split("/")[0]
        return {
            name
            for name in self.manifests[api].securities
            if (namespace, name) not in self.deleted_securities
            and credential.application not in self.withdrawn.get((namespace, name), ())
        }

    def is_denied(self, credential, api):
        for security in self.manifests[api].securities:
            namespace = "wso2-system" if security == "default-security-jwt" else api.split("/")[0]
            if self.denied.get((namespace, security)) is credential.application:
                return True
        return False

    def refusal(self, credential, entry, needs_admin):
        """Returns why the gateway must refuse the call, or None if it must admit it."""
        application = credential.application
        securities = self.accepting_securities(credential, entry.api)
        is_verified_locally = credential.kind == "key" or (credential.kind == "jwt" and securities & JWT_SECURITIES)
        if not is_verified_locally and not securities & {"introspection", "soap"}:
            return "no Security accepts it"
        if self.now >= credential.expires + (CLOCK_SKEW if is_verified_locally else 0):
            return "expired"
        if credential.is_revoked:
            return "revoked"
        if application.owner in self.suspended:
            return "suspended"
        if self.is_denied(credential, entry.api):
            return "denied"
        if entry.state in ("BLOCKED", "RETIRED"):
            return "the document is blocked"
        subscription = application.subscription(entry)
        if subscription and subscription.status == "blocked":
            return "blocked by the team" if subscription.keeps_credentials else "blocked"
        if not subscription or subscription.status != "active":
            return "spared, but unsubscribed" if credential.was_spared_at(entry) else "no active subscription"
        if credential.kind == "opaque":
            usable = self.usable_subscriptions(application, credential.only)
            is_covered = subscription in usable
            was_granted = credential.has_admin or credential.has_admin_after_block
            has_admin = was_granted and self.grants_admin(application, usable)
        else:
            is_covered = (
                credential.covers.get(subscription) in entry.names or credential.spared.get(entry) in entry.names
            )
            is_to_import = subscription.is_through_import or (entry.is_edited and not entry.imported)
            is_covered |= is_to_import and bool(entry.names & set(credential.unbound.values()))
            has_admin = credential.has_admin
        if not is_covered and credential.kind == "jwt" and entry in credential.blocked:
            return FETCH_ANOTHER
        if not is_covered:
            return "not issued for this API"
        return "no scope" if needs_admin and not (has_admin and entry.document.scope == "admin") else None

    # ---- client secrets ----

    def live_secrets(self, application):
        return [secret for secret in application.secrets if self.now < secret.expires]

    def add_secret(self, application, expires=inf):
        """A full list drops an expired secret, or else the oldest. That revokes nothing."""
        if len(application.secrets) == MAX_SECRETS:
            expired = [secret for secret in application.secrets if secret.expires <= self.now]
            application.secrets.remove((expired or application.secrets)[0])
        application.secrets.append(Secret(expires))
        return application.secrets[-1]

    def regenerate_secret(self, application):
        for secret in application.secrets:
            secret.expires = min(secret.expires, self.now + SECRET_GRACE)
        return self.add_secret(application)

    def revoke_secret(self, application, secret):
        application.secrets.remove(secret)
        if not application.secrets:
            application.revoke_tokens()
        for credential in application.credentials:
            credential.is_revoked |= credential.kind != "key" and credential.secret not in application.secrets

    # ---- subscriptions ----

    def may_subscribe(self, person, entry):
        return entry.state == "PUBLISHED" and self.may_see(person, entry)

    def needs_approval(self, owner, entry):
        blocked = {a.owner for a, s in self.subscribers(entry) if s.status == "blocked"}
        return (
            entry.setting("approval")
            or owner in blocked | entry.blocked_owners | (entry.imported or entry).blocked_owners
        )

    def subscribe(self, application, entry):
        """Returns the new subscription, or None if the portal must refuse it."""
        if not self.may_subscribe(application.owner, entry):
            return None
        status = "waiting" if self.needs_approval(application.owner, entry) else "active"
        application.subscriptions.append(Subscription(entry, status, not entry.api or entry.has_id_of_import))
        return application.subscriptions[-1]

    def subscribers(self, entry):
        return [(a, a.subscription(entry)) for a in self.applications.values() if a.subscription(entry)]

    def revoke_for(self, application, subscription):
        if subscription.status != "active" and not subscription.keeps_credentials:
            return
        subscription.keeps_credentials = False
        application.revoke_tokens()
        for credential in application.credentials:
            if credential.depends_on(subscription) and not credential.is_forgotten:
                credential.is_revoked = True

    def approve(self, application, subscription):
        for entry in filter(None, (subscription.entry, subscription.entry.imported)):
            entry.blocked_owners.discard(application.owner)
        subscription.is_approved |= subscription.status in ("waiting", "rejected")
        subscription.status, subscription.keeps_credentials = "active", False

    def block(self, application, subscription, publisher):
        if publisher == PUBLISHER:
            self.revoke_for(application, subscription)
        elif subscription.status == "active":
            subscription.keeps_credentials = True
        subscription.status = "rejected" if subscription.status == "waiting" else "blocked"

    def unsubscribe(self, application, subscription):
        self.revoke_for(application, subscription)
        application.subscriptions.remove(subscription)

    def leave(self, application, subscription):
        """The owner unsubscribes, which spares the keys that cover another active subscription."""
        application.subscriptions.remove(subscription)
        if subscription.status == "active":
            self.revoke_sparing(application, subscription)

    def revoke_sparing(self, application, subscription):
        application.revoke_tokens()
        for credential in application.credentials:
            if credential.kind != "key" or not credential.depends_on(subscription):
                continue
            if any(s.status == "active" and credential.depends_on(s) for s in application.subscriptions):
                name = credential.covers.pop(subscription, None)
                credential.spared.setdefault(subscription.entry, None if subscription in credential.unbound else name)
            else:
                credential.is_revoked = True

    def revoke_spared(self, application, entry):
        for credential in application.credentials:
            credential.is_revoked |= credential.was_spared_at(entry)

    def revoke_all(self, application):
        application.secrets = []
        application.revoke_tokens()
        for credential in application.credentials:
            credential.is_revoked = True

    def remember_blocks(self, application):
        for s in application.subscriptions:
            if s.status == "blocked":
                (s.is_through_import and s.entry.imported or s.entry).blocked_owners.add(application.owner)

    def delete_application(self, application):
        self.revoke_all(application)
        self.remember_blocks(application)

    def transfer_must_choose(self, application, owner):
        """An administrator who gives an application to another person must decide on its credentials."""
        return owner != application.owner and application.owner not in self.suspended

    def transfer(self, application, owner, keeps_credentials):
        """Returns whether the credentials are revoked. `keeps_credentials` is None if the request leaves that open."""
        moves = owner != application.owner
        revokes = moves and application.owner in self.suspended if keeps_credentials is None else not keeps_credentials
        if revokes:
            self.revoke_all(application)
        if moves:
            self.remember_blocks(application)
        application.owner = owner
        return revokes

    # ---- which API is which ----

    def running(self, api=None):
        return [e for e in self.entries if e.is_running and api in (None, e.api)]

    def match(self, api, documents):
        """Returns the entry that each document continues, if there is one."""
        present = [e for e in self.entries if e.api == api and not e.is_removed]
        removed = [e for e in self.entries if e.api == api and e.is_removed]
        # After a deletion, the base path alone does not identify a document.
        same_place = (lambda d: d.path) if api in self.manifests else (lambda d: (d.path, d.title))
        rules = [
            (present, same_place),
            (removed, lambda d: (d.path, d.title)),
            (present, lambda d: d.name),
            (present, lambda d: d.title),
        ]
        if len(present) == len(documents) == 1 and api in self.manifests:
            rules.append((present, lambda d: True))
        matches = {}
        for entries, key in rules:
            for document in documents:
                before = [e for e in entries if key(e.document) == key(document)]
                after = [d for d in documents if key(d) == key(document)]
                if len(before) == len(after) == 1 and document not in matches and before[0] not in matches.values():
                    matches[document] = before[0]
        return matches

    def deploy(self, api, manifest):
        matches = self.match(api, manifest.documents)
        declared = {name: getattr(manifest, name) for name in DEFAULTS}
        self.manifests[api] = manifest
        for entry in self.entries:
            if entry.api == api:
                entry.chosen = {
                    name: value for name, value in entry.chosen.items() if entry.declared[name] == declared[name]
                }
                entry.declared, entry.is_running, entry.is_removed = declared, False, True
        for document in manifest.documents:
            if document not in matches:
                matches[document] = Entry(document, declared, api)
                self.entries.append(matches[document])
            entry = matches[document]
            entry.document, entry.is_running, entry.is_removed = document, True, False
        for entry in self.running(api):
            self.take_name(entry)
        for entry in self.running(api):
            self.review_returning(entry)
        self.join_waiting_imports()

    def review_returning(self, entry):
        """After a deletion, a subscription waits if its owner may not see the API, or if approval is newly required."""
        if entry.former_approval is None:
            return
        needs_approval = entry.setting("approval") and not entry.former_approval
        entry.former_approval = None
        for application, subscription in self.subscribers(entry):
            is_visible = entry.state != "CREATED" and self.is_in_audience(application.owner, entry)
            if subscription.status == "active" and (needs_approval or not is_visible):
                subscription.status, subscription.is_approved = "waiting", False
                self.revoke_sparing(application, subscription)

    def take_name(self, entry):
        """Credentials name a document by title and version, so those of the name's former bearer must end."""
        for other in self.entries:
            if other is not entry and other.api == entry.api and entry.document.name in other.names:
                other.names.remove(entry.document.name)
                for application, subscription in self.subscribers(other):
                    self.revoke_for(application, subscription)
                for application in self.applications.values():
                    self.revoke_spared(application, other)
        entry.names.add(entry.document.name)

    def delete(self, api):
        del self.manifests[api]
        for entry in self.entries:
            if entry.api == api and entry.former_approval is None:
                entry.former_approval = entry.setting("approval")
        for entry in self.running(api):
            entry.is_running = False

    def namesakes(self, document):
        return [e for e in self.running() if e.document.name == document.name]

    def joins_by_itself(self, document, namesakes):
        if len(namesakes) != 1:
            return False
        entry = namesakes[0]
        return not entry.is_of_team or document.path in (
            self.base_path(entry.api, entry.document),
            entry.has_project and entry.project_path,
        )

    def add_import(self, document, audience):
        """Returns the entry that holds the import."""
        namesakes = self.namesakes(document)
        declared = DEFAULTS | ({} if audience == UNNAMED else {"audience": audience})
        imported = Entry(document, declared, is_waiting=not namesakes, names_audience=audience != UNNAMED)
        if self.joins_by_itself(document, namesakes):
            self.store_project(imported, namesakes[0])
            return namesakes[0]
        self.entries.append(imported)
        return imported

    def describe(self, entry):
        if not entry.has_project:
            entry.project_settings = entry.setting("audience"), False
            entry.project_path = self.base_path(entry.api, entry.document)
        entry.is_edited = True

    def store_project(self, imported, entry):
        self.restrict(imported, entry)
        entry.is_edited = True
        if entry.imported:
            entry.imported.document, entry.imported.declared = imported.document, imported.declared
            entry.imported.names_audience = imported.names_audience

    def restrict(self, imported, entry):
        is_repeated = entry.has_project and entry.project_settings == (
            imported.restriction("audience"),
            imported.restriction("approval"),
        )
        for name in ["state"] if is_repeated else DEFAULTS:
            value = imported.restriction(name)
            if value == "CREATED" and (entry.has_project or entry.state != "PUBLISHED"):
                continue
            if any(stricter(value, other) != other for other in (entry.setting(name), DEFAULTS[name])):
                entry.chosen[name] = stricter(value, entry.setting(name))
                entry.restrictions[name] = stricter(value, entry.restrictions.get(name, value))
        entry.project_settings = imported.declared["audience"] if imported.names_audience else "public", False
        entry.project_path = imported.document.path

    def delete_import(self, entry):
        for application, subscription in self.subscribers(entry):
            self.unsubscribe(application, subscription)
        self.entries.remove(entry)

    def join_waiting_imports(self):
        for imported in [e for e in self.entries if e.is_waiting]:
            namesakes = self.namesakes(imported.document)
            imported.is_waiting = not namesakes
            if not self.joins_by_itself(imported.document, namesakes):
                continue
            if not namesakes[0].has_project:
                self.join(imported, namesakes[0])
            elif not self.subscribers(imported):
                self.entries.remove(imported)
                self.store_project(imported, namesakes[0])

    def join(self, imported, entry):
        self.entries.remove(imported)
        imported.is_waiting = False
        self.restrict(imported, entry)
        entry.imported, entry.has_id_of_import = imported, not self.subscribers(entry)
        reviewed = {
            owner for owner in self.groups if self.needs_approval(owner, entry) or self.needs_approval(owner, imported)
        }
        for application, subscription in self.subscribers(imported):
            direct = application.subscription(entry)
            subscription.entry = entry
            if direct:
                if direct.status == "active":
                    subscription.status = "merged"
                    for credential in [c for c in application.credentials if subscription in c.covers]:
                        credential.covers.setdefault(direct, None)
                self.unsubscribe(application, subscription)
                continue
            lacks_approval = application.owner in reviewed and not subscription.is_approved
            if subscription.status == "active" and (lacks_approval or not self.may_subscribe(application.owner, entry)):
                self.revoke_for(application, subscription)
                subscription.status = "waiting"

    def undo_join(self, entry):
        imported = entry.imported
        imported.chosen = {
            "state": entry.state,
            "audience": NOBODY,
            "approval": entry.restrictions.get("approval", False),
        }
        self.entries.append(imported)
        for application, subscription in self.subscribers(entry):
            if subscription.is_through_import:
                self.revoke_for(application, subscription)
                subscription.entry, subscription.is_approved = imported, False
        entry.imported, entry.has_id_of_import, entry.is_edited = None, False, False

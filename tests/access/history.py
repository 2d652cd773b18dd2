"""One history: the product and the model side by side, and their comparison after each step."""

from dataclasses import dataclass
from math import inf

from cluster import PORTAL, Cluster, Failure
from logins import Logins
from model import FETCH_ANOTHER, NOBODY, PUBLISHER, TEAM_NAMESPACE, TEAM_PUBLISHER, Application, Model
from portal import PUBLISHING, SITE, STORE, Portal
from promises import Observation, Promises, Shown

PEOPLE = {"ann": ("jwt", []), "bob": ("jwt", ["hr"]), "cat": ("opaque", ["hr"])}
DAY = 24 * 3600
STEP_SECONDS = 60  # gateways cache a key manager's response for this long
MAX_CREDENTIALS = 5  # of each application
OPERATIONS = ("/me", "/admin")  # those that are not open


@dataclass(eq=False, repr=False)
class Caller:
    """The holder of a credential, without what the model knows about it."""

    description: str
    headers: dict
    owner: str = None
    application: str = None  # its ID
    is_short_lived: bool = False
    is_opaque: bool = False

    def __repr__(self):
        return self.description


STRANGER = Caller("a caller without credentials", {})


def label(entry):
    """Returns the word by which steps name an entry."""
    if entry.api:
        return f"{entry.api}:{entry.document.path}"
    return f"import:{entry.document.title}-{entry.document.version}"


def expected_statuses(model, api, refusal):
    if not refusal:
        return (200,)
    if refusal == FETCH_ANOTHER:
        return (401,)
    is_closed = any((api.split("/")[0], name) in model.deleted_securities for name in model.manifests[api].securities)
    return (401, 403, 503) if is_closed else (401, 403)


class History:
    cluster_class = Cluster

    def __init__(self, installation, counts):
        installation.reset()
        self.installation = installation
        self.counts = counts
        self.cluster = self.cluster_class(installation)
        self.model = Model(self.cluster.base_path)
        self.portal = Portal(installation)
        self.steps = []
        self.deleted = {}  # the last manifest of each deleted API
        self.images = {}  # the model's Image, by API and digest
        self.ids = {}  # the product's, for the model's entries, applications and subscriptions
        self.client_ids = {}  # by application
        self.texts = {}  # of credentials and client secrets
        self.logins = Logins(self.portal, counts)
        self.callers = {}  # by credential
        self.results = {}  # of the present step's calls, by (caller, API, path)
        self.served = set()  # (API, base path, title) of every document so far
        self.is_portal_down = False
        self.publisher = PUBLISHER  # who takes the present step
        self.promises = Promises(counts)
        self.sign_in(PUBLISHER, ["publishers"])
        self.sign_in(TEAM_PUBLISHER, ["team"])
        for person, (_, groups) in PEOPLE.items():
            self.sign_in(person, groups)
            self.create_application(person)

    def sign_in(self, person, groups):
        self.portal.sign_in(person, groups)
        self.model.groups[person] = groups

    def create_application(self, name):
        """A person's first application has the person's name, such as ann, and the second is ann2."""
        person = name.removesuffix("2")
        application = self.model.applications[name] = Application(person, PEOPLE[person][0])
        fields = {"name": name, "tokenType": "JWT" if application.token_kind == "jwt" else "OAUTH"}
        self.ids[application] = self.portal.ask(person, "POST", f"{STORE}/applications", fields)["applicationId"]
        self.add_secret(application)

    def add_secret(self, application, days=0):
        path = f"{SITE}/applications/{self.ids[application]}/keys"
        key = self.portal.ask(application.owner, "POST", path, {"keyType": "PRODUCTION", "validityDays": days})
        secret = self.model.add_secret(application, self.model.now + days * DAY if days else inf)
        self.client_ids[application], self.texts[secret] = key["consumerKey"], key["consumerSecret"]

    def client(self, application, secret):
        return {"client_id": self.client_ids[application], "client_secret": self.texts[secret]}

    def wait(self, seconds):
        if self.installation.has_simulated_clock:
            self.installation.wait(seconds)
            self.model.now += seconds

    def people_concerned(self):
        """To save time, only the person whom a step names lists the APIs and gets new credentials after it."""
        return [person for person in PEOPLE if {person, f"{person}2"} & set(self.steps[-1].split())] or list(PEOPLE)

    # ---- credentials ----

    def request_token(self, token):
        """Gets a token with its client secret. Returns its text and its lifetime."""
        form = {
            "grant_type": "client_credentials",
            "scope": "admin",
            "validity_period": str(token.lifetime),
            **self.client(token.application, token.secret),
        }
        if token.only:
            form["resource"] = f"urn:uuid:{self.ids[token.only]}"
        response = self.portal.ask(None, "POST", "/oauth2/token", form=form)
        return response["access_token"], response["expires_in"]

    def generate(self, credential, path, **fields):
        """Gets a credential with the session of its owner."""
        application = credential.application
        fields |= {"validityPeriod": credential.lifetime, "apiIds": credential.only and [self.ids[credential.only]]}
        return self.portal.ask(
            application.owner, "POST", f"{STORE}/applications/{self.ids[application]}/{path}", fields
        )

    def issue_token(self, token, sends_secret):
        if sends_secret and token.secret in self.model.live_secrets(token.application):
            text, lifetime = self.request_token(token)
        else:
            response = self.generate(token, "keys/PRODUCTION/generate-token", scopes=["admin"])
            text, lifetime = response["accessToken"], response["expires_in"]
        expected = token.expires - self.model.now
        # Beside real servers, the model's clock stands still.
        if lifetime > expected or (lifetime < expected and self.installation.has_simulated_clock):
            raise Failure("wrong lifetime", f"a token lasts {lifetime} s instead of {expected} s")
        return text

    def issue(self, credential, sends_secret=True):
        application, lifetime = credential.application, credential.expires - self.model.now
        if credential.kind == "key":
            self.texts[credential] = self.generate(credential, "api-keys/PRODUCTION/generate")["apikey"]
        else:
            self.texts[credential] = self.issue_token(credential, sends_secret)
        self.model.record_issued(credential)
        text = self.texts[credential]
        headers = {"api_key": text} if credential.kind == "key" else {"authorization": f"Bearer {text}"}
        self.callers[credential] = Caller(
            f"{application.owner}'s {credential.kind} from step {len(self.steps)}",
            headers,
            application.owner,
            self.ids[application],
            lifetime < DAY,
            credential.kind == "opaque",
        )

    def keep(self, credential):
        """Adds a credential to those that call after every step. The oldest, the newest and rare ones stay longest."""
        kept = credential.application.credentials
        kept.append(credential)
        if len(kept) > MAX_CREDENTIALS:
            kept.remove(next((c for c in kept[2:-2] if c.is_revoked or not (c.spared or c.blocked)), kept[2]))

    def issue_new_credentials(self):
        """Gets a token for each subscriber, and a key if it would differ. Returns the tokens that are not worth keeping."""
        repeats = []
        people = set(self.people_concerned()) - self.model.suspended
        for application in self.model.applications.values():
            if application.owner not in people or not (application.subscriptions or application.credentials):
                continue
            for kind in (application.token_kind, "key"):
                new = self.model.credential(application, kind, DAY)
                is_repeat = any(
                    (old.kind, old.covers, old.has_admin, old.secret, old.blocked)
                    == (kind, new.covers, new.has_admin, new.secret, new.blocked)
                    for old in application.credentials
                    if not old.is_revoked and old.expires > self.model.now
                )
                if (new.covers or new.blocked) and not is_repeat:
                    self.issue(new)
                    self.keep(new)
                elif kind != "key":
                    self.issue(new)
                    repeats.append(new)
        return repeats

    def kept_credentials(self):
        return [c for application in self.model.applications.values() for c in application.credentials]

    # ---- observing ----

    def call(self, api, path, callers):
        """Returns the status and the plan of each caller. A simulated gateway is asked only once in each step."""
        wanted = [c for c in callers if (c, api, path) not in self.results or not self.installation.has_simulated_clock]
        if wanted:
            for caller, result in zip(wanted, self.cluster.call(api, [path], [c.headers for c in wanted]), strict=True):
                self.results[caller, api, path] = tuple(result)
        return [self.results[caller, api, path] for caller in callers]

    def read_catalogs(self):
        return {
            person: self.portal.ask(person, "GET", f"{SITE}/apis")["apis"]
            for person in (PUBLISHER, TEAM_PUBLISHER, None, *self.people_concerned())
        }

    def read_document(self, item):
        settings = self.portal.ask(PUBLISHER, "GET", f"{SITE}/apis/{item['id']}/settings")
        visibility, roles = settings["audience"]["visibility"], settings["audience"]["roles"]
        audience = (",".join(roles) or NOBODY) if visibility == "roles" else visibility
        subscriptions = self.portal.ask(PUBLISHER, "GET", f"{PUBLISHING}/subscriptions", apiId=item["id"])["list"]
        return Shown(
            item["id"],
            (item["title"], item["version"]),
            {"state": item["state"], "audience": audience, "approval": settings["approval"]},
            {s["applicationInfo"]["applicationId"]: s["subscriptionStatus"] for s in subscriptions},
        )

    def observe(self, lists):
        now = Observation(
            dict(self.model.manifests),
            catalogs={person: {item["id"] for item in listed} for person, listed in lists.items()},
        )
        now.imports = {item["id"] for item in lists[PUBLISHER] if not item["hasGateway"]}
        now.documents = {
            (item["category"], item["context"]): self.read_document(item)
            for item in lists[PUBLISHER]
            if item["hasGateway"]
        }
        deployed = {
            (api, self.cluster.base_path(api, d)): d.name
            for api, manifest in now.manifests.items()
            for d in manifest.documents
        }
        if {place: shown.name for place, shown in now.documents.items()} != deployed:
            raise Failure("not listed", f"the portal lists {now.documents} instead of {deployed}")
        return self.observe_calls(now, [])

    def observe_calls(self, now, new_tokens):
        callers = [STRANGER, *(self.callers[c] for c in new_tokens + self.kept_credentials())]
        for api, base_path in now.documents:
            for operation in OPERATIONS:
                for caller, result in zip(callers, self.call(api, base_path + operation, callers), strict=True):
                    now.calls[caller, (api, base_path), operation] = result
        return now

    # ---- comparing ----

    def compare(self, step):
        """Checks the promises first, so that a broken one is reported as such whatever the model says."""

        def check():
            lists = self.read_catalogs()
            now = self.observe(lists)
            self.promises.check(step, now)
            if self.publisher == TEAM_PUBLISHER:
                self.promises.check_other_namespaces(TEAM_NAMESPACE, now)
            self.compare_catalogs(lists, now)
            return now

        self.model.revoke_lost_scopes()
        self.wait(STEP_SECONDS)
        self.results = {}
        now = self.installation.eventually(check)
        if not self.installation.has_simulated_clock:
            # A real portal works in the background, and must have finished before it issues anything.
            self.installation.eventually(self.require_portal_current)
            self.compare_gateways([])
            now = self.installation.eventually(check)
        new_tokens = self.issue_new_credentials()
        # A block may be the only reason to refuse a new token, and it reaches a real gateway in the background.
        self.installation.eventually(lambda: self.promises.check_refusals(self.observe_calls(now, new_tokens)))
        self.compare_gateways(new_tokens)
        self.installation.eventually(self.logins.compare)
        self.promises.record(step, self.observe_calls(now, []))
        # A later key can take a forgotten key's number, so nothing more is promised about one that is not revoked.
        for application in self.model.applications.values():
            application.credentials = [c for c in application.credentials if c.is_revoked or not c.is_forgotten]

    def require_portal_current(self):
        for entry in self.model.running():
            details = self.portal.ask(PUBLISHER, "GET", f"{SITE}/apis/{self.ids[entry]}")
            digest = self.installation.get("PortalAPI", *entry.api.split("/"))["spec"]["digest"]
            if details.get("digest") != digest:
                raise Failure("outdated", label(entry))
            for application, subscription in self.model.subscribers(entry):
                stored = self.installation.get("PortalApplication", PORTAL, self.ids[application])["spec"][
                    "subscriptions"
                ]
                if any(s["id"] == self.ids[subscription] and s.get("provisional") for s in stored):
                    raise Failure("not reviewed", f"{application.owner}'s subscription to {label(entry)}")

    def compare_gateways(self, new_tokens):
        credentials = new_tokens + self.kept_credentials()
        for api in self.model.manifests:
            self.installation.eventually(lambda api=api: self.compare_calls(api, credentials))

    def read_ids(self, now):
        """Returns the ID of each entry. A new entry must have an unused ID, and any other must keep its own."""
        ids = dict(self.ids)
        for entry in self.model.running():
            actual = now.documents[entry.api, self.cluster.base_path(entry.api, entry.document)].id
            if entry.has_id_of_import:
                ids[entry] = ids[entry.imported]
            elif entry not in ids and actual not in ids.values():
                ids[entry] = actual
            if actual != ids.get(entry):
                raise Failure(
                    "wrong ID",
                    f"{label(entry)} has {'that of another entry' if actual in ids.values() else 'a new one'}",
                )
        return ids

    def compare_catalogs(self, lists, now):
        ids = self.read_ids(now)
        for entry in self.model.running():
            actual = now.documents[entry.api, self.cluster.base_path(entry.api, entry.document)].settings
            if actual != {name: entry.setting(name) for name in actual}:
                raise Failure("wrong settings", f"{label(entry)} has {actual}")
        for person, listed in lists.items():
            actual = {item["id"]: f"{item['title']} {item['version']}" for item in listed}
            expected = {ids[entry]: label(entry) for entry in self.model.entries if self.model.may_see(person, entry)}
            for revealed in actual.keys() - expected.keys():
                raise Failure("revealed", f"{person or 'a visitor'} sees {actual[revealed]}")
            for hidden in expected.keys() - actual.keys():
                raise Failure("hidden", f"{person or 'a visitor'} does not see {expected[hidden]}")
        self.ids = ids

    def compare_calls(self, api, credentials):
        if not self.installation.has_simulated_clock:
            self.cluster.update_pod(api)  # a real api-svc passes a deny list on in the background
        self.compare_calls_with(self.model, api, credentials)

    def compare_calls_with(self, model, api, credentials):
        callers = [STRANGER, *(self.callers[c] for c in credentials)]
        outcomes = []
        for entry in model.running(api):
            expected = {
                operation: ["no credential", *(model.refusal(c, entry, operation == "/admin") for c in credentials)]
                for operation in OPERATIONS
            }
            for operation, refusals in (expected | {"/status": [None] * len(callers)}).items():
                results = self.call(api, self.cluster.base_path(api, entry.document) + operation, callers)
                for credential, caller, refusal, (status, plan) in zip(
                    [None, *credentials], callers, refusals, results, strict=True
                ):
                    if status not in expected_statuses(model, api, refusal):
                        raise Failure(
                            f"not refused ({refusal})" if refusal else "locked out",
                            f"{caller} gets {status} from {label(entry)}{operation}",
                        )
                    if operation in OPERATIONS and not refusal and credential.was_spared_at(entry):
                        outcomes.append("admitted: spared key with a new subscription")
                        if (
                            self.installation.has_simulated_clock
                            and plan != credential.application.subscription(entry).plan
                        ):
                            raise Failure("wrong plan", f"{caller} has the plan {plan} at {label(entry)}")
                    elif operation in OPERATIONS:
                        outcomes.append(
                            f"refused: {refusal}"
                            if refusal
                            else f"admitted: {credential.kind} by {model.manifests[api].securities[0]}"
                        )
        self.counts.update(outcomes)

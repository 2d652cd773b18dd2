"""One history: the product and the model side by side, and their comparison after each step."""
from cluster import PORTAL, Cluster, Failure
from model import PUBLISHER, Application, Model
from portal import SITE, STORE, Portal

PEOPLE = {"ann": ("jwt", []), "bob": ("jwt", ["hr"]), "cat": ("opaque", ["hr"])}
DAY = 24 * 3600
STEP_SECONDS = 60  # gateways cache a key manager's response for this long
MAX_CREDENTIALS = 5  # of each application


def label(entry):
    """Returns the word by which steps name an entry."""
    if entry.api:
        return f"{entry.api}:{entry.document.path}"
    return f"import:{entry.document.title}-{entry.document.version}"


class History:
    cluster_class = Cluster

    def __init__(self, installation, counts):
        installation.reset()
        self.installation = installation
        self.counts = counts
        self.model = Model()
        self.cluster = self.cluster_class(installation)
        self.portal = Portal(installation)
        self.steps = []
        self.deleted = {}  # the last manifest of each deleted API
        self.ids = {}  # the product's, for the model's entries, applications and subscriptions
        self.clients = {}  # each application's client_id and client_secret
        self.texts = {}  # of credentials
        self.issued_at = {}  # the number of the step after which each credential was issued
        self.sign_in(PUBLISHER, ["publishers"])
        for person, (token_kind, groups) in PEOPLE.items():
            self.sign_in(person, groups)
            self.create_application(person, token_kind)

    def sign_in(self, person, groups):
        self.portal.sign_in(person, groups)
        self.model.groups[person] = groups

    def create_application(self, person, token_kind):
        application = self.model.applications[person] = Application(person, token_kind)
        fields = {"name": "app", "tokenType": "JWT" if token_kind == "jwt" else "OAUTH"}
        self.ids[application] = self.portal.ask(person, "POST", f"{STORE}/applications", fields)["applicationId"]
        key = self.portal.ask(person, "POST", f"{SITE}/applications/{self.ids[application]}/keys", {"keyType": "PRODUCTION"})
        self.clients[application] = {"client_id": key["consumerKey"], "client_secret": key["consumerSecret"]}

    def wait(self, seconds):
        if self.installation.has_simulated_clock:
            self.installation.wait(seconds)
            self.model.now += seconds

    def people_concerned(self):
        """To save time, only the person whom a step names lists the APIs and gets new credentials after it."""
        return [person for person in PEOPLE if person in self.steps[-1].split()] or list(PEOPLE)

    # ---- credentials ----

    def issue(self, credential):
        application, lifetime = credential.application, credential.expires - self.model.now
        if credential.kind == "key":
            fields = {"validityPeriod": lifetime, "apiIds": credential.only and [self.ids[credential.only]]}
            path = f"{STORE}/applications/{self.ids[application]}/api-keys/PRODUCTION/generate"
            self.texts[credential] = self.portal.ask(application.owner, "POST", path, fields)["apikey"]
        else:
            form = {"grant_type": "client_credentials", "scope": "admin", "validity_period": str(lifetime), **self.clients[application]}
            if credential.only:
                form["resource"] = f"urn:uuid:{self.ids[credential.only]}"
            self.texts[credential] = self.portal.ask(None, "POST", "/oauth2/token", form=form)["access_token"]
        self.issued_at[credential] = len(self.steps)

    def keep(self, credential):
        """Adds a credential to those that call after every step. The oldest and the newest ones stay longest."""
        kept = credential.application.credentials
        kept.append(credential)
        if len(kept) > MAX_CREDENTIALS:
            del kept[2]

    def issue_new_credentials(self):
        """Gets a token for each subscriber, and a key if it would differ. Returns the tokens that are not worth keeping."""
        repeats = []
        for person in self.people_concerned():
            application = self.model.applications[person]
            if application.is_suspended or not (application.subscriptions or application.credentials):
                continue
            for kind in (application.token_kind, "key"):
                new = self.model.credential(application, kind, DAY)
                is_repeat = any((old.kind, old.covers, old.has_admin) == (kind, new.covers, new.has_admin)
                                for old in application.credentials if not old.is_revoked and old.expires > self.model.now)
                if new.covers and not is_repeat:
                    self.issue(new)
                    self.keep(new)
                elif kind != "key":
                    self.issue(new)
                    repeats.append(new)
        return repeats

    # ---- comparing ----

    def compare(self):
        self.wait(STEP_SECONDS)
        self.installation.eventually(self.compare_catalogs)
        if not self.installation.has_simulated_clock:
            # A real portal works in the background, and must have finished before it issues anything.
            self.installation.eventually(self.require_portal_current)
            self.compare_gateways([])
        self.compare_gateways(self.issue_new_credentials())

    def require_portal_current(self):
        for entry in self.model.running():
            details = self.portal.ask(PUBLISHER, "GET", f"{SITE}/apis/{self.ids[entry]}")
            digest = self.installation.get("PortalAPI", *entry.api.split("/"))["spec"]["digest"]
            if (details.get("digest"), details["approval"]) != (digest, entry.setting("approval")):
                raise Failure("outdated", label(entry))
            for application, subscription in self.model.subscribers(entry):
                stored = self.installation.get("PortalApplication", PORTAL, self.ids[application])["spec"]["subscriptions"]
                if any(s["id"] == self.ids[subscription] and s.get("provisional") for s in stored):
                    raise Failure("not reviewed", f"{application.owner}'s subscription to {label(entry)}")

    def compare_gateways(self, new_tokens):
        credentials = new_tokens + [c for application in self.model.applications.values() for c in application.credentials]
        for api in self.model.manifests if credentials else ():
            self.installation.eventually(lambda api=api: self.compare_calls(api, credentials))

    def read_ids(self, listed):
        """Returns the ID of each entry. A new entry must have an unused ID, and any other must keep its own."""
        found = {(item["category"], item["context"]): item["id"] for item in listed if item["hasGateway"]}
        ids = dict(self.ids)
        for entry in self.model.running():
            actual = found.get((entry.api, self.cluster.base_path(entry.api, entry.document)))
            if not actual:
                raise Failure("not listed", label(entry))
            if entry.has_id_of_import:
                ids[entry] = ids[entry.imported]
            elif entry not in ids and actual not in ids.values():
                ids[entry] = actual
            if actual != ids.get(entry):
                raise Failure("wrong ID", f"{label(entry)} has {'that of another entry' if actual in ids.values() else 'a new one'}")
        return ids

    def compare_catalogs(self):
        lists = {person: self.portal.ask(person, "GET", f"{SITE}/apis")["apis"] for person in (PUBLISHER, None, *self.people_concerned())}
        ids = self.read_ids(lists[PUBLISHER])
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
        operations = [(entry, operation) for entry in model.running(api) for operation in ("/me", "/admin")]
        callers = [{"api_key": self.texts[c]} if c.kind == "key" else {"authorization": f"Bearer {self.texts[c]}"} for c in credentials]
        statuses = iter(self.cluster.call(api, [self.cluster.base_path(api, entry.document) + operation for entry, operation in operations], callers))
        outcomes = []
        for entry, operation in operations:
            for credential in credentials:
                status, refusal = next(statuses), model.refusal(credential, entry, operation == "/admin")
                if status not in ((401, 403) if refusal else (200,)):
                    kind = f"not refused ({refusal})" if refusal else "locked out"
                    who = f"{credential.application.owner}'s {credential.kind} from step {self.issued_at[credential]}"
                    raise Failure(kind, f"{who} gets {status} from {label(entry)}{operation}")
                outcomes.append(f"refused: {refusal}" if refusal else f"admitted: {credential.kind} by {model.manifests[api].securities[0]}")
        self.counts.update(outcomes)

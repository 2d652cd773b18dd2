"""The rules of docs/reference/callers.md, as a model that shares no code with the gateway."""

from dataclasses import dataclass


@dataclass(frozen=True)
class Kind:
    name: str
    constant: str  # of the gateway's enum credential_kind
    security: str
    issuer: str = ""
    has_role: bool = True  # it can have a claim of the issuer's choice
    has_scopes: bool = True
    is_revocable: bool = True

    @property
    def is_key(self):
        return self.security in KEY_SECURITIES


CLOSED_MODES = ("other-addresses", "service-denies", "not-signed-in", "no-session", "no-service", "opa-not-skipped")
KEY_SECURITIES = ("jobs", "keys")
SECURITIES = ("staff", "portal", "opaque", "users", *KEY_SECURITIES)
COMMON_KINDS = [
    Kind("jwt", "JWT", "staff", "staff"),
    Kind("portal-jwt", "JWT", "portal", "portal"),
    Kind("password", "PASSWORD", "users", has_role=False, is_revocable=False),
    Kind("consumer", "CONSUMER_KEY", "jobs", is_revocable=False),
    Kind("gateway-key", "GATEWAY_KEY", "keys", has_role=False, has_scopes=False),
    Kind("portal-key", "PORTAL_KEY", "keys", "portal", has_role=False, has_scopes=False),
]
# A gateway has one key manager, so each protocol needs its own gateway.
OPAQUE_KINDS = {
    "introspection": [
        Kind("introspected", "OPAQUE_TOKEN", "opaque", "staff"),
        Kind("without-issuer", "OPAQUE_TOKEN", "opaque"),
    ],
    "soap": [
        Kind("soap", "OPAQUE_TOKEN", "opaque", has_role=False),
        Kind("portal-soap", "OPAQUE_TOKEN", "opaque", "portal"),
    ],
}

# Each person differs from "ann", who passes every guard, in the way that the name describes. The subscriptions of "unbound" and "joined"
# name no gateway, but the portal's live list has that of "joined".
PEOPLE = [
    "ann",
    "forged",
    "revoked",
    "refresh-token",
    "bound-token",
    "stranger",
    "no-role",
    "no-scope",
    "unsubscribed",
    "elsewhere",
    "unbound",
    "joined",
    "bad-client",
    "sandbox",
    *(f"denied-by-{security}" for security in SECURITIES),
]


@dataclass(frozen=True)
class Credential:
    kind: Kind
    person: str

    def __repr__(self):
        return f"{self.kind.name}:{self.person}"


@dataclass(frozen=True)
class Operation:
    mode: str  # see MODES in table.py
    guard: str
    alternatives: tuple  # each is a tuple of Securities, which are all required

    @property
    def securities(self):
        return {security for alternative in self.alternatives for security in alternative}

    @property
    def path(self):
        return f"/{self.guard}/" + "-or-".join("-and-".join(alternative) for alternative in self.alternatives)


def deny_lists_of(kind):
    """Returns the Securities that could know a caller with this kind of credential."""
    lists = {kind.security}
    if kind.is_key:
        lists |= set(KEY_SECURITIES)
    if kind.issuer:
        lists |= {kind.issuer, "opaque"}
    elif kind.security == "opaque":
        lists |= {"staff", "portal"}
    if kind.issuer == "portal":
        lists.add("keys")
    return lists


def is_denied(operation, credential):
    lists = deny_lists_of(credential.kind) & operation.securities
    # An operation with scopes can lose its Security for issued keys, so the portal's tokens always meet that list there.
    if operation.guard.endswith("-scope") and credential.kind.issuer == "portal":
        lists.add("keys")
    if credential.person == "bad-client" and "opaque" in lists:
        return True
    # The list of "staff" names a role, which a third party's SOAP service does not reveal.
    if credential.kind.name == "soap" and "staff" in lists:
        return True
    return credential.person.removeprefix("denied-by-") in lists


def needs_scope(operation, alternative, kind):
    if operation.guard == "document-scope":
        return kind.has_scopes or set(alternative) <= set(KEY_SECURITIES)
    if operation.guard in ("x-scope", "rule-scope"):
        return kind.has_scopes and (not kind.is_key or set(alternative) <= set(KEY_SECURITIES))
    return False


def lacks_subscription(credential):
    """Security "staff" has validateSubscription, and the portal's tokens need a subscription without it."""
    kind, person = credential.kind, credential.person
    if not kind.issuer:
        return False
    return person in ("unsubscribed", "elsewhere") or (person == "unbound" and kind.issuer == "portal")


def is_valid(credential):
    if credential.person in ("refresh-token", "bound-token"):  # a third party's SOAP service reveals neither
        return credential.kind.name == "soap" or credential.kind.constant not in ("JWT", "OPAQUE_TOKEN")
    return credential.person != "forged" and not (credential.person == "revoked" and credential.kind.is_revocable)


def is_permitted(operation, alternative, credential):
    uses_scope = needs_scope(operation, alternative, credential.kind)
    if uses_scope and (credential.person == "no-scope" or not credential.kind.has_scopes):
        return False
    return not is_denied(operation, credential) and not lacks_subscription(credential)


def has_claims(operation, caller):
    if operation.guard == "role":
        return caller.kind.has_role and caller.person != "no-role"
    return operation.guard != "subject" or caller.person != "stranger"


def admitted_caller(operation, alternative, credentials):
    """Returns the credential that identifies the caller, or None if the alternative is not satisfied."""
    used = [
        credential for security in alternative for credential in credentials if credential.kind.security == security
    ]
    if len(used) < len(alternative) or not all(is_valid(c) and is_permitted(operation, alternative, c) for c in used):
        return None
    caller = used[-1] if used[0].kind.is_key else used[0]
    return caller if has_claims(operation, caller) else None


def has_backend(caller):
    """The API has no sandbox. Only tokens and the portal's keys can be for one."""
    return caller.person != "sandbox" or caller.kind.name in ("password", "consumer", "gateway-key")


def admits(operation, credentials, has_certificate, is_blocked):
    if operation.guard == "hidden" or operation.mode in CLOSED_MODES:
        return False
    if operation.mode.startswith("certificate") and not has_certificate:
        return False
    if operation.mode == "guests" and not credentials:
        return operation.guard != "rule-scope"  # a rule's scopes close what the document opens
    if is_blocked:
        return False
    if operation.mode == "session":
        return True
    if operation.mode == "certificate-suffices" and not credentials:
        return operation.guard not in ("rule-scope", "subject", "role")
    for alternative in operation.alternatives:
        if caller := admitted_caller(operation, alternative, credentials):
            return has_backend(caller)
    return False

"""The steps that change what a credential comes from: a client secret, a password or a Security."""

import base64
import hashlib
import re
from contextlib import contextmanager

from cluster import PORTAL, Failure
from history import DAY, PEOPLE
from model import MAX_SECRETS
from portal import SITE, STORE
from steps import apis, applications, find_application, issue, require, step

BUILT_IN_USER = "admin"
POSITIONS = {"oldest": 0, "newest": -1}
OWN_ISSUER = "unsubscribed"  # the JWT Security that belongs to a team


# ---- client secrets ----


def find_client(h, name):
    application = find_application(h, name)
    require(application.credentials and application.owner not in h.model.suspended)
    return application


@step(10, applications)
def rotate_secret(h, name):
    application = find_client(h, name)
    path = f"{STORE}/applications/{h.ids[application]}/keys/PRODUCTION/regenerate-secret"
    key = h.portal.ask(application.owner, "POST", path, {})
    h.texts[h.model.regenerate_secret(application)] = key["consumerSecret"]


@step(6, applications, ["days=0", "days=1"])
def add_secret(h, name, days):
    application = find_client(h, name)
    require(len(h.model.live_secrets(application)) < MAX_SECRETS)
    h.add_secret(application, int(days.removeprefix("days=")))


@step(10, applications, POSITIONS)
def revoke_secret(h, name, position):
    application = find_client(h, name)
    secret = require(application.secrets)[POSITIONS[position]]
    path = f"{SITE}/applications/{h.ids[application]}"
    listed = [key["id"] for key in h.portal.ask(application.owner, "GET", path)["keys"] if key["kind"] == "secret"]
    if len(listed) != len(application.secrets):
        raise Failure("wrong secrets", f"the page of {name} lists {listed}")
    h.portal.send(application.owner, "DELETE", f"{path}/keys/{listed[POSITIONS[position]]}")
    h.model.revoke_secret(application, secret)


@step(6, applications)
def issue_with_oldest_secret(h, name):
    application = find_client(h, name)
    issue(h, application, "token", DAY, secret=require(h.model.live_secrets(application))[0])


@step(6, applications)
def issue_without_secret(h, name):
    issue(h, find_client(h, name), "token", DAY, sends_secret=False)


# ---- passwords ----


def administrator_secret(h):
    return h.installation.get("Secret", PORTAL, "wso2apim-admin")["data"]


def personal_token_ids(h, person):
    return set(re.findall(r'name="id" value="([^"]+)"', h.portal.send(person, "GET", "/auth/token")[1]))


@step(3, [*PEOPLE, BUILT_IN_USER])
def log_in(h, user):
    """A program gets a token for the REST API, with the administrator's password or a new personal token."""
    require(h.model.entries and user not in h.model.suspended)
    if user == BUILT_IN_USER:
        h.logins.add(user, base64.b64decode(administrator_secret(h)["password"]).decode())
        return
    earlier = personal_token_ids(h, user)
    _, page = h.portal.send(user, "POST", "/auth/token", form={"name": "script", "days": "1"})
    (token_id,) = personal_token_ids(h, user) - earlier
    h.logins.add(user, re.search(r'id="token">([^<]+)', page)[1], token_id)


@step(10, PEOPLE, ["by=owner", "by=kubectl"])
def revoke_personal_token(h, person, by):
    """The owner revokes their oldest token, and an administrator deletes all of them."""
    logins = require(h.logins.of(person))
    if by == "by=owner":
        logins = logins[:1]
        h.portal.send(person, "POST", "/auth/token/revoke", form={"id": logins[0].password_id}, expect=(303,))
    else:
        h.installation.delete("ConfigMap", PORTAL, f"portal-tokens-{hashlib.sha256(person.encode()).hexdigest()[:32]}")
    for login in logins:
        login.is_ended = True


@step(6, ["at=once", "after=emptying"])
def change_password(h, how):
    def store(password):
        data = administrator_secret(h) | {"password": base64.b64encode(password.encode()).decode()}
        h.cluster.apply("Secret", PORTAL, "wso2apim-admin", data=data)

    require(h.installation.has_simulated_clock)
    for login in require(h.logins.of(BUILT_IN_USER)):
        login.is_ended = True
    if how == "after=emptying":
        store("")
        h.logins.compare()
    store(f"the password of step {len(h.steps):020}")
    h.cluster.update_logins()
    for api in h.model.manifests:
        h.cluster.roll_out(api)


# ---- Securities ----


@contextmanager
def incident(h, api):
    """Makes an API invalid, lets the caller change its Security, compares the calls, and undoes both."""
    require(h.installation.has_simulated_clock and h.kept_credentials())
    require(OWN_ISSUER in require(h.model.manifests.get(api)).securities)
    namespace, name = api.split("/")
    spec = h.installation.get("API", namespace, name)["spec"]
    h.cluster.apply("API", namespace, name, spec=spec | {"operations": [{"match": "typo", "open": True}]})
    h.cluster.refresh(api)
    yield namespace, OWN_ISSUER
    for other in h.model.manifests:
        h.cluster.refresh(other)
    h.results = {}
    h.compare_gateways([])
    h.model.withdrawn, h.model.deleted_securities = {}, set()
    h.cluster.apply_security(namespace, OWN_ISSUER, denied=[])
    h.cluster.apply("API", namespace, name, spec=spec)
    for other in h.model.manifests:
        h.cluster.roll_out(other)


@step(8, apis, PEOPLE)
def narrow_claims(h, api, person):
    """The Security lists the clients of all applications but one."""
    removed = find_application(h, person)
    with incident(h, api) as security:
        clients = [client for application, client in h.client_ids.items() if application is not removed]
        h.model.withdrawn[security] = [removed]
        h.cluster.apply_security(*security, denied=[], claims={"client_id": clients})


@step(4, apis)
def replace_audience(h, api):
    with incident(h, api) as security:
        h.model.withdrawn[security] = list(h.client_ids)
        h.cluster.apply_security(*security, denied=[], audience="another")


@step(6, apis, ["lists=kept", "lists=deleted"])
def delete_security(h, api, lists):
    with incident(h, api) as (namespace, name):
        h.model.deleted_securities.add((namespace, name))
        h.installation.delete("Security", namespace, name)
        h.installation.delete("Secret", namespace, f"{name}-security")
        if lists == "lists=deleted":
            h.installation.delete("Secret", namespace, f"{api.split('/')[1]}-deny-lists")

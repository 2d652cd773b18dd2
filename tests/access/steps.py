"""The steps of a history. Each is a line of words: the name of a function below, and its arguments.

A step first checks that it is possible, and then changes both the product and the model.
"""

import hashlib
from dataclasses import replace

from cluster import DEFAULT_SECURITY, PLANS, PORTAL, SYSTEM, Failure, audience_fields, group_name
from history import DAY, PEOPLE, label
from model import ADMINISTRATOR, NOBODY, PUBLISHER, TEAM_PUBLISHER, UNLISTED, UNNAMED, Document, Image, Manifest
from portal import PUBLISHING, SITE, STORE

APIS = ["staging/hr", "prod/hr", "prod/canteen"]
TITLES = ["payroll", "payroll", "menu", "leave"]
VERSIONS = ["v1", "v1", "v1", "v2", "v2", "v3"]
PATHS = ["/a", "/a", "/b", "/c"]
ADMINS = ["admins=all", "admins=all", "admins=unlisted", "admins=unlisted", "admins=hr", "admins=sales"]
AUDIENCES = ["public", "signedIn", "signedIn", "hr", "sales"]
APPROVALS = ["approval=no", "approval=no", "approval=yes"]
KEEPS = ["keep=default", "keep=default", "keep=true", "keep=false"]
STATES = ["PUBLISHED", "PUBLISHED", "PUBLISHED", "DEPRECATED", "CREATED", "BLOCKED", "RETIRED"]
SECURITIES = {
    "jwt": (DEFAULT_SECURITY, "keys"),
    "introspection": ("introspection", "keys"),
    "soap": ("soap", "keys"),
    "jwt+introspection": (DEFAULT_SECURITY, "introspection", "keys"),
    "unsubscribed": ("unsubscribed", "keys"),  # trusts the portal, without validateSubscription
}
ACTIONS = {  # the states in which each is allowed, and its result
    "Block": (["PUBLISHED"], "BLOCKED"),
    "Re-Publish": (["BLOCKED", "DEPRECATED", "RETIRED"], "PUBLISHED"),
    "Deprecate": (["PUBLISHED", "BLOCKED"], "DEPRECATED"),
    "Retire": (["DEPRECATED"], "RETIRED"),
    "Demote_to_Created": (["PUBLISHED"], "CREATED"),
    "Publish": (["CREATED"], "PUBLISHED"),
}
SHORT_LIFETIME = 210  # it ends between two steps, so the next one falls into the clock skew
OFFLINE = "offline "  # before one of the EDITS: the portal is down during the step
EDITS = {
    "add-document",
    "remove-document",
    "replace-document",
    "retitle",
    "release",
    "move",
    "declare",
    "declare-state",
    "declare-and-undo",
    "reuse-name",
    "reuse-title",
}
TEAM = "team "  # before one of the DECISIONS: the publisher of one namespace takes the step
DECISIONS = {"override", "change-state", "approve", "block", "change-plan"}

STEPS = {}


class Impossible(Exception):
    """The step does not apply to the present state, and has changed nothing."""


def require(value):
    if not value:
        raise Impossible
    return value


def step(weight, *choices):
    """Registers a step. Each choice lists the values of an argument, or is a function that takes them from the model."""

    def register(function):
        STEPS[function.__name__.replace("_", "-")] = function
        function.weight, function.choices = weight, choices
        return function

    return register


def invent(model, random, names):
    name = random.choices(names, [STEPS[name].weight for name in names])[0]
    values = [choice(model) if callable(choice) else list(choice) for choice in STEPS[name].choices]
    prefix = OFFLINE if name in EDITS and random.random() < 0.25 else ""
    if name in DECISIONS and random.random() < 0.5:
        prefix = TEAM
    return prefix + " ".join([name, *(random.choice(require(options)) for options in values)])


def take(h, line):
    name, *arguments = line.removeprefix(OFFLINE).removeprefix(TEAM).split()
    h.publisher = TEAM_PUBLISHER if line.startswith(TEAM) else PUBLISHER
    h.is_portal_down = line.startswith(OFFLINE)
    h.steps.append(line)
    try:
        STEPS[name](h, *arguments)
    except Impossible:
        h.steps.pop()
        raise
    h.counts[f"step: {name}"] += 1
    if h.is_portal_down:
        h.counts["step: offline"] += 1
        h.installation.restart_portal()
    h.compare(name)


def apis(model):
    return list(model.manifests)


def documents(model):
    return [label(entry) for entry in model.running()]


def entries(model):
    return [label(entry) for entry in model.entries]


def imports(model):
    return [label(entry) for entry in model.entries if not entry.api]


def applications(model):
    return list(model.applications)


def suspended_applications(model):
    return [name for name, application in model.applications.items() if application.owner in model.suspended]


def subscriptions(model):
    return [
        f"{name} {label(s.entry)}"
        for name, application in model.applications.items()
        for s in application.subscriptions
    ]


def former_subscriptions(model):
    return [
        f"{name} {label(entry)}"
        for name, application in model.applications.items()
        for key in application.credentials
        for entry in key.spared
    ]


def find_entry(h, word):
    """A removed document may share its base path with a running one, which is then preferred."""
    return require(next((entry for entry in h.model.running() + h.model.entries if label(entry) == word), None))


def find_listed(h, word):
    entry = find_entry(h, word)
    require(entry.is_listed)
    return entry


def find_application(h, name):
    return require(h.model.applications.get(name))


def find_subscription(h, name, word):
    application = find_application(h, name)
    return application, require(next((s for s in application.subscriptions if label(s.entry) == word), None))


# ---- teams and their manifests ----


def apply(h, api, manifest):
    if manifest.scope_group:
        manifest = replace(
            manifest, documents=tuple(replace(d, admins=manifest.scope_group) for d in manifest.documents)
        )
    require(manifest != h.model.manifests.get(api) and manifest.documents)
    require(
        len({d.path for d in manifest.documents})
        == len({d.name for d in manifest.documents})
        == len(manifest.documents)
    )
    if h.is_portal_down:
        h.installation.stop_portal()
    expect_served(h, api, manifest)
    deploy_image(h, api, manifest)


def expect_served(h, api, manifest):
    h.promises.record_edit(api, h.model.manifests.get(api) or h.deleted.get(api, manifest), manifest)
    h.served |= {(api, d.path, d.title) for d in manifest.documents}
    h.model.deploy(api, manifest)


def deploy_image(h, api, manifest):
    h.cluster.deploy(api, manifest)
    image = h.images.setdefault((api, h.cluster.history(api)[0]), Image(manifest, {}))
    image.manifest = manifest
    image.remember(manifest.scope_groups)


def edit_manifest(h, api, **fields):
    apply(h, api, replace(require(h.model.manifests.get(api)), **fields))


def documents_of(h, api):
    return require(h.model.manifests.get(api)).documents


def edit_document(h, word, **fields):
    entry = find_entry(h, word)
    edit_manifest(
        h,
        entry.api,
        documents=tuple(replace(d, **fields) if d == entry.document else d for d in documents_of(h, entry.api)),
    )


def introduce(h, api, kept, document):
    """Serves a document beside others. It is certainly new unless the API has served it before."""
    is_new = (api, document.path, document.title) not in h.served
    edit_manifest(h, api, documents=(*kept, document))
    if is_new:
        h.promises.newcomer = api, h.cluster.base_path(api, document)


@step(12, APIS, TITLES, VERSIONS, PATHS, ADMINS, SECURITIES, AUDIENCES, APPROVALS)
def deploy(h, api, title, version, path, admins, securities, audience, approval):
    require(api not in h.model.manifests)
    document = Document(title, version, path, admins.removeprefix("admins="))
    apply(h, api, Manifest((document,), SECURITIES[securities], audience, approval == "approval=yes"))


@step(4, apis, APIS)
def promote(h, source, target):
    manifest = require(h.model.manifests.get(source))
    apply(h, target, replace(h.model.manifests.get(target, manifest), documents=manifest.documents))


@step(4, apis)
def delete(h, api):
    h.deleted[api] = require(h.model.manifests.get(api))
    h.images = {key: image for key, image in h.images.items() if key[0] != api}
    h.model.delete(api)
    h.cluster.delete(api)


@step(25, APIS)
def recreate(h, api):
    require(api not in h.model.manifests)
    apply(h, api, require(h.deleted.get(api)))


@step(10, apis, AUDIENCES, APPROVALS)
def reuse_title(h, api, audience, approval):
    """Deletes an API, and gives its name and titles to one for other people."""
    old = require(h.model.manifests.get(api))
    new = replace(old, audience=audience, approval=approval == "approval=yes")
    require(new != old)
    if h.is_portal_down:
        h.installation.stop_portal()
    delete(h, api)
    apply(h, api, new)


@step(8, apis, TITLES, VERSIONS, PATHS)
def reuse_name(h, api, title, version, path):
    """Deletes an API, and gives its name to one with a title that it has never had."""
    manifest, document = require(h.model.manifests.get(api)), Document(title, version, path)
    require(not any(served[0] == api and title in served for served in h.served))
    if h.is_portal_down:
        h.installation.stop_portal()
    delete(h, api)
    apply(h, api, replace(manifest, documents=(document,)))
    h.promises.newcomer = api, h.cluster.base_path(api, document)


@step(14, apis, TITLES, VERSIONS, PATHS, ADMINS)
def add_document(h, api, title, version, path, admins):
    introduce(h, api, documents_of(h, api), Document(title, version, path, admins.removeprefix("admins=")))


@step(50, documents, VERSIONS, PATHS)
def replace_document(h, word, version, path):
    """Replaces a document with a version of another one, as when [v1, v2] becomes [v2, v3]."""
    entry = find_entry(h, word)
    kept = require([d for d in documents_of(h, entry.api) if d != entry.document])
    document = replace(kept[0], version=version, path=path)
    require(path != entry.document.path and document.name != entry.document.name)
    introduce(h, entry.api, kept, document)


@step(10, documents)
def remove_document(h, word):
    entry = find_entry(h, word)
    edit_manifest(h, entry.api, documents=tuple(d for d in documents_of(h, entry.api) if d != entry.document))


@step(10, apis)
def reorder(h, api):
    edit_manifest(h, api, documents=documents_of(h, api)[::-1])


@step(4, documents, TITLES)
def retitle(h, word, title):
    edit_document(h, word, title=title)


@step(10, documents, VERSIONS)
def release(h, word, version):
    edit_document(h, word, version=version)


@step(3, documents, PATHS, VERSIONS)
def move(h, word, path, version):
    edit_document(h, word, path=path, version=version)


@step(2, documents, ADMINS)
def restrict_scope(h, word, admins):
    edit_document(h, word, admins=admins.removeprefix("admins="))


@step(4, apis, ADMINS)
def declare_scope(h, api, admins):
    group = admins.removeprefix("admins=")
    edit_manifest(
        h,
        api,
        scope_group=None if group == UNLISTED else group,
        documents=tuple(replace(d, admins=group) for d in documents_of(h, api)),
    )


@step(6, apis, ["admin", "root", "root"], ADMINS)
def rename_scope(h, api, scope, admins):
    """A release renames the scope, and its entry in scopeGroups."""
    group = admins.removeprefix("admins=")
    edit_manifest(
        h,
        api,
        scope_group=None if group == UNLISTED else group,
        documents=tuple(replace(d, scope=scope, admins=group) for d in documents_of(h, api)),
    )


@step(16, apis, ["1", "1", "2"])
def roll_back(h, api, position):
    """The next edit of the manifest ends the rollback, and starts from the documents that are served."""
    require(api in h.model.manifests)
    digests = h.cluster.history(api)
    digest = require(digests[int(position) :])[0]
    newest, image = h.images[api, digests[0]].manifest, h.images[api, digest]
    served = image.roll_back(newest)
    expect_served(h, api, served)
    h.cluster.roll_back(api, newest, digest, image.manifest)


@step(10, apis)
def end_rollback(h, api):
    require(api in h.model.manifests)
    apply(h, api, h.images[api, h.cluster.history(api)[0]].manifest)


@step(5, apis, AUDIENCES, APPROVALS)
def declare(h, api, audience, approval):
    edit_manifest(h, api, audience=audience, approval=approval == "approval=yes")


@step(8, apis, STATES)
def declare_state(h, api, state):
    edit_manifest(h, api, state=state)


@step(3, apis, STATES, AUDIENCES, APPROVALS)
def declare_and_undo(h, api, state, audience, approval):
    manifest = require(h.model.manifests.get(api))
    edit_manifest(h, api, state=state, audience=audience, approval=approval == "approval=yes")
    apply(h, api, manifest)


@step(1, apis, SECURITIES)
def secure(h, api, securities):
    edit_manifest(h, api, securities=SECURITIES[securities])


@step(6, apis, [DEFAULT_SECURITY, "introspection", "soap", "keys"], [*PEOPLE, "nobody"])
def deny(h, api, security, person):
    require(security in require(h.model.manifests.get(api)).securities)
    namespace = SYSTEM if security == DEFAULT_SECURITY else api.split("/")[0]
    application = h.model.applications.get(person)
    require(h.model.denied.get((namespace, security)) is not application)
    h.model.denied[namespace, security] = application
    h.cluster.apply_security(namespace, security, [h.client_ids[application]] if application else [])
    for other in h.model.manifests:
        h.cluster.roll_out(other)


# ---- the publisher ----


def decide(h, entry, *request, **query):
    """Sends a publisher's request, and returns whether it must have had an effect."""
    is_allowed = h.model.publishes(h.publisher, entry)
    h.portal.ask(h.publisher, *request, expect=(200,) if is_allowed else (403, 404), **query)
    return is_allowed


@step(6, TITLES, VERSIONS, [*AUDIENCES, UNNAMED], PATHS)
def import_api(h, title, version, audience, path="/a"):
    document = Document(title, version, h.cluster.base_path("prod/hr", Document(title, version, path)))
    require(all(e.api or (e.document.path, e.document.version) != (document.path, version) for e in h.model.entries))
    require(all(e.is_running for e in h.model.entries if e.is_listed and e.document.name == document.name))
    may_exist = any(e.has_project for e in h.model.namesakes(document))
    fields = {"name": title, "version": version, "context": document.path}
    if audience != UNNAMED:
        fields["visibility"] = {"public": "PUBLIC", "signedIn": "PRIVATE"}.get(audience, "RESTRICTED")
        fields["visibleRoles"] = audience_fields(audience)["roles"]
    created = h.portal.ask(PUBLISHER, "POST", f"{PUBLISHING}/apis", fields, expect=(201, 409) if may_exist else (201,))
    require("id" in created)
    entry = h.model.add_import(document, audience)
    if not entry.api:
        h.ids[entry] = created["id"]
        h.portal.ask(PUBLISHER, "POST", f"{PUBLISHING}/apis/change-lifecycle", apiId=created["id"], action="Publish")


@step(2, documents)
def describe(h, word):
    entry = find_listed(h, word)
    h.model.describe(entry)
    h.portal.ask(PUBLISHER, "PUT", f"{PUBLISHING}/apis/{h.ids[entry]}", {"description": "edited"})


@step(2, imports)
def delete_import(h, word):
    entry = find_entry(h, word)
    for action in ("Publish", "Deprecate", "Retire"):
        if entry.state in ACTIONS[action][0]:
            change_state(h, word, action)
    h.model.delete_import(entry)
    h.portal.ask(PUBLISHER, "DELETE", f"{PUBLISHING}/apis/{h.ids[entry]}")


@step(10, imports, documents)
def join(h, import_word, word):
    imported, entry = find_entry(h, import_word), find_entry(h, word)
    require(entry.is_running and not entry.has_project and imported.setting("audience") != NOBODY)
    h.model.join(imported, entry)
    h.portal.ask(PUBLISHER, "PUT", f"{SITE}/apis/{h.ids[imported]}/join", {"api": h.ids[entry]})


@step(12, documents)
def undo_join(h, word):
    entry = find_entry(h, word)
    require(entry.is_running and entry.imported)
    listed_id = h.ids.pop(entry) if entry.has_id_of_import else h.ids[entry]
    h.model.undo_join(entry)
    h.portal.ask(PUBLISHER, "DELETE", f"{SITE}/apis/{listed_id}/join")


@step(5, entries, AUDIENCES, APPROVALS)
def override(h, word, audience, approval):
    entry = find_entry(h, word)
    require(entry.is_running or not entry.api)
    settings = {"audience": audience_fields(audience), "approval": approval == "approval=yes"}
    if decide(h, entry, "PATCH", f"{SITE}/apis/{h.ids[entry]}/settings", settings):
        entry.override("audience", audience)
        entry.override("approval", settings["approval"])


@step(20, entries, [*ACTIONS, "Re-Publish", "Retire"])
def change_state(h, word, action):
    entry = find_entry(h, word)
    allowed_in, result = ACTIONS[action]
    require(entry.state in allowed_in and (entry.is_running or not entry.api))
    if decide(
        h, entry, "POST", f"{PUBLISHING}/apis/change-lifecycle", apiId=h.ids[entry], action=action.replace("_", " ")
    ):
        entry.override("state", result)


@step(12, subscriptions)
def approve(h, name, word):
    application, subscription = find_subscription(h, name, word)
    require(subscription.status != "active")
    if decide(
        h,
        subscription.entry,
        "POST",
        f"{PUBLISHING}/subscriptions/unblock-subscription",
        subscriptionId=h.ids[subscription],
    ):
        h.model.approve(application, subscription)


@step(12, subscriptions)
def block(h, name, word):
    application, subscription = find_subscription(h, name, word)
    require(h.publisher == PUBLISHER or subscription.entry.is_running)  # the image of a deleted API is unknown
    if decide(
        h,
        subscription.entry,
        "POST",
        f"{PUBLISHING}/subscriptions/block-subscription",
        subscriptionId=h.ids[subscription],
    ):
        h.model.block(application, subscription, h.publisher)


@step(6, subscriptions, PLANS)
def change_plan(h, name, word, plan):
    _, subscription = find_subscription(h, name, word)
    require(subscription.entry.is_running)
    if decide(
        h,
        subscription.entry,
        "POST",
        f"{PUBLISHING}/subscriptions/change-business-plan",
        subscriptionId=h.ids[subscription],
        throttlingPolicy=plan,
    ):
        subscription.plan = plan


@step(3, [*PEOPLE, TEAM_PUBLISHER])
def suspend(h, person):
    require((person == TEAM_PUBLISHER or h.model.applications[person].credentials) and person not in h.model.suspended)
    h.model.suspended.add(person)
    h.promises.suspended.add(person)
    h.portal.ask(PUBLISHER, "POST", f"{SITE}/customers/suspend", {"owner": person, "reason": "unpaid"})
    h.portal.send(person, "POST", "/auth/token", form={"name": "script", "days": "366"}, expect=(403,))


@step(20, [*PEOPLE, TEAM_PUBLISHER])
def resume(h, person):
    require(person in h.model.suspended)
    h.model.suspended.remove(person)
    h.promises.suspended.remove(person)
    h.portal.ask(PUBLISHER, "POST", f"{SITE}/customers/resume", {"owner": person})


# ---- subscribers ----


@step(4, PEOPLE)
def add_application(h, person):
    require(
        h.model.applications[person].subscriptions
        and f"{person}2" not in h.model.applications
        and person not in h.model.suspended
    )
    h.create_application(f"{person}2")


@step(4, applications, ["by=owner", "by=kubectl"])
def delete_application(h, name, by="by=owner"):
    """The first owner creates another application of the same name, and keeps trying the old credentials."""
    application = find_application(h, name)
    require(application.subscriptions and not {name, application.owner} & h.model.suspended)
    h.model.delete_application(application)
    if by == "by=kubectl":
        h.installation.delete("PortalApplication", PORTAL, h.ids[application])
    else:
        h.portal.ask(application.owner, "DELETE", f"{STORE}/applications/{h.ids[application]}")
    h.promises.revoked |= {h.callers[credential] for credential in application.credentials}
    h.create_application(name)
    h.model.applications[name].credentials = application.credentials[-2:]


@step(5, applications, PEOPLE, KEEPS)
def transfer(h, name, person, keep):
    application, keeps = find_application(h, name), keep.removeprefix("keep=")
    require(application.credentials and person not in h.model.suspended)
    secrets = application.secrets
    h.sign_in(ADMINISTRATOR, ["admins"])
    query = {"owner": person} | ({} if keeps == "default" else {"keepCredentials": keeps})
    path = f"/api/am/admin/v0.16/applications/{h.ids[application]}/change-owner"
    if keeps == "default" and h.model.transfer_must_choose(application, person):
        h.portal.ask(ADMINISTRATOR, "POST", path, expect=(409,), **query)
        return
    response = h.portal.ask(ADMINISTRATOR, "POST", path, **query)
    is_revoked = h.model.transfer(application, person, {"true": True, "false": False}.get(keeps))
    for credential in application.credentials:
        h.callers[credential].owner = person
    if is_revoked:
        h.promises.revoked |= {h.callers[credential] for credential in application.credentials}
        for secret in secrets:
            form = {"grant_type": "client_credentials", **h.client(application, secret)}
            h.portal.send(None, "POST", "/oauth2/token", form=form, expect=(401,))
        h.add_secret(application)
    if response.get("credentialsRevoked", False) != is_revoked:
        raise Failure("wrong report", f"the transfer responds with {response}")


@step(30, suspended_applications, PEOPLE, KEEPS)
def hand_over(h, name, person, keeps):
    """An administrator gives a suspended person's application to a colleague."""
    require(find_application(h, name).owner in h.model.suspended)
    transfer(h, name, person, keeps)


@step(40, applications, entries)
def subscribe(h, name, word):
    """People also try the IDs of APIs that they may not see."""
    application, entry = find_application(h, name), find_entry(h, word)
    require(not application.subscription(entry))
    subscription = h.model.subscribe(application, entry)
    fields = {"applicationId": h.ids[application], "apiId": h.ids[entry]}
    refusals = (403,) if application.owner in h.model.suspended else (404, 400)
    response = h.portal.ask(
        application.owner, "POST", f"{STORE}/subscriptions", fields, expect=(201,) if subscription else refusals
    )
    if subscription:
        h.ids[subscription] = response["subscriptionId"]


@step(14, subscriptions)
def unsubscribe(h, name, word):
    application, subscription = find_subscription(h, name, word)
    is_allowed = subscription.status != "blocked" and application.owner not in h.model.suspended
    if is_allowed:
        h.model.leave(application, subscription)
    h.portal.ask(
        application.owner,
        "DELETE",
        f"{STORE}/subscriptions/{h.ids[subscription]}",
        expect=(200,) if is_allowed else (403,),
    )


@step(30, subscriptions, entries)
def migrate(h, name, old, new):
    """Subscribes to another API, gets a key for both, and leaves the first."""
    application, subscription = find_subscription(h, name, old)
    require(
        subscription in h.model.usable_subscriptions(application, None) and application.owner not in h.model.suspended
    )
    require(h.model.may_subscribe(application.owner, find_entry(h, new)))
    subscribe(h, name, new)
    issue(h, application, "key", DAY)
    unsubscribe(h, name, old)


@step(40, former_subscriptions)
def subscribe_again(h, name, word):
    subscribe(h, name, word)


def issue(h, application, kind, lifetime, only=None, secret=None, sends_secret=True):
    kind = application.token_kind if kind == "token" else kind
    credential = h.model.credential(application, kind, lifetime, only, secret)
    require(credential.covers and application.owner not in h.model.suspended)
    h.issue(credential, sends_secret)
    h.keep(credential)


@step(8, applications, ["token", "key"])
def issue_short_lived(h, name, kind):
    require(h.installation.has_simulated_clock)
    issue(h, find_application(h, name), kind, SHORT_LIFETIME)


@step(3, subscriptions, ["token", "key"])
def issue_for_one_api(h, name, word, kind):
    application, subscription = find_subscription(h, name, word)
    issue(h, application, kind, DAY, subscription.entry)


@step(8, applications, ["token", "key"])
def revoke(h, name, kind):
    """Revokes the application's newest credential of that kind."""
    application = find_application(h, name)
    credential = require(
        [c for c in application.credentials if (c.kind == "key") == (kind == "key") and not c.is_revoked]
    )[-1]
    secrets = h.model.live_secrets(application)
    require(secrets or kind == "key")
    credential.is_revoked = True
    h.promises.revoked.add(h.callers[credential])
    if kind == "key":
        h.portal.ask(
            application.owner,
            "POST",
            f"{STORE}/applications/{h.ids[application]}/api-keys/PRODUCTION/revoke",
            {"apikey": h.texts[credential]},
        )
    else:
        form = {"token": h.texts[credential], **h.client(application, secrets[-1])}
        h.portal.ask(None, "POST", "/oauth2/revoke", form=form)


@step(4, PEOPLE, ["groups=staff", "groups=hr", "groups=sales", "groups=hr,sales"])
def sign_in(h, person, groups):
    require(h.model.entries)
    h.sign_in(person, groups.removeprefix("groups=").split(","))


@step(3, [*PEOPLE, TEAM_PUBLISHER], ["groups=staff", "groups=hr", "groups=team"])
def sign_in_elsewhere(h, person, groups):
    """The person goes on using the session from before."""
    cookies = h.portal.cookies[person]
    require(person == TEAM_PUBLISHER or groups != "groups=team")
    sign_in(h, person, groups)
    h.portal.cookies[person] = cookies


@step(6, PEOPLE, ["team", "publishers", "admins"])
def publish_briefly(h, person, group):
    """The person's applications get new tokens while the person is in that group."""
    groups = h.model.groups[person]
    require(any(entry.document.admins == UNLISTED for entry in h.model.running()))
    h.sign_in(person, [*groups, group])
    h.compare("sign-in")
    h.sign_in(person, groups)


@step(2, PEOPLE)
def sign_out(h, person):
    """A copy of the session's cookie is refused, while the person's other session goes on."""
    require(h.model.entries)
    other = h.portal.cookies[person]
    h.sign_in(person, h.model.groups[person])
    h.portal.send(person, "GET", "/auth/logout")
    h.portal.send(person, "GET", "/auth/me", expect=(401,))
    h.portal.cookies[person] = other
    h.portal.send(person, "GET", "/auth/me")


def record_name(person):
    return f"portal-user-{hashlib.sha256(person.encode()).hexdigest()[:32]}"


@step(2, [*PEOPLE, TEAM_PUBLISHER])
def empty_groups(h, person):
    require(h.model.entries and h.model.groups[person])
    h.model.groups[person] = []
    data = h.installation.get("ConfigMap", PORTAL, record_name(person))["data"]
    h.cluster.apply("ConfigMap", PORTAL, record_name(person), data=data | {"groups": "[]"})


@step(2, PEOPLE)
def delete_record(h, person):
    """The person's application gets a token while there is no record. Then the person signs in again."""
    application, groups = h.model.applications[person], h.model.groups[person]
    require(
        h.model.usable_subscriptions(application, None)
        and application.owner == person
        and person not in h.model.suspended
        and h.model.live_secrets(application)  # or else the token needs a session
    )
    h.model.groups[person] = []
    h.model.revoke_lost_scopes()
    h.installation.delete("ConfigMap", PORTAL, record_name(person))
    h.installation.eventually(lambda: h.portal.send(person, "GET", "/auth/me", expect=(401,)))
    issue(h, application, "token", DAY)
    h.sign_in(person, groups)


# ---- the installation ----


@step(4, ["all", "hr", "sales", "nobody"])
def give_unlisted_scopes(h, group):
    require(h.model.entries and group != h.model.unlisted_scope_group)
    h.model.unlisted_scope_group = group
    h.cluster.apply_people(unlistedScopeGroups=group_name(group))


def forget_key(h, application):
    """Issues a key, and restores the application as it was before."""
    backup = h.installation.get("PortalApplication", PORTAL, h.ids[application])
    issue(h, application, "key", DAY)
    application.credentials[-1].is_forgotten = True
    h.cluster.apply("PortalApplication", PORTAL, h.ids[application], spec=backup["spec"])


@step(3, applications)
def restore_and_delete(h, name):
    forget_key(h, find_application(h, name))
    delete_application(h, name)


@step(3, subscriptions)
def restore_and_block(h, name, word):
    forget_key(h, find_subscription(h, name, word)[0])
    block(h, name, word)


@step(2)
def restart_portal(h):
    require(h.model.entries)
    h.installation.restart_portal()


@step(1, ["1", "70"])
def wait_minutes(h, minutes):
    require(h.installation.has_simulated_clock and h.callers and h.model.now < 4 * 3600)  # sessions last eight hours
    h.wait(60 * (int(minutes) - 1))

"""Builds the table's operations and calls, and compares a real gateway with the model."""

import collections
import functools
import http.client
import itertools
import json
import ssl

from support.authorization import Service
from support.compiled import compile_documents
from support.portal import API, Portal
from support.shared import SharedPod
from support.twins import other_pem
from support.world import PATIENCE, free_port, running, wait

from . import issuers
from .model import (
    CLOSED_MODES,
    COMMON_KINDS,
    KEY_SECURITIES,
    OPAQUE_KINDS,
    PEOPLE,
    SECURITIES,
    Credential,
    Operation,
    admits,
)

# The extensions of an operation. Those with the prefix x-apim- are what the rules of an API set.
GUARDS = {
    "none": {},
    "document-scope": {},
    "x-scope": {"x-scope": "admin"},
    "rule-scope": {"x-apim-scopes": ["admin"]},
    "subject": {"x-apim-claims": {"sub": [person for person in PEOPLE if person != "stranger"]}},
    "role": {"x-apim-claims": {"role": ["boss"]}},
    "hidden": {"x-apim-hidden": True},
}
# The extensions at the root of a document. Each mode is a version of the API.
MODES = {
    "plain": {},
    "guests": {},
    "certificate-too": {"x-wso2-mutual-ssl": "mandatory"},
    "certificate-suffices": {"x-wso2-mutual-ssl": "mandatory", "x-wso2-application-security": {"optional": True}},
    "other-addresses": {"x-apim-source-ranges": {"allow": ["192.0.2.0/24"]}},
    "service-denies": {"x-apim-authorization": {"url": "@SERVICE@", "timeoutMs": 60000}},
    "signed-in": {"x-apim-authorization": {"url": "@SERVICE@", "timeoutMs": 60000, "protocol": "forward"}},
    "not-signed-in": {"x-apim-authorization": {"url": "@SERVICE@unknown", "timeoutMs": 60000, "protocol": "forward"}},
}
MODES |= {
    "session": MODES["signed-in"],
    "no-session": MODES["not-signed-in"],
    "no-service": {},
    "service-skipped": MODES["not-signed-in"],
    "opa-not-skipped": MODES["service-denies"],
}
# The extensions that a mode adds to each operation.
MODE_RULES = {"guests": {"x-wso2-disable-security": True, "x-apim-identify-callers": True}}
MODE_RULES |= dict.fromkeys(["session", "no-session", "no-service"], {"x-apim-sign-in": True})
MODE_RULES |= dict.fromkeys(["service-skipped", "opa-not-skipped"], {"x-apim-sign-in": False})
SCHEMES = {
    "jobs": {"type": "apiKey", "in": "cookie", "name": "job"},
    "keys": {"type": "apiKey", "in": "header", "name": "api_key"},
}


def operation_is_crossed(operation):
    if operation.mode in CLOSED_MODES:
        return operation.guard == "none"
    if operation.mode == "session":  # the compiler refuses scopes and claims
        return operation.guard in ("none", "hidden")
    # The compiler refuses claims on an open operation, and refuses or drops issued keys where a rule needs scopes.
    if operation.mode == "guests" and "x-apim-claims" in GUARDS[operation.guard]:
        return False
    return operation.guard != "rule-scope" or ("keys",) not in operation.alternatives


def operations_list():
    pairs = list(itertools.combinations(SECURITIES, 2))
    lists = [((security,),) for security in SECURITIES]
    lists += [((first,), (second,)) for first, second in pairs]
    lists += [(pair,) for pair in pairs if pair[1] in KEY_SECURITIES]
    return list(filter(operation_is_crossed, itertools.starmap(Operation, itertools.product(MODES, GUARDS, lists))))


def credential_sets(operation, kinds):
    """Yields no credential, each one alone, and each one beside a faultless one of the operation's other Security."""
    kinds = [kind for kind in kinds if kind.security in operation.securities]
    yield ()
    for kind, person in itertools.product(kinds, ["ann"] if operation.guard == "hidden" else PEOPLE):
        yield (Credential(kind, person),)
        for other in kinds:
            if other.security != kind.security and (other.is_key or kind.is_key):
                yield Credential(kind, person), Credential(other, "ann")


def document_text(mode, operations, prefix):
    paths = {}
    for operation in operations:
        scopes = ["admin"] if operation.guard == "document-scope" else []
        security = [dict.fromkeys(alternative, scopes) for alternative in operation.alternatives]
        paths[operation.path] = {"get": {"security": security} | GUARDS[operation.guard] | MODE_RULES.get(mode, {})}
    return json.dumps(
        {
            "openapi": "3.0.0",
            "info": {"title": issuers.TITLE, "version": mode},
            "x-wso2-basePath": f"{prefix}/{mode}",
            "x-wso2-production-endpoints": {"urls": [f"http://127.0.0.1:@BACKEND@{prefix}"]},
            "x-apim-rate-limits": [],
            "components": {"securitySchemes": SCHEMES},
            "paths": paths,
        }
        | MODES[mode]
    )


def securities_of(pem, key_manager_url, needs_subscription=True):
    keys = [{"pem": pem}]
    return [
        {
            "name": "staff",
            "type": "JWT",
            "issuers": [{"issuer": "staff", "keys": keys, "validateSubscription": needs_subscription}],
        },
        {"name": "portal", "type": "JWT", "issuers": [{"issuer": "portal", "keys": keys}]},
        {"name": "opaque", "type": "oauth", "endpoint": key_manager_url},
        {"name": "users", "type": "basic"},
        {"name": "jobs", "type": "apikey", "consumers": True},
        {"name": "keys", "type": "apikey"},
    ]


def documents_of(operations, service, prefix=""):
    service_url = f"http://127.0.0.1:{service.server_address[1]}/"
    return {
        f"{mode}.json": document_text(mode, group, prefix).replace("@SERVICE@", service_url)
        for mode, group in itertools.groupby(operations, lambda operation: operation.mode)
    }


def environment_of(world, portal):
    return API | {
        "GATEWAY_WORKERS": "1",
        "GATEWAY_CLIENT_BUDGET": "0",
        "PORTAL_ISSUER": "portal",
        "PORTAL_KEYS": issuers.portal_keys(world.tokens),
        "PORTAL_LIVE_URL": f"http://127.0.0.1:{portal.server_address[1]}/gateway/live",
    }


def suits_member(operation):
    """A member cannot ask for client certificates."""
    return not operation.mode.startswith("certificate")


def shared_gateway_start(world, operations, key_manager_url, twin_key_manager_url, portal, service):
    """Runs the API beside a twin with the same documents, at which only the forged credentials are valid."""
    operations = list(filter(suits_member, operations))
    pod = SharedPod(world, **environment_of(world, portal))
    pod.add(
        API["API_NAME"],
        documents_of(operations, service),
        {"securities": securities_of(world.tokens.pem, key_manager_url)},
        issuers.security_files(),
    )
    pod.add(
        "twin",
        documents_of(operations, service, "/twin"),
        {"securities": securities_of(other_pem(world), twin_key_manager_url, needs_subscription=False)},
        issuers.twin_security_files(),
    )
    return pod.gateway.start()


def gateway_start(world, operations, key_manager_url, portal, service):
    contract = compile_documents(
        world, documents_of(operations, service), securities_of(world.tokens.pem, key_manager_url)
    )
    gateway = world.gateway(
        contract, GATEWAY_CLIENT_TRUST_DIR=str(world.folder / "trust"), **environment_of(world, portal)
    )
    for name, text in issuers.security_files().items():
        gateway.write_credentials(name, text)
    return gateway.start()


class Client:
    def __init__(self, world, gateway, headers_of):
        self.headers_of, self.connections = headers_of, {}
        for has_certificate in (False, True):
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
            if has_certificate:
                context.load_cert_chain(world.folder / "server.crt", world.folder / "server.key")
            self.connections[has_certificate] = http.client.HTTPSConnection(
                "127.0.0.1", gateway.https, timeout=PATIENCE, context=context
            )

    def result(self, operation, credentials, has_certificate=False, prefix=""):
        """Returns the status, and the body of a refusal or the path at the backend."""
        headers = collections.ChainMap(*map(self.headers_of, credentials))
        connection = self.connections[has_certificate]
        connection.request("GET", f"{prefix}/{operation.mode}{operation.path}", headers=headers)
        response = connection.getresponse()
        body = response.read()
        return response.status, json.loads(body)["target"] if response.status == 200 else body

    def close(self):
        for connection in self.connections.values():
            connection.close()


def twin_statuses(operation, credentials):
    """Returns the statuses that the twin may respond with, or None if the test does not predict them."""
    if (operation.mode, operation.guard, len(operation.securities), len(credentials)) != ("plain", "none", 1, 1):
        return None
    if credentials[0].kind.issuer == "portal":  # the namespace has one portal, and nobody has subscribed to the twin
        return None if credentials[0].person == "forged" else (401, 403)
    return (200,) if credentials[0].person == "forged" else (401, 403)


def disagreements(dedicated, shared, calls, is_blocked, select_shared):
    """Compares the dedicated gateway with the model, and the member with that gateway. The twin gets each call first, to fill its caches."""
    for call in calls:
        operation, credentials, has_certificate = call
        where = f"at /{operation.mode}{operation.path} for {credentials}, {has_certificate=}, {is_blocked=}"
        result = dedicated.result(*call)
        refusals = (404,) if operation.guard == "hidden" else (401, 403)
        if result[0] not in ((200,) if admits(*call, is_blocked) else refusals):
            yield f"{result[0]} {where}"
        expected = twin_statuses(operation, credentials)
        if not suits_member(operation):
            shared.close()  # it would time out during these modes
            continue
        if has_certificate or not (expected or select_shared()):
            continue
        status, _ = shared.result(*call, prefix="/twin")
        if expected and status not in expected:
            yield f"{status} from the twin {where}"
        if (of_member := shared.result(*call)) != result:
            yield f"{of_member} from the member, instead of {result}, {where}"
    dedicated.close()
    shared.close()


def is_faultless(credentials):
    return all(credential.person == "ann" for credential in credentials)


def calls_list(operations, kinds):
    for operation in operations:
        needs_certificate = operation.mode.startswith("certificate")
        for credentials in credential_sets(operation, kinds):
            yield operation, credentials, needs_certificate
            if is_faultless(credentials):
                yield operation, credentials, not needs_certificate


def table_check(world, protocol, select, select_shared):
    """Makes the calls for which select(operation, credentials) is true, and returns the dedicated gateway.

    A call is repeated at a member of a shared gateway if select_shared() is true."""
    operations = operations_list()
    calls = [call for call in calls_list(operations, COMMON_KINDS + OPAQUE_KINDS[protocol]) if select(*call[:2])]
    blocked_calls = [call for call in calls if call[0].guard == "none" and is_faultless(call[1])]
    twin_calls = [call for call in calls if twin_statuses(*call[:2]) == (200,)]  # the block must not affect the twin
    probe = Operation("plain", "none", (("portal",),)), [Credential(COMMON_KINDS[1], "ann")]
    live = [*issuers.LIVE_REVOCATIONS, *issuers.joined_lines(f"/{mode}" for mode in MODES)]
    headers_of = functools.cache(lambda credential: issuers.credential_headers(world.tokens, credential, MODES))
    servers = issuers.KeyManager(MODES), issuers.KeyManager(MODES, is_twin=True), Portal(free_port(), *live), Service()
    with running(*servers) as (key_manager, twin_key_manager, portal, service):
        service.body = {"result": False}
        gateway = gateway_start(world, operations, key_manager.url(protocol), portal, service)
        shared = shared_gateway_start(
            world, operations, key_manager.url(protocol), twin_key_manager.url(protocol), portal, service
        )
        clients = Client(world, gateway, headers_of), Client(world, shared, headers_of)
        wait("the live list", lambda: all(client.result(*probe)[0] == 200 for client in clients))
        wrong = list(disagreements(*clients, calls, False, select_shared))
        portal.lines = [*live, f"api:{issuers.GATEWAY} blocked"]
        wait("the block", lambda: all(client.result(*probe)[0] == 401 for client in clients))
        wrong += disagreements(*clients, blocked_calls + twin_calls, True, select_shared)
    shared.stop()
    wrong += shared.findings()
    report = world.folder / f"wrong-{protocol}.txt"
    report.write_text("\n".join(wrong))
    print(f"# {len(calls) + len(blocked_calls)} calls, and {len(shared.log())} to a member and its twin")
    assert len(wrong) == 0, "\n".join([f"{len(wrong)} calls disagree with the model; see {report}", *wrong[:20]])
    return gateway

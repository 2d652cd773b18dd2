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
from support.world import PATIENCE, free_port, running, wait

from . import issuers
from .model import COMMON_KINDS, KEY_SECURITIES, OPAQUE_KINDS, PEOPLE, SECURITIES, Credential, Operation, admits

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
    "guests": {"x-wso2-disable-security": True},
    "certificate-too": {"x-wso2-mutual-ssl": "mandatory"},
    "certificate-suffices": {"x-wso2-mutual-ssl": "mandatory", "x-wso2-application-security": {"optional": True}},
    "other-addresses": {"x-apim-source-ranges": {"allow": ["192.0.2.0/24"]}},
    "service-denies": {"x-apim-authorization": {"url": "@SERVICE@", "timeoutMs": 60000}},
    "signed-in": {"x-apim-authorization": {"url": "@SERVICE@", "timeoutMs": 60000, "protocol": "forward"}},
    "not-signed-in": {"x-apim-authorization": {"url": "@SERVICE@unknown", "timeoutMs": 60000, "protocol": "forward"}},
}
SCHEMES = {"jobs": {"type": "apiKey", "in": "cookie", "name": "job"}, "keys": {"type": "apiKey", "in": "header", "name": "api_key"}}


def operation_is_crossed(operation):
    if operation.mode in ("other-addresses", "service-denies", "not-signed-in"):
        return operation.guard == "none"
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


def document_text(mode, operations):
    paths = {}
    for operation in operations:
        scopes = ["admin"] if operation.guard == "document-scope" else []
        security = [dict.fromkeys(alternative, scopes) for alternative in operation.alternatives]
        guests = {"x-apim-identify-callers": True} if mode == "guests" else {}
        paths[operation.path] = {"get": {"security": security} | GUARDS[operation.guard] | guests}
    return json.dumps({"openapi": "3.0.0", "info": {"title": issuers.TITLE, "version": mode}, "x-wso2-basePath": f"/{mode}",
                       "x-wso2-production-endpoints": {"urls": ["http://127.0.0.1:@BACKEND@"]}, "x-apim-rate-limits": [],
                       "components": {"securitySchemes": SCHEMES}, "paths": paths} | MODES[mode])


def gateway_start(world, operations, key_manager_url, portal, service):
    keys = [{"pem": world.tokens.pem}]
    securities = [{"name": "staff", "type": "JWT", "issuers": [{"issuer": "staff", "keys": keys, "validateSubscription": True}]},
                  {"name": "portal", "type": "JWT", "issuers": [{"issuer": "portal", "keys": keys}]},
                  {"name": "opaque", "type": "oauth", "endpoint": key_manager_url}, {"name": "users", "type": "basic"},
                  {"name": "jobs", "type": "apikey", "consumers": True}, {"name": "keys", "type": "apikey"}]
    service_url = f"http://127.0.0.1:{service.server_address[1]}/"
    documents = {f"{mode}.json": document_text(mode, group).replace("@SERVICE@", service_url)
                 for mode, group in itertools.groupby(operations, lambda operation: operation.mode)}
    gateway = world.gateway(compile_documents(world, documents, securities), GATEWAY_WORKERS="1", GATEWAY_CLIENT_BUDGET="0",
                            GATEWAY_CLIENT_TRUST_DIR=str(world.folder / "trust"), PORTAL_ISSUER="portal",
                            PORTAL_KEYS=issuers.portal_keys(world.tokens),
                            PORTAL_LIVE_URL=f"http://127.0.0.1:{portal.server_address[1]}/gateway/live", **API)
    for name, text in issuers.security_files().items():
        gateway.write_credentials(name, text)
    return gateway.start()


class Client:
    def __init__(self, world, gateway):
        self.headers_of = functools.cache(lambda credential: issuers.credential_headers(world.tokens, credential, MODES))
        self.connections = {}
        for has_certificate in (False, True):
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
            if has_certificate:
                context.load_cert_chain(world.folder / "server.crt", world.folder / "server.key")
            self.connections[has_certificate] = http.client.HTTPSConnection("127.0.0.1", gateway.https, timeout=PATIENCE, context=context)

    def status(self, operation, credentials, has_certificate=False):
        headers = collections.ChainMap(*map(self.headers_of, credentials))
        connection = self.connections[has_certificate]
        connection.request("GET", f"/{operation.mode}{operation.path}", headers=headers)
        response = connection.getresponse()
        response.read()
        return response.status

    def disagreements(self, calls, is_blocked):
        for operation, credentials, has_certificate in calls:
            status = self.status(operation, credentials, has_certificate)
            refusals = (404,) if operation.guard == "hidden" else (401, 403)
            if status not in ((200,) if admits(operation, credentials, has_certificate, is_blocked) else refusals):
                yield f"{status} at /{operation.mode}{operation.path} for {credentials}, {has_certificate=}, {is_blocked=}"
        for connection in self.connections.values():
            connection.close()


def is_faultless(credentials):
    return all(credential.person == "ann" for credential in credentials)


def calls_list(operations, kinds):
    for operation in operations:
        needs_certificate = operation.mode.startswith("certificate")
        for credentials in credential_sets(operation, kinds):
            yield operation, credentials, needs_certificate
            if is_faultless(credentials):
                yield operation, credentials, not needs_certificate


def table_check(world, protocol, select):
    """Makes the calls for which select(operation, credentials) is true, and returns the gateway."""
    operations = operations_list()
    calls = [call for call in calls_list(operations, COMMON_KINDS + OPAQUE_KINDS[protocol]) if select(*call[:2])]
    blocked_calls = [call for call in calls if call[0].guard == "none" and is_faultless(call[1])]
    probe = Operation("plain", "none", (("portal",),)), [Credential(COMMON_KINDS[1], "ann")]
    live = [*issuers.LIVE_REVOCATIONS, *map(issuers.joined_line, MODES)]
    with running(issuers.KeyManager(MODES), Portal(free_port(), *live), Service()) as (key_manager, portal, service):
        service.body = {"result": False}
        gateway = gateway_start(world, operations, key_manager.url(protocol), portal, service)
        client = Client(world, gateway)
        wait("the live list", lambda: client.status(*probe) == 200)
        wrong = list(client.disagreements(calls, False))
        portal.lines = [*live, f"api:{issuers.GATEWAY} blocked"]
        wait("the block", lambda: client.status(*probe) == 401)
        wrong += client.disagreements(blocked_calls, True)
    report = world.folder / f"wrong-{protocol}.txt"
    report.write_text("\n".join(wrong))
    print(f"# {len(calls) + len(blocked_calls)} calls")
    assert len(wrong) == 0, "\n".join([f"{len(wrong)} calls disagree with the model; see {report}", *wrong[:20]])
    return gateway

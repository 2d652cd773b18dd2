"""Issues each kind of credential to the model's people, and plays their key manager."""

import base64
import http.server
import json
import threading
import urllib.parse

from support import algorithms, validatekey
from support.consumers import consumer, consumers
from support.world import CLAIMS, api_key, api_keys, basic, key_manager, openssl, users

from .model import PEOPLE

GATEWAY = "online/store"
TITLE = "Store"
JOINED_KEY = b"0123456789abcdef"
LIVE_REVOCATIONS = ["revoked.*"]


def scope_of(person):
    return "other" if person == "no-scope" else "admin"


def role_of(person):
    return "guest" if person == "no-role" else "boss"


def claims_of(person, issuer, versions, own_gateway=GATEWAY):
    claims = {
        "sub": person,
        "client_id": person,
        "exp": CLAIMS["exp"],
        "scope": scope_of(person),
        "role": role_of(person),
        "keytype": "SANDBOX" if person == "sandbox" else "PRODUCTION",
        "jti": f"P_{JOINED_KEY.decode()}.1" if person == "joined" else f"{person}.1",
    }
    claims |= {"refresh-token": {"token_type": "Refresh"}, "bound-token": {"cnf": {"jkt": "key"}}}.get(person, {})
    if not issuer:
        return claims
    gateway = {"unbound": {}, "joined": {}, "elsewhere": {"gateway": "staging/store"}}.get(
        person, {"gateway": own_gateway}
    )
    name = "Canteen" if person == "unsubscribed" else TITLE
    apis = [{"name": name, "version": version, "subscriptionTier": "Unlimited"} | gateway for version in versions]
    return claims | {"iss": issuer, "subscribedAPIs": apis}


def siphash(key, text):
    return bytes.fromhex(openssl("mac", "-macopt", f"hexkey:{key.hex()}", "SIPHASH", data=text.encode()).decode())


def joined_lines(base_paths):
    """Returns the lines of the portal's live list that bind the subscription of "joined" to these documents."""
    document_key = "0" * 16
    binding = siphash(JOINED_KEY, f"joined {GATEWAY}\0{document_key}\0\0").hex()[:24]
    api_key = siphash(bytes(16), GATEWAY)
    aliases = [siphash(api_key, path)[::-1].hex()[::-1][:24] for path in base_paths]
    return [f"hash:{binding} all", *(f"document:~{alias} {document_key} served" for alias in aliases)]


def portal_keys(tokens):
    return json.dumps({"keys": [algorithms.jwk(tokens.key, "RSA")]})


def security_files():
    """Returns what security-svc would mount for each Security."""
    known = [person for person in PEOPLE if person != "forged"]
    files = {
        "staff": '{"type": "jwt"}',
        "portal": '{"type": "jwt"}',
        "opaque": key_manager(),
        "keys": api_keys(False),
        "users": users(*((person, "word", scope_of(person)) for person in known)),
        "jobs": consumers(*(consumer(p, f"key-{p}", scopes=[scope_of(p)], claims={"role": role_of(p)}) for p in known)),
    }
    deny = {name: [{"claim": "sub", "values": [f"denied-by-{name}"]}] for name in files}
    deny["opaque"].append({"claim": "client_id", "values": ["bad-client"]})
    deny["staff"].append({"claim": "role", "values": ["intern"]})
    return {name: json.dumps(json.loads(text) | {"deny": deny[name]}) for name, text in files.items()}


def twin_security_files():
    """Returns the files of a twin, which knows only the person "forged", and whose deny lists name "ann"."""
    files = {
        "staff": '{"type": "jwt"}',
        "portal": '{"type": "jwt"}',
        "opaque": key_manager(),
        "keys": api_keys(False, "00" * 32),
        "users": users(("forged", "word", "admin")),
        "jobs": consumers(consumer("forged", "key-forged", scopes=["admin"])),
    }
    return {
        name: json.dumps(json.loads(text) | {"deny": [{"claim": "sub", "values": ["ann"]}]})
        for name, text in files.items()
    }


def credential_headers(tokens, credential, versions):
    kind, person = credential.kind, credential.person
    claims = claims_of(person, kind.issuer, versions)
    key = tokens.other if person == "forged" else tokens.key
    match kind.constant:
        case "JWT":
            return {"Authorization": "Bearer " + tokens.sign(claims, key=key)}
        case "OPAQUE_TOKEN":
            return {"Authorization": f"Bearer {person}~{kind.issuer}"}
        case "PASSWORD":
            return {"Authorization": basic(person, "word")}
        case "CONSUMER_KEY":
            return {"Cookie": f"job=key-{person}"}
        case "GATEWAY_KEY":
            return {"api_key": api_key("00" * 32) if person == "forged" else api_key(sub=person, jti=claims["jti"])}
        case "PORTAL_KEY":
            del claims["scope"], claims["role"]
            return {"api_key": tokens.sign(claims | {"aud": "http://org.wso2.apimgt/apikey"}, key=key)}


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def introspect(self, token):
        person, separator, issuer = token.partition("~")
        if not separator or (person == "forged") != self.server.is_twin:
            return {"active": False}
        return claims_of(person, issuer, self.server.versions, "online/twin" if self.server.is_twin else GATEWAY) | {
            "active": True
        }

    def validate(self, request):
        token = self.introspect(request["accessToken"])
        if not token["active"]:
            return validatekey.answer({"authorized": "false", "validationStatus": "900901"})
        fields = {
            "authorized": "true",
            "endUserName": token["sub"],
            "consumerKey": token["client_id"],
            "tier": "Unlimited",
            "applicationTier": "Unlimited",
            "type": token["keytype"],
        }
        if token.get("iss") == "portal":
            encoded = base64.b64encode(json.dumps(token).encode())
            header = (
                b'<soapenv:Header><introspection xmlns="urn:apim.wso2.com:portal">%s</introspection></soapenv:Header>'
                % encoded
            )
            return validatekey.answer(fields).replace(b"<soapenv:Body>", header + b"<soapenv:Body>")
        # A third party judges the document's scopes, and does not know the API's rules.
        if not request["matchingResource"].startswith(("/document-scope/", "/x-scope/")):
            return validatekey.answer(fields | {"scopes": token["scope"]})
        return validatekey.answer(
            fields if token["scope"] == "admin" else {"authorized": "false", "validationStatus": "900910"}
        )

    def do_POST(self):
        request = self.rfile.read(int(self.headers["Content-Length"]))
        if self.path == validatekey.PATH:
            body = self.validate(validatekey.read(request))
        else:
            body = json.dumps(self.introspect(urllib.parse.parse_qs(request.decode())["token"][0])).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class KeyManager(http.server.ThreadingHTTPServer):
    """An opaque token is "<person>~<issuer>", and is subscribed to these versions of the API. The twin's server knows only "forged"."""

    daemon_threads = True

    def __init__(self, versions, is_twin=False):
        super().__init__(("127.0.0.1", 0), Handler)
        self.versions, self.is_twin = versions, is_twin
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def url(self, protocol):
        return f"http://127.0.0.1:{self.server_address[1]}" + (
            validatekey.PATH if protocol == "soap" else "/introspect"
        )

    def stop(self):
        self.shutdown()
        self.server_close()

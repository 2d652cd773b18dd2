"""Clients of a gateway, of the portal and of the store of quotas."""

import base64
import contextlib
import http.client
import json
import socket
import ssl
import time
import urllib.parse

TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE
TIMEOUT_S = 60
RECORD_BYTES = 34  # gateway/usage/quota/ledger.h


class Gateway:
    def __init__(self, ns, name):
        self.ns, self.name = ns, name
        self.token = self.connection = self.edition = None
        self.passed, self.failures = 0, []

    def connect(self, address):
        self.connection = http.client.HTTPSConnection(address, 9095, timeout=TIMEOUT_S, context=TLS)

    def request(self, token, user):
        self.connection.request(
            "GET", f"/{self.name}/products", headers={"Authorization": f"Bearer {token}", "X-User": str(user)}
        )
        response = self.connection.getresponse()
        return response, response.read()

    def status(self, token):
        """Of a call that is not counted here, on a new connection."""
        self.connection.close()
        return self.request(token, 0)[0].status

    def call(self, user):
        """No call is repeated."""
        try:
            response, body = self.request(self.token, user)
            if response.status != 200:
                raise http.client.HTTPException(response.status, body)
        except (OSError, http.client.HTTPException) as error:
            self.failures.append(f"{time.strftime('%T')} {self.name}: {error!r}")
            self.connection.close()
            return
        self.passed += 1
        self.edition = response.getheader("X-Edition")


class Portal:
    def __init__(self, address, password):
        self.address, self.password = address, password
        self.applications, self.bearer = [], None

    def ask(self, path, authorization=None, body=None, form=None, method=None):
        text = urllib.parse.urlencode(form) if form else body and json.dumps(body)
        headers = {
            "Authorization": authorization or self.bearer,
            "Content-Type": "application/" + ("x-www-form-urlencoded" if form else "json"),
        }
        with contextlib.closing(
            http.client.HTTPSConnection(self.address, 32001, timeout=TIMEOUT_S, context=TLS)
        ) as connection:
            connection.request(method or ("POST" if text else "GET"), path, text, headers)
            response = connection.getresponse()
            reply = response.read()
        assert response.status < 300, (path, response.status, reply)
        return json.loads(reply or "null")

    def store(self, path, method=None, **body):
        return self.ask(f"/api/am/store/v1/{path}", body=body or None, method=method)

    def sign_in(self):
        program = self.ask(
            "/client-registration/v0.17/register", basic("admin", self.password), {"clientName": "fleet"}
        )
        form = {"grant_type": "password", "username": "admin", "password": self.password, "scope": "apim:subscribe"}
        self.bearer = (
            "Bearer "
            + self.ask("/oauth2/token", basic(program["clientId"], program["clientSecret"]), form=form)["access_token"]
        )

    def api_ids(self):
        return {api["name"]: api["id"] for api in self.store("apis?limit=100")["list"]}

    def subscribe(self, gateways):
        """Gives them the token of a new application."""
        ids = self.api_ids()
        application = self.store(
            "applications", name=f"{gateways[0].ns}-{gateways[0].name}", throttlingPolicy="Unlimited"
        )["applicationId"]
        self.applications.append(application)
        for gateway in gateways:
            self.store(
                "subscriptions", applicationId=application, apiId=ids[gateway.name], throttlingPolicy="Unlimited"
            )
        key = self.store(f"applications/{application}/generate-keys", keyType="PRODUCTION")
        form = {"grant_type": "client_credentials", "validity_period": 30 * 86400}
        token = self.ask("/oauth2/token", basic(key["consumerKey"], key["consumerSecret"]), form=form)["access_token"]
        for gateway in gateways:
            gateway.token = token

    def calls(self):
        return sum(
            row["calls"]["ok"]
            for a in self.applications
            for row in self.ask(f"/api/portal/v1/applications/{a}/usage?days=31")["rows"]
        )


def basic(user, password):
    return "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()


def stored_calls(address, login, name):
    """The sum of an API's stored counters, read as its next pod would."""
    request = json.dumps({"seq": 1, "next_by_subj": f"quotas.{name}.mgw-replicas", "batch": 100})
    hello = json.dumps({"user": login["username"], "pass": login["password"], "headers": True, "verbose": False})
    totals = {}
    with socket.create_connection(address, TIMEOUT_S) as plain:
        plain.recv(65536)
        with TLS.wrap_socket(plain) as secure, secure.makefile("rb") as replies:
            secure.sendall(
                f"CONNECT {hello}\r\nSUB _INBOX.gateway.fleet 1\r\n"
                f"PUB $JS.API.DIRECT.GET.QUOTAS _INBOX.gateway.fleet {len(request)}\r\n{request}\r\n".encode()
            )
            for words in (line.split() for line in replies if line.startswith(b"HMSG")):
                batch = replies.read(int(words[-1]))[int(words[-2]) :]
                if not batch:
                    break
                totals |= {
                    batch[i : i + 16]: int.from_bytes(batch[i + 22 : i + 28], "big")
                    for i in range(4, len(batch), RECORD_BYTES)
                }
    return sum(totals.values())

"""An OpenID provider for one test: openid_double.py PORT CERTIFICATE KEY

It knows the client "portal" with the secret "s&cret", and the people below, whose password is their name. Its page for the sign-in is a form with
username and password, like Keycloak's. Whatever a client does against RFC 6749 or RFC 7636 is answered with an error.
With --email after these arguments, all people have an address, and that of dan is not verified.
"""

import base64
import hashlib
import html
import json
import secrets
import ssl
import subprocess
import sys
import time
import urllib.parse
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

PEOPLE = {
    "ann": ["api-makers", "sales"],
    "bob": ["sales"],
    "cat": ["sales"],
    "dan": [],
    "sam": ["team-shop"],
    "admin": ["admins"],
}
PORT, CERTIFICATE, KEY = int(sys.argv[1]), sys.argv[2], sys.argv[3]
URL = f"https://127.0.0.1:{PORT}"
codes = {}


def url64(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def openssl(*args, data=None):
    return subprocess.run(["openssl", *args], input=data, stdout=subprocess.PIPE, check=True).stdout


def id_token(claims):
    text = ".".join(url64(json.dumps(part).encode()) for part in ({"alg": "RS256", "kid": "one"}, claims))
    return f"{text}.{url64(openssl('dgst', '-sha256', '-sign', KEY, data=text.encode()))}"


class Provider(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def log_message(self, *_):
        pass

    def reply(self, status, body="", **headers):
        data = (body if isinstance(body, str) else json.dumps(body)).encode()
        self.send_response(status)
        for name, value in headers.items():
            self.send_header(name, value)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def do_GET(self):
        url = urllib.parse.urlsplit(self.path)
        if url.path == "/.well-known/openid-configuration":
            self.reply(
                200,
                {
                    "issuer": URL,
                    "authorization_endpoint": URL + "/authorize",
                    "token_endpoint": URL + "/token",
                    "jwks_uri": URL + "/keys",
                    "end_session_endpoint": URL + "/end",
                    "scopes_supported": ["openid", "groups"],
                },
            )
        elif url.path == "/keys":
            modulus = openssl("rsa", "-in", KEY, "-modulus", "-noout").decode().strip().partition("=")[2]
            self.reply(
                200,
                {"keys": [{"kty": "RSA", "kid": "one", "use": "sig", "n": url64(bytes.fromhex(modulus)), "e": "AQAB"}]},
            )
        elif url.path == "/authorize":
            self.reply(
                200,
                f'<form method="post" action="{html.escape(URL + self.path)}"><input name="username"><input name="password"></form>',
                **{"Content-Type": "text/html"},
            )
        elif url.path == "/end":
            self.reply(200, "Signed out here, too")
        else:
            self.reply(404)

    def do_POST(self):
        url = urllib.parse.urlsplit(self.path)
        form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        if url.path == "/authorize":
            self.sign_in(dict(urllib.parse.parse_qsl(url.query)), form)
        else:
            self.reply(*self.redeem(form))

    def sign_in(self, asked, form):
        if form["username"] not in PEOPLE or form["password"] != form["username"]:
            return self.reply(401, "Wrong password")
        assert (
            asked["response_type"] == "code"
            and asked["code_challenge_method"] == "S256"
            and "openid" in asked["scope"].split()
        )
        code = secrets.token_urlsafe()
        codes[code] = asked, form["username"]
        return self.reply(
            302, Location=asked["redirect_uri"] + "?" + urllib.parse.urlencode({"code": code, "state": asked["state"]})
        )

    def redeem(self, form):
        if self.headers["Authorization"] != "Basic " + base64.b64encode(b"portal:s%26cret").decode():
            return 401, {"error": "invalid_client"}
        asked, user = codes.pop(form["code"], (None, None))
        if (
            not asked
            or form["redirect_uri"] != asked["redirect_uri"]
            or url64(hashlib.sha256(form["code_verifier"].encode()).digest()) != asked["code_challenge"]
        ):
            return 400, {"error": "invalid_grant"}
        now = int(time.time())
        claims = {
            "iss": URL,
            "aud": ["portal"],
            "sub": "id of " + user,
            "preferred_username": user,
            "iat": now,
            "exp": now + 60,
            "nonce": asked["nonce"],
            "groups": PEOPLE[user] if "groups" in asked["scope"].split() else [],
        }
        if "--email" in sys.argv:
            claims |= {"email": f"{user}@example.com", "email_verified": user != "dan"}
        return 200, {"id_token": id_token(claims), "access_token": "opaque", "token_type": "Bearer"}


server = ThreadingHTTPServer(("127.0.0.1", PORT), Provider)
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(CERTIFICATE, KEY)
server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
server.serve_forever()

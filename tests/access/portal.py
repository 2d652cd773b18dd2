"""The portal as its users reach it, and their OpenID provider."""

import json
from urllib.parse import parse_qs, urlsplit

from cluster import Failure

STORE, PUBLISHING, SITE = "/api/am/store/v1", "/api/am/publisher/v1", "/api/portal/v1"


class Portal:
    def __init__(self, installation):
        self.installation = installation
        self.cookies = {}

    def send(self, person, method, path, body=None, form=None, expect=(200, 201, 204), authorization=None, **query):
        """Returns the response's headers and text. The person None is a visitor."""
        headers = {"Host": urlsplit(self.installation.portal_url).netloc, "X-Requested-With": "test"}
        if person in self.cookies:
            headers["Cookie"] = self.cookies[person]
        if authorization:
            headers["Authorization"] = authorization
        if body is not None:
            headers["Content-Type"] = "application/json"
        status, headers, text = self.installation.request(
            method, path, query, headers, form, "" if body is None else json.dumps(body)
        )
        if status not in expect:
            raise Failure(f"status {status} instead of {expect[0]}", f"{method} {path} by {person}: {text[:300]}")
        return headers, text

    def ask(self, *arguments, **options):
        _, text = self.send(*arguments, **options)
        return json.loads(text) if text else None

    def visit(self, person, path, **query):
        """Keeps the cookies of a redirect, and returns the query of its target."""
        headers, _ = self.send(person, "GET", path, expect=(303,), **query)
        cookies = [value.split(";")[0] for name, value in headers if name == "Set-Cookie"]
        self.cookies[person] = "; ".join(cookies)
        return parse_qs(urlsplit(dict(headers)["Location"]).query)

    def sign_in(self, person, groups):
        url, pages = self.installation.provider_url, self.installation.provider_pages
        pages[f"{url}/.well-known/openid-configuration"] = {
            "issuer": url,
            "authorization_endpoint": f"{url}/authorize",
            "token_endpoint": f"{url}/token",
            "jwks_uri": f"{url}/keys",
        }
        asked = self.visit(person, "/auth/login")
        signed = self.installation.process.send(
            "sign",
            claims={
                "iss": url,
                "aud": "portal",
                "sub": person,
                "exp": 2**40,
                "nonce": asked["nonce"][0],
                "groups": groups,
            },
        )
        pages[f"{url}/token"] = {"id_token": signed["token"]}
        pages[f"{url}/keys"] = {"keys": [signed["key"]]}
        self.visit(person, "/auth/callback", state=asked["state"][0], code="code")

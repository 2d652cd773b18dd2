"""The tokens of the REST API. Each must work, and can be refreshed, exactly as long as the password that obtained it."""

import base64
from dataclasses import dataclass

MAX_LOGINS = 4
LIFETIME = "86400"  # seconds, which is longer than any history


@dataclass
class Login:
    user: str
    client: dict
    tokens: dict  # the last response of the token endpoint
    password_id: str  # of a personal token, or None for the administrator's password
    is_ended: bool = False


class Logins:
    def __init__(self, portal, counts):
        self.portal = portal
        self.counts = counts
        self.all = []

    def of(self, user):
        return [login for login in self.all if login.user == user and not login.is_ended]

    def request_tokens(self, client, expect=(200,), **form):
        form |= client | {"validity_period": LIFETIME}
        return self.portal.ask(None, "POST", "/oauth2/token", form=form, expect=expect)

    def add(self, user, password, password_id=None):
        basic = base64.b64encode(f"{user}:{password}".encode()).decode()
        registered = self.portal.ask(
            None, "POST", "/client-registration/v0.17/register", {"clientName": "tool"}, authorization=f"Basic {basic}"
        )
        client = {"client_id": registered["clientId"], "client_secret": registered["clientSecret"]}
        tokens = self.request_tokens(client, grant_type="password", username=user, password=password)
        self.all = [*self.all, Login(user, client, tokens, password_id)][-MAX_LOGINS:]

    def compare(self):
        for login in self.all:
            bearer = f"Bearer {login.tokens['access_token']}"
            self.portal.send(None, "GET", "/auth/me", expect=(401 if login.is_ended else 200,), authorization=bearer)
            response = self.request_tokens(
                login.client,
                expect=(400 if login.is_ended else 200,),
                grant_type="refresh_token",
                refresh_token=login.tokens["refresh_token"],
            )
            if not login.is_ended:
                login.tokens = response
            self.counts[f"{'refused' if login.is_ended else 'admitted'}: token of the REST API"] += 1

"""Edits of manifests that end a caller's access, alone and beside a mistake, on a running gateway."""

import copy
import json
import signal
import tempfile
from pathlib import Path

import pytest

from support import algorithms
from support.calls import bearer, call
from support.consumers import ask_for_key, consumer
from support.laptop import save, serve
from support.manifest import resource
from support.world import basic, openssl, wait

SECURITIES = ("login", "opaque", "users", "jobs", "keys")


class Shop:
    """Serves a route for each Security, which is called like it, and an open route."""

    def __init__(self, world):
        def secret(name, **entries):
            return {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "stringData": entries}

        def certificate(name, key):
            return secret(name, crt=openssl("req", "-x509", "-key", key, "-subj", "/CN=a", "-days", "2").decode())

        self.folder = Path(tempfile.mkdtemp(dir=world.folder))
        self.secrets = [
            secret("ann", username="ann", password="word"),
            secret("gateway", username="gateway", password="gateway:secret"),
            certificate("first", world.tokens.key),
            certificate("second", world.tokens.other),
        ]
        backend = f"http://127.0.0.1:{world.backend.port}"
        entries = ("staff", "first"), ("partner", "first"), ("staff", "second")
        self.valid = {
            "api": {
                "backends": [{"url": "http://orders"}],
                "routes": [
                    {"path": "/open/*", "open": True},
                    *({"path": f"/{s}/*", "security": [s]} for s in SECURITIES),
                ],
            },
            "login": {"type": "JWT", "securityConfig": [{"issuer": i, "certificate": c} for i, c in entries]},
            "opaque": {"type": "Oauth", "endpoint": backend, "credentials": "gateway", "audience": "shop"},
            "users": {"type": "basic", "credentials": "ann"},
            "jobs": {"type": "apiKey", "consumers": [consumer("job", "key-of-the-job")]},
            "keys": {"type": "apiKey", "credentials": "ann"},
        }
        self.write(self.valid)
        self.gateway = serve(world, self.folder, "--watch")
        rotated = algorithms.sign(world.tokens.other, "RS256", {"iss": "staff"})
        self.callers = {
            "guest": ("/open", {}),
            "staff": ("/login", bearer(world, "staff")),
            "partner": ("/login", bearer(world, "partner")),
            "rotated": ("/login", {"Authorization": f"Bearer {rotated}"}),
            "opaque": ("/opaque", {"Authorization": "Bearer good-shop"}),
            "ann": ("/users", {"Authorization": basic("ann", "word")}),
            "job": ("/jobs", {"api_key": "key-of-the-job"}),
            "issued": ("/keys", {"api_key": ask_for_key(self.gateway, basic("ann", "word"))[1]}),
        }

    def write(self, specs):
        objects = [resource("API" if name == "api" else "Security", name, spec) for name, spec in specs.items()]
        save(self.folder / "manifests.yaml", "\n---\n".join(map(json.dumps, objects + self.secrets)))

    def refusals(self):
        statuses = {name: call(self.gateway, *caller).status for name, caller in self.callers.items()}
        return {name: status for name, status in statuses.items() if status != 200}

    def expect(self, specs, refusals):
        self.write(specs)
        wait(f"the refusals {refusals}", lambda: self.refusals() == refusals)


def security_break(specs):
    specs["login"]["securityConfig"].append({"issuer": "next", "certificate": "absent"})
    specs["opaque"]["credentials"] = "absent"


def two_entries_narrow(specs):
    """The partner's token meets its new rule, although the gateway has cached it without that claim."""
    specs["login"]["securityConfig"][1].update(claims={"iss": ["partner"]})
    specs["login"]["securityConfig"][2].update(audience="other")


def api_break(specs):
    specs["api"]["routes"].append({"path": "no slash"})


@pytest.mark.story(
    variants=[("{name} while the Security is invalid", security_break), ("{name} while the API is invalid", api_break)]
)
def what_a_security_no_longer_names_is_refused(world, _, mistake):
    shop = Shop(world)
    for edit, refusals in (
        (lambda specs: specs["login"]["securityConfig"].pop(1), {"partner": 401}),
        (lambda specs: specs["login"]["securityConfig"].pop(2), {"rotated": 401}),
        (lambda specs: specs["login"]["securityConfig"][1].update(claims={"sub": ["other"]}), {"partner": 401}),
        (two_entries_narrow, {"rotated": 401}),
        (lambda specs: specs["opaque"].update(audience="other"), {"opaque": 401}),
        (lambda specs: specs["opaque"].update(endpoint=specs["opaque"]["endpoint"] + "/other"), {"opaque": 503}),
    ):
        shop.expect(shop.valid, {})
        specs = copy.deepcopy(shop.valid)
        edit(specs)
        mistake(specs)
        shop.expect(specs, refusals)
    assert shop.gateway.stop(signal.SIGQUIT) == 0


@pytest.mark.story
def deleting_a_security_ends_its_credentials_and_no_others(world, _):
    shop = Shop(world)
    for name, callers in zip(SECURITIES, ("staff partner rotated", "opaque", "ann", "job", "issued"), strict=True):
        shop.expect(shop.valid, {})
        shop.expect(
            {other: spec for other, spec in shop.valid.items() if other != name}, dict.fromkeys(callers.split(), 503)
        )
    wait("the end of new keys", lambda: ask_for_key(shop.gateway, basic("ann", "word"))[0] == 503)
    shop.expect(shop.valid, {})
    assert shop.gateway.stop(signal.SIGQUIT) == 0

"""Tokens with a shared key (HS256 to HS512), signed by PyJWT and jsonwebtoken."""

import base64
import hmac
import json
import os
import signal
import subprocess
import tempfile
from pathlib import Path

import jwt
import pytest

from support.calls import call, head_of
from support.laptop import printed, save, without_cluster
from support.manifest import fields, resource
from support.shared import SharedPod, api, statuses
from support.traffic import seen
from support.world import HERE, base64url, wait

NEW, OLD, STAFF = (f"the-{name}-key-of-this-test-0123456789abcdef" for name in ("new", "old", "staff"))
BINARY = bytes(range(200, 256)) + b"\0\n"
DOCUMENT = {
    "openapi": "3.0.3",
    "info": {"title": "Shop", "version": "1"},
    "paths": {f"/{name}": {"get": {}} for name in ("orders", "staff", "admin", "write", "limited", "company")},
}


def entry(name, **members):
    return {"sharedKey": {"secret": "env", "entry": name, "base64": name == "BINARY"}} | members


def signed(key, algorithm="HS256", headers=None, **claims):
    return {"Authorization": "Bearer " + jwt.encode({"sub": "ann"} | claims, key, algorithm, headers)}


class Shop:
    """Serves an API with the Securities `securities`, by name, and the Secret "env" from a folder of manifests."""

    def __init__(self, world, securities, others=(), **spec):
        self.folder, self.others = Path(tempfile.mkdtemp(dir=world.folder)), others
        self.spec = fields(world, definition={"configmapName": "openapi"}, security=["login"], operations=[]) | spec
        self.spec = {name: value for name, value in self.spec.items() if value is not None}
        self.securities = securities
        self.keys = {"NEW": NEW, "OLD": OLD, "STAFF": STAFF, "BINARY": base64.b64encode(BINARY).decode() + "\n"}
        if "definition" in self.spec:
            (self.folder / "openapi.json").write_text(json.dumps(DOCUMENT))
        self.write()
        gateway = self.gateway = without_cluster(world)
        with open(gateway.err_path, "ab") as err, open(gateway.log_path, "ab") as log:
            gateway.process = subprocess.Popen(
                [gateway.binary, self.folder, "--watch"],
                stdout=log,
                stderr=err,
                env=gateway.environment | {"GATEWAY_WORKERS": "1"},
            )
        wait("the gateway's health", gateway.is_healthy)

    def write(self):
        manifests = [
            resource("API", "shop", self.spec),
            *self.others,
            {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "env"}, "stringData": self.keys},
            *(resource("Security", name, {"type": "JWT"} | spec) for name, spec in self.securities.items()),
        ]
        save(self.folder / "manifests.yaml", "\n---\n".join(map(json.dumps, manifests)))

    def status(self, path, headers):
        return call(self.gateway, path, headers).status

    def reason(self, path, headers):
        """Makes a call that must get 401, and returns the reason in the log."""
        before = len([line for line in self.gateway.log() if line["path"] == path and line["status"] == 401])
        assert self.status(path, headers) == 401
        return wait(
            "the log line",
            lambda: [line for line in self.gateway.log() if line["path"] == path and line["status"] == 401][before:],
        )[0]["reason"]

    def stop(self):
        """No log may contain a key."""
        assert self.gateway.stop(signal.SIGQUIT) == 0
        logs = self.gateway.log_path.read_text() + self.gateway.err_path.read_text()
        assert not [key for key in (NEW, OLD, STAFF) if key in logs or base64.b64encode(key.encode()).decode() in logs]


@pytest.mark.story
def a_shared_key_accepts_only_its_own_tokens(world, _):
    shop = Shop(
        world,
        {
            "login": {"securityConfig": [entry("NEW", audience="*"), entry("BINARY")]},
            "staff": entry("STAFF", issuer="office", audience="shop"),
        },
        operations=[{"match": "GET /staff", "security": ["staff"]}],
    )
    for algorithm in ("HS256", "HS384", "HS512"):
        for key in (NEW, BINARY):
            token = signed(key, algorithm, {"kid": "unknown"})
            assert [shop.status(path, token) for path in ("/orders", "/orders", "/staff")] == [200, 200, 401], (
                algorithm,
                key,
            )
            assert (
                head_of(shop.gateway, "--http2", "/orders", "-H", "Authorization: " + token["Authorization"])[0] == 200
            )
    staff, customer = (signed(key, iss="office", aud="shop") for key in (STAFF, NEW))
    assert [shop.status(path, token) for token in (staff, customer) for path in ("/staff", "/orders") * 2] == [
        200,
        401,
    ] * 2 + [401, 200] * 2

    text, mac = signed(NEW)["Authorization"].rsplit(".", 1)
    mac = base64.urlsafe_b64decode(mac + "=")
    for path, headers, reason in (
        ("/orders", signed(OLD), "signature"),
        ("/orders", signed(shop.keys["BINARY"]), "signature"),
        ("/orders", signed(OLD, exp=1), "signature"),
        ("/orders", signed(NEW, exp=1), "token expired"),
        ("/orders", signed(BINARY, nbf=2**40), "token not yet valid"),
        ("/orders", signed(NEW, headers={"crit": ["x"]}), "critical header"),
        ("/orders", {"Authorization": f"{text}.{base64url(mac[:16])}"}, "signature"),
        ("/orders", {"Authorization": f"{text}.{base64url(mac + mac)}"}, "signature"),
        ("/orders", {"Authorization": signed(None, "none")["Authorization"] + base64url(mac)}, "algorithm"),
        ("/staff", signed(STAFF, aud="shop"), "issuer"),
        ("/staff", signed(STAFF, iss="other", aud="shop"), "issuer"),
        ("/staff", signed(STAFF, iss="office"), "audience"),
    ):
        assert shop.reason(path, headers) == reason, headers
    shop.stop()


@pytest.mark.story
def a_shared_key_accepts_the_names_of_algorithms_that_dotnet_writes(world, _):
    def token(name, digest):
        header = {"alg": f"http://www.w3.org/2001/04/xmldsig-more#{name}", "typ": "JWT"}
        text = ".".join(base64url(json.dumps(part).encode()) for part in (header, {"sub": "ann"}))
        return {"Authorization": f"Bearer {text}.{base64url(hmac.digest(NEW.encode(), text.encode(), digest))}"}

    shop = Shop(world, {"login": entry("NEW")})
    for digest in ("sha256", "sha384", "sha512"):
        assert shop.status("/orders", token(f"hmac-{digest}", digest)) == 200, digest
    assert shop.reason("/orders", token("hmac-sha512", "sha256")) == "signature"
    assert shop.reason("/orders", token("hmac-md5", "md5")) == "algorithm"
    assert shop.reason("/orders", token("rsa-sha256", "sha256")) == "algorithm"
    shop.stop()


@pytest.mark.story
def a_laptop_withdraws_a_shared_key_beside_a_mistake(world, _):
    shop = Shop(world, {"login": {"securityConfig": [entry("NEW"), entry("OLD")]}})

    def accepted():
        return [key for key in (NEW, OLD, STAFF) if shop.status("/orders", signed(key)) == 200]

    assert accepted() == [NEW, OLD]
    del shop.keys["OLD"]
    shop.write()
    wait("the end of the deleted key", lambda: accepted() == [NEW])
    shop.keys["NEW"], shop.spec["basePath"] = STAFF, "no path"
    shop.write()
    wait("the end of the replaced key", lambda: accepted() == [STAFF])
    shop.stop()


@pytest.mark.story
def a_public_key_is_no_shared_key_beside_one(world, _):
    pem = world.tokens.pem
    certificate = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "public"}, "stringData": {"key.pem": pem}}
    shop = Shop(
        world,
        {
            "login": {"securityConfig": [{"issuer": "i", "certificate": "public"}, entry("NEW", issuer="i")]},
            "company": {"issuer": "i", "certificate": "public"},
        },
        [certificate],
        operations=[{"match": "GET /company", "security": ["company"]}],
    )
    rsa = {"Authorization": "Bearer " + world.tokens.sign({"iss": "i"})}
    assert [shop.status(path, token) for token in (rsa, signed(NEW, iss="i")) for path in ("/orders", "/company")] == [
        200,
        200,
        200,
        401,
    ]
    assert (
        shop.reason("/orders", {"Authorization": "Bearer " + world.tokens.sign({"iss": "i", "exp": 1})})
        == "token expired"
    )
    # PyJWT refuses to sign with a public key.
    for algorithm, key in (
        ("HS256", pem.encode()),
        ("HS256", base64.b64decode("".join(pem.splitlines()[1:-1]))),
        ("RS256", NEW.encode()),
    ):
        text = ".".join(base64url(json.dumps(part).encode()) for part in ({"alg": algorithm}, {"iss": "i"}))
        forged = {"Authorization": f"Bearer {text}.{base64url(hmac.digest(key, text.encode(), 'sha256'))}"}
        assert [shop.status(path, forged) for path in ("/orders", "/company")] == [401, 401], algorithm
    shop.stop()


@pytest.mark.story
def tokens_with_a_shared_key_meet_scopes_claims_limits_and_deny_lists(world, _):
    limit = resource(
        "RateLimiting",
        "one",
        {"type": "advance", "timeUnit": "year", "unitTime": 1, "requestCount": {"limit": 1}, "per": {"claim": "id"}},
    )
    policy = resource("APIPolicy", "company", {"overrides": {"headers": {"request": {"set": {"X-Company": "acme"}}}}})
    shop = Shop(
        world,
        {
            "login": entry("NEW", deny=[{"claim": "sub", "values": ["mallory"]}]),
            "admin": {
                "securityConfig": [entry("NEW", claims={"role": ["admin"]}), entry("OLD", claims={"role": ["root"]})]
            },
        },
        [limit, policy],
        forwardToken=True,
        operations=[
            {"match": "GET /write", "scopes": ["write"]},
            {"match": "GET /staff", "claims": {"team.name": ["sales"]}},
            {"match": "GET /admin", "security": ["admin"]},
            {"match": "GET /limited", "rateLimits": ["one"]},
        ],
    )
    for path, headers, status in (
        ("/write", signed(NEW, scope="read write"), 200),
        ("/write", signed(NEW, scope="read"), 403),
        ("/staff", signed(NEW, team={"name": "sales"}), 200),
        ("/staff", signed(NEW), 403),
        ("/admin", signed(NEW, role="admin"), 200),
        ("/admin", signed(OLD, role="root"), 200),
        ("/admin", signed(OLD, role="admin"), 401),
        ("/orders", signed(NEW, sub="mallory"), 403),
        ("/orders", signed(NEW, sub="mallory", iss="other"), 403),
        ("/admin", signed(NEW, sub="mallory", role="admin"), 403),
        ("/admin", signed(OLD, sub="mallory", role="root"), 200),
    ):
        assert [shop.status(path, headers) for _ in range(2)] == [status] * 2, (path, headers)
    assert shop.reason("/admin", signed(NEW)) == "claim of the issuer"
    # An issuer that nobody checks cannot give a user a second limit.
    assert [
        shop.status("/limited", signed(NEW, **claims)) for claims in ({"id": 1}, {"id": 1, "iss": "other"}, {"id": 2})
    ] == [200, 429, 200]
    token = signed(NEW, iss="other")
    assert {("authorization", token["Authorization"]), ("x-company", "acme")} <= set(
        seen(call(shop.gateway, "/company", token))
    )
    line = shop.gateway.logged("/company")[0]
    assert (line["issuer"], line["user"]) == ("login", "ann"), line
    shop.stop()


@pytest.mark.story
def routes_without_a_document_accept_a_shared_key(world, _):
    shop = Shop(
        world,
        {"login": entry("NEW"), "staff": entry("STAFF")},
        definition=None,
        operations=None,
        routes=[{"path": "/*", "open": True}, {"path": "/api/*"}, {"path": "/api/staff/*", "security": ["staff"]}],
    )
    assert [
        [shop.status(path, headers) for path in ("/page", "/api/orders", "/api/staff/1")]
        for headers in ({}, signed(NEW), signed(STAFF))
    ] == [[200, 401, 401], [200, 200, 401], [200, 401, 200]]
    shop.stop()


@pytest.mark.story
def a_replaced_shared_key_ends_its_cached_tokens(world, _):
    shop = Shop(world, {"login": entry("OLD")})

    def accepted():
        return [key for key in (OLD, NEW, STAFF) if shop.status("/orders", signed(key)) == 200]

    assert accepted() == [OLD]
    shop.securities["login"] = {"securityConfig": [entry("NEW"), entry("OLD")]}
    shop.write()
    wait("both keys", lambda: accepted() == [OLD, NEW])
    shop.keys["OLD"] = STAFF
    shop.write()
    wait("the replaced key", lambda: accepted() == [NEW, STAFF])
    shop.keys["NEW"] = "short"
    shop.write()
    printed(shop.gateway, "less than 32 bytes")
    assert shop.status("/orders", signed("short")) == 401
    shop.stop()


def key_file(key):
    return json.dumps(
        {"type": "jwt", "entries": [{"sharedKey": "env/KEY", "key": base64.b64encode(key.encode()).decode()}]}
    )


@pytest.mark.story
def a_member_uses_only_the_shared_key_in_its_own_file(world, _):
    conf = {
        "version": 9,
        "api": {"security": ["login"]},
        "securities": [{"name": "login", "type": "jwt", "issuers": [{"sharedKey": "env/KEY"}]}],
    }
    pod = SharedPod(world, GATEWAY_WORKERS="1")
    pod.add("a", api("/a"), conf, {"login": key_file(OLD)})
    pod.add("b", api("/b"), conf, {"login": key_file(STAFF)})
    gateway = pod.gateway.start()
    processes = pod.pids()

    def both(key):
        return statuses(gateway, "/a/secured", "/b/secured", headers=signed(key))

    assert (both(OLD), both(STAFF)) == ([200, 401], [401, 200])
    pod.credentials.update({"a_login.json": key_file(NEW), "a_login.json.version": "second"})
    # The report has the file's version, because a hash would let its readers test a guess.
    wait("the new version", lambda: pod.report("a").get("credentials") == {"login.json": "second"})
    assert not [path for path in pod.report("a")["files"] if "login" in path]
    assert (both(OLD), both(NEW), both(STAFF), pod.pids()) == ([401, 401], [200, 401], [401, 200], processes)
    pod.write_credentials("a", "login", json.dumps({"type": "jwt", "entries": [{"sharedKey": "env/KEY"}]}))
    wait("the withdrawn key", lambda: both(NEW) == [401, 401])
    pod.write_credentials("a", "login", None)
    wait("the missing file", lambda: both(NEW) == [500, 401])
    assert pod.refusal("c", pod.offer("c", api("/c"), conf, {"login": None}))["reason"] == "CredentialsUnavailable"
    return gateway


@pytest.mark.story
def the_check_refuses_a_short_shared_key_without_printing_it(world, _):
    folder = Path(tempfile.mkdtemp(dir=world.folder))
    (folder / "openapi.json").write_text(
        json.dumps(DOCUMENT | {"x-wso2-basePath": "/", "x-wso2-production-endpoints": {"urls": ["http://shop"]}})
    )
    for namespace, key, status, text in (
        ("shop", NEW, 0, ""),
        ("shop", NEW + "\n", 0, "ends with a line break"),
        ("shop", NEW[:31], 1, "less than 32 bytes"),
        ("wso2-system", NEW, 1, "operator's namespace"),
    ):
        secret = {
            "apiVersion": "v1",
            "kind": "Secret",
            "metadata": {"name": "env", "namespace": namespace},
            "stringData": {"NEW": key},
        }
        (folder / "login.yaml").write_text(
            json.dumps(resource("Security", "login", {"type": "JWT"} | entry("NEW"), namespace=namespace))
            + "\n---\n"
            + json.dumps(secret)
        )
        done = subprocess.run(
            [world.build / "bin/toolkit", "check", folder],
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        assert done.returncode == status and text in done.stdout and NEW[:31] not in done.stdout, done


@pytest.mark.story
def tokens_of_jsonwebtoken_are_accepted(world, _):  # full (wide): it needs jsonwebtoken
    script = """const {sign} = require("jsonwebtoken"), [text, base64] = process.argv.slice(1);
        for (const key of [text, Buffer.from(base64, "base64")])
            for (const options of [{}, {algorithm: "HS384", expiresIn: "1h"}, {algorithm: "HS512", issuer: "shop"}, {expiresIn: "-1h"}])
                console.log(sign({id: 7, name: "Zoë"}, key, options));"""
    shop = Shop(world, {"login": {"securityConfig": [entry("NEW"), entry("BINARY")]}})
    tokens = subprocess.check_output(
        ["node", "-e", script, NEW, shop.keys["BINARY"]],
        text=True,
        env=os.environ | {"NODE_PATH": str(HERE.parent.parent / "build/tools/jsonwebtoken/node_modules")},
    ).split()
    assert [shop.status("/orders", {"Authorization": "Bearer " + token}) for token in tokens] == [
        200,
        200,
        200,
        401,
    ] * 2
    shop.stop()

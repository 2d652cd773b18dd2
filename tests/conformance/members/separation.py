"""Nothing that one member of a shared gateway trusts, caches or is given counts for another."""

import base64
import json
import re
import socket
import ssl

import pytest

from support import algorithms
from support.backend import Backend
from support.calls import call
from support.jwks import Issuer, token
from support.pod import jwt
from support.portal import Portal, a_token
from support.shared import SharedPod, api, statuses
from support.traffic import url
from support.world import CLAIMS, PATIENCE, api_key, api_keys, basic, free_port, get, key_manager, running, users, wait

MAX_INTROSPECTIONS = 1000


def secured_by(name, kind, **fields):
    return {"api": {"security": [name]}, "securities": [{"name": name, "type": kind} | fields]}


def logins(world):
    """Returns, by the name of each kind of Security, its settings, a caller's headers, and a file that does not admit that caller."""
    denying = {"deny": [{"claim": "sub", "values": [CLAIMS["sub"]]}]}
    return {
        "users": (secured_by("users", "basic"), {"Authorization": basic("admin", "admin")}, users(("admin", "other"))),
        "keys": (secured_by("keys", "apikey"), {"api_key": api_key()}, api_keys(False, "11" * 32)),
        "km": (
            secured_by("km", "oauth", endpoint=url(world.backend.port)),
            {"Authorization": "Bearer good-1"},
            key_manager(password="other"),
        ),
        "default-security-jwt": (
            {},
            {"Authorization": "Bearer " + world.tokens.get("")},
            json.dumps({"type": "jwt"} | denying),
        ),
    }


@pytest.mark.story(
    variants=[
        ("{name}: " + security, security, status)
        for security, status in (("users", 401), ("keys", 401), ("km", 500), ("default-security-jwt", 403))
    ]
)
def a_security_of_a_member_admits_callers_only_by_its_own_file(world, _, security, refusal):
    conf, headers, refusing = logins(world)[security]
    pod = SharedPod(world, GATEWAY_WORKERS="1", GATEWAY_LOG_LEVEL="notice")
    pod.add("a", api("/a"), conf)
    pod.add("b", api("/b"), conf, {security: refusing})
    gateway, admitting = pod.gateway.start(), pod.credentials.files[f"a_{security}.json"]

    def both():
        return statuses(gateway, "/a/secured", "/b/secured", headers=headers)

    def file_is_reported():
        return f"{security}.json" in json.dumps(pod.report("b"))

    assert both() == [200, refusal], both()
    pod.write_credentials("b", security, admitting)
    wait("the new file", lambda: both() == [200, 200] and file_is_reported())
    pod.credentials.update({f"b_{security}.json": None, f"{security}.json": admitting})
    wait("a report without the file", lambda: not file_is_reported())
    assert both() == [200, 500]
    revision = pod.offer("c", api("/c"), conf, {security: None})
    assert pod.refusal("c", revision)["reason"] == "CredentialsUnavailable"
    pod.credentials.update({f"{name}_{security}.json": admitting for name in "bc"})
    pod.serves("c", revision)
    wait("the file's return", lambda: both() == [200, 200])
    assert [f"credentials reloaded, member: {name}" in gateway.err_path.read_text() for name in "ab"] == [False, True]
    return gateway


@pytest.mark.story
def members_with_one_issuer_name_have_their_own_keys(world, _):
    keys = {"a": world.tokens.key, "b": world.tokens.other}
    with running(Issuer(), Issuer()) as issuers:
        pod = SharedPod(world, GATEWAY_WORKERS="1")
        for (name, key), issuer in zip(keys.items(), issuers, strict=True):
            issuer.keys = [algorithms.jwk(key, "RSA", kid="same")]
            pod.add(name, api(f"/{name}"), {"securities": [jwt({"jwksUrl": url(issuer.port)})]})
        gateway = pod.gateway.start()
        found = [
            statuses(gateway, "/a/secured", "/b/secured", token=token(world, key, "RS256", "same"))
            for key in keys.values()
        ]
        assert found == [[200, 401], [401, 200]]
        issuers[0].status = 404
        revision = pod.offer("c", api("/c"), {"securities": [jwt({"jwksUrl": url(issuers[0].port) + "/other"})]})
        assert pod.refusal("c", revision)["reason"] == "IssuerKeysUnavailable"
    return gateway


@pytest.mark.story
def members_share_the_fetch_of_equal_keys(world, _):
    names = [f"m{n}" for n in range(12)]
    old, new = (
        token(world, key, "RS256", kid) for key, kid in ((world.tokens.key, "old"), (world.tokens.other, "new"))
    )

    def results(text):
        return set(statuses(gateway, *(f"/{name}/secured" for name in names), token=text))

    with running(Issuer()) as issuer:
        issuer.keys = [algorithms.jwk(world.tokens.key, "RSA", kid="old")]
        pod = SharedPod(world, GATEWAY_WORKERS="1")
        for name in names:
            pod.add(name, api(f"/{name}"), {"securities": [jwt({"jwksUrl": url(issuer.port)})]})
        gateway = pod.gateway.start()
        assert (results(old), len(issuer.asked)) == ({200}, 1)
        pod.delete(names.pop(0))
        issuer.keys = [algorithms.jwk(world.tokens.other, "RSA", kid="new")]
        assert (results(new), len(issuer.asked)) == ({200}, 2)
        del names[1:-1]  # each call with an unknown key waits for a second
        assert results(old) == {401}, "a member has kept the withdrawn key, or its cached token"
    return gateway


@pytest.mark.story
def a_member_gets_no_keys_from_a_server_that_only_another_trusts(world, _):
    certificate = world.folder / "untrusted.crt"
    with running(Issuer(certificate, world.folder / "untrusted.key")) as issuer:
        issuer.keys = [algorithms.jwk(world.tokens.key, "RSA")]
        keys = {"jwksUrl": f"https://tls.test:{issuer.port}/keys"}
        pod = SharedPod(world, GATEWAY_WORKERS="1")
        gateway = pod.gateway.start()
        pod.add("a", api("/a"), {"securities": [jwt(keys | {"jwksCa": certificate.read_text()})]})
        pod.add(
            "b",
            api("/b"),
            {"securities": [jwt(keys)], "certificates": [{"name": "own", "pem": certificate.read_text()}]},
        )
        assert (
            pod.refusal("c", pod.offer("c", api("/c"), {"securities": [jwt(keys)]}))["reason"]
            == "IssuerKeysUnavailable"
        )
    return gateway


@pytest.mark.story
def members_with_one_backend_share_no_trust_login_or_connection(world, _):
    folder = world.folder
    with running(Backend(folder / "untrusted.crt", folder / "untrusted.key")) as backend:
        backend.context.load_verify_locations(folder / "ca.crt")
        backend.context.verify_mode = ssl.CERT_REQUIRED
        address = f"https://tls.test:{backend.port}"
        login = {
            "GATEWAY_LOGIN_0_backends": address,
            "GATEWAY_LOGIN_0_tls_crt": (folder / "server.crt").read_text(),
            "GATEWAY_LOGIN_0_tls_key": (folder / "server.key").read_text(),
        }
        conf = {"api": {"backends": [{"url": address}]}}
        trust = {"certificates": [{"name": "own", "pem": (folder / "untrusted.crt").read_text()}]}
        pod = SharedPod(world, GATEWAY_WORKERS="1", **login)
        pod.add("both", api("/both"), conf | trust, environment=login)
        pod.add("trust", api("/trust"), conf | trust)
        pod.add("login", api("/login"), conf, environment=login)
        pod.add(
            "public", api("/public"), {"api": {"backends": [{"url": f"https://tls.test:{world.tls.port}"}]}} | trust
        )
        gateway = pod.gateway.start()
        served = [
            name for name in ("both", "trust", "login", "both", "public") if statuses(gateway, f"/{name}/open") == [200]
        ]
        assert (served, backend.requests) == (["both", "both", "public"], 2)
    gateway.stop()
    assert all("member: trust" in line for line in gateway.findings()), gateway.findings()


@pytest.mark.story
def members_have_their_own_hooks_and_backend_tokens(world, _):
    pod = SharedPod(world, GATEWAY_WORKERS="1")
    pod.credentials.files["backend-jwt.key"] = world.tokens.other.read_text()
    for name in "ab":
        files = {
            "api.json": json.dumps(api(f"/{name}") | {"x-apim-request-hook": "mark.lua"}),
            "mark.lua": f'request.headers["x-hook"] = "{name}"',
        }
        pod.add(name, files, {"backendJwt": {"issuer": name}})
    gateway = pod.gateway.start()
    for name in "abab":
        seen = {
            header.lower(): value
            for header, value in json.loads(get(gateway, f"/{name}/secured", world.tokens.get(""))[1])["headers"]
        }
        claims = json.loads(base64.urlsafe_b64decode(seen["x-jwt-assertion"].split(".")[1] + "=="))
        assert (seen["x-hook"], claims["iss"]) == (name, name)
    return gateway


@pytest.mark.story
def one_poll_of_the_portal_is_evaluated_for_each_member(world, _):
    port, bearer = free_port(), a_token(world, "mine")
    with running(
        Portal(
            port,
            "api:online/a blocked",
            "api:online/b deprecated 5 0 /b",
            "api:online/late blocked",
            "api:other/b blocked",
        )
    ) as portal:
        pod = SharedPod(
            world, GATEWAY_WORKERS="1", PORTAL_LIVE_URL=f"http://127.0.0.1:{port}/gateway/live", API_NAME="a"
        )
        pod.add("a", api("/a"))
        pod.add("b", api("/b"))
        gateway, paths = pod.gateway.start(), ("/a/secured", "/b/secured", "/late/secured")
        pod.add("late", api("/late"))
        assert statuses(gateway, *paths, token=bearer) == [401, 200, 401]
        assert ["Deprecation" in call(gateway, f"/{name}/open").headers for name in "ab"] == [False, True]
        portal.lines = ("api:online/b blocked", "stolen")
        wait("the new list", lambda: statuses(gateway, *paths, token=bearer) == [200, 401, 200])
        assert statuses(gateway, *paths, token=a_token(world, "stolen")) == [401] * 3
        assert [status for _, _, status in portal.requests].count(200) == 2
    return gateway


@pytest.mark.story
def a_silent_key_manager_takes_no_introspections_from_another_member(
    world, _
):  # full (wide): it opens a thousand connections
    with socket.create_server(("127.0.0.1", 0), backlog=2 * MAX_INTROSPECTIONS) as silent:
        pod = SharedPod(world, GATEWAY_WORKERS="1", GATEWAY_CLIENT_BUDGET="0", GATEWAY_MEMORY_MIB="2048")
        pod.add("a", api("/a"), secured_by("km", "oauth", endpoint=url(silent.getsockname()[1])))
        pod.add("b", api("/b"), secured_by("km", "oauth", endpoint=url(world.backend.port)))
        gateway = pod.gateway.start()
        for n in range(MAX_INTROSPECTIONS):
            with socket.create_connection(("127.0.0.1", gateway.http), PATIENCE) as client:
                client.sendall(
                    f"GET /a/secured HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer token-{n}\r\n\r\n".encode()
                )
        assert statuses(gateway, "/b/secured", "/a/secured", token="good-1") == [200, 500]
    return gateway


@pytest.mark.story
def failed_lookups_and_authorizations_name_their_member_in_the_log(world, _):
    pod = SharedPod(world)
    pod.add("a", api("/a"), {"api": {"authorization": {"url": url(world.refused)}}})
    pod.add("b", api("/b"), {"api": {"backends": [{"url": "http://unknown.test"}]}})
    gateway = pod.gateway.start()
    assert 200 not in statuses(gateway, "/a/secured", "/b/secured", token=world.tokens.get(""))
    log = gateway.err_path.read_text()
    assert re.search(r"authorization service .*, member: a$", log, re.M) and re.search(
        r"DNS lookup .*, member: b$", log, re.M
    ), log
    return gateway

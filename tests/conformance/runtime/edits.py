"""A running gateway takes a new stage and new credentials in place."""

import hashlib
import http.client
import json
import os
import re
import signal
import subprocess
import time
from pathlib import Path

import pytest

from support import algorithms, h2, streams
from support.backend import Backend
from support.edits import document, edit_under_load, marked, quota
from support.jwks import Issuer, token
from support.pod import Pod, jwt
from support.traffic import url
from support.world import CLAIMS, PATIENCE, basic, get, is_listening, paused, running, says_healthy, users, wait


def connect(gateway):
    return http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)


def call(connection, method, path, body=None, **headers):
    connection.request(
        method, path, body, {"Content-Type": "application/json"} | {k.replace("_", "-"): v for k, v in headers.items()}
    )
    response = connection.getresponse()
    response.text = response.read()
    return response


def publishing(world):
    issuer = Issuer()
    issuer.keys = [algorithms.jwk(world.tokens.key, "RSA", kid="a")]
    return issuer


@pytest.mark.story
def an_idle_gateway_sleeps(world, _):
    """Each wake-up counts against the pod's CPU request, which decides whether the autoscaler removes a pod."""
    pod = Pod(world, document(1))
    gateway = pod.gateway.start()
    pod.edit(api=marked("new"))
    pids = [gateway.process.pid, *gateway.workers()]

    def wake_ups():
        return [
            int(re.search(r"^voluntary_ctxt_switches:\s+(\d+)", Path(f"/proc/{pid}/status").read_text(), re.M)[1])
            for pid in pids
        ]

    def sleeps():
        before, since = wake_ups(), time.monotonic()
        wait("the launcher to look three times", lambda: wake_ups()[0] >= before[0] + 3)
        return all(now - then < 8 * (time.monotonic() - since) for now, then in zip(wake_ups(), before, strict=True))

    wait("fewer than eight wake-ups a second", sleeps)


@pytest.mark.story
def an_edit_reaches_kept_connections_and_not_a_call_in_progress(world, _):
    with running(Backend()) as backend:
        pod = Pod(world, document(backend.port), {"api": marked("old")})
        gateway = pod.gateway.start()
        workers, kept, held, http2 = gateway.workers(), connect(gateway), connect(gateway), h2.Http2(gateway.https)
        assert call(kept, "GET", "/shop/open").headers["X-Apim-Revision"] == "first"
        http2.send(h2.frame(h2.HEADERS, h2.END_STREAM | h2.END_HEADERS, 1, h2.get(b"/shop/open")))
        streams.expect(http2.socket, b'"old"')
        held.request("GET", "/shop/files/special/held")
        assert backend.holds.wait(PATIENCE)
        first_socket = kept.sock
        name = pod.edit(api=marked("new"))
        response = call(kept, "GET", "/shop/open")
        assert (response.headers["X-Apim-Revision"], response.headers["X-Mark"], kept.sock) == (
            name,
            "new",
            first_socket,
        )
        http2.send(h2.frame(h2.HEADERS, h2.END_STREAM | h2.END_HEADERS, 3, h2.get(b"/shop/open")))
        streams.expect(http2.socket, b'"new"')
        backend.release.set()
        response = held.getresponse()
        assert (response.headers["X-Apim-Revision"], response.headers["X-Mark"]) == ("first", "old")
    assert gateway.workers() == workers
    return gateway


@pytest.mark.story
def an_edit_switches_on_what_the_start_did_not_have(world, _):
    pod = Pod(world, document(world.backend.port))
    c = connect(pod.gateway.start())
    large = json.dumps([1] * 20000 + ["x"])  # for the thread
    tool_call = json.dumps({"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": "get_open"}})

    def observed():
        return (
            call(c, "POST", "/shop/body", large).status,
            call(c, "GET", "/shop/files/special/big", Accept_Encoding="gzip").headers["Content-Encoding"],
            b'"result"' in call(c, "POST", "/shop/mcp", tool_call, Accept="application/json, text/event-stream").text,
            json.loads(call(c, "GET", "/shop/open").text)["port"],
        )

    assert observed() == (200, None, False, world.backend.port)
    pod.edit(
        api={
            "validation": {"requests": "enforce"},
            "compression": True,
            "mcp": {"enabled": True},
            "backends": [{"url": f"https://tls.test:{world.tls.port}"}],
        }
    )
    assert observed() == (400, "gzip", True, world.tls.port), observed()
    pod.edit()
    assert observed() == (200, None, False, world.backend.port)
    return pod.gateway


@pytest.mark.story
def an_edit_ends_cached_tokens_responses_and_trust(world, _):
    api = {"backends": [{"url": f"https://tls.test:{world.untrusted.port}"}]}
    pod = Pod(
        world,
        document(1) | {"x-wso2-response-cache": {"enabled": True}},
        {
            "api": api | marked("red"),
            "certificates": [{"name": "own", "pem": (world.folder / "untrusted.crt").read_text()}],
        },
        GATEWAY_WORKERS="1",
    )
    gateway, bearer = pod.gateway.start(), world.tokens.get("")
    for _ in range(2):
        assert get(gateway, "/shop/secured", bearer)[0] == 200
        assert b"red" in get(gateway, "/shop/files/special/kept")[1]
    wait("hits", lambda: gateway.metric(r'gateway_(?:token|response)_cache_total\{[^}]*result="hit"\}') == 2)
    pod.edit(api=api | marked("blue"), securities=[jwt({"keys": [{"pem": (world.folder / "ca.crt").read_text()}]})])
    assert get(gateway, "/shop/secured", bearer)[0] == 401
    assert b"blue" in get(gateway, "/shop/files/special/kept")[1]
    pod.edit(certificates=[])
    assert get(gateway, "/shop/open")[0] == 500
    return gateway


@pytest.mark.story
def an_edit_keeps_counts_and_metrics(world, _):
    pod = Pod(world, document(world.backend.port))
    gateway = pod.gateway.start()
    pod.edit(api={"rateLimits": ["quota"]}, policies=quota(3))
    assert [get(gateway, "/shop/open")[0] for _ in range(4)] == [200, 200, 200, 429]
    pod.edit(api={"rateLimits": ["quota"], "operations": [{"match": "POST /body", "hidden": True}]}, policies=quota(4))
    assert [get(gateway, "/shop/open")[0] for _ in range(2)] == [200, 429]
    wait("the sum", lambda: gateway.metric(r'gateway_requests_total\{[^}]*operation="GET /open",status="2xx"\}') == 4)
    return gateway


@pytest.mark.story
def an_edit_keeps_a_breaker_open(world, _):
    breaker = {
        "rollingWindow": {"requestVolumeThreshold": 2, "timeWindowInMillis": 100000},
        "resetTimeInMillis": 1000000,
        "statusCodes": [500],
    }
    with running(Backend()) as backend:
        backend.always = 500
        pod = Pod(world, document(backend.port, advanceEndpointConfig={"circuitBreaker": breaker}), GATEWAY_WORKERS="1")
        gateway = pod.gateway.start()
        assert [get(gateway, "/shop/open")[1] for _ in range(2)] == [b"as told"] * 2
        pod.edit(api=marked("new"))
        assert (get(gateway, "/shop/open")[0], backend.requests) == (500, 2)
    return gateway


@pytest.mark.story
def an_edit_sends_a_login_only_to_the_backends_that_it_names(world, _):
    pod = Pod(
        world,
        document(world.backend.port),
        GATEWAY_LOGIN_0_backends=url(world.backend.port),
        GATEWAY_LOGIN_0_username="u",
        GATEWAY_LOGIN_0_password="p",
    )
    gateway = pod.gateway.start()
    for backend, is_sent in ((f"https://tls.test:{world.tls.port}", False), (url(world.backend.port), True)):
        pod.edit(api={"backends": [{"url": backend}]})
        status, body = get(gateway, "/shop/open")
        assert (status, basic("u", "p").encode() in body) == (200, is_sent), body
    return gateway


@pytest.mark.story
def an_edit_that_is_unusable_is_refused_with_its_cause(world, _):
    pod = Pod(world, document(world.backend.port))
    gateway = pod.gateway.start()
    name = pod.edit(api=marked("good"))
    for conf, reason, text in (
        ({"api": {"rateLimits": ["missing"]}}, "StageInvalid", "missing"),
        ({"unknown": 1}, "StageInvalid", "unknown"),
        ({"settings": {"http2": False}}, "RestartRequired", "HTTP/2 off"),
        (
            {"api": {"security": ["late"]}, "securities": [{"name": "late", "type": "basic"}]},
            "CredentialsUnavailable",
            "late.json",
        ),
    ):
        refusal = pod.refusal(pod.offer(**conf))
        assert refusal and refusal["reason"] == reason and text in refusal["message"], refusal
        assert call(connect(gateway), "GET", "/shop/open").headers["X-Apim-Revision"] == name
    gateway.write_credentials("late", users(("a", "b")))
    pod.serves(refusal["revision"])
    assert get(gateway, "/shop/secured", headers={"Authorization": basic("a", "b")})[0] == 200
    pod.mount({"candidate": None})
    pod.serves(name)
    pod.files["documents.sha256"] = "0" * 64
    assert "other documents" in pod.refusal(pod.offer())["message"]
    return gateway


@pytest.mark.story
def an_edit_waits_for_a_new_issuer_and_not_for_a_known_one(world, _):
    with running(publishing(world)) as issuer:
        pod = Pod(world, document(world.backend.port))
        gateway, bearer = pod.gateway.start(), token(world, world.tokens.key, "RS256", "a", iss="new")
        securities = [jwt({"issuer": "new", "jwksUrl": url(issuer.port)})]
        issuer.status = 404
        name = pod.offer(securities=securities)
        for is_restarted in (False, True):
            if is_restarted:
                gateway.stop()
                gateway.start()
            refusal = pod.refusal(name)
            assert refusal and refusal["reason"] == "IssuerKeysUnavailable" and "404" in refusal["message"], refusal
            assert [get(gateway, "/shop/secured", t)[0] for t in (world.tokens.get(""), bearer)] == [200, 401]
        issuer.status = 200
        pod.serves(name)
        c = connect(gateway)
        wait("this worker's keys", lambda: get(gateway, "/shop/secured", bearer, c)[0] == 200)
        issuer.status = 503
        pod.edit(securities=securities, api=marked("new"))
        assert get(gateway, "/shop/secured", bearer, c)[0] == 200
    return gateway


@pytest.mark.story
def an_edit_in_a_rollout_is_not_ready_without_the_keys_of_new_issuers(world, _):
    with running(publishing(world)) as issuer:
        pod = Pod(world, document(world.backend.port), {"securities": [jwt({"jwksUrl": url(world.refused)})]})
        pod.mount({"new-issuers": CLAIMS["iss"]})
        gateway = pod.gateway
        with open(gateway.log_path, "ab") as out, open(gateway.err_path, "ab") as err:
            gateway.process = subprocess.Popen([gateway.binary], env=gateway.environment, stdout=out, stderr=err)
        refusal = wait("the refusal", lambda: is_listening(gateway.metrics) and pod.report().get("refused"))
        assert (refusal["revision"], refusal["reason"]) == ("first", "IssuerKeysUnavailable")
        assert not says_healthy("127.0.0.1", gateway.http)
        pod.mount({"conf": json.dumps({"securities": [jwt({"jwksUrl": url(issuer.port)})]}), "revision": "corrected"})
        wait("the gateway's health", gateway.is_healthy)
    return gateway


@pytest.mark.story
def an_edit_outlives_a_reload_a_crash_and_a_restart(world, _):
    pod = Pod(world, document(world.backend.port), GATEWAY_WORKERS="1")
    gateway = pod.gateway.start()
    name = pod.offer(api=marked("new"))
    pod.serves(name)
    (gateway.folder / "new").mkdir()
    for suffix in ("crt", "key"):
        (gateway.folder / f"new/tls.{suffix}").write_text((world.folder / f"server.{suffix}").read_text())
    (gateway.folder / "new").rename(gateway.folder / "tls")
    digest = hashlib.sha256((world.folder / "server.crt").read_bytes()).hexdigest()[:16]
    wait("the certificate", lambda: pod.report().get("files", {}).get(f"{gateway.folder}/tls/tls.crt") == digest)
    assert call(connect(gateway), "GET", "/shop/open").headers["X-Mark"] == "new"
    wait("the old worker's end", lambda: len(gateway.workers()) == 1)
    (worker,) = gateway.workers()
    os.kill(int(worker), signal.SIGKILL)
    wait("another worker", lambda: gateway.workers() - {worker})
    assert call(connect(gateway), "GET", "/shop/open").headers["X-Mark"] == "new"
    gateway.stop()
    assert len(gateway.findings()) == 1, gateway.findings()
    gateway.err_path.write_text("")
    assert call(connect(gateway.start()), "GET", "/shop/open").headers["X-Mark"] == "new"
    return gateway


@pytest.mark.story
def an_edit_of_credentials_is_reported_and_needs_no_valid_stage(world, _):
    pod = Pod(
        world,
        document(world.backend.port),
        {"api": {"security": ["users"]}, "securities": [{"name": "users", "type": "basic"}]},
    )
    gateway = pod.gateway.start()

    def statuses():
        return [
            get(gateway, "/shop/secured", headers={"Authorization": basic("admin", p)})[0] for p in ("admin", "fresh")
        ]

    assert pod.refusal(pod.offer(unknown=1))
    with paused(int(gateway.workers().pop())):
        gateway.write_credentials("users", users(("admin", "fresh")))
        (gateway.credentials / "users.json.version").write_text("7")
        wait("a report without a revision, since one worker is behind", lambda: "revision" not in pod.report())
    wait("the label", lambda: pod.report().get("credentials") == {"users.json": "7"})
    assert statuses() == [401, 200]
    gateway.write_credentials("users", "{ broken")
    pod.edit()
    assert statuses() == [401, 200]
    return gateway


@pytest.mark.story
def an_edit_frees_a_revision_with_calls_of_its_own_under_way(world, _):
    with running(Backend(), publishing(world)) as (manager, issuer):
        opaque = {"name": "km", "type": "oauth", "endpoint": url(manager.port)}
        api = {"security": ["km"], "validation": {"requests": "enforce"}}
        pod = Pod(
            world,
            document(world.backend.port),
            {"api": api, "securities": [opaque]},
            GATEWAY_WORKERS="1",
            OTEL_EXPORTER_OTLP_ENDPOINT=url(world.backend.port),
        )
        gateway = pod.gateway.start()
        pod.edit()
        gone, patient = h2.Http2(gateway.https), connect(gateway)
        gone.send(
            h2.frame(
                h2.HEADERS,
                h2.END_STREAM | h2.END_HEADERS,
                1,
                h2.get(b"/shop/secured") + h2.literal(b"authorization", b"Bearer good-held"),
            )
        )
        wait("the first introspection", lambda: manager.asked)
        pod.edit()
        patient.request("GET", "/shop/secured", headers={"Authorization": "Bearer good-held"})
        wait("an introspection by the new revision", lambda: len(manager.asked) == 2)
        gone.close()
        issuer.hold.clear()
        pod.offer(
            api={"security": ["km", "default-security-jwt"]}, securities=[opaque, jwt({"jwksUrl": url(issuer.port)})]
        )
        wait("a fetch of keys", lambda: issuer.asked)
        pod.edit()
        issuer.hold.set()
        manager.release.set()
        assert patient.getresponse().status == 200
    return gateway


@pytest.mark.story
def an_edit_under_load_fails_no_call_and_cuts_no_stream(world, _):
    return edit_under_load(world, 3)[0]

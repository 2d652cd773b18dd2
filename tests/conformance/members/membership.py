"""Members are added, changed, broken and deleted while a shared gateway runs."""

import gzip
import hashlib
import http.client
import json
import os
import signal
import subprocess

import pytest

from support import h2, streams
from support.edits import marked
from support.jwks import Issuer
from support.pod import jwt, renew
from support.shared import SharedPod, api, statuses, unlimited
from support.traffic import url
from support.world import PATIENCE, Load, basic, get, is_listening, running, wait


def bundle_of(pod, name, revision="candidate."):
    return f"{name}_bundle.{pod.members.files[f'{name}_{revision}documents.sha256']}"


def launch(gateway):
    """Starts the gateway without waiting for its readiness."""
    with open(gateway.log_path, "ab") as out, open(gateway.err_path, "ab") as err:
        gateway.process = subprocess.Popen([gateway.binary], env=gateway.environment, stdout=out, stderr=err)
    wait("the listener", lambda: is_listening(gateway.metrics))


@pytest.mark.story
def a_gateway_without_members_is_ready_and_takes_its_first(world, _):
    pod = SharedPod(world, {"maxBodyBytes": 100})
    gateway = pod.gateway.start()
    assert (pod.report()["members"], statuses(gateway, "/a/open", "/")) == ({}, [404, 404])
    pod.credentials.files["a_users.json.version"] = "7"
    revision = pod.add(
        "a", api("/a"), {"api": {"security": ["users"]}, "securities": [{"name": "users", "type": "basic"}]}
    )
    report = pod.report()
    assert (
        report["members"]
        == {"a": pod.report("a")}
        == {"a": {"revision": revision, "credentials": {"users.json": "7"}, "files": report["files"]}}
    )
    assert pod.report("unknown") == {
        "files": report["files"],
        "gateway": {"memoryPercent": 0, "unserved": []},
    }
    assert statuses(gateway, "/a/open", "/a/secured", "/ab/open") == [200, 401, 404]
    assert statuses(gateway, "/a/open", headers={"Content-Length": "101"}) == [413]
    return gateway


@pytest.mark.story
def members_come_break_and_go_without_disturbing_another(world, _):
    with running(streams.StreamBackend()) as backend:
        pod = SharedPod(world)
        pod.add("steady", api("/steady", backend.port), unlimited(timeoutSeconds=3600))
        gateway = pod.gateway.start()
        workers, opened = gateway.workers(), streams.open_all(gateway, "/steady/stream", backend)
        with Load(gateway, "/steady/secured", 1, {"Authorization": "Bearer " + world.tokens.get("")}) as load:
            pod.add("a", api("/old"))
            good = pod.add("a", api("/a"), {"api": marked("good")})
            assert statuses(gateway, "/old/open", "/a/open") == [404, 200]
            for file, content, cause in (
                ("a_candidate", b"{\xff\x01", "conf"),
                ("a_candidate.environment", '{"x": secret}', "environment"),
                (None, gzip.compress(b"{}\n")[:-3], "gzip"),
                (None, gzip.compress(b"{}\n"), "other documents"),
                (None, gzip.compress(bytes(20 << 20), 1), "larger than"),
                (None, None, "No such file"),
            ):
                revision = pod.put("a", api("/new"), is_candidate=True)
                pod.members.update({file or bundle_of(pod, "a"): content})
                refusal = pod.refusal("a", revision)
                assert refusal and refusal["reason"] == "StageInvalid" and cause in refusal["message"], refusal
                assert (pod.report("a")["revision"], statuses(gateway, "/a/open", "/new/open")) == (good, [200, 404])
            pod.members.update({"a_candidate.revision": b'\xff\x01"'})
            pod.add("b", api("/b"))
            pod.delete("a")
            wait("404", lambda: statuses(gateway, "/a/open", "/b/open") == [404, 200])
        for stream in opened:
            stream.echo()
            stream.socket.close()
    assert load.done > 0 and not load.failures and load.closed == 0, load.failures[:3]
    assert gateway.workers() == workers
    assert gateway.metric(r'gateway_token_cache_total\{[^}]*result="miss"\}') == 1
    wait("the removal of unused contracts", lambda: len(list((gateway.folder / "run/revisions").iterdir())) == 2)
    return gateway


@pytest.mark.story
def a_member_that_hangs_delays_no_other_and_not_the_readiness(world, _):
    """Reading a FIFO takes as long as the test wants."""
    pod = SharedPod(world)
    gateway = pod.gateway.start()
    os.mkfifo(gateway.folder / "fifo")
    with running(Issuer()) as issuer:
        issuer.hold.clear()
        pod.put("keyless", api("/keyless"), {"securities": [jwt({"jwksUrl": url(issuer.port)})]}, is_candidate=True)
        revision = pod.put("slow", api("/slow"), is_candidate=True)
        bundle = pod.members.files[bundle_of(pod, "slow")]
        pod.members.update({bundle_of(pod, "slow"): gateway.folder / "fifo", "slow_base-paths": "/slow\n"})
        wait("the member", lambda: "slow" in pod.report()["members"])
        pod.add("quick", api("/quick"))
        assert statuses(gateway, "/quick/open", "/slow/open", "/health") == [200, 503, 200]
        assert "refused" not in pod.report("slow")
        issuer.hold.set()
    (gateway.folder / "fifo").write_bytes(bundle)
    pod.serves("slow", revision)
    return gateway


@pytest.mark.story
def a_member_is_refused_what_the_pod_or_another_member_has(world, _):
    pod = SharedPod(world)
    pod.add("first", api("/shop/v1"), {"api": {"mcp": {"enabled": True}}})
    gateway = pod.gateway.start()
    for document, reason, cause in (
        (api("/b") | {"x-wso2-mutual-ssl": "mandatory"}, "StageInvalid", "client certificates"),
        *(
            (api(path), "BasePathTaken", 'API "first"')
            for path in ("/", "/.well-known", "/SHOP", "/shop/v1/x", "/shop/v1")
        ),
    ):
        revision = pod.offer("second", document)
        refusal = pod.refusal("second", revision)
        assert refusal and refusal["reason"] == reason and cause in refusal["message"], refusal
    gateway.stop()
    gateway.start()
    assert pod.report("second")["refused"]["reason"] == "BasePathTaken"
    pod.add("first", api("/shop/v10"))
    pod.serves("second", revision)
    return gateway


@pytest.mark.story
def a_member_that_cannot_load_stops_a_rollout_but_not_a_restart(world, _):
    pod = SharedPod(world, GATEWAY_ROLLOUT="new")
    gateway = pod.gateway
    pod.add("good", api("/good"), {"securities": [jwt({"jwksUrl": url(world.refused)})]})
    pod.offer("newcomer", api("/newcomer"), {"unknown": 1})
    revision = pod.add("bad", api("/bad"), {"unknown": 1})
    pod.members.update(
        {
            "bad_base-paths": "/bad\n/worse",
            "settled": "old\nnewer\n",
            "good_new-issuers": jwt({})["issuers"][0]["issuer"],
        }
    )
    launch(gateway)
    assert pod.refusal("bad", revision)["reason"] == "StageInvalid"
    pod.add("late", api("/late"))
    assert not gateway.is_healthy()
    pod.members.update({"settled": "old\nnew\n"})
    wait("the readiness", gateway.is_healthy)
    assert statuses(gateway, "/good/open", "/bad/open", "/worse", "/badly") == [200, 503, 503, 404]
    assert pod.report()["gateway"]["unserved"] == ["bad"]
    gateway.stop()
    pod.members.update({"settled": None, "bad_conf": None})
    return gateway.start()


@pytest.mark.story
def members_outlive_a_reload_and_a_crash_without_passwords_on_the_disk(world, _):
    pod = SharedPod(world, GATEWAY_WORKERS="1")
    login = {
        "GATEWAY_LOGIN_0_backends": url(world.backend.port),
        "GATEWAY_LOGIN_0_username": "u",
        "GATEWAY_LOGIN_0_password": "secret",
    }
    pod.add("a", api("/a"))
    gateway = pod.gateway.start()
    assert not pod.refusal("b", pod.offer("b", api("/b"), unlimited(), environment=login))

    def both_are_served():
        return (
            statuses(gateway, "/a/open", "/health") == [200, 200]
            and basic("u", "secret").encode() in get(gateway, "/b/open")[1]
        )

    with Load(gateway, "/b/open", 1) as load:
        renew(gateway.folder / "tls", "renewed")
        certificate = gateway.folder / "tls/tls.crt"
        digest = hashlib.sha256(certificate.read_bytes()).hexdigest()[:16]
        wait("the certificate", lambda: pod.report("a").get("files", {}).get(str(certificate)) == digest)
    assert both_are_served() and not load.failures, load.failures[:3]
    wait("the old worker's end", lambda: len(gateway.workers()) == 1)
    (worker,) = gateway.workers()
    os.kill(int(worker), signal.SIGKILL)
    wait("another worker", lambda: gateway.workers() - {worker})
    assert both_are_served()
    assert not [
        path for path in (gateway.folder / "run").rglob("*") if path.is_file() and b"secret" in path.read_bytes()
    ]
    gateway.stop()
    assert len(gateway.findings()) == 1, gateway.findings()


@pytest.mark.story
def a_deleted_member_drains_beside_its_namesake(world, _):
    with running(streams.StreamBackend()) as backend:
        pod = SharedPod(world, GATEWAY_DRAIN_SECONDS="3600", GATEWAY_WORKERS="1")
        pod.add("a", api("/a", backend.port))
        gateway = pod.gateway.start()
        old = streams.WebSocket(gateway, "/a/stream")
        assert statuses(gateway, "/a/secured", token=world.tokens.get("")) == [200]
        pod.delete("a")
        pod.add(
            "a",
            api("/a", backend.port),
            {"securities": [jwt({"keys": [{"pem": (world.folder / "ca.crt").read_text()}]})]},
        )
        assert statuses(gateway, "/a/open", "/a/secured", token=world.tokens.get("")) == [200, 401]
        old.echo()
        old.socket.close()
        gateway.stop()
        gateway.environment["GATEWAY_DRAIN_SECONDS"] = "1"
        endless = streams.WebSocket(gateway.start(), "/a/stream")
        pod.delete("a")
        assert endless.socket.recv(1) == b""
    return gateway


@pytest.mark.story
def a_member_without_an_accepted_revision_serves_until_its_candidate_is_refused(world, _):
    pod = SharedPod(world, GATEWAY_WORKERS="1")
    pod.add("a", api("/a"), unlimited())
    gateway = pod.gateway.start()
    with Load(gateway, "/a/open", 1) as load:
        pod.members.files |= {"a_conf": None, "a_base-paths": "/a"}
        pod.serves("a", pod.offer("a", api("/a"), unlimited()))
    assert not load.failures, load.failures[:3]
    assert pod.refusal("a", pod.offer("a", api("/a"), {"unknown": 1}))
    assert statuses(gateway, "/a/open") == [503]
    return gateway


@pytest.mark.story
def a_leaving_member_ends_the_connections_of_its_clients(world, _):
    pod = SharedPod(world)
    pod.add("a", api("/a"))
    pod.add("b", api("/b"))
    pod.members.update({"a_leaving": ""})
    gateway = pod.gateway.start()
    kept = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)
    assert [(get(gateway, path, connection=kept)[0], kept.sock is None) for path in ("/b/open", "/a/open")] == [
        (200, False),
        (200, True),
    ]
    busy, idle = h2.Http2(gateway.https), h2.Http2(gateway.https)
    for client, stream in ((idle, 1), (busy, 1), (busy, 3)):
        client.send(h2.frame(h2.HEADERS, h2.END_STREAM | h2.END_HEADERS, stream, h2.get(b"/a/open")))
        streams.expect(client.socket, json.dumps("/a/open").encode())
    idle.socket.settimeout(100)  # nginx closes any idle connection after 120 seconds
    wait("the end of both connections", lambda: not busy.socket.recv(4096) and not idle.socket.recv(4096))
    return gateway


@pytest.mark.story
def a_shared_file_replaces_those_of_the_members_without_a_failed_call(world, _):
    pod, token = SharedPod(world), world.tokens.get("")
    for name in "ab":
        pod.add(name, api(f"/{name}"), unlimited())
    gateway, own = pod.gateway.start(), dict(pod.credentials.files)
    shared = {file[1:]: text for file, text in own.items()}
    for files in 10 * [own, shared]:
        pod.credentials.update(dict.fromkeys(own | shared) | files)
        assert statuses(gateway, "/a/secured", "/b/secured", token=token) == [200, 200]
    pod.credentials.update(dict.fromkeys(shared))
    wait("the refusals", lambda: statuses(gateway, "/a/secured", "/b/secured", token=token) == [500, 500])
    return gateway


@pytest.mark.story
def the_connection_of_a_leaving_members_stream_gets_goaway(world, _):
    def frames_until(client, last):
        kinds = []
        for kind, *_ in client.frames():
            kinds.append(kind)
            if kind == last:
                return kinds
        raise AssertionError(f"no frame of type {last} came after {kinds}")

    def echo(client):
        client.send(h2.frame(h2.DATA, 0, 1, bytes(5)))
        return frames_until(client, h2.DATA)

    with running(streams.StreamBackend()) as backend:
        pod = SharedPod(world, GATEWAY_WORKERS="1")
        for name in "ab":
            pod.add(name, api(f"/{name}", backend.port))
        gateway = pod.gateway.start()
        leaving, staying = (streams.Grpc(gateway, f"/{name}/stream").client for name in "ab")
        pod.add("a", api("/a", backend.port), unlimited())  # the stream belongs to a replaced revision
        pod.members.update({"a_leaving": ""})
        frames_until(leaving, h2.GOAWAY)
        assert h2.RST_STREAM not in echo(leaving)
        assert h2.GOAWAY not in echo(staying)
        leaving.close()
        staying.close()
    return gateway

"""No caller, file or address harms another one."""

import json
import os
import signal
import socket
import subprocess

import pytest

from support import algorithms, cache, endpoints, grpc_peers, jwks, limits
from support.backend import Backend
from support.compiled import curl, document
from support.dialog import Connection
from support.world import CLAIMS, basic, free_port, get, says_healthy, users, wait

BREAKER = {"windowMs": 60000, "bucketMs": 10000, "volume": 3, "percent": 50, "resetMs": 60000, "codes": [500]}
WEBSOCKET = {"Connection": "upgrade", "Upgrade": "websocket"}


def reasons(gateway, path, n):
    return [line.get("reason") for line in gateway.logged(path, n)]


@pytest.mark.story
def callers_of_an_ordinary_issuer_have_their_own_limits(world, _):
    contract = json.loads(limits.contract(world, {}, []))
    contract["limits"]["subscription"][0]["count"] = 1
    gateway = world.gateway(json.dumps(contract)).start()
    claims = {name: CLAIMS[name] for name in ("iss", "aud", "exp")} | {"scope": "read"}
    tokens = [
        world.tokens.sign(claims | more)
        for more in (
            {"sub": "ann", "azp": "shop"},
            {"sub": "bob", "azp": "shop"},
            {"sub": "ann", "client_id": "till"},
            {"sub": "ann"},
        )
    ]
    for expected in (200, 429):
        assert [get(gateway, "/store/v1.0.0/products/1", token)[0] for token in tokens] == [expected] * 4
        assert [get(gateway, "/users/opaque", f"good-for-{user}")[0] for user in ("ann", "bob")] == [expected] * 2
        assert [
            get(gateway, "/users/basic", headers={"Authorization": basic(*user)})[0]
            for user in (("admin", "admin"), ("old", "older"))
        ] == [expected] * 2
    logged = {
        (line.get("issuer"), line.get("application"), line["user"])
        for line in gateway.logged("/store/v1.0.0/products/1", 8)
    }
    assert logged == {
        (CLAIMS["iss"], *caller) for caller in (("shop", "ann"), ("shop", "bob"), ("till", "ann"), (None, "ann"))
    }, logged
    return gateway


@pytest.mark.story
def a_protocol_that_the_backend_lacks_opens_no_circuit_for_others(world, _):
    a, b = Backend(), Backend()
    gateway = endpoints.start(
        world,
        {"url": endpoints.url(a), "breaker": BREAKER},
        failover={"url": endpoints.url(a), "further": [endpoints.url(b)], "failover": True},
    )

    def grpc_circuit_opens():
        """A call does not count if the backend fails before the body has arrived, so the number of calls varies."""
        assert grpc_peers.call(gateway, "/pool/grpc")[1]["grpc-status"] == "14"
        return "circuit open" in reasons(gateway, "/pool/grpc", 1)

    wait("a circuit of gRPC's own", grpc_circuit_opens)
    assert endpoints.ask(gateway)[0] == 200
    a.told = [500] * 3 + [501]
    for _ in range(3):
        assert endpoints.ask(gateway, headers=WEBSOCKET)[0] == 500
    assert endpoints.port(endpoints.ask(gateway, "/failover/x", headers=WEBSOCKET)) == b.port
    assert endpoints.ask(gateway)[0] == 200
    assert endpoints.port(endpoints.ask(gateway, "/failover/x")) == a.port
    return gateway


@pytest.mark.story
def a_deadline_that_the_client_chose_opens_no_circuit(world, _):
    gateway = endpoints.start(world, {"url": endpoints.url(Backend()), "breaker": BREAKER})
    for _ in range(4):
        grpc_peers.call(gateway, "/pool/x", "-H", "grpc-timeout: 1n")
    assert reasons(gateway, "/pool/x", 4) == ["the caller's deadline has passed"] * 4
    return gateway


@pytest.mark.story
def a_body_that_the_client_does_not_finish_opens_no_circuit(world, _):
    backend = Backend()
    gateway = endpoints.start(world, {"url": endpoints.url(backend), "breaker": BREAKER})
    for _ in range(4):
        client = Connection(gateway.http)
        client.send(b"POST /pool/x HTTP/1.1\r\nHost: x\r\nContent-Length: 100\r\n\r\nhalf")
        wait("the request at the backend", backend.has_headers.is_set)  # one that was not sent yet is tried again
        backend.has_headers.clear()
        backend.always = "nothing"
        backend.hang_up()  # as a backend does that has waited long enough
        assert client.answer().status == 500
        client.close()
    assert reasons(gateway, "/pool/x", 4) == ["backend failed"] * 4
    assert gateway.metric("gateway_upstream_errors_total") == 0
    backend.always = None
    assert endpoints.ask(gateway)[0] == 200
    backend.stop()
    return gateway


@pytest.mark.story
def a_trial_that_its_client_prolongs_keeps_no_circuit_open(world, _):
    backend = Backend()
    gateway = endpoints.start(world, {"url": endpoints.url(backend), "breaker": BREAKER | {"resetMs": 200}})
    for request in (
        b"GET /pool/files/special/drip HTTP/1.1\r\nHost: x\r\n\r\n",
        b"POST /pool/x HTTP/1.1\r\nHost: x\r\nContent-Length: 100\r\n\r\nhalf",
    ):
        backend.always = 500
        wait("an open circuit", lambda: endpoints.ask(gateway) == (500, endpoints.CIRCUIT_OPEN))
        backend.always, clients, before = None, [], backend.connections
        backend.hang_up()

        def is_trial(request=request, clients=clients, before=before):
            clients.append(Connection(gateway.http))
            clients[-1].send(request)
            return backend.connections > before

        wait("a trial", is_trial)
        wait("a closed circuit", lambda: endpoints.ask(gateway)[0] == 200, 45)  # the trial itself times out after 60 s
        for client in clients:
            client.close()
    return gateway


@pytest.mark.story
def what_the_backend_learns_about_a_caller_is_cached_for_no_other(world, _):
    gateway = cache.keeping(world)
    path = cache.say(body="{n}", h="Cache-Control:max-age=100")
    other = cache.is_kept(gateway, path, Host="other.example")
    usual = cache.is_kept(gateway, path)
    assert other != usual

    def body(path, *options, url=f"http://127.0.0.1:{gateway.http}"):
        command = ["curl", "-gsk", "-H", f"Host: 127.0.0.1:{gateway.http}", *options, f"{url}/kept{path}"]
        return subprocess.run(command, capture_output=True, text=True, check=True).stdout

    assert body(path, url=f"https://127.0.0.1:{gateway.https}") != usual
    assert body(path, "--interface", "127.0.0.2") == usual, "addresses share a response that does not vary by them"
    varied = cache.say(body="{n}", h=["Cache-Control:max-age=100", "Vary:X-Forwarded-For"])
    assert cache.is_kept(gateway, varied) != body(varied, "--interface", "127.0.0.2")
    return gateway


@pytest.mark.story
def a_missing_file_of_credentials_does_not_freeze_the_others(world, _):
    gateway = world.gateway(GATEWAY_WORKERS="1").start()

    def status(path, *user):
        return get(gateway, path, headers={"Authorization": basic(*user)})[0]

    (gateway.credentials / "more-users.json").unlink()
    gateway.write_credentials("users", users(("admin", "fresh")))
    wait("the new password", lambda: status("/users/basic", "admin", "fresh") == 200)
    assert status("/users/basic", "admin", "admin") == 401
    assert status("/users/two", "other", "0ther") == 200, "the last valid file stays in use"
    return gateway


@pytest.mark.story
def key_managers_and_issuers_are_tried_at_every_address(world, _):
    hosts = world.folder / "two-addresses"
    hosts.write_text("::1 tls.test\n127.0.0.1 tls.test\n127.0.0.2 silent.test\n127.0.0.1 silent.test\n")
    gateway = world.gateway(GATEWAY_HOSTS=str(hosts)).start()
    assert get(gateway, "/users/opaque", "good-at-the-second-address")[0] == 200
    gateway.stop()
    issuer = jwks.Issuer(port=free_port())
    issuer.keys = [algorithms.jwk(world.tokens.kinds["P-256"], "P-256", kid="known")]
    # A listener with a full backlog drops SYNs, as a host does that is down.
    with (
        socket.create_server(("127.0.0.2", issuer.port), backlog=0),
        socket.create_connection(("127.0.0.2", issuer.port)),
    ):
        gateway = jwks.started(
            world, f"http://silent.test:{issuer.port}/", GATEWAY_HOSTS=str(hosts), GATEWAY_WORKERS="1"
        )
        assert jwks.status(gateway, jwks.token(world, "P-256", "ES256", "known")) == 200
    issuer.stop()
    return gateway


@pytest.mark.story
def keys_that_cannot_be_fetched_are_not_a_bad_signature(world, _):
    issuer = jwks.Issuer()
    issuer.status = 404
    gateway = jwks.started(world, f"http://127.0.0.1:{issuer.port}/", GATEWAY_WORKERS="1")
    token = jwks.token(world, "P-256", "ES256", "known")
    assert curl(gateway, "/a/x", scheme="http", token=token) == (503, 503)
    assert reasons(gateway, "/a/x", 1) == ["issuer keys not loaded"]
    assert jwks.status(gateway, jwks.token(world, "P-256", "ES256", "known", exp=1)) == 401
    issuer.status, issuer.keys = 200, [algorithms.jwk(world.tokens.kinds["P-256"], "P-256", kid="known")]
    wait("the keys", lambda: jwks.status(gateway, token) == 200)
    assert jwks.status(gateway, jwks.token(world, "P-384", "ES384", "unknown")) == 401
    issuer.stop()
    return gateway


@pytest.mark.story
def the_programs_of_a_checkout_find_each_other(world, _):
    path = world.folder / "checkout.yaml"
    path.write_text(
        document(
            "A",
            "/a",
            "paths: {/open: {get: {x-wso2-disable-security: true}}}",
            f"http://127.0.0.1:{world.backend.port}",
        )
    )
    gateway = world.gateway("{}", GATEWAY_USAGE_URL=f"nats://127.0.0.1:{world.refused}", GATEWAY_PRE_STOP_SECONDS="0")
    del gateway.environment["GATEWAY_MODULE"]
    with open(gateway.err_path, "ab") as err:
        gateway.process = subprocess.Popen(
            [gateway.binary, path], env=gateway.environment, stdout=subprocess.DEVNULL, stderr=err
        )
    wait(
        "the gateway's health",
        lambda: gateway.process.poll() is not None or says_healthy(gateway.address, gateway.http),
    )
    assert gateway.process.poll() is None, gateway.err_path.read_text()
    assert get(gateway, "/a/open")[0] == 200
    assert gateway.stop(signal.SIGTERM) == 0
    assert os.strerror(2) not in gateway.err_path.read_text(), gateway.err_path.read_text()

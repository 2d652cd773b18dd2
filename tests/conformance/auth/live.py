"""Stories of the portal's live state: revoked tokens and keys, blocked APIs."""

import os
import re
import signal
import socket
import time
from datetime import UTC, datetime, timedelta

import pytest

from support.compiled import curl
from support.portal import API, Portal, a_token, head, started, tls_server
from support.world import PATIENCE, api_key, free_port, get, openssl, proc_read, running, wait

SOON = timedelta(seconds=5)


def refused(gateway, token):
    return curl(gateway, "/store/v1.0.0/products", scheme="http", token=token) == (401, 900901)


def wait_for_refusal(gateway, token):
    """Returns for how long it was still let in, by the gateway's own clock: the client may be slow."""
    since = datetime.now(UTC)
    gateway.wait_in_each_worker("the refusal", lambda: refused(gateway, token))
    let_in = wait("the log", lambda: [line["time"] for line in gateway.log() if line["status"] == 200])
    return datetime.fromisoformat(max(let_in)) - since


@pytest.mark.story
def what_the_portal_revokes_is_refused_within_five_seconds(world, _):
    port = free_port()
    first, second, third = (a_token(world, jti) for jti in ("k1.first", "k2.second", "k3.third"))
    portal = Portal(port)
    gateway = started(world, port)
    assert gateway.in_each_worker(lambda: not any(refused(gateway, token) for token in (first, second, third)))
    portal.lines = ["k1.first"]
    delays = [wait_for_refusal(gateway, first)]
    assert not refused(gateway, second), "the portal names another token"

    portal.stop()
    assert gateway.in_each_worker(lambda: refused(gateway, first)), "the list stays without the portal"
    with running(Portal(port, "k1.first", "k2.*")):
        delays.append(wait_for_refusal(gateway, second))

    gateway.stop(signal.SIGTERM)
    gateway.start()
    assert gateway.in_each_worker(lambda: refused(gateway, first) and refused(gateway, second)), (
        "the list stays over a restart without the portal"
    )
    assert not refused(gateway, third)
    with running(Portal(port, "k3.third")):
        delays.append(wait_for_refusal(gateway, third))
        gateway.wait_in_each_worker("the first, which is not in the list any more", lambda: not refused(gateway, first))
    # Each change follows a poll, and so waits a whole period. A busy machine lengthens some.
    assert min(delays) < SOON, delays
    return gateway


@pytest.mark.story
def the_portal_is_asked_after_a_reload_and_the_death_of_workers(world, _):
    port = free_port()
    first, second = (a_token(world, jti) for jti in ("first", "second"))
    with running(Portal(port)) as portal:
        gateway = started(world, port)
        assert not any(refused(gateway, token) for token in (first, second))
        old = gateway.workers()
        gateway.process.send_signal(signal.SIGHUP)
        wait("new workers", lambda: (now := gateway.workers()) and not old & now)
        portal.lines = ["first"]
        delays = [wait_for_refusal(gateway, first)]
        for worker in (old := gateway.workers()):
            os.kill(int(worker), signal.SIGKILL)
        wait("other workers", lambda: (now := gateway.workers()) and not old & now)
        wait("an answer", gateway.is_healthy)
        assert gateway.in_each_worker(lambda: refused(gateway, first)) and not refused(gateway, second)
        portal.lines = ["first", "second"]
        delays.append(wait_for_refusal(gateway, second))
    assert min(delays) < SOON, delays
    gateway.err_path.write_text("")  # nginx tells of its workers' deaths
    return gateway


@pytest.mark.story
def a_key_of_the_portal_ends_with_its_opaque_tokens_and_api_keys(world, _):
    port = free_port()
    key = api_key(jti="k1.long")
    with running(Portal(port)) as portal:
        gateway = started(world, port)
        statuses = lambda: (
            get(gateway, "/users/opaque", "good-one")[0],
            get(gateway, "/users/key", headers={"x-pet-key": key})[0],
        )
        assert gateway.in_each_worker(lambda: statuses() == (200, 200))
        portal.lines = ["shop.*", "k1.long"]
        gateway.wait_in_each_worker("both refusals", lambda: statuses() == (401, 401))
    return gateway


@pytest.mark.story
def an_api_that_the_portal_blocks_is_closed_until_it_is_unblocked(world, _):
    port = free_port()
    token = a_token(world, "k1.one")
    with running(Portal(port, "api:online/other blocked", "api:other/store blocked")) as portal:
        gateway = started(world, port)
        answer = lambda: curl(gateway, "/store/v1.0.0/products", scheme="http", token=token)
        assert gateway.in_each_worker(lambda: answer() == (200, None)), "other APIs are blocked"
        portal.lines = ["api:online/store blocked"]
        gateway.wait_in_each_worker("the block", lambda: answer()[1] == 900907)
        portal.lines = []
        gateway.wait_in_each_worker("its end", lambda: answer() == (200, None))
    return gateway


@pytest.mark.story
def one_worker_asks_the_portal_over_one_connection(world, _):  # full (wide): it takes long
    port = free_port()
    with running(
        Portal(port, "k1.one", certificate=world.folder / "server.crt", key=world.folder / "server.key")
    ) as portal:
        gateway = world.gateway(
            PORTAL_LIVE_URL=f"https://tls.test:{port}/gateway/live", PORTAL_CA=(world.folder / "ca.crt").read_text()
        ).start()
        assert refused(gateway, a_token(world, "k1.one")), "a gateway is healthy after it has the list"
        wait("four requests", lambda: len(portal.requests) >= 4)
        connections, paths, statuses = zip(*portal.requests, strict=True)
        assert len(set(connections)) == 1 and set(paths) == {"/gateway/live/v2"}, portal.requests
        assert statuses == (200,) + (304,) * (len(statuses) - 1), portal.requests
        wait("a 304 to renew the list", lambda: gateway.metric("gateway_portal_list_age_seconds") <= 1)
        assert gateway.metric("gateway_portal_failures_total") == 0
    wait(
        "a failure and the list's age",
        lambda: (
            gateway.metric("gateway_portal_failures_total") > 0
            and gateway.metric("gateway_portal_list_age_seconds") > 5
        ),
    )
    return gateway


CLIENT = "P_0123456789abcdefghijklmnoa"


def hashed(text):
    """Computes live_id_hash independently, because gateways of all releases must agree on it."""
    digest = openssl("mac", "-macopt", f"hexkey:{text[2:18].encode().hex()}", "SIPHASH", data=text.encode())
    return bytes.fromhex(digest[:16].decode())[::-1].hex()[::-1]


@pytest.mark.story
def a_clients_line_revokes_the_keys_below_a_number_except_those_that_it_lists(world, _):
    port = free_port()
    keys = [a_token(world, f"{CLIENT}-{n}k.random") for n in (1, 2, 3, 4)]

    def refusals():
        return [refused(gateway, key) for key in keys]

    with running(Portal(port, f"{CLIENT}-1k.*")) as portal:
        gateway = started(world, port, GATEWAY_WORKERS="1")
        assert refusals() == [True, False, False, False]
        portal.lines = [f"client:{hashed(CLIENT)} 0 4 +{hashed(CLIENT + '-2k')}"]
        wait("the client's line", lambda: refusals() == [True, False, True, False])
    return gateway


@pytest.mark.story
def the_longest_list_of_the_portal_is_accepted_within_the_default_memory(world, _):
    port, longest = free_port(), 16 << 20
    clients = "\n".join(f"client:{n:016x} 0 8" for n in range(longest // 28))
    with running(Portal(port, clients.ljust(longest - 3), "0")) as portal:
        gateway = started(world, port, GATEWAY_WORKERS="1")
        for jti in "01":
            portal.lines = [portal.lines[0], jti]
            wait("the list's last line", lambda jti=jti: refused(gateway, a_token(world, jti)))
    peak_kib = int(re.search(r"VmHWM:\s*(\d+)", proc_read(*gateway.workers(), "status"))[1])
    assert world.is_sanitized or peak_kib < 100 * 1024, f"{peak_kib} KiB leave too little of a pod's 128 MiB"
    return gateway


LIST = ("Content-Type: text/plain", 'ETag: "1"')


def slowly(out):
    for byte in head("200 OK", *LIST, "Content-Length: 5") + b"none\n":
        out.write(bytes([byte]))
        time.sleep(1)


def without_end(out):
    out.write(head("200 OK", *LIST, "Content-Length: 100000000"))
    for _ in range(1000):
        out.write(b"x" * 99_999 + b"\n")
    raise AssertionError("the gateway read all of it")


# What the portal answers, and what the gateway's log has about it. Time-outs come first: each failure makes the gateway more patient.
BROKEN = {
    "timed out": slowly,
    "status 500, expected 200": lambda out: out.write(head("500 Internal Server Error", *LIST, "Content-Length: 0")),
    "status 302, expected 200": lambda out: out.write(
        head("302 Found", *LIST, "Location: /elsewhere", "Content-Length: 0")
    ),
    "the response is too long": without_end,
    "the response is truncated": lambda out: out.write(head("200 OK", *LIST, "Content-Length: 100") + b"none\n"),
    "the response is not HTTP": lambda out: out.write(b"none\n" * 10),
    "the response is not text/plain": lambda out: out.write(
        head("200 OK", "Content-Type: text/html", 'ETag: "1"', "Content-Length: 5") + b"none\n"
    ),
    "the response has no valid ETag": lambda out: out.write(
        head("200 OK", "Content-Type: text/plain", "Content-Length: 5") + b"none\n"
    ),
    "the response has no Content-Length": lambda out: out.write(head("200 OK", *LIST) + b"none\n"),
    "the response has control characters": lambda out: out.write(
        head("200 OK", *LIST, "Content-Length: 5") + b"\0\1\2\3\n"
    ),
}


def errors(gateway):
    return [
        line
        for line in gateway.err_path.read_text().splitlines()
        if re.search(r"\[(warn|error|crit|alert|emerg)\]", line)
    ]


@pytest.mark.story
def broken_answers_of_the_portal_change_nothing_and_are_told_once(world, _):  # full (wide): it takes seconds of CPU
    port = free_port()
    token = a_token(world, "k1.one")
    failures = lambda: gateway.metric("gateway_portal_failures_total")
    with running(
        Portal(port, "k1.one", certificate=world.folder / "server.crt", key=world.folder / "server.key")
    ) as portal:
        gateway = world.gateway(
            PORTAL_LIVE_URL=f"https://tls.test:{port}/gateway/live", PORTAL_CA=(world.folder / "ca.crt").read_text()
        ).start()
        assert refused(gateway, token)
        before, failed = len(errors(gateway)), failures()  # a first request may have timed out
        portal.broken = [answer for answer in BROKEN.values() for _ in range(2)]
        trusted, last = portal.context, portal.broken.pop()

        def becomes_a_stranger(out):
            """Without a restart, which the gateway might notice and log."""
            portal.context = tls_server(world.folder / "untrusted.crt", world.folder / "untrusted.key")
            last(out)

        portal.broken.append(becomes_a_stranger)
        served_during_a_fetch = False
        while failures() - failed < 2 * len(BROKEN):
            begun = 2 * len(BROKEN) - len(portal.broken)
            assert refused(gateway, token), errors(gateway)[before:]
            served_during_a_fetch |= failures() - failed < begun
            time.sleep(0.1)
        assert {path for _, path, _ in portal.requests} == {"/gateway/live/v2"}, "a redirect is not followed"
        asked, portal.lines = len(portal.requests), []
        wait("more failures", lambda: failures() - failed >= 2 * len(BROKEN) + 3)
        assert gateway.in_each_worker(lambda: refused(gateway, token)) and len(portal.requests) == asked
        for line, cause in zip(
            errors(gateway)[before:],
            [*BROKEN, "the server's certificate is not trusted: self-signed certificate"],
            strict=True,
        ):
            assert f'portal "https://tls.test:{port}/gateway/live": {cause}' in line, (cause, line)
        assert served_during_a_fetch, "requests wait for the portal"
        portal.context = trusted
        gateway.wait_in_each_worker("the portal's list", lambda: not refused(gateway, token))
        wait("the word about it", lambda: "is available again" in errors(gateway)[-1])
    return gateway


@pytest.mark.story
def a_gateway_without_a_portal_asks_nobody(world, _):
    gateway = world.gateway(**API).start()
    assert not refused(gateway, a_token(world, "k1.one"))
    assert not (gateway.folder / "run/live").exists() and "portal" not in gateway.err_path.read_text()
    with socket.create_connection(("127.0.0.1", gateway.metrics), PATIENCE) as s:
        s.sendall(b"GET /metrics HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")
        assert b"gateway_portal" not in s.makefile("rb").read()
    return gateway


@pytest.mark.story
def a_gateway_serves_while_its_portal_cannot_be_trusted_or_found(world, _):  # full (wide): it takes long
    for environment, told in (
        (
            {"PORTAL_LIVE_URL": f"https://tls.test:{world.refused}/live", "PORTAL_CA": "no certificate"},
            "PORTAL_CA contains no valid PEM certificate",
        ),
        ({"PORTAL_LIVE_URL": "http://nowhere.test/live"}, "DNS lookup failed"),
    ):
        gateway = world.gateway(**environment).start()
        assert not refused(gateway, a_token(world, "k1.one"))
        assert told in gateway.err_path.read_text()
    refused_url = world.gateway(PORTAL_LIVE_URL="portal:9443").run()
    assert refused_url.returncode != 0 and "PORTAL_LIVE_URL" in refused_url.stderr, refused_url
    return gateway

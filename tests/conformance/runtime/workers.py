"""Stories of what the workers of a gateway share: time, standard output, the run folder."""

import http.client
import json
import os
import selectors
import socket
import ssl
import subprocess
import time
from pathlib import Path

import pytest

from support.compiled import compile_documents, curl, document
from support.limits import contract, limit
from support.world import PATIENCE, Load, get, openssl, wait


def hammer(gateway, path, connections, seconds):
    """Each connection asks again as soon as it has its answer. How many passed."""
    request = f"GET {path} HTTP/1.1\r\nHost: x\r\n\r\n".encode()
    passed = 0
    with selectors.DefaultSelector() as selector:
        for _ in range(connections):
            s = socket.create_connection((gateway.address, gateway.http), PATIENCE)
            s.sendall(request)
            selector.register(s, selectors.EVENT_READ)
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            for key, _ in selector.select(1):
                passed += key.fileobj.recv(65536).startswith(b"HTTP/1.1 200")
                key.fileobj.sendall(request)
        for key in list(selector.get_map().values()):
            key.fileobj.close()
    return passed


@pytest.mark.story
def a_limit_per_second_is_exact_in_two_workers(world, _):
    gateway = world.gateway(
        contract(world, {"getFile": "fifty"}, [limit("fifty", 50, 1)]), GATEWAY_CLIENT_BUDGET="0"
    ).start()
    started = time.time()
    n = hammer(gateway, "/store/v1.0.0/files/x", 512, 5)
    windows = int(time.time()) - int(started) + 1
    assert 50 <= n <= 50 * windows, f"{n} passed in {windows} seconds"
    return gateway


@pytest.mark.story
def preparing_a_run_folder_that_is_in_use_harms_no_worker(world, _):  # full (wide): it takes seconds of CPU
    gateway = world.gateway().start()
    workers = gateway.workers()
    with Load(gateway, "/store/v1.0.0/files/load", 8) as load:
        for _ in range(20):
            assert gateway.run("--prepare").returncode == 0
    assert gateway.workers() == workers
    assert not load.failures, load.failures[:3]
    return gateway


@pytest.mark.story
def a_check_leaves_nothing_behind(world, _):
    gateway = world.gateway()
    nginx = gateway.folder / "nginx-with-arguments"
    nginx.write_text(f'#!/bin/sh\necho "$@"\nexec {gateway.environment["GATEWAY_NGINX"]} "$@"\n')
    nginx.chmod(0o755)
    gateway.environment["GATEWAY_NGINX"] = str(nginx)
    done = gateway.run("--check")
    assert done.returncode == 0, done.stderr
    arguments = done.stdout.split()
    assert not Path(arguments[arguments.index("-p") + 1]).exists(), arguments


def make_authority(world, name):
    """A CA and a client that it vouches for."""
    at = world.folder / name
    openssl(
        "req",
        "-x509",
        "-newkey",
        "rsa:2048",
        "-nodes",
        "-subj",
        f"/CN={name}",
        "-days",
        "2",
        "-keyout",
        f"{at}-ca.key",
        "-out",
        f"{at}-ca.crt",
    )
    openssl(
        "req",
        "-newkey",
        "rsa:2048",
        "-nodes",
        "-subj",
        f"/CN=client of {name}",
        "-keyout",
        f"{at}.key",
        "-out",
        f"{at}.csr",
    )
    openssl(
        "x509",
        "-req",
        "-in",
        f"{at}.csr",
        "-CA",
        f"{at}-ca.crt",
        "-CAkey",
        f"{at}-ca.key",
        "-CAcreateserial",
        "-days",
        "2",
        "-out",
        f"{at}.crt",
    )
    return Path(f"{at}-ca.crt"), ("--cert", f"{at}.crt", "--key", f"{at}.key")


@pytest.mark.story
def a_client_authority_that_is_removed_is_trusted_no_longer(world, _):  # full (wide): it takes seconds of CPU
    trust = world.folder / "authorities"
    trust.mkdir()
    (old, of_old), (new, of_new) = make_authority(world, "old"), make_authority(world, "new")
    (trust / "ca.crt").write_bytes(old.read_bytes())
    gateway = world.gateway(
        compile_documents(
            world,
            {
                "a.yaml": document(
                    "A", "/a", "x-wso2-mutual-ssl: mandatory\nx-wso2-disable-security: true\npaths: {/x: {get: {}}}"
                )
            },
        ),
        GATEWAY_CLIENT_TRUST_DIR=str(trust),
    ).start()
    seen = lambda: (curl(gateway, "/a/x", *of_old)[0], curl(gateway, "/a/x", *of_new)[0])
    assert seen() == (200, 401), seen()
    shown = ssl.get_server_certificate(("127.0.0.1", gateway.https))
    (trust / "ca.crt").unlink()
    (trust / "other.pem").write_bytes(new.read_bytes())
    wait("the new authority", lambda: seen() == (401, 200))
    (trust / "other.pem").unlink()
    wait("no authority", lambda: seen() == (401, 401))
    (trust / "ca.crt").write_bytes(old.read_bytes())
    wait("the first one again", lambda: seen() == (200, 401))
    assert ssl.get_server_certificate(("127.0.0.1", gateway.https)) == shown, "a reload keeps the gateway's own key"
    return gateway


@pytest.mark.story
def a_log_that_nobody_reads_stops_no_worker(world, _):
    gateway = world.gateway()
    reader, writer = os.pipe()
    gateway.process = subprocess.Popen([gateway.binary], env=gateway.environment, stdout=writer, stderr=writer)
    os.close(writer)
    wait("the gateway's health", gateway.is_healthy)
    c = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)
    path = "/store/v1.0.0/files/" + "x" * 900
    asked = 0
    while gateway.metric("gateway_log_lines_lost_total") == 0 and asked < 1000:
        assert [get(gateway, path, connection=c)[0] for _ in range(50)] == [200] * 50
        asked += 50
    lost = gateway.metric("gateway_log_lines_lost_total")
    assert 0 < lost < asked
    gateway.stop()
    with open(reader, "rb") as log:
        assert log.readline() == b"gateway: starting\n"
        lines = [json.loads(line) for line in log]
    assert all(line["status"] == 200 for line in lines) and len(lines) <= asked - lost

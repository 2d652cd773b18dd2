#!/usr/bin/env python3
"""Instructions of the gateway for one request, counted by callgrind, for several candidates in one run.

A candidate is a build folder, such as build/release, optionally followed by a comma and a JSON file:

  {"document": {...}, "conf": {...}, "path": "/r0/items/1?x=1", "headers": {...}, "body": "..."}

"document" and "conf" are merge patches (RFC 7386) of the full job: a cached JWT, a scope, limits at three levels and the log.
Its operation is GET /r0/items/{id}. The other members change the request; with a body, it is a POST.
"@ISSUER@" and "@KEYS@" stand for the issuer of the tokens and its list of keys.
"credentials" has the files of Securities by their names, such as {"default-security-jwt": {"type": "jwt", "deny": [...]}}.
With "sharedKey", the tokens are signed with that text and HS256 instead of RS256. jobs/ has examples.
With --members N, each candidate is also measured as one of N equal members of a shared gateway.
With "hosts": 100, that gateway has so many hosts, each with a certificate, and each member has one of them.
With "tls": "ec" or "rsa", each request has a new TLS connection, and all certificates have that type of key.
"""

import argparse
import contextlib
import gzip
import hashlib
import hmac
import http.client
import importlib
import json
import pathlib
import re
import shlex
import shutil
import socket
import ssl
import subprocess
import tempfile
import time
from collections.abc import Callable
from typing import Any

# These have no annotations.
bench: Any = importlib.import_module("bench")
peers: Any = importlib.import_module("peers")

CALLERS = 10
WARM_UP = 100
START_SECONDS = 120
HOST = "api.acme.example"
KEY_OPTIONS = {"ec": ["ec", "-pkeyopt", "ec_paramgen_curve:P-256"], "rsa": ["rsa:2048"]}


def merge(target: Any, patch: Any) -> Any:
    if not isinstance(patch, dict):
        return patch
    merged = target if isinstance(target, dict) else {}
    merged |= {key: merge(merged.get(key), value) for key, value in patch.items()}
    return {key: value for key, value in merged.items() if value is not None}


def compile_job(
    work: pathlib.Path, name: str, programs: pathlib.Path, backend: int, job: dict[str, Any]
) -> pathlib.Path:
    contract = pathlib.Path(bench.make_contract(work, name, programs, backend, 1))
    folder = contract.parent
    issuer = json.loads((folder / "conf.json").read_text())["securities"][0]["issuers"][0]
    for file, key in ((folder / "swagger/bench.json", "document"), (folder / "conf.json", "conf")):
        patch = json.loads(
            json.dumps(job.get(key, {}))
            .replace("@BACKEND@", str(backend))
            .replace('"@ISSUER@"', json.dumps(issuer["issuer"]))
            .replace('"@KEYS@"', json.dumps(issuer["keys"]))
        )
        file.write_text(json.dumps(merge(json.loads(file.read_text()), patch)))
    for security, content in job.get("credentials", {}).items():
        (folder / f"{security}.json").write_text(json.dumps(content))
    subprocess.run(
        [
            programs / "bin/toolkit",
            "compile",
            "--swagger",
            folder / "swagger",
            "--conf",
            folder / "conf.json",
            "--out",
            folder,
        ],
        check=True,
        stdout=subprocess.DEVNULL,
    )
    return contract


def certificates_write(folder: pathlib.Path, key_type: str, hosts: list[str]) -> dict[str, str]:
    """Writes one certificate for the gateway, and a copy for each host. Returns the gateway's variables."""
    own = folder / "tls"
    own.mkdir()
    subprocess.run(
        ["openssl", "req", "-x509", "-nodes", "-subj", f"/CN={HOST}", "-newkey", *KEY_OPTIONS[key_type]]
        + ["-keyout", str(own / "tls.key"), "-out", str(own / "tls.crt")],
        check=True,
        capture_output=True,
    )
    for host in hosts:
        shutil.copytree(own, folder / "hosts" / host)
    return {
        "GATEWAY_TLS_DIR": str(own),
        "GATEWAY_HOST_TLS_DIR": str(folder / "hosts"),
        "GATEWAY_HOST_NAMES": ",".join(f"{host}={host}" for host in hosts),
    }


def members_write(folder: pathlib.Path, programs: pathlib.Path, n: int, hosts: list[str]) -> dict[str, str]:
    """Writes n members with the job in this folder, the first with the job's base path. Returns the shared gateway's variables."""
    members, source = folder / "members", folder / "swagger/bench.json"
    members.mkdir()
    document, conf = json.loads(source.read_text()), (folder / "conf.json").read_text()
    for number, name in enumerate(["bench", *(f"api-{i}" for i in range(1, n))]):
        if hosts:
            conf = json.dumps(merge(json.loads(conf), {"api": {"hosts": [hosts[number % len(hosts)]]}}))
        source.write_text(json.dumps(document | {"x-wso2-basePath": f"/{name}/v1"}))
        subprocess.run(
            [programs / "bin/toolkit", "bundle", "--swagger", source.parent, "--out", folder],
            check=True,
            stdout=subprocess.DEVNULL,
        )
        bundle = (folder / "documents.jsonl").read_bytes()
        digest = hashlib.sha256(bundle).hexdigest()
        (members / f"{name}_bundle.{digest}").write_bytes(gzip.compress(bundle))
        for file, text in (("conf", conf), ("revision", "first"), ("documents.sha256", digest)):
            (members / f"{name}_{file}").write_text(text)
        for security in json.loads(conf)["securities"]:
            given = folder / f"{security['name']}.json"
            (folder / f"{name}_{given.name}").write_text(given.read_text() if given.exists() else '{"type": "jwt"}')
    return {"GATEWAY_MEMBERS_DIR": str(members), "GATEWAY_STAGE_DIR": str(folder / "stage"), "API_NAMESPACE": "bench"}


def counted_nginx(work: pathlib.Path, name: str) -> list[str]:
    """Returns the command that runs nginx as one process under callgrind."""
    return [
        shutil.which("valgrind") or "valgrind",
        "--tool=callgrind",
        f"--callgrind-out-file={work / name}.callgrind",
        "--instr-atstart=no",
        bench.NGINX,
        "-g",
        "master_process off;",
    ]


def await_health(server: Any) -> Any:
    while not bench.answers(server.port, "/health"):
        if server.process.poll() is not None or time.monotonic() - server.started > START_SECONDS:
            server.stop()
            raise SystemExit(f"the server did not start:\n{pathlib.Path(server.log.name).read_text()}")
        time.sleep(0.1)
    return server


def start_counted(
    work: pathlib.Path, name: str, programs: pathlib.Path, contract: pathlib.Path, members: int, job: dict[str, Any]
) -> Any:
    hosts = [f"host-{i}.acme.example" if i else HOST for i in range(job.get("hosts", 0))]
    settings = bench.settings_of(work, programs, name, contract) | {"GATEWAY_CREDENTIALS_DIR": str(contract.parent)}
    settings["GATEWAY_MEMORY_MIB"] = "1024"  # as in a pod, the gateway watches a limit; valgrind needs much of it
    settings |= certificates_write(contract.parent, job.get("tls", "ec"), hosts)
    if members:
        settings |= members_write(contract.parent, programs, members, hosts)
    # The launcher compiles the members, so it has to run. It starts this script in place of nginx.
    script = work / f"{name}.sh"
    command = counted_nginx(work, name)
    script.write_text(
        f'#!/bin/sh\ncase "$*" in *nginx.conf) exec {shlex.join(command)} "$@";; esac\nexec {shlex.quote(bench.NGINX)} "$@"\n'
    )
    script.chmod(0o755)
    server = bench.Server(
        [programs / "bin/gateway"],
        int(settings["GATEWAY_HTTP_PORT"]),
        work / f"{name}.log",
        settings | {"GATEWAY_NGINX": str(script)},
    )
    server.tls_port = int(settings["GATEWAY_HTTPS_PORT"])
    return await_health(server)


def send(client: http.client.HTTPConnection, job: dict[str, Any], tokens: list[str], count: int) -> None:
    for i in range(count):
        headers = {"Host": HOST, "Authorization": "Bearer " + tokens[i % len(tokens)]} | job.get("headers", {})
        # In one segment: the backend does not wait for the body, and nginx closes a connection whose body is late.
        client.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 1)
        client.request(
            "POST" if "body" in job else "GET", "/bench/v1" + job.get("path", "/r0/items/1"), job.get("body"), headers
        )
        client.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 0)
        response = client.getresponse()
        body = response.read()
        if response.status != 200:
            raise SystemExit(f"the gateway answered {response.status}, expected 200: {body!r}")


def send_with_handshakes(port: int, job: dict[str, Any], tokens: list[str], count: int) -> None:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    for _ in range(count):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port)) as client:
            plain = socket.create_connection(("127.0.0.1", port), START_SECONDS)
            client.sock = context.wrap_socket(plain, server_hostname=HOST)
            send(client, job, tokens, 1)


def sign_again(token: str, key: str) -> str:
    """Returns a token with the same claims, signed with HS256."""
    text: bytes = (
        peers.base64url(json.dumps({"alg": "HS256", "typ": "JWT"}).encode()) + b"." + token.split(".")[1].encode()
    )
    return f"{text.decode()}.{peers.base64url(hmac.digest(key.encode(), text, 'sha256')).decode()}"


def count_requests(
    work: pathlib.Path, name: str, server: Any, load: Callable[[http.client.HTTPConnection, int], None], requests: int
) -> float:
    """Returns the server's instructions for one request of the load, and stops the server."""
    pid = (work / f"run-{name}/nginx.pid").read_text().strip()

    def control(option: str) -> None:
        subprocess.run(["callgrind_control", option, pid], check=True, capture_output=True)

    try:
        client = http.client.HTTPConnection("127.0.0.1", server.port, timeout=START_SECONDS)
        client.connect()
        control("--instr=on")
        load(client, WARM_UP)
        control("--zero")
        load(client, requests)
        control("--dump")
    finally:
        server.stop()
    return int(re.findall(r"^totals: (\d+)", (work / f"{name}.callgrind.1").read_text(), re.MULTILINE)[0]) / requests


def count_instructions(
    work: pathlib.Path, name: str, candidate: str, backend: int, tokens: list[str], requests: int, members: int = 0
) -> float:
    folder, _, patch = candidate.partition(",")
    programs = pathlib.Path(folder).resolve()
    job = json.loads(pathlib.Path(patch).read_text()) if patch else {}
    if "sharedKey" in job:
        tokens = [sign_again(token, job["sharedKey"]) for token in tokens]
    server = start_counted(work, name, programs, compile_job(work, name, programs, backend, job), members, job)

    def load(client: http.client.HTTPConnection, count: int) -> None:
        if "tls" in job:
            send_with_handshakes(server.tls_port, job, tokens, count)
        else:
            send(client, job, tokens, count)

    return count_requests(work, name, server, load, requests)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument(
        "candidates",
        nargs="+",
        metavar="BUILD[,JOB.json]",
        help="the first is the baseline; @BACKEND@ in a job is the backend's port",
    )
    parser.add_argument("--requests", type=int, default=1000)
    parser.add_argument(
        "--members",
        type=int,
        default=0,
        metavar="N",
        help="also measure each candidate in a shared gateway with N members",
    )
    parser.add_argument(
        "--keep", type=pathlib.Path, help="a new folder in which the profiles stay, for callgrind_annotate"
    )
    options = parser.parse_args()
    runs = [(candidate, members) for candidate in options.candidates for members in sorted({0, options.members})]
    with contextlib.ExitStack() as stack:
        work = (options.keep or pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))).resolve()
        work.mkdir(exist_ok=True)
        subprocess.run(["openssl", "genrsa", "-out", work / "key.pem", "2048"], check=True, capture_output=True)
        tokens = [peers.sign(work, sub=f"user-{i}") for i in range(CALLERS)]
        backend = bench.nginx(
            work, "backend", "default_type application/json;", f"location / {{ return 200 '{bench.BODY}'; }}"
        )
        stack.callback(backend.stop)
        backend.wait_ready()
        counts = [
            count_instructions(work, f"candidate{i}", c, backend.port, tokens, options.requests, n)
            for i, (c, n) in enumerate(runs)
        ]
    print("| candidate | instructions for a request | against the first |\n|---|---|---|")
    for (candidate, members), count in zip(runs, counts, strict=True):
        title = f"{candidate}, one of {members} members" if members else candidate
        print(f"| {title} | {count:,.0f} | {count / counts[0] - 1:+.1%} |")


if __name__ == "__main__":
    main()

"""The p99 of a well-behaved client beside each kind of abusive one. Started by `fair`."""

import contextlib
import functools
import gzip
import http.client
import json
import multiprocessing
import os
import socket
import ssl
import statistics
import time
from collections.abc import Callable
from typing import Any

from field import ITEMS, PEERS, Field, bench, credentials, peers

RATE = 500
LONG_QUERY, COOKIES = "?q=" + "q" * 8000, "c=" + "c" * 32000
METHOD = f"""The well-behaved client sends {RATE} requests a second over one connection, from an address of its own, and needs 200 for each.
A cell has its p99 in ms while the abusive client calls the same server, the same while it calls a second instance of that server, and their ratio.
The goal is a ratio of 2 at most. Each is the median of {{rounds}} interleaved rounds of {{seconds}} s, which begin after 0.5 s of abuse.

All servers have one worker and do the job of peers.sh. The gateway has its defaults.
The peers allow an address 1,000 requests a second; nginx and HAProxy also 100 connections, and HAProxy 100 new ones a second.
A dash marks a feature that the peer's job does not have. There the well-behaved client posts a small body that is validated.
"""


def add_features(field: Field, contract: Any) -> None:
    """POST takes passwords and opaque tokens as well, and its body is validated."""
    contract["schemes"] = [
        {"type": "basic", "security": "users"},
        {"type": "oauth", "security": "opaque", "url": f"http://127.0.0.1:{field.backend.port}/token/introspect"},
    ]
    contract["schemas"] = [
        {"type": ["array", "string"], "items": {"type": "integer"}, "pattern": "^(a+)+$"},
        {"type": "object"},
    ]
    contract["apis"][0]["requestValidation"] = "enforce"
    operations = contract["apis"][0]["paths"][-1]["operations"]
    operations.append(
        operations[0]
        | {
            "method": "POST",
            "id": "post",
            "schemes": [0, 1],
            "request": {
                "required": True,
                "types": [{"type": "application/json", "schema": 0}, {"type": "multipart/form-data", "schema": 1}],
            },
        }
    )
    files = {
        "users.json": {"type": "basic", "entries": [{"username": "alice", "password": credentials.hashed("secret")}]},
        "opaque.json": {"type": "oauth", "entries": [{"username": "gateway", "password": "secret", "keys": []}]},
        "small": [1],
        "valid": [1] * 300_000,
        "invalid": [*[1] * 300_000, "x"],
        "costly": "a" * 60 + "!",
    }
    for name, content in files.items():
        (field.work / name).write_text(json.dumps(content))


def flood(path: str, arguments: list[str], server: Any) -> None:
    os.dup2(os.open(os.devnull, os.O_WRONLY), 1)
    connections = "-c8" if arguments[-1].endswith("valid") else "-c64"
    os.execvp(
        "wrk",
        [
            "wrk",
            "-t1",
            connections,
            "-d60s",
            "-s",
            str(bench.HERE / "abuse.lua"),
            f"http://127.0.0.1:{server.port}{path}",
            "--",
            *arguments,
        ],
    )


def handshakes(server: Any) -> None:
    """Only the first message, 32 at a time: that costs the client nothing and the server a signature."""
    out, context = ssl.MemoryBIO(), ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.set_ecdh_curve("X25519")
    with contextlib.suppress(ssl.SSLWantReadError):
        context.wrap_bio(ssl.MemoryBIO(), out, server_hostname="localhost").do_handshake()
    hello = out.read()
    while True:
        with contextlib.suppress(OSError), contextlib.ExitStack() as stack:
            sockets = [stack.enter_context(socket.create_connection(("127.0.0.1", server.tls))) for _ in range(32)]
            for s in sockets:
                s.send(hello)
            for s in sockets:
                s.recv(1)


def stall(header: str, server: Any) -> None:
    sockets = [socket.create_connection(("127.0.0.1", server.port)) for _ in range(64)]
    for s in sockets:
        with contextlib.suppress(OSError):
            s.sendall(
                f"POST {ITEMS}1 HTTP/1.1\r\nHost: x\r\n{header}\r\nContent-Length: 1000000\r\n\r\n".encode()
                + b" " * 600_000
            )
    time.sleep(60)


def stall_headers(header: str, server: Any) -> None:
    sockets = [socket.create_connection(("127.0.0.1", server.port)) for _ in range(900)]
    for s in sockets:
        s.sendall(f"POST {ITEMS}1{LONG_QUERY} HTTP/1.1\r\nHost: x\r\n{header}\r\nCookie: {COOKIES}\r\n".encode())
    time.sleep(60)


def datagrams(server: Any) -> None:
    s = socket.socket(type=socket.SOCK_DGRAM)
    while True:
        s.sendto(b"\1" * 200, ("127.0.0.1", server.udp))


def p99_ms(field: Field, server: Any, body: bytes | None) -> float:
    c = http.client.HTTPConnection("127.0.0.1", server.port, timeout=10, source_address=("127.0.0.3", 0))
    headers = {"Authorization": field.header.split(": ")[1], "Content-Type": "application/json"}
    took, end = [], time.monotonic() + field.options.seconds
    while (began := time.monotonic()) < end:
        c.request("POST" if body else "GET", ITEMS + "1", body, headers)
        response = c.getresponse()
        response.read()
        if response.status != 200:
            raise SystemExit(f"the well-behaved client got {response.status}")
        took.append(time.monotonic() - began)
        time.sleep(max(0, 1 / RATE - took[-1]))
    c.close()
    return sorted(took)[len(took) * 99 // 100] * 1000


def cell(field: Field, abuse: Callable[[Any], None], pair: Any, body: bytes | None) -> str:
    found: list[list[float]] = [[], []]
    for _ in range(field.options.rounds):
        for victim, rounds in zip(pair, found, strict=True):
            os.ftruncate(victim.log.fileno(), 0)
            abuser = multiprocessing.Process(target=abuse, args=(victim,), daemon=True)
            abuser.start()
            time.sleep(0.5)
            rounds.append(p99_ms(field, pair[0], body))
            if not abuser.is_alive():
                raise SystemExit("the abusive client ended early")
            abuser.kill()
            abuser.join()
    beside, elsewhere = map(statistics.median, found)
    return f"{beside:.2f} : {elsewhere:.2f} = **{beside / elsewhere:.1f}**"


def measure(options: Any, servers: list[Any]) -> str:
    field = Field(options, servers)
    token, work, item = field.header.split(": ")[1], field.work, ITEMS + "1"
    (work / "bomb").write_bytes(gzip.compress(b" " * 100_000_000))
    (work / "endless").write_bytes(b'--b\r\nContent-Disposition: form-data; name="a"\r\n\r\n' + b"%-" * 1_000_000)
    common = {
        "forged JWTs": functools.partial(flood, item, [token[:-20] + "########" + token[-12:]]),
        "calls beyond a rate limit": functools.partial(flood, "/bench/v1/few/items/1", [token]),
        "TLS handshakes": functools.partial(handshakes),
    }
    own = {
        "invented opaque tokens": functools.partial(flood, item, ["Bearer ########", f"{work}/small"]),
        "guessed passwords": functools.partial(flood, item, ["Basic YWxpY2U6########", f"{work}/small"]),
        "invalid bodies of 900 kB": functools.partial(flood, item, [token, f"{work}/invalid"]),
        "valid bodies of 900 kB": functools.partial(flood, item, [token, f"{work}/valid"]),
        "bodies for a catastrophic pattern": functools.partial(flood, item, [token, f"{work}/costly"]),
        "bodies that unpack to 100 MB": functools.partial(
            flood, item, [token, f"{work}/bomb", "Content-Encoding", "gzip"]
        ),
        "multipart bodies without end": functools.partial(
            flood, item, [token, f"{work}/endless", "Content-Type", "multipart/form-data; boundary=b"]
        ),
        "invented tokens with 40 kB of query and headers": functools.partial(
            flood, item + LONG_QUERY, ["Bearer ########", f"{work}/small", "Cookie", COOKIES]
        ),
        "unfinished headers of 40 kB": functools.partial(stall_headers, field.header),
        "stalled bodies": functools.partial(stall, field.header),
        "datagrams without the key": functools.partial(datagrams),
    }
    pairs = (
        list(zip(field.others(True), field.others(True), strict=True))
        if any(options.only in title for title in common)
        else []
    )
    lines = [f"| abusive client | this gateway | {' | '.join(PEERS)} |", "|---" * 5 + "|"]
    for title, abuse in (common | own).items():
        if options.only not in title:
            continue
        ours = [field.ours(functools.partial(add_features, field), "datagrams" in title) for _ in range(2)]
        cells = [cell(field, abuse, ours, b"[1]" if title in own else None)]
        cells += ["–"] * len(PEERS) if title in own else [cell(field, abuse, pair, None) for pair in pairs]
        lines.append(f"| {title} | {' | '.join(cells)} |")
    return "\n".join(
        [
            "# One bad client beside a good one",
            "",
            METHOD.format(rounds=options.rounds, seconds=options.seconds),
            *lines,
            "",
        ]
    )


peers.main(measure, 5, 1)

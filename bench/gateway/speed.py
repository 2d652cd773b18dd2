"""CPU per request where users are: TLS, HTTP/2, larger responses and new connections. Started by `speed`."""
import functools
import itertools
import os
import re
import socket
import ssl
import statistics
import subprocess
from collections.abc import Callable
from typing import Any

from field import ITEMS, PEERS, Field, bench, peers

METHOD = """The job and the peers are those of peers.sh, with the TLS defaults of each and one RSA certificate of 2048 bits.
Figures are µs of the server's CPU for a request: medians of {rounds} interleaved rounds. Ratios are taken round by round, with their range.

- Each server has a core to itself.
- HTTP/2 is h2load with 16 connections of 2 streams and one token.
- A returning client opens a TLS 1.3 connection with X25519 for each request and offers its last ticket.
  The peers' replicas share no ticket key unless an administrator distributes one; with one, expect the row for the same replica.
"""


def http2_cost(field: Field, size: int, server: Any) -> float:
    os.ftruncate(server.log.fileno(), 0)
    count, before = 400_000 // (size + 25), server.cpu_s()
    said = subprocess.check_output(["h2load", "-c16", "-m2", f"-n{count}", "-H", field.header, f"https://127.0.0.1:{server.tls}{ITEMS}{size}kB"], text=True)
    if not re.search(rf"protocol: h2\n.* {count} 2xx.*\({count * size * 1000}\) data", said, re.DOTALL):
        raise SystemExit(said)
    return float(server.cpu_s() - before) / count * 1e6


def returning_cost(field: Field, replicas: list[Any]) -> float:
    context = ssl.create_default_context(cafile=field.work / "tls.crt")
    context.set_ecdh_curve("X25519")  # as browsers do
    count, session, before = 200, None, sum(s.cpu_s() for s in replicas)
    for server in itertools.islice(itertools.cycle(replicas), count):
        with context.wrap_socket(socket.create_connection(("127.0.0.1", server.tls)), server_hostname="localhost", session=session) as s:
            s.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            s.sendall(f"GET {ITEMS}1 HTTP/1.1\r\nHost: localhost\r\n{field.header}\r\n\r\n".encode())
            if not s.recv(4096).startswith(b"HTTP/1.1 200"):
                raise SystemExit("a returning client was refused")
            session = s.session
    return float(sum(s.cpu_s() for s in replicas) - before) / count * 1e6


def interleaved(field: Field, cost: Callable[[Any], float], candidates: list[Any]) -> list[Any]:
    """The rounds of each candidate, without a first one that warms it up."""
    rounds = [[cost(c) for c in candidates] for _ in range(field.options.rounds + 1)]
    return list(zip(*rounds[1:], strict=True))


def pin(field: Field, cores: list[int]) -> None:
    """Clients and backend get the first core, the servers the last."""
    os.sched_setaffinity(0, cores[:1])
    for server in field.servers:
        for thread in (int(t) for pid in bench.children(server.process.pid) for t in os.listdir(f"/proc/{pid}/task")):
            os.sched_setaffinity(thread, cores[:1] if server is field.backend else cores[-1:])


def against_peers(field: Field) -> list[str]:
    first = [field.ours(), *field.others()]
    pairs = [[field.ours(is_replica=True), field.ours(is_replica=True)], *map(list, zip(first[1:], field.others(), strict=True))]
    rows: list[tuple[str, Callable[[Any], float], list[Any]]] = [
        *[(f"TLS and HTTP/2, {size} kB", functools.partial(http2_cost, field, size), first) for size in (1, 10, 100)],
        ("returning client, another replica", functools.partial(returning_cost, field), pairs),
        ("returning client, the same replica", functools.partial(returning_cost, field), [p[:1] for p in pairs])]
    cores = sorted(os.sched_getaffinity(0))
    pin(field, cores)
    lines = [f"| | this gateway | {' | '.join(PEERS)} | against the best |", "|---" * 6 + "|"]
    for title, cost, candidates in rows:
        if field.options.only in title:
            found = interleaved(field, cost, candidates)
            ratio = bench.span(bench.ratios(found[0], min(found[1:], key=statistics.median)), "{:.2f}")
            lines.append(f"| {title} | {' | '.join(f'{statistics.median(x):.1f}' for x in found)} | {ratio} |")
    os.sched_setaffinity(0, cores)
    return lines


def measure(options: Any, servers: list[Any]) -> str:
    field = Field(options, servers)
    return "\n".join(["# The gateway's speed where users are", "", field.origin("bench/gateway/speed"), "", METHOD.format(rounds=options.rounds),
                      *against_peers(field), ""])


peers.main(measure, "speed", 7)

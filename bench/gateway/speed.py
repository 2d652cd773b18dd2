"""CPU per request where users are: TLS, HTTP/2, larger responses and new connections. Started by `speed`."""

import functools
import itertools
import os
import socket
import ssl
import statistics
import subprocess
from collections.abc import Callable
from typing import Any

from field import ITEMS, PEERS, Field, bench, peers
from usage_reports import UsageReports


def http2_load(field: Field, size: int, server: Any, count: int) -> int:
    output = subprocess.check_output(
        [field.work / "http2_load", str(server.tls), f"{ITEMS}{size}kB", field.tokens, str(count)], text=True
    )
    if output.split() != [str(count), str(count * size * 1000)]:
        raise SystemExit(f"expected {count} responses of {size} kB, but their number and bytes are {output}")
    return count


def http2_cost(field: Field, size: int, server: Any) -> float:
    os.ftruncate(server.log.fileno(), 0)
    before = server.cpu_s()
    count = http2_load(field, size, server, 400_000 // (size + 25))
    return float(server.cpu_s() - before) / count * 1e6


def returning_cost(field: Field, replicas: list[Any]) -> float:
    context = ssl.create_default_context(cafile=field.work / "tls.crt")
    context.set_ecdh_curve("X25519")  # as browsers do
    count, session, before = 200, None, sum(s.cpu_s() for s in replicas)
    for server, header in zip(itertools.cycle(replicas), field.tokens.read_text().splitlines()[:count], strict=False):
        with context.wrap_socket(
            socket.create_connection(("127.0.0.1", server.tls)), server_hostname="localhost", session=session
        ) as s:
            s.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            s.sendall(f"GET {ITEMS}1 HTTP/1.1\r\nHost: localhost\r\n{header}\r\n\r\n".encode())
            if not s.recv(4096).startswith(b"HTTP/1.1 200"):
                raise SystemExit("a returning client was refused")
            session = s.session
    return float(sum(s.cpu_s() for s in replicas) - before) / count * 1e6


def interleaved(field: Field, cost: Callable[[Any], float], candidates: list[Any]) -> list[Any]:
    """The rounds of each candidate, without a first one that warms it up."""
    rounds = [[cost(c) for c in candidates] for _ in range(field.options.rounds + 1)]
    return list(zip(*rounds[1:], strict=True))


def against_peers(field: Field) -> list[str]:
    reports = UsageReports(field.work)

    def ours(is_replica: bool = False) -> Any:
        variables: dict[str, Any] = reports.variables() | {"GATEWAY_MEMORY_MIB": "128"}
        return field.ours(is_replica=is_replica, **variables)

    first = [ours(), *field.others()]
    pairs = [[ours(is_replica=True), ours(is_replica=True)], *map(list, zip(first[1:], field.others(), strict=True))]
    rows: list[tuple[str, Callable[[Any], float], list[Any]]] = [
        *[(f"HTTP/2, {size} kB response", functools.partial(http2_cost, field, size), first) for size in (1, 10, 100)],
        ("new connection to a different replica", functools.partial(returning_cost, field), pairs),
        ("new connection to the same replica", functools.partial(returning_cost, field), [p[:1] for p in pairs]),
    ]
    cores = os.sched_getaffinity(0)
    bench.pin(field.servers, field.backend)
    lines = [f"| Workload | apim-operator | {' | '.join(PEERS)} | apim-operator ÷ fastest peer |", "|---" * 6 + "|"]
    for title, cost, candidates in rows:
        if field.options.only in title:
            found = interleaved(field, cost, candidates)
            ratio = bench.span(bench.ratios(found[0], min(found[1:], key=statistics.median)), "{:.2f}")
            lines.append(f"| {title} | {' | '.join(f'{statistics.median(x):.1f}' for x in found)} | {ratio} |")
    calls = [server.system_calls(functools.partial(http2_load, field, 1, server, 5000)) for server in first]
    lines.append(f"| system calls for HTTP/2, 1 kB | {' | '.join(f'{n:.1f}' for n in calls)} | |")
    os.sched_setaffinity(0, cores)
    return lines


def measure(options: Any, servers: list[Any]) -> str:
    return "\n".join(against_peers(Field(options, servers)))


peers.main(measure, 9)

#!/usr/bin/env python3
"""services.py PROGRAMS [OLD]: measures the CPU time that short connections to a Service cost, and the ports that a flood of 500s blocks.

One gateway calls the backend by a Service's name, and another by an external name, to which it keeps its connections. The second uses
the programs in OLD, if they are given. Both are loaded at the same time on one core, so that other work on the machine slows them equally.
"""

import argparse
import concurrent.futures
import json
import os
import pathlib
import re
import subprocess
import time
from typing import Any

from field import bench, credentials

SERVICE, EXTERNAL = "stock.shop.svc.cluster.local", "stock.example"
ROUND_S, FLOOD_S = 4, 60


def gateway_start(o: Any, servers: list[Any], programs: pathlib.Path, url: str) -> Any:
    name = f"gateway{len(servers)}"
    contract = bench.make_contract(o.work, name, programs, 1, 20)
    contract.write_text(contract.read_text().replace('"http://127.0.0.1:1"', json.dumps(url)))
    server = bench.gateway(
        o.work,
        programs,
        name,
        contract,
        env={"GATEWAY_HOSTS": str(o.work / "hosts"), "GATEWAY_CA_BUNDLE": str(o.work / "tls.crt")},
    )
    servers.append(server)
    server.wait_ready()
    for pid in bench.children(server.process.pid):
        os.sched_setaffinity(pid, [max(os.sched_getaffinity(0))])
    return server


def price_measure(o: Any, servers: list[Any], scheme: str, port: int) -> str:
    kept = bench.Candidate("kept", gateway_start(o, servers, o.old, f"{scheme}://{EXTERNAL}:{port}"))
    short = bench.Candidate("short", gateway_start(o, servers, o.programs, f"{scheme}://{SERVICE}:{port}"))
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(lambda c: c.load(o.tokens, 2 * ROUND_S), (kept, short)))
        for _ in range(o.rounds):
            list(pool.map(lambda c: c.round(o.tokens, ROUND_S), (kept, short)))
    cells = [
        scheme,
        bench.span(short.rps),
        bench.span(kept.cpu_us, "{:.1f}"),
        bench.span(short.cpu_us, "{:.1f}"),
        bench.span(bench.ratios(short.cpu_us, kept.cpu_us), "{:.3f}"),
    ]
    return f"| {' | '.join(cells)} |"


def flood_measure(o: Any, servers: list[Any], port: int) -> str:
    server = gateway_start(o, servers, o.programs, f"http://{SERVICE}:{port}/failing")
    command = [
        "wrk",
        "-t1",
        "-c32",
        f"-d{FLOOD_S}s",
        "-s",
        bench.HERE / "load.lua",
        f"http://127.0.0.1:{server.port}",
        "--",
        o.tokens,
    ]
    os.ftruncate(server.log.fileno(), 0)
    peak = 0
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as load:
        while load.poll() is None:
            peak = max(peak, pathlib.Path("/proc/net/tcp").read_text().count(f":{port:04X} 06 "))  # 06 is TIME_WAIT
            time.sleep(1)
        n = int(re.findall(r"figures (\d+)", load.communicate()[0])[0])
    with open(server.log.name, encoding="utf-8") as log:
        failed = sum("connect()" in line for line in log)
    os.ftruncate(server.log.fileno(), 0)
    return f"{n} responses with status 500 in {FLOOD_S} s took {server.cpu_s() / n * 1e6:.0f} µs each, and blocked at most {peak} ports. {failed} connections failed."


def measure(o: Any, servers: list[Any]) -> str:
    o.tokens = credentials.make_tokens(o.work)
    (o.work / "hosts").write_text(f"127.0.0.1 {SERVICE} {EXTERNAL}\n")
    subprocess.run(
        [
            "openssl",
            "req",
            "-x509",
            "-key",
            o.work / "key.pem",
            "-subj",
            "/CN=stock",
            "-out",
            o.work / "tls.crt",
            "-addext",
            f"subjectAltName=DNS:{SERVICE},DNS:{EXTERNAL}",
        ],
        check=True,
    )
    tls_port, flood_port = bench.free_port(), bench.free_port()
    backend = bench.nginx(
        o.work,
        "backend",
        f"ssl_protocols TLSv1.3; ssl_certificate {o.work}/tls.crt; ssl_certificate_key {o.work}/key.pem;",
        f"listen 127.0.0.1:{tls_port} ssl; listen 127.0.0.1:{flood_port};"
        f"location / {{ return 200 '{bench.BODY}'; }} location /failing {{ return 500 failed; }}",
    )
    servers.append(backend)
    backend.wait_ready()
    return "\n".join(
        [
            "| Backend | Requests/s | Kept connections, µs | Short connections, µs | Ratio |",
            "|---" * 5 + "|",
            price_measure(o, servers, "http", backend.port),
            price_measure(o, servers, "https", tls_port),
            "",
            flood_measure(o, servers, flood_port),
        ]
    )


parser = argparse.ArgumentParser(usage=__doc__)
parser.add_argument("programs", type=pathlib.Path)
parser.add_argument("old", type=pathlib.Path, nargs="?")
parser.add_argument("--rounds", type=int, default=9)
parser.add_argument("--work", type=pathlib.Path, default=bench.ROOT / "build/bench/services")
options = parser.parse_args()
options.old = options.old or options.programs
bench.run(options, measure, "programs", "old", "work")

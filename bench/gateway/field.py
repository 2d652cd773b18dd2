"""The gateway and its peers, running with HTTP and TLS in front of one backend: for speed.py and fair.py."""

import importlib
import json
import pathlib
from collections.abc import Callable
from typing import Any

# These have no annotations.
bench: Any = importlib.import_module("bench")
credentials: Any = importlib.import_module("credentials")
peers: Any = importlib.import_module("peers")

PEERS = {"nginx with Lua": peers.nginx_lua, "HAProxy": peers.haproxy, "Envoy": peers.envoy}
ITEMS = "/bench/v1/r0/items/"


class Field:
    def __init__(self, options: Any, servers: list[Any]) -> None:
        self.options, self.servers, self.work = options, servers, pathlib.Path(options.work)
        self.tokens = pathlib.Path(credentials.make_tokens(self.work))
        self.header = self.tokens.read_text().splitlines()[0]
        peers.certificate(self.work)
        for size in (1, 10, 100):
            (self.work / f"{size}kB").write_text("x" * size * 1000)
        self.backend = self.keep(
            bench.nginx(
                self.work,
                "backend",
                "default_type application/json; sendfile on; tcp_nopush on; open_file_cache max=9;",
                f"""
            location ~ /([0-9]+kB)$ {{ alias {self.work}/$1; }}
            location /token/ {{ return 200 '{{"active":false}}'; }}
            location / {{ return 200 '{bench.BODY}'; }}""",
            )
        )
        self.contract = pathlib.Path(
            bench.make_contract(self.work, "field", options.programs, self.backend.port, 1, few=peers.LIMIT)
        )

    def keep(self, server: Any) -> Any:
        self.servers.append(server)
        server.wait_ready()
        return server

    def ours(self, edit: Callable[[Any], None] = lambda _: None, is_replica: bool = False, **variables: str) -> Any:
        name, contract = f"gateway{len(self.servers)}", json.loads(self.contract.read_text())
        edit(contract)
        (self.work / f"{name}.json").write_text(json.dumps(contract))
        tls, udp = bench.free_port(), bench.free_port()
        variables |= {
            "GATEWAY_HTTPS_PORT": str(tls),
            "GATEWAY_TLS_DIR": str(self.work),
            "GATEWAY_CREDENTIALS_DIR": str(self.work),
        }
        if is_replica:
            variables |= {
                "GATEWAY_REPLICAS": "127.0.0.1",
                "GATEWAY_REPLICAS_ADDRESS": "127.0.0.1",
                "GATEWAY_REPLICAS_PORT": str(udp),
                "GATEWAY_REPLICAS_KEY": str(self.work / "key.pem"),
            }
        server = self.keep(
            bench.gateway(self.work, self.options.programs, name, self.work / f"{name}.json", env=variables)
        )
        server.tls, server.udp = tls, udp
        return server

    def others(self, guarded: bool = False) -> list[Any]:
        started = []
        for title, start in PEERS.items():
            values = peers.values_for(self.backend, guarded)
            server = self.keep(start(self.options, values))
            peers.check_job(title, server, self.work, True)
            server.tls = values["TLS"]
            started.append(server)
        return started

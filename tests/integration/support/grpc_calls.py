"""grpc_calls.py BUILD log|metrics: prints what a real gateway has recorded of gRPC calls that end with OK, NOT_FOUND and INTERNAL."""

import http.client
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parents[2] / "conformance"))
from support.calls import OPEN
from support.grpc_peers import call, grpc_backend
from support.traffic import ANY, serve, url
from support.surroundings import World
from support.world import PATIENCE, Tokens, make_certificates, running

with tempfile.TemporaryDirectory() as name:
    folder = Path(name)
    make_certificates(folder)
    with running(World(Path(sys.argv[1]).resolve(), folder, Tokens(folder)), grpc_backend({}, None)) as (
        world,
        backend,
    ):
        gateway = serve(world, OPEN + ANY, api={"backends": [{"url": url(backend.port)}]})
        for code in ("0", "5", "13"):
            backend.reply = ({}, {"grpc-status": code})
            call(gateway, "/a/x")
        gateway.logged("/a/x", 3)
        metrics = http.client.HTTPConnection("127.0.0.1", gateway.metrics, timeout=PATIENCE)
        metrics.request("GET", "/metrics")
        print(
            {"log": gateway.log_path.read_text(), "metrics": metrics.getresponse().read().decode()}[sys.argv[2]], end=""
        )

"""A shared gateway with host names, whose members name themselves in the header X-Member."""

import collections
import subprocess

from support.route_lists import STUB
from support.shared import SharedPod, Volume, unlimited
from support.traffic import url
from support.world import PATIENCE

PROTOCOLS = "--http1.1", "--http2"
Answer = collections.namedtuple("Answer", "status member location type")


class HostPod(SharedPod):
    """`entries` are those of GATEWAY_HOST_NAMES."""

    def __init__(self, world, *entries, **environment):
        super().__init__(world, **{"GATEWAY_CLIENT_BUDGET": "0"} | environment)
        self.certificates = Volume(self.gateway.folder / "hosts")
        self.gateway.environment["GATEWAY_HOST_TLS_DIR"] = str(self.certificates.folder)
        self.list(*entries)

    def list(self, *entries):
        """Sets the list for the next start."""
        self.gateway.environment["GATEWAY_HOST_NAMES"] = ",".join(entries)

    def member(self, name, base_path, hosts=(), hidden=(), **fields):
        """Returns the arguments of `add` and `offer` for an open API without a document."""
        api = {
            "basePath": base_path,
            "backends": [{"url": url(self.world.backend.port)}],
            "routes": [{"path": "/*", "open": True}, *({"path": f"{path}/*", "hidden": True} for path in hidden)],
            "headers": {"response": {"set": {"X-Member": name}}},
        }
        return name, STUB, unlimited(**api | ({"hosts": list(hosts)} if hosts else {}) | fields) | {"version": 10}

    def answers(self, calls, protocol="--http2"):
        """Sends each (Host, target) to the TLS port, on one connection as long as the gateway keeps it."""
        written = "%{http_code} %header{x-member} %header{location} %{content_type}\\n"
        options = [
            f'url = "https://127.0.0.1:{self.gateway.https}{target}"\nheader = "Host: {host}"\n{protocol}\ninsecure\n'
            f'max-time = {int(PATIENCE)}\npath-as-is\noutput = /dev/null\nwrite-out = "{written}"\n'
            for host, target in calls
        ]
        lines = subprocess.run(
            ["curl", "-sS", "-K", "-"], input="next\n".join(options), stdout=subprocess.PIPE, text=True, check=True
        ).stdout.splitlines()
        return [Answer(int(status), *rest) for status, *rest in (line.split(" ", 3) for line in lines)]

    def expect(self, expected):
        """Takes the name of the member that serves each "HOST/PATH", or else the status."""
        calls = [(call.partition("/")[0], "/" + call.partition("/")[2]) for call in expected]
        for protocol in PROTOCOLS:
            found = [a.member if a.status == 200 and a.member else a.status for a in self.answers(calls, protocol)]
            assert dict(zip(expected, found, strict=True)) == expected, protocol

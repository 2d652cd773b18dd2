"""What a gateway under test talks to: backends, key managers and a name server."""

import json

from support import algorithms
from support.backend import Backend, NameServer
from support.world import HERE, Gateway, free_port, has_sanitizers


class World:
    def __init__(self, build, folder, tokens, address="127.0.0.1"):
        """The folder has the files of make_certificates."""
        self.build, self.folder, self.address, self.keycloak = build, folder, address, None
        self.gateways, self.servers = [], []
        self.tokens = tokens
        self.backend = Backend()
        self.tls = Backend(folder / "server.crt", folder / "server.key")
        self.untrusted = Backend(folder / "untrusted.crt", folder / "untrusted.key")
        self.names = NameServer(
            {"products.default.svc.cluster.local": [address], "tls.test": [address], "wrong-name.test": [address]},
            address,
        )
        self.refused = free_port()
        (folder / "resolv.conf").write_text(
            f"# of a pod\nnameserver {address}:{self.names.port}\n"
            "search default.svc.cluster.local svc.cluster.local cluster.local\noptions ndots:5\n"
        )
        (folder / "hosts").write_text(f"127.0.0.1 localhost\n{address}\tother in-hosts-file # a comment\n")

    @property
    def is_sanitized(self):
        return has_sanitizers(self.build)

    def contract(self, **settings):
        text = (HERE / "contract.json").read_text().replace("127.0.0.1:@", self.address + ":@")
        for name, value in {
            "PEM": json.dumps(self.tokens.pem)[1:-1],
            "BACKEND": self.backend.port,
            "REFUSED": self.refused,
            "TLS": self.tls.port,
            "UNTRUSTED": self.untrusted.port,
        }.items():
            text = text.replace(f"@{name}@", str(value))
        contract = json.loads(text)
        contract["issuers"][0]["keys"] += algorithms.contract_keys(self.tokens.kinds)
        contract["settings"] |= settings
        return json.dumps(contract)

    def gateway(self, contract=None, **environment):
        self.gateways.append(Gateway(self.build, self.folder, contract or self.contract(), **environment))
        return self.gateways[-1]

    def stop(self):
        for process in self.gateways + self.servers:
            process.kill()
        if self.keycloak:
            self.keycloak.stop()
        for backend in (self.backend, self.tls, self.untrusted):
            backend.stop()
        self.names.shutdown()
        self.names.server_close()

"""The store of quotas on a real bus."""

import base64
import contextlib
import http.client
import json
import os

from support.bus import Bus, Client
from support.replicas import numbers
from support.world import PATIENCE, free_port

RECORD_BYTES = 34


class Store(Bus):
    """A plain stream, which takes the same requests as bus-access. test_quotas.sh tests that program."""

    def __init__(self, world):
        super().__init__(world.folder / f"store{next(numbers)}")
        conf = self.folder / "nats.conf"
        conf.write_text(
            conf.read_text().replace(
                "accounts {", "accounts {\nshop {jetstream: enabled, users: [{user: shop, password: shop}]}"
            )
        )
        for name in ("username", "password"):
            (self.folder / name).write_text("shop")
        (self.folder / "key").write_bytes(os.urandom(32))
        self.environment = {"GATEWAY_QUOTAS_URL": self.url, "GATEWAY_REPLICAS_KEY": str(self.folder / "key")}

    def api(self, subject, question):
        client = Client(self.port, "shop", "_INBOX.test")
        with client.socket:
            return client.ask(f"$JS.API.STREAM.{subject}.QUOTAS", question)

    def start(self):
        super().start()
        self.api(
            "CREATE",
            {
                "name": "QUOTAS",
                "subjects": ["quotas.>"],
                "allow_direct": True,
                "max_msgs_per_subject": 32,
                "max_msg_size": 16384,
            },
        )
        return self

    def gateways(self):
        with contextlib.closing(
            http.client.HTTPConnection("127.0.0.1", self.monitoring_port, timeout=PATIENCE)
        ) as connection:
            connection.request("GET", "/connz")
            return [c for c in json.load(connection.getresponse())["connections"] if c.get("name") == "gateway"]

    def batches(self, api=None):
        state = self.api("INFO", {})["state"]
        found = []
        for sequence in range(state["first_seq"], state["last_seq"] + 1):
            with contextlib.suppress(AssertionError):  # dropped meanwhile
                message = self.api("MSG.GET", {"seq": sequence})["message"]
                if api is None or message["subject"] == f"quotas.{api}.mgw-replicas":
                    found.append(base64.b64decode(message["data"]))
        return found

    def calls(self, api=None):
        totals = {
            batch[i : i + 16]: int.from_bytes(batch[i + 22 : i + 28], "big")
            for batch in self.batches(api)
            for i in range(4, len(batch), RECORD_BYTES)
        }
        return sum(totals.values())


def replica_of(name, store, address="127.0.0.1", port=None):
    """Returns the variables that api-svc gives to the pods of this API or SharedGateway."""
    return store.environment | {
        "GATEWAY_REPLICAS": f"{name}.mgw-replicas",
        "GATEWAY_BIND": address,
        "GATEWAY_REPLICAS_ADDRESS": address,
        "GATEWAY_REPLICAS_PORT": str(port or free_port()),
    }

"""A gateway that publishes usage reports, and functions that read them."""

import json
import time

from support.world import PATIENCE


def publishing(world, bus, password="gateway", contract=None, **environment):
    return usage_enable(world, world.gateway(contract, **environment), bus, password)


def usage_enable(world, gateway, bus, password="gateway"):
    gateway.environment.update(
        GATEWAY_USAGE_URL=bus.url,
        GATEWAY_USAGE_API="shop/online.store",
        GATEWAY_USAGE_SECONDS="1",
        GATEWAY_USAGE_PROGRAM=str(world.build / "bin/gateway-usage"),
    )
    folder = gateway.folder / "usage"
    folder.mkdir()
    (folder / "username").write_text("gateway\n")
    (folder / "password").write_text(password)
    gateway.environment["GATEWAY_USAGE_DIR"] = str(folder)
    return gateway


def lines(events):
    return [line for event in events for line in event["usage"]]


def number(events, **wanted):
    """Of requests in those lines."""
    return sum(line["count"] for line in lines(events) if wanted.items() <= line.items())


def collect(observer, enough):
    """Events until they are enough."""
    events, deadline = [], time.monotonic() + PATIENCE
    while not enough(events):
        assert time.monotonic() < deadline, events
        message = observer.next(1)
        if message:
            events.append(json.loads(message[2]))
    return events

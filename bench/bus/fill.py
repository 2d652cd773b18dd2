"""Fills the streams of the bus at $BUS with the records of portal/usage/total.h and month.h, and with usage events.

The bus indexes every subject in memory, so the worst case is a stream of the smallest records: one call a day.
"""

import base64
import datetime
import hashlib
import importlib
import itertools
import os
import uuid
from collections.abc import Iterator
from typing import Any

bills: Any = importlib.import_module("bills")  # of the portal's tests, without annotations
VOLUME_GIB = int(os.environ["BUS_VOLUME_GIB"])
CUSTOMERS, APIS, SUBSCRIPTIONS = 10_000 * VOLUME_GIB, 600, 5
APPLICATION = os.environ["APPLICATION"]
MONTH_SHARDS = 64
RECENT_EVENTS = 400 * 900 // 5  # of 400 gateways, within the duplicate window of lib/bus/topology.c
DAYS, MONTHS, EVENTS = 9, 9, 250_000 * VOLUME_GIB  # run.sh checks that these fill the streams
HEADERS = {"Nats-Expected-Last-Subject-Sequence": 0}
Record = tuple[str, dict[str, int], dict[str, Any]]


def ids_generate(kind: str, n: int) -> list[str]:
    return [str(uuid.uuid5(uuid.NAMESPACE_URL, f"{kind}-{i}")) for i in range(n)]


def subscriptions_list() -> list[tuple[str, str]]:
    """Returns the IDs of the API and the application, in the order in which the portal writes them."""
    apis, applications = ids_generate("api", APIS), [APPLICATION, *ids_generate("application", CUSTOMERS - 1)]
    return sorted(
        (apis[(i + n) % APIS], application) for i, application in enumerate(applications) for n in range(SUBSCRIPTIONS)
    )


def day_record(day: datetime.date, api: str, application: str) -> Record:
    return (
        f"totals.{api}.{application}.{day}",
        HEADERS,
        {
            "api": api,
            "title": "Orders",
            "version": "v1",
            "application": application,
            "day": str(day),
            "position": 1,
            "hours": {"00": {"ok": 1}},
            "operations": {"GET /orders": 1},
            "errors": {},
            "keys": {bills.KEY: 1_800_000_000},
        },
    )


def month_record(month: str, api: str, application: str) -> Record:
    owner = f"{application[:13]}@example.com"
    of_owner, of_ids = (hashlib.sha256(text.encode()).digest() for text in (owner, f"{api}.{application}"))
    owner_token, ids_token = (
        base64.urlsafe_b64encode(digest).decode().rstrip("=") for digest in (of_owner[1:13], of_ids[:8])
    )
    return (
        f"bills.{month}.{of_owner[0] % MONTH_SHARDS}.{owner_token}.{api[:2]}{ids_token}",
        HEADERS,
        {
            "owner": owner,
            "api": f"Orders {api[:8]}",
            "version": "v1",
            "gateway": f"shop/orders-{api[:8]}",
            "position": 1,
            "calls": {"Gold": {"succeeded": 30}},
        },
    )


def months_list() -> list[str]:
    today = datetime.datetime.now(datetime.UTC)
    last = today.year * 12 + today.month - 1
    return [f"{n // 12}-{n % 12 + 1:02}" for n in range(last - MONTHS + 1, last + 1)]


def records_generate() -> Iterator[Record]:
    today, subscriptions = datetime.datetime.now(datetime.UTC).date(), subscriptions_list()
    for month, ids in itertools.product(months_list(), subscriptions):
        yield month_record(month, *ids)
    for age, ids in itertools.product(reversed(range(DAYS)), subscriptions):
        yield day_record(today - datetime.timedelta(age), *ids)


if __name__ == "__main__":
    bills.publish("portal-svc", records_generate())
    bills.events(
        EVENTS - RECENT_EVENTS, id_header="Past-Msg-Id"
    )  # or the bus would keep the IDs of hours of events in memory
    bills.events(RECENT_EVENTS)

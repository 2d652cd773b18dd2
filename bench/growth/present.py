"""Uses and measures the real programs, on the data that a history has left."""

import collections
import concurrent.futures
import csv
import functools
import http.client
import json
import threading
import time
import urllib.parse
from collections.abc import Callable
from typing import Any

from ageing import PUBLISHER, Customer, History
from programs import PATIENCE_S, Program, wait

from portal import PUBLISHING, SITE  # type: ignore[attr-defined]  # mypy finds the folder, not tests/access/portal.py

ROWS = 50


class Present:
    def __init__(self, history: History, service: Program) -> None:
        self.history, self.programs, self.service = history, history.programs, service
        self.month = max(history.bills)
        self.gateway = http.client.HTTPConnection("127.0.0.1", self.programs.gateway_port, timeout=PATIENCE_S)

    def send(self, person: str, path: str, body: str | None = None, start: threading.Barrier | None = None) -> str:
        headers = {"Cookie": self.history.portal.cookies.get(person, ""), "X-Requested-With": "growth"}
        if body:
            headers["Content-Type"] = (
                "application/json" if body.startswith("{") else "application/x-www-form-urlencoded"
            )
        connection = self.programs.portal_connect()
        if start:
            start.wait(PATIENCE_S)
        connection.request("POST" if body else "GET", path, body, headers)
        response = connection.getresponse()
        text = response.read().decode()
        connection.close()
        assert response.status == 200, f"{path}: {response.status} {text[:300]}"
        return text

    def call(self, key: str) -> int:
        self.gateway.request("GET", "/api-0/things", headers={"api_key": key})
        response = self.gateway.getresponse()
        response.read()
        return response.status

    def is_admitted(self, c: Customer) -> bool:
        is_admitted = self.call(c.key) == 200
        self.history.bills[self.month][c.name, "api-0", c.plans["api-0"]] += is_admitted
        return is_admitted

    def token_request(self, c: Customer, start: threading.Barrier | None = None) -> None:
        self.send("", "/oauth2/token", urllib.parse.urlencode({"grant_type": "client_credentials"} | c.client), start)

    def customers_read(self, start: threading.Barrier | None = None) -> None:
        page = self.send(PUBLISHER, f"{SITE}/customers?limit={ROWS}&month={self.month}", start=start)
        assert len(json.loads(page)["customers"]) == ROWS

    def subscribers_read(self) -> None:
        page = self.send(PUBLISHER, f"{PUBLISHING}/subscriptions?limit={ROWS}&apiId={self.history.api_ids['api-0']}")
        assert len(json.loads(page)["list"]) == ROWS

    def key_revoke(self, c: Customer, start: threading.Barrier | None = None) -> None:
        self.send(c.name, f"{c.keys_path}/revoke", json.dumps({"apikey": c.key}), start)
        self.history.revoked_keys.append(c.key)

    def refusal_delay_s(self, c: Customer) -> float:
        """Revokes a key, and returns the time from that request until the gateway refuses the key."""
        self.gateway.close()  # it may have been idle for too long
        since = time.monotonic()
        self.key_revoke(c)
        wait("a refusal", lambda: not self.is_admitted(c))
        return time.monotonic() - since

    def key_replace(self, c: Customer) -> bool:
        """Returns whether the new key works at once."""
        c.key = json.loads(self.send(c.name, f"{c.keys_path}/generate", "{}"))["apikey"]
        return self.is_admitted(c)

    def cpu_ms(self, action: Callable[[Customer], object], customers: list[Customer]) -> float:
        """Returns the portal's mean CPU time for an action, including whatever it does in the background."""
        before = self.service.cpu_ms()
        for c in customers:
            action(c)
        return (self.service.cpu_ms() - before) / len(customers)

    def list_cpu_ms(self, path: str, samples: int) -> float:
        return self.cpu_ms(lambda _: self.send(PUBLISHER, path), self.history.customers[:samples])

    def rush(self, customers: list[Customer]) -> None:
        """At one moment, these customers revoke their keys, and others request two bills, the page Customers and a token."""
        actions: list[Callable[..., Any]] = [functools.partial(self.key_revoke, c) for c in customers]
        actions += [
            functools.partial(self.send, PUBLISHER, f"{SITE}/usage/{month}.csv")
            for month in sorted(self.history.bills)[-2:]
        ]
        actions += [self.customers_read, functools.partial(self.token_request, customers[0])]
        start = threading.Barrier(len(actions))
        with concurrent.futures.ThreadPoolExecutor(len(actions)) as pool:
            list(pool.map(lambda action: action(start=start), actions))

    def calls_billed_wrongly(self) -> int:
        """Compares every row of every bill. A month that begins during the run counts towards the previous one."""
        self.programs.totals_await()
        missing = {month: collections.Counter(rows) for month, rows in self.history.bills.items()}
        for month in {*missing, time.strftime("%Y-%m", time.gmtime())}:
            for row in csv.DictReader(self.send(PUBLISHER, f"{SITE}/usage/{month}.csv").splitlines()):
                missing[min(month, self.month)][row["owner"], row["api"], row["plan"]] -= int(row["succeeded"] or 0)
        return sum(abs(n) for rows in missing.values() for n in rows.values())

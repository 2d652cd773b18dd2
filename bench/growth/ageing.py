"""Lets customers use the portal for two simulated years (past.c), and records what must be true afterwards."""

import base64
import collections
import dataclasses
import datetime
import json
import random
import subprocess
import time
from typing import Any

from programs import PLANS, Bus, Programs, wait

from portal import PUBLISHING, SITE, STORE, Portal  # type: ignore[attr-defined]  # mypy finds the folder, not tests/access/portal.py

MONTHS = 24
SUBSCRIPTIONS = 5
LEAVING, CHANGING_PLANS = 0.01, 0.04  # the shares of all customers in each month
LINES_PER_EVENT = 200
PUBLISHER = "publisher"


@dataclasses.dataclass
class Customer:
    name: str
    first_month: int
    application: str
    client: dict[str, str]
    plans: dict[str, str]  # by the name of the API
    subscription: str  # to the first API
    key: str = ""
    key_id: str = ""

    @property
    def keys_path(self) -> str:
        return f"{STORE}/applications/{self.application}/api-keys/PRODUCTION"


def manifest(kind: str, namespace: str, name: str, **fields: Any) -> dict[str, Any]:
    return {
        "apiVersion": "v1" if kind == "ConfigMap" else "wso2.com/v1alpha1",
        "kind": kind,
        "metadata": {"namespace": namespace, "name": name, "labels": {"app.kubernetes.io/part-of": "apim.wso2.com"}},
    } | fields


class Past:
    """Drives past.c, as an installation for the class Portal."""

    def __init__(self, programs: Programs) -> None:
        self.child = subprocess.Popen(
            [programs.build / "bench/past"], env=programs.environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE
        )
        self.process, self.portal_url, self.provider_url = self, programs.portal_url, programs.provider_url
        self.provider_pages: dict[str, Any] = {}

    def send(self, command: str, **arguments: Any) -> Any:
        assert self.child.stdin
        assert self.child.stdout
        self.child.stdin.write(json.dumps({"command": command} | arguments).encode() + b"\n")
        self.child.stdin.flush()
        return json.loads(self.child.stdout.readline())

    def request(self, method: str, path: str, query: Any, headers: Any, form: Any, body: str) -> Any:
        pages = self.provider_pages if path.startswith("/auth/") else None
        return self.send(
            "request", method=method, path=path, query=query, headers=headers, form=form, body=body, pages=pages
        )


class History:
    def __init__(self, programs: Programs) -> None:
        self.programs, self.past = programs, Past(programs)
        self.portal = Portal(self.past)
        self.random = random.Random(1)
        self.today = self.now = datetime.datetime.now(datetime.UTC)
        self.api_ids: dict[str, str] = {}
        self.customers: list[Customer] = []
        self.n_arrivals = 0
        self.revoked_keys: list[str] = []
        # The successful calls by month, and then by owner, API and plan.
        self.bills: dict[str, collections.Counter[tuple[str, ...]]] = collections.defaultdict(collections.Counter)

    def month_begin(self, month: int) -> None:
        year, index = divmod(self.today.year * 12 + self.today.month - 1 - MONTHS + month, 12)
        self.now = min(datetime.datetime(year, index + 1, 1, minute=5, tzinfo=datetime.UTC), self.today)
        self.past.send("set_time", now=int(self.now.timestamp()))

    def apis_publish(self, n: int) -> None:
        people = {
            "issuer": self.past.provider_url,
            "clientId": "portal",
            "publishers": "publishers",
            "defaultRole": "customer",
        }
        self.past.send("put", object=manifest("ConfigMap", "wso2", "portal-people", data=people))
        operations = [
            {"method": "GET", "path": f"/things/{i}", "summary": f"Lists the things of category {i}"} for i in range(40)
        ]
        for name in (f"api-{i}" for i in range(n)):
            self.past.send("put", object=manifest("API", "default", name, spec={"definition": {"configmapName": name}}))
            self.past.send(
                "put",
                object=manifest(
                    "PortalAPI",
                    "default",
                    name,
                    spec={
                        "title": name,
                        "version": "v1",
                        "context": f"/{name}",
                        "api": name,
                        "operations": operations,
                        "plans": [{"name": plan, "customers": True} for plan in PLANS],
                    },
                ),
            )
        self.month_begin(0)
        self.portal.sign_in(PUBLISHER, ["publishers"])
        self.api_ids = {
            api["name"]: api["id"]
            for api in self.portal.ask(PUBLISHER, "GET", f"{PUBLISHING}/apis", limit=str(n))["list"]
        }

    def key_create(self, c: Customer) -> None:
        c.key = self.portal.ask(c.name, "POST", f"{c.keys_path}/generate", {})["apikey"]
        c.key_id = json.loads(base64.urlsafe_b64decode(c.key.split(".")[1] + "=="))["jti"]

    def customer_arrive(self, month: int) -> None:
        """Everybody subscribes to the first API, so that one gateway can judge all keys."""
        self.n_arrivals += 1
        name = f"customer-{self.n_arrivals}@example.com"
        self.portal.sign_in(name, [])
        application = self.portal.ask(name, "POST", f"{STORE}/applications", {"name": "shop"})["applicationId"]
        client = self.portal.ask(name, "POST", f"{SITE}/applications/{application}/keys", {"keyType": "PRODUCTION"})
        plans = {f"api-{i}": PLANS[0] for i in (0, *self.random.sample(range(1, len(self.api_ids)), SUBSCRIPTIONS - 1))}
        subscriptions = [
            self.portal.ask(
                name,
                "POST",
                f"{STORE}/subscriptions",
                {"applicationId": application, "apiId": self.api_ids[api], "throttlingPolicy": plan},
            )
            for api, plan in plans.items()
        ]
        secret = {"client_id": client["consumerKey"], "client_secret": client["consumerSecret"]}
        self.customers.append(Customer(name, month, application, secret, plans, subscriptions[0]["subscriptionId"]))
        self.key_create(self.customers[-1])

    def customer_act(self, c: Customer, month: int) -> bool:
        """Returns whether the customer stays."""
        rotates = (month - c.first_month) % 3 == 0
        changes_plan, leaves = self.random.random() < CHANGING_PLANS, self.random.random() < LEAVING
        if rotates or changes_plan or leaves:
            person = {"user": c.name, "issuer": self.past.provider_url, "subject": c.name}
            self.portal.cookies[c.name] = self.past.send("renew_session", person=person).split(";")[0]
        if rotates:
            self.revoked_keys.append(c.key)
            self.key_create(c)
            self.portal.send(c.name, "POST", f"{c.keys_path}/revoke", {"apikey": self.revoked_keys[-1]})
        if changes_plan:
            c.plans["api-0"] = next(plan for plan in PLANS if plan != c.plans["api-0"])
            self.portal.send(
                c.name, "PUT", f"{STORE}/subscriptions/{c.subscription}", {"throttlingPolicy": c.plans["api-0"]}
            )
        if leaves:
            self.revoked_keys.append(c.key)
            self.portal.send(c.name, "DELETE", f"{STORE}/applications/{c.application}")
        return not leaves

    def calls_report(self, customers: list[Customer]) -> None:
        """Publishes the events of gateways at which each subscription was used, and lets the portal add them up."""
        bus, stamp = Bus(self.programs.bus_port, "gateway"), f"{self.now:%FT%TZ}"
        lines = collections.defaultdict(list)
        for c in customers:
            for api, plan in c.plans.items():
                count = self.random.randrange(1, 100_000)
                self.bills[stamp[:7]][c.name, api, plan] += count
                lines[api].append(
                    {
                        "api": api,
                        "version": "v1",
                        "method": "GET",
                        "path": "/things",
                        "keyType": "PRODUCTION",
                        "keyId": c.key_id,
                        "plan": plan,
                        "status": 200,
                        "count": count,
                    }
                )
        for api, usage in lines.items():
            for i in range(0, len(usage), LINES_PER_EVENT):
                event = json.dumps({"from": stamp, "to": stamp, "usage": usage[i : i + LINES_PER_EVENT]})
                assert "error" not in bus.request(f"evt.usage.default.{api}", event, f"ce-subject: default/{api}\r\n")
            self.past.send("aggregate")
        wait("the totals", lambda: self.past.send("aggregate") or self.programs.usage_backlog() == 0)

    def statistics_overflow(self) -> None:
        """Stores daily totals of a busy day's size until the stream has discarded all that it had. Calls go on meanwhile."""
        stream = self.programs.stream("TOTALS")
        total = json.dumps(
            {
                "hours": {hour: {"ok": 4000, "request": 30, "backend": 2} for hour in range(24)},
                "operations": {"GET /things": 96768},
            }
        )
        subjects = (
            f"totals.{self.api_ids[api]}.{c.application}.{self.now - datetime.timedelta(days):%F}"
            for days in range(1, 90)
            for c in self.customers
            for api in c.plans
        )
        while self.programs.stream("TOTALS")["state"]["first_seq"] <= stream["state"]["last_seq"]:
            bus = Bus(self.programs.bus_port, "portal-svc")
            for _ in range(min(stream["config"]["max_bytes"] // len(total) // 4, 2000)):
                bus.publish(next(subjects), total)
            bus.request(next(subjects), total)
            self.calls_report(self.customers[:1])

    def live(self, n_customers: int, billed_months: int) -> None:
        """The number of customers doubles. The last month is the current one."""
        for month in range(MONTHS + 1):
            self.month_begin(month)
            self.customers = [c for c in self.customers if self.customer_act(c, month)]
            while len(self.customers) < n_customers * (MONTHS + month) // (2 * MONTHS):
                self.customer_arrive(month)
            if month > MONTHS - billed_months:
                self.calls_report(self.customers)
            print(
                f"{self.now:%Y-%m}: {len(self.customers)} customers, {len(self.revoked_keys)} revoked keys", flush=True
            )
        self.statistics_overflow()

    def end(self, visitors: list[Customer]) -> list[str]:
        """Signs in the people who will use the real portal, and returns the texts of all objects."""
        self.past.send("set_time", now=int(time.time()))
        self.portal.sign_in(PUBLISHER, ["publishers"])
        for c in visitors:
            self.portal.sign_in(c.name, [])
        objects: list[str] = self.past.send("list")
        self.past.child.communicate()
        return objects

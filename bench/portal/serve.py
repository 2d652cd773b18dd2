"""Applications for serve.sh, and the clients of the portal that it measures. Standard library only."""

import base64
import concurrent.futures
import http.client
import json
import os
import pathlib
import re
import statistics
import subprocess
import sys
import threading
import time
import urllib.parse
import uuid
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).parent.parent / "control-plane"))
from kube import Kube

APPLICATIONS, SUBSCRIPTIONS = 10_000, 5
TOKENS = 5_000
NEW_APPLICATIONS = 50
GATEWAYS, POLL_S, WATCHED_S = 1_000, 2, 20
APIS = "/apis/wso2.com/v1alpha1/namespaces/wso2"
FORM = {"Content-Type": "application/x-www-form-urlencoded"}


def fill() -> None:
    kube = Kube()

    def add(number: int) -> None:
        subscriptions = [
            {
                "id": str(uuid.uuid4()),
                "api": str(uuid.uuid4()),
                "policy": "Unlimited",
                "status": "UNBLOCKED",
                "since": 1_700_000_000,
            }
            for _ in range(SUBSCRIPTIONS)
        ]
        kube.request(
            "POST",
            f"{APIS}/portalapplications",
            {
                "apiVersion": "wso2.com/v1alpha1",
                "kind": "PortalApplication",
                "metadata": {"name": str(uuid.uuid4()), "labels": {"app.kubernetes.io/part-of": "apim.wso2.com"}},
                "spec": {
                    "name": f"application-{number}",
                    "owner": f"user-{number % 1000}",
                    "number": number + 1,
                    "policy": "Unlimited",
                    "keys": [{"type": "PRODUCTION", "generation": 1, "changed": 1_700_000_000}],
                    "subscriptions": subscriptions,
                },
            },
        )

    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        list(pool.map(add, range(APPLICATIONS)))


class Client:
    """One kept connection."""

    def __init__(self, url: str) -> None:
        self.connection = http.client.HTTPConnection(urllib.parse.urlparse(url).netloc, timeout=60)
        self.headers: dict[str, str] = {}

    def ask(self, method: str, path: str, body: Any = None, headers: dict[str, str] | None = None) -> Any:
        text = body if isinstance(body, str) or body is None else json.dumps(body)
        self.connection.request(
            method, path, text, {"Content-Type": "application/json", **self.headers, **(headers or {})}
        )
        answer = self.connection.getresponse()
        content = answer.read()
        if answer.status >= 300:
            raise SystemExit(f"{method} {path}: {answer.status} {content[:300]!r}")
        return json.loads(content) if content else None


def basic(user: str, password: str) -> dict[str, str]:
    return {"Authorization": "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()}


def sign_in(client: Client) -> None:
    password = os.environ["PASSWORD"]
    made = client.ask(
        "POST",
        "/client-registration/v0.17/register",
        {"clientName": "bench", "grantType": "password refresh_token", "owner": "admin", "saasApp": True},
        basic("admin", password),
    )
    form = urllib.parse.urlencode(
        {
            "grant_type": "password",
            "username": "admin",
            "password": password,
            "scope": "apim:subscribe apim:api_view apim:api_create apim:api_publish",
        }
    )
    answer = client.ask("POST", "/oauth2/token", form, {**basic(made["clientId"], made["clientSecret"]), **FORM})
    client.headers = {"Authorization": "Bearer " + answer["access_token"]}


def processor_s(pids: list[str]) -> float:
    total = 0
    for pid in pids:
        fields = pathlib.Path(f"/proc/{pid}/stat").read_text(encoding="ascii").rsplit(")", 1)[1].split()
        total += int(fields[11]) + int(fields[12])
    return total / os.sysconf("SC_CLK_TCK")


def new_keys(client: Client, api: str) -> tuple[float, dict[str, str]]:
    """What get-keys does for a new application: milliseconds, and the client's credentials."""
    since = time.monotonic()
    made = client.ask(
        "POST", "/api/am/store/v1/applications", {"name": str(uuid.uuid4()), "throttlingPolicy": "Unlimited"}
    )
    application = made["applicationId"]
    client.ask(
        "POST",
        "/api/am/store/v1/subscriptions",
        {"applicationId": application, "apiId": api, "throttlingPolicy": "Unlimited"},
    )
    keys = client.ask(
        "POST",
        f"/api/am/store/v1/applications/{application}/generate-keys",
        {"keyType": "PRODUCTION", "grantTypesToBeSupported": ["client_credentials"], "validityTime": 3600},
    )
    return (time.monotonic() - since) * 1000, basic(keys["consumerKey"], keys["consumerSecret"])


def signature_us() -> float:
    """Of one signature with RSA 2048 on this machine."""
    text = subprocess.run(
        ["openssl", "speed", "-seconds", "2", "rsa2048"], capture_output=True, text=True, check=True
    ).stdout
    found = re.search(r"^rsa 2048 bits ([0-9.]+)s", text, re.MULTILINE)
    assert found, text
    return float(found[1]) * 1e6


def tokens(url: str, pids: list[str], credentials: dict[str, str]) -> float:
    client = Client(url)
    before = processor_s(pids)
    for _ in range(TOKENS):
        client.ask("POST", "/oauth2/token", "grant_type=client_credentials", {**credentials, **FORM})
    return (processor_s(pids) - before) / TOKENS * 1e6


class Gateways:
    """Simulated gateways: each asks on its own kept connection every two seconds, with the ETag that it has."""

    def __init__(self, url: str) -> None:
        self.clients = [Client(url).connection for _ in range(GATEWAYS)]
        self.tags = [""] * GATEWAYS
        self.known: list[float] = [0.0] * GATEWAYS
        self.revoked = "\0"
        self.stop = threading.Event()
        self.threads = [threading.Thread(target=self.run, args=(i,), daemon=True) for i in range(8)]
        for thread in self.threads:
            thread.start()

    def run(self, lane: int) -> None:
        own = range(lane, GATEWAYS, len(self.threads) or 8)
        since = time.monotonic()
        turn = 0
        while not self.stop.is_set():
            for place, i in enumerate(own):
                wait = since + POLL_S * (turn + place / len(own)) - time.monotonic()
                if wait > 0:
                    time.sleep(wait)
                self.clients[i].request(
                    "GET", "/gateway/live/v2", headers={"If-None-Match": self.tags[i]} if self.tags[i] else {}
                )
                answer = self.clients[i].getresponse()
                text = answer.read().decode()
                self.tags[i] = answer.getheader("ETag") or self.tags[i]
                if self.revoked in text and not self.known[i]:
                    self.known[i] = time.monotonic()
            turn += 1


def gateways(url: str, pids: list[str], credentials: dict[str, str]) -> tuple[float, float]:
    """Share of a core, and seconds until the last gateway knows a revoked token."""
    client = Client(url)
    token = client.ask("POST", "/oauth2/token", "grant_type=client_credentials", {**credentials, **FORM})[
        "access_token"
    ]
    payload = token.split(".")[1]
    crowd = Gateways(url)
    time.sleep(2 * POLL_S)  # all are connected
    before, since = processor_s(pids), time.monotonic()
    time.sleep(WATCHED_S)
    share = (processor_s(pids) - before) / (time.monotonic() - since)
    crowd.revoked = json.loads(base64.urlsafe_b64decode(payload + "=" * (-len(payload) % 4)))["jti"]
    since = time.monotonic()
    client.ask("POST", "/oauth2/revoke", urllib.parse.urlencode({"token": token}), {**credentials, **FORM})
    while not all(crowd.known) and time.monotonic() < since + 60:
        time.sleep(0.05)
    crowd.stop.set()
    for thread in crowd.threads:
        thread.join()
    return share, max(crowd.known) - since if all(crowd.known) else float("inf")


def clients(url: str, portal: str, nginx: str) -> None:
    client = Client(url)
    sign_in(client)
    api = client.ask(
        "POST",
        "/api/am/publisher/v1/apis",
        {"name": "Bench", "version": "v1", "context": "/bench", "policies": ["Unlimited"]},
    )["id"]
    client.ask("POST", f"/api/am/publisher/v1/apis/change-lifecycle?action=Publish&apiId={api}", {})
    made = [new_keys(client, api) for _ in range(NEW_APPLICATIONS)]
    times = sorted(ms for ms, _ in made)
    print(
        f"| a new application, its subscription, its keys and a token, {NEW_APPLICATIONS} times | 300 ms | "
        f"median {statistics.median(times):.0f} ms, longest {times[-1]:.0f} ms |"
    )
    signature = signature_us()
    token = tokens(url, [portal], made[0][1])
    print(
        f"| processor time of a token on a kept connection | signature + 100 µs | "
        f"{token:.0f} µs, the signature {signature:.0f} µs |"
    )
    share, seconds = gateways(url, [portal, *nginx.split()], made[0][1])
    print(f"| {GATEWAYS:,} simulated gateways that ask every {POLL_S} s | 2 % of a core | {100 * share:.1f} % |")
    print(f"| until all of them know a revoked token | 5 s | {seconds:.1f} s |")


if __name__ == "__main__":
    if sys.argv[1] == "fill":
        fill()
    else:
        clients(*sys.argv[2:])

"""Generates APIs with combinations of the settings for failing backends, and calls them while their backends fail and recover.

Three properties must hold:

- Among calls without a session or `when`, each backend's share of first attempts is near its weight, while none is down or ejected.
  One or two timeouts or closed connections in a row take no backend down.
- After all backends have recovered, every call succeeds within the longest configured pause, even while streams stay open.
- No call that may not be repeated arrives twice, and no repeated body changes.

Each gateway has one worker and one caller, so that the order of the calls is known.
"""

import collections
import contextlib
import dataclasses
import http.client
import io
import itertools
import os
import random
import socket
import subprocess
import time

from support.backend import Backend, Handler
from support.shared import serve_either
from support.traffic import url
from support.world import PATIENCE, free_port, in_parallel

SEED = int(os.environ.get("SEED") or 1)
DOWN_S = 5  # the gateway skips a backend for this long after a failed connection
CLOCK_S = 0.05  # the gateway reads the clock once for several events
MAX_REPEATED_BYTES = 64 * 1024
LISTED = [429, 502, 503]
STREAMS = ["events", "socket"]
KINDS = ["GET", "GET", "cached", "cached", "PUT", "PUT", "DELETE", "POST", "PATCH", *STREAMS]
UPGRADE = {"Connection": "Upgrade", "Upgrade": "websocket"}


# ---- backends ----


@dataclasses.dataclass
class Arrival:
    node: int
    body: bytes
    status: int | str  # or "drop" or "hang"


class NodeHandler(Handler):
    def answer(self):
        node = self.server.node
        arrival = Arrival(node.index, self.body(), node.next_status(self.path == "/socket", "X-Canary" in self.headers))
        node.arrivals[self.headers["X-Call"]].append(arrival)
        if arrival.status == "drop":
            self.close_connection = True
        elif arrival.status == "hang":
            self.rfile.read(1)  # until the gateway's timeout
            self.close_connection = True
        elif arrival.status != 200 or self.path[1:] not in STREAMS:
            may_be_cached = self.path == "/cached" and arrival.status == 200
            # Without "public", the response to a call with the affinity cookie would not be stored.
            headers = [("Cache-Control", "public, max-age=3600")] if may_be_cached else []
            self.reply(arrival.status, b"{}", "application/json", headers)
        else:
            self.wfile.write(
                b"HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: upgrade\r\n\r\n"
                if self.path == "/socket"
                else b"HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\n"
            )
            self.rfile.read(1)  # until the gateway closes the connection
            self.close_connection = True

    do_GET = do_PUT = do_POST = do_PATCH = do_DELETE = answer


class Node:
    """A backend that follows a script, and records each request in `arrivals` under its header X-Call."""

    def __init__(self, index, arrivals):
        self.index, self.arrivals, self.port, self.server = index, arrivals, free_port(), None
        self.follow([200])

    def follow(self, script):
        """Repeats a list of statuses. "drop" closes the connection after the request, and "hang" never responds.

        Without a list, connections are refused.
        """
        self.statuses = collections.defaultdict(lambda: itertools.cycle(script or ["drop"]))
        if script and not self.server:
            self.server = Backend(port=self.port)
            self.server.RequestHandlerClass, self.server.node = NodeHandler, self
        elif self.server and not script:
            self.server.stop()
            self.server = None

    def next_status(self, *group):
        """Calls that ejection counts separately each follow the whole script, so that it determines their failures in a row."""
        return next(self.statuses[group])


# ---- APIs ----


def settings_draw(chance, urls):
    """Returns a document, the API's fields, and the backends' weights, which are None for failover."""

    def maybe(value):
        return value if chance.random() < 0.7 else {}

    document = {
        "openapi": "3.0.0",
        "info": {"title": "A", "version": "1"},
        "x-wso2-basePath": "/a",
        "x-wso2-disable-security": True,
        "paths": {
            "/{name}": {method: {} for method in ("get", "put", "post", "patch", "delete")},
            "/brief": {"get": {}},
        },
    }
    document |= maybe({"x-wso2-response-cache": {"enabled": True}})
    fields = {
        "errors": "problem",
        "rateLimits": [],
        "timeoutSeconds": 3600,
        "operations": [{"match": "GET /brief", "timeoutSeconds": 1}],
    }
    fields |= maybe({"retries": chance.choice([1, 2])} | maybe({"retryOn": LISTED})) or maybe({"retries": 0})
    fields |= maybe({"ejection": {"failures": chance.choice([3, 5]), "seconds": chance.choice([1, 2])}})
    fields |= maybe({"circuitBreaker": {"failurePercent": chance.choice([30, 50]), "seconds": chance.choice([1, 2])}})
    fields |= maybe({"sessionAffinity": chance.choice([{"cookie": "route"}, {"header": "X-Tenant"}])})
    kind = chance.choice(["weights", "weights", "load_balance", "failover"])
    if kind != "weights":
        document["x-wso2-production-endpoints"] = {"urls": urls, "type": kind}
        return document, fields, None if kind == "failover" else [1] * len(urls)
    weights = [chance.choice([1, 9, 99]), *(chance.choice([1, 3]) for _ in urls[1:])]
    fields["backends"] = [{"url": address, "weight": weight} for address, weight in zip(urls, weights, strict=True)]
    fields["backends"][-1]["when"] = {"header": "X-Canary"}
    return document, fields, weights


# ---- calls ----


@dataclasses.dataclass
class Call:
    kind: str
    headers: dict
    body: bytes | None = None
    framing: str = "whole"  # or "late", "chunked", "http2"
    status: int = 0
    response_headers: http.client.HTTPMessage | None = None

    @property
    def method(self):
        return self.kind if self.kind.isupper() else "GET"

    @property
    def path(self):
        return "/a/" + self.kind.lower()

    def __str__(self):
        return f"{self.kind} ({self.framing}, {len(self.body or b'')} bytes, {self.headers}) got {self.status}"

    def send_http1(self, gateway):
        """Returns the connection's socket, on which a stream continues."""
        connection = socket.create_connection(("127.0.0.1", gateway.http), PATIENCE)
        headers, body = self.headers | (UPGRADE if self.kind == "socket" else {}), self.body or b""
        if self.framing == "chunked":
            headers, body = headers | {"Transfer-Encoding": "chunked"}, b"%x\r\n%s\r\n0\r\n\r\n" % (len(body), body)
        elif body:
            headers = headers | {"Content-Length": len(body)}
        message = "\r\n".join(
            [f"{self.method} {self.path} HTTP/1.1", "Host: x", *(f"{k}: {v}" for k, v in headers.items()), "", ""]
        ).encode()
        with contextlib.suppress(ConnectionError):  # a refusal may come first
            if self.framing == "late":
                connection.sendall(message)
                time.sleep(0.01)
                message = b""
            connection.sendall(message + body)
        with connection.makefile("rb") as response:
            self.read_head(response)
            response.read(int(self.response_headers.get("Content-Length", 0)))
        return connection

    def send_http2(self, gateway):
        command = [
            "curl",
            "-ski",
            "--http2",
            "-m",
            str(PATIENCE),
            "-X",
            self.method,
            *(f"-H{k}: {v}" for k, v in self.headers.items()),
            *(["--data-binary", "@-"] if self.body else []),
            f"https://127.0.0.1:{gateway.https}{self.path}",
        ]
        self.read_head(
            io.BytesIO(subprocess.run(command, input=self.body or b"", capture_output=True, check=False).stdout)
        )

    def read_head(self, response):
        line = response.readline()
        assert line, f"no response to {self}"
        self.status, self.response_headers = int(line.split()[1]), http.client.parse_headers(response)


# ---- one API and its outage ----


class Outage:
    def __init__(self, world, seed):
        self.seed, self.chance, self.arrivals = seed, random.Random(seed), collections.defaultdict(list)
        self.nodes = [Node(i, self.arrivals) for i in range(self.chance.choice([2, 2, 3]))]
        self.document, self.fields, self.weights = settings_draw(self.chance, [url(node.port) for node in self.nodes])
        self.gateway = serve_either(world, False, self.document, {"api": self.fields})
        self.numbers, self.streams, self.seen = itertools.count(), [], collections.Counter()
        self.sessions = (
            [{"X-Tenant": str(i)} for i in range(3)]
            if "header" in self.fields.get("sessionAffinity", {})
            else [{}, {}, {}]
        )
        self.cached_schemes = set()

    def call(self, kind, headers=None):
        """Makes a call, and checks what must hold at any time. Returns the call and its arrivals at the backends."""
        call = Call(kind, {"X-Call": str(next(self.numbers))} | (headers or {}))
        if kind in ("PUT", "POST", "PATCH"):
            call.body = self.chance.randbytes(
                self.chance.choice([7, 7, 3000, 20000, MAX_REPEATED_BYTES, MAX_REPEATED_BYTES + 1])
            )
            call.framing = self.chance.choice(["whole", "late", "late", "chunked"])
        if kind not in STREAMS and self.chance.random() < 0.08:
            call.framing = "http2"
            call.send_http2(self.gateway)
        else:
            connection = call.send_http1(self.gateway)
            if kind in STREAMS and call.status < 400:
                self.streams.append(connection)
            else:
                connection.close()
        arrivals = self.arrivals[call.headers["X-Call"]]
        self.check_repetitions(call, arrivals)
        self.check_own_response(call, arrivals)
        return call, arrivals

    def check_repetitions(self, call, arrivals):
        assert len(arrivals) <= 1 or call.kind not in ("POST", "PATCH"), (
            f"{call}, and has arrived {len(arrivals)} times"
        )
        assert all(arrival.body == (call.body or b"") for arrival in arrivals), f"{call}, and its body has changed"
        self.seen["repeated bodies"] += bool(call.body) and len(arrivals) > 1

    def check_own_response(self, call, arrivals):
        if call.kind == "cached" and "x-wso2-response-cache" in self.document and "X-Canary" not in call.headers:
            scheme = "https" if call.framing == "http2" else "http"
            assert scheme not in self.cached_schemes or (call.status, arrivals) == (200, []), (
                f"{call} in place of the cached response"
            )
            if call.status == 200:
                self.cached_schemes.add(scheme)
        if call.status == 503 and not arrivals:
            assert 1 <= int(call.response_headers.get("Retry-After", 0)) <= self.fields["circuitBreaker"]["seconds"], (
                f"{call} without Retry-After"
            )
            self.seen["refusals"] += 1

    def call_any(self):
        """Makes a call of a random kind and caller. Also returns whether the balancer was free to choose its backend."""
        kind, caller = self.chance.choice(KINDS), self.chance.random()
        if caller < 0.1 and "backends" in self.fields:
            return *self.call(kind, {"X-Canary": "1"}), False
        session = self.chance.choice(self.sessions) if caller > 0.7 else {}
        is_balanced = not session
        call, arrivals = self.call(kind, session)
        if cookie := call.response_headers.get("Set-Cookie"):
            session["Cookie"] = cookie.split(";")[0]
        return call, arrivals, is_balanced

    def check_shares(self, calls):
        """Smooth weighted round robin is never off by more calls than there are backends. WebSockets have a balancer of their own."""
        for is_socket in (False, True):
            firsts = collections.Counter(
                arrivals[0].node
                for call, arrivals, is_balanced in calls
                if arrivals and is_balanced and (call.kind == "socket") == is_socket
            )
            for node, weight in enumerate(self.weights or []):
                expected = firsts.total() * weight / sum(self.weights)
                assert abs(firsts[node] - expected) <= len(self.nodes), (
                    f"backend {node} got {firsts[node]} of {firsts.total()} first attempts"
                )

    def check_retries(self, calls):
        for call, arrivals, _ in calls:
            can_be_repeated = (
                call.kind not in ("POST", "PATCH")
                and call.framing != "chunked"
                and len(call.body or b"") <= MAX_REPEATED_BYTES
            )
            if can_be_repeated and arrivals and arrivals[0].status in self.fields.get("retryOn", []):
                assert len(arrivals) > 1, f"{call} without a retry"

    def stumble(self):
        """Backends respond with errors, but never so often in a row that they are ejected."""
        for node in self.nodes:
            errors = [self.chance.choice([500, *LISTED]) for _ in range(self.chance.choice([0, 1, 2]))]
            node.follow(errors + [200] * self.chance.choice([2, 5]))
        calls = [self.call_any() for _ in range(60)]
        self.check_shares(calls)
        self.check_retries(calls)

    def fail(self):
        """Backends fail in any way, and often all of them in the end."""
        for _ in range(2):
            for node in self.nodes:
                node.follow(self.chance.choice([[200], [500], [503], ["drop"], [200, "drop", 502], None]))
            for _ in range(15):
                self.call_any()
        if self.chance.random() < 0.8:
            for node in self.nodes:
                node.follow(self.chance.choice([[500], [503], ["drop"], None]))
            for kind in ("GET", "socket"):
                for _ in range(100 if "circuitBreaker" in self.fields else 10):
                    if "Retry-After" in self.call(kind)[0].response_headers:
                        break
            for _ in range(10):
                self.call_any()

    def recover(self):
        for node in self.nodes:
            node.follow([200])
        recovered = time.monotonic()
        time.sleep(
            max(self.fields.get(name, {}).get("seconds", 0) for name in ("circuitBreaker", "ejection")) + CLOCK_S
        )
        for call, *_ in [
            self.call("events"),
            self.call("socket"),
            self.call("socket"),
            *(self.call_any() for _ in range(15)),
        ]:
            assert call.status < 400, f"{call} after the recovery"
        time.sleep(max(0, recovered + DOWN_S + CLOCK_S - time.monotonic()))
        calls = [self.call_any() for _ in range(30)]
        assert all(call.status < 400 for call, *_ in calls), [str(call) for call, *_ in calls]
        self.check_shares(calls)

    def hiccup(self):
        """Backends time out or close a connection, at most twice in a row. No other call is in flight, whose success would hide that."""
        for node in self.nodes:
            failures = self.chance.choice([["drop"], ["drop", "drop"], ["hang"], ["hang", "drop"]])
            node.follow([200] * self.chance.choice([1, 4]) + failures + [200] * 40)
        self.check_shares([(*self.call("brief"), True) for _ in range(40)])

    def run(self):
        try:
            self.stumble()
            self.fail()
            self.recover()
            self.hiccup()
        except AssertionError as e:
            extensions = {name: value for name, value in self.document.items() if name.startswith("x-")}
            raise AssertionError(f"SEED={self.seed}: {str(e).splitlines()[0]}\n  {self.fields | extensions}") from e
        finally:
            for stream in self.streams:
                stream.close()
            for node in self.nodes:
                node.follow(None)
            self.gateway.stop()
        assert not self.gateway.findings(), (self.seed, self.gateway.findings())
        self.seen["ejections"] += self.gateway.err_path.read_text().count("is ejected for")
        return self.seen


def outages_run(world, n, n_at_once=8):
    """Runs n seeds from SEED on. Several run at once, because each spends most of its time in pauses."""
    seen = collections.Counter()
    for first in range(SEED, SEED + n, n_at_once):
        outages = [Outage(world, seed) for seed in range(first, min(first + n_at_once, SEED + n))]
        results = in_parallel(len(outages), lambda i, outages=outages: outages[i].run())
        failures = [f"{type(result).__name__}: {result}" for result in results if isinstance(result, Exception)]
        assert not failures, "\n".join(failures)
        seen += sum(results, collections.Counter())
    print(f"# {n} outages: {dict(seen)}", flush=True)
    assert set(seen) == {"repeated bodies", "refusals", "ejections"}, f"the sample has reached only {seen}"

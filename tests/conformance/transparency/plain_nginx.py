"""Generated calls arrive through an open route as they do through plain nginx, except as the manual's table says.

The route and nginx's configuration are the manual's, too. SEED=n draws other calls, and CALLS=n sets their number.
"""

import asyncio
import collections
import contextlib
import dataclasses
import os
import random
import re
import subprocess
import tempfile
import types
from pathlib import Path

import pytest

from support.route_lists import STUB
from support.shared import DEDICATED_AND_MEMBER, serve_either
from support.web_manifests import web_manifest
from support.world import HERE, PATIENCE, free_port, is_listening, wait

from .cases import REQUESTS, RESOURCES, Resource
from .clients import TRANSPORTS
from .differences import DIFFERENCES, FORGED, REPLACED, Outcome, differences_apply, outcome_parts, parts_compare
from .message import Message, headers_parse
from .plan import SEED
from .strict_backend import StrictBackend

CALLS = int(os.environ.get("CALLS") or 600)
MAX_FAILURES = 20
PAGE = HERE.parent.parent / "gateway/nginx/proxy/README.md"

SEGMENTS = [
    "a",
    "Wiki",
    "app.js",
    "",
    "*",
    "{id}",
    "a;b=1",
    ";jsessionid=7",
    "a%3Bb",
    "a%2Fb",
    "%2f",
    "CORP%5Cann",
    "%5c",
    "https:",
    "a,b",
    "a%2cb",
    "a+b",
    "a%20b",
    "@me",
    "%40me",
    "%7e",
    "%61",
    "a[1]",
    "a|b",
    '"',
    "%25",
    "%252e",
    "%3F",
    "%23",
    "%C3%A9",
    "%c3%a9",
    "\xc3\xa9",
    "%FF",
    "...",
    ".well-known",
    "apikey",
    "token",
    "mcp",
    "metrics",
    "stage",
    "health/db",
]
RARE_SEGMENTS = [".", "..", "%2e%2E", "..;a", "a%2F..", "a%5C..%5Cb", "%", "%zz", "%00"]
QUERIES = [
    "",
    "",
    "?",
    "?a=1&a=2",
    "?q=%2f+%c3%a9&&b",
    "?c=[]{}|^",
    "?a;b",
    "?next=https://a.test//b/../c?d",
    "?%",
    "?apikey=1&access_token=2",
]
REQUEST_HEADERS = [
    *(f"{name}: 192.0.2.1" for name in sorted(FORGED | REPLACED)),
    "X_Real_IP: 192.0.2.1",
    "X.Forwarded.Prefix: /a",
    "X-Forwarded-Message: 7",
    "X_CSRF_Token: 1",
    "Sentry.Trace: 1",
    "Authorization: Bearer a.b.c",
    "apikey: 1",
    "Proxy-Authorization: Basic YTpi",
    "Cookie: session=1; theme=dark",
    "Origin: https://other.test",
    "Access-Control-Request-Method: PUT",
    "traceparent: 00-1-2-01",
    "Accept: text/event-stream",
    "Via: 1.1 front",
    *(f"X-HTTP-Method-Override: {method}" for method in ("DELETE", "PUT", "GET", "PUT, DELETE")),
]
HTTP1_HEADERS = ["Connection: X-List", "Keep-Alive: timeout=5", "Upgrade: h2c"]
RESPONSE_HEADERS = [
    *(
        f"Location: {url}"
        for url in (
            "/login?next=/a",
            "b/c",
            "//other.test/a",
            "http://wiki.test/a;b//c",
            "https://wiki.test:8443/",
            "http://BACKEND/a/?b#c",
        )
    ),
    "Link: <http://BACKEND/a?page=2>; rel=next",
    "Link: </a.css>; rel=preload",
    "Content-Location: /a",
    "Set-Cookie: a=1; Path=/a; Domain=wiki.test",
    'WWW-Authenticate: Basic realm="wiki"',
    "Retry-After: 5",
    "Strict-Transport-Security: max-age=60",
    "Access-Control-Allow-Methods: PUT",
    "X_Under: 1",
]
STATUSES = [201, 202, 301, 302, 307, 400, 401, 403, 404, 405, 418, 429, 500, 502, 503, 504]


@dataclasses.dataclass
class Call:
    """One request, and the response that the backend sends to it."""

    request: Message
    response: Message
    scheme: str
    backend_url: str
    is_member: bool
    received: list = dataclasses.field(default_factory=list)

    @property
    def resource(self):
        """For StrictBackend. The response does not depend on what a proxy has made of the request."""
        return types.SimpleNamespace(respond=lambda _: self.response, interim=b"", timing=Resource.timing)


def manual_section():
    return PAGE.read_text().split("\n## A route compared with nginx\n")[1].split("\n## ")[0]


@contextlib.contextmanager
def plain_nginx(world, program, backend):
    """Yields the ports of an nginx with the manual's location block."""
    ports, folder = types.SimpleNamespace(http=free_port(), https=free_port()), Path(tempfile.mkdtemp(dir=world.folder))
    location = re.search(r"```nginx\n(.*?)```", manual_section(), re.S)[1].replace("wiki:8000", backend.address)
    temporary = (f"{kind}_temp_path {folder}/{kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    (folder / "nginx.conf").write_text(f"""
        daemon off; master_process off; pid {folder}/nginx.pid; events {{ }}
        http {{
            access_log off; keepalive_requests {CALLS}; {" ".join(temporary)}
            server {{
                listen 127.0.0.1:{ports.http}; listen 127.0.0.1:{ports.https} ssl http2;
                ssl_certificate {world.folder}/server.crt; ssl_certificate_key {world.folder}/server.key;
                {location}
            }}
        }}""")
    with subprocess.Popen([program, "-c", folder / "nginx.conf", "-e", folder / "nginx.err"]) as process:
        try:
            wait("nginx", lambda: is_listening(ports.http) and is_listening(ports.https))
            yield ports
        finally:
            process.kill()


def headers_draw(chance, lines):
    """Returns up to three headers with different names."""
    drawn = headers_parse(*chance.sample(lines, chance.randrange(4)))
    return {name: values[:1] for name, values in drawn.items()}


def call_draw(chance, client, backend, is_member):
    request = chance.choice(list(REQUESTS.values())).copy()
    segments = [
        chance.choice(RARE_SEGMENTS if chance.random() < 0.03 else SEGMENTS) for _ in range(chance.randrange(5))
    ]
    if request.get("expect"):
        segments = ["a"]  # the client insists on 100 Continue, which a refused call does not get
    request.target = "/" + "/".join(segments) + chance.choice(QUERIES)
    request.headers |= headers_draw(chance, REQUEST_HEADERS + HTTP1_HEADERS * (client.version == "1.1"))
    if request.get("expect") and "," in request.get("x-http-method-override"):
        request.remove("x-http-method-override")
    request.set("host", chance.choice(["wiki.test", "wiki.test:8443"]))
    request.set("x-call", "1")
    client.add_framing(request)

    # nginx reads a whole request before it forwards it, and its older versions take an interim response for the last.
    resource = chance.choice([r for r in RESOURCES.values() if r.timing == Resource.timing and not r.interim])
    if resource.status == 200 and chance.random() < 0.3:
        resource = dataclasses.replace(resource, status=chance.choice(STATUSES))
    response = resource.respond(request)
    response.headers |= headers_draw(chance, [line.replace("BACKEND", backend.address) for line in RESPONSE_HEADERS])
    return Call(request, response, client.scheme, f"http://{backend.address}", is_member)


async def outcome_of(call, client, backend):
    backend.calls["1"], call.received = call, []
    response = await asyncio.wait_for(client.call(call.request), PATIENCE)
    assert len(call.received) <= 1, "the backend has received the request more than once"
    if not call.received:
        client.close()  # the proxy may not have read the body
    response.remove("date")
    return Outcome(call.received[0] if call.received else None, response)


async def calls_compare(backend, gateway, nginx, is_member):
    """Returns the failures, and the names of the parts that each row of the table has changed."""
    chance, failures, changed = random.Random(SEED), [], collections.defaultdict(set)
    clients = {name: (create(gateway), create(nginx)) for name, create in TRANSPORTS.items()}
    async with await backend.start():
        for _ in range(CALLS):
            transport = chance.choice(list(clients))
            call = call_draw(chance, clients[transport][0], backend, is_member)
            actual, expected = [await outcome_of(call, client, backend) for client in clients[transport]]
            differences_apply(call, expected, changed)
            found, wanted = outcome_parts(actual), outcome_parts(expected)
            if parts := sorted(parts_compare(found, wanted)):
                details = (f"{' '.join(p)} is {found.get(p)!r:.80}, expected {wanted.get(p)!r:.80}" for p in parts[:3])
                failures.append(
                    f"{transport}, {call.request.method} {call.request.target}: status "
                    f"{actual.response.status}, expected {expected.response.status}; {'; '.join(details)}"
                )
        for pair in clients.values():
            for client in pair:
                client.close()
    return failures + backend.faults, changed


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def an_open_route_differs_from_plain_nginx_only_as_the_manual_says(world, _, is_member):
    backend = StrictBackend()
    spec = web_manifest("", backend.listener.getsockname()[1])["spec"]
    gateway = serve_either(world, is_member, STUB, {"version": 10, "api": spec})
    with plain_nginx(world, gateway.environment["GATEWAY_NGINX"], backend) as nginx:
        failures, changed = asyncio.run(calls_compare(backend, gateway, nginx, is_member))
    assert not failures, "\n".join([f"SEED={SEED}: {len(failures)} calls differ", *failures[:MAX_FAILURES]])

    _heading, *rows = re.findall(r"^\| (.*?) \| (.*) \|$", manual_section(), re.M)
    assert [row for row, _ in rows] == list(DIFFERENCES)
    for row, text in rows:
        named = {name.lower() for name in re.findall(r"`([A-Z][\w-]+)`", text)}
        assert changed[row] and named <= changed[row], f'no call has shown all that the row "{row}" describes'
    return gateway

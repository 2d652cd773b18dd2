"""Sends cases through gateways, and compares what arrives at both ends."""

import asyncio
import collections
import dataclasses
import gzip
import itertools
import json
import time

from support.compiled import compile_documents
from support.world import CLAIMS, PATIENCE, basic, users

from .cases import REQUESTS, RESOURCES, SHARED, Resource
from .clients import TRANSPORTS, Client
from .exceptions import expected_messages, expected_refusal
from .features import Api
from .message import Message
from .strict_backend import StrictBackend

APIS_AT_ONCE = 8  # their calls keep both workers busy, and share the connections to the backend
USERS = ("ann", "bob")
SECONDS_AFTER_FAILURE = 120  # for finding further ones; each stalled call takes a minute
PLENTY = {"count": 10**6, "unitTime": 1, "timeUnit": "min"}
CONF = {
    "hooks": {"milliseconds": 50, "kilobytes": 4096},
    "policies": {
        "resourcePolicies": [{"plenty": PLENTY}],
        "subscriptionPolicies": [{"Default": PLENTY}, {"Unauthenticated": PLENTY}],
    },
}


@dataclasses.dataclass
class Call:
    api: Api
    client: Client
    backend: StrictBackend
    user: str
    token: str
    request: Message
    resource: Resource
    received: list = dataclasses.field(default_factory=list)  # by the backend
    is_compressed: bool = False  # by the gateway


def securities_of(pem):
    issuer = {"issuer": CLAIMS["iss"], "audience": CLAIMS["aud"], "keys": [{"pem": pem}]}
    return [
        *({"name": name, "type": "JWT", "issuers": [issuer]} for name in ("default-security-jwt", "staff")),
        {"name": "users", "type": "basic"},
    ]


def users_with(password):
    return users(*((user, password) for user in USERS))


def messages_compare(what, actual, expected):
    for part in ("method", "target", "status"):
        assert getattr(actual, part) == getattr(expected, part), (
            f"{what} has another {part}: {getattr(actual, part)}, {actual.body[:200]}"
        )
    assert actual.body == expected.body, f"{what} has another body: {actual.body[:60]}, expected {expected.body[:60]}"
    # The readers have checked the framing. A declared length must arrive, and otherwise the gateway chooses.
    for name in sorted((set(actual.headers) - {"content-length", "transfer-encoding"}) | set(expected.headers)):
        values, wanted = actual.headers.get(name), expected.headers.get(name)
        assert values == wanted, f"{what} has another {name}: {values}, expected {wanted}"


def call_check(call, response):
    if status := expected_refusal(call):
        assert (response.status, call.received) == (status, []), f"the call is not refused: {response.status}"
        return
    request, expected = expected_messages(call)
    if call.received:
        assert len(call.received) == 1, "the backend has received the request more than once"
        if call.resource.timing == "instead of the upload":
            request.body = b""
        messages_compare("the request", call.received[0], request)
    else:
        may_be_cached = (
            call.api.has("cache")
            and SHARED in call.resource.headers
            and request.method in ("GET", "HEAD")
            and not request.body
        )
        assert may_be_cached, f"the backend has not received the request: {response.status}, {response.body[:200]}"
        if response.status == expected.status == 416:  # the cache's own error
            assert response.get("content-range") == expected.get("content-range"), (
                "the response has another content-range"
            )
            return
    if call.is_compressed and response.body and response.get("content-encoding"):
        response.body = gzip.decompress(response.body)
    messages_compare("the response", response, expected)


class Run:
    def __init__(self, world):
        self.world, self.backend = world, StrictBackend()
        self.tokens = {user: world.tokens.sign(CLAIMS | {"sub": user}) for user in USERS}
        self.numbers, self.counts, self.failures = itertools.count(), collections.Counter(), []
        self.deadline = float("inf")

    async def check_all(self, plan):
        """The plan has each API's cases. A case is the names of a transport, a request and a resource."""
        groups = collections.defaultdict(list)  # the APIs of one gateway share its environment and its rule
        for api in plan:
            groups[json.dumps([api.settings["environment"], api.settings["rule"]])].append(api)
        async with await self.backend.start():
            for apis in groups.values():
                for first in range(0, len(apis), APIS_AT_ONCE):
                    await self.check_gateway({api: plan[api] for api in apis[first : first + APIS_AT_ONCE]})
        self.failures += [(fault, "at the backend") for fault in self.backend.faults]

    async def check_gateway(self, plan):
        gateway = self.start_gateway(list(plan))
        await asyncio.gather(*(self.check_api(gateway, api, cases) for api, cases in plan.items()))
        await asyncio.to_thread(gateway.stop)  # the backend must still take its traces
        self.failures += [(f"nginx complains: {finding}", gateway.folder) for finding in gateway.findings()]
        self.failures += [
            (f"a valid call is reported: {line}", gateway.folder)
            for line in gateway.log_path.read_text().splitlines()
            if "violation" in line
        ]

    def encode(self, value):
        return json.dumps(value).replace("@STRICT@", self.backend.address)

    def conf(self, api):
        rule = json.loads(self.encode(api.settings["rule"]))
        return CONF | ({"api": {"operations": [{"match": "*"} | rule]}} if rule else {})

    def environment(self, api):
        return {"GATEWAY_CLIENT_BUDGET": "0"} | json.loads(self.encode(api.settings["environment"]))

    def start_gateway(self, apis):
        documents = {f"{i}.json": self.encode(api.document()) for i, api in enumerate(apis)}
        contract = compile_documents(self.world, documents, securities_of(self.world.tokens.pem), self.conf(apis[0]))
        gateway = self.world.gateway(contract, **self.environment(apis[0]))
        gateway.write_credentials("users", users_with("secret"))
        return gateway.start()

    async def check_api(self, gateway, api, cases):
        clients = {name: create(gateway) for name, create in TRANSPORTS.items()}
        for transport, request, resource in cases:
            if time.monotonic() > self.deadline:
                break
            try:
                await asyncio.wait_for(
                    self.check_case(api, clients[transport], REQUESTS[request], RESOURCES[resource]), PATIENCE
                )
            except (AssertionError, EOFError, OSError, ValueError, asyncio.LimitOverrunError) as e:
                self.failures.append(
                    (str(e) or repr(e), f'FEATURES={",".join(api.features)}: {transport}, "{request}" for "{resource}"')
                )
                self.deadline = min(self.deadline, time.monotonic() + SECONDS_AFTER_FAILURE)
                clients[transport].close()
        for client in clients.values():
            client.close()

    async def check_case(self, api, client, request, resource):
        """Ann sends the request, and Bob then gets the same URL on the same connection. If that can fill a cache, Ann asks again."""
        path = f"{api.base_path}{api.settings['slash']}{resource.path}/{next(self.numbers)}{api.settings['suffix']}"
        turns = [("ann", request), ("bob", REQUESTS["get"])]
        if api.has("cache"):
            turns.append(("ann", request))
        for user, template in turns:
            call = Call(
                api,
                client,
                self.backend,
                user,
                self.tokens[user],
                self.build_request(api, user, template, path),
                resource,
            )
            client.add_framing(call.request)
            self.backend.calls[call.request.get("x-call")] = call
            response = await client.call(call.request)
            del self.backend.calls[call.request.get("x-call")]
            call_check(call, response)
            self.counts.update(calls=1, cached=bool(response.get("age")))

    def build_request(self, api, user, template, path):
        request, token = template.copy(), self.tokens[user]
        request.target = path + template.target
        request.set("host", "api.test")
        request.set("x-call", str(next(self.numbers)))
        request.set("cookie", f"user={user}")
        match api.settings["credential"]:
            case "bearer":
                request.set("authorization", f"Bearer {token}")
            case "password":
                request.set("authorization", basic(user, "secret"))
            case "header":
                request.set("x-token", f"token {token}")
            case "cookie":
                request.set("cookie", f"user={user}; token={token}")
            case "query":
                request.target += f"{'&' if template.target else '?'}token={token}"
        return request

    def report(self):
        """Describes the failures, with a few examples of each kind."""
        kinds = collections.defaultdict(list)
        for problem, case in self.failures:
            kind, _, detail = problem.partition("\n")[0].partition(": ")
            kinds[kind].append(f"\n  {case}\n    {detail}")
        return "\n".join(f"{kind} ({len(examples)} times){''.join(examples[:3])}" for kind, examples in kinds.items())

"""retryOn, circuitBreaker and the backends of a rule. Most are added in place, to a dedicated gateway and to a member."""

import contextlib
import json
import socket
import subprocess
import time

import pytest

from support import grpc_peers, streams
from support.backend import Backend, Handler
from support.calls import call, head_of
from support.compiled import curl
from support.manifest import connect, laptop, secret
from support.pod import Pod
from support.shared import DEDICATED_AND_MEMBER, SharedPod, serve_either
from support.traffic import say
from support.world import PATIENCE, get, running, wait

FORM = {"requestBody": {"content": {"multipart/form-data": {"schema": {"type": "object", "required": ["note"]}}}}}
DOCUMENT = {
    "openapi": "3.0.0",
    "info": {"title": "Shop", "version": "1"},
    "x-wso2-basePath": "/shop",
    "x-wso2-disable-security": True,
    "paths": {
        "/orders": {"get": {}, "post": {}, "patch": {}, "delete": {}, "put": FORM},
        "/invoices": {"get": {}},
        "/credits": {"get": {}},
    },
}
CACHE = {"x-wso2-response-cache": {"enabled": True}}
BILLING = {"/shop": ["GET /credits", "GET /invoices"]}  # a tag, as api-svc resolves it


def entry(backend, **members):
    return {"url": f"http://127.0.0.1:{backend.port}"} | members


def serve(world, is_member, backend):
    """Returns a gateway with one worker, and a function that replaces the API's further fields."""

    def conf(fields):
        return {"version": 8, "api": {"backends": [entry(backend)], "errors": "problem", "rateLimits": []} | fields}

    if is_member:
        shared = SharedPod(world, GATEWAY_WORKERS="1")
        shared.add("shop", DOCUMENT, conf({}))
        return shared.gateway.start(), lambda **fields: shared.add("shop", DOCUMENT, conf(fields))
    pod = Pod(world, DOCUMENT, conf({}), GATEWAY_WORKERS="1")
    return pod.gateway.start(), lambda **fields: pod.edit(**conf(fields))


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def listed_statuses_are_retried_but_never_for_a_post(world, _, is_member):
    with running(Backend()) as orders:
        gateway, edit = serve(world, is_member, orders)

        def outcome(statuses, *options):
            orders.told, orders.requests = statuses, 0
            return curl(gateway, "/shop/orders", *options)[0], orders.requests

        edit(retries=2)
        assert outcome([503]) == (503, 1)
        edit(retries=2, retryOn=[503, 502], operations=[{"match": "DELETE /orders", "retries": 0}])
        for protocol in "--http1.1", "--http2":
            assert outcome([503, 502], protocol) == (200, 3)
            assert outcome([502, 502, 503, 502], protocol) == (503, 3)
            assert outcome([500], protocol) == (500, 1)
            for options in ["-XPOST"], ["-dx"], ["-XPATCH", "-dx"], ["-XDELETE"]:
                assert outcome([503], protocol, *options) == (503, 1), options
        edit(retries=2, retryOn=[503], apiPolicies=[{"name": "company", "overrides": {"retries": 0}}])
        assert outcome([503]) == (503, 1)
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def each_list_of_backends_has_its_own_circuit(world, _, is_member):
    with running(Backend(), Backend(), Backend()) as (orders, billing, canary):
        gateway, edit = serve(world, is_member, orders)
        rules = [{"match": BILLING, "backends": [entry(billing), entry(canary, when={"header": "X-Canary"})]}]

        def port(path, headers=None):
            return json.loads(call(gateway, "/shop" + path, headers).body).get("port")

        edit(operations=rules, circuitBreaker={"seconds": 3600})
        billing.always, canary.always = 404, 500
        assert {call(gateway, "/shop/invoices", {"X-Canary": "1"}).status for _ in range(12)} == {500}
        assert {call(gateway, "/shop/invoices").status for _ in range(12)} == {404}
        billing.always, canary.always = 507, None
        wait("an open circuit", lambda: call(gateway, "/shop/invoices").status == 503)
        billing.always, billing.requests = None, 0
        assert (call(gateway, "/shop/credits").status, billing.requests) == (503, 0)
        assert (port("/orders"), port("/invoices", {"X-Canary": "1"})) == (orders.port, canary.port)
        edit(operations=rules, circuitBreaker={"seconds": 1})
        wait("a closed circuit", lambda: port("/credits") == billing.port)
        edit()
        assert port("/credits") == orders.port
    return gateway


@pytest.mark.story
def a_grpc_call_counts_by_its_status_or_as_a_success_while_it_stays_open(world, _):
    with running(grpc_peers.grpc_backend({}, {"grpc-status": "5"})) as backend:
        gateway, edit = serve(world, False, backend)

        def outcome():
            headers = grpc_peers.call(gateway, "/shop/orders")[1]
            return headers["grpc-status"], "retry-after" in headers

        edit(circuitBreaker={"failurePercent": 10, "seconds": 3600})
        assert {outcome() for _ in range(11)} == {("5", False)}
        backend.reply = {}, {"grpc-status": "14"}
        wait("an open circuit", lambda: outcome() == ("14", True))
        backend.RequestHandlerClass = streams.Handler
        edit(circuitBreaker={"seconds": 1})
        time.sleep(1.05)
        with contextlib.ExitStack() as stack:
            stack.enter_context(streams.Grpc(gateway, "/shop/orders").socket)
            time.sleep(1.05)
            for _ in range(3):
                stack.enter_context(streams.Grpc(gateway, "/shop/orders").socket)
    return gateway


@pytest.mark.story
def an_open_circuit_names_its_pause_and_still_serves_cached_responses(world, _):
    document = DOCUMENT | CACHE | {"paths": {"/**": {"get": {}, "post": {}}}}
    cached, page = "/shop" + say("", "Cache-Control:max-age=3600"), {"Origin": "https://pages.example"}
    with running(Backend()) as backend:
        gateway = serve_either(
            world,
            False,
            document,
            {
                "api": {
                    "backends": [entry(backend)],
                    "errors": "problem",
                    "rateLimits": [],
                    "circuitBreaker": {"seconds": 3600},
                    "cors": {"allowOrigins": [page["Origin"]]},
                }
            },
        )
        assert head_of(gateway, "--http2", cached)[0] == 200
        backend.always = 500
        wait("an open circuit", lambda: call(gateway, "/shop/orders").status == 503)
        backend.requests = 0
        assert [head_of(gateway, protocol, cached)[0] for protocol in ("--http1.1", "--http2")] == [200, 200]
        for path, method in ("/shop/miss", "GET"), ("/shop/uncached", "POST"):
            refusal = call(gateway, path, page, method)
            assert refusal.status == 503 and 3600 - PATIENCE <= int(refusal.getheader("Retry-After")) <= 3600
            assert (
                "Retry-After" in refusal.getheader("Access-Control-Expose-Headers")
                and refusal.getheader("Connection") == "keep-alive"
            )
            line = gateway.logged(path)[0]
            assert line["reason"] == "circuit open" and "backend" not in line, line
        assert backend.requests == 0
    return gateway


def put_late(gateway, protocol, body, *options):
    """Sends a PUT whose body follows a moment after its headers, and returns the status."""
    command = [
        "curl",
        "-sk",
        protocol,
        "-T-",
        "-HExpect:",
        "-HTransfer-Encoding:",
        f"-HContent-Length: {len(body)}",
        "-o/dev/null",
        "-w%{http_code}",
        *options,
        f"https://127.0.0.1:{gateway.https}/shop/orders",
    ]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as client:
        time.sleep(0.2)
        return int(client.communicate(body, PATIENCE)[0])


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_put_of_up_to_64_kib_is_retried_although_its_body_comes_late(world, _, is_member):
    with running(Backend()) as orders:
        gateway, edit = serve(world, is_member, orders)

        def outcome(*arguments):
            orders.told, orders.requests = [503], 0
            return put_late(gateway, *arguments), orders.requests

        def form(name):
            return (
                f'--b\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{"x" * 30000}\r\n--b--\r\n'.encode(),
                "-HContent-Type: multipart/form-data; boundary=b",
            )

        edit(retryOn=[503], apiPolicies=[{"name": "company", "defaults": {"retries": 1}}])
        for protocol in "--http1.1", "--http2":
            assert [outcome(protocol, b"x" * n) for n in (7, 65536, 65537)] == [(200, 2), (200, 2), (503, 1)], protocol
        edit(retries=1, retryOn=[503], validation={"requests": "enforce"})
        for protocol in "--http1.1", "--http2":
            assert [outcome(protocol, *form(name)) for name in ("note", "other")] == [(200, 2), (400, 0)], protocol
    return gateway


@pytest.mark.story
def a_put_is_streamed_without_a_retry_if_the_budget_for_bodies_is_used_up(world, _):
    with running(Backend()) as orders, contextlib.ExitStack() as stack:
        conf = {"version": 8, "api": {"backends": [entry(orders)], "rateLimits": [], "retries": 1, "retryOn": [503]}}
        gateway, clients = Pod(world, DOCUMENT, conf, GATEWAY_WORKERS="1", GATEWAY_MEMORY_MIB="32").gateway.start(), []
        orders.always = 503
        while not orders.has_headers.is_set():
            assert len(clients) < 200, "the bodies exceed the budget"
            clients.append(stack.enter_context(socket.create_connection(("127.0.0.1", gateway.http), PATIENCE)))
            clients[-1].sendall(b"PUT /shop/orders HTTP/1.1\r\nHost: x\r\nContent-Length: 65536\r\n\r\n" + b"x" * 32768)
            assert call(gateway, "/health").status == 200
        for client, n_requests in (clients[-1], 1), (clients[0], 3):
            client.sendall(b"x" * 32768)
            assert (client.recv(12), orders.requests) == (b"HTTP/1.1 503", n_requests)
    return gateway


@pytest.mark.story
def the_lifetime_of_a_retried_response_does_not_pass_to_the_next(world, _):
    class Cacheable(Handler):
        def reply(self, status, body, kind, _headers=()):
            super().reply(status, body, kind, [("Cache-Control", "max-age=3600")] if status == 404 else [])

    with running(Backend()) as backend:
        backend.RequestHandlerClass, backend.told = Cacheable, [404]
        gateway = serve_either(
            world, False, DOCUMENT | CACHE, {"api": {"backends": [entry(backend)], "retries": 1, "retryOn": [404]}}
        )
        assert ([call(gateway, "/shop/orders").status for _ in range(2)], backend.requests) == ([200, 200], 3)
    return gateway


@pytest.mark.story
def after_a_cache_miss_each_backend_gets_its_own_host_path_and_credentials(world, _):
    with running(Backend(), Backend()) as (stable, canary):
        first, second = entry(stable)["url"] + "/v1", f"http://localhost:{canary.port}/v2"
        login = secret("stable", entry(stable)["url"], {"header": "X-Token", "value": "of-the-stable-one"})
        document = DOCUMENT | CACHE | {"paths": {"/**": {"get": {}}}}
        with laptop(world, document, {"backends": [{"url": first}, {"url": second}]}, [login]) as gateway:
            with contextlib.closing(connect(gateway)) as connection:  # stays with one worker
                seen = [json.loads(get(gateway, "/orders", connection=connection)[1]) for _ in range(4)]
    assert [(s["target"], dict(s["headers"])["Host"], dict(s["headers"]).get("X-Token")) for s in seen] == [
        ("/v1/orders", f"127.0.0.1:{stable.port}", "of-the-stable-one"),
        ("/v2/orders", f"localhost:{canary.port}", None),
    ] * 2

"""retryOn, circuitBreaker and the backends of a rule, added in place to a dedicated gateway and to a member."""
import json

import pytest

from support.backend import Backend
from support.calls import call
from support.compiled import curl
from support.pod import Pod
from support.shared import DEDICATED_AND_MEMBER, SharedPod
from support.world import running, wait

DOCUMENT = {"openapi": "3.0.0", "info": {"title": "Shop", "version": "1"}, "x-wso2-basePath": "/shop", "x-wso2-disable-security": True,
            "paths": {"/orders": {"get": {}, "post": {}, "patch": {}, "delete": {}}, "/invoices": {"get": {}}, "/credits": {"get": {}}}}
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

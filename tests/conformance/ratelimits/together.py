"""With countTogether, the routes and operations that name a limit share one counter."""

import json
import signal

import pytest

from support.calls import call
from support.compiled import compile_documents
from support.limits import passed
from support.pod import Pod
from support.replicas import Replicas, assert_limit
from support.route_lists import STUB
from support.shared import DEDICATED_AND_MEMBER, SharedPod
from support.store import Store
from support.traffic import daily, url
from support.world import running, wait

LISTED = {"rateLimits": ["sign-ins"]}


def stage(world, names, limit, **fields):
    """Each name becomes an open route that lists the limit. All other paths have no limit of their own."""
    routes = [{"path": f"/{name}/*", "open": True} | LISTED for name in names] + [{"path": "/*", "open": True}]
    return {
        "version": 10,
        "policies": {"resourcePolicies": [{"sign-ins": limit}]},
        "api": {"backends": [{"url": url(world.backend.port)}], "routes": routes} | fields,
    }


def serve(world, is_member, conf):
    """Returns a gateway, and a function that replaces its stage in place."""
    if is_member:
        shared = SharedPod(world, GATEWAY_CLIENT_BUDGET="0")
        shared.add("shop", STUB, conf)
        return shared.gateway.start(), lambda conf: shared.add("shop", STUB, conf)
    pod = Pod(world, STUB, conf)
    return pod.gateway.start(), lambda conf: pod.edit(**conf)


def admitted(gateway, *names, tries=1):
    return [passed(gateway, f"/{name}/x", tries)[0] for name in names]


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def routes_share_a_counter_that_survives_their_edits(world, _, is_member):
    together = daily(5, countTogether=True)
    gateway, edit = serve(world, is_member, stage(world, ["login", "reset"], daily(5)))
    assert admitted(gateway, "login", "reset", tries=6) == [5, 5]
    edit(stage(world, ["login", "reset"], together))
    assert admitted(gateway, "login", "reset", "free") == [1, 1, 1]
    edit(stage(world, ["join", "reset"], together))
    assert admitted(gateway, "join", "reset", "login", tries=2) == [2, 1, 2]
    assert call(gateway, "/join/x", method="POST").status == 429
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_call_counts_once_if_the_api_lists_the_limit_too(world, _, is_member):
    gateway, edit = serve(world, is_member, stage(world, ["login"], daily(4), **LISTED))
    assert admitted(gateway, "free", tries=5) == [4]
    together = daily(4, countTogether=True, per={"address": True})
    edit(stage(world, ["login"], together, **LISTED))
    assert admitted(gateway, "login", "free", tries=3) == [3, 1]
    edit(stage(world, ["login"], together))
    assert [call(gateway, "/login/x", source=source).status for source in ("127.0.0.1", "127.0.0.2")] == [429, 200]
    return gateway


@pytest.mark.story
def each_document_and_each_member_counts_for_itself(world, _):
    def document(name):
        return json.dumps(
            {
                "openapi": "3.0.3",
                "info": {"title": name, "version": "1"},
                "x-wso2-basePath": f"/{name}",
                "paths": {"/one/x": {"get": {}}, "/two/{id}": {"get": {}}},
            }
        )

    conf = stage(world, [], daily(3, countTogether=True), operations=[{"match": "*", "open": True} | LISTED])
    del conf["api"]["routes"]
    shared = SharedPod(world, GATEWAY_CLIENT_BUDGET="0")
    shared.add("first", {"a.json": document("a"), "b.json": document("b")}, conf)
    for name in "cd":
        shared.add(name, {"api.json": document(name)}, conf)
    gateway = shared.gateway.start()
    for name in "abcd":
        assert admitted(gateway, f"{name}/one", f"{name}/two", tries=2) == [2, 1], name
    return gateway


@pytest.mark.story
def replicas_and_the_store_share_the_counter_of_several_routes(world, _):
    conf = stage(world, ["login", "reset", "join"], daily(30, countTogether=True, per={"address": True}))
    with running(Store(world).start()) as store:
        r = Replicas(world, 2, compile_documents(world, {"a.json": json.dumps(STUB)}, conf=conf), **store.environment)
        assert admitted(r.all[0], "login", tries=8) + admitted(r.all[1], "reset", tries=8) == [8, 8]
        wait("the counts in the store", lambda: store.calls() == 16)
        for gateway in list(r.all):
            r.forget(gateway)
            gateway.stop(signal.SIGTERM)
        for _ in range(2):
            gateway = r.add()
            wait("the store", lambda gateway=gateway: gateway.metric("gateway_quota_store_up"))
        r.meet()
        assert_limit(r, r.all, 14, refusals=20, path="/join/x")
        return r.end()

"""Which pods are ready while the portal is down."""

import http.client

import pytest

from support.pod import Pod
from support.portal import Portal, a_token, portal_variables, subscribed
from support.replicas import Replicas
from support.shared import SharedPod, Volume, api
from support.world import CLAIMS, PATIENCE, free_port, get, running, wait

GRACE_S = 10  # for which every pod that accepts the portal's callers waits
SECURED = {"paths": {"/secured": {"get": {}}}}


def variables(world, port, issuer=CLAIMS["iss"]):
    return {"PORTAL_LIVE_URL": f"http://127.0.0.1:{port}/gateway/live", "GATEWAY_WORKERS": "1"} | portal_variables(
        world, issuer
    )


def health(gateway, path="/health"):
    """Returns the status, if it is the same on the port for calls and on that for metrics."""
    found = {
        get(gateway, path, connection=http.client.HTTPConnection(gateway.address, port, timeout=PATIENCE))[0]
        for port in (gateway.http, gateway.metrics)
    }
    return found.pop() if len(found) == 1 else None


def grace_outlast(gateway):
    wait("the end of the grace period", lambda: gateway.metric("gateway_portal_list_age_seconds") > GRACE_S)
    failures = gateway.metric("gateway_portal_failures_total")
    wait("another poll", lambda: gateway.metric("gateway_portal_failures_total") > failures)


@pytest.mark.story
def a_pod_with_only_the_portal_s_callers_is_unready_until_it_has_a_list(world, _):
    port = free_port()
    dedicated = Pod(world, api("/a", world.backend.port, **SECURED), **variables(world, port)).gateway.start(
        "/health?live"
    )
    closed, mixed = (SharedPod(world, **variables(world, port)) for _ in range(2))
    mixed.add("b", api("/b"))
    for pod in (closed, mixed):
        pod.add("a", api("/a", **SECURED))
        pod.gateway.start("/health?live")
    gateways = [dedicated, closed.gateway, mixed.gateway]
    grace_outlast(mixed.gateway)
    assert [health(g) for g in gateways] == [503, 503, 200]
    assert [health(g, "/health?live") for g in gateways] == [200] * 3
    with running(Portal(port)):
        for gateway in (dedicated, closed.gateway):
            wait("readiness", gateway.is_healthy)
            assert get(gateway, "/a/secured", a_token(world, "good", **subscribed("Shop", "1", "online/a")))[0] == 200
    return dedicated


@pytest.mark.story
def a_pod_without_the_portal_s_callers_is_ready_as_soon_as_it_lives(world, _):
    gateway = Pod(
        world, api("/a", world.backend.port, **SECURED), **variables(world, free_port(), "https://portal.test")
    ).gateway
    assert health(gateway.start("/health?live")) == 200
    return gateway


@pytest.mark.story
def a_pod_without_a_list_is_unready_while_a_sibling_has_one(world, _):
    port = free_port()
    with running(Portal(port)):
        replicas = Replicas(world, 1, world.contract(), **variables(world, port))
    old, new = replicas.all[0], [replicas.add("/health?live") for _ in range(2)]
    grace_outlast(new[-1])
    replicas.meet()
    assert [health(g) for g in replicas.all] == [200, 503, 503]
    old.stop()
    replicas.forget(old)
    for _ in range(2):
        grace_outlast(new[-1])
        wait("pods that do not wait for each other", lambda: [health(g) for g in new] == [200, 200])
    assert [g.metric("gateway_limit_datagrams_refused_total") for g in new] == [0, 0]
    return replicas.end()


@pytest.mark.story
def a_pod_without_a_list_enforces_its_mounted_blocks_until_it_has_one(world, _):
    port, token, blocks = free_port(), a_token(world, "good"), "api:online/a blocked\n"
    environment = variables(world, port, "https://portal.test")
    dedicated = Pod(
        world, api("/a", world.backend.port, **SECURED), API_NAMESPACE="online", API_NAME="a", **environment
    ).gateway
    Volume(dedicated.credentials).update({"blocked-documents": blocks})
    shared = SharedPod(world, **environment)
    shared.credentials.update({"blocked-documents": blocks})
    for name in "ab":
        shared.add(name, api(f"/{name}", **SECURED))
    gateways = [dedicated.start(), shared.gateway.start()]
    assert [get(g, "/a/secured", token)[0] for g in gateways] == [401, 401]
    assert get(shared.gateway, "/b/secured", token)[0] == 200
    with running(Portal(port)):
        wait("the end of the block", lambda: [get(g, "/a/secured", token)[0] for g in gateways] == [200, 200])
    return dedicated

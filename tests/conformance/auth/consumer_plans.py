"""The plans of consumers, from manifests that `gateway FOLDER` serves."""

import json
import subprocess

import pytest

from support.calls import call, head_of
from support.consumers import consumer
from support.laptop import save, serve
from support.world import wait


def manifest(kind, name, spec):
    return {"apiVersion": "wso2.com/v1alpha1", "kind": kind, "metadata": {"name": name}, "spec": spec}


def plan(name, limit, unit="day"):
    return manifest("RateLimiting", name, {"type": "subscription", "requestCount": {"limit": limit}, "timeUnit": unit})


def folder_write(world, name, *consumers, **api):
    folder = world.folder / f"plans-{name}"
    folder.mkdir(exist_ok=True)
    spec = {"security": ["partners"], "backends": [{"url": "http://orders:8000"}], "routes": [{"path": "/*"}]}
    objects = [
        manifest("API", "shop", spec | api),
        manifest("Security", "partners", {"type": "apiKey", "consumers": consumers}),
        manifest("RateLimiting", "all", {"requestCount": {"limit": 3}, "timeUnit": "day"}),
        plan("starter", 2),
        plan("business", 4),
        plan("monthly", 9, "month"),
    ]
    save(folder / "all.yaml", "\n---\n".join(map(json.dumps, objects)))
    return folder


def statuses(gateway, key, n, path="/x"):
    return [call(gateway, path, {"api_key": key}).status for _ in range(n)]


def limit_of(gateway, key):
    return call(gateway, "/x", {"api_key": key}).headers["RateLimit-Limit"]


@pytest.mark.story
def each_consumer_has_the_count_of_its_plan(world, _):
    consumers = [
        consumer("acme", "acme-1", "acme-2", plan="starter"),
        consumer("bolt", "bolt", plan="starter"),
        consumer("free", "free"),
        consumer("lost", "lost", plan="gone"),
        consumer("owner", "owner", plan="Unlimited"),
    ]
    folder = folder_write(world, "count", *consumers)
    gateway = serve(world, folder)
    assert statuses(gateway, "acme-1", 1) + statuses(gateway, "acme-2", 2, "/y") == [200, 200, 429]
    found = [head_of(gateway, protocol, "/x", "-H", "api_key: bolt") for protocol in ("--http1.1", "--http2") * 2]
    assert [(status, headers["RateLimit-Remaining"]) for status, headers in found] == [
        (200, "1"),
        (200, "0"),
        (429, "0"),
        (429, "0"),
    ]
    assert found[-1][1]["Retry-After"]
    assert [limit_of(gateway, key) for key in ("free", "owner")] == [None, None]
    check = subprocess.run([world.build / "bin/toolkit", "check", folder], capture_output=True, text=True, check=True)
    assert (check.stdout + check.stderr).count('the plan "gone" get status 503') == 1
    gateway.stop()


@pytest.mark.story
def a_consumer_gets_503_until_its_plan_arrives(world, _):
    folder = folder_write(world, "late", consumer("acme", "acme", plan="late"))
    gateway = serve(world, folder, "--watch")
    for protocol in ("--http1.1", "--http2"):
        status, headers = head_of(gateway, protocol, "/x", "-H", "api_key: acme")
        assert (status, int(headers["Retry-After"]) > 0) == (503, True)
    save(folder / "late.yaml", json.dumps(plan("late", 1)))
    wait("the plan", lambda: statuses(gateway, "acme", 1) == [200])
    wait("the limit", lambda: statuses(gateway, "acme", 1) == [429])
    gateway.stop()


@pytest.mark.story
def another_plan_keeps_the_count_of_the_same_period(world, _):
    gateway = serve(world, folder_write(world, "change", consumer("acme", "acme", plan="starter")), "--watch")
    assert statuses(gateway, "acme", 3) == [200, 200, 429]
    for name, expected in (("business", [200, 200, 429]), ("monthly", 9 * [200] + [429]), ("starter", [429])):
        folder_write(world, "change", consumer("acme", "acme", plan=name), consumer(name, name, plan="Unlimited"))
        wait("the edit", lambda key=name: statuses(gateway, key, 1) == [200])
        assert statuses(gateway, "acme", len(expected)) == expected, name
    gateway.stop()


@pytest.mark.story
def the_limits_of_the_api_apply_beside_a_plan(world, _):
    consumers = [consumer("acme", "acme", plan="starter"), consumer("bolt", "bolt", plan="business")]
    gateway = serve(world, folder_write(world, "both", *consumers, rateLimits=["all"]))
    assert statuses(gateway, "acme", 3) + statuses(gateway, "bolt", 2) == [200, 200, 429, 200, 429]
    gateway.stop()

"""A plan's quota across gateways, its burst, and the calls that it gets back."""

import collections
import concurrent.futures
import itertools
import json
import signal
import socket
import subprocess

import pytest

from support import grpc_peers, mcp_tools
from support.bus import Bus
from support.calls import bearer, call, head_of
from support.consumers import consumer, consumers
from support.pod import Pod, jwt
from support.route_lists import STUB
from support.scripted import EVENTS, PROTOCOLS, ScriptedBackend, script
from support.shared import SharedPod
from support.store import Store, replica_of
from support.streams import StreamBackend, expect
from support.traffic import daily, url
from support.usage import collect, lines, number, usage_enable
from support.world import CLAIMS, PATIENCE, free_port, running, wait

MARKERS = [f"marker-{i}" for i in range(4)]
CUSTOMERS = consumers(*(consumer(name, name, plan="free") for name in ["acme", "bolt", "cato", "dune", *MARKERS]))
LEFT = {"path": "/left/*", "respond": {"status": 200}}  # shows what is left of a quota
LONG_BURST = {"timeUnit": "min", "unitTime": 59}  # its window begins with the first call, and outlasts a test


def stage(world, name, plan, **fields):
    return {
        "version": 10,
        "securities": [{"name": "customers", "type": "apikey", "consumers": True}],
        "policies": {"subscriptionPolicies": [{"free": plan}], "resourcePolicies": [{"large": daily(10**6)}]},
        "api": {
            "basePath": f"/{name}",
            "security": ["customers"],
            "backends": [{"url": url(world.backend.port)}],
            "routes": [{"path": "/*"}],
        }
        | fields,
    }


def dedicated(world, conf, **environment):
    pod = Pod(world, STUB, conf, **environment)
    (pod.gateway.credentials / "customers.json").write_text(CUSTOMERS)
    return pod


def shared(world, confs, **environment):
    pod = SharedPod(world, GATEWAY_CLIENT_BUDGET="0", **environment)
    for name, conf in confs.items():
        pod.add(name, STUB, conf, credentials={"customers": CUSTOMERS})
    return pod


def remaining(gateway, path, key="acme"):
    """Makes a call, and returns its status and the calls that remain."""
    response = call(gateway, f"{path}/x", {"api_key": key})
    return response.status, int(response.headers["RateLimit-Remaining"])


def statuses(gateway, path, key, n, body=None):
    return [call(gateway, path, {"api_key": key}, "POST" if body else "GET", body).status for _ in range(n)]


def stored_counters(gateway):
    members = gateway.metric("gateway_quota_store_up")
    return members and gateway.metric("gateway_quota_shared_counters") / members


@pytest.mark.story
def one_quota_spans_dedicated_and_shared_gateways(world, _):
    free = daily(5, countTogether=True, cost={"limit": 100})
    with running(Store(world).start()) as store:
        # This API also has a log of its own, and measures cost.
        conf = stage(world, "v1", free, rateLimits=["large"], cost={"header": "X-Cost"})
        v1 = dedicated(world, conf, **replica_of("v1", store)).gateway.start()
        v2 = dedicated(world, stage(world, "v2", free), **replica_of("v2", store)).gateway.start()
        pod = shared(world, {name: stage(world, name, free) for name in ("a", "b")}, **replica_of("team", store))
        team = pod.gateway.start()
        assert [remaining(team, path) for path in ("/a", "/b", "/a")] == [(200, 4), (200, 3), (200, 2)]
        pod.delete("a")
        wait("the counter in the idle gateways", lambda: stored_counters(v1) == stored_counters(v2) == 1)
        wait("all calls in the store", lambda: store.calls() == 3)
        assert remaining(team, "/b", "bolt") == (200, 4)
        wait("the later counter", lambda: stored_counters(v1) == 2)
        assert [remaining(v1, "/v1") for _ in range(3)] == [(200, 1), (200, 0), (429, 0)]
        for gateway in (v1, v2, team):
            gateway.stop(signal.SIGTERM)
        v2.start()
        wait("the stored counters", lambda: stored_counters(v2) == 2)
        assert [remaining(v2, "/v2", key) for key in ("acme", "bolt")] == [(429, 0), (200, 3)]
        return v2


@pytest.mark.story
def gateways_add_up_calls_and_refunds_after_an_outage_of_the_bus(world, _):  # full (wide): it takes long
    free = daily(6, countTogether=True)
    routes = [{"path": "/closed/*", "respond": {"status": 503}}, {"path": "/*"}]
    with running(Store(world).start()) as store:
        pods = [dedicated(world, stage(world, "v", free, routes=routes), **replica_of(name, store)) for name in "xy"]
        x, y = (pod.gateway.start() for pod in pods)
        markers = itertools.count()

        def y_learns(records):
            """Waits until y has read a counter that x writes after so many calls and refunds."""
            wait("the calls in the store", lambda: store.calls() == records)
            n = next(markers)
            assert remaining(x, "/v", MARKERS[n])[0] == 200
            wait("the marker's counter", lambda: stored_counters(y) == 2 + n)

        wait("the store", lambda: x.metric("gateway_quota_store_up") and y.metric("gateway_quota_store_up"))
        store.stop()
        assert [remaining(g, "/v") for g in (x, y, x, y)] == [(200, 5), (200, 5), (200, 4), (200, 4)]
        assert statuses(x, "/v/closed/x", "acme", 9) == 9 * [503]
        wait("the metric of the outage", lambda: y.metric("gateway_quota_store_up") == 0)
        store.start()
        y_learns(4 + 2 * 9)
        assert remaining(y, "/v") == (200, 1)
        # A second log replaces the connection, which must go on watching the first.
        pods[1].edit(**stage(world, "v", free, rateLimits=["large"]))
        wait("the second log", lambda: y.metric("gateway_quota_store_up"))
        assert remaining(x, "/v")[0] == 200
        y_learns(6 + 2 * 9 + 1)
        assert remaining(y, "/v") == (429, 0)
        x.stop()
        return y


@pytest.mark.story
def a_gateway_whose_callers_have_no_plans_ignores_the_shared_log(world, _):
    conf = stage(world, "v1", daily(5, countTogether=True)) | {"securities": [{"name": "customers", "type": "basic"}]}
    with running(Store(world).start()) as store:
        gateway = Pod(world, STUB, conf, **replica_of("v1", store)).gateway.start()
        assert gateway.metric("gateway_quota_store_up") and not store.gateways()
        return gateway


@pytest.mark.story
def members_share_the_plan_of_an_application_without_a_store(world, _):
    def token(application, user, tier="free"):
        apis = [{"name": "shop", "version": "v1", "subscriptionTier": tier}]
        return bearer(
            world, CLAIMS["iss"], aud=CLAIMS["aud"], sub=user, application={"id": application}, subscribedAPIs=apis
        )

    free = daily(3, countTogether=True)
    login = jwt({"keys": [{"pem": world.tokens.pem}]})
    confs = {name: stage(world, name, free, security=[login["name"]]) | {"securities": [login]} for name in "ab"}
    with running(Bus(world.folder).start()) as bus:
        observer = bus.observe("evt.usage.>")
        gateway = usage_enable(world, shared(world, confs).gateway, bus).start()
        found = [call(gateway, f"/{name}/x", token(1, user)).status for user in ("alice", "bob") for name in "ab"]
        assert found + [call(gateway, "/a/x", token(2, "alice")).status] == [200, 200, 200, 429, 200]
        usage = lines(collect(observer, lambda events: number(events) == 5))
        assert all(line["planQuota"]["shared"] is True and line["planQuota"]["limit"] == 3 for line in usage)
        return gateway


@pytest.mark.story
def concurrent_calls_to_two_members_get_exactly_the_quota_despite_failures(world, _):
    routes = [{"path": "/closed/*", "respond": {"status": 503}}, {"path": "/*"}]
    confs = {name: stage(world, name, daily(300, countTogether=True), routes=routes) for name in "ab"}
    gateway = shared(world, confs, GATEWAY_WORKERS="2").gateway.start()

    def send(name):
        return [
            status for path in 100 * ["closed/x", "x"] for status in statuses(gateway, f"/{name}/{path}", "acme", 1)
        ]

    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        found = collections.Counter(itertools.chain(*pool.map(send, "abab")))
    # A call that is about to fail holds its part of the quota for a moment, so a few calls may remain.
    found.update(statuses(gateway, "/a/x", "acme", 5))
    assert found[200] == 300, found
    return gateway


@pytest.mark.story(variants=PROTOCOLS)
def only_the_refusal_of_a_burst_shows_it(world, _, protocol):
    plan = daily(100, burst=LONG_BURST | {"limit": 2}, stopOnQuota=False)
    gateway = shared(world, {name: stage(world, name, plan | {"countTogether": True}) for name in "ab"}).gateway.start()
    found = [head_of(gateway, protocol, f"/{name}/x", "-H", "api_key: acme") for name in "aaab"]
    assert [(status, h["RateLimit-Limit"], h["RateLimit-Remaining"]) for status, h in found] == [
        (200, "100", "99"),
        (200, "100", "98"),
        (429, "2", "0"),
        (200, "100", "97"),
    ]
    assert 0 < int(found[2][1]["Retry-After"]) <= 59 * 60
    body = json.loads(call(gateway, "/a/x", {"api_key": "acme"}).body)
    assert body["code"] == 900807 and "too fast" in body["detail"]
    assert statuses(gateway, "/a/x", "bolt", 3) == [200, 200, 429]
    return gateway


@pytest.mark.story(variants=PROTOCOLS)
def a_5xx_is_given_back_up_to_the_plan_if_the_backend_got_it(world, _, protocol):
    with running(ScriptedBackend()) as backend:
        routes = [{"path": "/down/*", "backends": [{"url": url(free_port())}]}, {"path": "/*"}]
        conf = stage(world, "v", daily(2), backends=[{"url": backend.url}], routes=routes)
        gateway = dedicated(world, conf).gateway.start()

        def send(key, path, *codes):
            found = [
                head_of(gateway, protocol, f"/v/{path}", "-H", f"api_key: {key}", "-d", script("{}", status=code))
                for code in codes
            ]
            assert all(headers["RateLimit-Limit"] == "2" for _, headers in found)
            return [(status, int(headers["RateLimit-Remaining"])) for status, headers in found]

        assert send("acme", "down/x", *5 * [200]) == 5 * [(502, 2)]
        assert send("acme", "x", 404, 200, 200) == [(404, 1), (200, 0), (429, 0)]
        assert send("bolt", "x", *5 * [503]) == [(503, 2), (503, 2), (503, 1), (503, 0), (429, 0)]
        assert send("cato", "x", *5 * [None]) == [(502, 2), (502, 2), (502, 1), (502, 0), (429, 0)]
        return gateway


@pytest.mark.story
def only_the_final_status_of_a_call_decides_its_refund(world, _):
    hook = "response.status = response.status == 200 and 500 or 200"
    document = STUB | {"x-apim-stub": False, "paths": {"/swapped": {"post": {"x-apim-response-hook": hook}}}}
    with running(ScriptedBackend()) as backend:
        conf = stage(world, "v", daily(2), backends=[{"url": backend.url}], routes=[{"path": "/plain/*"}])
        pod = Pod(world, document, conf, GATEWAY_WORKERS="1")
        (pod.gateway.credentials / "customers.json").write_text(CUSTOMERS)
        gateway = pod.gateway.start()
        assert statuses(gateway, "/v/swapped", "acme", 3, script("{}", status=500)) == [200, 200, 429]
        assert statuses(gateway, "/v/swapped", "bolt", 5, script("{}")) == 4 * [500] + [429]
        assert statuses(gateway, "/v/plain/x", "cato", 5, script("{}", status=500)) == 4 * [500] + [429]
        gateway.stop()
    gateway = dedicated(world, stage(world, "v", daily(2), retries=1, retryOn=[503])).gateway.start()
    world.backend.told[:] = [503]
    assert statuses(gateway, "/v/x", "acme", 3) == [200, 200, 429]
    return gateway


def bus_start(world, name):
    return Bus(world.folder / name).start()


def call_begin(gateway, path, *options):
    """Starts a call whose response may be cut off anywhere, and returns curl's process."""
    command = ["curl", "-sk", "-Hapi_key: acme", *options, f"https://127.0.0.1:{gateway.https}/v{path}"]
    return subprocess.Popen(command, stdout=subprocess.DEVNULL)


def outcomes_expect(gateway, observer, n_calls, expected):
    """Checks the statuses in the usage records, and that the quota of 100 has lost only the calls below 500."""
    usage = lines(collect(observer, lambda events: number(events) == n_calls))
    assert {line["path"]: line["status"] for line in usage} == expected
    assert not any("fault" in line for line in usage if line["status"] < 500)
    n_served = sum(line["count"] for line in usage if line["status"] < 500)
    assert remaining(gateway, "/v/left")[1] == 100 - n_served - 1


@pytest.mark.story
def a_response_that_the_backend_breaks_off_is_given_back_and_billed_as_a_failure(world, _):
    calls = {
        "/whole": (script("{}"), 200),
        "/broken": (script("{", end="broken"), 502),
        "/stalled": (script("{", end="stalled"), 504),
        "/broken-events": (script("data: 1\n\n", headers=EVENTS, end="broken"), 502),
        "/quiet-events": (script("data: 1\n\n", headers=EVENTS, end="stalled"), 200),
    }
    with running(backend := ScriptedBackend(), streams := StreamBackend(), bus := bus_start(world, "cut")):
        observer = bus.observe("evt.usage.>")
        upload = {"path": "/stream", "methods": ["POST"], "backends": [{"url": url(streams.port)}]}
        upload |= {"maxBodySize": "1Ki", "bufferRequests": False, "timeoutSeconds": 60}
        routes = [LEFT, upload, *({"path": path, "methods": ["POST"]} for path in calls)]
        conf = stage(world, "v", daily(100), backends=[{"url": backend.url}], routes=routes, timeoutSeconds=3)
        gateway = usage_enable(world, dedicated(world, conf).gateway, bus).start()
        clients = [
            call_begin(gateway, path, protocol, "-d", body)
            for path, (body, _) in calls.items()
            for _, protocol in PROTOCOLS
        ]
        # A caller cannot make its call fail by exceeding the limit after the response has begun.
        with socket.create_connection(("127.0.0.1", gateway.http), PATIENCE) as s:
            s.sendall(b"POST /v/stream HTTP/1.1\r\nHost: a\r\napi_key: acme\r\nTransfer-Encoding: chunked\r\n\r\n")
            expect(s, b"data: open")
            s.sendall(b"800\r\n" + 0x800 * b"x")
            while s.recv(4096):
                pass
        for client in clients:
            client.wait(PATIENCE)
        expected = {path: status for path, (_, status) in calls.items()} | {"/stream": 200}
        outcomes_expect(gateway, observer, len(clients) + 1, expected)
    assert {line["status"] for line in gateway.log()} == {200}
    return gateway


@pytest.mark.story
def a_tool_call_whose_response_is_broken_off_is_given_back(world, _):
    body = {"content": {"application/json": {"schema": {"type": "object"}}}}
    operation = {"operationId": "play", "x-apim-tool": {"enabled": True}, "requestBody": body}
    document = STUB | {"x-apim-stub": False, "paths": {"/play": {"post": operation}}}
    with running(ScriptedBackend()) as backend:
        conf = stage(world, "v", daily(100), backends=[{"url": backend.url}], routes=[LEFT], mcp={"enabled": True})
        pod = Pod(world, document, conf, GATEWAY_WORKERS="1")
        (pod.gateway.credentials / "customers.json").write_text(CUSTOMERS)
        gateway = pod.gateway.start()
        for key, end, left in ("acme", "whole", 98), ("bolt", "broken", 99):
            arguments = {"body": json.loads(script("{}", end=end))}
            result = mcp_tools.use(gateway, "play", arguments, {"api_key": key}, "/v/mcp")
            gateway.wait_until_idle()
            assert (result.get("isError", False), remaining(gateway, "/v/left", key)[1]) == (end == "broken", left)
    return gateway


@pytest.mark.story
def a_grpc_call_that_ends_at_its_callers_deadline_is_not_given_back(world, _):
    late, cut = (grpc_peers.grpc_backend({}, trailers) for trailers in ({"grpc-status": "4"}, {}))
    with running(late, cut, closing := ScriptedBackend(), bus := bus_start(world, "grpc")):
        observer = bus.observe("evt.usage.>")
        backends = {"late": url(late.port), "cut": url(cut.port), "closed": closing.url, "down": url(free_port())}
        routes = [
            {"path": f"/{name}/{timeout}", "methods": ["POST"], "backends": [{"url": to}]}
            for name, to in backends.items()
            for timeout in ("1n", "1H")
        ]
        conf = stage(world, "v", daily(100), routes=[LEFT, *routes])
        gateway = usage_enable(world, dedicated(world, conf).gateway, bus).start()
        for route in routes:
            headers = "-Hcontent-type: application/grpc", f"-Hgrpc-timeout: {route['path'][-2:]}"
            call_begin(gateway, route["path"], "--http2", "-dx", *headers).wait(PATIENCE)
        expected = {f"/{name}/1n": 499 for name in backends} | {"/down/1n": 500}
        expected |= {"/late/1H": 504, "/cut/1H": 500, "/closed/1H": 500, "/down/1H": 500}
        outcomes_expect(gateway, observer, len(routes), expected)
    assert {path: gateway.logged("/v" + path)[0]["status"] for path in expected} == expected
    return gateway


@pytest.mark.story
def a_websocket_is_refused_while_a_limit_on_cost_applies_to_it(world, _):
    handshake = {"api_key": "acme", "Connection": "Upgrade", "Upgrade": "websocket"}
    budget = daily(100, cost={"limit": 1000}, countTogether=True)
    with running(StreamBackend()) as backend:
        fields = {"backends": [{"url": url(backend.port)}]}
        members = {
            "metered": stage(world, "metered", budget, cost={"format": "llm"}, **fields),
            "unlimited": stage(world, "unlimited", daily(100), cost={"format": "llm"}, **fields),
            "plain": stage(world, "plain", budget, **fields),
        }
        gateway = shared(world, members).gateway.start()
        assert [call(gateway, f"/{name}/ws", handshake).status for name in members] == [403, 101, 101]
        assert remaining(gateway, "/metered") == (200, 98)
    assert gateway.logged("/metered/ws")[0]["limit"] == "free"
    return gateway

"""Stories of usage that is published on the bus."""
import json
import os
import re
import signal
import subprocess
import time

import pytest

from support import mcp_tools
from support.bus import Bus
from support.compiled import compile_documents, curl, document
from support.usage import collect, lines, number, publishing
from support.world import free_port, paused, running, wait

SUBJECT = "evt.usage.shop.online_store"


def call(gateway, path, token=None, n=1):
    return [curl(gateway, path, scheme="http", token=token)[0] for _ in range(n)]


def publisher_of(gateway):
    done = subprocess.run(["pgrep", "-P", str(gateway.process.pid), "-f", "gateway-usage"], capture_output=True, text=True, check=False)
    return int(done.stdout) if done.stdout.strip() else None


@pytest.mark.story
def usage_names_the_mcp_tool_and_has_the_status_of_its_operation(world, _):
    bus = Bus(world.folder).start()
    observer = bus.observe("evt.usage.>")
    gateway = publishing(world, bus, contract=compile_documents(world, {"a.yaml": document("Shop", "/a", mcp_tools.SPECIAL)})).start()
    with running(bus):
        mcp_tools.failure(gateway, "get", {"what": "own-502"})
        call(gateway, "/a/files/special/own-502")
        events = collect(observer, lambda events: number(events) == 2)
        assert (number(events, operation="get", status=502), number(events, tool="get")) == (2, 1), events
    return gateway


@pytest.mark.story
def usage_is_published_as_cloud_events_in_batches(world, _):
    bus = Bus(world.folder / "batches").start()
    observer = bus.observe("evt.usage.>")
    gateway = publishing(world, bus, GATEWAY_INSTANCE="store-7d4").start()
    with running(bus):
        began = time.monotonic()
        call(gateway, "/store/v1.0.0/products", world.tokens.get(""), 30)
        call(gateway, "/store/v1.0.0/products", None, 3)
        call(gateway, "/store/v1.0.0/nothing", world.tokens.get(""), 2)
        call(gateway, "/elsewhere", None, 2)
        call(gateway, "/store/v1.0.0/products", world.tokens.get("hostile-names"))
        subject, headers, data = observer.next()
        events = [json.loads(data)] + collect(observer, lambda more: number([json.loads(data)] + more) == 36)
        assert subject == SUBJECT, subject
        assert {"ce-type": "com.wso2.apim.usage", "ce-specversion": "1.0", "ce-subject": "shop/online.store",
                "ce-source": "/apim.wso2.com/gateway", "content-type": "application/json"}.items() <= headers.items(), headers
        assert headers["ce-id"] == headers["Nats-Msg-Id"]
        assert len(events) <= 2 + time.monotonic() - began, "one event a second, not one a request"
        store = {"api": "Online-Store", "version": "v1.0.0", "keyType": "PRODUCTION"}
        assert number(events, **store, operation="listProducts", application="app", status=200) == 30, events
        assert number(events, **store, operation="listProducts", application="", status=401) == 3, events
        assert number(events, **store, operation="", status=404) == 2, events
        assert number(events, application='a"b\\c\u0001\u00e9\nd') == 1, events
        assert all(e["lost"] == 0 and e["from"] <= e["to"] and e["gateway"] == "store-7d4" for e in events), events
        assert all(l["latencyMs"]["sum"] >= l["latencyMs"]["max"] >= 0 and "sum" in l["backendLatencyMs"] for l in lines(events)), events
        wait("the counter", lambda: gateway.metric(r'gateway_usage_requests_total\{result="published"\}') == 36)
        call(gateway, "/store/v1.0.0/files/last", n=5)
        assert gateway.stop(signal.SIGTERM) == 0
        assert number(collect(observer, lambda more: number(more) == 5), status=200) == 5, "the last requests are told as well"
    return gateway


@pytest.mark.story
def a_bus_that_is_away_delays_nobody_and_loses_no_usage(world, _):
    (world.folder / "away").mkdir()
    bus = Bus(world.folder / "away")
    gateway = publishing(world, bus).start()
    assert set(call(gateway, "/store/v1.0.0/files/away", n=40)) == {200}
    wait("a message", lambda: "gateway-usage: publish failed" in gateway.err_path.read_text())
    call(gateway, "/store/v1.0.0/files/away", n=10)
    bus.start()
    with running(bus):
        def told():
            return gateway.metric(r'gateway_usage_requests_total\{result="published"\}')
        wait("all of it on the bus", lambda: told() == 50)
        bus.stop()
        call(gateway, "/store/v1.0.0/files/away", n=7)
        with paused(publisher_of(gateway)):  # or it may publish before the observer has subscribed
            observer = bus.start().observe("evt.usage.>")
        assert number(collect(observer, lambda events: number(events) == 7)) == 7
        assert gateway.metric(r'gateway_usage_requests_total\{result="lost"\}') == 0
    return gateway


@pytest.mark.story
def a_publisher_that_dies_costs_no_request_and_comes_back(world, _):
    (world.folder / "dies").mkdir()
    bus = Bus(world.folder / "dies").start()
    observer = bus.observe("evt.usage.>")
    gateway = publishing(world, bus, GATEWAY_WORKERS="1").start()
    with running(bus):
        os.kill(wait("the publisher", lambda: publisher_of(gateway)), signal.SIGKILL)
        wait("its end", lambda: publisher_of(gateway) is None)
        assert set(call(gateway, "/store/v1.0.0/files/dies", n=8)) == {200}
        # That is five seconds later: what is gathered was sent long before, to nobody.
        wait("another one", lambda: publisher_of(gateway))
        lost = lambda events: sum(e["lost"] for e in events)
        # A worker says what it could not tell with the next request that it has.
        call(gateway, "/store/v1.0.0/files/dies")
        events = collect(observer, lambda events: lost(events) + number(events) == 9)
        assert lost(events) > 0, events
        wait("the counter", lambda: gateway.metric(r'gateway_usage_requests_total\{result="lost"\}') == lost(events))
    return gateway


@pytest.mark.story
def a_password_that_changes_is_read_again(world, _):
    (world.folder / "password").mkdir()
    bus = Bus(world.folder / "password").start()
    observer = bus.observe("evt.usage.>")
    gateway = publishing(world, bus, password="old").start()
    with running(bus):
        call(gateway, "/store/v1.0.0/files/password", n=3)
        wait("the refusal", lambda: "gateway-usage: publish failed" in gateway.err_path.read_text())
        (gateway.folder / "usage/password").write_text("gateway")
        assert number(collect(observer, lambda events: number(events) == 3)) == 3
    return gateway


@pytest.mark.story
def nothing_is_published_unless_asked_for(_, gateway):
    assert publisher_of(gateway) is None
    assert not (gateway.folder / "run/usage.socket").exists()
    assert gateway.metric("gateway_usage_requests_total") == 0


@pytest.mark.story
def a_gateway_that_cannot_map_the_counts_warns_and_serves(world, _):
    gateway = world.gateway(GATEWAY_USAGE_URL=f"nats://127.0.0.1:{free_port()}")
    conf = gateway.run("--prepare").stdout.strip()
    (gateway.folder / "run/usage.counts").unlink()
    with open(gateway.log_path, "ab") as out, open(gateway.err_path, "ab") as err:
        gateway.process = subprocess.Popen([gateway.environment["GATEWAY_NGINX"], "-e", "stderr", "-c", conf],
                                           env=gateway.environment, stdout=out, stderr=err)
    wait("the gateway's health", gateway.is_healthy)
    assert call(gateway, "/store/v1.0.0/products", world.tokens.get("")) == [200]
    assert re.search(r"\[warn\].* usage is not published: cannot map ", gateway.err_path.read_text()), gateway.err_path.read_text()
    assert gateway.stop() == 0 and not gateway.findings(), gateway.findings()

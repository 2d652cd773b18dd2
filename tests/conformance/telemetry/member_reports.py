"""The metrics, logs, usage and traces of a shared gateway name the member."""

import collections
import http.client
import itertools
import json
import re
import signal

import pytest

from support.bus import Bus
from support.collector import Collector, attributes
from support.pod import Pod, jwt
from support.shared import SharedPod
from support.twins import document, twins_add
from support.usage import number, usage_enable
from support.world import PATIENCE, get, proc_read, running, wait


def scrape(gateway, query=""):
    gateway.wait_until_idle()
    return get(
        gateway,
        f"/metrics{query}",
        connection=http.client.HTTPConnection(gateway.address, gateway.metrics, timeout=PATIENCE),
    )[1].decode()


def requests_of(gateway, name):
    return gateway.metric(f'gateway_requests_total(?={{member="{name}")')


def call_each(gateway, *names):
    connection = http.client.HTTPConnection(gateway.address, gateway.http, timeout=PATIENCE)
    return [get(gateway, f"/{name}/open", connection=connection)[0] for name in names]


@pytest.mark.story
def metrics_and_logs_name_the_member(world, _):
    pod = twins_add(SharedPod(world))
    pod.add(
        "twin",
        document(world, "twin", world.refused),
        {"securities": [jwt({"jwksUrl": f"http://127.0.0.1:{world.refused}/keys"})]},
    )
    gateway = pod.gateway.start()
    names = ("orders", "orders", "twin", "nobody")
    assert call_each(gateway, *names) == [200, 200, 500, 404]
    assert [gateway.logged(f"/{name}/open")[0].get("member") for name in names] == [*names[:3], None]
    assert re.search('request: "GET /twin/open".*, member: twin$', gateway.err_path.read_text(), re.M)
    assert [requests_of(gateway, "orders"), requests_of(gateway, "twin"), gateway.metric("gateway_requests_total")] == [
        2,
        1,
        4,
    ]
    text = scrape(gateway)
    assert 'gateway_request_duration_seconds_count{member="orders"} 2\n' in text
    for family in ("upstream_errors_total", "faults_total", "issuer_keys_error"):
        assert re.findall(rf'^gateway_{family}{{member="(\w+)".* [1-9]$', text, re.M) == ["twin"], family
    groups = [
        name for name, _ in itertools.groupby(re.findall(r"^(?:# \w+ )?(\w+?)(?:_bucket|_sum|_count)?[ {]", text, re.M))
    ]
    assert len(groups) == len(set(groups)), "Prometheus needs each family in one group"
    assert "\ngateway_issuer_keys_error{error=" in scrape(gateway, "?api=twin")
    assert "gateway_requests_total{" not in scrape(gateway, "?api=nobody")

    def samples(of):
        varying = re.compile("_bucket|_sum|_seconds_total|memory|connections|build_info")
        return [line for line in scrape(of, "?api=orders").splitlines() if not varying.search(line)]

    dedicated = Pod(world, document(world, "orders")).gateway.start()
    call_each(dedicated, "orders", "orders")
    assert samples(gateway) == samples(dedicated) and "member" not in dedicated.logged("/orders/open")[0]
    return gateway


@pytest.mark.story
def series_survive_edits_and_reloads_and_leave_with_their_member(world, _):
    pod = twins_add(SharedPod(world))
    gateway = pod.gateway.start()
    call_each(gateway, "orders", "twin", "twin")
    pod.add("orders", document(world, "orders"), {"api": {"timeoutSeconds": 7}})
    old = gateway.workers()
    gateway.process.send_signal(signal.SIGHUP)
    wait("new workers", lambda: not old & gateway.workers())
    assert [requests_of(gateway, "orders"), requests_of(gateway, "twin")] == [1, 2]
    pod.delete("twin")
    wait("the end of its series", lambda: "twin" not in scrape(gateway))
    pod.add("next", document(world, "next"))
    call_each(gateway, "next")
    assert [requests_of(gateway, "orders"), requests_of(gateway, "next")] == [1, 1]
    return gateway


@pytest.mark.story
def the_series_of_former_operations_are_reused(world, _):  # full (wide): it takes long
    pod = twins_add(SharedPod(world, GATEWAY_WORKERS="1"))
    (worker,) = pod.gateway.start().workers()
    sizes_kib = []
    for edit in range(10):
        pod.add("twin", document(world, "twin") | {"paths": {f"/{edit}/{i}": {"get": {}} for i in range(500)}})
        sizes_kib.append(int(re.search(r"RssShmem:\s+(\d+)", proc_read(worker, "status"))[1]))
    assert sizes_kib[-1] - sizes_kib[2] < 150, sizes_kib  # the series of one edit take 47 KiB
    return pod.gateway


@pytest.mark.story
def usage_is_published_on_the_subject_of_each_member(world, _):
    with running(Bus(world.folder / "members").start()) as bus:
        observer = bus.observe("evt.usage.>")
        gateway = usage_enable(world, twins_add(SharedPod(world)).gateway, bus).start()
        wait("the publisher", (gateway.folder / "run/usage.socket").exists)
        call_each(gateway, "nobody", "orders", "twin", "orders")
        counts = collections.Counter()
        while counts.total() < 3:
            subject, headers, data = observer.next()
            counts[subject, headers["ce-subject"]] += number([json.loads(data)])
        assert counts == {("evt.usage.shop.orders", "shop/orders"): 2, ("evt.usage.shop.twin", "shop/twin"): 1}
        return gateway


@pytest.mark.story
def each_member_is_a_service_in_traces(world, _):  # full (wide): it needs the collector
    with running(Collector(world.folder / "collector").start()) as collector:
        pod = SharedPod(
            world, OTEL_EXPORTER_OTLP_ENDPOINT=f"http://127.0.0.1:{collector.port}", OTEL_SERVICE_NAME="shop"
        )
        call_each(twins_add(pod).gateway.start(), "orders", "orders", "twin", "nobody", "orders")
        collector.of_path("/orders/open", 3)
        found = [
            (attributes(resource["resource"])["service.name"], attributes(span).get("apim.member"))
            for resource in collector.resources()
            for span in resource["scopeSpans"][0]["spans"]
            if span["kind"] == 2
        ]
        assert collections.Counter(found) == {("orders", "orders"): 3, ("twin", "twin"): 1, ("shop", None): 1}
        return pod.gateway

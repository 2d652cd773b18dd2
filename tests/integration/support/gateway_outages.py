"""gateway_outages.py BUILD: checks the alerts and dashboards with the metrics of real gateways, one dedicated and one shared."""

import http.client
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parents[2] / "conformance"))
from promtool import alerts_expect, panel_query, query_expect
from support.pod import Pod, jwt
from support.shared import SharedPod
from support.surroundings import World
from support.twins import document
from support.world import PATIENCE, Tokens, get, make_certificates, running

GATEWAY = "namespace=shop,gateway=store"
TARGET = f"job=apim-gateways,{GATEWAY}"
GATEWAY_ALERTS = "Api[A-Z].*"


def fetch(gateway, port, path, token=None):
    return get(gateway, path, token, http.client.HTTPConnection(gateway.address, port, timeout=PATIENCE))[:2]


def scrape(gateway):
    gateway.wait_until_idle()
    return {TARGET: fetch(gateway, gateway.metrics, "/metrics")[1].decode()}


def dedicated_start(world, *api):
    return Pod(world, *api).gateway.start()


def shared_start(world, *api):
    pod = SharedPod(world)
    pod.add("orders", *api)
    return pod.gateway.start()


def outages_check(world, start, api):
    gateway = start(world, document(world, "orders", world.refused))
    new = scrape(gateway)
    assert "gateway_requests_total{" not in new[TARGET], "an operation without calls has no series"
    assert fetch(gateway, gateway.http, "/orders/secured")[0] == 401
    called = scrape(gateway)
    for _ in range(3):
        assert fetch(gateway, gateway.http, "/orders/secured", world.tokens.get("writer"))[0] == 500
    failed = scrape(gateway)

    query_expect(new, failed, 1, f"round(100 * ({panel_query('Share of 5xx by API')}) > 0)", {api: 75}, repeats=False)
    query_expect(
        called,
        failed,
        1,
        f"count by (status) ({panel_query('Errors by operation, top 20')} > 0)",
        {"status=5xx": 1},
        repeats=False,
    )
    print(f"ok - the dashboard shows the first burst of errors: {api}")

    alerts_expect(new, called, 30, [], GATEWAY_ALERTS)
    alerts_expect(called, failed, 9, [f"ApiBackendDown,{api}", f"ApiErrors,{api}"], GATEWAY_ALERTS)
    alerts_expect(called, {TARGET: ""}, 9, [f"ApiGatewayDown,{GATEWAY}"], GATEWAY_ALERTS)
    query_expect(called, {TARGET: ""}, 1, panel_query("Pods"), {GATEWAY: 0})
    print(f"ok - a dead backend and a dead gateway have their alerts: {api}")

    gateway = start(
        world, document(world, "orders"), {"securities": [jwt({"jwksUrl": f"http://127.0.0.1:{world.refused}/keys"})]}
    )
    # A running gateway needs up to five of the ten minutes to notice.
    alerts_expect(new, scrape(gateway), 4, [f"ApiIssuerDown,{api}"], GATEWAY_ALERTS)
    print(f"ok - a dead issuer has its alert, even without calls: {api}")


with tempfile.TemporaryDirectory() as name:
    folder = Path(name)
    make_certificates(folder)
    with running(World(Path(sys.argv[1]).resolve(), folder, Tokens(folder))) as servers:
        outages_check(servers, dedicated_start, GATEWAY)
        outages_check(servers, shared_start, f"{GATEWAY},member=orders")

"""Stories of what a gateway tells: metrics and the log."""
import http.client
import time

import pytest

from support import edits
from support.backend import Backend, Handler
from support.pod import Pod
from support.world import CLAIMS, PATIENCE, get, running, wait

CLOCK_S = 0.01  # the gateway counts whole milliseconds


class Slow(Handler):
    def do_GET(self):
        time.sleep(0.3)
        self.reply(200, b"{}", "application/json")


@pytest.mark.story
def the_token_cache_is_counted(world, gateway):
    token = world.tokens.get("second")
    hits = gateway.metric(r'gateway_token_cache_total\{result="hit"\}')
    c = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)
    for _ in range(5):
        assert get(gateway, "/store/v1.0.0/products", token, c)[0] == 200
    wait("4 hits", lambda: gateway.metric(r'gateway_token_cache_total\{result="hit"\}') - hits == 4)


@pytest.mark.story
def metrics_tell_what_happened(world, gateway):
    def counted():
        return (gateway.metric(r'gateway_requests_total\{api="Online-Store",version="v1.0.0",operation="listProducts",status="4xx"\}'),
                gateway.metric(r'gateway_faults_total\{code="900902"\}'), gateway.metric("gateway_request_duration_seconds_count"),
                gateway.metric(r'gateway_upstream_errors_total\{kind="connect"\}'),
                gateway.metric(r'gateway_requests_total\{api="Backends \\"of\\" every kind",version="2",operation="refused",status="5xx"\}'))
    before = counted()
    get(gateway, "/store/v1.0.0/products")
    get(gateway, "/backends/refused")
    # A client may have its answer before the worker has counted it.
    wait("the counters", lambda: tuple(a - b for a, b in zip(counted(), before)) == (1, 1, 2, 1, 1))


@pytest.mark.story
def metrics_name_the_slow_route(world, _):
    def seconds(route):
        return gateway.metric(r'gateway_operation_seconds_total\{[^}]*operation="GET /%s/\*"\}' % route)

    with running(Backend()) as backend:
        backend.RequestHandlerClass = Slow
        routes = [{"path": f"/{name}/*", "open": True, "backends": [{"url": f"http://127.0.0.1:{backend.port}"}]}
                  for name in ("slow", "quick")]
        gateway = Pod(world, edits.document(world.backend.port), {"version": 9, "api": {"routes": routes}}).gateway.start()
        began = time.monotonic()
        assert [get(gateway, "/shop/slow/a")[0] for _ in range(2)] == [200, 200]
        wait("both durations", lambda: 0.6 - CLOCK_S <= seconds("slow") <= time.monotonic() - began + CLOCK_S)
        assert seconds("quick") == 0
    return gateway


@pytest.mark.story
def the_log_tells_what_happened(world, gateway):
    get(gateway, "/store/v1.0.0/products/logged?secret=hidden", world.tokens.get("writer"))
    line = gateway.logged("/store/v1.0.0/products/logged")[0]
    expected = {"method": "GET", "status": 200, "api": "Online-Store", "version": "v1.0.0", "operation": "getProduct", "application": "app"}
    assert expected.items() <= line.items(), line
    assert {"time", "ms", "bytes", "upstream_ms", "request_id"} <= line.keys(), line
    get(gateway, "/store/v1.0.0/products/expired-log", world.tokens.get("expired"))
    line = gateway.logged("/store/v1.0.0/products/expired-log")[0]
    assert line["fault"] == 900901 and line["reason"], line


@pytest.mark.story
def the_error_log_has_no_query_of_a_later_request_on_a_connection(world, _):
    gateway = Pod(world, edits.document(world.refused)).gateway.start()
    connection = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)
    assert [get(gateway, path, connection=connection)[0] for path in ("/health", "/shop/open?key=secret")] == [200, 500]
    text = gateway.err_path.read_text()
    assert 'request: "GET /shop/open' in text and "key=" not in text, text
    return gateway


@pytest.mark.story
def a_refused_token_names_its_client_only_if_its_signature_is_valid(world, gateway):
    expired = world.tokens.sign({**CLAIMS, "exp": 1})
    foreign = world.tokens.sign({**CLAIMS, "aud": "another"})
    forged = expired.rpartition(".")[0] + "." + foreign.rpartition(".")[2]
    for number, (token, application) in enumerate([(expired, "app"), (foreign, "app"), (forged, None)]):
        path = f"/store/v1.0.0/products/refused-{number}"
        assert get(gateway, path, token)[0] == 401
        assert gateway.logged(path)[0].get("application") == application

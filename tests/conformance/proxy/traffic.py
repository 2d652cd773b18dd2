"""Everyday rules of an API: backends with weights, source ranges, headers, compression, problem details, and a limit for each caller."""

import gzip
import http.client
import json
import re
import socket
import subprocess
import time
import urllib.parse
import urllib.request

import pytest

from support.backend import Backend
from support.calls import OPEN, bearer, call
from support.compiled import curl
from support.grpc_peers import GrpcBackend, call as grpc_call
from support.limits import passed
from support.replicas import Clients, Replicas, alone, assert_limit
from support.traffic import ANY, CACHED, SECURED, contract, daily, limited, say, seen, serve, url
from support.world import PATIENCE, basic, running, wait


def attempts(gateway, port, status):
    return gateway.metric(rf'gateway_backend_requests_total\{{backend="{url(port)}",status="{status}"\}}')


@pytest.mark.story
def weights_are_smooth_and_metrics_and_log_name_the_backend(world, _):
    stable, canary, drained = Backend(), Backend(), Backend()
    with running(stable, canary, drained):
        backends = [
            {"url": url(stable.port), "weight": 90},
            {"targetEndpoint": "next", "weight": 10},
            {"url": url(drained.port), "weight": 0},
            {"url": "http://removed.test", "weight": 0},
        ]
        gateway = serve(
            world,
            OPEN + "paths: {/x: {get: {x-wso2-production-endpoints: no-such-endpoint}}}",
            api={"backends": backends},
            endpoints=[{"name": "next", "url": url(canary.port)}],
        )
        ports = [json.loads(call(gateway, "/a/x").body)["port"] for _ in range(30)]
        assert [ports[i : i + 10].count(canary.port) for i in range(21)] == [1] * 21, ports
        canary.always = 500
        assert [call(gateway, "/a/x").status for _ in range(10)].count(500) == 1
        lines = gateway.logged("/a/x", 40)
        assert [line["backend"] for line in lines if line["status"] == 500] == [url(canary.port)]
        assert [attempts(gateway, b.port, s) for b in (stable, canary) for s in ("2xx", "5xx")] == [36, 0, 3, 1]
        with urllib.request.urlopen(url(gateway.metrics) + "/metrics") as response:
            seconds = re.findall(
                r'^gateway_backend_seconds_total\{backend=".*"\} (\d+\.\d{3})$', response.read().decode(), re.M
            )
        assert (
            len(seconds) == 4 and sum(map(float, seconds)) * 1000 >= sum(line["upstream_ms"] for line in lines) - 0.5
        ), seconds
        canary.stop()
        assert [call(gateway, "/a/x").status for _ in range(10)] == [200] * 10
        assert attempts(gateway, canary.port, "error") == 1, "the retry must not hide the failure"
        stable.stop()
        assert call(gateway, "/a/x").status == 500 and drained.connections == 0
        assert "removed.test" not in gateway.err_path.read_text()
    return gateway


@pytest.mark.story
def source_ranges_are_checked_before_credentials_and_limits(world, _):
    ranges = "x-apim-source-ranges: {allow: [10.0.0.0/8, '2001:db8::/32', 127.0.0.2], deny: [10.9.0.0/16]}\n"
    gateway = serve(
        world,
        ranges
        + "x-wso2-cors: {accessControlAllowOrigins: ['*']}\nx-wso2-throttling-tier: two\npaths: {/x: {get: {security: [staff: [], keys: []]}}}",
        environment={"GATEWAY_TRUSTED_PROXIES": "1"},
        policies={"resourcePolicies": [{"two": daily(2)}]},
    )
    staff = bearer(world, "staff")
    for address, status in [
        ("10.1.2.3", 401),
        ("::ffff:10.1.2.3", 401),
        ("2001:db8::1", 401),
        ("10.9.0.1", 403),
        ("11.0.0.0", 403),
        ("2001:db9::", 403),
        ("10.1.2.3, 192.0.2.1", 403),
        ("192.0.2.1, 10.1.2.3", 401),
        ("nonsense", 403),
    ]:
        assert call(gateway, "/a/x", {"X-Forwarded-For": address}).status == status, address
    for path, method in [
        ("/a/x", "GET"),
        ("/a/x", "OPTIONS"),
        ("/a/x", "PUT"),
        ("/a/unknown", "GET"),
        ("/apikey", "POST"),
        ("/other", "GET"),
    ]:
        refused = call(gateway, path, staff | {"Origin": "https://shop.example"}, method)
        assert refused.status == 403 and json.loads(refused.body)["fault"]["code"] == 900805, (path, method)
        assert bool(refused.getheader("Access-Control-Allow-Origin")) == path.startswith("/a/")
    assert [call(gateway, "/a/x", staff, source="127.0.0.2").status for _ in range(3)] == [200, 200, 429]
    assert {"reason": "source address", "client": "127.0.0.1", "api": "a"}.items() <= gateway.logged("/a/unknown")[
        0
    ].items()
    proof = subprocess.run(
        [world.build / "bin/toolkit", "prove", "--contract", gateway.contract, "--url", url(gateway.http)],
        capture_output=True,
        text=True,
        check=False,
    )
    assert proof.returncode == 0, proof.stderr
    return gateway


@pytest.mark.story
def request_headers_come_from_rules_and_claims_and_never_from_the_caller(world, _):
    rules = {
        "set": {"X-Team": "shop"},
        "fromClaims": {"X-User": "sub", "X-Roles": "realm.roles", "X-Client": "client_id"},
        "remove": ["Cookie"],
    }
    gateway = serve(
        world,
        SECURED + "paths: {/x: {get: {}}, /open: {get: {x-wso2-disable-security: true}}}",
        api={"headers": {"request": rules}},
    )
    forged = {
        "x-user": "root",
        "X_User": "root",
        "X.Roles": "root",
        "X-Team": "root",
        "Cookie": "a=1",
        "Connection": "X-User, X-Team",
    }
    for path, credentials, expected in [
        (
            "/x",
            bearer(world, "staff", sub="bob", realm={"roles": ["a", "b"]}, client_id=7),
            {"x-user": "bob", "x-roles": "a,b", "x-client": "7"},
        ),
        ("/x", bearer(world, "staff", sub="bob\r\nX-Admin: 1"), {}),
        ("/x", bearer(world, "staff", sub="root "), {}),
        ("/x", bearer(world, "staff"), {}),
        ("/open", {}, {}),
        ("/x", {"Authorization": basic("alice", "secret")}, {"x-user": "alice"}),
        ("/x", {"Authorization": "Bearer good"}, {"x-user": "alice", "x-client": "shop"}),
    ]:
        for _cached in (False, True):
            found = [
                h
                for h in seen(call(gateway, "/a" + path, forged | credentials))
                if not h[0].startswith(("x-forwarded-", "x-request-id", "host", "accept-encoding"))
            ]
            assert found == sorted({"x-team": "shop", **expected}.items()), found
    return gateway


@pytest.mark.story
def callers_with_other_claims_share_no_cached_response_and_hooks_see_the_headers(world, _):
    gateway = serve(
        world,
        SECURED
        + CACHED
        + ANY
        + """x-apim-headers: {request: {fromClaims: {X-Tenant: tenant}}, response: {set: {X-Step: rule}}}
x-apim-response-hook: "response.headers['x-step'] = 'hook'; response.headers['x-saw'] = request.headers['x-tenant']" """,
    )
    path = "/a" + say("{n}", "Cache-Control:public,max-age=60")
    first, second, again = (
        call(gateway, path, bearer(world, "staff", tenant=tenant, sub=sub)) for tenant, sub in ("ax", "bx", "ay")
    )
    assert first.body == again.body != second.body
    assert (again.getheader("X-Step"), again.getheader("X-Saw"), second.getheader("X-Saw")) == ("rule", "a", "b")
    return gateway


@pytest.mark.story
def response_headers_stand_on_the_gateways_own_refusals_too(world, _):
    rules = {"set": {"Cache-Control": "no-store", "Server": "shop"}, "remove": ["X-Powered-By", "ETag", "Location"]}
    gateway = serve(world, ANY, {"b": OPEN + "paths: {/x: {get: {}}}"}, api={"headers": {"response": rules}})
    staff = bearer(world, "default-security-jwt")
    for path, headers, status in [
        (
            "/a"
            + say(
                "x", "Cache-Control:public", "cache-control:max-age=1", "X-Powered-By:PHP", 'ETag:"1"', "Location:/x"
            ),
            staff,
            200,
        ),
        ("/a/x", {}, 401),
        ("/b/y", {}, 404),
        ("/other", {}, 404),
        ("/a/../x", {}, 400),
        ("/a/files/special/close", staff, 500),
    ]:
        response = call(gateway, path, headers)
        found = [response.getheader(name) for name in ("Cache-Control", "Server", "X-Powered-By", "ETag", "Location")]
        assert (response.status, found) == (status, ["no-store", "shop", None, None, None]), (
            path,
            response.status,
            found,
        )
    assert call(gateway, "/health").getheader("Cache-Control") is None
    return gateway


@pytest.mark.story
def compression_follows_accept_encoding_and_leaves_streams_alone(world, _):
    on = OPEN + ANY + "x-apim-compression: true\n"
    hook = "x-apim-response-hook: " + json.dumps("--! body 16 kB\nresponse.body = response.body .. '!'")
    gateway = serve(world, on, {"plain": OPEN + ANY, "cached": on + CACHED, "hooked": on + hook})
    wants, text = {"Accept-Encoding": "br, gzip", "Via": "1.1 cdn"}, b"k" * 1000
    for base, expected in [("/a", text), ("/cached", text), ("/cached", text), ("/hooked", text + b"!")]:
        path = base + say("{k}", "Cache-Control:max-age=60", "Vary:Accept")
        packed, plain = call(gateway, path, wants), call(gateway, path, {"Accept-Encoding": "gzip;q=0"})
        assert (
            packed.getheader("Content-Encoding") == "gzip" and gzip.decompress(packed.body) == plain.body == expected
        ), base
        assert packed.getheader("Vary") == plain.getheader("Vary") == "Accept, Accept-Encoding"
    for path in [
        "/plain" + say("{k}"),
        "/a" + say("{k}", type="image/png"),
        "/a" + say("{k}", type="text/event-stream"),
        "/a" + say("{k}", type="application/grpc-web+json"),
        "/a" + say("{k}", "Cache-Control:private, no-transform"),
    ]:
        response = call(gateway, path, wants)
        assert (response.body, response.getheader("Vary")) == (text, None), path
    coded = call(gateway, "/a" + say("{k}", "Content-Encoding:br", "Vary:accept-encoding"), wants)
    assert (coded.body, coded.getheader("Content-Encoding"), coded.getheader("Vary")) == (text, "br", "accept-encoding")
    for path, size in [("/a/files/special/big?300000", 300000), ("/a" + say("{k}"), 1000)]:
        done = subprocess.run(
            ["curl", "-sk", "--http2", "-H", "Accept-Encoding: gzip", f"https://127.0.0.1:{gateway.https}{path}"],
            capture_output=True,
            check=True,
        )
        assert len(gzip.decompress(done.stdout)) == size
    return gateway


@pytest.mark.story
def a_grpc_call_is_not_compressed_whatever_type_its_response_has(world, _):
    grpc = GrpcBackend(world, world.backend)
    gateway = serve(world, OPEN + ANY + "x-apim-compression: true", api={"backends": [{"url": url(grpc.port)}]})
    first, headers, body = grpc_call(gateway, "/a" + say("{k}", type="application/json"), "-H", "Accept-Encoding: gzip")
    assert (first, headers["grpc-status"], headers.get("content-encoding"), body) == (
        "HTTP/2 200",
        "0",
        None,
        b"k" * 1000,
    ), headers
    return gateway


@pytest.mark.story
def a_wildcard_origin_allows_subdomains_and_nothing_that_looks_like_them(world, _):
    gateway = serve(
        world,
        OPEN + ANY,
        api={"cors": {"allowOrigins": ["https://*.shop.example", "http://*.localhost:3000"], "allowCredentials": True}},
    )
    allowed = ["https://a.shop.example", "https://pr-7.preview.shop.example", "http://app.localhost:3000"]
    others = [
        "https://shop.example",
        "https://.shop.example",
        "https://a..shop.example",
        "https://othershop.example",
        "http://a.shop.example",
        "https://a.shop.example:8443",
        "https://a.shop.example.other.example",
        "https://other.example/.shop.example",
        "https://other.example#.shop.example",
        "https://user@a.shop.example",
        "http://app.localhost",
        "null",
    ]
    for origin in allowed + others:
        for method, more in [("GET", {}), ("OPTIONS", {"Access-Control-Request-Method": "POST"})]:
            response = call(gateway, "/a/x", {"Origin": origin} | more, method)
            found = (
                response.getheader("Access-Control-Allow-Origin"),
                response.getheader("Access-Control-Allow-Credentials"),
            )
            assert found == ((origin, "true") if origin in allowed else (None, None)), (origin, method, found)
    return gateway


def problem(response):
    assert response.getheader("Content-Type") == "application/problem+json", (response.status, response.body)
    body = json.loads(response.body)
    assert body["status"] == response.status and body["type"] == "about:blank" and body["detail"], body
    return response.status, body["code"], body["title"]


@pytest.mark.story
def errors_are_problem_details_with_the_statuses_of_a_gateway(world, _):
    breaker = "advanceEndpointConfig: {circuitBreaker: {rollingWindow: {requestVolumeThreshold: 1}}}"
    silent = Backend()
    silent.always = "nothing"
    with running(silent):
        gateway = serve(
            world,
            OPEN
            + f"""paths:
  /closed: {{get: {{x-wso2-disable-security: false}}}}
  /files/**: {{get: {{}}}}
  /orders: {{post: {{requestBody: {{content: {{application/json: {{schema: {{required: [id]}}}}}}}}}}}}
  /dead: {{get: {{x-wso2-production-endpoints: {{urls: ['{url(world.refused)}'], {breaker}}}}}}}
  /slow: {{get: {{x-wso2-production-endpoints: {{urls: ['{url(silent.port)}'], advanceEndpointConfig: {{timeoutInMillis: 50}}}}}}}}""",
            api={"errors": "problem", "validation": {"requests": "enforce"}},
        )
        for path, expected in [
            ("/a/closed", (401, 900902, "Unauthorized")),
            ('/a/"none"', (404, 404, "Not Found")),
            ("/other", (404, 404, "Not Found")),
            ("/a/orders", (405, 405, "Method Not Allowed")),
            ("/a/%5c", (400, 400, "Bad Request")),
            ("/a/dead", (502, 101503, "Bad Gateway")),
            ("/a/dead", (503, 101503, "Service Unavailable")),
            ("/a/slow", (504, 101503, "Gateway Timeout")),
        ]:
            assert (found := problem(call(gateway, path))) == expected, (path, found)
    invalid = call(gateway, "/a/orders", {"Content-Type": "application/json"}, "POST", "{}")
    assert problem(invalid) == (400, 400, "Bad Request") and "id" in json.loads(invalid.body)["detail"]
    assert call(gateway, "/a/closed").getheader("WWW-Authenticate")
    assert call(gateway, "/a/files/special/own-502").body == b"<html>the backend's own page</html>"
    assert [line["status"] for line in gateway.logged("/a/dead", 2)] == [502, 503]
    return gateway


@pytest.mark.story
def an_encoded_slash_stays_in_its_parameter_and_opens_nothing(world, _):
    paths = (
        OPEN
        + "paths: {'/p/{id}': {get: {}}, '/p/{id}/tags': {get: {}}, '/p/{id}/admin': {get: {x-wso2-disable-security: false}}}\n"
    )
    gateway = serve(world, paths + "x-apim-encoded-slashes: true", {"b": paths})
    for path in ("/p/team%2Fapp", "/p/team%2fapp%2Fx/tags?q=%2F", "/p/team%2Ftags", "/p/a%252Fb"):
        assert json.loads(call(gateway, "/a" + path).body)["target"] == path
    for path, status in [
        ("/b/p/team%2Fapp", 400),
        ("/a/p/x%2F..%2Fy", 400),
        ("/a/p/%2E%2e%2Fy", 400),
        ("/a/p/x%2F.", 400),
        ("/a/p/x%2Fadmin", 400),
        ("/a/p/x%2F%2Fadmin%2F", 400),
        ("/a/p/x%01y", 400),
        ("/a%2Fp/x", 400),
        ("/a/p%2Fx", 404),
        ("/a/p/team%2Fapp/admin", 401),
    ]:
        assert (found := call(gateway, path).status) == status, (path, found)
    return gateway


@pytest.mark.story
def timeout_and_retries_of_an_operation_go_before_those_of_the_api(world, _):
    flaky = Backend()
    with running(flaky):
        rules = [{"match": "GET /once", "retries": 0}, {"match": "GET /quick", "timeoutSeconds": 1, "retries": 0}]
        gateway = serve(
            world,
            OPEN
            + f"""paths:
  /thrice: &flaky {{get: {{x-wso2-production-endpoints: {{urls: ['{url(flaky.port)}'], advanceEndpointConfig: {{retryConfig: {{count: 7, statusCodes: [503]}}}}}}}}}}
  /once: *flaky
  /quick: *flaky""",
            api={"retries": 2, "timeoutSeconds": 30, "operations": rules},
        )
        flaky.always = 503
        for path, total in [("/a/thrice", 3), ("/a/once", 4)]:
            assert (call(gateway, path).status, flaky.requests) == (503, total), path
        flaky.always, began = "nothing", time.monotonic()
        assert curl(gateway, "/a/quick") == (500, 101504) and time.monotonic() - began >= 1
        wait("one more request at the backend", lambda: flaky.requests == 5)
    return gateway


@pytest.mark.story
def a_body_above_its_operations_size_is_refused_however_it_is_sent(world, _):
    gateway = serve(
        world,
        OPEN
        + """x-apim-max-body-size: 1Ki
paths:
  /small: {post: {}}
  /large: {post: {x-apim-max-body-size: 100k}}
  /hooked: {post: {x-apim-request-hook: "--! body 16 kB\\nrequest.headers['x-n'] = tostring(#request.body)"}}""",
    )
    for path, size, status in [
        ("/small", 1024, 200),
        ("/small", 1025, 413),
        ("/large", 100000, 200),
        ("/large", 100001, 413),
        ("/hooked", 1024, 200),
        ("/hooked", 1025, 413),
    ]:
        for options in (
            ["--http1.1"],
            ["--http1.1", "-H", "Transfer-Encoding: chunked"],
            ["--http2"],
            ["--http2", "-H", "Content-Length:"],
        ):
            assert (found := curl(gateway, "/a" + path, "-d", "x" * size, *options)[0]) == status, (
                path,
                size,
                options,
                found,
            )
    with socket.create_connection(("127.0.0.1", gateway.http), PATIENCE) as s:
        s.sendall(b"POST /a/small HTTP/1.1\r\nHost: x\r\nContent-Length: 2000\r\nExpect: 100-continue\r\n\r\n")
        assert s.recv(12) == b"HTTP/1.1 413"
    return gateway


@pytest.mark.story
def a_limit_counts_for_each_claim_header_or_address(world, _):
    text, policies = limited(
        user=daily(
            2, per={"claim": "sub"}, overrides=[{"value": "customer-42", "limit": 4}, {"value": "alice", "limit": 1}]
        ),
        tenant=daily(2, per={"header": "X-Tenant"}),
        address=daily(
            2,
            per={"address": True},
            overrides=[{"value": "192.0.2.7", "limit": 3}, {"value": "2001:db8:7::", "limit": 4}],
        ),
    )
    gateway = serve(world, text, environment={"GATEWAY_TRUSTED_PROXIES": "1"}, policies=policies)
    for number, (path, headers, expected) in enumerate(
        [
            ("user", bearer(world, "staff", sub="bob"), 2),
            ("user", bearer(world, "staff", sub="bob", azp="other"), 0),
            ("user", bearer(world, "partner", sub="bob"), 2),
            ("user", bearer(world, "staff", sub="customer-42"), 4),
            ("user", {"Authorization": basic("alice", "secret")}, 1),
            ("user", bearer(world, "staff"), 2),
            ("user", bearer(world, "partner"), 0),
            ("tenant", {"X-Tenant": "a"}, 2),
            ("tenant", {"X-Tenant": "b"}, 2),
            ("tenant", {}, 2),
            ("tenant", {"X-Tenant": "c", "x-tenant": "d"}, 0),
            *[
                ("address", {"X-Forwarded-For": address}, n)
                for address, n in [
                    ("192.0.2.1", 2),
                    ("192.0.2.7", 3),
                    ("2001:db8::1", 2),
                    ("2001:db8::2", 0),
                    ("2001:db8:7::9", 4),
                ]
            ],
        ]
    ):
        statuses = [call(gateway, "/a/" + path, headers).status for _ in range(5)]
        assert statuses == [200] * expected + [429] * (5 - expected), (number, statuses)
    return gateway


@pytest.mark.story
def a_refusal_logs_its_limit_and_the_key_unless_the_caller_sent_that(world, _):
    policies = {
        "user": daily(1, per={"claim": "sub"}),
        "tenant": daily(1, per={"header": "X-Tenant"}),
        "key": daily(1, per={"header": "X-Key"}),
    }
    paths = {"/" + name: {"get": {"x-apim-rate-limits": [name]}} for name in policies} | {
        "/gone": {"get": {"x-wso2-throttling-tier": "gone"}}
    }
    gateway = serve(
        world,
        SECURED + f"paths: {json.dumps(paths)}",
        api={"rateLimits": ["many"], "headers": {"request": {"fromClaims": {"X-Tenant": "tenant"}}}},
        policies={"resourcePolicies": [{name: policy} for name, policy in (policies | {"many": daily(100)}).items()]},
    )
    headers = bearer(world, "staff", sub='b"ob', tenant="red") | {"X-Key": "of-the-caller"}
    for name, key in [("user", 'b"ob'), ("tenant", "red"), ("key", None)]:
        assert [call(gateway, "/a/" + name, headers).status for _ in range(2)] == [200, 429]
        found = [
            (line.get("reason"), line.get("limit"), line.get("limit_key")) for line in gateway.logged("/a/" + name, 2)
        ]
        assert found == [(None, None, None), ("limit of the operation", name, key)], found
    assert call(gateway, "/a/gone", headers).status == 500
    assert {"reason": "no such policy", "limit": "gone"}.items() <= gateway.logged("/a/gone")[0].items()
    return gateway


@pytest.mark.story
def a_flood_of_header_values_stays_in_the_table_and_spares_a_busy_counter(world, _):
    text, policies = limited(tenant=daily(3, per={"header": "X-Tenant"}))
    gateway = serve(world, text, environment={"GATEWAY_LIMIT_COUNTERS": "16"}, policies=policies)
    assert passed(gateway, "/a/tenant", 4, X_Tenant="busy")[0] == 3
    c = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)
    for i in range(100):
        c.request("GET", "/a/tenant", headers={"X-Tenant": f"{i}" * 1000})
        assert (response := c.getresponse()).read() and response.status == 200
    assert (
        gateway.metric("gateway_limit_counters_evicted_total") > 80
        and passed(gateway, "/a/tenant", 1, X_Tenant="busy")[0] == 0
    )
    return gateway


@pytest.mark.story
def a_limit_for_each_user_is_exact_over_replicas(world, _):
    text, policies = limited(user=daily(5, per={"claim": "sub"}, overrides=[{"value": "customer-42", "limit": 60}]))
    r = Replicas(world, 2, contract(world, text.replace(SECURED, "security: [staff: []]\n"), policies=policies))
    for sub, count in [("bob", 5), ("carol", 5), ("customer-42", 60)]:
        assert_limit(r, r.all, count, path="/a/user", refusals=30, **bearer(world, "staff", sub=sub))
    return r.end()


@pytest.mark.story
def replicas_share_a_limit_per_second(world, _):
    text, policies = limited(burst={"count": 5, "unitTime": 1, "timeUnit": "sec"})
    r = Replicas(world, 2, contract(world, text.replace(SECURED, ""), policies=policies))
    started = time.time()
    clients = Clients(r.all, path="/a/burst", refusals=10**9)
    wait("calls to pass in a third second", lambda: clients.passed > 10)
    clients.stopping = True
    n, seconds = clients.join(), int(time.time()) - int(started) + 1
    assert n <= 5 * seconds + sum(alone(g) for g in r.all) and not clients.failures, (n, seconds, clients.failures)
    return r.end()


@pytest.mark.story
def a_limit_per_claim_counts_anonymous_callers_by_address(world, _):
    text, policies = limited(status=daily(2, per={"claim": "sub"}, overrides=[{"value": "127.0.0.2", "limit": 9}]))
    gateway = serve(world, text, policies=policies)
    for source in ("127.0.0.1", "127.0.0.2"):
        assert [call(gateway, "/a/status", source=source).status for _ in range(3)] == [200, 200, 429], source
    return gateway


@pytest.mark.story
def retry_after_is_that_of_the_reached_limit_that_ends_last(world, _):
    policies = {"short": daily(1), "long": daily(1, unitTime=3), "unreached": daily(9, unitTime=9)}
    gateway = serve(
        world,
        OPEN + ANY,
        api={"rateLimits": list(policies), "cors": {"allowOrigins": ["https://shop.example"]}},
        policies={"resourcePolicies": [{name: policy} for name, policy in policies.items()]},
    )
    assert call(gateway, "/a/x").getheader("Retry-After") is None
    for origin, exposed in (
        ("https://shop.example", "X-Request-ID, Retry-After, X-Should-Retry"),
        ("https://other.example", None),
    ):
        refused = call(gateway, "/a/x", {"Origin": origin})
        assert 2 * 86400 < int(refused.getheader("Retry-After", "0")) <= 3 * 86400, refused.getheaders()
        assert refused.getheader("Access-Control-Expose-Headers") == exposed
    return gateway


@pytest.mark.story
def the_etag_of_a_compressed_response_returns_to_the_backend_as_its_own(world, _):
    on, wants = OPEN + ANY + "x-apim-compression: true\n", {"Accept-Encoding": "gzip"}
    gateway = serve(world, on, {"cached": on + CACHED})
    for own in ('"v,7"', 'W/"v7"'):
        path = say("{k}", "ETag:" + own, "Cache-Control:max-age=60")
        tag = call(gateway, "/cached" + path, wants).getheader("ETag")
        assert tag.startswith("W/") and call(gateway, "/cached" + path).getheader("ETag") == own
        assert call(gateway, "/a" + say("short", "ETag:" + own), wants).getheader("ETag") == own
        for name in ("if-match", "if-none-match"):
            assert (
                dict(seen(call(gateway, "/a/x", {name: f'{tag}, W/"x", {tag}'}, "POST")))[name]
                == f'{own}, W/"x", {own}'
            )
        for target in ("/cached" + path, "/a" + say("", "ETag:" + own, status=304)):
            confirmed = call(gateway, target, wants | {"If-None-Match": tag})
            assert (confirmed.status, confirmed.getheader("ETag")) == (304, tag), target
    return gateway


@pytest.mark.story
def after_a_timeout_on_a_kept_connection_the_retry_takes_the_next_backend(world, _):
    with running(Backend(), Backend()) as (first, second):
        backends = [{"url": url(first.port), "weight": 90}, {"url": url(second.port), "weight": 10}]
        gateway = serve(world, OPEN + ANY, api={"backends": backends, "retries": 1, "timeoutSeconds": 2})
        assert json.loads(call(gateway, "/a/x").body)["port"] == first.port
        first.always = "nothing"
        assert (call(gateway, "/a/x").status, first.requests, second.requests) == (200, 2, 1)
    return gateway


@pytest.mark.story
def after_a_failed_connection_the_retry_takes_the_other_address_family(world, _):
    hosts = world.folder / "hosts-of-both-families"
    hosts.write_text("::1 both.test\n" * 4 + "127.0.0.1 both.test\n")
    gateway = serve(
        world,
        OPEN + ANY,
        environment={"GATEWAY_HOSTS": str(hosts)},
        api={"backends": [{"url": f"http://both.test:{world.backend.port}"}]},
    )
    assert call(gateway, "/a/x").status == 200
    gateway.stop()  # nginx logs an alert on a machine without IPv6


@pytest.mark.story
def a_write_invalidates_both_spellings_of_its_path(world, _):
    path, query = say("list", "Cache-Control:max-age=600").split("?")
    gateway = serve(world, OPEN + CACHED + f"paths: {{/items: {{get: {{x-apim-backend-path: {path}}}, post: {{}}}}}}")

    def cached():
        return ["Age" in call(gateway, f"/a/items{end}?{query}").headers for end in ("", "/")]

    assert cached() == [False, False]
    for end in ("", "/"):
        assert cached() == [True, True]
        assert call(gateway, f"/a/items{end}", method="POST").status == 200
        assert cached() == [False, False], end
    return gateway

"""Ordinary calls at the edges of proxying: dead addresses, large heads, gRPC's status, places of credentials, applications behind a base path."""

import contextlib
import http.client
import itertools
import json
import socket
import time

import pytest

from support import streams
from support.backend import Backend, Handler
from support.calls import OPEN, bearer, call, expect, head_of
from support.consumers import consumer, consumers
from support.grpc_peers import call as grpc_call, grpc_backend
from support.limits import passed
from support.mcp_tools import use
from support.traffic import ANY, CACHED, contract, daily, limited, say, seen, serve, url
from support.world import PATIENCE, api_key, free_port, in_parallel, key_manager, running, wait

STAFF = "security: [staff: []]\n"
TOKEN_FROM = {"tokenFrom": {"cookie": "__Host-id", "query": "token"}}


def statuses(gateway, n, path="/a/x"):
    return [call(gateway, path).status for _ in range(n)]


def echoed(gateway, key, path="/a/x", headers=None):
    response = call(gateway, path, headers)
    assert response.status == 200, (response.status, response.body)
    return json.loads(response.body)[key]


# ---- the health of backends ----


@pytest.mark.story
def a_broken_operation_does_not_send_all_calls_to_a_broken_canary(world, _):
    with running(Backend()) as failing:
        failing.always = 500
        for canary in (world.refused, failing.port):
            backends = [{"url": url(world.backend.port), "weight": 99}, {"url": url(canary), "weight": 1}]
            with running(serve(world, OPEN + ANY, api={"ejection": {}, "backends": backends})) as gateway:
                assert statuses(gateway, 5, "/a" + say(status=500)) == [500] * 5
                assert statuses(gateway, 20) == [200] * 20
                statuses(gateway, 30, "/a" + say(status=500))
                assert statuses(gateway, 20).count(200) >= (20 if canary == world.refused else 18)


class OneAddress(Backend):
    def server_bind(self):
        self.server_address = ("127.0.0.1", free_port())
        super().server_bind()


@pytest.mark.story
def dead_addresses_of_a_name_lose_no_call_and_are_skipped(world, _):
    """127.0.0.2 is silent, because its queue of connections is full. The next ones refuse."""
    with (
        running(OneAddress()) as backend,
        socket.create_server(("127.0.0.2", backend.port), backlog=0) as silent,
        socket.create_connection(silent.getsockname()),
    ):
        world.names.names["partly.test"] = [f"127.0.0.{i}" for i in (2, 3, 4, 5, 6, 1)]
        gateway = serve(
            world,
            OPEN + ANY,
            api={
                "timeoutSeconds": 3,
                "ejection": {"failures": 1},
                "backends": [
                    {"url": f"http://partly.test:{backend.port}", "weight": 999},
                    {"url": url(world.refused), "weight": 1},
                ],
            },
        )
        assert in_parallel(6, lambda _: call(gateway, "/a/first", method="POST", body="x").status) == [200] * 6
        assert statuses(gateway, 30) == [200] * 30
        assert sum("upstream_tries" in line for line in gateway.logged("/a/x", 30)) <= 5, (
            "more than one trial for each dead address"
        )
        assert gateway.metric("gateway_backend_ejections_total") == 0
    return gateway


@pytest.mark.story
def calls_spread_over_all_addresses_of_a_name(world, _):
    addresses = world.names.names["many.test"] = [f"127.0.0.{i}" for i in range(1, 21)]
    gateway = serve(world, OPEN + ANY, api={"backends": [{"url": f"http://many.test:{world.backend.port}"}]})
    assert sorted(echoed(gateway, "address") for _ in range(40)) == sorted(addresses * 2)
    return gateway


# ---- sizes ----


@pytest.mark.story
def a_long_query_and_large_headers_pass_by_default(world, _):
    gateway = serve(world, STAFF + ANY)
    token, path = bearer(world, "staff", filler="x" * 11000), "/a/x?".ljust(8192, "q")
    for headers in ({"Cookie": "c=" + "c" * 32000}, {"X-1": "h" * 20000, "X-2": "h" * 12000}):
        for order in itertools.permutations((token | headers).items()):
            assert headers.items() <= dict(echoed(gateway, "headers", path, dict(order))).items()
    assert call(gateway, path + "q", token).status == 414
    for headers in ({"X-Big": "h" * 32768}, {f"X-{i}": "" for i in range(1001)}, {"Connection": "a," * 300}):
        assert call(gateway, "/a/x", token | headers).status == 413
    return gateway


@pytest.mark.story
def large_headers_count_against_the_memory_budget(world, _):
    large = {"X-Big": "h" * 32000}
    with running(Backend()) as backend, contextlib.ExitStack() as stack:
        gateway = serve(
            world, OPEN + ANY, environment={"GATEWAY_MEMORY_MIB": "24"}, api={"backends": [{"url": url(backend.port)}]}
        )
        found = []
        for _ in range(40):
            c = stack.enter_context(
                contextlib.closing(http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE))
            )
            c.request("GET", "/a/files/special/drip", headers=large)
            found.append(stack.enter_context(c.getresponse()).status)
        assert found == [200] * 33 + [503] * 7, "one address gets half of 4 MiB"
        assert (call(gateway, "/a/x").status, call(gateway, "/a/x", large, source="127.0.0.2").status) == (200, 200)
    wait("an empty budget", lambda: gateway.metric("gateway_memory_budget_used_bytes") == 0)
    return gateway


@pytest.mark.story
def a_refused_upload_keeps_large_headers_only_within_the_budget(world, _):
    gateway = serve(world, STAFF + ANY, environment={"GATEWAY_MEMORY_MIB": "24"})
    with contextlib.ExitStack() as stack:
        for _ in range(40):
            c = stack.enter_context(
                contextlib.closing(http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE))
            )
            c.request("POST", "/a/x", headers={"X-Big": "h" * 32000, "Content-Length": "1"})
            assert c.getresponse().status == 401
        assert gateway.metric("gateway_memory_budget_used_bytes") // 64000 == 32
        assert len(gateway.logged("/a/x", 8)) == 8, "only the requests beyond the budget have ended"
    wait("an empty budget", lambda: gateway.metric("gateway_memory_budget_used_bytes") == 0)
    return gateway


@pytest.mark.story
def an_unfinished_head_is_refused_at_88_kib(world, _):
    gateway = serve(world, OPEN + ANY)
    with socket.create_connection(("127.0.0.1", gateway.http), PATIENCE) as s:
        s.sendall(b"GET / HTTP/1.1\r\n" + (b"X: " + b"h" * 1019 + b"\r\n") * 88)
        assert s.recv(12) == b"HTTP/1.1 413"
    return gateway


class LargeHeads(Handler):
    def do_GET(self):
        size = int(self.path[1:])
        self.reply(
            200,
            b"b" * 200000,
            "text/plain",
            [("Cache-Control", "max-age=60"), ("X-Big", "h" * size), ("X-" + "n" * 60, "v" * 60)],
        )


@pytest.mark.story
def a_response_may_have_a_head_of_64_kb(world, _):
    with running(Backend()) as backend:
        backend.RequestHandlerClass = LargeHeads
        gateway = serve(
            world, OPEN + ANY, {"cached": OPEN + ANY + CACHED}, api={"backends": [{"url": url(backend.port)}]}
        )
        for size in (*range(31300, 31700, 20), 64000):  # the first buffer ends in each part of a header
            for base in ("a", "cached", "cached"):
                r = call(gateway, f"/{base}/{size}")
                assert (r.status, r.getheader("X-Big"), r.getheader("X-" + "n" * 60), len(r.body)) == (
                    200,
                    "h" * size,
                    "v" * 60,
                    200000,
                ), (base, size)
        assert call(gateway, "/a/66000").status == 500
    return gateway


# ---- gRPC, and the verdict ----


@pytest.mark.story
def grpc_passes_large_metadata_in_both_directions(world, _):
    details = {"grpc-status": "3", "grpc-status-details-bin": "d" * 40000}
    with running(grpc_backend(details, None)) as backend:
        gateway = serve(world, OPEN + ANY, api={"backends": [{"url": url(backend.port)}]})
        assert details.items() <= grpc_call(gateway, "/a/x")[1].items()
        backend.reply = ({"x-big": "h" * 8000}, details)
        assert details.items() <= grpc_call(gateway, "/a/x", "-H", "x-big: " + "h" * 32000)[1].items()
    return gateway


@pytest.mark.story
def log_and_metrics_have_the_status_of_grpc(world, _):
    rows = [
        ({}, {"grpc-status": "0"}, 0, 200),
        ({}, {"grpc-status": "13"}, 13, 500),
        ({"grpc-status": "5"}, None, 5, 404),
        ({"grpc-status": "14"}, None, 14, 503),
        ({}, {"grpc-status": "x"}, 2, 500),
        ({}, {}, 2, 500),
    ]
    with running(grpc_backend({}, None)) as backend:
        gateway = serve(world, OPEN + ANY, {"closed": STAFF + ANY}, api={"backends": [{"url": url(backend.port)}]})
        for row in rows:
            backend.reply = row[:2]
            with contextlib.suppress(ValueError):  # curl may drop the headers of a stream that is cut
                grpc_call(gateway, "/a/x")
        grpc_call(gateway, "/closed/x")
        lines = gateway.logged("/a/x", len(rows)) + gateway.logged("/closed/x")
        assert [(line.get("grpc_status"), line["status"]) for line in lines] == [row[2:] for row in rows] + [(16, 401)]
        for name, counts in (("requests", [1, 2, 4]), ("backend_requests", [1, 1, 4])):
            assert [gateway.metric(rf'gateway_{name}_total\{{[^\n]*status="{n}xx"\}}') for n in (2, 4, 5)] == counts, (
                name
            )
        backend.RequestHandlerClass = streams.Handler
        streams.Grpc(gateway, "/a/left").socket.close()
        assert {"grpc_status": 1, "status": 499}.items() <= gateway.logged("/a/left")[0].items()
    return gateway


@pytest.mark.story
def a_backend_that_fails_in_its_grpc_trailers_is_ejected(world, _):
    with running(*(grpc_backend({}, {"grpc-status": code}) for code in ("5", "13"))) as backends:
        gateway = serve(
            world,
            OPEN + ANY,
            api={"ejection": {"failures": 1, "seconds": 3600}, "backends": [{"url": url(b.port)} for b in backends]},
        )
        assert [grpc_call(gateway, "/a/x")[1]["grpc-status"] for _ in range(5)] == ["5", "13", "5", "5", "5"]
    return gateway


@pytest.mark.story
def a_caller_cannot_turn_a_success_into_a_failure_by_claiming_grpc(world, _):
    with running(grpc_backend({"content-type": "application/json"}, None)) as backend:
        gateway = serve(world, OPEN + ANY, api={"backends": [{"url": url(backend.port)}]})
        grpc_call(gateway, "/a/x")
        assert [(line.get("grpc_status"), line["status"]) for line in gateway.logged("/a/x")] == [(None, 200)]
        assert gateway.metric(r'gateway_backend_requests_total\{[^\n]*status="2xx"\}') == 1
    return gateway


@pytest.mark.story
def an_upload_that_pauses_gets_its_refusal(world, _):
    def pieces():
        for pause in (6, 0.1, 0.1, 0):  # nginx's default is 5 s
            yield b"x" * 50000
            time.sleep(pause)

    gateway = serve(world, STAFF + ANY, {"small": OPEN + ANY + "x-apim-max-body-size: 1000"})
    rows = [("/a/x", {"Content-Length": "200000"}), ("/a/x", {"Connection": "close"}), ("/small/x", {})]
    assert in_parallel(3, lambda i: call(gateway, *rows[i], "POST", pieces()).status) == [401, 401, 413]
    return gateway


# ---- places of credentials ----


@pytest.mark.story
def an_api_key_may_stand_where_a_token_does(world, _):
    def sent(key, scheme="Bearer"):
        return {"Authorization": f"{scheme} {key}"}

    gateway = world.gateway(
        contract(
            world,
            """paths:
  /key: {get: {security: [keys: []]}}
  /any: {get: {security: [staff: [], opaque: [], keys: []]}}
  /jwt: {get: {security: [staff: [], keys: []]}}
  /scope: {get: {security: [opaque: [], keys: []], x-apim-claims: {team: [red]}}}
  /both: {get: {security: [{staff: [], keys: []}]}}
  /token: {get: {security: [staff: []]}}""",
            api={"authHeader": {"scheme": "Bearer"}},
        ),
        GATEWAY_WORKERS="1",
    )
    gateway.write_credentials("opaque", key_manager())
    expect(gateway.start(), [("/any", sent(api_key()), 200), ("/any", sent(api_key(exp=1)), 401)])
    gateway.write_credentials("keys", consumers(consumer("ann", "sk-secret")))
    key = sent("sk-secret")
    wait("the consumer", lambda: call(gateway, "/a/key", key).status == 200)
    expect(
        gateway,
        [
            ("/key", sent("sk-secret", "Token"), 401),
            ("/key", {"api_key": "sk-secret"}, 200),
            ("/key", sent("sk-other"), 401),
            ("/any", sent("good"), 200),
            ("/any", bearer(world, "staff"), 200),
            ("/any", sent("sk-other"), 401),
            ("/scope", key, 403),
            ("/both", key, 401),
            ("/token", key, 401),
            ("/jwt", bearer(world, "staff", exp=1), 401),
            *[("/jwt", key, 200)] * 400,
        ],
    )
    assert (
        "expired" in gateway.logged("/a/jwt")[0]["reason"]
        and gateway.metric("gateway_client_budget_exceeded_total") == 0
    )
    assert "secret" not in str(seen(call(gateway, "/a/any", key))) and not {
        "sk-secret",
        api_key(),
        api_key(exp=1),
    } & set(world.backend.asked)
    return gateway


@pytest.mark.story
def a_token_in_the_query_or_a_cookie_reaches_no_backend_and_no_log(world, _):
    token = bearer(world, "staff")["Authorization"].split()[1]
    gateway = serve(
        world,
        STAFF + "paths: {/x: {get: {operationId: read, summary: Reads}}}",
        api=TOKEN_FROM | {"mcp": {"enabled": True}},
    )
    assert echoed(gateway, "target", f"/a/x?a=1&token={token}&b=2&%74oken={token}") == "/x?a=1&b=2"
    assert ("cookie", "a=1; b=2") in seen(call(gateway, "/a/x", {"Cookie": f"a=1; __Host-id={token}; b=2"}))
    assert "cookie" not in dict(seen(call(gateway, "/a/x", {"Cookie": f'__Host-id="{token}"'})))
    assert use(gateway, "read", path=f"/a/mcp?token={token}")["structuredContent"]["target"] == "/x"
    expect(
        gateway,
        [
            (f"/x?token=x{token}", {}, 401),
            (f"/x?other={token}", {}, 401),
            ("/x", {"Cookie": f"__host-id={token}"}, 401),
            (f"/x?token={token}", {"Authorization": "Bearer x"}, 401),
            (f"/x?token={token}", {"Cookie": "__Host-id=old"}, 200),
        ],
    )
    gateway.stop()
    assert token[-20:] not in gateway.log_path.read_text() + gateway.err_path.read_text()
    return gateway


@pytest.mark.story
def a_cookie_counts_only_from_its_own_origin_or_one_with_credentials(world, _):
    def cors(credentials):
        return (
            STAFF
            + ANY
            + f"x-wso2-cors: {{accessControlAllowOrigins: ['https://app.test'], accessControlAllowCredentials: {credentials}}}"
        )

    gateway = serve(world, cors("true"), {"plain": cors("false")}, api=TOKEN_FROM)
    cookie = {"Host": "api.test", "Cookie": "__Host-id=" + bearer(world, "staff")["Authorization"].split()[1]}
    listed, upgrade = (
        {"Origin": "https://app.test", "Sec-Fetch-Site": "cross-site"},
        {"Connection": "Upgrade", "Upgrade": "websocket"},
    )
    own = [
        {},
        listed,
        {"Origin": "http://api.test"},
        {"Origin": "https://api.test"},
        {"Sec-Fetch-Site": "none"},
        {"Referer": "http://api.test/page"},
        *({"Sec-Fetch-Site": "same-origin", "Origin": o} for o in ("null", "https://before-a-proxy.test")),
    ]
    foreign = [
        *(
            {"Origin": o}
            for o in ("null", "", "https://other.test", "http://api.test:81", "http://api.test.other.test")
        ),
        {"Origin": "http://api.test", "X-Forwarded-Proto": "https"},
        {"Referer": "http://other.test/api.test"},
        {"Sec-Fetch-Site": "cross-site"},
        {"Sec-Fetch-Site": "same-site"},
    ]
    expect(gateway, [("/x", cookie | h, 200 if h in own else 401) for h in own + foreign])
    expect(
        gateway, [("/files/special/websocket", cookie | upgrade | h, 101 if h in own else 401) for h in own + foreign]
    )
    assert (
        call(gateway, "/plain/x", cookie | listed).status == 401
        and gateway.logged("/plain/x")[0]["reason"] == "cookie from another origin"
    )
    return gateway


# ---- applications behind a base path ----


@pytest.mark.story
def a_backend_may_get_the_callers_host_and_redirect_to_it(world, _):
    gateway, host = (
        serve(world, OPEN + ANY + "x-apim-preserve-host: true", {"b": OPEN + ANY}),
        {"Host": "shop.test:8443"},
    )
    assert [dict(seen(call(gateway, path, host)))["host"] for path in ("/a/x", "/b/x")] == [
        "shop.test:8443",
        f"127.0.0.1:{world.backend.port}",
    ]
    for location, outside in [
        ("http://shop.test:8443/in?x", "/a/in?x"),
        ("https://shop.test:8443/in", "https://shop.test:8443/a/in"),
        ("/in", "/a/in"),
        ("http://shop.test:8443/a/in", None),
        ("http://shop.test:84430/in", None),
    ]:
        assert call(gateway, "/a" + say("", "Location:" + location, status=302), host).getheader("Location") == (
            outside or location
        )
    return gateway


@pytest.mark.story
def the_paths_of_cookies_move_below_the_base_path(world, _):
    rows = {
        "a=1; Path=/": "a=1; Path=/a",
        "b=1;path=/files/; Secure": "b=1;path=/a; Secure",
        "c=1; Path=/files/x/": "c=1; Path=/a/x/",
        "Path=/; Path = /files ; HttpOnly": "Path=/; Path = /a ; HttpOnly",
        "d=1; Path=/filesystem": None,
        "e=1": None,
        "f=1; Path": None,
        "__Host-g=1; Secure; Path=/": None,
    }
    gateway = serve(
        world,
        OPEN + ANY + "x-apim-rewrite-cookie-paths: true",
        {"b": OPEN + ANY},
        api={"backends": [{"url": url(world.backend.port) + "/files"}]},
    )
    path = say("", *("Set-Cookie:" + cookie for cookie in rows)).removeprefix("/files")
    assert call(gateway, "/a" + path).headers.get_all("Set-Cookie") == [
        outside or cookie for cookie, outside in rows.items()
    ]
    assert call(gateway, "/b" + path).headers.get_all("Set-Cookie") == list(rows)
    return gateway


@pytest.mark.story
def a_backend_that_is_told_the_base_path_can_use_it_in_cookies(world, _):
    """The APIs at /a and /files send X-Forwarded-Prefix, and the one at /b does not. The backend of /files has a longer path."""

    def telling(prefix):
        return (
            OPEN
            + f"x-apim-headers: {{request: {{set: {{x-forwarded-prefix: {prefix}}}}}}}\npaths: {{/**: {{get: {{}}}}, {prefix}: {{get: {{}}}}}}\n"
        )

    api = {"rewriteCookiePaths": True, "apiPolicies": [{"name": "company", "defaults": {"errors": "problem"}}]}
    with running(
        serve(
            world,
            OPEN + ANY,
            {"files": telling("/files")},
            api={**api, "backends": [{"url": url(world.backend.port) + "/files/special"}]},
        )
    ) as gateway:
        path = say("", "Set-Cookie:id=1; Path=/files/special/cart").replace("/special", "", 1)
        assert call(gateway, path).headers["Set-Cookie"] == "id=1; Path=/files/cart"

    gateway = serve(
        world, telling("/a"), {"b": OPEN + ANY}, api={**api, "backends": [{"url": url(world.backend.port)}]}
    )
    rows = [
        ("/a", "/a", "/a"),
        ("/a", "/a/", "/a/"),
        ("/a", "/a/cart", "/a/cart"),
        ("/a", "/admin", "/a/admin"),
        ("/a", "/A", "/a/A"),
        ("/a", "/", "/a"),
        ("/b", "/b/cart", "/b/b/cart"),
    ]
    for protocol, (base, sent, expected) in itertools.product(("--http1.1", "--http2"), rows):
        status, headers = head_of(gateway, protocol, base + say("", f"Set-Cookie:id=1; Path={sent}"))
        assert (status, headers["Set-Cookie"]) == (200, f"id=1; Path={expected}"), (protocol, base, sent)
    return gateway


# ---- lists in claims ----


@pytest.mark.story
def an_element_of_a_claim_selects_a_backend(world, _):
    with running(Backend()) as canary:
        gateway = serve(
            world,
            STAFF + ANY,
            api={
                "headers": {"request": {"fromClaims": {"X-Groups": "realm.groups"}}},
                "backends": [
                    {"url": url(world.backend.port)},
                    {"url": url(canary.port), "when": {"header": "X-Groups", "value": "beta"}},
                ],
            },
        )
        for groups, is_selected in 2 * [
            ("beta", True),
            (["staff", "beta"], True),
            ([{}, "x" * 8000, "beta"], True),
            ("beta,staff", False),
            (["betas"], False),
        ]:
            assert (
                echoed(gateway, "port", headers=bearer(world, "staff", realm={"groups": groups})) == canary.port
            ) == is_selected, groups
    return gateway


@pytest.mark.story
def a_list_in_a_claim_gets_the_highest_override_of_its_elements(world, _):
    text, policies = limited(
        user=daily(2, per={"claim": "groups"}, overrides=[{"value": "beta", "limit": 4}, {"value": "7", "limit": 1}])
    )
    gateway = serve(world, text, policies=policies)
    for groups, count in [(["beta", "staff"], 4), ([7, "beta"], 4), (["staff", 7], 1), ("staff,beta", 2)]:
        assert passed(gateway, "/a/user", 6, **bearer(world, "staff", groups=groups))[0] == count, groups
    return gateway


@pytest.mark.story
def the_cache_cuts_no_range_out_of_a_response_that_a_hook_reads(world, _):
    hook = 'x-apim-response-hook: "--! body\\nlocal body = response.body"\n'
    gateway = serve(world, OPEN + ANY + CACHED + hook, api={"headers": {"request": {"set": {"Range": "bytes=1-2"}}}})
    for is_cached in (False, True):
        response = call(gateway, "/a" + say("whole", "Cache-Control:max-age=3600", "Accept-Ranges:bytes"))
        assert (response.status, response.body, response.getheader("Age") is not None) == (200, b"whole", is_cached)
    return gateway

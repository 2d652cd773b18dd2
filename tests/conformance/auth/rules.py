"""security, sourceRanges and respond in a rule, and the locations of API keys under the API's Securities."""

import json
import os
import random

import pytest

from support.backend import Backend
from support.calls import bearer, call, expect, head_of
from support.compiled import compile_documents, curl
from support.consumers import consumer, consumers
from support.mcp_tools import failure, names, rpc
from support.shared import DEDICATED_AND_MEMBER, SharedPod, api, unlimited
from support.traffic import say, seen, url
from support.world import basic, running, users

OFFICE = {"allow": ["127.0.0.2/31"], "deny": ["127.0.0.3"]}
CLOSED = {"status": 503, "headers": {"Retry-After": "600"}, "body": '{"back": "$soon \xe9"}'}
PASSWORD = {"Authorization": basic("pay", "secret")}
KEY = "key-of-the-job"
ENVIRONMENT = {"GATEWAY_WORKERS": "1", "GATEWAY_CLIENT_BUDGET": "0"}


def denying(subject, file='{"type": "jwt"}'):
    return json.dumps(json.loads(file) | {"deny": [{"claim": "sub", "values": [subject]}]})


CREDENTIALS = {
    "staff": denying("leaver"),
    "admins": denying("intern"),
    "partner": users(("pay", "secret")),
    "jobs": denying("old", consumers(consumer("job", KEY))),
    "hooks": consumers(consumer("hook", "key-of-the-hook"), consumer("old", "old-key")),
}


def stage(world, **fields):
    """All JWT Securities trust one issuer, and have their names as audiences."""
    securities = [
        {
            "name": name,
            "type": "JWT",
            "issuers": [{"issuer": "login", "audience": name, "keys": [{"pem": world.tokens.pem}]}],
        }
        for name in ("staff", "admins", "auditors", "policy_company")
    ]
    securities += [{"name": "partner", "type": "basic"}] + [
        {"name": name, "type": "apikey", "consumers": True} for name in ("jobs", "hooks")
    ]
    return unlimited(**{name: value for name, value in ({"security": ["staff"]} | fields).items() if value}) | {
        "securities": securities
    }


def document(world, *plain_paths, paths=None, **root):
    operations = dict.fromkeys(plain_paths, {}) | (paths or {})
    return api(
        "/a",
        paths={path: {"get": operation} for path, operation in operations.items()},
        **{"x-wso2-production-endpoints": {"urls": [url(world.backend.port)]}},
        **root,
    )


def serve(world, openapi, is_member=False, **fields):
    conf = stage(world, **fields)
    if is_member:
        pod = SharedPod(world, **ENVIRONMENT)
        pod.add("a", openapi, conf, CREDENTIALS)
        return pod.gateway.start()
    gateway = world.gateway(compile_documents(world, {"a.json": json.dumps(openapi)}, conf=conf), **ENVIRONMENT)
    for name, text in CREDENTIALS.items():
        gateway.write_credentials(name, text)
    return gateway.start()


def token(world, audience="staff", sub="ann", **claims):
    return bearer(world, "login", aud=audience, sub=sub, **claims)


def rule(path, **settings):
    return {"match": f"GET {path}"} | settings


def expect_on_both_protocols(gateway, rows):
    expect(gateway, rows)
    for path, headers, status in rows:
        assert (
            head_of(gateway, "--http2", "/a" + path, *(f"-H{name}: {value}" for name, value in headers.items()))[0]
            == status
        ), path


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_rule_replaces_the_securities_and_keeps_the_other_guards(world, _, is_member):
    openapi = document(world, "/orders", "/hook", "/audit", paths={"/admin": {"security": [{"oauth": ["write"]}]}})
    gateway = serve(
        world,
        openapi,
        is_member,
        operations=[
            rule("/hook", security=["partner"]),
            rule("/admin", security=["admins"], claims={"role": ["boss"]}),
            rule("/audit", security=["auditors"]),
        ],
    )
    boss = {"scope": "write", "role": "boss"}
    expect(
        gateway,
        [
            ("/orders", token(world), 200),
            ("/orders", PASSWORD, 401),
            ("/hook", PASSWORD, 200),
            ("/hook", token(world), 401),
            ("/admin", token(world, "admins", **boss), 200),
            ("/admin", token(world, **boss), 401),
            ("/admin", token(world, "admins", scope="write"), 403),
            ("/admin", token(world, "admins", role="boss"), 403),
            ("/admin", token(world, "admins", "leaver", **boss), 403),
            ("/admin", token(world, "admins", "intern", **boss), 403),
            ("/audit", token(world, "auditors", "intern"), 200),
            ("/orders", token(world, sub="intern"), 200),
        ],
    )
    assert curl(gateway, "/a/hook", "--http2", "-u", "pay:secret")[0] == 200
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def the_deny_lists_of_the_api_apply_although_no_operation_accepts_its_securities(world, _, is_member):
    gateway = serve(
        world,
        document(world, "/x"),
        is_member,
        security=["staff", "jobs"],
        operations=[{"match": "*", "security": ["admins", "hooks"]}],
    )
    expect(
        gateway,
        [
            ("/x", token(world, "admins"), 200),
            ("/x", token(world, "admins", "leaver"), 403),
            ("/x", token(world), 401),
            ("/x", {"api_key": "key-of-the-hook"}, 200),
            ("/x", {"api_key": "old-key"}, 403),
            ("/x", {"api_key": KEY}, 401),
        ],
    )
    return gateway


@pytest.mark.story(
    variants=[
        ("an override replaces the security of a rule", False),
        ("a pinned default yields to the security of a rule", True),
    ]
)
def a_policy_meets_the_security_of_a_rule(world, _, is_pinned):
    policy = {"name": "p", "overrides": {"security": ["company"]}} | (
        {"pinnedDefault": "security"} if is_pinned else {}
    )
    gateway = serve(
        world,
        document(world, "/orders", "/hook"),
        security=None,
        apiPolicies=[policy],
        operations=[rule("/hook", security=["partner"])],
    )
    company = token(world, "policy_company")
    expect(
        gateway,
        [
            ("/orders", company, 200),
            ("/hook", company, 401 if is_pinned else 200),
            ("/hook", PASSWORD, 200 if is_pinned else 401),
        ],
    )
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def the_ranges_of_a_rule_and_those_of_a_policy_both_apply(world, _, is_member):
    gateway = serve(
        world,
        document(world, "/orders", "/admin", "/wide"),
        is_member,
        apiPolicies=[{"name": "p", "overrides": {"sourceRanges": {"allow": ["127.0.0.0/30"]}}}],
        operations=[rule("/admin", sourceRanges=OFFICE), rule("/wide", sourceRanges={"allow": ["127.0.0.0/8"]})],
    )
    for path, expected in {
        "/orders": [200, 200, 200, 403],
        "/admin": [403, 200, 403, 403],
        "/wide": [200, 200, 200, 403],
    }.items():
        for method in "GET", "HEAD":
            assert [
                call(gateway, "/a" + path, token(world), method, source=f"127.0.0.{n}").status for n in (1, 2, 3, 4)
            ] == expected, path
    assert curl(gateway, "/a/admin", "--http2", "-H", "X-Forwarded-For: 127.0.0.2") == (403, 900805)
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def admitted_callers_get_the_fixed_response(world, _, is_member):
    gateway = serve(
        world,
        document(world, "/orders", "/status", "/old", "/gone", "/page"),
        is_member,
        errors="problem",
        cors={"allowOrigins": ["https://shop.test"]},
        headers={"response": {"set": {"X-Team": "shop"}}},
        operations=[
            {"match": "*", "respond": CLOSED},
            rule("/status", respond={}),
            rule("/gone", respond={"status": 410, "body": "Gone"}),
            rule("/old", open=True, respond={"status": 308, "headers": {"Location": "/a/new"}}),
            rule("/page", respond={"status": 200, "headers": {"content-type": "text/html"}, "body": "<p>"}),
        ],
    )
    picky = token(world) | {"Accept": "image/png", "Prefer": "code=200", "Origin": "https://shop.test"}
    for path, expected in {
        "/orders": (503, ["application/json"], CLOSED["body"]),
        "/gone": (410, ["text/plain; charset=utf-8"], "Gone"),
        "/page": (200, ["text/html"], "<p>"),
        "/old": (308, None, ""),
    }.items():
        response = call(gateway, "/a" + path, picky)
        assert (response.status, response.headers.get_all("Content-Type"), response.body.decode()) == expected
        assert (response.headers["X-Team"], response.headers["Access-Control-Allow-Origin"]) == (
            "shop",
            "https://shop.test",
        )
    assert call(gateway, "/a/orders", picky, "HEAD").headers.get_all("Retry-After") == ["600"]
    assert call(gateway, "/a/old").headers["Location"] == "/a/new"
    assert curl(gateway, "/a/orders", "--http2", "-H", "Authorization: " + picky["Authorization"]) == (503, None)
    expect(gateway, [("/orders", {}, 401), ("/orders", token(world, sub="leaver"), 403), ("/status", picky, 200)])
    return gateway


@pytest.mark.story
def a_fixed_response_is_not_cached_and_opens_no_breaker(world, _):
    openapi = document(world, "/closed", "/open", **{"x-wso2-response-cache": {"enabled": True}})
    openapi["x-wso2-production-endpoints"]["advanceEndpointConfig"] = {"circuitBreaker": {"statusCodes": [503]}}
    gateway = serve(
        world,
        openapi,
        operations=[
            {"match": "*", "open": True},
            rule("/closed", respond={"status": 503, "headers": {"Cache-Control": "public, max-age=600"}}),
        ],
    )
    assert {
        (response.status, response.headers["Age"]) for response in (call(gateway, "/a/closed") for _ in range(40))
    } == {(503, None)}
    expect(gateway, [("/open", {}, 200)])
    return gateway


@pytest.mark.story
def the_settings_of_a_rule_come_and_go_in_place(world, _):
    pod, openapi = SharedPod(world, **ENVIRONMENT), document(world, "/x")
    pod.add("a", openapi, stage(world), CREDENTIALS)
    gateway = pod.gateway.start()
    pids = pod.pids()
    for settings, status in (
        ({"respond": CLOSED}, 503),
        ({"sourceRanges": OFFICE}, 403),
        ({"security": ["partner"]}, 401),
        ({"retries": 0}, 200),
    ):
        pod.add("a", openapi, stage(world, operations=[rule("/x", **settings)]), CREDENTIALS)
        expect(gateway, [("/x", token(world), status)])
    assert pod.pids() == pids
    return gateway


@pytest.mark.story(
    variants=[
        ("{name}: security", ({"security": ["partner"]}, 401)),
        ("{name}: ranges", ({"sourceRanges": OFFICE}, 403)),
        ("{name}: respond", ({"respond": CLOSED}, 503)),
    ]
)
def no_other_path_and_no_tool_bypasses_a_rule(world, _, variant):
    settings, status = variant
    openapi = document(
        world,
        "/by/{id}",
        "/same/{id}",
        "/same/export",
        paths={"/o/export": {"operationId": "export"}, "/o/{id}": {"operationId": "order"}},
    )
    gateway = serve(
        world,
        openapi,
        mcp={"enabled": True},
        operations=[
            rule("/by/{id}", backendPath="/o/{id}"),
            *(rule(path, **settings) for path in ("/o/export", "/same/{id}", "/same/export")),
        ],
    )
    ann = token(world)
    expect(
        gateway,
        [
            ("/o/7", ann, 200),
            ("/by/7", ann, 200),
            ("/o/export", ann, status),
            ("/same/EXPORT", ann, status),
            ("/o/EXPORT", ann, 400),
            ("/o/export.json", ann, 400),
            ("/by/export", ann, 400),
        ],
    )
    for value in "export", "EXPORT":
        assert "another path" in failure(gateway, "order", {"id": value}, ann)
    response = rpc(gateway, "tools/call", {"name": "export"}, ann)
    assert response.status == status or str(status) in failure(gateway, "export", {}, ann)
    assert {"export", "order"} & set(names(gateway, ann)) == (
        {"export", "order"} if "respond" in settings else {"order"}
    )
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_path_in_the_backends_of_a_rule_bypasses_no_other_rule(world, _, is_member):
    def below(prefix):
        return [{"url": url(world.backend.port) + prefix}]

    policy = {"name": "p", "overrides": {"mergeSlashes": True, "sourceRanges": {"allow": ["127.0.0.0/8"]}}}
    gateway = serve(
        world,
        document(world, "/{id}", "/o/export", "/f/*", "/admin/status"),
        is_member,
        apiPolicies=[policy],
        operations=[
            rule("/{id}", backends=below("/o")),
            rule("/o/export", security=["partner"]),
            rule("/admin/status", backends=below("/f"), sourceRanges=OFFICE),
        ],
    )
    ann = token(world)
    expect_on_both_protocols(
        gateway,
        [
            ("/7", ann, 200),
            ("/o/export", ann, 401),
            ("/o/export", PASSWORD, 200),
            ("/export", ann, 400),
            ("//export", ann, 400),
            ("/f/a", ann, 200),
            ("/admin/status", ann, 403),
            ("/f/admin/status", ann, 400),
            ("/f/admin//status", ann, 400),
        ],
    )
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_path_in_the_endpoint_of_an_operation_bypasses_no_guard(world, _, is_member):
    def own(backend):
        return {"x-wso2-production-endpoints": {"urls": [backend]}}

    with running(Backend()) as elsewhere:
        openapi = document(
            world,
            "/o/export",
            "/f/*",
            paths={
                "/{id}": own(url(world.backend.port) + "/o"),
                "/admin/status": own(url(world.backend.port) + "/f") | {"x-apim-scopes": ["admin"]},
                "/o/far/export": {"x-apim-hidden": True},
                "/far/{id}": own(url(elsewhere.port) + "/o"),
            },
        )
        gateway = serve(
            world,
            openapi,
            is_member,
            security=None,
            apiPolicies=[{"name": "p", "overrides": {"security": ["company"]}}],
            operations=[rule("/o/export", sourceRanges=OFFICE)],
        )
        ann = token(world, "policy_company")
        expect_on_both_protocols(
            gateway,
            [
                ("/7", ann, 200),
                ("/o/export", ann, 403),
                ("/export", ann, 400),
                ("/far/export", ann, 200),
                ("/f/a", ann, 200),
                ("/admin/status", ann, 403),
                ("/f/admin/status", ann, 400),
            ],
        )
    return gateway


@pytest.mark.story
def a_guarded_catch_all_closes_no_wildcard_below_another_path(world, _):
    public = {"servers": [{"url": url(world.backend.port) + "/public"}], "x-wso2-disable-security": True}
    spanning = {"parameters": [{"name": "p", "in": "path", "required": True, "x-apim-multi-segment": True}]}
    gateway = serve(
        world,
        document(world, "/*", "/img/*", "/public/css/private", paths={"/css/*": public, "/js/{p}": public | spanning}),
        operations=[rule("/img/*", open=True, backends=public["servers"])],
    )
    expect(
        gateway,
        [
            ("/x", {}, 401),
            ("/css/a/b", {}, 200),
            ("/js/a/b", {}, 200),
            ("/img/a/b", {}, 200),
            ("/css/private", {}, 400),
        ],
    )
    return gateway


@pytest.mark.story(
    variants=[
        ("{name}: security", ({"security": ["partner"]}, {"security": ["staff"]}, 401)),
        ("{name}: ranges", ({"sourceRanges": OFFICE}, {"sourceRanges": {"allow": ["0.0.0.0/0"]}}, 403)),
        ("{name}: respond", ({"respond": CLOSED}, {"respond": {}}, 503)),
    ]
)
def a_wildcard_or_an_alias_gets_past_a_rule_only_with_its_own_setting(world, _, variant):
    guard, exception, status = variant
    pod, ann = SharedPod(world, **ENVIRONMENT), token(world)
    gateway = pod.gateway.start()
    for other, settings, path in (
        ("/f/*", {"retries": 0}, "/f/a/b"),
        ("/alias/{id}", {"backendPath": "/f/{id}"}, "/alias/a"),
    ):
        openapi = document(world, "/f/{name}", other)
        rules = [rule("/f/{name}", **guard), rule(other, **settings)]
        pod.add("a", openapi, stage(world, operations=[*rules, rule(other, **guard)]), CREDENTIALS)
        expect_on_both_protocols(gateway, [("/f/a", ann, status), (path, ann, status)])
        # The operator refuses such an edit, so this stands for a revision from before an upgrade.
        pod.add("a", openapi, stage(world, operations=rules), CREDENTIALS)
        expect_on_both_protocols(gateway, [("/f/a", ann, status), (path, ann, 403)])
        pod.add("a", openapi, stage(world, operations=[*rules, rule(other, **exception)]), CREDENTIALS)
        expect_on_both_protocols(gateway, [("/f/a", ann, status), (path, ann, 200)])
    return gateway


@pytest.mark.story
def an_address_sees_only_the_tools_that_it_may_call(world, _):
    openapi = document(world, paths={"/admin": {"operationId": "admin"}, "/feed": {"operationId": "feed"}})
    gateway = serve(
        world,
        openapi,
        mcp={"enabled": True},
        operations=[rule("/admin", sourceRanges=OFFICE), rule("/feed", open=True)],
    )
    assert names(gateway) == ["feed"]
    gateway.stop()
    gateway = serve(world, openapi, mcp={"enabled": True}, operations=[{"match": "*", "sourceRanges": OFFICE}])
    assert rpc(gateway, "tools/list").status == 403
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_rule_for_a_prefix_guards_the_operations_and_routes_below_it(world, _, is_member):
    with running(Backend()) as web:
        elsewhere = [{"url": url(web.port)}]
        routes = [{"path": "/admin/ui/*", "backends": elsewhere}, {"path": "/site/*", "backends": elsewhere}]
        openapi = document(world, "/admin", "/admin/users/{id}", "/administrators", "/orders")
        gateway = serve(
            world,
            openapi,
            is_member,
            routes=routes,
            operations=[{"match": "/admin/*", "scopes": ["manage"]}],
            apiPolicies=[{"name": "company", "defaults": {"timeoutSeconds": 5}}],
        )
        user, manager = token(world), token(world, scope="manage")
        below, beside = (
            ("/admin", "/admin/users/7", "/admin/ui", "/admin/ui/a/b"),
            ("/administrators", "/orders", "/site/admin"),
        )
        expect_on_both_protocols(
            gateway,
            [(path, user, 403) for path in below]
            + [(path, manager, 200) for path in below]
            + [(path, user, 200) for path in beside]
            + [("/admin/other", manager, 404)],
        )
    return gateway


# ---- the locations of API keys ----

SCHEMES = {
    name: {"type": "apiKey", "in": place, "name": key}
    for name, place, key in [
        ("Key", "header", "X-API-Key"),
        ("Signature", "header", "X-Signature"),
        ("Query", "query", "key"),
        ("Cookie", "cookie", "Session"),
        ("Bearer", "header", "Authorization"),
    ]
}


def needs(*schemes):
    return {"security": [dict.fromkeys(schemes, [])]}


def call_with_key(gateway, path, scheme):
    place, name = SCHEMES[scheme]["in"], SCHEMES[scheme]["name"]
    if place == "query":
        return call(gateway, f"/a{path}?{name}={KEY}")
    return call(gateway, "/a" + path, {name: KEY} if place == "header" else {"Cookie": f"{name}={KEY}"})


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def an_operation_accepts_keys_in_its_declared_location_and_in_the_default_header(world, _, is_member):
    paths = {"/" + name: needs(name) for name in SCHEMES} | {"/signed": needs("Signature", "Key"), "/plain": {}}
    gateway = serve(
        world,
        document(world, paths=paths, components={"securitySchemes": SCHEMES}),
        is_member,
        security=["staff", "jobs"],
        cors={"allowOrigins": ["*"]},
        operations=[rule("/Signature", open=True)],
    )
    for own in "Key", "Query", "Cookie":
        assert [scheme for scheme in SCHEMES if call_with_key(gateway, "/" + own, scheme).status == 200] == [own]
        for response in (
            call_with_key(gateway, "/" + own, own),
            call(gateway, "/a/" + own, {"api_key": KEY, "X-API-Key": "other"}),
        ):
            assert response.status == 200 and KEY.encode() not in response.body
    assert ("x-signature", "abc") in seen(call(gateway, "/a/signed", {"X-API-Key": KEY, "X-Signature": "abc"}))
    assert json.loads(call(gateway, "/a/Key?key=colour", {"X-API-Key": KEY}).body)["target"] == "/Key?key=colour"
    expired = token(world, exp=1)
    assert call(gateway, "/a/Bearer", expired).body == call(gateway, "/a/plain", expired).body
    preflight = {
        "Origin": "https://shop.test",
        "Access-Control-Request-Method": "GET",
        "Access-Control-Request-Headers": "x-api-key, api_key",
    }
    allowed = call(gateway, "/a/Key", preflight, "OPTIONS").headers["Access-Control-Allow-Headers"]
    assert "x-api-key" in allowed and "api_key" in allowed
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_header_that_accompanies_a_token_reaches_the_backend(world, _, is_member):
    schemes = SCHEMES | {
        "Tenant": {"type": "apiKey", "in": "header", "name": "X-Tenant-Id"},
        "Token": {"type": "http", "scheme": "bearer"},
    }
    paths = {
        "/old": needs("Bearer", "Tenant"),
        "/plain": {},
        "/feed": needs("Token", "Tenant"),
        "/both": {"security": [{"Token": [], "Tenant": []}, {"Key": [], "Tenant": []}]},
    }
    gateway = serve(
        world,
        document(world, paths=paths, components={"securitySchemes": schemes}),
        is_member,
        security=["staff", "jobs"],
        operations=[rule("/feed", open=True, identifyCallers=True)],
    )
    tenant = {"X-Tenant-Id": "7"}
    for path in paths:
        keys = [] if path == "/old" else [{"api_key": KEY}, {"X-API-Key": KEY}]
        for credentials in token(world), *keys:
            assert ("x-tenant-id", "7") in seen(call(gateway, "/a" + path, credentials | tenant)), (path, credentials)
    expect(gateway, [("/feed", tenant, 200), ("/both", {"X-Tenant-Id": KEY}, 401)])
    return gateway


@pytest.mark.story
def a_key_in_either_header_keeps_a_response_out_of_the_cache(world, _):
    openapi = document(
        world,
        "/files/*",
        paths={"/x": needs("Key")},
        components={"securitySchemes": SCHEMES},
        **{"x-wso2-response-cache": {"enabled": True}},
    )
    gateway = serve(world, openapi, security=["jobs"], operations=[rule("/files/*", open=True)])
    for header, is_shared in ("X-API-Key", False), ("api_key", False), ("X-Other", True):
        path = "/a" + say(header, "Cache-Control: max-age=600")
        call(gateway, path, {header: KEY})
        assert ("Age" in call(gateway, path).headers) == is_shared, header
    return gateway


@pytest.mark.story
def a_rule_takes_keys_where_its_operation_declares_them(world, _):
    openapi = document(
        world,
        paths={"/orders": needs("jobs"), "/hook": needs("Signature")},
        components={"securitySchemes": {"jobs": SCHEMES["Key"], "Signature": SCHEMES["Signature"]}},
    )
    gateway = serve(world, openapi, security=None, operations=[rule("/hook", security=["hooks", "jobs"])])
    expect(
        gateway,
        [
            ("/orders", {"X-API-Key": KEY}, 200),
            ("/orders", {"api_key": KEY}, 401),
            ("/hook", {"X-Signature": "key-of-the-hook"}, 200),
            ("/hook", {"X-Signature": KEY}, 200),
            ("/hook", {"X-Signature": "old-key"}, 403),
        ],
    )
    return gateway


@pytest.mark.story
def new_operations_with_further_schemes_lock_out_no_consumer(world, _):
    draw = random.Random(os.environ.get("SEED", "1"))
    pod = SharedPod(world, **ENVIRONMENT)
    gateway = pod.gateway.start()
    for _round in range(8):
        first, *further = schemes = draw.sample(sorted(SCHEMES), draw.randint(2, 4))
        old = {f"/old{i}": draw.choice([{}, needs(first), needs("oauth"), needs("oauth", first)]) for i in range(3)}
        new = {f"/new{i}": needs(draw.choice(further)) for i in range(draw.randint(0, 5))}
        rules = [
            rule(path, **draw.choice([{"open": True}, {"open": False}, {"hidden": True}, {"security": ["hooks"]}]))
            for path in new
        ]
        openapi = document(
            world, paths=old | new, components={"securitySchemes": {name: SCHEMES[name] for name in schemes}}
        )
        pod.add("a", openapi, stage(world, security=["jobs"], operations=rules), CREDENTIALS)
        for path in old:
            assert (
                call_with_key(gateway, path, first).status,
                call(gateway, "/a" + path, {"api_key": KEY}).status,
            ) == (200, 200), (path, openapi, rules)
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def listed_securities_keep_the_distinctions_of_the_document(world, _, is_member):
    schemes = {name: {"type": "apiKey", "in": "header", "name": f"X-{name}"} for name in ("jobs", "hooks")}
    schemes["bearer"] = {"type": "http", "scheme": "bearer"}
    entries = {"/user": ["bearer"], "/job": ["jobs"], "/both": ["jobs", "bearer"], "/keys": ["jobs", "hooks"]}
    paths = {path: {"security": [{name: [] for name in names}]} for path, names in entries.items()}
    openapi = document(world, "/any", paths=paths, components={"securitySchemes": schemes})
    gateway = serve(world, openapi, is_member, security=["staff", "jobs", "hooks", "partner"])
    user, job, hook = token(world), {"X-jobs": KEY}, {"X-hooks": "key-of-the-hook"}
    admitted = {"/user": [user], "/job": [job], "/both": [], "/keys": [], "/any": [user, job, hook, PASSWORD]}
    rows = [
        (path, caller, 200 if caller in callers else 401)
        for path, callers in admitted.items()
        for caller in (user, job, hook, PASSWORD)
    ]
    expect_on_both_protocols(gateway, [*rows, ("/both", user | job, 200), ("/keys", job | hook, 200)])
    return gateway

"""signIn, and what forward authentication does with scripts, other sites, last slashes and a second service."""

import itertools
import json

import pytest

from support import mcp_tools
from support.authorization import Service
from support.calls import OPEN, bearer, call
from support.compiled import curl
from support.portal import API, Portal
from support.shared import SharedPod, api
from support.traffic import ANY, SECURED, daily, seen, serve, url
from support.world import free_port, running, wait

FORWARD = {
    "protocol": "forward",
    "headers": ["Cookie"],
    "responseHeaders": ["X-User", "X-Groups"],
    "signInUrl": "https://login.test/start",
}
REQUIRED = {"match": "*", "signIn": True}
HEALTH = {"match": "GET /ping", "open": True, "signIn": False}
PATHS = "paths: {/ping: {get: {operationId: ping}}, /x: {get: {operationId: show}, post: {}}}\n"
WEBSOCKET = {
    "Connection": "Upgrade",
    "Upgrade": "websocket",
    "Sec-WebSocket-Version": "13",
    "Sec-WebSocket-Key": "AAAAAAAAAAAAAAAAAAAAAA==",
}
FORGED = {"X-User": "root", "x_groups": "admin"}
BOTH_FORMS = [("{name}, with signIn", REQUIRED), ("{name}, with open", {"match": "*", "open": True})]


def identity(response):
    return {name: value for name, value in seen(response) if name[2:] in ("user", "groups")}


def statuses(gateway, path, headers, method="GET"):
    """Returns the set of statuses over HTTP/1.1 and, unless the call is an upgrade, HTTP/2."""
    options = [part for name, value in headers.items() for part in ("-H", f"{name}: {value}")]
    versions = ["--http1.1"] if "Upgrade" in headers else ["--http1.1", "--http2"]
    return {curl(gateway, path, version, "-X", method, *options)[0] for version in versions}


@pytest.mark.story
def a_sign_in_replaces_credentials_and_single_operations_skip_it(world, _):
    with running(Service()) as service:
        rules = [REQUIRED, HEALTH, {"match": "POST /x", "signIn": False}]
        text = service.extension(**FORWARD) + SECURED + PATHS + "x-apim-headers: {request: {fromClaims: {X-User: iss}}}"
        gateway = serve(world, text, {"none": OPEN + PATHS}, api={"operations": rules})
        assert identity(call(gateway, "/a/ping", FORGED)) == {} and call(gateway, "/a/x", method="POST").status == 401
        assert identity(call(gateway, "/a/x", FORGED | bearer(world, "staff"), "POST")) == {"x-user": "staff"}
        assert not service.inputs and "authorization_ms" not in gateway.logged("/a/ping", 1)[0]
        service.headers = [("X-User", "ann")]
        assert identity(call(gateway, "/a/x", FORGED)) == {"x-user": "ann"}
        service.status = 401
        assert statuses(gateway, "/a/x", bearer(world, "staff")) == {302}
        assert statuses(gateway, "/none/x", bearer(world, "default-security-jwt")) == {403}
        assert gateway.logged("/none/x", 1)[0]["reason"] == "no sign-in service"
    return gateway


@pytest.mark.story
def a_member_refuses_all_calls_once_the_policy_with_its_sign_in_is_deleted(world, _):
    with running(Service()) as service:
        pod, fields = SharedPod(world), {"operations": [REQUIRED]}
        document = api("/a", paths={"/x": {"get": {}}})
        policy = {"name": "company", "openOperations": [], "defaults": {"authorization": service.setting(**FORWARD)}}
        pod.add("a", document, {"version": 7, "api": fields | {"apiPolicies": [policy]}})
        gateway = pod.gateway.start()
        assert call(gateway, "/a/x").status == 200
        pod.add("a", document, {"version": 7, "api": fields})
        assert call(gateway, "/a/x", FORGED).status == 403
    return gateway


@pytest.mark.story
def a_block_refuses_an_api_that_has_only_a_sign_in(world, _):
    with running(Service(), Portal(free_port())) as (service, portal):
        environment = API | {"PORTAL_LIVE_URL": url(portal.server_address[1]) + "/gateway/live"}
        gateway = serve(
            world, service.extension(**FORWARD) + PATHS, environment=environment, api={"operations": [REQUIRED, HEALTH]}
        )
        wait("a call", lambda: call(gateway, "/a/x").status == 200)
        portal.lines = ["api:online/store blocked"]
        wait("the block", lambda: curl(gateway, "/a/x") == (401, 900907))
        assert call(gateway, "/a/ping").status == 200
    return gateway


@pytest.mark.story
def another_site_cannot_act_with_a_sign_in(world, _):
    cookie, other = {"Cookie": "s=1", "Host": "shop.test"}, {"Origin": "https://other.test"}
    with running(Service()) as service:
        cors = {"allowOrigins": ["https://app.test"], "allowCredentials": True}
        gateway = serve(world, service.extension(**FORWARD) + PATHS, api={"operations": [REQUIRED], "cors": cors})
        for method, headers, status in [
            ("POST", cookie, 200),
            ("POST", cookie | {"Origin": "https://shop.test"}, 200),
            ("POST", cookie | {"Origin": "https://app.test"}, 200),
            ("POST", cookie | other, 401),
            ("POST", cookie | {"Origin": "null"}, 401),
            ("POST", cookie | {"Sec-Fetch-Site": "same-site"}, 401),
            ("POST", other | {"Authorization": "Basic YTpi"}, 401),
            ("POST", other | {"Authorization": "Bearer t"}, 200),
            ("GET", cookie | {"Sec-Fetch-Site": "cross-site", "Referer": "https://login.test/"}, 200),
            ("GET", cookie | WEBSOCKET | other, 401),
            ("GET", cookie | WEBSOCKET | {"Origin": "https://shop.test"}, 200),
        ]:
            assert statuses(gateway, "/a/x", headers, method) == {status}, (method, headers)
    return gateway


@pytest.mark.story
def the_list_of_tools_needs_the_sign_in(world, _):
    messages = [
        ("tools/list", None),
        *(
            ("tools/call", {"name": name, "arguments": arguments})
            for name, arguments in (("show", {}), ("show", {"wrong": 1}))
        ),
    ]
    with running(Service(), Service()) as (service, opa):
        fields = {
            "operations": [REQUIRED, {"match": "ping", "signIn": False}],
            "mcp": {"enabled": True},
            "headers": {"request": {"fromClaims": {"X-Sub": "sub"}}},
            "apiPolicies": [{"name": "p", "overrides": {"authorization": opa.setting()}}],
        }
        setting = service.extension(**FORWARD | {"headers": ["Cookie", "Authorization", "X-Sub"]})
        gateway = serve(world, setting + SECURED + PATHS, {"none": PATHS}, api=fields)

        def tools(headers):
            return [
                tool["name"] for tool in mcp_tools.rpc(gateway, "tools/list", headers=headers).json["result"]["tools"]
            ]

        assert tools({"Cookie": "s=1"}) == ["show"] and not opa.inputs
        assert [(got["x-forwarded-uri"], got["cookie"]) for got in service.inputs] == [("/a/mcp", "s=1")]
        for service.status, message in itertools.product((200, 401), messages):
            assert mcp_tools.rpc(gateway, *message).status == service.status, message
        assert tools(bearer(world, "staff")) == ["ping"]
        assert mcp_tools.rpc(gateway, "tools/list", path="/none/mcp").status in (401, 403)
    return gateway


@pytest.mark.story
def the_default_limit_of_a_sign_in_counts_by_user_or_else_by_address(world, _):
    def status(user, source):
        service.headers = [("X-User", user), ("X-Groups", source)]
        return call(gateway, "/a/x", {"X-User": str(len(service.inputs))}, source=source).status

    with running(Service()) as service:
        gateway = serve(
            world,
            service.extension(**FORWARD) + PATHS,
            api={"operations": [REQUIRED]},
            policies={"subscriptionPolicies": [{"Unauthenticated": daily(1)}]},
        )
        assert [status("ann", "127.0.0.1"), status("bob", "127.0.0.1"), status("ann", "127.0.0.2")] == [200, 200, 429]
        assert [status("", "127.0.0.1"), status("", "127.0.0.2"), status("", "127.0.0.1")] == [200, 200, 429]
    return gateway


@pytest.mark.story(variants=BOTH_FORMS)
def only_a_navigation_is_sent_to_the_sign_in(world, _, rule):
    page = {"Accept": "text/html,application/xml;q=0.9,*/*;q=0.8", "Sec-Fetch-Mode": "navigate"}
    with running(Service()) as service:
        gateway = serve(world, service.extension(**FORWARD) + PATHS, api={"operations": [rule]})
        service.status = 401
        for method, headers, status in [
            ("GET", page, 302),
            ("GET", {"Accept": "*/*"}, 302),
            ("POST", page, 401),
            ("GET", WEBSOCKET, 401),
            ("GET", page | {"Sec-Fetch-Mode": "cors"}, 401),
            ("GET", {"Accept": "application/json, */*"}, 401),
        ]:
            assert statuses(gateway, "/a/x", headers, method) == {status}, (method, headers)
        service.status, service.headers = 303, [("Location", "/login")]
        script = {"accept": "application/json", "x-requested-with": "XMLHttpRequest"}
        assert statuses(gateway, "/a/x", script, "POST") == {303} and script.items() <= service.inputs[-1].items()
    return gateway


@pytest.mark.story(variants=BOTH_FORMS)
def the_sign_in_service_gets_one_spelling_of_each_path(world, _, rule):
    examples = {
        "/": "/a/",
        "/pay": "/a/pay",
        "/list/": "/a/list/",
        "/u/{id}/k:v": "/a/u/7/k:v",
        "/files/*": "/a/files/",
    }
    paths = {path: {"get": {}} for path in examples} | {"/pay/": {"post": {}}}
    with running(Service()) as service:
        gateway = serve(world, service.extension(**FORWARD) + f"paths: {json.dumps(paths)}", api={"operations": [rule]})
        for path in examples.values():
            bare = path.rstrip("/")
            escaped = [f"{bare[:i]}%{ord(c):02x}{bare[i + 1 :]}" for i, c in enumerate(bare)]
            for stem, end in itertools.product(
                [bare, bare.upper(), *escaped], ["", "/", "//", "/.", ";x", "%2F", ".json"]
            ):
                if call(gateway, stem + end + "?q=/").status == 200:
                    assert service.inputs.pop()["x-forwarded-uri"] == path + "?q=/", stem + end
            assert call(gateway, bare).status == call(gateway, bare + "/").status == 200
        service.status = 401
        assert call(gateway, "/a/list").getheader("Location").endswith("%2Fa%2Flist")
    return gateway


@pytest.mark.story(variants=BOTH_FORMS)
def an_override_and_the_sign_in_of_a_team_must_both_admit(world, _, rule):
    with running(Service(), Service()) as (company, team):
        overrides = {
            "authorization": company.setting(protocol="forward", responseHeaders=["X-User"]),
            "headers": {"request": {"remove": ["Y-User"]}},
        }
        own = team.extension(**FORWARD | {"responseHeaders": ["X-User", "X-Groups", "Y-User"]})
        gateway = serve(
            world, own + ANY, api={"operations": [rule], "apiPolicies": [{"name": "p", "overrides": overrides}]}
        )
        for company.status, team.status in itertools.product((500, 403, 200), repeat=2):
            assert statuses(gateway, "/a/x", {}, "POST") == {200 if company.status == team.status == 200 else 403}
        company.headers = [("X-User", "ann"), ("Set-Cookie", "a=1")]
        team.headers = [("X-User", "root"), ("Y-User", "root"), ("X-Groups", "hr"), ("Set-Cookie", "b=2")]
        response = call(gateway, "/a/x", FORGED | {"Cookie": "s=1"})
        assert (
            identity(response) == {"x-user": "ann", "x-groups": "hr"} and response.getheader("Set-Cookie") == "a=1, b=2"
        )
        assert company.inputs[-1]["cookie"] == team.inputs[-1]["cookie"] == "s=1"
    return gateway


@pytest.mark.story(variants=[(f"{{name}}, with {protocol}", protocol) for protocol in ("forward", "opa")])
def sign_in_false_never_skips_the_service_of_a_policy(world, _, protocol):
    with running(Service(), Service()) as (company, team):
        policy = {"name": "p", "overrides": {"authorization": company.setting(protocol=protocol)}}
        gateway = serve(
            world,
            team.extension(**FORWARD) + PATHS,
            {"plain": PATHS},
            api={"operations": [REQUIRED, HEALTH], "apiPolicies": [policy]},
        )
        team.status = 403
        assert identity(call(gateway, "/a/ping", FORGED)) == {} and call(gateway, "/a/x").status == 403
        company.status = 403
        assert call(gateway, "/a/ping").status == call(gateway, "/plain/ping").status == 403
    return gateway

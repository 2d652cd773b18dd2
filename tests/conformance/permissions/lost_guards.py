"""Each way to lose a guard refuses an edit. If an earlier release has accepted it, the gateway refuses those calls."""

from dataclasses import dataclass, field

import pytest

from support.pod import Pod
from support.route_lists import STUB, jwt_securities
from support.staff_routes import OPEN, expect, route, staff, stage

OFFICE = {"allow": ["192.0.2.0/24"]}
ELSEWHERE = [{"url": "http://127.0.0.1:1"}]
BOSS = {"role": ["boss"]}
BEARER = {"type": "http", "scheme": "bearer"}


@dataclass
class Fault:
    error: str
    refused: dict  # the statuses of the doubtful calls
    routes: tuple = ()
    rules: tuple = ()
    paths: dict = field(default_factory=dict)  # of the document, beside "/ok"
    names_securities: bool = True


def get(**members):
    return {"get": {name.replace("_", "-"): value for name, value in members.items()}}


FAULTS = {
    "another backend": Fault(
        "or make it an exception with claims: {}",
        {"GET /a/b/x": 403},
        [route("/a/*", claims=BOSS), route("/a/b/*", backends=ELSEWHERE)],
    ),
    "a route below the faulty one": Fault(
        'lacks the scope "admin"',
        {"GET /a/b/x": 403, "GET /a/b/c/x": 403},
        [route("/a/*", scopes=["admin"]), route("/a/b/*"), route("/a/b/c/*")],
    ),
    "a route below two faulty ones": Fault(
        'lacks the scope "admin"',
        {"GET /a/b/c/d/x": 403},
        [
            route("/a/*", scopes=["admin"]),
            route("/a/b/*", claims={"sub": ["ann"]}),
            route("/a/b/c/*"),
            route("/a/b/c/d/*", claims={"sub": ["ann"]}),
        ],
    ),
    "a removed header": Fault(
        'lacks the rule for the request header "X-User"',
        {"GET /a/b/x": 403},
        [route("/a/*", headers={"request": {"remove": ["X-User"]}}), route("/a/b/*")],
    ),
    "a header that is set instead of removed": Fault(
        'lacks the rule for the request header "X-User"',
        {"GET /a/b/x": 403},
        [
            route("/a/*", headers={"request": {"remove": ["X-User"]}}),
            route("/a/b/*", headers={"request": {"set": {"X-Team": "shop"}}}),
        ],
    ),
    "a range that is denied instead of allowed": Fault(
        "lacks the source ranges",
        {"GET /a/b/x": 403},
        [route("/a/*", sourceRanges=OFFICE), route("/a/b/*", sourceRanges={"deny": ["198.51.100.0/24"]})],
    ),
    "a claim beside another": Fault(
        'lacks the claim "role"',
        {"GET /a/b/x": 403},
        [route("/a/*", claims=BOSS), route("/a/b/*", claims={"sub": ["ann"]})],
    ),
    "a narrower rule with another claim": Fault(
        '"role" would not apply',
        {"GET /a": 403, "HEAD /a": 403},
        rules=[
            {"match": "/a/*", "claims": BOSS},
            {"match": "GET /a", "claims": {"sub": ["ann"]}},
        ],
        paths={"/a": get() | {"head": {}}},
    ),
    "a route below a hidden one": Fault(
        'lacks the scope "admin"',
        {"GET /a/b/c/x": 403},
        [route("/a/*", scopes=["admin"]), route("/a/b/*", hidden=True), route("/a/b/c/*", hidden=False)],
    ),
    "a backendPath to a scope": Fault(
        'lacks the scope "admin" of GET /a',
        {"GET /b": 403},
        rules=[{"match": "GET /b", "backendPath": "/a"}],
        paths={"/a": get(security=[{"staff": ["admin"]}]), "/b": get()},
    ),
    "a client certificate": Fault(
        "nothing verifies it", {"GET /a": 403}, paths={"/a": get(security=[{"staff": [], "certificate": []}])}
    ),
    "an operation with its own scope": Fault(
        'add scopes: ["read","shop"] to a rule with match: "GET /a/x" in spec.operations, '
        'or make it an exception with scopes: ["read"]',
        {"GET /a/x": 403},
        [route("/a/*", undocumented=True, scopes=["shop"])],
        paths={"/a/x": get(security=[{"staff": ["read"]}])},
    ),
    **{
        f"{name} before a wider rule": Fault(
            f"{name}: would not apply, because the wider rule",
            {"GET /a": 403, "GET /b": 200},
            rules=[{"match": "GET /a", name: guard}, {"match": "*", name: other}],
            paths={"/a": get(), "/b": get()},
        )
        for name, guard, other in (
            ("security", ["admins"], ["staff"]),
            ("hidden", True, False),
            ("respond", {"status": 410}, {}),
        )
    },
    "replaced claims": Fault(
        '"role" would not apply',
        {"GET /a": 403, "GET /b": 200},
        rules=[{"match": "GET /a", "claims": BOSS}, {"match": "*", "claims": {"sub": ["ann"]}}],
        paths={"/a": get(), "/b": get()},
    ),
    "a parameter beside a prefix": Fault(
        'add the route {path: "/admin/{id}"',
        {"GET /admin/7": 400, "GET /ADMIN/7": 400, "GET /books/7": 200},
        [route("/admin/settings/*"), route("/{kind}/{id}", "GET")],
        [{"match": "/admin/*", "sourceRanges": OFFICE}],
    ),
    "an optional prefix below a wildcard": Fault(
        "does not apply to the calls below it",
        {"GET /a/admin/x": 400, "GET /a/x": 200},
        rules=[{"match": "/a/admin/*", "optional": True, "scopes": ["admin"]}],
        paths={"/a/*": get()},
    ),
    "an alias": Fault(
        'or make it an exception with scopes: [], backendPath: "/b/*"',
        {"GET /b/x": 403},
        [route("/a/*", scopes=["admin"], backendPath="/b/*"), route("/b/*")],
    ),
    "omitted paths": Fault(
        "that the document omits",
        {"GET /site/actuator": 403},
        [route("/site/*", backendPath="/*", **OPEN)],
        paths={"/a": get()},
    ),
    "a pattern in a route": Fault(
        "not as a regular expression",
        {"GET /api/tools/x": 400},
        [route("/api/*"), route("/api/(staff|tools)/*", sourceRanges=OFFICE)],
    ),
    "a pattern in a rule": Fault(
        "not as a regular expression",
        {"GET /v1/x": 400, "GET /v1/y": 200},
        [route("/v1/*")],
        [{"match": "/v[0-9]/x/*", "optional": True, "sourceRanges": OFFICE}],
    ),
    "a wildcard beside a parameter": Fault(
        'lacks the scope "admin" of GET /f/{name}',
        {"GET /f/a/b": 403},
        paths={"/f/{name}": get(x_apim_scopes=["admin"]), "/f/*": get(operationId="rest")},
    ),
    "a misspelt extension": Fault(
        "did you mean x-apim-scopes?", {"GET /a": 403}, paths={"/a": get(x_apim_scope=["admin"])}
    ),
    "misspelt security": Fault("write security", {"GET /a": 403}, paths={"/a": get(securty=[{"staff": ["admin"]}])}),
    "misplaced security": Fault(
        "is ignored here", {"GET /a": 403}, paths={"/a": get() | {"security": [{"admins": []}]}}
    ),
    "misplaced ranges": Fault("is ignored here", {"GET /a": 403}, paths={"/a": get(x_apim_source_ranges=OFFICE)}),
    "x-auth-type": Fault(
        "None opens the operation",
        {"GET /a": 403, "GET /exported": 200},
        paths={
            "/a": get(security=[{"staff": []}], x_auth_type="None"),
            "/exported": get(security=[{"default": []}], x_auth_type="None"),
        },
    ),
    "x-scope": Fault(
        '"admin" would be ignored',
        {"GET /a": 403, "GET /exported": 200},
        paths={
            "/a": get(security=[{"staff": ["admin"]}], x_scope="read"),
            "/exported": get(security=[{"default": ["admin"]}], x_scope="read"),
        },
    ),
    "two schemes in one header": Fault(
        "uses the same header",
        {"GET /a": 403},
        paths={"/a": get(security=[{"staff": [], "admins": []}])},
        names_securities=False,
    ),
}


@pytest.mark.story(variants=[(f"{{name}}: {name}", fault) for name, fault in FAULTS.items()])
def a_lost_guard_refuses_an_edit_and_otherwise_its_calls(world, _, fault):
    conf = stage(world, *fault.routes, operations=fault.rules) | {
        "securities": jwt_securities(world, "staff", "admins")
    }
    document = STUB
    if fault.paths:
        document = STUB | {
            "x-apim-stub": False,
            "security": [{"staff": []}],
            "components": {
                "securitySchemes": {"staff": BEARER, "admins": BEARER, "certificate": {"type": "mutualTLS"}}
            },
            "paths": {"/ok": get()} | fault.paths,
        }
    else:
        conf["api"]["routes"] += (route("/ok", "GET"),)
    if not fault.names_securities:
        del conf["api"]["security"]
    pod = Pod(world, document, conf, GATEWAY_WORKERS="1")
    assert fault.error in pod.edit_errors()
    gateway = pod.gateway.start()
    expect(gateway, {"GET /ok": 200} | fault.refused, staff(world, scope="read"))
    return gateway

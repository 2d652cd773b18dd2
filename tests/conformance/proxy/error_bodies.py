"""errorBody gives the gateway's own errors the API's shape."""

import json
import subprocess

import pytest

from support.calls import call
from support.edits import OPEN
from support.mcp_tools import rpc
from support.shared import DEDICATED_AND_MEMBER, api, serve_either
from support.traffic import ANY, contract, say, url
from support.world import free_port

FIXED = [None, True, 12345678901234567890, "5 $", {}]
TEMPLATE = json.dumps(
    {"error": {"message": "$detail", "all": ["$status", "$code", "$title"]}, "id": "$requestId", "fixed": FIXED}
)


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def an_error_body_has_the_values_of_problem_details(world, _, is_member):
    dead = OPEN | {"x-wso2-production-endpoints": {"urls": [url(free_port())]}}
    document = api(
        "/a",
        paths={"/closed": {"get": {}}, "/dead": {"get": dead}, "/files/*": {"get": OPEN}},
        **{"x-wso2-production-endpoints": {"urls": [url(world.backend.port)]}},
    )
    control = serve_either(world, False, document, {"api": {"errors": "problem"}})
    gateway = serve_either(world, is_member, document, {"api": {"errorBody": TEMPLATE, "mcp": {"enabled": True}}})
    for method, path, status in (
        ("GET", "/a/closed", 401),
        ("GET", '/a/"$status', 404),
        ("PUT", "/a/closed", 405),
        ("GET", "/a/files/a%2Fb", 400),
        ("GET", "/a/dead", 502),
    ):
        expected, response = (call(g, path, {"X-Request-ID": "r-1"}, method) for g in (control, gateway))
        problem, body = json.loads(expected.body), json.loads(response.body)
        assert (response.status, response.headers["Content-Type"]) == (status, "application/json")
        assert body["error"] == {"message": problem["detail"], "all": [status, problem["code"], problem["title"]]}
        assert body["fixed"] == FIXED and body["id"] and response.headers["X-Request-ID"] == body["id"]
        assert response.headers["WWW-Authenticate"] == expected.headers["WWW-Authenticate"]
        over_http2 = subprocess.check_output(
            ["curl", "-sk", "--http2", "-X", method, f"https://127.0.0.1:{gateway.https}{path}"]
        )
        assert json.loads(over_http2)["error"] == body["error"]
    assert call(gateway, "/a" + say("mine", status=409)).body == b"mine"
    assert rpc(gateway, "tools/list").json["jsonrpc"] == "2.0"
    return gateway


@pytest.mark.story
def the_strongest_source_chooses_between_errors_and_an_error_body(world, _):
    own, company, problem = {"errorBody": "[1]"}, {"errorBody": "[2]"}, {"errors": "problem"}
    for fields, policy, expected in (
        ({}, {"defaults": company}, "[2]"),
        (own, {"defaults": company}, "[1]"),
        (own, {"defaults": problem}, "[1]"),
        (problem, {"defaults": company}, None),
        (own, {"overrides": company}, "[2]"),
        (own, {"overrides": problem}, None),
        (own, {"overrides": problem, "report": True}, "[1]"),
    ):
        compiled = json.loads(contract(world, ANY, api=fields | {"apiPolicies": [{"name": "company"} | policy]}))
        assert compiled["apis"][0].get("errorBody") == expected, (fields, policy)


@pytest.mark.story
def an_invalid_error_body_is_refused_with_its_remedy(world, _):
    for template, remedy in (
        ('["$detial"]', "unknown placeholder"),
        ('["Error: $detail"]', "as a whole string"),
        ("[$status]", "in quotes"),
        ({"error": "$detail"}, "JSON in a string"),
        (json.dumps(["$detail"] * 17), "more than 16"),
        (json.dumps("x" * 2047), "shorten it to 2048"),
    ):
        with pytest.raises(AssertionError, match=f"spec.errorBody.*{remedy}"):
            contract(world, ANY, api={"errorBody": template})

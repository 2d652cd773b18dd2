"""With mergeSlashes, a path with repeated slashes is treated exactly like the path without them."""

import json
import os
import random
import re

import pytest

from support.authorization import Service
from support.calls import call, head_of
from support.edits import OPEN
from support.mcp_tools import failure
from support.shared import SharedPod, api, serve_either, statuses, unlimited
from support.traffic import ANY, serve
from support.world import running

SEED = int(os.environ.get("SEED") or 1)
PATHS = {
    "/*": {"get": OPEN},
    "/x/closed": {"get": {}},
    "/x/hidden": {"get": {"x-apim-hidden": True}},
    "/n/{n}": {"get": OPEN | {"parameters": [{"name": "n", "in": "path", "schema": {"type": "integer"}}]}},
    "/mine/{id}": {"get": OPEN | {"x-apim-backend-path": "/x/{id}"}},
}
STATUSES = {
    "/": 200,
    "/y/z/": 200,
    "/y/a%2F%2Fb": 200,
    "/x/closed": 401,
    "/x/CLOSED": 400,
    "/x/%63losed": 401,
    "/x/%2Fclosed": 400,
    "/x/hidden": 404,
    "/n/%37": 200,
    "/n/x": 400,
    "/mine/7": 200,
    "/mine/closed": 400,
    "/y/../x": 400,
}


@pytest.mark.story(
    variants=[("{name}", False, {}), ("{name} for a member with a sign-in", True, {"protocol": "forward"})]
)
def guards_services_hooks_and_the_backend_see_merged_slashes(world, _, is_member, protocol):
    def outcome(path):
        service.inputs.clear()
        response = call(gateway, path + "?next=//x", {"X-Request-ID": "same"})
        echo = json.loads(response.body) if response.status == 200 else {}
        assert not echo or echo["target"].endswith("?next=//x")
        return response.status, echo.get("target"), echo.get("headers"), list(service.inputs)

    chance = random.Random(SEED)
    document = api("/a/v1", paths=PATHS, **{"x-apim-request-hook": 'request.headers["X-Path"] = request.path'})
    with running(Service()) as service:
        policy = {"name": "company", "overrides": {"mergeSlashes": True, "authorization": service.setting(**protocol)}}
        conf = unlimited(apiPolicies=[policy], encodedSlashes=True, validation={"requests": "enforce"})
        gateway = serve_either(world, is_member, document, conf)
        for path, status in STATUSES.items():
            expected = outcome("/a/v1" + path)
            assert expected[0] == status and (status != 200 or len(expected[3]) == 1), path
            for _ in range(4):
                spelling = "/a/v1" + re.sub("/", lambda _: "/" * chance.randint(1, 3), path)
                assert outcome(spelling) == expected, (SEED, spelling)
            assert head_of(gateway, "--http2", "/a/v1" + path.replace("/", "//"))[0] == status, path
        assert statuses(gateway, "//a/v1/x", "/a//v1/x") == [404 if is_member else 200] * 2
    return gateway


@pytest.mark.story
def merged_slashes_lead_to_no_other_document_and_no_other_tool(world, _):
    tool = {
        "get": OPEN
        | {"operationId": "parts", "parameters": [{"name": "id", "in": "path", "schema": {"type": "string"}}]}
    }
    paths = {"/o/{id}/parts": tool, "/o/parts": {"get": OPEN}}
    gateway = serve(
        world, f"x-apim-merge-slashes: true\nx-apim-mcp: {{enabled: true}}\npaths: {json.dumps(paths)}", {"b": ANY}
    )
    assert statuses(gateway, "/a/o//parts", "/b/x", "/b//x", "//b/x") == [200, 401, 404, 404]
    assert "id" in failure(gateway, "parts", {"id": ""})
    return gateway


@pytest.mark.story
def merged_slashes_apply_in_place(world, _):
    pod = SharedPod(world, GATEWAY_WORKERS="1")
    gateway = pod.gateway.start()
    for merges in (True, False, True):
        pod.add("a", api("/a"), unlimited(mergeSlashes=merges))
        assert statuses(gateway, "/a//open") == [200 if merges else 404]
    return gateway

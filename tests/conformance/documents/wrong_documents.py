"""Documents as real applications have them: paths with slashes, wrong media types, malformed schemas, large and endless bodies."""

import contextlib
import http.client
import http.server
import json
import re
import subprocess
import tempfile
import threading
from pathlib import Path

import pytest

from support.calls import OPEN, call
from support.learning import learn, send, served
from support.mcp_tools import MCP, failure, rpc, serve, token, use
from support.world import PATIENCE, wait

COUNT = {"type": "object", "properties": {"n": {"type": "integer"}}}
FILES = (
    MCP
    + """x-apim-encoded-slashes: true
x-apim-validation: {requests: enforce}
paths:
  /files/{p}:
    parameters: [&p {name: p, in: path, required: true, x-apim-multi-segment: true, schema: {type: string, maxLength: 20}}]
    get: {operationId: read, security: [staff: [read]]}
    put: {security: &write [staff: [write]], requestBody: {content: {application/json: {schema: {type: object}}}}}
  /files/{p}/versions/{n}: {get: {security: *write, parameters: [*p, {name: n, in: path, required: true, schema: {type: integer}}]}}
  /files/{p}:undo: {get: {security: *write, parameters: [*p]}}
  /files/{p}/info: {get: {x-wso2-disable-security: true, parameters: [*p]}}
  /files/{p}/lock: {get: {security: *write}}
  /files/{id}/owner: {get: {security: *write}}
  /files/admin/keys: {get: {security: *write}}
  /files/private/{p}: {get: {x-apim-hidden: true, parameters: [*p]}}
  /files/readme: {get: {x-wso2-disable-security: true}}
  /{x}/{y}/{z}: {get: {security: *write}}
x-apim-removed: ["GET /files/gone/{rest}"]
"""
)


@pytest.mark.story
def a_parameter_with_several_segments_keeps_its_guards_and_those_of_its_neighbours(world, _):
    gateway, reader, writer = (
        serve(world, FILES),
        token(world, "read"),
        token(world) | {"Content-Type": "application/json"},
    )
    for caller, status, paths in (
        (reader, 200, "a d/a d/e/a.txt d/ admin/other d/a/owner d/versions"),
        (reader, 403, "d/a/versions/1 d/a:undo d/a%3Aundo a/lock admin/keys %61dmin/keys"),
        (reader, 404, "private/a private/d/a d//a"),
        (
            reader,
            400,
            "d/a/Versions/1 d/a/versions%2F1 d/a:UNDO d/a/lock a/Owner Admin/keys admin/keys/ admin/keys.json admin%2Fkeys admin;x/keys "
            "d/../admin/keys Private/d/a gone/d/a a/long/path/with/many/parts",
        ),
        (writer, 200, "d/a/versions/1"),
        (writer, 400, "d/a/versions/x"),
        ({}, 200, "readme d/a/info"),
        ({}, 401, "d/a"),
        ({}, 400, "d/a/Info readme/ d/a/info/ d/a%2Finfo/versions%2F1"),
    ):
        for path in paths.split():
            assert call(gateway, "/a/files/" + path, caller).status == status, (path, status)
    assert [
        call(gateway, "/a/files/d/a", who, "PUT", body).status
        for who, body in ((reader, "{}"), (writer, "1"), (writer, "{}"))
    ] == [403, 400, 200]
    assert json.loads(call(gateway, "/a/files/d/a%3Aundo", writer).body)["target"] == "/files/d/a:undo"
    assert use(gateway, "read", {"p": "d e/a.txt"}, reader)["structuredContent"]["target"] == "/files/d%20e/a.txt"
    for path in ("d/../a", "/a", "admin/keys", "d/a/Versions/1"):
        assert "another path" in failure(gateway, "read", {"p": path}, reader)
    return gateway


@pytest.mark.story
def the_body_of_a_tool_has_a_type(world, _):
    ref = "{$ref: '#/components/schemas/Tree'}"
    cases = [
        (ref, "object"),
        (f"{{allOf: [{ref}]}}", "object"),
        (f"{{anyOf: [{ref}, {{type: 'null'}}]}}", "object"),
        ("{items: {}}", "array"),
        ("{allOf: [{type: integer}]}", "integer"),
        (f"{{oneOf: [{ref}, {{enum: [all]}}]}}", ["string", "object"]),
    ]
    paths = "".join(
        f"  /t{i}: {{post: {{x-apim-tool: {{enabled: true}}, requestBody: {{content: {{application/json: {{schema: {schema}}}}}}}}}}}\n"
        for i, (schema, _) in enumerate(cases)
    )
    gateway = serve(
        world, f"{OPEN}{MCP}components: {{schemas: {{Tree: {{properties: {{next: {ref}}}}}}}}}\npaths:\n{paths}"
    )
    tools = rpc(gateway, "tools/list").json["result"]["tools"]
    assert [tool["inputSchema"]["properties"]["body"].get("type") for tool in tools] == [kind for _, kind in cases]
    return gateway


class Application(http.server.BaseHTTPRequestHandler):
    RESPONSES = {
        "/error": (422, b'{"n":"no"}'),
        "/large": (200, b"{}" + b" " * 1_100_000),
        "/huge": (200, b"{}" + b" " * 9_000_000),
        "/lines": (200, b"{}\n{}\n"),
    }

    def do_POST(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        status, body = self.RESPONSES.get(self.path, (200, b"{}"))
        self.send_response(status)
        self.send_header("Content-Type", "application/x-ndjson" if self.path == "/lines" else "application/json")
        self.end_headers()
        self.wfile.write(body)
        if self.path == "/watch":
            self.rfile.read()

    do_GET = do_POST

    def log_message(self, *_):
        pass


class Api:
    """A folder with one document, in front of an Application."""

    def __init__(self, world, port, root):
        self.world, self.folder = world, Path(tempfile.mkdtemp(dir=world.folder))
        self.spec, self.overlays = {"basePath": "/a", "backends": [{"url": f"http://127.0.0.1:{port}"}]}, []
        (self.folder / "openapi.json").write_text(
            json.dumps({"info": {"title": "A", "version": "1"}, "x-wso2-disable-security": True} | root)
        )

    def served(self, mode):
        return served(self.world, self.folder, self.spec, mode, self.overlays)

    def check(self):
        return subprocess.run(
            [self.world.build / "bin/toolkit", "check", self.folder], capture_output=True, text=True, check=False
        ).stderr

    def accept_all(self):
        """Does what the comments of learn say, and returns its output."""
        text = learn(self.world, self.folder, "learned")
        overlay, _, rules = text.partition("## Not for this file")
        (self.folder / "learned.yaml").write_text(re.sub("(?m)^#", "", overlay))
        self.spec["operations"] = [json.loads(rule) for rule in re.findall("(?m)^#- (.*)", rules)]
        self.overlays = ["learned"]
        return text


@contextlib.contextmanager
def api_of(world, paths, **root):
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Application) as backend:
        threading.Thread(target=backend.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield Api(
                world,
                backend.server_port,
                ({} if "swagger" in root else {"openapi": "3.0.3"}) | root | {"paths": paths},
            )
        finally:
            backend.shutdown()


def content(schema, kind="application/json"):
    return {"content": {kind: {"schema": schema}}}


def post(schema=COUNT, **more):
    return {"post": {"requestBody": content(schema), "responses": {"default": content(schema)}} | more}


def statuses(gateway, calls):
    return [send(gateway.http, "POST", "/a" + path, *rest)[0] for path, *rest in calls]


@pytest.mark.story
def a_tool_returns_lines_of_json_as_text(world, _):
    forms = {"content": {"application/json": {"schema": COUNT}, "application/x-ndjson": {"schema": COUNT}}}
    with (
        api_of(world, {"/lines": {"get": {"responses": {"200": forms}}}}, **{"x-apim-mcp": {"enabled": True}}) as api,
        api.served("enforce") as gateway,
    ):
        assert use(gateway, "get_lines")["content"][0]["text"] == "{}\n{}\n"


@pytest.mark.story
def a_tool_does_not_advise_to_repeat_a_call_with_an_invalid_response(world, _):
    with (
        api_of(
            world, {"/error": {"get": {"responses": {"422": content(COUNT)}}}}, **{"x-apim-mcp": {"enabled": True}}
        ) as api,
        api.served("enforce") as gateway,
    ):
        assert "Do not repeat" in failure(gateway, "get_error")


@pytest.mark.story
def report_serves_malformed_schemas_and_checks_the_others(world, _):
    loop, missing = {"$ref": "#/components/schemas/Loop0"}, {"$ref": "#/components/missing"}
    paths = {
        f"/{i}": item
        for i, item in enumerate(
            [
                post({"type": "array", "items": None}),
                post({"pattern": "("}),
                post(loop),
                post(missing),
                post(requestBody=missing),
                post(requestBody=content({}, "json")),
                post(requestBody={"content": [1]}),
                post(responses={"200": missing}),
                post(responses={str(status): content({}) for status in range(200, 310)}),
            ]
        )
    }
    loops = {f"Loop{i}": {"allOf": [{"$ref": f"#/components/schemas/Loop{i}"}]} for i in range(30)}
    for more, warning in (
        ({}, "so it is ignored"),
        ({"/all": post({"anyOf": list(loops.values())})}, "report checks nothing"),
    ):
        with api_of(world, paths | more | {"/good": post()}, components={"schemas": loops}) as api:
            with api.served("report") as gateway:
                assert set(statuses(gateway, [(path, {"n": "x"}) for path in [*paths, "/good"]])) == {200}
            assert warning in api.check()
            assert more or re.search('"/a/good".*/n: must be', (api.folder / "access.log").read_text())


@pytest.mark.story
def a_schema_that_nothing_checks_gets_a_warning(world, _):
    plain = content(COUNT, "text/plain")
    with (
        api_of(
            world,
            {
                "/free": post(requestBody=plain),
                "/text": post(requestBody=content({"type": "string"}, "text/plain")),
                "/json": post(requestBody=plain, **{"x-apim-json-types": ["text/plain"]}),
            },
        ) as api,
        api.served("enforce") as gateway,
    ):
        assert re.findall(r"paths\.(/\w+).*is not checked for text/plain", api.check()) == ["/free"]
        assert statuses(gateway, [("/json", {"n": n}, "text/plain") for n in (1, "x")]) == [200, 400]


@pytest.mark.story
def learn_proposes_media_types(world, _):
    kinds = [
        "text/plain;charset=UTF-8",
        "application/x-www-form-urlencoded",
        "application/json",
        "text/csv; note=private",
    ]
    for item, root in (
        (post(), {}),
        ({"post": {"parameters": [{"name": "b", "in": "body", "schema": COUNT}]}}, {"swagger": "2.0"}),
    ):
        with api_of(world, {"/x": item}, **root) as api:
            with api.served("report") as gateway:
                statuses(gateway, [("/x", {"n": 1}, kind) for kind in kinds])
            assert "private" not in (api.folder / "access.log").read_text()
            assert "text/csv" in api.accept_all()
            with api.served("enforce") as gateway:
                assert statuses(gateway, [("/x", {"n": 1}, kind) for kind in [*kinds, "text/xml"]]) == [200] * 4 + [400]
                assert statuses(gateway, [("/x", {"n": "x"}, kind) for kind in kinds[:3]]) == [400] * 3


@pytest.mark.story
def learn_proposes_paths_with_their_ids_folded(world, _):
    paths = [f"/tasks/{i}" for i in range(120)] + [
        "/version",
        "/",
        "/v1.0/jobs/job-7/runs/0b9e3a52-6f0c-4d7e-9a41-5c2d8e7f1a63",
        "/blobs/sha256:" + "a1" * 32,
        "/indexes/films/search",
        "/indexes/books/search",
        "/indexes/films",
        "/files/d/a",
        "/files/d/e/a/lock",
        "/v2/library/alpine/tags",
        "/users/ann/repos",
        "/files/d%2Fa",
    ]
    known = {
        "/indexes/{uid}": {"get": {}},
        "/users/{name}": {"get": {}},
        "/files/{path}": post(parameters=[{"name": "path", "in": "path", "required": True}]),
        "/files/{path}/lock": {"post": {}},
        "/v2/{name}/tags": post(),
        "/debug": post(**{"x-apim-hidden": True}),
    }
    with api_of(world, known) as api:
        with api.served("report") as gateway:
            assert set(statuses(gateway, [(path, {}) for path in [*paths, "/debug"]])) == {400, 404, 405}
        text = api.accept_all()
        assert re.findall("calls?: (.*)", text) == [
            "the path had an encoded slash",
            "POST /tasks/{id}",
            "/files/{path} with several segments",
            "POST /indexes/{uid}/search",
            "/v2/{name} with several segments",
            "POST /",
            "POST /blobs/{id}",
            "POST /indexes/{uid}",
            "POST /users/{name}/repos",
            "POST /v1.0/jobs/{id}/runs/{id2}",
            "POST /version",
        ], text
        with api.served("enforce") as gateway:
            assert set(statuses(gateway, [(path, {}) for path in paths[119:]])) == {200}
            assert statuses(gateway, [("/files/d/a", 1), ("/files/d/a/lock", 1)]) == [400, 200]
        assert "warning" not in api.check(), api.check()


@pytest.mark.story
def learn_proposes_to_lift_a_keyword_and_learns_from_errors(world, _):
    schema = {
        "properties": {"code": {"type": "string", "pattern": "^a"}, "kind": {"const": "a"}, "id": {"readOnly": True}}
    }
    calls = [("/x", {"code": ""}), ("/x", {"code": "b", "kind": "b", "id": 1}), ("/error", {})]
    with api_of(
        world, {"/x": post(schema, parameters=[{"name": "X-Id", "in": "header", "required": True}]), "/error": post()}
    ) as api:
        with api.served("report") as gateway:
            statuses(gateway, calls)
        assert "1 call had a string in the response" in api.accept_all()
        with api.served("enforce") as gateway:
            assert statuses(gateway, [*calls, ("/x", {"code": 1})]) == [200, 200, 422, 400]


@pytest.mark.story
def learn_proposes_rules_for_large_bodies(world, _):
    calls = [("/x", {"text": "x" * 2_000_000}), ("/large", {}), ("/huge", {})]
    with api_of(world, {path: post() for path, _ in calls}) as api:
        with api.served("report") as gateway:
            statuses(gateway, calls)
        api.accept_all()
        assert api.spec["operations"] == [
            {"match": "POST /x", "maxBodySize": "8Mi"},
            {"match": "POST /huge", "validation": {"responses": "none"}},
            {"match": "POST /large", "maxBodySize": "8Mi"},
        ]
        with api.served("enforce") as gateway:
            assert statuses(gateway, calls) == [200] * 3


@pytest.mark.story
def learn_proposes_a_rule_for_an_endless_response(world, _):
    def watch(gateway):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)) as connection:
            connection.request("POST", "/a/watch")
            assert connection.getresponse().read(2) == b"{}"

    with api_of(world, {"/watch": post(), "/x": post()}) as api:
        with api.served("report") as gateway:
            watch(gateway)
            statuses(gateway, [("/x", {})])
            wait("the call's line", lambda: "/a/watch" in (api.folder / "access.log").read_text())
        api.accept_all()
        assert api.spec["operations"] == [{"match": "POST /watch", "validation": {"responses": "none"}}]
        with api.served("enforce") as gateway:
            watch(gateway)

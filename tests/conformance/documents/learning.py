"""From a wrong document to `enforce`: report, toolkit learn, apply."""

import http.client
import http.server
import json
import re
import tempfile
import threading
from pathlib import Path

import pytest

from support.learning import learn, send, served

FORGED = "x\u2028- {target: $.paths, remove: true}\n- {target: $.info, remove: true}"

# A query, and members that replace those of a valid body. The member with ... is left out.
ADMITTED = [
    ("n=1", members)
    for members in (
        {"due": None},
        {"due": ""},
        {"due": None, "owner": None},
        {"owner": {"id": "7"}},
        {"owner": {}},
        {"kind": ""},
        {"kind": None},
        {"name": ...},
        {"name": ""},
        {"seats": ""},
        {"tags": [None, None, 3]},
        {"meta": {"secret key": 1}},
        {"meta": {"b": None}},
        {"a/b%41'~": True},
        {"both": None},
        {"both": "x"},
        {"pet": {"type": "Cat", "lives": None}},
    )
] + [("", {}), ("n=", {})]
NOTED = [("n=1", {"seats": 10}), ("n=1", {FORGED: 1}), ("n=1", {"kind": "secret value"})]
FAILED = [("n=1&fail", {"name": None})]
NEVER_SENT = [
    ("n=1", members)
    for members in (
        {"due": "soon"},
        {"due": 1},
        {"boss": None},
        {"owner": {"id": True}},
        {"id": ...},
        {"seats": "x"},
        {"tags": [1.5]},
        {"meta": {"a": "x"}},
        {"both": 1},
        {"pet": {"type": "Cat", "lives": "x"}},
    )
] + [("n=x", {})]


class Lax(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(422 if "fail" in self.path else 200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(b"[null]")

    def log_message(self, *_):
        pass


def document(version):
    def ref(name):
        return {"$ref": ("#/definitions/" if version == "2.0" else "#/components/schemas/") + name}

    text, integer = {"type": "string"}, {"type": "integer"}
    schemas = {
        "User": {"type": "object", "required": ["id"], "properties": {"id": integer}},
        "Pet": {"type": "object", "discriminator": "type" if version == "2.0" else {"propertyName": "type"}},
        "Cat": {"allOf": [ref("Pet"), {"properties": {"lives": integer}}]},
        "Order": {
            "type": "object",
            "required": ["id", "name"],
            "additionalProperties": False,
            "properties": {
                "id": integer,
                "name": text | {"minLength": 1},
                "due": text | {"format": "date"},
                "owner": ref("User"),
                "boss": ref("User"),
                "kind": text | {"enum": ["a"]},
                "seats": integer | {"maximum": 9},
                "tags": {"type": "array", "items": text},
                "a/b%41'~": text,
                "meta": {"additionalProperties": {"oneOf": [integer, {"type": "number"}]}},
                "both": {"allOf": [ref("User")]},
                "pet": ref("Pet"),
            },
        },
    }
    n, body, result = (
        {"name": "n", "in": "query", "required": True},
        {"schema": ref("Order")},
        {"schema": {"items": ref("User")}},
    )
    if version == "2.0":
        root = {"swagger": version, "definitions": schemas}
        post = {"parameters": [n | integer, {"name": "b", "in": "body"} | body], "responses": {"200": result}}
    else:
        root = {"openapi": version, "components": {"schemas": schemas}}
        post = {
            "parameters": [n | {"schema": integer}],
            "requestBody": {"content": {"application/json": body}},
            "responses": {"2XX": {"content": {"application/json": result}}},
        }
    return root | {
        "info": {"title": "Orders", "version": "1"},
        "x-wso2-disable-security": True,
        "paths": {"/orders": {"post": post}},
    }


def orders_get(gateway, calls, status):
    for query, members in calls:
        body = {key: value for key, value in ({"id": 1, "name": "a"} | members).items() if value is not ...}
        found = send(gateway.http, "POST", f"/shop/orders?{query}", body)
        assert found[0] == status, (query, members, found)


def three_steps(world, version, spec):
    folder = world.folder / f"learning-{version}"
    folder.mkdir()
    (folder / "openapi.json").write_text(json.dumps(document(version)))
    with served(world, folder, spec, "report", []) as gateway:
        orders_get(gateway, ADMITTED + NOTED, 200)
        orders_get(gateway, FAILED, 422)
        assert send(gateway.http, "GET", "/shop/events")[0] == 404
    log = (folder / "access.log").read_text()
    assert "secret value" not in log
    overlay = learn(world, folder, "learned")
    assert overlay.isascii() and "secret" not in overlay, overlay
    for text in (
        "3 calls had null or an empty string in the request",
        "22 calls had null in the response",
        "not used: 1.",
        "#   1 call: GET /events",
        "#   1 call: the request violated maximum at $.",
        "violated additionalProperties",
    ):
        assert text in overlay, (text, overlay)
    with served(world, folder, spec, "enforce", ["learned"]) as gateway:
        orders_get(gateway, ADMITTED, 200)
        orders_get(gateway, NOTED + FAILED + NEVER_SENT, 400)
    assert "selects nothing" not in gateway.err_path.read_text()
    (folder / "access.log").write_text("nginx: started\n[pod/a] " + log.replace("\n", "\r\n[pod/a] "))
    assert "\n- " not in (again := learn(world, folder, "again")), again
    (folder / "learned.yaml").write_text(re.sub("(?m)^#", "", overlay))
    with served(world, folder, spec, "enforce", ["learned"]) as gateway:
        orders_get(gateway, ADMITTED + NOTED, 200)
        orders_get(gateway, FAILED + NEVER_SENT, 400)


@pytest.mark.story
def a_learned_overlay_admits_what_succeeded_and_nothing_else(world, _):
    with http.server.HTTPServer(("127.0.0.1", 0), Lax) as backend:
        threading.Thread(target=backend.serve_forever, daemon=True).start()
        try:
            for version in ("2.0", "3.0.3", "3.1.0"):
                three_steps(
                    world,
                    version,
                    {"basePath": "/shop", "backends": [{"url": f"http://127.0.0.1:{backend.server_port}"}]},
                )
        finally:
            backend.shutdown()


@pytest.mark.story
def a_violation_inside_an_alternative_is_learned_at_its_own_place(world, _):
    point = {"type": "object", "properties": {"id": {"type": "string", "format": "uuid"}, "name": {"type": "string"}}}
    schemas = {
        "Batch": {"allOf": [{"type": "object", "required": ["batch"]}]},
        "List": {"type": "object", "required": ["points"], "properties": {"points": {"type": "array", "items": point}}},
    }
    body = {
        "content": {
            "application/json": {"schema": {"anyOf": [{"$ref": f"#/components/schemas/{name}"} for name in schemas]}}
        }
    }
    folder = world.folder / "alternatives"
    folder.mkdir()
    (folder / "openapi.json").write_text(
        json.dumps(
            document("3.0.3")
            | {"components": {"schemas": schemas}, "paths": {"/points": {"post": {"requestBody": body}}}}
        )
    )
    spec = {"basePath": "/", "backends": [{"url": f"http://127.0.0.1:{world.backend.port}"}]}
    sent = [{"points": [{"id": "0" * 32}]}, {"points": [{"name": None}]}]

    def statuses(mode, overlays, bodies):
        with served(world, folder, spec, mode, overlays) as gateway:
            return [send(gateway.http, "POST", "/points", body)[0] for body in bodies]

    assert statuses("report", [], sent) == [200, 200]
    (folder / "learned.yaml").write_text(re.sub("(?m)^#", "", learn(world, folder, "learned")))
    assert statuses("enforce", ["learned"], [*sent, {"points": "nonsense"}, {}]) == [200, 200, 400, 400]
    assert statuses("report", ["learned"], [{}]) == [200]
    assert "drops the checks of all alternatives" in learn(world, folder, "unclear")


def parameters_learn(world, version, sent, refused, unlearned=(), is_bundled=False):
    """Learns from the queries in `sent` and `unlearned`, enables all suggestions, and returns the overlay. A body shares the parameters' schemas."""

    def ref(name):
        return {"$ref": f"#/components/schemas/{name}"}

    schemas = {
        "State": {"type": "string", "enum": ["new", "done"], "maxLength": 5},
        "States": {"type": "array", "items": ref("State")},
        "Ids": {"type": "array", "items": {"type": "integer", "maximum": 9}},
        "Alias": ref("State"),
        "Page": {
            "type": "object",
            "required": ["size"],
            "properties": {"size": {"type": "integer"}, "from": {"type": "integer"}},
        },
    }
    members = {
        "ids": ref("Ids"),
        "states": ref("States"),
        "state": {"allOf": [ref("Alias")]},
        "page": ref("Page"),
        "last": ref("State") | {"default": "new"},
    }
    post = {
        "parameters": [
            {"name": name, "in": "query", "schema": schema, "style": "deepObject" if name == "page" else "form"}
            for name, schema in members.items()
        ],
        "requestBody": {"content": {"application/json": {"schema": {"properties": members}}}},
    }
    root, bodies = (
        {"components": {"schemas": schemas}},
        [{"state": "other"}, {"ids": ["x"]}, {"ids": [10]}, {"page": {}}],
    )
    if is_bundled:  # A bundler writes a schema at its first use, and refers to that place.
        for i, (name, schema) in enumerate((("ids", "Ids"), ("state", "State"))):
            post["parameters"][2 * i]["schema"] = schemas[schema]
            members[name] = {"$ref": f"#/paths/~1runs/post/parameters/{2 * i}/schema"}
    if version == "2.0":
        lists = {"ids": schemas["Ids"], "states": {"type": "array", "items": schemas["State"]}}
        root, bodies, post = (
            {},
            [],
            {
                "parameters": [
                    {"name": name, "in": "query", "collectionFormat": "multi"} | s for name, s in lists.items()
                ]
            },
        )
    folder = Path(tempfile.mkdtemp(dir=world.folder))
    (folder / "openapi.json").write_text(json.dumps(document(version) | root | {"paths": {"/runs": {"post": post}}}))
    spec = {"basePath": "/", "backends": [{"url": f"http://127.0.0.1:{world.backend.port}"}]}

    def expect(status, queries, body=None):
        for query in queries:
            assert send(gateway.http, "POST", f"/runs?{query}", body)[0] == status, (version, query, body)

    with served(world, folder, spec, "report", []) as gateway:
        expect(200, [*sent, *unlearned])
    overlay = learn(world, folder, "learned")
    (folder / "learned.yaml").write_text(re.sub("(?m)^#", "", overlay))
    with served(world, folder, spec, "enforce", ["learned"]) as gateway:
        expect(200, sent)
        expect(400, refused)
        for body in bodies:
            expect(400, [""], body)
    assert "selects nothing" not in gateway.err_path.read_text()
    return overlay


@pytest.mark.story
def a_learned_list_with_commas_keeps_the_checks_of_its_items(world, _):
    for version in ("2.0", "3.1.0"):
        overlay = parameters_learn(
            world, version, ["ids=1,2", "states=new%2Cdone", "ids=3"], ["ids=x", "ids=1,10", "states=new,other"]
        )
        assert overlay.count("had a list with commas") == 2 and "#-" not in overlay, overlay


@pytest.mark.story
def learn_keeps_the_style_of_a_list_that_other_callers_repeat(world, _):
    for version in ("2.0", "3.1.0"):
        sent, commas = ["ids=1&ids=2", "states=new,done", "ids=3&ids=4"], ["ids=1,2"]
        overlay = parameters_learn(world, version, sent, [*commas, "ids=x", "states=new,other"], unlearned=commas)
        assert re.search(r"(?m)^##   1 call: .*'ids'.* had a list with commas, but 2 calls repeated it", overlay), (
            overlay
        )


@pytest.mark.story
def a_learned_parameter_loosens_no_schema_of_a_body(world, _):
    parameters_learn(
        world,
        "3.0.3",
        ["ids=x", "state=other", "last=other", "page[from]=1"],
        ["states=other", "state=longer", "page[from]=x"],
    )
    parameters_learn(
        world, "3.1.0", ["ids=1,10", "states=new,other", "last=other"], ["ids=1,x", "state=other", "states=longer"]
    )
    parameters_learn(world, "3.0.3", ["ids=x", "ids=10", "state=other"], ["state=longer"], is_bundled=True)

"""What generators write by default, and tools that agree with the validator."""

import json
import random
import urllib.parse

import pytest

from support.calls import OPEN
from support.learning import learn, send, served
from support.mcp_tools import MCP, failure, rpc, serve, use

TEXT, INTEGER = {"type": "string"}, {"type": "integer"}
SCALARS = [TEXT, INTEGER, {"type": "number"}, {"type": "boolean"}, TEXT | {"enum": ["1", "true"]}]
STYLES = {
    "path": ["simple", "label", "matrix"],
    "query": ["form", "spaceDelimited", "pipeDelimited", "deepObject"],
    "header": ["simple"],
    "cookie": ["form"],
}


def ref(name):
    return {"$ref": f"#/components/schemas/{name}"}


def content(schema):
    return {"content": {"application/json": {"schema": schema}}}


def pets(**parent):
    return {
        "schemas": {
            "Pet": {"type": "object", "discriminator": {"propertyName": "type"}} | parent,
            "Cat": {"allOf": [ref("Pet"), {"properties": {"lives": INTEGER}}]},
            "Dog": {"allOf": [ref("Pet"), {"required": ["name"]}]},
        }
    }


def tools_serve(world, validation, **members):
    text = "".join(f"{key}: {json.dumps(value)}\n" for key, value in members.items())
    gateway = serve(world, OPEN + MCP + text, {"validation": validation})
    return gateway, rpc(gateway, "tools/list").json["result"]["tools"]


@pytest.mark.story
def generators_defaults_are_served(world, _):
    page = {
        "name": "pageable",
        "in": "query",
        "required": True,
        "schema": {"type": "object", "properties": {"size": INTEGER}},
    }
    folder = world.folder / "generators"
    folder.mkdir()
    (folder / "openapi.json").write_text(
        json.dumps(
            {
                "openapi": "3.0.3",
                "info": {"title": "", "version": "0.0.0"},
                "x-wso2-disable-security": True,
                "components": pets(),
                "paths": {
                    "/pets": {
                        "get": {"parameters": [page]},
                        "post": {"requestBody": content({"oneOf": [ref("Cat"), ref("Dog")]})},
                    }
                },
            }
        )
    )
    with served(
        world,
        folder,
        {"basePath": "/zoo/v1", "backends": [{"url": f"http://127.0.0.1:{world.backend.port}"}]},
        "enforce",
        [],
    ) as gateway:
        assert [send(gateway.http, "GET", "/zoo/v1/pets" + query)[0] for query in ("", "?size=1", "?size=x")] == [
            200,
            200,
            400,
        ]
        for body, status in [
            ({"type": "Cat", "name": "a", "lives": 3}, 200),
            ({"type": "Cat", "name": "a", "lives": "x"}, 400),
            ({"type": "kitten"}, 200),
            ({"type": "kitten", "lives": "x"}, 400),
        ]:
            assert send(gateway.http, "POST", "/zoo/v1/pets", body)[0] == status, body
    assert '"api":"zoo-v1"' in (folder / "access.log").read_text()


@pytest.mark.story
def fastifys_wildcard_takes_any_rest(world, _):
    folder = world.folder / "fastify"
    folder.mkdir()
    wildcard = {"get": {"parameters": [{"name": "*", "in": "path", "required": True, "schema": TEXT}]}}
    (folder / "openapi.json").write_text(
        json.dumps(
            {
                "openapi": "3.0.3",
                "info": {"title": "f", "version": "1"},
                "paths": {"/files/{*}": wildcard, "/{*}": wildcard},
            }
        )
    )
    spec = {
        "basePath": "/f",
        "backends": [{"url": f"http://127.0.0.1:{world.backend.port}"}],
        "operations": [{"match": "*", "open": True}, {"match": "GET /{*}", "respond": {"status": 410}}],
    }
    with served(world, folder, spec, "enforce", []) as gateway:
        for path, status in {
            "/files/": 200,
            "/files/a.txt": 200,
            "/files/docs/a.txt": 200,
            "/other/a.txt": 410,
        }.items():
            assert send(gateway.http, "GET", "/f" + path)[0] == status, path


@pytest.mark.story(
    variants=[("{name} in Swagger 2", {"swagger": "2.0"}), ("{name} in OpenAPI 3.1", {"openapi": "3.1.0"})]
)
def an_enum_beside_items_applies_to_them_even_after_learning(world, _, version):
    colours, sizes = (
        {"type": "array", "items": TEXT, "enum": ["red", "blue"]},
        {"type": "array", "items": INTEGER, "enum": [1, 2]},
    )
    body = {"type": "object", "properties": {"colours": colours, "pair": {"type": "array", "enum": [[1, 2]]}}}
    if "swagger" in version:
        post = {
            "parameters": [
                {"name": "c", "in": "query", "collectionFormat": "multi"} | colours,
                {"name": "s", "in": "query", "collectionFormat": "multi"} | sizes,
                {"name": "body", "in": "body", "schema": body},
            ]
        }
    else:
        post = {
            "parameters": [
                {"name": "c", "in": "query", "schema": colours},
                {"name": "s", "in": "query", "schema": sizes},
            ],
            "requestBody": content(body),
        }
    folder = world.folder / ("enum-" + "".join(version))
    folder.mkdir()
    (folder / "openapi.json").write_text(
        json.dumps(
            version
            | {"info": {"title": "e", "version": "1"}, "x-wso2-disable-security": True, "paths": {"/x": {"post": post}}}
        )
    )
    spec = {"basePath": "/e", "backends": [{"url": f"http://127.0.0.1:{world.backend.port}"}]}
    rows = [
        ("?c=red", {}, 200),
        ("?c=red&c=blue&s=2", {}, 200),
        ("?c=pink", {}, 400),
        ("?c=red&c=pink", {}, 400),
        ("?s=3", {}, 400),
        ("", {"colours": ["blue"], "pair": [1, 2]}, 200),
        ("", {"colours": ["pink"]}, 400),
        ("", {"pair": [1]}, 400),
    ]
    for overlays, status_of_null in ([], 400), (["learned"], 200):
        with served(world, folder, spec, "enforce", overlays) as gateway:
            for query, sent, status in rows + [("", {"colours": None}, status_of_null)]:
                assert send(gateway.http, "POST", "/e/x" + query, sent)[0] == status, (overlays, query, sent)
        if not overlays:
            with served(world, folder, spec, "report", []) as gateway:
                for query, sent, _ in rows + [("", {"colours": None}, 200)]:
                    send(gateway.http, "POST", "/e/x" + query, sent)
            learn(world, folder, "learned")


@pytest.mark.story
def a_tool_offers_the_enum_of_a_list_for_its_items(world, _):
    colours = {"name": "c", "in": "query", "schema": {"type": "array", "items": TEXT, "enum": ["red", "blue"]}}
    gateway, [tool] = tools_serve(
        world, {"requests": "enforce"}, paths={"/x": {"get": {"operationId": "x", "parameters": [colours]}}}
    )
    assert tool["inputSchema"]["properties"]["c"] == {"type": "array", "items": TEXT | {"enum": ["red", "blue"]}}
    return gateway


def field_make(rng, name, place):
    style, scalar = rng.choice(STYLES[place]), rng.choice(SCALARS)
    shapes = [
        {"type": "array", "items": scalar},
        {"type": "object", "properties": {name + "a": scalar, name + "b": INTEGER}},
    ]
    if style == "label":  # its delimiter is the decimal point
        shapes = [{"type": "array", "items": INTEGER}]
    return {"style": style, "explode": rng.random() < 0.5}, rng.choice([*shapes, scalar])


def operation_make(rng):
    fields = {place: field_make(rng, place[0], place) for place in STYLES}
    encoding, member = field_make(rng, "f", "query")
    form = {
        "schema": {"type": "object", "properties": {"f": member, "g": field_make(rng, "g", "query")[1]}},
        "encoding": {"f": encoding},
    }
    return {
        "x-apim-tool": {"enabled": True},
        "requestBody": {"content": {"application/x-www-form-urlencoded": form}},
        "parameters": [
            {"name": place[0], "in": place, "required": True, "schema": schema} | style
            for place, (style, schema) in fields.items()
        ],
    }


def value_make(rng, schema):
    """Without empty lists, and without delimiters in items: no style can write those."""
    if schema["type"] == "object":
        return {name: value_make(rng, member) for name, member in schema["properties"].items()}
    if schema["type"] == "array":
        return [value_make(rng, schema["items"]) for _ in range(rng.randint(1, 3))]
    values = {
        "string": ["a", "7", "null", "a&b+%41?#"],
        "integer": [0, -3, 5.0, 1e17],
        "number": [0.5, 2, 1e-9],
        "boolean": [True, False],
    }
    return rng.choice(schema.get("enum") or values[schema["type"]])


@pytest.mark.story
def mcp_arguments_that_fit_the_schema_pass_the_validator(world, _):
    rng = random.Random(1)
    paths = {
        f"/t{i}/{{p}}" + rng.choice(["", "/"]): {"post": operation_make(rng) | {"operationId": f"t{i:02}"}}
        for i in range(80)
    }
    gateway, tools = tools_serve(world, {"requests": "enforce"}, paths=paths)
    for tool, path in list(zip(tools, paths, strict=True)) * 3:
        arguments = value_make(rng, tool["inputSchema"])
        result = use(gateway, tool["name"], arguments)
        assert "isError" not in result, (result, arguments, paths[path])
        assert urllib.parse.urlsplit(result["structuredContent"]["target"]).path.endswith("/") == path.endswith("/"), (
            result
        )
    assert "too large" in failure(gateway, tool["name"], arguments | {"body": {"g": [[]] * 20000}})
    return gateway


def cycle_check(root, schema, seen=()):
    if "$ref" in schema:
        assert schema["$ref"] not in seen, root
        cycle_check(root, root["$defs"][schema["$ref"].split("/")[-1]], (*seen, schema["$ref"]))
    for part in schema.get("allOf", []) + schema.get("anyOf", []):
        cycle_check(root, part, seen)


@pytest.mark.story
def mcp_schemas_assert_only_what_the_gateway_enforces(world, _):
    base = {
        "properties": {
            "id": INTEGER | {"readOnly": True, "description": "Its number"},
            "pin": TEXT | {"writeOnly": True},
            "tags": {"type": "array"},
        }
    }
    bodies = {"/a": {"allOf": [base, {"required": ["id", "pin"]}]}, "/b": ref("Pet")}
    paths = {
        path: {
            "post": {
                "x-apim-tool": {"enabled": True},
                "requestBody": content(body),
                "responses": {"200": content(body)},
            }
        }
        for path, body in bodies.items()
    }
    for mode in ("report", "enforce"):
        gateway, (user, pet) = tools_serve(
            world, {"responses": mode}, paths=paths, components=pets(oneOf=[ref("Cat"), ref("Dog")])
        )
        gateway.stop()
        assert user["inputSchema"]["properties"]["body"]["allOf"] == [
            {"properties": {"pin": TEXT, "tags": {"type": "array", "items": {}}}},
            {"required": ["pin"]},
        ]
        if mode == "report":
            assert user["outputSchema"] == {
                "type": "object",
                "allOf": [{"properties": {"id": {"description": "Its number"}, "tags": {}}}, {}],
            }
        else:
            assert user["outputSchema"]["allOf"][1] == {"required": ["id"]}
        cycle_check(pet["outputSchema"], pet["outputSchema"])
        assert "lives" in json.dumps(pet["outputSchema"])

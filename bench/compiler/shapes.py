"""OpenAPI documents that grow in one dimension each.

A shape takes a size and a word. The word is in the names that a release changes, so two words give two releases.
"""

from collections.abc import Callable
from typing import Any

Json = dict[str, Any]
STRING = {"type": "string"}
DISCRIMINATOR = {"discriminator": {"propertyName": "kind"}}


def ref(name: str, section: str = "schemas") -> Json:
    return {"$ref": f"#/components/{section}/{name}"}


def record(**properties: Json) -> Json:
    return {"type": "object", "required": list(properties), "properties": properties}


def body(schema: Json) -> Json:
    return {"description": "A body", "content": {"application/json": {"schema": schema}}}


def post(schema: Json) -> Json:
    return {"post": {"requestBody": body(schema), "responses": {"200": body(schema)}}}


def document(paths: Json, **components: Json) -> Json:
    return {
        "openapi": "3.1.0",
        "info": {"title": "growth", "version": "v1"},
        "servers": [{"url": "http://backend/api"}],
        "x-apim-validation": {"requests": "enforce", "responses": "enforce"},
        "paths": paths,
        "components": components,
    }


def one_operation(root: Json, schemas: Json | None = None) -> Json:
    return document({"/things": post(ref("Root"))}, schemas=(schemas or {}) | {"Root": root})


def operations(n: int, word: str) -> Json:
    return document(
        {f"/things{i}/{{id}}": post(ref(f"Thing{i}")) for i in range(n)},
        schemas={f"Thing{i}": record(**{"id": STRING, word: STRING}) for i in range(n)},
    )


def renamed_paths(n: int, word: str) -> Json:
    return document({f"/{word}{i}/{{id}}": post(STRING) for i in range(n)})


def paths_below_a_parameter(n: int, word: str) -> Json:
    return document({f"/{{tenant}}/{word}{i}": post(STRING) for i in range(n)})


def shared_components(n: int, word: str) -> Json:
    return document(
        {
            f"/things{i}": {
                "get": {"parameters": [ref(f"p{i}", "parameters")], "responses": {"200": ref(f"r{i}", "responses")}}
            }
            for i in range(n)
        },
        parameters={f"p{i}": {"name": word, "in": "query", "schema": STRING} for i in range(n)},
        responses={f"r{i}": body(STRING) for i in range(n)},
    )


def scopes(n: int, word: str) -> Json:
    flow = {"tokenUrl": "https://issuer/token", "scopes": {f"{word}{i}": "" for i in range(n)}}
    return document(
        {f"/things{i}": {"get": {"security": [{"oauth": [f"{word}{i}"]}]}} for i in range(n)},
        securitySchemes={"oauth": {"type": "oauth2", "flows": {"clientCredentials": flow}}},
    )


def backends(n: int, word: str) -> Json:
    return document({f"/things{i}": {"get": {"servers": [{"url": f"http://{word}{i}"}]}} for i in range(n)})


def parameters(n: int, word: str) -> Json:
    listed = [{"name": f"{word}{i}", "in": "query", "schema": STRING} for i in range(n // 10)]
    return document({f"/things{i}": {"get": {"parameters": listed}} for i in range(10)})


def tools(n: int, word: str) -> Json:
    paths = {
        f"/things{i}": {
            "get": {
                "operationId": f"{word}{i}",
                "summary": "Shows a thing",
                "responses": {"200": body(ref(f"Thing{i}"))},
            }
        }
        for i in range(n // 5)
    }
    return document(paths, schemas={f"Thing{i}": record(id=STRING) for i in range(n)}) | {
        "x-apim-mcp": {"enabled": True}
    }


def properties(n: int, word: str) -> Json:
    return one_operation(record(**{f"{word}{i}": STRING for i in range(2 * n)}))


def shared_enum(n: int, word: str) -> Json:
    return one_operation(
        record(**{f"p{i}": ref("Code") for i in range(n)}), {"Code": {"enum": [f"{word}{i}" for i in range(n)]}}
    )


def linked_schemas(n: int, word: str) -> Json:
    schemas = {
        f"S{i}": record(next=ref(f"S{(i + 1) % n}"), other=ref(f"S{i * 7919 % n}"), name={"const": word})
        for i in range(n)
    }
    return document({f"/things{i}": post(ref(f"S{i}")) for i in range(0, n, 10)}, schemas=schemas)


def listed_subtypes(n: int, word: str) -> Json:
    schemas = {f"S{i}": record(**{"kind": STRING, word: STRING}) for i in range(n)}
    return one_operation({"oneOf": [ref(name) for name in schemas]} | DISCRIMINATOR, schemas)


def inheriting_subtypes(n: int, word: str) -> Json:
    schemas = {f"S{i}": {"allOf": [ref("Root"), record(kind={"enum": [f"S{i}"]}, **{word: STRING})]} for i in range(n)}
    return one_operation(record(kind={"enum": list(schemas)}) | DISCRIMINATOR, schemas)


def subtypes_that_inherit_their_list(n: int, word: str) -> Json:
    schemas = {f"S{i}": {"allOf": [ref("Root")]} | record(**{word: STRING}) for i in range(n)}
    return one_operation({"oneOf": [ref(name) for name in schemas]} | record(kind=STRING) | DISCRIMINATOR, schemas)


def many_discriminators(n: int, word: str) -> Json:
    parents = {f"P{i}": record(kind=STRING) | DISCRIMINATOR for i in range(n // 2)}
    children = {f"{name}Child": {"allOf": [ref(name), record(**{word: STRING})]} for name in parents}
    return one_operation(record(**{name: ref(name) for name in parents}), parents | children)


def tagged_union(n: int, word: str) -> Json:
    return one_operation({"oneOf": [record(kind={"const": i}, **{word: STRING}) for i in range(n)]})


def untagged_union(n: int, word: str) -> Json:
    schemas = {f"{word}{i}": record(**{f"p{i}": STRING}) for i in range(n)}
    return one_operation({"oneOf": [ref(name) for name in schemas]}, schemas)


SHAPES: list[Callable[[int, str], Json]] = [
    operations,
    renamed_paths,
    paths_below_a_parameter,
    shared_components,
    scopes,
    backends,
    parameters,
    tools,
    properties,
    shared_enum,
    linked_schemas,
    listed_subtypes,
    inheriting_subtypes,
    subtypes_that_inherit_their_list,
    many_discriminators,
    tagged_union,
    untagged_union,
]

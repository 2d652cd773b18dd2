"""encodings_api.py BACKEND: prints an OpenAPI document with each encoding of parameters and form fields.

Each schema allows only one generated value, so a gateway that validates it refuses any wrong encoding.
"""

import json
import os
import random
import sys

RANDOM = random.Random(int(os.environ.get("SEED") or 1))
SHAPES = ("text", "list", "object")
# No style can escape its own separators, a gateway refuses some characters in a path, and a header is ASCII.
CHARACTERS = {
    "path": "ab &+?#'é",
    "header": "ab&+%/'\"",
    "query": "ab&=+%/?#'\"é",
    "form": "ab&=+%/@<'\"é",
    "cookie": "ab;=$!'\"é",
}
QUERY_STYLES = [
    *(("form", explode, shape) for explode in (True, False) for shape in SHAPES),
    *((style, False, shape) for style in ("spaceDelimited", "pipeDelimited") for shape in ("list", "object")),
    ("deepObject", True, "object"),
    ("deepObject", True, "nested"),
]
FORM = "application/x-www-form-urlencoded"
MULTIPART = "multipart/form-data"


def value_of(shape: str, place: str, name: str) -> object:
    def text() -> str:
        return f"x{''.join(RANDOM.choices(CHARACTERS[place], k=6))}x"

    members = {f"{name}a": text(), f"{name}b": RANDOM.randrange(100)}
    shapes = {"text": text(), "list": [text(), text()], "object": members, "objects": [members, members]}
    return (shapes | {"nested": {"inner": members, "tags": [text(), text()]}})[shape]


def schema_of(value: object) -> dict:
    if isinstance(value, dict):
        properties = {name: schema_of(member) for name, member in value.items()}
        return {"type": "object", "properties": properties, "additionalProperties": False, "const": value}
    if isinstance(value, list):
        return {
            "type": "array",
            "items": {"type": "object" if isinstance(value[0], dict) else "string"},
            "const": value,
        }
    return {"type": "string" if isinstance(value, str) else "integer", "const": value}


def parameters_of(place: str, styles: list[tuple[str, bool, str]]) -> list[dict]:
    """Returns a parameter for each (style, explode, shape). The style "json" stands for `content`."""

    def parameter(name: str, style: str, explode: bool, shape: str) -> dict:
        schema = schema_of(value_of(shape, place, name))
        if style == "json":
            return {"content": {"application/json": {"schema": schema}}}
        return {"schema": schema} | ({"style": style, "explode": explode} if style else {})

    return [{"name": f"p{i}", "in": place, "required": True} | parameter(f"p{i}", *s) for i, s in enumerate(styles)]


def body_of(media_type: str, styles: list[tuple[str, bool, str]]) -> dict:
    properties = {f"f{i}": schema_of(value_of(shape, "form", f"f{i}")) for i, (_, _, shape) in enumerate(styles)}
    encoding: dict = {
        f"f{i}": {"style": style, "explode": explode} for i, (style, explode, _) in enumerate(styles) if style
    }
    if media_type == MULTIPART:
        properties["photo"] = {"type": "string", "format": "binary"}
        encoding["photo"] = {"contentType": "image/png"}
    schema = {"type": "object", "properties": properties, "required": list(properties), "additionalProperties": False}
    return {"required": True, "content": {media_type: {"schema": schema, "encoding": encoding}}}


def bounded_schema(depth: int = 0) -> dict:
    """Returns a schema without an example, whose random bounds some value obeys."""
    low, count, step = RANDOM.randrange(-50, 50), RANDOM.randrange(4), RANDOM.choice((3, 10, 0.25))
    kinds = [
        {"type": "string", "minLength": RANDOM.randrange(7, 40)},
        {"type": "string", "maxLength": RANDOM.randrange(1, 6)},
        {"type": "integer", "exclusiveMaximum": low},
        {"type": "integer", "exclusiveMinimum": low, "maximum": low + 3},
        {"type": "number", "exclusiveMinimum": low, "exclusiveMaximum": low + 1},
        {"type": "number", RANDOM.choice(("minimum", "maximum")): low, "multipleOf": step},
        {"enum": ["a", "b", "c"]},
    ]
    if depth < 2:
        items = bounded_schema(2)
        members = {name: bounded_schema(depth + 1) for name in "abc"}
        kinds += [
            {"type": "array", "items": items, "minItems": count, "maxItems": count, "uniqueItems": True},
            {"type": "object", "properties": members, "required": ["c"], "maxProperties": count + 1},
        ]
    return RANDOM.choice(kinds)


def generated_paths() -> dict:
    def both(style: str) -> list[tuple[str, bool, str]]:
        return [(style, explode, shape) for explode in (True, False) for shape in SHAPES]

    usual = [("", False, shape) for shape in SHAPES]
    as_json = [("json", False, shape) for shape in SHAPES]
    forms = [*QUERY_STYLES, *usual, ("", False, "objects")]
    bounded = {"type": "object", "properties": {f"b{i}": bounded_schema() for i in range(60)}}
    statuses = {"type": "array", "items": {"enum": ["open", "late", "paid"]}, "const": ["open", "paid"]}
    paths = {
        "/cookie": {"get": {"parameters": parameters_of("cookie", [("", False, "text"), ("form", False, "list")])}},
        "/bounds": {
            "post": {
                "parameters": [{"name": "status", "in": "query", "required": True, "schema": statuses}],
                "requestBody": {"required": True, "content": {"application/json": {"schema": bounded}}},
            }
        },
        "/query": {"get": {"parameters": parameters_of("query", QUERY_STYLES + usual + as_json)}},
        "/header": {"get": {"parameters": parameters_of("header", both("simple") + usual + as_json)}},
        "/form": {"post": {"requestBody": body_of(FORM, forms)}},
        "/parts": {"post": {"requestBody": body_of(MULTIPART, forms)}},
    }
    for style in ("simple", "label", "matrix"):
        parameters = parameters_of("path", both(style) + (usual if style == "simple" else []))
        segments = "".join(f"/{{{parameter['name']}}}" for parameter in parameters)
        paths[f"/{style}{segments}"] = {"get": {"parameters": parameters}}
    for path, item in paths.items():
        for operation in item.values():
            operation["summary"] = f"Encode {path.split('/')[1]}"
    return paths


def document(backend: str) -> dict:
    def required(name: str, place: str) -> list[dict]:
        return [{"name": name, "in": place, "required": True, "schema": {"type": "string"}}]

    code = {"properties": {"iata": {"type": "string", "pattern": "^[A-Z]{3}$"}}}
    note = {"content": {"application/json": {"example": {"text": "Call back"}}}}
    paths = {
        "/old": {"get": {"summary": "List the old way", "deprecated": True}},
        "/search": {"get": {"summary": "Search", "parameters": required("q", "query")}},
        "/list": {"get": {"summary": "List all"}},
        "/k/{key}": {"get": {"summary": "Read a value", "parameters": required("key", "path")}},
        "/notes": {"post": {"summary": "Add a note", "requestBody": note}},
        "/denied": {"post": {"summary": "Pay once"}},
        "/codes": {
            "post": {"summary": "Add a code", "requestBody": {"content": {"application/json": {"schema": code}}}}
        },
        "/large": {"get": {"summary": "Download everything"}},
    }
    return {
        "openapi": "3.1.0",
        "info": {"title": "Shop", "version": "v1"},
        "x-wso2-production-endpoints": {"urls": [backend]},
        "security": [{"petstorekey": []}, {"default-security-jwt": []}],
        "components": {"securitySchemes": {"petstorekey": {"type": "apiKey", "in": "header", "name": "key"}}},
        "paths": paths | generated_paths(),
    }


if __name__ == "__main__":
    json.dump(document(sys.argv[1]), sys.stdout)

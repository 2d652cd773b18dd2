"""Validation reads a value as backends do."""

import itertools
import json
import urllib.parse

import pytest

from support.calls import call
from support.manifest import fields, laptop, post

FORM = "application/x-www-form-urlencoded"


def document_of(schemas):
    """Each operation takes the value v in the query, a header, a form or JSON."""

    def operation(schema):
        body = {"schema": {"type": "object", "properties": {"v": schema}}}
        return {
            "parameters": [{"name": "v", "in": place, "schema": schema} for place in ("query", "header")],
            "requestBody": {"content": {FORM: body, "application/json": body}},
        }

    return {
        "openapi": "3.1.0",
        "info": {"title": "Values", "version": "1"},
        "paths": {f"/{name}": {"post": operation(s)} for name, s in schemas.items()},
    }


def enforcing(world, document):
    return laptop(world, document, fields(world, validation={"requests": "enforce"}), [])


def statuses(gateway, name, text):
    pair = urllib.parse.urlencode({"v": text})
    return {
        call(gateway, f"/{name}?{pair}", method="POST").status,
        call(gateway, f"/{name}", {"v": text}, "POST").status,
        post(gateway, f"/{name}", pair, {"Content-Type": FORM})[0],
    }


@pytest.mark.story
def a_boolean_passes_in_any_letter_case(world, _):
    with enforcing(world, document_of({"any": {"type": "boolean"}, "true": {"const": True}})) as gateway:
        for name, text, status in (
            ("any", "True", 200),
            ("any", "FALSE", 200),
            ("any", "Truly", 400),
            ("true", "TRUE", 200),
            ("true", "False", 400),
        ):
            assert statuses(gateway, name, text) == {status}, (name, text)
        assert post(gateway, "/any", '{"v": "True"}')[0] == 400


@pytest.mark.story
def a_number_keeps_its_bounds_if_its_schema_also_allows_strings(world, _):
    types, bounds = {"type": ["integer", "string"]}, {"minimum": 1, "maximum": 5}
    bounded = {
        "plain": types | bounds,
        "all": {"allOf": [types, bounds]},
        "nullable": {"anyOf": [types | bounds, {"type": "null"}]},
        "list": {"type": "array", "items": {"type": ["number", "string"]} | bounds},
    }
    free = {
        "either": {"anyOf": [{"type": "integer"} | bounds, {"type": "string"}]},
        "text": {"type": "string"} | bounds,
    }
    valid, beyond = (
        ["5", "+3", "03", "all", "90%", "."],
        ["900", "-1", "0", "+900", " 900 ", "-01", "9e2", "900.", ".5"],
    )
    with enforcing(world, document_of(bounded | free)) as gateway:
        for name, text in itertools.product(bounded | free, valid + beyond):
            assert statuses(gateway, name, text) == {400 if name in bounded and text in beyond else 200}, (name, text)
        assert b"query v: must be at most 5" in call(gateway, "/plain?v=900", method="POST").body


@pytest.mark.story
def null_may_match_its_own_alternative_and_another(world, _):
    speed = {"enum": ["slow", None]}
    with enforcing(
        world, document_of({"nullable": {"oneOf": [{"type": "null"}, speed]}, "twice": {"oneOf": [speed, {}]}})
    ) as gateway:
        for name, value, status in (
            ("nullable", None, 200),
            ("nullable", "slow", 200),
            ("nullable", "warp", 400),
            ("twice", None, 400),
        ):
            assert post(gateway, f"/{name}", json.dumps({"v": value}))[0] == status, (name, value)


@pytest.mark.story
def an_empty_file_input_is_no_file(world, _):
    def upload(*parts):
        body = "".join(
            f'--b\r\nContent-Disposition: form-data; name="{name}"; filename="{file}"\r\n\r\n{data}\r\n'
            for name, file, data in parts
        )
        return post(gateway, "/upload", body + "--b--\r\n", {"Content-Type": "multipart/form-data; boundary=b"})[0]

    file = {"type": "string", "format": "binary"}
    schema = {
        "type": "object",
        "required": ["scan"],
        "additionalProperties": False,
        "properties": {
            "scan": file,
            "photo": file | {"minLength": 1},
            "more": {"type": "array", "items": file, "maxItems": 1},
            "title": {"type": "string", "minLength": 1},
        },
    }
    paths = {"/upload": {"post": {"requestBody": {"content": {"multipart/form-data": {"schema": schema}}}}}}
    with enforcing(world, document_of({}) | {"paths": paths}) as gateway:
        for size in (1, 100_000):  # the larger form is streamed
            scan, more = ("scan", "a.png", "x" * size), ("more", "b.png", "x" * size)
            assert [upload(("scan", name, data), more) for name, data in (("", ""), ("empty.txt", ""), ("", "x"))] == [
                400,
                200,
                200,
            ]
            assert [upload(scan, more, (name, "", "")) for name in ("photo", "more", "title", "unknown")] == [
                200,
                200,
                400,
                400,
            ]

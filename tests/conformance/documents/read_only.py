"""validation.readOnly: a client may send back an object that it has fetched."""

import json
import re

import pytest

from support.learning import learn, served
from support.manifest import OPEN, fields, laptop, post, resource

FORM = "application/x-www-form-urlencoded"
BOOK = {
    "schema": {
        "type": "object",
        "required": ["id", "title"],
        "properties": {
            "id": {"type": "integer", "readOnly": True},
            "href": {"type": "string", "readOnly": True},
            "title": {"type": "string"},
        },
    }
}
OPERATION = {
    "parameters": [{"name": "like", "in": "query", "style": "deepObject", "explode": True} | BOOK],
    "requestBody": {"content": {"application/json": BOOK, FORM: BOOK}},
}
DOCUMENT = {
    "openapi": "3.0.3",
    "info": {"title": "Books", "version": "1"},
    "paths": {f"/{name}": {"post": OPERATION | {"operationId": name}} for name in ("update", "create")},
}
FETCHED = '{"id": 7, "href": "/7", "title": "a"}'
ENFORCE, ALLOW = {"requests": "enforce"}, {"readOnly": "allow"}


@pytest.mark.story
def allowed_read_only_members_are_optional_and_validated(world, _):
    rules = [
        OPEN,
        {"match": "create", "validation": {"readOnly": "refuse"}},
        {"match": "update", "validation": ENFORCE},
    ]
    with laptop(world, DOCUMENT, fields(world, validation=ENFORCE | ALLOW, operations=rules), []) as gateway:
        for path, status in (("/update", 200), ("/create", 400)):
            assert [
                post(gateway, path, body)[0] for body in (FETCHED, '{"title": "a"}', '{"id": "x", "title": "a"}')
            ] == [status, 200, 400]
            assert post(gateway, path, "id=7&title=a", {"Content-Type": FORM})[0] == status
            assert post(gateway, path + "?like[id]=7&like[title]=a", '{"title": "a"}')[0] == status


@pytest.mark.story
def a_policy_that_overrides_request_validation_decides_about_read_only_members(world, _):
    field, rule = {"validation": ENFORCE | ALLOW}, {"operations": [OPEN | {"validation": ENFORCE | ALLOW}]}
    rows = [
        ("overrides", {"responses": "report"}, field, {}, 200),
        ("overrides", ENFORCE, field, {}, 400),
        ("overrides", ENFORCE, rule, {}, 400),
        ("overrides", ENFORCE, {}, {"x-apim-validation": ALLOW}, 400),
        ("overrides", ENFORCE | ALLOW, {}, {}, 200),
        ("defaults", ENFORCE, {"validation": ALLOW}, {}, 200),
        ("defaults", ENFORCE | ALLOW, {}, {}, 200),
        ("defaults", ALLOW, {"validation": ENFORCE}, {}, 400),
    ]
    for part, value, spec, extension, status in rows:
        policy = resource("APIPolicy", "company", {part: {"validation": value}})
        with laptop(world, DOCUMENT | extension, fields(world, **spec), [], [policy]) as gateway:
            assert post(gateway, "/update", FETCHED)[0] == status, (part, value, spec, extension)


@pytest.mark.story
def learn_proposes_one_rule_for_all_read_only_members(world, _):
    folder = world.folder / "books"
    folder.mkdir()
    (folder / "openapi.json").write_text(json.dumps(DOCUMENT))
    with served(world, folder, fields(world), "report", []) as gateway:
        assert post(gateway, "/update", FETCHED)[0] == 200
    rules = [json.loads(line) for line in re.findall("(?m)^#- (.*)", learn(world, folder, "learned"))]
    assert rules == [{"match": "update", "validation": ALLOW}]
    with served(world, folder, fields(world, operations=[OPEN, *rules]), "enforce", []) as gateway:
        assert [post(gateway, path, FETCHED)[0] for path in ("/update", "/create")] == [200, 400]

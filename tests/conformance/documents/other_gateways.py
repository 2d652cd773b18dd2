"""What works only in another gateway gets a warning, and the warning's remedy works."""

import json
import subprocess
import tempfile
from pathlib import Path

import pytest

from support.calls import call
from support.manifest import OPEN, laptop, resource
from support.traffic import url


def exported(world, paths):
    server = {"url": url(world.backend.port) + "/{basePath}", "variables": {"basePath": {"default": "/prod"}}}
    return {"openapi": "3.0.1", "info": {"title": "Legacy", "version": "1"}, "servers": [server], "paths": paths}


def warnings_of(world, paths, *rules):
    folder = Path(tempfile.mkdtemp(dir=world.folder))
    (folder / "openapi.json").write_text(json.dumps(exported(world, paths)))
    (folder / "api.json").write_text(
        json.dumps(resource("API", "a", {"definition": {"configmapName": "openapi"}, "operations": [OPEN, *rules]}))
    )
    output = subprocess.check_output(
        [world.build / "bin/toolkit", "check", folder], stderr=subprocess.STDOUT, text=True
    )
    return [line for line in output.splitlines() if "warning:" in line]


@pytest.mark.story
def an_export_of_aws_loses_no_route_without_a_warning(world, _):
    proxy = {"name": "proxy", "in": "path", "required": True, "schema": {"type": "string"}}
    paths = {"/any": {"x-amazon-apigateway-any-method": {}}, "/files/{proxy+}": {"get": {"parameters": [proxy]}}}
    any_method, greedy = warnings_of(world, paths)
    assert "an operation for each method" in any_method and "x-apim-multi-segment" in greedy
    corrected = {
        "/any": {"get": {}},
        "/files/{proxy}": {"get": {"parameters": [proxy | {"x-apim-multi-segment": True}]}},
    }
    assert warnings_of(world, corrected) == []
    with laptop(world, exported(world, corrected), {}, []) as gateway:
        assert json.loads(call(gateway, "/files/a/b").body)["target"] == "/prod/files/a/b"


@pytest.mark.story
def a_backend_path_in_the_syntax_of_another_gateway_gets_a_warning(world, _):
    foreign = ["$1", "$(uri_captures.id)", ":id", "<id>", "$id"]
    for segment in [*foreign, "{id}", "{id}/$count", "all:list", "%3Aid"]:
        found = warnings_of(
            world, {"/mine/{id}": {"get": {}}}, {"match": "GET /mine/{id}", "backendPath": f"/orders/{segment}"}
        )
        assert [f'"{segment}" is sent literally' in line for line in found] == [True] * (segment in foreign), (
            segment,
            found,
        )

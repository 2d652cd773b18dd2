"""OpenAPI Generator's Python clients write the offset of a time without a colon."""

import json
import urllib.parse

import pytest

from support.calls import OPEN, call
from support.traffic import serve


def operation(name):
    schema = {"type": "string", "format": name}
    body = {"schema": {"type": "object", "properties": {"t": schema}}}
    return {
        "post": {
            "parameters": [{"name": "t", "in": place, "schema": schema} for place in ("query", "header")],
            "requestBody": {"content": {"application/json": body, "application/x-www-form-urlencoded": body}},
        }
    }


@pytest.mark.story
def only_a_parameter_may_have_an_offset_without_a_colon(world, _):
    paths = {"/" + name: operation(name) for name in ("time", "date-time")}
    gateway = serve(world, OPEN + f"paths: {json.dumps(paths)}", api={"validation": {"requests": "enforce"}})
    for path, time in (("/a/time", "09:30:00"), ("/a/date-time", "2027-03-01T09:30:00.000000")):
        for offset, in_parameter, in_body in (
            ("+00:00", 200, 200),
            ("+0000", 200, 400),
            ("-0530", 200, 400),
            ("", 400, 400),
            ("+2500", 400, 400),
            ("+0060", 400, 400),
            ("+00", 400, 400),
            ("+00000", 400, 400),
        ):
            value = {"t": time + offset}
            form = urllib.parse.urlencode(value)
            responses = [
                call(gateway, f"{path}?{form}", method="POST"),
                call(gateway, path, value, "POST"),
                call(gateway, path, {"Content-Type": "application/json"}, "POST", json.dumps(value)),
                call(gateway, path, {"Content-Type": "application/x-www-form-urlencoded"}, "POST", form),
            ]
            assert [r.status for r in responses] == [in_parameter, in_parameter, in_body, in_body], value
    return gateway

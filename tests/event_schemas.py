#!/usr/bin/env python3
"""Validates events against docs/events.schema.json. A member that the schema does not describe is an error here.

event_schemas.py           CloudEvents on standard input, one per line
event_schemas.py EVENT     the data of such events
event_schemas.py --manual  the examples of docs/reference/events.md; each event must have one
"""

import json
import pathlib
import re
import sys

import jsonschema

DOCS = pathlib.Path(__file__).resolve().parent.parent / "docs"


def close(schema):
    return schema | {"additionalProperties": False} if "properties" in schema else schema


SCHEMA = json.loads((DOCS / "events.schema.json").read_text(), object_hook=close)


def validate(name, value):
    jsonschema.Draft202012Validator(SCHEMA | {"$ref": f"#/$defs/{name}"}).validate(value)


def validate_manual():
    missing = set(SCHEMA["$defs"]) - {"attributes", "object", "digest"}
    for names, example in re.findall(
        r"^### ([^\n]*).*?```json(.*?)```", (DOCS / "reference/events.md").read_text(), re.S | re.M
    ):
        for name in names.split(", "):
            validate(name, json.loads(example))
            missing.remove(name)
    assert not missing, f"no example: {missing}"


def validate_input(name=None):
    events = [json.loads(line) for line in sys.stdin]
    assert events, "no events"
    for event in events:
        if name:
            validate(name, event)
            continue
        validate("attributes", event)
        validate(event["type"].removeprefix("com.wso2.apim."), event["data"])
        assert "traceparent" in event or "object" not in event["data"], f"no trace context: {event}"
    print(f"{len(events)} events")


if sys.argv[1:] == ["--manual"]:
    validate_manual()
else:
    validate_input(*sys.argv[1:])

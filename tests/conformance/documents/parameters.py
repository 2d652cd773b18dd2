"""Validation of parameters, and what OpenAPI 3.2 adds."""

import http.client
import json

import pytest

from support.compiled import compile_as_pod, compile_documents, document
from support.world import PATIENCE, wait

TRIPS = """
x-wso2-disable-security: true
paths:
  /trips/{shift}:
    parameters: [{name: shift, in: path, required: true, schema: {enum: [day, night]}}]
    post:
      parameters:
        - {name: from, in: query, required: true, schema: {type: string, format: date}}
        - {name: seats, in: query, allowEmptyValue: true, schema: {type: integer, minimum: 1}}
        - {name: where, in: query, content: {application/json: {schema: {type: object, required: [deck]}}}}
        - {name: X-Port, in: header, required: true, schema: {type: string, maxLength: 4}}
        - {name: X-Decks, in: header, schema: {type: array, maxItems: 3, items: {type: integer}}}
        - {name: Accept, in: header, required: true, schema: {type: integer}}
        - {name: visit, in: cookie, schema: {type: integer}}
      requestBody: {content: {application/json: {schema: {properties: {n: {type: integer}}}}}}
  /maps/{name}.{type}/{at}:
    get:
      parameters:
        - {name: type, in: path, required: true, schema: {enum: [png]}}
        - {name: at, in: path, required: true, style: matrix, schema: {type: array, maxItems: 2, items: {type: string}}}
  '/boats/{id}#by-number':
    get: {parameters: [{name: id, in: path, required: true, schema: {type: integer}}]}
  '/boats/{name}#by-name':
    get: {parameters: [{name: name, in: path, required: true, schema: {type: string, pattern: '^[A-Z]'}}]}
  /tickets/{id}{suffix}:
    get:
      parameters:
        - {name: suffix, in: path, required: true, schema: {enum: ['', .json, 1.xml]}}
        - {name: id, in: path, required: true, schema: {type: integer, maximum: 99}}
  /slow:
    get: {parameters: [{name: q, in: query, schema: {type: string, pattern: '^(a+)+$'}}]}
"""
TRIP = "/t/trips/day?from=2030-05-01"
PORT = ("X-Port", "kiel")


def send(gateway, method, target, *headers, body=None):
    """(status, the fault's description or else what the backend saw, headers). A header may be repeated."""
    c = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)
    c.putrequest(method, target)
    for name, value in (
        *headers,
        *([("Content-Type", "application/json"), ("Content-Length", len(body))] if body else []),
    ):
        c.putheader(name, value)
    c.endheaders(body and body.encode())
    r = c.getresponse()
    text = r.read()
    seen = json.loads(text) if text.startswith(b"{") else {}
    return r.status, seen.get("fault", {}).get("description", seen), dict(r.getheaders())


def violations(gateway, target, *headers, method="POST", body=None):
    status, seen, _ = send(gateway, method, target, *headers, body=body)
    if status == 200:
        assert seen["target"] == target.removeprefix("/t"), seen
        return None
    assert status == 400, (status, seen)
    return seen


def enforcing(world, text):
    return world.gateway(compile_documents(world, {"t.yaml": text}, validateRequests=True)).start()


@pytest.mark.story
def one_response_names_all_invalid_parameters_and_no_value(world, _):
    gateway = enforcing(world, document("Trips", "/t", TRIPS))
    before = world.backend.requests
    found = violations(
        gateway,
        "/t/trips/noon?seats=0&where=%7B%7D",
        ("X-Port", "secret"),
        ("Cookie", "a=1; visit=secret"),
        body='{"n": "x"}',
    )
    assert found.split(", ") == [
        "query from: is required",
        "query seats: must be at least 1",
        "query where/deck: is required",
        "header X-Port: must have at most 4 characters",
        "cookie visit: must be an integer",
        'path shift: must be "day" or "night"',
        "/n: must be an integer",
    ], found
    assert world.backend.requests == before
    assert gateway.logged("/t/trips/noon")[0]["reason"] == "parameter not valid"
    assert (
        violations(gateway, "/t/slow?q=" + "a" * 60 + "b", method="GET") == "query q: takes too many steps to validate"
    )
    return gateway


@pytest.mark.story
def valid_parameters_reach_the_backend_unchanged(world, _):
    gateway = enforcing(world, document("Trips", "/t", TRIPS))
    headers = [("x-port", "kiel"), ("X-Decks", "1, 2"), ("X-Decks", "3"), ("Cookie", 'a=%; visit="7"')]
    status, seen, _ = send(gateway, "POST", TRIP + "&s%65ats=02&other=%zz&where=%7B%22deck%22:1%7D", *headers)
    assert (status, seen["target"]) == (
        200,
        "/trips/day?from=2030-05-01&s%65ats=02&other=%zz&where=%7B%22deck%22:1%7D",
    ), seen
    assert all(list(h) in seen["headers"] for h in headers), seen
    assert violations(gateway, TRIP + "&seats=", PORT) is None
    for target in ("/t/maps/a.b.png/;at=a%2Cb,c", "/t/boats/7", "/t/boats/Anna"):
        assert violations(gateway, target, method="GET") is None, target
    assert (
        violations(gateway, "/t/maps/a.gif/;at=a,b,c", method="GET")
        == 'path type: must be "png", path at: must have at most 2 items'
    )
    assert violations(gateway, "/t/boats/anna", method="GET")
    return gateway


@pytest.mark.story
def adjacent_parameters_need_a_split_that_is_valid(world, _):
    gateway = enforcing(world, document("Trips", "/t", TRIPS))
    for text in ("12", "12.json", "121.xml"):
        assert violations(gateway, "/t/tickets/" + text, method="GET") is None, text
    for text in ("121", "12.csv", "x.json", ".json", "1%20"):
        assert (
            violations(gateway, "/t/tickets/" + text, method="GET")
            == "path {id}{suffix}: must have a valid value for each parameter"
        ), text
    return gateway


@pytest.mark.story
def a_repeated_parameter_brings_no_unchecked_value(world, _):
    gateway = enforcing(world, document("Trips", "/t", TRIPS))
    for rest in (
        "&seats=2&seats=many",
        "&seats=many&seats=2",
        "&seats=2&se%61ts=0",
        "&seats=2&Seats=0",
        "&seats=2&a=1;seats=0",
    ):
        assert violations(gateway, TRIP + rest, PORT) == "query seats: must be sent once", rest
    for name in ("X-Port", "X_Port"):
        assert violations(gateway, TRIP, PORT, (name, "travemuende")) == "header X-Port: must be sent once"
    assert (
        violations(gateway, TRIP, PORT, ("X-Decks", "1,2"), ("X-Decks", "3,4"))
        == "header X-Decks: must have at most 3 items"
    )
    assert (
        violations(gateway, TRIP, PORT, ("Cookie", "visit=1"), ("Cookie", "visit=x"))
        == "cookie visit: must be sent once"
    )
    assert violations(gateway, TRIP, PORT, ("Connection", "x-port")) == "header X-Port: is required"
    return gateway


@pytest.mark.story
def the_clusters_switch_only_reports_parameters(world, _):
    broken = "  /odd: {get: {parameters: [{name: a, in: query, schema: {type: int}}, {$ref: '#/nowhere'}]}}"
    gateway = world.gateway(
        compile_as_pod(world, {"t.yaml": document("Trips", "/t", TRIPS + broken)}, validateRequests=True)
    ).start()
    assert violations(gateway, "/t/trips/day?seats=many", PORT, body='{"n": 1}') is None
    assert "query seats" in json.dumps(gateway.logged("/t/trips/day")[0]["violations"])
    assert violations(gateway, "/t/trips/night", body='{"n": "x"}') == "/n: must be an integer"
    assert violations(gateway, "/t/odd?a=x", method="GET") is None
    wait("one report", lambda: gateway.metric("gateway_violations_reported_total") == 1)
    return gateway


@pytest.mark.story
def swagger_2_parameters_follow_their_collection_format(world, _):
    numbers = {"type": "array", "items": {"type": "integer"}}
    formats = {"csv": "1,2", "ssv": "1%202", "tsv": "1%092", "pipes": "1|2", "multi": "1&multi=2"}
    listed = [{"name": name, "in": "query", "collectionFormat": name, "minItems": 2, **numbers} for name in formats]
    gateway = enforcing(
        world,
        json.dumps(
            {
                "swagger": "2.0",
                "info": {"title": "Old", "version": "1"},
                "basePath": "/t",
                "x-wso2-disable-security": True,
                "x-wso2-production-endpoints": {"urls": ["http://127.0.0.1:@BACKEND@"]},
                "paths": {
                    "/{ids}": {
                        "get": {"parameters": [{"name": "ids", "in": "path", "required": True, **numbers}, *listed]}
                    }
                },
            }
        ),
    )
    for name, text in formats.items():
        assert violations(gateway, f"/t/1,2?{name}={text}", method="GET") is None, name
        assert violations(gateway, f"/t/1,2?{name}={text}x", method="GET") == f"query {name}/1: must be an integer"
    assert violations(gateway, "/t/1,x", method="GET") == "path ids/1: must be an integer"
    return gateway


ALBUMS = """
x-wso2-disable-security: true
x-wso2-cors: {accessControlAllowOrigins: ['https://shop.example']}
components:
  mediaTypes: {Search: {schema: {required: [year]}, examples: {first: {dataValue: {year: 1840}}}}}
paths:
  /albums:
    query:
      requestBody: {content: {application/json: {$ref: '#/components/mediaTypes/Search'}}}
    get:
      parameters:
        - {name: all, in: querystring, content: {application/x-www-form-urlencoded: {schema: {properties: {n: {type: integer}}}}}}
        - {name: raw, in: cookie, style: cookie, schema: {enum: ['a%20b']}}
"""


@pytest.mark.story
def openapi_3_2_has_query_operations_and_new_parameters(world, _):
    documents = {
        "t.yaml": document("New", "/t", ALBUMS).replace("3.0.0", "3.2.0"),
        "old.yaml": document("Old", "/old", ALBUMS),
    }
    gateway = world.gateway(compile_documents(world, documents, validateRequests=True)).start()
    status, seen, _ = send(gateway, "QUERY", "/t/albums", body='{"year": 1950}')
    assert (status, seen["method"], seen["text"]) == (200, "QUERY", '{"year": 1950}'), seen
    assert violations(gateway, "/t/albums", method="QUERY", body="{}") == "/year: is required"
    assert send(gateway, "QUERY", "/old/albums")[0] == 405
    headers = send(
        gateway, "OPTIONS", "/t/albums", ("Origin", "https://shop.example"), ("Access-Control-Request-Method", "QUERY")
    )[2]
    assert "QUERY" in headers["Access-Control-Allow-Methods"] and "QUERY" in headers["Allow"], headers
    assert violations(gateway, "/t/albums?n=1", ("Cookie", "raw=a%20b"), method="GET") is None
    assert violations(gateway, "/t/albums?n=x", method="GET") == "query/n: must be an integer"
    return gateway


@pytest.mark.story
def openapi_3_2_has_new_examples_for_mocks(world, _):
    last = "  /last: {get: {x-wso2-endpoint-implementation-type: MOCKED_OAS, responses: {200: {content: {application/json: {$ref: '#/components/mediaTypes/Search'}}}}}}"
    gateway = enforcing(world, document("New", "/t", ALBUMS + last).replace("3.0.0", "3.2.0"))
    assert send(gateway, "GET", "/t/last")[:2] == (200, {"year": 1840})
    return gateway

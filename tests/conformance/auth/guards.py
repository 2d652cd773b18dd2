"""A guard checks the request that the backend acts on."""

import json
import subprocess

import pytest

from support.authorization import Service
from support.calls import OPEN, bearer, call, expect
from support.mcp_tools import MCP, failure, use
from support.traffic import ANY, CACHED, SECURED, daily, say, seen, serve, url
from support.world import running

ENFORCED = "x-apim-validation: {requests: enforce}\n"


@pytest.mark.story
def guards_refuse_another_spelling_only_of_a_stricter_path(world, _):
    gateway = serve(
        world,
        OPEN
        + MCP
        + ENFORCED
        + """paths:
  /o/{id}: {get: {operationId: show}, head: {}, put: {}}
  /o/export: {get: &hidden {x-apim-hidden: true}}
  /o/export.txt: {get: {}}
  /o/auditAll: {get: &closed {x-wso2-disable-security: false}}
  /o/{id}:stop: {get: *closed}
  /o/latest: {get: {}}
  /o/limited: {get: {x-wso2-throttling-tier: few}}
  /o/hooked: {get: {x-apim-request-hook: 'return {status = 403}'}}
  /o/search: {get: {parameters: [{name: q, in: query, required: true, schema: {type: string}}]}}
  /Twin: {get: {}}
  /twin: {get: *closed}
  /twin.{format}: {get: {}}
  /Pets/{id}: {get: {}}
  /pets/all: {get: *hidden}
  /f/**: {get: {}}
  /f/admin/{x}: {get: *closed}
  /v/**: {get: *closed}
  /v/bare: {get: {}}
  /v/slash/: {get: {security: [staff: []], <<: *closed}}
  /v/open/**: {get: {}}
  /v/open/x: {get: {}}
  /s/{id}: {get: {<<: *closed, security: [staff: [read]]}}
  /s/wider: {get: {<<: *closed, security: [partner: [], staff: [admin, read]], x-wso2-scopes: any}}
  /s/both: {get: {<<: *closed, security: [staff: [admin, read]]}}
  /s/other: {get: {<<: *closed, security: [partner: [read]]}}
  /s/keyed: {get: {<<: *closed, security: [{staff: [read], keys: []}]}}""",
        policies={"resourcePolicies": [{"few": daily(1)}]},
    )
    reader = bearer(world, "staff", scope="read")
    refused = """/o/Export /o/%45xport/ /o/export.json /o/EXPORT.tar.gz /o/export. /o/auditall /o/1:STOP /o/1:stop.json /o/Limited /o/Hooked /o/Search
                 /Pets/all /f/Admin/1 /s/Both /s/Other /s/Keyed /v/bare/ /v/slash"""
    passed = "/o/Ab12 /o/exports /o/a.export /o/.export /o/export.txt /o/Latest /o/latest.json /Twin /twin.csv /Pets/1 /f/Admin /f/admin.d/1 /s/Wider /v/bare /v/slash/ /v/open/x/"
    expect(
        gateway, [(path, reader, status) for paths, status in ((refused, 400), (passed, 200)) for path in paths.split()]
    )
    assert [
        call(gateway, "/a/o/" + name, None, method).status
        for name in ("Export", "AuditAll")
        for method in ("HEAD", "PUT")
    ] == [400, 200] * 2
    assert gateway.logged("/a/o/Export")[0]["reason"] == "another spelling of a guarded path"
    assert "another path" in failure(gateway, "show", {"id": "Export"})
    subprocess.run(
        [world.build / "bin/toolkit", "prove", "--contract", gateway.contract, "--url", url(gateway.http)],
        stdout=subprocess.DEVNULL,
        check=True,
    )
    return gateway


@pytest.mark.story
def guards_of_a_parameter_hold_against_an_escaped_semicolon(world, _):
    gateway = serve(
        world,
        OPEN
        + """x-apim-encoded-semicolons: true
x-apim-encoded-slashes: true
paths:
  /users/*: {get: {}}
  /users/me: {get: {}}
  /users/{id}: {get: &closed {x-wso2-disable-security: false}}
  /teams/{id}: {get: {}}
  /teams/me: {get: {}}
  /teams/{id}/keys: {get: *closed}
  /files/*: {get: {}}
  /files/{id}/keys: {get: *closed}""",
        api={"operations": [{"match": "GET /users/*", "open": True}]},
    )
    refused = "/users/me%3Bx /teams/%3Bx%2Fkeys /files/%3Bx%2Fkeys /files/%3b%2F%2FKeys /files/%3Bx%2Fkeys.json"
    passed = "/users/me%3Bx/y /teams/a%3Bb /teams/%3Bx%2Fpublic /files/%3Bx%2Fpublic"
    rows = ((refused, 400), (passed, 200), ("/users/7%3Bx", 401))
    expect(gateway, [(path, None, status) for paths, status in rows for path in paths.split()])
    return gateway


@pytest.mark.story
def guards_and_backend_get_the_same_headers(world, _):
    rules = "x-apim-headers: {request: {fromClaims: {X-Role: role}, set: {X-Team: shop}}}\n"
    with running(Service()) as service:
        gateway = serve(
            world,
            service.extension(headers=["X-Role", "X-Team", "X-Tenant"]) + rules + SECURED + ANY,
            environment={"GATEWAY_TRUSTED_PROXIES": "1"},
        )
        guest, nobody = bearer(world, "staff", role="guest"), bearer(world, "staff")
        for sent, expected in [
            (guest | {"X-Role": "admin", "X_Team": "other"}, {"x-role": "guest"}),
            (nobody | {"X-Role": "admin"}, {}),
            (nobody | {"X-Tenant": "red", "Connection": "X-Tenant, X-Team, X-Forwarded-For"}, {}),
            (nobody | {"X_Tenant": "red"}, {"x-tenant": "red"}),
            (nobody | {"X-Tenant": "red", "x-tenant": "blue"}, {"x-tenant": "red, blue"}),
        ]:
            got = [
                h
                for h in seen(call(gateway, "/a/x", sent | {"X-Forwarded-For": "192.0.2.1"}))
                if h[0][2:] in ("role", "team", "tenant")
            ]
            asked = service.inputs[-1]
            assert got == sorted(asked["headers"].items()) == sorted((expected | {"x-team": "shop"}).items()), (
                got,
                asked,
            )
            assert asked["client"] == "192.0.2.1"
    return gateway


@pytest.mark.story
def guards_validate_and_count_the_headers_that_the_gateway_supplies(world, _):
    with running(Service()) as service:
        service.allow({"X-Plan": "7"})
        gateway = serve(
            world,
            service.extension(responseHeaders=["X-Plan"])
            + MCP
            + ENFORCED
            + """security: [staff: []]
x-apim-headers: {request: {fromClaims: {X-User: sub}}}
paths:
  /x: {get: {operationId: x, parameters: [{name: X-User, in: header, required: true}, {name: X-Plan, in: header, schema: {type: integer}}]}}
  /limited: {get: {x-wso2-throttling-tier: one}}
  /json: {post: {requestBody: {content: {application/json: {schema: {type: object}}}}}}""",
            policies={"resourcePolicies": [{"one": daily(1, per={"header": "X-User"})}]},
        )
        ann = bearer(world, "staff", sub="ann")
        expect(
            gateway,
            [
                ("/x", ann, 200),
                ("/x", ann | {"X-Plan": "replaced"}, 200),
                ("/x", bearer(world, "staff") | {"X-User": "ann"}, 400),
                ("/limited", ann | {"X-User": "bob"}, 200),
                ("/limited", ann, 429),
                ("/limited", bearer(world, "staff", sub="bob"), 200),
            ],
        )
        assert not use(gateway, "x", {}, ann).get("isError")
        for connection, status in (("close", 200), ("Content-Type", 400)):
            assert (
                call(
                    gateway,
                    "/a/json",
                    ann | {"Content-Type": "application/json", "Connection": connection},
                    "POST",
                    "{}",
                ).status
                == status
            )
    return gateway


@pytest.mark.story
def guards_keep_users_with_long_numeric_ids_apart(world, _):
    gateway = serve(
        world,
        SECURED
        + CACHED
        + """x-wso2-throttling-tier: two
x-apim-headers: {request: {fromClaims: {X-User: sub, X-Groups: org.groups}}}
paths: {/**: {get: {}}, /x: {get: {x-apim-request-hook: "request.headers['x-hook'] = tostring(request.claims.sub)"}}}""",
        policies={"resourcePolicies": [{"two": daily(2, per={"claim": "sub"})}]},
    )
    ids, bodies = [42, 10**15, 2**53, 2**53 + 1, 1234567890123456789, 1234567890123456790, -(10**30)], set()
    for number in ids:
        user = bearer(world, "staff", note='1 \\" -2 \\', org={"groups": [1e300, number]}, sub=number)
        got = dict(seen(call(gateway, "/a/x", user)))
        assert (got["x-user"], got["x-hook"], got["x-groups"]) == (str(number), str(number), f"1e+300,{number}"), got
        bodies.add(int(call(gateway, "/a" + say("{n}", "Cache-Control:public,max-age=60"), user).body))
    assert len(bodies) == len(ids)
    return gateway


@pytest.mark.story
def guards_check_an_upload_under_every_spelling_of_its_name(world, _):
    file = {"type": "string", "format": "binary", "maxLength": 5}
    members = {
        "pics": {"type": "array", "items": file},
        "PICS": file,
        "user": {"type": "object", "properties": {"photo": file}},
    }
    form = {
        "schema": {"type": "object", "properties": members},
        "encoding": {"pics": {"contentType": "image/*"}, "user": {"contentType": "application/json"}},
    }

    def operation(media):
        return (
            OPEN
            + ENFORCED
            + "paths: "
            + json.dumps({"/x": {"post": {"requestBody": {"content": {"multipart/form-data": media}}}}})
        )

    gateway = serve(
        world,
        operation(form | {"schema": {"type": "object", "properties": {"pics": members["pics"]}}}),
        {"b": operation(form)},
    )

    def upload(name, kind, filename="a", content="12345", api="a"):
        body = f'--b\r\nContent-Disposition: form-data; name="{name}"; filename="{filename}"\r\nContent-Type: {kind}\r\n\r\n{content}\r\n--b--'
        return call(gateway, f"/{api}/x", {"Content-Type": "multipart/form-data; boundary=b"}, "POST", body).status

    for name in ("pics", "pics[]", "pics[0]", "Pics", " pics"):
        found = [
            upload(name, "image/png"),
            upload(name, "text/html", "", ""),
            upload(name, "text/html"),
            upload(name, "text/html", ""),
            upload(name, "image/png", content="123456"),
        ]
        assert found == [200, 200, 400, 400, 400], (name, found)
    assert [upload(name, "text/html", api="b") for name in ("PICS", "user[photo]", "Pics")] == [200, 200, 400]
    return gateway


@pytest.mark.story
def guards_keep_a_get_with_a_body_out_of_the_cache(world, _):
    gateway = serve(world, OPEN + CACHED + ANY)
    found = [
        int(call(gateway, "/a" + say("{n}", "Cache-Control:max-age=60"), body=body).body)
        for body in ("a", None, "b", iter([b"c"]), None)
    ]
    assert [n - found[0] for n in found] == [0, 1, 2, 3, 1], found
    return gateway

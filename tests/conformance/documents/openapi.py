"""What a document says is what happens: security, paths, and HTTP around them."""

import json
import subprocess
import tempfile
import urllib.parse

import pytest

from support.backend import Backend
from support.calls import OPEN, bearer, call, expect, serve
from support.compiled import curl
from support.world import api_key, basic, running


@pytest.mark.story
def scopes_belong_to_their_scheme_and_entry(world, _):
    gateway = serve(
        world,
        """paths:
  /either: {get: {security: [staff: [admin], partner: [read], users: []]}}
  /all: {get: &two {security: [staff: [read, admin]]}}
  /any: {get: {<<: *two, x-wso2-scopes: any}}
  /users: {get: {security: [users: []]}}
  /optional: {get: {security: [{}, staff: []]}}""",
    )
    alice = {"Authorization": basic("alice", "secret")}
    admin, reader = bearer(world, "staff", scope="admin"), bearer(world, "staff", scope="read")
    expect(
        gateway,
        [
            ("/either", admin, 200),
            ("/either", reader, 403),
            ("/either", alice, 200),
            ("/either", {}, 401),
            ("/either", bearer(world, "partner", scope="admin"), 403),
            ("/either", bearer(world, "partner", scp="read"), 200),
            ("/any", reader, 200),
            ("/all", reader, 403),
            ("/all", bearer(world, "staff", scp="read", roles=["admin"]), 200),
            ("/optional", {}, 401),
        ],
    )
    assert curl(gateway, "/a/either", "--anyauth", "-u", "alice:secret")[0] == 200
    call(gateway, "/a/users", {"Authorization": basic("mallory", "guess")}, source="127.0.0.2")
    assert {"status": 401, "user": "mallory", "client": "127.0.0.2"}.items() <= gateway.logged("/a/users")[0].items()
    return gateway


@pytest.mark.story
def all_keys_of_an_entry_are_needed_and_no_name_opens_anything(world, _):
    gateway = serve(
        world,
        """components: {securitySchemes: {App_Id: {type: apiKey, in: header, name: X.App.Id},
  app_key: {type: apiKey, in: cookie, name: SESSION}, api_key: {type: apiKey, in: header, name: api_key}}}
paths:
  /keys: {get: {security: [{App_Id: [], app_key: []}]}}
  /mixed: {get: {security: [{App_Id: [], staff: []}, partner: []]}}
  /admin: {get: {security: [staff: [admin], api_key: []]}}
  /unmatched: {get: {security: [api_key: []]}}""",
    )
    first, second, staff = (
        {"X.App.Id": api_key()},
        {"Cookie": f"a=1; SESSION={api_key('11' * 32)}; b=2"},
        bearer(world, "staff"),
    )
    expect(
        gateway,
        [
            ("/keys", first, 401),
            ("/keys", second, 401),
            ("/keys", first | second, 200),
            ("/keys", first | {"Cookie": "SESSION=" + api_key()}, 401),
            ("/mixed", staff, 401),
            ("/mixed", first, 401),
            ("/mixed", staff | first, 200),
            ("/mixed", bearer(world, "partner"), 200),
            ("/admin", bearer(world, "default-security-jwt"), 401),
            ("/admin", bearer(world, "staff", scope="admin"), 200),
            ("/unmatched", {}, 401),
            ("/unmatched", {"api_key": api_key()}, 401),
            ("/unmatched", bearer(world, "default-security-jwt"), 200),
        ],
    )
    odd = {"X.Api.Version": "3", "X.JWT.Assertion": "x", "Content.Encoding": "x", "a(b)": "x"}
    seen = dict(json.loads(call(gateway, "/a/keys", first | second | odd).body)["headers"])
    assert seen["Cookie"] == "a=1; b=2" and seen.keys() & (odd | first).keys() == {"X.Api.Version"}, seen
    return gateway


@pytest.mark.story
def introspection_checks_the_audience_and_spells_credentials_as_the_key_manager_wants(world, _):
    manager = Backend()
    with running(manager):
        gateway = serve(world, "paths: {/x: {get: {security: [opaque: []]}}}", key_manager_port=manager.port)
        expect(
            gateway,
            [
                ("/x", {"Authorization": "Bearer " + token}, status)
                for token, status in [("good", 401), ("good-shop", 200)] * 2
            ],
        )
        manager.decodes_credentials = False
        expect(gateway, [("/x", {"Authorization": f"Bearer good-shop-{i}"}, 200) for i in (1, 2)])
        assert manager.asked == ["good", "good-shop", "good-shop-1", "good-shop-1", "good-shop-2"], manager.asked
    return gateway


@pytest.mark.story
def a_revoked_token_is_good_for_no_entry(world, _):
    manager, token = Backend(), bearer(world, "staff", jti="gone", scope="admin")
    manager.vouches_for = token["Authorization"].split()[1]
    with running(manager), tempfile.NamedTemporaryFile("w") as revoked:
        print("gone", file=revoked, flush=True)
        gateway = serve(
            world,
            "paths: {/x: {get: {security: [opaque: []]}}, /y: {get: {security: [staff: [admin], opaque: []]}}}",
            key_manager_port=manager.port,
            environment={"GATEWAY_REVOKED": revoked.name},
        )
        expect(gateway, [("/y", token, 401), ("/x", token, 200), ("/y", token, 401)])
    return gateway


@pytest.mark.story
def paths_reach_the_backend_as_they_were_sent(world, _):
    gateway = serve(
        world,
        OPEN
        + """paths:
  /: {get: {}}
  /files/**: {get: {}}
  /@me/{mail}: {get: {}}
  /calls/{sid}{extension}: {get: {}}
  /calls/{id}#delete: {delete: {}}
  /cars/{at}: &matrix {get: {parameters: [{name: at, in: path, style: matrix}]}}
  /cars/admin: &closed {get: {x-wso2-disable-security: false}}
  /cars/{name}.json: *closed
  /cars: {get: {}}
  /vans/{make}/{at}: *matrix
  /vans/x/admin: *closed
  /vans/x: *closed""",
        backend="/app",
    )
    for path in ("", "?q=1", "/", "/files/a/b", "/@me/a%40b%2Cc,d", "/calls/7.json", "/cars/;at=1;b=2"):
        assert json.loads(call(gateway, "/a" + path).body)["target"] == "/app" + path, path
    assert (
        call(gateway, "/a/calls/7", method="DELETE").status == call(gateway, "/a/calls/7", method="HEAD").status == 200
    )
    expect(
        gateway,
        [
            (path, {}, 400)
            for path in (
                "/cars/admin;x",
                "/cars/..;x",
                "/cars;x/1",
                "/calls/7;x",
                "/files/a;x",
                "/cars/a.json;x",
                "/vans/x/admin;x",
                "/vans/x/;x",
            )
        ],
    )
    return gateway


@pytest.mark.story
def a_backends_redirect_to_itself_leads_to_the_gateway(world, _):
    gateway = serve(world, OPEN + "paths: {/special/say: {get: {}}, /next: {get: {}}, /: {get: {}}}", backend="/files")
    own = f"127.0.0.1:{world.backend.port}"
    changed = {
        f"http://{own}/files/next?a=1#b": "/a/next?a=1#b",
        f"https://{own}/files": "/a",
        "/files/next/": "/a/next/",
    }
    for location in [
        *changed,
        f"http://{own}/files/undocumented",
        f"http://{own}/filesystem",
        f"http://{own}0/files/next",
        "https://other.test/files/next",
        "/login",
        "/a/next",
        "next",
    ]:
        found = call(gateway, "/a/special/say?status=302&h=Location:" + urllib.parse.quote(location)).getheader(
            "Location"
        )
        assert found == changed.get(location, location), (location, found)
    return gateway


@pytest.mark.story
def interim_responses_are_dropped_and_ranges_keep_their_status(world, _):
    gateway = serve(
        world,
        OPEN + "x-wso2-response-cache: {enabled: true}\npaths: {/early: {get: {}, post: {}}}",
        backend="/files/special",
    )
    for method in ("POST", "GET", "GET"):
        for version in ("--http1.1", "--http2"):
            text = subprocess.check_output(
                ["curl", "-sik", "-m20", version, "-X", method, f"https://127.0.0.1:{gateway.https}/a/early"], text=True
            )
            assert text.split()[1] == "200" and text.endswith("\n\nfinal") and "preload" not in text, text
    expect(
        gateway,
        [
            ("/early", {"Range": "bytes=1-2"}, 206),
            ("/early", {"Range": "bytes=9-"}, 416),
            ("/early", {"If-Match": '"2"'}, 200),
        ],
    )
    return gateway


@pytest.mark.story
def plain_faults_are_json_for_callers_that_name_it(world, _):
    gateway = serve(world, OPEN + "paths: {/x: {post: {}}}", maxBodyBytes=5)
    for status, path, method, body in (
        (404, '/a/"', "GET", None),
        (405, "/a/x", "GET", None),
        (413, "/a/x", "POST", "too long"),
    ):
        assert (
            json.loads(call(gateway, path, {"Accept": "text/html, Application/JSON;q=0.5"}, method, body).body)[
                "fault"
            ]["code"]
            == status
        )
        for accept in ("*/*", "application/json;q=0"):
            assert call(gateway, path, {"Accept": accept}, method, body).getheader("Content-Type") == "text/plain"
    return gateway


@pytest.mark.story
def bodies_are_taken_as_generators_describe_them(world, _):
    gateway = serve(
        world,
        OPEN
        + """paths:
  /x#a: {post: {requestBody: {content: {application/json: {schema: {type: integer, maximum: 9223372036854775807}}}}}}
  /x#b: {post: {requestBody: {content: {'application/json; v=2': {schema: {type: array}}}}}}
  /id: {get: {x-wso2-endpoint-implementation-type: MOCKED_OAS,
    responses: {200: {content: {'application/json; charset=utf-8': {example: [1234567890123456789]}}}}}}
  /hook:
    post:
      x-apim-request-hook: |
        --! body
        local value, why = json.decode(request.body)
        if value == nil then return {status = 400, body = why} end""",
        validateRequests=True,
    )
    for path, parameter, body, status in (
        ("x", "", "9223372036854775807", 200),
        ("x", "; v=2", "[]", 200),
        ("x", "", "{}", 400),
        ("hook", "", "{}", 200),
        ("hook", "", "{a:1}", 400),
    ):
        headers = {"Content-Type": "application/json" + parameter}
        assert call(gateway, "/a/" + path, headers, "POST", body).status == status, body
    assert call(gateway, "/a/id").body == b"[1234567890123456789]"
    return gateway

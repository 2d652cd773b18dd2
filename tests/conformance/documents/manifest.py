"""What real applications need from a manifest: exceptions, large bodies, credentials for backends, and remedies."""

import contextlib
import gzip
import itertools
import json
import socket
import ssl
import subprocess
import tempfile
import urllib.parse
from pathlib import Path

import pytest

from support import grpc_peers
from support.backend import Backend
from support.laptop import serve
from support.manifest import DOCUMENT, OPEN, connect, fields, laptop, post, resource, secret
from support.pod import Pod
from support.shared import SharedPod
from support.world import PATIENCE, get, openssl, running, wait

MIB = 1024 * 1024


@contextlib.contextmanager
def serving(world, **members):
    pod = Pod(world, DOCUMENT, {"version": 3, "api": fields(world, **members)}, GATEWAY_WORKERS="1")
    pod.gateway.start()
    try:
        yield pod
    finally:
        pod.gateway.stop()


def seen(gateway, path, headers=None):
    """The headers that the backend got, as sorted pairs."""
    status, body = get(gateway, path, headers=headers)
    assert status == 200, (status, body)
    return sorted((name.lower(), value) for name, value in json.loads(body)["headers"])


def say(**query):
    return "/files/special/say?" + urllib.parse.urlencode(query)


def vector(size, last=b"1"):
    return (b'{"v":[' + b"0.12345678," * (size // 11 - 2) + last + b"]}").ljust(size)


@pytest.mark.story
def a_rule_for_all_operations_leaves_the_sign_in_to_the_backend(world, _):
    with serving(
        world, operations=[OPEN, {"match": "secret", "open": False}], security=["default-security-jwt"]
    ) as pod:
        assert ("authorization", "token own") in seen(pod.gateway, "/count", {"Authorization": "token own"})
        assert get(pod.gateway, "/notes/secret")[0] == 401
        pod.edit(api=fields(world, operations=[], security=["default-security-jwt"]))
        assert get(pod.gateway, "/count")[0] == 401


@pytest.mark.story
def one_operation_has_its_own_modes_of_validation(world, _):
    def statuses():
        return [
            post(gateway, "/add", '{"v": 1}')[0],
            post(gateway, "/put", '{"v": 1}')[0],
            get(gateway, "/count?n=x")[0],
            get(gateway, say(body="{}"))[0],
        ]

    both = {"requests": "enforce", "responses": "enforce"}
    with serving(world, validation=both) as pod:
        gateway = pod.gateway
        assert statuses() == [400, 400, 400, 500]
        assert "must be an array" in gateway.logged("/files/special/say")[0]["response_violations"]
        pod.edit(
            api=fields(
                world,
                validation=both,
                operations=[
                    OPEN,
                    {"match": "add", "validation": {"requests": "report"}},
                    {"match": "add", "validation": {"responses": "none"}},
                    {"match": "count", "validation": {"requests": "none"}},
                    {"match": "say", "validation": {"requests": "none"}},
                ],
            )
        )
        assert statuses() == [200, 400, 200, 500]
        assert "violations" in gateway.logged("/add", 2)[1] and "violations" not in gateway.logged("/count", 2)[1]
        pod.edit(
            api=fields(
                world, operations=[OPEN] + [{"match": name, "validation": both} for name in ("add", "count", "say")]
            )
        )
        assert statuses() == [400, 200, 400, 500]


@pytest.mark.story
def an_endless_response_has_a_reason_and_a_remedy(world, _):
    with running(Backend()) as backend:
        members = {"backends": [{"url": f"http://127.0.0.1:{backend.port}"}], "validation": {"responses": "enforce"}}
        with serving(world, **members) as pod:

            def leaves_a_held_response():
                before = backend.requests
                with contextlib.closing(connect(pod.gateway)) as c:
                    c.request("GET", "/files/special/ends?stalls")
                    wait("the backend's request", lambda: backend.requests > before)
                return "client left a held response" in [line.get("reason") for line in pod.gateway.log()]

            wait(
                "the reason in the log", leaves_a_held_response
            )  # a client may also leave before the backend's headers
            pod.edit(
                api=fields(world, **members, operations=[OPEN, {"match": "watch", "validation": {"responses": "none"}}])
            )
            with contextlib.closing(connect(pod.gateway)) as c:
                c.request("GET", "/files/special/ends?stalls")
                assert c.getresponse().read(7) == b'{"half"'


@pytest.mark.story
def a_validated_body_may_be_as_large_as_max_body_size(world, _):
    def rules(**add):
        return {"validation": {"requests": "enforce"}, "operations": [OPEN, {"match": "add", **add}]}

    with serving(world, **rules(maxBodySize="3Mi")) as pod:
        gateway = pod.gateway
        for body in (vector(3 * MIB), [vector(2 * MIB), b" " * MIB]):
            status, text = post(gateway, "/add", body)
            assert (status, json.loads(text)["body"]) == (200, 3 * MIB), text
        assert "must be a number" in post(gateway, "/add", vector(3 * MIB, b"null"))[1]
        form = {"Content-Type": "application/x-www-form-urlencoded"}
        assert [post(gateway, "/add", b"text=" + b"a" * 2 * MIB + n, form)[0] for n in (b"&n=1", b"&n=x")] == [200, 400]
        assert post(gateway, "/add", gzip.compress(vector(MIB + 1)), {"Content-Encoding": "gzip"})[0] == 413
        assert [
            post(gateway, path, b"", {"Content-Length": str(size + 1)})[0]
            for path, size in (("/add", 3 * MIB), ("/put", MIB))
        ] == [413, 413]

        pod.edit(api=fields(world, **rules(maxBodySize="20Mi")))
        assert post(gateway, "/add", vector(8 * MIB))[0] == 200
        assert "at most 8388608 bytes" in post(gateway, "/add", b"", {"Content-Length": str(8 * MIB + 1)})[1]
        assert "more than a million values" in post(gateway, "/add", b'{"v":[' + b"0," * MIB + b"0]}")[1]

        pod.edit(api=fields(world, **rules(maxBodySize="20Mi", validation={"requests": "report"})))
        for n, (size, violation) in enumerate(((2 * MIB, "must be a number"), (9 * MIB, "at most 8388608 bytes"))):
            assert post(gateway, "/add/", vector(size, b"null"))[0] == 200
            assert violation in gateway.logged("/add/", n + 1)[n]["violations"]


@pytest.mark.story
def large_bodies_of_clients_that_leave_are_freed(world, _):
    body = vector(8 * MIB)
    head = f"POST /add HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: {len(body)}\r\n\r\n".encode()
    with (
        serving(world, validation={"requests": "enforce"}, maxBodySize="8Mi") as pod,
        contextlib.ExitStack() as uploads,
    ):

        def upload(bytes_sent):
            s = uploads.enter_context(socket.create_connection(("127.0.0.1", pod.gateway.http), PATIENCE))
            with contextlib.suppress(ConnectionError):
                s.sendall(head + body[:bytes_sent])
            return s

        upload(len(body) - 1).close()
        for _ in range(3):  # these may end while the thread has their body
            upload(len(body)).close()
        wait("the end of all uploads", lambda: len(pod.gateway.log()) == 4)
        wait("an empty budget", lambda: pod.gateway.metric("gateway_memory_budget_used_bytes") == 0)


@pytest.mark.story
def callers_send_their_token_where_auth_header_says(world, _):
    token = world.tokens.get("")

    def statuses(name):
        return [
            get(pod.gateway, "/count", headers={name: value})[0]
            for value in (f"Bearer {token}", f"Token {token}", token, f"token x{token}")
        ]

    def secured(**members):
        return {"operations": [], "security": ["default-security-jwt"]} | members

    with serving(world, **secured()) as pod:
        assert statuses("Authorization") == [200, 401, 401, 401]
        pod.edit(api=fields(world, **secured(authHeader={"scheme": "token"})))
        assert statuses("Authorization") == [200, 200, 401, 401]
        pod.edit(api=fields(world, **secured(authHeader={"name": "X-Token", "scheme": ""})))
        assert statuses("Authorization") == [401] * 4 and statuses("X-Token") == [200, 401, 200, 401]
        headers = dict(seen(pod.gateway, "/count", {"X-Token": token, "Authorization": "token own"}))
        assert headers["authorization"] == "token own" and "x-token" not in headers, headers


@pytest.mark.story
def tools_have_their_own_path_and_only_those_that_are_named(world, _):
    def rpc(method, **params):
        status, text = post(
            pod.gateway, "/agents/tools", json.dumps({"jsonrpc": "2.0", "id": 1, "method": method, "params": params})
        )
        assert status == 200, text
        return json.loads(text)["result"]

    mcp = {"enabled": True, "path": "/agents/tools"}
    rules = [
        OPEN | {"tool": {"enabled": False}},
        {"match": "say", "tool": {"enabled": True}},
        {"match": "servers", "tool": {"enabled": True}},
    ]
    with serving(world, mcp=mcp, operations=rules) as pod:
        assert [(tool["name"], "outputSchema" in tool) for tool in rpc("tools/list")["tools"]] == [
            ("say", True),
            ("servers", False),
        ]
        assert rpc("tools/call", name="servers", arguments={})["structuredContent"]["target"] == "/mcp"
        assert json.loads(get(pod.gateway, "/mcp")[1])["target"] == "/mcp"
        pod.edit(api=fields(world, mcp=mcp | {"outputSchemas": False}, operations=rules))
        assert ["outputSchema" in tool for tool in rpc("tools/list")["tools"]] == [False, False]
        pod.edit(api=fields(world, mcp=mcp, operations=[], security=["default-security-jwt"]))
        status, text = get(pod.gateway, "/.well-known/oauth-protected-resource/agents/tools")
        assert (status, json.loads(text)["resource"]) == (200, f"http://127.0.0.1:{pod.gateway.http}/agents/tools"), (
            text
        )


@pytest.mark.story
def a_refused_path_names_the_setting_that_admits_it(world, _):
    with serving(world) as pod:
        for path, setting in (
            ("/notes/a%2Fb", "encodedSlashes"),
            ("/notes/a%3Bb", "encodedSemicolons"),
            ("/notes/a;b", "encodedSemicolons"),
        ):
            status, text = get(pod.gateway, path)
            assert status == 400 and setting in text.decode(), text
        pod.edit(api=fields(world, encodedSemicolons=True, operations=[OPEN, {"match": "secret", "hidden": True}]))
        assert json.loads(get(pod.gateway, "/notes/a%3bb")[1])["target"] == "/notes/a%3Bb"
        assert [get(pod.gateway, f"/notes/{name}")[0] for name in ("a;b", "secret%3Bb", "..%3Bb")] == [400] * 3


@pytest.mark.story
def a_documented_path_below_health_reaches_the_backend(world, _):
    with serving(world) as pod:
        assert json.loads(get(pod.gateway, "/health/db")[1])["target"] == "/health/db"
        assert [json.loads(get(pod.gateway, path)[1]) for path in ("/health", "/health/other")] == [
            {"status": "healthy"}
        ] * 2


@pytest.mark.story
def links_of_the_backend_lead_to_the_gateway(world, _):
    own = f"http://127.0.0.1:{world.backend.port}"
    link = '<{}/count?n=2>; rel="next"; title="\\"<%s/count>", <{}/notes/a,b>; rel="last", <%s/unknown>; rel="help"' % (
        own,
        own,
    )
    with (
        serving(world, basePath="/n", headers={"request": {"set": {"X-Forwarded-Prefix": "/n"}}}) as pod,
        contextlib.closing(connect(pod.gateway)) as c,
    ):
        c.request("GET", "/n" + say(h="Link:" + link.format(own, own)))
        assert c.getresponse().getheader("Link") == link.format("/n", "/n")
        assert [
            value
            for name, value in seen(pod.gateway, "/n/count", {"X-Forwarded-Prefix": "/x"})
            if name == "x-forwarded-prefix"
        ] == ["/n"]


# ---- backendSecrets, on a laptop ----


def with_other_backend(url):
    """The operation `other` has that backend."""
    return DOCUMENT | {"paths": DOCUMENT["paths"] | {"/other": {"get": {"servers": [{"url": url}]}}}}


@pytest.mark.story
def a_secrets_header_reaches_only_its_backend(world, _):
    own, other = f"http://127.0.0.1:{world.backend.port}", f"http://localhost:{world.backend.port}"
    document = with_other_backend(other) | {
        "servers": [{"url": own}],
        "x-apim-request-hook": 'request.headers["X-Read"] = request.headers["X-Api-Key"] or "nothing"',
    }
    secrets = [
        secret("old", own, {"username": "u", "password": "p"}),
        secret("token", own, {"header": "Authorization", "value": "token sesame-1\n"}),
        secret("key", own, {"header": "X-Api-Key", "value": "sesame-2"}),
    ]
    sent = {"Authorization": "mine", "X_Api_Key": "mine"}
    with laptop(world, document, {"headers": {"request": {"set": {"x-api-key": "of a rule"}}}}, secrets) as gateway:
        found = [
            pair
            for pair in seen(gateway, "/count", sent)
            if pair[0] in ("authorization", "x-api-key", "x_api_key", "x-read")
        ]
        assert found == [("authorization", "token sesame-1"), ("x-api-key", "sesame-2"), ("x-read", "nothing")], found
        assert "sesame" not in str(seen(gateway, "/other", sent))


def credentials_seen(gateway, headers):
    status, body = get(gateway, "/count", headers=headers | {"Authorization": "mine", "X_Token": "mine"})
    assert status == 200, body
    found = json.loads(body)
    return found["port"], sorted(
        value for name, value in found["headers"] if name.lower() in ("authorization", "x-token", "x_token")
    )


@pytest.mark.story
def each_backend_of_a_list_gets_only_its_own_credentials_even_in_a_retry(world, _):
    with running(Backend(), Backend(), Backend()) as backends:
        stable, canary, partner = urls = [f"http://127.0.0.1:{backend.port}" for backend in backends]
        secrets = [
            secret("stable", stable, {"username": "u", "password": "p", "header": "X-Token", "value": "sesame-1"}),
            secret("partner", partner, {"header": "Authorization", "value": "sesame-2"}),
        ]
        expected = dict(
            zip((backend.port for backend in backends), (["Basic dTpw", "sesame-1"], [], ["sesame-2"]), strict=True)
        )
        with laptop(world, DOCUMENT, {"backends": [{"url": url} for url in urls]}, secrets) as gateway:
            assert (
                dict(credentials_seen(gateway, {}) for _ in range(6)) == expected
            )  # one of two workers gets three calls
            assert f'calls to {canary} go without Secret "stable"' in gateway.err_path.read_text()
        for first, second in itertools.permutations(range(3), 2):
            endpoint = {"urls": [urls[first], urls[second], urls[3 - first - second]], "type": "failover"}
            with laptop(world, DOCUMENT | {"x-wso2-production-endpoints": endpoint}, {}, secrets) as gateway:
                backends[first].told = [503]
                assert credentials_seen(gateway, {}) == (backends[second].port, expected[backends[second].port])


@pytest.mark.story
def the_backends_of_a_members_rule_get_their_own_credentials_with_http_and_grpc(world, _):
    with running(Backend()) as backend:
        for port, is_grpc in ((backend.port, False), (grpc_peers.GrpcBackend(world, backend).port, True)):
            dead, alive = f"http://127.0.0.1:{world.refused}", f"http://127.0.0.1:{port}"
            logins = [
                {"backends": dead, "header": "X-Dead", "value": "sesame-1"},
                {"backends": alive, "header": "X-Alive", "value": "sesame-2"},
            ]
            rules = [OPEN, {"match": "add", "backends": [{"url": dead}, {"url": alive}]}]
            pod = SharedPod(world, GATEWAY_WORKERS="1")
            pod.add(
                "a",
                DOCUMENT,
                {"version": 8, "api": fields(world, basePath="/a", operations=rules)},
                environment={
                    f"GATEWAY_LOGIN_{i}_{key}": value for i, login in enumerate(logins) for key, value in login.items()
                },
            )
            with running(pod.gateway.start()) as gateway:
                body = (
                    grpc_peers.call(gateway, "/a/add", "-H", "x-dead: sesame-0")[2]
                    if is_grpc
                    else post(gateway, "/a/add", "{}", {"X-Dead": "sesame-0"})[1]
                )
                assert [value for _, value in json.loads(body)["headers"] if "sesame" in value] == ["sesame-2"]


@pytest.mark.story
def a_hook_can_replace_or_remove_a_secrets_header(world, _):
    own = f"http://127.0.0.1:{world.backend.port}"
    document = DOCUMENT | {
        "servers": [{"url": own}],
        "x-apim-request-hook": 'request.headers["X-Token"] = request.headers["X-Wish"]',
    }
    with laptop(
        world,
        document,
        {},
        [secret("login", own, {"username": "u", "password": "p", "header": "X-Token", "value": "sesame"})],
    ) as gateway:
        assert credentials_seen(gateway, {"X-Wish": "hooked"})[1] == ["Basic dTpw", "hooked"]
        assert credentials_seen(gateway, {})[1] == ["Basic dTpw"]


@pytest.mark.story
def check_and_the_laptop_name_a_backend_that_has_moved_away_from_its_secret(world, _):
    folder = Path(tempfile.mkdtemp(dir=world.folder))
    (folder / "openapi.json").write_text(json.dumps(DOCUMENT))
    (folder / "secret.json").write_text(
        json.dumps(secret("login", "http://orders", {"header": "X-Token", "value": "sesame"}))
    )

    def check(url, **more):
        spec = fields(
            world, backends=[{"url": url}], backendSecrets=["login"], definition={"configmapName": "openapi"}, **more
        )
        (folder / "api.json").write_text(json.dumps(resource("API", "notes", spec)))
        return subprocess.check_output(
            [world.build / "bin/toolkit", "check", folder], stderr=subprocess.STDOUT, text=True
        )

    warning = 'no backend gets Secret "login": its entry backends does not list '
    assert check("https://orders/v1").count(warning + "https://orders;") == 1
    assert warning + "https://orders;" in check(
        "https://orders", security=["only-in-the-cluster"], operations=[OPEN | {"match": "count"}]
    )
    assert "backendSecrets" not in check(
        "https://orders", environmentVariables=["Notes_1_prod_endpoint_0=http://orders"]
    )
    assert "backendSecrets" not in check("http://orders")
    with running(serve(world, folder)) as gateway:
        assert f"calls to http://127.0.0.1:{world.backend.port} go without" in gateway.err_path.read_text()


def certificate_issue(folder, name, issuer, extension):
    (folder / "ext").write_text(extension)
    request = openssl(
        "req",
        "-newkey",
        "ec",
        "-pkeyopt",
        "ec_paramgen_curve:P-256",
        "-nodes",
        "-subj",
        f"/CN={name}",
        "-keyout",
        folder / f"{name}.key",
    )
    text = openssl(
        "x509",
        "-req",
        "-CA",
        f"{issuer}.crt",
        "-CAkey",
        f"{issuer}.key",
        "-set_serial",
        "1",
        "-days",
        "2",
        "-extfile",
        folder / "ext",
        data=request,
    )
    (folder / f"{name}.crt").write_bytes(text)
    return text.decode()


@pytest.mark.story
def a_secrets_client_certificate_reaches_only_its_backend(world, _):
    folder = Path(tempfile.mkdtemp(dir=world.folder))
    intermediate = certificate_issue(folder, "intermediate", world.folder / "ca", "basicConstraints=CA:TRUE")
    leaf = certificate_issue(folder, "gateway", folder / "intermediate", "extendedKeyUsage=clientAuth")
    with running(*[Backend(world.folder / "server.crt", world.folder / "server.key") for _ in range(2)]) as backends:
        for backend in backends:
            backend.context.load_verify_locations(world.folder / "ca.crt")
            backend.context.verify_mode = ssl.CERT_REQUIRED
        own, other = (f"https://tls.test:{backend.port}" for backend in backends)
        trust = {
            "apiVersion": "v1",
            "kind": "Secret",
            "metadata": {"name": "ca"},
            "stringData": {"certificate.crt": (world.folder / "ca.crt").read_text()},
        }
        secrets = [
            secret("client", own, {"tls.crt": leaf + intermediate, "tls.key": (folder / "gateway.key").read_text()})
        ]
        spec = {"definition": {"configmapName": "openapi", "endpointCertificates": ["ca"]}}
        with laptop(world, with_other_backend(other) | {"servers": [{"url": own}]}, spec, secrets, [trust]) as gateway:
            assert [get(gateway, path)[0] for path in ("/count", "/other", "/count")] == [200, 500, 200]
            backends[1].context.verify_mode = ssl.CERT_NONE
            assert get(gateway, "/other")[0] == 200
        backends[1].context.verify_mode = ssl.CERT_REQUIRED
        with laptop(
            world,
            DOCUMENT,
            spec | {"backends": [{"url": own}, {"url": other, "when": {"header": "X-Canary"}}]},
            secrets,
            [trust],
        ) as gateway:
            assert [get(gateway, "/count", headers=headers)[0] for headers in ({}, {"X-Canary": "1"})] == [200, 500]

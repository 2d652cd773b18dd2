"""Calls that name another method in the field _method of their body."""

import concurrent.futures
import contextlib
import gzip
import http.client
import json
import random
import socket
import socketserver
import threading

import pytest

from support.authorization import Service
from support.calls import bearer, call
from support.route_lists import STUB
from support.routed import PROTOCOLS, curl, serve
from support.shared import DEDICATED_AND_MEMBER
from support.traffic import url
from support.world import PATIENCE, running, wait

MIB = 1024 * 1024
FORM, JSON, MULTIPART = "application/x-www-form-urlencoded", "application/json", "multipart/form-data; boundary=part"
ALL = {"path": "/*", "open": True}
CLOSED_DELETE = [{"match": "DELETE /*", "open": False}]


def body_of(kind, method, filler="x"):
    """Returns a body with the filler before the field."""
    if kind == JSON:
        return json.dumps({"note": filler, "_method": method}).encode()
    if kind == MULTIPART:
        head = '--part\r\nContent-Disposition: form-data; name="{}\r\n\r\n'.format
        return f"{head('file"; filename="a"')}{filler}\r\n{head('_method"')}{method}\r\n--part--\r\n".encode()
    return f"note={filler}&_method={method}".encode()


def status_of(world, gateway, path, kind, body, *options):
    """Posts the body with each protocol, with and without a length, and returns the one status."""
    file = world.folder / "override-body"
    file.write_bytes(body)
    options, statuses = (f"-HContent-Type:{kind}", "-HExpect:", *options), set()
    for protocol in PROTOCOLS:
        for status, echo in (
            curl(gateway, protocol, path, *options, "--data-binary", f"@{file}"),
            curl(gateway, protocol, path, *options, body=body),
        ):
            statuses.add(status)
            assert status != 200 or echo["body"] == len(body), echo
            assert status != 400 or "_method" in str(echo), echo
    assert len(statuses) == 1, (path, kind, body[-100:], statuses)
    return statuses.pop()


def delete_status(gateway, path, headers=None):
    return call(gateway, path, {"Content-Type": FORM} | (headers or {}), "POST", "_method=DELETE").status


@pytest.mark.story
def a_body_cannot_name_a_method_that_is_guarded_at_its_backend_path(world, _):
    gateway, edit = serve(world, False)
    guarded, post = {"path": "/v/{id}", "methods": ["DELETE"]}, {"methods": ["POST"], "open": True}
    edit(
        guarded,
        post | {"path": "/alias/{id}", "backendPath": "/v/{id}"},
        post | {"path": "/other/{id}", "backendPath": "/w/{id}"},
    )
    assert [delete_status(gateway, path) for path in ("/alias/1", "/other/1")] == [400, 200]
    assert call(gateway, "/alias/1", {"Content-Type": FORM}, "POST", "a=b").status == 200
    edit(guarded | {"backendPath": "/w/{id}"}, post | {"path": "/w/{id}"})
    assert delete_status(gateway, "/w/1") == 400
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def a_body_may_name_only_a_method_with_the_same_guards(world, _, is_member):
    gateway, edit = serve(world, is_member)
    for fields, filler in (
        ({}, "x"),
        ({"bufferRequests": True}, "x" * 70_000),
        ({"bufferRequests": False}, "x" * 70_000),
    ):
        edit(ALL, operations=CLOSED_DELETE, **fields)
        for kind in FORM, JSON, MULTIPART, "":
            found = [status_of(world, gateway, "/x", kind, body_of(kind, name, filler)) for name in ("put", "delete")]
            assert found == [200, 400], (fields, kind)
    assert "_method" in gateway.logged("/x", 8)[7]["detail"]
    for kind, body in (
        (FORM, b"note=_method%3DDELETE&payment_method=card&_method=post"),
        (JSON, b'{"order": {"_method": "DELETE"}}'),
        (MULTIPART, body_of(MULTIPART, "", body_of(MULTIPART, "DELETE").decode().replace("--part", "--inner"))),
        ("text/plain", b"_method=DELETE"),
        (FORM, gzip.compress(b"a=1")),
    ):
        assert call(gateway, "/x", {"Content-Type": kind}, "POST", body).status == 200, body
    assert call(gateway, "/x", {"Content-Type": FORM}, "PUT", "_method=DELETE").status == 200
    for headers in {"Content-Encoding": "gzip"}, {"Content-Type": "text/plain", "Connection": "Content-Type"}:
        assert delete_status(gateway, "/x", headers) == 400, headers
    return gateway


@pytest.mark.story
def a_body_is_searched_only_beside_a_hidden_or_stricter_method(world, _):
    gateway, edit = serve(world, False)
    caller = bearer(world, "login", aud="staff", sub="ann")
    for method in "DELETE", "GET":
        for setting, status in (
            ({"scopes": ["write"]}, 400),
            ({"claims": {"role": ["boss"]}}, 400),
            ({"hidden": True}, 400),
            ({"sourceRanges": {"allow": ["10.0.0.0/8"]}}, 400),
            ({"rateLimits": ["three"]}, 200),
            ({"open": True}, 200),
        ):
            edit({"path": "/items/*"}, {"path": "/drafts/*"}, operations=[{"match": f"{method} /items/*"} | setting])
            found = [
                call(gateway, path, headers, "POST", f"_method={method}").status
                for path, headers in (("/items/7", caller), ("/drafts/7", caller), ("/items/7", {}))
            ]
            assert found == [status, 200, 401], (method, setting)
    posts = {"methods": ["POST"], "open": True}
    edit(ALL | posts, {"path": "/items/*"} | posts, {"path": "/items/*", "methods": ["DELETE"]})
    for path in "/items/7", "/ITEMS/7", "/items.json", "/items%2F7", "/items;a/7":
        assert (call(gateway, path, {}, "POST", "a=1").status, delete_status(gateway, path)) == (200, 400), path
    edit(ALL, apiPolicies=[{"name": "company", "openOperations": ["POST /*"]}])
    assert delete_status(gateway, "/x") == 400
    with running(Service()) as service:
        edit(ALL | {"signIn": True}, authorization=service.setting(protocol="forward"))
        assert delete_status(gateway, "/x") == 200
    return gateway


@pytest.mark.story
def a_body_cannot_name_another_method_than_opa_has_judged(world, _):
    gateway, edit = serve(world, False)
    with running(Service()) as service:
        edit(ALL, authorization=service.setting())
        for kind in FORM, JSON, MULTIPART:
            found = [status_of(world, gateway, "/x", kind, body_of(kind, name)) for name in ("post", "put", "delete")]
            assert found == [200, 400, 400], kind
        policy = {"name": "company", "overrides": {"authorization": service.setting()}}
        forward = service.setting(protocol="forward")
        edit(ALL | {"signIn": False}, authorization=forward | {"url": forward["url"] + "/own"}, apiPolicies=[policy])
        assert delete_status(gateway, "/x") == 400
    return gateway


@pytest.mark.story
def validated_and_hooked_bodies_and_tool_calls_are_searched(world, _):
    content = {kind.partition(";")[0]: {"schema": {"type": "object"}} for kind in (FORM, JSON, MULTIPART)}
    post, delete = {"requestBody": {"content": content}, "x-wso2-disable-security": True}, {"delete": {}}
    paths = {
        "/checked": {"post": post | {"operationId": "change", "x-apim-tool": {"enabled": True}}} | delete,
        "/hooked": {"post": post | {"x-apim-request-hook": "--! body 256 kB\nreturn"}} | delete,
    }
    gateway, edit = serve(world, False, STUB | {"x-apim-stub": False, "paths": paths})
    for level, path in ("enforce", "/checked"), ("report", "/checked"), ("enforce", "/hooked"):
        edit(validation={"requests": level}, rateLimits=[], mcp={"enabled": True})
        for kind, filler in (FORM, "x"), (JSON, "x" * 70_000), (MULTIPART, "x" * 70_000):
            found = [status_of(world, gateway, path, kind, body_of(kind, m, filler)) for m in ("post", "delete")]
            assert found == [200, 400], (level, path, kind)
    for method, is_error in ("post", False), ("delete", True):
        parameters = {"name": "change", "arguments": {"body": {"_method": method}}}
        message = json.dumps({"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": parameters})
        response = json.loads(call(gateway, "/mcp", {"Content-Type": JSON}, "POST", message).body)
        assert "result" in response and ("real method" in str(response)) == is_error, response
    return gateway


@pytest.mark.story
def a_searched_upload_has_no_size_limit(world, _):
    gateway, edit = serve(world, False)
    edit(ALL, operations=CLOSED_DELETE)
    for protocol, kind in zip((*PROTOCOLS, "--http2"), (FORM, JSON, MULTIPART), strict=True):
        for method, status in ("put", 200), ("delete", 400):
            body = body_of(kind, method, "x" * 9 * MIB)  # more than a body of unknown length is held
            found, echo = curl(gateway, protocol, "/x", f"-HContent-Type: {kind}", body=body)
            assert (found, echo.get("body")) == (status, len(body) if status == 200 else None), kind
    return gateway


class Recorder(socketserver.ThreadingTCPServer):
    """Never responds, and records what each connection has delivered."""

    daemon_threads = True

    def __init__(self):
        super().__init__(("127.0.0.1", 0), None)
        self.received, self.n_closed = [], 0
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def finish_request(self, request, _):
        self.received.append(data := bytearray())
        with contextlib.suppress(OSError):
            while piece := request.recv(65536):
                data += piece
        self.n_closed += 1

    def stop(self):
        self.shutdown()
        self.server_close()


@pytest.mark.story
def the_backend_never_gets_the_name_of_a_refused_method(world, _):
    gateway, edit = serve(world, False)
    numbers = random.Random(1)
    with running(Recorder()) as backend:
        edit(ALL, operations=CLOSED_DELETE, backends=[{"url": url(backend.server_address[1])}])
        for number, kind in enumerate([FORM, JSON, MULTIPART] * 4, 1):
            body = body_of(kind, "DELETE")
            split = body.index(b"DELETE") - numbers.randrange(12)
            head = f"POST /x HTTP/1.1\r\nHost: x\r\nContent-Type: {kind}\r\nContent-Length: {len(body)}\r\n\r\n"
            with socket.create_connection(("127.0.0.1", gateway.http), PATIENCE) as client:
                client.sendall(head.encode() + body[:split])
                wait("the first piece", lambda n=number, s=body[:split]: any(map(s.__eq__, bodies(backend, n))))
                client.sendall(body[split:])
                response = http.client.HTTPResponse(client)
                response.begin()
                assert response.status == 400
            wait("the backend's connection to end", lambda n=number: backend.n_closed == n)
            assert bodies(backend, number) == [body[:split]]
    return gateway


def bodies(backend, first):
    """Returns the bodies of the connections from that number on."""
    return [bytes(data).partition(b"\r\n\r\n")[2] for data in backend.received[first - 1 :]]


@pytest.mark.story
def parallel_calls_are_searched_apart(world, _):
    gateway, edit = serve(world, False)
    edit(ALL, operations=CLOSED_DELETE)

    def post(seed):
        numbers = random.Random(seed)
        kind, (method, status) = (
            numbers.choice([FORM, JSON, MULTIPART]),
            numbers.choice([("PUT", 200), ("DELETE", 400)]),
        )
        body = body_of(kind, method, "x" * numbers.randrange(100_000))
        assert call(gateway, "/x", {"Content-Type": kind}, "POST", body).status == status, seed

    with concurrent.futures.ThreadPoolExecutor(16) as clients:
        list(clients.map(post, range(160)))
    return gateway

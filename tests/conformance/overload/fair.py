"""One bad client harms only itself. It calls from 127.0.0.2, the good one from 127.0.0.1."""

import contextlib
import http.client
import json
import re
import select
import socket
import ssl
from pathlib import Path

import pytest

from support.backend import Backend
from support.calls import OPEN, bearer, call, serve
from support.compiled import curl
from support.mcp_tools import MCP, rpc
from support.world import PATIENCE, api_key, basic, free_port, in_parallel, paused, running, wait

BAD = "127.0.0.2"
JSON = {"Content-Type": "application/json"}
VALIDATED = (
    OPEN
    + "paths: {/x: {post: {requestBody: {content: {application/json: {schema: {type: array, items: {type: integer}}}}}}}}"
)
FORM = (
    OPEN
    + """x-apim-validation: {requests: enforce}
paths: {/x: {post: {requestBody: {content: {multipart/form-data: {schema: {type: object}}}}}}}"""
)
TIGHT = {"GATEWAY_CLIENT_BUDGET": "1"}  # 3 logins at once and one in 4 s, so that a slow machine exceeds it, too


def exceeded(gateway, step):
    return gateway.metric(rf'gateway_client_budget_exceeded_total\{{step="{step}"\}}')


def connect(port, source=BAD):
    return socket.create_connection(("127.0.0.1", port), PATIENCE, (source, 0))


def tls_client():
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return context


def tls_get(context, gateway, session=None):
    """(whether the session was resumed, the next one)"""
    with context.wrap_socket(connect(gateway.https, gateway.client()), session=session) as s:
        s.sendall(b"GET /a/x HTTP/1.1\r\nHost: x\r\n\r\n")
        assert s.recv(4096).startswith(b"HTTP/1.1 200")
        return s.session_reused, s.session


@pytest.mark.story
def invented_tokens_use_up_only_their_senders_budget(world, _):
    manager = Backend()
    with running(manager):
        gateway = serve(
            world,
            "paths: {/x: {get: {security: [opaque: [], staff: []]}}}",
            key_manager_port=manager.port,
            environment=TIGHT,
        )
        known = bearer(world, "staff")
        assert call(gateway, "/a/x", known, source=BAD).status == 200
        found = in_parallel(
            40,
            lambda i: call(
                gateway, "/a/x", {"Authorization": f"Bearer bad{i}", "X-Forwarded-For": f"192.0.2.{i}"}, source=BAD
            ),
        )
        assert {(r.status, r.getheader("Retry-After")) for r in found} == {(401, None), (429, "5")}
        assert len(manager.asked) < 20 and exceeded(gateway, "refusal") > 0, manager.asked
        before = exceeded(gateway, "login")
        assert call(gateway, "/a/x", known, source=BAD).status == 200
        assert all(call(gateway, "/a/x", {"Authorization": f"Bearer good-shop{i}"}).status == 200 for i in range(20))
        assert exceeded(gateway, "login") == before > 0
    return gateway


@pytest.mark.story
def a_valid_key_does_not_pay_for_wrong_passwords(world, _):
    gateway = serve(
        world,
        """components: {securitySchemes: {app-id: {type: apiKey, in: header, name: key}}}
paths: {/x: {get: {security: [users: [], app-id: []]}}}""",
        environment=TIGHT,
    )
    key = {"key": api_key()}
    assert call(gateway, "/a/x", key).status == 200
    in_parallel(20, lambda i: call(gateway, "/a/x", key | {"Authorization": basic("alice", f"guess{i}")}))
    assert exceeded(gateway, "login") > 0
    return gateway


@pytest.mark.story
def only_hooks_that_run_out_of_time_cost_budget(world, _):
    gateway = serve(
        world,
        OPEN + "x-apim-request-hook: 'while request.headers.spin do end'\npaths: {/x: {get: {}}}",
        environment=TIGHT,
    )
    assert {r.status for r in in_parallel(30, lambda _i: call(gateway, "/a/x", {"spin": "1"}, source=BAD))} == {
        429,
        500,
    }
    assert all(call(gateway, "/a/x").status == 200 for _i in range(30))
    return gateway


@pytest.mark.story
def behind_a_proxy_only_its_own_entry_names_the_client(world, _):
    gateway = serve(
        world,
        OPEN + "x-apim-request-hook: 'return {status = 200, body = request.client}'\npaths: {/x: {get: {}}}",
        environment={"GATEWAY_TRUSTED_PROXIES": "1"},
    )
    assert (
        call(gateway, "/a/x", {"X-Forwarded-For": "192.0.2.1", "x-forwarded-for": "192.0.2.2, 192.0.2.3"}).body
        == b"192.0.2.3"
    )
    assert call(gateway, "/a/x", source=BAD).body == BAD.encode()
    return gateway


@pytest.mark.story
def stalled_bodies_leave_room_for_others_and_are_dropped(world, _):  # full (wide): it takes long
    gateway = serve(world, VALIDATED, validateRequests=True)
    with contextlib.ExitStack() as stack:
        for _i in range(40):
            with contextlib.suppress(ConnectionError):
                stack.enter_context(connect(gateway.http)).sendall(
                    b"POST /a/x HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 1000000\r\n\r\n"
                    + b" " * 600000
                )
        assert call(gateway, "/a/x", JSON, "POST", "[1]" + " " * 900000).status == 200
        wait("a dropped body", lambda: any(line.get("reason") == "body too slow" for line in gateway.log()), 55)
    wait("a body beyond the address' share", lambda: any(line["status"] == 503 for line in gateway.log()))
    return gateway


@pytest.mark.story
def only_invalid_bodies_cost_budget(world, _):
    gateway = serve(world, VALIDATED, environment=TIGHT, validateRequests=True)
    numbers = list(range(20000))
    assert all(call(gateway, "/a/x", JSON, "POST", json.dumps(numbers)).status == 200 for _i in range(10))
    assert exceeded(gateway, "validation") == 0
    found = in_parallel(10, lambda _i: call(gateway, "/a/x", JSON, "POST", json.dumps([*numbers, "x"]), BAD).status)
    assert set(found) == {400, 429}, found
    return gateway


@pytest.mark.story
def only_handshakes_without_a_request_cost_budget(world, _):
    gateway, context = serve(world, OPEN + "paths: {/x: {get: {}}}", environment=TIGHT), tls_client()
    found = in_parallel(40, lambda _i: context.wrap_socket(connect(gateway.https)).close())
    assert 0 < found.count(None) < 30, found
    before = exceeded(gateway, "handshake")
    for _i in range(20):
        tls_get(context, gateway)
    assert exceeded(gateway, "handshake") == before > 0
    return gateway


@pytest.mark.story
def replicas_resume_each_others_sessions(world, _):
    def replica(key, extension=""):
        (world.folder / key).write_text(key * 16)
        return serve(
            world,
            OPEN + extension + "paths: {/x: {get: {}}}",
            environment={
                "GATEWAY_REPLICAS": "127.0.0.1",
                "GATEWAY_REPLICAS_ADDRESS": "127.0.0.1",
                "GATEWAY_REPLICAS_PORT": str(free_port()),
                "GATEWAY_REPLICAS_KEY": str(world.folder / key),
            },
        )

    first, context = replica("ours"), tls_client()
    for other, resumes in (
        (replica("ours"), True),
        (replica("theirs"), False),
        (replica("ours", "x-wso2-mutual-ssl: optional\n"), False),
    ):
        # Twice: the key changes with the hour.
        assert any(tls_get(context, other, tls_get(context, first)[1])[0] for _i in range(2)) == resumes
        other.stop()
    return first


@pytest.mark.story
def a_tool_call_without_credentials_is_not_encoded(world, _):
    gateway = serve(
        world,
        MCP
        + "paths: {/x: {get: {operationId: find, parameters: [{name: f, in: query, style: deepObject, schema: {type: object}}]}}}",
    )
    (worker,) = gateway.workers()

    def peak_kb_after(tool):
        assert rpc(gateway, "tools/call", {"name": tool, "arguments": {"f": {"k" * 240: [[]] * 60000}}}).status == 401
        return int(re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{worker}/status").read_text())[1])

    parsed = peak_kb_after("unknown")
    assert (more := peak_kb_after("find") - parsed) < 10000, more
    return gateway


@pytest.mark.story
def multipart_bodies_take_turns_with_other_requests(world, _):
    gateway = serve(world, FORM)
    (worker,) = map(int, gateway.workers())
    body = b'--b\r\nContent-Disposition: form-data; name="a"\r\n\r\n' + b"%-" * 5000 + b"\n--b"  # invalid at its end
    head = b"POST /a/x HTTP/1.1\r\nHost: x\r\nContent-Type: multipart/form-data; boundary=b\r\nContent-Length: 99999\r\n\r\n"
    with contextlib.ExitStack() as stack:
        good, *bad = (stack.enter_context(connect(gateway.http, source)) for source in [gateway.client()] + [BAD] * 20)
        assert call(gateway, "/a/accepted").status == 404
        responses = stack.enter_context(select.epoll())  # lists sockets in the order in which they became readable
        for s in (*bad, good):
            responses.register(s, select.EPOLLIN)
        with paused(worker):  # so that one poll finds all requests, the good one last
            for s in bad:
                s.sendall(head + body)
            good.sendall(b"GET /a/good HTTP/1.1\r\nHost: x\r\n\r\n")
        assert [s.recv(12, socket.MSG_PEEK) for s in (good, *bad)] == [b"HTTP/1.1 404"] + [b"HTTP/1.1 400"] * 20
        assert (place := [fd for fd, _ in responses.poll()].index(good.fileno())) < 10, place

    field = world.folder / "costly-field"
    field.write_text("%-" * 100000)
    ways = [
        ["--http1.1"],
        ["--http1.1", "-H", "Transfer-Encoding: chunked"],
        ["--http2"],
        ["--http2", "-H", "Content-Length:"],
    ]
    assert (
        in_parallel(8, lambda i: curl(gateway, "/a/x", "-m", PATIENCE, "-F", f"a=<{field}", *ways[i % 4])[0])
        == [200] * 8
    )
    return gateway


@pytest.mark.story
def a_body_that_is_dropped_in_slices_gets_its_response_and_so_does_the_next_request(world, _):
    gateway = serve(world, FORM)

    def statuses(i):
        c = (
            http.client.HTTPSConnection("127.0.0.1", gateway.https, timeout=PATIENCE, context=tls_client())
            if i % 2
            else http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)
        )
        for path, size in (("/a/none", 8000000), ("/a/none", 1), ("/a/x", 8000000)):
            c.request("POST", path, b"x" * size, {"Content-Type": "multipart/form-data; boundary=b"})
            with c.getresponse() as response:
                yield response.read() and response.status
        c.close()

    assert (found := in_parallel(4, lambda i: list(statuses(i)))) == [[404, 404, 400]] * 4, found
    return gateway


@pytest.mark.story
def a_body_that_is_refused_at_its_first_bytes_can_be_sent_to_its_end(world, _):
    gateway = serve(world, FORM)
    head = b"POST /a/x HTTP/1.1\r\nHost: x\r\nContent-Type: multipart/form-data; boundary=b\r\n"
    for framing in (b"Content-Length: 9000000\r\n\r\n", b"Transfer-Encoding: chunked\r\n\r\n895440\r\n"):
        with connect(gateway.http) as s:
            s.sendall(head + framing + b"--b\r\nno header\r\n\r\n")
            assert (response := s.makefile("rb").read()).startswith(b"HTTP/1.1 400 "), response
            s.sendall(b"x" * 8000000)  # a reset would take the response from a client that reads afterwards
    return gateway

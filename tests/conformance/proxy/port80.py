"""The listener behind a load balancer's port 80: redirects to HTTPS, and ACME's challenges."""

import http.client
import json
import random
import socket
import socketserver
import subprocess
import threading

import pytest

from support.calls import OPEN, call, serve
from support.compiled import compile_documents
from support.shared import DEDICATED_AND_MEMBER, SharedPod, api
from support.world import PATIENCE, free_port, get, is_listening, running, wait

CHALLENGE = "/.well-known/acme-challenge/"
PATHS = OPEN + "paths: {/x: {get: {}, post: {}}}\n"


def solution(body, status=200, headers=""):
    return f"HTTP/1.1 {status} X\r\n{headers}Content-Length: {len(body)}\r\n\r\n{body}".encode()


class Solver(socketserver.ThreadingTCPServer):
    """Records the head of each request, and sends `response`. While that is None, it waits for the gateway to close."""

    daemon_threads = True

    class Handler(socketserver.StreamRequestHandler):
        def handle(self):
            self.server.heads.append(b"".join(iter(lambda: self.rfile.readline().strip(b"\r\n") + b"|", b"|")).decode())
            if self.server.response is None:
                self.rfile.read()
                self.server.was_left.set()
            else:
                self.wfile.write(self.server.response)

    def __init__(self):
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.heads, self.response, self.was_left = [], solution("token.key"), threading.Event()
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def stop(self):
        self.shutdown()
        self.server_close()


def variables(solver=None, **more):
    """The host gone.example has a solver that does not run."""
    solvers = f"gone.example=127.0.0.1:{free_port()}" + (
        f",shop.example=localhost:{solver.server_address[1]}" if solver else ""
    )
    return {
        "GATEWAY_REDIRECT_TO": "443",
        "GATEWAY_REDIRECT_PORT": str(free_port()),
        "GATEWAY_ACME_SOLVERS": solvers,
    } | more


def send(gateway, target, host="shop.example", method="GET", rest="\r\n", version="1.1"):
    s = socket.create_connection(("127.0.0.1", int(gateway.environment["GATEWAY_REDIRECT_PORT"])), PATIENCE)
    s.sendall((f"{method} {target} HTTP/{version}\r\n" + ("" if host is None else f"Host: {host}\r\n") + rest).encode())
    return s


def ask(gateway, target, host="shop.example", method="GET", **options):
    with send(gateway, target, host, method, **options) as s:
        response = http.client.HTTPResponse(s, method=method)
        response.begin()
        response.body = response.read()
        return response


def redirect_of(gateway, *arguments, **options):
    response = ask(gateway, *arguments, **options)
    return response.getheader("Location") if response.status == 308 else response.status


@pytest.mark.story
def port_80_redirects_get_and_head_and_refuses_the_rest(world, _):
    gateway, before = serve(world, PATHS, environment=variables()), world.backend.requests
    for target in (
        "/",
        "/a/x?q=a%20b&r=%2F",
        "/health",
        "/health/",
        "/metrics",
        "//other.example/",
        "/a//x;y/../%2e",
        "/ü",
    ):
        for method in ("GET", "HEAD"):
            assert (
                redirect_of(gateway, target, method=method).encode("latin-1").decode()
                == "https://shop.example" + target
            )
    hosts = {
        "Shop.Example:80": "https://shop.example/",
        "192.0.2.1": "https://192.0.2.1/",
        "[2001:db8::1]:80": "https://[2001:db8::1]/",
    }
    hosts |= dict.fromkeys(
        ("", "a b", "a/b", "a@b", "a\\b", "a?b", "a#b", "a:b", "a:99999", "[::1", "a\r\nHost: b", None), 400
    )
    assert {host: redirect_of(gateway, "/", host) for host in hosts} == hosts
    assert redirect_of(gateway, "/", None, version="1.0") == 400
    for method in ("POST", "PUT", "DELETE", "OPTIONS", "PATCH"):
        refusal = ask(gateway, "/a/x", method=method, rest="Content-Length: 2\r\n\r\n{}")
        assert (refusal.status, refusal.getheader("Allow"), refusal.getheader("Location")) == (405, "GET, HEAD", None)
        assert "with HTTPS" in json.loads(refusal.body)["fault"]["description"]
    assert world.backend.requests == before
    lines = gateway.logged("/a/x", 7)
    assert {(line["status"], line["reason"], line["client"], line.get("api")) for line in lines} == {
        (308, "redirected to HTTPS", "127.0.0.1", None),
        (405, "method needs HTTPS", "127.0.0.1", None),
    }
    return gateway


@pytest.mark.story
def port_80_is_closed_by_default_and_names_another_https_port(world, _):
    port, https = free_port(), free_port()
    without = serve(world, PATHS, environment={"GATEWAY_REDIRECT_PORT": str(port)})
    assert not is_listening(port)
    without.stop()
    gateway = world.gateway(
        **variables(GATEWAY_REDIRECT_TO=str(https), GATEWAY_HTTPS_PORT=str(https), GATEWAY_REDIRECT_PORT=str(port))
    ).start()
    followed = subprocess.run(
        ["curl", "-skL", "-w", " %{url_effective}", f"http://127.0.0.1:{port}/health/"],
        capture_output=True,
        text=True,
        check=True,
    )
    assert followed.stdout == f'{{"status":"healthy"}} https://127.0.0.1:{https}/health/'
    refused = world.gateway(**variables(GATEWAY_ACME_SOLVERS="shop.example=solver")).run()
    assert refused.returncode != 0 and "GATEWAY_ACME_SOLVERS" in refused.stderr
    return gateway


@pytest.mark.story(variants=DEDICATED_AND_MEMBER)
def no_setting_of_an_api_applies_on_port_80(world, _, is_member):
    fields = {
        "sourceRanges": {"allow": ["192.0.2.0/24"]},
        "cors": {"allowOrigins": ["https://a.example"]},
        "errors": "problem",
        "headers": {"response": {"set": {"Strict-Transport-Security": "max-age=60"}}},
    }
    with running(Solver()) as solver:
        if is_member:
            pod = SharedPod(world, **variables(solver))
            pod.add("a", api("/"), {"version": 10, "api": fields})
            gateway = pod.gateway.start()
        else:
            contract = compile_documents(world, {"a.json": json.dumps(api("/"))}, conf={"version": 10, "api": fields})
            gateway = world.gateway(contract, **variables(solver)).start()
        control = call(gateway, "/open", {"Origin": "https://a.example"})
        assert (
            control.status == 403
            and control.getheader("Strict-Transport-Security")
            and control.getheader("Access-Control-Allow-Origin")
        )
        for target, host, method, status in (
            ("/open", "a", "GET", 308),
            ("/open", "a", "POST", 405),
            ("/open", "a/b", "GET", 400),
            (CHALLENGE + "t", "shop.example", "GET", 200),
        ):
            response = ask(gateway, target, host, method, rest="Origin: https://a.example\r\n\r\n")
            assert response.status == status and "problem" not in response.getheader("Content-Type")
            assert not response.getheader("Strict-Transport-Security") and not response.getheader(
                "Access-Control-Allow-Origin"
            )
        assert "member" not in gateway.logged(CHALLENGE + "t")[0]
    return gateway


@pytest.mark.story
def a_solver_gets_only_a_token_and_its_host(world, _):
    with running(Solver()) as solver:
        gateway = serve(world, PATHS, environment=variables(solver))
        smuggled = "GET /admin HTTP/1.1\r\nHost: a\r\n\r\n"
        rest = "Cookie: a=b\r\nX-Forwarded-For: 10.0.0.1\r\nUpgrade: websocket\r\n"
        rest += f"Content-Length: {len(smuggled)}\r\n\r\n{smuggled}"
        assert ask(gateway, CHALLENGE + "aZ09-_", "SHOP.example:80", rest=rest).body == b"token.key"
        assert solver.heads == [f"GET {CHALLENGE}aZ09-_ HTTP/1.1|Host: shop.example|"]
        others = [CHALLENGE + end for end in ("", "a/", "a/b", "../a", "a?b", "a.b", "a%41", "a;b", "a=", "a" * 256)]
        others += ["/" + CHALLENGE + "a", CHALLENGE.upper() + "a", "/a" + CHALLENGE + "a"]
        assert [redirect_of(gateway, target) for target in others] == [
            "https://shop.example" + target for target in others
        ]
        assert [
            ask(gateway, CHALLENGE + "a", host, method).status
            for host, method in (
                ("other.example", "GET"),
                ("a.shop.example", "GET"),
                ("shop.example", "HEAD"),
                ("shop.example", "POST"),
            )
        ] == [308, 308, 308, 405]
        assert len(solver.heads) == 1
        chance = random.Random(1)
        tokens = ["".join(chance.choices("aZ9-_" * 4 + "/.?%;#&=\\", k=chance.randint(1, 5))) for _ in range(100)]
        forwarded = [token for token in tokens if ask(gateway, CHALLENGE + token).status == 200]
        assert forwarded == [token for token in tokens if set(token) <= set("aZ9-_")] and len(solver.heads) == 1 + len(
            forwarded
        )
    return gateway


@pytest.mark.story
def a_caller_gets_only_a_short_plain_text_from_a_solver(world, _):
    with running(Solver()) as solver:
        gateway = serve(world, PATHS, environment=variables(solver))
        solver.response = solution(
            "<script>".ljust(1024), headers="Content-Type: text/html\r\nSet-Cookie: a=b\r\nX-Own: 1\r\n"
        )
        response = ask(gateway, CHALLENGE + "a")
        assert (response.status, len(response.body)) == (200, 1024)
        assert (response.getheader("Content-Type"), response.getheader("X-Content-Type-Options")) == (
            "text/plain",
            "nosniff",
        )
        assert not response.getheader("Set-Cookie") and not response.getheader("X-Own")
        failures = [
            (solution("private".ljust(1025)), "too long"),
            (solution("private".ljust(100000)), "too long"),
            (b"private\r\n\r\n", "not HTTP"),
            (solution("private", 302, "Location: /a\r\n"), "status 302"),
            (solution("private", 500), "status 500"),
        ]
        for i, (solver.response, detail) in enumerate(failures):
            response = ask(gateway, f"{CHALLENGE}{i}")
            assert response.status == 404 and b"private" not in response.body and not response.getheader("Location")
            assert detail in gateway.logged(f"{CHALLENGE}{i}")[0]["detail"]
        assert ask(gateway, CHALLENGE + "a", "gone.example").status == 404
        solver.response, n = None, len(solver.heads)
        with send(gateway, CHALLENGE + "left"):
            wait("the solver's request", lambda: len(solver.heads) > n)
            assert get(gateway, "/a/x")[0] == 200
        assert solver.was_left.wait(PATIENCE)
        assert "timed out" in gateway.logged(CHALLENGE + "left")[0]["detail"]
    return gateway


@pytest.mark.story
def refusals_on_port_80_use_up_the_clients_budget(world, _):
    gateway = serve(world, PATHS, environment=variables(GATEWAY_CLIENT_BUDGET="1"))
    assert {ask(gateway, "/").status for _ in range(30)} == {308}
    assert gateway.metric("gateway_client_budget_exceeded_total") == 0
    # At this scale, the budget has room for ten refusals, and regains one each second.
    wait(
        "a delayed refusal",
        lambda: (
            ask(gateway, CHALLENGE + "a", "gone.example").status == 404
            and gateway.metric("gateway_client_budget_exceeded_total")
        ),
    )
    return gateway

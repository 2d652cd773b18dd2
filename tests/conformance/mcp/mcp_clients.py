"""The official MCP clients, and the official conformance package. They need deploy/local/counterparts.sh mcp."""

import http.server
import json
import re
import subprocess
import threading
import urllib.parse

import pytest

from support import mcp_tools
from support.world import CLAIMS, HERE, basic, free_port, is_listening, running, wait

TOOLS = HERE.parent.parent / "build/tools/mcp"
# With the checks that no server with only tools can meet: they need prompts, resources, or a tool that needs a capability of its client.
SCENARIOS = {
    "server-stateless": ["sep-2575-server-rejects-undeclared-capability", "sep-2575-missing-capability-http-400"],
    "tools-list": [],
    "caching": [f"sep-2549-{name}-list-caching-hints" for name in ("prompts", "resources", "resources-templates")],
    "http-header-validation": [],
    "dns-rebinding-protection": [],
}
PROBES = "".join(
    f"  /{name}: {{get: {{operationId: {name}}}}}\n" for name in ("test_logging_tool", "test_streaming_elicitation")
)


class Handler(http.server.BaseHTTPRequestHandler):
    def reply(self, status, body):
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def do_GET(self):
        url = self.server.url
        self.reply(
            200,
            {
                "issuer": url,
                "authorization_endpoint": url + "/authorize",
                "token_endpoint": url + "/token",
                "response_types_supported": ["code"],
            },
        )

    def do_POST(self):
        form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        if self.headers["Authorization"] != basic("agent", "password"):
            return self.reply(401, {"error": "invalid_client"})
        self.server.resources.append(form["resource"])
        claims = {"iss": self.server.url, "sub": "agent", "exp": CLAIMS["exp"], "scope": "read write"}
        return self.reply(
            200, {"access_token": self.server.tokens.sign(claims), "token_type": "Bearer", "expires_in": 600}
        )

    def log_message(self, *_):
        pass


class Issuer(http.server.ThreadingHTTPServer):
    def __init__(self, tokens):
        super().__init__(("127.0.0.1", 0), Handler)
        self.tokens, self.url, self.resources = tokens, f"http://127.0.0.1:{self.server_address[1]}/realms/shop", []
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def stop(self):
        self.shutdown()
        self.server_close()


def sdk(language, url, mode, credentials, tool, arguments):
    done = subprocess.run(
        [HERE / "sdk/client.sh", language, url, mode, json.dumps(credentials), tool, json.dumps(arguments)],
        capture_output=True,
        text=True,
        check=False,
        timeout=120,
    )
    assert done.returncode == 0, (language, mode, done.stderr[-1500:])
    return json.loads(done.stdout)


@pytest.mark.story
def mcp_official_sdks_sign_in_list_and_call(world, _):
    with running(Issuer(world.tokens)) as issuer:
        gateway = mcp_tools.serve(
            world, mcp_tools.SHOP, {"mcp": {"enabled": True}, "operations": mcp_tools.RULES}, issuer.url
        )
        url = f"http://127.0.0.1:{gateway.http}/a/mcp"
        client = {"id": "agent", "secret": "password", "issuer": issuer.url}
        for language in ("python", "typescript"):
            for mode, version in [("auto", "2026-07-28"), ("legacy", "2025-11-25")]:
                seen = sdk(language, url, mode, client, "list_orders", {"page_size": 2})
                assert (seen["version"], seen["structured"]["target"]) == (version, "/orders?page%5Bsize%5D=2"), seen
                assert seen["tools"] == ["anything", "list_orders", "place_order", "show_order", "status"], seen
            seen = sdk(language, url, "auto", client, "place_order", {"body": {"seats": 0}})
            assert seen["isError"] and "body/seats: must be at least 1" in seen["text"], seen
        assert set(issuer.resources) == {url}, issuer.resources
    return gateway


@pytest.mark.story
def mcp_official_sdks_sign_in_to_the_backends_own_server(world, _):
    port = free_port()
    world.servers.append(subprocess.Popen([TOOLS / "bin/python", HERE / "sdk/server.py", str(port)]))
    wait("the MCP server", lambda: is_listening(port))
    fields = {
        "mcp": {"enabled": True, "server": "backend"},
        "backends": [{"url": f"http://127.0.0.1:{port}"}],
        "operations": [{"match": "*", "scopes": ["read"]}],
    }
    with running(Issuer(world.tokens)) as issuer:
        gateway = mcp_tools.serve(world, "paths: {/mcp: {get: {}, post: {}, delete: {}}}", fields, issuer.url)
        url = f"http://127.0.0.1:{gateway.http}/a/mcp"
        for language in ("python", "typescript"):
            for mode in ("auto", "legacy"):
                seen = sdk(
                    language,
                    url,
                    mode,
                    {"id": "agent", "secret": "password", "issuer": issuer.url},
                    "add",
                    {"a": 2, "b": 3},
                )
                assert (seen["tools"], seen["text"]) == (["add"], "5"), seen
        assert set(issuer.resources) == {url}, issuer.resources
    return gateway


@pytest.mark.story
def mcp_official_conformance_package_passes_each_check_about_tools(world, _):
    gateway = mcp_tools.serve(world, mcp_tools.SPECIAL + PROBES)
    for scenario, unmet in SCENARIOS.items():
        done = subprocess.run(
            [
                "node",
                TOOLS / "node_modules/.bin/conformance",
                "server",
                "--scenario",
                scenario,
                "--url",
                f"http://127.0.0.1:{gateway.http}/a/mcp",
                "--spec-version",
                "2026-07-28",
            ],
            capture_output=True,
            text=True,
            check=False,
            cwd=world.folder,
            timeout=120,
        )
        results = re.findall(r"\[([\w-]+) *\] \S*?(SUCCESS|FAILURE|WARNING)", done.stdout)
        assert {name for name, result in results if result != "SUCCESS"} == set(unmet) and len(results) > len(unmet), (
            done.stdout + done.stderr
        )
    return gateway

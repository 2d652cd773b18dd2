"""APIs that have routes and no document, on a laptop's gateway: the examples of the manual, the defaults, and the tools."""

import contextlib
import json
import re
import signal
import subprocess
import urllib.request
from pathlib import Path

import pytest
import yaml

from support.backend import Backend
from support.calls import call, head_of
from support.laptop import ALICE, SECURITIES, without_cluster
from support.learning import learn
from support.scripted import PROTOCOLS
from support.world import free_port, running, wait

PAGE = Path("docs/reference/routes.md")
EXAMPLE = re.compile(
    r"```yaml\n(apiVersion[^`]*)```\n(?:(?!```).)*?\| Call \| Needs credentials \| Goes to \|\n[-|]+\n((?:\|[^\n]*\n)+)",
    re.S,
)
ROW = re.compile(r"\| `(\w+) (\S+)` \| (yes|no) \| `http://([^/]+)(\S+)` \|")
DOCUMENT = {
    "openapi": "3.0.3",
    "info": {"title": "Shop", "version": "1"},
    "paths": {"/orders": {"get": {"summary": "Lists orders"}}},
}
OBJECTS = SECURITIES.replace("name: users", "name: login").replace("name: two", "name: logins")


def api(**spec):
    return yaml.safe_dump(
        {"apiVersion": "wso2.com/v1alpha1", "kind": "API", "metadata": {"name": "shop"}, "spec": spec}
    )


def backends(port):
    return [{"url": f"http://127.0.0.1:{port}"}]


def folder_with(world, manifest):
    folder = world.folder / f"routes-{free_port()}"
    folder.mkdir()
    (folder / "shop.yaml").write_text(f"{manifest}\n---\n{OBJECTS}")
    if "shop-openapi" in manifest:
        (folder / "shop-openapi.json").write_text(json.dumps(DOCUMENT))
    return folder


@contextlib.contextmanager
def served(world, folder):
    subprocess.run([world.build / "bin/toolkit", "check", "--strict", folder], check=True, stdout=subprocess.DEVNULL)
    gateway = without_cluster(world)
    gateway.environment["GATEWAY_WORKERS"] = "1"
    with open(gateway.err_path, "ab") as err, open(gateway.log_path, "ab") as log:
        gateway.process = subprocess.Popen([gateway.binary, folder], env=gateway.environment, stdout=log, stderr=err)
    try:
        wait("the gateway's health", lambda: gateway.is_healthy("/health/"))
        yield gateway
    finally:
        gateway.stop(signal.SIGQUIT)


@pytest.mark.story
def the_examples_of_the_page_on_routes_send_each_call_where_their_tables_say(world, _):
    text = PAGE.read_text()
    examples = EXAMPLE.findall(text)
    assert len(examples) == text.count("| Call | Needs credentials | Goes to |") >= 3
    with running(web := Backend(), orders := Backend(), accounts := Backend()):
        ports = {"web:3000": web.port, "orders:8000": orders.port, "accounts:8080": accounts.port}
        for manifest, table in examples:
            with served(
                world, folder_with(world, re.sub("|".join(ports), lambda host: f"127.0.0.1:{ports[host[0]]}", manifest))
            ) as gateway:
                for row in table.splitlines():
                    method, path, is_guarded, host, target = ROW.fullmatch(row).groups()
                    if is_guarded == "yes":
                        assert call(gateway, path, method=method).status == 401, row
                    seen = json.loads(call(gateway, path, ALICE if is_guarded == "yes" else {}, method).body)
                    assert (seen["port"], seen["target"]) == (ports[host], target), row


@pytest.mark.story(variants=PROTOCOLS)
def an_api_without_a_document_has_the_defaults_for_web_applications(world, _, protocol):
    routes = [
        {"path": "/*", "open": True},
        {"path": "/admin/*", "security": ["login"]},
        {"path": "/down/*", "open": True, "backends": backends(free_port())},
    ]
    with served(
        world, folder_with(world, api(security=["login"], backends=backends(world.backend.port), routes=routes))
    ) as gateway:
        expected = {
            "/branches/feature%2Fx": 200,
            "/files/a%3Bb": 200,
            "/admin%2Fusers": 400,
            "/admin/users": 401,
            "/down/x": 502,
            "/health/db": 200,
        }
        assert {path: head_of(gateway, protocol, path)[0] for path in expected} == expected
        assert head_of(gateway, protocol, "/down/x")[1]["Content-Type"] == "application/problem+json"
        assert json.loads(call(gateway, "/health").body)["target"] == "/health"
        assert json.loads(call(gateway, "/health/").body) == {"status": "healthy"}
        line = gateway.logged("/health/db")[0]
        assert (line["api"], line["version"], line["operation"], "upstream_ms" in line) == (
            "shop",
            "v1",
            "GET /*",
            True,
        )
        with urllib.request.urlopen(f"http://127.0.0.1:{gateway.metrics}/metrics") as metrics:
            assert re.search(
                rb'gateway_requests_total\{[^}]*operation="GET /admin/\*",status="4xx"\} 1\n', metrics.read()
            )
        # Twice the built-in limit, since a window may end between two calls.
        files = [
            "curl",
            "-sk",
            protocol,
            "-w",
            "%{stderr}%{http_code}\n",
            f"https://127.0.0.1:{gateway.https}/src/[1-1001].js",
        ]
        assert subprocess.run(files, capture_output=True, check=True).stderr.split() == [b"200"] * 1001


@pytest.mark.story(
    variants=[
        ("{name}", {}),
        ("{name} beside a document", {"definition": {"configmapName": "shop-openapi"}, "basePath": "/"}),
    ]
)
def an_open_route_gives_health_to_the_application(world, _, fields):
    def targets(gateway):
        return [
            json.loads(call(gateway, path).body).get("target")
            for path in ("/health", "/health?live", "/health/", "/health/?live", "/health/db")
        ]

    def folder(*more, **further):
        routes = [{"path": "/*", "backends": backends(world.backend.port)}] + [
            {"backends": backends(world.backend.port)} | route for route in more
        ]
        return folder_with(
            world,
            api(
                backends=backends(free_port()),
                routes=routes,
                operations=[{"match": "*", "open": True}],
                **fields | further,
            ),
        )

    def check(manifests):
        return subprocess.run(
            [world.build / "bin/toolkit", "check", manifests],
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=True,
        ).stdout

    with served(world, alone := folder()) as gateway:
        assert targets(gateway) == ["/health", "/health?live", None, None, "/health/db"]
        assert gateway.logged("/health")[0]["operation"] == "GET /*"
        with urllib.request.urlopen(f"http://127.0.0.1:{gateway.metrics}/health") as probe:
            assert json.load(probe) == {"status": "healthy"}
    assert "/health" not in check(alone)
    with served(world, behind_ingress := folder(ingressHostname="shop.example")) as gateway:
        assert targets(gateway)[0] == "/health", "no proxy probes a laptop"
    assert "/health" not in check(behind_ingress)
    route = {"path": "/health", "methods": ["GET"]}
    # The test of a build must not need the backend, and the route's guards apply.
    with served(
        world,
        guarded := folder(route | {"sourceRanges": {"allow": ["192.0.2.0/24"]}, "backends": backends(free_port())}),
    ) as gateway:
        assert [call(gateway, path).status for path in ("/health", "/health/")] == [403, 200]
    subprocess.run([gateway.binary, "--prove", guarded], env=gateway.environment, check=True, stdout=subprocess.DEVNULL)


@pytest.mark.story
def a_policy_and_the_limit_of_a_namespace_replace_the_defaults_without_a_document(world, _):
    others = """---
{apiVersion: wso2.com/v1alpha1, kind: APIPolicy, metadata: {name: company}, spec: {defaults: {errors: wso2, encodedSlashes: false}}}
---
{apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: unauthenticated},
 spec: {type: subscription, timeUnit: day, unitTime: 1, requestCount: {limit: 2}}}
"""
    with served(
        world, folder_with(world, api(backends=backends(free_port()), routes=[{"path": "/a/*", "open": True}]) + others)
    ) as gateway:
        paths = ["/a/b%2Fc", "/health/db", "/a/b%3Bc", "/a", "/a"]
        assert [call(gateway, path).status for path in paths] == [400, 404, 500, 500, 429]


@pytest.mark.story
def routes_are_no_tools_and_learn_leaves_them_alone(world, _):
    routes = [{"path": "/docs/*", "methods": ["GET"], "backends": backends(free_port())}]
    folder = folder_with(
        world,
        api(
            definition={"configmapName": "shop-openapi"},
            basePath="/shop",
            backends=backends(world.backend.port),
            routes=routes,
            mcp={"enabled": True},
            operations=[{"match": "*", "open": True}],
        ),
    )
    with served(world, folder) as gateway:
        listing = call(
            gateway,
            "/shop/mcp",
            {"Content-Type": "application/json", "Accept": "application/json, text/event-stream"},
            "POST",
            json.dumps({"jsonrpc": "2.0", "id": 1, "method": "tools/list"}),
        )
        assert [tool["description"] for tool in json.loads(listing.body)["result"]["tools"]] == ["Lists orders"]
        assert [call(gateway, path, method="POST").status for path in ("/shop/docs/start", "/shop/refunds")] == [
            405,
            404,
        ]
        gateway.logged("/shop/refunds")
    (folder / "access.log").write_bytes(gateway.log_path.read_bytes())
    overlay = learn(world, folder, "learned")
    assert "POST /refunds" in overlay and "/docs" not in overlay, overlay


@pytest.mark.story
def the_test_of_a_build_passes_routes_that_take_each_others_calls(world, _):
    folder = world.folder / "stub"
    (folder / "swagger").mkdir(parents=True)
    (folder / "swagger/stub.json").write_text(
        json.dumps(DOCUMENT | {"x-apim-stub": True, "x-wso2-basePath": "/", "paths": {}})
    )
    routes = [
        {"path": "/*"},
        {"path": "/{code}", "methods": ["GET"], "open": True},
        {"path": "/health", "methods": ["GET"]},
        {"path": "/api/*", "methods": ["GET", "POST"], "backendPath": "/v1/*"},
    ]
    (folder / "conf.json").write_text(
        json.dumps(
            {
                "securities": [{"name": "login", "type": "basic"}],
                "api": {"security": ["login"], "backends": backends(free_port()), "routes": routes},
            }
        )
    )
    subprocess.run(
        [
            world.build / "bin/toolkit",
            "compile",
            "--swagger",
            folder / "swagger",
            "--conf",
            folder / "conf.json",
            "--out",
            folder,
        ],
        check=True,
    )
    gateway = world.gateway((folder / "contract.json").read_text(), GATEWAY_TOOLKIT=str(world.build / "bin/toolkit"))
    proof = subprocess.run(
        [gateway.binary, "--prove"], env=gateway.environment, capture_output=True, text=True, check=False
    )
    assert "proved: /health, 2 secured operations" in proof.stdout, proof


@pytest.mark.story
def a_laptop_signs_its_own_certificate_if_the_named_secret_is_missing(world, _):
    manifest = api(backends=backends(world.backend.port), routes=[{"path": "/*", "open": True}], tlsSecretName="shop")
    with served(world, folder_with(world, manifest)) as gateway:
        assert head_of(gateway, "--http2", "/a")[0] == 200

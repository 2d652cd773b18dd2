"""The manifests of a cluster, served by `gateway FOLDER`."""

import hashlib
import http.client
import json
import pathlib
import signal
import socket
import subprocess
import threading

import pytest

from support import algorithms
from support.backend import Backend
from support.calls import call
from support.consumers import ask_for_key
from support.jwks import Issuer, token
from support.laptop import ALICE, SECURITIES, launch, printed, save, serve, without_cluster
from support.world import PATIENCE, basic, get, running, says_healthy, wait

API = """\
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: orders, namespace: shop}
spec:
  replicas: 1
  definition: {swaggerConfigmapNames: [orders-openapi]}
"""


def document(*open_paths):
    paths = {path: {"get": {"x-wso2-disable-security": True}} for path in ("/open", *open_paths)}
    return json.dumps(
        {
            "openapi": "3.0.0",
            "info": {"title": "Orders", "version": "1"},
            "x-wso2-basePath": "/orders",
            "x-wso2-production-endpoints": {"urls": ["http://orders.shop:8000/v2"]},
            "components": {
                "securitySchemes": {
                    "users": {"type": "http", "scheme": "basic"},
                    "keys": {"type": "apiKey", "in": "header", "name": "X-Key"},
                }
            },
            "paths": paths
            | {
                "/users": {"get": {"security": [{"users": []}]}},
                "/keys": {"get": {"security": [{"keys": []}]}},
                "/limited": {"get": {"x-wso2-disable-security": True, "x-wso2-throttling-tier": "two"}},
            },
        },
        indent=1,
    )


def manifests(world, name):
    folder = world.folder / f"laptop-{name}"
    folder.mkdir()
    (folder / "api.yaml").write_text(API)
    (folder / "securities.yaml").write_text(SECURITIES)
    (folder / "openapi.json").write_text(document())
    return folder


@pytest.mark.story
def the_examples_of_the_readme_need_only_services_and_an_issuer(world, _):
    example = "---\n".join(
        block.split("```")[0] for block in pathlib.Path("README.md").read_text().split("```yaml\n")[1:]
    )
    folder = world.folder / "readme"
    folder.mkdir()
    with running(Issuer()) as issuer:
        name = f"http://127.0.0.1:{issuer.port}"
        issuer.configuration = {"issuer": name, "jwks_uri": name + "/certs"}
        issuer.keys = [algorithms.jwk(world.tokens.kinds["P-256"], "P-256", kid="k")]
        for theirs, ours in (
            ("https://login.example/realms/shop", name),
            ("http://orders-app:8000", "http://orders.shop:8000"),
            ("http://web:3000", "http://orders.shop:8000"),
            ("http://products-v2", "http://orders.shop:8000"),
            ("http://products", "http://orders.shop:8000"),
            ("HASH", hashlib.sha256(b"key of acme").hexdigest()),
        ):
            assert theirs in example
            example = example.replace(theirs, ours)
        (folder / "manifests.yaml").write_text(example)
        subprocess.run([world.build / "bin/toolkit", "check", "--strict", folder], check=True)

        def status(gateway, path, audience=None):
            return get(gateway, path, audience and token(world, "P-256", "ES256", "k", iss=name, aud=audience))[0]

        gateway = serve(world, folder, "--api", "site")
        assert status(gateway, "/cart") == 200
        gateway.stop()
        gateway = serve(world, folder, "--api", "shop")
        calls = ("/products/7", None), ("/orders", None), ("/orders", "other"), ("/orders", "orders")
        assert [status(gateway, *row) for row in calls] == [200, 401, 401, 200]
        gateway.stop()
        gateway = serve(world, folder, "--api", "catalog")
        keys = "another key", *["key of acme"] * 4
        statuses = [call(gateway, "/catalog/v1/products/7", {"api_key": key}).status for key in keys]
        assert statuses == [401, 200, 200, 200, 429]
        assert b": send an API key in the header api_key" in call(gateway, "/catalog/v1/products/7").body
        gateway.stop()


@pytest.mark.story
def a_laptop_serves_the_manifests_of_a_cluster(world, _):
    gateway = serve(world, manifests(world, "served"))
    status, body = get(gateway, "/orders/open")
    assert (status, json.loads(body)["target"]) == (200, "/v2/open"), body
    assert [
        get(gateway, "/orders/users", headers=h)[0] for h in ({}, {"Authorization": basic("alice", "x")}, ALICE)
    ] == [401, 401, 200]
    status, key = ask_for_key(gateway, ALICE["Authorization"])
    assert (status, get(gateway, "/orders/keys", headers={"X-Key": key})[0]) == (200, 200)
    assert 429 in [get(gateway, "/orders/limited")[0] for _ in range(5)]
    printed(gateway, f"serving Orders 1 at https://127.0.0.1:{gateway.https}/orders")
    assert gateway.stop(signal.SIGQUIT) == 0


@pytest.mark.story
def a_laptop_serves_a_member_without_its_shared_gateway(world, _):
    folder = manifests(world, "member")
    member = API.replace("\nspec:\n", "\nspec:\n  sharedGateway: common\n  hosts: [api.acme.test]\n")
    assert member != API
    (folder / "api.yaml").write_text(member)
    gateway = serve(world, folder)
    assert [get(gateway, "/orders/users", headers=h)[0] for h in ({}, ALICE)] == [401, 200]
    assert gateway.stop(signal.SIGQUIT) == 0


@pytest.mark.story
def a_laptop_knows_consumers_and_follows_a_deny_list(world, _):
    folder = manifests(world, "callers")
    listed = f"consumers: [{{name: job, keySha256: [{hashlib.sha256(b'key').hexdigest()}]}}]"
    securities = SECURITIES.replace("securityConfig: [{credentials: alice, validateAllowedAPIs: false}]", listed)
    (folder / "securities.yaml").write_text(securities)
    gateway = serve(world, folder, "--watch")
    assert [get(gateway, "/orders/keys", headers={"X-Key": key})[0] for key in ("key", "other")] == [200, 401]
    save(folder / "securities.yaml", securities.replace(listed, listed + ", deny: [{claim: sub, values: [job]}]"))
    wait("the refusal", lambda: get(gateway, "/orders/keys", headers={"X-Key": "key"})[0] == 403)
    assert gateway.stop(signal.SIGQUIT) == 0


@pytest.mark.story
def a_laptop_serves_a_document_in_several_files(world, _):
    folder = manifests(world, "split")
    root = json.loads(document())
    root["paths"]["/split"] = {"$ref": "paths/split.yaml"}
    (folder / "openapi.json").write_text(json.dumps(root | {"x-apim-validation": {"requests": "enforce"}}))
    (folder / "paths").mkdir()
    (folder / "paths/split.yaml").write_text(
        "get: {x-wso2-disable-security: true, parameters: [{name: n, in: query, schema: {$ref: ../n.yaml}}]}"
    )
    (folder / "n.yaml").write_text("type: integer")
    gateway = serve(world, folder)
    assert [get(gateway, f"/orders/split?n={n}")[0] for n in ("1", "x")] == [200, 400]
    assert gateway.stop(signal.SIGQUIT) == 0
    (folder / "n.yaml").write_text("\ntype: int")
    done = subprocess.run([world.build / "bin/toolkit", "check", folder], capture_output=True, text=True, check=False)
    assert done.returncode == 1 and "n.yaml:2: " in done.stderr, done


@pytest.mark.story
def a_laptop_applies_the_overlays_of_its_folder(world, _):
    folder = manifests(world, "overlaid")
    (folder / "api.yaml").write_text(API.replace("[orders-openapi]", "[orders-openapi], overlays: [routes]"))
    (folder / "routes.yaml").write_text("""\
overlay: 1.1.0
actions:
  - {target: $.paths, update: {/files/*: {get: {x-wso2-disable-security: true}}}}
  - {target: "$.paths['/open']", remove: true}
""")
    for _ in ("with an API", "without one"):
        gateway = serve(world, folder)
        assert [get(gateway, f"/orders/{path}")[0] for path in ("files/a/b", "open")] == [200, 404]
        assert gateway.stop(signal.SIGQUIT) == 0
        (folder / "api.yaml").unlink(missing_ok=True)


@pytest.mark.story
def a_laptop_applies_edits_and_refuses_no_connection(world, _):
    folder = manifests(world, "edited")
    gateway = serve(world, folder, "--watch")
    key = ask_for_key(gateway, ALICE["Authorization"])[1]
    done, refused = threading.Event(), []

    def connect():
        while not done.wait(0.002):
            try:
                socket.create_connection(("127.0.0.1", gateway.http), PATIENCE).close()
            except OSError as error:
                refused.append(error)

    thread = threading.Thread(target=connect)
    thread.start()
    try:
        mutual = json.loads(document("/new")) | {"x-wso2-mutual-ssl": "optional"}  # needs a new gateway
        save(folder / "openapi.json", json.dumps(mutual))
        wait("the new operation", lambda: get(gateway, "/orders/new")[0] == 200)
        save(folder / "securities.yaml", SECURITIES.replace("wonderland", "looking-glass"))
        wait(
            "the new password",
            lambda: get(gateway, "/orders/users", headers={"Authorization": basic("alice", "looking-glass")})[0] == 200,
        )
    finally:
        done.set()
        thread.join()
    assert not refused, refused
    assert get(gateway, "/orders/keys", headers={"X-Key": key})[0] == 200
    assert gateway.stop(signal.SIGINT) == 0
    assert not says_healthy("127.0.0.1", gateway.http)


@pytest.mark.story
def a_laptop_keeps_counts_and_connections_over_an_edit(world, _):
    folder = manifests(world, "in-place")
    (folder / "securities.yaml").write_text(SECURITIES.replace("hour", "year"))
    gateway = serve(world, folder, "--watch")
    kept = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)
    assert [get(gateway, "/orders/limited", connection=kept)[0] for _ in range(3)] == [200, 200, 429]
    save(folder / "openapi.json", document("/new"))
    printed(gateway, "gateway: serving", 2)
    assert [get(gateway, path, connection=kept)[0] for path in ("/orders/new", "/orders/limited")] == [200, 429]

    issuer = {
        "apiVersion": "wso2.com/v1alpha1",
        "kind": "Security",
        "metadata": {"name": "login"},
        "spec": {
            "type": "JWT",
            "securityConfig": [{"issuer": f"https://127.0.0.1:{world.refused}", "audience": "orders"}],
        },
    }
    save(folder / "api.yaml", API + "  security: [login]\n---\n" + json.dumps(issuer))
    printed(gateway, "the last valid state is served")
    assert "gateway: cannot fetch the keys of the new issuer" in gateway.err_path.read_text(), (
        gateway.err_path.read_text()
    )
    assert get(gateway, "/orders/users", headers=ALICE, connection=kept)[0] == 200
    assert gateway.stop(signal.SIGQUIT) == 0


@pytest.mark.story
def a_laptop_keeps_the_last_valid_state(world, _):
    folder = manifests(world, "broken")
    gateway = serve(world, folder, "--watch")
    edits = [
        ("api.yaml", API + "  mode: [", "api.yaml: line"),
        ("securities.yaml", SECURITIES + "  x: [", "securities.yaml: line"),
        ("openapi.json", document()[:-9], "openapi.json: line"),
        ("securities.yaml", SECURITIES.replace("hour", "fortnight"), "fortnight"),
    ]
    for n, (name, text, message) in enumerate(edits, 1):
        valid = (folder / name).read_text()
        save(folder / name, text)
        printed(gateway, "the last valid state is served", n)
        assert message in gateway.err_path.read_text(), gateway.err_path.read_text()
        assert [get(gateway, "/orders/users", headers=h)[0] for h in ({}, ALICE)] == [401, 200]
        save(folder / name, valid)
        printed(gateway, "gateway: serving", n + 1)
    assert gateway.stop(signal.SIGQUIT) == 0


@pytest.mark.story
def a_laptop_takes_access_away_beside_a_mistake(world, _):
    folder = manifests(world, "revoking")
    gateway = serve(world, folder, "--watch")
    fresh = {"Authorization": basic("alice", "fresh")}
    changed = SECURITIES.replace("wonderland", "fresh")
    users = "type: basic, securityConfig: [{credentials: alice}"
    # Each edit has the statuses of the old and of the new password.
    edits = [
        (SECURITIES.replace("{name: alice}", "{name: bob}"), API, [401, 401]),
        (changed.replace(users, users + ", {credentials: missing}"), API, [401, 200]),
        (changed, API + "  mode: [", [401, 200]),
        (
            SECURITIES.replace("type: basic", "deny: [{claim: sub, values: [alice]}], type: basic"),
            API + "  unknown: 1",
            [403, 401],
        ),
    ]

    def statuses():
        return [get(gateway, "/orders/users", headers=headers)[0] for headers in (ALICE, fresh)]

    for securities, api, expected in edits:
        save(folder / "api.yaml", api)
        save(folder / "securities.yaml", securities)
        wait(f"the statuses {expected}", lambda expected=expected: statuses() == expected)
        save(folder / "api.yaml", API)
        save(folder / "securities.yaml", SECURITIES)
        wait("the first password", lambda: statuses() == [200, 401])
    assert gateway.stop(signal.SIGQUIT) == 0


@pytest.mark.story(variants=[("{name}, beside manifests", True), ("{name}, beside a document", False)])
def a_laptop_skips_a_file_that_is_commented_out(world, _, has_manifests):
    folder = manifests(world, f"comments-{has_manifests}")
    (folder / "old.yaml").write_text("".join(f"# {line}\n" for line in API.splitlines()))
    if not has_manifests:
        (folder / "api.yaml").unlink()
        (folder / "securities.yaml").unlink()
        whole = json.loads(document())
        (folder / "openapi.json").write_text(json.dumps(whole | {"paths": {"/open": whole["paths"]["/open"]}}))
    gateway = serve(world, folder)
    assert get(gateway, "/orders/open")[0] == 200
    assert gateway.stop(signal.SIGQUIT) == 0


@pytest.mark.story
def a_laptop_waits_for_the_first_valid_state(world, _):
    folder = manifests(world, "late")
    (folder / "openapi.json").unlink()
    gateway = launch(world, folder, "--watch")
    printed(gateway, "waiting for an edit")
    assert "ConfigMap orders-openapi" in gateway.err_path.read_text()
    save(folder / "openapi.json", document())
    wait("the gateway's health", gateway.is_healthy)
    assert gateway.stop(signal.SIGQUIT) == 0


@pytest.mark.story
def a_laptop_serves_documents_with_securities_and_no_api(world, _):
    folder = manifests(world, "plain")
    (folder / "api.yaml").unlink()
    with running(Backend()) as other:
        gateway = serve(world, folder, "--backend", f"http://127.0.0.1:{other.port}/other")
        status, body = get(gateway, "/orders/users", headers=ALICE)
        assert (status, json.loads(body)["target"]) == (200, "/other/users"), body
        assert gateway.stop(signal.SIGQUIT) == 0


@pytest.mark.story
def a_laptop_refuses_a_misspelt_field_of_which_toolkit_check_warns(world, _):
    folder = manifests(world, "misspelt")
    (folder / "api.yaml").write_text(API + "  ratelimits: [two]")
    done = without_cluster(world).run("--check", folder)
    assert done.returncode == 1 and "spec.ratelimits: unknown field; did you mean rateLimits?" in done.stderr, done
    done = subprocess.run([world.build / "bin/toolkit", "check", folder], capture_output=True, text=True, check=False)
    assert done.returncode == 0 and "ignored; did you mean rateLimits?" in done.stderr, done


@pytest.mark.story
def a_laptop_names_what_is_wrong_with_its_flags(world, _):
    folder = manifests(world, "flags")
    gateway = without_cluster(world)
    assert gateway.run("--check", folder).returncode == 0
    assert (
        subprocess.run([world.build / "bin/toolkit", "check", folder], capture_output=True, check=False).returncode == 0
    )
    (folder / "second.yaml").write_text(API.replace("name: orders,", "name: second,"))
    for flags, status, message in (
        ((), 1, "choose one of orders, second with --api"),
        (("--api", "second", "--backend", "localhost:8000"), 1, "expected a URL"),
        (("--api", "second", "--backend", "ordres=http://localhost"), 1, "the backends are: orders.shop:8000"),
        (("--wacht",), 2, "--wacht"),
    ):
        done = gateway.run(folder, *flags)
        assert done.returncode == status and message in done.stderr, done

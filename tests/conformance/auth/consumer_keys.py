"""The expiry of consumers' keys, and how logs and usage reports name them."""

import hashlib
import json
import time

import pytest

from support.bus import Bus
from support.calls import bearer, call, head_of
from support.compiled import compile_documents, document
from support.consumers import consumer, consumers
from support.laptop import save, serve
from support.usage import collect, number, publishing
from support.world import running, wait

DOCUMENT = """components: {securitySchemes: {jobs: {type: apiKey, in: header, name: api_key}}}
paths:
  /both: {get: {security: [{jobs: [], staff: []}]}}
  /**: {get: {security: [jobs: []]}}"""


def gateway_with(world, make, *entries):
    securities = [
        {
            "name": "staff",
            "type": "JWT",
            "issuers": [{"issuer": "staff", "keys": [{"pem": world.tokens.pem}]}],
        },
        {"name": "jobs", "type": "apikey", "consumers": True},
    ]
    gateway = make(compile_documents(world, {"a.yaml": document("A", "/a", DOCUMENT)}, securities))
    gateway.write_credentials("jobs", consumers(*entries))
    return gateway.start()


def key_id(key):
    return hashlib.sha256(key.encode()).hexdigest()[:8]


def line_of(gateway, path, headers):
    call(gateway, path, headers)
    (line,) = gateway.logged(path)
    return line["status"], line.get("reason"), line.get("application"), line.get("key_id")


@pytest.mark.story
def a_consumer_of_a_manifest_gets_401_after_its_expiry(world, _):
    entries = [
        consumer("late", "late", expires="9999-12-31"),
        consumer("past", "past", expires="2020-12-31"),
        consumer("time", "time", expires="2020-12-31T18:00:00+01:00"),
    ]
    api = {"security": ["partners"], "backends": [{"url": "http://orders:8000"}], "routes": [{"path": "/*"}]}
    objects = [("API", "shop", api), ("Security", "partners", {"type": "apiKey", "consumers": entries})]
    folder = world.folder / "expiry"
    folder.mkdir()
    save(
        folder / "all.yaml",
        "\n---\n".join(
            json.dumps({"apiVersion": "wso2.com/v1alpha1", "kind": kind, "metadata": {"name": name}, "spec": spec})
            for kind, name, spec in objects
        ),
    )
    gateway = serve(world, folder)
    for protocol in ("--http1.1", "--http2"):
        found = [head_of(gateway, protocol, "/x", "-H", f"api_key: {entry['name']}")[0] for entry in entries]
        assert found == [200, 401, 401], protocol
    gateway.stop()


@pytest.mark.story
def a_cached_key_of_a_consumer_expires_and_the_log_names_each_key(world, _):
    expires = int(time.time()) + 2
    moved = {"#expires": 1, "#keys": consumer("", "gone")["keySha256"]}
    gateway = gateway_with(
        world,
        lambda contract: world.gateway(contract, GATEWAY_WORKERS="1", GATEWAY_CLIENT_BUDGET="0"),
        consumer("acme", "old", "new"),
        consumer("soon", "soon", claims={"#expires": expires}),
        consumer("gone", claims=moved),
    )
    wait("the expiry", lambda: call(gateway, "/a/x", {"api_key": "soon"}).status == 401)
    assert time.time() >= expires
    for key in ("old", "new"):
        assert line_of(gateway, f"/a/{key}", {"api_key": key}) == (200, None, "acme", key_id(key))
    for key in ("soon", "gone"):
        assert line_of(gateway, f"/a/{key}", {"api_key": key}) == (401, "key expired", key, key_id(key))
    # An unknown key may be somebody's password.
    assert line_of(gateway, "/a/unknown", {"api_key": "guess"}) == (401, "key of no consumer", None, None)
    assert call(gateway, "/a/both", {"api_key": "soon"} | bearer(world, "staff")).status == 401
    return gateway


@pytest.mark.story
def usage_names_a_consumer_alone_and_beside_a_token(world, _):
    bus = Bus(world.folder / "consumers").start()
    observer = bus.observe("evt.usage.>")
    entries = [consumer("acme", "acme", plan="Unlimited"), consumer("bolt", "bolt")]
    gateway = gateway_with(world, lambda contract: publishing(world, bus, contract=contract), *entries)
    with running(bus):
        call(gateway, "/a/x", {"api_key": "acme"})
        call(gateway, "/a/x", {"api_key": "bolt"})
        call(gateway, "/a/both", {"api_key": "acme"} | bearer(world, "staff", client_id="web"))
        events = collect(observer, lambda events: number(events) == 3)
    acme = {"security": "jobs", "name": "acme", "plan": "Unlimited"}
    assert number(events, consumer=acme, application="acme", status=200) == 1, events
    assert number(events, consumer=acme, application="web", status=200) == 1, events
    assert number(events, consumer={"security": "jobs", "name": "bolt"}) == 1, events
    return gateway

"""The caller's address, as the backend and sourceRanges see it."""

import pytest

from support.calls import OPEN, call, serve
from support.compiled import compile_documents, document
from support.shared import unlimited
from support.traffic import seen

ANY_PATH = "paths: {/**: {get: {}}}\n"


@pytest.mark.story(variants=[(f"{{name}}, behind {n} proxies", n) for n in range(3)])
def the_backend_gets_only_the_client_and_the_trusted_proxies(world, _, proxies):
    gateway = serve(world, OPEN + ANY_PATH, environment={"GATEWAY_TRUSTED_PROXIES": str(proxies)})
    for sent, kept in (
        ([], ("", "", "")),
        (["192.0.2.1"], ("", "192.0.2.1, ", "")),
        (["forged, 192.0.2.1, 192.0.2.2"], ("", "192.0.2.2, ", "192.0.2.1, 192.0.2.2, ")),
        (["192.0.2.9, [2001:db8::1]:443", "192.0.2.2"], ("", "192.0.2.2, ", "2001:db8::1,192.0.2.2, ")),
        (["192.0.2.9, forged, forged"], ("", "", "")),
    ):
        headers = dict(zip(("X-Forwarded-For", "x-forwarded-for"), sent, strict=False))
        found = [value for name, value in seen(call(gateway, "/a/x", headers)) if name == "x-forwarded-for"]
        assert found == [kept[proxies] + "127.0.0.1"], sent
    return gateway


@pytest.mark.story(variants=[("{name} of the API", True), ("{name} of an operation", False)])
def without_known_proxies_both_addresses_must_pass_the_ranges(world, _, is_of_api):
    ranges = {"sourceRanges": {"allow": ["192.0.2.0/24", "127.0.0.2/32"]}}
    fields = ranges if is_of_api else {"operations": [{"match": "GET /{name}"} | ranges]}
    text = document("A", "/a", OPEN + "paths: {'/{name}': {get: {}}}")
    contract = compile_documents(world, {"a.yaml": text}, conf=unlimited(**fields))
    gateway = world.gateway(contract, GATEWAY_TRUSTED_PROXIES="1", GATEWAY_CHECK_PEER="1").start()
    for source, sent, status in (
        ("127.0.0.2", None, 200),
        ("127.0.0.2", "192.0.2.1", 200),
        ("127.0.0.2", "198.51.100.1", 403),
        ("127.0.0.1", None, 403),
    ):
        assert call(gateway, "/a/x", sent and {"X-Forwarded-For": sent}, source=source).status == status, (source, sent)
    assert call(gateway, "/a/forged", {"X-Forwarded-For": "192.0.2.1"}).status == 403
    assert "set trustedProxies" in gateway.logged("/a/forged")[0]["detail"]
    return gateway

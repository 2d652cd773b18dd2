"""The log tells a whole response from one that was cut off."""
import pytest

from support.calls import OPEN
from support.compiled import compile_documents, document
from support.scripted import EVENTS, PROTOCOLS, ScriptedBackend, calling, script
from support.world import running

EVENT = "data: {}\n\n"
PATHS = "paths: {/**: {post: {}}, /stalled: {post: {x-apim-timeout-seconds: 3}}}"


@pytest.mark.story(variants=PROTOCOLS)
def a_cut_response_is_logged_with_its_reason(world, _, protocol):
    with running(backend := ScriptedBackend()):
        contract = compile_documents(world, {"a.yaml": document("A", "/a", OPEN + PATHS, backend.url)})
        gateway = world.gateway(contract, GATEWAY_DRAIN_SECONDS="1").start()
        for end in ("whole", "broken", "stalled"):
            with calling(gateway, protocol, f"/a/{end}", script(EVENT, headers=EVENTS, end=end)) as body:
                body.read()
        with calling(gateway, protocol, "/a/empty", script(status=204, end="broken")) as body:
            body.read()
        endless = script(EVENT, headers=EVENTS, end="stalled")
        with calling(gateway, protocol, "/a/left", endless) as body:
            assert body.read(len(EVENT)) == EVENT
        gateway.logged("/a/left")
        with calling(gateway, protocol, "/a/stopped", endless) as body:
            assert body.read(len(EVENT)) == EVENT
            gateway.stop()
    assert {line["path"]: (line["status"], line.get("reason")) for line in gateway.log()} == {
        "/a/whole": (200, None),
        "/a/empty": (204, None),
        "/a/broken": (200, "backend failed during the response"),
        "/a/stalled": (200, "backend timed out during the response"),
        "/a/left": (200, "client left during the response"),
        "/a/stopped": (200, "gateway stopped during the response")}
    return gateway

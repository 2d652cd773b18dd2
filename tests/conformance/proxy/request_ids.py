"""Every response has one X-Request-ID, which leads to its line in the log."""

import pytest

from support.calls import OPEN, head_of
from support.scripted import PROTOCOLS
from support.traffic import ANY, CACHED, say, serve
from support.world import wait


@pytest.mark.story(variants=PROTOCOLS)
def every_response_has_the_request_id_of_the_log_or_of_the_backend(world, _, protocol):
    def id_of(path, status, *options):
        found, headers = head_of(gateway, protocol, path, *options)
        assert (found, len(headers.get_all("X-Request-ID", []))) == (status, 1), path
        return headers["X-Request-ID"]

    gateway = serve(world, OPEN + ANY + CACHED, {"closed": ANY})
    own = "/a" + say("news", "X-Request-Id:own", "Cache-Control:max-age=600")
    assert id_of(own, 200) == "own"
    assert id_of("/a" + say("", "X-Request-ID:mine"), 200, "-H", "X-Request-ID: mine") == "mine"
    head_of(gateway, protocol, "/a" + say("", "X-Request-ID:first", "X-Request-ID:second"))
    assert id_of("/a/x", 200, "-H", "X-Request-ID: mine") == "mine"
    assert id_of("/health", 200)
    calls = [
        ("/a/x", 200),
        (own, 200),
        (own, 200),
        ("/a" + say(status=503), 503),
        ("/closed/x", 401),
        ("/none", 404),
        ("/a/%zz", 400),
        ("/a/x", 200, "-X", "OPTIONS"),
        ("/a/x", 405, "-X", "TRACE"),
        ("/a/x", 200, "-H", "X-Request-ID: <b>"),
    ]
    ids = {id_of(*row) for row in calls}
    assert [len(one) for one in ids] == [32] * len(calls)
    wait("the IDs in the log", lambda: all(f'"request_id":"{one}"' in gateway.log_path.read_text() for one in ids))
    assert [line["backend_request_id"] for line in gateway.log() if "backend_request_id" in line] == [
        "own",
        "first, second",
    ]
    return gateway

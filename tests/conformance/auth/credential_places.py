"""The gateway knows an API's credentials on all of its operations, and removes nothing else."""

import pytest

from support.authorization import Service
from support.calls import bearer, call
from support.consumers import consumer, consumers
from support.traffic import ANY, CACHED, contract, say, seen, serve
from support.world import running


def keyed(world, place, more=""):
    text = (
        f"components: {{securitySchemes: {{keys: {{type: apiKey, in: {place}, name: Shop-Key}}}}}}\n"
        + """paths:
  /key: {get: {security: [keys: []]}}
  /token: {get: {security: [staff: []]}}
  /**: {get: {x-wso2-disable-security: true}}
"""
    )
    gateway = world.gateway(contract(world, text + more), GATEWAY_WORKERS="1")
    gateway.write_credentials("keys", consumers(consumer("ann", "sk-ann")))
    return gateway.start()


@pytest.mark.story
def no_operation_shows_an_api_key_to_hooks_or_the_authorization_service(world, _):
    hook = """x-apim-request-hook: |
  request.headers["X-Read"] = "read:" .. (request.headers["Shop-Key"] or request.query or request.headers["Cookie"])
"""
    for place, query, key in (
        ("header", "", {"Shop-Key": "sk-ann"}),
        ("cookie", "", {"Cookie": "a=1; Shop-Key=sk-ann"}),
        ("query", "?Shop-Key=sk-ann", {}),
    ):
        with (
            running(Service()) as service,
            running(keyed(world, place, hook + service.extension(headers=["Shop-Key", "Cookie"]))) as gateway,
        ):
            for path in ("key", "token", "open"):
                response = call(gateway, f"/a/{path}{query}", {"Cookie": "a=1"} | key | bearer(world, "staff"))
                assert service.inputs[-1]["headers"] == {"cookie": "a=1"}, (place, path)
                assert ("x-read", "read:a=1") in seen(response), (place, path)
                assert ("shop-key" in dict(seen(response))) == ((place, path) == ("header", "open"))


@pytest.mark.story
def an_open_operations_response_to_an_api_key_is_not_cached(world, _):
    path = "/a" + say("hello", "Cache-Control:max-age=60")
    for place, key in (("header", {"Shop-Key": "sk-ann"}), ("cookie", {"Cookie": "Shop-Key=sk-ann"})):
        with running(keyed(world, place, CACHED)) as gateway:
            hits = ["Age" in call(gateway, path, headers).headers for headers in (key, {}, {})]
            assert hits == [False, False, True], place


@pytest.mark.story
def only_the_cookie_with_the_credentials_is_removed(world, _):
    token = bearer(world, "staff")["Authorization"].split()[1]
    with running(serve(world, "security: [staff: []]\n" + ANY, api={"tokenFrom": {"cookie": "session"}})) as gateway:
        assert ("cookie", "SESSION=1; session2=2") in seen(
            call(gateway, "/a/x", {"Cookie": f"SESSION=1; session={token}; session2=2"})
        )
        assert ("cookie", "SESSION=1;b=2") in seen(
            call(gateway, "/a/x", {"Cookie": "SESSION=1;b=2"} | bearer(world, "staff"))
        )
    with running(keyed(world, "cookie")) as gateway:
        assert ("cookie", "shop-key=1") in seen(call(gateway, "/a/key", {"Cookie": "shop-key=1; Shop-Key=sk-ann"}))
        assert ("cookie", "a=1") in seen(call(gateway, "/a/key", {"Cookie": "a=1; SHOP-KEY=sk-ann"}))

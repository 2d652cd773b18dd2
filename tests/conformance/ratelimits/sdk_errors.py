"""Refusals that the SDKs of language models must understand."""

import json

import pytest

from support.calls import call
from support.consumers import consumer, consumers
from support.traffic import ANY, contract, daily, limited, serve
from support.world import wait


@pytest.mark.story
def only_a_long_wait_tells_sdks_not_to_retry(world, _):
    text, policies = limited(short=daily(1, timeUnit="min"), long=daily(1, unitTime=2))
    gateway = serve(world, "x-wso2-cors: {access-control-allow-origins: ['*']}\n" + text, policies=policies)
    assert call(gateway, "/a/long").getheader("X-Should-Retry") is None
    long = call(gateway, "/a/long", {"Origin": "https://shop.test"})
    assert (long.status, long.getheader("X-Should-Retry")) == (429, "false")
    assert long.getheader("Access-Control-Expose-Headers") == "X-Request-ID, Retry-After, X-Should-Retry"
    short = wait("a refusal", lambda: (response := call(gateway, "/a/short")).status == 429 and response)
    assert short.getheader("Retry-After") and short.getheader("X-Should-Retry") is None
    return gateway


@pytest.mark.story
def a_mistyped_bearer_key_is_refused_like_any_wrong_key(world, _):
    text = "x-wso2-auth-header: {scheme: Bearer}\n" + ANY
    gateway = world.gateway(contract(world, text + "x-apim-security: [keys]"))
    gateway.write_credentials("keys", consumers(consumer("ann", "right-key")))
    gateway.start()
    responses = [
        call(gateway, "/a/x", headers) for headers in ({"Authorization": "Bearer wrong-key"}, {"api_key": "wrong-key"})
    ]
    assert [json.loads(response.body)["fault"]["code"] for response in responses] == [900901, 900901]
    assert len({line["reason"] for line in gateway.logged("/a/x", 2)}) == 1
    assert call(gateway, "/a/x", {"Authorization": "Bearer right-key"}).status == 200
    return gateway

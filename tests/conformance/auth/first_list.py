"""A new gateway before its first revocation list."""

import http.client

import pytest

from support.portal import Portal, a_token, head, portal_variables, started, subscribed
from support.world import CLAIMS, PATIENCE, api_key, free_port, get, in_parallel, running

PATH = "/store/v1.0.0/products"
SUBSCRIBED = subscribed("Online-Store", "v1.0.0", "online/store")


@pytest.mark.story
def credentials_of_the_portal_get_503_until_its_first_list_and_others_pass(world, _):  # full (wide): it takes long
    port = free_port()
    good, revoked = a_token(world, "good", **SUBSCRIBED), a_token(world, "revoked", **SUBSCRIBED)
    key = world.tokens.sign(
        CLAIMS
        | {"aud": "http://org.wso2.apimgt/apikey", "jti": "key", "subscribedAPIs": [{"name": "Users", "version": "1"}]}
    )
    gateway, other = both = [
        world.gateway(PORTAL_LIVE_URL=f"http://127.0.0.1:{port}/", **portal_variables(world, issuer))
        for issuer in (CLAIMS["iss"], "https://portal.test")
    ]
    assert in_parallel(2, lambda i: both[i].start()) == both

    def statuses():
        return [
            get(gateway, PATH, good)[0],
            get(gateway, PATH, revoked)[0],
            get(gateway, "/users/key", headers={"x-pet-key": key})[0],
        ]

    assert statuses() == statuses() == [503] * 3, "verified, and then cached"
    c = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)
    c.request("GET", PATH, headers={"Authorization": f"Bearer {good}"})
    assert c.getresponse().headers["Retry-After"] == "5"
    assert gateway.logged(PATH)[0]["reason"] == "revocation list not loaded"
    assert get(gateway, PATH, world.tokens.get("other-key"))[0] == 401
    assert get(gateway, "/users/key", headers={"x-pet-key": api_key()})[0] == 200
    assert get(gateway, "/users/opaque", "good-one")[0] == 200
    assert get(other, PATH, good)[0] == 200, "a token of another issuer"
    with running(Portal(port, "revoked")):
        gateway.wait_in_each_worker("the list", lambda: statuses() == [200, 401, 200])
    gateway.stop()
    gateway.start()
    assert statuses() == [200, 401, 200], "a restarted container has its last list"
    return gateway


@pytest.mark.story
def a_new_gateway_whose_first_requests_to_the_portal_fail_refuses_no_call(world, _):
    port, token = free_port(), a_token(world, "good", **SUBSCRIBED)
    with running(Portal(port)) as portal:
        portal.broken = [lambda out: out.write(head("502 Bad Gateway", "Content-Length: 0"))] * 3
        gateway = started(world, port, **portal_variables(world))
        assert gateway.in_each_worker(lambda: get(gateway, PATH, token)[0] == 200)
    return gateway


@pytest.mark.story
def a_key_without_a_gateway_needs_a_binding(world, _):
    port = free_port()
    key = world.tokens.sign(
        CLAIMS
        | {"aud": "http://org.wso2.apimgt/apikey", "jti": "key", "subscribedAPIs": [{"name": "Users", "version": "1"}]}
    )
    with running(Portal(port)):
        gateway = started(world, port, **portal_variables(world))
        assert gateway.in_each_worker(lambda: get(gateway, "/users/key", headers={"x-pet-key": key})[0] == 403)
    return gateway

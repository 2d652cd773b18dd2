"""What the tests of an API's settings share: its backend, a policy, a token and a probe of the cache."""

from support.calls import head_of

PROTOCOLS = "--http1.1", "--http2"
SAY = "/shop/files/special/say"


def backends(backend):
    return [{"url": f"http://127.0.0.1:{backend.port}"}]


def policy(**parts):
    return {"apiPolicies": [{"name": "company"} | parts]}


def signed(world):
    return {"Authorization": "Bearer " + world.tokens.get("")}


def is_cached(gateway, path, protocol="--http1.1"):
    """Returns whether the second of two calls is served from the cache."""
    assert head_of(gateway, protocol, path)[0] == 200
    gateway.wait_until_idle()
    return "Age" in head_of(gateway, protocol, path)[1]

"""A document, and edits of its settings while streams are open."""

from support import streams
from support.pod import Pod
from support.traffic import url
from support.world import Load, running

OPEN = {"x-wso2-disable-security": True}


def document(port, schema=None, **endpoint):
    body = {
        "requestBody": {
            "content": {"application/json": {"schema": schema or {"type": "array", "items": {"type": "integer"}}}}
        }
    }
    return {
        "openapi": "3.0.0",
        "info": {"title": "Shop", "version": "1"},
        "x-wso2-basePath": "/shop",
        "x-wso2-production-endpoints": {"urls": [url(port)]} | endpoint,
        "paths": {
            "/body": {"post": OPEN | body},
            "/open": {"get": OPEN},
            "/secured": {"get": {}},
            "/stream": {"get": OPEN, "post": OPEN},
            "/files/special/{what}": {"get": OPEN},
        },
    }


def marked(value):
    return {"headers": {"request": {"set": {"X-Tenant": value}}, "response": {"set": {"X-Mark": value}}}}


def quota(count):
    return {"resourcePolicies": [{"quota": {"count": count, "unitTime": 1, "timeUnit": "year"}}]}


def edit_under_load(world, count, schema=None):
    """Opens three streams before each edit. Returns the gateway, and its memory while all are open."""
    with running(streams.StreamBackend()) as backend:
        api = {"validation": {"requests": "enforce"}, "timeoutSeconds": 3600, "rateLimits": ["quota"]}
        pod = Pod(world, document(backend.port, schema), {"api": api, "policies": quota(10**9)})
        gateway, opened = pod.gateway.start(), []
        workers = gateway.workers()
        with Load(gateway, "/shop/open", 1) as load:
            for n in range(count):
                opened += streams.open_all(gateway, "/shop/stream", backend)
                weights = [
                    {"url": url(backend.port) + "/a", "weight": n},
                    {"url": url(backend.port) + "/b", "weight": 100 - n},
                ]
                pod.edit(api=api | marked(str(n)) | {"backends": weights}, policies=quota(10**9 + n))
                for stream in opened[n % 10 :: 10]:  # an idle request body times out
                    stream.echo()
        memory = pod.memory_mib()
        for stream in opened:
            stream.echo()
            stream.socket.close()
    assert load.done > 0 and not load.failures and load.closed == 0, load.failures[:3]
    assert gateway.workers() == workers
    assert len(list((gateway.folder / "run/revisions").iterdir())) <= 2
    return gateway, memory

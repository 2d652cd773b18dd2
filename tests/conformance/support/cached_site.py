"""A site without a document, for the tests of the response cache."""

from support.pod import Pod
from support.shared import SharedPod
from support.shop import SAY, backends

STUB = {
    "openapi": "3.0.3",
    "info": {"title": "shop", "version": "v1"},
    "x-apim-stub": True,
    "x-wso2-basePath": "/shop",
    "paths": {},
}
ON, OFF = ({"responseCache": {"maxSeconds": seconds}} for seconds in (600, 0))
SITE = {"path": "/*", "open": True}
LASTING = SAY + "?h=Cache-Control:max-age=600"


def serve(world, is_member):
    """Returns a gateway without a document, and a function that replaces the API's further fields."""

    def conf(fields):
        return {"version": 9, "api": {"backends": backends(world.backend)} | fields}

    first = conf({"routes": [SITE]})
    if is_member:
        shared = SharedPod(world, GATEWAY_WORKERS="1")
        shared.add("shop", STUB, first)
        return shared.gateway.start(), lambda **fields: shared.add("shop", STUB, conf(fields))
    pod = Pod(world, STUB, first, GATEWAY_WORKERS="1")
    return pod.gateway.start(), lambda **fields: pod.edit(**conf(fields))

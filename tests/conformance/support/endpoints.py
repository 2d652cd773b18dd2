"""A gateway with a pool of backends, and calls that show which backend has responded."""

import http.client
import json

from support.world import PATIENCE


def fault(description):
    return b'{"fault":{"code":101503, "message":"Runtime Error", "description":"%s"}}' % description


FAULT = fault(b"Error connecting to the back end")
TOO_SLOW = fault(b"The backend did not respond in time")
CIRCUIT_OPEN = fault(b"The back end has failed too often and is not called for now")


def url(backend, path=""):
    return f"http://127.0.0.1:{getattr(backend, 'port', backend)}{path}"


def start(world, endpoint, environment=None, **more):
    """A gateway of one worker, whose API /pool has this endpoint; more: other APIs' endpoints by name."""
    contract = json.loads(world.contract())
    operation = {"secured": False, "issuers": [], "scopes": []}
    contract["endpoints"] = [endpoint, *more.values()]
    contract["apis"] = [
        {
            "title": name,
            "version": "1",
            "basePath": f"/{name}",
            "authHeader": "authorization",
            "paths": [
                {
                    "template": "/*",
                    "operations": [{"method": m, "id": m, "endpoint": i, **operation} for m in ("GET", "POST", "PUT")],
                }
            ],
        }
        for i, name in enumerate(["pool", *more])
    ]
    return world.gateway(json.dumps(contract), GATEWAY_WORKERS="1", **(environment or {})).start()


def ask(gateway, path="/pool/x", method="GET", body=None, headers=None):
    c = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)
    c.request(method, path, body, headers or {})
    r = c.getresponse()
    return r.status, r.read()


def port(answer):
    assert answer[0] == 200, answer
    return json.loads(answer[1])["port"]

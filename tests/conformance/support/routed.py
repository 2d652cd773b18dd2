"""An API with routes and no document, which a dedicated gateway or a member serves and changes in place."""

import http.client
import json
import subprocess

from support.pod import Pod
from support.route_lists import STUB, jwt_securities
from support.shared import SharedPod
from support.traffic import daily, url
from support.world import PATIENCE

PROTOCOLS = "--http1.1", "--http2"


def serve(world, is_member, document=STUB, **environment):
    """Returns a gateway, and a function that replaces the API's routes and further fields."""

    def conf(*routes, **fields):
        return {
            "version": 10,
            "securities": jwt_securities(world, "staff"),
            "policies": {"resourcePolicies": [{"three": daily(3)}]},
            "api": {"security": ["staff"], "backends": [{"url": url(world.backend.port)}], "routes": routes} | fields,
        }

    first = conf({"path": "/first/*", "open": True, "backends": [{"url": "http://127.0.0.1:1"}]})
    if is_member:
        shared = SharedPod(world, GATEWAY_WORKERS="1", GATEWAY_CLIENT_BUDGET="0", **environment)
        shared.add("shop", document, first)
        return shared.gateway.start(), lambda *routes, **fields: shared.add("shop", document, conf(*routes, **fields))
    pod = Pod(world, document, first, GATEWAY_WORKERS="1", **environment)
    return pod.gateway.start(), lambda *routes, **fields: pod.edit(**conf(*routes, **fields))


def curl(gateway, protocol, path, *options, body=None):
    """Calls the TLS port, and returns the status and the response's JSON. A body is sent without a length."""
    upload = [] if body is None else ["-T-", "-XPOST"]
    command = [
        "curl",
        "-skg",
        "--path-as-is",
        "-m",
        str(PATIENCE),
        "-w",
        "\n%{http_code}",
        protocol,
        *upload,
        *options,
        f"https://127.0.0.1:{gateway.https}{path}",
    ]
    output = subprocess.run(command, input=body or b"", capture_output=True, check=False).stdout
    text, _, status = output.rpartition(b"\n")
    return int(status), json.loads(text)


def headers_of(echo):
    """Returns the headers in the backend's echo of a request."""
    headers = http.client.HTTPMessage()
    for name, value in echo["headers"]:
        headers[name] = value
    return headers


def received(gateway, protocol, path, *options):
    status, echo = curl(gateway, protocol, path, *options)
    assert status == 200, (path, options, echo)
    return headers_of(echo)

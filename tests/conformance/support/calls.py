"""A gateway for one document, and plain calls to it."""

import http.client
import io
import subprocess

from support.compiled import compile_documents, document
from support.world import CLAIMS, PATIENCE, api_keys, key_manager, users

OPEN = "x-wso2-disable-security: true\n"


def call(gateway, path, headers=None, method="GET", body=None, source="127.0.0.1"):
    c = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE, source_address=(source, 0))
    c.request(method, path, body, headers or {})
    response = c.getresponse()
    response.body = response.read()
    c.close()
    return response


def head_of(gateway, protocol, path, *options):
    """Calls the TLS port with curl, and returns the status and the headers. `protocol` is an option such as --http2."""
    command = [
        "curl",
        "-ski",
        "--path-as-is",
        "-m",
        str(PATIENCE),
        protocol,
        *options,
        f"https://127.0.0.1:{gateway.https}{path}",
    ]
    response = io.BytesIO(subprocess.run(command, capture_output=True, check=False).stdout)
    return int(response.readline().split()[1]), http.client.parse_headers(response)


def serve(world, text, backend="", key_manager_port=None, environment=None, **settings):
    """A document at /a. Each issuer is called like its Security."""
    securities = [
        {"name": name, "type": "JWT", "issuers": [{"issuer": name, "keys": [{"pem": world.tokens.pem}]}]}
        for name in ("staff", "partner", "default-security-jwt")
    ]
    securities += [
        {"name": "users", "type": "basic"},
        {"name": "app-id", "type": "apikey"},
        {"name": "app-key", "type": "apikey"},
        {
            "name": "opaque",
            "type": "oauth",
            "audience": "shop",
            "endpoint": f"http://127.0.0.1:{key_manager_port or world.backend.port}",
        },
    ]
    documents = {"A.YAML": document("A", "/a", text, "http://127.0.0.1:@BACKEND@" + backend)}
    gateway = world.gateway(
        compile_documents(world, documents, securities, **settings), GATEWAY_WORKERS="1", **environment or {}
    )
    for name, credentials in {
        "users": users(("alice", "secret")),
        "app-id": api_keys(False),
        "app-key": api_keys(False, "11" * 32),
        "opaque": key_manager(),
    }.items():
        gateway.write_credentials(name, credentials)
    return gateway.start()


def bearer(world, issuer, **claims):
    return {"Authorization": "Bearer " + world.tokens.sign({"iss": issuer, "exp": CLAIMS["exp"] + 0.5, **claims})}


def expect(gateway, rows):
    for number, (path, headers, status) in enumerate(rows):
        assert (found := call(gateway, "/a" + path, headers).status) == status, (number, path, found)

"""Gateways with hooks, and calls that show their effects."""

import json

from support.compiled import compile_documents, document
from support.dialog import Connection


def ask(gateway, path, method="GET", body="", **headers):
    """The answer to one request on a connection of its own."""
    connection = Connection(gateway.http)
    lines = [f"{method} {path} HTTP/1.1", "Host: gw", "Connection: close"]
    lines += [
        f"{name.replace('__', '~').replace('_', '-').replace('~', '_')}: {value}" for name, value in headers.items()
    ]
    lines += [f"Content-Length: {len(body)}"] if body else []
    connection.send("\r\n".join(lines + ["", body]).encode())
    try:
        return connection.answer(method == "HEAD")
    finally:
        connection.close()


def seen(answer):
    """What the backend got: its headers by lower-case name, and its target."""
    assert answer.status == 200, (answer.status, answer.body)
    said = json.loads(answer.body)
    headers = {}
    for name, value in said["headers"]:
        headers.setdefault(name.lower(), []).append(value)
    return headers, said["target"]


def operation(path, request=None, response=None, secured=False, method="get"):
    """An operation with its hooks, as YAML."""
    lines = [f"  {path}:", f"    {method}:", f"      x-wso2-disable-security: {str(not secured).lower()}"]
    for key, script in (("x-apim-request-hook", request), ("x-apim-response-hook", response)):
        if script:
            lines += [f"      {key}: |"] + [f"        {line}" for line in script.strip().split("\n")]
    return "\n".join(lines)


def hooked(world, *operations, root="", **settings):
    text = document("Hooked", "/h", root + "\npaths:\n" + "\n".join(operations))
    return world.gateway(compile_documents(world, {"a.yaml": text}, **settings)).start()


def assert_fault(answer):
    assert answer.status == 500, (answer.status, answer.body)
    assert answer.body == (
        b'{"fault":{"code":103500, "message":"Internal Server Error", "description":"A hook of the API failed"}}'
    ), answer.body
    assert answer.header("content-type") == "application/json"
    assert answer.header("x-request-id")

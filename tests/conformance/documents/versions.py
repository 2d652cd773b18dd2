"""Documents that tell versions apart by a parameter of the media type."""

import json

import pytest

from support.calls import OPEN
from support.routed import PROTOCOLS, curl
from support.traffic import serve


def operation(**fields):
    """Returns a POST with a body for each parameter, which requires the field of that name."""
    content = {"application/json" + parameter: {"schema": {"required": [name]}} for name, parameter in fields.items()}
    return {"post": {"requestBody": {"content": content}}}


@pytest.mark.story
def a_parameter_of_the_media_type_selects_the_schema(world, _):
    def accepted(protocol, path, parameters):
        kind = f"-HContent-Type: application/json{parameters}"
        return "".join(
            name for name in "abc" if curl(gateway, protocol, path, kind, "-d", json.dumps({name: 1}))[0] == 200
        )

    paths = {
        "/two": operation(a="; version=1", b=";charset=utf-8;version=2"),
        "/plain": operation(a="", b="; version=2", c="; version=2; form=short"),
        "/one": operation(a="; version=1"),
        "/charsets": operation(a="", b="; charset=utf-8"),
    }
    gateway = serve(world, OPEN + "x-apim-validation: {requests: enforce}\npaths: " + json.dumps(paths))
    for path, parameters, expected in (
        ("/two", "; version=1", "a"),
        ("/two", '; charset=utf-8; Version="2"', "b"),
        ("/two", "", "ab"),
        ("/two", "; version=3", "ab"),
        ("/two", "; version=1; version=2", ""),
        ("/two", "; version*=utf-8''2", ""),
        ("/plain", "", "a"),
        ("/plain", "; version=2", "b"),
        ("/plain", "; form=short; version=2", "c"),
        ("/one", "", "a"),
        ("/charsets", "; charset=utf-8", "ab"),
    ):
        for protocol in PROTOCOLS:
            assert accepted(protocol, "/a" + path, parameters) == expected, (path, parameters)
    return gateway

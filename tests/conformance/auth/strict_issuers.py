"""Issuers that insist on the media type of their keys, or on the exact URL of an endpoint."""

import pytest

from support.calls import bearer, call
from support.manifest import DOCUMENT, fields, laptop, resource
from support.strict_issuer import strict_issuer
from support.traffic import url
from support.world import running


def secured_by(world, security, *others):
    return laptop(
        world,
        DOCUMENT,
        fields(world, operations=[], security=["idp"]),
        [],
        [resource("Security", "idp", security), *others],
    )


@pytest.mark.story
def keys_are_fetched_in_either_media_type(world, _):
    for kind in ("application/json", "application/jwk-set+json"):
        with (
            running(strict_issuer(world, kind)) as issuer,
            secured_by(world, {"type": "JWT", "issuer": url(issuer.port)}) as gateway,
        ):
            assert call(gateway, "/count", bearer(world, url(issuer.port))).status == 200, kind


@pytest.mark.story
def an_introspection_url_is_requested_as_written_and_an_endpoint_is_completed(world, _):
    login = {
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": {"name": "login"},
        "stringData": {"username": "u", "password": "p"},
    }
    exact = (
        "/application/o/introspect/",
        "/api/oidc/introspection",
        "/a%2Fb//?realm=x/",
        "/services/APIKeyValidationService",
    )
    rows = [
        ("endpoint", "/o/introspect/", "/o/introspect"),
        ("endpoint", "/km", "/km/oauth2/introspect"),
        ("introspectionUrl", "?a=1", "/?a=1"),
        *(("introspectionUrl", path, path) for path in exact),
    ]
    for field, path, requested in rows:
        with (
            running(strict_issuer(world)) as issuer,
            secured_by(
                world,
                {"type": "Oauth", field: url(issuer.port) + path, "credentials": "login", "audience": "notes"},
                login,
            ) as gateway,
        ):
            assert [
                call(gateway, "/count", {"Authorization": "Bearer " + token}).status for token in ("valid", "other")
            ] == [200, 401]
            assert issuer.asked == [requested] * 2

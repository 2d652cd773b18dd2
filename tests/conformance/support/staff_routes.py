"""An API with routes and the Security "staff", and calls that check its statuses."""

from support.calls import bearer, call, head_of
from support.route_lists import STUB, jwt_securities
from support.shared import serve_either
from support.traffic import daily, url

OPEN = {"open": True}


def stage(world, *routes, **fields):
    return {
        "version": 9,
        "securities": jwt_securities(world, "staff"),
        "policies": {"resourcePolicies": [{"three": daily(3)}]},
        "api": {"security": ["staff"], "backends": [{"url": url(world.backend.port)}], "routes": routes} | fields,
    }


def serve(world, *routes, is_member=False, document=STUB, **fields):
    return serve_either(world, is_member, document, stage(world, *routes, **fields))


def route(path, *methods, **settings):
    return {"path": path} | ({"methods": methods} if methods else {}) | settings


def staff(world, **claims):
    return bearer(world, "login", aud="staff", sub="ann", **claims)


def expect(gateway, rows, headers=None):
    """Each row is a method and a path, and the status. Both protocols must give it."""
    for request, status in rows.items():
        method, path = request.split()
        options = [
            "-I" if method == "HEAD" else f"-X{method}",
            *(f"-H{name}: {value}" for name, value in (headers or {}).items()),
        ]
        assert (call(gateway, path, headers, method).status, head_of(gateway, "--http2", path, *options)[0]) == (
            status,
            status,
        ), request

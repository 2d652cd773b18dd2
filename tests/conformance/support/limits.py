"""Contracts with rate limits, and calls that use them up."""

import http.client
import json

from support.world import PATIENCE

MINUTE, DAY = 60, 86400


def limit(name, count, unit=DAY, over_quota=False):
    return {"name": name, "count": count, "unitSeconds": unit, "units": 1, "overQuota": over_quota}


def contract(world, tiers, resource, application=(), subscription=(), **settings):
    """The usual contract with tiers: {operation id or base path: policy}."""
    c = json.loads(world.contract(**settings))
    by_name = {"key": lambda p: p["name"]}
    c["limits"] = {
        "resource": sorted(resource, **by_name),
        "application": sorted(application, **by_name),
        "subscription": sorted([*subscription, limit("Default", 10**6), limit("Unauthenticated", 10**6)], **by_name),
    }
    for api in c["apis"]:
        if api["basePath"] in tiers:
            api["tier"] = tiers[api["basePath"]]
        for path in api["paths"]:
            for operation in path["operations"]:
                if operation["id"] in tiers:
                    operation["tier"] = tiers[operation["id"]]
    return json.dumps(c)


def ask(gateway, path, token=None, method="GET", connection=None, **headers):
    c = connection or http.client.HTTPConnection(gateway.address, gateway.http, timeout=PATIENCE)
    if token:
        headers["Authorization"] = "Bearer " + token
    c.request(method, path, headers={k.replace("_", "-"): v for k, v in headers.items()})
    r = c.getresponse()
    return r.status, r.read().decode(), r


def passed(gateway, path, tries, token=None, **headers):
    """How many of so many tries, one after the other, and the last refusal."""
    c = http.client.HTTPConnection(gateway.address, gateway.http, timeout=PATIENCE)
    answers = [ask(gateway, path, token, connection=c, **headers) for _ in range(tries)]
    return sum(a[0] == 200 for a in answers), next((a for a in answers if a[0] != 200), None)

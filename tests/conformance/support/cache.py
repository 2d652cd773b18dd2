"""A gateway with a response cache, and calls that show whether a response came from it."""

import http.client
import urllib.parse

from support.compiled import compile_documents, document
from support.world import PATIENCE, wait


def ask(gateway, method, path, body=None, token=None, **headers):
    """(status, headers, body)"""
    c = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)
    sent = {k.replace("_", "-"): v for k, v in headers.items()}
    if token:
        sent["Authorization"] = "Bearer " + token
    c.request(method, path, body=body, headers=sent)
    r = c.getresponse()
    return r.status, dict(r.getheaders()), r.read().decode()


def say(**what):
    return "/files/special/say?" + urllib.parse.urlencode(what, doseq=True)


KEPT = """
x-wso2-response-cache: {enabled: true, cacheTimeoutInSeconds: 60}
paths:
  /files/special/say:
    get: {x-auth-type: None}
    head: {x-auth-type: None}
    post: {x-auth-type: None}
  /files/special/drip: {get: {x-auth-type: None}}
"""


def keeping(world, body=KEPT, **settings):
    return world.gateway(compile_documents(world, {"kept.yaml": document("Kept", "/kept", body)}, **settings)).start()


def numbers(gateway, path, n=3, method="GET", token=None, **headers):
    """What the backend's count was in answers to the same question."""
    answers = []
    for _ in range(n):
        gateway.wait_until_idle()
        answers.append(ask(gateway, method, "/kept" + path, None, token, **headers))
    assert all(a[0] == 200 for a in answers), answers
    return [a[2] for a in answers]


def is_kept(gateway, path, **more):
    """An answer is given again; nginx files it a moment after it was sent. Gives what it says."""
    return wait("a kept answer", lambda: (got := numbers(gateway, path, 2, **more))[0] == got[1] and got[0])

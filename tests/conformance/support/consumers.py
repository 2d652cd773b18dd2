"""Consumers with API keys, and a request for a key."""

import hashlib
import http.client
import json
import ssl

from support.world import PATIENCE


def ask_for_key(gateway, user, method="GET", body=None, port=None, path="/apikey"):
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    c = http.client.HTTPSConnection("127.0.0.1", port or gateway.https, timeout=PATIENCE, context=context)
    c.request(method, path, body, {"Authorization": user} if user else {})
    r = c.getresponse()
    return r.status, r.read().decode()


def consumer(name, *keys, **more):
    return {"name": name, "keySha256": [hashlib.sha256(key.encode()).hexdigest() for key in keys]} | more


def consumers(*entries):
    return json.dumps({"type": "apikey", "entries": [], "consumers": entries})

"""A gateway with one worker and several Securities, and the parts of its documents."""

import json
import urllib.parse
import urllib.request

from support.compiled import compile_documents, document
from support.world import key_manager, users

ANY = "paths: {/**: {get: {}, post: {}}}\n"
SECURED = "security: [staff: [], partner: [], users: [], opaque: []]\n"
CACHED = "x-wso2-response-cache: {enabled: true}\n"


def contract(world, text, others=None, **conf):
    """A document at /a, and others by their base paths. Each issuer is called like its Security."""
    securities = [
        {"name": name, "type": "JWT", "issuers": [{"issuer": name, "keys": [{"pem": world.tokens.pem}]}]}
        for name in ("staff", "partner", "default-security-jwt")
    ]
    securities += [
        {"name": "users", "type": "basic"},
        {"name": "keys", "type": "apikey"},
        {"name": "opaque", "type": "oauth", "endpoint": f"http://127.0.0.1:{world.backend.port}"},
    ]
    documents = {
        f"{name}.yaml": document(name, "/" + name, body) for name, body in {"a": text, **(others or {})}.items()
    }
    return compile_documents(world, documents, securities, conf)


def serve(world, text, others=None, environment=None, **conf):
    gateway = world.gateway(
        contract(world, text, others, **conf), GATEWAY_WORKERS="1", GATEWAY_CLIENT_BUDGET="0", **environment or {}
    )
    gateway.write_credentials("users", users(("alice", "secret")))
    gateway.write_credentials("opaque", key_manager())
    return gateway.start()


def seen(response):
    """The headers that the backend got, as sorted pairs with names in lower case."""
    assert response.status == 200, (response.status, response.body)
    return sorted((name.lower(), value) for name, value in json.loads(response.body)["headers"])


def say(body="", *headers, **more):
    """The path at which the backend responds with these."""
    return "/files/special/say?" + urllib.parse.urlencode({"body": body, "h": headers, **more}, doseq=True)


def url(port):
    return f"http://127.0.0.1:{port}"


def daily(count, **more):
    return {"count": count, "unitTime": 1, "timeUnit": "day", **more}


def limited(**policies):
    """An operation for each policy, with its name as the path; and the policies."""
    paths = {
        "/" + name: {"get": {"x-wso2-throttling-tier": name, "x-wso2-disable-security": name != "user"}}
        for name in policies
    }
    return SECURED + f"paths: {json.dumps(paths)}", {
        "resourcePolicies": [{name: policy} for name, policy in policies.items()]
    }

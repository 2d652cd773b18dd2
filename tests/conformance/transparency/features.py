"""The features that the test crosses, and the API that has a set of them.

A feature has extensions for the "root" of the document or for each "operation", or the settings of a "rule" for all operations.
It may also set the gateway's "environment", the place of the caller's "credential", further "paths", the "slash" after the base path,
or a "suffix" of the path.
Two features that give different values to one member are never paired.
"""

import functools

URL = "http://@STRICT@"
TOKEN = {"x-apim-security": ["staff"], "x-wso2-disable-security": False}
GUESTS = {"x-wso2-disable-security": True, "x-apim-identify-callers": True}
RESPONSE_HOOK = '--! body 512 kB\nif response.headers["Content-Type"] ~= "text/event-stream" then %s end'

# These features handle bodies or repeat requests, so every sample has all their pairs.
BODY_FEATURES = {
    "cache": {"root": {"x-wso2-response-cache": {"enabled": True}}},
    "compression": {"root": {"x-apim-compression": True}},
    "enforce-requests": {"root": {"x-apim-validation": {"requests": "enforce"}}},
    "report-requests": {"root": {"x-apim-validation": {"requests": "report"}}},
    "enforce-responses": {"root": {"x-apim-validation": {"responses": "enforce"}}},
    "report-responses": {"root": {"x-apim-validation": {"responses": "report"}}},
    "read-request": {"root": {"x-apim-request-hook": "--! body 512 kB\nlocal body = request.body"}},
    "rewrite-request": {
        "root": {"x-apim-request-hook": "--! body 512 kB\nif request.body then request.body = request.body end"}
    },
    "read-response": {"root": {"x-apim-response-hook": RESPONSE_HOOK % "local body = response.body"}},
    "rewrite-response": {
        "root": {"x-apim-response-hook": RESPONSE_HOOK % 'response.body = (response.body or "") .. " "'}
    },
    "buffer-requests": {"root": {"x-apim-buffer-requests": True}},
    "retries": {"root": {"x-apim-retries": 2, "x-apim-timeout-seconds": 600}},
}

FEATURES = BODY_FEATURES | {
    "open": {"root": {"x-wso2-disable-security": True}, "credential": "bearer"},
    "member": {"operation": GUESTS},
    "guest": {"root": {"x-wso2-disable-security": True}, "operation": GUESTS, "credential": "none"},
    "password": {"root": {"x-apim-security": ["users"]}, "credential": "password"},
    "own-header": {
        "root": TOKEN | {"x-wso2-auth-header": {"name": "X-Token", "scheme": "token"}},
        "credential": "header",
    },
    "token-in-cookie": {"root": TOKEN | {"x-apim-token-from": {"cookie": "token"}}, "credential": "cookie"},
    "token-in-query": {"root": TOKEN | {"x-apim-token-from": {"query": "token"}}, "credential": "query"},
    "forward-token": {"root": TOKEN | {"x-apim-forward-token": True}},
    "claims": {
        "root": TOKEN | {"x-wso2-scopes": "all"},
        "operation": {
            "x-wso2-disable-security": False,
            "x-apim-scopes": ["default"],
            "x-apim-claims": {"sub": ["ann", "bob"]},
        },
    },
    "authorization": {
        "root": {"x-apim-authorization": {"url": f"{URL}/service/allow", "timeoutMs": 60000, "headers": ["X-Call"]}}
    },
    "forward-auth": {
        "root": {
            "x-apim-authorization": {
                "url": f"{URL}/service/forward",
                "protocol": "forward",
                "timeoutMs": 60000,
                "headers": ["X-Call", "Cookie", "Authorization"],
                "responseHeaders": ["X-Signed-In", "X-Debug"],
                "signInUrl": "https://login.test/start",
            }
        }
    },
    "no-sign-in": {"operation": {"x-apim-sign-in": False}},
    "source-ranges": {
        "root": {"x-apim-source-ranges": {"allow": ["127.0.0.0/8", "192.0.2.0/24"], "deny": ["127.9.0.0/16"]}}
    },
    "rate-limits": {"root": {"x-apim-rate-limits": ["plenty"]}},
    "llm-cost": {"root": {"x-apim-cost": {"format": "llm"}}},
    "header-cost": {"root": {"x-apim-cost": {"header": "X-Powered-By"}}},
    "body-size": {"root": {"x-apim-max-body-size": "2Mi"}},
    "read-only": {"root": {"x-apim-validation": {"requests": "enforce", "readOnly": "allow"}}},
    "json-types": {"operation": {"x-apim-json-types": ["text/plain"]}},
    "header-rules": {
        "root": TOKEN
        | {
            "x-apim-headers": {
                "request": {"set": {"X-Team": "shop"}, "fromClaims": {"X-User": "sub"}, "remove": ["X-Debug"]},
                "response": {"set": {"X-Team": "shop"}, "remove": ["X-Powered-By"]},
            }
        }
    },
    "from-request": {
        "root": {
            "x-apim-headers": {
                "request": {"fromRequest": {"X-Forwarded-For": "address", "X-Forwarded-Prefix": "prefix"}}
            }
        }
    },
    "header-hooks": {
        "operation": {
            "x-apim-request-hook": 'request.headers["X-Hook"] = "ran"',
            "x-apim-response-hook": 'response.headers["X-Hook"] = "ran"',
        }
    },
    "cors": {
        "root": {
            "x-wso2-cors": {
                "access-control-allow-origins": ["https://shop.test"],
                "access-control-allow-credentials": True,
            }
        }
    },
    "problem-details": {"root": {"x-apim-errors": "problem"}},
    "error-body": {"root": {"x-apim-error-body": '{"error": "$detail"}'}},
    "encoded-paths": {
        "root": {"x-apim-encoded-slashes": True, "x-apim-encoded-semicolons": True},
        "suffix": "%2Fa%3Bb",
    },
    "merge-slashes": {"root": {"x-apim-merge-slashes": True}, "slash": "//"},
    "preserve-host": {"root": {"x-apim-preserve-host": True}},
    "backend-path": {"operation": {"x-apim-backend-path": "/moved/{id}/here"}},
    "all-redirects": {"root": {"x-apim-rewrite-redirects": True}},
    "no-redirects": {"root": {"x-apim-rewrite-redirects": False}},
    "cookie-paths": {"root": {"x-apim-rewrite-cookie-paths": True}},
    "backends": {
        "root": {
            "x-apim-backends": [
                {"url": URL, "weight": 2},
                {"url": f"{URL}/", "when": {"header": "X-Canary", "value": "1"}},
            ],
            "x-apim-ejection": {"failures": 5, "seconds": 30},
        }
    },
    "operation-backends": {"operation": {"x-wso2-production-endpoints": {"urls": [URL]}}},
    "rule-backends": {
        "operation": {"x-wso2-production-endpoints": {"urls": [f"{URL}/replaced"]}},
        "rule": {"backends": [{"url": URL, "weight": 2}, {"url": f"{URL}/"}]},
    },
    "rule-ranges": {"rule": {"sourceRanges": {"allow": ["127.0.0.0/8", "192.0.2.0/24"]}}},
    "rule-security": {
        "root": {"x-apim-security": ["default-security-jwt"]},
        "operation": {"x-wso2-disable-security": False},
        "rule": {"security": ["users"]},
        "credential": "password",
    },
    "retry-on": {
        "root": {
            "x-apim-retries": 2,
            "x-apim-retry-on": [599],
            "x-apim-circuit-breaker": {"failurePercent": 99, "seconds": 1},
        }
    },
    "affinity-cookie": {"root": {"x-apim-session-affinity": {"cookie": "route"}}, "affinity": "cookie"},
    "affinity-header": {"root": {"x-apim-session-affinity": {"header": "X-Call"}}, "affinity": "header"},
    "affinity-claim": {"root": {"x-apim-session-affinity": {"claim": "sub"}}, "affinity": "claim"},
    "affinity-address": {"root": {"x-apim-session-affinity": {"address": True}}, "affinity": "address"},
    "failover": {
        "root": {
            "x-wso2-production-endpoints": {
                "urls": [URL, f"{URL}/"],
                "type": "failover",
                "advanceEndpointConfig": {"circuitBreaker": {"statusCodes": [500]}},
            }
        }
    },
    "mcp": {"root": {"x-apim-mcp": {"enabled": True}}},
    "mcp-backend": {"root": {"x-apim-mcp": {"enabled": True, "server": "backend"}}, "paths": {"/mcp": {"post": {}}}},
    "trusted-proxy": {"environment": {"GATEWAY_TRUSTED_PROXIES": "1"}},
    "tracing": {"environment": {"OTEL_EXPORTER_OTLP_ENDPOINT": f"{URL}/service"}},
}

# The settings that no feature has, by the reason. A member is written as in the tables of docs/reference.
NOT_CROSSED = {
    "no effect on calls": ["x-apim-published-version", "x-wso2-mode", "x-wso2-owner", "x-mediation-script"],
    "refused by the compiler": ["x-wso2-request-interceptor", "x-wso2-response-interceptor"],
    "the gateway responds itself": [
        "x-apim-hidden",
        "x-apim-removed",
        "x-apim-respond",
        "x-wso2-endpoint-implementation-type",
        "cors.allowMethods",
        "cors.allowHeaders",
        "cors.maxAgeSeconds",
    ],
    "has no extension; see proxy/browsers.py": ["cors.exposeHeaders"],
    "only sets the defaults of other settings": ["x-apim-stub"],
    "rules out some transports": ["x-wso2-transports", "x-wso2-mutual-ssl"],
    "only for tool calls, which are translated": [
        "x-apim-tool",
        "mcp.path",
        "mcp.outputSchemas",
        "mcp.maxResultBytes",
        "mcp.tokenBudget",
    ],
    "another way to write a crossed setting": [
        "x-wso2-endpoints",
        "x-wso2-sandbox-endpoints",
        "backends[].targetEndpoint",
        "x-auth-type",
        "x-scope",
        "x-wso2-application-security",
        "x-wso2-throttling-tier",
        "x-throttling-tier",
        "cors.allowOrigins",
        "cors.allowCredentials",
        "responseCache.maxSeconds",
    ],
}


class Conflict(Exception):
    pass


def merge(a, b):
    if isinstance(a, dict) and isinstance(b, dict):
        return a | b | {key: merge(a[key], b[key]) for key in a if key in b}
    if a != b:
        raise Conflict
    return a


def features_are_compatible(names):
    try:
        Api(names)
    except Conflict:
        return False
    return not {"llm-cost", "header-cost"} <= set(names)


class Api:
    def __init__(self, features):
        self.features = features
        self.base_path = "/" + ("_".join(features) or "plain")
        defaults = {
            "root": {},
            "operation": {},
            "rule": {},
            "paths": {},
            "environment": {},
            "credential": "bearer",
            "suffix": "",
            "slash": "/",
        }
        self.settings = defaults | functools.reduce(merge, (FEATURES[name] for name in features), {})

    def has(self, *features):
        """Returns whether the API has any of these features."""
        return any(name in self.features for name in features)

    def document(self):
        return {
            "openapi": "3.0.0",
            "info": {"title": self.base_path[1:], "version": "1"},
            "x-wso2-basePath": self.base_path,
            "x-wso2-production-endpoints": {"urls": [URL]},
            **self.settings["root"],
            "paths": {
                "/data/{id}": self.operations("application/json"),
                "/files/{id}": self.operations("application/octet-stream"),
                **self.settings["paths"],
            },
        }

    def operations(self, response_type):
        binary = {"type": "string", "format": "binary"}
        record = {"type": "object", "required": ["text"], "properties": {"text": {"type": "string"}, "file": binary}}
        schemas = {
            "application/json": record,
            "application/x-www-form-urlencoded": record,
            "multipart/form-data": record,
            "application/octet-stream": binary,
        }

        def body(*types):
            return {"description": "A body", "content": {name: {"schema": schemas[name]} for name in types}}

        read = {"responses": {"200": body(response_type), "default": body("application/json")}} | self.settings[
            "operation"
        ]
        write = read | {"requestBody": body(*schemas)}
        return {"get": read, "delete": read, "options": read, "post": write, "put": write, "patch": write}

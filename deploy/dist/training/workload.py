"""The API and the calls of the training run. The mix is an ordinary shop's, and not the job of a benchmark.

Keys come from a fixed seed, so that every run parses the same bytes. They protect nothing.
"""

import base64
import dataclasses
import hashlib
import hmac
import json
import random
from collections.abc import Iterator
from typing import Any

ISSUER = "https://login.example/realms/shop"
SHARED_KEY = "the-key-of-the-training-run-protects-nothing"
API_KEYS = [f"training-key-of-partner-{i}" for i in range(5)]
EXPONENT = 65537
# The DER encoding around the modulus of a 2048-bit public key, and before a SHA-256 digest (RFC 8017).
KEY_PREFIX = bytes.fromhex("30820122300d06092a864886f70d01010105000382010f003082010a0282010100")
KEY_SUFFIX = bytes.fromhex("0203010001")
DIGEST_PREFIX = bytes.fromhex("3031300d060960864801650304020105000420")
BROWSER = {
    "User-Agent": "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0",
    "Accept": "text/html,application/json;q=0.9,*/*;q=0.8",
    "Accept-Language": "en-GB,en;q=0.5",
    "Accept-Encoding": "gzip, deflate, br",
    "Cookie": "theme=dark; basket=5f1c9a",
}
CLIENT = {"User-Agent": "shop-sdk/2.4", "Accept": "application/json"}


@dataclasses.dataclass
class Call:
    path: str
    headers: dict[str, str]
    status: int = 200  # only these calls reach the backend
    method: str = "GET"
    body: bytes = b""


def base64url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def prime_draw(chance: random.Random) -> int:
    """Returns a probable prime of 1024 bits, by Fermat's test."""
    while True:
        candidate = chance.getrandbits(1024) | 3 << 1022 | 1
        if candidate % EXPONENT != 1 and pow(2, candidate - 1, candidate) == 1:
            return candidate


class Issuer:
    def __init__(self, chance: random.Random) -> None:
        p, q = prime_draw(chance), prime_draw(chance)
        self.modulus = p * q
        self.private_exponent = pow(EXPONENT, -1, (p - 1) * (q - 1))

    def public_key(self) -> str:
        der = KEY_PREFIX + self.modulus.to_bytes(256, "big") + KEY_SUFFIX
        return f"-----BEGIN PUBLIC KEY-----\n{base64.encodebytes(der).decode()}-----END PUBLIC KEY-----\n"

    def sign(self, algorithm: str, claims: dict[str, Any]) -> dict[str, str]:
        """Returns the header with a token."""
        parts = {"alg": algorithm, "typ": "JWT"}, {"aud": "shop", "iat": 1799999000, "exp": 4100000000} | claims
        text = ".".join(base64url(json.dumps(part).encode()) for part in parts)
        if algorithm == "HS256":
            signature = hmac.digest(SHARED_KEY.encode(), text.encode(), "sha256")
        else:
            digest = DIGEST_PREFIX + hashlib.sha256(text.encode()).digest()
            padded = int.from_bytes(b"\1" + b"\xff" * (253 - len(digest)) + b"\0" + digest, "big")
            signature = pow(padded, self.private_exponent, self.modulus).to_bytes(256, "big")
        return {"Authorization": f"Bearer {text}.{base64url(signature)}"}

    def customer(self, number: int, scope: str = "orders:read orders:write") -> dict[str, str]:
        """Returns a token as an OpenID provider or the portal issues it."""
        claims: dict[str, Any] = {"iss": ISSUER, "sub": f"customer-{number}", "scope": scope, "jti": f"{number:032x}"}
        if number % 2:
            claims["application"] = {"id": number, "name": f"till-{number}", "tier": "plan", "owner": "sales"}
        return self.sign("RS256", claims)


def document() -> dict[str, Any]:
    item = {
        "type": "object",
        "required": ["sku", "count"],
        "additionalProperties": False,
        "properties": {
            "sku": {"type": "string", "pattern": "^[A-Z]{2}-[0-9]+$"},
            "count": {"type": "integer", "minimum": 1},
            "price": {"type": "number"},
        },
    }
    order = {
        "type": "object",
        "required": ["items"],
        "properties": {
            "email": {"type": "string", "format": "email"},
            "delivery": {"enum": ["post", "pickup"]},
            "items": {"type": "array", "maxItems": 50, "items": item},
        },
    }
    identifier = {"name": "id", "in": "path", "required": True, "schema": {"type": "string"}}
    page = {"name": "page", "in": "query", "schema": {"type": "integer", "minimum": 1}}
    responses = {"responses": {"200": {"description": "the result"}}}
    return {
        "openapi": "3.0.3",
        "info": {"title": "Shop", "version": "v2"},
        "paths": {
            "/api/orders": {
                "get": {"operationId": "listOrders", "parameters": [page]} | responses,
                "post": {"operationId": "order", "requestBody": {"content": {"application/json": {"schema": order}}}}
                | responses,
            },
            "/api/orders/{id}": {"get": {"operationId": "getOrder", "parameters": [identifier]} | responses},
            "/api/stock/{id}/level": {"get": {"operationId": "stock", "parameters": [identifier]} | responses},
        },
    }


def stage(issuer: Issuer, backend_ports: list[int]) -> dict[str, Any]:
    orders, web = ([{"url": f"http://127.0.0.1:{port}"}] for port in backend_ports)
    validated = {"validation": {"requests": "enforce"}}
    generous = {"count": 10**9, "unitTime": 1, "timeUnit": "min"}
    return {
        "version": 10,
        "api": {
            "basePath": "/shop",
            "security": ["customers"],
            "errors": "problem",
            "rateLimits": ["all"],
            "backends": orders,
            "operations": [
                {"match": "getOrder", "scopes": ["orders:read"]},
                {"match": "listOrders", "scopes": ["orders:read"]} | validated,
                {"match": "order", "scopes": ["orders:write"]} | validated,
                {"match": "stock", "security": ["partners"], "rateLimits": ["each"]},
            ],
            "routes": [
                {"path": "/web/*", "open": True, "backends": web, "preserveHost": True},
                {"path": "/search/*", "open": True, "backends": web, "rateLimits": ["few"]},
                {
                    "path": "/account/*",
                    "security": ["login"],
                    "backends": web,
                    "backendPath": "/v1/account/*",
                    "headers": {"request": {"fromClaims": {"X-User": "sub"}}},
                },
            ],
        },
        "policies": {
            "resourcePolicies": [
                {"all": generous},
                {"each": generous | {"per": {"claim": "sub"}}},
                {"few": generous | {"count": 1, "timeUnit": "hour"}},
            ],
            "applicationPolicies": [{"plan": generous}],
            "subscriptionPolicies": [{"Default": generous}, {"Unauthenticated": generous}],
        },
        "securities": [
            {
                "name": "customers",
                "type": "jwt",
                "issuers": [{"issuer": ISSUER, "audience": "shop", "keys": [{"pem": issuer.public_key()}]}],
            },
            {"name": "login", "type": "jwt", "issuers": [{"audience": "shop", "sharedKey": "shop/key"}]},
            {"name": "partners", "type": "apikey", "consumers": True},
        ],
    }


def credentials() -> dict[str, Any]:
    """Returns the files of the Securities by their names."""
    key = base64.b64encode(SHARED_KEY.encode()).decode()
    consumers = [{"name": k[-9:], "keySha256": [hashlib.sha256(k.encode()).hexdigest()]} for k in API_KEYS]
    return {
        "login": {"type": "jwt", "entries": [{"audience": "shop", "sharedKey": "shop/key", "key": key}]},
        "partners": {"type": "apikey", "entries": [], "consumers": consumers},
    }


def order_body(chance: random.Random, count: int) -> bytes:
    items = [
        {"sku": f"AB-{chance.randrange(10**5)}", "count": count, "price": chance.randrange(9999) / 100}
        for _ in range(chance.randint(1, 4))
    ]
    return json.dumps({"email": "ann@shop.example", "delivery": "post", "items": items}).encode()


def calls(issuer: Issuer, chance: random.Random, n: int) -> Iterator[Call]:
    """Yields the one call that the tight limit admits, and then n calls, of which one in twenty is refused."""
    customers = [CLIENT | issuer.customer(i) for i in range(60)]
    visitor, as_json = issuer.customer(99, "profile"), {"Content-Type": "application/json"}
    yield Call("/shop/search/tea", BROWSER)
    for _ in range(n):
        number, customer = chance.randrange(10**6), chance.choice(customers)
        login = issuer.sign("HS256", {"sub": f"user-{number % 200}"})
        weighted = [
            (40, Call(f"/shop/api/orders/{number}", customer)),
            (8, Call(f"/shop/api/orders?page={number % 9 + 1}", customer)),
            (7, Call("/shop/api/orders", customer | as_json, method="POST", body=order_body(chance, 2))),
            (10, Call(f"/shop/api/stock/AB-{number}/level", CLIENT | {"api_key": chance.choice(API_KEYS)})),
            (20, Call(f"/shop/web/assets/page-{number}.js?v=3", BROWSER)),
            (10, Call("/shop/account/settings", BROWSER | login)),
            (1, Call("/shop/api/orders/1", CLIENT, 401)),
            (1, Call("/shop/api/orders/1", CLIENT | visitor, 403)),
            (1, Call("/shop/wp-login.php", BROWSER, 404)),
            (1, Call("/shop/search/tea", BROWSER, 429)),
            (1, Call("/shop/api/orders", customer | as_json, 400, "POST", order_body(chance, 0))),
        ]
        yield chance.choices([call for _, call in weighted], [weight for weight, _ in weighted])[0]

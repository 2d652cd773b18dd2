"""Describes the same API for each product of compare.py: a list of operations, a JWT issuer and a rate limit."""

import abc
import base64
import json
import pathlib
import subprocess
from typing import Any

from kube import Kube, conditions

Object = dict[str, Any]
ISSUER, AUDIENCE = "https://partner.example", "stores"  # as in the tokens of the sample's partner.sh
WSO2 = "wso2.com/v1alpha1"
ENVOY = "gateway.envoyproxy.io/v1alpha1"
GATEWAY_API = "gateway.networking.k8s.io"


def manifest(version: str, kind: str, name: str, **members: object) -> Object:
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name, "labels": {"bench-api": name}}, **members}


class Product(abc.ABC):
    port: int
    kinds: str  # of the objects that make up an API
    edits_reach_open_connections = False

    def __init__(self, namespace: str, certificate: pathlib.Path) -> None:
        self.kube = Kube()
        self.namespace = namespace
        self.certificate = certificate

    def core_objects(self, namespace: str, query: str) -> list[Object]:
        return list(self.kube.request("GET", f"/api/v1/namespaces/{namespace}/{query}")["items"])

    def gateways(self) -> list[Object]:
        """Returns the objects that are applied before the first API."""
        return []

    def is_empty(self) -> bool:
        """Returns whether the objects and pods of the previous measurement are gone."""
        return self.is_settled(0)

    @abc.abstractmethod
    def limit(self, name: str, per_minute: int) -> Object:
        """Returns the object that contains an API's rate limit."""

    @abc.abstractmethod
    def operations(self, name: str, paths: list[str]) -> Object:
        """Returns the object that lists an API's operations. Each forwards GET /NAME/PATH to /PATH of the backend."""

    @abc.abstractmethod
    def route(self, name: str, paths: list[str], added: str) -> Object:
        """Returns the object that adds a route to an API with these operations. It forwards as an operation does."""

    def edit_is_reported(self, name: str) -> bool | None:
        """Returns whether the API's status shows that its last edit is served, or None if no status shows that."""
        return None

    @abc.abstractmethod
    def api(self, name: str, per_minute: int, paths: list[str]) -> list[Object]:
        """Returns all objects of an API. The object that publishes it comes last, so that it is never served unprotected."""

    @abc.abstractmethod
    def services(self, name: str) -> list[Object]:
        """Returns the Service through which an API is called, or an empty list if it does not exist yet."""

    @abc.abstractmethod
    def proxy_pods(self) -> list[Object]:
        """Returns the pods that calls pass through."""

    @abc.abstractmethod
    def control_pods(self) -> list[Object]:
        """Returns all other pods of the product."""

    @abc.abstractmethod
    def is_settled(self, size: int) -> bool:
        """Returns whether exactly this many APIs exist, and the product has finished its work on them."""


class ApimOperator(Product):
    port = 9095
    kinds = "apis,sharedgateways,securities,ratelimitings,configmaps,secrets"

    def limit(self, name: str, per_minute: int) -> Object:
        return manifest(
            WSO2,
            "RateLimiting",
            name,
            spec={"type": "advance", "timeUnit": "min", "unitTime": 1, "requestCount": {"limit": per_minute}},
        )

    def operations(self, name: str, paths: list[str]) -> Object:
        operation = {"get": {"responses": {"200": {"description": "fine"}}}}
        # The namespace differs in each run, so that no image of an earlier run is reused.
        document = {
            "openapi": "3.0.0",
            "info": {"title": f"{name}-{self.namespace}", "version": "1"},
            "paths": dict.fromkeys(paths, operation),
        }
        return manifest("v1", "ConfigMap", name, data={"openapi.json": json.dumps(document)})

    def api(self, name: str, per_minute: int, paths: list[str]) -> list[Object]:
        return [
            manifest("v1", "Secret", name, stringData={"crt": self.certificate.read_text()}),
            manifest(
                WSO2,
                "Security",
                name,
                spec={"type": "JWT", "securityConfig": [{"issuer": ISSUER, "audience": AUDIENCE, "certificate": name}]},
            ),
            self.limit(name, per_minute),
            self.operations(name, paths),
            manifest(
                WSO2,
                "API",
                name,
                spec={
                    "definition": {"configmapName": name},
                    "basePath": f"/{name}",
                    "security": [name],
                    "rateLimits": [name],
                    "backends": [{"url": f"http://products.{self.namespace}.svc.cluster.local"}],
                },
            ),
        ]

    def route(self, name: str, paths: list[str], added: str) -> Object:
        api = self.api(name, 1, paths)[-1]
        api["spec"]["routes"] = [{"path": added, "methods": ["GET"]}]
        return api

    def edit_is_reported(self, name: str) -> bool:
        api = self.kube.request("GET", f"/apis/{WSO2}/namespaces/{self.namespace}/apis/{name}")
        is_current = api["status"]["observedGeneration"] == api["metadata"]["generation"]
        return bool(is_current and conditions(api).get("Ready") == "True")

    def services(self, name: str) -> list[Object]:
        return self.core_objects(self.namespace, f"services?fieldSelector=metadata.name={name}")

    def proxy_pods(self) -> list[Object]:
        return self.core_objects(self.namespace, "pods?labelSelector=app!=products")

    def control_pods(self) -> list[Object]:
        return self.core_objects("wso2-system", "pods") + self.core_objects("wso2", "pods")

    def has_ready(self, plural: str, count: int) -> bool:
        objects = self.kube.request("GET", f"/apis/{WSO2}/namespaces/{self.namespace}/{plural}")["items"]
        return len(objects) == count and all(
            c.get("Ready") == "True" and "Reconciling" not in c for c in map(conditions, objects)
        )

    def is_settled(self, size: int) -> bool:
        return len(self.proxy_pods()) == size and self.has_ready("apis", size)


class SharedGateways(ApimOperator):
    """Spreads the APIs evenly over the gateways, by the number at the end of their names."""

    edits_reach_open_connections = True

    def __init__(self, namespace: str, certificate: pathlib.Path, names: list[str]) -> None:
        super().__init__(namespace, certificate)
        self.names = names

    def gateway_of(self, name: str) -> str:
        return self.names[int(name.rpartition("-")[2]) % len(self.names)]

    def gateways(self) -> list[Object]:
        return [manifest(WSO2, "SharedGateway", name, spec={"replicas": 1}) for name in self.names]

    def api(self, name: str, per_minute: int, paths: list[str]) -> list[Object]:
        objects = super().api(name, per_minute, paths)
        objects[-1]["spec"]["sharedGateway"] = self.gateway_of(name)
        return objects

    def services(self, name: str) -> list[Object]:
        return super().services(self.gateway_of(name))

    def is_empty(self) -> bool:
        return super().is_settled(0)

    def is_settled(self, size: int) -> bool:
        return (
            len(self.proxy_pods()) == len(self.names)
            and self.has_ready("sharedgateways", len(self.names))
            and self.has_ready("apis", size)
        )


class EnvoyGateway(Product):
    port = 443
    kinds = (
        f"httproutes.{GATEWAY_API},securitypolicies.gateway.envoyproxy.io,backendtrafficpolicies.gateway.envoyproxy.io"
    )
    SYSTEM = "envoy-gateway-system"
    PROXIES = "labelSelector=gateway.envoyproxy.io/owning-gateway-name=public"

    def __init__(self, namespace: str, certificate: pathlib.Path) -> None:
        super().__init__(namespace, certificate)
        output = subprocess.check_output(["openssl", "x509", "-in", certificate, "-noout", "-modulus"], text=True)
        modulus = base64.urlsafe_b64encode(bytes.fromhex(output.split("=")[1])).rstrip(b"=").decode()
        self.jwks = json.dumps({"keys": [{"kty": "RSA", "alg": "RS256", "n": modulus, "e": "AQAB"}]})

    def policy(self, kind: str, name: str, **spec: object) -> Object:
        return manifest(
            ENVOY, kind, name, spec={"targetRefs": [{"group": GATEWAY_API, "kind": "HTTPRoute", "name": name}], **spec}
        )

    def limit(self, name: str, per_minute: int) -> Object:
        return self.policy(
            "BackendTrafficPolicy",
            name,
            rateLimit={"local": {"rules": [{"limit": {"requests": per_minute, "unit": "Minute"}}]}},
        )

    def operations(self, name: str, paths: list[str]) -> Object:
        rules = [
            {
                "matches": [{"method": "GET", "path": {"type": "Exact", "value": f"/{name}{path}"}}],
                "filters": [
                    {"type": "URLRewrite", "urlRewrite": {"path": {"type": "ReplaceFullPath", "replaceFullPath": path}}}
                ],
                "backendRefs": [{"name": "products", "port": 80}],
            }
            for path in paths
        ]
        return manifest(
            f"{GATEWAY_API}/v1", "HTTPRoute", name, spec={"parentRefs": [{"name": "public"}], "rules": rules}
        )

    def route(self, name: str, paths: list[str], added: str) -> Object:
        return self.operations(name, [*paths, added])

    def api(self, name: str, per_minute: int, paths: list[str]) -> list[Object]:
        provider = {
            "name": "partner",
            "issuer": ISSUER,
            "audiences": [AUDIENCE],
            "localJWKS": {"type": "Inline", "inline": self.jwks},
        }
        return [
            self.policy("SecurityPolicy", name, jwt={"providers": [provider]}),
            self.limit(name, per_minute),
            self.operations(name, paths),
        ]

    def services(self, name: str) -> list[Object]:
        return self.core_objects(self.SYSTEM, f"services?{self.PROXIES}")

    def proxy_pods(self) -> list[Object]:
        return self.core_objects(self.SYSTEM, f"pods?{self.PROXIES}")

    def control_pods(self) -> list[Object]:
        return self.core_objects(self.SYSTEM, "pods?labelSelector=control-plane=envoy-gateway")

    def is_settled(self, size: int) -> bool:
        routes = self.kube.request("GET", f"/apis/{GATEWAY_API}/v1/namespaces/{self.namespace}/httproutes")["items"]
        return len(routes) == size and all(route.get("status", {}).get("parents") for route in routes)

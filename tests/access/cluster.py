"""Applies manifests, and plays the parts that neither installation has: builder-svc, Kubernetes' controllers and the kubelet."""

import base64
import hashlib
import json

SYSTEM, PORTAL = "wso2-system", "wso2"
DEFAULT_SECURITY = "default-security-jwt"
AUDIENCE = "http://org.wso2.apimgt/gateway"
PLANS = ["Unlimited", "Gold"]


class Failure(Exception):
    """The product breaks a promise, or disagrees with the model. A history is shortened only while it fails with the same kind."""

    def __init__(self, kind, text):
        super().__init__(f"{kind}: {text}")
        self.kind = kind


def group_name(group):
    return "*" if group == "all" else group


def openapi(document, base_path, binds_scope=True):
    """Returns a document whose operation /admin needs its scope, whose /me needs none, and whose /status is open."""
    responses = {"200": {"description": "ok", "content": {"application/json": {"example": {}}}}}
    flow = {"tokenUrl": "https://portal.example/token", "scopes": {document.scope: "administration"}}
    if binds_scope and document.admins != "unlisted":
        flow["x-scopes-bindings"] = {document.scope: group_name(document.admins)}
    return json.dumps(
        {
            "openapi": "3.0.3",
            "info": {"title": document.title, "version": document.version},
            "x-wso2-basePath": base_path,
            "x-wso2-endpoint-implementation-type": "MOCKED_OAS",
            "components": {"securitySchemes": {"oauth": {"type": "oauth2", "flows": {"clientCredentials": flow}}}},
            "paths": {
                "/me": {"get": {"responses": responses}},
                "/status": {"get": {"x-wso2-disable-security": True, "responses": responses}},
                "/admin": {"get": {"security": [{"oauth": [document.scope]}], "responses": responses}},
            },
        }
    )


def audience_fields(audience):
    if audience in ("public", "signedIn"):
        return {"visibility": audience, "roles": []}
    return {"visibility": "roles", "roles": [audience]}


def require_ready(body):
    status = body.get("status", {})
    conditions = status.get("conditions", [])
    is_ready = any(c["type"] == "Ready" and c["status"] == "True" for c in conditions)
    if not is_ready or status["observedGeneration"] != body["metadata"]["generation"]:
        problems = [c.get("message") for c in conditions if c["status"] != "True"]
        raise Failure("not ready", f"{body['kind']} {body['metadata']['name']}: {problems}")


def portal_variables(pod_spec):
    return {
        v["name"]: v["value"] for v in pod_spec["containers"][0]["env"] if v["name"].startswith(("PORTAL_", "API_"))
    }


class Cluster:
    def __init__(self, installation):
        self.installation = installation
        self.securities = set()
        self.documents = {}  # the texts in each API's image
        self.pods = {}
        self.apply(
            "ConfigMap",
            SYSTEM,
            "controller-config",
            data={"dockerRegistry": "registry.example/apis", "operatorMode": "clusterIP"},
        )
        self.apply_people()
        self.apply_security(SYSTEM, DEFAULT_SECURITY, denied=[])

    def apply_people(self, **settings):
        self.apply(
            "ConfigMap",
            PORTAL,
            "portal-people",
            labels={"app.kubernetes.io/part-of": "apim.wso2.com"},
            data={
                "issuer": self.installation.provider_url,
                "clientId": "portal",
                "defaultRole": "subscriber",
                "publishers": "publishers",
                "admins": "admins",
                "namespacePublishers": "team=prod",
                **settings,
            },
        )

    def apply(self, kind, namespace, name, labels=None, **fields):
        def write():
            body = self.installation.get(kind, namespace, name) or {
                "apiVersion": "v1" if "data" in fields else "wso2.com/v1alpha1",
                "kind": kind,
                "metadata": {"namespace": namespace, "name": name} | ({"labels": labels} if labels else {}),
            }
            self.installation.put(body | fields)

        self.installation.eventually(write)

    def apply_security(self, namespace, name, denied, **fields):
        url = self.installation.portal_url
        issuer = {"issuer": f"{url}/oauth2/token", "jwksURL": f"{url}/oauth2/jwks", "audience": AUDIENCE}
        kind, config = {
            DEFAULT_SECURITY: ("JWT", issuer | {"issuer": "https://other.example"}),  # security-svc adds the portal
            "unsubscribed": ("JWT", issuer),
            "introspection": ("Oauth", {"endpoint": url, "credentials": "login"}),
            "soap": ("Oauth", {"endpoint": url, "credentials": "login", "external": False}),
            "keys": ("apiKey", {"credentials": "login"}),
        }[name]
        spec = {"type": kind, "securityConfig": [config | fields]}
        if denied:
            spec["deny"] = [{"claim": "client_id", "values": denied}]
        self.apply("Secret", namespace, "login", data=self.installation.get("Secret", PORTAL, "wso2apim-admin")["data"])
        self.apply("Security", namespace, name, spec=spec)
        self.installation.reconcile_until(
            "Security", namespace, name, lambda: require_ready(self.installation.get("Security", namespace, name))
        )
        self.securities.add((namespace, name))

    def update_logins(self):
        """Gives the administrator's new password to the Securities that log in to the portal."""
        login = self.installation.get("Secret", PORTAL, "wso2apim-admin")["data"]
        for namespace, name in sorted(self.securities):
            self.apply("Secret", namespace, "login", data=login)
            self.installation.reconcile("Security", namespace, name)

    def base_path(self, _api, document):
        return document.path

    def deploy(self, api, manifest):
        self.apply_api(api, manifest)
        self.roll_out(api)

    def history(self, api):
        """Returns the digests of the API's images, the newest first."""
        return [entry["digest"] for entry in self.installation.get("API", *api.split("/"))["status"]["history"]]

    def apply_rollback(self, api, newest, digest):
        self.apply_api(api, newest, rollbackTo=digest)

    def roll_back(self, api, newest, digest, old):
        self.apply_rollback(api, newest, digest)
        self.documents[api] = self.texts_of(api, old)
        self.roll_out(api)

    def texts_of(self, api, manifest):
        """Returns the documents by ConfigMap. Those are named by their content, as with kustomize, so the API's generation shows each edit."""
        documents = [
            openapi(document, self.base_path(api, document), not manifest.scope_group)
            for document in manifest.documents
        ]
        return {f"{api.split('/')[1]}-{hashlib.sha256(text.encode()).hexdigest()[:8]}": text for text in documents}

    def apply_api(self, api, manifest, **fields):
        namespace, name = api.split("/")
        for security in manifest.securities:
            if security != DEFAULT_SECURITY and (namespace, security) not in self.securities:
                self.apply_security(namespace, security, denied=[])
        texts = self.texts_of(api, manifest)
        for config_map, text in texts.items():
            self.apply("ConfigMap", namespace, config_map, data={"openapi.json": text})
        self.documents[api] = texts
        # The category tells the test which API an entry of the portal belongs to.
        portal = {
            "category": api,
            "state": manifest.state,
            "approval": manifest.approval,
            **audience_fields(manifest.audience),
            "plans": [{"name": plan} for plan in PLANS],
        }
        if manifest.scope_group:
            portal["scopeGroups"] = {scope: [group_name(group)] for scope, group in manifest.scope_groups.items()}
        self.apply(
            "API",
            namespace,
            name,
            spec={
                "replicas": 1,
                "definition": {"swaggerConfigmapNames": list(texts)},
                "security": list(manifest.securities),
                "portal": portal,
            }
            | fields,
        )

    def delete(self, api):
        self.delete_api(api)
        self.stop_gateway(api)

    def delete_api(self, api):
        namespace, name = api.split("/")
        children = self.installation.get("API", namespace, name)["status"]["children"]
        self.installation.delete("API", namespace, name)
        for child in children:
            self.installation.delete(child["kind"], namespace, child["name"])

    def roll_out(self, api):
        namespace, name = api.split("/")

        def advance():
            self.finish_build(namespace, name)
            self.finish_deployment(namespace, name)
            require_ready(self.installation.get("API", namespace, name))

        self.installation.reconcile_until("API", namespace, name, advance)
        self.update_pod(api)

    def refresh(self, api):
        """Works like roll_out for an API that may be invalid."""
        self.installation.reconcile("API", *api.split("/"))
        self.update_pod(api)

    def finish_build(self, namespace, name):
        record = self.installation.get("ConfigMap", namespace, f"{name}-dockerfile")
        annotations = record["metadata"]["annotations"] if record else {}
        if "apim.wso2.com/build" not in annotations:  # a rollback needs no build
            return
        request = json.loads(annotations["apim.wso2.com/build"])
        result = json.dumps(
            {
                "state": "ready",
                "inputHash": request["inputHash"],
                "force": "",
                "image": request["image"],
                "digest": f"sha256:{request['inputHash']}",
                "source": "build",
            }
        )
        if annotations.get("apim.wso2.com/build-result") != result:
            annotations["apim.wso2.com/build-result"] = result
            self.installation.put(record)
            self.installation.publish_image_ready(namespace, name)

    def finish_deployment(self, namespace, name):
        deployment = self.installation.get("Deployment", namespace, name)
        if (
            not deployment
            or deployment.get("status", {}).get("observedGeneration") == deployment["metadata"]["generation"]
        ):
            return
        deployment["status"] = {
            "observedGeneration": deployment["metadata"]["generation"],
            "replicas": 1,
            "updatedReplicas": 1,
            "readyReplicas": 1,
            "availableReplicas": 1,
            "conditions": [{"type": "Progressing", "status": "True", "reason": "NewReplicaSetAvailable"}],
        }
        self.installation.put_status(deployment)

    def volume_files(self, namespace, volume):
        return {name: content.decode() for name, content in self.volume_bytes(namespace, volume).items()}

    def volume_bytes(self, namespace, volume):
        files = {}
        for source in volume["projected"]["sources"] if "projected" in volume else [volume]:
            mount = source["secret"]
            secret = self.installation.get("Secret", namespace, mount.get("name") or mount["secretName"]) or {}
            data = secret.get("data", {})
            if not secret and mount.get("optional"):
                continue
            for item in mount.get("items") or [{"key": key, "path": key} for key in data]:
                files[item["path"]] = base64.b64decode(data[item["key"]])
        return files

    def update_pod(self, api):
        """Starts a gateway with the files and variables that api-svc has given the pod, if they have changed."""
        namespace, name = api.split("/")
        spec = self.installation.get("Deployment", namespace, name)["spec"]["template"]["spec"]
        volumes = {volume["name"]: volume for volume in spec["volumes"]}
        stage = self.volume_files(namespace, volumes["stage"])
        pod = {
            "documents": self.documents[api],
            "stage": stage.get("candidate") or stage["conf"],
            "credentials": self.volume_files(namespace, volumes["credentials"]),
            "variables": portal_variables(spec),
        }
        self.start_gateway(api, pod)

    def start_gateway(self, api, pod):
        if pod != self.pods.get(api):
            self.installation.start_gateway(api, pod)
            self.pods[api] = pod

    def stop_gateway(self, api):
        self.installation.stop_gateway(api)
        del self.pods[api]

    def call(self, api, paths, callers):
        return self.installation.call(api, paths, callers)

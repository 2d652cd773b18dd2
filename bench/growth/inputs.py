"""Folders of manifests that grow in one dimension each.

A dimension takes a size, and whether to make the edited version that `diff` compares. Its first API is called shop.
"""

import dataclasses
import hashlib
import json
from collections.abc import Callable
from typing import Any

Json = dict[str, Any]
BACKEND = "http://127.0.0.1:9"
SHARED_KEY = "k" * 40
DOCUMENT = "shop-openapi.json"
OPEN = [{"path": "/*", "open": True}]
STRING = {"type": "string"}


@dataclasses.dataclass
class Folder:
    objects: list[Json]
    documents: dict[str, Json] = dataclasses.field(default_factory=dict)  # by the name of the file
    log: list[Json] = dataclasses.field(default_factory=list)  # for learn


def manifest(kind: str, name: str, spec: Json) -> Json:
    return {"apiVersion": "wso2.com/v1alpha1", "kind": kind, "metadata": {"name": name}, "spec": spec}


def names(n: int) -> list[str]:
    return ["shop"] + [f"api{i}" for i in range(1, n)]


def api(name: str = "shop", **fields: object) -> Json:
    return manifest("API", name, {"backends": [{"url": BACKEND}]} | fields)


def documented_api(name: str = "shop", **fields: object) -> Json:
    definition = {"configmapName": f"{name}-openapi"}
    defaults = {"definition": definition, "basePath": "/", "security": ["login"], "validation": {"requests": "enforce"}}
    return api(name, **(defaults | fields))


def login() -> list[Json]:
    return [
        manifest(
            "Security", "login", {"type": "JWT", "audience": "shop", "sharedKey": {"secret": "key", "entry": "key"}}
        ),
        {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "key"}, "stringData": {"key": SHARED_KEY}},
    ]


def key_of(number: int) -> str:
    return "key-" + hashlib.sha256(str(number).encode()).hexdigest()


def keys(n: int) -> Json:
    listed = [{"name": f"c{i}", "keySha256": [hashlib.sha256(key_of(i).encode()).hexdigest()]} for i in range(n)]
    return manifest("Security", "keys", {"type": "apiKey", "consumers": listed})


def document(n: int, is_edited: bool, n_properties: int = 4) -> Json:
    """Returns a document with n operations, of which every four share a schema."""
    paths: Json = {}
    schemas: Json = {}
    for i in range(n // 4):
        content = {"content": {"application/json": {"schema": {"$ref": f"#/components/schemas/S{i}"}}}}
        common = {"summary": "Works on a thing", "responses": {"200": {"description": "The thing"} | content}}
        limit = {"name": "limit", "in": "query", "schema": {"type": "integer"}}
        paths[f"/r{i}"] = {
            "get": common | {"operationId": f"list{i}", "parameters": [limit]},
            "post": common | {"operationId": f"make{i}", "requestBody": content},
        }
        paths[f"/r{i}/{{id}}"] = {
            "parameters": [{"name": "id", "in": "path", "required": True, "schema": STRING}],
            "get": common | {"operationId": f"get{i}"},
            "put": common | {"operationId": f"put{i}", "requestBody": content},
        }
        members = {f"p{k}": STRING | {"maxLength": 100 + is_edited} for k in range(n_properties)}
        schemas[f"S{i}"] = {"type": "object", "properties": members}
    return {
        "openapi": "3.0.3",
        "info": {"title": "shop", "version": "v1"},
        "servers": [{"url": BACKEND}],
        "paths": paths,
        "components": {"schemas": schemas},
    }


def violation(operation: str, part: str, location: str, got: str) -> Json:
    cause = {"request": part, "schema": location, "keyword": "type", "got": got}
    return {"api": "shop", "version": "v1", "operation": operation, "status": 200, "upstream_ms": 1, "causes": [cause]}


def nulls(n_schemas: int, n_properties: int) -> list[Json]:
    return [
        violation(f"make{i}", "application/json", f"/properties/p{k}", "null")
        for i in range(n_schemas)
        for k in range(n_properties)
    ]


def shop(n: int, is_edited: bool, **fields: object) -> Folder:
    return Folder([documented_api("shop", **fields), *login()], {DOCUMENT: document(n, is_edited)})


def operations(n: int, is_edited: bool) -> Folder:
    return dataclasses.replace(shop(n, is_edited), log=nulls(n // 4, 3))


def parameters_to_correct(n: int, is_edited: bool) -> Folder:
    log = [violation(f"list{i}", "query limit", "", "string") for i in range(n)]
    return dataclasses.replace(shop(4 * n, is_edited), log=log)


def operations_beside_a_route(n: int, is_edited: bool) -> Folder:
    return shop(n, is_edited, routes=[{"path": "/*", "open": True, "undocumented": True}])


def table_rows(n: int, _: bool) -> Folder:
    """The operations have no schemas, so that printing them is a large part of `explain`."""
    paths: dict[str, object] = {f"/r{i}": {"get": {}, "put": {}, "post": {}, "delete": {}} for i in range(n // 4)}
    return Folder([documented_api(), *login()], {DOCUMENT: document(0, False) | {"paths": paths}})


def tools(n: int, is_edited: bool) -> Folder:
    return shop(n, is_edited, mcp={"enabled": True})


def properties(n: int, is_edited: bool) -> Folder:
    return Folder([documented_api(), *login()], {DOCUMENT: document(4, is_edited, n)}, nulls(1, n))


def versions_of_a_media_type(n: int, is_edited: bool) -> Folder:
    folder = shop(400, is_edited)
    for item in folder.documents[DOCUMENT]["paths"].values():
        if "post" in item:
            media = item["post"]["requestBody"]["content"]["application/json"]
            item["post"]["requestBody"] = {"content": {f"application/json; version={i}": media for i in range(n)}}
    return folder


def overlay_actions(n: int, is_edited: bool) -> Folder:
    folder = shop(4 * n, is_edited, definition={"configmapName": "shop-openapi", "overlays": ["shop-overlay"]})
    actions = [{"target": f"$.paths['/r{i}'].get", "update": {"deprecated": True}} for i in range(n)]
    folder.documents["shop-overlay.json"] = {
        "overlay": "1.0.0",
        "info": {"title": "o", "version": "1"},
        "actions": actions,
    }
    return folder


def rules(n: int, is_edited: bool) -> Folder:
    return shop(400, is_edited, operations=[{"match": f"list{i}", "scopes": [f"read{i}"]} for i in range(n)])


def rules_for_tags(n: int, is_edited: bool) -> Folder:
    """Each tag has 20 operations."""
    folder = shop(20 * n, is_edited, operations=[{"match": f"tag:t{i}", "scopes": [f"read{i}"]} for i in range(n)])
    for i, item in enumerate(folder.documents[DOCUMENT]["paths"].values()):
        for method in item.keys() - {"parameters"}:
            item[method]["tags"] = [f"t{i % n}"]
    return folder


def routes_with_a_backend_path(n: int, is_edited: bool) -> Folder:
    """The document has 40 operations for each route."""
    return shop(40 * n, is_edited, routes=[{"path": f"/app{i}/*", "backendPath": f"/v1/app{i}/*"} for i in range(n)])


def source_ranges(n: int, is_edited: bool) -> Folder:
    return shop(500, is_edited, sourceRanges={"allow": [f"10.{i // 250}.{i % 250}.0/24" for i in range(n)]})


def routes(n: int, is_edited: bool) -> Folder:
    listed = [{"path": f"/r{i}/*", "scopes": [f"read{i}"], "timeoutSeconds": 5 + is_edited} for i in range(n)]
    return Folder([api(security=["login"], routes=listed), *login()])


def removed_header_prefixes(n: int, is_edited: bool) -> Folder:
    return shop(400, is_edited, headers={"request": {"remove": [f"X-Inner{i}-*" for i in range(n)]}})


def policies(n: int, is_edited: bool) -> Folder:
    folder = shop(400, is_edited)
    for i in range(n):
        headers = {"response": {"set": {f"X-Policy{i}": str(is_edited)}}}
        folder.objects.append(manifest("APIPolicy", f"p{i}", {"overrides": {"headers": headers}}))
    return folder


def consumers(n: int, is_edited: bool) -> Folder:
    return Folder([api(security=["keys"], routes=[{"path": "/*"}]), keys(n - is_edited)])


def plans(n: int, is_edited: bool) -> Folder:
    """Each plan has a consumer, and all plans claim the alias "partner"."""
    security = keys(n)
    folder = Folder([api(security=["keys"], routes=[{"path": "/*"}]), security])
    for i, consumer in enumerate(security["spec"]["consumers"]):
        consumer["plan"] = f"partner-{i}"
        spec = {"type": "subscription", "requestCount": {"limit": 100 + is_edited}, "timeUnit": "day"}
        folder.objects.append(manifest("RateLimiting", consumer["plan"], spec))
    return folder


def apis_that_share_5000_consumers(n: int, is_edited: bool) -> Folder:
    return Folder(
        [*(api(name, security=["keys"], routes=[{"path": "/*"}]) for name in names(n)), keys(5000 - is_edited)]
    )


def apis(n: int, is_edited: bool) -> Folder:
    return Folder(
        [*(documented_api(name) for name in names(n)), *login()],
        {f"{name}-openapi.json": document(4, is_edited) for name in names(n)},
    )


def members(n: int, is_edited: bool) -> Folder:
    listed = [
        api(name, basePath=f"/{name}", sharedGateway="team", routes=OPEN, timeoutSeconds=5 + is_edited)
        for name in names(n)
    ]
    return Folder([*listed, manifest("SharedGateway", "team", {})])


def hosts(n: int, is_edited: bool) -> Folder:
    """Ten members are served at every host, as with the domains of customers."""
    domains = [f"customer-{i}.shop.example" for i in range(n)]
    listed = [m | {"spec": m["spec"] | {"hosts": domains}} for m in members(10, is_edited).objects[:-1]]
    return Folder([*listed, manifest("SharedGateway", "team", {"hosts": [{"name": name} for name in domains]})])


def namespaces(n: int, is_edited: bool) -> Folder:
    folder = Folder([], apis(n, is_edited).documents)
    for name in names(n):
        own = [documented_api(name), *login()]
        folder.objects += [o | {"metadata": o["metadata"] | {"namespace": name}} for o in own]
    return folder


def json_lines(values: list[Json], separator: str = "\n") -> str:
    return separator.join(map(json.dumps, values)) + "\n"


Dimension = Callable[[int, bool], Folder]
USUAL_SIZES: dict[Dimension, int] = {
    operations: 480,
    table_rows: 960,
    parameters_to_correct: 100,
    operations_beside_a_route: 480,
    tools: 48,
    properties: 200,
    versions_of_a_media_type: 2,
    overlay_actions: 100,
    rules: 10,
    rules_for_tags: 24,
    routes: 12,
    routes_with_a_backend_path: 12,
    source_ranges: 100,
    removed_header_prefixes: 3,
    policies: 5,
    consumers: 500,
    plans: 40,
    apis_that_share_5000_consumers: 4,
    apis: 50,
    members: 10,
    hosts: 10,
    namespaces: 100,
}

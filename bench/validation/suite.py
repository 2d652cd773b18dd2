"""The required tests of the JSON Schema Test Suite: draft 4 as OpenAPI 3.0, and 2020-12 as OpenAPI 3.1."""

import collections
import json
import pathlib
import re
from collections.abc import Iterator
from typing import Any
from urllib.parse import urldefrag, urljoin

from product import Json, Product, document, ref

ROOT_ID = "https://suite.example/root"


def objects(value: Any, base: str = ROOT_ID) -> Iterator[tuple[Json, str]]:
    """All objects that may be schemas, each with its base URI."""
    if isinstance(value, dict):
        if isinstance(value.get("$id"), str):
            base = urljoin(base, value["$id"])
        yield value, base
        value = [part for key, part in value.items() if key not in ("enum", "const")]
    for part in value if isinstance(value, list) else []:
        yield from objects(part, base)


def is_remote(schema: Any) -> bool:
    own = {base for _, base in objects(schema)}
    for part, base in objects(schema):
        targets = [
            part[key]
            for key in ("$ref", "$dynamicRef")
            if isinstance(part.get(key), str) and not part[key].startswith("#")
        ]
        if "localhost" in part.get("$schema", "") or any(
            urldefrag(urljoin(base, target)).url not in own for target in targets
        ):
            return True
    return False


def is_beyond_openapi_30(schema: Any) -> bool:
    return any(isinstance(part.get("id"), str) or "dependencies" in part for part, _ in objects(schema))


def document_text(schema: Any, is_30: bool) -> str:
    if not is_30:
        root = schema if isinstance(schema, bool) else {"$id": ROOT_ID} | schema
        return json.dumps(document("3.1.0", [ref("Root")], {"Root": root}), ensure_ascii=False)
    for part, _ in objects(schema):
        if isinstance(part.get("$ref"), str):
            part["$ref"] = re.sub("^#", ref("Root")["$ref"], part["$ref"])
    return json.dumps(document("3.0.3", [ref("Root")], {"Root": schema}), ensure_ascii=False)


def run(product: Product, folder: pathlib.Path) -> collections.Counter[str]:
    """Counts the tests: "passed", "skipped", or the cause of their failure."""
    is_30 = folder.name == "draft4"
    counts: collections.Counter[str] = collections.Counter()
    for file in sorted(folder.glob("*.json")):
        for group in json.loads(file.read_text()):
            schema, tests = group["schema"], group["tests"]
            if file.stem == "refRemote" or is_remote(schema) or (is_30 and is_beyond_openapi_30(schema)):
                counts["skipped"] += len(tests)
            elif product.compile(document_text(schema, is_30)):
                counts["schemas with `\\u0000`" if "\\u0000" in json.dumps(schema) else f"refused in {file.name}"] += (
                    len(tests)
                )
            else:
                results = product.run_engine(lines="".join(json.dumps(test["data"]) + "\n" for test in tests))
                for test, is_valid in zip(tests, results, strict=True):
                    cause = (
                        "formats that are asserted"
                        if file.stem == "format" and not is_valid
                        else f"wrong in {file.name}"
                    )
                    counts["passed" if is_valid == test["valid"] else cause] += 1
    return counts

"""run.py BUILD ENGINE [SUITE]: prints the figures on validation. run.sh prepares its programs."""

import importlib.metadata
import json
import pathlib
import random
import statistics
import subprocess
import sys
import tempfile
import time
import uuid
from collections.abc import Callable

import jsonschema_rs

import call
import suite
from product import Json, Product, document, ref

ROUNDS = 7
BYTES_PER_ROUND = 20_000_000


def record(properties: Json, *optional: str) -> Json:
    return {
        "type": "object",
        "required": [name for name in properties if name not in optional],
        "properties": properties,
        "additionalProperties": False,
    }


def text(most: int, **more: str) -> Json:
    return {"type": "string", "minLength": 1, "maxLength": most, **more}


SCHEMAS = {
    "Address": record(
        {
            "street": text(100),
            "city": text(60),
            "postalCode": text(10, pattern="^[0-9]{5}(-[0-9]{4})?$"),
            "country": {"enum": ["DE", "FR", "GB", "JP", "US"]},
        }
    ),
    "Item": record(
        {
            "sku": text(20, pattern=r"^[A-Z]{3}-\d+$"),
            "name": text(100),
            "quantity": {"type": "integer", "minimum": 1, "maximum": 999},
            "price": {"type": "number", "exclusiveMinimum": 0},
            "gift": {"type": "boolean"},
            "note": {"type": ["string", "null"]},
            "tags": {"type": "array", "items": text(20), "uniqueItems": True},
        },
        "gift",
        "note",
        "tags",
    ),
    "Order": record(
        {
            "id": {"type": "string", "format": "uuid"},
            "createdAt": {"type": "string", "format": "date-time"},
            "status": {"enum": ["draft", "placed", "paid", "shipped"]},
            "customer": record(
                {"name": text(100), "email": {"type": "string", "format": "email"}, "address": ref("Address")}
            ),
            "payment": {
                "oneOf": [
                    record({"kind": {"const": "card"}, "last4": text(4)}),
                    record({"kind": {"const": "transfer"}, "iban": text(34)}),
                ]
            },
            "items": {"type": "array", "minItems": 1, "items": ref("Item")},
        }
    ),
}


def order(size: int) -> str:
    """A valid body of at least that many bytes."""
    chance = random.Random(1)
    words = "steel oak lamp chair café garden folding large spare cable".split()
    value: Json = {
        "id": str(uuid.UUID(int=chance.getrandbits(128))),
        "createdAt": "2024-05-17T09:30:00Z",
        "status": "placed",
        "customer": {
            "name": "A customer",
            "email": "customer@shop.example",
            "address": {"street": "12 Station Road", "city": "Springfield", "postalCode": "12345", "country": "US"},
        },
        "payment": {"kind": "transfer", "iban": "DE00123456780000000000"},
        "items": [],
    }
    while len(body := json.dumps(value, separators=(",", ":"), ensure_ascii=False)) < size:
        value["items"].append(
            {
                "sku": f"ABC-{chance.randrange(10**6)}",
                "name": " ".join(chance.sample(words, 3)),
                "quantity": chance.randint(1, 20),
                "price": chance.randint(1, 99999) / 100,
                "gift": chance.random() < 0.5,
                "note": None,
                "tags": chance.sample(words, 2),
            }
        )
    return body


def output(*command: str) -> str:
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout.strip()


def speed_row(product: Product, size: int) -> str:
    body, n = order(size).encode(), BYTES_PER_ROUND // size
    schema = ref("Order") | {"components": {"schemas": SCHEMAS}}
    body_file, schema_file = product.folder / "body.json", product.folder / "schema.json"
    body_file.write_bytes(body)
    schema_file.write_text(json.dumps(schema))
    if errors := product.compile(json.dumps(document("3.1.0", [ref("Order")], SCHEMAS))):
        sys.exit(errors)
    is_valid = jsonschema_rs.JsonTextValidator(schema, validate_formats=True).is_valid
    wrong = body.replace(b'"ABC-', b'"abc-', 1)
    if (
        not is_valid(body)
        or is_valid(wrong)
        or product.run_engine(lines=f"{body.decode()}\n{wrong.decode()}\n") != [1, 0]
    ):
        sys.exit("the validators disagree")

    def rust() -> float:
        start = time.process_time_ns()
        for _ in range(n):
            is_valid(body)
        return (time.process_time_ns() - start) / n

    programs: list[Callable[[], float]] = [
        lambda: product.run_engine(str(body_file), str(n))[0],
        lambda: float(
            output("node", str(pathlib.Path(__file__).with_name("ajv.js")), str(schema_file), str(body_file), str(n))
        ),
        rust,
    ]
    rounds = [[program() / 1000 for program in programs] for _ in range(ROUNDS)]
    ratios = [ours / min(peers) for ours, *peers in rounds]
    times = " | ".join(f"{statistics.median(column):.1f}" for column in zip(*rounds, strict=True))
    return f"| {len(body):,} bytes | {times} | {statistics.median(ratios):.2f} ({min(ratios):.2f}–{max(ratios):.2f}) |"


def suite_row(product: Product, folder: pathlib.Path, name: str) -> str:
    counts = suite.run(product, folder)
    skipped, passed = counts.pop("skipped", 0), counts.pop("passed", 0)
    if not passed:
        sys.exit(f"no test of {folder} passes: is it the suite?")
    failures = ", ".join(f"{n} {cause}" for cause, n in counts.most_common())
    return f"| {name} | {passed:,} of {passed + counts.total():,} | {failures or 'none'} | {skipped} |"


def suite_print(product: Product, root: pathlib.Path) -> None:
    tests = root / "tests" if (root / "tests").is_dir() else root
    print("| Draft | Passed | Failed | Skipped |\n|---|---|---|---|")
    print(suite_row(product, tests / "draft4", "4, as OpenAPI 3.0"))
    print(suite_row(product, tests / "draft2020-12", "2020-12, as OpenAPI 3.1"))


def costs_print(product: Product, programs: pathlib.Path) -> None:
    print(
        "| Per call | `requests: none` | `requests: enforce` | Ratio |\n|---|---|---|---|",
        call.rows(product.folder, programs, ref("Order"), SCHEMAS, order(1000)),
        "",
        sep="\n",
    )
    ajv = output("node", "-p", "require('ajv/package.json').version + ' on Node.js ' + process.versions.node")
    print(
        f"| Body | apim-operator | ajv {ajv} | jsonschema-rs {importlib.metadata.version('jsonschema-rs')} | apim-operator ÷ faster peer |",
        "|---|---|---|---|---|",
        speed_row(product, 1000),
        speed_row(product, 100_000),
        sep="\n",
    )


def main() -> None:
    build = pathlib.Path(sys.argv[1]).resolve()
    with tempfile.TemporaryDirectory() as work:
        product = Product(f"{build}/bin/toolkit", sys.argv[2], pathlib.Path(work))
        if sys.argv[3:]:
            suite_print(product, pathlib.Path(sys.argv[3]))
        else:
            costs_print(product, build)


if __name__ == "__main__":
    main()

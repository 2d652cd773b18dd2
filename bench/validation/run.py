"""run.py SUITE BUILD ENGINE: prints the figures on validation. run.sh prepares its programs."""
import datetime
import importlib.metadata
import json
import os
import pathlib
import random
import re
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

# A child's peak memory begins with its parent's, so a small process starts it.
MEASURE = """import os, sys
_, status, usage = os.wait4(os.posix_spawn(sys.argv[1], sys.argv[1:], {}), 0)
print(status, usage.ru_utime + usage.ru_stime, usage.ru_maxrss)"""


def record(properties: Json, *optional: str) -> Json:
    return {"type": "object", "required": [name for name in properties if name not in optional], "properties": properties,
            "additionalProperties": False}


def text(most: int, **more: str) -> Json:
    return {"type": "string", "minLength": 1, "maxLength": most, **more}


SCHEMAS = {
    "Address": record({"street": text(100), "city": text(60), "postalCode": text(10, pattern="^[0-9]{5}(-[0-9]{4})?$"),
                       "country": {"enum": ["DE", "FR", "GB", "JP", "US"]}}),
    "Item": record({"sku": text(20, pattern=r"^[A-Z]{3}-\d+$"), "name": text(100), "quantity": {"type": "integer", "minimum": 1, "maximum": 999},
                    "price": {"type": "number", "exclusiveMinimum": 0}, "gift": {"type": "boolean"}, "note": {"type": ["string", "null"]},
                    "tags": {"type": "array", "items": text(20), "uniqueItems": True}}, "gift", "note", "tags"),
    "Order": record({"id": {"type": "string", "format": "uuid"}, "createdAt": {"type": "string", "format": "date-time"},
                     "status": {"enum": ["draft", "placed", "paid", "shipped"]},
                     "customer": record({"name": text(100), "email": {"type": "string", "format": "email"}, "address": ref("Address")}),
                     "payment": {"oneOf": [record({"kind": {"const": "card"}, "last4": text(4)}), record({"kind": {"const": "transfer"}, "iban": text(34)})]},
                     "items": {"type": "array", "minItems": 1, "items": ref("Item")}}),
}


def order(size: int) -> str:
    """A valid body of at least that many bytes."""
    chance = random.Random(1)
    words = "steel oak lamp chair café garden folding large spare cable".split()
    value: Json = {"id": str(uuid.UUID(int=chance.getrandbits(128))), "createdAt": "2024-05-17T09:30:00Z", "status": "placed",
                   "customer": {"name": "A customer", "email": "customer@shop.example",
                                "address": {"street": "12 Station Road", "city": "Springfield", "postalCode": "12345", "country": "US"}},
                   "payment": {"kind": "transfer", "iban": "DE00123456780000000000"}, "items": []}
    while len(body := json.dumps(value, separators=(",", ":"), ensure_ascii=False)) < size:
        value["items"].append({"sku": f"ABC-{chance.randrange(10**6)}", "name": " ".join(chance.sample(words, 3)), "quantity": chance.randint(1, 20),
                               "price": chance.randint(1, 99999) / 100, "gift": chance.random() < .5, "note": None, "tags": chance.sample(words, 2)})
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
    if not is_valid(body) or is_valid(wrong) or product.run_engine(lines=f"{body.decode()}\n{wrong.decode()}\n") != [1, 0]:
        sys.exit("the validators disagree")

    def rust() -> float:
        start = time.process_time_ns()
        for _ in range(n):
            is_valid(body)
        return (time.process_time_ns() - start) / n

    programs: list[Callable[[], float]] = [
        lambda: product.run_engine(str(body_file), str(n))[0],
        lambda: float(output("node", str(pathlib.Path(__file__).with_name("ajv.js")), str(schema_file), str(body_file), str(n))), rust]
    rounds = [[program() / 1000 for program in programs] for _ in range(ROUNDS)]
    ratios = [ours / min(peers) for ours, *peers in rounds]
    times = " | ".join(f"{statistics.median(column):.1f}" for column in zip(*rounds, strict=True))
    return f"| {len(body):,} bytes | {times} | {statistics.median(ratios):.2f} ({min(ratios):.2f}–{max(ratios):.2f}) |"


def compile_cost(product: Product, n: int) -> tuple[int, float, float]:
    """Bytes, seconds and MB for n operations and n schemas. Each operation reaches all schemas."""
    schemas = {f"S{i}": record({"id": {"type": "integer", "minimum": i}, "name": text(80), "state": {"enum": ["new", "old", f"s{i}"]},
                                "next": ref(f"S{(i + 1) % n}"), "others": {"type": "array", "items": ref(f"S{(7 * i + 3) % n}")}}, "next")
               for i in range(n)}
    source = json.dumps(document("3.0.3", [ref(name) for name in schemas], schemas))
    runs = [output(sys.executable, "-S", "-c", MEASURE, *product.compile_command(source)).splitlines()[-1].split() for _ in range(ROUNDS)]
    if any(status != "0" for status, _, _ in runs):
        sys.exit("the generated document does not compile")
    return len(source), statistics.median(float(run[1]) for run in runs), max(int(run[2]) for run in runs) / 1024


def suite_row(product: Product, folder: pathlib.Path, name: str) -> str:
    counts = suite.run(product, folder)
    skipped, passed = counts.pop("skipped", 0), counts.pop("passed", 0)
    if not passed:
        sys.exit(f"no test of {folder} passes: is it the suite?")
    failures = ", ".join(f"{n} {cause}" for cause, n in counts.most_common())
    return f"| {name} | {passed:,} of {passed + counts.total():,} | {failures or 'none'} | {skipped} |"


def main(product: Product, programs: pathlib.Path, tests: pathlib.Path) -> None:
    cpu = re.findall("model name.*: (.*)", pathlib.Path("/proc/cpuinfo").read_text()) or ["unknown"]
    load = os.getloadavg()[0]
    small, large = compile_cost(product, 200), compile_cost(product, 2000)
    print(f"""# Validation

`bench/validation/run.sh SUITE`, commit {output("git", "rev-parse", "--short", "HEAD")}, {datetime.date.today()}. \
Machine: {cpu[0]}, {os.cpu_count()} cores; load average before the run {load:.1f}.

## JSON Schema Test Suite

The required tests. Skipped are those with remote references, and in draft 4 those with `id` or `dependencies`, which OpenAPI 3.0 lacks.

| Draft | Passed | Failed | Skipped |
|---|---|---|---|
{suite_row(product, tests / "draft4", "4, as OpenAPI 3.0")}
{suite_row(product, tests / "draft2020-12", "2020-12, as OpenAPI 3.1")}

## Parsing and validating a body

CPU time in µs for a valid order with formats, patterns, `oneOf` and `uniqueItems`; medians of {ROUNDS} interleaved rounds.
The peers are ajv {output("node", "-p", "require('ajv/package.json').version")} with `JSON.parse` on Node.js {output("node", "-v")}, \
and `JsonTextValidator` of jsonschema-rs {importlib.metadata.version("jsonschema-rs")}, called from Python. Goal: a ratio of at most 1.

| Body | Gateway | ajv | jsonschema-rs | Gateway / faster peer |
|---|---|---|---|---|
{speed_row(product, 1000)}
{speed_row(product, 100_000)}

## A call through the gateway

The job of peers.sh as a POST with five parameters and the order of 1 kB: one worker, HTTP/1.1, 32 connections.
Times are medians of {call.ROUNDS} interleaved rounds, and callgrind counts the instructions. Goal: at most 1.4 times the CPU time.

| For one call | `requests: none` | `requests: enforce` | Ratio |
|---|---|---|---|
{call.rows(product.folder, programs, ref("Order"), SCHEMAS, order(1000))}

## Compiling with validation

Goal: at most 1 s and 64 MB, and at most twelve times as much for ten times the size.

| Document | Bytes | CPU seconds | Peak MB |
|---|---|---|---|
| 200 operations that share 200 schemas | {small[0]:,} | {small[1]:.3f} | {small[2]:.0f} |
| 2,000 operations that share 2,000 schemas | {large[0]:,} | {large[1]:.3f} | {large[2]:.0f} |
| ratio | {large[0] / small[0]:.1f} | {large[1] / small[1]:.1f} | {large[2] / small[2]:.1f} |""")


if __name__ == "__main__":
    root, build = pathlib.Path(sys.argv[1]), pathlib.Path(sys.argv[2]).resolve()
    with tempfile.TemporaryDirectory() as work:
        main(Product(f"{build}/bin/toolkit", sys.argv[3], pathlib.Path(work)), build, root / "tests" if (root / "tests").is_dir() else root)

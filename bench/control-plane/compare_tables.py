"""compare_tables.py SAMPLES: prints the samples of compare.py as Markdown tables."""

import collections
import json
import pathlib
import statistics
import sys

Samples = dict[str, list[float]]  # of one product and size, by row
ROWS = {  # the title and the number of decimals
    "pods": ("pods", 0),
    "memory": ("memory of all pods, MiB", 0),
    "proxy memory": ("memory of the proxies alone, MiB", 0),
    "cpu": ("idle CPU of all pods, millicores", 1),
    "create": ("from `kubectl apply` to the first 200 of a new API, s", 2),
    "limit": ("until a changed rate limit is served, s", 2),
    "operation": ("until a new operation is served, s", 2),
    "route": ("until a new route is served, s", 2),
    "ready": ("from then until the API is `Ready`, s", 2),
    "others": ("creating all other APIs at once, s", 1),
}


def cell(values: list[float], decimals: int) -> str:
    if not values:
        return "–"
    median, low, high = (f"{value:.{decimals}f}" for value in (statistics.median(values), min(values), max(values)))
    return f"{median} ({low}–{high})" if len(values) > 1 else median


def size_print(size: int, products: dict[str, Samples]) -> None:
    print(f"\n| With {size} {'API' if size == 1 else 'APIs'} | {' | '.join(products)} |")
    print("|---" * (1 + len(products)) + "|")
    for row, (title, decimals) in ROWS.items():
        if any(row in samples for samples in products.values()):
            print(f"| {title} | {' | '.join(cell(samples.get(row, []), decimals) for samples in products.values())} |")


def pairs_print(samples: Samples) -> None:
    builders = [row.split()[1] for row in samples if row.startswith("dedicated ")]
    if builders:
        print("\n| Builder | First 200 of a new member, s | Of a new dedicated API, s | Ratio |\n|---|---|---|---|")
    for builder in builders:
        member, dedicated = (statistics.mean(samples[f"{kind} {builder}"]) for kind in ("member", "dedicated"))
        print(f"| `{builder}` | {member:.2f} | {dedicated:.2f} | {member / dedicated:.2f} |")


def main() -> None:
    sizes: dict[int, dict[str, Samples]] = collections.defaultdict(dict)
    for row, size, product, value in map(json.loads, pathlib.Path(sys.argv[1]).read_text().splitlines()):
        sizes[size].setdefault(product, {}).setdefault(row, []).append(value)
    for size, products in sorted(sizes.items()):
        size_print(size, dict(reversed(products.items())))  # Envoy Gateway is measured first, and shown last
        for samples in products.values():
            pairs_print(samples)


if __name__ == "__main__":
    main()

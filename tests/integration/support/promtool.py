"""Evaluates the shipped rules and dashboards over metrics that real programs have exported.

promtool.py BEFORE AFTER MINUTES [ALERT...] fails unless exactly these alerts fire, so many minutes after a change.
BEFORE and AFTER are folders with a scrape of each target. A file's name has the target's labels, as in job=a,pod=b,
and an empty file is a failed scrape. An alert is written as ApiErrors,namespace=shop,gateway=store.
"""

import json
import re
import subprocess
import sys
from pathlib import Path

TREE = Path(__file__).resolve().parents[3]
CHANGE_MINUTE = 10


def labels_quote(labels):
    return re.sub(r"=([^,]*)", r'="\1"', labels)


def samples_parse(scrapes):
    """Returns the value of each series. A program must not export a label of its target, which Prometheus would rename."""
    samples = {}
    for target, text in scrapes.items():
        samples[f"up{{{labels_quote(target)}}}"] = int(bool(text))
        for name, labels, value in re.findall(r"^(\w+)(?:\{(.*)\})? (\S+)$", text, re.MULTILINE):
            assert not set(re.findall(r'(\w+)="', labels)) & set(re.findall(r"(\w+)=", target)), name
            samples[f"{name}{{{labels_quote(target)},{labels}}}"] = float(value)
    return samples


def series_make(before, after, minutes, repeats):
    """Yields a value a minute for each series. With `repeats`, the calls between the two scrapes recur every minute."""
    old, new = samples_parse(before), samples_parse(after)
    for series in old | new:
        values = [old.get(series, "_")] * CHANGE_MINUTE
        if series in new:
            grows = repeats and re.match(r"\w+_(total|bucket|sum|count)\{", series)
            step = new[series] - old.get(series, 0) if grows else 0
            values += [new[series] + step * minute for minute in range(minutes + 1)]
        else:
            values.append("stale")
        yield {"series": series, "values": " ".join(map(str, values))}


def query_expect(before, after, minutes, query, expected, repeats=True):
    samples = [{"labels": f"{{{labels_quote(labels)}}}", "value": value} for labels, value in expected.items()]
    test = {
        "interval": "1m",
        "input_series": list(series_make(before, after, minutes, repeats)),
        "promql_expr_test": [{"expr": query, "eval_time": f"{CHANGE_MINUTE + minutes}m", "exp_samples": samples}],
    }
    subprocess.run(
        [TREE / "build/tools/promtool/bin/promtool", "test", "rules", "/dev/stdin"],
        check=True,
        text=True,
        input=json.dumps({"rule_files": [str(TREE / "deploy/monitoring/rules.yaml")], "tests": [test]}),
    )


def alerts_expect(before, after, minutes, alerts, names=".*"):
    query = f'count without (alertstate, severity) (ALERTS{{alertstate="firing", alertname=~"{names}"}})'
    query_expect(before, after, minutes, query, {f"alertname={alert}": 1 for alert in alerts})


def panel_query(title):
    [query] = [
        panel["targets"][0]["expr"]
        for path in TREE.glob("deploy/monitoring/dashboards/*.json")
        for panel in json.loads(path.read_text())["panels"]
        if panel["title"] == title
    ]
    return re.sub(r"\$(namespace|gateway|member)", ".*", query.replace("$__rate_interval", "4m"))


def scrapes_read(folder):
    return {path.name: path.read_text() for path in Path(folder).iterdir()}


if __name__ == "__main__":
    alerts_expect(scrapes_read(sys.argv[1]), scrapes_read(sys.argv[2]), int(sys.argv[3]), sys.argv[4:])

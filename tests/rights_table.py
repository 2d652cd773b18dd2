#!/usr/bin/env python3
"""Prints the table of docs/rights.md: what the manifests allow each service, and where."""

from collections import defaultdict
from pathlib import Path

import yaml

DEPLOY = Path(__file__).resolve().parent.parent / "deploy"
VERBS = ["get", "list", "watch", "create", "update", "patch", "delete", "bind"]
EVERYWHERE = "everywhere"
BOUND = "where bound"


def read_manifests():
    paths = sorted(DEPLOY.glob("controller-artifacts/*.yaml")) + sorted(DEPLOY.glob("api-portal/*.yaml"))
    return [o for path in paths for o in yaml.safe_load_all(path.read_text()) if o]


def list_grants(objects):
    """Yields the account, the place and the rules of each binding, the watcher's included."""
    roles = {(o["metadata"].get("namespace"), o["metadata"]["name"]): o["rules"] for o in objects if "rules" in o}
    for o in objects:
        if "roleRef" not in o:
            continue
        namespace = o["metadata"].get("namespace")
        rules = roles[namespace if o["roleRef"]["kind"] == "Role" else None, o["roleRef"]["name"]]
        for subject in o["subjects"]:
            yield subject["name"], f"`{namespace}`" if namespace else EVERYWHERE, rules
        for rule in rules:
            for name in rule["resourceNames"] if "bind" in rule["verbs"] else []:
                yield name.removeprefix("apim-").removesuffix("-namespace"), BOUND, roles[None, name]


def describe(rule, resource):
    kind = "Knative services" if "serving.knative.dev" in rule["apiGroups"] else resource
    return (
        [f"{kind} ({names})" for names in join_in_lines(rule["resourceNames"], 110)]
        if "resourceNames" in rule
        else [kind]
    )


def join_in_lines(items, width):
    lines = []
    for item in items:
        if lines and len(lines[-1]) + len(item) < width:
            lines[-1] += ", " + item
        else:
            lines.append(item)
    return lines


def main():
    rows = defaultdict(list)
    for account, place, rules in list_grants(read_manifests()):
        for rule in rules:
            verbs = ", ".join(sorted(rule["verbs"], key=VERBS.index))
            rows[account, place, verbs] += [text for r in rule["resources"] for text in describe(rule, r)]
    print("| service | where | verbs | kinds (names) |\n|---|---|---|---|")
    for key in sorted(rows, key=lambda k: (k[0], k[1] != EVERYWHERE, k[1] != BOUND, k[1], k[2])):
        for kinds in join_in_lines(rows[key], 125):
            print("|", " | ".join([*key, kinds]), "|")


main()

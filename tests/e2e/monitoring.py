"""Runs the files of deploy/monitoring with a plain Prometheus.

monitoring.py config KUBECONFIG   prints a configuration that scrapes as the PodMonitors do
monitoring.py queries             prints the queries of the dashboards
monitoring.py check URL           fails unless each query, and each metric of the rules, has data
"""

import json
import re
import sys
import urllib.parse
import urllib.request
from pathlib import Path

import yaml

FILES = Path(__file__).resolve().parents[2] / "deploy/monitoring"
META = "__meta_kubernetes_"


def scrape_config(monitor, kubeconfig):
    spec = monitor["spec"]
    [endpoint] = spec["podMetricsEndpoints"]
    [match] = spec["selector"]["matchExpressions"]
    selector = {"Exists": "{}", "In": "{} in ({})"}[match["operator"]].format(
        match["key"], ",".join(match.get("values", []))
    )
    discovery = {
        "role": "pod",
        "kubeconfig_file": kubeconfig,
        "selectors": [{"role": "pod", "label": selector}],
        "namespaces": {"names": spec["namespaceSelector"].get("matchNames", [])},
    }
    steps = [
        {"action": "keep", "source_labels": [META + "pod_container_port_name"], "regex": endpoint["port"]},
        {"target_label": "namespace", "source_labels": [META + "namespace"]},
        {"target_label": "pod", "source_labels": [META + "pod_name"]},
    ]
    steps += [
        {re.sub("[A-Z]", r"_\g<0>", key).lower(): value for key, value in step.items()}
        for step in endpoint["relabelings"]
    ]
    return {"job_name": monitor["metadata"]["name"], "kubernetes_sd_configs": [discovery], "relabel_configs": steps}


def config_print(kubeconfig):
    monitors = yaml.safe_load_all((FILES / "pod-monitors.yaml").read_text())
    print(
        json.dumps(
            {
                "global": {"scrape_interval": "2s", "evaluation_interval": "2s"},
                "rule_files": [str(FILES / "rules.yaml")],
                "scrape_configs": [scrape_config(monitor, kubeconfig) for monitor in monitors],
            }
        )
    )


def queries():
    for path in sorted(FILES.glob("dashboards/*.json")):
        dashboard = json.loads(path.read_text())
        found = [target["expr"] for panel in dashboard["panels"] for target in panel["targets"]]
        for variable in dashboard["templating"]["list"]:
            if variable["type"] == "query":
                series, label = re.fullmatch(r"label_values\((.*), (\w+)\)", variable["query"]).groups()
                found.append(f'count by ({label}) ({series}) unless count by ({label}) ({{__name__="up", {label}=""}})')
        for query in found:
            yield re.sub(r"\$(namespace|gateway|member)", ".*", query.replace("$__rate_interval", "5m"))


def has_data(url, query):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(f"{url}/api/v1/query?{urllib.parse.urlencode({'query': query})}", timeout=10) as response:
        return any(sample["value"][1] != "NaN" for sample in json.load(response)["data"]["result"])


def check(url):
    groups = yaml.safe_load((FILES / "rules.yaml").read_text())["groups"]
    text = " ".join(rule["expr"] for group in groups for rule in group["rules"])
    metrics = sorted(set(re.findall(r"\b(?:up\b|(?:gateway|apim|workqueue)_\w+)(?:\{[^}]*\})?", text)))
    # The scenario has no shared gateway or dead issuer, has one bus server, and needs no portal.
    absent = re.compile(
        "gateway_member_info|gateway_portal_list_age_seconds|gateway_issuer_keys_error|apim_bus_server_expected"
    )
    empty = [query for query in [*queries(), *metrics] if not absent.search(query) and not has_data(url, query)]
    if empty:
        sys.exit("no data for:\n" + "\n".join(empty))


if __name__ == "__main__":
    {"config": config_print, "queries": lambda: print(*queries(), sep="\n"), "check": check}[sys.argv[1]](*sys.argv[2:])

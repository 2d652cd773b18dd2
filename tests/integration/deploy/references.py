"""Finds the references in the CRDs by their descriptions, and checks that each follows the prefix of a kustomization."""

import json
import re
import subprocess
import tempfile
from pathlib import Path

import yaml

OURS = "wso2.com/v1alpha1"
TARGETS = {
    "ConfigMap": "v1",
    "Secret": "v1",
    "Service": "v1",
    "Gateway": "gateway.networking.k8s.io/v1",
    "Security": OURS,
    "RateLimiting": OURS,
    "TargetEndpoint": OURS,
    "SharedGateway": OURS,
}
REFERENCE = re.compile(rf"(?:A |The |(?:The names?|Name) of (?:the|a) )?({'|'.join(TARGETS)})s?[ ,.](?!listener)")
# A field whose name or description mentions a kind must be found as a reference, or be listed here.
MENTION = re.compile("|".join([*TARGETS, "Securities", "(?i:secret|configmap)"]))
NO_REFERENCES = {
    "deploy.dockerImage",
    "deploy.name",
    "hosts",
    "parentRef.namespace",
    "parentRef.sectionName",
    "secretNamespace",
    "service.acmeHosts",
    "service.loadBalancerClass",
    "sharedKey.entry",
}


def fields_walk(schema, path, description=""):
    """Yields the path and description of each string. None in a path stands for an array."""
    description = schema.get("description", description)
    if schema.get("type") == "string":
        yield path, description
    if "items" in schema:
        yield from fields_walk(schema["items"], [*path, None], description)
    for name, member in schema.get("properties", {}).items():
        yield from fields_walk(member, [*path, name])


def references_find(spec):
    """Yields the path and target of each reference, including the shorthands and rules that repeat its field."""
    fields = [
        (path, next(filter(None, reversed(path))), text)
        for path, text in fields_walk(spec, [])
        if "Not supported" not in text
    ]
    matches = [REFERENCE.match(text.replace("Securities", "Security")) for _, _, text in fields]
    by_name = {name: match[1] for (_, name, _), match in zip(fields, matches, strict=True) if match and name != "name"}
    for (path, name, text), match in zip(fields, matches, strict=True):
        field = ".".join(list(filter(None, path))[-2:])
        if match or name in by_name:
            yield path, match[1] if match else by_name[name]
        elif MENTION.search(f"{name} {text}"):
            assert field in NO_REFERENCES, f"{field} may be a reference: extend REFERENCE or NO_REFERENCES"


def value_nest(path, value):
    for step in reversed(path):
        value = {step: value} if step else [value]
    return value


objects = [
    {"apiVersion": version, "kind": kind, "metadata": {"name": kind.lower()}} for kind, version in TARGETS.items()
]
expected = {}
for file in sorted(Path("deploy/crds").glob("*.yaml")):
    for crd in yaml.load_all(file.read_text(), yaml.CSafeLoader):
        if crd["kind"] != "CustomResourceDefinition" or crd["spec"]["names"]["kind"].startswith("Portal"):
            continue
        for path, target in references_find(
            crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"]
        ):
            name = f"user-{len(objects)}"
            objects.append(
                {
                    "apiVersion": OURS,
                    "kind": crd["spec"]["names"]["kind"],
                    "metadata": {"name": name},
                    "spec": value_nest(path, target.lower()),
                }
            )
            expected[f"new-{name}"] = value_nest(path, f"new-{target.lower()}")

with tempfile.TemporaryDirectory() as folder:
    Path(folder, "objects.yaml").write_text(yaml.safe_dump_all(objects))
    Path(folder, "references.yaml").write_text(Path("deploy/team/references.yaml").read_text())
    Path(folder, "kustomization.yaml").write_text(
        json.dumps(
            {
                "namePrefix": "new-",
                "namespace": "shop",
                "resources": ["objects.yaml"],
                "configurations": ["references.yaml"],
            }
        )
    )
    rendered = yaml.safe_load_all(subprocess.check_output(["kubectl", "kustomize", folder]))

missed = [(o["kind"], o["spec"]) for o in rendered if o.get("spec") != expected.get(o["metadata"]["name"])]
assert not missed, f"add these fields to deploy/team/references.yaml: {missed}"
assert len(expected) >= 24, f"only {len(expected)} references were found"
print(f"ok - kustomize follows all {len(expected)} references")

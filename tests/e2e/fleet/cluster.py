"""The fleet's objects, and what the cluster and its machine report about them."""

import base64
import collections
import contextlib
import json
import pathlib
import re
import subprocess
import tempfile

QUOTAS = [f"quota-{i}" for i in range(4)]


def kubectl(*words, text=None):
    return subprocess.run(["kubectl", *words], input=text, stdout=subprocess.PIPE, text=True, check=True).stdout


def get(*words):
    return json.loads(kubectl("get", "-o", "json", *words))


def apply(objects):
    kubectl(
        "apply", "--server-side", "-f", "-", text=json.dumps({"apiVersion": "v1", "kind": "List", "items": objects})
    )


def entries(secret):
    return {key: base64.b64decode(value).decode() for key, value in secret["data"].items()}


def ours(kind, spec, **metadata):
    return {"apiVersion": "wso2.com/v1alpha1", "kind": kind, "metadata": metadata, "spec": spec}


def namespace(fleet, name):
    """Its quotas last two months, so that no window ends during a run."""
    quota = {
        "type": "advance",
        "timeUnit": "month",
        "unitTime": 2,
        "requestCount": {"limit": 10**6},
        "per": {"header": "X-User"},
    }
    return [
        {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name, "labels": {"fleet": fleet}}},
        *(ours("RateLimiting", quota, name=limit, namespace=name) for limit in QUOTAS),
    ]


def document(gateway, release):
    operation = {"get": {"responses": {"200": {"description": "fine"}}}}
    text = json.dumps(
        {
            "openapi": "3.0.0",
            "info": {"title": gateway.name, "version": f"1.{release}.0"},
            "paths": {"/products": operation, f"/release-{release}": operation},
        }
    )
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": gateway.name + "-openapi", "namespace": gateway.ns},
        "data": {"openapi.json": text},
    }


def api(fleet, gateway):
    spec = {
        "definition": {"configmapName": gateway.name + "-openapi"},
        "basePath": f"/{gateway.name}",
        "publishedVersion": "v1",
        "backends": [{"url": f"http://products.{fleet}.svc.cluster.local"}],
        "rateLimits": QUOTAS,
    }
    return ours("API", spec, name=gateway.name, namespace=gateway.ns, labels={"fleet": fleet})


def policy(fleet, edition, **overrides):
    spec = {
        "namespaces": [f"{fleet}-*"],
        "overrides": {"headers": {"response": {"set": {"X-Edition": edition}}}, **overrides},
    }
    return ours("APIPolicy", spec, name=fleet, labels={"fleet": fleet})


def company_login(fleet):
    """A Security of the operator's namespace with its certificate, and a token of the user "somebody"."""
    metadata = {"name": fleet, "namespace": "wso2-system", "labels": {"fleet": fleet}}
    with tempfile.TemporaryDirectory() as folder:
        token = subprocess.check_output(
            [pathlib.Path("deploy/samples/scenario-16/partner.sh").resolve()], cwd=folder, text=True
        ).strip()
        secret = {
            "apiVersion": "v1",
            "kind": "Secret",
            "metadata": metadata,
            "stringData": {"crt": pathlib.Path(folder, "partner.crt").read_text()},
        }
    spec = {
        "type": "JWT",
        "securityConfig": [{"issuer": "https://partner.example", "audience": "stores", "certificate": fleet}],
    }
    return [secret, ours("Security", spec, **metadata)], token


def ready_images(fleet):
    """The digest of each API that is Ready, and has nothing left to reconcile."""
    images = {}
    for item in get("apis", "-A", "-l", f"fleet={fleet}")["items"]:
        true = {c["type"] for c in item.get("status", {}).get("conditions", []) if c["status"] == "True"}
        if "Ready" in true and "Reconciling" not in true:
            images[item["metadata"]["name"]] = item["status"]["image"]["digest"]
    return images


def containers(fleet):
    """The status of each container of the operator, the portal and the gateways."""
    pods = json.loads(kubectl("get", "--raw", "/api/v1/pods"))["items"]
    return {
        (pod["metadata"]["name"], c["name"]): c
        for pod in pods
        for c in pod["status"].get("containerStatuses", [])
        if re.fullmatch(f"wso2|wso2-system|{fleet}-.*", pod["metadata"]["namespace"])
    }


def processes(statuses):
    """Yields the container's name and the folder in /proc."""
    names = {c.get("containerID", "")[-64:]: c["name"] for c in statuses.values()}
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            found = re.search("[0-9a-f]{64}", (process / "cgroup").read_text())
            if found and found[0] in names:
                yield names[found[0]], process


def working_set_mib(process):
    """Of its container, as the kubelet computes it."""
    groups = dict(line.split(":", 2)[1:] for line in (process / "cgroup").read_text().splitlines())
    usage = pathlib.Path(
        "/sys/fs/cgroup"
        + (f"/memory{groups['memory']}/memory.usage_in_bytes" if "memory" in groups else f"{groups['']}/memory.current")
    )
    inactive = re.findall(r"^inactive_file (\d+)", usage.with_name("memory.stat").read_text(), re.MULTILINE)[0]
    return (int(usage.read_text()) - int(inactive)) / 2**20


def memory_mib(statuses):
    """The anonymous memory of each program, as the mean of its processes; and the bus's working set."""
    sizes = collections.defaultdict(list)
    for container, process in processes(statuses):
        with contextlib.suppress(OSError, IndexError):  # it has ended
            program = (process / "cmdline").read_text().split("\0")[0].split(" process")[0].split("/")[-1]
            kib = int(re.findall(r"RssAnon:\s+(\d+)", (process / "status").read_text())[0])
            sizes[f"{'gateway' if container.startswith('mgw') else container}: {program}"].append(kib / 1024)
            if container == "nats":
                sizes["nats: working set"].append(working_set_mib(process))
    return {name: sum(found) / len(found) for name, found in sizes.items()}

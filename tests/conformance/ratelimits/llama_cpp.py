"""The manifests of docs/how-to/publish-a-model.md, with a real model and the official SDKs. Needs deploy/local/counterparts.sh llm."""

import hashlib
import json
import re
import subprocess

import pytest

from support.laptop import without_cluster
from support.world import HERE, PATIENCE, free_port, wait

ROOT = HERE.parent.parent
TOOLS = ROOT / "build/tools/llm"
KEY = "0123456789abcdef" * 4


def model_start(world):
    port = free_port()
    with open(world.folder / "llama.log", "wb") as log:
        world.servers.append(
            subprocess.Popen(
                [
                    TOOLS / "llama/bin/llama-server",
                    "--model",
                    TOOLS / "model.gguf",
                    "--host",
                    "127.0.0.1",
                    "--port",
                    str(port),
                    "--threads",
                    "1",
                    "--parallel",
                    "1",
                    "--ctx-size",
                    "512",
                    "--temp",
                    "0",
                ],
                stdout=log,
                stderr=log,
            )
        )
    url = f"http://127.0.0.1:{port}"
    wait(
        "the model",
        lambda: subprocess.run(["curl", "-sf", f"{url}/health"], capture_output=True, check=False).returncode == 0,
    )
    return url


def page_serve(world, backend):
    document, manifests = re.findall(r"```yaml\n(.*?)```", (ROOT / "docs/how-to/publish-a-model.md").read_text(), re.S)
    for old, new in (
        ("2000000", "1000"),
        ("http://llama:8080", backend),
        ("HASH", hashlib.sha256(KEY.encode()).hexdigest()),
    ):
        manifests = manifests.replace(old, new)
    folder = world.folder / "model"
    folder.mkdir()
    (folder / "model.yaml").write_text(document)
    (folder / "api.yaml").write_text(manifests)
    gateway = without_cluster(world)
    with open(gateway.err_path, "ab") as err, open(gateway.log_path, "ab") as log:
        gateway.process = subprocess.Popen([gateway.binary, folder], env=gateway.environment, stdout=log, stderr=err)
    wait("the gateway's health", gateway.is_healthy)
    return gateway


@pytest.mark.story
def the_cost_equals_the_tokens_that_llama_cpp_reports(world, _):
    gateway = page_serve(world, model_start(world))
    client = [TOOLS / "bin/python", HERE / "sdk/completions.py", f"http://127.0.0.1:{gateway.http}", KEY]
    tokens = json.loads(subprocess.check_output(client, timeout=2 * PATIENCE))
    gateway.stop()
    lines = {line["request_id"]: line for line in gateway.log()}
    assert {name: lines[name].get("cost") for name in tokens} == tokens
    assert [name for name, line in lines.items() if line.get("cost_estimated")] == ["aborted"]
    assert lines["aborted"]["reason"] == "client left during the response"
    assert (lines["refused"]["limit"], lines["mistyped"]["fault"]) == ("budget", 900901)

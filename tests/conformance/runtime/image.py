"""Stories of the gateway's image: made without a cluster, run with runc as a pod would be."""
# full (wide): it needs root, buildah and runc
import os
import re
import signal
import subprocess
import sys

import pytest

from support.shared import SharedPod, api
from support.standalone import answers, built
from support.world import HERE, basic, free_port, get, wait

ROOT = HERE.parents[1]

pytestmark = pytest.mark.skipif("is_sanitized", reason="an image has no runtime for sanitized programs")


def ports_of(gateway):
    return [part for name, port in (("HTTP", gateway.http), ("HTTPS", gateway.https), ("METRICS", gateway.metrics), ("TOKEN", gateway.tokens))
            for part in ("-e", f"GATEWAY_{name}_PORT={port}")]


def members_are_served(world, image):
    """With a folder of members, the image ignores its own contract."""
    pod = SharedPod(world)
    gateway = pod.gateway
    options = ["-v", f"{pod.members.folder}:/etc/gateway/members", "-v", f"{pod.credentials.folder}:/etc/gateway/credentials",
               "-e", "GATEWAY_MEMBERS_DIR=/etc/gateway/members", "-e", "GATEWAY_PRE_STOP_SECONDS=0"]
    with open(gateway.err_path, "ab") as err:
        gateway.process = subprocess.Popen([HERE / "container.sh", image, *ports_of(gateway), *options], stdout=subprocess.DEVNULL, stderr=err)
    wait("the gateway's health", gateway.is_healthy)
    pod.add("a", api("/a"), environment={"GATEWAY_LOGIN_0_backends": f"http://127.0.0.1:{world.backend.port}", "GATEWAY_LOGIN_0_username": "u",
                                         "GATEWAY_LOGIN_0_password": "p"})
    assert basic("u", "p").encode() in get(gateway, "/a/secured", world.tokens.get(""))[1]
    assert gateway.stop(signal.SIGTERM) == 0


@pytest.mark.story
def an_image_of_a_folder_of_documents_needs_no_cluster(world, _):
    out, image = built(world, "imaged"), world.folder / "image"
    made = subprocess.run([ROOT / "deploy/images/gateway.sh", out, f"oci:{image}"], env={**os.environ, "B": str(world.build)},
                          capture_output=True, text=True, check=False)
    assert made.returncode == 0, made.stderr
    gateway = world.gateway("{}")
    with open(gateway.err_path, "ab") as err:
        gateway.process = subprocess.Popen([HERE / "container.sh", image, *ports_of(gateway), "-e", "GATEWAY_PRE_STOP_SECONDS=0"],
                                           stdout=subprocess.DEVNULL, stderr=err)
    assert answers(world, gateway) == ["401", "200", "200", "200", "404"], gateway.err_path.read_text()
    assert gateway.stop(signal.SIGTERM) == 0
    members_are_served(world, image)
    missing = subprocess.run([ROOT / "deploy/images/gateway.sh", world.folder, f"oci:{image}2"], capture_output=True, text=True, check=False)
    assert missing.returncode == 2 and "toolkit build makes it" in missing.stderr, missing


@pytest.mark.story
def every_case_holds_for_the_image(world, _):
    ports = {name: free_port() for name in ("HTTP", "HTTPS", "TOKEN", "METRICS")}
    start = (f"{ROOT}/deploy/images/gateway.sh $CONFORMANCE_DIR oci:$CONFORMANCE_DIR/image && exec {HERE}/container.sh $CONFORMANCE_DIR/image "
             "-v $CONFORMANCE_DIR/credentials:/etc/gateway/credentials -v $(readlink -f $CONFORMANCE_DIR/trust):/etc/gateway/trust "
             "-v $CONFORMANCE_DIR/resolv.conf:/etc/resolv.conf -v $CONFORMANCE_DIR/hosts:/etc/hosts "
             + " ".join(f"-e GATEWAY_{name}_PORT={port}" for name, port in ports.items()) + " >$CONFORMANCE_DIR/log 2>$CONFORMANCE_DIR/err")
    done = subprocess.run([sys.executable, HERE / "remote.py", "--url", f"http://127.0.0.1:{ports['HTTP']}", "--https",
                           f"https://127.0.0.1:{ports['HTTPS']}", "--tokens", f"https://127.0.0.1:{ports['TOKEN']}",
                           "--metrics", f"http://127.0.0.1:{ports['METRICS']}", "--dir",
                           world.folder / "remote", "--start", start], env={**os.environ, "B": str(world.build)}, capture_output=True, text=True,
                          check=False)
    failed = [line for line in done.stdout.split("\n") if line.startswith("not ok")]
    assert done.returncode == 0 and not failed, (failed[:3], done.stdout[-300:], done.stderr[-2000:])
    passed = re.search(r"(\d+) passed, 0 failed, 0 left out", done.stdout)
    cases = sum(path.read_text().count("\n== ") + path.read_text().startswith("== ") for path in (HERE / "cases").glob("*.case"))
    assert passed and int(passed[1]) == cases, (done.stdout[-300:], cases)

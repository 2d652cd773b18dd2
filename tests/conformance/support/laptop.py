"""Serves a folder of manifests with gateway-local."""

import subprocess

from support.world import basic, wait

SECURITIES = """\
# an empty document, as Helm prints them
---
apiVersion: wso2.com/v1alpha1
kind: Security
metadata: {name: users}
spec: {type: basic, securityConfig: [{credentials: alice}]}
---
apiVersion: wso2.com/v1alpha1
kind: Security
metadata: {name: keys}
spec: {type: apiKey, securityConfig: [{credentials: alice, validateAllowedAPIs: false}]}
---
apiVersion: v1
kind: Secret
metadata: {name: alice}
stringData: {username: alice, password: wonderland}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: two}
spec: {type: advance, timeUnit: hour, unitTime: 1, requestCount: {limit: 2}}
"""
ALICE = {"Authorization": basic("alice", "wonderland")}


def save(path, text):
    """In one step, so that --watch never sees an empty file."""
    fresh = path.parent.with_suffix(".new")
    fresh.write_text(text)
    fresh.rename(path)


def without_cluster(world):
    gateway = world.gateway("{}")
    for name in [name for name in gateway.environment if name.endswith(("_DIR", "_CONTRACT"))]:
        del gateway.environment[name]
    return gateway


def launch(world, folder, *flags):
    gateway = without_cluster(world)
    with open(gateway.err_path, "ab") as err:
        gateway.process = subprocess.Popen(
            [gateway.binary, folder, "--backend", f"orders=http://127.0.0.1:{world.backend.port}", *flags],
            env=gateway.environment,
            stdout=subprocess.DEVNULL,
            stderr=err,
        )
    return gateway


def serve(world, folder, *flags):
    gateway = launch(world, folder, *flags)
    wait("the gateway's health", gateway.is_healthy)
    return gateway


def printed(gateway, text, times=1):
    wait(f"the message {text}", lambda: gateway.err_path.read_text().count(text) >= times)

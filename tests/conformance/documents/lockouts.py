"""`check --strict` finds the settings that lock callers out."""

import json
import subprocess

import pytest

DOCUMENT = {"openapi": "3.0.0", "info": {"title": "Shop", "version": "v1"}, "paths": {"/admin": {"get": {}}}}
BASIC = {"type": "basic", "credentials": "login"}
OAUTH = {"type": "Oauth", "credentials": "login", "endpoint": "https://keys.test"}


def expect_warning(world, warning, security, **fields):
    api = {
        "definition": {"configmapName": "shop"},
        "basePath": "/shop",
        "backends": [{"url": "http://shop.test"}],
        "security": ["shop"],
    }
    objects = [
        {"apiVersion": "v1", "kind": "ConfigMap", "data": {"openapi.json": json.dumps(DOCUMENT)}},
        {"apiVersion": "wso2.com/v1alpha1", "kind": "Security", "spec": security},
        {"apiVersion": "wso2.com/v1alpha1", "kind": "API", "spec": api | fields},
    ]
    file = world.folder / "lockouts.yaml"
    file.write_text("\n---\n".join(json.dumps(each | {"metadata": {"name": "shop"}}) for each in objects))
    done = subprocess.run(
        [world.build / "bin/toolkit", "check", "--strict", file], capture_output=True, text=True, check=False
    )
    assert done.returncode == (1 if warning else 0) and warning in done.stderr, done.stderr


@pytest.mark.story
def check_warns_of_a_guard_that_cannot_be_met(world, _):
    soap = OAUTH | {"external": False}
    for security, warning in (
        (BASIC, "which passwords"),
        (BASIC | {"type": "apiKey"}, "which issued API keys"),
        (soap, "by SOAP"),
        (OAUTH, ""),
    ):
        expect_warning(world, warning, security, operations=[{"match": "*", "claims": {"roles": ["admin"]}}])
        expect_warning(world, "", security, operations=[{"match": "*", "claims": {"sub": ["ann"]}}])
    expect_warning(world, "has a deny list", soap | {"deny": [{"claim": "groups", "values": ["left"]}]})


@pytest.mark.story
def check_warns_of_a_sign_in_without_cookies(world, _):
    service = {"url": "http://login.test/auth", "protocol": "forward", "signInUrl": "https://login.test/start"}
    expect_warning(world, "add Cookie", BASIC, authorization=service)
    service["headers"] = ["Cookie"]
    expect_warning(world, "", BASIC, authorization=service)
    expect_warning(world, "take Cookie out", BASIC, authorization=service, headers={"request": {"remove": ["Cookie"]}})

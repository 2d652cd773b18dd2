"""The calls that train the released gateway. If one gets another status, "make dist" fails."""

# full (wide): it draws an RSA key in Python

import json
import random
import runpy
from types import SimpleNamespace

import pytest

from support.backend import Backend
from support.calls import call
from support.compiled import compile_documents
from support.world import HERE

workload = SimpleNamespace(**runpy.run_path(str(HERE.parents[1] / "deploy/dist/training/workload.py")))


def calls_check(world, web):
    chance = random.Random(1)
    issuer = workload.Issuer(chance)
    stage = workload.stage(issuer, [world.backend.port, web.port])
    gateway = world.gateway(compile_documents(world, {"shop.json": json.dumps(workload.document())}, conf=stage))
    for name, content in workload.credentials().items():
        gateway.write_credentials(name, json.dumps(content))
    gateway.start()
    for request in workload.calls(issuer, chance, 300):
        if request.status != 429:  # a new hour may begin during the test
            response = call(gateway, request.path, request.headers, request.method, request.body or None)
            assert response.status == request.status, (request.method, request.path, response.body)
    return gateway


@pytest.mark.story
def training_calls_get_their_statuses(world, _):
    web = Backend()
    try:
        return calls_check(world, web)
    finally:
        web.stop()

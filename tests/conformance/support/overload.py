"""Gateways that are short of memory or connections."""

import contextlib

import pytest

from support import cgroup, crowd
from support.cgroup import limited
from support.crowd import FINE, Crowd, times
from support.pod import Pod
from support.world import running, wait

API = cgroup.API | {"rateLimits": []}
SMALL_MIB = 40
OPEN_CALLS = "gateway_open_calls"
USED, LIMIT = "gateway_memory_used_bytes", "gateway_memory_limit_bytes"
REFUSED, CLOSED, ENDED = (rf'gateway_shed_total\{{action="{action}"\}}' for action in ("refused", "closed", "ended"))
WORKERS = [("{name}_with_one_worker", 1), ("{name}_with_two_workers", 2)]


def pod_of(world, backend, workers, conf=None):
    document = crowd.document(f"http://127.0.0.1:{backend.port}")
    document["paths"]["/secured"] = {"post": {"x-wso2-disable-security": False}}
    return Pod(world, document, conf or {"api": API}, GATEWAY_WORKERS=str(workers))


def check_recovery(gateway, backend):
    wait("the end of all calls", lambda: gateway.metric(OPEN_CALLS) == backend.count() == 0)

    def admits_all():
        with Crowd(gateway.address, gateway.https) as clients:
            return len(clients.websockets(50)) == 50

    wait("room for new calls", admits_all)
    assert not gateway.findings()


@contextlib.contextmanager
def short_of_memory(world, workers, mib=SMALL_MIB, conf=None, **environment):
    """Runs a gateway in a cgroup. The kernel must kill no process, and the gateway must recover when the crowd has left."""
    if world.is_sanitized:
        pytest.skip("a sanitizer takes more memory than the limit")
    with running(crowd.Backend()) as backend:
        gateway = pod_of(world, backend, workers, conf).gateway
        gateway.environment |= environment
        with limited(gateway, mib) as kills:
            try:
                with Crowd(gateway.address, gateway.https) as clients:
                    yield gateway, backend, clients
            finally:
                assert kills() == 0, "the kernel has killed a process"
            check_recovery(gateway, backend)


def open_files_limit(gateway):
    script = gateway.folder / "limited.sh"
    script.write_text(f'#!/bin/sh\nulimit -n 512 && exec "{gateway.binary}"\n')
    script.chmod(0o755)
    gateway.binary = script


@contextlib.contextmanager
def short_of_connections(world, workers, conf=None):
    """Runs a gateway whose workers may open 512 files each. This works with sanitizers, too."""
    with running(crowd.Backend()) as backend:
        pod = pod_of(world, backend, workers, conf)
        gateway = pod.gateway
        open_files_limit(gateway)
        with Crowd(gateway.start().address, gateway.https) as clients:
            yield pod, backend, clients


def wait_for_decisions(gateway, backend, n):
    """Returns how many of n hanging calls were admitted."""
    wait("a decision about each call", lambda: gateway.findings() or backend.count() + gateway.metric(REFUSED) == n)
    assert not gateway.findings()
    return backend.count()


def check_service(clients):
    assert times(16, lambda: clients.call("/shop/fine")) == [FINE] * 16
    assert clients.call("/health") == FINE

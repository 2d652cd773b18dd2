"""The gateway follows the memory limit of its cgroup, and the socket buffers that the cgroup reports."""

import contextlib

import pytest

from support import cgroup, crowd
from support.cgroup import MIB
from support.crowd import NO_WINDOW, Crowd
from support.overload import ENDED, LIMIT, USED, WORKERS, pod_of, wait_for_decisions
from support.world import running, wait


@contextlib.contextmanager
def resizable(world, workers, mib):
    if world.is_sanitized:
        pytest.skip("with a sanitizer, the gateway does not measure its processes")
    with running(crowd.Backend()) as backend:
        gateway = pod_of(world, backend, workers).gateway
        update = cgroup.simulated(gateway, mib)
        with Crowd(gateway.start().address, gateway.https) as clients:
            yield gateway, backend, clients, update


@pytest.mark.story
def a_small_memory_limit_starts_fewer_workers(world, _):
    gateway = world.gateway(GATEWAY_WORKERS="0", GATEWAY_MEMORY_MIB="31")
    assert gateway.run("--prepare").returncode == 0
    assert "worker_processes 1;" in (gateway.folder / "run/nginx.conf").read_text()


@pytest.mark.story
def shedding_and_the_budget_follow_a_resize(world, _):  # full (wide): it needs root
    with resizable(world, 2, 128) as (gateway, backend, clients, update):
        workers = gateway.workers()

        def resize(mib):
            update(mib)
            gateway.wait_in_each_worker("the new limit", lambda: gateway.metric(LIMIT) == mib * MIB)
            assert gateway.metric("gateway_memory_budget_bytes") == (mib - 16) * MIB // 2

        resize(40)
        clients.hanging_streams(1500)
        admitted = wait_for_decisions(gateway, backend, 1500)
        assert admitted < 1500
        resize(256)
        clients.hanging_streams(1000)
        assert wait_for_decisions(gateway, backend, 2500) == admitted + 1000
        assert gateway.workers() == workers
    return gateway


@pytest.mark.story
def socket_buffers_count_towards_the_limit(world, _):  # full (wide): it needs root
    with resizable(world, 1, 128) as (gateway, backend, clients, update):
        update(128, socket_mib=85)
        assert gateway.metric(USED) > 85 * MIB
        clients.hanging_streams(1000)
        assert wait_for_decisions(gateway, backend, 1000) < 1000
    return gateway


@pytest.mark.story(variants=WORKERS)
def paused_downloads_are_ended_before_the_calls_of_a_busier_operation(world, _, workers):  # full (wide): it needs root
    with resizable(world, workers, 128) as (gateway, backend, clients, update):
        clients.hanging_streams(600)
        wait("all calls", lambda: backend.count() == 600)
        used = gateway.metric(USED)
        clients.hanging_streams(400, NO_WINDOW, b"/shop/file")
        wait("full buffers", lambda: gateway.metric(USED) > used + 15 * MIB)
        limit_mib = gateway.metric(USED) // MIB + 5
        while gateway.metric(ENDED) == 0:
            limit_mib -= 1
            update(limit_mib)
            wait("room below the new limit", lambda mib=limit_mib: gateway.metric(USED) < (mib - 2) * MIB)
        assert backend.count() == 600
    return gateway

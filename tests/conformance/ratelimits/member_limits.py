"""Each member of a shared gateway has its own limits, and the stored quotas of its dedicated gateway."""

import re
import signal
import time

import pytest

from support import edits
from support.limits import passed
from support.pod import Pod
from support.replicas import alone, here, numbers, saturated
from support.shared import SharedPod
from support.store import Store, replica_of
from support.twins import NAMES, document, twins_add
from support.world import free_port, paused, proc_read, running, wait

LOAD_TIMEOUT_S = 5


def quota(count):
    return {"api": {"rateLimits": ["quota"]}, "policies": edits.quota(count)}


def replicas_start(world, store, count):
    name, port, addresses = f"shop{next(numbers)}", free_port(), ["127.0.1.2", "127.0.2.2"]
    world.names.names[f"{name}.mgw-replicas.default.svc.cluster.local"] = addresses
    pods = [
        SharedPod(world, GATEWAY_CLIENT_BUDGET="0", **replica_of(name, store, address, port)) for address in addresses
    ]
    gateways = [twins_add(pod, quota(count)).gateway.start() for pod in pods]
    wait("replicas that know each other", lambda: all(here(gateway) == 2 for gateway in gateways))
    return gateways


def admitted(gateway, name, tries):
    return passed(gateway, f"/{name}/open", tries)[0]


def wait_for_store(gateway, n_members):
    wait("the store", lambda: gateway.metric(r'gateway_quota_store_up\{member="[\w-]+"\}') == n_members)


def quotas_pid(gateway):
    children = proc_read(gateway.process.pid, f"task/{gateway.process.pid}/children").split()
    (pid,) = (int(pid) for pid in children if "gateway-quotas" in proc_read(pid, "cmdline"))
    return pid


@pytest.mark.story
def no_level_of_limits_counts_for_another_member(world, _):
    three = edits.quota(3)["resourcePolicies"][0]["quota"]
    pod = twins_add(
        SharedPod(world), {"policies": {"subscriptionPolicies": [{"Default": three}, {"Unauthenticated": three}]}}
    )
    gateway = pod.gateway.start()
    for name in NAMES:
        assert admitted(gateway, name, 5) == passed(gateway, f"/{name}/secured", 5, world.tokens.get(""))[0] == 3
        pod.add(name, document(world, name), quota(4))
        assert admitted(gateway, name, 6) == 4
    return gateway


@pytest.mark.story
def a_quota_moves_to_a_shared_gateway_and_back(world, _):
    with running(Store(world).start()) as store:
        dedicated = Pod(world, document(world, "orders"), quota(20), **replica_of("orders", store)).gateway.start()
        pod = twins_add(SharedPod(world, **replica_of("shop", store)), quota(20), ["twin"])
        shared = pod.gateway.start()
        assert admitted(dedicated, "orders", 5) == 5 and admitted(shared, "twin", 25) == 20
        wait("the first counts", lambda: store.calls("orders") == 5)
        pod.add("orders", document(world, "orders"), quota(20))
        assert admitted(shared, "orders", 4) + admitted(dedicated, "orders", 3) == 7
        dedicated.stop()
        wait("the counts of both gateways", lambda: store.calls("orders") == 12)
        assert admitted(shared, "orders", 2) == 2
        pod.delete("orders")
        wait("the last counts of the member", lambda: store.calls("orders") == 14)
        dedicated.start()
        wait("the store", lambda: dedicated.metric("gateway_quota_store_up"))
        assert admitted(dedicated, "orders", 10) == 6 and store.calls("twin") == 20
        dedicated.stop()
        return shared


@pytest.mark.story
def a_joining_member_waits_for_its_stored_quota_while_the_pod_serves(world, _):
    with running(Store(world).start()) as store:
        dedicated = Pod(world, document(world, "orders"), quota(5), **replica_of("orders", store)).gateway.start()
        assert admitted(dedicated, "orders", 5) == 5
        dedicated.stop()
        pod = twins_add(SharedPod(world, **replica_of("shop", store)), quota(5), ["twin"])
        gateway = pod.gateway.start()
        wait_for_store(gateway, 1)
        with paused(store.process.pid):
            deadline = time.monotonic() + LOAD_TIMEOUT_S
            revision = pod.offer("orders", document(world, "orders"), quota(5))
            pod.add("unlimited", document(world, "unlimited"))  # members are compiled in order
            assert gateway.is_healthy() and admitted(gateway, "twin", 1) == 1
            assert admitted(gateway, "orders", 1) == 0 or time.monotonic() > deadline
        pod.serves("orders", revision)
        assert passed(gateway, "/orders/open", 1)[1][0] == 429 or time.monotonic() > deadline
        return gateway


@pytest.mark.story
def replicas_share_the_limit_of_each_member(world, _):  # full (wide): it takes long
    with running(Store(world).start()) as store:
        gateways = replicas_start(world, store, 100)
        for name in NAMES:
            assert saturated(gateways, 100, path=f"/{name}/open", refusals=20) <= 100 + sum(map(alone, gateways))
        gateways[1].stop()
        return gateways[0]


@pytest.mark.story
def an_heir_stores_each_count_in_the_log_of_its_member(world, _):  # full (wide): it takes long
    """The pods start without the bus, so the counts reach the store only through the handover."""
    store = Store(world)
    heir, leaving = replicas_start(world, store, 1000)
    assert [admitted(leaving, "orders", 3), admitted(leaving, "twin", 5)] == [3, 5]
    leaving.stop(signal.SIGTERM)
    assert re.search("cannot store counts.*, member: twin", heir.err_path.read_text())
    with running(store.start()):
        wait("the inherited counts", lambda: [store.calls(name) for name in NAMES] == [3, 5])
        return heir


@pytest.mark.story
def sixty_members_store_their_quotas_over_one_connection(world, _):  # full (wide): it takes long
    names = [f"api-{i}" for i in range(60)]
    with running(Store(world).start()) as store:
        pod = twins_add(SharedPod(world, **replica_of("shop", store)), quota(3), names)
        gateway = pod.gateway.start()
        assert all(admitted(gateway, name, i % 3) == i % 3 for i, name in enumerate(names))
        gateway.stop()
        wait_for_store(gateway.start(), 60)
        assert all(admitted(gateway, name, 3) == 3 - i % 3 for i, name in enumerate(names))
        assert len(store.gateways()) == 1
        kib = int(re.search(r"Anonymous: +(\d+)", proc_read(quotas_pid(gateway), "smaps_rollup"))[1])
        print(f"# gateway-quotas takes {kib} KiB")
        assert kib < 4096 or world.is_sanitized
        pod.members.update(dict.fromkeys(pod.members.files))
        wait("the end of the connection", lambda: not store.gateways())
        assert store.calls() == 180
        return gateway

"""Counts outlive their pods: by the handover, and in the store on the bus."""

import contextlib
import http.client
import json
import os
import re
import signal
import subprocess

import pytest

from support import edits
from support.bus import Client
from support.limits import ask, contract, limit, passed
from support.pod import Pod
from support.replicas import PATH, Replicas, assert_limit, processes
from support.store import Store
from support.world import PATIENCE, free_port, proc_read, running, wait


def quota(world, count, version="v1.0.0"):
    """A daily one for each value of header X-User, and no other."""
    c = json.loads(
        contract(world, {"getFile": "plan"}, [limit("plan", count) | {"per": "header", "perName": "x-user"}])
    )
    for tier in c["limits"]["subscription"]:
        tier["unitSeconds"] = 60
    for api in c["apis"]:
        api["version"] = version
    return json.dumps(c)


def children(gateway):
    """Returns the processes that the launcher has started."""
    return proc_read(gateway.process.pid, f"task/{gateway.process.pid}/children").split()


def shared_kib(gateway):
    return sum(
        int(re.search(r"Pss_Shmem: +(\d+)", proc_read(pid, "smaps_rollup"))[1])
        for pid in children(gateway) + list(gateway.workers())
    )


def users_passed(gateway, users):
    connection = http.client.HTTPConnection(gateway.address, gateway.http, timeout=PATIENCE)
    return sum(ask(gateway, PATH, connection=connection, X_User=f"user-{i}")[0] == 200 for i in users)


def kill(r):
    for gateway in list(r.all):
        children = subprocess.run(
            ["pgrep", "-P", str(gateway.process.pid)], capture_output=True, text=True, check=True
        ).stdout.split()
        for pid in [*map(int, children), *processes(gateway)]:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        gateway.process.wait(PATIENCE)
        r.forget(gateway)


def add_connected(r):
    """A busy machine may need more time than a starting gateway gives the bus."""
    gateway = r.add()
    wait("the store", lambda: gateway.metric("gateway_quota_store_up"))
    return gateway


@pytest.mark.story
def a_single_pod_hands_its_quotas_to_the_next_version(world, _):  # full (wide): it takes long
    r = Replicas(world, 1, quota(world, 1))
    old = r.all[0]
    assert users_passed(old, range(300)) == 300
    r.text = quota(world, 2, version="v1.1.0")
    new = r.add()
    r.meet()
    assert old.stop(signal.SIGTERM) == 0 and not old.findings(), old.findings()
    assert passed(new, PATH, 3, X_User="another")[0] == 2, "DNS still lists the old pod"
    r.forget(old)
    r.meet()
    assert [users_passed(new, range(300)) for _ in range(2)] == [300, 0]
    return new


@pytest.mark.story
def quotas_survive_the_death_of_all_pods(world, _):
    with running(Store(world).start()) as store:
        r = Replicas(world, 3, quota(world, 200), **store.environment)
        assert sum(passed(g, PATH, 40, X_User="alice")[0] for g in r.all) == 120
        wait("the counts in the store", lambda: store.calls() == 120)
        assert not any(b"alice" in batch for batch in store.batches())
        kill(r)
        for _ in range(2):
            add_connected(r)
        r.meet()
        assert_limit(r, r.all, 80, refusals=20, X_User="alice")
        return r.end()


@pytest.mark.story
def a_gateway_counts_quotas_without_the_bus_and_merges_later(world, _):  # full (wide): it takes long
    with running(Store(world).start()) as store:
        r = Replicas(world, 1, quota(world, 100), **store.environment)
        wait("the store", lambda: r.all[0].metric("gateway_quota_store_up"))
        assert passed(r.all[0], PATH, 50)[0] == 50
        assert r.all[0].stop() == 0 and store.calls() == 50, "the last pod saves at its end"
        r.forget(r.all[0])
        store.stop()
        old = r.add()
        assert passed(old, PATH, 30)[0] == 30 and old.metric("gateway_quota_store_up") == 0
        new = r.add()
        r.meet()
        old.stop()
        r.forget(old)
        wait("a message", lambda: "gateway-quotas: cannot store counts" in new.err_path.read_text())
        store.start()
        wait("the sum in the store", lambda: store.calls() == 80)
        assert passed(new, PATH, 30)[0] == 20
        store.api("DELETE", {})
        store.stop()
        store.start()
        wait("the counts in a bus that had lost them", lambda: store.calls() == 100)
        return new


@pytest.mark.story
def quotas_count_each_call_once_after_writes_without_a_confirmation(world, _):  # full (wide): it waits for a timeout
    """Reads work and writes fail, as on a bus without a leader. The pods count the same calls, so their batches have the same totals."""
    with running(Store(world).start()) as store:
        r = Replicas(world, 2, quota(world, 1000), **store.environment)
        config = store.api("INFO", {})["config"]

        def store_is(up):
            return all(g.metric("gateway_quota_store_up") == up for g in r.all)

        wait("the store", lambda: store_is(1))
        for fault, calls in ({"max_msg_size": 1}, 12), ({"no_ack": True}, 24):
            store.api("UPDATE", config | fault)
            assert [passed(g, PATH, 1)[0] for g in r.all] == [1, 1]
            wait("failed writes", lambda: store_is(0))
            assert [passed(g, PATH, 5)[0] for g in r.all] == [5, 5]
            store.api("UPDATE", config)
            wait("the store", lambda: store_is(1))
            assert store.calls() == calls
        return r.end()


@pytest.mark.story
def ten_thousand_quotas_survive_a_kill(world, _):  # full (wide): it takes seconds of CPU
    with running(Store(world).start()) as store:
        c = json.loads(quota(world, 1))
        names = [f"plan{i}" for i in range(4)]  # five counters for each call
        c["limits"]["resource"] += [c["limits"]["resource"][0] | {"name": name} for name in names]
        for api in c["apis"]:
            api["rateLimits"] = names
        r = Replicas(world, 1, json.dumps(c), **store.environment)
        assert users_passed(r.all[0], range(2000)) == 2000
        wait("the counts in the store", lambda: store.calls() == 10000)
        kill(r)
        assert users_passed(add_connected(r), range(0, 2100, 10)) == 10
        return r.end()


@pytest.mark.story
def quotas_that_an_edit_adds_and_raises_are_stored(world, _):
    with running(Store(world).start()) as store:
        pod = Pod(
            world,
            edits.document(world.backend.port),
            **store.environment,
            GATEWAY_REPLICAS="alone",
            GATEWAY_REPLICAS_ADDRESS="127.0.0.1",
            GATEWAY_REPLICAS_PORT=str(free_port()),
        )
        gateway = pod.gateway.start()
        assert gateway.metric("gateway_quota_store_up") and not store.gateways()
        assert not any("gateway-quotas" in proc_read(pid, "cmdline") for pid in children(gateway))
        pod.edit(api={"rateLimits": ["quota"]}, policies=edits.quota(5))
        wait("a connection", store.gateways)
        assert passed(gateway, "/shop/open", 7)[0] == 5
        pod.edit(api={"rateLimits": ["quota"], "publishedVersion": "2"}, policies=edits.quota(8))
        assert passed(gateway, "/shop/open", 7)[0] == 3
        gateway.stop()
        gateway.start()
        wait("the store", lambda: gateway.metric("gateway_quota_store_up"))
        assert passed(gateway, "/shop/open", 1)[0] == 0
        pod.edit(api={"rateLimits": []})
        wait("the end of the connection", lambda: not store.gateways())
        return gateway


@pytest.mark.story
def an_idle_pod_reads_the_store_only_after_another_has_written(world, _):  # full (wide): it takes long
    with running(Store(world).start()) as store:
        r = Replicas(world, 1, quota(world, 10), **store.environment)
        idle = r.all[0]
        wait("the store", lambda: idle.metric("gateway_quota_store_up"))
        assert passed(idle, PATH, 1)[0] == 1
        wait("its write", lambda: store.calls() == 1)
        wait("a connection without messages", lambda: int(store.gateways()[0]["idle"].rstrip("s")) > 4)
        sent = store.gateways()[0]["in_msgs"]
        batch = store.batches()[-1]
        other = Client(store.port, "shop", "")
        other.say(
            f"PUB {store.api('MSG.GET', {'seq': 1})['message']['subject']} {len(batch)}",
            batch[:26] + (8).to_bytes(6, "big") + batch[32:],
        )
        wait("two reads", lambda: store.gateways()[0]["in_msgs"] == sent + 2)
        assert passed(idle, PATH, 5)[0] == 2
        return r.end()


@pytest.mark.story
def counters_take_memory_only_for_the_callers_that_came(world, _):
    """Storing quotas scans the counters, and a replica that comes or goes makes the others scan their leases."""
    with running(Store(world).start()) as store:
        r = Replicas(world, 2, quota(world, 10), **store.environment)
        staying, leaving = r.all
        assert users_passed(leaving, range(50)) == 50
        wait("the counts in the store", lambda: store.calls() == 50)
        leaving.stop(signal.SIGTERM)
        r.forget(leaving)
        r.meet()
        assert shared_kib(staying) < 1536  # full tables take ten times as much
        return r.end()

"""Stories of several gateways that share their limits: each at an address of 127.0.0.0/8, found by a name, on one UDP port."""
import contextlib
import os
import random
import signal
import socket
import subprocess
import threading

import pytest

from support.limits import ask, contract, limit, passed
from support.replicas import PATH, Clients, Replicas, alone, assert_limit, away, here, processes, saturated
from support.world import PATIENCE, wait

SLOW_MS = 200  # a call that gave up on another replica has waited about SHARE_PATIENCE_MS


def alone_until_its_end(gateway):
    seen = [0]

    def has_ended():
        with contextlib.suppress(OSError):
            seen.append(alone(gateway))
        return gateway.process.poll() is not None
    wait("its end", has_ended)
    return max(seen)


def signal_all(gateway, number):
    for pid in processes(gateway):
        with contextlib.suppress(ProcessLookupError):  # the cache's loader ends by itself
            os.kill(pid, number)


@pytest.mark.story
def three_replicas_let_through_what_one_would(world, _):  # full (wide): it takes seconds of CPU
    tiers = {"getFile": "few", "postFile": "some", "/backends": "many"}
    r = Replicas(world, 3, contract(world, tiers, [limit("few", 7), limit("some", 300), limit("many", 3000)]))
    for path, count in ((PATH, 7), ("/backends/hosts", 3000)):
        assert_limit(r, r.all, count, path=path)
    return r.end()


@pytest.mark.story
def the_first_of_a_limit_pass_whichever_replica_they_come_to(world, _):
    r = Replicas(world, 3, contract(world, {"getFile": "sixty"}, [limit("sixty", 60)], limitHeaders=True))
    answers = [ask(random.choice(r.all), PATH) for _ in range(90)]
    statuses = [a[0] for a in answers]
    lines = wait("the log", lambda: len(found := [line for g in r.all for line in g.log()]) == 90 and found)
    was_slow = any(alone(g) for g in r.all) or any(line["ms"] >= SLOW_MS for line in lines)
    assert statuses == [200] * 60 + [429] * 30 or was_slow, statuses
    assert statuses.count(200) <= 60 + sum(alone(g) for g in r.all), statuses
    # A replica knows its own lease and the owner's last answer, not the leases of other replicas.
    left = [(a[0], int(a[2].headers["RateLimit-Remaining"])) for a in answers]
    assert left[0][1] > 0 and all(0 <= n < 60 if status == 200 else n == 0 for status, n in left), left
    return r.end()


@pytest.mark.story
def one_replica_may_use_what_the_others_do_not(world, _):  # full (wide): it takes seconds of CPU
    r = Replicas(world, 3, contract(world, {"getFile": "some", "/backends": "more"}, [limit("some", 200), limit("more", 900)]))
    assert_limit(r, r.all[:1], 200)
    # Whatever two have in hand when their clients fall silent, the third one gets.
    some = sum(passed(g, "/backends/hosts", 150)[0] for g in r.all[:2])
    assert some == 300
    assert_limit(r, r.all[2:], 900 - some, path="/backends/hosts")
    return r.end()


@pytest.mark.story
def a_replica_that_comes_shares_the_limit_at_once(world, _):  # full (wide): it takes seconds of CPU
    r = Replicas(world, 2, contract(world, {"getFile": "some"}, [limit("some", 8000)]))
    first = Clients(r.all, most=4000)  # the third may take long to start
    wait("a part of the limit to be used", lambda: first.passed > 300)
    r.add()
    more = Clients(r.all[2:])
    wait("a call to the third", lambda: more.passed > 0)
    n = first.join() + saturated(r.all[:2]) + more.join()
    # Up to a third is kept for a replica that is slow to answer, as on a busy machine.
    assert 8000 * 2 / 3 <= n <= 8000 + sum(alone(g) for g in r.all), n
    assert not first.failures + more.failures
    return r.end()


@pytest.mark.story
def a_replica_that_is_killed_takes_along_what_it_had_and_no_more(world, _):  # full (wide): it takes seconds of CPU
    r = Replicas(world, 3, contract(world, {"getFile": "some"}, [limit("some", 3000)]))
    victim = r.all[2]
    clients = Clients(r.all, refusals=10 ** 9)
    wait("a part of the limit to be used", lambda: clients.passed > 600)
    signal_all(victim, signal.SIGKILL)
    victim.process.wait(PATIENCE)
    # Kubernetes takes it out of the name.
    r.forget(victim)
    wait("the others to be alone", lambda: all(here(g) + away(g) == 2 for g in r.all))
    wait("the rest of the limit to be used", lambda: clients.passed >= 3000 * 0.9)
    clients.stopping = True
    n = clients.join() + saturated(r.all)
    # It may have been the owner: then what itself passed is forgotten, a third of what was used.
    assert 3000 * 0.9 <= n <= 3000 + 1000, n
    assert set(map(str, clients.failures)) <= {str(victim)}
    return r.end()


@pytest.mark.story
def a_rolling_update_takes_nothing_along(world, _):  # full (wide): it takes seconds of CPU
    r = Replicas(world, 2, contract(world, {"getFile": "some"}, [limit("some", 3000)]), GATEWAY_PRE_STOP_SECONDS="5")
    clients = [Clients(r.all, each=1, refusals=10 ** 9)]
    wait("a part of the limit to be used", lambda: clients[0].passed > 300)
    unasked = 0
    for old in list(r.all):
        clients.append(Clients([r.add()], each=1))
        r.meet()
        old.process.send_signal(signal.SIGTERM)
        r.forget(old)
        unasked += alone_until_its_end(old)
    r.meet()  # until its name has it no more, its part is kept for a replica that is not heard
    for c in clients:
        c.stopping = c.refusals > 1000
    n = sum(c.join() for c in clients)
    n += saturated(r.all)
    unasked += sum(alone(g) for g in r.all)
    # Quota that was leased to a replica that is slow to answer may stay unused.
    assert 3000 * (2 / 3 if unasked else 0.99) <= n <= 3000 * 1.005 + unasked, (n, unasked)
    return r.end()


@pytest.mark.story
def an_owner_that_is_away_costs_nobody_his_answer(world, _):  # full (wide): it takes long
    text = contract(world, {}, []).replace('"Unauthenticated", "count": 1000000', '"Unauthenticated", "count": 30')
    r = Replicas(world, 3, text)
    # A part is reserved only for a replica that DNS lists, and a cached answer may lack a later one.
    frozen, *others = r.all
    signal_all(frozen, signal.SIGSTOP)
    passed_by = {}
    try:
        for i in range(12):  # of some of these counters it is the owner
            address = f"203.0.113.{i}"
            passed_by[address] = sum(passed(g, PATH, 40, X_Forwarded_For=address)[0] for g in others)
    finally:
        signal_all(frozen, signal.SIGCONT)
    assert all(20 <= n <= 30 for n in passed_by.values()), passed_by
    r.meet()
    for address, n in passed_by.items():
        n += passed(frozen, PATH, 40, X_Forwarded_For=address)[0]
        assert n <= 30, (address, n)
    return r.end()


@pytest.mark.story
def a_shared_limit_goes_on_over_reloads_and_deaths_of_workers(world, _):  # full (wide): it takes seconds of CPU
    r = Replicas(world, 2, contract(world, {"getFile": "some"}, [limit("some", 3000)]))
    clients = Clients(r.all)
    wait("a part of the limit to be used", lambda: clients.passed > 500)
    old = r.all[0].workers()
    r.all[0].process.send_signal(signal.SIGHUP)
    wait("new workers", lambda: (now := r.all[0].workers()) and not old & now)
    wait("more of the limit to be used", lambda: clients.passed > 1000)
    for worker in (old := r.all[1].workers()):
        subprocess.run(["kill", "-KILL", worker], check=True)
    wait("other workers", lambda: (now := r.all[1].workers()) and not old & now)
    r.all[1].wait_for_workers()
    n = clients.join()
    n += saturated(r.all, 3000 - len(clients.failures) - n)
    assert n <= 3000 + sum(alone(g) for g in r.all), (n, clients.failures)
    for gateway in r.all:
        gateway.err_path.write_text("")  # nginx tells of its workers' deaths
    return r.end()


@pytest.mark.story
def who_does_not_know_the_key_is_not_believed(world, _):
    r = Replicas(world, 2, contract(world, {"getFile": "some"}, [limit("some", 100)]))
    other = world.folder / "other.key.bytes"
    other.write_bytes(os.urandom(32))
    stranger = r.add(GATEWAY_REPLICAS_KEY=str(other))
    r.all.remove(stranger)
    wait("the stranger to be refused", lambda: r.all[0].metric("gateway_limit_datagrams_refused_total") > 0)
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as s:
        for n in (0, 1, 40, 112, 1192, 1193, 60000):
            s.sendto(b"APL1" + os.urandom(n), (r.all[0].address, r.port))
        s.settimeout(0.3)
        try:
            raise AssertionError(f"answered {s.recv(2000)}")
        except TimeoutError:
            pass
    wait("a listed one that says nothing", lambda: all((here(g), away(g)) == (2, 1) for g in r.all))
    assert here(stranger) == 1
    assert all(g.is_healthy() for g in r.all)
    r.world.names.names[r.name] = [g.address for g in r.all]
    wait("it to be no replica any more", lambda: all(away(g) == 0 for g in r.all))
    assert_limit(r, r.all, 100)
    stranger.stop()
    return r.end()


@pytest.mark.story
def requests_are_answered_during_a_stream_of_invalid_datagrams(world, _):
    r = Replicas(world, 1, contract(world, {"getFile": "some"}, [limit("some", 100)]), GATEWAY_WORKERS="1")
    gateway, stopping = r.all[0], threading.Event()

    def refused():
        return gateway.metric("gateway_limit_datagrams_refused_total")

    def send():
        datagram = b"APL1" + os.urandom(1188)
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as s:
            while not stopping.is_set():
                s.sendto(datagram, (gateway.address, r.port))
    sender = threading.Thread(target=send)
    sender.start()
    try:
        for _ in range(5):
            before = refused()
            wait("more datagrams than a worker reads in one turn", lambda before=before: refused() > before + 100)
            assert ask(gateway, PATH)[0] == 200
    finally:
        stopping.set()
        sender.join()
    return r.end()


@pytest.mark.story
def a_gateway_without_the_key_does_not_start(world, _):
    gateway = world.gateway(GATEWAY_REPLICAS="gateways", GATEWAY_REPLICAS_ADDRESS="127.0.0.1",
                            GATEWAY_REPLICAS_KEY=str(world.folder / "nowhere"))
    done = gateway.run("--check")
    assert done.returncode != 0 and "apim_replicas: key" in done.stderr, done
    del gateway.environment["GATEWAY_REPLICAS_ADDRESS"]
    done = gateway.run("--check")
    assert done.returncode == 2 and "GATEWAY_REPLICAS_ADDRESS" in done.stderr, done

"""Stories of a start, a reload, an end, and of what is said on the command line."""
import json
import os
import signal
import subprocess
import threading

import pytest

from support.world import PATIENCE, Load, get, is_listening, wait


@pytest.mark.story
def sighup_reads_the_files_again_without_a_failure(world, _):  # full (wide): it takes seconds of CPU
    gateway = world.gateway().start()
    with Load(gateway, "/store/v1.0.0/files/load", 4) as load:
        for n in range(3):
            changed = json.loads(gateway.contract.read_text())
            next(api for api in changed["apis"] if api["title"] == "Custom")["basePath"] = f"/changed{n}"
            gateway.contract.write_text(json.dumps(changed))
            old = gateway.workers()
            gateway.process.send_signal(signal.SIGHUP)
            wait("new workers alone", lambda old=old: not old & gateway.workers())
            wait("the new contract", lambda n=n: get(gateway, f"/changed{n}/thing")[0] == 401)
        wait("requests", lambda: load.done > 100)
    assert not load.failures, load.failures[:3]
    gateway.contract.write_text("{}")
    gateway.process.send_signal(signal.SIGHUP)
    wait("nginx' refusal", lambda: "contract" in gateway.err_path.read_text())
    assert get(gateway, "/changed2/thing")[0] == 401
    gateway.err_path.write_text("")  # the refusal was wanted
    return gateway


@pytest.mark.story
def counters_survive_a_reload_of_the_same_contract(world, _):
    gateway = world.gateway().start()
    for _ in range(3):
        get(gateway, "/store/v1.0.0/products")
    old = gateway.workers()
    gateway.process.send_signal(signal.SIGHUP)
    wait("new workers", lambda: not old & gateway.workers())
    assert gateway.metric(r'gateway_faults_total\{code="900902"\}') == 3
    return gateway


@pytest.mark.story
def sigterm_drains_without_a_failure(world, _):
    gateway = world.gateway(GATEWAY_PRE_STOP_SECONDS="60", GATEWAY_DRAIN_SECONDS="60").start()
    world.backend.holds.clear()
    world.backend.release.clear()
    with Load(gateway, "/store/v1.0.0/files/load", 4) as load:
        wait("some requests", lambda: load.done > 50)
        held = threading.Thread(target=lambda: load.note(lambda: get(gateway, "/store/v1.0.0/files/special/held")))
        gateway.process.send_signal(signal.SIGTERM)
        wait("Connection: close", lambda: load.closed > 0)
        held.start()
        assert world.backend.holds.wait(PATIENCE), "a request that comes after SIGTERM is still taken"
        load.stop()
        gateway.process.send_signal(signal.SIGQUIT)  # as after the minute in which it still takes requests
        wait("the listener's end", lambda: not is_listening(gateway.http))
        world.backend.release.set()
        held.join()
    assert not load.failures, load.failures[:3]
    assert gateway.process.wait(PATIENCE) == 0


@pytest.mark.story
def a_second_sigterm_ends_at_once(world, _):
    gateway = world.gateway(GATEWAY_PRE_STOP_SECONDS="60").start()
    gateway.process.send_signal(signal.SIGTERM)
    wait("draining", lambda: gateway.metric("gateway_draining") == 1)
    gateway.process.send_signal(signal.SIGTERM)
    assert gateway.process.wait(PATIENCE) == 0


@pytest.mark.story
def http2_clients_are_sent_away_while_it_drains(world, _):
    gateway = world.gateway(GATEWAY_PRE_STOP_SECONDS="60").start()
    gateway.process.send_signal(signal.SIGTERM)
    wait("draining", lambda: gateway.metric("gateway_draining") == 1)
    url = f"https://127.0.0.1:{gateway.https}/store/v1.0.0/files/a"
    done = subprocess.run(["curl", "-sk", "--http2", "-o", "/dev/null", url, "-o", "/dev/null", url, "-o", "/dev/null", url,
                           "-w", "%{http_code} %{num_connects}\n"], capture_output=True, text=True, check=False)
    codes = [line.split()[0] for line in done.stdout.splitlines()]
    assert codes == ["200"] * 3, done.stdout
    gateway.process.send_signal(signal.SIGQUIT)  # as after the minute
    assert gateway.process.wait(PATIENCE) == 0


@pytest.mark.story
def the_launcher_ends_with_nginx(world, _):
    gateway = world.gateway().start()
    pid = int((gateway.folder / "run/nginx.pid").read_text())
    os.kill(pid, signal.SIGTERM)
    assert gateway.process.wait(PATIENCE) == 0


@pytest.mark.story
def a_contract_that_is_refused_never_starts(world, _):
    gateway = world.gateway(world.contract(clockSkewSeconds=-1))
    done = gateway.run()
    assert done.returncode == 1 and "clockSkewSeconds" in done.stderr, done
    done = gateway.run("--check")
    assert done.returncode == 1 and "clockSkewSeconds" in done.stderr, done


@pytest.mark.story
def check_says_nothing_when_all_is_well(world, _):
    gateway = world.gateway()
    done = gateway.run("--check")
    assert (done.returncode, done.stdout, done.stderr) == (0, "", ""), done
    assert not (gateway.folder / "run").exists(), "a check touches what a running gateway uses"


@pytest.mark.story
def usage_is_told(world, _):
    gateway = world.gateway()
    assert gateway.run("--help").returncode == 0
    assert gateway.run("--version").stdout.startswith("gateway ")
    assert gateway.run("--nonsense").returncode == 2
    gateway.environment["GATEWAY_HTTP_PORT"] = "80; include /etc/passwd"
    done = gateway.run()
    assert done.returncode == 2 and "GATEWAY_HTTP_PORT" in done.stderr

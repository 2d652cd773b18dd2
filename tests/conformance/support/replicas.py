"""Several gateways that share their rate limits, and clients that saturate them."""

import http.client
import itertools
import os
import threading

from support.limits import ask
from support.world import PATIENCE, free_port, wait

PATH = "/store/v1.0.0/files/x"
numbers = itertools.count(2)


class Replicas:
    """Gateways with one contract. The name has those that were added and not removed."""

    def __init__(self, world, n, text, **environment):
        self.world, self.text, self.environment, self.all = world, text, environment, []
        self.name = f"gateways{next(numbers)}.default.svc.cluster.local"
        self.key = world.folder / f"{self.name}.key"
        self.key.write_bytes(os.urandom(32))
        self.port = free_port()
        for _ in range(n):
            self.add()
        self.meet()

    def add(self, probe="/health", **environment):
        address = f"127.0.{next(numbers) % 250}.2"
        self.world.names.names[self.name] = [g.address for g in self.all] + [address]
        gateway = self.world.gateway(
            self.text,
            GATEWAY_TRUSTED_PROXIES="1",
            GATEWAY_CLIENT_BUDGET="0",
            **{
                "GATEWAY_BIND": address,
                "GATEWAY_REPLICAS": self.name.split(".")[0],
                "GATEWAY_REPLICAS_ADDRESS": address,
                "GATEWAY_REPLICAS_PORT": str(self.port),
                "GATEWAY_REPLICAS_KEY": str(self.key),
                **self.environment,
                **environment,
            },
        )
        self.all.append(gateway.start(probe))
        return gateway

    def forget(self, gateway):
        self.all.remove(gateway)
        self.world.names.names[self.name] = [g.address for g in self.all]

    def meet(self):
        wait("replicas that know each other", lambda: all((here(g), away(g)) == (len(self.all), 0) for g in self.all))

    def end(self):
        """All but the first, which the story gives back."""
        for gateway in self.all[1:]:
            gateway.stop()
            assert not gateway.findings(), gateway.findings()
        return self.all[0]


def here(gateway):
    return gateway.metric(r'gateway_limit_replicas\{state="here"\}')


def away(gateway):
    return gateway.metric(r'gateway_limit_replicas\{state="away"\}')


def alone(gateway):
    """What it passed because another one did not answer in time: none, unless the machine is busy with something else."""
    return gateway.metric("gateway_limit_alone_total")


def assert_limit(r, gateways, count, **more):
    """So many calls to these pass, and those that the gateways tell of."""
    n = saturated(gateways, count, **more)
    assert n <= count + sum(alone(g) for g in r.all), f"{n} of {count}"


def processes(gateway):
    master = (gateway.folder / "run/nginx.pid").read_text().strip()
    return [gateway.process.pid, int(master), *map(int, gateway.nginx_children())]


class Clients:
    """Keep their connections and ask as fast as they can, until each was refused so many times in a row, or `most` calls have passed."""

    def __init__(self, gateways, path=PATH, each=2, refusals=150, most=10**9, **headers):
        self.path, self.refusals, self.most, self.headers = path, refusals, most, headers
        self.passed, self.failures, self.stopping, self.lock = 0, [], False, threading.Lock()
        self.threads = [threading.Thread(target=self.run, args=(g,)) for g in gateways for _ in range(each)]
        for t in self.threads:
            t.start()

    def run(self, gateway):
        c = http.client.HTTPConnection(gateway.address, gateway.http, timeout=PATIENCE)
        refused = 0
        while refused < self.refusals and self.passed < self.most and not self.stopping:
            try:
                status = ask(gateway, self.path, connection=c, **self.headers)[0]
            except OSError, http.client.HTTPException:
                c.close()
                with self.lock:
                    self.failures.append(gateway)
                if gateway.process.poll() is not None:
                    return
                continue
            refused = refused + 1 if status == 429 else 0
            with self.lock:
                self.passed += status == 200
                if status not in (200, 429):
                    self.failures.append(status)

    def join(self):
        for t in self.threads:
            t.join()
        return self.passed


def saturated(gateways, least=0, **more):
    """How many calls pass. Quota is kept for a replica that is slow to answer, so refusals before `least` calls are not the end."""
    counts = []

    def is_used_up():
        clients = Clients(gateways, **more)
        counts.append(clients.join())
        assert not clients.failures, clients.failures[:5]
        return sum(counts) >= least

    wait(f"{least} calls to pass", is_used_up)
    return sum(counts)

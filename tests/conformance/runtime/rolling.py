"""A rolling update of one replica behind a balancer: a new gateway comes, the old one ends, under 500 requests a second."""
import http.client
import signal
import threading
import time

import pytest

from support.world import PATIENCE, wait

RATE = 500
CLIENTS = 10


class Clients:
    """Keep their connections, send at a fixed pace, and follow the Service to whoever is ready when a connection ends."""

    def __init__(self, gateway, path):
        self.ready, self.path, self.stopping = gateway, path, False
        self.done, self.failures, self.lock = 0, [], threading.Lock()
        self.at = [gateway] * CLIENTS
        self.threads = [threading.Thread(target=self.run, args=(i,)) for i in range(CLIENTS)]

    def run(self, number):
        pace, due = CLIENTS / RATE, time.monotonic() + number / RATE
        connection = None
        while not self.stopping:
            time.sleep(max(0, due - time.monotonic()))
            due += pace
            try:
                if not connection:
                    self.at[number] = ready = self.ready
                    connection = http.client.HTTPConnection("127.0.0.1", ready.http, timeout=PATIENCE)
                connection.request("GET", self.path)
                answer = connection.getresponse()
                answer.read()
                with self.lock:
                    self.done += 1
                    if answer.status != 200:
                        self.failures.append(answer.status)
                if answer.getheader("connection") == "close":
                    connection.close()
                    connection = None
            except (OSError, http.client.HTTPException) as e:
                with self.lock:
                    self.failures.append(repr(e))
                connection = None


@pytest.mark.story
def a_rolling_update_under_500_requests_a_second_loses_none(world, _):  # full (wide): it takes seconds of CPU
    old = world.gateway(GATEWAY_PRE_STOP_SECONDS="60").start()
    clients = Clients(old, "/store/v1.0.0/files/rolling")

    def answered(n):
        """A busy machine takes longer until so many requests more have their answers."""
        before = clients.done
        wait("requests", lambda: clients.done > before + n)
    for t in clients.threads:
        t.start()
    for _ in range(2):
        new = world.gateway(GATEWAY_PRE_STOP_SECONDS="60").start()
        # As Kubernetes does it: the pod is told to end while its address is still known to some.
        old.process.send_signal(signal.SIGTERM)
        answered(RATE // 4)
        clients.ready = new
        wait("clients to move", lambda new=new: all(gateway is new for gateway in clients.at))
        old.process.send_signal(signal.SIGQUIT)  # as after the minute in which it still takes requests
        assert old.process.wait(PATIENCE) == 0
        answered(RATE)
        old = new
    clients.stopping = True
    for t in clients.threads:
        t.join()
    assert not clients.failures, (len(clients.failures), clients.failures[:3])
    return old

"""overload.py GATEWAY-ADDRESS BACKEND-ADDRESS BACKEND-PORT LOAD...: runs the loads at once, beside calls that must pass."""

import collections
import http.client
import os
import re
import sys
from concurrent.futures import ThreadPoolExecutor
from concurrent.futures import wait as wait_for

from support import crowd
from support.crowd import FINE, SHED, times
from support.world import PATIENCE, wait

MIB = 1 << 20
address, backend = sys.argv[1], crowd.Backend(sys.argv[2], int(sys.argv[3]))
clients = crowd.Crowd(address, 9095)
opened = {"calls": [], "websockets": []}
running = {}


def metric(name):
    connection = http.client.HTTPConnection(address, 9797, timeout=PATIENCE)
    connection.request("GET", "/metrics", headers={"Connection": "close"})
    return int(re.search(rf"^{re.escape(name)} (\d+)", connection.getresponse().read().decode(), re.MULTILINE)[1])


def calls():
    opened["calls"] = clients.hanging_calls(5000)
    return f"{backend.count()} calls wait"


def websockets():
    opened["websockets"] = clients.websockets(5000)
    return f"{len(opened['websockets'])} WebSockets are open"


def heads():
    times(2000, clients.unfinished_head)
    return "2000 heads were begun"


def refusals():
    opened["websockets"] = clients.websockets(100)
    clients.late_uploads(8000, b"/shop/missing")
    return f"8000 uploads were refused beside {len(opened['websockets'])} WebSockets"


def downloads():
    with crowd.Crowd(address, 9095) as readers:
        responses = times(200, readers.paused_download)
        assert {response.status for response in responses} == {200}
        buffers = crowd.socket_buffer_bytes("dport > 0", ["nsenter", "--net", "--target", os.environ["GATEWAY_PID"]])
        assert 10 * MIB < buffers < 80 * MIB, buffers
        for response in responses[::20]:
            assert len(response.read()) == crowd.FILE_BYTES * 7 // 8
    return f"200 paused downloads hold {buffers // MIB} MiB in socket buffers"


def bodies():
    """Uploads until the other loads are complete, and once more into the full pod."""
    found, is_last = collections.Counter(), False
    while not is_last:
        is_last = all(load.done() for name, load in list(running.items()) if name != "bodies")
        for size in (8 * MIB, MIB):
            found.update(times(8, lambda size=size: clients.upload(size)))
    assert set(found) <= {FINE, SHED} and found[FINE] > 0, found
    return f"{found[FINE]} of {found.total()} bodies have passed"


def main():
    loads = {load.__name__: load for load in (calls, websockets, heads, refusals, downloads, bodies)}
    healthy, peak = collections.Counter(), 0
    with clients, ThreadPoolExecutor(len(loads)) as pool:
        for name in sys.argv[4:]:
            running[name] = pool.submit(loads[name])
        while wait_for(running.values(), timeout=0.1).not_done:
            assert clients.call("/health") == FINE
            healthy[clients.call("/shop/fine")] += 1
            peak = max(peak, metric("gateway_memory_used_bytes"))
        print(
            f"# {', '.join(load.result() for load in running.values())}; {healthy[FINE]} healthy calls; at most {peak // MIB} MiB in use"
        )
        assert set(healthy) == {FINE}, healthy
        for websocket in opened["websockets"]:
            crowd.echo(websocket, 40_000)
        wait(
            "the responses",
            lambda: backend.release(40_000) or metric("gateway_open_calls") == len(opened["websockets"]),
        )
        assert set(map(crowd.outcome, opened["calls"])) <= {FINE, SHED}
    wait(
        "the memory to return",
        lambda: metric("gateway_open_calls") == 0 and metric("gateway_memory_used_bytes") < 32 * MIB,
    )
    with clients:
        assert clients.upload(8 * MIB) == FINE and len(clients.websockets(100)) == 100


main()

"""run.py NAMESPACE MINUTES NODE: the steps of 92-fleet.sh.

Each API first gets 10,000 counters of quotas, and then a call a second with a token of the portal. Meanwhile a policy is edited,
documents are rolled out, and the bus is killed. Any other restart, a failed call or a lost count fails the run.
At the end a policy gives all APIs one issuer, whose Security denies a user.
"""

import concurrent.futures
import os
import random
import signal
import sys
import threading
import time

import clients
import cluster

APIS, NAMESPACES, ROLLED = 60, 40, 10
CALLERS = 10000 // len(cluster.QUOTAS)
APIS_OF_AN_APPLICATION = 5
PATIENCE_S = 10 * int(os.environ.get("PATIENCE", "120"))  # each wait is for all gateways
BUS = ("nats-0", "nats")


def fail(sentence, seen):
    print(f"not ok - {sentence}", *seen[:20], sep="\n    ")
    sys.exit(1)


class Fleet:
    def __init__(self, name, node):
        self.name = name
        self.gateways = [clients.Gateway(f"{name}-{min(i, 2 * NAMESPACES - 1 - i)}", f"fleet-{i}") for i in range(APIS)]
        self.portal = clients.Portal(
            node, cluster.entries(cluster.get("secret", "wso2apim-admin", "-n", "wso2"))["password"]
        )
        self.restarts = {key: c["restartCount"] for key, c in cluster.containers(name).items()}
        self.has_ended = threading.Event()
        self.samples, self.faults = [], []

    def inspect(self):
        statuses = cluster.containers(self.name)
        restarted = [
            f"{key} restarted: {c['lastState']}"
            for key, c in statuses.items()
            if c["restartCount"] > self.restarts.get(key, 0)
        ]
        for fault in [*restarted, *(failure for g in self.gateways for failure in g.failures[:3])]:
            if fault not in self.faults:
                self.faults.append(fault)
                print(f"# {fault}")
        self.samples.append((time.monotonic(), cluster.memory_mib(statuses)))

    def until(self, sentence, missing, interval_s=5, inspects=True):
        began = time.monotonic()
        while left := missing():
            if time.monotonic() - began > PATIENCE_S:
                fail(sentence, left)
            if inspects:
                self.inspect()
            time.sleep(interval_s)
        bus = [sizes.get("nats: working set", 0) for at, sizes in self.samples if at >= began]
        print(
            f"ok - {sentence}\n# {time.monotonic() - began:.0f} s"
            + (f"; the bus has {max(bus):.0f} MiB at most" if bus else "")
        )

    def await_images(self, sentence, replaced=()):
        def missing():
            images = cluster.ready_images(self.name)
            return [g.name for g in self.gateways if g.name not in images or images[g.name] in replaced]

        self.until(sentence, missing, 10)

    def create(self):
        cluster.apply(
            [
                cluster.policy(self.name, "first"),
                *(o for g in self.gateways[:NAMESPACES] for o in cluster.namespace(self.name, g.ns)),
            ]
        )
        cluster.apply([o for g in self.gateways for o in (cluster.document(g, 0), cluster.api(self.name, g))])
        self.await_images(f"{APIS} APIs are ready")
        self.portal.sign_in()
        self.until(
            "the portal lists them", lambda: sorted({g.name for g in self.gateways} - self.portal.api_ids().keys())
        )
        for i in range(0, APIS, APIS_OF_AN_APPLICATION):
            self.portal.subscribe(self.gateways[i : i + APIS_OF_AN_APPLICATION])
        # The local load balancer reaches only the first node.
        addresses = {
            (s["metadata"]["namespace"], s["metadata"]["name"]): s["spec"].get("clusterIP")
            for s in cluster.get("services", "-A")["items"]
        }
        for g in self.gateways:
            g.connect(addresses[g.ns, g.name])

    def call(self, gateway, filling):
        with filling:
            for user in range(CALLERS):
                if self.has_ended.is_set():
                    return
                gateway.call(user)
        while not self.has_ended.wait(1):
            gateway.call(random.randrange(CALLERS))

    def edit_policy(self, edition):
        cluster.apply([cluster.policy(self.name, edition)])
        self.until(
            f"the {edition} edition of a policy reaches all gateways",
            lambda: [g.name for g in self.gateways if g.edition != edition],
            2,
        )

    def roll(self, gateways, release):
        images = {g.name: cluster.get("api", g.name, "-n", g.ns)["status"]["image"]["digest"] for g in gateways}
        cluster.apply([cluster.document(g, release) for g in gateways])
        self.await_images(f"{len(gateways)} new documents are rolled out", images.values())

    def kill_bus(self):
        def missing():
            status = cluster.containers(self.name)[BUS]
            return [] if status["ready"] and status["restartCount"] == self.restarts[BUS] else [status]

        ((_, server),) = cluster.processes({BUS: cluster.containers(self.name)[BUS]})
        self.restarts[BUS] += 1
        os.kill(int(server.name), signal.SIGKILL)
        self.until("the killed bus is back", missing)

    def await_counters(self, gateways):
        self.until(
            f"{len(gateways)} APIs have 10,000 counters each",
            lambda: [g.name for g in gateways if g.passed < CALLERS],
            10,
        )

    def disturb(self, minutes):
        self.await_counters(self.gateways)
        began = time.monotonic()
        self.edit_policy("second")
        self.kill_bus()
        self.edit_policy("third")
        self.roll(self.gateways[:: APIS // ROLLED], 1)
        while time.monotonic() < began + 60 * minutes:
            time.sleep(20)
            self.inspect()
        self.print_memory(began)

    def print_memory(self, began):
        sixth = (time.monotonic() - began) / 6
        print("# MiB, at most; then the mean in each sixth of the run")
        for name in sorted(self.samples[-1][1]):
            series = [((at - began) // sixth, sizes[name]) for at, sizes in self.samples if name in sizes]
            parts = [[size for part, size in series if part == i] for i in range(6)]
            print(
                f"# {name:32}{max(size for _, size in series):7.1f} |",
                *(f"{sum(p) / len(p):7.2f}" if p else "      -" for p in parts),
            )

    def check_counts(self):
        bus = (cluster.get("service", "nats", "-n", "wso2-system")["spec"]["clusterIP"], 4222)
        logins = {
            s["metadata"]["namespace"]: cluster.entries(s)
            for s in cluster.get("secrets", "-A", "--field-selector=metadata.name=mgw-replicas")["items"]
        }
        calls = sum(g.passed for g in self.gateways)
        self.until(
            "the stored quotas have each call once",
            lambda: [
                f"{g.name}: {stored} of {made}"
                for g in self.gateways
                if (stored := clients.stored_calls(bus, logins[g.ns], g.name))
                != (made := g.passed * len(cluster.QUOTAS))
            ],
        )
        self.portal.sign_in()
        self.until(
            "so has the portal's usage",
            lambda: [f"{counted} of {calls}" for counted in [self.portal.calls()] if counted != calls],
        )
        self.inspect()
        for application in self.portal.applications:
            self.portal.store(f"applications/{application}", "DELETE")
        sentence = f"{calls} calls pass, none fails, and no other container restarts"
        if self.faults:
            fail(sentence, self.faults)
        print(f"ok - {sentence}")

    def await_status(self, sentence, token, status):
        left = list(self.gateways)

        def missing():
            left[:] = [g for g in left if g.status(token) != status]
            return [g.name for g in left]

        self.until(sentence, missing, 1, inspects=False)

    def deny(self):
        objects, token = cluster.company_login(self.name)
        cluster.apply([*objects, cluster.policy(self.name, "third", security=[self.name])])
        self.await_status("the company's issuer reaches all gateways", token, 200)
        self.await_images("all APIs are ready with it")
        cluster.kubectl(
            "patch",
            "security",
            self.name,
            "-n",
            "wso2-system",
            "--type=merge",
            "-p",
            "spec: {deny: [{claim: sub, values: [somebody]}]}",
        )
        self.await_status("one deny entry shuts a user out of all gateways", token, 403)


def main(name, minutes, node):
    fleet = Fleet(name, node)
    fleet.create()
    filling = threading.Semaphore(2)
    with concurrent.futures.ThreadPoolExecutor(APIS) as pool:
        callers = [pool.submit(fleet.call, g, filling) for g in fleet.gateways]
        try:
            fleet.disturb(float(minutes))
        finally:
            fleet.has_ended.set()
    for caller in callers:
        caller.result()
    fleet.check_counts()
    fleet.deny()


if __name__ == "__main__":
    main(*sys.argv[1:])

"""What the benchmarks of the gateway share: contracts, servers, and interleaved rounds of load.

Candidates stand side by side, one nginx worker each, in front of one backend; in every round each is loaded in turn, so that
whatever else the machine does meets all of them. Requests per second are compared within a round; CPU time is what the
candidate's own worker used, which other load on the machine disturbs least.
"""
import atexit
import json
import os
import pathlib
import re
import shutil
import socket
import statistics
import subprocess
import time

from credentials import ISSUER

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parent.parent
NGINX = os.environ.get("GATEWAY_NGINX", "/usr/sbin/nginx")
BODY = '{"name":"Apples", "id":101, "reviewScore":"0", "stockAvailability":false}'


# ---- inputs ----

def make_contract(work, name, programs, backend, operations, cache=10000, few=0, unit="year"):
    """A compiled contract with that many operations, a scope, and limits at three levels that nobody reaches; with few, one more
    operation that so many may call in an hour."""
    folder = work / name
    shutil.rmtree(folder, ignore_errors=True)
    (folder / "swagger").mkdir(parents=True)
    public = subprocess.run(["openssl", "pkey", "-in", work / "key.pem", "-pubout"], capture_output=True, check=True, text=True)
    answers = {"200": {"description": "it"}}
    document = {
        "openapi": "3.0.0", "info": {"title": "Bench", "version": "v1"}, "x-wso2-basePath": "/bench/v1",
        "x-wso2-production-endpoints": {"urls": [f"http://127.0.0.1:{backend}"]},
        "paths": {f"/r{i}/items/{{id}}": {"get": {"operationId": f"get{i}", "x-wso2-throttling-tier": "bench", "x-scope": "default", "responses": answers, "parameters": [
            {"name": "id", "in": "path", "required": True, "schema": {"type": "string"}}]}} for i in range(operations)},
    }
    never = [{"bench": {"count": 10 ** 12, "unitTime": 1, "timeUnit": unit}}]
    if few:
        document["paths"]["/few/items/{id}"] = {"get": document["paths"]["/r0/items/{id}"]["get"] | {"operationId": "few", "x-wso2-throttling-tier": "few"}}
    tiers = never + [{"Default": never[0]["bench"]}]  # of callers whose credentials name no subscription
    some = never + [{"few": {"count": few, "unitTime": 1, "timeUnit": "hour"}}] if few else never
    conf = {
        "policies": {"resourcePolicies": some, "applicationPolicies": never, "subscriptionPolicies": tiers},
        "settings": {"tokenCacheEntries": cache},
        "securities": [{"name": "default-security-jwt", "type": "jwt", "issuers": [
            {"issuer": ISSUER, "audience": "http://org.wso2.apimgt/gateway", "keys": [{"pem": public.stdout}]}]}],
    }
    (folder / "swagger" / "bench.json").write_text(json.dumps(document))
    (folder / "conf.json").write_text(json.dumps(conf))
    subprocess.run([programs / "bin/toolkit", "compile", "--swagger", folder / "swagger", "--conf", folder / "conf.json",
                    "--out", folder], check=True, stdout=subprocess.DEVNULL)
    return folder / "contract.json"


# ---- processes ----

def free_port():
    with socket.socket() as s:
        s.bind(("127.0.0.1", 0))
        return s.getsockname()[1]


def answers(port, path):
    try:
        with socket.create_connection(("127.0.0.1", port), 1) as s:
            s.sendall(f"GET {path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n".encode())
            return s.recv(64).startswith((b"HTTP/1.1 200", b"HTTP/1.0 200"))
    except OSError:
        return False


def children(pid):
    found = [pid]
    for at in found:
        found += [int(x) for x in pathlib.Path(f"/proc/{at}/task/{at}/children").read_text().split()]
    return found


class Server:
    """One running candidate, and how its processes use the machine."""

    def __init__(self, args, port, log, env=None):
        self.port = port
        self.log = open(log, "ab", buffering=0)
        self.started = time.monotonic()
        self.process = subprocess.Popen(args, stdout=self.log, stderr=subprocess.STDOUT, env={**os.environ, **(env or {})})
        atexit.register(self.process.terminate)

    def wait_ready(self, path="/health"):
        while not answers(self.port, path):
            if self.process.poll() is not None or time.monotonic() - self.started > 10:
                raise SystemExit(f"{self.process.args[0]}: did not become ready, see {self.log.name}")
        return (time.monotonic() - self.started) * 1000

    def cpu_s(self):
        threads = [t for pid in children(self.process.pid) for t in pathlib.Path(f"/proc/{pid}/task").iterdir()]
        return sum(int((t / "schedstat").read_text().split()[0]) for t in threads) / 1e9

    def system_calls(self, load):
        """Returns the system calls of all its processes for one request. load() sends requests, and returns their number."""
        pids = children(self.process.pid)
        with subprocess.Popen(["strace", "-fc", "-U", "calls", *(f"-p{pid}" for pid in pids)], stderr=subprocess.PIPE, text=True) as strace:
            try:
                for _ in pids:
                    if "attached" not in (line := strace.stderr.readline()):
                        raise SystemExit(line)
                requests = load()
            finally:
                strace.terminate()
            return int(re.search(r"(\d+) total", strace.stderr.read())[1]) / requests

    def stop(self):
        self.process.terminate()
        try:
            self.process.wait(5)
        except subprocess.TimeoutExpired:
            self.process.terminate()
            self.process.wait(5)
        self.log.close()


def settings_of(work, programs, name, contract, workers=1):
    run = work / f"run-{name}"
    shutil.rmtree(run, ignore_errors=True)
    return {
        "GATEWAY_CONTRACT": str(contract), "GATEWAY_RUN_DIR": str(run), "GATEWAY_WORKERS": str(workers),
        "GATEWAY_MODULE": str(programs / "gateway/ngx_http_apim_module.so"), "GATEWAY_NGINX": NGINX, "GATEWAY_BIND": "127.0.0.1",
        "GATEWAY_HTTP_PORT": str(free_port()), "GATEWAY_HTTPS_PORT": str(free_port()), "GATEWAY_METRICS_PORT": str(free_port()),
        "GATEWAY_PRE_STOP_SECONDS": "0", "GATEWAY_DRAIN_SECONDS": "1",
    }


def gateway(work, programs, name, contract, workers=1, env=None):
    settings = settings_of(work, programs, name, contract, workers)
    return Server([programs / "bin/gateway"], int(settings["GATEWAY_HTTP_PORT"]), work / f"{name}.log", {**settings, **(env or {})})


NGINX_CONF = """daemon off; pid {run}/pid; worker_processes 1; error_log stderr warn; {user}
events {{ worker_connections 1024; }}
http {{
	access_log {access_log}; keepalive_requests 1000000;
	client_body_temp_path {run}/body; proxy_temp_path {run}/proxy; fastcgi_temp_path {run}/fastcgi;
	uwsgi_temp_path {run}/uwsgi; scgi_temp_path {run}/scgi;
	{http}
	server {{ listen 127.0.0.1:{port}; location = /health {{ return 200; }} {server} }}
}}
"""


def nginx(work, name, http, server, access_log="off"):
    run = work / f"run-{name}"
    run.mkdir(exist_ok=True)
    port = free_port()
    (run / "nginx.conf").write_text(NGINX_CONF.format(run=run, port=port, http=http, server=server, access_log=access_log,
                                                      user="user root;" if os.getuid() == 0 else ""))
    return Server([NGINX, "-e", "stderr", "-p", run, "-c", run / "nginx.conf"], port, work / f"{name}.log")


PROXIED = 'location /bench/v1/ { proxy_pass http://backend/; proxy_http_version 1.1; proxy_set_header Connection ""; }'


def upstream(backend):
    return f"upstream backend {{ server 127.0.0.1:{backend}; keepalive 64; keepalive_requests 1000000; }}"


def proxy(work, name, backend, access_log="off"):
    return nginx(work, name, f"include {HERE}/peers/tuning.conf; {upstream(backend)}", PROXIED, access_log)


# ---- measuring ----

def pin(servers, backend):
    """Gives the last core to the measured servers, and the first to the backend, to this process and to the clients that it starts."""
    cores = sorted(os.sched_getaffinity(0))
    os.sched_setaffinity(0, cores[:1])
    for server in servers:
        for thread in (int(t) for pid in children(server.process.pid) for t in os.listdir(f"/proc/{pid}/task")):
            os.sched_setaffinity(thread, cores[:1] if server is backend else cores[-1:])


class Candidate:
    def __init__(self, title, server):
        self.url = f"http://127.0.0.1:{server.port}"
        self.title, self.server = title, server
        self.rps, self.cpu_us, self.p50, self.p99 = [], [], [], []
        self.requests, self.accounted_s = 0, 0.0
        self.system_calls = None

    def load(self, tokens, seconds):
        os.ftruncate(self.server.log.fileno(), 0)
        before = self.server.cpu_s()
        # The option -d takes only whole seconds, but wrk also reports its figures after SIGINT.
        out = subprocess.run(["timeout", "--preserve-status", "--signal", "INT", str(seconds),
                              "wrk", "-t1", "-c32", "-d1h", "--timeout", "10s", "-s", HERE / "load.lua", self.url, "--", tokens],
                             capture_output=True, check=True, text=True).stdout
        line = next(x for x in out.splitlines() if x.startswith("figures "))
        n, us, not_2xx, failed, p50, p99 = map(int, line.split()[1:])
        if not_2xx or failed or n == 0:
            raise SystemExit(f"{self.title}: {n} requests, {not_2xx} answers other than 2xx, {failed} failed")
        cpu_s = self.server.cpu_s() - before
        self.requests += n
        self.accounted_s += cpu_s
        return n / us * 1e6, cpu_s / n * 1e6, p50 / 1000, p99 / 1000

    def count_system_calls(self, tokens):
        """Runs a round of its own, because tracing slows the server down."""
        def load():
            before = self.requests
            self.load(tokens, 2)
            return self.requests - before
        self.system_calls = self.server.system_calls(load)

    def begin_accounting(self):
        self.requests, self.accounted_s = 0, self.server.cpu_s()

    def add_deferred_cpu(self):
        """Spreads the CPU time that the server used between its rounds, for example on usage reports, over their requests."""
        deferred_us = (self.server.cpu_s() - self.accounted_s) / self.requests * 1e6
        self.cpu_us = [us + deferred_us for us in self.cpu_us]

    def round(self, tokens, seconds):
        for to, value in zip((self.rps, self.cpu_us, self.p50, self.p99), self.load(tokens, seconds)):
            to.append(value)


def span(values, form="{:.0f}"):
    return f"{form.format(statistics.median(values))} ({form.format(min(values))}–{form.format(max(values))})"


def quartiles(values, form="{:.0f}"):
    """Returns the median with the range of the middle half, which does not widen with the number of rounds."""
    low, median, high = map(form.format, statistics.quantiles(values))
    return f"{median} ({low}–{high})"


def ratios(a, b):
    return [x / y for x, y in zip(a, b)]


def run(o, measuring, *paths):
    """Of those options; servers that were started are stopped whatever becomes of it."""
    for name in paths:
        setattr(o, name, getattr(o, name).resolve())
    o.work.mkdir(parents=True, exist_ok=True)
    servers = []
    try:
        text = measuring(o, servers)
    finally:
        for server in servers:
            server.stop()
    print(text)

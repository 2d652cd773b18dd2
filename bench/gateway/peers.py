"""The gateway beside other gateways doing the same job, with and without their token caches, in interleaved rounds: CPU per request.

Each peer runs with one worker from a Debian 13 root of the bench's own (Envoy from its wheel); its configuration is in peers/.
Before anything is measured, each has to refuse what it should refuse and to keep its connections to the backend.
"""
import argparse
import base64
import functools
import http.client
import json
import os
import pathlib
import re
import shutil
import statistics
import subprocess

import bench
from bench import HERE, Candidate, Server, free_port, quartiles
from credentials import ISSUER, base64url, make_tokens
from usage_reports import UsageReports

AUDIENCE = "http://org.wso2.apimgt/gateway"
LIMIT = 5  # of the operation that few may call
OURS = "apim-operator"
KEPT = 100  # connections to the backend, at most, for all requests of a round
LUA_STARTS = 8  # some processes of nginx with Lua need a fifth more CPU time than others, for as long as they run


class Peer(Server):
    """A server whose log is a file that it opens itself, or its standard output."""

    def __init__(self, args, port, log, env=None):
        log.unlink(missing_ok=True)
        super().__init__(args, port, log, env)


def write(source, to, values):
    text = source.read_text()
    for name, value in values.items():
        text = text.replace(f"@{name}@", str(value))
    to.write_text(text)
    return to


def certificate(work):
    """RSA of 2048 bits, as cert-manager makes it: tls.crt, tls.key, and both in tls.pem."""
    both = work / "tls.pem"
    if not both.exists():
        subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=localhost", "-days", "3650",
                        "-keyout", "tls.key", "-out", "tls.crt"], cwd=work, check=True, capture_output=True)
        both.write_text((work / "tls.crt").read_text() + (work / "tls.key").read_text())
    return both


def values_for(backend, guarded=False, cached=True):
    """guarded: with the usual limits for each client address. cached: with a cache of verified tokens."""
    return {"PORT": free_port(), "TLS": free_port(), "BACKEND": backend.port, "ISSUER": ISSUER, "AUDIENCE": AUDIENCE, "GUARD": "" if guarded else "# ",
            "CACHE": "" if cached else "# ", "HAS_CACHE": json.dumps(cached)}


def in_root(o, name, files, values):
    """A folder /bench/name of the root with these files, filled in."""
    folder = o.root / "bench" / name
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    for file in files:
        write(HERE / "peers" / file, folder / file, values)
    public = subprocess.run(["openssl", "pkey", "-in", o.work / "key.pem", "-pubout"], capture_output=True, check=True).stdout
    shutil.copy(certificate(o.work), folder)
    for file in ("key.pub", "key.pem"):
        (folder / file).write_bytes(public)
    return folder


def haproxy(o, values):
    folder = in_root(o, "haproxy", ["haproxy.cfg"], values)
    (folder / "apis.map").write_text("/bench/v1/ bench\n")
    (folder / "operations.map").write_text("GET:/bench/v1/r0/items/* never\nGET:/bench/v1/few/items/* few\n")
    (folder / "limits.map").write_text(f"never 2000000000\nfew {LIMIT}\n")
    return Peer(["chroot", o.root, "/usr/sbin/haproxy", "-db", "-f", "/bench/haproxy/haproxy.cfg"], values["PORT"], folder / "log")


def nginx_lua(o, values):
    folder = in_root(o, "nginx", ["nginx.conf", "tuning.conf", "gateway.lua"], values)
    return Peer(["chroot", o.root, "/usr/sbin/nginx", "-e", "stderr", "-p", "/bench/nginx", "-c", "/bench/nginx/nginx.conf"],
                values["PORT"], folder / "log")


def apache(o, values):
    folder = in_root(o, "apache", ["apache.conf"], values)
    return Peer(["chroot", o.root, "/usr/sbin/apache2", "-DFOREGROUND", "-f", "/bench/apache/apache.conf"], values["PORT"], folder / "log")


def jwks(work):
    said = subprocess.run(["openssl", "rsa", "-in", work / "key.pem", "-noout", "-modulus"], capture_output=True, check=True, text=True).stdout
    modulus = base64.urlsafe_b64encode(bytes.fromhex(said.split("=")[1].strip())).rstrip(b"=").decode()
    return json.dumps({"keys": [{"kty": "RSA", "alg": "RS256", "n": modulus, "e": "AQAB"}]})


def buckets(count):
    """Envoy's limits of an operation, and of the application and the subscription that a token names."""
    def bucket(n):
        return {"max_tokens": n, "tokens_per_fill": n, "fill_interval": "3600s"}

    def action(key, *path):
        return {"actions": [{"metadata": {"descriptor_key": key, "metadata_key": {
            "key": "envoy.filters.http.jwt_authn", "path": [{"key": k} for k in ("claims", *path)]}}}]}
    always = {"default_value": {"numerator": 100, "denominator": "HUNDRED"}}
    return json.dumps({
        "@type": "type.googleapis.com/envoy.extensions.filters.http.local_ratelimit.v3.LocalRateLimit", "stat_prefix": "limits",
        "filter_enabled": always, "filter_enforced": always, "token_bucket": bucket(count), "max_dynamic_descriptors": 10000,
        "rate_limits": [action("application", "application", "name"), action("subscription", "sub")],
        "descriptors": [{"entries": [{"key": key}], "token_bucket": bucket(2000000000)} for key in ("application", "subscription")]})


def envoy(o, values):
    folder = o.work / "envoy"
    folder.mkdir(exist_ok=True)
    values |= {"ADMIN": free_port(), "JWKS": jwks(o.work), "LIMITS 2000000000": buckets(2000000000), f"LIMITS {LIMIT}": buckets(LIMIT)}
    values |= {"PEM": certificate(o.work), "ADDRESSES": json.dumps(json.loads(buckets(2000000000)) | {
        "rate_limits": [{"actions": [{"remote_address": {}}]}], "token_bucket": {"max_tokens": 10 ** 9, "fill_interval": "1s"},
        "descriptors": [{"entries": [{"key": "remote_address"}], "token_bucket": {"max_tokens": 1000, "tokens_per_fill": 1000, "fill_interval": "1s"}}]})}
    conf = write(HERE / "peers/envoy.yaml", folder / "envoy.yaml", values)
    return Peer([o.envoy, "--concurrency", "1", "--base-id-path", folder / "base", "--use-dynamic-base-id", "-c", conf, "-l", "error"], values["PORT"],
                folder / "log")


# ---- the same job ----

def ask(server, path, token=None):
    c = http.client.HTTPConnection("127.0.0.1", server.port, timeout=10)
    c.request("GET", path, headers={"Authorization": "Bearer " + token} if token else {})
    status = c.getresponse().status
    c.close()
    return status


def sign(work, **changed):
    claims = {"iss": ISSUER, "aud": AUDIENCE, "sub": "user-x", "keytype": "PRODUCTION", "scope": "other default", "exp": 3719739826,
              "jti": "x", "application": {"name": "application-x", "id": 1234567, "tier": "bench"},
              "subscribedAPIs": [{"name": "Bench", "version": "v1", "subscriptionTier": "bench"}]} | changed
    text = b".".join(base64url(json.dumps(x).encode()) for x in ({"alg": "RS256", "typ": "JWT"}, claims))
    made = subprocess.run(["openssl", "dgst", "-sha256", "-sign", work / "key.pem"], input=text, capture_output=True, check=True).stdout
    return (text + b"." + base64url(made)).decode()


def check_job(title, server, work, with_limits):
    good = sign(work)
    path = "/bench/v1/r0/items/1"
    forged = sign(work, sub="user-y").rpartition(".")[0] + "." + good.rpartition(".")[2]
    found = {
        "a good token": (ask(server, path, good), ask(server, path, good)) == (200, 200),
        "no token": ask(server, path) == 401,
        "a damaged token": ask(server, path, good[:-6] + "AAAAAA") == 401,
        "the signature of another token": ask(server, path, forged) == 401,
        "an expired token": ask(server, path, sign(work, exp=1500000000)) == 401,
        "another issuer": ask(server, path, sign(work, iss="https://other")) in (401, 403),
        "another audience": ask(server, path, sign(work, aud="other")) in (401, 403),
        "no scope": ask(server, path, sign(work, scope="defaults")) in (401, 403),
        "no such path": with_limits and ask(server, "/bench/v1/nothing", good) == 404 or not with_limits,
        "a limit": not with_limits or [ask(server, "/bench/v1/few/items/1", good) for _ in range(LIMIT + 1)] == [200] * LIMIT + [429],
    }
    wrong = [what for what, right in found.items() if not right]
    if wrong:
        raise SystemExit(f"{title} does not do the job: {', '.join(wrong)}")


def accepted(backend):
    c = http.client.HTTPConnection("127.0.0.1", backend.port, timeout=10)
    c.request("GET", "/status")
    text = c.getresponse().read().decode()
    c.close()
    return int(re.search(r"(\d+) \d+ \d+", text)[1])


def check_log(title, server):
    lines = [line for line in pathlib.Path(server.log.name).read_text().splitlines() if "/items/" in line]
    if not lines or not all(isinstance(json.loads(line), dict) for line in lines[-10:]):
        raise SystemExit(f"{title} writes no JSON lines")


def signature_us():
    """Returns the CPU time that OpenSSL needs for the arithmetic of one RS256 verification."""
    output = subprocess.run(["openssl", "speed", "-mr", "-seconds", "1", "rsa2048"], capture_output=True, check=True, text=True).stdout
    return 1e6 / float(re.search(r"\+F2:\d+:2048:[\d.]+:([\d.]+)", output)[1])


def check_verification(cached, verifying):
    """Fails unless turning off a server's cache adds the cost of a signature. Half of it suffices, since libraries differ in speed."""
    minimum = signature_us() / 2
    for title, c in cached.items():
        added = statistics.median(x - y for x, y in zip(verifying[title].cpu_us, c.cpu_us))
        if added < minimum:
            raise SystemExit(f"{title} needs only {added:.0f} µs more without its token cache, expected at least {minimum:.0f}: "
                             "check that the cache is on in one configuration and off in the other")


# ---- the run ----

def version(*command):
    text = subprocess.run(command, capture_output=True, text=True, check=False)
    found = re.search(r"\d+\.\d+\.\d+", text.stdout + text.stderr)
    return found[0] if found else "?"


def ours(programs, reports, o, values):
    name, entries = f"peers-{values['PORT']}", 10000 if values["HAS_CACHE"] == "true" else 0
    contract = bench.make_contract(o.work, name, programs, values["BACKEND"], 1, cache=entries, few=LIMIT)
    return bench.gateway(o.work, programs, name, contract, env=reports.variables() | {"GATEWAY_MEMORY_MIB": "128"})


def fastest(candidates, tokens, seconds):
    rounds = [[c.load(tokens, seconds)[1] for c in candidates] for _ in range(5)]
    cpu_us = [statistics.median(own) for own in zip(*rounds)]
    print(f"starts of {candidates[0].title}: " + ", ".join(f"{us:.0f} µs" for us in cpu_us), flush=True)
    return candidates[cpu_us.index(min(cpu_us))]


def measure(o, servers):
    def keep(server):
        servers.append(server)
        server.wait_ready()
        return server

    tokens = make_tokens(o.work)
    reports = UsageReports(o.work)
    backend = keep(bench.nginx(o.work, "backend", "default_type application/json;",
                               f"location = /status {{ stub_status; }} location / {{ return 200 '{bench.BODY}'; }}"))

    def checked(title, start, has_cache):
        """Starts a server and checks it at once, because the next one of its kind replaces its files."""
        c = Candidate(title, keep(start(o, values_for(backend, cached=has_cache))))
        check_job(title, c.server, o.work, start is not apache)
        before = accepted(backend)
        c.load(tokens, 1)
        if accepted(backend) - before > KEPT:
            raise SystemExit(f"{title} does not keep its connections to the backend: {accepted(backend) - before} new ones in a second")
        if start is not envoy:  # it writes when a buffer is full
            check_log(title, c.server)
        return c

    def chosen(title, start, has_cache):
        if start is not nginx_lua:
            return checked(title, start, has_cache)
        candidates = [checked(title, start, has_cache) for _ in range(LUA_STARTS)]
        cores = os.sched_getaffinity(0)
        bench.pin(servers, backend)
        best = fastest(candidates, tokens, o.seconds)
        os.sched_setaffinity(0, cores)
        return best

    starts = {
        OURS: functools.partial(ours, o.programs, reports),
        **({f"{OURS}, earlier build": functools.partial(ours, o.old.resolve(), reports)} if o.old else {}),
        f"nginx {version('chroot', o.root, '/usr/sbin/nginx', '-v')} with Lua": nginx_lua,
        f"HAProxy {version('chroot', o.root, '/usr/sbin/haproxy', '-v')}": haproxy,
        f"Envoy {version(o.envoy, '--version')}": envoy,
        f"Apache {version('chroot', o.root, '/usr/sbin/apache2', '-v')}, without rate limits": apache,
    }
    cached = {title: chosen(title, start, True) for title, start in starts.items() if start is not apache}  # it has no such cache
    verifying = {title: chosen(title, start, False) for title, start in starts.items()}
    plain = Candidate(f"nginx {version(bench.NGINX, '-v')} as a plain proxy", keep(bench.proxy(o.work, "plain", backend.port)))
    plain.load(tokens, 1)
    tables = {"Cached token": [*cached.values(), plain], "Token that must be verified": list(verifying.values())}
    gateways = [c for candidates in tables.values() for c in candidates if c.title.startswith(OURS)]
    bench.pin(servers, backend)
    reports.await_published()
    for c in gateways:
        c.begin_accounting()
    for i in range(o.rounds):
        for heading, candidates in tables.items():
            for c in candidates[::-1] if i % 2 else candidates:  # so that no server always follows the same one
                c.round(tokens, o.seconds)
            print(f"round {i + 1}, {heading.lower()}: " + "; ".join(f"{c.title} {c.cpu_us[-1]:.0f} µs" for c in candidates), flush=True)
    reports.await_published()
    for c in gateways:
        c.add_deferred_cpu()
    check_verification(cached, verifying)
    for candidates in tables.values():
        for c in candidates:
            c.count_system_calls(tokens)
    return report(tables)


def row(c, gateway):
    ratio = quartiles(bench.ratios(gateway.cpu_us, c.cpu_us), "{:.2f}") if c is not gateway else ""
    return f"| {c.title} | {ratio} | {quartiles(c.cpu_us)} | {c.system_calls:.1f} | {quartiles(c.rps)} | {quartiles(c.p99, '{:.1f}')} |"


def report(tables):
    lines = [""]
    for heading, candidates in tables.items():
        lines += [f"| {heading} | CPU time, {OURS} ÷ this server | CPU per request, µs | System calls | Requests/s | p99, ms |", "|---|---|---|---|---|---|",
                  *[row(c, candidates[0]) for c in candidates], ""]
    return "\n".join(lines)


def main(measuring=measure, rounds=40, seconds=0.3):
    p = argparse.ArgumentParser()
    p.add_argument("--programs", type=pathlib.Path, required=True)
    p.add_argument("--work", type=pathlib.Path, required=True)
    p.add_argument("--root", type=pathlib.Path, required=True)
    p.add_argument("--envoy", type=pathlib.Path, required=True)
    p.add_argument("--old", type=pathlib.Path, help="the programs of an earlier commit, to measure beside these")
    p.add_argument("--rounds", type=int, default=rounds)
    p.add_argument("--seconds", type=float, default=seconds)
    p.add_argument("--only", default="", help="the rows whose title has this text")
    o = p.parse_args()
    bench.run(o, measuring, "programs", "work", "root", "envoy")


if __name__ == "__main__":
    main()

"""Stories about rate limits. Windows are those of the clock: where a story must stay inside one it uses days, and conftest.py avoids
midnight; the one about a window's end uses a minute, begun by the first story and ended by the last."""
import http.client
import signal
import subprocess
import threading
import time

import pytest

from support.limits import DAY, MINUTE, ask, contract, limit, passed
from support.world import CLAIMS, PATIENCE, wait

BODY = '{"fault":{"code":%d, "message":"Message throttled out", "description":"You have exceeded your quota"}}'


def in_one_minute(function):
    """What it returned, and the minute in which it began and ended. Otherwise it is called again in the minute after the next one's begin."""
    while True:
        minute = time.time() // MINUTE
        result = function()
        if (now := time.time() // MINUTE) == minute:
            return result, minute
        wait("the next minute", lambda now=now: time.time() // MINUTE > now)


MINUTES = {}


@pytest.mark.story
def a_limit_per_minute_is_reached(world, _):
    gateway = world.gateway(contract(world, {"getFile": "two"}, [limit("two", 2, MINUTE)])).start()
    (n, refusal), minute = in_one_minute(lambda: passed(gateway, "/store/v1.0.0/files/x", 3))
    assert n == 2 and refusal[0] == 429
    MINUTES["gateway"], MINUTES["minute"] = gateway, minute


@pytest.mark.story
def the_refusal_is_the_originals_byte_for_byte(world, _):
    gateway = world.gateway(contract(world, {"getFile": "two", "/backends": "one"}, [limit("two", 2), limit("one", 1)])).start()
    n, (status, body, r) = passed(gateway, "/store/v1.0.0/files/x", 3)
    assert (n, status, body) == (2, 429, BODY % 900802), (n, status, body)
    assert r.headers["Content-Type"] == "application/json" and r.headers["Content-Length"] == str(len(body))
    assert r.headers["Retry-After"] and not r.headers["RateLimit-Limit"]
    n, (status, body, r) = passed(gateway, "/backends/hosts", 2)
    assert (n, status, body) == (1, 429, BODY % 900800), (n, status, body)
    assert ask(gateway, "/backends/short")[1] == BODY % 900800  # all operations together
    assert ask(gateway, "/store/v1.0.0/files/x", method="HEAD")[0] == 200  # an operation of its own
    line = gateway.logged("/backends/short")[0]
    assert line["fault"] == 900800 and line["reason"] == "limit of the API", line
    assert gateway.metric(r'gateway_faults_total\{code="900800"\}') == 2
    return gateway


@pytest.mark.story
def a_refusal_can_be_read_by_the_page_that_asked(world, _):
    gateway = world.gateway(contract(world, {"shopFile": "one"}, [limit("one", 1)])).start()
    n, (status, _body, r) = passed(gateway, "/shop/files/x", 2, Origin="https://shop.example")
    assert (n, status, r.headers["Access-Control-Allow-Origin"]) == (1, 429, "https://shop.example"), (n, status, r.headers)
    assert "Access-Control-Allow-Origin" not in ask(gateway, "/shop/files/x", Origin="https://other.example")[2].headers
    return gateway


@pytest.mark.story
def a_refused_request_keeps_its_connection(world, _):
    gateway = world.gateway(contract(world, {"postFile": "one"}, [limit("one", 1)])).start()
    c = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)
    for expected in (200, 429, 429):
        c.request("POST", "/store/v1.0.0/files/x", body=b"x" * 100000)
        r = c.getresponse()
        r.read()
        assert r.status == expected, r.status
    return gateway


@pytest.mark.story
def a_limit_is_exact_under_load_from_all_sides(world, _):
    gateway = world.gateway(contract(world, {"getFile": "some"}, [limit("some", 500)])).start()
    counts = []
    threads = [threading.Thread(target=lambda: counts.append(passed(gateway, "/store/v1.0.0/files/x", 150)[0])) for _ in range(8)]
    for t in threads:
        t.start()
    for t in threads:
        t.join()
    assert sum(counts) == 500, counts
    return gateway


@pytest.mark.story
def tiers_of_application_and_subscription_come_from_the_token(world, _):
    gateway = world.gateway(contract(world, {}, [], [limit("small", 3)], [limit("silver", 5), limit("soft", 1, over_quota=True)])).start()

    def token(application_tier, subscription_tier, user, number):
        return world.tokens.sign({**CLAIMS, "sub": user, "application": {"id": number, "tier": application_tier}, "subscribedAPIs": [
            {"name": "Online-Store", "version": "v1.0.0", "subscriptionTier": subscription_tier}]})
    n, refusal = passed(gateway, "/store/v1.0.0/products", 5, token("small", "Unlimited", "ann", 1))
    assert (n, refusal[1]) == (3, BODY % 900803)
    assert passed(gateway, "/store/v1.0.0/products", 1, token("small", "Unlimited", "bob", 1))[0] == 1
    # The API Custom has no subscription, so Default; the application's counter is the same.
    n, refusal = passed(gateway, "/custom/thing", 1, None, x_custom_auth="Bearer " + token("small", "Unlimited", "ann", 1))
    assert (n, refusal[1]) == (0, BODY % 900803)
    n, refusal = passed(gateway, "/store/v1.0.0/products", 8, token("Unlimited", "silver", "ann", 2))
    assert (n, refusal[1]) == (5, BODY % 900804)
    assert passed(gateway, "/store/v1.0.0/products", 1, token("Unlimited", "silver", "bob", 2))[0] == 0  # all users of the application
    assert passed(gateway, "/store/v1.0.0/products", 5, token("Unlimited", "soft", "ann", 3))[0] == 5
    status, body, _ = ask(gateway, "/store/v1.0.0/products", token("Unlimited", "unknown", "ann", 4))
    assert (status, body) == (500, '{"fault":{"code":900809, "message":"Internal server error occured", "description":"POLICY ENFORCEMENT ERROR"}}')
    return gateway


@pytest.mark.story
def open_operations_are_limited_by_address(world, _):
    text = contract(world, {}, [])
    text = text.replace('"Unauthenticated", "count": 1000000', '"Unauthenticated", "count": 3')
    gateway = world.gateway(text, GATEWAY_TRUSTED_PROXIES="1").start()
    n, refusal = passed(gateway, "/store/v1.0.0/files/x", 5)
    assert (n, refusal[1]) == (3, BODY % 900804)
    assert passed(gateway, "/store/v1.0.0/files/x", 5, X_Forwarded_For="127.0.0.1, 203.0.113.9")[0] == 3
    assert passed(gateway, "/store/v1.0.0/files/x", 5, X_Forwarded_For="garbage")[0] == 0
    assert passed(gateway, "/backends/hosts", 1)[0] == 1
    assert gateway.is_healthy()
    return gateway


@pytest.mark.story
def clients_are_told_how_much_is_left_if_the_contract_says_so(world, _):
    gateway = world.gateway(contract(world, {"getFile": "two"}, [limit("two", 2)], limitHeaders=True)).start()
    told = []
    for _ in range(3):
        began = time.time()
        r = ask(gateway, "/store/v1.0.0/files/x")[2]
        told.append((r.status, r.headers["RateLimit-Limit"], r.headers["RateLimit-Remaining"], r.headers["Retry-After"] is not None))
        assert 0 < int(r.headers["RateLimit-Reset"]) <= DAY
    assert told == [(200, "2", "1", False), (200, "2", "0", False), (429, "2", "0", True)], told
    left = DAY - began % DAY
    assert left - (time.time() - began) - 1 <= int(r.headers["Retry-After"]) <= left + 1
    return gateway


@pytest.mark.story
def limits_go_on_over_a_reload_and_the_death_of_a_worker(world, _):
    gateway = world.gateway(contract(world, {"getFile": "five"}, [limit("five", 5)])).start()
    assert passed(gateway, "/store/v1.0.0/files/x", 2)[0] == 2
    old = gateway.workers()
    # Another contract: what is counted in it goes on all the same.
    gateway.contract.write_text(contract(world, {"getFile": "five"}, [limit("five", 6)], maxUriBytes=5000))
    gateway.process.send_signal(signal.SIGHUP)
    wait("new workers", lambda: (now := gateway.workers()) and not old & now)
    assert passed(gateway, "/store/v1.0.0/files/x", 2)[0] == 2
    for worker in (old := gateway.workers()):
        subprocess.run(["kill", "-KILL", worker], check=True)
    wait("other workers", lambda: (now := gateway.workers()) and not old & now)
    gateway.wait_for_workers()
    n, refusal = passed(gateway, "/store/v1.0.0/files/x", 9)
    assert (n, refusal[1]) == (2, BODY % 900802), n
    gateway.err_path.write_text("")  # nginx tells of its workers' deaths
    return gateway


@pytest.mark.story
def a_flood_of_addresses_costs_bounded_memory_and_is_told(world, _):  # full (wide): it takes seconds of CPU
    text = contract(world, {"getFile": "busy"}, [limit("busy", 1500)])
    text = text.replace('"Unauthenticated", "count": 1000000, "unitSeconds": 86400', '"Unauthenticated", "count": 3, "unitSeconds": 60')
    gateway = world.gateway(text, GATEWAY_LIMIT_COUNTERS="16", GATEWAY_TRUSTED_PROXIES="1").start()
    c = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)
    statuses = [ask(gateway, "/store/v1.0.0/files/x", connection=c, X_Forwarded_For=f"10.0.{i // 250}.{i % 250}")[0] for i in range(1000)]
    assert statuses == [200] * 1000
    assert gateway.metric("gateway_limit_counters_evicted_total") > 900
    assert "rate limit counters are full" in gateway.err_path.read_text()
    # The operation's own counter has the longer window and stayed.
    statuses = [ask(gateway, "/store/v1.0.0/files/x", connection=c, X_Forwarded_For=f"10.1.{i // 250}.{i % 250}")[0] for i in range(600)]
    assert statuses.count(200) == 500, statuses.count(200)
    return gateway


@pytest.mark.story
def a_limit_is_for_the_requests_that_it_says(world, _):
    gateway = world.gateway(contract(world, {"getFile": "some", "/backends": "near", "listProducts": "claimed"}, [
        {**limit("some", 1), "header": "x-plan", "headerValue": "free"},
        {**limit("claimed", 1), "claim": "plan", "claimValue": "free"},
        {**limit("near", 1), "addressFirst": "10.0.0.1", "addressLast": "10.0.0.9", "addressNot": False}]), GATEWAY_TRUSTED_PROXIES="1").start()
    assert passed(gateway, "/store/v1.0.0/files/x", 3, X_Plan="paid")[0] == 3
    assert passed(gateway, "/store/v1.0.0/files/x", 3)[0] == 3
    n, refusal = passed(gateway, "/store/v1.0.0/files/x", 3, X_Plan="free")
    assert (n, refusal[1]) == (1, BODY % 900802)
    assert passed(gateway, "/backends/hosts", 3)[0] == 3
    assert passed(gateway, "/backends/hosts", 3, X_Forwarded_For="10.0.0.3")[0] == 1
    assert passed(gateway, "/backends/hosts", 1, X_Forwarded_For="10.0.0.4")[0] == 0
    free, paid = (world.tokens.sign({**CLAIMS, "plan": plan}) for plan in ("free", "paid"))
    assert passed(gateway, "/store/v1.0.0/products", 3, paid)[0] == 3
    assert passed(gateway, "/store/v1.0.0/products", 3, free)[0] == 1
    assert passed(gateway, "/store/v1.0.0/products", 3, paid)[0] == 3
    return gateway


@pytest.mark.story
def an_amount_of_data_is_counted_both_ways(world, _):
    gateway = world.gateway(contract(world, {"postFile": "amount", "getFile": "amount"}, [{**limit("amount", 1000), "bytes": 100000}])).start()
    c = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)

    def post():
        c.request("POST", "/store/v1.0.0/files/x", body=b"x" * 30000)
        r = c.getresponse()
        return r.status, r.read().decode()
    answers = [post() for _ in range(5)]
    assert [a[0] for a in answers] == [200, 200, 200, 200, 429], answers
    assert answers[4][1] == BODY % 900802
    # An operation of its own, and answers count as well: each is some hundred bytes.
    c = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)
    statuses = [ask(gateway, "/store/v1.0.0/files/x", connection=c)[0] for _ in range(600)]
    assert 429 in statuses and statuses.index(429) > 50, statuses.index(429)
    assert statuses == sorted(statuses), "what is over stays over"
    return gateway


@pytest.mark.story
def after_the_minute_it_passes_again(world, _):
    if not MINUTES:
        a_limit_per_minute_is_reached(world, None)
    gateway = MINUTES["gateway"]
    c = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)

    def passes():
        began = time.time()
        status = ask(gateway, "/store/v1.0.0/files/x", connection=c)[0]
        assert status == 200 or began // MINUTE == MINUTES["minute"], "refused in the next minute"
        return status == 200
    wait("the next minute", passes)
    assert time.time() // MINUTE > MINUTES["minute"]
    return gateway

"""Stories of connections to backends, and of the names that backends are found by."""
import http.client
import json
import os
import time

import pytest

from support.backend import Backend
from support.compiled import compile_documents, document
from support.world import PATIENCE, free_port, get, in_parallel, wait


@pytest.mark.story
def connections_to_the_backend_are_kept(world, gateway):
    before, began = world.backend.connections, time.monotonic()
    for _ in range(40):
        assert get(gateway, "/store/v1.0.0/files/kept")[0] == 200
    made = world.backend.connections - before
    # The gateway closes a connection that was idle for 4 s. On a busy machine that may happen between two requests.
    assert made <= 2 + (time.monotonic() - began) // 4, f"{made} connections for 40 requests of 2 workers"


@pytest.mark.story
def a_kept_connection_that_the_backend_closes_costs_no_request(world, gateway):
    for _ in range(20):
        assert get(gateway, "/store/v1.0.0/files/before")[0] == 200
        try:
            get(gateway, "/store/v1.0.0/files/special/close")
        except http.client.HTTPException:
            pass
        assert get(gateway, "/store/v1.0.0/files/after")[0] == 200


@pytest.mark.story
def tls_names_are_sent_and_connections_belong_to_their_host(world, gateway):
    assert get(gateway, "/backends/tls")[0] == 200
    assert "tls.test" in world.tls.names
    # The same address: a connection that was checked for another name must not be used.
    assert get(gateway, "/backends/wrong-name")[0] == 500


@pytest.mark.story
def an_address_is_not_sent_as_a_tls_name(world, _):
    backend, issuer = (Backend(world.folder / "server.crt", world.folder / "server.key") for _ in range(2))
    # The second is 127.0.0.1 as well. Without its brackets, nginx would take the "0" for a name.
    hosts = ["127.0.0.1"] + (["[0::ffff:7f00:1]"] if os.path.exists("/proc/net/if_inet6") else [])
    paths = "paths: {/open: {get: {x-wso2-disable-security: true}}, /secured: {get: {}}}"
    documents = {f"{i}.yaml": document(f"A{i}", f"/{i}", paths, f"https://{host}:{backend.port}") for i, host in enumerate(hosts)}
    securities = [{"name": "default-security-jwt", "type": "JWT", "issuers": [
        {"issuer": "https://issuer.test/token", "audience": "*", "jwksUrl": f"https://127.0.0.1:{issuer.port}/keys"}]}]
    try:
        gateway = world.gateway(compile_documents(world, documents, securities, verifyHostname=False)).start()
        assert [get(gateway, f"/{i}/open")[0] for i in range(len(hosts))] == [200] * len(hosts)
        assert backend.names == [None] * len(hosts), backend.names
        wait("a request for the keys", lambda: get(gateway, "/0/secured", world.tokens.get("")) and issuer.names)
        assert set(issuer.names) == {None}, issuer.names
    finally:
        backend.stop()
        issuer.stop()
    return gateway


@pytest.mark.story
def host_names_need_not_match_when_the_contract_says_so(world, _):
    gateway = world.gateway(world.contract(verifyHostname=False)).start()
    assert get(gateway, "/backends/wrong-name")[0] == 200
    assert get(gateway, "/backends/untrusted")[0] == 500
    return gateway


@pytest.mark.story
def names_are_looked_up_again(world, gateway):
    assert json.loads(get(gateway, "/backends/short")[1])["address"] == "127.0.0.1"
    world.names.names["products.default.svc.cluster.local"] = ["127.0.0.2"]

    def moved():
        answers = [json.loads(get(gateway, "/backends/short")[1])["address"] for _ in range(4)]
        return all(a == "127.0.0.2" for a in answers)
    wait("the new address", moved)
    world.names.names["products.default.svc.cluster.local"] = ["127.0.0.1"]


@pytest.mark.story
def a_name_that_vanishes_leaves_its_addresses(world, gateway):
    c = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)  # another worker may never have had the addresses
    assert get(gateway, "/backends/short", connection=c)[0] == 200
    kept = world.names.names.pop("products.default.svc.cluster.local")
    asked = len(world.names.asked)
    wait("a lookup that fails", lambda: get(gateway, "/backends/short", connection=c)[0] == 200 and
         any(n.startswith("products") for n in world.names.asked[asked:]))
    assert get(gateway, "/backends/short", connection=c)[0] == 200
    world.names.names["products.default.svc.cluster.local"] = kept


@pytest.mark.story
def a_name_that_appears_later_works_without_a_restart(world, gateway):
    assert get(gateway, "/backends/nowhere")[0] == 500
    world.names.names["nowhere.test"] = ["127.0.0.1"]
    wait("the new name", lambda: get(gateway, "/backends/nowhere")[0] == 200)
    del world.names.names["nowhere.test"]


@pytest.mark.story
def a_start_needs_no_name_server(world, _):
    (world.folder / "resolv-dead.conf").write_text(f"nameserver 127.0.0.1:{free_port()}\n")
    gateway = world.gateway(GATEWAY_RESOLV_CONF=str(world.folder / "resolv-dead.conf")).start()
    assert get(gateway, "/store/v1.0.0/files/a")[0] == 200
    return gateway


@pytest.mark.story
def many_requests_wait_for_one_lookup(world, _):
    gateway = world.gateway(GATEWAY_WORKERS="1").start()
    asked, began = len(world.names.asked), time.monotonic()
    statuses = in_parallel(20, lambda i: get(gateway, "/backends/short")[0])
    assert statuses == [200] * 20, statuses
    lookups = world.names.asked[asked:].count("products.default.svc.cluster.local")
    # A record lasts one second. On a busy machine the requests take longer.
    assert 1 <= lookups <= 1 + time.monotonic() - began, f"{lookups} lookups"
    return gateway


@pytest.mark.story
def a_refused_backend_comes_back(world, gateway):
    assert get(gateway, "/backends/refused")[0] == 500
    late = Backend(port=world.refused)
    assert get(gateway, "/backends/refused")[0] == 200
    late.stop()
    wait("its end", lambda: get(gateway, "/backends/refused")[0] == 500)


@pytest.mark.story
def an_answer_for_a_slow_client_is_not_written_to_disk(_, gateway):
    c = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)
    c.request("GET", "/store/v1.0.0/files/special/big?20000000")
    time.sleep(0.5)  # while nginx reads ahead, if it does
    assert len(c.getresponse().read()) == 20000000
    assert "temporary file" not in gateway.err_path.read_text(errors="replace")

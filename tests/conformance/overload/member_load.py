"""A member that is overloaded or abused leaves room for the equal operations of another."""
import pytest

from support import crowd
from support.overload import API, open_files_limit, wait_for_decisions
from support.shared import SharedPod
from support.twins import twins_add
from support.world import get, running, wait


@pytest.mark.story
def a_hanging_operation_is_shed_while_that_of_a_twin_passes(world, _):
    with running(crowd.Backend()) as backend:
        pod = SharedPod(world, GATEWAY_WORKERS="1")
        for name, port in (("shop", backend.port), ("twin", world.backend.port)):
            pod.add(name, crowd.document(f"http://127.0.0.1:{port}") | {"x-wso2-basePath": f"/{name}"}, {"api": API})
        gateway = pod.gateway
        open_files_limit(gateway)
        with crowd.Crowd(gateway.start().address, gateway.https) as clients:
            clients.hanging_streams(500)
            assert wait_for_decisions(gateway, backend, 500) < 500
            assert [get(gateway, f"/{name}/hang")[0] for name in ("shop", "twin")] == [503, 200]
    return gateway


@pytest.mark.story
def failed_logins_at_one_member_delay_no_login_at_another(world, _):  # full (wide): a login waits for seconds
    gateway = twins_add(SharedPod(world, GATEWAY_WORKERS="1", GATEWAY_CLIENT_BUDGET="2")).gateway.start()

    def delays(name):
        return gateway.metric(rf'gateway_client_budget_exceeded_total\{{member="{name}",step="login"\}}')
    wait("an empty budget", lambda: get(gateway, "/twin/secured", world.tokens.get("other-key")) and delays("twin"))
    assert get(gateway, "/orders/secured", world.tokens.get(""))[0] == 200 and delays("orders") == 0
    return gateway

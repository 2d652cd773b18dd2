"""The Host of a request selects members, and its path selects one of them."""

import http.client
import json
import socket

import pytest

from support import streams
from support.authorization import Service
from support.calls import call
from support.host_names import PROTOCOLS, HostPod
from support.routed import received, serve
from support.shared import api
from support.traffic import say, url
from support.world import PATIENCE, Load, free_port, running, wait

WWW, API, APPS, ADMIN = "www.acme.test", "api.acme.test", "*.apps.acme.test", "admin.apps.acme.test"
PROBLEM = "application/problem+json"


def company(world, **environment):
    pod = HostPod(world, WWW, f"acme.test>{WWW}", API, APPS, ADMIN, **environment)
    pod.add(*pod.member("site", "/", [WWW]))
    pod.add(*pod.member("orders", "/v1", [API], preserveHost=True))
    pod.add(*pod.member("apps", "/", [APPS]))
    pod.add(*pod.member("admin", "/v1", [ADMIN]))
    pod.gateway.start()
    return pod


def raw(gateway, *head):
    with socket.create_connection(("127.0.0.1", gateway.http), PATIENCE) as s:
        s.sendall("\r\n".join([*head, "", ""]).encode("latin-1"))
        response = http.client.HTTPResponse(s)
        response.begin()
        return response.status, response.headers["X-Member"]


@pytest.mark.story
def a_host_selects_members_however_it_is_spelt(world, _):
    pod = company(world)
    pod.expect(
        {
            f"{WWW}/v1/x": "site",
            "WWW.Acme.Test.:443/": "site",
            f"{API}:8443/v1/x": "orders",
            f"{API}/x": 404,
            "a.apps.acme.test/v1": "apps",
            "a.b.apps.acme.test/v1": 404,
            "apps.acme.test/v1": 404,
            f"{ADMIN}/v1": "admin",
            f"{ADMIN}./x": 404,
            "127.0.0.1/": 404,
            "[::1]:443/": 404,
            "orders/v1": "orders",
            "Orders.online:9095/v1": "orders",
            "orders.online.svc/v1": "orders",
            "orders.online.svc.cluster.local./v1": "orders",
            "orders.online.svc/x": 404,
            "orders.other.svc/v1": 404,
            "orders.online.example/v1": 404,
        }
        | {f"{host}{path}": 200 for host in (WWW, "acme.test", "x@y") for path in ("/health", "/health/")}
    )
    response = call(pod.gateway, "/nobody", {"Host": "API.acme.test.:80"})
    assert (response.headers["Content-Type"], json.loads(response.body)["status"]) == (PROBLEM, 404)
    assert pod.gateway.logged("/nobody")[0]["host"] == API
    return pod.gateway


@pytest.mark.story
def a_member_gets_only_the_hosts_of_its_manifest(world, _):
    with running(Service()) as service:
        pod = HostPod(world, WWW, API, APPS)
        fields = {
            "preserveHost": True,
            "authorization": service.setting(protocol="forward"),
            "headers": {"request": {"fromRequest": {"X-Url": "url"}}},
        }
        pod.add(*pod.member("site", "/", [APPS, WWW, API], **fields))
        pod.add(*pod.member("apps", "/v2", ["*.b.test"], **fields))
        gateway = pod.gateway.start()
        for sent, path, passed in (
            ("site.online.svc.evil.test", "/x", WWW),
            ("Site.online.svc.cluster.local.:9095", "/x", WWW),
            ("site", "/x", WWW),
            ("apps.online.svc.evil.test.:9095", "/v2/x", "apps.online.svc:9095"),
            (f"{API.upper()}.:8443", "/x", f"{API}:8443"),
            ("A.apps.acme.test.", "/x", "a.apps.acme.test"),
        ):
            for protocol in PROTOCOLS:
                headers = received(gateway, protocol, path, f"-HHost: {sent}")
                hosts = headers["Host"], headers["X-Forwarded-Host"], service.inputs.pop()["x-forwarded-host"]
                assert (*hosts, headers["X-Url"]) == (*3 * [passed], f"https://{passed}{path}"), sent
    return gateway


@pytest.mark.story
def a_redirect_to_the_callers_host_gets_the_base_path_unless_it_means_a_neighbour(world, _):
    pod = HostPod(world, WWW)
    pod.add(*pod.member("uploads", "/uploads", [WWW]))
    pod.add(*pod.member("login", "/auth", [WWW]))
    gateway = pod.gateway.start()
    for host, status, path, expected in (
        (WWW, 302, "/next", "/uploads/next"),
        (WWW, 302, "/auth/start?a#b", "/auth/start?a#b"),
        (WWW, 201, "/auth/7", "/uploads/auth/7"),
        ("uploads.online.svc", 302, "/next", "/uploads/next"),
    ):
        response = call(gateway, "/uploads" + say("", f"Location:https://{WWW}{path}", status=status), {"Host": host})
        assert response.headers["Location"] == f"https://{WWW}{expected}"
    return gateway


@pytest.mark.story
def a_malformed_host_and_a_target_with_another_host_are_refused(world, _):
    pod = company(world)
    malformed = [f"x@{ADMIN}", "%61dmin.apps.acme.test", APPS, ".apps.acme.test", f"{WWW}..", f"{WWW}:x", f"{WWW}:1:2"]
    malformed += [f"{WWW}:65536", f"{WWW},{API}", "a;.apps.acme.test", "a\\b.apps.acme.test", "[::1", "a" * 254]
    for host in [*malformed, "\xe4.apps.acme.test"]:
        assert raw(pod.gateway, "GET /v1 HTTP/1.1", f"Host: {host}") == (400, None), host
    answers = pod.answers([(host.replace("\\", "\\\\"), "/bad") for host in malformed[:3]])
    assert {(answer.status, answer.type) for answer in answers} == {(400, PROBLEM)}
    assert {line["reason"] for line in pod.gateway.logged("/bad", 3)} == {"malformed host"}
    for head, expected in (
        ([f"GET http://{WWW}/v1 HTTP/1.1", f"Host: {ADMIN}"], (400, None)),
        ([f"GET http://{ADMIN}/v1 HTTP/1.1", "Host: [::1]"], (400, None)),
        ([f"GET http://{ADMIN}/v1 HTTP/1.0"], (400, None)),
        (["GET /v1 HTTP/1.1", f"Host: {WWW}", f"Host: {ADMIN}"], (400, "site")),
        (["GET http://API.acme.test.:80/v1 HTTP/1.1", f"Host: {API}"], (200, "orders")),
        (["GET /v1 HTTP/1.0"], (404, None)),
    ):
        assert raw(pod.gateway, *head) == expected, head
    return pod.gateway


@pytest.mark.story
def a_host_redirects_with_its_port_path_and_query(world, _):
    port80 = free_port()
    pod = HostPod(
        world,
        WWW,
        f"acme.test>{WWW}",
        f"*.old.test>{WWW}",
        GATEWAY_TRUSTED_PROXIES="1",
        GATEWAY_REQUIRE_HTTPS="1",
        GATEWAY_REDIRECT_TO="443",
        GATEWAY_REDIRECT_PORT=str(port80),
    )
    gateway = pod.gateway.start()
    locations = {
        ("acme.test", "/"): f"https://{WWW}/",
        ("ACME.test.:443", "/a%2fb//c?utm=x&y=%20"): f"https://{WWW}/a%2fb//c?utm=x&y=%20",
        ("a.old.test:8443", "//evil.test/"): f"https://{WWW}:8443//evil.test/",
    }
    for protocol in PROTOCOLS:
        assert [a[:3] for a in pod.answers(locations, protocol)] == [(308, "", to) for to in locations.values()]
        pod.add(*pod.member("everywhere", "/"))
    for scheme, location in ((None, f"http://{WWW}/x"), ("https", f"https://{WWW}/x"), ("http", "https://acme.test/x")):
        response = call(gateway, "/x", {"Host": "acme.test"} | ({"X-Forwarded-Proto": scheme} if scheme else {}))
        assert (response.status, response.headers["Location"]) == (308, location)
    assert call(gateway, "/x?", {"Host": "acme.test"}).headers["Location"] == f"http://{WWW}/x?"
    assert call(gateway, "/post", {"Host": "acme.test"}, "POST", "{}").status == 308
    assert gateway.logged("/post")[0]["reason"] == "redirected to another host"
    plain = http.client.HTTPConnection("127.0.0.1", port80, timeout=PATIENCE)
    plain.request("GET", "/x?y", headers={"Host": "acme.test"})
    assert plain.getresponse().headers["Location"] == "https://acme.test/x?y"
    return gateway


@pytest.mark.story
def hosts_change_in_place_under_load_and_an_invalid_edit_keeps_them(world, _):
    pod = company(world)
    workers = pod.gateway.workers()
    with Load(pod.gateway, "/v1/x", 2, {"Host": API}) as load:
        pod.add(*pod.member("orders", "/v1", [API, "not.listed.test"]))
        for hosts, reason, text in (
            ([API, ADMIN], "BasePathTaken", 'API "admin"'),
            ([], "BasePathTaken", "API"),
            ([API, "https://x.test"], "StageInvalid", "expected a host name"),
        ):
            refusal = pod.refusal("orders", pod.offer(*pod.member("orders", "/v1", hosts)))
            assert refusal["reason"] == reason and text in refusal["message"], refusal
        pod.delete("admin")
        pod.add(*pod.member("orders", "/v1", [ADMIN, API]))
        pod.expect({f"{ADMIN}/v1": "orders", "admin/v1": 404, "not.listed.test/v1": 404})
    assert load.done and not load.failures and pod.gateway.workers() == workers, load.failures
    return pod.gateway


@pytest.mark.story
def a_dropped_host_gets_404_and_a_member_that_cannot_load_gets_503_at_its_hosts(world, _):
    pod = company(world)
    pod.add(*pod.member("admin", "/v1", [ADMIN, "staff.test"]))
    pod.gateway.stop()
    pod.list(WWW, API, APPS, "staff.test")
    pod.members.update({"orders_conf": "{", "orders_base-paths": f"/v1\n{API}\n"})
    pod.gateway.start()
    pod.expect({f"{ADMIN}/v1": 404, "staff.test/v1": "admin", "a.apps.acme.test/v1": "apps", f"{WWW}/v1": "site"})
    pod.expect({f"{API}/v1": 503, "orders.online/v1": 503, f"{API}/x": 404, "other.test/v1": 404})
    pod.gateway.stop()
    del pod.gateway.environment["GATEWAY_HOST_NAMES"]
    pod.gateway.start()
    pod.expect({f"{WWW}/": 404, "x@y/": 404, "site.online.svc/": "site"})
    assert call(pod.gateway, "/").headers["Content-Type"] == "text/plain"
    return pod.gateway


@pytest.mark.story
def members_at_two_hosts_keep_their_own_guards_metadata_and_streams(world, _):
    with running(streams.StreamBackend()) as backend:
        pod = HostPod(world, WWW, API, ADMIN, "x")
        pod.add(*pod.member("admin", "/", [ADMIN], sourceRanges={"allow": ["127.0.0.2/32"]}))
        pod.add(*pod.member("chat", "/", ["x"], backends=[{"url": url(backend.port)}]))
        for name, host in (("a", WWW), ("b", API)):
            pod.add(name, api("/v1"), {"api": {"hosts": [host], "mcp": {"enabled": True}}})
        gateway = pod.gateway.start()
        for host in (ADMIN, "admin.online.svc"):
            statuses = [call(gateway, "/", {"Host": host}, source=f"127.0.0.{n}").status for n in (1, 2)]
            assert statuses == [403, 200]
        for host in (WWW, API, "a.online.svc"):
            metadata = call(gateway, "/.well-known/oauth-protected-resource/v1/mcp", {"Host": host})
            assert json.loads(metadata.body)["resource"] == f"http://{host}/v1/mcp"
        tunnel = streams.WebSocket(gateway, "/stream")
        pod.add(*pod.member("chat", "/", ["chat"], backends=[{"url": url(backend.port)}]))
        wait("the end of the host", lambda: call(gateway, "/", {"Host": "x"}).status == 404)
        tunnel.echo()
        tunnel.socket.close()
    return gateway


@pytest.mark.story
def a_dedicated_gateway_ignores_hosts(world, _):
    gateway, edit = serve(world, False, GATEWAY_HOST_NAMES=f"{WWW},acme.test>{WWW}")
    edit({"path": "/*", "open": True}, hosts=[WWW], basePath="/")
    assert [call(gateway, "/x", {"Host": host}).status for host in (WWW, "acme.test", "x@y")] == [200] * 3
    return gateway


@pytest.mark.story
def an_invalid_list_stops_the_pod(world, _):
    result = HostPod(world, "a.test=../b").gateway.run()
    assert result.returncode != 0 and 'GATEWAY_HOST_NAMES: "a.test=../b", expected a list' in result.stderr, result

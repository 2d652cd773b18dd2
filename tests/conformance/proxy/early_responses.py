"""Backends that respond before they have the whole request, and then fail. The test of transparency has the others."""

import concurrent.futures
import contextlib
import http.client
import json
import select
import socket
from pathlib import Path

import pytest

from support import grpc_peers, h2
from support.calls import OPEN, head_of
from support.traffic import ANY, say, serve, url
from support.world import PATIENCE, paused, running, wait

# A validated body is held in memory, so nginx could send it again.
DOCUMENT = (
    OPEN
    + """x-apim-validation: {requests: enforce}
x-apim-retries: 2
paths: {/rows: {put: {requestBody: {content: {application/json: {schema: {type: string}}}}}}}
"""
)


@contextlib.contextmanager
def begun_response(world, timeout_s):
    """Yields the gateway, the backend's socket and the client's response, whose head has arrived. The upload must not be retried."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        listener.settimeout(PATIENCE)
        listener.setsockopt(
            socket.IPPROTO_TCP, socket.TCP_MAXSEG, 1400
        )  # keeps the gateway's socket smaller than the body
        listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        backends = [{"url": f"http://127.0.0.1:{listener.getsockname()[1]}"}]
        gateway = serve(world, DOCUMENT, api={"backends": backends, "timeoutSeconds": timeout_s})
        client = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)
        client.request("PUT", "/a/rows", json.dumps("x" * 1000000), {"Content-Type": "application/json"})
        with listener.accept()[0] as backend:
            backend.recv(1)
            backend.sendall(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n")
            yield gateway, backend, client.getresponse()
        assert not select.select([listener], [], [], 0)[0], "the gateway has connected again"


@pytest.mark.story
def an_upload_that_stalls_after_its_response_has_begun_is_not_retried(world, _):
    with begun_response(world, timeout_s=5) as (gateway, backend, response):
        # The response keeps making progress, so only the upload can time out.
        with pytest.raises(ConnectionError):
            wait("the gateway to give up", lambda: backend.sendall(b"1\r\n.\r\n"))
        with pytest.raises((http.client.IncompleteRead, ConnectionResetError)):
            response.read()
    return gateway


@pytest.mark.story
def a_response_arrives_although_its_backend_resets_the_upload(world, _):
    with begun_response(world, timeout_s=PATIENCE) as (gateway, backend, response):
        with paused(int(*gateway.workers())):  # the worker finds the response and the reset together
            backend.sendall(b"2\r\nno\r\n0\r\n\r\n")
            backend.close()
        assert response.read() == b"no"
    return gateway


def call_after_greeting(world, greeting, healthy_port, call, **fields):
    """Makes a call whose first backend sends the greeting before it gets the request, and then closes."""
    with socket.create_server(("127.0.0.1", 0), backlog=0) as listener, concurrent.futures.ThreadPoolExecutor() as pool:
        listener.settimeout(PATIENCE)
        port = listener.getsockname()[1]
        gateway = serve(world, OPEN + ANY, api={"backends": [{"url": url(port)}, {"url": url(healthy_port)}]} | fields)
        # The full backlog delays the gateway's connection until its worker is paused.
        with socket.create_connection(("127.0.0.1", port)):
            result = pool.submit(call, gateway)
            wait("the gateway's SYN", lambda: f" 0100007F:{port:04X} 02 " in Path("/proc/net/tcp").read_text())
            with paused(int(*gateway.workers())):
                listener.accept()[0].close()
                with listener.accept()[0] as backend:
                    backend.sendall(greeting)
        return gateway, result.result()


FULL = b"HTTP/1.1 503 Full\r\nRetry-After: 5\r\nContent-Length: 0\r\n\r\n"


@pytest.mark.story(variants=[("{name}", FULL), ("{name} if it is cut short", FULL[:-10])])
def a_response_that_precedes_its_request_leaves_nothing_in_the_retry(world, _, greeting):
    def call(gateway):
        return head_of(gateway, "--http1.1", "/a" + say("fine"))

    for fields in {}, {"responseCache": {"maxSeconds": 60}}:
        retries = {"retries": 1, "retryOn": [503]}
        gateway, (status, headers) = call_after_greeting(world, greeting, world.backend.port, call, **retries | fields)
        assert (status, headers["Retry-After"], headers["Content-Length"]) == (200, None, "4")
    return gateway


@pytest.mark.story
def a_grpc_backend_that_greets_and_closes_leaves_nothing_in_the_retry(world, _):
    def call(gateway):
        return grpc_peers.call(gateway, "/a/tide.Tables/Get")

    with running(grpc_peers.grpc_backend({}, {"grpc-status": "0"})) as healthy:
        gateway, (_, headers, _) = call_after_greeting(world, h2.frame(h2.SETTINGS, 0, 0), healthy.port, call)
        assert headers["grpc-status"] == "0"
    return gateway

"""Backends that fail after they have begun to respond to an unfinished upload. The test of transparency has those that succeed."""

import contextlib
import http.client
import json
import select
import socket

import pytest

from support.calls import OPEN
from support.traffic import serve
from support.world import PATIENCE, paused, wait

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

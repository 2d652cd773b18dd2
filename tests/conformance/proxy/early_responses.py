"""Backends that fail after they have begun to respond to an unfinished upload. The test of transparency has those that succeed."""
import contextlib
import http.client
import json
import select
import socket

import pytest

from documents.openapi import OPEN
from proxy.traffic import serve
from support.world import PATIENCE

# A validated body is held in memory, so nginx could send it again.
DOCUMENT = OPEN + """x-apim-validation: {requests: enforce}
x-apim-retries: 2
x-apim-timeout-seconds: 3
paths: {/rows: {put: {requestBody: {content: {application/json: {schema: {type: string}}}}}}}
"""


def an_upload_that_stalls_after_its_response_has_begun_is_not_retried(world, _):
    with socket.create_server(("127.0.0.1", 0)) as listener:
        listener.settimeout(PATIENCE)
        listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 1400)  # keeps the gateway's socket smaller than the body
        gateway = serve(world, DOCUMENT, api={"backends": [{"url": f"http://127.0.0.1:{listener.getsockname()[1]}"}]})
        client = http.client.HTTPConnection("127.0.0.1", gateway.http, timeout=PATIENCE)
        client.request("PUT", "/a/rows", json.dumps("x" * 1000000), {"Content-Type": "application/json"})
        with listener.accept()[0] as backend:
            backend.recv(1)
            backend.sendall(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n")
            response = client.getresponse()
            assert response.status == 200
            # The response makes progress until the gateway gives up, so only the upload can time out.
            with contextlib.suppress(ConnectionError):
                while not select.select([listener], [], [], 0.1)[0]:
                    backend.sendall(b"1\r\n.\r\n")
            with pytest.raises((http.client.IncompleteRead, ConnectionResetError)):
                response.read()
        assert not select.select([listener], [], [], 0)[0], "the gateway has connected again"
    return gateway


STORIES = [an_upload_that_stalls_after_its_response_has_begun_is_not_retried]

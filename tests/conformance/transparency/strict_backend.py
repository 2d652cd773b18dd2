"""A backend that records each request, and notices any byte that is not part of a well-framed one."""

import asyncio
import contextlib
import socket

from .message import Message, body_encode, body_read, head_encode, head_read, response_has_body


class StrictBackend:
    def __init__(self):
        self.calls = {}  # in progress, by the header X-Call
        self.faults = []
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.address = f"127.0.0.1:{self.listener.getsockname()[1]}"
        # With loopback's defaults, an upload would need many megabytes to fill the gateway's socket.
        self.listener.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 16384)
        self.listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 1400)
        self.listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    async def start(self):
        return await asyncio.start_server(self.serve, sock=self.listener)

    async def serve(self, reader, writer):
        # The gateway may reset a connection that it does not reuse. A call that suffers from this fails at its client.
        with contextlib.closing(writer), contextlib.suppress(ConnectionError, asyncio.CancelledError):
            try:
                while await self.serve_request(reader, writer):
                    pass
            except asyncio.IncompleteReadError as e:
                if e.partial:
                    self.faults.append(f"an unfinished request: {e.partial[:80]!r}")
            except (AssertionError, ValueError, asyncio.LimitOverrunError) as e:
                self.faults.append(str(e))

    async def serve_request(self, reader, writer):
        """Returns whether the connection stays open."""
        (method, target), headers = await head_read(reader, r"([A-Z]+) (/\S*) HTTP/1\.1")
        request = Message(headers, method=method, target=target)
        if target == "/service/forward":
            assert method == "GET" and not request.get("content-length") and not request.get("transfer-encoding"), (
                request.headers
            )
            assert "token=" not in request.get("cookie") + request.get("x-original-url"), "the service got a token"
            lines = f"X-Signed-In: {request.get('cookie')}\r\nSet-Cookie: renewed={request.get('x-call')}; Path=/\r\n"
            writer.write(f"HTTP/1.1 202 Accepted\r\nContent-Length: 0\r\n{lines}\r\n".encode())
            return True
        if target.startswith("/service/"):  # the authorization service and the collector of traces
            await body_read(reader, request)
            writer.write(b'HTTP/1.1 200 OK\r\nContent-Length: 15\r\n\r\n{"result":true}')
            return True
        call = self.calls.get(request.get("x-call"))
        assert call, f"a request that nobody sent: {method} {target}"
        call.received.append(request)

        response = call.resource.respond(request)
        head = call.resource.interim + head_encode(f"HTTP/1.1 {response.status} Status", response)
        body = body_encode(response) if response_has_body(request, response) else b""
        if call.resource.timing == "instead of the upload":
            writer.write(head + body)
            await reader.read()
        elif call.resource.timing == "during the upload":
            writer.write(head)
            request.body = await body_read(reader, request)
            writer.write(body)
        else:
            request.body = await body_read(reader, request)
            writer.write(head + body)
        return response.get("connection") != "close"

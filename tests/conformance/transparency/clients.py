"""A strict client for each transport. A client keeps its connection until the gateway announces that it will close it."""

import asyncio
import functools
import ssl
import struct

import hpack

from support import h2

from .message import Message, body_encode, body_read, head_encode, head_read, response_has_body

DATA, WINDOW_UPDATE = 0, 8
ACK = 1
INITIAL_WINDOW_SIZE = 4
DEFAULT_WINDOW, LARGE_WINDOW, FRAME_BYTES = 65535, 2**30, 16384


@functools.cache
def tls_context(protocol):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    context.set_alpn_protocols([protocol])
    return context


class Client:
    def __init__(self, gateway, version, scheme, declares_length):
        self.port = gateway.https if scheme == "https" else gateway.http
        self.version, self.scheme, self.declares_length = version, scheme, declares_length
        self.reader = self.writer = None

    def add_framing(self, request):
        if request.get("content-type") and self.declares_length:
            request.set("content-length", str(len(request.body)))
        elif request.get("content-type") and self.version == "1.1":
            request.set("transfer-encoding", "chunked")

    async def connect(self, protocol):
        context = tls_context(protocol) if self.scheme == "https" else None
        self.reader, self.writer = await asyncio.open_connection("127.0.0.1", self.port, ssl=context)

    def close(self):
        if self.writer:
            self.writer.transport.abort()
        self.writer = None


class Http1(Client):
    async def call(self, request):
        if not self.writer:
            await self.connect("http/1.1")
        request = request.copy()
        if self.version == "1.0":
            request.set("connection", "keep-alive")
        head = head_encode(f"{request.method} {request.target} HTTP/{self.version}", request)
        if request.get("expect") and self.version == "1.1":
            self.writer.write(head)
            assert (await self.read_head()).status == 100, "no 100 Continue"
            self.writer.write(body_encode(request))
        else:
            self.writer.write(head + body_encode(request))

        response = await self.read_head()
        assert self.version == "1.1" or not response.get("transfer-encoding"), "chunks in HTTP/1.0"
        if response_has_body(request, response):
            response.body = await body_read(self.reader, response)
        if response.get("connection") == "close":
            self.close()
        response.remove("connection", "transfer-encoding")
        return response

    async def read_head(self):
        (status,), headers = await head_read(self.reader, r"HTTP/1\.1 (\d{3}) .*")
        return Message(headers, status=int(status))


class Http2(Client):
    """Makes one call at a time. It sends no trailers and does not wait for 100 Continue, because nginx supports neither in HTTP/2."""

    async def begin(self):
        await self.connect("h2")
        self.decoder, self.stream = hpack.Decoder(), -1
        self.windows = {0: DEFAULT_WINDOW}  # for sending, by stream; 0 is the connection
        self.writer.write(
            b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
            + h2.frame(h2.SETTINGS, 0, 0, struct.pack(">HI", INITIAL_WINDOW_SIZE, LARGE_WINDOW))
            + h2.frame(WINDOW_UPDATE, 0, 0, struct.pack(">I", LARGE_WINDOW))
        )
        *_, settings = await self.read_frame()
        self.initial_window = dict(struct.iter_unpack(">HI", settings))[INITIAL_WINDOW_SIZE]
        self.writer.write(h2.frame(h2.SETTINGS, ACK, 0))

    async def call(self, request):
        if not self.writer:
            await self.begin()
        self.stream += 2
        self.windows[self.stream] = self.initial_window
        unsent = request.body if request.get("content-type") else None
        self.send_head(request, h2.END_STREAM if unsent is None else 0)
        response, is_complete = Message({}), False
        while not is_complete:
            unsent = self.send_body(unsent)
            is_complete = await self.receive(response)
        if response_has_body(request, response):
            assert response.get("content-length") in ("", str(len(response.body))), (
                "the body does not have its declared length"
            )
        return response

    def send_head(self, request, flags):
        fields = [
            (":method", request.method),
            (":scheme", "https"),
            (":path", request.target),
            (":authority", request.get("host")),
        ]
        fields += [line for line in request.lines() if line[0] != "host"]
        block = b"".join(h2.literal(name.encode(), value.encode("latin-1")) for name, value in fields)
        self.writer.write(h2.frame(h2.HEADERS, h2.END_HEADERS | flags, self.stream, block))

    def send_body(self, unsent):
        """Sends as much as flow control allows. Returns the rest, or None once the request has ended."""
        while unsent is not None and (room := min(self.windows[0], self.windows[self.stream], FRAME_BYTES)):
            piece, unsent = unsent[:room], unsent[room:] or None
            self.writer.write(h2.frame(DATA, 0 if unsent else h2.END_STREAM, self.stream, piece))
            self.windows[0] -= len(piece)
            self.windows[self.stream] -= len(piece)
        return unsent

    async def read_frame(self):
        length, kind, flags, stream = struct.unpack(">IBBI", b"\0" + await self.reader.readexactly(9))
        return kind, flags, stream, await self.reader.readexactly(length)

    async def receive(self, response):
        """Handles one frame. Returns whether it has completed the response."""
        kind, flags, stream, payload = await self.read_frame()
        assert kind != h2.GOAWAY and (kind, stream) != (h2.RST_STREAM, self.stream), "the gateway has ended the stream"
        if kind == WINDOW_UPDATE:
            self.windows[stream] += int.from_bytes(payload, "big")
        if kind not in (h2.HEADERS, DATA):
            return False
        assert stream == self.stream, "a frame of an earlier response"
        if kind == DATA:
            response.body += payload
        else:
            for name, value in self.decoder.decode(payload, raw=True):
                response.add(name.decode(), value.decode("latin-1"))
            response.status = int(response.headers.pop(":status")[0])
        return bool(flags & h2.END_STREAM)


TRANSPORTS = {
    "HTTP/1.0": functools.partial(Http1, version="1.0", scheme="http", declares_length=True),
    "HTTP/1.1 with a length": functools.partial(Http1, version="1.1", scheme="https", declares_length=True),
    "HTTP/1.1 in chunks": functools.partial(Http1, version="1.1", scheme="http", declares_length=False),
    "HTTP/2 with a length": functools.partial(Http2, version="2", scheme="https", declares_length=True),
    "HTTP/2 without a length": functools.partial(Http2, version="2", scheme="https", declares_length=False),
}

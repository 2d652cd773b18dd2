"""HTTP messages, and a strict reader and writer of HTTP/1 for both ends of a call."""

import dataclasses
import re

CHUNK_BYTES = 10000


@dataclasses.dataclass
class Message:
    """A request or a response. `headers` maps each lower-case name to the values of its lines."""

    headers: dict
    body: bytes = b""
    method: str = ""
    target: str = ""
    status: int = 0

    def get(self, name):
        return ", ".join(self.headers.get(name, []))

    def set(self, name, value):
        self.headers[name] = [value]

    def add(self, name, value):
        self.headers[name] = [*self.headers.get(name, []), value]

    def remove(self, *names):
        for name in names:
            self.headers.pop(name, None)

    def lines(self):
        return [(name, value) for name, values in self.headers.items() for value in values]

    def copy(self):
        return dataclasses.replace(self, headers=dict(self.headers))


def headers_parse(*lines):
    headers = {}
    for line in lines:
        match = re.fullmatch(r"([\w!#$%&'*+.^`|~-]+): ?([^\r\n]*)", line)
        assert match, f"malformed header: {line[:80]!r}"
        headers.setdefault(match[1].lower(), []).append(match[2])
    return headers


def response_has_body(request, response):
    return request.method != "HEAD" and response.status not in (204, 304)


def head_encode(first_line, message):
    return "\r\n".join([first_line, *(f"{name}: {value}" for name, value in message.lines()), "", ""]).encode("latin-1")


def body_encode(message):
    if not message.get("transfer-encoding"):
        return message.body
    chunks = [message.body[i : i + CHUNK_BYTES] for i in range(0, len(message.body), CHUNK_BYTES)]
    trailer = f"{message.get('trailer')}: 1\r\n".encode() if message.get("trailer") else b""
    return b"".join(b"%x\r\n%s\r\n" % (len(chunk), chunk) for chunk in chunks) + b"0\r\n" + trailer + b"\r\n"


async def head_read(reader, pattern):
    """Returns the groups of the pattern, which the first line must match, and the headers."""
    first_line, *lines = (await reader.readuntil(b"\r\n\r\n"))[:-4].decode("latin-1").split("\r\n")
    match = re.fullmatch(pattern, first_line)
    assert match, f"stray bytes before a message: {first_line[:80]!r}"
    return match.groups(), headers_parse(*lines)


async def body_read(reader, message):
    """Reads the body that the headers announce. Without framing, a request has no body, and a response ends with its connection."""
    length, coding = message.get("content-length"), message.get("transfer-encoding")
    if coding:
        assert coding == "chunked" and not length, f"ambiguous framing: {message.headers}"
        chunks, size = [], None
        while size != 0:
            size = int(await reader.readuntil(b"\r\n"), 16)
            chunks.append(await reader.readexactly(size))
            assert await reader.readexactly(2) == b"\r\n", "a chunk does not end where its size says"
        return b"".join(chunks)
    if length:
        return await reader.readexactly(int(length))
    return await reader.read() if message.status else b""

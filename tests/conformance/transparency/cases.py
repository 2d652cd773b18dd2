"""The requests that callers send, and the resources that the backend serves."""

import dataclasses
import functools
import gzip
import json
import random
import re

from .message import Message, headers_parse

JSON, BINARY = "Content-Type: application/json", "Content-Type: application/octet-stream"
SHARED = "Cache-Control: public, max-age=3600"
GZIP = "Accept-Encoding: gzip, br"
TAG, MODIFIED = '"v1"', "Thu, 01 Jan 2026 00:00:00 GMT"
FILE = (f"ETag: {TAG}", f"Last-Modified: {MODIFIED}", "Accept-Ranges: bytes")


@functools.cache
def text_of(size):
    """Returns text without repetitions, so that misplaced bytes are noticed."""
    return random.Random(size).randbytes(size // 2).hex()


def json_of(size, **members):
    return json.dumps(members | {"text": text_of(size)}).encode()


def request_of(method, *headers, body=b"", query=""):
    return Message(headers_parse(*headers), body, method, query)


FORM = (
    '--b\r\nContent-Disposition: form-data; name="text"\r\n\r\nscan\r\n'
    f'--b\r\nContent-Disposition: form-data; name="file"; filename="a"\r\n{BINARY}\r\n\r\n{text_of(40000)}\r\n--b--\r\n'
).encode()

REQUESTS = {
    "get": request_of("GET"),
    "head": request_of("HEAD"),
    "delete": request_of("DELETE"),
    "options": request_of("OPTIONS"),
    "query": request_of("GET", query="?a=1&a=%2f+%C3%A9&&b&c=[]"),
    "unusual headers": request_of(
        "GET", "X-List: a", "X-List: b", "X_Under: 1", "X-Empty:", "X-Text: caf\xe9", f"X-Long: {text_of(5000)}"
    ),
    "from a proxy": request_of(
        "GET", "X-Forwarded-For: 192.0.2.1", "X-Forwarded-Proto: https", "X-Real-IP: 192.0.2.1", "TE: trailers"
    ),
    "from a page": request_of("GET", "Origin: https://shop.test", "X-Debug: 1", "X-Canary: 1"),
    "accepts gzip": request_of("GET", GZIP),
    "head accepts gzip": request_of("HEAD", GZIP),
    "refuses gzip": request_of("GET", "Accept-Encoding: identity"),
    "range": request_of("GET", "Range: bytes=9-12"),
    "range accepts gzip": request_of("GET", "Range: bytes=9-400", GZIP),
    "range beyond the end": request_of("GET", "Range: bytes=9000000-9000001"),
    "range of items": request_of("GET", "Range: items=0-9"),
    "range if unchanged": request_of("GET", "Range: bytes=9-12", f"If-Range: {TAG}"),
    "range of an old version": request_of("GET", "Range: bytes=9-12", 'If-Range: "v0"'),
    "has this version": request_of("GET", f"If-None-Match: {TAG}", "If-Modified-Since: Wed, 01 Jan 2025 00:00:00 GMT"),
    "has an old version": request_of("GET", 'If-None-Match: "v0"'),
    "has a later date": request_of("GET", "If-Modified-Since: Fri, 02 Jan 2026 00:00:00 GMT"),
    "demands an old version": request_of("GET", 'If-Match: "v0"'),
    "demands this version": request_of("GET", f"If-Match: {TAG}"),
    "demands this date": request_of("GET", f"If-Unmodified-Since: {MODIFIED}"),
    "reload": request_of("GET", "Cache-Control: no-cache", f"If-None-Match: {TAG}"),
    "empty post": request_of("POST", JSON),
    "json": request_of("POST", JSON, body=json_of(20)),
    "json after 100": request_of("PATCH", JSON, "Expect: 100-continue", body=json_of(20000)),
    "json in gzip": request_of("POST", JSON, "Content-Encoding: gzip", body=gzip.compress(json_of(2000), mtime=0)),
    "json with a trailer": request_of("POST", JSON, "Trailer: X-Sum", body=json_of(20)),
    "large json": request_of("PUT", JSON, f"If-Match: {TAG}", body=json_of(400000)),
    "form": request_of("POST", "Content-Type: application/x-www-form-urlencoded", body=b"text=a+b%26c"),
    "multipart": request_of("POST", "Content-Type: multipart/form-data; boundary=b", body=FORM),
    "upload": request_of("PUT", BINARY, body=random.Random(0).randbytes(400000)),
    "body that looks like a request": request_of("POST", BINARY, body=b"GET /other HTTP/1.1\r\nHost: a\r\n\r\n"),
    "get with a body": request_of("GET", JSON, body=json_of(20)),
}


@dataclasses.dataclass
class Resource:
    headers: tuple = (JSON,)
    status: int = 200
    size: int = 600
    path: str = "data"  # status 200 has a JSON schema below /data, and none below /files
    framing: str = "length"  # or "chunks", or "close"
    timing: str = "after the upload"  # or "during the upload", or "instead of the upload"
    interim: bytes = b""
    prefers_gzip: bool = False
    is_personal: bool = True  # the body depends on the caller's cookie

    def respond(self, request):
        """Returns the response to this request, with the body even if the request is HEAD."""
        owner = request.get("cookie") if self.is_personal else ""
        body = json_of(self.size, owner=owner, target=request.target) if self.size else b""
        response = Message(headers_parse(*self.headers), body, status=self.status)
        if self.status == 200 and (response.get("etag") or SHARED in self.headers):  # the others ignore conditions
            conditions_apply(request, response)
        if self.prefers_gzip and request.get("accept-encoding") != "identity":
            response.body = gzip.compress(response.body, mtime=0)
            response.set("content-encoding", "gzip")
        if self.framing == "close":
            response.set("connection", "close")
        elif self.framing == "chunks" and response.status != 304:
            response.set("transfer-encoding", "chunked")
        elif response.status not in (204, 304):
            response.set("content-length", str(len(response.body)))
        return response


def conditions_apply(request, response):
    """Evaluates conditions and ranges in the order of RFC 9110, 13.2.2."""
    known_tag = request.get("if-none-match")
    wanted = re.fullmatch(r"(bytes|items)=(\d+)-(\d+)", request.get("range"))
    if request.get("if-match") not in ("", TAG):
        response.status = 412
    elif response.get("etag") and (known_tag == TAG or (not known_tag and request.get("if-modified-since"))):
        response.status, response.body = 304, b""
        response.remove("content-type", "accept-ranges")
    elif wanted and request.get("if-range") in ("", TAG) and response.get("accept-ranges") == "bytes":
        range_apply(response, wanted[1], int(wanted[2]), int(wanted[3]))


def range_apply(response, unit, first, last):
    size = len(response.body)
    if unit == "items":  # a page of a list, which some frameworks send with status 200
        response.set("content-range", f"items {first}-{last}/*")
    elif first >= size:
        response.status = 416
        response.set("content-range", f"bytes */{size}")
    else:
        response.status, response.body = 206, response.body[first : last + 1]
        response.set("content-range", f"bytes {first}-{last}/{size}")


RESOURCES = {
    "json": Resource(),
    "large json": Resource(size=100000),
    "chunks": Resource(size=40000, framing="chunks"),
    "ended by close": Resource(framing="close"),
    "empty": Resource((), size=0),
    "no content": Resource((f"ETag: {TAG}",), status=204, size=0),
    "redirect": Resource((JSON, "Location: /data/next", "Link: <https://docs.test/a>; rel=help"), status=303),
    "not found": Resource(status=404, path="files"),
    "interim": Resource(interim=b"HTTP/1.1 102 Processing\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: </a.css>\r\n\r\n"),
    "gzip": Resource((JSON, SHARED, "Vary: Accept-Encoding"), prefers_gzip=True, is_personal=False),
    "digest": Resource((JSON, "Content-Digest: sha-256=:AAAA:")),
    "trailer": Resource((JSON, "Trailer: X-Sum"), framing="chunks"),
    "events": Resource(
        ("Content-Type: text/event-stream", "X-Accel-Buffering: no", "X-Accel-Expires: 60"), framing="chunks"
    ),
    "unusual headers": Resource(
        (
            JSON,
            "Server: shop",
            "X-Powered-By: shop",
            "X-List: a",
            "X-List: b",
            "X-Empty:",
            "X-Text: caf\xe9",
            "Access-Control-Allow-Origin: *",
        )
    ),
    "hop-by-hop headers": Resource(
        (JSON, "Connection: Upgrade, X-Hop", "Upgrade: h2c", "X-Hop: 1", "Keep-Alive: timeout=5")
    ),
    "cookies": Resource((JSON, SHARED, "Set-Cookie: a=1; Path=/", "Set-Cookie: b=2")),
    "shared json": Resource((JSON, SHARED, *FILE), is_personal=False),
    "shared file": Resource((JSON, SHARED, *FILE), path="files", size=40000, is_personal=False),
    "shared without ranges": Resource(
        (BINARY, SHARED, f"ETag: {TAG}", f"Last-Modified: {MODIFIED}", "Accept-Ranges: none"),
        path="files",
        is_personal=False,
    ),
    "shared without validators": Resource((JSON, SHARED), is_personal=False),
    "shared chunks": Resource((BINARY, SHARED, *FILE), path="files", framing="chunks", is_personal=False),
    "private file": Resource((BINARY, "Cache-Control: private", *FILE), path="files"),
    "file without a lifetime": Resource((JSON, *FILE), path="files", framing="chunks"),
    "varies": Resource((JSON, SHARED, "Vary: Origin, Cookie")),
    "varies in two lines": Resource((JSON, SHARED, "Vary: Cookie", "Vary: Origin")),
    "varies by anything": Resource((JSON, SHARED, "Vary: Origin, *")),
    "begins early": Resource(framing="chunks", timing="during the upload"),
    "refuses early": Resource((JSON, "Connection: close"), status=413, timing="instead of the upload"),
}

# Requests and resources that were written for each other. Every sample has them, because chance would rarely pair them.
KEY_CASES = [
    ("json", "json"),
    ("json with a trailer", "trailer"),
    ("get", "events"),
    ("head", "json"),
    ("delete", "no content"),
    ("range", "shared json"),
    ("range", "private file"),
    ("range accepts gzip", "shared file"),
    ("refuses gzip", "gzip"),
    ("has this version", "shared json"),
    ("demands an old version", "shared file"),
    ("accepts gzip", "digest"),
    ("get", "varies in two lines"),
    ("get", "varies by anything"),
    ("upload", "begins early"),
    ("upload", "refuses early"),
    ("from a proxy", "hop-by-hop headers"),
    ("from a page", "unusual headers"),
    ("demands this version", "shared without validators"),
    ("demands this date", "shared without validators"),
]

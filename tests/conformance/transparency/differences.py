"""The only ways in which an open route may differ from plain nginx.

DIFFERENCES has the rows of the table in gateway/nginx/proxy/README.md. Each function edits the outcome of a call through
nginx, which then must be its outcome through the gateway.
"""

import dataclasses
import re
import string
import urllib.parse
from unittest.mock import ANY

from .message import Message

UNRESERVED = string.ascii_letters + string.digits + "-._~"
FORGED = {
    "forwarded",
    "proxy",
    "x-forwarded-port",
    "x-forwarded-prefix",
    "x-forwarded-scheme",
    "x-forwarded-server",
    "x-forwarded-ssl",
    "x-forwarded-uri",
    "x-forwarded-user",
    "x-original-host",
    "x-original-url",
    "x-rewrite-url",
    "x-jwt-assertion",
}
# nginx replaces or removes these too, but only in this spelling.
REPLACED = {"x-real-ip", "x-forwarded-for", "x-forwarded-host", "x-forwarded-proto", "x-request-id"}


@dataclasses.dataclass
class Outcome:
    """What the backend and the caller have received. `request` is None if the proxy has refused the call."""

    request: Message | None
    response: Message

    def refuse(self):
        self.request, self.response = None, Message({}, status=400)


def escapes_normalize(_, outcome):
    def respell(match):
        character = urllib.parse.unquote(match[0], "latin-1")
        if character in UNRESERVED:
            return character
        return match[0] if character == "/" else f"%{ord(character):02X}"

    path, mark, query = outcome.request.target.partition("?")
    outcome.request.target = re.sub(r"%..|[^\w\-.~!$&'()*+,;=:@/]", respell, path, flags=re.ASCII) + mark + query


def ambiguous_path_refuse(call, outcome):
    path = call.request.target.partition("?")[0]
    decoded = urllib.parse.unquote(path)
    segments = re.split(r"[/\\]", urllib.parse.unquote(decoded) if call.is_member else decoded)
    if path.startswith("//") or any(segment.partition(";")[0] in (".", "..") for segment in segments):
        outcome.refuse()


def method_override_check(call, outcome):
    if "," in call.request.get("x-http-method-override"):
        outcome.refuse()


def forged_headers_remove(_, outcome):
    outcome.request.remove(*FORGED)


def headers_add(call, outcome):
    default_port = "443" if call.scheme == "https" else "80"
    outcome.request.set("x-forwarded-port", call.request.get("host").partition(":")[2] or default_port)
    for message in outcome.request, outcome.response:
        message.set("x-request-id", call.request.get("x-request-id") or ANY)


def unusual_names_pass(call, outcome):
    for name, values in call.request.headers.items():
        if re.search("[_.]", name) and re.sub("[_.]", "-", name) not in FORGED | REPLACED:
            outcome.request.headers[name] = values


def hop_by_hop_remove(call, outcome):
    for sent, received in (call.request, outcome.request), (call.response, outcome.response):
        received.remove("trailer", *sent.get("connection").lower().split(", "))


def server_headers_pass(call, outcome):
    outcome.response.remove("server")
    for name in {"server", "x-accel-buffering"} & set(call.response.headers):
        outcome.response.headers[name] = call.response.headers[name]


def redirects_map(call, outcome):
    for name in "location", "link":
        if call.backend_url in call.response.get(name):
            outcome.response.set(name, call.response.get(name).replace(call.backend_url, ""))
    insecure = f"http://{call.request.get('host').partition(':')[0]}/"
    if call.scheme == "https" and call.response.get("location").startswith(insecure):
        outcome.response.set("location", call.response.get("location").replace(insecure, "/"))


def error_replace(call, outcome):
    # A shared gateway refuses a malformed path before it has chosen a member, and with it a format.
    content_type = ANY if call.is_member else ["application/problem+json"]
    headers = {"content-type": content_type, "content-length": ANY, "x-request-id": ANY}
    outcome.response = Message(headers, ANY, status=outcome.response.status)


# In the order in which they apply.
DIFFERENCES = {
    "Escapes": escapes_normalize,
    "Ambiguous paths": ambiguous_path_refuse,
    "Method override": method_override_check,
    "Forged headers": forged_headers_remove,
    "Added headers": headers_add,
    "Header names": unusual_names_pass,
    "Hop-by-hop headers": hop_by_hop_remove,
    "Server headers": server_headers_pass,
    "Redirects": redirects_map,
    "Errors": error_replace,
}


def outcome_parts(outcome):
    """Returns the parts of an outcome by their names, such as ("request", "target") or ("response", "etag")."""
    parts = {}
    for side in "request", "response":
        if message := getattr(outcome, side):
            parts |= {(side, name): getattr(message, name) for name in ("method", "target", "status", "body")}
            parts |= {(side, name): values for name, values in message.headers.items()}
    return parts


def parts_compare(x, y):
    """Returns the names of the parts that differ."""
    return {name for name in x.keys() | y.keys() if name not in x or name not in y or x[name] != y[name]}


def differences_apply(call, outcome, changed):
    """Edits the outcome, and adds the parts that each row has changed to the set changed[row]."""
    for row, edit in DIFFERENCES.items():
        if (outcome.request is None) == (edit is error_replace):
            before = outcome_parts(outcome)
            edit(call, outcome)
            changed[row] |= {name for _, name in parts_compare(before, outcome_parts(outcome))}

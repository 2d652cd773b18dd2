"""The only changes that the gateway may make. EXCEPTIONS has the rows of the table in docs/concepts/gateway.md, in the order that they apply.

Each function edits the request that the backend must receive, or the response that the caller must receive.
"""

import re
from unittest.mock import ANY

from .message import response_has_body

VALIDATES_RESPONSES = ("enforce-responses", "report-responses")
READS_RESPONSES = ("read-response", "rewrite-response")


def base_path_remove(call, request):
    request.target = "/" + request.target.removeprefix(call.api.base_path + call.api.settings["slash"])


def backend_path_apply(call, request):
    if call.api.has("backend-path"):
        request.target = re.sub(r"^/\w+/([^?]+)", r"/moved/\1/here", request.target)


def base_path_add(call, response):
    if response.get("location") and not call.api.has("no-redirects"):
        response.set("location", call.api.base_path + response.get("location"))
    if call.api.has("cookie-paths") and response.get("set-cookie"):
        response.headers["set-cookie"] = [
            line.replace("Path=/", f"Path={call.api.base_path}") for line in response.headers["set-cookie"]
        ]


def credentials_remove(call, request):
    if call.api.has("open") and not call.api.has("member"):
        return
    request.remove("authorization", "x-token")
    request.set("cookie", request.get("cookie").partition("; token=")[0])
    request.target = re.sub(r"[?&]token=.*", "", request.target)
    if call.api.has("forward-token"):
        request.set("authorization", f"Bearer {call.token}")


def proxy_headers_set(call, request):
    request.remove("x-real-ip")
    trusted = request.headers.get("x-forwarded-for", [])[-1:] if call.api.has("trusted-proxy") else []
    request.set("x-forwarded-for", ", ".join([*trusted, "127.0.0.1"]))
    request.set("x-forwarded-host", request.get("host"))
    if not (call.api.has("trusted-proxy") and request.get("x-forwarded-proto")):
        request.set("x-forwarded-proto", call.client.scheme)
    request.set("x-request-id", ANY)
    if not call.api.has("preserve-host"):
        request.set("host", call.backend.address)
    if call.api.has("tracing"):
        request.set("traceparent", ANY)


def server_headers_set(call, response):
    response.set("x-request-id", call.received[0].get("x-request-id") if call.received else ANY)
    response.set("date", ANY)
    response.remove("x-accel-expires")


def hop_headers_remove(_, message):
    message.remove(*message.get("connection").lower().split(", "))
    message.remove("connection", "keep-alive", "te", "expect", "transfer-encoding", "trailer")


def plain_response_demand(call, request):
    if call.api.has(*READS_RESPONSES, *VALIDATES_RESPONSES) or (
        call.api.has("llm-cost") and request.method not in ("GET", "HEAD")
    ):
        request.set("accept-encoding", "identity")
    if call.api.has(*READS_RESPONSES) or (call.api.has(*VALIDATES_RESPONSES) and call.resource.path == "data"):
        request.remove("range", "if-range")


def cache_apply(call, response):
    if call.received:
        return
    response.set("age", ANY)
    if response.status == 206:
        response.remove("accept-ranges")


def request_hooks_apply(call, request):
    if call.api.has("header-hooks"):
        request.set("x-hook", "ran")


def response_hooks_apply(call, response):
    if call.api.has("header-hooks"):
        response.set("x-hook", "ran")
    if call.api.has(*READS_RESPONSES) and call.request.method == "HEAD":
        response.remove("content-length")
    if (
        call.api.has("rewrite-response")
        and response_has_body(call.request, response)
        and response.get("content-type") != "text/event-stream"
    ):
        response.body += b" "
        response.set("content-length", str(len(response.body)))
        response.remove("etag", "last-modified", "content-digest")


def cors_apply(call, response):
    if not call.api.has("cors"):
        return
    response.add("vary", "Origin")
    response.remove("access-control-allow-origin")
    if call.request.get("origin"):
        response.set("access-control-allow-origin", call.request.get("origin"))
        response.set("access-control-allow-credentials", "true")
        response.add("access-control-expose-headers", "X-Request-ID")


def request_rules_apply(call, request):
    if call.api.has("from-request"):
        is_proxied = call.api.has("trusted-proxy") and call.request.get("x-forwarded-for")
        request.set("x-forwarded-for", call.request.get("x-forwarded-for") if is_proxied else "127.0.0.1")
        request.set("x-forwarded-prefix", call.api.base_path)
    if call.api.has("header-rules"):
        request.set("x-team", "shop")
        request.set("x-user", call.user)
        request.remove("x-debug")


def response_rules_apply(call, response):
    if call.api.has("header-rules"):
        response.set("x-team", "shop")
        response.remove("x-powered-by")


def service_headers_apply(call, request):
    if call.api.has("forward-auth"):
        if not call.api.has("no-sign-in"):
            request.set("x-signed-in", f"user={call.user}")
        request.remove("x-debug")


def service_cookies_add(call, response):
    if call.api.has("forward-auth") and not call.api.has("no-sign-in"):
        response.add("set-cookie", f"renewed={call.request.get('x-call')}; Path=/")


def affinity_cookie_add(call, response):
    if call.api.has("affinity-cookie") and call.received:
        response.add("set-cookie", ANY)
        if call.api.has("cors") and call.client.scheme == "https":
            response.add("set-cookie", ANY)  # the copy with Partitioned


def compression_apply(call, response):
    is_text = response.get("content-type") == "application/json" or response.status == 304
    if not call.api.has("compression") or not is_text or response.get("content-digest"):
        return
    if "Accept-Encoding" not in response.get("vary"):
        response.add("vary", "Accept-Encoding")
    accepts_gzip = "gzip" in call.request.get("accept-encoding") and call.client.version != "1.0"
    if accepts_gzip and response.status in (200, 404) and not response.get("content-encoding"):
        call.is_compressed = True
        response.set("content-encoding", "gzip")
        response.remove("content-length", "accept-ranges")
        if response.get("etag"):
            response.set("etag", f'W/{response.get("etag")[:-1]}-apim-gzip"')


# The manual's row: the change of the request, and the change of the response.
EXCEPTIONS = {
    "Base path": (base_path_remove, base_path_add),
    "Backend path": (backend_path_apply, None),
    "Credentials": (credentials_remove, None),
    "Proxy headers": (proxy_headers_set, server_headers_set),
    "Connection": (hop_headers_remove, hop_headers_remove),
    "Inspected responses": (plain_response_demand, None),
    "Response cache": (None, cache_apply),
    "Hooks": (request_hooks_apply, response_hooks_apply),
    "CORS": (None, cors_apply),
    "Header rules": (request_rules_apply, response_rules_apply),
    "Authorization service": (service_headers_apply, service_cookies_add),
    "Session affinity": (None, affinity_cookie_add),
    "Compression": (None, compression_apply),
}


def expected_messages(call):
    """Returns the request that the backend must receive, and the response that the caller must receive."""
    request = call.request.copy()
    for change, _ in EXCEPTIONS.values():
        if change:
            change(call, request)
    response = call.resource.respond(request)
    for _, change in EXCEPTIONS.values():
        if change:
            change(call, response)
    if not response_has_body(request, response):
        response.body = b""
    return request, response


def expected_refusal(call):
    """Returns the status with which a guard of the API refuses the call, or None."""
    if call.api.has("read-request", "rewrite-request") and call.request.get("content-encoding"):
        return 415
    if call.api.has("token-in-cookie") and call.request.get("origin") and not call.api.has("cors"):
        return None if call.api.has("member") else 401  # with identifyCallers, the call passes as a guest
    return None

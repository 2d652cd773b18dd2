"""Forward authentication by the real oauth2-proxy, with a sign-in at a small OpenID provider."""

import contextlib
import http.cookiejar
import http.server
import json
import os
import re
import subprocess
import threading
import time
import urllib.parse
import urllib.request

import pytest
import yaml

from support.calls import OPEN, call
from support.traffic import ANY, seen, serve, url
from support.world import HERE, PATIENCE, free_port, is_listening, running, wait

OAUTH2_PROXY = HERE.parent.parent / "build/tools/oauth2-proxy/bin/oauth2-proxy"
MANUAL = HERE.parent.parent / "docs/reference/forward-authentication.md"


class ProviderHandler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        """The authorization endpoint, which signs everybody in as Ann."""
        query = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(self.path).query))
        self.send_response(302)
        self.send_header(
            "Location", query["redirect_uri"] + "?" + urllib.parse.urlencode({"code": "c", "state": query["state"]})
        )
        self.end_headers()

    def do_POST(self):
        """The token endpoint."""
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(
            json.dumps(
                {
                    "token_type": "Bearer",
                    "access_token": "a",
                    "refresh_token": "r",
                    "expires_in": 3600,
                    "id_token": self.server.id_token,
                }
            ).encode()
        )

    def log_message(self, *_):
        pass


class Provider(http.server.ThreadingHTTPServer):
    def __init__(self, tokens):
        super().__init__(("127.0.0.1", 0), ProviderHandler)
        self.url = url(self.server_address[1])
        self.id_token = tokens.sign(
            {
                "iss": self.url,
                "aud": "board",
                "exp": int(time.time()) + 3600,
                "sub": "ann",
                "email": "ann@shop.test",
                "groups": ["staff"],
            }
        )
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def stop(self):
        self.shutdown()
        self.server_close()


def manual_block(language, proxy):
    """Returns the manual's first block in that language, with local addresses."""
    text = re.search(f"```{language}\n(.*?)```", MANUAL.read_text(), re.S)[1]
    text = re.sub(r"http://oauth2-proxy:4180|https://login\.example\.com", proxy, text)
    return text.replace("whitelist-domain=.example.com", "whitelist-domain=127.0.0.1:*").replace(
        ".example.com", "127.0.0.1"
    )


@contextlib.contextmanager
def oauth2_proxy(world, provider, *flags):
    """Runs oauth2-proxy with the manual's flags and these, and yields its URL."""
    port, key = free_port(), world.folder / "provider.pem"
    key.write_text(world.tokens.pem)
    options = {
        "http-address": f"127.0.0.1:{port}",
        "provider": "oidc",
        "skip-oidc-discovery": "true",
        "oidc-issuer-url": provider.url,
        "oidc-public-key-file": key,
        "login-url": provider.url,
        "redeem-url": provider.url,
        "client-id": "board",
        "client-secret": "test",
        "email-domain": "*",
        "cookie-secret": os.urandom(16).hex(),
        "cookie-secure": "false",
    }
    command = [
        OAUTH2_PROXY,
        *(f"--{name}={value}" for name, value in options.items()),
        *manual_block("text", url(port)).split(),
        *flags,
    ]
    with (
        (world.folder / "oauth2-proxy.log").open("w") as log,
        subprocess.Popen(command, stdout=log, stderr=log) as process,
    ):
        try:
            wait("oauth2-proxy", lambda: process.poll() is not None or is_listening(port))
            yield url(port)
        finally:
            process.kill()


def browse(cookies, address):
    """Follows redirects with these cookies, as a browser does."""
    browser = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor(cookies))
    with browser.open(address, timeout=PATIENCE) as response:
        response.body = response.read()
    return response


@pytest.mark.story
def a_browser_signs_in_through_the_real_oauth2_proxy(world, _):
    def api(path, **more):
        setting = {
            "url": proxy + path,
            "protocol": "forward",
            "timeoutMs": 60000,
            "headers": ["Cookie", "Authorization"],
            "responseHeaders": ["X-Auth-Request-User", "Authorization"],
        } | more
        return f"x-apim-authorization: {json.dumps(setting)}\n" + OPEN + ANY

    flags = [
        "--cookie-refresh=1s",
        "--upstream=static://202",
        "--skip-provider-button",
        "--skip-jwt-bearer-tokens",
        "--set-authorization-header",
    ]
    with running(Provider(world.tokens)) as provider, oauth2_proxy(world, provider, *flags) as proxy:
        # /a is set up as for ingress-nginx. With /traefik, oauth2-proxy itself redirects.
        gateway = serve(
            world,
            api("/oauth2/auth", signInUrl=proxy + "/oauth2/start"),
            {"traefik": api("/"), "admin": api("/oauth2/auth?allowed_groups=admin")},
        )
        ann = {("x-auth-request-user", "ann"), ("authorization", "Bearer " + provider.id_token)}
        assert call(gateway, "/a/x", {"X-Auth-Request-User": "ann", "Cookie": "_oauth2_proxy=wrong"}).status == 302
        for name in ("traefik", "a"):
            cookies, page = http.cookiejar.CookieJar(), f"{url(gateway.http)}/{name}/tasks?a=1&b=%26"
            response = browse(cookies, page)
            assert response.url == page and ann <= set(seen(response))
        wait("a renewed cookie", lambda: "_oauth2_proxy=" in browse(cookies, page).getheader("Set-Cookie", ""))
        session = {"Cookie": "; ".join(f"{cookie.name}={cookie.value}" for cookie in cookies)}
        assert ann <= set(seen(call(gateway, "/a/x", session | {"X-Auth-Request-User": "root"}, "POST", "body")))
        assert ann <= set(seen(call(gateway, "/a/x", {"Authorization": "Bearer " + provider.id_token})))
        assert (call(gateway, "/admin/x").status, call(gateway, "/admin/x", session).status) == (401, 403)
    assert call(gateway, "/a/x", session).status == 403
    return gateway


@pytest.mark.story
def the_recipe_of_the_manual_works_with_the_real_oauth2_proxy(world, _):
    with running(Provider(world.tokens)) as provider, oauth2_proxy(world, provider) as proxy:
        spec = yaml.safe_load(manual_block("yaml", proxy))["spec"]
        del spec["definition"]
        spec["authorization"]["timeoutMs"] = 60000
        paths = "paths: {/tasks: {get: {}, post: {}}, /health: {get: {}}}\n"
        gateway = serve(world, paths, api=spec)
        assert "x-auth-request-user" not in dict(seen(call(gateway, "/a/health", {"X-Auth-Request-User": "root"})))
        assert call(gateway, "/a/tasks", {"Content-Type": "application/json"}, "POST", "{}").status == 401
        cookies, page = http.cookiejar.CookieJar(), f"{url(gateway.http)}/a/tasks?a=1&b=%26"
        response = browse(cookies, page)
        assert response.url == page and ("x-auth-request-user", "ann") in seen(response)
        session = {"Cookie": "; ".join(f"{cookie.name}={cookie.value}" for cookie in cookies)}
        assert call(gateway, "/a/tasks", session | {"Origin": url(gateway.http)}, "POST", "a=1").status == 200
        assert call(gateway, "/a/tasks", session | {"Origin": "https://other.test"}, "POST", "a=1").status == 401
        gateway.stop()

        company = spec.pop("authorization")
        staff, hr = (
            f"x-apim-authorization: {json.dumps(company | {'url': company['url'] + '?allowed_groups=' + group})}\n"
            + paths
            for group in ("staff", "hr")
        )
        gateway = serve(
            world,
            staff,
            {"hr": hr},
            api=spec | {"apiPolicies": [{"name": "p", "overrides": {"authorization": company}}]},
        )
        assert (call(gateway, "/a/tasks", session).status, call(gateway, "/hr/tasks", session).status) == (200, 403)
    return gateway

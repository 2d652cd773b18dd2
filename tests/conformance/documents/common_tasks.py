"""Adds the tasks of docs/how-to/common-tasks.md to one running API, and repeats all earlier calls after each."""

import gzip
import hashlib
import json
import re
import subprocess
from pathlib import Path

import pytest
import yaml

from support import algorithms
from support.backend import Backend
from support.calls import call
from support.jwks import Issuer, token
from support.laptop import printed, save, without_cluster
from support.world import basic, proc_read, running, wait

PAGE = Path("docs/how-to/common-tasks.md")
SAY = "/files/special/say"  # the backend responds as the query says
KEY = "a-key-of-the-billing-job-0123456789"
DOCUMENT = {
    "openapi": "3.0.3",
    "info": {"title": "Shop", "version": "1"},
    "paths": {
        "/status": {"get": {}},
        "/orders": {
            "get": {"parameters": [{"name": "page", "in": "query", "schema": {"type": "integer"}}]},
            "post": {},
            "delete": {"operationId": "delete_order"},
        },
        "/export": {"get": {"operationId": "export_orders"}},
        "/hook": {"post": {"operationId": "payment_hook"}},
        "/photos": {"post": {"operationId": "upload_photo"}},
        "/refunds": {"post": {"operationId": "create_refund"}},
        "/admin": {"get": {"tags": ["admin"]}},
        "/debug": {"get": {"tags": ["internal"]}},
        "/stock": {"get": {"tags": ["stock"]}},
        "/customers/{id}/orders": {"get": {}},
        "/invoices": {"get": {"tags": ["invoices"]}, "post": {"tags": ["invoices"]}},
        "/invoices/search": {"get": {"tags": ["invoices"], "operationId": "search_invoices"}},
        "/files/special/websocket": {"get": {"operationId": "order_events"}},
        SAY: {"get": {}},
    },
}


def merged(old, new):
    if not isinstance(old, dict):
        return new
    return old | {
        key: old.get(key, []) + value if key in ("operations", "routes") else merged(old.get(key), value)
        for key, value in new.items()
    }


class Shop:
    """The API of the page, with its services on loopback."""

    def __init__(self, world):
        self.world, self.gateway, self.n_edits, self.user = world, without_cluster(world), 0, {}
        self.request_ids = []
        self.folder = world.folder / "common-tasks"
        self.folder.mkdir()
        (self.folder / "shop-openapi.json").write_text(json.dumps(DOCUMENT))
        self.orders, self.canary, self.invoices, self.auth, self.help = (Backend() for _ in range(5))
        self.stock = Backend(world.folder / "untrusted.crt", world.folder / "untrusted.key")
        self.issuer = Issuer()
        self.issuer_url = f"http://127.0.0.1:{self.issuer.port}"
        self.issuer.configuration = {"issuer": self.issuer_url, "jwks_uri": self.issuer_url + "/certs"}
        self.issuer.keys = [algorithms.jwk(world.tokens.kinds["P-256"], "P-256", kid="k")]
        self.manager, self.greedy, self.customer = (
            self.bearer("ann", roles=["manager"]),
            self.bearer("bob"),
            self.bearer("customer-42"),
        )
        secrets = {
            "partner-login": {"username": "partner", "password": "secret"},
            "company-ca": {"ca.crt": (world.folder / "untrusted.crt").read_text()},
        }
        self.objects = {
            name: {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "stringData": entries}
            for name, entries in secrets.items()
        }

    def stop(self):
        for server in self.orders, self.canary, self.invoices, self.auth, self.help, self.stock, self.issuer:
            server.stop()

    def bearer(self, name, **claims):
        return {
            "Authorization": "Bearer "
            + token(self.world, "P-256", "ES256", "k", iss=self.issuer_url, aud="shop", sub=name, **claims)
        }

    def localize(self, text):
        services = {
            "orders-svc:8000": self.orders,
            "orders-next:8000": self.canary,
            "invoices-svc:8000": self.invoices,
            "auth-svc:4180": self.auth,
            "help-svc:8000": self.help,
        }
        replacements = {host: f"127.0.0.1:{server.port}" for host, server in services.items()} | {
            "stock-svc:8443": f"tls.test:{self.stock.port}",
            "https://login.example/realms/shop": self.issuer_url,
            "10.0.0.0/8": "127.10.0.0/16",
            "203.0.113.0/24": "127.203.0.0/16",
            "HASH_OF_THE_KEY": hashlib.sha256(KEY.encode()).hexdigest(),
        }
        for theirs, ours in replacements.items():
            text = text.replace(theirs, ours)
        return text

    def add(self, section):
        """Merges the section's YAML into the objects. Returns whether it has any."""
        blocks = re.findall(r"```yaml\n(.*?)```", self.localize(section), re.S)
        for part in yaml.safe_load_all("---\n".join(blocks)):
            if "kind" in part:
                self.objects[part["metadata"]["name"]] = part
            else:
                self.objects["shop"] = merged(self.objects["shop"], part)
        return bool(blocks)

    def apply(self):
        save(self.folder / "shop.yaml", yaml.safe_dump_all(self.objects.values()))
        subprocess.run(
            [self.world.build / "bin/toolkit", "check", "--strict", self.folder], check=True, stdout=subprocess.DEVNULL
        )
        gateway = self.gateway
        if not gateway.process:
            gateway.environment["GATEWAY_WORKERS"] = "1"
            with open(gateway.err_path, "ab") as err, open(gateway.log_path, "ab") as log:
                gateway.process = subprocess.Popen(
                    [gateway.binary, self.folder, "--watch"], env=gateway.environment, stdout=log, stderr=err
                )
        self.n_edits += 1
        printed(gateway, "gateway: serving", self.n_edits)
        pid = gateway.process.pid
        # Some edits start a new process, which shares the sockets with the old one for a moment.
        wait("a single gateway", lambda: len(proc_read(pid, f"task/{pid}/children").split()) == 1)
        wait("the gateway's health", gateway.is_healthy)
        self.user = self.bearer(f"user-{self.n_edits}")  # a new user has a new allowance

    def call(self, path, headers=None, caller=None, **options):
        return call(
            self.gateway, "/shop" + path, (self.user if caller is None else caller) | (headers or {}), **options
        )

    def status(self, *arguments, **options):
        return self.call(*arguments, **options).status

    def seen(self, *arguments, **options):
        """Returns what the backend has received."""
        response = self.call(*arguments, **options)
        assert response.status == 200, response.body
        seen = json.loads(response.body)
        return seen | {"headers": {name.lower(): value for name, value in seen["headers"]}}


class Tasks(Shop):
    """Each method has the name of a heading, and makes the calls that prove that task."""

    def require_a_jwt_from_an_openid_connect_provider(self):
        assert (self.status("/orders"), self.status("/orders", caller={})) == (200, 401)

    def accept_api_keys(self):
        assert [self.status("/orders", caller={"api_key": key}) for key in (KEY, KEY + "x")] == [200, 401]

    def make_an_endpoint_public(self):
        assert self.status("/status", caller={}) == 200

    def require_a_role(self):
        assert [self.status("/orders", method="DELETE", caller=caller) for caller in (self.manager, self.user)] == [
            200,
            403,
        ]

    def use_basic_auth_for_one_webhook(self):
        partner = {"Authorization": basic("partner", "secret")}
        assert [self.status("/hook", method="POST", caller=caller) for caller in (partner, self.user)] == [200, 401]
        assert self.status("/orders", caller=partner) == 401

    def restrict_admin_endpoints_to_an_ip_allowlist(self):
        assert (self.status("/admin", source="127.10.0.1"), self.status("/admin")) == (200, 403)

    def block_an_ip_range(self):
        assert self.status("/orders", source="127.203.0.1") == 403

    def hide_internal_endpoints(self):
        assert self.status("/debug") == 404

    def ask_an_external_auth_service(self):
        self.auth.told = [403]
        assert (self.status("/status", caller={}), self.status("/orders")) == (200, 403)

    # A window may end between two calls, so only twice its limit is certain to be too much.

    def rate_limit_each_user(self):
        assert any(self.status("/orders", caller=self.greedy) == 429 for _ in range(401))

    def set_a_stricter_rate_limit_for_one_endpoint(self):
        assert any(self.status("/export") == 429 for _ in range(5))

    def raise_one_customers_limit(self):
        assert {self.status("/export", caller=self.customer) for _ in range(5)} == {200}

    def limit_the_body_size_and_allow_large_uploads(self):
        assert self.status("/orders", {"Content-Length": "70000"}, method="POST") == 413
        assert self.seen("/photos", method="POST", body="x" * 70000)["body"] == 70000

    def validate_requests(self):
        assert (self.status("/orders?page=2"), self.status("/orders?page=two")) == (200, 400)

    def pass_jwt_claims_to_the_backend_as_headers(self):
        assert self.seen("/orders", {"X-User": "forged"}, self.manager)["headers"]["x-user"] == "ann"

    def add_hsts_and_other_security_headers(self):
        for caller in self.user, {}:
            headers = self.call(SAY + "?h=X-Powered-By:PHP", caller=caller).headers
            assert (headers["Strict-Transport-Security"], headers["X-Powered-By"]) == ("max-age=31536000", None)

    def enable_cors_for_a_browser_app(self):
        origin = {"Origin": "https://shop.example"}
        preflight = self.call(
            "/orders", origin | {"Access-Control-Request-Method": "GET"}, {}, method="OPTIONS"
        ).headers
        assert (preflight["Access-Control-Allow-Origin"], preflight["Access-Control-Max-Age"]) == (
            "https://shop.example",
            "600",
        )
        assert "x-total-count" in self.call("/orders", origin).getheader("Access-Control-Expose-Headers").lower()

    def find_a_failed_call_by_its_request_id(self):
        request_id = self.call(SAY + "?status=500").headers["X-Request-ID"]
        assert request_id
        self.request_ids.append(request_id)

    def compress_responses_with_gzip(self):
        assert gzip.decompress(self.call(SAY + "?body={k}", {"Accept-Encoding": "gzip"}).body) == b"k" * 1000

    def return_custom_error_responses(self):
        assert set(json.loads(self.call("/orders", caller={}).body)["error"]) == {"message", "status"}

    def turn_on_response_caching(self):
        path = SAY + "?body={n}&h=Cache-Control:public,max-age=600"
        assert self.status(path) == 200
        n_requests = self.orders.requests + self.canary.requests
        assert (self.status(path), self.status(path, caller={})) == (200, 401)
        assert self.orders.requests + self.canary.requests == n_requests

    def answer_503_during_maintenance(self):
        response = self.call("/refunds", method="POST")
        assert (response.status, response.headers["Retry-After"], response.body) == (503, "600", b"Refunds are paused.")

    def redirect_an_old_path(self):
        response = self.call("/purchases")
        assert (response.status, response.headers["Location"]) == (308, "/shop/orders")

    def rewrite_a_path(self):
        assert self.seen("/customers/7/orders")["target"] == "/orders/by-customer/7"

    def accept_double_slashes_in_paths(self):
        assert (self.seen("//orders")["target"], self.status("//admin")) == ("/orders", 403)

    def route_some_paths_to_a_second_service(self):
        assert self.seen("/invoices")["port"] == self.invoices.port != self.seen("/orders")["port"]

    def forward_a_prefix_that_the_document_lacks(self):
        seen = self.seen("/help/returns", caller={})
        assert (seen["port"], seen["target"]) == (self.help.port, "/returns")

    def send_an_api_key_or_token_to_a_backend(self):
        assert [self.seen(path)["headers"].get("x-service-key") for path in ("/invoices", "/orders")] == [
            "THE_BACKENDS_KEY",
            None,
        ]

    def call_an_https_backend_with_a_private_ca(self):
        assert self.seen("/stock")["port"] == self.stock.port

    def split_traffic_for_a_canary_release(self):
        assert [self.seen("/orders")["port"] for _ in range(20)].count(self.canary.port) == 2
        assert self.seen("/orders", {"X-Canary": "1"})["port"] == self.canary.port

    def keep_a_caller_on_one_backend_with_sticky_sessions(self):
        cookie = self.call("/orders").headers["Set-Cookie"].split(";")[0]
        assert len({self.seen("/orders", {"Cookie": cookie})["port"] for _ in range(20)}) == 1

    def keep_websockets_and_server_sent_events_open(self):
        assert (
            self.status(
                "/files/special/websocket",
                {"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Key": "a2V5"},
            )
            == 101
        )

    def retry_on_502_and_503(self):
        self.invoices.told = [503, 502, 503]
        assert (self.status("/invoices", method="POST"), self.status("/invoices")) == (503, 200)

    def set_timeouts(self):
        self.invoices.told = ["nothing"]
        assert self.status("/invoices/search") == 504

    def add_a_circuit_breaker(self):
        self.invoices.always = 500
        assert any(self.status("/invoices") == 503 for _ in range(50))
        assert self.status("/orders") == 200


@pytest.mark.story
def the_common_tasks_work_together_on_one_api(world, _):
    introduction, *sections = PAGE.read_text().split("\n### ")
    names = [re.sub(r"\W+", "_", section.partition("\n")[0].lower().replace("'", "")) for section in sections]
    assert names == [name for name in vars(Tasks) if not name.startswith("_")]
    with running(Tasks(world)) as shop:
        shop.add(introduction)
        for n_done, section in enumerate(sections, 1):
            if shop.add(section):
                shop.apply()
            for name in names[:n_done]:
                try:
                    getattr(shop, name)()
                except AssertionError as error:
                    raise AssertionError(f"{name} fails after adding {names[n_done - 1]}") from error
        wait(
            "each request ID in the log",
            lambda: set(shop.request_ids) <= {line["request_id"] for line in shop.gateway.log()},
        )

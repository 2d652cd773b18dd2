"""A visitor reads the reference and the company's pages. visitor.sh runs it."""

import http.server
import json
import os
import pathlib
import shlex
import socket
import ssl
import subprocess
import threading

import yaml
from devportal import ADDRESS, PORTAL, Person, assert_no_errors, curl, run
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys

MAX_CATALOGUE_BYTES = 300_000
TLS_HANDSHAKE = b"\x16"
OWN = "document.title='owned'"
HOSTILE = (
    f'Hostile <script>{OWN}</script> <img src="/devportal/raw.png" onerror="{OWN}"> <form><input type="password"></form>\n\n'
    f"[script](javascript:{OWN}) [data](data:text/html,x) [out](/auth/logout) [other](//other.example) ![pixel](https://other.example/p.png)"
)
# What markup, a link or an image of HOSTILE would have left.
TRACES = """return [...document.querySelectorAll('body script, main img, main input[type=password], main a, footer a')]
    .filter(e => !e.matches('a[href^="/devportal/"], a[href^="/api/"], a[href^="https://"]')).map(e => e.outerHTML)"""
ACCEPT = " \\\n  -H 'Accept: application/json, */*'"


def create(kind: str, name: str, **members: object) -> None:
    version, namespace = ("v1", "wso2") if kind == "ConfigMap" else ("wso2.com/v1alpha1", "default")
    manifest = {"apiVersion": version, "kind": kind, "metadata": {"name": name, "namespace": namespace}, **members}
    subprocess.run(["kubectl", "create", "-f", "-"], input=json.dumps(manifest), text=True, check=True)


def publish(person: Person, name: str, document: dict, **spec: object) -> None:
    info = document["info"]
    create(
        "PortalAPI",
        name,
        spec={
            "title": info["title"],
            "version": info["version"],
            "description": info["description"],
            "context": f"/{name}",
            "visibility": "public",
            "api": name,
            "document": json.dumps(document),
            **spec,
        },
    )
    person.wait(f"{name} is listed", lambda _: f'"/{name}"' in curl(f"{PORTAL}/api/portal/v1/apis"))


def visit(person: Person, title: str, paths: dict | None = None, **spec: object) -> None:
    publish(
        person,
        title.lower(),
        {"openapi": "3.1.0", "info": {"title": title, "version": "v1", "description": ""}, "paths": paths or {}},
        **spec,
    )
    person.go("/devportal/")
    person.click(title, "h2/a")


def texts(person: Person, css: str) -> list[str]:
    return list(
        person.driver.execute_script(
            "return [...document.querySelectorAll(arguments[0])].filter(e => e.checkVisibility()).map(e => e.textContent)",
            css,
        )
    )


def assert_inert(person: Person) -> None:
    person.see("Hostile <script>")
    assert not person.driver.execute_script(TRACES), person.driver.execute_script(TRACES)
    assert person.driver.title != "owned"


def read_catalogue(person: Person) -> None:
    person.go("/devportal/")
    person.see("Travel", "li")
    size = person.driver.execute_script(
        "return performance.getEntries().reduce((n, entry) => n + (entry.transferSize ?? 0), 0)"
    )
    assert 10_000 < size <= MAX_CATALOGUE_BYTES, size
    assert person.see("Travel", "li").text.split("\n") == ["F", "Ferry", "Travel", "Book a crossing.", "v2", "v1"]
    person.click("Ferry", "h2/a")


def read_overview(person: Person) -> None:
    for text, kind in (
        ("crossing", "strong"),
        ("price list", "a"),
        ("Fares", "nav//a"),
        ("Harbour office", "dd"),
        ("Apache 2.0", "dd"),
        ("expires after an hour", "p"),
    ):
        person.see(text, kind)
    assert "Namespace" not in person.text()
    assert texts(person, ".sidebar summary") == ["Trips", "Bookings", "internal", "Webhooks", "Schemas"]
    person.write(".sidebar input", "photo put")
    assert texts(person, ".sidebar details a") == ["Replace the photoPUT"]
    person.write(".sidebar input", Keys.BACKSPACE * 9)
    person.open("A ferry has left")
    person.see("sends this request to your server")


def read_operation(person: Person) -> None:
    person.open("Create a booking")
    assert person.driver.current_url.endswith("/operations/createBooking")
    person.driver.refresh()
    person.see("passport", "em")
    fields = texts(person, ".text > div > .schema .field")
    assert fields[0].split() == ["passenger_name", "string", "required"] and not any(
        "uuid" in field for field in fields
    ), fields
    for text in ("≤ 9", "nok", "recursive", "Card or Bank", "cvc"):
        person.see(text, "div[@class='text']/div[not(@class)]")
    person.click("Bank", "button")
    person.see("iban", "strong")
    person.driver.find_element(By.CSS_SELECTOR, ".text > .media button").click()
    person.see("berth", "strong")
    person.click("By bank", "option")
    person.see("DE02", "pre")
    person.click("409", "button")
    person.see("full", "pre")
    person.click("Sold out", "summary")
    person.click("Headers", "summary")
    person.see("Retry-After", "strong")
    person.picture("reference")
    person.click("Booking", "div[@class='text']/div[@class='media']//a")
    person.see("read-only")
    assert person.driver.current_url.endswith("/schemas/Booking")


def search_by_keyboard(person: Person) -> None:
    person.write("body", Keys.CONTROL + "k")
    person.write("dialog input", "list trips")
    person.see("1 operation in 1 API")
    person.check("search")
    person.write("dialog input", Keys.ENTER)
    person.see("List trips", "h1")


def read_hostile_document(person: Person) -> None:
    schema = {
        "description": HOSTILE,
        "properties": {
            HOSTILE: {"description": HOSTILE, "enum": [HOSTILE]},
            "loop": {"$ref": "#/components/schemas/Loop"},
        },
    }
    media = {
        "description": HOSTILE,
        "content": {
            "application/json": {"schema": schema, "examples": {HOSTILE: {"description": HOSTILE, "value": HOSTILE}}}
        },
    }
    script = {"name": "Hostile", "url": f"javascript:{OWN}"}
    operation = {
        "summary": "Attack",
        "description": HOSTILE,
        "externalDocs": script,
        "tags": [HOSTILE, 7],
        "requestBody": media,
        "parameters": [None, {"name": HOSTILE, "in": "query", "description": HOSTILE}],
        "responses": {"200": media, "400": None},
    }
    publish(
        person,
        "hostile",
        {
            "openapi": "3.1.0",
            "paths": {"/a": {"post": operation}, "/b": None},
            "info": {
                "title": "<img src=x>",
                "version": "1",
                "description": HOSTILE,
                "contact": script,
                "license": script,
                "termsOfService": script["url"],
            },
            "components": {"schemas": {"Loop": {"allOf": [{"$ref": "#/components/schemas/Loop"}]}}},
        },
    )
    person.click("APIs", "nav/a")
    assert_inert(person)
    person.click("<img src=x>", "a")
    person.see("Licence")
    assert_inert(person)
    person.open("Attack")
    person.see("loop", "strong")
    assert_inert(person)


def read_tools(person: Person) -> None:
    operations = [
        {"method": "GET", "path": "/boats", "summary": HOSTILE[:60], "tool": "list_boats", "open": True},
        {"method": "PUT", "path": "/boats"},
    ]
    publish(
        person,
        "boats",
        {"openapi": "3.0.0", "info": {"title": "Boats", "version": "v1", "description": ""}, "paths": {}},
        operations=operations,
    )
    person.go("/devportal/")
    person.click("Boats", "h2/a")
    person.see("Tools for AI agents", "h2")
    assert texts(person, "table[aria-label=Tools] tbody code") == ["list_boats"]
    assert_inert(person)
    script = """const [api, done] = arguments
        import('/devportal/reference/agents.js').then(({agentsView}) => {
            const view = agentsView({api, outline: {operations: []}})
            done([...view.querySelectorAll('.tabs button')].map(tab => tab.click() ?? view.querySelector('pre').textContent))})"""
    keyed = {"method": "GET", "path": "/", "tool": "t", "apiKey": {"in": "header", "name": "it's"}}
    api = {"title": "$(Boats)", "address": "https://a.test/b", "mcpPath": "/mcp", "operations": [keyed]}
    command, code, cursor = person.driver.execute_async_script(script, api)
    assert shlex.split(command)[5:] == ["boats", "https://a.test/b/mcp", "--header", "it's: YOUR_API_KEY"], command
    server = {"url": "https://a.test/b/mcp", "headers": {"it's": "YOUR_API_KEY"}}
    assert (json.loads(code), json.loads(cursor)) == (
        {"servers": {"boats": server | {"type": "http"}}},
        {"mcpServers": {"boats": server}},
    )


def read_limits(person: Person) -> None:
    limit = {"count": 10, "seconds": 60}
    scopes = {
        "all callers": {},
        "each client address": {"per": "address"},
        "each value of header x-team": {"per": "header", "perName": "x-team"},
    }
    operations = [
        {"method": "GET", "path": f"/{n}", "summary": f"Pier {n}", "open": True, "limit": limit | per}
        for n, per in enumerate(scopes.values())
    ]
    visit(person, "Piers", operations=operations, limit=limit | {"per": "claim", "perName": "sub"})
    person.see("10 calls per minute for each caller", "dd")
    for n, scope in enumerate(scopes):
        person.open(f"Pier {n}")
        person.see(f"10 calls per minute for {scope}, counted for this operation", "dd")


def read_other_issuer(person: Person) -> None:
    operation = {
        "method": "GET",
        "path": "/crew",
        "summary": "List the crew",
        "security": ["jwt"],
        "issuers": ["https://id.example"],
    }
    visit(
        person,
        "Crew",
        operations=[operation],
        security=["jwt"],
        plans=[{"name": "starter", "limit": {"count": 5, "seconds": 60}}],
    )
    person.open("List the crew")
    person.see(
        "cannot get a key or choose a plan here. Tokens come from https://id.example.",
        "section[@aria-label='Your access']",
    )


def read_api_for_consumers(person: Person) -> None:
    key = {"name": "api_key", "in": "header", "consumersOnly": True}
    visit(
        person,
        "Jobs",
        operations=[{"method": "GET", "path": "/jobs", "summary": "List jobs", "security": ["apiKey"], "apiKey": key}],
        security=["apiKey"],
    )
    person.open("Authentication")
    person.see("Ask the publisher for an API key.", "section[@aria-label='Your access']")
    assert "Get a key" not in person.text()


def read_api_with_only_routes(person: Person) -> None:
    route = {"path": "/api/*", "route": True, "security": ["apiKey"], "apiKey": {"name": "key", "in": "query"}}
    visit(person, "Proxy", operations=[route | {"method": method} for method in ("POST", "GET")], security=["apiKey"])
    person.see("/proxy/api/*", "table[@aria-label='Routes']")
    person.click("Try it", "button")
    person.write("input[name=path]", "a b/%2F{é}#?x=1")
    url = "https://GATEWAY/proxy/api/a%20b/%2F%7B%C3%A9%7D%23?x=1&key="
    person.see(f"GET {url}", ADDRESS)
    assert person.copy(ADDRESS) == f"# Replace GATEWAY first.\ncurl -k '{url}'\"$API_KEY\"{ACCEPT}"
    person.open("Authentication")
    person.see("the query parameter key", "p")
    assert person.copy("section[@aria-label='With an API key']").endswith(
        f"curl -k 'https://GATEWAY/proxy/api/*?key='\"$API_KEY\"{ACCEPT}"
    )
    person.click("APIs", "nav/a")
    assert person.see("1 route", "li").text.split() == ["P", "Proxy", "1", "route", "ROUTE", "/api/*", "v1"]
    person.picture("card-of-routes")


def first_call_changes_nothing(person: Person) -> None:
    guarded = {"security": ["apiKey", "jwt"], "apiKey": {"name": "X-Key", "in": "header"}}
    writes = [guarded | {"method": method, "path": "/posts"} for method in ("DELETE", "POST")]
    visit(
        person,
        "Blog",
        operations=[*writes, {"method": "GET", "path": "/posts", "open": True}],
        security=guarded["security"],
    )
    person.open("Authentication")
    person.see("Send the key in the header X-Key.", "div[@class='examples']/p")
    advice = person.see("Authorization: Bearer $TOKEN", "div[@class='examples']/p")
    reference = advice.find_element(By.TAG_NAME, "a").get_attribute("href")
    assert person.driver.current_url == f"{reference}/authentication"
    assert not any("/posts" in command for command in texts(person, "pre")), texts(person, "pre")
    person.picture("no-first-call")
    visit(
        person,
        "Files",
        operations=[*writes, guarded | {"method": "HEAD", "path": "/files/{name}"}],
        security=guarded["security"],
    )
    person.open("Authentication")
    assert "curl -k -I 'https://GATEWAY/files/files/{name}'" in person.copy("section[@aria-label='With an API key']")


def read_large_integers(person: Person) -> None:
    large, odd = 1234567890123456789, 2**53 + 1
    properties = {
        "id": {"type": "integer", "example": odd},
        "count": {"type": "integer", "maximum": 2**63 - 1},
        "next": {"type": "integer", "exclusiveMinimum": large},
        "kind": {"enum": [-large]},
    }
    parameters = [
        {"name": "id", "in": "path", "schema": {"type": "integer"}, "example": large},
        {"name": "range", "in": "query", "required": True, "schema": {"type": "object"}, "example": {"from": odd}},
    ]
    body = {"content": {"application/json": {"schema": {"properties": properties}}}}
    paths = {"/entries/{id}": {"put": {"summary": "Replace an entry", "parameters": parameters, "requestBody": body}}}
    visit(person, "Ledger", paths)
    downloaded = json.loads(curl(person.see("OpenAPI document", "a").get_attribute("href")))
    assert downloaded["paths"]["/entries/{id}"]["put"]["parameters"] == parameters, downloaded
    person.open("Replace an entry")
    person.see(f"≤ {2**63 - 1}", "span")
    for language in ("Python", "JavaScript", "Go", "curl"):
        person.click(language, "button")
        sample = person.copy("section[@aria-label='Request sample']/header")
        assert (sample.count(str(large)), sample.count(str(odd))) == (2, 2), sample
    person.click("Try it", "button")
    words = shlex.split(person.copy(ADDRESS))
    assert f"https://GATEWAY/ledger/entries/{large}?from={odd}" in words, words
    assert json.loads(words[-1]) == {"id": odd, "count": 1, "next": large + 1, "kind": -large}, words
    person.close_dialogs()


def call_from_a_refused_address(person: Person) -> None:
    visit(
        person,
        "Docks",
        operations=[{"method": "GET", "path": "/docks", "summary": "List docks", "open": True, "security": []}],
    )
    person.see("List docks", "a")
    refusal = {"status": 403, "ms": 1, "headers": [], "body": json.dumps({"fault": {"code": 900805}})}
    person.driver.execute_script(
        """const [text, others] = [arguments[0], fetch]
        window.fetch = (url, options) => url.endsWith('/call') ? Promise.resolve(new Response(text)) : others(url, options)""",
        json.dumps(refusal),
    )
    person.send("List docks", "calls through the portal")


def read_optional_field(person: Person) -> None:
    schema = {
        "properties": {"note": {"anyOf": [{"type": "string", "maxLength": 9}, {"type": "null"}], "title": "Note"}}
    }
    visit(
        person,
        "Notes",
        {
            "/notes": {
                "post": {"summary": "Add a note", "requestBody": {"content": {"application/json": {"schema": schema}}}}
            }
        },
    )
    person.open("Add a note")
    assert texts(person, ".text .fields > li > *") == ["note string or null ", "at most 9 characters"], person.text()


def read_brand(person: Person) -> None:
    logo = f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 9 9" onload="{OWN}"><circle r="9"/><script>{OWN}</script></svg>'
    create(
        "ConfigMap",
        "portal-brand",
        data={
            "name": "Ferry <b>Lines</b>",
            "color": "#ffee00",
            "headerColor": "#14213d",
            "logo.svg": logo,
            "icon.svg": logo,
            "links": f"Support: https://help.example\nBad: javascript:{OWN}",
            "welcome.md": "# Ahoy\nRead [this](1-start.md), or [its end](1-start.md#The-end).",
            "1-start.md": f"# Start\n{HOSTILE}\n\n## The end",
        },
    )
    for path, text in (("", "Ahoy"), ("/style.css", "ffee00")):
        person.wait(
            "the brand is served", lambda _, path=path, text=text: text in curl(f"{PORTAL}/api/portal/v1/brand{path}")
        )
    person.go("/devportal/")
    person.see("Ahoy", "h1")
    person.see("Ferry <b>Lines</b>", "header/a")
    person.wait(
        "the logo", lambda driver: driver.execute_script("return document.querySelector('header img').naturalWidth")
    )
    assert (
        person.driver.find_element(By.TAG_NAME, "header").value_of_css_property("background-color")
        == "rgba(20, 33, 61, 1)"
    )
    assert (
        person.driver.find_element(By.CSS_SELECTOR, "link[rel=icon]")
        .get_attribute("href")
        .endswith("/brand/files/icon.svg")
    )
    assert texts(person, "body > footer a") == ["Support"]
    section = person.see("its end", "a").get_attribute("href")
    person.click("this", "a")
    person.see("Start", "h1")
    assert section == f"{person.driver.current_url}#{person.see('The end', '*[@id]').get_attribute('id')}"
    assert_inert(person)
    person.check("guide")
    assert_no_errors(person)
    person.go("/api/portal/v1/brand/files/logo.svg")
    assert person.driver.execute_script("return [document.documentElement.tagName, document.title]") == ["svg", ""]
    assert any("sandboxed" in entry["message"] for entry in person.driver.get_log("browser"))


def wide_logo_leaves_room_for_the_menu(person: Person) -> None:
    logo = '<svg xmlns="http://www.w3.org/2000/svg" width="240" height="40"><rect width="240" height="40" fill="teal"/></svg>'
    patch = json.dumps({"data": {"logo.svg": logo, "name": "Reederei Nordlicht"}})
    subprocess.run(["kubectl", "patch", "configmap", "portal-brand", "-n", "wso2", "-p", patch], check=True)
    # nginx caches each address on its own.
    person.wait("the name", lambda _: "Nordlicht" in curl(f"{PORTAL}/api/portal/v1/brand"))
    person.wait("the logo's file", lambda _: "teal" in curl(f"{PORTAL}/api/portal/v1/brand/files/logo.svg"))
    person.go("/auth/login?to=/devportal/")
    person.sign_in()
    person.click("admin", "header//summary")
    person.wait(
        "the logo",
        lambda driver: driver.execute_script("return document.querySelector('header img')?.naturalWidth == 240"),
    )
    for width in (320, 360, 390, 430, 770):
        person.resize(width, 500)
        menu = person.see("Sign out", "details/div").rect
        assert menu["x"] >= 0 and menu["x"] + menu["width"] <= width, (width, menu)
        person.driver.save_screenshot(str(pathlib.Path(os.environ["SHOTS"], f"wide-logo-{width}.png")))


class Ingress(http.server.BaseHTTPRequestHandler):
    """Serves the portal with and without TLS. It uses one port for both, because a test has no ports 80 and 443."""

    def setup(self) -> None:
        if self.request.recv(1, socket.MSG_PEEK) == TLS_HANDSHAKE:
            context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
            context.load_cert_chain(f"{os.environ['TMP']}/front/tls.crt", f"{os.environ['TMP']}/front/tls.key")
            self.request = context.wrap_socket(self.request, server_side=True)
        super().setup()

    def do_GET(self) -> None:
        self.wfile.write(subprocess.check_output(["curl", "-ski", "--http1.0", PORTAL + self.path]))


def password_form_leaves_plain_http(person: Person) -> None:
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Ingress) as proxy:
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        form = f"wso2apim:{proxy.server_port}/auth/password?to=/devportal/"
        person.driver.get(f"http://{form}")
        person.wait("the same address with HTTPS", lambda driver: driver.current_url == f"https://{form}")
        person.see("Nordlicht", "header")
        person.see("Password", "label")
        person.go("/devportal/")
        proxy.shutdown()


def visitor(person: Person) -> None:
    document = yaml.safe_load((pathlib.Path(__file__).parent / "data/ferry.yaml").read_text(encoding="utf-8"))
    publish(person, "ferry", document, category="Travel")
    publish(
        person,
        "ferry-old",
        document,
        category="Travel",
        version="v1",
        operations=[{"method": "GET", "path": "/trips", "summary": "List trips"}],
    )
    for step in (
        read_catalogue,
        read_overview,
        read_operation,
        search_by_keyboard,
        read_hostile_document,
        read_tools,
        read_limits,
        read_other_issuer,
        read_api_for_consumers,
        read_api_with_only_routes,
        call_from_a_refused_address,
        first_call_changes_nothing,
        read_large_integers,
        read_optional_field,
        read_brand,
        wide_logo_leaves_room_for_the_menu,
        password_form_leaves_plain_http,
    ):
        step(person)


if __name__ == "__main__":
    run(visitor)

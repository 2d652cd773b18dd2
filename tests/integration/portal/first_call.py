"""A new customer gets a credential, copies one command, and runs it in a shell. first_call.sh runs it."""

import http.server
import json
import os
import pathlib
import re
import subprocess
import threading
import time

from bills import publish
from devportal import ADDRESS, CONSOLE, PORTAL, Person, curl, run, user_create
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys

SAMPLE = "section[@aria-label='Request sample']"
APPLICATION = "Web <b>shop</b>"
LABEL = b"%PDF-1.7\n" + bytes(range(256))
SHIPMENT = {
    "id": "shp_8Kq2",
    "status": "booked",
    "service": "express",
    "tracking_number": "00340434161094042557",
    "sequence": 2**53 + 1,
    "price": {"amount": 890, "currency": "eur"},
    "recipient": {"company": "Harbour Books", "postcode": "20457", "country": "DE"},
}
bodies: list[bytes] = []


class Backend(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        bodies.append(self.rfile.read(int(self.headers.get("Content-Length", 0))))
        is_label = self.path.endswith("/label")
        self.send_response(200)
        self.send_header("Content-Type", "application/pdf" if is_label else "application/json")
        self.end_headers()
        self.wfile.write(LABEL if is_label else json.dumps(SHIPMENT).encode())

    do_POST = do_GET


def shell_run(text: str) -> subprocess.CompletedProcess[str]:
    """Runs the text unchanged in a shell without variables."""
    home = pathlib.Path(os.environ["TMP"], "terminal")
    home.mkdir(exist_ok=True)
    (home / ".curlrc").write_text('write-out = "%{stderr}status=%{http_code}\\n"\n')
    return subprocess.run(
        ["sh", "-c", text],
        env={"PATH": os.environ["PATH"], "HOME": str(home)},
        capture_output=True,
        text=True,
        check=True,
    )


def terminal(text: str) -> tuple[int, str]:
    """Returns the status and body of the last request that the text makes."""
    done = shell_run(text)
    return int(re.findall(r"status=(\d+)", done.stderr)[-1]), done.stdout


def assert_succeeds(text: str) -> None:
    status, body = terminal(text)
    assert status == 200 and json.loads(body) == SHIPMENT, (text, status, body)


def api_key_works_at_once(person: Person, v1: str) -> str:
    """Returns the command."""
    person.go(f"/devportal/apis/{v1}")
    person.click("Get a key", "a")
    person.sign_in()
    person.click("Business", "dialog//option")
    person.picture("get-a-key")
    person.submit_key_form(APPLICATION)
    person.see("x-api-key", "dialog//dd")
    command = person.copy("dialog//section[@aria-label='Command']")
    assert_succeeds(command)
    assert person.copy("dialog//dl") in command
    selected = person.driver.execute_script(
        "getSelection().selectAllChildren(document.querySelector('dialog pre')); return String(getSelection())"
    )
    assert selected.strip() == command, selected
    person.picture("new-key")
    person.click("Try it in the browser", "a")
    person.click("Send", "button")
    person.see("200 The backend answered", CONSOLE)
    return command


def key_as_a_token_is_told_its_header(command: str) -> None:
    status, body = terminal(command.replace("x-api-key: ", "Authorization: Bearer "))
    fault = json.loads(body)["fault"]
    assert (status, fault["code"]) == (401, 900901) and fault["description"].endswith("in the header x-api-key"), body


def token_works_at_once(person: Person) -> str:
    """An operation with a scope needs a token, so the console offers a client secret. Returns the lines that set its variables."""
    person.open("List invoices")
    person.click("Try it", "button")
    person.click("Get a key", CONSOLE + "//button")
    person.submit_key_form()
    command = person.copy("dialog//section[@aria-label='Command']")
    assert_succeeds(command)
    mistyped = command.replace("CLIENT_SECRET='", "CLIENT_SECRET='x")
    assert "invalid_client" in shell_run(mistyped).stderr
    person.picture("new-secret")
    person.click("Done", "button")
    person.click("Send", "button")
    person.see("200 The backend answered", CONSOLE)
    person.send("Refund a shipment", "This application cannot get the scope refund")
    return command.split("export TOKEN")[0]


def returning_customer_gets_a_command(person: Person, client: str) -> None:
    def command(kind: str) -> str:
        person.open("List shipments")
        person.open_key_form()
        person.click(kind, "dialog//label")
        person.submit_key_form()
        person.see("is ready", "dialog//h2")
        return person.copy("dialog//section[@aria-label='Command']")

    secret = client.splitlines()[1]
    with_secret = command("Client secret")
    assert "$CLIENT_SECRET" in with_secret and "CLIENT_SECRET=" not in with_secret, with_secret
    assert_succeeds(f"{secret}\n{with_secret}")
    person.picture("existing-secret")
    person.click("Create another client secret", "button")
    person.see("Copy the secret now")
    assert command("Client secret") == with_secret
    assert "Create another" not in person.see("replace a secret", "dialog").text
    assert re.fullmatch(r"curl .*/shipments' .*x-api-key: \$API_KEY.", command("API key"), re.DOTALL)


def samples_work_with_each_credential(person: Person, client: str) -> None:
    person.open("Create a shipment")
    for switch, noun in (("Access token", "access token"), ("API key", "API key")):
        person.click(switch, SAMPLE + "//button")
        person.see(f"# This {noun} expires on", SAMPLE + "//pre")
        assert_succeeds(person.copy(SAMPLE + "/header"))
    person.open("List invoices")
    person.click("Insert a short-lived access token", "label")
    person.click("How to get TOKEN", "summary")
    sample = person.copy(SAMPLE + "/header")
    assert "$TOKEN" in sample and "expires" not in sample, sample
    assert_succeeds(client + person.copy(SAMPLE + "//details") + "\n" + sample)
    person.picture("sample-for-a-token")


def console_keeps_edits_and_offers_files(person: Person) -> None:
    person.open("Create a shipment")
    person.driver.switch_to.active_element.send_keys(Keys.TAB)
    person.driver.switch_to.active_element.send_keys(Keys.TAB)
    person.driver.switch_to.active_element.send_keys(Keys.ENTER)
    person.write(".console textarea", Keys.CONTROL + "a" + Keys.NULL + '{"edited": true}')
    person.driver.execute_cdp_cmd(
        "Browser.setDownloadBehavior", {"behavior": "allow", "downloadPath": os.environ["TMP"]}
    )
    person.send("Download a label", "label.pdf")
    person.click("Download", CONSOLE + "//a")
    file = pathlib.Path(os.environ["TMP"], "label.pdf")
    person.wait("the whole file", lambda _: file.exists() and file.read_bytes() == LABEL)
    person.send("Create a shipment", "200 The backend answered")
    assert bodies[-1] == b'{"edited": true}', bodies[-1]
    assert person.see("sequence", CONSOLE + "//pre").text == json.dumps(SHIPMENT, indent=2)
    assert re.match(r"POST https://127.0.0.1:\d+/parcels/v1/shipments\n", person.see("POST", ADDRESS).text)
    bodies.clear()
    assert_succeeds(person.copy(ADDRESS))
    assert bodies == [b'{"edited": true}'], bodies
    person.picture("try-it")
    person.resize(390, 500)
    person.driver.execute_script("document.querySelector('.panes').scrollTop = 9999")
    assert person.driver.execute_script("""const button = document.querySelector('.console .main'), {x, y} = button.getBoundingClientRect()
        return document.elementFromPoint(x + 5, y + 5) === button""")
    person.driver.execute_cdp_cmd("Emulation.clearDeviceMetricsOverride", {})
    person.close_dialogs()


def application_explains_refusals(person: Person) -> None:
    person.click(APPLICATION, "section[@aria-label='Your access']//a")
    person.see_in_usage("cannot get the scope refund")
    assert "belongs in its own header" in person.see("401, code 900901", "table[@aria-label='Errors']//tr").text
    assert len(person.driver.find_elements(By.CSS_SELECTOR, ".bars > div")) == 48
    person.picture("first-day")
    person.click("30 days", "option")
    person.see("Calls per day")
    assert len(person.driver.find_elements(By.CSS_SELECTOR, ".bars > div")) == 30
    person.tab("Keys")
    assert "Parcels v1" in person.see("API key", "table[@aria-label='Keys']//tr").text
    person.driver.back()
    person.see("Calls per day")


def usage_of_a_month_store(api: str, application: str) -> None:
    def total(age: int) -> tuple[str, dict, dict]:
        date = time.gmtime(time.time() - age * 86400)
        day, ok = time.strftime("%F", date), (9000 - 130 * age + age * 7919 % 1700) // (3 if date.tm_wday > 4 else 1)
        calls = {"ok": ok, "request": ok // 40, "backend": 900 if age == 11 else 0}
        return (
            f"totals.{api}.{application}.{day}",
            {},
            {
                "api": api,
                "application": application,
                "day": day,
                "hours": {"12": calls},
                "operations": {"POST /shipments": sum(calls.values()) - ok // 2, "GET /shipments/{id}/events": ok // 2},
                "errors": {
                    name: n
                    for name, n in (("request 404 0", calls["request"]), ("backend 500 101504", calls["backend"]))
                    if n
                },
            },
        )

    publish("portal-svc", map(total, range(29, 0, -1)))


def month_has_a_scale(person: Person, v1: str) -> None:
    application = person.driver.current_url.rsplit("/", 1)[1]
    usage_of_a_month_store(v1, application)
    for name, path in (("month", f"applications/{application}"), ("publisher-month", f"publisher/{v1}")):
        person.go(f"/devportal/{path}")
        person.see("Calls per day")
        person.click("30 days", "option")
        person.see("500, code 101504")
        assert [label.text for label in person.driver.find_elements(By.CSS_SELECTOR, ".scale span")][-1] == "0"
        widths = person.driver.execute_script(
            "return [...document.querySelectorAll('.bars .ok')].map(bar => bar.offsetWidth)"
        )
        assert len(widths) >= 29 and max(widths) <= 28, widths
        person.picture(name)


def new_version_is_found_and_preselects(person: Person, v1: str, v2: str) -> str:
    """Returns the command for the new version."""
    person.go(f"/devportal/publisher/{v1}/settings")
    person.click("Deprecate", "button")
    person.confirm()
    person.go("/devportal/applications")
    person.see("Name", "label").find_element(By.TAG_NAME, "input").send_keys("Another", Keys.ENTER)
    person.see("Another", "h1")
    for words, found, heading in (
        ("track", "Track a shipment", "Track a shipment"),
        ("authentication", "How to get and send", "Authentication"),
    ):
        person.go("/devportal/applications")
        person.click("Search", "button")
        person.write("dialog input", words)
        person.see(found, "dialog//a")
        person.write("dialog input", Keys.ENTER)
        person.see(heading, "h1")
        assert v2 in person.driver.current_url
    person.see("the header x-api-key", "p")
    person.picture("authentication")
    person.click("Get a key", "button")
    person.see("Get a key for Parcels v2", "h2")
    # Each application keeps its plan, even if the person chooses it later.
    for options in ([], ["Another", "Free", APPLICATION]):
        for option in options:
            person.click(option, "dialog//option")
        chosen = person.driver.execute_script(
            "return [...document.querySelectorAll('dialog select')].map(select => select.selectedOptions[0].text)"
        )
        assert chosen[0] == APPLICATION and chosen[-1].startswith("Business"), chosen
    person.submit_key_form()
    command = person.copy("dialog//section[@aria-label='Command']")
    assert "/parcels/v2/" in command
    assert_succeeds(command)
    return command


def route_takes_a_free_path(person: Person, v2: str) -> None:
    """Adds routes to the portal's entry for the second version. The calls go to an operation that its gateway has."""
    route = {"route": True, "security": ["apiKey"], "apiKey": {"name": "x-api-key", "in": "header"}}
    patch = [
        {"op": "add", "path": "/spec/operations/-", "value": route | {"method": method, "path": path}}
        for path in ("/*", "/shipments/admin/*")
        for method in ("POST", "GET")
    ]
    subprocess.run(
        ["kubectl", "patch", "-n", "default", "portalapi", "online-store.2", "--type=json", "-p", json.dumps(patch)],
        check=True,
    )
    person.wait("the routes", lambda _: "/shipments/admin/*" in curl(f"{PORTAL}/api/portal/v1/apis/{v2}"))
    person.go(f"/devportal/apis/{v2}")
    person.see("/parcels/v2/shipments/admin/*", "table")
    person.see("Requests from this page are sent as")
    person.picture("routes")
    person.click("Try it at /*", "button")
    person.write("input[name=path]", "shipments?status=booked")
    person.click("POST", "option")
    person.write(".console textarea", '{"free": true}')
    bodies.clear()
    person.click("Send", "button")
    person.see("200 The backend answered", CONSOLE)
    person.see("/parcels/v2/shipments?status=booked", ADDRESS)
    assert_succeeds(person.copy(ADDRESS))
    person.picture("try-a-route")
    person.click("GET", "option")
    assert_succeeds(person.copy(ADDRESS))
    assert bodies == [b'{"free": true}', b'{"free": true}', b""], bodies
    person.close_dialogs()


def transfer_does_what_its_dialog_says(person: Person, command: str) -> None:
    """Begins on a page of the API. The command calls it with an API key."""

    def transfer(owner: str, choice: str) -> None:
        person.go(f"{application}/settings")
        person.see("New owner", "label").find_element(By.TAG_NAME, "input").send_keys(owner, Keys.ENTER)
        dialog = person.see(choice, "dialog")
        person.click("Transfer", "dialog//button")
        assert dialog.get_attribute("open") and not dialog.find_elements(By.CSS_SELECTOR, ":checked")
        person.click(choice, "dialog//label")
        person.picture(f"transfer-to-{owner}")
        person.confirm()

    def becomes(status: int) -> None:
        person.wait(f"status {status}", lambda _: terminal(command)[0] == status, 0.5)

    application = (
        person.see(APPLICATION, "section[@aria-label='Your access']//a").get_attribute("href").removeprefix(PORTAL)
    )
    user_create("leaver")
    transfer("leaver", "Keep its keys")
    person.click("Customers", "nav/a")
    person.click("Suspend", "tr[contains(., 'leaver')]//button")
    person.write("dialog textarea", "Has left.")
    assert "its keys, secrets and tokens are revoked" in person.confirm()
    becomes(403)
    transfer("admin", "Revoke its keys")
    becomes(401)


def catalogue_shows_200_apis(person: Person) -> None:
    subjects = (
        "Invoices",
        "Customs declarations",
        "Pickup points",
        "Returns",
        "Address check",
        "Fleet",
        "Tariffs",
        "Warehouse stock",
    )
    items = [
        {
            "apiVersion": "wso2.com/v1alpha1",
            "kind": "PortalAPI",
            "metadata": {"namespace": "default", "name": f"api-{i}"},
            "spec": {
                "title": f"{subjects[i % 8]} {i}",
                "version": "v1",
                "context": f"/{i}",
                "api": f"api-{i}",
                "category": ("Finance", "Logistics", "Retail")[i % 3],
                "description": f"Read and change the {subjects[i % 8].lower()} of your account. " * (i % 4),
                "operations": [{"method": "GET", "path": "/"}],
            },
        }
        for i in range(198)
    ]
    subprocess.run(
        ["kubectl", "create", "-f", "-"],
        input=json.dumps({"apiVersion": "v1", "kind": "List", "items": items}),
        text=True,
        check=True,
    )
    person.wait(
        "all APIs",
        lambda driver: person.go("/devportal/") or person.see(" API", "div[@role='status']").text == "200 APIs",
        1,
    )
    for _ in range(3):
        person.click("Show more APIs", "button")
    person.wait("a card for each title", lambda driver: len(driver.find_elements(By.CSS_SELECTOR, ".apis > li")) == 199)
    assert "Show more APIs" not in person.text()
    assert "Logistics · 6 operations" in person.see("Free 1,000 calls per day", "li").text


def story(person: Person) -> None:
    ids = {api["version"]: api["id"] for api in json.loads(curl(f"{PORTAL}/api/portal/v1/apis"))["apis"]}
    key_as_a_token_is_told_its_header(api_key_works_at_once(person, ids["v1"]))
    client = token_works_at_once(person)
    samples_work_with_each_credential(person, client)
    returning_customer_gets_a_command(person, client)
    console_keeps_edits_and_offers_files(person)
    application_explains_refusals(person)
    month_has_a_scale(person, ids["v1"])
    command = new_version_is_found_and_preselects(person, ids["v1"], ids["v2"])
    route_takes_a_free_path(person, ids["v2"])
    transfer_does_what_its_dialog_says(person, command)
    catalogue_shows_200_apis(person)


def backend_start() -> None:
    backend = http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ["BACKEND_PORT"])), Backend)
    threading.Thread(target=backend.serve_forever, daemon=True).start()


if __name__ == "__main__":
    backend_start()
    run(story)

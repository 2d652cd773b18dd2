"""What people do at the portal's pages, in a real Chromium: devportal.py TEST. test_devportal.sh runs it."""

import hashlib
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
from collections.abc import Callable

from selenium import webdriver
from selenium.common.exceptions import StaleElementReferenceException, TimeoutException
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.remote.webelement import WebElement
from selenium.webdriver.support import expected_conditions
from selenium.webdriver.support.ui import WebDriverWait

PORTAL = os.environ["PORTAL"]
PATIENCE_S = 120 * int(os.environ.get("PATIENCE_SCALE") or 1)
MAX_CLICKS = 6
CONSOLE = "dialog[@aria-label='Try it']"
ADDRESS = CONSOLE + "//p[@class='address']"
RESULT = "ul[@class='results']//a"


class Person:
    """Looks for what is visible, by its text, and counts clicks."""

    def __init__(self) -> None:
        options = webdriver.ChromeOptions()
        options.accept_insecure_certs = True
        for argument in (
            "--headless=new",
            "--no-sandbox",
            "--disable-gpu",
            "--disable-dev-shm-usage",
            "--window-size=1200,900",
            "--disable-quic",
            "--no-first-run",
            "--disable-background-networking",
            "--disable-component-update",
            "--disable-sync",
            f"--user-data-dir={tempfile.mkdtemp(dir=os.environ['TMP'])}",
        ):
            options.add_argument(argument)
        options.add_argument(
            f"--host-resolver-rules=MAP wso2apim {os.environ.get('NODE', '127.0.0.1')}, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"
        )
        options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
        self.driver = webdriver.Chrome(
            service=webdriver.chrome.service.Service("/usr/bin/chromedriver"), options=options
        )
        self.driver.set_script_timeout(2 * PATIENCE_S)
        self.clicks = 0

    def go(self, path: str) -> None:
        self.driver.get(PORTAL + path)

    def see(self, text: str, kind: str = "*") -> WebElement:
        """The innermost visible element of this kind that has the text."""

        def find(driver: webdriver.Chrome) -> WebElement | None:
            found = [
                e
                for e in driver.find_elements(By.XPATH, f'//body//{kind}[contains(normalize-space(.), "{text}")]')
                if e.is_displayed()
            ]
            return found[-1] if found else None

        return self.wait(repr(text), find)

    def wait(self, what: str, condition: Callable, pause_s: float = 0.1):
        try:
            return WebDriverWait(self.driver, PATIENCE_S, pause_s, [StaleElementReferenceException]).until(condition)
        except TimeoutException:
            raise AssertionError(
                f"never: {what}; the page has:\n{self.text()}\n{self.driver.get_log('browser')}"
            ) from None

    def see_in_usage(self, text: str) -> None:
        """Calls are counted a few seconds later."""

        def is_counted(driver: webdriver.Chrome) -> bool:
            driver.refresh()
            return text in self.see("Usage", "section[not(contains(., 'Loading'))]").text

        self.wait(repr(text), is_counted, 1)

    def confirm(self) -> str:
        """Presses the main button of the dialog, and returns the dialog's text."""
        dialog = self.see("Cancel", "dialog")
        text = str(dialog.text)
        dialog.find_element(By.CSS_SELECTOR, "button.main").click()
        self.wait("the dialog closes", expected_conditions.staleness_of(dialog))
        return text

    def value_of(self, name: str) -> str:
        return str(self.see(name, "dt").find_element(By.XPATH, "following-sibling::dd//code").text)

    def copy(self, within: str) -> str:
        """Presses the Copy button in that element, and returns the text. The page abbreviates keys, so only the button has all of it."""
        self.driver.execute_script(
            "window.copied = null; navigator.clipboard.writeText = async text => { window.copied = text }"
        )
        self.see("Cop", f"{within}//button").send_keys(Keys.ENTER)
        return str(self.wait("the copied text", lambda driver: driver.execute_script("return window.copied")))

    def open_key_form(self) -> None:
        self.click("key", "*[self::section[@aria-label='Your access'] or self::dialog]//div[@class='heading']/button")
        self.see("Get a key for", "dialog//h2")

    def submit_key_form(self, new_application: str = "") -> None:
        dialog = self.see("Get a key for", "dialog")
        if new_application:
            new = dialog.find_element(By.XPATH, ".//option[.='A new one']")
            if not new.is_selected():
                new.click()
            self.see("Name of the application", "label").find_element(By.TAG_NAME, "input").send_keys(
                Keys.CONTROL, "a", Keys.NULL, new_application
            )
        self.click("Get a key", "dialog[@aria-label='Get a key']//button")

    def get_key(self, new_application: str = "") -> None:
        self.open_key_form()
        self.submit_key_form(new_application)

    def add_api_key(self, name: str) -> str:
        """Begins on an application's page."""
        self.tab("Keys")
        self.click("Add a key", "button")
        self.write("input[placeholder='Where it is used']", name + Keys.ENTER)
        self.see("Copy the API key now")
        key = self.copy("dialog//dl")
        self.click("Done", "button")
        return key

    def close_dialogs(self) -> None:
        for dialog in reversed(self.driver.find_elements(By.TAG_NAME, "dialog")):
            if dialog.get_attribute("closedby") == "none":
                self.click("Done", "dialog//button")
            else:
                self.driver.switch_to.active_element.send_keys(Keys.ESCAPE)
            self.wait("the dialog closes", expected_conditions.staleness_of(dialog))

    def tab(self, name: str) -> None:
        """Opens the tab, and waits until it has read its data again, which replaces its tables."""
        self.click(name, "nav[@aria-label='Sections']/a")
        self.wait_for_last_action()

    def open(self, title: str) -> None:
        """An entry of the sidebar."""
        self.close_dialogs()
        self.click(title, "nav[@aria-label='Contents']//a")
        self.see(title, "h1")

    def send(self, title: str, expected: str) -> None:
        """Opens the operation and its console."""
        self.open(title)
        self.click("Try it", "button")
        self.click("Send", "button")
        self.see(expected, CONSOLE)

    def text(self) -> str:
        return str(self.driver.find_element(By.TAG_NAME, "body").text)

    def wait_for_last_action(self) -> None:
        """An action replaces parts of the page when it ends. A control that has opened a dialog stays busy, so then only the last dialog counts."""
        script = "return !([...document.querySelectorAll('dialog')].at(-1) ?? document).querySelector('[aria-busy]')"
        self.wait("the end of the last action", lambda driver: driver.execute_script(script))

    def click(self, text: str, kind: str) -> None:
        self.wait_for_last_action()
        element = self.see(text, kind)
        self.driver.execute_script(
            "arguments[0].scrollIntoView({block: 'nearest'})", element
        )  # WebDriver leaves it below the header
        element.click()
        self.clicks += 1

    def write(self, css: str, text: str) -> None:
        WebDriverWait(self.driver, PATIENCE_S, 0.05).until(
            lambda driver: driver.find_elements(By.CSS_SELECTOR, css), css
        )[0].send_keys(text)

    def hold_requests(self, part: str) -> None:
        """Delays the page's requests whose URL has that part, until release_requests."""
        self.driver.execute_script(
            """const [part] = arguments, send = window.fetch, {promise, resolve} = Promise.withResolvers()
            window.isHeld = false
            window.release = () => { window.fetch = send; resolve() }
            window.fetch = async (url, options) => {
                if (url.includes(part)) { window.isHeld = true; await promise }
                return send(url, options)
            }""",
            part,
        )

    def wait_for_held_request(self) -> None:
        self.wait("the held request", lambda driver: driver.execute_script("return window.isHeld"))

    def release_requests(self) -> None:
        self.driver.execute_script("window.release()")

    def sign_in(self) -> None:
        self.see("Password", "label")
        self.write("input[name=user]", "admin")
        self.write("input[name=password]", os.environ["PASSWORD"] + Keys.ENTER)

    def check(self, name: str) -> None:
        """What axe finds: nobody may be shut out."""
        self.driver.execute_script(pathlib.Path("build/tools/axe/axe.min.js").read_text(encoding="utf-8"))
        for scheme in ("dark", "light"):
            self.driver.execute_cdp_cmd(
                "Emulation.setEmulatedMedia", {"features": [{"name": "prefers-color-scheme", "value": scheme}]}
            )
            result = self.driver.execute_async_script(
                "axe.run({rules: {'target-size': {enabled: true}}}).then(arguments[0])"
            )
            assert len(result["passes"]) > 10, result
            assert not result["violations"], "\n".join(
                f"{name}, {scheme}: {v['help']}: {[node['html'][:200] for node in v['nodes']]}"
                for v in result["violations"]
            )

    def picture(self, name: str) -> None:
        for width in (390, 1440):
            self.resize(width, 1000)
            assert self.driver.execute_script("return document.documentElement.scrollWidth <= innerWidth"), (
                f"{name} is wider than {width} pixels"
            )
            self.check(name)
            if not self.driver.find_elements(By.TAG_NAME, "dialog"):
                self.resize(width, self.driver.execute_script("return document.body.scrollHeight"))
            self.driver.save_screenshot(str(pathlib.Path(os.environ["SHOTS"]) / f"{name}-{width}.png"))
        self.driver.execute_cdp_cmd("Emulation.clearDeviceMetricsOverride", {})

    def resize(self, width: int, height: int) -> None:
        self.driver.execute_cdp_cmd(
            "Emulation.setDeviceMetricsOverride",
            {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": False},
        )


def curl(*arguments: str) -> str:
    return subprocess.run(
        ["curl", "-sk", "--max-time", str(PATIENCE_S), *arguments], capture_output=True, text=True, check=True
    ).stdout


def token_of(person: Person) -> str:
    """With the secret that the page has just shown."""
    secret = person.value_of("Client secret")
    return json.loads(
        curl(
            f"{PORTAL}/oauth2/token",
            "-u",
            f"{person.value_of('Client ID')}:{secret}",
            "-d",
            "grant_type=client_credentials",
        )
    )["access_token"]


def is_accepted(token: str) -> bool:
    return " 200 OK" in curl("-i", os.environ["GATEWAY"] + "/store/products", "-H", f"Authorization: Bearer {token}")


def first_answer(person: Person) -> None:
    person.go("/devportal")
    person.write("input[type=search]", "order")
    person.click("/orders", RESULT)
    person.click("Get a key", "a")
    person.sign_in()
    person.see("Order something", "h1")
    person.click("Get a key", "dialog//button")
    person.see("Copy the secret now")
    person.click("Try it in the browser", "a")
    person.click("Send", "button")
    person.see("200 The gateway answered with an example", CONSOLE)
    person.see("<img src=x onerror=", "pre")
    assert person.driver.title == "All products · Online-Store v1.0.0", person.driver.title
    assert person.clicks <= MAX_CLICKS, f"{person.clicks} clicks"
    person.send("/page", "<script>")
    assert person.driver.title == "/page · Online-Store v1.0.0", person.driver.title
    person.close_dialogs()
    person.click("Applications", "nav/a")
    person.see("My application", "h2")


def sample(person: Person) -> None:
    """The sample API of a cluster."""
    person.go("/devportal")
    person.click("Sign in", "a")
    person.sign_in()
    person.write("input[type=search]", os.environ["TITLE"] + " products")
    person.click("/products", RESULT + "[not(contains(., '{'))]")
    person.click("Try it", "button")
    person.click("Send", "button")
    person.see("This call needs a key")
    person.get_key(os.environ["TITLE"])
    person.see("Copy the secret now")
    person.click("Done", "button")
    person.click("Send", "button")
    person.see("200 The backend answered")
    person.see("Apples", "pre")
    person.close_dialogs()
    person.click(os.environ["TITLE"], "section//a")
    person.see_in_usage("Succeeded\n1")
    person.tab("Keys")
    person.see("Secret 1")


def search(person: Person) -> None:
    person.go("/devportal")
    person.see("1 API")
    person.write("input[type=search]", "nothing like this")
    person.see("No API and no operation has")
    person.go("/devportal/?q=all+products")
    person.see("/products", RESULT)


def addresses(person: Person) -> None:
    for path in ("/", "/devportal/apis"):
        person.go(path)
        person.see("Find an API", "h1")
    person.see("Online-Store", "a").click()
    person.see("What the shop sells.")
    person.go(person.driver.current_url.removeprefix(PORTAL) + "/overview")
    person.see("What the shop sells.")
    person.go("/devportal/apis/unknown")
    person.see("There is no API")
    person.go("/devportal/nothing")
    person.see("There is no page at this address", "h1")
    person.click("Search", "button")
    person.write("dialog input", "order" + Keys.ESCAPE)
    person.wait("one Escape closes the search", lambda driver: not driver.find_elements(By.TAG_NAME, "dialog"))
    person.go("/publisher/apis")
    person.see("Sign in to see this page", "h1")
    person.see("You are not signed in")


def find(person: Person) -> None:
    search(person)
    addresses(person)


def days_read(person: Person) -> list[int]:
    """Loads an application's keys again, and returns the periods of the page's usage reports."""
    person.driver.refresh()
    person.see("Last used", "table")
    urls = person.driver.execute_script("return performance.getEntriesByType('resource').map(entry => entry.name)")
    return [int(url.rsplit("=", 1)[1]) for url in urls if "/usage?days=" in url]


def idle_key_extends_the_report(person: Person) -> None:
    """Secret 1 has a recent call, and Secret 2 has none."""
    application = person.driver.current_url.split("/")[-2]

    def backdate(secret: int) -> None:
        patch = [
            {"op": "replace", "path": f"/spec/keys/0/secrets/{secret}/issued", "value": 946684800 + secret * 86400}
        ]
        subprocess.run(
            [
                "kubectl",
                "patch",
                "-n",
                "wso2",
                "portalapplication",
                application,
                "--type=json",
                "-p",
                json.dumps(patch),
            ],
            check=True,
        )
        person.wait("the key's date", lambda _: days_read(person) and f"{secret + 1} Jan 2000" in person.text())

    person.tab("Usage")
    person.click("7 days", "option")
    person.see("The statistics reach back only to")
    person.tab("Keys")
    subprocess.run([sys.executable, "-B", "tests/integration/portal/bills.py", "days", application, "25"], check=True)
    backdate(0)
    assert days_read(person) == [7]
    backdate(1)
    assert days_read(person) == [7, 90]
    assert re.search("Not in 2[56] days", person.see("Secret 2", "tr").text)  # midnight may have passed


def frequent_error_hides_no_other(person: Person) -> None:
    """The page joins the errors of several APIs. Two of them have many 429s, and one has an earlier 500."""
    limited = [{"time": 100 - i, "status": 429, "fault": 900804, "calls": 1} for i in range(12)]
    failed = {"time": 1, "status": 500, "fault": 0, "calls": 1, "requestId": "id-of-the-500"}
    report = {
        "days": 3,
        "series": [{"from": day * 86400, "ok": 0, "request": 8, "gateway": 0, "backend": 1} for day in range(3)],
        "rows": [
            {"errors": {"request 429 900804": 12}, "recent": limited},
            {"errors": {}, "recent": [*limited, failed]},
        ],
    }
    person.driver.execute_script(
        """
        import(new URL('usage.js', document.querySelector('script[type=module]').src)).then(({usageView}) =>
            document.body.append(usageView({days: 7, first: Promise.resolve(arguments[0]), column: 'API', nameOf: () => '', details: () => null})))""",
        report,
    )
    text = person.see("id-of-the-500", "table").text
    assert text.count("429, code 900804") == 2 and text.count("11 earlier") == 2, text


def keys_and_usage(person: Person) -> None:
    person.go("/devportal")
    person.see("Online-Store", "a")
    person.picture("catalogue")
    person.click("Online-Store", "a")
    person.see("What the shop sells.")
    person.picture("api")
    person.click("Sign in", "a")
    person.see("Password", "label")
    person.check("sign-in")
    person.sign_in()
    person.get_key("Café <i>till</i>")
    first = token_of(person)
    secret = person.value_of("Client secret")
    assert all(is_accepted(first) for _ in range(5))
    person.send("Order something", "The token lacks the scope")
    person.picture("console")
    person.close_dialogs()
    person.click("Errors of the gateway", "summary")
    person.check("operation")

    person.click("Café <i>till</i>", "a")
    person.see_in_usage("Succeeded\n5\nErrors: your request\n1")
    person.see("The token lacks the scope", "td")
    person.see("of 10,000", "td")
    person.tab("Keys")
    person.see("UTC", "tr[contains(., 'Secret 1')]")
    assert secret not in person.driver.page_source
    person.click("Add a key", "button")
    person.click("Create the key", "button")
    second = token_of(person)
    person.click("Done", "button")
    person.see("Not yet", "tr[contains(., 'Secret 2')]/td[@data-column='Last used']")
    person.picture("application")
    person.click("Add a key", "button")
    person.click("Create the key", "button")
    person.see("already has two valid secrets")
    person.close_dialogs()
    idle_key_extends_the_report(person)
    assert is_accepted(first) and is_accepted(second)
    person.click("Revoke", "tr[contains(., 'Secret 1')]//button")
    person.confirm()
    person.wait("the first secret's token is refused", lambda _: not is_accepted(first))
    assert is_accepted(second)
    person.tab("Usage")
    person.see_in_usage("401, code 900901")
    person.click("Applications", "nav/a")
    person.see("1 subscription")
    person.check("applications")
    frequent_error_hides_no_other(person)


def key_is_not_named_at_an_api_for_tokens(person: Person) -> None:
    """Begins on the page of an application that subscribes to Stock. Online-Store accepts only tokens, and has a mock."""
    application = person.driver.current_url.removeprefix(PORTAL)
    person.go("/devportal")
    person.click("Online-Store", "a")
    person.open_key_form()
    person.click("Scanner", "option")
    person.submit_key_form()
    person.see("Copy the secret now")
    person.go(application)
    person.click("Add a key", "button")
    person.click("Sandbox", "option")
    person.see("APIs that have no sandbox: Stock v1.")
    person.click("Production", "option")
    person.write("input[placeholder='Where it is used']", "Shelf")
    person.click("Create the key", "button")
    person.click("Done", "button")
    assert "Online-Store" not in person.see("Stock v1", "tr[contains(., 'Shelf')]").text
    person.click("Revoke", "tr[contains(., 'Secret 1')]//button")
    assert "refused at Online-Store v1.0.0 within" in person.confirm()
    person.tab("Subscriptions")
    person.click("Unsubscribe", "tr[contains(., 'Online-Store')]//button")
    assert "stops working" not in person.confirm()
    person.tab("Keys")
    person.click("Revoke", "tr[contains(., 'Shelf')]//button")
    assert "refused at Stock v1 within" in person.confirm()


def publisher(person: Person) -> None:
    person.go("/publisher/apis")
    person.click("Sign in", "main//a")
    person.sign_in()
    person.click("Stock", "a")
    person.see("Usage", "h2")
    api = person.driver.current_url.rsplit("/", 1)[1]
    person.tab("Settings")
    person.click("Wait for approval", "option")
    person.click("Save", "button")
    person.see("Saved.")
    person.click("The page that developers see", "a")
    person.see("<b>Not bold</b>")
    person.get_key("Scanner")
    person.see("has to approve", "dialog")
    person.close_dialogs()
    person.click("Manage", "nav/a")
    person.see("Scanner", "td")
    person.see("Decline", "button")
    person.check("publisher")
    person.click("Approve", "button")
    person.see("No subscription waits")
    person.go(f"/devportal/apis/{api}")
    person.get_key()
    key = person.copy("dialog//dl")
    person.send("/shelves", "200 The")
    person.close_dialogs()
    person.get_key()
    person.see("It has a key already")
    person.close_dialogs()
    person.click("Scanner", "a")
    person.tab("Keys")
    assert person.see("API key", "table").text.count("Revoke") == 1
    person.click("Add a key", "button")
    assert not person.see("Sandbox (its APIs have none)", "option").is_enabled()
    key_is_not_named_at_an_api_for_tokens(person)

    person.go(f"/publisher/apis/{api}/overview")
    person.see_in_usage("Scanner (admin)")
    person.tab("Compare")
    person.write("input[type=file]", os.environ["TMP"] + "/swagger/store.yaml")
    person.click("Compare", "button")
    person.see("Scanner (admin)", "table[@aria-label='Removed operations']")
    person.tab("Settings")
    person.picture("manage")
    person.click("Deprecate", "button")
    person.see("End date", "dialog")
    person.driver.execute_script(
        "document.querySelector('input[type=date]').value = '2099-01-01'"
    )  # typing depends on the locale
    assert "Scanner (admin)" in person.confirm()
    person.see("Deprecated, ends 1 Jan 2099")
    shelves = os.environ["GATEWAY"] + "/stock/shelves"
    person.wait("header Deprecation", lambda _: "\nDeprecation: @" in curl("-i", shelves))
    assert "\nSunset: Thu, 01 Jan 2099 00:00:00 GMT" in curl("-i", shelves)
    assert "Deprecation" not in curl("-i", os.environ["GATEWAY"] + "/store/products")
    person.go(f"/devportal/apis/{api}")
    person.see("ends on 1 Jan 2099")
    leaked_key(person, api, key)
    transfer(person)


def leaked_key(person: Person, api: str, key: str) -> None:
    person.go(f"/devportal/publisher/{api}/subscribers")
    person.click("Scanner", "table[@aria-label='Subscribers']//a")
    person.see("Scanner", "h1")
    person.tab("Keys")
    person.see("Revoke", "button")
    person.click("Manage", "nav/a")
    person.see("The whole API key", "label").find_element(By.TAG_NAME, "input").send_keys(key, Keys.ENTER)
    person.see("Revoked a key of Scanner (admin)")
    person.picture("leaked-key")
    person.click("Customers", "nav/a")
    person.click("Scanner", "table[@aria-label='Customers']//a")
    person.see("Scanner", "h1")
    person.tab("Keys")
    assert not person.driver.find_elements(By.XPATH, "//button[.='Revoke']")


def user_create(user: str) -> None:
    """Creates the record that a sign-in leaves."""
    name = "portal-user-" + hashlib.sha256(user.encode()).hexdigest()[:32]
    binding = {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "data": {"user": user, "email": f"{user}@example.com"},
        "metadata": {"namespace": "wso2", "name": name, "labels": {"app.kubernetes.io/part-of": "apim.wso2.com"}},
    }
    subprocess.run(["kubectl", "create", "-f", "-"], input=json.dumps(binding), text=True, check=True)


def transfer(person: Person) -> None:
    """Begins on the page of an application."""

    def begin(owner: str) -> None:
        person.see("New owner", "label").find_element(By.TAG_NAME, "input").send_keys(
            Keys.CONTROL, "a", Keys.NULL, owner, Keys.ENTER
        )

    def save_contact(address: str) -> None:
        person.write("input[type=email]", address + Keys.ENTER)
        person.see("Saved.")

    for user in ("ann", "bob"):
        user_create(user)
    person.tab("Settings")
    begin("an")
    person.see("Nobody has signed in as “an”. Check the user name")
    begin("group:typo")
    person.see("This team has no application yet", "dialog")
    person.click("Cancel", "button")
    save_contact("ann@example.com")
    begin("ann")
    person.click("Keep its keys", "dialog//label")
    assert "Give Scanner to ann?" in person.confirm()
    begin("ann@example.com")
    person.see("That is the address of the user “ann”")
    begin("bob")
    person.click("Keep its keys", "dialog//label")
    person.confirm()
    assert person.driver.find_element(By.CSS_SELECTOR, "input[type=email]").get_attribute("value") == "bob@example.com"
    person.click("Customers", "nav/a")
    person.see("the owners who have an application now")
    assert "ann@" not in person.see("bob", "table").text


def assert_no_errors(person: Person) -> None:
    """Also a request or script that the content policy blocked."""
    errors = [
        entry
        for entry in person.driver.get_log("browser")
        if entry["level"] == "SEVERE"
        and "/auth/me" not in entry["message"]
        and "/apis/unknown" not in entry["message"]
        and not re.search("status of (409|412)", entry["message"])
    ]
    assert not errors, errors


def run(test: Callable[[Person], None]) -> None:
    person = Person()
    try:
        test(person)
        assert_no_errors(person)
    finally:
        person.driver.quit()


if __name__ == "__main__":
    run(globals()[sys.argv[1]])

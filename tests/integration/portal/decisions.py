"""Somebody changes an object while another person has its page open in Chromium. decisions.sh runs it."""

import json
import os
import pathlib
import subprocess
import time
from typing import Any

from bills import publish
from customers import mail
from devportal import PORTAL, Person, curl, run
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys

SITE, STORE, PUBLISHER = "/api/portal/v1", "/api/am/store/v1", "/api/am/publisher/v1"
ACCESS = "section[@aria-label='Your access']"
LONG_NAME = "Warenwirtschaftssystem"
PLANS = [
    {"name": "free", "customers": True},
    {"name": "business", "customers": True, "approval": True},
    {"name": "staff"},
]
# Returns the words of table cells that lie on more than one line.
BROKEN_WORDS = """
    const walker = document.createTreeWalker(document.querySelector('main'), NodeFilter.SHOW_TEXT), broken = []
    while (walker.nextNode()) {
        const node = walker.currentNode
        for (const {0: word, index} of node.parentElement.closest('td') ? node.data.matchAll(/\\w+/g) : []) {
            const range = new Range()
            range.setStart(node, index)
            range.setEnd(node, index + word.length)
            if (range.getClientRects().length > 1) broken.push(word)
        }
    }
    return broken"""
cookies: dict[str, dict] = {}


def sign_in(person: Person, name: str) -> None:
    person.driver.execute_cdp_cmd("Network.clearBrowserCookies", {})
    person.go("/auth/login?to=/devportal/")
    person.write("input[name=username]", name)
    person.write("input[name=password]", name)
    person.driver.find_element(By.TAG_NAME, "form").submit()
    person.see(name, "header//summary")
    cookies[name] = next(cookie for cookie in person.driver.get_cookies() if "session" in cookie["name"])


def visit(person: Person, user: str, path: str) -> None:
    person.driver.add_cookie({key: cookies[user][key] for key in ("name", "value", "secure")})
    person.go(f"/devportal{path}")
    person.see(user, "header//summary")


def request(user: str, method: str, path: str, body: object = None) -> str:
    """Sends a request without If-Match, as a program does."""
    headers = [
        f"Cookie: {cookies[user]['name']}={cookies[user]['value']}",
        f"Origin: {PORTAL}",
        "X-Requested-With: test",
    ]
    data = [] if body is None else ["--json", json.dumps(body)]
    return curl("-X", method, *(f"-H{header}" for header in headers), *data, PORTAL + path)


def ask(user: str, method: str, path: str, body: object = None) -> Any:
    value = json.loads(request(user, method, path, body) or "{}")
    assert "moreInfo" not in value, value
    return value


class Subscription:
    def __init__(self, owner: str, name: str, api: str, plan: str) -> None:
        self.owner = owner
        self.application = ask(owner, "POST", f"{STORE}/applications", {"name": name})["applicationId"]
        body = {"applicationId": self.application, "apiId": api, "throttlingPolicy": plan}
        self.id = ask(owner, "POST", f"{STORE}/subscriptions", body)["subscriptionId"]

    def decide(self, action: str, query: str = "") -> None:
        """The colleague of the publisher at the browser decides."""
        ask("sam", "POST", f"{PUBLISHER}/subscriptions/{action}?subscriptionId={self.id}{query}", {})

    def choose(self, plan: str) -> None:
        ask(self.owner, "PUT", f"{STORE}/subscriptions/{self.id}", {"throttlingPolicy": plan})

    def state(self) -> tuple[str, str]:
        stored = ask(self.owner, "GET", f"{STORE}/subscriptions/{self.id}")
        return stored["status"], stored["throttlingPolicy"]


def api_create(person: Person, **portal: object) -> str:
    """Returns the API's id."""
    spec = {"replicas": 1, "definition": {"configmapName": "store"}, "portal": {"plans": PLANS} | portal}
    manifest = {"apiVersion": "wso2.com/v1alpha1", "kind": "API", "metadata": {"name": "online-store"}, "spec": spec}
    subprocess.run(["kubectl", "create", "-f", "-"], input=json.dumps(manifest), text=True, check=True)
    return str(person.wait("the API", lambda _: ask("ann", "GET", f"{SITE}/apis")["apis"], 0.5)[0]["id"])


def row(name: str) -> str:
    return f"tr[contains(., '{name}')]"


def fill(person: Person, label: str, text: str) -> None:
    person.see(label, "label").find_element(By.TAG_NAME, "input").send_keys(Keys.CONTROL, "a", Keys.NULL, text)


def is_refused(person: Person, reason: str, picture: str = "") -> None:
    person.see(reason, "dialog[@aria-label='Nothing was changed']")
    if picture:
        person.picture(picture)
    person.click("Close", "dialog//button")
    person.wait("no dialog", lambda driver: not driver.find_elements(By.TAG_NAME, "dialog"))


def late_decline_blocks_nobody(person: Person, api: str) -> Subscription:
    till = Subscription("bob", "Till", api, "business")
    visit(person, "ann", "/publisher")
    person.click("Decline", row("Till") + "//button")
    till.decide("unblock-subscription")
    person.confirm()
    is_refused(person, "it is now active with the plan business", "late-decline")
    person.see("No subscription waits for approval")
    assert till.state() == ("UNBLOCKED", "business")
    return till


def late_approve_sets_no_withdrawn_plan(person: Person, till: Subscription) -> None:
    till.choose("free")
    till.choose("business")
    visit(person, "ann", "/publisher")
    person.see("Block", row("Till") + "//button")
    till.choose("free")
    person.click("Approve", "button")
    is_refused(person, "it is now active with the plan free")
    assert till.state() == ("UNBLOCKED", "free")


def late_approve_lifts_no_block(person: Person, api: str) -> None:
    kiosk = Subscription("cat", "Kiosk", api, "business")
    visit(person, "ann", f"/publisher/{api}/subscribers")
    person.see("Approve", "button")
    kiosk.decide("unblock-subscription")
    kiosk.decide("block-subscription")
    person.click("Approve", "button")
    is_refused(person, "it is now blocked")
    person.see("Unblock", row("Kiosk"))
    assert kiosk.state()[0] == "BLOCKED"


def lists_show_blocks_and_suspensions(person: Person, api: str) -> None:
    second = Subscription("cat", LONG_NAME, api, "free")
    visit(person, "ann", "/publisher")
    person.see("Owner is blocked", row(LONG_NAME))
    ask("sam", "POST", f"{SITE}/customers/suspend", {"owner": "cat", "reason": "Unpaid"})
    person.click("Approve", "button")
    is_refused(person, "its owner is suspended")
    person.see("Owner is suspended", row(LONG_NAME))
    assert second.state()[0] == "ON_HOLD"
    for name, path in (("requests", "/publisher"), ("subscribers", f"/publisher/{api}/subscribers")):
        visit(person, "ann", path)
        person.see("Owner is suspended", row(LONG_NAME))
        person.picture(f"{name}-of-a-suspended-owner")
        person.resize(800, 900)
        person.driver.save_screenshot(str(pathlib.Path(os.environ["SHOTS"], f"{name}-800.png")))
        assert person.driver.execute_script(BROKEN_WORDS) == []
        assert person.driver.execute_script("return document.documentElement.scrollWidth <= innerWidth")
        person.driver.execute_cdp_cmd("Emulation.clearDeviceMetricsOverride", {})


def late_resume_ends_no_new_suspension(person: Person) -> None:
    ask("ann", "POST", f"{STORE}/applications", {"name": "Own"})
    visit(person, "ann", "/customers")
    assert "Suspend" not in person.see("ann@", "tr").text
    assert "cannot suspend yourself" in request(
        "ann", "POST", f"{SITE}/customers/suspend", {"owner": "ann", "reason": "-"}
    )
    fraud = {"owner": "cat", "reason": "Fraud"}
    assert ask("sam", "POST", f"{SITE}/customers/suspend", fraud)["suspension"]["reason"] == "Unpaid"
    ask("sam", "POST", f"{SITE}/customers/resume", {"owner": "cat"})
    ask("sam", "POST", f"{SITE}/customers/suspend", fraud)
    person.click("Resume", "button")
    is_refused(person, "sam has suspended this owner, and the reason remains")
    person.see("Fraud", row("cat"))
    person.click("Resume", "button")
    person.see("Active", row("cat"))


def block_works_on_an_old_page(person: Person, api: str) -> None:
    scanner = Subscription("bob", "Scanner", api, "free")
    scanner.choose("business")
    visit(person, "ann", "/publisher")
    person.click("Block", row("Scanner") + "//button")
    scanner.decide("change-business-plan", "&throttlingPolicy=business")
    person.confirm()
    assert scanner.state() == ("BLOCKED", "business")
    scanner.decide("unblock-subscription")


def late_save_undoes_no_restriction(person: Person, api: str) -> None:
    settings = f"{SITE}/apis/{api}/settings"
    restricted = {"visibility": "roles", "roles": ["sales"]}
    visit(person, "ann", f"/publisher/{api}/settings")
    person.click("Wait for approval", "option")
    ask("sam", "PATCH", settings, {"audience": restricted})
    person.click("Save", "button")
    is_refused(person, "visible to the groups")
    assert person.see("Groups", "label").find_element(By.TAG_NAME, "input").get_property("value") == "sales"
    for option in ("Wait for approval", "Work at once"):
        person.click(option, "option")
        person.click("Save", "button")
        person.see("Saved.")
    assert ask("sam", "GET", settings)["audience"] == restricted

    lifecycle = f"{PUBLISHER}/apis/change-lifecycle?apiId={api}&action="
    ask("sam", "POST", lifecycle + "Block", {})
    person.click("Deprecate", "button")
    person.confirm()
    is_refused(person, "it is now blocked")
    person.click("Publish", "button")
    person.see("It is published")
    person.click("Deprecate", "button")
    person.write("input[type=date]", "01012099")
    person.confirm()
    person.see("1 Jan 2099", "dd")
    person.click("Undo the deprecation", "button")
    person.see("It is published")


def customer_sees_a_staff_plan_and_missing_scopes(person: Person, api: str, till: Subscription) -> None:
    visit(person, "bob", f"/applications/{till.application}/subscriptions")
    person.click("Unsubscribe", "button")
    person.see("Cancel", "dialog")
    till.decide("change-business-plan", "&throttlingPolicy=staff")
    person.confirm()
    is_refused(person, "it is now active with the plan staff")
    assert "777 of 777" in person.see("staff (777 calls per day)", "tr").text
    person.go(f"/devportal/apis/{api}")
    person.open("Refund")
    person.open_key_form()
    person.click("Till", "dialog//option")
    person.submit_key_form()
    advice = "lack the scope refund. Ask the publisher of Online-Store v1 at shop@example.com"
    person.see(advice, "dialog//p")
    person.picture("missing-scope")
    person.close_dialogs()
    person.see(advice, ACCESS)
    person.see("staff (777 calls per day)", ACCESS)
    person.picture("staff-plan")


def transfer_follows_a_rename_and_splits_the_bill(person: Person, till: Subscription) -> None:
    ask("ann", "POST", f"{STORE}/applications", {"name": "Till 2"})
    person.driver.execute_cdp_cmd("Network.clearBrowserCookies", {})
    person.go(f"/auth/password?to=/devportal/applications/{till.application}/settings")
    person.sign_in()
    fill(person, "Contact", "till@example.com")
    ask("bob", "PUT", f"{STORE}/applications/{till.application}", {"name": "Till 2"})
    person.click("Save", "button")
    is_refused(person, "it is now named")
    person.see("Till 2", "h1")
    fill(person, "New owner", "ann" + Keys.ENTER)
    person.click("Transfer", "dialog//button")
    person.see("rename this one first", "dialog")
    person.close_dialogs()
    # A new key is no reason to refuse a change.
    client = ask("bob", "POST", f"{SITE}/applications/{till.application}/keys", {})["id"]
    fill(person, "Name", "Former till" + Keys.ENTER)
    person.see("Former till", "h1")
    person.picture("rename")
    before = time.gmtime(time.time() - 1)
    fill(person, "New owner", "ann" + Keys.ENTER)
    person.confirm()
    person.see("ann", "dd")
    for count, moment in ((3, before), (4, time.gmtime())):
        line = {"api": "Online-Store", "version": "v1", "keyId": client, "status": 200, "count": count}
        event = {"to": time.strftime("%FT%TZ", moment), "usage": [line]}
        publish("gateway", [("evt.usage.default.online-store", {"ce-subject": "default/online-store"}, event)])

    def billed(_: object) -> bool:
        rows = ask("ann", "GET", f"{SITE}/usage/{time.strftime('%Y-%m', before)}")["rows"]
        return {row["owner"]: row["calls"] for row in rows} == {"bob": 3, "ann": 4}

    person.wait("a bill for each owner", billed, 0.5)


def hold_is_mailed_and_explained(person: Person) -> None:
    subprocess.run(["kubectl", "delete", "api", "online-store"], check=True)
    subprocess.run(["kubectl", "delete", "--ignore-not-found", "portalapi", "online-store"], check=True)
    person.wait("no API", lambda _: not ask("ann", "GET", f"{SITE}/apis")["apis"], 0.5)
    api = api_create(person, approval=True)
    reason = "The API was deleted, and the new one requires approval."
    assert reason in mail(person, "ann@example.com", "your subscription waits for approval")
    assert "/devportal/publisher" in mail(person, "sam@example.com", "subscriptions wait for approval")
    visit(person, "ann", f"/apis/{api}")
    person.see(reason, ACCESS)
    person.go("/devportal/applications")
    person.click("Former till", "a")
    person.tab("Subscriptions")
    person.see(reason, "tr")
    person.picture("hold")


def story(person: Person) -> None:
    for name in ("bob", "cat", "sam", "ann"):
        sign_in(person, name)
    person.driver.get_log("browser")  # the provider's double has no icon
    api = api_create(person)
    till = late_decline_blocks_nobody(person, api)
    late_approve_sets_no_withdrawn_plan(person, till)
    late_approve_lifts_no_block(person, api)
    lists_show_blocks_and_suspensions(person, api)
    late_resume_ends_no_new_suspension(person)
    block_works_on_an_old_page(person, api)
    late_save_undoes_no_restriction(person, api)
    customer_sees_a_staff_plan_and_missing_scopes(person, api, till)
    transfer_follows_a_rename_and_splits_the_bill(person, till)
    hold_is_mailed_and_explained(person)


if __name__ == "__main__":
    run(story)

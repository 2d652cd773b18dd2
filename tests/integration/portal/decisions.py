"""Somebody changes an object while another person has its page open in Chromium. decisions.sh runs it."""

import json
import os
import pathlib
import re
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
    for option in ("Wait for approval", "Wait only if"):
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
    person.hold_requests("/deprecate")
    person.click("Deprecate", "dialog//button")
    person.wait_for_held_request()
    assert ask("sam", "GET", settings)["sunset"] == ""
    person.release_requests()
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
    person.click("Keep its keys", "dialog//label")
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
    person.click("Keep its keys", "dialog//label")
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


def hold_is_mailed_and_explained(person: Person) -> str:
    """Returns the new API's id."""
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
    return api


def cell(person: Person, table: str, name: str, column: str) -> str:
    return person.see("", f"table[@aria-label='{table}']//{row(name)}/td[@data-column='{column}']").text


def requests_are_no_subscribers(person: Person, api: str) -> None:
    def counts() -> tuple[int, int]:
        visit(person, "ann", "/publisher")
        listed = cell(person, "APIs", "Online-Store", "Subscribers")
        visit(person, "ann", f"/publisher/{api}/subscribers")
        return int(listed), int(cell(person, "Plans", "free", "Subscribers"))

    listed, planned = counts()
    waiting, declined = (Subscription("bob", name, api, "free") for name in ("Waiting", "Refused"))
    declined.decide("block-subscription")
    assert counts() == (listed, planned)
    person.click("Change plan", row("Waiting") + "//button")
    person.see("which still waits for approval", "dialog")
    person.close_dialogs()
    waiting.decide("unblock-subscription")
    assert counts() == (listed + 1, planned + 1)
    person.tab("Settings")
    person.click("Wait only if their plan says so", "option")
    person.click("Save", "button")
    person.see("Saved.")
    person.picture("approval-setting")


def block_is_mailed_and_offers_no_unsubscribe(person: Person, api: str) -> None:
    depot = Subscription("bob", "Depot", api, "free")
    pathlib.Path(os.environ["TMP"], "mails").write_text("")
    visit(person, "bob", f"/applications/{depot.application}/subscriptions")
    person.see("Unsubscribe", "button")
    depot.decide("block-subscription")
    person.tab("Subscriptions")
    assert "Unsubscribe" not in person.see("Blocked", "tr").text
    assert depot.application in mail(person, "bob@example.com", "your subscription is blocked")
    depot.decide("unblock-subscription")
    assert depot.application in mail(person, "bob@example.com", "your subscription is unblocked")


def team_without_a_member_is_marked(person: Person, api: str) -> None:
    fields = {"name": "Shared", "owner": "group:team-shop", "contact": "sam@example.com"}
    application = ask("sam", "POST", f"{STORE}/applications", fields)["applicationId"]
    ask("sam", "POST", f"{STORE}/subscriptions", {"applicationId": application, "apiId": api})
    visit(person, "ann", f"/publisher/{api}/subscribers")
    assert "No member" not in person.see("sam@example.com", row("Shared")).text
    ask("ann", "POST", f"{SITE}/customers/suspend", {"owner": "sam", "reason": "Has left"})
    assert "Has left" in mail(person, "sam@example.com", "is suspended")
    person.tab("Subscribers")
    assert "sam@" not in person.see("No member gets mail", row("Shared")).text
    person.picture("team-without-a-member")
    ask("ann", "POST", f"{SITE}/customers/resume", {"owner": "sam"})
    visit(person, "ann", "/customers")
    fill(person, "Name or address", "team team-shop")
    person.see("team team-shop", "table[not(contains(., 'bob'))]")


def second_suspend_keeps_the_first_reason(person: Person) -> None:
    visit(person, "ann", "/customers")
    person.click("Suspend", row("cat@") + "//button")
    person.write("dialog textarea", "Second")
    ask("sam", "POST", f"{SITE}/customers/suspend", {"owner": "cat", "reason": "First"})
    person.confirm()
    is_refused(person, "sam has suspended this owner, and the reason remains", "second-suspend")
    assert "Second" not in person.see("by sam", row("First")).text

    application = ask("ann", "POST", f"{STORE}/applications", {"name": "Gift"})["applicationId"]
    person.driver.execute_cdp_cmd("Network.clearBrowserCookies", {})
    person.go(f"/auth/password?to=/devportal/applications/{application}/settings")
    person.sign_in()
    fill(person, "New owner", "cat" + Keys.ENTER)
    person.see("refused until a publisher resumes cat", "dialog")
    person.picture("transfer-to-a-suspended-person")


def last_used_follows_the_calls(person: Person, api: str) -> None:
    application = Subscription("bob", "Rotating", api, "free").application
    key = ask("bob", "POST", f"{SITE}/applications/{application}/keys", {})["id"]
    visit(person, "bob", f"/applications/{application}/keys")
    assert cell(person, "Keys", "Secret 1", "Last used") == "Not yet"
    person.tab("Settings")
    line = {"api": "Online-Store", "version": "v1", "keyId": key, "status": 200, "count": 1}
    event = {"to": time.strftime("%FT%TZ", time.gmtime()), "usage": [line]}
    publish("gateway", [("evt.usage.default.online-store", {"ce-subject": "default/online-store"}, event)])
    person.wait("the call", lambda _: ask("bob", "GET", f"{SITE}/applications/{application}/usage")["keys"], 0.5)
    person.tab("Keys")
    person.see("UTC", "td[@data-column='Last used']")


def errors_have_no_internal_names(person: Person, api: str) -> None:
    unknown = "0b6bd3c4-51c1-4d1c-9f0f-8a4d3c9be1aa"
    application = ask("ann", "POST", f"{STORE}/applications", {"name": "Errors"})["applicationId"]
    subscription = {"applicationId": application, "apiId": api, "throttlingPolicy": "premium"}
    requests = [
        ("GET", f"{SITE}/applications/{unknown}"),
        ("GET", f"{SITE}/apis/{unknown}"),
        ("GET", f"{PUBLISHER}/apis/{unknown}"),
        ("DELETE", f"{STORE}/subscriptions/{unknown}"),
        ("DELETE", f"{SITE}/applications/{application}/keys/{unknown}"),
        ("POST", f"{STORE}/applications", {"name": ""}),
        ("POST", f"{STORE}/applications", {"name": "語" * 70}),
        ("POST", f"{STORE}/subscriptions", subscription),
        ("POST", f"{STORE}/applications/{application}/api-keys/PRODUCTION/generate", {"apiIds": [api]}),
        ("POST", f"{SITE}/apis/{api}/deprecate", {"successor": unknown}),
    ]
    visit(person, "ann", "/applications")
    messages = person.driver.execute_async_script(
        """const [requests, done] = arguments
        import('/devportal/server.js').then(({ask}) =>
            Promise.all(requests.map(request => ask(...request).then(() => null, error => error.message)))).then(done)""",
        requests,
    )
    assert all(message and not re.search(r"[0-9a-f]{8}-|bytes|tier|apiId|/api/", message) for message in messages), (
        messages
    )
    assert unknown in request("ann", *requests[0])
    assert ask("ann", "GET", f"{SITE}/apis/{api}")["state"] == "PUBLISHED"


def failed_reads_show_no_old_numbers(person: Person) -> None:
    folder = pathlib.Path(os.environ["TMP"])
    person.driver.execute_cdp_cmd("Browser.setDownloadBehavior", {"behavior": "allow", "downloadPath": str(folder)})
    visit(person, "ann", "/customers")
    person.click("Download CSV", "a")
    person.wait("the file", lambda _: any("bob@example.com" in file.read_text() for file in folder.glob("usage-*.csv")))
    assert "may be missing" not in person.text()
    person.driver.execute_cdp_cmd("Network.clearBrowserCookies", {})
    person.click("Download CSV", "a")
    person.see("You are not signed in", "span[@class='outcome']")
    person.driver.find_elements(By.TAG_NAME, "option")[1].click()
    person.see("You are not signed in", "div[not(@class)]/p")
    assert not person.driver.find_elements(By.TAG_NAME, "table")
    person.picture("customers-after-the-session")
    assert all(re.search("status of 4", entry["message"]) for entry in person.driver.get_log("browser"))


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
    api = hold_is_mailed_and_explained(person)
    requests_are_no_subscribers(person, api)
    block_is_mailed_and_offers_no_unsubscribe(person, api)
    team_without_a_member_is_marked(person, api)
    second_suspend_keeps_the_first_reason(person)
    last_used_follows_the_calls(person, api)
    errors_have_no_internal_names(person, api)
    failed_reads_show_no_old_numbers(person)


if __name__ == "__main__":
    run(story)

"""A customer and a publisher at the portal's pages, in a real Chromium. customers.sh runs it."""

import base64
import csv
import json
import os
import pathlib
import re

from devportal import CONSOLE, Person, curl, token_of
from selenium.webdriver.common.keys import Keys

ACCESS = "section[@aria-label='Your access']"
CUSTOMER = "cleo@example.org"
REASON = "We open <b>ten</b> shops."
OVERDUE = "Invoice <b>17</b> is overdue."
CLAIMS_OF_0_2_0 = {
    "iss",
    "sub",
    "client_id",
    "consumerKey",
    "keytype",
    "application",
    "subscribedAPIs",
    "tierInfo",
    "aud",
    "iat",
    "exp",
    "jti",
}


def mail(person: Person, to: str, subject: str) -> str:
    """Waits for it, and returns its body."""

    def find(_: object) -> str | None:
        lines = pathlib.Path(os.environ["TMP"], "mails").read_text(encoding="utf-8").split("\n")[:-1]
        return next((m["body"] for m in map(json.loads, lines) if m["to"] == [to] and subject in m["subject"]), None)

    return str(person.wait(f"the mail {subject!r} to {to}", find))


def link_in(body: str) -> str:
    return re.findall(r"https?://\S+", body)[0]


def call(token: str) -> str:
    return curl("-i", os.environ["GATEWAY"] + "/store/v1/products", "-H", f"Authorization: Bearer {token}")


def order_until(person: Person, key: str, status: int) -> str:
    """Calls with the API key until it gets that status, and returns the response."""

    def order(_: object) -> str | None:
        response = curl("-i", "-X", "POST", os.environ["GATEWAY"] + "/store/v1/orders", "-H", f"api_key: {key}")
        return response if response.split()[1] == str(status) else None

    return str(person.wait(f"status {status}", order, 0.5))


def claims_of(token: str) -> dict:
    return dict(json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "==")))


def customer_registers(customer: Person) -> None:
    customer.go("/devportal")
    customer.see("Create an account", "main//a")
    customer.picture("customer-welcome")
    customer.click("Create an account", "main//a")
    for name, value in {
        "username": "cleo",
        "email": CUSTOMER,
        "firstName": "Cleo",
        "lastName": "C" + Keys.ENTER,
    }.items():
        customer.write(f"#kc-register-form input[name={name}]", value)
    customer.driver.get(link_in(mail(customer, CUSTOMER, "Verify email")))
    # Keycloak asks for a password only once the address is verified.
    customer.write("input[name=password-new]", "secret")
    customer.write("input[name=password-confirm]", "secret" + Keys.ENTER)
    customer.see("cleo", "header//summary")
    customer.see("Online-Store", "a")
    assert "Payroll" not in customer.text()


def customer_searches(customer: Person) -> None:
    customer.go("/devportal/?q=salaries")
    customer.see("No API and no operation has")
    customer.go("/devportal/?q=refunds")
    customer.click("Refunds", "a")
    customer.see("They take a week.")
    customer.go("/devportal/?q=specal+offers")
    customer.click("Special offers", "a")
    customer.see("Special offers", "h1")
    customer.open("All products")
    customer.see("Prices may change.")
    assert "<Message" not in customer.text() and "Unlimited" not in customer.text()


def customer_reaches_the_limit(customer: Person) -> str:
    """Returns a token of the free plan."""
    customer.get_key()
    token = token_of(customer)
    assert "\nRateLimit-Remaining: 1" in call(token)
    customer.send("Special offers", "200 The gateway answered")
    customer.click("Send", "button")
    status = customer.see("429", CONSOLE + "//span[@class='status']")
    customer.wait(
        "the response is in view",
        lambda driver: driver.execute_script(
            "const {top, bottom} = arguments[0].getBoundingClientRect(); return top > 0 && bottom < innerHeight", status
        ),
    )
    customer.picture("customer-429")
    customer.close_dialogs()
    customer.click("429", "section[@aria-label='Response examples']//button")
    documented = json.loads(customer.see("fault", "section[@aria-label='Response examples']//pre").text)
    head, body = call(token).split("\n\n")
    assert json.loads(body) == documented and "\nRetry-After: " in head, (head, body, documented)
    return token


def customer_asks_for_more(customer: Person) -> None:
    customer.click("Try it", "button")
    customer.click("Get a larger plan", CONSOLE + "//button")
    customer.write("dialog textarea[maxlength]", REASON)
    customer.picture("customer-request")
    assert "Unlimited" not in customer.confirm()
    customer.see("Your request for Business waits for approval")
    customer.close_dialogs()
    customer.get_key("Second")
    customer.see("allows one subscription for each owner")


def customer_adds_a_key(customer: Person) -> str:
    customer.driver.get(link_in(mail(customer, CUSTOMER, "100 % of your quota is used")))
    key = customer.add_api_key("Till 1")
    assert set(claims_of(key)) == CLAIMS_OF_0_2_0 and claims_of(key)["subscribedAPIs"][0]["subscriptionTier"] == "free"
    customer.see(f"Till 1 …{key[-4:]}", "td")
    customer.tab("Usage")
    request_id = re.findall(r"X-Request-ID: (\S+)", order_until(customer, key, 429), re.IGNORECASE)[0]
    customer.see_in_usage(request_id)
    assert "POST /orders" in customer.see(request_id, "tr").text
    return key


def publisher_approves(publisher: Person) -> None:
    body = mail(publisher, "ann@example.com", "Online-Store v1: request for the plan Business")
    assert f"> {REASON}" in body and CUSTOMER in body, body
    publisher.driver.get(link_in(body))
    publisher.see("1", "span[@class='badge']")
    assert REASON in publisher.see("Plan Business instead of Free trial", "tr").text
    publisher.picture("customer-publisher")
    publisher.click("Approve", "button")
    publisher.see("No subscription waits")


def customer_uses_the_larger_plan(customer: Person, key: str, former: str) -> None:
    customer.driver.get(link_in(mail(customer, CUSTOMER, "the plan Business was approved")))
    customer.see("Business was approved")
    customer.tab("Subscriptions")
    customer.see("19,998 of 20,000", "table[@aria-label='Subscriptions']")
    assert "\nRateLimit-Remaining: 19997" in order_until(customer, key, 200)
    assert "\nRateLimit-Remaining: 19996" in call(former)
    customer.picture("customer-approved")
    customer.click("Online-Store", "a")
    customer.click("Fill in a new token for 30 days", "button")
    token = re.findall(r"Bearer ([\w.-]+)", customer.see("Bearer ey", "pre").text)[0]
    assert claims_of(token)["exp"] - claims_of(token)["iat"] == 30 * 86400
    response = call(token)
    assert "\nRateLimit-Limit: 20000" in response and "\nRateLimit-Remaining: 19995" in response, response
    customer.picture("customer-overview")
    customer.send("All products", "of 20,000 calls are left")


def customer_downgrades(customer: Person, key: str) -> None:
    customer.close_dialogs()
    customer.click("My application", ACCESS + "//a")
    customer.tab("Subscriptions")
    customer.click("Change plan", "button")
    customer.click("Free trial", "dialog//label")
    customer.confirm()
    assert "\nRateLimit-Limit: 2\n" in order_until(customer, key, 429)
    customer.see("0 of 2 until", "table[@aria-label='Subscriptions']")
    customer.tab("Settings")
    customer.click("Delete this application", "button")
    customer.see("wait a whole period of the quota for the plan Free trial", "dialog")
    customer.click("Cancel", "button")


def publisher_suspends(publisher: Person, customer: Person, key: str, token: str) -> None:
    publisher.click("Customers", "a")
    assert "Online-Store v1: Free trial" in publisher.see(CUSTOMER, "tr").text
    publisher.click("Suspend", "button")
    publisher.write("dialog textarea", OVERDUE)
    assert "Suspend cleo?" in publisher.confirm()
    assert "suspended" in order_until(customer, key, 403) and " 403 " in call(token)
    publisher.see(OVERDUE, "tr")
    publisher.picture("customers")
    assert OVERDUE in mail(customer, CUSTOMER, "is suspended")
    customer.driver.refresh()
    customer.see(OVERDUE)
    customer.picture("customer-suspended")


def publisher_resumes(publisher: Person, key: str) -> None:
    publisher.click("Resume", "button")
    order_until(publisher, key, 429)
    mail(publisher, CUSTOMER, "is resumed")
    publisher.click("Online-Store v1", "a")
    publisher.click("Change plan", "button")
    publisher.click("Business", "dialog//label")
    publisher.confirm()
    order_until(publisher, key, 200)


def publisher_downloads_the_month(publisher: Person) -> None:
    publisher.driver.execute_cdp_cmd(
        "Browser.setDownloadBehavior", {"behavior": "allow", "downloadPath": os.environ["TMP"]}
    )
    publisher.click("Customers", "a")
    publisher.click("Download CSV", "a")
    text = publisher.wait(
        "the file", lambda _: "".join(f.read_text() for f in pathlib.Path(os.environ["TMP"]).glob("usage-*.csv"))
    )
    rows = {row["plan"]: row for row in csv.DictReader(text.splitlines()) if row["email"] == CUSTOMER}
    assert set(rows) == {"free", "business"} and rows["free"]["succeeded"] == "2", text


def publisher_deprecates(publisher: Person) -> None:
    publisher.click("Manage", "header//a")
    publisher.click("Online-Store v1", "table[@aria-label='APIs']//a")
    publisher.tab("Settings")
    publisher.click("Deprecate", "button")
    assert CUSTOMER in publisher.confirm()
    mail(publisher, CUSTOMER, "Online-Store v1 is deprecated")


def main() -> None:
    customer, publisher = Person(), Person()
    try:
        publisher.go("/auth/login")
        publisher.write("input[name=username]", "ann")
        publisher.write("input[name=password]", "ann" + Keys.ENTER)
        publisher.see("Payroll", "a")
        customer_registers(customer)
        customer_searches(customer)
        former = customer_reaches_the_limit(customer)
        customer_asks_for_more(customer)
        key = customer_adds_a_key(customer)
        publisher_approves(publisher)
        customer_uses_the_larger_plan(customer, key, former)
        customer_downgrades(customer, key)
        publisher_suspends(publisher, customer, key, former)
        publisher_resumes(publisher, key)
        publisher_downloads_the_month(publisher)
        publisher_deprecates(publisher)
        for person in (customer, publisher):
            errors = [
                entry
                for entry in person.driver.get_log("browser")
                if entry["level"] == "SEVERE" and entry["source"] != "network"
                if "/realms/shop/" not in entry["message"]  # the scripts of Keycloak's pages are not ours
            ]
            assert not errors, errors
    finally:
        customer.driver.quit()
        publisher.driver.quit()


if __name__ == "__main__":
    main()

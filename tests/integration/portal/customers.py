"""A customer and a publisher at the portal's pages, in a real Chromium. customers.sh runs it."""
import base64
import json
import os
import pathlib
import re

from devportal import Person, curl, token_of
from selenium.webdriver.common.keys import Keys

ACCESS = "section[@aria-label='Your access']"
CONSOLE = "section[@aria-label='Console']"
CUSTOMER = "cleo@example.org"
REASON = "We open <b>ten</b> shops."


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


def claims_of(token: str) -> dict:
    return dict(json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "==")))


def customer_registers(customer: Person) -> None:
    customer.go("/devportal")
    customer.see("Create an account", "main//a")
    customer.picture("customer-welcome")
    customer.click("Create an account", "main//a")
    for name, value in {"username": "cleo", "password": "secret", "password-confirm": "secret", "email": CUSTOMER, "firstName": "Cleo",
                        "lastName": "C" + Keys.ENTER}.items():
        customer.write(f"#kc-register-form input[name={name}]", value)
    customer.driver.get(link_in(mail(customer, CUSTOMER, "Verify email")))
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
    customer.click("Get a key", "button")
    token = token_of(customer)
    assert "\nRateLimit-Remaining: 1" in call(token)
    customer.send("Special offers", "200 The gateway answered")
    customer.click("Send", "button")
    status = customer.see("429", CONSOLE + "//span[@class='status']")
    customer.wait("the response is in view", lambda driver: driver.execute_script(
        "const {top, bottom} = arguments[0].getBoundingClientRect(); return top > 0 && bottom < innerHeight", status))
    customer.click("429", "section[@aria-label='Response examples']//button")
    documented = json.loads(customer.see("fault", "section[@aria-label='Response examples']//pre").text)
    head, body = call(token).split("\n\n")
    assert json.loads(body) == documented and "\nRetry-After: " in head, (head, body, documented)
    customer.picture("customer-429")
    return token


def customer_asks_for_more(customer: Person) -> None:
    customer.click("Get a larger plan", CONSOLE + "//button")
    customer.write("dialog textarea", REASON)
    customer.picture("customer-request")
    assert "Unlimited" not in customer.confirm()
    customer.see("Your request for Business waits for approval")
    customer.get_key("Second")
    customer.see("allows one subscription for each owner")


def publisher_approves(publisher: Person) -> None:
    body = mail(publisher, "ann@example.com", "Online-Store v1: request for the plan Business")
    assert f"> {REASON}" in body and CUSTOMER in body, body
    publisher.driver.get(link_in(body))
    publisher.see("1", "span[@class='badge']")
    assert REASON in publisher.see("Plan Business instead of Free trial", "tr").text
    publisher.picture("customer-publisher")
    publisher.click("Approve", "button")
    publisher.see("No subscription waits")


def customer_uses_the_larger_plan(customer: Person, former: str) -> None:
    customer.driver.get(link_in(mail(customer, CUSTOMER, "the plan Business was approved")))
    customer.see("Business was approved")
    request_id = re.findall(r"X-Request-ID: (\S+)", refused := call(former), re.IGNORECASE)[0]
    assert " 429 " in refused
    customer.see_in_usage(request_id)
    assert "GET /products" in customer.see(request_id, "tr").text
    quotas = customer.see("Quota left", "table[@aria-label='Subscriptions']").text
    assert "Older ones keep Free trial:\n0 of 2" in quotas and "\n19,998 of 20,000" in quotas, quotas
    customer.click("Get a new token", "button")
    customer.see("Access token", "dt")
    customer.picture("customer-approved")
    customer.click("Online-Store", "a")
    customer.click("Fill in a new token for 30 days", "button")
    token = re.findall(r"Bearer ([\w.-]+)", customer.see("Bearer ey", "pre").text)[0]
    assert claims_of(token)["exp"] - claims_of(token)["iat"] == 30 * 86400
    response = call(token)
    assert "\nRateLimit-Limit: 20000" in response and "\nRateLimit-Remaining: 19997" in response, response
    customer.picture("customer-overview")
    customer.send("All products", "of 20000 calls are left")


def publisher_deprecates(publisher: Person) -> None:
    publisher.click("v1", "li[h2[.='Online-Store']]//a")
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
        publisher_approves(publisher)
        customer_uses_the_larger_plan(customer, former)
        publisher_deprecates(publisher)
        for person in (customer, publisher):
            errors = [entry for entry in person.driver.get_log("browser") if entry["level"] == "SEVERE" and entry["source"] != "network"]
            assert not errors, errors
    finally:
        customer.driver.quit()
        publisher.driver.quit()


if __name__ == "__main__":
    main()

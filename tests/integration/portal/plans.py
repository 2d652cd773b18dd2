"""A team and a publisher at the portal's pages, in a real Chromium. plans.sh runs it."""

import hashlib
import json
import os
import subprocess

from devportal import PORTAL, Person, curl
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys

PRODUCTS = os.environ["GATEWAY"] + "/store/v1/products"
ACCESS = "section[@aria-label='Your access']"
CONTACT = "shop+api@example.com"


def sign_in(person: Person, name: str, path: str) -> None:
    person.driver.execute_cdp_cmd("Network.clearBrowserCookies", {})
    person.go(f"/auth/login?to={path}")
    person.wait("the provider's form", lambda driver: driver.find_elements(By.NAME, "username"))[0].send_keys(name)
    person.write("input[name=password]", name)
    person.driver.find_element(By.TAG_NAME, "form").submit()
    person.see(name, "header//summary")


def fill(person: Person, label: str, text: str) -> None:
    person.see(label, "label").find_element(By.TAG_NAME, "input").send_keys(Keys.CONTROL, "a", Keys.NULL, text)


def token_get(client: str) -> str:
    return str(
        json.loads(curl(f"{PORTAL}/oauth2/token", "-u", client, "-d", "grant_type=client_credentials"))["access_token"]
    )


def statuses(token: str, n: int) -> list[int]:
    return [
        int(curl("-o", os.devnull, "-w", "%{http_code}", PRODUCTS, "-H", f"Authorization: Bearer {token}"))
        for _ in range(n)
    ]


def see_after_reload(person: Person, text: str) -> None:
    """Calls are counted a few seconds later."""

    def is_counted(_: object) -> bool:
        person.driver.refresh()
        return text in person.see("Quota left", "table[@aria-label='Subscriptions']").text

    person.wait(repr(text), is_counted, 1)


def visitor_compares_plans(person: Person) -> str:
    """Returns the API's id."""
    person.go("/devportal")
    person.click("Online-Store", "a")
    plans = person.see("starter", "section[@aria-label='Plans']").text
    for text in (
        "5 calls or 9,000 cost units per 2 days",
        "<i>To try it</i>",
        "20,000 calls or 2 GB per 2 days",
        "5,000 calls per minute",
        "Needs approval",
    ):
        assert text in plans, plans
    return str(person.driver.current_url.rsplit("/", 1)[1])


def subscriber_reaches_the_limit(person: Person, api: str) -> str:
    """Returns client id and secret."""
    sign_in(person, "bob", f"/devportal/apis/{api}")
    person.open_key_form()
    fill(person, "Name of the application", "Till")
    fill(person, "Contact", CONTACT)
    person.click("Team sales", "option")
    person.picture("plans")
    person.submit_key_form()
    client = f"{person.value_of('Client ID')}:{person.value_of('Client secret')}"
    person.click("Done", "button")
    person.see("5 of 5", ACCESS)
    assert statuses(token_get(client), 7) == [200] * 5 + [429] * 2
    person.click("Till", "a")
    person.tab("Subscriptions")
    see_after_reload(person, "0 of 5 until")
    see_after_reload(person, "Cost units: 9,000 of 9,000 until")
    person.click("Change plan", "button")
    person.click("business", "dialog//label")
    person.picture("change-plan")
    person.confirm()
    person.see("business waits for approval")
    assert statuses(token_get(client), 1) == [429]
    return client


def team_keeps_the_application(person: Person, api: str, client: str) -> None:
    application = person.driver.current_url.removeprefix(PORTAL)
    subprocess.run(
        ["kubectl", "delete", "configmap", "-n", "wso2", "portal-user-" + hashlib.sha256(b"bob").hexdigest()[:32]],
        check=True,
    )
    sign_in(person, "dan", application)
    person.see("There is no application")

    sign_in(person, "cat", "/devportal/applications")
    person.see("Team sales", "li")
    fill(person, "Name", "Scanner")
    person.picture("teams")
    person.click("Create", "button")
    person.tab("Settings")
    person.click("Transfer", "button")
    person.click("Keep its keys", "dialog//label")
    assert "Give Scanner to team sales?" in person.confirm()
    person.see("all its members share")
    person.go(application)
    person.tab("Keys")
    assert client.startswith(person.value_of("Client ID"))
    person.tab("Usage")
    person.see("429, code 900804")
    person.picture("team-application")
    person.go(f"/devportal/apis/{api}")
    person.see("0 of 5 until", ACCESS)
    person.picture("quota")


def subscriber_is_warned_of_a_smaller_plan(person: Person, application: str) -> None:
    sign_in(person, "cat", application)
    person.click("Change plan", "button")
    person.see("Needs approval", "dialog//label[contains(., 'business')]")
    assert "To return" not in person.see("Cancel", "dialog").text
    person.click("Gold", "dialog//label")
    assert "429" not in person.see("To return to business, you will need a publisher’s approval.", "dialog").text
    person.click("starter", "dialog//label")
    person.see("use up the quota of starter, so all calls will get status 429 until", "dialog")
    person.check("smaller-plan")
    # Without figures, the rule is stated for a smaller plan with the same counter.
    smaller, larger = person.driver.execute_async_script("""
        const plans = [5, 50].map(count => ({name: `p${count}`, limit: {count, seconds: 86400}}))
        import('/devportal/quota.js').then(({quotaWarning}) => [quotaWarning(plans, 'p50', 'p5'), quotaWarning(plans, 'p5', 'p50')]).then(arguments[0])""")
    assert "count towards p5" in smaller and larger is None, (smaller, larger)


def shared_plan_shows_the_calls_to_other_apis(person: Person) -> None:
    shared, own, limit = person.driver.execute_async_script("""
        const limit = {count: 5, seconds: 86400}
        const pro = {name: 'pro', limit: {...limit, shared: true, burst: {count: 2, seconds: 1}}}
        const api = {id: 'v2', plans: [pro, {name: 'own', limit}]}
        const count = {limit: 5, remaining: 1, resets: Date.now() / 1000 + 3600, shared: 'id'}
        const report = {rows: [{api: 'v2', planQuota: {...count, remaining: 4}}], sharedQuotas: {v2: {pro: {count}}}}
        Promise.all([import('/devportal/quota.js'), import('/devportal/plans.js')]).then(([quota, plans]) => [
            ...['pro', 'own'].map(policy => quota.quotaView({api, policy}, quota.quotaRowOf(report, api))[0].textContent),
            plans.planLimit(pro),
        ]).then(arguments[0])""")
    assert shared.startswith("1 of 5 until") and own == "5 of 5", (shared, own)
    assert limit == "5 calls per day across all APIs of this plan, and at most 2 calls per second", limit


def publisher_changes_the_plan(person: Person, client: str, application: str) -> None:
    before = token_get(client)
    sign_in(person, "ann", "/devportal/publisher")
    assert CONTACT in person.see("Plan business instead of starter", "tr").text
    person.check("requests")
    person.click("Approve", "button")
    person.see("No subscription waits")
    person.wait("the larger plan", lambda _: statuses(before, 1) == [200])
    subscriber_is_warned_of_a_smaller_plan(person, application)
    shared_plan_shows_the_calls_to_other_apis(person)

    sign_in(person, "ann", "/devportal/publisher")
    person.click("v1", "a")
    person.tab("Subscribers")
    person.click("Change plan", "button")
    person.click("starter", "dialog//label")
    person.confirm()
    person.see("starter", "table[@aria-label='Subscribers']")
    person.wait("the smaller plan", lambda _: statuses(before, 1) == [429])


def suspension_names_the_applications_of_teams(person: Person) -> None:
    back = person.driver.current_url.removeprefix(PORTAL)
    person.click("Customers", "nav/a")
    fill(person, "Name or address", "cat")
    person.click("Suspend", "tr[td[1][contains(., 'cat')]]//button")
    assert "Till (team sales)" in person.see("These applications of their teams keep working", "dialog").text
    person.picture("suspend")
    person.go(back)


def publisher_deprecates_and_undoes_it(person: Person, api: str) -> None:
    person.tab("Settings")
    person.click("Deprecate", "button")
    date = person.see("End date", "dialog//label").find_element(By.TAG_NAME, "input")
    person.driver.execute_script("arguments[0].value = '2099-01-01'", date)  # typing depends on the locale
    assert (
        person.see("Write to 1 contact", "a").get_attribute("href").startswith("mailto:?bcc=shop%2Bapi%40example.com&")
    )
    person.picture("deprecate")
    assert f"Till (team sales) {CONTACT}" in " ".join(person.confirm().split())
    person.see("Online-Store v2", "dd")
    person.picture("manage-plans")
    person.wait("header Sunset", lambda _: "\nSunset: Thu, 01 Jan 2099" in curl("-i", PRODUCTS))

    person.click("The page that developers see", "a")
    person.see("ends on 1 Jan 2099. It takes no new subscribers. Its successor is Online-Store v2.")
    person.go(f"/devportal/publisher/{api}/settings")
    person.click("Undo the deprecation", "button")
    person.see("It is published")
    person.wait("no header Deprecation", lambda _: "Deprecation" not in curl("-i", PRODUCTS))


def developer_keeps_the_chosen_application(person: Person, api: str) -> None:
    """The choice survives a reload, and can still be changed while the API is deprecated."""

    def choose(application: str) -> None:
        sign_in(person, "cat", f"/devportal/apis/{api}")
        person.open_key_form()
        person.click(application, "option")
        person.submit_key_form()
        person.see(f"are sent as {application}.")
        person.driver.refresh()
        assert f"are sent as {application}." in person.see("are sent as", "p").text

    choose("Scanner")
    sign_in(person, "ann", f"/devportal/publisher/{api}/settings")
    person.click("Deprecate", "button")
    person.confirm()
    choose("Till")
    person.open_key_form()
    assert not person.driver.find_elements(By.XPATH, "//option[.='A new one']")
    person.close_dialogs()
    person.click("Applications", "a")
    person.click("Scanner", "a")
    person.tab("Subscriptions")
    person.click("Unsubscribe", "button")
    person.confirm()
    sign_in(person, "ann", f"/devportal/publisher/{api}/settings")
    person.click("Undo the deprecation", "button")
    person.see("It is published")


def publisher_joins_an_import_and_undoes_it(person: Person) -> None:
    made = person.driver.execute_async_script("""
        const headers = {'Content-Type': 'application/json', 'X-Requested-With': 'test'}
        const body = JSON.stringify({name: '<i>Draft</i>', version: 'v2', context: '/draft'})
        fetch('/api/am/publisher/v1/apis', {method: 'POST', headers, body}).then(response => response.json()).then(arguments[0])""")
    person.go(f"/devportal/publisher/{made['id']}/settings")
    person.see("The import will join the first API")
    person.see("Running API", "label").find_element(By.XPATH, ".//option[contains(., 'Online-Store v2')]").click()
    person.click("Join", "button")
    person.see("The import has joined the API default/online-store-v2")
    person.click("Undo the join", "button")
    person.confirm()
    person.see("Choose the API that it describes")
    person.picture("join")
    person.go("/devportal/publisher")
    person.see("The import <i>Draft</i> v2 has not joined a running API")


def other_teams_deploy() -> None:
    """Brings the number of running APIs to sixty."""
    items = [{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": f"team-{i}"}} for i in range(12)]
    for i in range(58):
        title = ("Payroll", "Invoices and credit notes", "Stock", "Shipping")[i % 4]
        spec = {
            "title": f"{title} {i}",
            "version": "v1",
            "context": f"/{i}",
            "api": f"api-{i}",
            "state": "PUBLISHED" if i % 7 else "DEPRECATED",
        }
        items.append(
            {
                "apiVersion": "wso2.com/v1alpha1",
                "kind": "PortalAPI",
                "metadata": {"namespace": f"team-{i % 12}", "name": f"api-{i}"},
                "spec": spec,
            }
        )
    subprocess.run(
        ["kubectl", "create", "-f", "-"],
        input=json.dumps({"apiVersion": "v1", "kind": "List", "items": items}),
        text=True,
        check=True,
    )


def status_for_author() -> str:
    command = [os.environ["APICTL"], "status", "online-store", "--kubeconfig", os.environ["TMP"] + "/author"]
    return subprocess.run(command, capture_output=True, text=True, check=False).stdout


def team_manages_only_its_apis(person: Person, client: str) -> None:
    other_teams_deploy()
    person.wait("all APIs", lambda driver: driver.refresh() or person.see(" APIs", "p").text == "61 APIs", 1)
    person.picture("manage-sixty")
    fill(person, "Title, namespace or name", "team-11")
    person.see("4 of 61 APIs")

    sign_in(person, "sam", "/devportal/customers")
    person.see("Online-Store v1", "table")
    assert "Suspend" not in person.text()
    person.click("Manage", "nav/a")
    person.see("2 APIs")
    person.click("Online-Store v1", "a")
    person.tab("Subscribers")
    token = token_get(client)
    person.click("Change plan", "button")
    person.click("business", "dialog//label")
    person.confirm()
    person.wait("the larger plan", lambda _: statuses(token, 1) == [200])
    person.click("Block", "table[@aria-label='Subscribers']//button")
    assert "keep working at other APIs" in person.confirm()
    person.wait("the block", lambda _: statuses(token, 1) == [403])
    person.click("Unblock", "button")
    person.wait("the same token works again", lambda _: statuses(token, 1) == [200])

    person.see("Active", "table[@aria-label='Subscribers']")
    person.tab("Settings")
    person.click("Block", "button")
    person.confirm()
    person.wait(
        "the override", lambda _: 'user "sam" has set the state of /store/v1/ to "BLOCKED"' in status_for_author(), 1
    )
    assert "its state in the portal is BLOCKED" in status_for_author()


def developer_tells_staging_from_production(person: Person) -> None:
    spec = {"title": "Stock 2", "version": "v1", "context": "/2", "api": "staged"}
    staged = {
        "apiVersion": "wso2.com/v1alpha1",
        "kind": "PortalAPI",
        "metadata": {"namespace": "team-1", "name": "staged"},
        "spec": spec,
    }
    subprocess.run(["kubectl", "create", "-f", "-"], input=json.dumps(staged), text=True, check=True)
    sign_in(person, "cat", "/devportal/")
    person.see("v1 (team-1)", "a")
    person.click("v1 (team-2)", "a")
    person.see("v1 (team-2)", "h1")
    person.see("v1 (team-1)", "select")


def main() -> None:
    person = Person()
    try:
        api = visitor_compares_plans(person)
        client = subscriber_reaches_the_limit(person, api)
        application = person.driver.current_url.removeprefix(PORTAL)
        team_keeps_the_application(person, api, client)
        publisher_changes_the_plan(person, client, application)
        suspension_names_the_applications_of_teams(person)
        publisher_deprecates_and_undoes_it(person, api)
        developer_keeps_the_chosen_application(person, api)
        publisher_joins_an_import_and_undoes_it(person)
        team_manages_only_its_apis(person, client)
        developer_tells_staging_from_production(person)
        errors = [
            entry
            for entry in person.driver.get_log("browser")
            if entry["level"] == "SEVERE" and entry["source"] != "network"
        ]
        assert not errors, errors
    finally:
        person.driver.quit()


if __name__ == "__main__":
    main()

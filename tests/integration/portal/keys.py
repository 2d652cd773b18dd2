"""An application moves from v1 to v2, in a real Chromium. A real gateway must do what each dialog has said. keys.sh runs it."""

import os

from devportal import Person, curl, run


def expect(person: Person, key: str, *statuses: int) -> None:
    """Waits until the key gets these statuses from v1 and v2."""

    def status(version: str) -> int:
        return int(
            curl(
                "-o",
                os.devnull,
                "-w",
                "%{http_code}",
                f"{os.environ['GATEWAY']}/{version}/products",
                "-H",
                f"api_key: {key}",
            )
        )

    person.wait(f"the statuses {statuses}", lambda _: (status("v1"), status("v2")) == statuses, 0.5)


def open_application(person: Person, tab: str) -> None:
    person.go("/devportal/applications")
    person.click("Till", "a")
    person.tab(tab)


def add_key(person: Person, name: str) -> str:
    open_application(person, "Usage")
    return person.add_api_key(name)


def get_secret(person: Person, api: str, new_application: str = "") -> None:
    person.go(f"/devportal/apis/{api}")
    person.open_key_form()
    person.click("Client secret", "dialog//label")
    person.submit_key_form(new_application)


def subscribe(person: Person, api: str) -> None:
    get_secret(person, api)
    person.see("It has a client secret already")
    person.click("Done", "button")


def begin_to_leave_v1(person: Person) -> None:
    open_application(person, "Subscriptions")
    person.click("Unsubscribe", "tr[contains(., 'Store v1')]//button")


def move(person: Person, v1: str, v2: str) -> str:
    """Returns a key for v2."""
    get_secret(person, v1, "Till")
    person.see("Copy the secret now")
    old = add_key(person, "<b>old</b>")
    subscribe(person, v2)
    person.see(f"<b>old</b> …{old[-4:]} does not cover this API")
    person.picture("keys-offer")
    expect(person, old, 200, 403)
    person.get_key()
    new = person.copy("dialog//dl")
    expect(person, new, 403, 200)

    both = add_key(person, "both")
    assert "Store v2" not in person.see("Store v1", "tr[contains(., 'old')]").text
    assert "Store v2" in person.see("Store v1", "tr[contains(., 'both')]").text
    begin_to_leave_v1(person)
    person.see(f"<b>old</b> …{old[-4:]} is revoked, and stops working at Store v1.", "dialog")
    person.see(f"both …{both[-4:]} stops working at Store v1, and keeps working at Store v2.", "dialog")
    person.picture("keys-unsubscribe")
    assert f"…{new[-4:]}" not in person.confirm()
    expect(person, old, 401, 401)
    expect(person, both, 403, 200)
    subscribe(person, v1)
    assert "does not cover" not in person.text()
    expect(person, both, 200, 200)
    return new


def block_and_delete(person: Person, v1: str, new: str) -> None:
    last = add_key(person, "last")
    person.click("Revoke", "tr[contains(., 'last')]//button")
    person.see("refused at Store v2 and Store v1 within", "dialog")
    person.go(f"/devportal/publisher/{v1}/subscribers")
    person.click("Block", "table[@aria-label='Subscribers']//button")
    assert f"last …{last[-4:]} is revoked, and stops working at Store v2 and Store v1." in person.confirm()
    expect(person, last, 401, 401)
    expect(person, new, 403, 200)
    open_application(person, "Settings")
    person.click("Delete this application", "button")
    person.see("Secret 1", "dialog")
    assert f"API key …{new[-4:]} is revoked, and stops working at Store v2." in person.confirm()
    expect(person, new, 401, 401)


def undo_a_join(person: Person, v2: str) -> None:
    """An import joins v2 while that has no subscribers, so later subscriptions belong to the import."""

    def send(method: str, path: str, body: dict) -> dict:
        return dict(
            person.driver.execute_async_script(
                """
            const [method, path, body, done] = arguments
            const headers = {'Content-Type': 'application/json', 'X-Requested-With': 'test'}
            fetch(path, {method, headers, body: JSON.stringify(body)}).then(response => response.json()).then(done)""",
                method,
                path,
                body,
            )
        )

    made = send("POST", "/api/am/publisher/v1/apis", {"name": "Draft", "version": "v1", "context": "/draft"})["id"]
    assert send("PUT", f"/api/portal/v1/apis/{made}/join", {"api": v2})["state"] == "joined"
    send("POST", f"/api/am/publisher/v1/apis/change-lifecycle?apiId={made}&action=Publish", {})
    get_secret(person, made, "Till")
    person.see("Copy the secret now")
    key = add_key(person, "joined")
    expect(person, key, 403, 200)
    person.go(f"/devportal/publisher/{made}/settings")
    person.click("Undo the join", "button")
    person.see("Till of admin", "dialog")
    person.picture("keys-undo-join")
    assert f"joined …{key[-4:]} is revoked, and stops working at Store v2." in person.confirm()
    expect(person, key, 401, 401)


def story(person: Person) -> None:
    person.go("/devportal/applications")
    person.click("Sign in", "main//a")
    person.sign_in()
    person.see("admin", "header//summary")
    listed = person.driver.execute_async_script(
        "fetch('/api/portal/v1/apis').then(response => response.json()).then(arguments[0])"
    )
    ids = {api["version"]: api["id"] for api in listed["apis"]}
    new = move(person, ids["v1"], ids["v2"])
    block_and_delete(person, ids["v1"], new)
    undo_a_join(person, ids["v2"])


if __name__ == "__main__":
    run(story)

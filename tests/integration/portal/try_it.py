"""The console and its copies send the same requests: try_it.py TEST. try_it.sh runs it."""

import email.parser
import email.policy
import http.server
import json
import os
import subprocess
import sys
import threading
from typing import Any, NamedTuple

from clients import LANGUAGES, WORK, execute
from devportal import ADDRESS, CONSOLE, PORTAL, RESULT, Person, curl, run
from encodings_api import generated_paths
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys

SAMPLE = "section[@aria-label='Request sample']"
ACCEPT = {"accept": "application/json, */*"}


class Request(NamedTuple):
    target: str
    headers: dict[str, str]
    body: object


received: list[Request] = []


def parts_of(content_type: str, data: bytes) -> list[tuple]:
    head = f"Content-Type: {content_type}\r\n\r\n".encode()
    return [
        (part.get_param("name", header="content-disposition"), part.get_content_type(), part.get_payload(decode=True))
        for part in email.parser.BytesParser(policy=email.policy.HTTP).parsebytes(head + data).iter_parts()
    ]


class Backend(http.server.BaseHTTPRequestHandler):
    """Records each request, with the headers that a person or the document chooses."""

    def do_GET(self) -> None:
        data = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        headers = {
            name.lower(): value
            for name, value in self.headers.items()
            if name.lower() in ("accept", "content-type", "x-tenant", "cookie") or name[1:].isdigit()
        }
        is_multipart = headers.get("content-type", "").startswith("multipart/")
        body = parts_of(headers.pop("content-type"), data) if is_multipart else data
        if data and headers.get("content-type") == "application/json":
            body = json.loads(data)  # each language has its own white space
        received.append(Request(self.path, headers, body))
        self.send_response(401 if self.path == "/denied" else 200)
        self.end_headers()
        self.wfile.write(b"x" * 300_000 if self.path == "/large" else b"accepted")

    do_POST = do_GET

    def log_message(self, *_: object) -> None:
        pass


def get_key(person: Person, application: str, kind: str) -> None:
    person.open_key_form()
    person.click(kind, "dialog//label")
    person.submit_key_form(application)
    person.see("it is not shown again")


def begin(person: Person, application: str) -> None:
    person.go("/auth/login?to=/devportal/")
    person.sign_in()
    person.click("Shop", "h2/a")
    get_key(person, application, "API key")


def replace(person: Person, css: str, text: str) -> None:
    person.write(css, Keys.CONTROL + "a" + Keys.NULL + Keys.DELETE + text)


def press_send(person: Person) -> str:
    """Returns the text of the response's pane."""
    received.clear()
    person.click("Send", "dialog//button")
    person.wait_for_last_action()
    return str(person.see("Response", "section[@aria-label='Response']").text)


def send_both_ways(person: Person) -> Request:
    """Returns the request that the backend has got from Send, and from the copied command too."""
    response = press_send(person)
    command = person.copy(ADDRESS)
    assert "200 The backend answered" in response, (response, person.driver.get_log("browser"), command)
    output = execute("sh", "-c", command)
    assert len(received) == 2 and received[0] == received[1], (command, output, received)
    return received[0]


def open_console(person: Person, title: str) -> None:
    person.open(title)
    person.click("Try it", "button")


def encodings(person: Person) -> None:
    begin(person, "Encodings")
    (WORK / "FILE").write_bytes(bytes(range(256)))
    for item in generated_paths().values():
        (operation,) = item.values()
        open_console(person, operation["summary"])
        for file in person.driver.find_elements(By.CSS_SELECTOR, "input[type=file]"):
            file.send_keys(str(WORK / "FILE"))
        sent = send_both_ways(person)
        person.close_dialogs()
        for language, (name, command) in LANGUAGES.items():
            person.click(language, SAMPLE + "//button")
            code = person.copy(SAMPLE + "/header")
            (WORK / name).write_text(f"{code}\n", encoding="utf-8")
            received.clear()
            output = execute(*command, name)
            assert [same_quotes(r) for r in received] == [same_quotes(sent)], (code, output, sent, received)
        assert not execute("gofmt", "-d", "sample.go")


def same_quotes(request: Request) -> Request:
    """Node.js escapes an apostrophe in a query, which does not change its meaning."""
    return request._replace(target=request.target.replace("%27", "'"))


def new_key_survives_escape_and_gets_a_call_that_works(person: Person) -> None:
    for _ in range(3):
        person.driver.switch_to.active_element.send_keys(Keys.ESCAPE)
    command = person.copy("dialog//section[@aria-label='Command']")
    assert execute("sh", "-c", command) == "accepted" and received[-1].target == "/list", command


def first_call_says_what_to_replace(person: Person) -> None:
    remarks = person.driver.execute_async_script("""
        const modules = ['context', 'commands'].map(name => import(`/devportal/reference/${name}.js`))
        Promise.all(modules).then(async ([{loadContext}, {firstCall}]) => {
            const context = await loadContext(location.pathname.split('/')[3])
            const among = (...paths) => firstCall({...context, outline: {operations:
                context.outline.operations.filter(({path}) => paths.includes(path))}}, {apiKey: 'k'}).remarks
            return [among('/old', '/search'), among('/k/{key}'), among('/old')]
        }).then(arguments[0])""")
    assert remarks == [
        ["Replace the value of q first."],
        ["Replace {key} in the path first."],
        ["This operation is deprecated."],
    ], remarks


def operations_send_what_is_shown(person: Person) -> None:
    open_console(person, "Add a note")
    person.write("textarea[name=headers]", "X-Tenant: red\naccept: text/csv")
    shown = person.see("X-Tenant", CONSOLE + "//pre").text
    assert shown == "Content-Type: application/json\nX-Tenant: red\naccept: text/csv\nkey: …", shown
    sent = send_both_ways(person)
    assert sent.headers == {"content-type": "application/json", "x-tenant": "red", "accept": "text/csv"}, sent
    person.picture("try-it-with-headers")
    replace(person, "textarea[name=headers]", "")
    replace(person, ".console textarea", "")
    assert send_both_ways(person) == Request("/notes", ACCEPT, b"")

    open_console(person, "Pay once")
    person.write("textarea[name=headers]", "Accept: text/csv")
    assert "401" in press_send(person) and len(received) == 1, received

    open_console(person, "Add a code")
    assert person.copy(ADDRESS).startswith("# Replace the value of iata first.\n")
    replace(person, ".console textarea", '{"iata": "LHR"}')
    assert person.copy(ADDRESS).startswith("curl")

    person.open("Read a value")
    assert "# Replace {key} in the path first.\n" in person.copy(SAMPLE + "/header")
    person.picture("sample-with-a-placeholder")
    person.click("Try it", "button")
    person.write(".console input:invalid", "colour")
    assert send_both_ways(person).target == "/k/colour"

    open_console(person, "Download everything")
    response = press_send(person)
    assert "more than the 256 kB" in response and "down" not in response, response


def enter_waits_for_the_present_search(person: Person) -> None:
    person.go("/devportal/?q=note")
    person.see("Add a note", RESULT)
    person.hold_requests("q=invoices")
    replace(person, "input[type=search]", "invoices" + Keys.ENTER)
    person.wait_for_held_request()
    assert person.driver.current_url.endswith("?q=note")
    person.release_requests()
    person.see("Routes", "h2")


def route_is_found_and_sent_as_typed(person: Person) -> None:
    person.close_dialogs()
    get_key(person, "", "Client secret")
    person.go("/devportal/")
    person.write("input[type=search]", "invoices")
    person.see("1 operation in 1 API")
    person.picture("found-route")
    for path in ("/shop/invoices", "/shop/invoices/17"):
        person.go(f"/devportal/?q={path}")
        person.see("/invoices/*", RESULT)
    enter_waits_for_the_present_search(person)
    person.see("Requests from this page are sent as")
    person.click("Try it at /invoices/*", "button")
    target = "/invoices/a%20b?flag&x=a%20b&z=%FF&t[]=1+2"
    for typed in (target, f"/shop{target}"):
        replace(person, "input[name=path]", typed)
        assert send_both_ways(person) == Request(target, ACCEPT, b"")


def revoked_token_is_replaced(person: Person) -> None:
    command = person.copy(ADDRESS)
    secret = next(key for key in keys_of(person) if key["kind"] == "secret")
    key_revoke(person, secret)
    application_ask(person, "({ask}, path) => ask('POST', `${path}/keys`, {})")
    person.wait("the revocation", lambda _: "900901" in execute("sh", "-c", command), 0.5)
    assert execute("sh", "-c", person.copy(ADDRESS)) == "accepted"
    send_both_ways(person)


def application_ask(person: Person, script: str) -> Any:
    """Runs a function of ({ask, get}, path), where path is that of the page's application."""
    return person.driver.execute_async_script(f"""
        import('/devportal/server.js').then(server => {{
            const id = localStorage.getItem(`application-for-${{location.pathname.split('/')[3]}}`)
            return ({script})(server, server.portal(`/applications/${{id}}`))
        }}).then(arguments[0])""")


def keys_of(person: Person) -> list[dict]:
    return application_ask(person, "async ({get}, path) => (await get(path)).keys")


def key_revoke(person: Person, key: dict) -> None:
    application_ask(person, f"({{ask}}, path) => ask('DELETE', `${{path}}/keys/{key['id']}`)")


def revoked_key_is_not_copied(person: Person) -> None:
    command = person.copy(SAMPLE + "/header")
    for key in keys_of(person)[1:]:
        key_revoke(person, key)
    person.wait("the revocation", lambda _: "900901" in execute("sh", "-c", command), 0.5)
    assert execute("sh", "-c", person.copy(SAMPLE + "/header")) == "accepted"


def asks_before_leaving(person: Person) -> bool:
    return person.driver.execute_script("return !dispatchEvent(new Event('beforeunload', {cancelable: true}))")


def back_keeps_the_key(person: Person, within: str) -> str:
    """Begins in a dialog with a new key, and returns the text of its Copy button."""
    text, address = person.copy(within), person.driver.current_url
    person.driver.back()
    person.wait("the previous page", lambda driver: driver.current_url != address)
    assert person.copy(within) == text and asks_before_leaving(person)
    stored = person.driver.execute_script("return JSON.stringify([history.state, localStorage, sessionStorage])")
    assert text[-30:] not in stored
    person.click("Done", "button")
    person.wait("no dialog", lambda driver: not driver.find_elements(By.TAG_NAME, "dialog"))
    assert not asks_before_leaving(person)
    person.driver.forward()
    return text


def cancel_creates_no_key_or_shows_it(person: Person) -> None:
    person.click("First", "section[@aria-label='Your access']//a")
    person.tab("Keys")
    for request in ("token-service", "generate"):
        person.click("Add a key", "button")
        person.write("input[placeholder='Where it is used']", f"Slow {request}")
        person.hold_requests(request)
        person.click("Create the key", "button")
        person.wait_for_held_request()
        person.see("Cancel", "button").click()
        person.wait("no dialog", lambda driver: not driver.find_elements(By.TAG_NAME, "dialog"))
        assert asks_before_leaving(person)
        person.release_requests()
    person.see("already being created when you closed the dialog", "dialog")
    person.picture("late-key")
    key = person.copy("dialog//dl")
    person.click("Done", "button")
    assert "Slow token-service" not in person.see(f"Slow generate …{key[-4:]}", "table").text


def switching_creates_nothing(person: Person) -> None:
    before = keys_of(person)
    person.open_key_form()
    person.click("Client secret", "dialog//label")
    person.submit_key_form("Second")
    person.click("Done", "button")

    def switch(name: str) -> list[dict]:
        person.open_key_form()
        person.click(name, "dialog//option")
        if name == "Second":
            person.picture("switch-application")
        person.click("Use this application", "button")
        person.wait("no dialog", lambda driver: not driver.find_elements(By.TAG_NAME, "dialog"))
        person.see(f"are sent as {name}.")
        return keys_of(person)

    assert switch("First") == before
    assert [key["kind"] for key in switch("Second")] == ["secret"]
    assert switch("First") == before


def key_for_agents_survives_back(person: Person) -> None:
    patch = [{"op": "add", "path": "/spec/operations/0/tool", "value": "first"}]
    subprocess.run(
        ["kubectl", "patch", "portalapi", "online-store", "--type=json", "-p", json.dumps(patch)], check=True
    )
    api = json.loads(curl(f"{PORTAL}/api/portal/v1/apis"))["apis"][0]["id"]
    person.wait("the tool", lambda _: '"tool"' in curl(f"{PORTAL}/api/portal/v1/apis/{api}"))
    person.go("/devportal/")
    person.click("Shop", "h2/a")
    person.see("are sent as")
    person.click("Fill in a new API key", "button")
    person.see("is not shown again", "dialog")
    person.picture("key-for-agents")
    assert "key: ey" in back_keeps_the_key(person, "dialog")


def secrets(person: Person) -> None:
    begin(person, "First")
    back_keeps_the_key(person, "dialog//dl")
    person.open("List all")
    person.click("Insert a short-lived", "label")
    revoked_key_is_not_copied(person)
    switching_creates_nothing(person)
    cancel_creates_no_key_or_shows_it(person)
    key_for_agents_survives_back(person)


def console(person: Person) -> None:
    begin(person, "Console")
    new_key_survives_escape_and_gets_a_call_that_works(person)
    first_call_says_what_to_replace(person)
    operations_send_what_is_shown(person)
    errors = person.driver.get_log("browser")
    assert all("status of 502" in e["message"] or "/auth/me" in e["message"] for e in errors), json.dumps(errors)
    route_is_found_and_sent_as_typed(person)
    revoked_token_is_replaced(person)


if __name__ == "__main__":
    backend = http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ["BACKEND_PORT"])), Backend)
    threading.Thread(target=backend.serve_forever, daemon=True).start()
    run(globals()[sys.argv[1]])

"""What a developer takes from the reference reaches the backend: clients.py TEST. clients.sh runs it."""

import email.parser
import email.policy
import http.server
import json
import os
import pathlib
import subprocess
import sys
import threading
import urllib.parse

from devportal import Person, curl, run
from selenium.webdriver.common.keys import Keys

WORK = pathlib.Path(os.environ["TMP"])
GENERATOR = pathlib.Path("build/tools/generator/bin").absolute()
PHOTO = bytes(range(256)).decode("latin-1")
LANGUAGES = {
    "curl": ("sample.sh", ["sh"]),
    "Python": ("sample.py", [str(GENERATOR / "python")]),
    "JavaScript": ("sample.mjs", ["node"]),
    "Go": ("sample.go", ["go", "run"]),
}
# The title of an operation: what the backend gets from its sample.
REQUESTS = {
    "List trips": ["GET", "/trips", {"from": ["Kiel & Oslo"]}, "", ""],
    "Create a booking": [
        "POST",
        "/bookings",
        {},
        "application/json",
        {"passenger_name": 'O\'Neil "true" $HOME `id` \\ é', "seats": 2, "cabin": True, "note": None},
    ],
    "Add a photo": [
        "POST",
        "/bookings/b%207/photo",
        {},
        "multipart/form-data",
        {"caption": [None, "@front"], "photo": ["FILE", PHOTO]},
    ],
    "Replace the photo": ["PUT", "/bookings/b%207/photo", {}, "application/octet-stream", PHOTO],
    "Send feedback": ["POST", "/feedback", {}, "application/x-www-form-urlencoded", {"text": ["fast & 100% calm"]}],
}
GENERATED_CALL = """
import sys
from ferry_client import AuthenticatedClient
from ferry_client.api.bookings import create_booking
from ferry_client.api.trips import list_trips
from ferry_client.models import Booking
client = AuthenticatedClient(base_url=sys.argv[1], token=sys.argv[2], verify_ssl=False)
print(list_trips.sync_detailed(client=client, from_="Kiel").status_code.value,
      create_booking.sync_detailed(client=client, body=Booking(passenger_name="Ann")).status_code.value)
"""
received: list[list] = []


def body_of(content_type: str, data: bytes) -> object:
    if content_type.startswith("multipart/"):
        message = email.parser.BytesParser(policy=email.policy.HTTP).parsebytes(
            f"Content-Type: {content_type}\r\n\r\n".encode() + data
        )
        return {
            part.get_param("name", header="content-disposition"): [
                part.get_filename(),
                part.get_payload(decode=True).decode("latin-1"),
            ]
            for part in message.iter_parts()
        }
    if "json" in content_type:
        return json.loads(data)
    return urllib.parse.parse_qs(data.decode()) if "urlencoded" in content_type else data.decode("latin-1")


class Backend(http.server.BaseHTTPRequestHandler):
    """Records requests, and responds with the status that the query names."""

    def do_GET(self) -> None:
        url, content_type = urllib.parse.urlsplit(self.path), self.headers.get("Content-Type", "")
        query = urllib.parse.parse_qs(url.query)
        data = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        while "chunked" in self.headers.get("Transfer-Encoding", "") and (size := int(self.rfile.readline(), 16)):
            data += self.rfile.read(size + 2)[:size]
        received.append([self.command, url.path, query, content_type.split(";")[0], body_of(content_type, data)])
        self.send_response(int(query.get("status", ["200"])[0]))
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(b'{"passenger_name": "Ann"}')

    do_POST = do_PUT = do_GET


def execute(*command: str, token: str = "") -> str:
    done = subprocess.run(
        command, cwd=WORK, env=os.environ | {"TOKEN": token}, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done
    return done.stdout


def subscribe(person: Person, application: str) -> None:
    person.go("/devportal/")
    person.click("Ferry", "a")
    person.click("Get a key", "a")
    person.sign_in()
    person.submit_key_form(application)
    person.see("Copy the secret now")


def samples(person: Person) -> None:
    subscribe(person, "Samples")
    token = execute(
        "sh", "-c", person.copy("dialog//section[@aria-label='Command']") + ' >/dev/null; printf %s "$TOKEN"'
    )
    received.clear()
    person.open("List trips")
    person.click("Insert a short-lived", "label")
    for title, expected in REQUESTS.items():
        person.open(title)
        for language, (file, command) in LANGUAGES.items():
            person.click(language, "button")
            code = person.copy("section[@aria-label='Request sample']/header")
            (WORK / file).write_text(f"{code}\n", encoding="utf-8")
            output = execute(*command, file, token=token)
            assert received == [expected] and "Ann" in output, f"{code}\n{output}\n{received}"
            received.clear()
        assert not execute("gofmt", "-d", "sample.go")


def console(person: Person) -> None:
    subscribe(person, "Console")
    person.send("Create a booking", "200 The backend answered")
    person.write(".console textarea", ",")
    person.see("This is not valid JSON")
    for title in ("Add a photo", "Replace the photo"):
        person.open(title)
        person.click("Try it", "button")
        person.write("input[type=file]", str(WORK / "FILE"))
        person.click("Send", "dialog//button")
        person.see("200 The backend answered")
    assert received == [REQUESTS[title] for title in ("Create a booking", "Add a photo", "Replace the photo")], received
    person.close_dialogs()
    person.click("Search", "button")
    person.write("dialog input", "passenger_name")
    person.see("Create a booking · field passenger_name", "dialog//a")
    person.write("dialog input", Keys.ESCAPE)
    person.open("List trips")
    person.click("Try it", "button")
    for option in ("upper", "car", "false"):
        person.click(option, "option")
    person.write("input[type=number]", "405")
    person.click("Send", "dialog//button")
    person.see("405 The backend answered")
    assert received[-1][2] == {
        "from": ["Kiel & Oslo"],
        "deck": ["upper", "car"],
        "night": ["false"],
        "status": ["405"],
    }, received
    person.write(".console input", "x")
    person.click("Send", "dialog//button")
    person.see("401 The gateway answered")
    person.check("console")


def generated(person: Person) -> None:
    """The address, the token's URL and its scopes all come from the downloaded document."""
    subscribe(person, "Generated")
    text = curl(person.see("OpenAPI document", "a").get_attribute("href"))
    assert "crew" not in text + person.text() and "ferry.example/v2" not in text and "id.ferry.example" not in text, (
        text
    )
    (WORK / "ferry.json").write_text(text, encoding="utf-8")
    execute(str(GENERATOR / "openapi-python-client"), "generate", "--path", "ferry.json", "--meta", "none")
    document = json.loads(text)
    ((scheme, scopes),) = document["paths"]["/bookings"]["post"].get("security", document["security"])[0].items()
    url = document["components"]["securitySchemes"][scheme]["flows"]["clientCredentials"]["tokenUrl"]
    token = json.loads(
        curl(
            url,
            "-u",
            f"{person.value_of('Client ID')}:{person.value_of('Client secret')}",
            "-d",
            f"grant_type=client_credentials&scope={'+'.join(scopes)}",
        )
    )["access_token"]
    assert execute(str(GENERATOR / "python"), "-c", GENERATED_CALL, document["servers"][0]["url"], token) == "200 200\n"


if __name__ == "__main__":
    (WORK / "FILE").write_bytes(PHOTO.encode("latin-1"))
    backend = http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ["BACKEND_PORT"])), Backend)
    threading.Thread(target=backend.serve_forever, daemon=True).start()
    run(globals()[sys.argv[1]])

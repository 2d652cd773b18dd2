"""Real applications behind the manifests of the manual's page on web applications, and with the options of its table.

curl plays the browser: it keeps cookies and follows redirects, over HTTP/1.1 and over HTTP/2 with TLS.
"""

import concurrent.futures
import contextlib
import dataclasses
import html
import json
import os
import random
import re
import signal
import subprocess
import tempfile
import urllib.parse
import uuid
from pathlib import Path

import pytest

from support.backend import Backend
from support.laptop import without_cluster
from support.web_manifests import PAGE, PREFIX, web_manifest
from support.world import HERE, PATIENCE, free_port, is_listening, running, wait

TOOLS = HERE.parent.parent / "build/tools/web-applications"
MOTO = TOOLS.parent / "moto/bin"
SOURCES = HERE / "frameworks/web"
PLACES = [("{name} at the root", ""), ("{name} below a prefix", PREFIX)]
CALLER, FORGED = "127.0.0.2", "192.0.2.66"
UPLOAD = b"x" * 3_000_000
START_SECONDS = 5 * PATIENCE
EVENT = (
    "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:test\r\nBEGIN:VEVENT\r\nUID:tea\r\nDTSTAMP:20300101T000000Z\r\n"
    "DTSTART:20300101T170000Z\r\nSUMMARY:Tea\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n"
)
CALENDAR_QUERY = (
    '<calendar-query xmlns="urn:ietf:params:xml:ns:caldav"><prop xmlns="DAV:">'
    '<calendar-data xmlns="urn:ietf:params:xml:ns:caldav"/></prop></calendar-query>'
)


def table_row(name, prefix):
    """Returns the text of the cells in the page's table that apply to the application."""
    always, below_prefix = re.search(rf"^\| {name}[^|]*\|(.*)\|(.*)\|$", PAGE.read_text(), re.M).groups()
    return always + below_prefix * bool(prefix)


def options_of(name, prefix):
    return re.findall(r"`(--\S+)`", table_row(name, prefix))


@contextlib.contextmanager
def application(world, port, *command, **environment):
    folder = tempfile.mkdtemp(dir=world.folder)
    environment = {
        "PATH": f"{TOOLS}/bin:{os.environ['PATH']}",
        "HOME": folder,
        "PYTHONPATH": SOURCES,
        "PYTHONDONTWRITEBYTECODE": "1",
    } | environment
    log = Path(folder, "application.log")
    with (
        log.open("wb") as out,
        subprocess.Popen(
            command, cwd=folder, env=environment, stdout=out, stderr=out, start_new_session=True
        ) as process,
    ):
        try:
            wait("the application", lambda: process.poll() is not None or is_listening(port), START_SECONDS)
            assert process.poll() is None, log.read_text()[-3000:]
            yield
        finally:
            process.terminate()  # Jupyter then stops its kernels, which have process groups of their own
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(PATIENCE)
            process.kill()


@dataclasses.dataclass
class Page:
    status: int
    url: str  # after all redirects
    location: str
    text: str

    def json(self):
        assert self.status // 100 == 2, self
        return json.loads(self.text)

    def find(self, pattern):
        assert (match := re.search(pattern, self.text)), (pattern, self)
        return html.unescape(match[1])


class Browser:
    def __init__(self, world, scheme, port, protocol, prefix):
        self.origin, self.protocol = f"{scheme}://localhost:{port}", protocol
        self.root, self.jar = self.origin + prefix, Path(tempfile.mkdtemp(dir=world.folder), "cookies")

    def open(self, url, *options, body=None):
        """Calls a whole URL, or a path of the application. Each call claims to come from another address."""
        command = [
            "curl",
            "-sSkL4",
            "--noproxy",
            "*",
            "-m",
            str(PATIENCE),
            self.protocol,
            "--interface",
            CALLER,
            "-b",
            self.jar,
            "-c",
            self.jar,
            "-H",
            f"X-Forwarded-For: {FORGED}",
            "-H",
            "Accept: text/html, */*",
            "-w",
            "\n%{response_code} %{url_effective} %header{location}",
            *options,
            self.root + url if url.startswith("/") else url,
        ]
        done = subprocess.run(command, input=body, capture_output=True, check=False)
        assert done.returncode == 0, (url, done.stderr)
        text, _, summary = done.stdout.decode().rpartition("\n")
        status, last_url, location = summary.split(" ")
        return Page(int(status), last_url, location, text)

    def submit(self, page, **fields):
        """Posts the form of a page, with its hidden fields."""
        for tag in re.findall(r'<input[^>]* type="hidden"[^>]*>', page.text):
            attributes = dict(re.findall(r'(\w+)="([^"]*)"', tag))
            fields[attributes["name"]] = html.unescape(attributes["value"])
        action = urllib.parse.urljoin(page.url, page.find(r'<form[^>]* action="([^"]*)"'))
        return self.open(action, "-H", f"Origin: {self.origin}", "-d", urllib.parse.urlencode(fields))

    def stream(self, path, *options, method="POST", body=UPLOAD):
        """Sends a body without announcing its length."""
        return self.open(path, "-T", "-", "-X", method, *options, body=body)

    def cookies(self):
        """Returns the path and the value of each cookie, by its name."""
        rows = [line.split("\t") for line in self.jar.read_text().splitlines() if "\t" in line]
        return {row[5]: (row[2], row[6]) for row in rows}

    def converse(self, path, message, expected):
        """Sends a message over a WebSocket, and waits for a reply that contains the expected text."""
        cookies = "; ".join(f"{name}={value}" for name, (_, value) in self.cookies().items())
        command = [
            TOOLS / "bin/python",
            "-B",
            SOURCES / "socket_client.py",
            "ws" + self.root[4:] + path,
            self.origin,
            cookies,
            message,
            expected,
        ]
        done = subprocess.run(command, capture_output=True, text=True, timeout=START_SECONDS, check=False)
        assert done.returncode == 0, done.stderr[-1000:]


@contextlib.contextmanager
def browsers(world, prefix, port, edit=lambda spec: None):
    """Serves the page's manifest, and yields a browser for each protocol. No call may end up at the site."""
    with running(Backend()) as site:
        manifest, folder = web_manifest(prefix, port, site.port), Path(tempfile.mkdtemp(dir=world.folder))
        edit(manifest["spec"])
        (folder / "wiki.json").write_text(json.dumps(manifest))
        subprocess.check_output([world.build / "bin/toolkit", "check", "--strict", folder])
        gateway = without_cluster(world)
        with open(gateway.err_path, "ab") as err, open(gateway.log_path, "ab") as log:
            gateway.process = subprocess.Popen(
                [gateway.binary, folder], env=gateway.environment, stdout=log, stderr=err
            )
        try:
            wait("the gateway's health", gateway.is_healthy)
            yield [
                Browser(world, "http", gateway.http, "--http1.1", prefix),
                Browser(world, "https", gateway.https, "--http2", prefix),
            ]
        finally:
            gateway.stop(signal.SIGQUIT)
        assert not gateway.findings() and site.requests == 0


def cookie_paths(browser):
    return {path.rstrip("/") for path, _ in browser.cookies().values()}


def django(world, port, prefix):
    script = 'python -m django_wiki && exec gunicorn --bind="127.0.0.1:$0" "$@" django_wiki'
    return application(world, port, "sh", "-c", script, str(port), *options_of("Django", prefix), PREFIX=prefix)


def fastapi(world, port, prefix):
    return application(world, port, "uvicorn", f"--port={port}", *options_of("FastAPI", prefix), "fastapi_wiki:app")


def fastapi_login(browser):
    return browser.open("/login", "-d", "user=alice&password=wonderland")


@pytest.mark.story(variants=PLACES)
def web_applications_django_signs_in_and_reads_a_chunked_upload(world, _, prefix):
    port = free_port()
    with django(world, port, prefix), browsers(world, prefix, port) as each:
        for browser in each:
            form = browser.open("/admin")
            assert form.url == f"{browser.root}/admin/login/?next={prefix}/admin/", form
            home = browser.submit(form, username="alice", password="wonderland")
            assert (home.status, home.url, cookie_paths(browser)) == (200, browser.root + "/admin/", {prefix}), home
            groups = browser.open(browser.origin + home.find(r'href="([^"]*/group/add/)"'))
            assert (groups.status, groups.url) == (200, browser.root + "/admin/auth/group/add/"), groups
            upload = browser.stream("/upload", body=UPLOAD[:2_000_000])
            assert upload.json() == {"size": 2_000_000, "url": browser.root + "/upload"}


@pytest.mark.story(
    variants=[
        ("{name} from thirty clients", 30, [2_000_000, 50_000] * 150),
        ("{name} of 7 MB from eight clients", 8, [7_000_000] * 32),
    ]
)
def web_applications_django_gets_every_chunked_upload(world, _, n_clients, sizes):
    def upload(browser, size):
        page = browser.stream("/upload", "-H", "Content-Type: application/json", "-H", "Expect:", body=b"1" * size)
        return page.json()["size"] if page.status == 200 else f"status {page.status}"

    port = free_port()
    with django(world, port, ""), browsers(world, "", port) as each:
        for browser in each:
            with concurrent.futures.ThreadPoolExecutor(n_clients) as pool:
                assert list(pool.map(upload, [browser] * len(sizes), sizes)) == sizes, browser.protocol


@pytest.mark.story(variants=PLACES)
def web_applications_fastapi_signs_in_and_serves_its_docs_an_upload_and_a_websocket(world, _, prefix):
    port = free_port()
    with fastapi(world, port, prefix), browsers(world, prefix, port) as each:
        for browser in each:
            for page in fastapi_login(browser), browser.open("/me"):
                assert (page.url, page.json()) == (browser.root + "/me/", {"user": "alice", "address": CALLER})
            assert cookie_paths(browser) == {prefix}
            document = browser.open(browser.origin + browser.open("/docs").find(r"url: '([^']*)'"))
            assert "/login" in document.json()["paths"]
            upload = browser.open("/files/https://a.test/b;c%5Cd%2Fe", "-F", "file=@-;filename=a", body=UPLOAD)
            assert upload.json() == {"name": "https://a.test/b;c\\d/e", "size": len(UPLOAD)}
            browser.converse("/echo", "hello", "alice: hello")


@pytest.mark.story(variants=PLACES)
def web_applications_spring_boot_signs_in_and_links_to_a_new_page(world, _, prefix):
    port = free_port()
    command = [
        "java",
        "-XX:TieredStopAtLevel=1",
        "-cp",
        f"{TOOLS}/spring/classes:{TOOLS}/spring/lib/*",
        "wiki.SpringWiki",
        "--server.address=127.0.0.1",
        f"--server.port={port}",
        "--spring.main.cloud-platform=kubernetes",
        "--spring.security.user.name=alice",
        "--spring.security.user.password=wonderland",
    ]
    with application(world, port, *command, *options_of("Spring Boot", prefix)), browsers(world, prefix, port) as each:
        for browser in each:
            form = browser.open("/me")
            assert form.url == browser.root + "/login", form
            me = browser.submit(form, username="alice", password="wonderland")
            assert (me.url.partition("?")[0], cookie_paths(browser)) == (browser.root + "/me", {prefix}), me
            assert (me.json()["user"], me.json()["address"]) == ("alice", CALLER)
            created = browser.stream("/pages", "-H", f"X-CSRF-TOKEN: {me.json()['token']}")
            assert (created.status, created.location) == (201, f"{browser.root}/pages/{len(UPLOAD)}"), created
            assert browser.open(created.location + ";revision=2").json() == {"size": len(UPLOAD), "revision": 2}


@pytest.mark.story(variants=PLACES)
def web_applications_jupyter_signs_in_saves_a_file_and_runs_code(world, _, prefix):
    def follow_table(spec):
        if "Remove `backendPath`" in table_row("Jupyter", prefix):
            del spec["routes"][-1]["backendPath"]

    port = free_port()
    command = [
        "jupyter-server",
        "--allow-root",
        "--ip=127.0.0.1",
        f"--port={port}",
        "--ServerApp.port_retries=0",
        "--IdentityProvider.token=wonderland",
        *options_of("Jupyter", prefix),
    ]
    with application(world, port, *command), browsers(world, prefix, port, follow_table) as each:
        for browser in each:
            assert browser.open(browser.root).url == browser.root + "/"
            assert browser.open("/api/contents").status == 403
            home = browser.submit(browser.open("/login"), password="wonderland")
            assert (home.status, home.url) == (200, browser.root + "/"), home
            from_page = "-H", f"Origin: {browser.origin}", "-H", f"X-XSRFToken: {browser.cookies()['_xsrf'][1]}"

            path = f"/api/contents/{uuid.uuid4()}%20%C3%A9.txt"
            file = json.dumps({"type": "file", "format": "text", "content": UPLOAD.decode()}).encode()
            saved = browser.stream(path, *from_page, method="PUT", body=file)
            assert (saved.status, saved.location) == (201, prefix + path), saved
            assert browser.open(path).json()["content"] == UPLOAD.decode()

            kernel = browser.open("/api/kernels", *from_page, "-d", "{}").json()["id"]
            header = {"msg_id": "1", "session": "1", "username": "", "msg_type": "execute_request", "version": "5.3"}
            request = {
                "channel": "shell",
                "header": header,
                "parent_header": {},
                "metadata": {},
                "content": {"code": "print('result', 6 * 7)", "silent": False},
            }
            browser.converse(f"/api/kernels/{kernel}/channels", json.dumps(request), "result 42")


@pytest.mark.story(variants=PLACES)
def web_applications_radicale_keeps_a_calendar(world, _, prefix):
    def follow_table(spec):
        if "Remove `backendPath`" in table_row("Radicale", prefix):
            del spec["routes"][-1]["backendPath"]

    def send(method, path, *headers, body=""):
        options = [f"-H{header}" for header in headers]
        return browser.open(path, "-u", "alice:wonderland", "-X", method, "--data-binary", body, *options)

    port = free_port()
    command = [
        "radicale",
        "--config=",
        f"--server-hosts=127.0.0.1:{port}",
        "--auth-type=none",
        "--storage-filesystem-folder=collections",
        *options_of("Radicale", prefix),
    ]
    with application(world, port, *command), browsers(world, prefix, port, follow_table) as each:
        for browser in each:
            calendar = f"/alice/{uuid.uuid4()}/"
            assert send("MKCALENDAR", calendar).status == 201
            assert send("PUT", calendar + "a.ics", "Content-Type: text/calendar", body=EVENT).status == 201
            assert send("MOVE", calendar + "a.ics", f"Destination: {browser.root}{calendar}b.ics").status == 201
            listing = send("PROPFIND", calendar, "Depth: 1")
            assert listing.status == 207, listing
            assert listing.find(r"<href>([^<]*\.ics)</href>") == f"{prefix}{calendar}b.ics"
            report = send("REPORT", calendar, "Depth: 1", "Content-Type: text/xml", body=CALENDAR_QUERY)
            assert report.status == 207 and "SUMMARY:Tea" in report.text, report


@pytest.mark.story
def web_applications_git_pushes_and_clones_small_and_large_packs(world, _):
    def git(*arguments):
        settings = ["http.sslVerify=false", "user.name=test", "user.email=test@example.com"]
        command = ["git", "-C", folder, *(f for setting in settings for f in ("-c", setting)), *arguments]
        subprocess.run(command, env={"PATH": os.environ["PATH"]}, timeout=START_SECONDS, check=True)

    port, folder = free_port(), Path(tempfile.mkdtemp(dir=world.folder))
    git("init", "--quiet", "--initial-branch=main")
    with application(world, port, "python", SOURCES / "git_server.py", str(port)), browsers(world, "", port) as each:
        for browser in each:
            for size in 1000, 3_000_000, 12_000_000:  # git sends more than 1 MiB without a length
                name = uuid.uuid4().hex
                (folder / name).write_bytes(content := random.Random(name).randbytes(size))
                git("add", name)
                git("commit", "--quiet", "--message", name)
                git("push", "--quiet", browser.root + "/wiki.git", "main")
            git("clone", "--quiet", browser.root + "/wiki.git", name + ".clone")
            assert (folder / f"{name}.clone" / name).read_bytes() == content


@pytest.mark.story(variants=[("{name} over http", 0), ("{name} over https", 1)])
def web_applications_an_s3_client_stores_and_fetches_objects(world, _, i):
    port = free_port()
    server = MOTO / "moto_server", "-H", "127.0.0.1", "-p", str(port)
    with application(world, port, *server, INITIAL_NO_AUTH_ACTION_COUNT="3"), browsers(world, "", port) as each:
        command = [MOTO / "python", "-BWignore", SOURCES / "s3_client.py", each[i].root]
        subprocess.run(command, env={"AWS_EC2_METADATA_DISABLED": "true"}, timeout=START_SECONDS, check=True)


@pytest.mark.story
def web_applications_that_do_not_know_their_prefix_need_rewrite_redirects(world, _):
    port = free_port()
    with (
        fastapi(world, port, ""),
        browsers(world, PREFIX, port, lambda spec: spec["routes"][-1].update(rewriteRedirects=True)) as each,
    ):
        for browser in each:
            page = fastapi_login(browser)
            assert (page.url, page.json()["user"]) == (browser.root + "/me/", "alice")


@pytest.mark.story
def web_applications_need_the_defaults_for_uploads_and_the_host(world, _):
    port = free_port()
    with django(world, port, ""):
        with browsers(world, "", port) as (browser, _):
            assert browser.open("/admin/").status == 200
            assert browser.stream("/upload", body=UPLOAD[:200_000]).json()["size"] == 200_000
            assert browser.stream("/upload", body=UPLOAD * 3).status == 502
        with browsers(world, "", port, lambda spec: spec.update(preserveHost=False)) as (browser, _):
            assert browser.open("/admin/").status == 400

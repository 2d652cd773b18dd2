"""Validation of forms, uploads, compressed bodies and large responses."""

import gzip
import json
import socket
import subprocess
import threading

import pytest

from support.cache import ask, say
from support.compiled import compile_documents, document
from support.dialog import Connection
from support.world import PATIENCE, wait

PATHS = """
x-wso2-disable-security: true
paths:
  /files/special/say:
    get:
      responses: {'200': {content: {application/json: {schema: {type: string, not: {pattern: '^(a+)+$'}}}}}}
  /files/scores:
    post:
      requestBody:
        content:
          application/json: {schema: {type: object, required: [title]}}
          application/x-www-form-urlencoded: {schema: {type: object, required: [title]}}
          multipart/form-data:
            schema:
              required: [title]
              properties: {title: {type: string, maxLength: 5}, notes: {type: string}, sheet: {type: string, format: binary}}
"""
PATH = "/a/files/scores"
TYPE = "multipart/form-data; boundary=b"
FILE = b'--b\r\nContent-Disposition: form-data; name="sheet"; filename="a"\r\n\r\n'
END = b"--b--\r\n"


def field(name, value):
    return f'--b\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{value}\r\n'.encode()


def serve(world, mode, *backend):
    text = document("A", "/a", f"x-apim-validation: {{requests: {mode}, responses: {mode}}}{PATHS}", *backend)
    return world.gateway(compile_documents(world, {"a.yaml": text}), GATEWAY_WORKERS="1").start()


def refusal(status, text):
    return status, json.loads(text)["fault"]["description"]


def post(gateway, body, kind=TYPE, **headers):
    return ask(gateway, "POST", PATH, body, Content_Type=kind, **headers)[::2]


def upload(gateway, length):
    c = Connection(gateway.http)
    c.send(f"POST {PATH} HTTP/1.1\r\nHost: x\r\nContent-Type: {TYPE}\r\nContent-Length: {length}\r\n\r\n".encode())
    return c


def peak_mib(gateway):
    """Of the worker with the most memory."""

    def peak(pid):
        with open(f"/proc/{pid}/status") as status:
            return next(int(line.split()[1]) for line in status if line.startswith("VmHWM:")) / 1024

    return max(map(peak, gateway.workers()))


class Sink:
    """A backend that counts the bytes of one connection, and never responds."""

    def __init__(self):
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.listener.settimeout(PATIENCE)
        self.url = f"http://127.0.0.1:{self.listener.getsockname()[1]}"
        self.received, self.tail, self.is_closed = 0, b"", False
        threading.Thread(target=self.read, daemon=True).start()

    def read(self):
        with self.listener, self.listener.accept()[0] as connection:
            while data := connection.recv(1 << 20):
                self.received += len(data)
                self.tail = (self.tail + data)[-100:]
        self.is_closed = True


@pytest.mark.story
def a_valid_form_reaches_the_backend_unchanged(world, _):
    gateway = serve(world, "enforce")
    assert (
        json.loads(post(gateway, "title=a+b&x=%41", "application/x-www-form-urlencoded")[1])["text"]
        == "title=a+b&x=%41"
    )
    assert refusal(*post(gateway, "x=1", "application/x-www-form-urlencoded")) == (400, "/title: is required")
    for notes in ("", "n" * 100_000):  # validated on the event loop, and in the thread
        for size in (10, 3_000_000):
            body = FILE + b"\xff" * size + b"\r\n" + field("notes", notes) + field("title", "Canon") + END
            for sent in (body, iter([body[:-3], body[-3:]])):
                status, text = post(gateway, sent)
                assert (status, json.loads(text)["body"]) == (200, len(body)), text
    return gateway


@pytest.mark.story
def a_small_body_is_validated_whether_it_arrives_with_its_headers_or_later(world, _):
    gateway = serve(world, "enforce")
    head = f"POST {PATH} HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 11\r\n\r\n".encode()
    valid, invalid = head + b'{"title":1}', head + b'{"other":1}'
    c = Connection(gateway.http)
    c.send(valid + invalid + valid + invalid[:-4])
    answers = [c.answer() for _i in range(3)]
    for more in (invalid[-4:] + valid[:-4], valid[-4:]):
        c.send(more)
        answers.append(c.answer())
    assert [answer.status for answer in answers] == [200, 400, 200, 400, 200]
    assert [json.loads(answer.body)["text"] for answer in answers[::2]] == ['{"title":1}'] * 3
    assert {refusal(answer.status, answer.body) for answer in answers[1::2]} == {(400, "/title: is required")}
    return gateway


@pytest.mark.story
def a_form_is_validated_over_http2(world, _):
    gateway = serve(world, "enforce")
    sheet = world.folder / "sheet"
    sheet.write_bytes(b"\xff" * 500_000)
    for notes in ("", "n" * 20_000):
        for title, status in (("Canon", "200"), ("Toccata", "400")):
            done = subprocess.run(
                [
                    "curl",
                    "-sk",
                    "--http2",
                    "-m",
                    str(PATIENCE),
                    "-w",
                    "\n%{http_code}",
                    "-F",
                    f"sheet=@{sheet}",
                    "-F",
                    f"notes={notes}",
                    "-F",
                    f"title={title}",
                    f"https://127.0.0.1:{gateway.https}{PATH}",
                ],
                capture_output=True,
                text=True,
                check=False,
            )
            assert done.stdout.endswith(status), (done.stdout, done.returncode)
    return gateway


@pytest.mark.story
def a_forms_file_is_streamed_and_a_violation_after_it_aborts_the_backends_request(world, _):
    sink = Sink()
    gateway = serve(world, "enforce", sink.url)
    before = peak_mib(gateway)
    size, rest = 64 << 20, b"\r\n" + field("notes", "n" * 20_000) + field("title", "Toccata") + END + b" " * 2000
    c = upload(gateway, len(FILE) + size + len(rest))
    c.send(FILE + b"x" * size)
    wait("the file at the backend", lambda: sink.received > size)
    c.send(rest)
    answer = c.answer()
    assert refusal(answer.status, answer.body) == (400, "/title: must have at most 5 characters")
    wait("the end of the backend's connection", lambda: sink.is_closed)
    assert b"--b--" not in sink.tail and not sink.tail.endswith(b" "), sink.tail
    assert peak_mib(gateway) - before < 16
    c.close()  # the call is logged when the gateway stops waiting for the rest of its body
    assert gateway.logged(PATH)[0]["violations"] == "/title: must have at most 5 characters"
    return gateway


@pytest.mark.story
def a_form_is_refused_before_its_end_if_the_rest_cannot_make_it_valid(world, _):
    gateway = serve(world, "enforce")
    for start, wanted in (
        (field("title", "Toccata") + FILE + b"x" * 100, (400, "/title: must have at most 5 characters")),
        (field("notes", "n" * 1_100_000), (413, "body: must have at most 1048576 bytes besides its files")),
        (field("notes", "") * 1001, (400, "body: must have at most 1000 parts")),
        (b"x" * 10_000, (400, "body: must begin with its boundary")),
    ):
        c = upload(gateway, 10**10)
        c.send(start)
        answer = c.answer()
        assert refusal(answer.status, answer.body) == wanted
    assert refusal(*post(gateway, field("title", "a") + FILE + b"x" * 100_000)) == (
        400,
        "body: must end with its closing boundary",
    )
    return gateway


@pytest.mark.story
def a_compressed_body_is_validated_within_a_bound(world, _):
    gateway = serve(world, "enforce")
    body = gzip.compress(b'{"title": 1}')
    assert json.loads(post(gateway, body, "application/json", Content_Encoding="gzip")[1])["text"] == body.decode(
        "latin-1"
    )
    assert refusal(*post(gateway, gzip.compress(b"{}"), "application/json", Content_Encoding="gzip")) == (
        400,
        "/title: is required",
    )
    assert post(gateway, b"\x1b\x01", "application/json", Content_Encoding="br")[0] == 415
    before = peak_mib(gateway)
    assert post(gateway, gzip.compress(b" " * (64 << 20)), "application/json", Content_Encoding="gzip")[0] == 413
    assert peak_mib(gateway) - before < 16
    return gateway


@pytest.mark.story
def the_mode_report_validates_streamed_bodies_and_refuses_none(world, _):
    gateway = serve(world, "report")
    too_large = "body: must have at most 1048576 bytes to be validated; the API's setting maxBodySize raises this limit"
    cases = [
        (iter([b"{", b"}"]), "application/json", "/title: is required"),
        (iter([b'{"title": 1}']), "application/json", None),
        (b"{}" + b" " * 100_000, "application/json", "/title: is required"),
        (b" " * 2_000_000, "application/json", too_large),
        (iter([b" " * 1_000_000] * 2), "application/json", too_large),
        (FILE + b"x" * 2_000_000 + b"\r\n" + END, TYPE, "/title: is required"),
        (b"x" * 100_000, TYPE, "body: must begin with its boundary"),
    ]
    for i, (body, kind, violations) in enumerate(cases):
        assert post(gateway, body, kind)[0] == 200, i
        assert gateway.logged(PATH, i + 1)[i].get("violations") == violations, i
    cases = [("{k}" * 20, "body: is not valid JSON"), ('"' + "{k}" * 20 + '"', ""), ("{k}" * 1100, too_large)]
    for i, (body, violations) in enumerate(cases):
        assert ask(gateway, "GET", "/a/files/special/say?body=" + body)[::2] == (200, body.replace("{k}", "k" * 1000))
        found = gateway.logged("/a/files/special/say", i + 1)[i].get("response_violations", "")
        assert found.startswith(violations) and bool(found) == bool(violations), found
    return gateway


@pytest.mark.story
def a_costly_response_is_validated_off_the_event_loop(world, _):
    gateway = serve(world, "enforce")
    large = '"' + "{k}" * 100 + '"'
    c = Connection(gateway.http)
    for body, status in ((large, 200), (large + "]", 500), (large, 200)):
        c.send(f"GET /a{say(body=body)} HTTP/1.1\r\nHost: x\r\n\r\n".encode())
        answer = c.answer()
        assert answer.status == status and (status == 500 or len(answer.body) == 100_002), answer.body[:200]
    done = subprocess.run(
        ["curl", "-sk", "--http2", f"https://127.0.0.1:{gateway.https}/a{say(body=large)}"],
        capture_output=True,
        check=True,
    )
    assert len(done.stdout) == 100_002

    (worker,) = gateway.workers()

    def loop_ms():
        with open(f"/proc/{worker}/task/{worker}/schedstat") as stat:
            return int(stat.read().split()[0]) / 1e6

    def threads_ms():
        times = subprocess.run(
            f"cat /proc/{worker}/task/*/schedstat", shell=True, capture_output=True, text=True, check=True
        ).stdout
        return sum(int(line.split()[0]) for line in times.splitlines()) / 1e6 - loop_ms()

    loop, threads = loop_ms(), threads_ms()
    costly = "/a" + say(body='"' + "a" * 60 + '!"')
    for _i in range(3):
        with socket.create_connection(("127.0.0.1", gateway.http)) as leaving:
            leaving.sendall(f"GET {costly} HTTP/1.1\r\nHost: x\r\n\r\n".encode())
        assert refusal(*ask(gateway, "GET", costly)[::2]) == (500, "body: takes too many steps to validate")
    assert loop_ms() - loop < (threads_ms() - threads) / 4
    return gateway

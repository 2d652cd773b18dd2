"""Plays the requests of a client: play.py PORTAL FILE NAME=VALUE...

A file has, in this notation (an indented line continues the one before, $name is a value that was given or kept):

  type NAME SHAPE           a structure of the client, as its program in Go decodes it. "!" marks members that the client cannot do without.
  part NAME                 requests that several commands begin with
  command TEXT              the requests of one command follow
  do PART
  set NAME VALUE
  METHOD PATH?QUERY         as a person reads it; it is sent percent-encoded
  > basic USER:PASSWORD     credentials; or: > bearer TOKEN
  > json BODY               or: > form BODY, sent byte by byte; or: > project NAME STATE, an archive of import-api; or: > archive, the last one received
  < STATUS [TYPE]           TYPE "zip": an archive, "any": whatever it is
  < $NAME = PATH            keeps a member of the answer: list.0.id
  < PATH is VALUE           a member has this value, as JSON. After "do": of its last answer

Go decodes strictly: a wrong type is an error even in a member that the client does not use. null and what is missing leave a member as it was, unknown
members are passed over, and names are compared without case.
"""

import base64
import io
import json
import re
import sys
import urllib.parse
import zipfile
from http.client import HTTPConnection

API = """\
availableTiers:
- name: Unlimited
context: /$name/v1
contextTemplate: /$name/{version}
id:
  apiName: $name
  providerName: admin
  version: v1
implementation: ENDPOINT
isDefaultVersion: true
status: $state
tags: []
transports: http,https
type: HTTP
uriTemplates: []
visibility: public
"""
DOCUMENT = """\
info:
  title: $name
  version: v1
paths:
  /products:
    get:
      responses: {"200": {description: all}}
      security: [{default: [read]}]
components:
  securitySchemes:
    default: {type: oauth2, flows: {implicit: {authorizationUrl: "https://wso2apim/", scopes: {read: look at products}}}}
openapi: 3.0.0
x-wso2-production-endpoints: {urls: ["http://products"]}
"""
BOUNDARY = "5c5ce5f0a4b26b1b4f8e1e5a"
SCALARS = {"string": str, "int": int, "bool": bool}


class Wrong(Exception):
    pass


def read(path):
    """Lines with their numbers; continued ones are joined."""
    lines = []
    with open(path, encoding="utf-8") as file:
        for number, text in enumerate(file, 1):
            if text.startswith(" ") and lines:
                lines[-1][1] += " " + text.strip()
            elif text.strip() and not text.startswith("#"):
                lines.append([number, text.strip()])
    return lines


def project(name, state):
    """As apictl packs it: one root folder, entries for folders too."""
    archive = io.BytesIO()
    with zipfile.ZipFile(archive, "w", zipfile.ZIP_DEFLATED) as z:
        for path, text in (
            ("", ""),
            ("Image/", ""),
            ("Meta-information/", ""),
            ("Meta-information/api.yaml", API),
            ("Meta-information/swagger.yaml", DOCUMENT),
        ):
            z.writestr(f"{name}/{path}", text.replace("$name", name).replace("$state", state))
    return archive.getvalue()


def upload(archive):
    head = f'--{BOUNDARY}\r\nContent-Disposition: form-data; name="file"; filename="api-artifact123.zip"\r\nContent-Type: application/octet-stream\r\n\r\n'
    return head.encode() + archive + f"\r\n--{BOUNDARY}--\r\n".encode()


def encoded(target):
    path, _, query = target.partition("?")
    fields = [field.partition("=") for field in query.split("&") if field]
    return (
        urllib.parse.quote(path)
        + "?" * bool(query)
        + "&".join(f"{name}={urllib.parse.quote_plus(value)}" for name, _, value in fields)
    )


def find(answer, path):
    for key in path.split("."):
        try:
            answer = answer[int(key) if isinstance(answer, list) else key]
        except KeyError, IndexError, TypeError, ValueError:
            raise Wrong(f"the answer has no {path}") from None
    return answer


class Player:
    def __init__(self, portal, values):
        self.host = portal.removeprefix("http://")
        self.values = values
        self.types = {}
        self.parts = {}
        self.archive = b""
        self.answer = None

    def filled(self, text):
        return re.sub(r"\$(\w+)", lambda m: self.values[m[1]], text)

    def decode(self, shape, value, where):
        shape = self.types.get(shape, shape) if isinstance(shape, str) else shape
        if value is None or shape == "any":
            return
        expected = SCALARS[shape] if isinstance(shape, str) else type(shape)
        if type(value) is not expected:
            raise Wrong(f"{where} is {json.dumps(value)[:60]}, the client expects {json.dumps(shape)}")
        if expected is list:
            for i, item in enumerate(value):
                if not shape:
                    raise Wrong(f"{where} is not empty")
                self.decode(shape[0], item, f"{where}.{i}")
        if expected is dict:
            known = {name.rstrip("!").lower(): member for name, member in shape.items()}
            for name, item in value.items():
                self.decode(known.get(name.lower(), "any"), item, f"{where}.{name}")
            for name in shape:
                if name.endswith("!") and value.get(name[:-1]) is None:
                    raise Wrong(f"{where} has no {name[:-1]}")

    def send(self, request, options):
        method, target = request.split(" ", 1)
        headers = {"User-Agent": "go-resty v1.1-edge", "Accept-Encoding": "gzip"}
        body = b"" if method != "GET" else None
        for kind, text in options:
            if kind == "basic":
                headers["Authorization"] = "Basic " + base64.b64encode(text.encode()).decode()
            elif kind == "bearer":
                headers["Authorization"] = "Bearer " + text
            elif kind in ("json", "form"):
                headers["Content-Type"] = "application/json" if kind == "json" else "application/x-www-form-urlencoded"
                body = text.encode()
            else:
                headers["Content-Type"] = "multipart/form-data; boundary=" + BOUNDARY
                body = upload(project(*text.split()) if kind == "project" else self.archive)
        connection = HTTPConnection(self.host, timeout=20)
        connection.request(method, encoded(target), body, headers)
        response = connection.getresponse()
        data = response.read()
        connection.close()
        return response.status, data

    def expect(self, status, data, text):
        wanted, _, shape = text.partition(" ")
        if status != int(wanted):
            raise Wrong(f"status {status}, expected {wanted}: {data[:500].decode(errors='replace')}")
        if shape == "zip":
            self.archive = data
            if zipfile.ZipFile(io.BytesIO(data)).testzip():
                raise Wrong("the archive is damaged")
        elif shape not in ("", "any"):
            self.answer = json.loads(data)
            self.decode(shape, self.answer, shape)

    def check(self, text):
        if text.startswith("$"):
            name, path = text[1:].split(" = ")
            self.values[name] = find(self.answer, path)
        else:
            path, value = self.filled(text).split(" is ", 1)
            found = find(self.answer, path)
            if found != json.loads(value):
                raise Wrong(f"{path} is {json.dumps(found)}, expected {value}")

    def request(self, lines):
        """One request: its line, what it sends, what it expects."""
        sent = [self.filled(text[2:]).partition(" ")[::2] for _, text in lines if text.startswith("> ")]
        status, data = self.send(self.filled(lines[0][1]), sent)
        expected = [text[2:] for _, text in lines if text.startswith("< ")]
        self.expect(status, data, expected[0])
        for text in expected[1:]:
            self.check(text)

    def run(self, lines):
        while lines:
            if lines[0][1].startswith("do "):
                self.run(self.parts[lines[0][1][3:]])
                lines = lines[1:]
                continue
            if lines[0][1].startswith("set "):
                _, name, self.values[name] = lines[0][1].split(" ", 2)
                lines = lines[1:]
                continue
            if lines[0][1].startswith("< "):
                self.check(lines[0][1][2:])
                lines = lines[1:]
                continue
            n = next((i for i, (_, text) in enumerate(lines) if i > 0 and text[0] not in "<>"), len(lines))
            try:
                self.request(lines[:n])
            except (Wrong, ValueError, KeyError, OSError) as error:
                raise Wrong(f"line {lines[0][0]}: {lines[0][1]}: {error}") from error
            lines = lines[n:]

    def play(self, lines):
        commands = []
        for number, text in lines:
            word, _, rest = text.partition(" ")
            if word == "type":
                name, shape = rest.split(" ", 1)
                self.types[name] = json.loads(re.sub(r"\w+!?", r'"\g<0>"', shape))
            elif word == "part":
                current = self.parts[rest] = []
            elif word == "command":
                current = []
                commands.append((rest, current))
            else:
                current.append((number, text))
        failed = 0
        for name, requests in commands:
            try:
                self.run(requests)
                print("played", name)
            except Wrong as error:
                failed = 1
                print(f"{name}: {error}")
        return failed


if __name__ == "__main__":
    given = dict(argument.split("=", 1) for argument in sys.argv[3:])
    given["quoted_password"] = urllib.parse.quote_plus(given["password"])
    sys.exit(Player(sys.argv[1], given).play(read(sys.argv[2])))

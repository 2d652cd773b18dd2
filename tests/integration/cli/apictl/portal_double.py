"""A portal that records: portal_double.py PORT LOG [CERTIFICATE KEY]

Answers apictl as an API Manager does, with the JSON types of its REST API, and appends each request to LOG as
"METHOD PATH BODY". Below /moved it redirects, below /page it answers with pages for browsers, below /any, too, but with status 200, and /down
fails.
/reset?attribute=NAME&strangers=N forgets everything, demands that attribute of new applications, and has N subscriptions
of others to Online-Store. With twins=1 there are two APIs of the same name and version, and with idle=1 no gateway serves any
API. With sharers=USER+USER, each of these users has an application named "shared".
"""

import base64
import email.parser
import email.policy
import io
import json
import ssl
import sys
import urllib.parse
import zipfile
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import yaml

USERS = {"admin": "a&b#c$d+ e%ü=", "ann+shop@example.com": "secret"}
apis, applications, subscriptions, clients = {}, {}, {}, {}
demanded = set()
options = {}
TWINS = {"11111111-1111-4111-8111-111111111111": "test", "22222222-2222-4222-8222-222222222222": "production"}


def page(items, **more):
    return 200, {
        "count": len(items),
        "list": items,
        "pagination": {"offset": 0, "limit": 25, "total": len(items)},
        **more,
    }


def refuse(status, text):
    return status, {"code": status, "message": "refused", "description": text, "moreInfo": "", "error": []}


class Portal(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def log_message(self, *_):
        pass

    def answer(self, status, content, headers=()):
        body = content if isinstance(content, bytes) else json.dumps(content).encode()
        self.send_response(status)
        for name, value in headers:
            self.send_header(name, value)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def handle_request(self):
        url = urllib.parse.urlsplit(self.path)
        self.query = dict(urllib.parse.parse_qsl(url.query))
        self.body = self.rfile.read(int(self.headers.get("Content-Length") or 0))
        if url.path == "/reset":
            for kept in (apis, applications, subscriptions, clients, demanded):
                kept.clear()
            options.clear()
            options.update(self.query)
            for key, place in TWINS.items() if "twins" in self.query else ():
                item = {
                    "id": key,
                    "name": "Train Travel API",
                    "version": "1.1.0",
                    "context": f"/{place}",
                    "provider": "admin",
                }
                apis[key] = {"item": item | {"lifeCycleStatus": "PUBLISHED"}, "archive": b"PK twin"}
            if "attribute" in self.query:
                demanded.add(self.query["attribute"])
            for n in range(int(self.query.get("strangers", 0))):
                subscriptions[f"sub-{n}"] = {
                    "apiId": "Online-Store-v1.0.0",
                    "applicationId": f"stranger-{n}",
                    "status": "UNBLOCKED",
                }
            for owner in self.query.get("sharers", "").split():
                applications[owner] = {"applicationId": owner, "name": "shared", "owner": owner}
            return self.answer(200, b"")
        shown = "(file)" if self.headers.get("Content-Type", "").startswith("multipart/") else self.body.decode()
        with open(sys.argv[2], "a", encoding="utf-8") as log:
            log.write(f"{self.command} {urllib.parse.unquote(self.path)} {shown}\n")
        if url.path.startswith("/moved"):
            return self.answer(302, b"", [("Location", "https://elsewhere.example/")])
        if url.path.startswith("/page"):
            return self.answer(404, b"<html>no such page</html>")
        if url.path.startswith("/any"):
            return self.answer(200, b"<html>welcome</html>")
        if url.path.startswith("/down"):
            return self.answer(503, b"")
        return self.answer(*self.route(url.path))

    do_GET = do_POST = do_PUT = do_DELETE = handle_request

    def route(self, path):
        if path.startswith("/client-registration/"):
            return self.register()
        if path == "/oauth2/token":
            return self.token()
        if self.headers.get("Authorization") != "Bearer rest-token":
            return refuse(401, "no token")
        part, _, rest = path.removeprefix("/api/am/").partition("/")
        return getattr(self, part)(self.command, rest.split("/")[1:])

    # ---- tokens ----

    def basic(self):
        user, _, password = base64.b64decode(self.headers["Authorization"].split()[1]).decode().partition(":")
        return user, password

    def register(self):
        user, password = self.basic()
        if USERS.get(user) != password:
            return refuse(401, "wrong")
        name = json.loads(self.body)["clientName"]
        clients[name] = "rest-secret"
        return 200, {"clientId": name, "clientSecret": "rest-secret"}

    def token(self):
        client, secret = self.basic()
        form = dict(urllib.parse.parse_qsl(self.body.decode(), keep_blank_values=True))
        if clients.get(client) != secret:
            return 401, {"error": "invalid_client", "error_description": "unknown client"}
        if form["grant_type"] == "client_credentials":
            return 200, {"access_token": f"api-token:{secret}:{form['scope']}", "expires_in": 3600}
        if USERS.get(form["username"]) != form["password"]:
            return 400, {"error": "invalid_grant", "error_description": "wrong password"}
        return 200, {"access_token": "rest-token", "expires_in": 3600}

    # ---- APIs ----

    def found(self):
        query = dict(part.split(":", 1) for part in self.query.get("query", "").replace('"', "").split() if ":" in part)
        plain = str.maketrans("", "", "-_ ")
        return [
            api["item"]
            for api in apis.values()
            if query.get("name", "").translate(plain).lower() in api["item"]["name"].translate(plain).lower()
            and query.get("version", "") in api["item"]["version"]
        ]

    def publisher(self, method, path):
        if path == ["apis"]:
            limit, offset = int(self.query.get("limit", 25)), int(self.query.get("offset", 0))
            every = self.found()
            return page(every[offset : offset + limit], pagination={"total": len(every)})
        if path == ["apis", "change-lifecycle"]:
            states = {"Publish": "PUBLISHED", "Block": "BLOCKED"}
            if self.query["action"] not in states:
                return refuse(409, "allowed are Publish")
            apis[self.query["apiId"]]["item"]["lifeCycleStatus"] = states[self.query["action"]]
            return 200, {}
        if path[1] not in apis:
            return refuse(404, "no such API")
        if method == "DELETE":
            del apis[path[1]]
            return 200, {}
        return 200, {**apis[path[1]]["item"], "policies": ["Gold"], "endpointConfig": None}

    def upload(self):
        head = f"Content-Type: {self.headers['Content-Type']}\r\n\r\n".encode()
        part = next(email.parser.BytesParser(policy=email.policy.default).parsebytes(head + self.body).iter_parts())
        assert part.get_param("name", header="content-disposition") == "file"
        return part.get_payload(decode=True)

    def admin(self, method, path):
        if path == ["import", "api"]:
            return self.import_api(self.upload())
        if path == ["export", "api"]:
            for api in apis.values():
                if api["item"]["name"] == self.query["name"] and api["item"]["version"] == self.query["version"]:
                    return 200, api["archive"]
            return refuse(404, "no such API")
        if path == ["import", "applications"]:
            self.upload()
            return 200, {}
        if path == ["export", "applications"]:
            return 200, b"PK application"
        return page(list(applications.values()))

    def import_api(self, archive):
        files = {name.partition("/")[2]: name for name in zipfile.ZipFile(io.BytesIO(archive)).namelist()}
        api = yaml.safe_load(zipfile.ZipFile(io.BytesIO(archive)).read(files["Meta-information/api.yaml"]))
        key = f"{api['id']['apiName']}-{api['id']['version']}"
        overwrite = self.query.get("overwrite") == "true"
        if overwrite != (key in apis):
            return refuse(404 if overwrite else 409, f"{key} {'does not exist' if overwrite else 'exists already'}")
        item = {"id": key, "name": api["id"]["apiName"], "version": api["id"]["version"], "context": api["context"]}
        item |= {"provider": "admin", "lifeCycleStatus": api["status"], "description": None}
        apis[key] = {"item": item, "archive": archive}
        return 200, b"API imported successfully."

    # ---- applications ----

    def store(self, method, path):
        sent = json.loads(self.body) if self.body else {}
        if path[0] == "apis":
            return self.offer(apis[path[1]]["item"])
        if path[0] == "throttling-policies":
            return page([{"name": "10PerMin"}, {"name": "Unlimited"}])
        if path[0] == "subscriptions":
            return self.subscriptions(method, sent)
        if len(path) == 1:
            return self.applications(method, sent)
        application = applications.get(path[1])
        if not application:
            return refuse(404, "no such application")
        if path[2:] == ["generate-keys"]:
            clients["consumer"] = "consumer-secret"
            application["keys"] = [
                {"keyType": "PRODUCTION", "consumerKey": "consumer", "consumerSecret": "consumer-secret"}
            ]
            return 200, application["keys"][0]
        if path[2:] == ["keys"]:
            return page(application["keys"])
        if method == "DELETE":
            del applications[path[1]]
        application.update(sent)
        return 200, application

    def offer(self, item):
        urls = {"https": f"https://gateway.example{item['context']}"}
        return 200, {
            **item,
            "endpointURLs": [] if "idle" in options else [{"environmentName": "Default", "URLs": urls}],
        }

    def applications(self, method, sent):
        if method == "GET":
            return page([a for a in applications.values() if a["name"] == self.query.get("query", a["name"])])
        if missing := demanded - set(sent.get("attributes", {})):
            return refuse(400, f"attribute {missing.pop()} is required")
        sent |= {
            "applicationId": f"app-{len(applications)}",
            "owner": "admin",
            "status": "APPROVED",
            "groups": [],
            "keys": [],
        }
        sent["subscriptionScopes"] = [{"key": "read"}, {"key": "write"}]
        applications[sent["applicationId"]] = sent
        return 201, sent

    def subscriptions(self, method, sent):
        if method == "GET":
            every = [s for s in subscriptions.values() if s["apiId"] == self.query["apiId"]]
            return page(every[: int(self.query.get("limit", 25))])
        if any(
            s["apiId"] == sent["apiId"] and s["applicationId"] == sent["applicationId"] for s in subscriptions.values()
        ):
            return refuse(409, "subscribed already")
        sent |= {"subscriptionId": f"sub-{len(subscriptions)}", "status": "UNBLOCKED"}
        subscriptions[sent["subscriptionId"]] = sent
        return 201, sent


server = ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Portal)
if len(sys.argv) > 3:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(sys.argv[3], sys.argv[4])
    server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
server.serve_forever()

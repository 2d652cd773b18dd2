"""bills.py COMMAND ARGUMENT…: publishes the bulk data of test_portal_bills.sh to the bus at $BUS."""

import json
import os
import socket
import sys
import time
import uuid

# An API key of the test's application.
KEY = "P_BNV5HRCRYHI4T4HYUTJ4TPQ2Ua-k.0123456789abcdefghijkl"
WINDOW = 200


def publish(user, messages):
    """Publishes (subject, headers, body) for each message, and checks that the bus has stored it."""
    host, port = os.environ["BUS"].split(":")
    login = {
        "verbose": False,
        "headers": True,
        "user": user,
        "pass": os.environ[user.upper().replace("-", "_") + "_PASSWORD"],
    }
    with socket.create_connection((host, int(port)), timeout=120) as connection, connection.makefile("rwb") as file:
        file.write(f"CONNECT {json.dumps(login)}\r\nSUB _INBOX.{user}.bulk 1\r\n".encode())
        n = 0
        for n, (subject, headers, body) in enumerate(messages, 1):
            head = "NATS/1.0\r\n" + "".join(f"{name}: {value}\r\n" for name, value in headers.items()) + "\r\n"
            text = head + json.dumps(body, separators=(",", ":"))
            file.write(f"HPUB {subject} _INBOX.{user}.bulk {len(head)} {len(text)}\r\n{text}\r\n".encode())
            if n % WINDOW == 0:
                confirm(file, WINDOW)
        confirm(file, n % WINDOW)


def confirm(file, n):
    while n > 0:
        file.flush()
        line = file.readline()
        assert line and not line.startswith(b"-ERR"), line
        if line.startswith(b"PING"):
            file.write(b"PONG\r\n")
        elif line.startswith(b"MSG"):
            reply = file.readline()
            assert b'"error"' not in reply, reply
            n -= 1


def legacy(month, customers):
    """Stores a complete month as release 0.5.0 does. Each customer has made 12,360 calls to each of five APIs."""

    def records():
        yield f"begin.{month}-01", {"mark": "begin", "day": f"{month}-01"}
        for i in range(int(customers)):
            calls = {f"customer-{i}@example.com\nBusiness": {"succeeded": 12345, "clientErrors": 12, "refused": 3}}
            for api in range(i % 596, i % 596 + 5):
                yield (
                    f"{uuid.uuid5(uuid.NAMESPACE_URL, str(api))}.{uuid.uuid5(uuid.NAMESPACE_OID, str(i))}",
                    {
                        "api": f"Orders {api}",
                        "version": "1.0.0",
                        "gateway": f"shop/orders-{api}",
                        "position": 123456789,
                        "calls": calls,
                    },
                )
        yield f"end.{month}-28", {"mark": "end", "day": f"{month}-28"}

    publish("portal-svc", ((f"totals.month.{month}.{name}", {}, body) for name, body in records()))


def statistics(n):
    """Stores n daily totals of 1 kB."""
    publish("portal-svc", ((f"totals.api.{i}.day", {}, " " * 1000) for i in range(int(n))))


def days(application, n):
    """Stores a daily total with one call for each of the last n days."""
    dates = [time.strftime("%F", time.gmtime(time.time() - age * 86400)) for age in reversed(range(int(n)))]
    publish(
        "portal-svc",
        (
            (
                f"totals.api.{application}.{day}",
                {},
                {"api": "api", "application": application, "day": day, "hours": {"00": {"ok": 1}}},
            )
            for day in dates
        ),
    )


def orphan(api):
    """Reports a call with the key of an application that does not exist."""
    events(1, api, caller={"keyId": KEY.replace("P_B", "P_A")})


def consumer(name, n, api="store"):
    """Reports n calls of a consumer."""
    caller = {"application": name, "consumer": {"security": "partners", "name": name, "plan": "pro"}}
    events(n, api, caller=caller)


def events(n, api="store", id_header="Nats-Msg-Id", caller=None):
    """Reports n calls, each in an event with the headers and fields of a real one."""
    now, pod = time.strftime("%FT%TZ", time.gmtime()), uuid.uuid4().hex[:16]
    line = {
        "api": api,
        "version": "v1",
        "method": "GET",
        "path": "/orders/{id}",
        "operation": "getOrder",
        "keyType": "PRODUCTION",
        "status": 200,
        "count": 1,
        "latencyMs": {"sum": 5, "max": 5},
        "backendLatencyMs": {"sum": 5},
    } | (caller or {"keyId": KEY, "plan": "Business", "application": "till", "applicationId": "100"})
    body = {"gateway": f"{api}-5d78c9869d-abcde", "from": now, "to": now, "lost": 0, "usage": [line]}
    headers = {
        "ce-type": "com.wso2.apim.usage",
        "ce-source": "/apim.wso2.com/gateway",
        "content-type": "application/json",
        "ce-specversion": "1.0",
        "ce-time": now,
        "ce-subject": f"default/{api}",
        "ce-datacontenttype": "application/json",
    }
    publish(
        "gateway",
        (
            (f"evt.usage.default.{api}", headers | {id_header: f"{pod}-{i}", "ce-id": f"{pod}-{i}"}, body)
            for i in range(int(n))
        ),
    )


if __name__ == "__main__":
    commands = {f.__name__: f for f in (legacy, statistics, days, events, orphan, consumer)}
    commands[sys.argv[1]](*sys.argv[2:])

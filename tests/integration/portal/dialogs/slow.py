"""Slow clients at a port of nginx: slow.py PORT

50 send a header, 50 a body, one byte a second, from 127.0.0.2. Prints "slow" when all have begun, and then the answers to those with a header.
"""

import socket
import ssl
import sys
import time

context = ssl.create_default_context()
context.check_hostname = False
context.verify_mode = ssl.CERT_NONE


def begin(text):
    plain = socket.create_connection(("127.0.0.1", int(sys.argv[1])), source_address=("127.0.0.2", 0))
    connection = context.wrap_socket(plain)
    connection.sendall(text)
    connection.settimeout(0)
    return connection


def step(connection):
    """One more byte; the status when the server has answered, "closed" without one."""
    try:
        answer = connection.recv(1000)
        return answer.split(b" ")[1].decode() if answer else "closed"
    except ssl.SSLWantReadError:
        connection.send(b"x")
        return None
    except OSError:
        return "closed"


headers = [begin(b"GET /openapi.json HTTP/1.1\r\nHost: localhost\r\nX: ") for _ in range(50)]
bodies = [begin(b"POST /token HTTP/1.1\r\nHost: localhost\r\nContent-Length: 60000\r\n\r\n") for _ in range(50)]
print("slow", flush=True)
answers = set()
while headers:
    time.sleep(1)
    found = {connection: step(connection) for connection in headers + bodies}
    answers |= {found[connection] for connection in headers if found[connection]}
    headers = [connection for connection in headers if not found[connection]]
print(*sorted(answers), flush=True)

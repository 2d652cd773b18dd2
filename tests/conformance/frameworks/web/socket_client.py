"""socket_client.py URL ORIGIN COOKIES MESSAGE TEXT: sends the message over a WebSocket, as a page does.

It ends when a reply contains the text, and fails if none does. The gateway's certificate is not verified.
"""

import ssl
import sys

from websockets.sync.client import connect

url, origin, cookies, message, text = sys.argv[1:]
context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
with connect(
    url,
    origin=origin,
    additional_headers={"Cookie": cookies},
    proxy=None,
    open_timeout=None,
    ssl=context if url.startswith("wss:") else None,
) as socket:
    socket.send(message)
    sys.exit(0 if any(text in reply for reply in socket) else f"no reply contains {text}")

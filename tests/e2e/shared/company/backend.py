"""backend.py NAME ADDRESS PORT: serves a page with its name and the request's target, and a WebSocket that echoes."""

import html
import sys

from websockets.sync.server import serve

NAME, ADDRESS, PORT = sys.argv[1:]
SCRIPT = """<script>
const socket = new WebSocket(`wss://${location.host}/chat`);
socket.onopen = () => socket.send('hello');
socket.onmessage = (event) => (document.querySelector('output').textContent = event.data);
</script>"""


def page_serve(connection, request):
    if "Upgrade" in request.headers:
        return None
    response = connection.respond(200, f"<main>{NAME} {html.escape(request.path)}</main><output></output>\n{SCRIPT}")
    del response.headers["Content-Type"]
    response.headers["Content-Type"] = "text/html"
    return response


def echo(connection):
    for message in connection:
        connection.send(f"{NAME} heard {message}")


with serve(echo, ADDRESS, int(PORT), process_request=page_serve) as server:
    server.serve_forever()

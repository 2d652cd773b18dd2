"""A kubelet that serves logs: kubelet_double.py FOLDER CERTIFICATE KEY. It writes its port to FOLDER/port.

The log of a container is FOLDER/POD.CONTAINER, and the one before its restart has the suffix .previous.
Each line begins with its timestamp. A followed log ends when its file is replaced.
"""

import contextlib
import pathlib
import ssl
import sys
import time
import urllib.parse
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

FOLDER = pathlib.Path(sys.argv[1])


class Kubelet(BaseHTTPRequestHandler):
    def do_GET(self):
        url = urllib.parse.urlsplit(self.path)
        query = dict(urllib.parse.parse_qsl(url.query))
        path = FOLDER / (".".join(url.path.split("/")[3:]) + (".previous" if "previous" in query else ""))
        self.send_response(200)
        self.end_headers()
        if not path.exists():
            self.wfile.write(b"unable to retrieve container logs for containerd://1")
            return
        if "limitBytes" in query:
            with path.open("rb") as log:
                self.wfile.write(log.read(int(query["limitBytes"])))
            return
        with path.open("rb") as log, contextlib.suppress(OSError):
            inode = path.stat().st_ino
            while True:
                for line in log:
                    if line[:19].decode() >= query["sinceTime"][:19]:
                        self.wfile.write(line if "timestamps" in query else line.partition(b" ")[2])
                if "follow" not in query or path.stat().st_ino != inode:
                    return
                time.sleep(0.05)


server = ThreadingHTTPServer(("127.0.0.1", 0), Kubelet)
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(*sys.argv[2:])
server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
(FOLDER / "port").write_text(str(server.server_port))
server.serve_forever()

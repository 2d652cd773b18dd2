"""An authorization service that records its questions and decides as a test demands."""

import http.server
import json
import threading

from support.world import PATIENCE


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self):
        service = self.server
        service.inputs.append(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["input"])
        service.requests.append((self.path, self.client_address))
        service.responds.wait(PATIENCE)
        body = service.body if isinstance(service.body, bytes) else json.dumps(service.body).encode()
        self.send_response(service.status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        """Forward authentication. At /unknown, nobody is signed in."""
        self.server.inputs.append({name.lower(): ", ".join(self.headers.get_all(name)) for name in self.headers})
        self.server.requests.append((self.path, self.client_address))
        self.send_response(401 if self.path == "/unknown" else self.server.status)
        for name, value in [*self.server.headers, ("Content-Length", "0")]:
            self.send_header(name, value)
        self.end_headers()

    def log_message(self, *_):
        pass


class Service(http.server.ThreadingHTTPServer):
    daemon_threads = True

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.status, self.body, self.inputs, self.requests, self.responds = (
            200,
            {"result": True},
            [],
            [],
            threading.Event(),
        )
        self.headers = []
        self.responds.set()
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def setting(self, **more):
        return {"url": f"http://127.0.0.1:{self.server_address[1]}/v1/data/a", "timeoutMs": 60000} | more

    def extension(self, **more):
        return f"x-apim-authorization: {json.dumps(self.setting(**more))}\n"

    def allow(self, headers):
        self.body = {"result": {"allow": True, "headers": headers}}

    def handle_error(self, *_):
        pass  # the gateway did not wait

    def stop(self):
        self.responds.set()
        self.shutdown()
        self.server_close()

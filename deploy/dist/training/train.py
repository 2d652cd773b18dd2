"""train.py SYSROOT PROGRAMS TRAINING: runs TRAINING/module.so in Debian 13's nginx, which writes its profile.

This one thread is both the client and the backend, on loopback. nginx runs only when it is asked to: see lockstep.h.
"""

import collections
import contextlib
import json
import random
import re
import socket
import ssl
import struct
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import TypeVar

import workload

CALLS = 6000
TIMEOUT_S = 30  # for one step, which takes microseconds
BODY = json.dumps({"id": 7, "state": "shipped", "items": [{"sku": "AB-1", "count": 2}] * 4}).encode()
RESPONSE = (
    b"HTTP/1.1 200 OK\r\nServer: shop\r\nDate: Fri, 15 Jan 2027 08:00:00 GMT\r\n"
    b"Content-Type: application/json\r\nContent-Length: %d\r\nConnection: keep-alive\r\n\r\n%s" % (len(BODY), BODY)
)
DATA, HEADERS, SETTINGS, WINDOW_UPDATE = 0, 1, 4, 8
END_STREAM, ACK, END_HEADERS = 1, 1, 4
Result = TypeVar("Result")


class Nginx:
    """The process, which handles its events only during a command."""

    def __init__(self, command: list[str], log: Path) -> None:
        self.control, theirs = socket.socketpair()
        with theirs, open(log, "wb") as out:
            self.process = subprocess.Popen(command, stdin=theirs.fileno(), stdout=out, env={})
        self.control.settimeout(TIMEOUT_S)
        self.await_idle()

    def await_idle(self) -> None:
        if not self.control.recv(1):
            sys.exit("train: nginx has ended; see its message above")

    def command(self, letter: bytes) -> None:
        self.control.send(letter)
        self.await_idle()

    def step_until(self, action: Callable[[], Result]) -> Result:
        """Lets nginx run, and then performs the action as soon as that does not block."""
        deadline = time.monotonic() + TIMEOUT_S
        while time.monotonic() < deadline:
            self.command(b"s")
            with contextlib.suppress(BlockingIOError, ssl.SSLWantReadError):
                return action()
        sys.exit("train: the gateway has neither forwarded a call nor responded to it; correct workload.py")


def message_is_complete(data: bytes) -> bool:
    head, separator, body = data.partition(b"\r\n\r\n")
    length = re.search(rb"(?i)\ncontent-length: (\d+)", head)
    return bool(separator) and len(body) >= (int(length[1]) if length else 0)


class Backend:
    """Listens on two ports, because routes and documented operations need separate backends."""

    def __init__(self) -> None:
        self.listeners = [socket.create_server(("127.0.0.1", 0)) for _ in range(2)]
        self.ports: list[int] = [listener.getsockname()[1] for listener in self.listeners]
        self.received: dict[socket.socket, bytes] = {}
        for listener in self.listeners:
            listener.setblocking(False)

    def respond(self) -> None:
        """Responds to one request. Raises BlockingIOError if none is complete."""
        for listener in self.listeners:
            with contextlib.suppress(BlockingIOError):
                self.received[listener.accept()[0]] = b""
        for connection in list(self.received):
            with contextlib.suppress(BlockingIOError, ConnectionResetError):
                self.received[connection] += connection.recv(65536, socket.MSG_DONTWAIT)
            if message_is_complete(self.received[connection]):
                self.received[connection] = b""
                connection.sendall(RESPONSE)
                return
        raise BlockingIOError


class Http1:
    def __init__(self, nginx: Nginx, port: int, tls_protocol: str | None) -> None:
        self.nginx = nginx
        self.socket = socket.create_connection(("127.0.0.1", port))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.socket.setblocking(False)
        if tls_protocol:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
            context.set_alpn_protocols([tls_protocol])
            self.socket = secure = context.wrap_socket(self.socket, do_handshake_on_connect=False)
            nginx.step_until(secure.do_handshake)
        nginx.command(b"s")

    def receive(self) -> bytes:
        return self.nginx.step_until(lambda: self.socket.recv(65536)) or sys.exit("train: the gateway has hung up")

    def send(self, call: workload.Call) -> None:
        headers = (
            {"Host": "shop.example"} | call.headers | ({"Content-Length": str(len(call.body))} if call.body else {})
        )
        lines = [
            f"{call.method} {call.path} HTTP/1.1",
            *(f"{name}: {value}" for name, value in headers.items()),
            "",
            "",
        ]
        self.socket.sendall("\r\n".join(lines).encode() + call.body)

    def await_response(self) -> None:
        data = b""
        while not message_is_complete(data):
            data += self.receive()


def frame(kind: int, flags: int, stream: int, payload: bytes) -> bytes:
    return len(payload).to_bytes(3, "big") + struct.pack(">BBI", kind, flags, stream) + payload


def hpack_string(text: str) -> bytes:
    """Encodes a string literal without Huffman coding (RFC 7541, 5.2). It may have up to 16,000 bytes."""
    rest = len(text) - 127
    length = [len(text)] if rest < 0 else [127, rest % 128 + 128, rest // 128]
    return bytes(length) + text.encode()


class Http2(Http1):
    def __init__(self, nginx: Nginx, port: int) -> None:
        super().__init__(nginx, port, "h2")
        self.stream, self.unread = -1, b""
        self.socket.sendall(
            b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
            + frame(SETTINGS, 0, 0, b"")
            + frame(WINDOW_UPDATE, 0, 0, struct.pack(">I", 1 << 30))
            + frame(SETTINGS, ACK, 0, b"")
        )
        nginx.command(b"s")

    def send(self, call: workload.Call) -> None:
        self.stream += 2
        headers = {":method": call.method, ":scheme": "https", ":path": call.path, ":authority": "shop.example"}
        headers |= call.headers | ({"Content-Length": str(len(call.body))} if call.body else {})
        block = b"".join(b"\0" + hpack_string(name.lower()) + hpack_string(value) for name, value in headers.items())
        frames = frame(HEADERS, END_HEADERS | (0 if call.body else END_STREAM), self.stream, block)
        self.socket.sendall(frames + (frame(DATA, END_STREAM, self.stream, call.body) if call.body else b""))

    def await_response(self) -> None:
        while True:
            while len(self.unread) < (size := 9 + int.from_bytes(self.unread[:3], "big")):
                self.unread += self.receive()
            kind, flags = self.unread[3:5]
            self.unread = self.unread[size:]
            if kind in (DATA, HEADERS) and flags & END_STREAM:
                return


def free_ports(n: int) -> list[int]:
    with contextlib.ExitStack() as stack:
        return [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(n)]


def gateway_prepare(work: Path, run: list[str], programs: Path, module: Path, stage: object) -> tuple[int, int]:
    """Writes work/run/nginx.conf, and returns the ports for HTTP and HTTPS."""
    (work / "documents").mkdir()
    (work / "documents/shop.json").write_text(json.dumps(workload.document()))
    for name, content in (workload.credentials() | {"conf": stage}).items():
        (work / f"{name}.json").write_text(json.dumps(content))
    subprocess.run(
        [
            *run,
            programs / "toolkit",
            "compile",
            "--swagger",
            work / "documents",
            "--conf",
            work / "conf.json",
            "--out",
            work,
        ],
        check=True,
        stdout=subprocess.DEVNULL,
    )
    http, https, metrics = free_ports(3)
    variables = {
        "CONTRACT": work / "contract.json",
        "RUN_DIR": work / "run",
        "CREDENTIALS_DIR": work,
        "MODULE": module,
        "BIND": "127.0.0.1",
        "HTTP_PORT": http,
        "HTTPS_PORT": https,
        "METRICS_PORT": metrics,
        "WORKERS": 1,
        "MEMORY_MIB": 256,
        "USAGE_URL": "nats://127.0.0.1:1",
        "USAGE_API": "shop/shop",
        "LOG_LEVEL": "warn",
    }
    subprocess.run(
        [*run, programs / "gateway", "--prepare"],
        check=True,
        stdout=subprocess.DEVNULL,
        env={f"GATEWAY_{name}": str(value) for name, value in variables.items()},
    )
    # The format of the control group's statistics differs between machines, and so would the profile.
    conf = work / "run/nginx.conf"
    conf.write_text(re.sub(r"apim_memory_stat_file .*", "apim_memory_stat_file /dev/null;", conf.read_text()))
    return http, https


def train(work: Path, sysroot: Path, programs: Path, training: Path) -> None:
    # The sysroot's C library may be newer than this machine's, so its own loader starts the programs.
    loader = next(sysroot.glob("usr/lib/*-linux-gnu/ld-linux-*.so.*"))
    run = [str(loader), "--library-path", str(loader.parent)]
    chance, backend = random.Random(1), Backend()
    issuer = workload.Issuer(chance)
    http, https = gateway_prepare(work, run, programs, training / "module.so", workload.stage(issuer, backend.ports))
    usage = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK)
    usage.bind(str(work / "run/usage.socket"))
    nginx = Nginx(
        [
            *run,
            "--preload",
            str(training / "lockstep.so"),
            str(sysroot / "usr/sbin/nginx"),
            "-e",
            "stderr",
            "-c",
            str(work / "run/nginx.conf"),
            "-g",
            "master_process off;",
        ],
        work / "access.log",
    )
    clients = [Http1(nginx, http, None), Http1(nginx, https, "http/1.1"), Http2(nginx, https)]
    expected: collections.Counter[int] = collections.Counter()
    nginx.command(b"r")  # the start depends on the machine, and its speed does not matter
    for call in workload.calls(issuer, chance, CALLS):
        client = chance.choice(clients)
        client.send(call)
        if call.status == 200:
            nginx.step_until(backend.respond)
        client.await_response()
        expected[call.status] += 1
        if chance.random() < 0.2:
            nginx.command(b"t")
        with contextlib.suppress(BlockingIOError):
            usage.recv(1)
    nginx.command(b"d")
    for _ in range(2000):  # until the log is flushed
        nginx.command(b"t")
    nginx.control.close()
    nginx.process.wait()
    logged = collections.Counter(json.loads(line)["status"] for line in (work / "access.log").read_text().splitlines())
    if logged != expected:
        sys.exit(
            f"train: the responses had the statuses {dict(logged)}, expected {dict(expected)}; correct workload.py"
        )
    if not any(training.rglob("*.gcda")):
        sys.exit(f"train: the module has written no profile to {training}")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder:
        train(Path(folder), *(Path(argument).resolve() for argument in sys.argv[1:4]))

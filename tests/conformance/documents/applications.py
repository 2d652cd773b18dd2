"""Real applications with their unchanged documents and official clients, from `report` to `enforce`."""

import contextlib
import json
import os
import shutil
import subprocess
import tempfile
import time
from pathlib import Path

import pytest

from support.learning import learn, send, served
from support.world import HERE, free_port

TOOLS = HERE.parent.parent / "build/tools/applications"
SECONDS = 600
ANY = {"responses": {"default": {"description": "any"}}}


def output(*command, **options):
    done = subprocess.run(command, capture_output=True, text=True, timeout=SECONDS, check=False, **options)
    assert done.returncode == 0, (command, done.stdout[-1000:], done.stderr[-3000:])
    return done.stdout


@contextlib.contextmanager
def application(port, probe, *command, **options):
    """Yields the body of the probe's response."""
    deadline, status, body = time.monotonic() + SECONDS, 0, ""
    with tempfile.TemporaryFile() as log, subprocess.Popen(command, stdout=log, stderr=log, **options) as process:
        try:
            while status != 200:
                assert process.poll() is None and time.monotonic() < deadline, os.pread(log.fileno(), 10000, 0)
                time.sleep(0.2)
                with contextlib.suppress(OSError):
                    status, body = send(port, "GET", probe)
            yield body
        finally:
            process.kill()


def three_steps(world, document, port, base_path, client, correction, invalid):
    """client(url) returns the results of its steps. correction: an overlay's action for the paths that the document
    lacks. invalid: five requests that must still be refused."""
    folder = Path(tempfile.mkdtemp(dir=world.folder))
    spec = {
        "basePath": base_path,
        "backends": [{"url": f"http://127.0.0.1:{port}{base_path}"}],
        "operations": [{"match": "*", "open": True}],
    }
    (folder / "openapi.json").write_text(document)
    (folder / "routes.json").write_text(json.dumps({"overlay": "1.1.0", "actions": [correction]}))
    direct = client(f"http://127.0.0.1:{port}")
    with served(world, folder, spec, "report", ["routes"]) as gateway:
        assert client(f"http://127.0.0.1:{gateway.http}") == direct
    overlay = learn(world, folder, "learned")
    assert "# Not " not in overlay, overlay[overlay.index("# Not ") :]
    with served(world, folder, spec, "enforce", ["routes", "learned"]) as gateway:
        assert client(f"http://127.0.0.1:{gateway.http}") == direct
        for method, path, body in invalid:
            status, text = send(gateway.http, method, base_path + path, body)
            assert status == 400 and '"fault"' in text, (path, body, status, text)
    refused = [line for line in (folder / "access.log").read_text().splitlines() if '"fault"' in line]
    assert len(refused) == len(invalid), refused
    print(f"# {len(direct.splitlines())} results, {overlay.count('- target:')} learned actions")


@pytest.mark.story
def real_applications_gitea_works_under_enforce(world, _):
    port = free_port()
    with tempfile.TemporaryDirectory() as home:
        Path(home, "app.ini").write_text(
            f"[server]\nHTTP_ADDR=127.0.0.1\nHTTP_PORT={port}\nDISABLE_SSH=true\nOFFLINE_MODE=true\n[database]\nDB_TYPE=sqlite3\n"
            "[security]\nINSTALL_LOCK=true\nPASSWORD_HASH_ALGO=pbkdf2_v1\n[cron.update_checker]\nENABLED=false\n"
        )
        gitea = [shutil.copy(TOOLS / "bin/gitea", home), "--work-path", home, "--config", f"{home}/app.ini"]
        options = {"cwd": home, "env": os.environ | {"HOME": home}}
        if os.getuid() == 0:  # Gitea does not run as root
            output("chown", "-R", "nobody", home)
            options["user"] = "nobody"
        with application(port, "/swagger.v1.json", *gitea, "web", **options) as document:
            output(
                *gitea,
                "admin",
                "user",
                "create",
                "--username=alice",
                "--password=wonderland",
                "--email=a@example.test",
                "--must-change-password=false",
                **options,
            )
            three_steps(
                world,
                document,
                port,
                "/api/v1",
                lambda url: output(TOOLS / "bin/gitea-client", url, "alice", "wonderland"),
                {"target": "$.paths.*.*.parameters[?@.name == 'filepath']", "update": {"x-apim-multi-segment": True}},
                [
                    ("POST", "/user/repos", {}),
                    ("POST", "/user/repos", {"name": "a", "trust_model": "blind"}),
                    ("GET", "/user/repos?page=x", None),
                    ("POST", "/repos/a/b/issues", {"title": None}),
                    ("POST", "/repos/a/b/issues", {"title": "a", "due_date": "soon"}),
                ],
            )


@pytest.mark.story
def real_applications_prefect_works_under_enforce(world, _):
    port = free_port()
    env = os.environ | {
        "PREFECT_HOME": str(world.folder / "prefect"),
        "PREFECT_SERVER_ANALYTICS_ENABLED": "false",
        "DO_NOT_TRACK": "1",
        "PREFECT_UI_ENABLED": "false",
    }
    with application(
        port,
        "/api/openapi.json",
        TOOLS / "bin/prefect",
        "server",
        "start",
        "--host",
        "127.0.0.1",
        "--port",
        str(port),
        env=env,
    ) as document:
        three_steps(
            world,
            document,
            port,
            "/api",
            lambda url: output(
                TOOLS / "bin/python", "-P", HERE / "sdk/prefect_flow.py", env=env | {"PREFECT_API_URL": f"{url}/api"}
            ),
            {"target": "$.paths", "update": {"/events/in": {"get": ANY}, "/events/out": {"get": ANY}}},
            [
                ("POST", "/flows/", {}),
                ("POST", "/flows/", {"name": None}),
                ("POST", "/flows/", {"name": "a", "owner": "b"}),
                ("POST", "/flow_runs/", {"flow_id": "7"}),
                ("GET", "/flow_runs/7", None),
            ],
        )


def amtool_steps(url):
    def amtool(*arguments):
        return output(TOOLS / "bin/amtool", f"--alertmanager.url={url}", *arguments).strip()

    def column(key, *arguments):
        return [item[key] for item in json.loads(amtool(*arguments, "-o", "json"))]

    results = [
        amtool("alert", "add", "alertname=disk", "node=a", "--annotation=summary=full"),
        column("labels", "alert", "query"),
    ]
    silence = amtool("silence", "add", "node=a", "--comment=repair", "--author=alice")
    results += [column("matchers", "silence", "query"), column("labels", "alert", "query", "--silenced", "node=a")]
    amtool("silence", "update", silence, "--comment=longer", "--duration=2h", "--quiet")
    results += [
        column("comment", "silence", "query"),
        amtool("silence", "expire", *column("id", "silence", "query")),
        amtool("config", "show"),
        amtool("config", "routes", "test", "node=a"),
    ]
    return "\n".join(map(repr, results))


@pytest.mark.story
def real_applications_alertmanager_works_under_enforce(world, _):
    port, program = free_port(), TOOLS / "bin/prometheus-alertmanager"
    text = program.read_bytes().decode("latin-1")  # it contains its document, and does not serve it
    document = json.JSONDecoder().raw_decode(
        text, text.rindex('{\n  "consumes"', 0, text.index('"title": "Alertmanager API"'))
    )[0]
    (world.folder / "alertmanager.yml").write_text("{route: {receiver: none}, receivers: [{name: none}]}")
    with application(
        port,
        "/-/ready",
        program,
        f"--config.file={world.folder}/alertmanager.yml",
        f"--storage.path={world.folder}/alerts",
        f"--web.listen-address=127.0.0.1:{port}",
        "--cluster.listen-address=",
        cwd=TOOLS,
    ):
        three_steps(
            world,
            json.dumps(document),
            port,
            "/api/v2",
            amtool_steps,
            {"target": "$.paths", "update": {}},
            [
                ("POST", "/alerts", {}),
                ("POST", "/alerts", [{"labels": {"a": 1}}]),
                ("POST", "/silences", {}),
                ("GET", "/silence/7", None),
                ("GET", "/alerts?active=x", None),
            ],
        )

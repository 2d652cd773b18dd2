"""Stories of a gateway without a cluster: a folder of documents, toolkit build, gateway or nginx."""
import hashlib
import os
import pathlib
import signal
import subprocess

import pytest

from support.compiled import document
from support.consumers import ask_for_key
from support.standalone import PATHS, answers, built
from support.world import basic, get


@pytest.mark.story
def a_folder_of_documents_is_served_by_the_gateway(world, _):
    out = built(world, "served")
    gateway = world.gateway("{}")
    for name in ("GATEWAY_CONTRACT", "GATEWAY_RUN_DIR"):
        del gateway.environment[name]
    gateway.process = subprocess.Popen([gateway.binary, out], env=gateway.environment, stdout=subprocess.DEVNULL,
                                       stderr=open(gateway.err_path, "ab"))  # pylint: disable=consider-using-with
    assert answers(world, gateway) == ["401", "200", "200", "200", "404"]
    assert gateway.stop(signal.SIGTERM) == 0


@pytest.mark.story
def a_folder_of_documents_is_served_by_nginx_itself(world, _):
    out = built(world, "plain")
    gateway = world.gateway("{}")
    done = gateway.run("--prepare", out)
    conf = done.stdout.strip()
    assert (done.returncode, conf) == (0, f"{out.resolve()}/run/nginx.conf"), done
    with open(gateway.err_path, "ab") as err:
        gateway.process = subprocess.Popen([gateway.environment["GATEWAY_NGINX"], "-e", "stderr", "-c", conf], stdout=subprocess.DEVNULL,
                                           stderr=err, env={**gateway.environment})
    assert answers(world, gateway) == ["401", "200", "200", "200", "404"]
    assert gateway.stop(signal.SIGQUIT) == 0


@pytest.mark.story
def the_module_beside_the_program_needs_no_variable(world, _):
    gateway = world.gateway()
    del gateway.environment["GATEWAY_MODULE"]
    assert get(gateway.start(), "/store/v1.0.0/files/a")[0] == 200
    assert f"{world.build}/bin/../gateway/ngx_http_apim_module.so" in (gateway.folder / "run/nginx.conf").read_text()
    return gateway


@pytest.mark.story
def an_image_compiles_its_bundle_with_the_mounted_stage(world, _):
    out = built(world, "staged")
    (out / "conf").write_text((world.folder / "staged.conf").read_text())
    subprocess.run([world.build / "bin/toolkit", "bundle", "--swagger", world.folder / "staged-documents", "--out", out], check=True)
    gateway = world.gateway("{}")
    gateway.environment.update(GATEWAY_CONTRACT=str(out / "none"), GATEWAY_BUNDLE=str(out / "documents.jsonl"), GATEWAY_STAGE_DIR=str(out),
                               GATEWAY_TOOLKIT=str((world.build / "bin/toolkit").resolve()), GATEWAY_REVISION="abc123")
    (out / "documents.sha256").write_text("0" * 64)
    done = gateway.run("--check")
    assert done.returncode == os.EX_CONFIG and "other documents or hooks than the API" in done.stderr, done
    (out / "documents.sha256").write_text(hashlib.sha256((out / "documents.jsonl").read_bytes()).hexdigest())

    def revision(path):
        command = ["curl", "-s", "-o", "/dev/null", "-w", "%header{x-apim-revision}", f"http://127.0.0.1:{gateway.http}{path}"]
        return subprocess.run(command, capture_output=True, text=True, check=True).stdout
    for everywhere, expected in (("0", ""), ("1", "abc123")):
        gateway.environment["GATEWAY_REVISION_HEADER"] = everywhere
        gateway.start()
        assert answers(world, gateway) == ["401", "200", "200", "200", "404"]
        assert [revision(path) for path in ("/health", "/a/open", "/a/secured")] == ["abc123", expected, expected]
        assert gateway.stop(signal.SIGTERM) == 0


@pytest.mark.story
def a_directory_that_cannot_be_served_is_told(world, _):
    gateway = world.gateway("{}")
    for arguments in (("/nonexistent",), ("--check", "/nonexistent")):
        done = gateway.run(*arguments)
        assert done.returncode == 2 and "/nonexistent" in done.stderr, done
    assert gateway.run("--prepare", "a", "b").returncode == 2
    done = subprocess.run([world.build / "bin/toolkit", "build", world.folder], capture_output=True, text=True, check=False)
    assert done.returncode == 2 and "two directories" in done.stderr, done


@pytest.mark.story
def toolkit_helps_after_a_command_too(world, _):
    run = lambda *arguments: subprocess.run([world.build / "bin/toolkit", *arguments], capture_output=True, text=True, check=False)
    for arguments in (("-h",), ("build", "--help"), ("check", "--help"), ("compile", "-h")):
        done = run(*arguments)
        assert done.returncode == 0 and "toolkit build DIR OUT" in done.stdout, done
    documents = world.folder / "without-conf"
    documents.mkdir()
    (documents / "a.yaml").write_text(document("A", "/a", PATHS, f"http://127.0.0.1:{world.backend.port}"))
    done = run("build", documents, world.folder / "without-conf-out")
    assert done.returncode == 1 and "default Security" in done.stderr and "--conf" in done.stderr, done


@pytest.mark.story
def toolkit_names_the_files_that_replace_kubernetes_objects(world, _):
    folder = world.folder / "remedies"
    (folder / "documents").mkdir(parents=True)
    (folder / "conf.yaml").write_text("{}")

    def remedies(operation, backend="http://127.0.0.1:1"):
        (folder / "documents/a.yaml").write_text(document("A", "/a", f"paths: {{/a: {{get: {{{operation}}}}}}}", backend))
        done = subprocess.run([world.build / "bin/toolkit", "build", "documents", "out", "--conf", "conf.yaml"],
                              cwd=folder, capture_output=True, text=True, check=False)
        return [line for line in done.stderr.splitlines() if line.startswith("toolkit: without a cluster")]
    is_open = "x-wso2-disable-security: true"
    assert remedies(is_open) == []
    for lines, words in ((remedies("security: [{a: []}, {b: []}]"), '"securities" in the file of --conf'),
                         (remedies(is_open, "products"), '"endpoints" in the file of --conf'),
                         (remedies(is_open + ", x-wso2-throttling-tier: five"), '"resourcePolicies" in the file of --policy'),
                         (remedies(is_open + ", x-apim-request-hook: a.lua"), "a file in the folder of the documents")):
        assert len(lines) == 1 and words in lines[0], (words, lines)


@pytest.mark.story
def the_readmes_users_keys_and_limits_work(world, _):
    section = pathlib.Path("cli/toolkit/README.md").read_text().split("### Users, API keys and rate limits")[1]
    script = section.split("```sh")[1].split("```")[0].replace("127.0.0.1:8000", f"127.0.0.1:{world.backend.port}")
    folder = world.folder / "readme"
    folder.mkdir()
    done = subprocess.run(["bash", "-e", "-c", script], cwd=folder, capture_output=True, text=True, check=False,
                          env={**os.environ, "PATH": f"{(world.build / 'bin').resolve()}:{os.environ['PATH']}"})
    assert done.returncode == 0, done.stderr
    gateway = world.gateway((folder / "out/contract.json").read_text(), GATEWAY_CREDENTIALS_DIR=str(folder / "credentials")).start()
    assert get(gateway, "/pets/v1/users", headers={"Authorization": basic("alice", "secret")})[0] == 200
    status, key = ask_for_key(gateway, basic("keeper", "secret"))
    assert status == 200, key
    statuses = [get(gateway, "/pets/v1/keys", headers={"X-Pet-Key": key})[0] for _ in range(11)]
    assert statuses[:5] == [200] * 5 and 429 in statuses, statuses
    return gateway

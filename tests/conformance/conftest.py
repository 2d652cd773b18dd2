"""Connects the conformance tests to pytest.

A test is a function (world, gateway) with the marker "story". Each file has its own world and gateway. That gateway's logs are checked
at the end of the file, and those of a gateway that a test returns after the test.
"""

import collections
import inspect
import os
import re
import shutil
import signal
import subprocess
import tempfile
import textwrap
import threading
import time
from pathlib import Path

import pytest

from support.surroundings import World
from support.world import PATIENCE, Tokens, has_sanitizers, make_certificates, name_matches, ports, wait

# These files run only with their name as the pattern, or with this word in it.
ON_REQUEST = {
    "applications": "real applications",
    "keycloak": "keycloak",
    "mcp_clients": "official",
    "many_edits": "many_edits",
    "frameworks": "frameworks",
    "whole_table": "whole table",
    "all_permissions": "all permissions",
    "many_routes": "many_routes",
    "oauth2_proxy": "oauth2_proxy",
    "web_applications": "web_applications",
    "llama_cpp": "llama_cpp",
    "openai_errors": "openai_errors",
    "many_outages": "many_outages",
    "cross_site": "cross_site",
}
# These start first.
LONG_FILES = {
    "calls",
    "hostile",
    "dialogs",
    "endpoints",
    "limits",
    "bodies",
    "replicas",
    "quotas",
    "edits",
    "fair",
    "live",
    "transport",
    "memory",
    "shedding",
}
LONG_TEST_S = 5
COSTLY_TEST_S = 0.5
DAY_S = 86400
FILE_END = "afterwards: no complaints, a log of JSON, no secrets"


def pytest_addoption(parser):
    parser.addoption("--build", default="build/release", help="the folder with the gateway's programs")
    parser.addoption("--cases", default="", help="a regular expression for names of tests, or the name of a file")
    parser.addoption("--part", default="", help="every-change or wide; by default, the tests of both parts run")


def pytest_configure(config):
    pattern = config.getoption("cases")
    try:
        name_matches(pattern, "")
    except re.error as e:
        raise pytest.UsageError(f'conformance: "{pattern}" is not a regular expression: {e}') from e
    if threading.current_thread() is threading.main_thread():
        signal.signal(signal.SIGTERM, signal.default_int_handler)  # fixtures then stop their servers


def pytest_markeval_namespace(config):
    """Returns the names that the condition of a skipif marker can use."""
    return {"is_sanitized": has_sanitizers(Path(config.getoption("build")))}


# ---- fixtures ----


@pytest.fixture(scope="module")
def job():
    """Holds a slot of tests/jobs.sh, by a job that lasts until it has read a line."""
    with subprocess.Popen(
        ["bash", "-c", ". tests/jobs.sh && job_run sh -c 'echo; read line'"],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
    ) as holder:
        assert holder.stdout.readline()
        yield
        holder.stdin.write(b"\n")


@pytest.fixture(scope="session")
def keys():
    """RSA keys take long to generate, so files get copies."""
    with tempfile.TemporaryDirectory(prefix="conformance-keys-") as folder:
        make_certificates(Path(folder))
        yield folder, Tokens(Path(folder))


@pytest.fixture(scope="module")
def world(request, job, keys):
    key_folder, tokens = keys
    folder, failures = Path(tempfile.mkdtemp(prefix="conformance-")), request.session.testsfailed
    shutil.copytree(key_folder, folder, dirs_exist_ok=True)
    made = World(Path(request.config.getoption("build")).resolve(), folder, tokens)
    yield made
    made.stop()
    ports.return_all()
    if request.session.testsfailed == failures:
        shutil.rmtree(folder)


@pytest.fixture(scope="module")
def gateway(world):
    return world.gateway().start()


@pytest.fixture(autouse=True)
def same_day():
    """Limits for a day, a month or a year begin anew at midnight UTC."""
    wait("midnight", lambda: DAY_S - time.time() % DAY_S > PATIENCE, 2 * PATIENCE)


@pytest.fixture(autouse=True)
def cpu_time(record_property):
    """Records the CPU seconds of the test, and of the processes that end during it."""
    before = sum(os.times()[:4])
    yield
    record_property("cpu", sum(os.times()[:4]) - before)


@pytest.fixture
def returned(world, record_property):
    """The gateways that are checked after the test."""
    record_property("logs", str(world.folder))
    gateways = []
    yield gateways
    for own in gateways:
        record_property("afterwards", True)
        logs_check(world, own)


def logs_check(world, gateway):
    gateway.stop()
    found = gateway.findings()
    assert not found, "\n".join(found)[:4000]
    assert all(isinstance(line, dict) for line in gateway.log())
    secrets = [token.rsplit(".", 1)[-1] for token in world.tokens.made.values()] + ["secret", "good-", "Authorization"]
    for path in (gateway.log_path, gateway.err_path):
        text = path.read_text(errors="replace")
        found = [secret[:20] for secret in secrets if secret and secret in text]
        assert not found, f"{path.name} contains {found}"


# ---- collection ----


def item_of(collector, name, story, *arguments):
    def test(world, gateway, returned):
        if own := story(world, gateway, *arguments):
            returned.append(own)

    test.pytestmark = getattr(story, "pytestmark", [])
    return pytest.Function.from_parent(collector, name=name, callobj=test)


def is_selected(pattern, path, name):
    return pattern == path.name or ON_REQUEST.get(path.stem, "") in pattern and name_matches(pattern, name)


def part_of(source, name):
    """Returns the part in the comment "full (PART): why" behind the test's name, or else in that of the file."""
    marks = re.findall(r"^(?:def (\w+)\(.*\):  )?# full \((\w+)\): ", source, re.MULTILINE)
    parts = [part for function, part in marks if function in ("", name)]
    return parts[-1] if parts else "every-change"


def pytest_pycollect_makeitem(collector, name, obj):
    marks = getattr(obj, "pytestmark", []) if inspect.isfunction(obj) else []
    story = next((mark for mark in marks if mark.name == "story"), None)
    if not story:
        return []
    part = collector.config.getoption("part")
    if part and part_of(collector.path.read_text(), name) != part:
        return []
    variants = story.kwargs.get("variants", [(name,)])
    items = [item_of(collector, title.replace("{name}", name), obj, *arguments) for title, *arguments in variants]
    return [item for item in items if is_selected(collector.config.getoption("cases"), collector.path, item.name)]


class StoryFile(pytest.Module):
    def collect(self):
        items = list(super().collect())
        return items and [*items, item_of(self, f"{self.path.stem}: {FILE_END}", logs_check)]


def pytest_pycollect_makemodule(module_path, parent):
    return None if module_path.name == "__init__.py" else StoryFile.from_parent(parent, path=module_path)


def pytest_collection_modifyitems(session, config, items):
    if not items and not session.testsfailed and not config.getoption("ignore"):
        raise pytest.UsageError(
            f'conformance: no test matches "{config.getoption("cases")}"; '
            "use words from the name of a test, with spaces or underscores"
        )
    items.sort(key=lambda item: item.path.stem not in LONG_FILES)


# ---- results, in the lines that tests/summary.awk reads ----

file_results = collections.defaultdict(list)


def result_print(file, text):
    print(text, flush=True)
    file_results[file].append(text)


def file_results_store(file):
    """See tests/results.sh."""
    name = f"tests/conformance/{file}"
    paths = dict(line.split(" ", 1) for line in os.environ.get("RESULT_PATHS", "").splitlines())
    if name in paths:
        with tempfile.NamedTemporaryFile("w", errors="replace") as log:
            print(*file_results[file], sep="\n", file=log, flush=True)
            subprocess.run(
                ["bash", "-c", '. tests/results.sh && result_store "$@"', "bash", paths[name], name, log.name],
                check=True,
            )


def pytest_sessionfinish(session, exitstatus):
    """No test is left if all files have passed earlier."""
    if exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED and session.config.getoption("ignore"):
        session.exitstatus = pytest.ExitCode.OK


@pytest.hookimpl(hookwrapper=True)
def pytest_report_teststatus():
    """Removes pytest's dots."""
    outcome = yield
    category, _, word = outcome.get_result()
    outcome.force_result((category, "", word))


def pytest_runtest_logreport(report):
    if "PYTEST_XDIST_WORKER" in os.environ:
        return
    file, name = report.nodeid.split("::", 1)
    name = name.replace("_", " ") + (": afterwards" if report.when == "teardown" else "")
    properties = dict(report.user_properties)
    if report.failed:
        reason = textwrap.indent(f"{report.longreprtext}\nlogs: {properties.get('logs', 'none')}", "    ")
        result_print(file, f"not ok - {name}\n{reason}\n# repeat with CASES={Path(file).name}")
    elif report.passed and (report.when == "call" or "afterwards" in properties):
        result_print(file, f"ok - {name}")
    elif report.skipped:
        result_print(file, f"skip - {name}: {report.longrepr[2].removeprefix('Skipped: ')}")
    if report.when == "teardown" and report.nodeid.endswith(FILE_END):
        file_results_store(file)
    if report.when == "call":
        print(report.capstdout, end="")
        if report.duration >= LONG_TEST_S:
            print(f"# {name}: {report.duration:.0f}s", flush=True)
    if properties.get("cpu", 0) >= COSTLY_TEST_S:
        print(f"# {report.nodeid}: CPU {properties['cpu']:.1f}s", flush=True)

"""CORS and the affinity cookie in Chromium. The page is on localhost, and the gateway on another site, 127.0.0.1."""

import json
import re
import subprocess

import pytest

from support.backend import Backend
from support.calls import OPEN
from support.traffic import ANY, say, serve, url
from support.world import PATIENCE, running

PAGE = """<body><script>
for (let i = 0; i < 4; i++) {
  const request = new XMLHttpRequest();
  request.open("GET", "@GATEWAY@/a/x", false);
  request.withCredentials = true;
  request.send();
  document.body.append(`port=${JSON.parse(request.responseText).port} `);
}
</script>"""
CALLS = """<body><script>
for (const [method, path] of [["GET", "/products"], ["DELETE", "/products"], ["DELETE", "/embed"], ["GET", "/other"]]) {
  const request = new XMLHttpRequest();
  request.open(method, "@GATEWAY@/a" + path, false);
  request.setRequestHeader("Authorization", "none");
  try { request.send(); } catch {}
  document.body.append(`status=${request.status} `);
}
</script>"""


def page_run(page, profile):
    """Returns the page's HTML after its scripts have run."""
    command = [
        "chromium",
        "--headless=new",
        "--no-sandbox",
        "--disable-gpu",
        "--disable-dev-shm-usage",
        "--disable-background-networking",
        "--ignore-certificate-errors",
        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost",
        f"--user-data-dir={profile}",
        "--dump-dom",
        page,
    ]
    return subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=True).stdout


@pytest.mark.story(variants=[("{name} with third-party cookies", 0), ("{name} without third-party cookies", 1)])
def a_cross_site_page_stays_on_its_backend(world, _, cookie_controls_mode):
    origin, profile = f"http://localhost:{world.backend.port}", world.folder / f"chromium{cookie_controls_mode}"
    (profile / "Default").mkdir(parents=True)
    (profile / "Default/Preferences").write_text(
        json.dumps({"profile": {"cookie_controls_mode": cookie_controls_mode}})
    )
    with running(Backend(), Backend()) as backends:
        gateway = serve(
            world,
            OPEN + ANY,
            api={
                "sessionAffinity": {"cookie": "route"},
                "backends": [{"url": url(b.port)} for b in backends],
                "cors": {"allowOrigins": [origin], "allowCredentials": True},
            },
        )
        page = origin + say(PAGE.replace("@GATEWAY@", f"https://127.0.0.1:{gateway.https}"), type="text/html")
        text = page_run(page, profile)
        assert re.findall(r"port=(\d+)", text) == [str(backends[0].port)] * 4, text
    return gateway


@pytest.mark.story
def a_cross_site_page_sends_only_the_calls_whose_own_cors_allows_it(world, _):
    origin = f"http://localhost:{world.backend.port}"
    local = {"allowOrigins": ["http://localhost:*"], "maxAgeSeconds": 600}
    rules = [{"match": match, "cors": local} for match in ("GET /products", "DELETE /embed")]
    paths = "paths: {/products: {get: {}, delete: {}}, /embed: {delete: {}}, /other: {get: {}}}"
    with running(Backend()) as backend:
        gateway = serve(
            world,
            OPEN + paths,
            api={
                "cors": {"allowOrigins": ["https://shop.test"]},
                "operations": rules,
                "backends": [{"url": url(backend.port)}],
            },
        )
        page = origin + say(CALLS.replace("@GATEWAY@", url(gateway.http)), type="text/html")
        text = page_run(page, world.folder / "chromium-cors")
        assert (re.findall(r"status=(\d+)", text), backend.requests) == (["200", "0", "200", "0"], 2), text
    return gateway

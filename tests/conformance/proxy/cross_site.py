"""The affinity cookie in Chromium, for a page of another site. The page is on localhost, and the gateway on 127.0.0.1."""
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


@pytest.mark.story(variants=[("{name} with third-party cookies", 0), ("{name} without third-party cookies", 1)])
def a_cross_site_page_stays_on_its_backend(world, _, cookie_controls_mode):
    origin, profile = f"http://localhost:{world.backend.port}", world.folder / f"chromium{cookie_controls_mode}"
    (profile / "Default").mkdir(parents=True)
    (profile / "Default/Preferences").write_text(json.dumps({"profile": {"cookie_controls_mode": cookie_controls_mode}}))
    with running(Backend(), Backend()) as backends:
        gateway = serve(world, OPEN + ANY, api={"sessionAffinity": {"cookie": "route"}, "backends": [{"url": url(b.port)} for b in backends],
                                                "cors": {"allowOrigins": [origin], "allowCredentials": True}})
        page = origin + say(PAGE.replace("@GATEWAY@", f"https://127.0.0.1:{gateway.https}"), type="text/html")
        command = ["chromium", "--headless=new", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--disable-background-networking",
                   "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost", "--ignore-certificate-errors",
                   f"--user-data-dir={profile}", "--dump-dom", page]
        text = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=True).stdout
        assert re.findall(r"port=(\d+)", text) == [str(backends[0].port)] * 4, text
    return gateway

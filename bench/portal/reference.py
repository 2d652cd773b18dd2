"""The portal's reference beside Scalar and Redoc. reference.sh runs it: prepare DOCUMENT…, then measure NAME…"""
import functools
import gzip
import http.server
import json
import os
import pathlib
import statistics
import sys
import threading
import time
import urllib.parse

import yaml
from devportal import PORTAL, Person, curl

RUNS = int(os.environ["RUNS"])
PEERS = pathlib.Path(os.environ["TMP"]) / "peers"
HEAD = '<!doctype html><meta charset="utf-8"><meta name="viewport" content="width=device-width"><body style="margin: 0">'
PAGES = {
    "Scalar": HEAD + """<div id="app"></div><script src="standalone.js"></script>
        <script>Scalar.createApiReference('#app', {url: 'NAME.json', withDefaultFonts: false, telemetry: false})</script>""",
    "Redoc": HEAD + '<redoc spec-url="NAME.json" disable-telemetry="true"></redoc><script type="module" src="redoc.standalone.js"></script>',
}
# The time after the first frame that has the API's title as a heading.
WATCH = """window.usable = new Promise(done => {
    const observer = new MutationObserver(() => {
        if (![...document.querySelectorAll('h1')].some(heading => heading.textContent.includes(TITLE))) return
        observer.disconnect()
        requestAnimationFrame(() => setTimeout(() => done(performance.now())))
    })
    observer.observe(document, {childList: true, subtree: true})
})"""
BYTES = "return performance.getEntries().reduce((n, entry) => n + (entry.transferSize ?? 0), 0)"


def prepare(file: pathlib.Path, name: str) -> None:
    """All three get the same JSON. It has a backend and no security schemes, so that the operator accepts it."""
    text = file.read_text(encoding="utf-8")
    document = json.loads(text) if file.suffix == ".json" else yaml.safe_load(text)
    for owner in [document, *(o for item in document["paths"].values() for o in item.values() if isinstance(o, dict))]:
        owner.pop("security", None)
    document |= {"x-wso2-basePath": f"/{name}", "x-wso2-production-endpoints": {"urls": ["https://backend.example"]}}
    text = json.dumps(document, default=str, separators=(",", ":"))
    (PEERS / f"{name}.json").write_text(text, encoding="utf-8")
    (PEERS / f"{name}.json.gz").write_bytes(gzip.compress(text.encode()))
    for peer, page in PAGES.items():
        (PEERS / f"{name}-{peer}.html").write_text(page.replace("NAME", name), encoding="utf-8")


class QuietHandler(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_: object) -> None:
        pass


def load(person: Person, url: str) -> float:
    person.driver.get("about:blank")
    person.driver.execute_cdp_cmd("Network.clearBrowserCache", {})
    time.sleep(1)  # until the browser is idle
    person.driver.get(url)
    return float(person.driver.execute_async_script("usable.then(arguments[0])"))


def shoot(person: Person, url: str, stem: pathlib.Path) -> None:
    for width, height in ((390, 844), (1440, 900)):
        person.resize(width, height)
        load(person, url)
        time.sleep(2)  # the peers draw the rest after their heading
        person.driver.save_screenshot(f"{stem}-{width}.png")


def measure(person: Person, name: str, peers_url: str) -> str:
    title = json.loads((PEERS / f"{name}.json").read_text(encoding="utf-8"))["info"]["title"]
    api = json.loads(curl(f"{PORTAL}/api/portal/v1/apis?q={urllib.parse.quote(title)}"))["apis"][0]
    urls = {"portal": f"{PORTAL}/devportal/apis/{api['id']}"} | {peer: f"{peers_url}/{name}-{peer}.html" for peer in PAGES}
    script = person.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": WATCH.replace("TITLE", json.dumps(title))})
    person.resize(1440, 900)
    runs = [[load(person, url) for url in urls.values()] for _ in range(RUNS)]
    load(person, urls["portal"])
    size = person.driver.execute_script(BYTES)
    print(title, runs, file=sys.stderr)
    if "SHOTS" in os.environ:
        for viewer, url in urls.items():
            shoot(person, url, pathlib.Path(os.environ["SHOTS"]) / f"{name}-{viewer}")
    person.driver.execute_cdp_cmd("Page.removeScriptToEvaluateOnNewDocument", script)
    return f"| {title} | " + " | ".join(f"{statistics.median(times):.0f}" for times in zip(*runs, strict=True)) + f" | {size / 1000:.0f} |"


def main(command: str, *arguments: str) -> None:
    if command == "prepare":
        PEERS.mkdir()
        for script in pathlib.Path("build/tools/references").resolve().glob("*.js"):
            (PEERS / script.name).symlink_to(script)
        for i, file in enumerate(arguments, 1):
            prepare(pathlib.Path(file), f"api-{i}")
            print(f"api-{i}")
        return
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(QuietHandler, directory=str(PEERS)))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    person = Person()
    try:
        print("| document | portal, ms | Scalar, ms | Redoc, ms | portal, kB |\n|---|---|---|---|---|")
        for name in arguments:
            print(measure(person, name, f"http://127.0.0.1:{server.server_port}"))
        person.driver.execute_cdp_cmd("Network.clearBrowserCache", {})
        person.go("/devportal/")
        person.see("API", "div[@role='status']")
        print(f"\nThe catalogue takes {person.driver.execute_script(BYTES) / 1000:.0f} kB. Goal: 300 kB.")
    finally:
        person.driver.quit()


if __name__ == "__main__":
    main(*sys.argv[1:])

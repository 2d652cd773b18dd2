"""Times and bytes of the catalogue, by the browser's own clock. pages.sh runs it."""
import statistics
import time

from devportal import Person

RUNS = 15
# The time after the frame that first has such an element.
WATCH = """window.shown = css => new Promise(done => new MutationObserver(() => {
    if (document.querySelector(css)) requestAnimationFrame(() => setTimeout(() => done(performance.now())))
}).observe(document, {childList: true, subtree: true}))
window.firstView = shown('.apis li')"""
BYTES = "return performance.getEntries().reduce((n, entry) => n + (entry.transferSize ?? 0), 0)"
SEARCH = """const since = performance.now(), input = document.querySelector('input')
shown('.found li').then(now => arguments[0](now - since))
input.value = 'order'
input.dispatchEvent(new Event('input'))"""


def summary(times: list[float]) -> str:
    return f"median {statistics.median(times):.0f} ms, longest {max(times):.0f} ms"


def main() -> None:
    person = Person()
    views, sizes, searches = [], [], []
    try:
        person.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": WATCH})
        for _ in range(RUNS):
            person.driver.get("about:blank")
            person.driver.execute_cdp_cmd("Network.clearBrowserCache", {})
            time.sleep(1)  # until the browser is idle
            person.go("/devportal/")
            views.append(person.driver.execute_async_script("firstView.then(arguments[0])"))
            sizes.append(person.driver.execute_script(BYTES))
            searches.append(person.driver.execute_async_script(SEARCH))
        person.see("of 1000 APIs")
    finally:
        person.driver.quit()
    print("| what | goal | measured |\n|---|---|---|")
    print(f"| first view with an empty cache, {RUNS} times | 300 ms | {summary(views)} |")
    print(f"| bytes over the wire for it | 300 kB | {max(sizes) / 1000:.0f} kB |")
    print(f"| last keystroke to results, with the page's pause of 120 ms | | {summary(searches)} |")


if __name__ == "__main__":
    main()

"""Uses Chromium, in which the URL's host has this ADDRESS.

visit.py shop ADDRESS URL KEY FOLDER    uses the shop. FOLDER is the copy that Vite serves, and gets an edit
visit.py routes ADDRESS URL             prints the table of routes on an API's page in the portal
"""

import pathlib
import sys
import tempfile
import urllib.parse

from selenium import webdriver
from selenium.common.exceptions import StaleElementReferenceException, TimeoutException
from selenium.webdriver.common.by import By
from selenium.webdriver.support.ui import WebDriverWait

LOADS = 10
BUILT_IN_LIMIT = 500  # calls a minute, for an API with a document
PATIENCE_S = 120


def browser_start(host, address, profile):
    options = webdriver.ChromeOptions()
    options.accept_insecure_certs = True
    for argument in (
        "--headless=new",
        "--no-sandbox",
        "--disable-gpu",
        "--disable-dev-shm-usage",
        "--disable-quic",
        "--no-first-run",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        "--no-proxy-server",
        f"--host-resolver-rules=MAP {host} {address}, MAP * ~NOTFOUND",
        f"--user-data-dir={profile}",
    ):
        options.add_argument(argument)
    options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
    return webdriver.Chrome(service=webdriver.chrome.service.Service("/usr/bin/chromedriver"), options=options)


def see(browser, text):
    try:
        WebDriverWait(browser, PATIENCE_S, 0.1, [StaleElementReferenceException]).until(
            lambda _: browser.find_element(By.TAG_NAME, "main").text == text
        )
    except TimeoutException:
        raise AssertionError(f"never saw {text!r} in {browser.page_source}\n{browser.get_log('browser')}") from None


def shop(browser, url, key, folder):
    browser.execute_cdp_cmd("Network.enable", {})
    browser.execute_cdp_cmd("Network.setCacheDisabled", {"cacheDisabled": True})
    statuses = []
    for _ in range(LOADS):
        browser.get(f"{url}/shop/products")
        see(browser, "apples, pears")
        statuses += browser.execute_script(
            "return performance.getEntriesByType('resource').map(entry => entry.responseStatus)"
        )
    assert set(statuses) == {200}, set(statuses)
    assert len(statuses) > 2 * BUILT_IN_LIMIT, len(statuses)
    print(f"# {LOADS} loads took {len(statuses)} calls")

    browser.find_element(By.LINK_TEXT, "Chat").click()
    see(browser, "you said hello")
    browser.find_element(By.LINK_TEXT, "Orders").click()
    see(browser, "refused with 401")
    browser.get(f"{url}/shop/orders?key={key}")
    see(browser, "order 7")

    # Vite reloads the page through a WebSocket of its own.
    script = pathlib.Path(folder, "main.js")
    script.write_text(script.read_text().replace("items.value.join(', ')", "`${items.value.length} found`"))
    see(browser, "1 found")


def routes(browser, url):
    browser.get(url)
    for row in WebDriverWait(browser, PATIENCE_S).until(
        lambda _: browser.find_elements(By.CSS_SELECTOR, "table[aria-label=Routes] tbody tr")
    ):
        print(" | ".join(cell.text for cell in row.find_elements(By.TAG_NAME, "td")))
    assert not browser.find_elements(By.CSS_SELECTOR, "a[href*='/operations/']"), "a route is in the reference"


def main():
    action, address, url, *arguments = sys.argv[1:]
    with (
        tempfile.TemporaryDirectory() as profile,
        browser_start(urllib.parse.urlsplit(url).hostname, address, profile) as browser,
    ):
        {"shop": shop, "routes": routes}[action](browser, url, *arguments)


main()

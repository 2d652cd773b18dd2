"""visit.py ADDRESS SPKI URL...: opens the URLs in one Chromium, in which all of the company's hosts have this address.

Chromium accepts only certificate chains with the public key whose hash is SPKI.
For each URL, this prints the final URL, the page's text and the answer of its WebSocket.
"""

import sys
import tempfile

from selenium import webdriver
from selenium.common.exceptions import TimeoutException
from selenium.webdriver.common.by import By
from selenium.webdriver.support.ui import WebDriverWait

PATIENCE_S = 120


def browser_start(address, spki, profile):
    options = webdriver.ChromeOptions()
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
        f"--host-resolver-rules=MAP acme.example {address}, MAP *.acme.example {address}, MAP * ~NOTFOUND",
        f"--ignore-certificate-errors-spki-list={spki}",
        f"--user-data-dir={profile}",
    ):
        options.add_argument(argument)
    return webdriver.Chrome(service=webdriver.chrome.service.Service("/usr/bin/chromedriver"), options=options)


def page_describe(browser, url):
    browser.get(url)
    try:
        answer = WebDriverWait(browser, PATIENCE_S, 0.1).until(
            lambda _: browser.find_element(By.TAG_NAME, "output").text
        )
    except TimeoutException:
        raise AssertionError(f"no WebSocket has answered at {url}: {browser.page_source[:2000]}") from None
    return f"{browser.current_url} | {browser.find_element(By.TAG_NAME, 'main').text} | {answer}"


def main():
    address, spki, *urls = sys.argv[1:]
    with tempfile.TemporaryDirectory() as profile, browser_start(address, spki, profile) as browser:
        for url in urls:
            print(page_describe(browser, url))


main()
